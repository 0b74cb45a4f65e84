#include "libs/store/archive/archive.h"

#include <algorithm>

#include "libs/common/base/strings.h"

namespace coxswain::store::archive {
namespace {

constexpr std::size_t kNameDigits = 20, kMostSegments = 4096;
constexpr std::string_view kSegmentSuffix = ".seg", kTemporaryName = "rewriting";
// These limits of a segment bound the memory and the time that its readers need.
constexpr std::uint64_t kMostSegmentBytes = 4 << 20, kMostValueBytes = 256 << 20, kMostChanges = 65'536;
constexpr std::uint64_t kMostFileBytes = 64 << 20, kDiskBlockBytes = 4096;
constexpr std::int64_t kSegmentsPerRetention = 32;

std::optional<Revision> revision_in_name(std::string_view name) {
  if (name.size() != kNameDigits + kSegmentSuffix.size() || !name.ends_with(kSegmentSuffix))
    return std::nullopt;
  return parse_int64(name.substr(0, kNameDigits));
}

std::uint64_t on_disk(std::uint64_t bytes) { return bytes + (kDiskBlockBytes - bytes % kDiskBlockBytes); }

Result<void> remove_if_there(Env& env, const std::string& path) {
  Result<void> removed = env.remove(path);
  return removed.ok() || removed.error().code == ErrorCode::kNotFound ? Result<void>() : removed;
}

// Bytes that cannot be read count as damaged.
std::string read_or_nothing(File* file, std::uint64_t offset, std::uint64_t size) {
  if (file == nullptr) return {};
  Result<std::string> bytes = file->read_at(offset, std::min(size, kMostFileBytes));
  return bytes.ok() ? *std::move(bytes) : std::string();
}

// Returns null for a file that is lost. A lack of descriptors is an error, because it passes.
Result<std::unique_ptr<File>> open_or_null(Env& env, const std::string& path) {
  Result<std::unique_ptr<File>> file = env.open(path, false);
  if (file.ok() || file.error().code == ErrorCode::kResourceExhausted) return file;
  return std::unique_ptr<File>();
}

// Returns the bytes of the block after the edit. Fails with kCorruption if the block is damaged.
Result<std::string> edited(const Block& block, const Edit& edit) {
  if (!block.is_intact()) return make_error(ErrorCode::kCorruption, "a block of the history is damaged");
  const Query concerned{.with_values = false,
                        .wanted = [&edit](std::string_view key, ChangeType) { return edit.concerns(key); }};
  COX_ASSIGN_OR_RETURN(std::vector<Change> changes, read_block(block, concerned));
  if (changes.empty()) return std::string(block.bytes);
  COX_ASSIGN_OR_RETURN(changes, read_block(block, {}));
  bool differs = false;
  for (Change& change : changes) differs |= edit.apply_to(change);
  if (!differs) return std::string(block.bytes);
  return encode_block(block.after, block.upto, block.written_ms, changes);
}

void add_gap(const Query& query, Gap gap, Coverage& coverage) {
  gap.after = std::max(gap.after, query.after);
  gap.upto = std::min(gap.upto, query.upto);
  if (gap.after < gap.upto) coverage.gaps.push_back(gap);
}

// Returns false if the scan is to end. Otherwise `rest` no longer has the revisions of the segment.
bool scan_segment(std::vector<Block> blocks, const Summary& summary, Query& rest, const Visit& visit,
                  Coverage& coverage) {
  // Reports the revisions that are passed without a block.
  const auto skip_to = [&](Revision revision) {
    Revision& cursor = rest.newest_first ? rest.upto : rest.after;
    if (rest.newest_first ? revision >= cursor : revision <= cursor) return;
    add_gap(rest, {std::min(cursor, revision), std::max(cursor, revision), summary.first_ms, summary.last_ms},
            coverage);
    cursor = revision;
  };
  if (rest.newest_first) std::ranges::reverse(blocks);
  for (const Block& block : blocks) {
    if (block.upto <= rest.after || block.after >= rest.upto || block.upto > summary.upto) continue;
    if (rest.is_late && rest.is_late()) {
      coverage.stopped_at = rest.newest_first ? rest.upto : rest.after;
      return false;
    }
    Result<std::vector<Change>> changes = read_block(block, rest);
    if (!changes.ok()) continue;
    skip_to(rest.newest_first ? block.upto : block.after);
    if (rest.newest_first) std::ranges::reverse(*changes);
    for (Change& change : *changes) {
      if (!visit(change)) return false;
    }
    rest.newest_first ? rest.upto = block.after : rest.after = block.upto;
  }
  skip_to(rest.newest_first ? summary.after : summary.upto);
  return true;
}

}  // namespace

bool Edit::apply_to(Change& change) const {
  if (!concerns(change.key()) || (selects && !selects(change))) return false;
  bool differs = false;
  for (EntryPtr* version : {&change.before, &change.after}) {
    if (*version == nullptr || (*version)->value.empty()) continue;
    EntryPtr next = apply(*version);
    differs |= next != *version;
    *version = std::move(next);
  }
  return differs;
}

Archive::Archive(ArchiveOptions options) : options_(std::move(options)) {}

std::string Archive::path_of(Revision after) const {
  const std::string digits = std::to_string(after);
  return options_.dir + "/" + std::string(kNameDigits - digits.size(), '0') + digits +
         std::string(kSegmentSuffix);
}

std::uint64_t Archive::segment_bytes() const { return std::min(kMostSegmentBytes, options_.max_bytes / 16); }

bool Archive::is_empty() const {
  const std::lock_guard lock(mutex_);
  return segments_.empty();
}

Result<std::optional<Archive::Segment>> Archive::load_segment(Revision after, bool is_newest) {
  COX_ASSIGN_OR_RETURN(std::unique_ptr<File> file, options_.env->open(path_of(after), false));
  COX_ASSIGN_OR_RETURN(const std::uint64_t size, file->size());
  const auto last_bytes = [&](std::uint64_t count) {
    return read_or_nothing(file.get(), size - std::min(size, count), count);
  };
  if (const std::optional<std::size_t> end_bytes = size_of_end(last_bytes(kHeaderBytes))) {
    const std::string bytes = last_bytes(*end_bytes);
    const std::optional<SegmentEnd> end = read_end(bytes);
    if (end && end->summary.after == after) return std::optional(Segment{end->summary, size, *end_bytes});
  }
  const std::string bytes = read_or_nothing(file.get(), 0, size);
  SummaryBuilder builder(after, options_.owner_of);
  std::uint64_t good_bytes = 0;
  for (const Block& block : split_blocks(bytes, after)) {
    if (!block.is_intact() || !builder.add(block).ok()) break;
    good_bytes += block.bytes.size();
  }
  if (good_bytes == 0) return std::optional<Segment>();
  // The store may still have the changes of the blocks that are cut off.
  if (good_bytes < size) {
    COX_RETURN_IF_ERROR(file->truncate(good_bytes));
    COX_RETURN_IF_ERROR(file->sync());
  }
  const Segment segment{builder.summary(), good_bytes};
  if (is_newest) {
    open_ = std::move(file);
    builder_ = std::move(builder);
    is_synced_ = false;
  }
  return std::optional(segment);
}

Result<void> Archive::load() {
  Env& env = *options_.env;
  open_.reset();
  COX_RETURN_IF_ERROR(env.make_dir(options_.dir));
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> names, env.list(options_.dir));
  std::vector<Revision> beginnings;
  for (const std::string& name : names) {
    if (name == kTemporaryName) COX_RETURN_IF_ERROR(env.remove(options_.dir + "/" + name));
    if (const Revision after = revision_in_name(name).value_or(-1); after >= 0) beginnings.push_back(after);
  }
  std::deque<Segment> loaded;
  for (const Revision after : beginnings) {
    std::optional<Segment> segment;
    // A segment that was merged into the previous one may have survived a crash.
    if (loaded.empty() || after >= loaded.back().summary.upto) {
      COX_ASSIGN_OR_RETURN(segment, load_segment(after, after == beginnings.back()));
    }
    if (segment)
      loaded.push_back(*std::move(segment));
    else
      COX_RETURN_IF_ERROR(remove_if_there(env, path_of(after)));
  }
  const std::lock_guard lock(mutex_);
  segments_ = std::move(loaded);
  return {};
}

