// The order in which `apply --set` and `undelete` create objects. Both put first what other objects need.
// They differ because apply writes a new state that must obey its own limits, and undelete restores a state
// that was running. Kinds are written as "Pod" or "Job.batch". Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace coxswain::api {

// A set is applied in the order of these stages.
enum class Stage : std::uint8_t {
  kContainer,     // Namespaces and CustomResourceDefinitions
  kPrerequisite,  // what admission looks up for other objects, such as ServiceAccounts
  kSetting,       // what pods use, such as ConfigMaps
  kOrdinary,
  kInterceptor,  // what intercepts requests, and may need the pods of the set
};
Stage stage_in_apply(std::string_view group_kind);

// Deleted objects are created again in the order of this number.
int rank_in_undelete(std::string_view group_kind);

}  // namespace coxswain::api
