#include "libs/store/archive/recorder.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/store/env/small_file.h"
#include "libs/store/membership/group_history.h"

namespace coxswain::store::archive {
namespace {

constexpr std::int64_t kStepMs = 250, kRetryMs = 2'000;
constexpr std::int64_t kFlushMs = 1'000, kSyncMs = 10'000;
// A store that only renews Leases still advances. If the archive did not record that, a crash after the next
// compaction would leave a gap.
constexpr std::int64_t kProgressMs = 30'000;
// How long a change waits for its note.
constexpr std::int64_t kOwnNoteMs = 200, kSharedNoteMs = 3'000;
constexpr std::size_t kBlockBytes = 256 << 10, kMostPendingBytes = 8 << 20, kEventsPerPoll = 256;
constexpr std::size_t kMostNotes = 32'768, kNotesRowBytes = 128 << 10;
constexpr std::size_t kAlwaysKeptBytes = 4 << 10;  // values up to this size are cheap to record
constexpr int kBlocksPerStep = 64;
constexpr const char* kIdentityFile = "ID";
constexpr const char* kIdentityTitle = "coxswain history 1";
constexpr const char* kChecksumLabel = "checksum ";

std::size_t bytes_of(const Change& change) {
  const auto size = [](const EntryPtr& entry) { return entry == nullptr ? 0 : entry->value.size(); };
  return size(change.before) + size(change.after) + change.key().size() + 128;
}

// Returns all entries that the query selects, as the store has them at `revision`, until `use` fails.
Result<void> read_store(const Store& store, const Query& keys, Revision revision,
                        const std::function<Result<void>(EntryPtr)>& use) {
  RangeRequest range{.prefix = keys.prefix, .revision = revision, .limit = keys.is_key ? 1u : 500u};
  for (bool more = true; more;) {
    if (keys.is_late && keys.is_late())
      return make_error(ErrorCode::kDeadlineExceeded, "the store took too long");
    COX_ASSIGN_OR_RETURN(RangeResult page, store.range(range));
    more = page.more && !page.entries.empty() && !keys.is_key;
    if (more) range.after = page.entries.back()->key;
    for (EntryPtr& entry : page.entries) {
      if ((!keys.is_key || entry->key == keys.prefix) &&
          (!keys.wanted || keys.wanted(entry->key, ChangeType::kUpdated)))
        COX_RETURN_IF_ERROR(use(std::move(entry)));
    }
  }
  return {};
}

}  // namespace

Recorder::Recorder(Store& store, RecorderOptions options)
    : store_(store), options_(std::move(options)), archive_(options_.archive), begin_(store.revision()) {}

void Recorder::note(Note note) {
  const std::lock_guard lock(inbox_mutex_);
  if (inbox_.size() < kMostNotes) inbox_.push_back(std::move(note));
}

// ---- the thread ----

std::int64_t Recorder::step() {
  const Result<std::int64_t> wait_ms = work();
  return wait_ms.ok() ? *wait_ms : disconnect(wait_ms.error().message);
}

Result<std::int64_t> Recorder::work() {
  if (!is_loaded_) COX_RETURN_IF_ERROR(archive_.load());
  was_loaded_ = is_loaded_ = true;
  COX_RETURN_IF_ERROR(archive_.make_room(0, options_.clock->unix_ms()));
  if (!identity_) {
    COX_ASSIGN_OR_RETURN(const bool may_check, is_fresh());
    if (!may_check) return kStepMs / 4;
    COX_RETURN_IF_ERROR(check_identity());
  }
  if (watcher_ == nullptr) COX_RETURN_IF_ERROR(connect());
  COX_ASSIGN_OR_RETURN(const Protection protection, options_.protection());
  bool is_busy = true;
  for (int round = 0; is_busy && round < kBlocksPerStep; ++round) {
    std::unique_lock lock(mutex_);
    is_busy = collect();
    const std::optional<Error> error = watch_error_;
    lock.unlock();
    if (error && error->code != ErrorCode::kCompacted) return *error;
    COX_ASSIGN_OR_RETURN(const bool has_written, flush(protection.edit, error.has_value()));
    is_busy |= has_written;
    if (!error || has_written) continue;
    lost_at_ = archive_.last();
    COX_RETURN_IF_ERROR(connect());
  }
  share_notes();
  if (const std::int64_t now_ms = options_.clock->now_ms(); now_ms - synced_ms_ >= kSyncMs) {
    synced_ms_ = now_ms;
    COX_RETURN_IF_ERROR(archive_.sync());
  }
  COX_ASSIGN_OR_RETURN(const bool is_editing, protect(protection));
  return is_busy || is_editing ? 0 : kStepMs;
}

void Recorder::finish() {
  const Result<Protection> protection = options_.protection();
  if (watcher_ == nullptr || !protection.ok()) return;
  {
    const std::lock_guard lock(mutex_);
    for (int round = 0; round < kBlocksPerStep && collect();) ++round;
  }
  share_notes();
  // Readers may still collect changes, so the end is fixed first.
  Result<bool> has_written = true;
  for (const Revision end = store_.revision(); has_written.value_or(false) && written_ < end;)
    has_written = flush(protection->edit, true);
  const Result<void> synced = has_written.ok() ? archive_.sync() : has_written.error();
  if (!synced.ok()) disconnect(synced.error().message);
}

// A member that has just started may not have applied all that it had applied before.
Result<bool> Recorder::is_fresh() {
  if (!store_.stats().serving) return false;
  if (*barrier_ == Barrier::kNone) {
    *barrier_ = Barrier::kWaiting;
    store_.barrier([barrier = barrier_](const Result<void>& passed) {
      *barrier = passed.ok() ? Barrier::kPassed : Barrier::kNone;
    });
  }
  return *barrier_ == Barrier::kPassed && options_.cluster_id().ok();
}

// Finds a store that was rolled back, even if it has made up for the lost revisions since.
Result<bool> Recorder::contradicts_store(Revision restored_after) {
  if (store_.revision() < archive_.last()) return true;
  Change newest;
  Coverage coverage;
  const auto take = [&newest](Change& change) {
    if (change.after != nullptr) newest = change;
    return newest.after == nullptr;
  };
  COX_RETURN_IF_ERROR(archive_.scan({.after = restored_after, .upto = archive_.last(), .with_values = false},
                                    take, coverage));
  if (newest.after == nullptr) return false;
  const Result<EntryPtr> then = store_.get(newest.key(), newest.revision);
  if (then.ok()) return (*then)->mod_revision != newest.revision;
  const Result<EntryPtr> now = store_.get(newest.key());
  return then.error().code == ErrorCode::kNotFound || (now.ok() && (*now)->mod_revision < newest.revision);
}

Result<void> Recorder::check_identity() {
  Identity identity;
  COX_ASSIGN_OR_RETURN(identity.cluster, options_.cluster_id());
  const Result<EntryPtr> lineage = store_.get(kHistoryKey);
  if (!lineage.ok() && lineage.error().code != ErrorCode::kNotFound) return lineage.error();
  identity.lineage = lineage.ok() ? hex_encode((*lineage)->value) : "";
  const Result<std::optional<std::string>> file =
      read_small_file(*options_.archive.env, options_.archive.dir + "/" + kIdentityFile, 4096);
  if (!file.ok() && file.error().code != ErrorCode::kIo) return file.error();
  const std::string text = file.value_or(std::nullopt).value_or("");
  const std::string rest = remove_checksum_line(text, kChecksumLabel).value_or(text);
  const std::vector<std::string> lines = split(rest, '\n');
  const bool is_known = rest != text && lines.size() == 6 && lines[0] == kIdentityTitle;
  if (is_known) {
    identity.stamp = lines[3];
    identity.restored_after = parse_int64(lines[4]).value_or(0);
  }
  // A restore gives the store a new history id, and continues far above all earlier revisions.
  if (!is_known || (lines[2] != identity.lineage && store_.stats().compacted > archive_.last()))
    identity.restored_after = archive_.last();
  COX_ASSIGN_OR_RETURN(const bool contradicts, contradicts_store(is_known ? identity.restored_after : 0));
  if (contradicts || (is_known && lines[1] != identity.cluster)) {
    if (!archive_.is_empty())
      options_.on_event(
          "the store was replaced or rolled back, so the history of its predecessor is deleted");
    COX_RETURN_IF_ERROR(archive_.clear());
    identity.restored_after = 0;
  }
  return write_identity(identity);
}

Result<void> Recorder::write_identity(const Identity& identity) {
  const std::string text = join({kIdentityTitle, identity.cluster, identity.lineage, identity.stamp,
                                 std::to_string(identity.restored_after), ""},
                                "\n");
  COX_RETURN_IF_ERROR(replace_small_file(*options_.archive.env, options_.archive.dir, kIdentityFile,
                                         add_checksum_line(text, kChecksumLabel)));
  const std::lock_guard lock(mutex_);
  if (!identity_) written_ = seen_ = archive_.last();
  identity_ = identity;
  return {};
}

Result<void> Recorder::connect() {
  const bool is_new = archive_.is_empty();
  const Revision wanted = std::max<Revision>(is_new ? std::max(begin_, written_) : archive_.last(), 1);
  Revision from = wanted;
  Result<std::unique_ptr<Watcher>> watcher =
      make_error(ErrorCode::kCompacted, "the store has compacted its changes");
  for (const Revision candidate : {wanted, store_.stats().compacted, store_.revision()}) {
    if (watcher.ok() || watcher.error().code != ErrorCode::kCompacted) break;
    if (candidate >= wanted && candidate > lost_at_) watcher = store_.watch("/", from = candidate);
  }
  if (!watcher.ok()) return std::move(watcher).error();
  if (is_new || from != wanted)
    COX_RETURN_IF_ERROR(archive_.append(from, from, {}, options_.clock->unix_ms()));
  if (!is_new && from != wanted)
    options_.on_event("the history lacks the revisions " + std::to_string(wanted + 1) + " to " +
                      std::to_string(from) + ", which the store no longer has");
  written_ms_ = options_.clock->now_ms();
  const std::lock_guard lock(mutex_);
  watcher_ = *std::move(watcher);
  watch_error_.reset();
  written_ = seen_ = from;
  problem_.clear();
  return {};
}

// The changes that were not written are read from the store again.
std::int64_t Recorder::disconnect(const std::string& problem) {
  if (problem != problem_) options_.on_event("the history is not recorded: " + problem);
  is_loaded_ = false;
  editing_for_.clear();
  const std::lock_guard lock(mutex_);
  for (const Pending& one : pending_) {
    if (!one.change.author.empty() && early_notes_.size() < kMostNotes)
      early_notes_.push_back({one.change.revision, one.change.unix_ms, one.change.author});
  }
  problem_ = problem;
  watcher_.reset();
  pending_.clear();
  pending_bytes_ = 0;
  seen_ = written_;
  return kRetryMs;
}

bool Recorder::apply_note(const Note& note) {
  const auto first = std::ranges::lower_bound(pending_, note.revision, {},
                                              [](const Pending& one) { return one.change.revision; });
  auto one = first;
  for (; one != pending_.end() && one->change.revision == note.revision; ++one) {
    one->change.author = note.author;
    one->change.unix_ms = note.unix_ms;
  }
  return one != first;
}

bool Recorder::collect() {
  if (watcher_ == nullptr || watch_error_) return false;
  // The notes are taken first, so the watch already has their changes.
  {
    const std::lock_guard lock(inbox_mutex_);
    for (Note& note : inbox_) {
      if (early_notes_.size() < kMostNotes) early_notes_.push_back(std::move(note));
    }
    inbox_.clear();
  }
  const std::int64_t now_ms = options_.clock->now_ms(), unix_ms = options_.clock->unix_ms();
  bool has_more = true;
  for (int polls = 0; has_more && polls < kBlocksPerStep && pending_bytes_ < kMostPendingBytes; ++polls) {
    // If an exception ends this loop, events are lost, so the watch must not continue.
    watch_error_ = make_error(ErrorCode::kUnavailable, "out of memory");
    const Result<WatchBatch> batch = watcher_->poll(kEventsPerPoll);
    if (!batch.ok()) {
      watch_error_ = batch.error();
      break;
    }
    for (const std::shared_ptr<const Event>& event : batch->events) {
      const bool is_put = event->type == Event::Type::kPut;
      if (event->entry->key == kNotesKey) {
        for (const Note& note : decode_notes(event->entry->value)) apply_note(note);
      } else if ((is_put || event->previous != nullptr) && options_.keeps(*event)) {
        pending_.push_back(
            {{event->revision, unix_ms, {}, event->previous, is_put ? event->entry : nullptr}, now_ms});
        pending_bytes_ += bytes_of(pending_.back().change);
      }
      seen_ = std::max(seen_, event->revision);
    }
    has_more = !batch->events.empty() || batch->progress > seen_;
    seen_ = std::max(seen_, batch->progress);
    watch_error_.reset();
  }
  if (!has_more) backlog_bytes_.clear();
  std::erase_if(early_notes_, [this](Note& note) {
    if (note.revision > seen_) return false;
    if (apply_note(note) && options_.is_shared && outbox_.size() < kMostNotes)
      outbox_.push_back(std::move(note));
    return true;
  });
  return has_more;
}

// A tenant can change large objects faster than they can be recorded. The store would then compact the
// changes of all tenants before they are read. So that tenant loses its large values until the recorder has
// caught up. The decision counts bytes and not time, because a pause of this process is not the fault of a
// tenant.
void Recorder::shed_values() {
  if (backlog_bytes_.empty()) return;
  for (Pending& one : pending_) {
    const auto owner = backlog_bytes_.find(options_.archive.owner_of(one.change.key(), one.change.author));
    if (owner == backlog_bytes_.end() || owner->second <= options_.most_backlog_bytes) continue;
    pending_bytes_ -= bytes_of(one.change);
    for (EntryPtr* version : {&one.change.before, &one.change.after})
      if (*version != nullptr && (*version)->value.size() > kAlwaysKeptBytes)
        *version = with_value(**version, "");
    pending_bytes_ += bytes_of(one.change);
  }
}

void Recorder::count_backlog(const std::vector<Change>& written) {
  for (const Change& change : written) {
    const std::string owner(options_.archive.owner_of(change.key(), change.author));
    std::size_t& bytes = backlog_bytes_[owner];
    if (bytes <= options_.most_backlog_bytes && (bytes += bytes_of(change)) > options_.most_backlog_bytes)
      options_.on_event("the history cannot keep up with the changes of " + owner +
                        ", and records them without their large values until it has caught up");
  }
}

// Writes at most one block, and returns whether it has.
Result<bool> Recorder::flush(const Edit& edit, bool all) {
  const std::int64_t now_ms = options_.clock->now_ms();
  const std::int64_t patience_ms = options_.is_shared ? kSharedNoteMs : kOwnNoteMs;
  std::vector<Change> changes;
  std::size_t bytes = 0;
  std::unique_lock lock(mutex_);
  const bool is_behind = pending_bytes_ >= kMostPendingBytes;
  all |= is_behind;
  shed_values();
  Revision upto = seen_;
  for (const Pending& one : pending_) {
    const bool is_ready = all || !one.change.author.empty() || now_ms - one.seen_ms >= patience_ms;
    if ((changes.empty() || changes.back().revision != one.change.revision) &&
        (!is_ready || bytes >= kBlockBytes)) {
      upto = one.change.revision - 1;
      break;
    }
    changes.push_back(one.change);
    bytes += bytes_of(one.change);
  }
  const bool is_due =
      changes.empty()
          ? archive_.is_empty() || (upto > written_ && (all || now_ms - written_ms_ >= kProgressMs))
          : all || bytes >= kBlockBytes || now_ms - pending_.front().seen_ms >= kFlushMs;
  lock.unlock();
  if (!is_due) return false;
  for (Change& change : changes) edit.apply_to(change);
  COX_RETURN_IF_ERROR(archive_.append(written_, upto, changes, options_.clock->unix_ms()));
  written_ms_ = now_ms;
  lock.lock();
  pending_.erase(pending_.begin(), pending_.begin() + std::ssize(changes));
  pending_bytes_ -= bytes;
  written_ = upto;
  if (is_behind) count_backlog(changes);
  return true;
}

// A write that fails is not repeated. The other api-servers then record these changes without an author.
void Recorder::share_notes() {
  std::unique_lock lock(mutex_);
  if (outbox_.empty() || is_sharing_->exchange(true)) return;
  Op put{Op::Type::kPut, std::string(kNotesKey)};
  const std::size_t count = encode_notes(outbox_, kNotesRowBytes, put.value);
  outbox_.erase(outbox_.begin(), outbox_.begin() + static_cast<std::ptrdiff_t>(count));
  lock.unlock();
  store_.txn({{}, {std::move(put)}},
             [is_sharing = is_sharing_](const Result<TxnResult>&) { *is_sharing = false; });
}

// Edits one segment, and returns whether more are left. After a crash, the pass begins again.
Result<bool> Recorder::protect(const Protection& protection) {
  // Blocks have been written under the new stamp, so the old one must not become valid again.
  if (Identity next = *identity_; !next.stamp.empty() && next.stamp != protection.stamp) {
    next.stamp.clear();
    COX_RETURN_IF_ERROR(write_identity(next));
  }
  if (identity_->stamp == protection.stamp || !protection.can_edit_archive) return false;
  if (editing_for_ != protection.stamp) {
    editing_for_ = protection.stamp;
    edited_upto_ = 0;
    edit_end_ = archive_.last();
  }
  COX_ASSIGN_OR_RETURN(edited_upto_, archive_.edit_next(edited_upto_, protection.edit));
  if (edited_upto_ < edit_end_) return true;
  Identity next = *identity_;
  next.stamp = std::exchange(editing_for_, {});
  COX_RETURN_IF_ERROR(write_identity(next));
  return false;
}

// ---- readers ----

bool Recorder::is_protected_by(const std::string& stamp) const {
  const std::lock_guard lock(mutex_);
  return (identity_ && identity_->stamp == stamp) || (was_loaded_ && archive_.is_empty());
}

bool Recorder::is_behind(Revision revision) {
  const std::lock_guard lock(mutex_);
  collect();
  return problem_.empty() && (watcher_ == nullptr || seen_ < revision);
}

Result<Coverage> Recorder::scan(Query query, const Visit& visit) {
  std::unique_lock lock(mutex_);
  if (!identity_ || (watcher_ == nullptr && problem_.empty()))
    return make_error(ErrorCode::kUnavailable, problem_.empty() ? "the history is being opened: try again"
                                                                : "the history is not recorded: " + problem_);
  collect();
  Coverage coverage{.first = written_,
                    .last = seen_,
                    .since_ms = options_.clock->unix_ms(),
                    .restored_after = identity_->restored_after,
                    .problem = problem_};
  const Revision written = written_;
  std::vector<Change> recent;
  for (const Pending& one : pending_) {
    if (one.change.revision > query.after && one.change.key().starts_with(query.prefix))
      recent.push_back(one.change);
  }
  lock.unlock();
  archive_.describe(coverage);
  std::erase_if(recent, [&](const Change& one) {
    return !query.selects(one.key(), one.type(), one.revision, one.unix_ms);
  });
  const auto visit_recent = [&] {
    if (query.newest_first) std::ranges::reverse(recent);
    return std::ranges::all_of(recent, [&](Change& change) {
      for (EntryPtr* version : {&change.before, &change.after}) {
        if (*version != nullptr && !query.with_values) *version = with_value(**version, "");
      }
      return visit(change);
    });
  };
  if (query.newest_first && !visit_recent()) return coverage;
  query.after = std::max(query.after, coverage.first);
  query.upto = std::min(query.upto, written);
  COX_ASSIGN_OR_RETURN(const bool goes_on, archive_.scan(query, visit, coverage));
  if (goes_on && !query.newest_first) visit_recent();
  return coverage;
}

Result<Revision> Recorder::revision_at(std::int64_t unix_ms) {
  Revision found = 0;
  const auto take = [&found](Change& change) { return (found = change.revision) == 0; };
  COX_ASSIGN_OR_RETURN(const Coverage coverage, scan({.until_ms = unix_ms, .with_values = false}, take));
  if (found == 0 && unix_ms < coverage.since_ms)
    return make_error(ErrorCode::kCompacted,
                      "the history begins at " + format_rfc3339(coverage.since_ms) + ": name a later time");
  found = std::max(found, coverage.first);
  for (const Gap& gap : coverage.gaps) {
    if (unix_ms >= gap.to_ms) found = std::max(found, gap.upto);
    if (unix_ms >= gap.from_ms && unix_ms < gap.to_ms)
      return make_error(ErrorCode::kCompacted, "the history has a gap from " + format_rfc3339(gap.from_ms) +
                                                   " to " + format_rfc3339(gap.to_ms) +
                                                   ": name another time");
  }
  return found;
}

// The version of a key at a revision is the one before its next change. Without such a change, the store
// still has it.
Result<PastState> Recorder::state_at(const Query& keys, Revision revision, std::size_t max_bytes) {
  if (revision < 1) return make_error(ErrorCode::kOutOfRange, "revisions begin at 1");
  std::map<std::string, EntryPtr, std::less<>> found;
  std::size_t bytes = 0;
  const auto add = [&](std::string_view key, EntryPtr entry) -> Result<void> {
    const std::size_t size = key.size() + (entry == nullptr ? 0 : entry->value.size()) + 128;
    if (!found.try_emplace(std::string(key), std::move(entry)).second || (bytes += size) <= max_bytes)
      return {};
    return make_error(ErrorCode::kResourceExhausted, "the objects are too large together: ask for fewer");
  };
  const auto add_stored = [&](const EntryPtr& entry) { return add(entry->key, entry); };
  PastState state;
  Result<void> read = read_store(store_, keys, revision, add_stored);
  if (!read.ok() && read.error().code == ErrorCode::kCompacted) {
    found.clear();
    bytes = 0;
    read = {};
    Query later{.prefix = keys.prefix,
                .is_key = keys.is_key,
                .after = revision,
                .newest_first = false,
                .is_late = keys.is_late};
    later.wanted = [&](std::string_view key, ChangeType) {
      return !found.contains(key) && (!keys.wanted || keys.wanted(key, ChangeType::kUpdated));
    };
    const auto take = [&](Change& change) {
      return (read = add(change.key(), change.before)).ok() && !keys.is_key;
    };
    COX_ASSIGN_OR_RETURN(const Coverage coverage, scan(later, take));
    COX_RETURN_IF_ERROR(read);
    if (coverage.stopped_at)
      return make_error(ErrorCode::kDeadlineExceeded, "the history took too long to read");
    state.gaps = coverage.gaps;
    if (revision < coverage.first) state.gaps.push_back({revision, coverage.first, 0, coverage.since_ms});
    if (!keys.is_key || found.empty()) {
      Revision base = std::max(coverage.last, revision);
      if (base < store_.stats().compacted) {
        state.gaps.push_back({base, store_.revision(), 0, options_.clock->unix_ms()});
        base = state.gaps.back().upto;
      }
      read = read_store(store_, keys, base, add_stored);
    }
    // A version that was written up to the revision, and lasted beyond it, is right in spite of all gaps.
    if (keys.is_key && !found.empty() && found.begin()->second != nullptr &&
        found.begin()->second->mod_revision <= revision && revision > coverage.restored_after)
      state.gaps.clear();
  }
  COX_RETURN_IF_ERROR(read);
  for (auto& [key, entry] : found) {
    if (entry != nullptr) state.entries.push_back(std::move(entry));
  }
  return state;
}

}  // namespace coxswain::store::archive
