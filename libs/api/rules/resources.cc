#include "libs/api/rules/resources.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "libs/api/meta/quantity.h"
#include "libs/api/rules/pod_sum.h"
#include "libs/api/rules/sidecar.h"

namespace coxswain::api {
namespace {

// The requests of one Pod are capped at this value (1 PiB, for example), so that sums over many pods do not
// overflow.
constexpr std::int64_t kMost = std::int64_t{1} << 50;

constexpr std::array kAmounts = {&Resources::cpu_milli, &Resources::memory_bytes,
                                 &Resources::ephemeral_bytes};

struct Needs : Resources {
  Needs() = default;
  Needs(Resources amounts) : Resources(std::move(amounts)) {
    for (const auto amount : kAmounts) this->*amount = std::min(this->*amount, kMost);
    for (auto& [name, amount] : extended) amount = std::min(amount, kMost);
  }
  void add(const Needs& more) {
    for (const auto amount : kAmounts) this->*amount = std::min(this->*amount + more.*amount, kMost);
    for (const auto& [name, amount] : more.extended) {
      std::int64_t& own = extended[name];
      own = std::min(own + amount, kMost);
    }
  }
  void raise_to_sum(const Needs& running, const Needs& more) {
    for (const auto amount : kAmounts)
      this->*amount = std::max(this->*amount, std::min(running.*amount + more.*amount, kMost));
    for (const auto& [name, amount] : more.extended) {
      const auto found = running.extended.find(name);
      const std::int64_t before = found == running.extended.end() ? 0 : found->second;
      std::int64_t& own = extended[name];
      own = std::max(own, std::min(before + amount, kMost));
    }
  }
};

using List = std::map<std::string, std::string>;

Needs sum_of(const core::v1::PodSpec& spec, List core::v1::ResourceRequirements::*list) {
  PodSum<Needs> sum;
  for (const auto& container : spec.containers) sum.add_container(parse_resources(container.resources.*list));
  for (const auto& container : spec.initContainers)
    sum.add_init_container(parse_resources(container.resources.*list), is_sidecar(container));
  return sum.total();
}

Needs pod_level_requests(const core::v1::PodSpec& spec) {
  return spec.resources ? parse_resources(spec.resources->requests) : Resources();
}

// Completes the sum of the containers with the pod-level requests and the overhead.
Resources requests_of_pod(Needs containers, const Needs& pod_level, const core::v1::PodSpec& spec) {
  containers.raise_to_sum({}, pod_level);
  containers.add(parse_resources(spec.overhead));
  containers.pods = 1;
  return containers;
}

}  // namespace

void Resources::add(const Resources& other) {
  cpu_milli += other.cpu_milli;
  memory_bytes += other.memory_bytes;
  ephemeral_bytes += other.ephemeral_bytes;
  pods += other.pods;
  for (const auto& [name, amount] : other.extended) extended[name] += amount;
}

void Resources::sub(const Resources& other) {
  cpu_milli -= other.cpu_milli;
  memory_bytes -= other.memory_bytes;
  ephemeral_bytes -= other.ephemeral_bytes;
  pods -= other.pods;
  // Unused entries are removed. Users choose the resource names, so the map could otherwise grow forever.
  for (const auto& [name, amount] : other.extended) {
    const auto own = extended.try_emplace(name, 0).first;
    own->second -= amount;
    if (own->second == 0) extended.erase(own);
  }
}

Resources parse_resources(const std::map<std::string, std::string>& list) {
  Resources out;
  for (const auto& [name, text] : list) {
    const auto quantity = Quantity::parse(text);
    if (!quantity.ok()) continue;  // the api-server refuses invalid quantities
    if (name == "cpu")
      out.cpu_milli = quantity->milli_value();
    else if (name == "memory")
      out.memory_bytes = quantity->value();
    else if (name == "ephemeral-storage")
      out.ephemeral_bytes = quantity->value();
    else if (name == "pods")
      out.pods = quantity->value();
    else
      out.extended[name] = quantity->value();
  }
  return out;
}

bool is_sidecar(const core::v1::Container& container) {
  return container.restartPolicy.value_or("") == kSidecarRestartPolicy;
}

Resources pod_requests(const core::v1::PodSpec& spec) {
  return requests_of_pod(sum_of(spec, &core::v1::ResourceRequirements::requests), pod_level_requests(spec),
                         spec);
}

Resources held_requests(const core::v1::Pod& pod) {
  std::map<std::string_view, const core::v1::ContainerStatus*> statuses;
  for (const auto* list : {&pod.status.containerStatuses, &pod.status.initContainerStatuses})
    for (const auto& status : *list)
      if (status.resources) statuses.emplace(status.name, &status);
  if (statuses.empty() && !pod.status.resources) return pod_requests(pod.spec);
  const bool infeasible =
      std::any_of(pod.status.conditions.begin(), pod.status.conditions.end(),
                  [](const auto& c) { return c.type == "PodResizePending" && c.reason == "Infeasible"; });
  const auto held = [&](const core::v1::Container& container) {
    Needs out = parse_resources(container.resources.requests);
    const auto found = statuses.find(container.name);
    if (found == statuses.end()) return out;
    if (infeasible) out.cpu_milli = out.memory_bytes = 0;
    for (const List* list : {&found->second->allocatedResources, &found->second->resources->requests}) {
      if (!infeasible && *list == container.resources.requests) continue;
      const Needs has = parse_resources(*list);
      out.cpu_milli = std::max(out.cpu_milli, has.cpu_milli);
      out.memory_bytes = std::max(out.memory_bytes, has.memory_bytes);
    }
    return out;
  };
  PodSum<Needs> sum;
  for (const auto& container : pod.spec.containers) sum.add_container(held(container));
  for (const auto& container : pod.spec.initContainers)
    sum.add_init_container(held(container), is_sidecar(container));
  Needs pod_level = pod_level_requests(pod.spec);
  if (infeasible) pod_level.cpu_milli = pod_level.memory_bytes = 0;
  if (pod.status.resources) {
    const Needs has = parse_resources(pod.status.resources->requests);
    pod_level.cpu_milli = std::max(pod_level.cpu_milli, has.cpu_milli);
    pod_level.memory_bytes = std::max(pod_level.memory_bytes, has.memory_bytes);
  }
  return requests_of_pod(sum.total(), pod_level, pod.spec);
}

Resources pod_limits(const core::v1::PodSpec& spec) {
  Needs out = sum_of(spec, &core::v1::ResourceRequirements::limits);
  // The overhead is added only to limits that are set.
  Needs overhead = parse_resources(spec.overhead);
  if (out.cpu_milli == 0) overhead.cpu_milli = 0;
  if (out.memory_bytes == 0) overhead.memory_bytes = 0;
  if (out.ephemeral_bytes == 0) overhead.ephemeral_bytes = 0;
  std::erase_if(overhead.extended, [&](const auto& amount) { return out.extended[amount.first] == 0; });
  out.add(overhead);
  return out;
}

}  // namespace coxswain::api
