#include "libs/store/membership/roster.h"

#include <algorithm>
#include <utility>

#include "libs/store/membership/advice.h"
#include "libs/store/membership/starts.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

constexpr std::int64_t kRecentMs = 10'000;  // members connect to each other several times a second

Error other_history_error(const std::string& name) {
  return make_error(
      kOtherHistory,
      name +
          " has the data of another cluster: it was restored from another snapshot, or one of the two began "
          "without the data that the other one has. They cannot be one group, and nothing was changed. "
          "Restore all members from the same snapshot, or choose the data to keep: coxctl store member "
          "force-alone, on the machine of a member that has it");
}

}  // namespace

void Roster::update(const std::vector<MemberRecord>& records) {
  const std::lock_guard lock(mutex_);
  for (const MemberRecord& record : records) {
    const auto at = std::lower_bound(records_.begin(), records_.end(), record.id,
                                     [](const MemberRecord& a, std::uint64_t id) { return a.id < id; });
    if (at == records_.end() || at->id != record.id) {
      records_.insert(at, record);
      continue;
    }
    // A member that is removed before it has introduced itself has a record without an address. Its vote may
    // be needed for that very removal.
    const std::string known = record.peer_address.empty() ? at->peer_address : record.peer_address;
    *at = record;
    at->peer_address = known;
  }
}

void Roster::set_introductions(std::vector<MemberRecord> records) {
  const std::lock_guard lock(mutex_);
  introductions_ = std::move(records);
}

std::vector<MemberRecord> Roster::records() const {
  const std::lock_guard lock(mutex_);
  return records_;
}

bool Roster::set_level(Level level) {
  const std::lock_guard lock(mutex_);
  return std::exchange(level_, level) != level;
}

void Roster::met(std::uint64_t id, const DataLife& life) {
  const std::lock_guard lock(mutex_);
  met_levels_[id] = life.level;
  standing_.histories[id] = life.history;
}

void Roster::set_history(HistoryMark history) {
  const std::lock_guard lock(mutex_);
  history_ = history;
}

HistoryMark Roster::history() const {
  const std::lock_guard lock(mutex_);
  return history_;
}

void Roster::set_yields(bool yields) {
  const std::lock_guard lock(mutex_);
  yields_ = yields;
}

bool Roster::yields(std::uint64_t objects) const {
  const std::lock_guard lock(mutex_);
  return yields_ && has_less(objects_, objects);
}

void Roster::set_just_restored(bool just_restored) {
  const std::lock_guard lock(mutex_);
  just_restored_ = just_restored;
}

bool Roster::has_taken_part() const {
  const std::lock_guard lock(mutex_);
  return is_settled(history_) && !just_restored_;
}

void Roster::set_objects(std::uint64_t objects) {
  const std::lock_guard lock(mutex_);
  objects_ = objects;
}

std::uint64_t Roster::objects() const {
  const std::lock_guard lock(mutex_);
  return objects_;
}

MetLevels Roster::met_levels() const {
  const std::lock_guard lock(mutex_);
  return met_levels_;
}

Result<void> Roster::admit(std::uint64_t id, const DataLife& life) const {
  const std::lock_guard lock(mutex_);
  const std::string name = "member " + std::to_string(id);
  const auto at =
      std::find_if(records_.begin(), records_.end(), [id](const MemberRecord& r) { return r.id == id; });
  // A removed member may since have started its own cluster. Then its different history is the more important
  // reason for the refusal.
  if (histories_differ(history_, life.history) && at != records_.end() && at->role == MemberRole::kRemoved)
    return other_history_error(name);
  // A member without a record was added by the others, and this member has not learned of it yet.
  if (at != records_.end() && at->role == MemberRole::kRemoved) {
    const auto heir = std::find_if(records_.begin(), records_.end(), [&](const MemberRecord& r) {
      return r.role != MemberRole::kRemoved && r.peer_address == at->peer_address && !r.peer_address.empty();
    });
    const std::string way_back =
        heir == records_.end()
            ? std::string(". To use its machine again, ") + kMoveStoreAway +
                  ", and add it as a new member (coxctl store member add)"
            : ", and member " + std::to_string(heir->id) +
                  " has its address. If the data of that member is lost: " + replace_command(heir->id);
    return make_error(kRemovedMember, name + " was removed from this cluster" + way_back);
  }
  if (life.level < level_) {
    return make_error(
        ErrorCode::kPermissionDenied,
        name + " runs a release that is too old: it supports level " + std::to_string(life.level) +
            " of the store, and this group has level " + std::to_string(level_) +
            ". Install the release of the other members there and start it again, with the same data");
  }
  // After a crash this member does not know whether the last entries of its log are committed. If one of
  // these entries records the data directory of a member, a different directory may lack entries that the
  // recorded directory has acknowledged.
  const bool other_in_log =
      std::any_of(introductions_.begin(), introductions_.end(),
                  [&](const MemberRecord& r) { return r.id == id && r.data_id != life.data_id; });
  const bool other_in_state = at != records_.end() && at->data_id != 0 && at->data_id != life.data_id;
  if ((other_in_log || other_in_state) && !raft::planted(raft::Mutant::kLostDiskLetIn)) {
    return make_error(kOtherDirectory,
                      name +
                          " had another data directory, which may have the only copy of acknowledged writes: "
                          "start it with that directory, or remove the member and add it as a new one");
  }
  return histories_differ(history_, life.history) ? Result<void>(other_history_error(name)) : Result<void>();
}

