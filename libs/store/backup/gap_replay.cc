#include "libs/store/backup/gap_replay.h"

#include <algorithm>
#include <map>
#include <span>

namespace coxswain::store {
namespace {

bool is_live(const EntryPtr& entry) { return entry != nullptr && entry->version != 0; }

// Leaves out the entries before a gap that the state covers. The gap may have deleted what they have written.
std::span<const raft::Entry> usable(std::span<const raft::Entry> entries, raft::Index applied) {
  auto first = std::ranges::upper_bound(entries, applied, {}, &raft::Entry::index);
  for (; first != entries.begin() && (first - 1)->index == applied; --applied) --first;
  return {first, entries.end()};
}

class GapReplay {
 public:
  explicit GapReplay(const StateRemains& stored) : stored_(stored), complete_(stored.complete()) {}

  Result<void> take(const raft::Entry& entry) {
    const Applied& at = stored_.applied;
    if (complete_ && entry.index <= at.index) return {};
    if (entry.index > at.index && index_ <= at.index) sessions_ = at.sessions;
    if (entry.index != index_ + 1) gap_end_ = entry.index;
    index_ = entry.index;
    // Each entry takes at most one revision.
    const raft::Index to_come = at.index - std::min(at.index, index_ - 1);
    reached_ = std::max(reached_, at.revision - static_cast<Revision>(to_come));
    if (entry.kind != raft::EntryKind::kData || entry.data == nullptr) return {};
    COX_ASSIGN_OR_RETURN(const Command command, decode_command(*entry.data));
    if (command.origin.has_value() && !sessions_.admit(*command.origin)) return {};
    if (command.type == Command::Type::kRaise) reached_ = std::max(reached_, command.compact_to);
    apply(command.txn);
    return {};
  }

  // Returns the revision of `state`.
  Revision fill(State* state) const {
    Index merged = stored_.newest;
    for (const auto& [key, write] : writes_)
      if (!stored_is_current(write)) merged.put(write.entry);
    merged.scan("", [&](const EntryPtr& entry) {
      if (is_live(entry)) state->load(entry);
      return true;
    });
    return std::max({revision_, reached_, stored_.revision});
  }

 private:
  // The last write of a key in the log.
  struct Write {
    EntryPtr entry;
    Op op;
    raft::Index index = 0;
    Revision replaced = 0;  // all versions up to this revision are older
    bool certain = false;   // one of the writes of this key cannot have failed because of the stored version
  };

  // Whether the current entry or a later one may have written the stored version. Then the earlier versions
  // of that key are unknown, and a transaction that has failed may be applied.
  bool is_ahead(const EntryPtr& stored) const { return stored != nullptr && stored->mod_revision > reached_; }

  bool holds(const Compare& compare) const {
    const EntryPtr stored = stored_.newest.find(compare.key);
    const auto found = writes_.find(compare.key);
    if (found != writes_.end() && (is_ahead(stored) || !stored_is_current(found->second))) {
      const Write& last = found->second;
      if (compare.mod_revision == 0) return !is_live(last.entry);
      return compare.mod_revision > last.replaced &&
             (is_live(last.entry) || last.index < gap_end_ || is_ahead(stored));
    }
    if (compare.mod_revision == 0) return !is_live(stored) || stored->create_revision > reached_;
    if (stored == nullptr) return !complete_ || compare.mod_revision > stored_.revision;
    return is_ahead(stored) || compare.mod_revision >= stored->mod_revision + (is_live(stored) ? 0 : 1);
  }

  void apply(const Txn& txn) {
    for (const Compare& compare : txn.compares) reached_ = std::max(reached_, compare.mod_revision);
    if (txn.ops.empty() || !std::ranges::all_of(txn.compares, [&](const Compare& c) { return holds(c); }))
      return;
    revision_ = std::max(revision_, reached_) + 1;
    for (const Op& op : txn.ops) {
      const EntryPtr stored = stored_.newest.find(op.key);
      const auto compare = std::ranges::find(txn.compares, op.key, &Compare::key);
      Write& last = writes_[op.key];
      const bool certain = compare == txn.compares.end() || (compare->mod_revision == 0 && !is_live(stored));
      const bool may_have_failed = compare != txn.compares.end() && is_ahead(stored);
      const Revision replaced = may_have_failed ? std::max(last.replaced, compare->mod_revision) : reached_;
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
    if (!write.certain) return true;
    return is_live(stored) && is_live(write.entry) &&
           make_entry(write.op.key, write.op.value, 0, stored->mod_revision, 1, write.op.splice_at)->value ==
               stored->value;
  }

  const StateRemains& stored_;
  const bool complete_;
  std::map<std::string, Write> writes_;
  Sessions sessions_;
  raft::Index index_ = 0;    // of the current entry
  raft::Index gap_end_ = 0;  // the entry after the last gap
  Revision reached_ = 0;     // the store had at least this revision before the current entry
  Revision revision_ = 0;    // the estimated revision of the last write
};

}  // namespace

Result<Applied> replay_over_gaps(const StateRemains& stored, const std::vector<raft::Entry>& entries,
                                 State* state) {
  GapReplay replay(stored);
  Applied applied = stored.applied;
  for (const raft::Entry& entry : usable(entries, stored.applied.index)) {
    COX_RETURN_IF_ERROR(replay.take(entry));
    applied.index = entry.index;
    applied.term = entry.term;
  }
  applied.revision = replay.fill(state);
  applied.content.reset();
  state->load_revisions(applied.revision, applied.compacted);
  return applied;
}

}  // namespace coxswain::store
