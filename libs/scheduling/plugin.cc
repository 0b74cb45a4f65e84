// The plugins that are built in: one for each file in plugins/ (see plugin.h).
#include "libs/scheduling/plugin.h"

#include <algorithm>

namespace coxswain::scheduler {

#define COXSWAIN_LISTED(plugin) Plugin plugin();
#include "lists/scheduler_plugins.inc"
#undef COXSWAIN_LISTED

Plugins plugins() {
#define COXSWAIN_LISTED(plugin) plugin(),
  static const std::vector<Plugin> all = [] {
    std::vector<Plugin> listed{
#include "lists/scheduler_plugins.inc"
    };
    std::sort(listed.begin(), listed.end(),
              [](const Plugin& a, const Plugin& b) { return a.order < b.order; });
    return listed;
  }();
#undef COXSWAIN_LISTED
  return all;
}

bool may_help(const Plugin& plugin, const PodInfo& pod, const ClusterChange& change) {
  const bool other_kind = change.object_type != nullptr &&
                          std::none_of(plugin.kinds.begin(), plugin.kinds.end(),
                                       [&](const Kind& kind) { return *kind.type == *change.object_type; });
  return !other_kind && (plugin.retry_on & change.events) != 0 &&
         (plugin.change_helps == nullptr || plugin.change_helps(pod, change));
}

void normalize_by_maximum(std::span<std::int64_t> scores) {
  const std::int64_t highest = *std::max_element(scores.begin(), scores.end());
  for (std::int64_t& score : scores) score = highest <= 0 ? 0 : score * 100 / highest;
}

void normalize_reversed(std::span<std::int64_t> scores) {
  normalize_by_maximum(scores);
  for (std::int64_t& score : scores) score = 100 - score;
}

}  // namespace coxswain::scheduler
