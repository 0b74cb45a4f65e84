// Where the pods of workloads that do not exist yet would run. Pure.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "libs/api/rules/selector.h"
#include "libs/scheduling/snapshot.h"

namespace coxswain::scheduler {

struct NewWorkload {
  json::Value pod;  // valid, with its defaults
  std::int64_t replicas = 1;
  bool on_every_node = false;  // instead of `replicas`: one pod on each node whose labels and taints allow it
  api::LabelSelector replaces = api::LabelSelector::nothing();  // pods of its namespace that leave first
};

struct Forecast {
  std::map<std::string, std::int64_t> nodes;  // the number of pods for each
  std::int64_t pending = 0;
  std::string message;               // why the first of those would stay pending, or why some were not tried
  std::vector<std::string> victims;  // NAMESPACE/NAME
};

// Changes `cluster`. Workloads of higher priority choose first. `is_out_of_time` is asked before each pod.
std::vector<Forecast> forecast(const std::vector<NewWorkload>& workloads, Cluster& cluster,
                               const std::function<bool()>& is_out_of_time);

}  // namespace coxswain::scheduler
