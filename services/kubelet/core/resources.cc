#include "services/kubelet/core/resources.h"

#include <algorithm>
#include <limits>
#include <vector>

#include "libs/api/meta/quantity.h"
#include "libs/api/rules/qos.h"
#include "libs/api/rules/resources.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kPeriodUs = 100'000;
constexpr std::int64_t kMinQuotaUs = 1'000;
constexpr std::int64_t kMaxShares = 262'144;
constexpr std::int64_t kMostMilliCpu = 1'000'000'000;  // more than any machine has

}  // namespace

std::optional<std::int64_t> quantity_milli(const std::string& text) {
  const auto quantity = api::Quantity::parse(text);
  if (!quantity.ok()) return std::nullopt;
  return quantity->milli_value();
}

std::optional<std::int64_t> resource_milli(const std::map<std::string, std::string>& list,
                                           const std::string& name) {
  const auto it = list.find(name);
  return it == list.end() ? std::nullopt : quantity_milli(it->second);
}

namespace {
std::optional<std::int64_t> request_or_limit(const v1::Container& c, const std::string& name) {
  const auto request = resource_milli(c.resources.requests, name);
  return request ? request : resource_milli(c.resources.limits, name);
}

// Returns the limit that the downward API shows: a container without a limit inherits the pod's.
std::optional<std::int64_t> limit_of(const v1::Pod& pod, const v1::Container& c, const std::string& name) {
  const auto own = resource_milli(c.resources.limits, name);
  return own || !pod.spec.resources ? own : resource_milli(pod.spec.resources->limits, name);
}

// A container's request and limit, each capped at the pod's limit.
struct Demand {
  std::int64_t request = 0, limit = 0;
  std::int64_t with(std::int64_t extra) const { return std::clamp<std::int64_t>(request + extra, 0, limit); }
};

Demand demand_of(const v1::Container& c, const std::string& name, std::int64_t whole) {
  const std::int64_t own = resource_milli(c.resources.limits, name).value_or(0);
  const std::int64_t limit = own > 0 ? std::min(own, whole) : whole;
  return {std::clamp<std::int64_t>(request_or_limit(c, name).value_or(0), 0, limit), limit};
}

// The most that each container can get on top of its request. Negative: even the requests do not fit.
std::int64_t equal_extra(const std::vector<Demand>& demands, std::int64_t whole) {
  const auto fits = [&](std::int64_t extra) {
    std::int64_t left = whole;
    return std::all_of(demands.begin(), demands.end(),
                       [&](const Demand& c) { return (left -= c.with(extra)) >= 0; });
  };
  std::int64_t good = -whole, bad = whole + 1;
  while (bad - good > 1) {
    const std::int64_t middle = good + (bad - good) / 2;
    (fits(middle) ? good : bad) = middle;
  }
  return good;
}

// The limit that a container runs with; 0: none.
std::int64_t enforced_limit(const v1::Pod& pod, const v1::Container& c, const std::string& name) {
  const std::int64_t whole = shared_limit_milli(pod, name);
  if (whole == 0) return resource_milli(c.resources.limits, name).value_or(0);
  std::vector<Demand> together;
  for (const v1::Container& other : pod.spec.containers) together.push_back(demand_of(other, name, whole));
  for (const v1::Container& other : pod.spec.initContainers)
    if (api::is_sidecar(other)) together.push_back(demand_of(other, name, whole));
  const std::int64_t extra = equal_extra(together, whole);
  const Demand own = demand_of(c, name, whole);
  // An ordinary init container runs only with the sidecars before it.
  std::int64_t left = whole;
  for (const v1::Container& init : pod.spec.initContainers) {
    if (api::is_sidecar(init)) {
      left -= demand_of(init, name, whole).with(extra);
    } else if (init.name == c.name) {
      return std::max<std::int64_t>(std::clamp(left, own.request, own.limit), 1);
    }
  }
  return std::max<std::int64_t>(own.with(extra), 1);
}

// Returns one container's share of the unclaimed request: the pod-level request minus the containers' own
// requests. It is divided among the containers that run at the same time.
std::int64_t unclaimed_share(const v1::Pod& pod, const std::string& name) {
  if (!pod.spec.resources) return 0;
  std::int64_t left =
                   std::max<std::int64_t>(0, resource_milli(pod.spec.resources->requests, name).value_or(0)),
               count = 0;
  for (const auto* list : {&pod.spec.containers, &pod.spec.initContainers}) {
    for (const v1::Container& c : *list) {
      if (list == &pod.spec.initContainers && !api::is_sidecar(c)) continue;
      left -= std::clamp<std::int64_t>(request_or_limit(c, name).value_or(0), 0, left);
      ++count;
    }
  }
  return left / std::max<std::int64_t>(count, 1);
}

// For the OOM score, a sidecar counts as at least as large as the smallest application container, so that the
// kernel does not kill it first.
std::int64_t scored_memory_bytes(const v1::Pod& pod, const v1::Container& c) {
  const auto bytes = [](const v1::Container& one) {
    return request_or_limit(one, "memory").value_or(0) / 1000;
  };
  std::int64_t own = bytes(c);
  if (api::is_sidecar(c) && !pod.spec.containers.empty())
    own = std::max(own, bytes(*std::ranges::min_element(pod.spec.containers, {}, bytes)));
  return own + unclaimed_share(pod, "memory") / 1000;
}

int oom_score(const v1::Pod& pod, const v1::Container& c, const NodeCapacity& node) {
  const std::string_view qos = api::qos_class_of(pod);
  if (pod.spec.priorityClassName == "system-node-critical" || qos == "Guaranteed") return -997;
  if (qos == "BestEffort") return 1000;
  const std::int64_t memory = std::max<std::int64_t>(node.memory_bytes, 1);
  const std::int64_t request = std::clamp<std::int64_t>(scored_memory_bytes(pod, c), 0, memory);
  const std::int64_t score = 1000 - 1000 * request / memory;
  return static_cast<int>(std::clamp<std::int64_t>(score, 3, 999));
}
}  // namespace

