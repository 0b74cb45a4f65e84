// Checks the invariants that must hold at every step of a run despite all faults, and the history that
// clients saw. The first violation ends the run: fail() throws Violation, which the program prints with the
// seed.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <stdexcept>
#include <string>
#include <vector>

#include "libs/store/raft/raft.h"
#include "libs/store/store.h"
#include "tests/simulation/restores.h"

namespace coxswain::simulation {

namespace raft = store::raft;

class Violation : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// One request of a client, from the moment it was sent.
struct Operation {
  enum class Kind { kPut, kCompareAndPut, kDelete, kRead };
  enum class State { kOpen, kDone, kFailed, kUnknown };  // kFailed: the operation certainly had no effect
  Kind kind = Kind::kPut;
  State state = State::kOpen;
  std::string key;
  std::string value;                // the value that was written or read
  std::vector<std::string> others;  // keys written in the same transaction, each with value_of_other()
  bool is_sequence = false;         // each key gets a revision of its own
  std::int64_t began = 0;           // microseconds since the start of the run
  std::int64_t ended = 0;
  store::Revision revision = 0;  // the revision of the commit, or of the state that was read
  bool wrote = false;            // false if a compare failed
  raft::MemberId through = raft::kNoMember;
};

std::string value_of_other(const Operation& op, std::size_t i);

class Checker {
 public:
  // Election safety and leader completeness (figure 3 of the Raft paper).
  void on_leader(const raft::Raft& leader);
  // Checks that a leader or candidate has at most one uncommitted membership change (§4.1). `changes` are the
  // indexes of the changes in its log.
  void on_candidate(const raft::Raft& member, const std::vector<raft::Index>& changes) const;
  // Checks log matching when a member has stored an entry durably.
  void on_stored(const raft::Entry& entry, raft::Term term_before);
  // Called when a leader counts an entry as committed. `holders` are the members that have it on disk.
  void on_commit(const raft::Raft& leader, const raft::Configuration& before, raft::Index index,
                 const std::vector<raft::MemberId>& holders);
  // State-machine safety: all members apply the same entries, with the same results.
  void on_applied(const raft::Raft& member, const raft::Entry& entry, std::uint64_t state_hash,
                  store::Revision revision);
  // Called when a member starts from its stored state, or from a copy of another member's state.
  void on_state(raft::MemberId member, raft::Index applied, std::uint64_t state_hash) const;
  // The events of one log entry.
  void on_write(const std::vector<std::shared_ptr<const store::Event>>& events);
  void on_leader_cut_off(raft::MemberId member, std::int64_t for_ms);

  // Records that the member is damaged on purpose. No other member may be found damaged.
  void on_damage(raft::MemberId member) { damaged_.insert(member); }
  void on_distrust(raft::MemberId member, const std::string& why) const;
  void on_alarm(const std::string& what) const;

  // Checks linearizability. Every answered operation has a revision, so there is only one order to check.
  // Operations with an unknown outcome may or may not be in that order.
  void check_history(std::span<const Operation> operations) const;

  // Checks that a watcher of `prefix` got the events after `position` in order, once each, and without gaps.
  void check_watch(const std::string& prefix, store::Revision position, const store::WatchBatch& batch) const;
  // Checks a member's answer to a read at an old revision.
  void check_history_read(const std::string& key, store::Revision revision,
                          const store::EntryPtr& found) const;

  // The history of a restored group begins with the snapshot. `given`: the highest revision of the old group.
  void on_restore(const Snapshot& snapshot, store::Revision given = 0) {
    restored_ = snapshot;
    given_before_ = std::max(given, snapshot.revision);
  }
  // The revision of the last committed entry for which `holds` is true.
  store::Revision last_revision(const std::function<bool(raft::Index, raft::Term)>& holds) const;
  // Checks the data that force-alone has taken from a member that had all writes up to revision `needed`.
  void check_survivor(const Snapshot& taken, store::Revision needed) const;
  Snapshot snapshot_at(store::Revision revision) const;
  std::vector<store::Revision> given_revisions() const;  // the revisions of this world's writes, in order

  raft::Index last_applied() const { return applied_.empty() ? 0 : applied_.rbegin()->first; }

 private:
  struct Applied {
    raft::Term term = 0;
    raft::Term committed_in = 0;  // the lowest term in which a member applied the entry; an upper bound
    std::uint64_t payload_hash = 0;
    std::uint64_t state_hash = 0;
    store::Revision revision = 0;
  };
  struct Write;
  static Write write_of(const store::Event& event);
  void on_revision(store::Revision revision, const std::vector<Write>& writes);
  void check_written(const Operation& op) const;
  std::optional<std::string> value_at(const std::string& key, store::Revision revision) const;

  std::map<raft::Term, raft::MemberId> leaders_;
  std::map<std::pair<raft::Term, raft::Index>, std::pair<std::uint64_t, raft::Term>> stored_;
  std::map<raft::Index, Applied> applied_;
  struct Write {
    std::string key;
    std::string value;  // A deletion has the key's last value.
    bool deleted = false;
    bool operator==(const Write&) const = default;
  };
  std::map<store::Revision, std::vector<Write>> writes_;  // the reference history
  std::set<std::string> values_;                          // each value is written by only one operation
  std::set<raft::MemberId> damaged_;
  Snapshot restored_;  // its revision is 0 if the group began empty
  store::Revision given_before_ = 0;
};

std::string describe(const raft::Configuration& configuration);  // [voters|outgoing|learners]
[[noreturn]] void fail(const std::string& invariant, const std::string& what);
std::uint64_t hash_bytes(std::string_view bytes, std::uint64_t seed = 0xcbf29ce484222325ULL);

}  // namespace coxswain::simulation