Result<void> Archive::sync() {
  if (open_ == nullptr || std::exchange(is_synced_, true)) return {};
  return open_->sync();
}

Result<void> Archive::close_segment() {
  if (open_ == nullptr) return {};
  Segment& newest = segments_.back();
  const std::string end = builder_->encode_end(newest.summary.upto);
  // The blocks are synced first, because load() does not check the blocks of a closed segment.
  COX_RETURN_IF_ERROR(sync());
  COX_RETURN_IF_ERROR(open_->write_at(newest.bytes, end));
  open_.reset();
  const std::lock_guard lock(mutex_);
  newest.bytes += end.size();
  newest.end_bytes = end.size();
  return {};
}

Result<void> Archive::append(Revision after, Revision upto, std::span<const Change> changes,
                             std::int64_t unix_ms) {
  COX_ASSIGN_OR_RETURN(const std::string bytes, encode_block(after, upto, unix_ms, changes));
  const std::vector<Block> blocks = split_blocks(bytes, last());
  if (blocks.empty()) return make_error(ErrorCode::kInternal, "the history already has these revisions");
  COX_RETURN_IF_ERROR(make_room(bytes.size(), unix_ms));
  if (open_ != nullptr) {
    const Summary& summary = segments_.back().summary;
    const bool is_full = segments_.back().bytes >= segment_bytes() || summary.changes >= kMostChanges ||
                         builder_->value_bytes() >= kMostValueBytes ||
                         summary.first_ms <= unix_ms - options_.retention_ms / kSegmentsPerRetention;
    if (after != summary.upto || (is_full && after != summary.after)) COX_RETURN_IF_ERROR(close_segment());
  }
  const bool begins = open_ == nullptr;
  if (begins) {
    COX_ASSIGN_OR_RETURN(open_, options_.env->open(path_of(after), true));
    COX_RETURN_IF_ERROR(open_->truncate(0));
    COX_RETURN_IF_ERROR(options_.env->sync_dir(options_.dir));
    builder_.emplace(after, options_.owner_of);
  }
  const std::uint64_t offset = begins ? 0 : segments_.back().bytes;
  is_synced_ = false;
  COX_RETURN_IF_ERROR(open_->write_at(offset, bytes));
  COX_RETURN_IF_ERROR(builder_->add(blocks.front()));
  const std::lock_guard lock(mutex_);
  if (begins && (segments_.empty() || segments_.back().summary.after != after)) segments_.emplace_back();
  segments_.back() = {builder_->summary(), offset + bytes.size()};
  return {};
}