std::int64_t shared_limit_milli(const v1::Pod& pod, const std::string& name) {
  constexpr std::int64_t kMost =
      std::numeric_limits<std::int64_t>::max() / 4;  // the margin keeps sums from overflowing
  if (!pod.spec.resources) return 0;
  return std::clamp<std::int64_t>(resource_milli(pod.spec.resources->limits, name).value_or(0), 0, kMost);
}

std::int64_t most_processes(const NodeCapacity& node) { return node.processes / 4 * 3; }

std::int64_t most_of_user(const NodeCapacity& node) { return node.processes / 8 * 3; }

std::int64_t most_processes(const v1::Pod& pod, const NodeCapacity& node) {
  constexpr std::int64_t kMostOfPod = 16'384;
  const auto sidecars = std::ranges::count_if(pod.spec.initContainers, api::is_sidecar);
  // In a shared PID namespace, a sidecar can keep the zombies of the init containers that have ended.
  const bool keeps_zombies = sidecars > 0 && pod.spec.shareProcessNamespace.value_or(false);
  const auto together =
      std::ssize(pod.spec.containers) + (keeps_zombies ? std::ssize(pod.spec.initContainers) : sidecars);
  return std::min(kMostOfPod, node.processes / 4) / std::max<std::int64_t>(together, 1) + 1;
}

ResourceSettings resource_settings(const v1::Pod& pod, const v1::Container& c, const NodeCapacity& node) {
  ResourceSettings out;
  const std::int64_t cpu =
      std::clamp<std::int64_t>(request_or_limit(c, "cpu").value_or(0), 0, kMostMilliCpu) +
      std::min(unclaimed_share(pod, "cpu"), kMostMilliCpu);
  out.cpu_shares = std::clamp<std::int64_t>(cpu * 1024 / 1000, 2, kMaxShares);
  if (const std::int64_t limit = enforced_limit(pod, c, "cpu"); limit > 0) {
    out.cpu_period_us = kPeriodUs;
    out.cpu_quota_us = std::max(kMinQuotaUs, std::min(limit, kMostMilliCpu) * kPeriodUs / 1000);
  }
  if (const std::int64_t limit = enforced_limit(pod, c, "memory"); limit > 0) {
    out.memory_bytes = std::max<std::int64_t>(limit / 1000, 1);
  }
  out.oom_score_adj = std::max(oom_score(pod, c, node), node.lowest_oom_score_adj);
  return out;
}

std::optional<std::string> resource_field(const v1::Pod& pod, const v1::Container& c,
                                          const std::string& resource, const std::string& divisor,
                                          const NodeCapacity& node) {
  const auto dot = resource.find('.');
  if (dot == std::string::npos) return std::nullopt;
  const std::string list = resource.substr(0, dot);
  const std::string name = resource.substr(dot + 1);
  if ((list != "limits" && list != "requests") ||
      (name != "cpu" && name != "memory" && name != "ephemeral-storage")) {
    return std::nullopt;
  }
  auto value = list == "limits" ? limit_of(pod, c, name) : resource_milli(c.resources.requests, name);
  if (!value && list == "requests") value = resource_milli(c.resources.limits, name);
  if (list == "limits" && value.value_or(0) == 0) value = resource_milli(node.allocatable, name);
  const std::int64_t by = std::max<std::int64_t>(
      1, quantity_milli(divisor.empty() || divisor == "0" ? "1" : divisor).value_or(1000));
  const std::int64_t v = value.value_or(0);
  return std::to_string(v / by + (v % by > 0 ? 1 : 0));
}

}  // namespace coxswain::kubelet
