// The operator's interface to the built-in store: the status of members, membership changes, and copies of
// all data. store.h is the interface for programs. An external etcd has its own tools.
//
// Threads: any. Callbacks run on the store's own thread, or at once, and must return at once.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/store/engine/engine.h"
#include "libs/store/release.h"
#include "libs/store/store.h"

namespace coxswain::store {

enum class MemberRole : std::uint8_t {
  kLearner = 1,  // receives the log, but does not vote
  kVoter = 2,
  kRemoved = 3,  // permanent: an id is never reused
};

// The record of one member. It is part of the replicated state.
struct MemberRecord {
  std::uint64_t id = 0;
  MemberRole role = MemberRole::kVoter;
  std::string name;           // shown to operators
  std::string peer_address;   // HOST:PORT at which other members reach it
  std::string client_url;     // The URL of its api-server. Empty: not reported yet.
  std::uint64_t data_id = 0;  // The id of its data directory. 0: not reported yet.
  bool operator==(const MemberRecord&) const = default;
};

struct MemberStatus {
  MemberRecord record;
  bool in_group = false;     // It is in the Raft configuration, which may lag behind `record`.
  bool votes = false;        // It is a voter in the Raft configuration.
  bool match_known = false;  // Only the leader knows `match`, and only for other members.
  std::uint64_t match = 0;   // The last entry that the member is known to have.
  std::string hash;          // The hash of its state at GroupStatus::check_index. Empty: not reported yet.
  Level level = 0;           // The level that it has reported for its release (libs/store/release.h).
  bool differs = false;      // Its state differs from the quorum's. It does not serve, and must be removed.
};

// The status of the group, as this member sees it.
struct GroupStatus {
  std::string cluster_id;
  std::uint64_t member = 0;  // the id of this member
  std::uint64_t leader = 0;  // 0: this member knows no leader
  std::uint64_t term = 0;
  std::uint64_t last_index = 0;       // the last index in this member's log
  std::uint64_t committed_index = 0;  // the highest index known to be committed
  std::uint64_t applied_index = 0;
  std::uint64_t applied_term = 0;  // the term of the last applied entry
  std::uint64_t log_first_index = 0;
  std::int64_t log_bytes = 0;
  std::int64_t state_bytes = 0;
  Level level = 0;  // the group's level, which all members support
  Stats stats;
  // The last entry at which the members compared their states. 0: there was no recent check.
  std::uint64_t check_index = 0;
  Revision check_revision = 0;
  std::string agreed_hash;            // the hash that a quorum reported; empty: none yet
  std::vector<MemberStatus> members;  // by id
};

class StoreAdmin {
 public:
  virtual ~StoreAdmin() = default;

  virtual GroupStatus status() const = 0;

  // A change is complete when it is in the Raft configuration. Then `done` gets the member's current record.
  // Errors: kInvalidArgument (an invalid address or name), kConflict (another member has the address, the
  // change would leave no reachable quorum, or the learner is too far behind), kNotFound (no such member),
  // kUnavailable (there is no leader, and nothing has changed), kDeadlineExceeded (the change was requested,
  // and may still happen).
  using MemberDone = std::function<void(Result<MemberRecord>)>;
  // The new member joins as a learner.
  virtual void add_member(std::string name, std::string peer_address, MemberDone done) = 0;
  virtual void promote_member(std::uint64_t id, MemberDone done) = 0;
  virtual void remove_member(std::uint64_t id, MemberDone done) = 0;
  // Replaces a member whose data is lost or damaged by a new one with the same name and address, which votes
  // once it has caught up. `done` gets the new record when the old member has left the configuration.
  virtual void replace_member(std::uint64_t id, MemberDone done) = 0;
  // Makes `id` the leader (0: the member with the longest log). Done when this member sees the new leader.
  using LeaderDone = std::function<void(Result<std::uint64_t>)>;
  virtual void transfer_leader(std::uint64_t id, LeaderDone done) = 0;

  // Makes the members compare their states now, without waiting for the periodic check. Done when the check
  // is in the log. status() shows the result. The errors are those of Store::txn().
  using CheckDone = std::function<void(Result<void>)>;
  virtual void check_states(CheckDone done) {
    done(make_error(ErrorCode::kUnimplemented, "this store has no other members"));
  }

  // All rows as they are now, for a copy. The store continues meanwhile. As long as the image exists, the
  // disk space of deleted rows is not freed. The revision of the image is in the row that History::applied()
  // reads.
  virtual Result<std::unique_ptr<EngineImage>> image() const = 0;
};

}  // namespace coxswain::store
