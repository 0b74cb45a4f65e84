// The annotations of a workload whose rollouts follow its ConfigMaps and Secrets (decision 0097).
#pragma once

namespace coxswain::api {

// The user sets this to "true".
inline constexpr char kFollowConfig[] = "coxswain.io/follow-config";
// The controller's fingerprints of the data that the pods were last rolled out with.
inline constexpr char kFollowedConfig[] = "coxswain.io/followed-config";
// In the pod template: the time at which the controller last started a rollout.
inline constexpr char kConfigChangedAt[] = "coxswain.io/config-changed-at";

}  // namespace coxswain::api