Result<void> Archive::remove_oldest() {
  const std::string path = path_of(segments_.front().summary.after);
  if (segments_.size() == 1) open_.reset();
  {
    const std::lock_guard lock(mutex_);
    segments_.pop_front();
  }
  return remove_if_there(*options_.env, path);
}

Result<void> Archive::clear() {
  while (!segments_.empty()) COX_RETURN_IF_ERROR(remove_oldest());
  return options_.env->sync_dir(options_.dir);
}

Result<void> Archive::make_room(std::uint64_t bytes, std::int64_t unix_ms) {
  while (!segments_.empty() && (segments_.size() > kMostSegments ||
                                segments_.front().summary.last_ms < unix_ms - options_.retention_ms))
    COX_RETURN_IF_ERROR(remove_oldest());
  COX_ASSIGN_OR_RETURN(const DiskSpace space, options_.env->space(options_.dir));
  for (std::uint64_t free = space.free; free < options_.least_free_bytes + bytes;) {
    if (segments_.empty())
      return make_error(ErrorCode::kResourceExhausted,
                        "the disk of " + options_.dir + " has less than " +
                            std::to_string(options_.least_free_bytes >> 20) +
                            " MiB free, which is kept for the store: free some disk space");
    free += segments_.front().bytes;
    COX_RETURN_IF_ERROR(remove_oldest());
  }
  while (!segments_.empty()) {
    std::uint64_t total = bytes;
    for (const Segment& segment : segments_) total += on_disk(segment.bytes);
    if (total <= options_.max_bytes) break;
    COX_ASSIGN_OR_RETURN(const bool has_thinned, thin_largest_owner());
    if (!has_thinned) COX_RETURN_IF_ERROR(remove_oldest());
  }
  return {};
}

