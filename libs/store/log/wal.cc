#include "libs/store/log/wal.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/store/log/record.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

constexpr std::string_view kSuffix = ".wal";
constexpr std::string_view kSparePrefix = "spare-";
constexpr std::string_view kWrittenAgain = "written-again";  // the temporary name in write_again()
constexpr std::size_t kReadBytes = 1u << 20;
constexpr std::size_t kKeptBytes = 1u << 20;  // the most memory that `group_` keeps between appends

std::string segment_name(std::uint64_t first) {
  char name[32];
  std::snprintf(name, sizeof name, "%020llu", static_cast<unsigned long long>(first));
  return std::string(name) + std::string(kSuffix);
}

// Compares each byte with the next one, because memcmp is many times as fast as a search for a non-zero byte.
bool is_all_zero(std::string_view bytes) {
  return bytes.empty() || (bytes[0] == '\0' && bytes.starts_with(bytes.substr(1)));
}

// Each record names the last record that was durable when it was written. So a later record can prove that a
// damaged record had been synced, and is not a torn write. Records of the same unsynced batch cannot.
bool proves_damage(std::string_view bytes, std::size_t from, std::uint64_t missing) {
  for (std::size_t at = (from + 7) & ~std::size_t{7}; at + kRecordHeaderBytes <= bytes.size(); at += 8) {
    if (bytes[at] == '\0') continue;
    const std::optional<Record> record = parse_record(bytes.substr(at));
    if (record.has_value() && record->durable >= missing) return true;
  }
  return false;
}

// Whether a file has only zeros after the bytes that are reserved for its header.
Result<bool> is_blank(File& file) {
  constexpr std::size_t kBlockBytes = 4096;
  COX_ASSIGN_OR_RETURN(const std::uint64_t size, file.size());
  for (std::uint64_t at = kSegmentHeaderBytes; at < size; at += kBlockBytes) {
    COX_ASSIGN_OR_RETURN(const std::string bytes, file.read_at(at, kBlockBytes));
    if (!is_all_zero(bytes)) return false;
  }
  return true;
}

// A closing record has no number, so readers skip it. It claims that record `next` is durable, so that
// earlier releases also refuse the log if the next segment is missing.
std::string closing_record(std::uint64_t next) {
  std::string record;
  append_record(&record, 0, next, "", "");
  return record;
}

// When a small append enters a new MiB of its segment, prepares the rest of that MiB. For large appends,
// writing each block twice would cost more than it saves.
void prepare_next_appends(File& file, std::uint64_t begin, std::uint64_t end, std::uint64_t capacity) {
  constexpr std::uint64_t kStep = 1 << 20, kSmallAppend = 48 << 10;
  const bool enters_step = begin == kSegmentHeaderBytes || begin / kStep != end / kStep;
  if (enters_step && end - begin <= kSmallAppend)
    file.prepare_small_writes(end, std::min(capacity, (end / kStep + 1) * kStep));
}

}  // namespace

Error Wal::damaged(const std::string& where, const std::string& what) const {
  return make_error(ErrorCode::kCorruption, where + ": " + what + "; nothing was changed");
}

Result<std::unique_ptr<Wal>> Wal::open(Env& env, Options options, const Replay& replay) {
  std::unique_ptr<Wal> wal(new Wal(env, std::move(options)));
  COX_ASSIGN_OR_RETURN(wal->dir_, env.open_dir(wal->options_.dir));
  const bool writes = !wal->options_.read_only;
  if (writes) COX_RETURN_IF_ERROR(wal->find_spares());
  COX_RETURN_IF_ERROR(wal->recover(replay));
  if (writes) wal->keep_spares();
  return wal;
}

Result<void> Wal::find_segments() {
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> names, env_.list(options_.dir));
  for (const std::string& name : names) {
    if (name.size() <= kSuffix.size() || name.substr(name.size() - kSuffix.size()) != kSuffix) continue;
    const auto first = parse_uint64(name.substr(0, name.size() - kSuffix.size()));
    if (first.has_value()) segments_.push_back({*first, options_.dir + "/" + name});
  }
  return {};
}

