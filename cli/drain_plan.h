// Decides which pods `coxctl drain` removes from a node. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "cli/selection.h"

namespace coxswain::cli {

struct DrainRules {
  bool force = false;  // pods without a controller are removed, too
  bool ignore_daemon_sets = false;
  bool delete_empty_dirs = false;
  std::int64_t skip_deleted_after_s = 0;  // 0: a pod that is being deleted is always waited for

  // Whether the pod has been terminating for so long that the drain does not wait for it.
  bool skips(const json::Value& pod, std::int64_t now_unix_ms) const;
};

struct DrainPlan {
  std::vector<Item> pods;
  std::string warning;  // "ignoring DaemonSet-managed Pods: a/b"
  std::string refusal;  // if it is not empty, no pod may be removed
};

using DaemonSetExists = std::function<bool(const std::string& ns, const std::string& name)>;

DrainPlan plan_drain(std::vector<Item> pods, const DrainRules& rules, const DaemonSetExists& exists,
                     std::int64_t now_unix_ms);

}  // namespace coxswain::cli
