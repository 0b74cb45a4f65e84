// The versions that objects had in the last days, with their authors (decision 0092). This class runs the
// archive of libs/store/archive on a thread, keeps sealed values sealed in its files, and decrypts them for
// readers. It checks no permissions: endpoints use insight/past.h.
//
// A version with an empty value is unreadable: its key is gone, or a flood in its namespace has displaced it.
// Thread-safe. Reads wait for the disk, so they belong on a worker.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <thread>

#include "libs/store/archive/recorder.h"

namespace coxswain::registry {

namespace archive = store::archive;
namespace sealing {
class SealedStore;
}

struct HistorySettings {
  std::string dir;
  std::int64_t retention_ms = 0;
  std::uint64_t max_bytes = 0;
  bool is_shared = false;  // other api-servers use the same store
};

class History {
 public:
  // Returns null, and deletes the files of an earlier run, if a limit is 0. Call it before requests arrive.
  // Call stop() before the store is closed, and destroy the history afterwards.
  static std::unique_ptr<History> open(store::Store& sealed_store, const HistorySettings& settings);
  void stop() { thread_ = {}; }

  // Records who has sent the write with this revision (author.h).
  void note(store::Revision revision, std::int64_t unix_ms, std::string author) {
    recorder_.note({revision, unix_ms, std::move(author)});
  }

  // Whether the history is still catching up with this revision. It lags at its start and after large writes.
  bool is_behind(store::Revision revision) { return recorder_.is_behind(revision); }
  // Visits the changes of a key or a prefix between two revisions or times, in either direction.
  Result<archive::Coverage> changes(const archive::Query& query, const archive::Visit& visit);
  // Returns the keys with a prefix as they were at a revision. archive::Recorder describes the errors.
  Result<archive::PastState> state_at(const archive::Query& keys, store::Revision revision,
                                      std::size_t max_bytes);
  Result<store::Revision> revision_at(std::int64_t unix_ms) { return recorder_.revision_at(unix_ms); }

  // For each key that has changed in the revisions (after, upto]: its version at `after` as the store had it,
  // still sealed, or null if it was absent. kCompacted: the history cannot tell that for certain.
  // If `lost` is given, it gets the keys whose values are lost. These are null, too, except for Nodes, which
  // are left as they are now.
  using Versions = std::map<std::string, store::EntryPtr, std::less<>>;
  Result<Versions> replaced_versions(store::Revision after, store::Revision upto, const std::stop_token& stop,
                                     std::set<std::string>* lost);
  // A text that changes whenever the keys or the sealed kinds change.
  Result<std::string> sealing_stamp() const;

  // Whether files may still have values that are plain but should be sealed, or that have an old key.
  bool is_resealing() const;

 private:
  History(sealing::SealedStore& store, const HistorySettings& settings);
  void unseal(store::EntryPtr& version) const;

  sealing::SealedStore& store_;
  archive::Recorder recorder_;
  std::jthread thread_;  // last, because it uses the other members
};

// Returns null if the store has no history.
History* history_of(store::Store& store);

}  // namespace coxswain::registry