// An owner that has filled a quarter of the archive loses its own oldest values first, so that its flood does
// not displace the history of others. The keys, times and authors of its changes stay.
Result<bool> Archive::thin_largest_owner() {
  const std::size_t closed = segments_.size() - (open_ != nullptr ? 1 : 0);
  std::map<std::string_view, std::uint64_t> bytes_of;
  for (std::size_t i = 0; i < closed; ++i)
    bytes_of[segments_[i].summary.top_owner] += segments_[i].summary.top_bytes;
  const auto top = std::ranges::max_element(bytes_of, {}, [](const auto& one) { return one.second; });
  if (top == bytes_of.end() || top->second <= options_.max_bytes / 4) return false;
  const std::string owner(top->first);
  // Only segments that the owner has mostly filled are worth rewriting. Its earlier, ordinary changes stay.
  std::size_t at = 0;
  while (at < closed && (segments_[at].summary.top_owner != owner ||
                         segments_[at].summary.top_bytes < segments_[at].bytes / 2))
    ++at;
  if (at == closed) return false;
  const Segment& segment = segments_[at];
  const Segment& previous = segments_[at == 0 ? 0 : at - 1];
  const bool merges =
      at > 0 && previous.summary.upto == segment.summary.after && previous.summary.top_owner != owner &&
      previous.bytes < segment_bytes() / 2 &&
      previous.summary.changes + segment.summary.changes <= kMostChanges &&
      previous.summary.first_ms > segment.summary.last_ms - options_.retention_ms / kSegmentsPerRetention;
  const std::uint64_t bytes_before = segment.bytes + (merges ? previous.bytes : 0);
  const Edit erase{
      [](std::string_view) { return true; }, [](const EntryPtr& version) { return with_value(*version, ""); },
      [&](const Change& change) { return options_.owner_of(change.key(), change.author) == owner; }};
  const std::size_t first = merges ? at - 1 : at;
  COX_RETURN_IF_ERROR(rewrite(first, at, erase));
  return segments_[first].bytes < bytes_before;
}

// Replaces the closed segments from `first` to `last` by one.
Result<void> Archive::rewrite(std::size_t first, std::size_t last, const Edit& edit) {
  Env& env = *options_.env;
  const Revision after = segments_[first].summary.after, upto = segments_[last].summary.upto;
  const std::string path = path_of(after), temporary = options_.dir + "/" + std::string(kTemporaryName);
  SummaryBuilder builder(after, options_.owner_of);
  std::string out;
  bool is_same = first == last;
  for (std::size_t i = first; i <= last; ++i) {
    const Segment& segment = segments_[i];
    COX_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, open_or_null(env, path_of(segment.summary.after)));
    const std::string bytes = read_or_nothing(file.get(), 0, segment.bytes - segment.end_bytes);
    for (const Block& block : split_blocks(bytes, segment.summary.after)) {
      const Result<std::string> next = edited(block, edit);
      if (!next.ok() && next.error().code != ErrorCode::kCorruption) return next.error();
      if (next.ok() && block.upto <= segment.summary.upto && builder.add(split_blocks(*next, 0).front()).ok())
        out += *next;
    }
    is_same = is_same && !out.empty() && out == bytes;
  }
  if (is_same) return {};
  // An empty block keeps the time of a segment whose blocks are all lost.
  if (out.empty()) COX_RETURN_IF_ERROR(builder.add({after, after, segments_[last].summary.last_ms}));
  const std::string end = builder.encode_end(upto);
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, env.open(temporary, true));
  COX_RETURN_IF_ERROR(file->write_at(0, out + end));
  COX_RETURN_IF_ERROR(file->sync());
  const std::string merged = path_of(segments_[last].summary.after);
  {
    const std::lock_guard lock(mutex_);
    COX_RETURN_IF_ERROR(env.rename(temporary, path));
    segments_[first] = {read_end(end)->summary, out.size() + end.size(), end.size()};
    if (last != first) segments_.erase(segments_.begin() + static_cast<std::ptrdiff_t>(last));
  }
  COX_RETURN_IF_ERROR(env.sync_dir(options_.dir));
  return last == first ? Result<void>() : remove_if_there(env, merged);
}

