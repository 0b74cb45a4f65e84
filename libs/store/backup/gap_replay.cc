#include "libs/store/backup/gap_replay.h"

#include <algorithm>
#include <map>
#include <span>
#include <utility>

namespace coxswain::store {
namespace {

bool is_live(const EntryPtr& entry) { return entry != nullptr && entry->version != 0; }

// Skips the entries before a gap in the applied part of the log. The missing entries may have deleted keys
// that the skipped entries wrote.
std::span<const raft::Entry> usable(std::span<const raft::Entry> entries, raft::Index applied) {
  auto first = std::ranges::upper_bound(entries, applied, {}, &raft::Entry::index);
  for (; first != entries.begin() && (first - 1)->index == applied; --applied) --first;
  return {first, entries.end()};
}

bool has_written(const Op& op, const EntryPtr& version) {
  if (version == nullptr) return false;
  if (op.type == Op::Type::kDelete) return !is_live(version);
  return is_live(version) &&
         make_entry(op.key, op.value, 0, version->mod_revision, 1, op.splice_at)->value == version->value;
}

// For a state that has lost its newest metadata, returns the entry that wrote its last revision, or 0.
raft::Index find_position(const StateRemains& stored, const std::vector<raft::Entry>& entries) {
  // A flush writes the events after the versions. If the events are missing, the flush may have been
  // interrupted.
  if (stored.revision == stored.applied.revision || stored.last_event != stored.revision) return 0;
  raft::Index position = 0;
  std::pair<Revision, Revision> latest{-1, -1};
  for (const raft::Entry& entry : entries) {
    if (entry.kind != raft::EntryKind::kData || entry.data == nullptr) continue;
    const Txn txn = decode_command(*entry.data).value_or(Command()).txn;
    if (txn.ops.empty() || txn.compares.empty() || txn.compares[0].key != txn.ops[0].key) continue;
    const EntryPtr version = stored.newest.find(txn.ops[0].key);
    if (!has_written(txn.ops[0], version) || version->mod_revision != stored.revision) continue;
    // A negative revision means that the transaction depended on one that failed.
    const auto [oldest, newest] = std::ranges::minmax(txn.compares, {}, &Compare::mod_revision);
    if (oldest.mod_revision < 0 || newest.mod_revision >= stored.revision) continue;
    // Other updates and failed attempts may have the same value, so the compared revisions identify the
    // entry.
    const std::pair compared(txn.compares[0].mod_revision, newest.mod_revision);
    if (compared <= latest) continue;
    position = entry.index;
    latest = compared;
  }
  return position;
}

// Whether to use the backup's version of a key. A backup may contain writes that a restore discarded, so it
// replaces a readable version only if the events show that a later version is lost. A key without any stored
// version is restored, although it may have been deleted and swept rather than lost.
bool fills_gap(const Entry& of_backup, const StateRemains& stored, bool complete) {
  if (of_backup.mod_revision > stored.revision) return true;
  const EntryPtr found = stored.newest.find(of_backup.key);
  if (complete || (found != nullptr && found->mod_revision >= of_backup.mod_revision)) return false;
  return !is_live(found) || stored.lost_version(of_backup.key) != nullptr;
}

bool events_show_loss(const StateRemains& stored) {
  bool lost = false;
  stored.announced.scan("", [&](const EntryPtr& named) {
    lost = stored.lost_version(named->key) != nullptr;
    return !lost;
  });
  return lost;
}

// Returns how many revisions a transaction can take beyond its first one.
Revision further_revisions(const Txn& txn) { return std::ranges::count(txn.ops, true, &Op::begins_revision); }

class GapReplay {
 public:
  // `earlier` is the replay of the entries that the state had already applied.
  GapReplay(const StateRemains& stored, bool complete, const GapReplay* earlier = nullptr)
      : stored_(stored), complete_(complete), earlier_(earlier) {}

  // Call it for each entry that the state has applied, before any of them is taken.
  void expect(const raft::Entry& entry) {
    if (!complete_ && entry.kind == raft::EntryKind::kData && entry.data != nullptr)
      further_to_come_ += further_revisions(decode_command(*entry.data).value_or(Command()).txn);
  }