void Roster::judged(std::uint64_t id, bool admitted) {
  const std::lock_guard lock(mutex_);
  if (admitted)
    refused_.erase(id);
  else
    refused_.insert(id);
}

bool Roster::refuses(std::uint64_t id) const {
  const std::lock_guard lock(mutex_);
  return refused_.count(id) > 0;
}

bool Roster::knows_directory(std::uint64_t id) const {
  const std::lock_guard lock(mutex_);
  return std::any_of(records_.begin(), records_.end(),
                     [id](const MemberRecord& r) { return r.id == id && r.data_id != 0; });
}

void Roster::answered(std::uint64_t id, const Result<void>& outcome) {
  const std::lock_guard lock(mutex_);
  standing_.answered(id, outcome);
}

void Roster::claimed(std::uint64_t by, std::uint64_t objects, std::int64_t now_ms, bool same_id) {
  const std::lock_guard lock(mutex_);
  caller_ = by;
  called_ms_ = now_ms;
  const bool first = standing_.claimed_by == raft::kNoMember;
  if (first) first_claim_ms_ = now_ms;
  if (first || standing_.claimed_by == by || !has_less(objects, standing_.claimed_objects)) {
    standing_.claimed_by = by;
    // Keep the maximum, so that a member that has stopped for a larger cluster does not resume when objects
    // are deleted in that cluster.
    standing_.claimed_objects = std::max(standing_.claimed_objects, objects);
    standing_.claimed_by_earlier_group =
        same_id &&
        std::none_of(records_.begin(), records_.end(), [by](const MemberRecord& r) { return r.id == by; });
    claimed_ms_ = now_ms;
  }
}

void Roster::forget_old_claims(std::int64_t now_ms, std::int64_t started_ms) {
  constexpr std::int64_t kServedMs = 7 * 86'400'000LL;
  const std::lock_guard lock(mutex_);
  const bool had_served = first_claim_ms_ - started_ms >= kServedMs;
  if (standing_.claimed_by == raft::kNoMember || !had_served || now_ms - claimed_ms_ <= kRecentMs) return;
  standing_.claimed_by = raft::kNoMember;
  standing_.claimed_objects = 0;
  standing_.claimed_by_earlier_group = false;
}

std::string Roster::alarm(std::int64_t now_ms) const {
  const std::lock_guard lock(mutex_);
  if (caller_ == 0 || now_ms - called_ms_ > kRecentMs) return "";
  return "member " + std::to_string(caller_) +
         " of another cluster, or with a wrong data directory, counts this api-server as a member of its "
         "group. "
         "Clients may reach both, and each may have acknowledged writes that the other one lacks. Keep both "
         "directories, and compare their data before you choose the api-servers to stop";
}

void Roster::set_silence(const std::string& why, bool is_copy) {
  const std::lock_guard lock(mutex_);
  standing_.silence = why;
  standing_.is_copy = is_copy;
}

Standing Roster::standing() const {
  const std::lock_guard lock(mutex_);
  return standing_;
}

void Roster::set_refusal(const std::string& why) {
  const std::lock_guard lock(mutex_);
  refusal_ = why;
}

std::string Roster::refusal() const {
  const std::lock_guard lock(mutex_);
  return refusal_;
}

}  // namespace coxswain::store
