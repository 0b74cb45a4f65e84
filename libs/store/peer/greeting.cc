#include "libs/store/peer/greeting.h"

#include <algorithm>

#include "libs/store/membership/admission.h"
#include "libs/store/membership/advice.h"
#include "libs/store/raft/mutants.h"
#include "libs/store/replica/format.h"

namespace coxswain::store {
namespace {

// Refuses an initial member of a restored group whose directory is empty. Every such member begins with the
// snapshot, so it must have lost its disk, and it may have acknowledged writes. The roster cannot always
// detect this: these members do not wait for each other, so two of them may never have met. Members whose
// directory or removal the roster knows are left to the roster.
Result<void> check_restored_founder(const Roster& roster, raft::MemberId id, const DataLife& life) {
  if (raft::planted(raft::Mutant::kRestoredMemberComesEmpty)) return {};
  if (life.history != kNoHistory || strangers_of({id}, roster.records()).empty()) return {};
  return make_error(kOtherDirectory,
                    "member " + std::to_string(id) +
                        " has an empty data directory, but the initial members of this group began with a "
                        "snapshot, and it may have acknowledged writes since: start it with its restored "
                        "directory, or remove the member and add it as a new one");
}

}  // namespace

Result<void> consult_membership(Env& env, const std::string& dir, const std::set<raft::MemberId>& founders,
                                const std::shared_ptr<Roster>& roster, const std::shared_ptr<Starts>& starts,
                                PeerOptions* peer) {
  COX_ASSIGN_OR_RETURN(const bool restored, is_of_restored_group(env, dir));
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> former, read_former_clusters(env, dir));
  const auto admission = std::make_shared<Admission>(founders, roster, starts);
  peer->speaks_with = [starts](raft::MemberId id) { return starts->speaks_with(id); };
  peer->introduce = [starts](raft::MemberId to) { return starts->introduce(to); };
  peer->on_silence = [roster](const std::string& why, bool is_copy) { roster->set_silence(why, is_copy); };
  peer->history = [roster] { return roster->history(); };
  peer->has_taken_part = [roster] { return roster->has_taken_part(); };
  peer->has_left = [former](const std::string& cluster, HistoryMark history) {
    return is_settled(history) && std::ranges::count(former, former_cluster_text(cluster, history)) > 0 &&
           !raft::planted(raft::Mutant::kFormerClusterServes);
  };
  peer->admit = [admission, roster, founders, restored](raft::MemberId id, const DataLife& life,
                                                        Contact contact) -> Result<void> {
    if (restored && founders.contains(id)) COX_RETURN_IF_ERROR(check_restored_founder(*roster, id, life));
    return admission->admit(id, life, contact);
  };
  peer->on_answer = [admission](raft::MemberId id, const Result<void>& outcome) {
    admission->answered(id, outcome);
  };
  peer->objects = [roster] { return roster->objects(); };
  peer->yields = [roster](std::uint64_t objects) { return roster->yields(objects); };
  peer->on_claim = [roster, clock = peer->clock](raft::MemberId id, std::uint64_t objects, bool same_id) {
    roster->claimed(id, objects, clock->now_ms(), same_id);
  };
  return {};
}

Result<Start> introduce(const PeerOptions& options, raft::MemberId to) {
  return options.introduce ? options.introduce(to) : Result<Start>(options.life.start);
}

Hello make_hello(const PeerOptions& options, raft::MemberId to, Purpose purpose, const Start& start,
                 std::uint8_t version) {
  return {purpose,
          options.cluster,
          options.id,
          options.life.data_id,
          to,
          options.clock->unix_ms(),
          start,
          version,
          options.life.level,
          options.life.before,
          options.history(),
          options.address.host,
          options.address.port,
          options.objects()};
}

Result<void> check_cluster(const PeerOptions& options, const Hello& hello) {
  // The caller may be looking for this member's replacement, which has a different id.
  const bool same_id = hello.cluster == options.cluster;
  // This member's directory may be a copy from before the caller's group was formed. Such a copy is always
  // the outdated side, so the object counts are not compared.
  const bool is_earlier_copy = !same_id && began_with_same_store(options.cluster, hello.cluster);
  const std::uint64_t objects = is_earlier_copy ? 0 : hello.objects;  // see has_less()
  if (is_settled(hello.history) && (!same_id || histories_differ(options.history(), hello.history)))
    options.on_claim(hello.from, objects, same_id);
  if (!same_id && options.has_left(hello.cluster, hello.history)) {
    return make_error(kRemovedMember,
                      "it belongs to cluster " + hello.cluster + ", which was given up: member " +
                          std::to_string(options.id) +
                          " started a new cluster (coxctl store member force-alone). For each old member, " +
                          kMoveStoreAway + ", and add it again. If that command was a mistake: stop member " +
                          std::to_string(options.id) + ", keep its directory, and restart the old members");
  }
  if (!same_id) {
    // If this member has data, the caller may have begun an empty cluster without knowing about that data.
    const HistoryMark own = options.history();
    if (is_settled(own) && own == hello.history) {
      return make_error(
          kOtherHistory,
          "it belongs to cluster " + hello.cluster + ", and this member to cluster " + options.cluster +
              ", and their data was once the same. If one of these clusters serves clients, keep that "
              "one: delete the data of the other one, then run coxctl store member add. Only if neither "
              "does, because members were restored with different ids: restore all with the same "
              "--cluster-id");
    }
    const bool has_data = is_settled(own) && !options.yields(objects);
    return make_error(
        has_data ? kOtherHistory : ErrorCode::kPermissionDenied,
        "it belongs to cluster " + hello.cluster + ", this is a member of cluster " + options.cluster +
            ": check the addresses. Only if you want to discard its data and add it to this cluster: " +
            kMoveStoreAway +
            ", run coxctl store member add, and start it with all flags that this command prints");
  }
  if (hello.to != options.id && histories_differ(options.history(), hello.history))
    return make_error(kOtherHistory, "this is member " + std::to_string(options.id) +
                                         ", which has the data of another cluster that began with the same "
                                         "members");
  if (hello.to != options.id)
    return make_error(ErrorCode::kPermissionDenied, "it expects member " + std::to_string(hello.to) +
                                                        ", but this is member " + std::to_string(options.id) +
                                                        ": check the addresses");
  return {};
}

Result<void> admit_caller(const PeerOptions& options, const Hello& hello) {
  Result<void> admitted = options.admit(hello.from, hello.life(), Contact::kCaller);
  // Two restores of one snapshot have the same history, and differ only in their directories.
  if (!admitted.ok() && admitted.error().code == kOtherDirectory && is_settled(hello.history) &&
      hello.history == options.history())
    options.on_claim(hello.from, hello.objects, /*same_id=*/true);
  return admitted;
}

}  // namespace coxswain::store