  Result<void> take(const raft::Entry& entry) {
    const Applied& at = stored_.applied;
    if (complete_ && entry.index <= at.index) return {};
    if (entry.index > at.index && index_ <= at.index) sessions_ = at.sessions;
    if (entry.index != index_ + 1) gap_end_ = entry.index;
    index_ = entry.index;
    // Each entry takes at most one revision, unless it is a sequence.
    const raft::Index to_come = at.index - std::min(at.index, index_ - 1);
    reached_ = std::max(reached_, at.revision - static_cast<Revision>(to_come) - further_to_come_);
    if (entry.kind != raft::EntryKind::kData || entry.data == nullptr) return {};
    COX_ASSIGN_OR_RETURN(const Command command, decode_command(*entry.data));
    if (index_ <= at.index) further_to_come_ -= further_revisions(command.txn);
    if (command.origin.has_value() && !sessions_.admit(*command.origin)) return {};
    if (command.type == Command::Type::kRaise) reached_ = std::max(reached_, command.compact_to);
    apply(command.txn);
    return {};
  }

  void add_writes_to(Index* merged) const {
    for (const auto& [key, write] : writes_)
      if (counts(write)) merged->put(write.entry);
  }
  Revision revision() const { return std::max({revision_, reached_, stored_.revision}); }

 private:
  // The last write of a key in the log.
  struct Write {
    EntryPtr entry;
    Op op;
    raft::Index index = 0;
    Revision replaced = 0;  // all versions up to this revision are older
    bool certain = false;   // the log has a write of this key that succeeded whatever the stored version is
  };

  // Whether the current log entry or a later one may have written the stored version. In that case the
  // earlier versions of the key are unknown, so the replay may apply a transaction that originally failed.
  bool is_ahead(const EntryPtr& stored) const { return stored != nullptr && stored->mod_revision > reached_; }

  // Whether the stored events show that `write` must be ignored: they cover its revision, and do not mention
  // any lost version of its key.
  bool events_deny(const Write& write) const {
    return write.index <= stored_.applied.index && write.entry->mod_revision > stored_.applied.swept &&
           stored_.last_event == stored_.revision && stored_.lost_version(write.op.key) == nullptr;
  }

  bool counts(const Write& write) const { return !stored_is_current(write) && !events_deny(write); }

  bool has_deleted(const std::string& key) const {
    const auto found = writes_.find(key);
    return found != writes_.end() && !is_live(found->second.entry) && counts(found->second);
  }

  // Returns the revision up to which, according to the state, all versions of a key are superseded.
  Revision replaced_in_state(const EntryPtr& stored) const {
    if (stored == nullptr) return complete_ ? stored_.revision : 0;
    return is_ahead(stored) ? 0 : stored->mod_revision - (is_live(stored) ? 1 : 0);
  }

  // Guesses whether `compare` held when its transaction was first applied. Revision 0 means that the key must
  // not exist.
  bool holds(const Compare& compare) const {
    const EntryPtr lost = index_ > stored_.applied.index ? stored_.lost_version(compare.key) : nullptr;
    const EntryPtr stored = lost != nullptr && !is_ahead(lost) ? lost : stored_.newest.find(compare.key);
    const auto found = writes_.find(compare.key);
    if (found != writes_.end() && (is_ahead(stored) || !stored_is_current(found->second))) {
      // The log has the latest known write of this key. If that is a deletion, a lost entry may have created
      // the key again.
      const Write& last = found->second;
      if (compare.mod_revision == 0) return !is_live(last.entry);
      return compare.mod_revision > last.replaced &&
             (is_live(last.entry) || last.index < gap_end_ || is_ahead(stored));
    }
    // Otherwise the state decides. A creation succeeds if the key is absent, was created later, or was
    // deleted by an earlier entry.
    if (compare.mod_revision != 0) return compare.mod_revision > replaced_in_state(stored);
    return !is_live(stored) || stored->create_revision > reached_ ||
           (earlier_ != nullptr && earlier_->has_deleted(compare.key));
  }

