// Decides which pods must be removed because no kubelet or other controller does it; pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "libs/controllers/pod_view.h"

namespace coxswain::controllers {

struct PodGcInput {
  std::vector<PodPointer> pods;
  std::set<std::string> nodes;
  std::set<std::string> out_of_service;                  // unready nodes with the out-of-service taint
  std::map<std::string, std::int64_t> missing_since_ms;  // nodes that pods name and that do not exist
  std::int64_t now_ms = 0;
  std::int64_t terminated_threshold = 12'500;
};
struct PodGcPlan {
  std::vector<PodPointer> orphaned;  // their node seems gone: ask the api-server to confirm it
  std::vector<PodPointer> remove;    // pods to delete with grace period 0
  std::map<std::string, std::int64_t> missing_since_ms;
};
PodGcPlan plan_pod_gc(const PodGcInput& input);
// Whether no kubelet will terminate this pod, because it is deleted and has no node. Such a pod is
// removed at once, not only in the next round.
bool ends_without_kubelet(const PodView& pod);

}  // namespace coxswain::controllers
