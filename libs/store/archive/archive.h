// The folder with the segments of the archive. It keeps their age and size within bounds, and needs about a
// hundred bytes of memory for each. Each segment covers a range of revisions, so a missing range is a gap.
//
// Threads: scan() and is_empty() are for any thread. One thread calls all other functions, and must call
// load() first, and again after any of them has failed.
#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "libs/store/archive/segment.h"
#include "libs/store/env/env.h"

namespace coxswain::store::archive {

struct ArchiveOptions {
  std::string dir;     // created when it is missing
  Env* env = nullptr;  // not owned
  std::int64_t retention_ms = 7 * 86'400'000;
  std::uint64_t max_bytes = 1 << 30;
  std::uint64_t least_free_bytes = 0;  // the archive shrinks to leave this much of the disk free
  OwnerOf owner_of = nullptr;
};

// A replacement of values. `apply` gets the versions of the keys that are concerned, and returns its
// argument if that can stay.
struct Edit {
  std::function<bool(std::string_view key)> concerns;
  std::function<EntryPtr(const EntryPtr& version)> apply;
  std::function<bool(const Change&)> selects = nullptr;  // if it is set, the other changes stay

  bool apply_to(Change& change) const;  // returns whether a version was replaced
};

class Archive {
 public:
  explicit Archive(ArchiveOptions options);

  // Reads the summaries, and cuts a torn or damaged end off the newest segment.
  Result<void> load();
  bool is_empty() const;
  Revision last() const { return segments_.empty() ? 0 : segments_.back().summary.upto; }

  // Adds all changes with after < revision <= upto. If `after` is above last(), the rest is a gap.
  Result<void> append(Revision after, Revision upto, std::span<const Change> changes, std::int64_t unix_ms);
  Result<void> sync();
  // Deletes what has expired, and makes room for `bytes` more. kResourceExhausted: the archive is empty, and
  // the disk is still too full.
  Result<void> make_room(std::uint64_t bytes, std::int64_t unix_ms);
  Result<void> clear();
  // Edits the first segment with changes after `after`, and returns the last revision of that segment. It
  // also removes damaged blocks, whose content is unknown.
  Result<Revision> edit_next(Revision after, const Edit& edit);

  // Query::upto must not be above the last revision that was appended. Damage is reported as a gap. Returns
  // false if `visit` or Query::is_late has ended the scan.
  Result<bool> scan(const Query& query, const Visit& visit, Coverage& coverage) const;
  void describe(Coverage& coverage) const;  // sets `first` and `since_ms`, unless the archive is empty

 private:
  struct Segment {
    Summary summary;
    std::uint64_t bytes = 0;
    std::size_t end_bytes = 0;  // 0: the segment has no summary and no filter
  };
  struct Step;

  std::string path_of(Revision after) const;
  std::uint64_t segment_bytes() const;
  Result<std::optional<Segment>> load_segment(Revision after, bool is_newest);
  Result<void> close_segment();
  Result<void> remove_oldest();
  Result<bool> thin_largest_owner();
  Result<void> rewrite(std::size_t first, std::size_t last, const Edit& edit);
  Result<Step> next_step(const Query& rest) const;

  const ArchiveOptions options_;
  mutable std::mutex mutex_;
  std::deque<Segment> segments_;  // the oldest first; changed under mutex_, together with the files' names
  std::unique_ptr<File> open_;    // the newest segment, or null if that is closed
  std::optional<SummaryBuilder> builder_;  // belongs to open_
  bool is_synced_ = true;
};

// Deletes all files of an archive that is not in use.
Result<void> remove_archive(Env& env, const std::string& dir);

}  // namespace coxswain::store::archive