  void apply(const Txn& txn) {
    for (const Compare& compare : txn.compares) reached_ = std::max(reached_, compare.mod_revision);
    if (txn.ops.empty() || !std::ranges::all_of(txn.compares, [&](const Compare& c) { return holds(c); }))
      return;
    revision_ = std::max(revision_, reached_) + 1;
    // A creation may have been refused because of a version that is lost. Later entries can still compare
    // against that version.
    const bool creates = std::ranges::count(txn.compares, 0, &Compare::mod_revision) > 0;
    for (const Op& op : txn.ops) {
      if (op.begins_revision) ++revision_;
      const EntryPtr stored = stored_.newest.find(op.key);
      const auto compare = std::ranges::find(txn.compares, op.key, &Compare::key);
      Write& last = writes_[op.key];
      const bool compares = compare != txn.compares.end();
      const bool certain =
          !compares || (compare->mod_revision == 0 && !(is_live(stored) && is_ahead(stored)));
      const bool may_have_failed = creates || (compares && is_ahead(stored));
      const Revision known =
          std::max({last.replaced, replaced_in_state(stored), compares ? compare->mod_revision : 0});
      const Revision replaced = may_have_failed ? known : reached_;
      last = {entry_after(op, last.entry != nullptr ? last.entry : stored), op, index_, replaced,
              last.certain || certain};
    }
  }

  EntryPtr entry_after(const Op& op, const EntryPtr& before) const {
    if (op.type == Op::Type::kDelete) return make_entry(op.key, "", 0, revision_, 0);
    if (!is_live(before)) return make_entry(op.key, op.value, revision_, revision_, 1, op.splice_at);
    return make_entry(op.key, op.value, std::min(before->create_revision, revision_), revision_,
                      before->version + 1, op.splice_at);
  }

  // If the state and the log have the same write, the state is preferred, because it knows the revision.
  bool stored_is_current(const Write& write) const {
    const EntryPtr stored = stored_.newest.find(write.op.key);
    if (stored == nullptr || stored->mod_revision <= write.replaced) return false;
    return !write.certain || has_written(write.op, stored);
  }

  const StateRemains& stored_;
  const bool complete_;
  const GapReplay* const earlier_;
  std::map<std::string, Write> writes_;
  Sessions sessions_;
  raft::Index index_ = 0;         // the index of the current entry
  raft::Index gap_end_ = 0;       // the entry after the last gap
  Revision reached_ = 0;          // the store had at least this revision before the current entry
  Revision revision_ = 0;         // the estimated revision of the last write
  Revision further_to_come_ = 0;  // further_revisions() of the expected entries that are not taken yet
};

}  // namespace

Result<Applied> replay_over_gaps(StateRemains stored, const std::vector<raft::Entry>& entries, State* state,
                                 const std::vector<EntryPtr>& backup) {
  const raft::Index position = find_position(stored, entries);
  if (position != 0) {
    stored.applied.index = position;
    stored.applied.swept = std::max(stored.applied.swept, stored.last_swept_event);
    stored.applied.revision = stored.revision;
  }
  // Entries that the state has already applied are replayed only to recover lost versions. Their outcomes are
  // guesses, so they must not cause the transactions of later entries to fail.
  const bool complete = position != 0 ? !events_show_loss(stored) : stored.complete();
  GapReplay earlier(stored, complete), later(stored, complete, &earlier);
  Applied applied = stored.applied;
  const std::span<const raft::Entry> replayed = usable(entries, stored.applied.index);
  for (const raft::Entry& entry : replayed)
    if (entry.index <= stored.applied.index) earlier.expect(entry);
  for (const raft::Entry& entry : replayed) {
    COX_RETURN_IF_ERROR((entry.index <= stored.applied.index ? earlier : later).take(entry));
    applied.index = entry.index;
    applied.term = entry.term;
  }
  applied.revision = std::max(earlier.revision(), later.revision());
  Index merged = stored.newest;
  for (const EntryPtr& entry : backup) {
    if (fills_gap(*entry, stored, complete && position == 0)) merged.put(entry);
    applied.revision = std::max(applied.revision, entry->mod_revision);
  }
  earlier.add_writes_to(&merged);
  later.add_writes_to(&merged);
  merged.scan("", [&](const EntryPtr& entry) {
    if (is_live(entry)) state->load(entry);
    return true;
  });
  applied.content.reset();
  state->load_revisions(applied.revision, applied.compacted);
  return applied;
}

}  // namespace coxswain::store
