// This process's view of the other members. The replica fills it from the state, and the transport uses it to
// decide which members may connect. Any thread.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libs/store/admin.h"
#include "libs/store/membership/levels.h"
#include "libs/store/membership/standing.h"
#include "libs/store/membership/starts.h"

namespace coxswain::store {

class Roster {
 public:
  explicit Roster(std::vector<MemberRecord> records) : records_(std::move(records)) {}

  // Takes the records in the state. Known members that have no record yet are kept.
  void update(const std::vector<MemberRecord>& records);
  std::vector<MemberRecord> records() const;  // sorted by id
  // Takes the records in unapplied log entries (see introductions()). They replace the records of the
  // previous call.
  void set_introductions(std::vector<MemberRecord> records);

  // Whether member `id` may connect with this data directory and this release. Its certificate was checked
  // before.
  Result<void> admit(std::uint64_t id, const DataLife& life) const;
  // Records whether member `id` was admitted or refused the last time (admission.h).
  void judged(std::uint64_t id, bool admitted);
  bool refuses(std::uint64_t id) const;
  // Whether the state says which data directory that member has.
  bool knows_directory(std::uint64_t id) const;
  // Sets the level of the group. Returns false if it is unchanged.
  bool set_level(Level level);
  // Records what an admitted member reported about its release and its data.
  void met(std::uint64_t id, const DataLife& life);
  MetLevels met_levels() const;
  // Sets the history of this member's data.
  void set_history(HistoryMark history);
  HistoryMark history() const;
  void set_just_restored(bool just_restored);  // see is_just_restored()
  // Whether this member has data that its group has committed.
  bool has_taken_part() const;

  // How many objects the data of this member has.
  void set_objects(std::uint64_t objects);
  std::uint64_t objects() const;
  // Whether this member has begun a cluster alone (see began_alone()). If another cluster counts it as a
  // member, too, the cluster with fewer objects stops. `objects`: how many the other cluster has; 0: unknown.
  void set_yields(bool yields);
  bool yields(std::uint64_t objects) const;

  // Records the answer of member `id` to this member's handshake.
  void answered(std::uint64_t id, const Result<void>& outcome);
  // Records a claim: member `by` belongs to another cluster, which has `objects` objects, and counts this
  // member as a member of that cluster. `same_id`: both clusters have the same id.
  void claimed(std::uint64_t by, std::uint64_t objects, std::int64_t now_ms, bool same_id = false);
  // Forgets claims that are no longer repeated. A member that had served for a long time before the claims
  // resumes, because they probably came from an old machine that was briefly switched on. A member that was
  // claimed soon after its start (`started_ms`) may have lost its disk, and stays stopped.
  void forget_old_claims(std::int64_t now_ms, std::int64_t started_ms);
  // Returns a warning for the operator if this member was claimed in the last seconds, which means that two
  // clusters run on the same machines.
  std::string alarm(std::int64_t now_ms) const;
  // Sets why this member refuses connections with other members (copy_check.h). An empty text means that it
  // accepts them.
  void set_silence(const std::string& why, bool is_copy);
  Standing standing() const;

  // Why another member refused this one; empty: none did.
  void set_refusal(const std::string& why);
  std::string refusal() const;

 private:
  mutable std::mutex mutex_;
  std::vector<MemberRecord> records_;        // guarded by mutex_
  std::vector<MemberRecord> introductions_;  // guarded by mutex_
  Level level_ = kFirstLevel;                // guarded by mutex_
  MetLevels met_levels_;                     // guarded by mutex_
  HistoryMark history_ = kNoHistory;         // guarded by mutex_
  std::uint64_t objects_ = 0;                // guarded by mutex_
  bool just_restored_ = false;               // guarded by mutex_
  bool yields_ = false;                      // guarded by mutex_
  std::string refusal_;                      // guarded by mutex_
  std::set<std::uint64_t> refused_;          // guarded by mutex_
  Standing standing_;                        // guarded by mutex_
  std::uint64_t caller_ = 0;                 // guarded by mutex_; the last member that claimed this member
  std::int64_t called_ms_ = 0;               // guarded by mutex_; the time of that claim
  std::int64_t first_claim_ms_ = 0;          // guarded by mutex_; the time of the oldest remembered claim
  std::int64_t claimed_ms_ = 0;              // guarded by mutex_; when Standing::claimed_by last connected
};

}  // namespace coxswain::store