// Returns the paths of blank segments before the last one. On a full disk, roll() may fail both to prepare
// and to remove a new file, and the log continues past it. If a blank file once had records, the gap in the
// record numbers reveals the loss.
Result<std::vector<std::string>> Wal::skip_blank_segments() {
  std::vector<std::string> paths;
  for (auto segment = segments_.begin(); segments_.end() - segment > 1;) {
    COX_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, env_.open(segment->path, false));
    COX_ASSIGN_OR_RETURN(const bool blank, is_blank(*file));
    if (blank) paths.push_back(segment->path);
    segment = blank ? segments_.erase(segment) : segment + 1;
  }
  return paths;
}

// A crash while a segment was being created leaves a last file without a valid header. No entry was ever
// written to it: the header is synced first. Returns the path of such a file, or an empty text.
Result<std::string> Wal::skip_unfinished_segment() {
  if (segments_.empty()) return std::string();
  const Segment& last = segments_.back();
  COX_ASSIGN_OR_RETURN(std::unique_ptr<File> file, env_.open(last.path, false));
  COX_ASSIGN_OR_RETURN(const std::string header, file->read_at(0, kSegmentHeaderBytes));
  if (parse_segment_header(header).has_value()) return std::string();
  COX_ASSIGN_OR_RETURN(const std::uint64_t size, file->size());
  COX_ASSIGN_OR_RETURN(const std::string bytes, file->read_at(0, size));
  for (std::size_t at = 0; at + kRecordHeaderBytes <= bytes.size(); at += 8) {
    if (bytes[at] != '\0' && parse_record(std::string_view(bytes).substr(at)).has_value()) {
      return damaged(last.path, "the header is damaged");
    }
  }
  if (segments_.size() == 1 && last.first != 1) return damaged(last.path, "the header is damaged");
  std::string path = last.path;
  segments_.pop_back();
  return path;
}

Result<void> Wal::recover(const Replay& replay) {
  COX_RETURN_IF_ERROR(find_segments());
  COX_ASSIGN_OR_RETURN(std::vector<std::string> skipped, skip_blank_segments());
  COX_ASSIGN_OR_RETURN(const std::string unfinished, skip_unfinished_segment());
  if (!unfinished.empty()) skipped.push_back(unfinished);
  if (segments_.empty() && !options_.may_be_new) return damaged(options_.dir, "the log is missing");
  if (!segments_.empty()) last_ = segments_.front().first - 1;
  std::unique_ptr<File> previous;  // the segment before the last one
  std::uint64_t previous_end = 0;
  for (std::size_t i = 0; i < segments_.size(); ++i) {
    previous = std::move(file_);
    previous_end = offset_;
    COX_RETURN_IF_ERROR(recover_segment(i, replay));
  }
  durable_ = last_;
  if (options_.read_only) return {};
  for (const std::string& path : skipped) {
    COX_RETURN_IF_ERROR(env_.remove(path));
    COX_RETURN_IF_ERROR(dir_->sync());
  }
  if (segments_.empty()) return roll(0);
  if (previous == nullptr || !options_.close_segments) return {};
  COX_ASSIGN_OR_RETURN(const std::string tail, previous->read_at(previous_end, kRecordHeaderBytes));
  if (tail == closing_record(segments_.back().first)) return {};
  // The previous segment has no closing record: an earlier release wrote it, or a process crashed in roll().
  // The last segment's file name may not be durable yet, so sync the directory first.
  COX_RETURN_IF_ERROR(dir_->sync());
  return close_segment(*previous, previous_end, segments_.back().first);
}

