// The decisions of `coxctl rollout` for Deployments, StatefulSets and DaemonSets. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libs/common/json/json.h"

namespace coxswain::cli::rollout {

struct Progress {
  std::string text;  // in kubectl's words, because scripts search in it
  bool is_done = false;
};
// An error means that the rollout has failed, or is not the one with the number `revision`. 0 accepts any.
Result<Progress> progress_of(const json::Value& workload, std::int64_t revision);

struct Revision {
  json::Value record;  // the ReplicaSet or the ControllerRevision
  json::Value pod_template;
  std::string cause;
};
using History = std::map<std::int64_t, Revision>;
// Adds the record if it belongs to the workload.
void add_revision(History& history, const json::Value& workload, json::Value record);
std::string history_table(const History& history);

// The revision with this number; for 0, the one before the newest.
Result<const Revision*> revision_to_restore(const History& history, std::int64_t number);
// Returns false if the workload already has the template.
Result<bool> restore(json::Value& workload, const Revision& revision);

Result<void> restart(json::Value& workload, std::int64_t now_unix_ms);
Result<void> set_paused(json::Value& workload, bool paused);
void set_following(json::Value& workload, bool follows);

}  // namespace coxswain::cli::rollout