Result<Revision> Archive::edit_next(Revision after, const Edit& edit) {
  std::size_t at = 0;
  while (at < segments_.size() && segments_[at].summary.upto <= after) ++at;
  if (at == segments_.size()) return std::numeric_limits<Revision>::max();
  const bool is_open = at + 1 == segments_.size() && open_ != nullptr;
  if (is_open && segments_[at].summary.changes == 0) return segments_[at].summary.upto;
  if (is_open) COX_RETURN_IF_ERROR(close_segment());
  COX_RETURN_IF_ERROR(rewrite(at, at, edit));
  return segments_[at].summary.upto;
}

void Archive::describe(Coverage& coverage) const {
  const std::lock_guard lock(mutex_);
  if (segments_.empty()) return;
  coverage.first = segments_.front().summary.after;
  coverage.since_ms = segments_.front().summary.first_ms;
}

struct Archive::Step {
  Segment segment;
  std::unique_ptr<File> file;  // null if the segment is lost or not needed
  std::optional<Gap> gap;      // if set, there is no segment for the next revisions
  bool is_in_time = true;
};

// Each step looks its segment up again, because segments are merged and deleted during a scan.
Result<Archive::Step> Archive::next_step(const Query& rest) const {
  const std::lock_guard lock(mutex_);
  const Revision wanted = rest.newest_first ? rest.upto : rest.after + 1;
  const auto found = std::ranges::partition_point(
      segments_, [wanted](const Segment& segment) { return segment.summary.upto < wanted; });
  Step step;
  if (found == segments_.end() || found->summary.after >= wanted) {
    Gap& gap = step.gap.emplace(Gap{0, rest.upto, 0, std::numeric_limits<std::int64_t>::max()});
    if (found != segments_.begin()) {
      gap.after = (found - 1)->summary.upto;
      gap.from_ms = (found - 1)->summary.last_ms;
    }
    if (found != segments_.end()) {
      gap.upto = found->summary.after;
      gap.to_ms = found->summary.first_ms;
    }
    return step;
  }
  step.segment = *found;
  step.is_in_time = found->summary.last_ms >= rest.since_ms && found->summary.first_ms <= rest.until_ms;
  if (step.is_in_time) {
    COX_ASSIGN_OR_RETURN(step.file, open_or_null(*options_.env, path_of(found->summary.after)));
  }
  return step;
}

Result<bool> Archive::scan(const Query& query, const Visit& visit, Coverage& coverage) const {
  Query rest = query;
  while (rest.after < rest.upto) {
    COX_ASSIGN_OR_RETURN(const Step step, next_step(rest));
    if (step.gap) {
      add_gap(rest, *step.gap, coverage);
      rest.newest_first ? rest.upto = step.gap->after : rest.after = step.gap->upto;
      continue;
    }
    const Segment& segment = step.segment;
    const std::uint64_t block_bytes = segment.bytes - segment.end_bytes;
    const std::string end_bytes = read_or_nothing(step.file.get(), block_bytes, segment.end_bytes);
    const std::optional<SegmentEnd> end = read_end(end_bytes);
    if (!step.is_in_time || (end && end->is_whole && !may_have(end->filter, rest))) {
      rest.newest_first ? rest.upto = segment.summary.after : rest.after = segment.summary.upto;
      continue;
    }
    const ReadAt read = [&step](std::uint64_t offset, std::uint64_t size) {
      return read_or_nothing(step.file.get(), offset, size);
    };
    std::deque<std::string> buffers;
    if (!scan_segment(read_blocks(read, block_bytes, segment.summary.after, buffers), segment.summary, rest,
                      visit, coverage))
      return false;
  }
  return true;
}

Result<void> remove_archive(Env& env, const std::string& dir) {
  const Result<std::vector<std::string>> names = env.list(dir);
  if (!names.ok()) return names.error().code == ErrorCode::kNotFound ? Result<void>() : names.error();
  for (const std::string& name : *names) {
    if (revision_in_name(name) || name == kTemporaryName) COX_RETURN_IF_ERROR(env.remove(dir + "/" + name));
  }
  return env.sync_dir(dir);
}

}  // namespace coxswain::store::archive