Result<void> Wal::recover_segment(std::size_t i, const Replay& replay) {
  const Segment& segment = segments_[i];
  const bool is_last = i + 1 == segments_.size();
  COX_ASSIGN_OR_RETURN(file_, env_.open(segment.path, false));
  // A killed process may leave pages that are readable but not durable. Sync them before relying on them.
  COX_RETURN_IF_ERROR(file_->sync());
  COX_ASSIGN_OR_RETURN(capacity_, file_->size());
  COX_ASSIGN_OR_RETURN(const std::string bytes, file_->read_at(0, capacity_));
  const std::string_view view(bytes);
  if (parse_segment_header(view) != segment.first || segment.first != last_ + 1) {
    return damaged(segment.path, "the header is damaged or an earlier segment is missing");
  }
  std::size_t at = kSegmentHeaderBytes;
  for (;;) {
    const std::optional<Record> record = parse_record(view.substr(std::min(at, view.size())));
    if (!record.has_value() || record->index != last_ + 1) break;
    COX_RETURN_IF_ERROR(replay(record->index, record->payload));
    last_ = record->index;
    at += record->bytes;
  }
  offset_ = at;
  const std::uint64_t missing = last_ + 1;
  const std::string_view tail = view.substr(std::min(at, view.size()));
  const bool has_leftovers = !is_all_zero(tail);
  if (is_last && tail.starts_with(closing_record(missing)) &&
      !raft::planted(raft::Mutant::kMissingFileAccepted))
    return damaged(options_.dir + "/" + segment_name(missing),
                   "this file of the log is missing or empty, and may have had acknowledged writes");
  const bool lost = is_last ? has_leftovers && proves_damage(view, at, missing) &&
                                  !raft::planted(raft::Mutant::kMissingFileAccepted)
                            : segments_[i + 1].first != missing;
  if (lost)
    return damaged(segment.path,
                   "record " + std::to_string(missing) + " at offset " + std::to_string(at) + " is damaged");
  if (!is_last) return {};
  // A crash cannot leave a truncated record: the size of a segment is durable before it gets a record, and
  // the log itself shortens a segment only between two records.
  if (is_cut_record(tail, missing) && !raft::planted(raft::Mutant::kCutLogAccepted))
    return damaged(
        segment.path,
        "this log file is truncated, and the missing part may have had acknowledged writes. If you copied "
        "the file, copy it again. If the store has only one member, you can give up these writes: run "
        "`truncate -s +16M` on the file. Never do that in a group of several members");
  had_unreadable_end_ = has_leftovers;
  if (options_.read_only) return {};
  if (!file_->on_disk(view.substr(0, at))) COX_RETURN_IF_ERROR(write_again(segment.path, view.substr(0, at)));
  return had_unreadable_end_ ? cut_tail(at) : Result<void>();
}

// The previous process stopped because an fsync failed, and the page cache has data that is not on the disk.
// Some of that data may have been acknowledged, because an fsync can report the error of an earlier write.
// The kernel considers these pages written, so only a new file brings all of them to the disk.
Result<void> Wal::write_again(const std::string& path, std::string_view bytes) {
  const std::string fresh = options_.dir + "/" + std::string(kWrittenAgain);
  COX_ASSIGN_OR_RETURN(std::unique_ptr<File> file, env_.open(fresh, true));
  COX_RETURN_IF_ERROR(file->truncate(0));
  COX_RETURN_IF_ERROR(file->allocate(capacity_));
  COX_RETURN_IF_ERROR(file->write_at(0, bytes));
  COX_RETURN_IF_ERROR(file->sync());
  if (!file->on_disk(bytes))
    return make_error(ErrorCode::kIo,
                      "data that was written to " + fresh + " was not stored: check the disk");
  COX_RETURN_IF_ERROR(env_.rename(fresh, path));
  file_ = std::move(file);
  return dir_->sync();
}

// Zeroes the segment after the last entry, so that leftovers are never taken for new entries.
Result<void> Wal::cut_tail(std::size_t at) {
  COX_RETURN_IF_ERROR(file_->truncate(at));
  const Result<void> room = file_->allocate(capacity_);
  if (!room.ok()) {
    if (room.error().code != ErrorCode::kResourceExhausted) return room;
    capacity_ = at;  // the disk is full: the next append creates a new segment or fails
  }
  return file_->sync();
}

Result<void> Wal::start_segment(const Segment& segment, std::size_t size) {
  COX_ASSIGN_OR_RETURN(std::unique_ptr<File> file, env_.open(segment.path, true));
  COX_RETURN_IF_ERROR(file->truncate(0));  // Removes the leftovers of a failed attempt.
  COX_RETURN_IF_ERROR(file->allocate(size));
  COX_RETURN_IF_ERROR(file->write_at(0, make_segment_header(segment.first)));
  Result<void> durable = file->sync();
  if (durable.ok()) durable = dir_->sync();
  if (!durable.ok()) return make_error(ErrorCode::kIo, durable.error().message);
  file_ = std::move(file);
  return {};
}

