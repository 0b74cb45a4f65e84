#include "services/kubelet/runtime/docker/attach_counts.h"

#include <algorithm>

namespace coxswain::kubelet {

bool AttachCounts::add(const std::string& ns, const std::string& container) {
  std::map<std::string_view, int> in_namespace;
  for (const auto& [id, count] : counts_) in_namespace[count.ns] += count.sessions;
  // A namespace with many containers can exceed its limit, and that must not reduce the sessions available to
  // other namespaces.
  int on_node = 0;
  for (const auto& [name, sessions] : in_namespace) on_node += std::min(sessions, kMostInNamespace);
  const bool has_room = on_node < kMostOnNode && in_namespace[ns] < kMostInNamespace;
  int& own = counts_.try_emplace(container, Count{ns}).first->second.sessions;
  if (own >= (has_room ? kMostInContainer : kLeastInContainer)) return false;
  ++own;
  return true;
}

void AttachCounts::take_back(const std::string& container) {
  const auto found = counts_.find(container);
  if (found != counts_.end() && --found->second.sessions == 0) counts_.erase(found);
}

void AttachCounts::keep_only(const std::set<std::string>& containers) {
  std::erase_if(counts_, [&](const auto& count) { return !containers.contains(count.first); });
}

void AttachCounts::add_late(const std::string& ns) {
  ++late_[ns];
  ++late_on_node_;
}

bool AttachCounts::has_too_many_late(const std::string& ns) const {
  const auto found = late_.find(ns);
  if (found == late_.end()) return false;
  return found->second >= (late_on_node_ < kMostOnNode ? kMostInNamespace : kLeastInContainer);
}

}  // namespace coxswain::kubelet
