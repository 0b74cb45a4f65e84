#include "services/kubelet/core/resize.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "services/kubelet/core/pod_state.h"
#include "services/kubelet/core/resources.h"

namespace coxswain::kubelet {
namespace {

constexpr std::vector<v1::Container> v1::PodSpec::*kLists[] = {&v1::PodSpec::initContainers,
                                                               &v1::PodSpec::containers};

bool same(const v1::ResourceRequirements& a, const v1::ResourceRequirements& b) {
  return a.requests == b.requests && a.limits == b.limits;
}

bool same_shared_size(const v1::Pod& a, const v1::Pod& b) {
  const auto &left = a.spec.resources, &right = b.spec.resources;
  return left && right ? same(*left, *right) : !left && !right;
}

}  // namespace

bool same_size(const v1::Pod& a, const v1::Pod& b) {
  for (const auto list : kLists) {
    const auto &left = a.spec.*list, &right = b.spec.*list;
    for (std::size_t i = 0; i < std::min(left.size(), right.size()); ++i)
      if (!same(left[i].resources, right[i].resources)) return false;
  }
  return same_shared_size(a, b);
}

v1::Pod with_size_of(v1::Pod pod, const v1::Pod& other) {
  for (const auto list : kLists) {
    auto& own = pod.spec.*list;
    const auto& theirs = other.spec.*list;
    for (std::size_t i = 0; i < std::min(own.size(), theirs.size()); ++i)
      own[i].resources = theirs[i].resources;
  }
  pod.spec.resources = other.spec.resources;
  return pod;
}

v1::Pod with_reported_size(v1::Pod pod) {
  for (const auto list : kLists) {
    for (v1::Container& c : pod.spec.*list) {
      const v1::ContainerStatus* status = reported(pod, c.name);
      if (status && status->resources) c.resources = *status->resources;
    }
  }
  if (pod.spec.resources && pod.status.resources) pod.spec.resources = pod.status.resources;
  return pod;
}

bool may_be_resizing(const v1::Pod& pod) {
  const auto& conditions = pod.status.conditions;
  return (pod.metadata.generation > 1 && pod.metadata.generation != pod.status.observedGeneration) ||
         std::any_of(conditions.begin(), conditions.end(),
                     [](const auto& c) { return c.type.starts_with("PodResize"); });
}

std::optional<PendingResize> why_no_resize(const api::Resources& has, const api::Resources& wanted,
                                           const api::Resources& others, const api::Resources& allocatable) {
  std::optional<PendingResize> out;
  for (const auto& [name, amount] :
       {std::pair<std::string, std::int64_t api::Resources::*>("cpu", &api::Resources::cpu_milli),
        {"memory", &api::Resources::memory_bytes}}) {
    // A pod can shrink even on a node that has become too small for its pods.
    if (wanted.*amount <= has.*amount) continue;
    const std::string asked = name + ", requested: " + std::to_string(wanted.*amount);
    const std::string capacity = ", capacity: " + std::to_string(allocatable.*amount);
    if (wanted.*amount > allocatable.*amount)
      return PendingResize{"Infeasible", "Node didn't have enough capacity: " + asked + capacity};
    if (!out && wanted.*amount > allocatable.*amount - others.*amount) {
      out = PendingResize{"Deferred", "Node didn't have enough resource: " + asked +
                                          ", used: " + std::to_string(others.*amount) + capacity};
    }
  }
  return out;
}

void note_old_sizes(const v1::Pod& before, const v1::Pod& now, const ObservedPod& observed, bool all,
                    PodMemory& memory) {
  // The containers share the limits of their pod, so each change concerns all of them.
  all = all || before.spec.resources || now.spec.resources;
  for (const ObservedContainer& made : observed.containers) {
    const v1::Container *old = find_container(before, made.name), *wanted = find_container(now, made.name);
    if (made.state == RunState::kExited || !old || !wanted) continue;
    if (!all && same(old->resources, wanted->resources)) continue;
    // An existing entry is kept, because an earlier resize may not have been applied yet.
    memory.old_sizes.try_emplace(made.id, OldSize{old->resources}).first->second.failure = {};
  }
}

bool resize_restarts(const v1::Container& container, const v1::ResourceRequirements& has) {
  const auto& policies = container.resizePolicy;
  return std::any_of(policies.begin(), policies.end(), [&](const v1::ContainerResizePolicy& policy) {
    const std::string& name = policy.resourceName;
    return policy.restartPolicy == "RestartContainer" &&
           (resource_milli(has.requests, name) != resource_milli(container.resources.requests, name) ||
            resource_milli(has.limits, name) != resource_milli(container.resources.limits, name));
  });
}

}  // namespace coxswain::kubelet