// A spare file contains at most a segment header, from a use_spare() that did not finish.
Result<void> Wal::find_spares() {
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> names, env_.list(options_.dir));
  for (const std::string& name : names) {
    if (name == kWrittenAgain) (void)env_.remove(options_.dir + "/" + name);
    if (name.rfind(kSparePrefix, 0) != 0) continue;
    const std::string path = options_.dir + "/" + name;
    auto file = env_.open(path, false);
    const Result<std::uint64_t> size = file.ok() ? (*file)->size() : Result<std::uint64_t>(file.error());
    if (size.ok() && *size == options_.segment_bytes && lacks_spares())
      spares_.push_back({path, *std::move(file)});
    else
      (void)env_.remove(path);
  }
  return {};
}

void Wal::keep_spares() {
  for (std::size_t i = 0; lacks_spares() && i <= spares_.size(); ++i) {
    const std::string path = options_.dir + "/" + std::string(kSparePrefix) + std::to_string(i);
    const auto taken = [&path](const Spare& spare) { return spare.path == path; };
    if (std::any_of(spares_.begin(), spares_.end(), taken)) continue;
    auto file = env_.open(path, true);
    if (!file.ok()) return;
    if (!(*file)->truncate(0).ok() || !(*file)->allocate(options_.segment_bytes).ok()) {
      (void)env_.remove(path);
      return;
    }
    spares_.push_back({path, *std::move(file)});
  }
}

// Writes the header before the rename. A header in a file with the name of a spare is ignored.
Result<void> Wal::use_spare(const Segment& segment, std::size_t size) {
  Spare& spare = spares_.back();
  if (size > options_.segment_bytes) COX_RETURN_IF_ERROR(spare.file->allocate(size));
  COX_RETURN_IF_ERROR(spare.file->write_at(0, make_segment_header(segment.first)));
  Result<void> durable = spare.file->sync();
  if (durable.ok()) durable = env_.rename(spare.path, segment.path);
  if (durable.ok()) durable = dir_->sync();
  if (!durable.ok()) return make_error(ErrorCode::kIo, durable.error().message);
  file_ = std::move(spare.file);
  spares_.pop_back();
  return {};
}

Result<void> Wal::roll(std::size_t need) {
  COX_CHECK(durable_ == last_);
  const Segment segment{last_ + 1, options_.dir + "/" + segment_name(last_ + 1)};
  const std::size_t size = std::max(options_.segment_bytes, kSegmentHeaderBytes + need);
  // If the open segment is still empty, grow it: it is too short for this batch, or has lost its allocation.
  const bool grow = !segments_.empty() && segments_.back().first == segment.first;
  if (grow) return grow_segment(size);
  std::unique_ptr<File> previous = std::move(file_);
  Result<void> started = start_segment(segment, size);
  if (!started.ok()) {
    (void)env_.remove(segment.path);
    if (started.error().code == ErrorCode::kResourceExhausted && !spares_.empty())
      started = use_spare(segment, size);
  }
  if (!started.ok()) {
    file_ = std::move(previous);
    return started;
  }
  segments_.push_back(segment);
  const std::uint64_t previous_end = std::exchange(offset_, kSegmentHeaderBytes);
  capacity_ = size;
  if (previous == nullptr || !options_.close_segments) return {};
  return close_segment(*previous, previous_end, segment.first);
}

// Call it when the next segment is durable, and before that segment gets records. A full disk must not stop
// the log here, because freeing space requires log writes. In that case, the next open() writes the closing
// record.
Result<void> Wal::close_segment(File& file, std::uint64_t end, std::uint64_t next) {
  Result<void> closed = file.write_at(end, closing_record(next));
  if (!closed.ok() && closed.error().code == ErrorCode::kResourceExhausted) return {};
  if (closed.ok()) closed = file.sync();
  if (!closed.ok()) return make_error(ErrorCode::kIo, closed.error().message);
  return {};
}

// Grows the segment in place. Creating it again could lose its durable header, and so damage the log.
Result<void> Wal::grow_segment(std::size_t size) {
  COX_RETURN_IF_ERROR(file_->allocate(size));
  const Result<void> durable = file_->sync();
  if (!durable.ok()) return make_error(ErrorCode::kIo, durable.error().message);
  capacity_ = size;
  return {};
}

