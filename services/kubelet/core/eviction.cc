#include "services/kubelet/core/eviction.h"

#include <algorithm>
#include <tuple>

#include "libs/api/meta/quantity.h"
#include "libs/api/rules/resources.h"
#include "services/kubelet/core/exemption.h"
#include "services/kubelet/core/pod_state.h"

namespace coxswain::kubelet {
namespace {

constexpr const char* kEphemeralStorage = "ephemeral-storage";
// Together, the spared pods use at most a quarter of the threshold, and never more than this.
constexpr std::int64_t kMostSparedBytes = 256 << 20;
constexpr std::int64_t kMostSparedNumber = 65'536;  // of files or processes
constexpr std::int64_t kUncounted = std::int64_t{1} << 62;

api::Quantity quantity_or_zero(const std::string& text) {
  return api::Quantity::parse(text).value_or(api::Quantity());
}

api::Quantity quantity_in(const std::map<std::string, std::string>& list, const std::string& name) {
  const auto found = list.find(name);
  return found == list.end() ? api::Quantity() : quantity_or_zero(found->second);
}

api::Quantity size_limit_of(const v1::Volume& volume) {
  const bool has = volume.emptyDir && volume.emptyDir->sizeLimit && volume.emptyDir->medium != "Memory";
  return has ? quantity_or_zero(*volume.emptyDir->sizeLimit) : api::Quantity();
}

std::string binary_text(std::int64_t amount) {
  return api::Quantity::from_int(amount, api::Quantity::Format::kBinarySi).to_string();
}

// Formats the sum in the style of its first term: "1500M" or "1536Mi".
std::string pod_limit_text(const v1::Pod& pod, std::int64_t bytes) {
  for (const v1::Container& c : pod.spec.containers) {
    api::Quantity first = quantity_in(c.resources.limits, kEphemeralStorage);
    if (first.sign() > 0) return first.add(api::Quantity::from_int(bytes - first.value())).to_string();
  }
  return binary_text(bytes);
}

std::int64_t amount_of(const Shortage& shortage, const Use& use) {
  if (shortage.what == Shortage::Of::kMemory) return use.memory_bytes;
  if (shortage.what == Shortage::Of::kProcesses) return use.processes;
  return shortage.what == Shortage::Of::kBytes ? use.bytes : use.files;
}

std::int64_t used_by(const Shortage& shortage, const Candidate& candidate) {
  if (!candidate.use) return kUncounted;
  std::int64_t containers = 0;
  for (const ContainerUse& c : candidate.use->containers) containers += amount_of(shortage, c);
  const std::int64_t folder = amount_of(shortage, candidate.use->folder);
  if (!shortage.is_of_disk()) return std::max(containers, folder);
  return (shortage.has_containers ? containers : 0) + (shortage.has_folders ? folder : 0);
}

std::int64_t requested_by(const Shortage& shortage, const v1::Pod& pod) {
  if (!shortage.is_of_bytes()) return 0;
  const api::Resources requests = api::pod_requests(pod.spec);
  return shortage.what == Shortage::Of::kMemory ? requests.memory_bytes : requests.ephemeral_bytes;
}

// Returns the pods that may be evicted, the smallest first.
std::vector<const Candidate*> not_spared(const Shortage& shortage, const std::vector<Candidate>& pods) {
  std::vector<std::pair<std::int64_t, const Candidate*>> sizes;
  const bool of_memory = shortage.what == Shortage::Of::kMemory;
  for (const Candidate& c : pods)
    if (c.over || !is_exempt_from_pressure(*c.pod, of_memory)) sizes.emplace_back(used_by(shortage, c), &c);
  std::sort(sizes.begin(), sizes.end());
  std::int64_t left =
      std::min(shortage.threshold / 4, shortage.is_of_bytes() ? kMostSparedBytes : kMostSparedNumber);
  std::vector<const Candidate*> out;
  for (const auto& [used, candidate] : sizes) {
    if (used <= left)
      left -= used;
    else
      out.push_back(candidate);
  }
  return out;
}

// A pod cannot request processes, so only its priority would count. A tenant with a high priority could then
// take all PIDs, and get the small pods of all others evicted first.
void keep_largest_namespace(const Shortage& shortage, std::vector<const Candidate*>& pods) {
  std::map<std::string_view, __int128> sums;
  for (const Candidate* c : pods) sums[c->pod->metadata.namespace_] += used_by(shortage, *c);
  const std::string_view largest =
      std::ranges::max_element(sums, {}, [](const auto& sum) { return sum.second; })->first;
  std::erase_if(pods, [&](const Candidate* c) { return c->pod->metadata.namespace_ != largest; });
}

// The pod with the lowest rank is evicted first.
auto eviction_rank(const Shortage& shortage, const Candidate& candidate) {
  const std::int64_t above = used_by(shortage, candidate) - requested_by(shortage, *candidate.pod);
  return std::tuple(candidate.use.has_value(), above <= 0, candidate.pod->spec.priority.value_or(0), -above);
}

Eviction eviction_of(const Shortage& shortage, const Candidate& victim) {
  const std::string resource = resource_name(shortage);
  const bool is_number = !shortage.is_of_bytes();
  std::string message = "The node was low on resource: " + resource +
                        ". Threshold quantity: " + binary_text(shortage.threshold) + ", available: " +
                        (is_number ? api::Quantity::from_int(shortage.available).to_string()
                                   : binary_text(shortage.available)) +
                        ". ";
  if (victim.use && !is_number) {
    for (const ContainerUse& used : victim.use->containers) {
      const v1::Container* c = find_container(*victim.pod, used.name);
      if (!c || !used.running) continue;
      const api::Quantity request = quantity_in(c->resources.requests, resource);
      if (amount_of(shortage, used) <= request.value()) continue;
      message += "Container " + c->name + " was using " + binary_text(amount_of(shortage, used)) +
                 ", request is " + request.to_string() + ", has larger consumption of " + resource + ". ";
    }
  }
  return {victim.pod->metadata.uid, {kEvicted, std::move(message), true}};
}

}  // namespace

DiskLimits disk_limits(const v1::Pod& pod) {
  DiskLimits out;
  for (const v1::Volume& volume : pod.spec.volumes) {
    if (const api::Quantity limit = size_limit_of(volume); limit.sign() > 0)
      out.volume_bytes[volume.name] = limit.value();
  }
  out.pod_bytes = api::pod_limits(pod.spec).ephemeral_bytes;
  return out;
}

std::optional<Ended> exceeded_limit(const v1::Pod& pod, const PodUse& use) {
  for (const v1::Volume& volume : pod.spec.volumes) {
    const api::Quantity limit = size_limit_of(volume);
    const auto used = use.volume_bytes.find(volume.name);
    if (limit.sign() <= 0 || used == use.volume_bytes.end() || used->second <= limit.value()) continue;
    return Ended{kEvicted, "Usage of EmptyDir volume \"" + volume.name + "\" exceeds the limit \"" +
                               limit.to_string() + "\". "};
  }
  std::int64_t sum = use.folder.bytes;
  for (const ContainerUse& used : use.containers) sum += used.running ? used.bytes : 0;
  if (const std::int64_t limit = api::pod_limits(pod.spec).ephemeral_bytes; limit > 0 && sum > limit) {
    return Ended{kEvicted, "Pod ephemeral local storage usage exceeds the total limit of containers " +
                               pod_limit_text(pod, limit) + ". "};
  }
  for (const ContainerUse& used : use.containers) {
    bool init = false;
    const v1::Container* c = find_container(pod, used.name, &init);
    if (!c || init || !used.running) continue;
    const api::Quantity limit = quantity_in(c->resources.limits, kEphemeralStorage);
    if (limit.sign() <= 0 || used.bytes <= limit.value()) continue;
    return Ended{kEvicted, "Container " + c->name + " exceeded its local ephemeral storage limit \"" +
                               limit.to_string() + "\". "};
  }
  return std::nullopt;
}

std::string resource_name(const Shortage& shortage) {
  if (shortage.what == Shortage::Of::kMemory) return "memory";
  if (shortage.what == Shortage::Of::kProcesses) return "pids";
  return shortage.what == Shortage::Of::kBytes ? kEphemeralStorage : "inodes";
}

std::vector<Eviction> relieve(const Shortage& shortage, const std::vector<Candidate>& pods) {
  std::vector<const Candidate*> large = not_spared(shortage, pods);
  std::vector<Eviction> out;
  for (const Candidate* c : large)
    if (c->over) out.push_back(eviction_of(shortage, *c));
  if (!out.empty() || large.empty()) return out;
  if (shortage.what == Shortage::Of::kProcesses) keep_largest_namespace(shortage, large);
  const auto first =
      std::ranges::min_element(large, {}, [&](const Candidate* c) { return eviction_rank(shortage, *c); });
  return {eviction_of(shortage, **first)};
}

}  // namespace coxswain::kubelet
