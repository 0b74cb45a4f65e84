// Decides whether a workload needs a rollout because its ConfigMaps or Secrets have changed (decision 0097).
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::controllers {

inline constexpr std::size_t kMostConfigSources = 100;

struct ConfigSource {
  bool is_optional = false;  // pods may run without it
  std::string fingerprint;   // of its data; "": the object does not exist
};
using ConfigSources = std::map<std::string, ConfigSource>;  // by "configmap/NAME" or "secret/NAME"

bool follows_config(const json::Value& workload);
// What the volumes and the variables of the pod template use, without fingerprints.
ConfigSources config_sources(const json::Value& workload);
// A text that is the same for two ConfigMaps or Secrets exactly if their data is the same.
std::string config_content(const json::Value& source);

struct ConfigRolloutPlan {
  json::Value patch;                 // a merge patch for the workload; null: nothing is to do
  std::vector<std::string> changed;  // the sources for which the patch starts a rollout
};
// Fingerprints can be compared only if they were made with the same `key_id`.
ConfigRolloutPlan plan_config_rollout(const json::Value& workload, const ConfigSources& sources,
                                      const std::string& key_id, std::int64_t now_unix_ms);

}  // namespace coxswain::controllers