// Part of a group may be in the page cache, and the kernel may write it back at any time. So the append is
// undone only when the truncation is durable.
Result<void> Wal::undo_append() {
  COX_RETURN_IF_ERROR(file_->truncate(offset_));
  capacity_ = offset_;
  return file_->sync();
}

bool Wal::segment_is_empty() const { return offset_ == kSegmentHeaderBytes; }

Result<void> Wal::reserve(std::size_t bytes) {
  COX_CHECK(!options_.read_only);
  return offset_ + bytes > capacity_ ? roll(bytes) : Result<void>();
}

Result<void> Wal::append(const std::vector<Piece>& pieces) {
  std::size_t need = 0;
  for (const Piece& piece : pieces) need += record_bytes(piece.head.size() + piece.body.size());
  COX_CHECK(offset_ + need <= capacity_);
  group_.clear();
  group_.reserve(need);
  std::uint64_t number = last_;
  for (const Piece& piece : pieces) append_record(&group_, ++number, durable_, piece.head, piece.body);
  const Result<void> written = file_->write_at(offset_, group_);
  if (group_.capacity() > kKeptBytes) group_ = std::string();
  if (!written.ok()) {
    if (written.error().code != ErrorCode::kResourceExhausted)
      return make_error(ErrorCode::kIo, written.error().message);
    const Result<void> undone = undo_append();
    if (!undone.ok()) return make_error(ErrorCode::kIo, undone.error().message);
    return written;
  }
  last_ = number;
  offset_ += need;
  appended_bytes_ += need;
  prepare_next_appends(*file_, offset_ - need, offset_, capacity_);
  return {};
}

Result<void> Wal::sync() {
  const Result<void> synced = file_->sync();
  if (!synced.ok()) return make_error(ErrorCode::kIo, synced.error().message);
  durable_ = last_;
  return {};
}

Result<void> Wal::read_segment(std::size_t i, std::uint64_t* number,
                               const std::function<bool(std::uint64_t, std::string_view)>& more,
                               bool* stopped) {
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, env_.open(segments_[i].path, false));
  COX_ASSIGN_OR_RETURN(const std::uint64_t size, file->size());
  std::string window;  // a part of the file
  std::size_t used = 0;
  std::uint64_t at = kSegmentHeaderBytes;  // the file offset of window[used]
  while (at < size && *number <= durable_ && !*stopped) {
    const std::optional<Record> record = parse_record(std::string_view(window).substr(used));
    if (!record.has_value()) {  // the record may exceed the window, so read twice as much
      const std::size_t had = window.size() - used;
      if (had == size - at) return {};
      const std::uint64_t want = std::max<std::uint64_t>(kReadBytes, 2 * had);
      COX_ASSIGN_OR_RETURN(window, file->read_at(at, std::min(want, size - at)));
      used = 0;
      continue;
    }
    if (record->index == *number) {
      *stopped = !more(*number, record->payload);
      ++*number;
    }
    used += record->bytes;
    at += record->bytes;
  }
  return {};
}

Result<void> Wal::read(std::uint64_t number,
                       const std::function<bool(std::uint64_t number, std::string_view payload)>& more) {
  bool stopped = false;
  for (std::size_t i = 0; i < segments_.size() && !stopped; ++i) {
    if (i + 1 < segments_.size() && segments_[i + 1].first <= number) continue;
    COX_RETURN_IF_ERROR(read_segment(i, &number, more, &stopped));
  }
  if (!stopped && number <= durable_)
    return damaged(options_.dir, "record " + std::to_string(number) + " cannot be read");
  return {};
}

// Deletes one segment at a time, oldest first, so that a crash cannot leave a gap in the log.
Result<void> Wal::truncate_prefix(std::uint64_t number, std::size_t most_segments) {
  for (; most_segments > 0 && segments_.size() > 1 && segments_[1].first <= number + 1; --most_segments) {
    COX_RETURN_IF_ERROR(env_.remove(segments_.front().path));
    segments_.erase(segments_.begin());
    COX_RETURN_IF_ERROR(dir_->sync());
  }
  return {};
}

}  // namespace coxswain::store
