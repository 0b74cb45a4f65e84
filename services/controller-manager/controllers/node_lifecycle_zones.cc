#include "services/controller-manager/controllers/node_lifecycle_zones.h"

#include <algorithm>

namespace coxswain::controllers {
namespace {

constexpr int kLargeZone = 50;
constexpr int kUnhealthyPercent = 55;
constexpr std::int64_t kTurnMs = 10'000;
constexpr std::int64_t kSlowTurnMs = 100'000;
constexpr std::int64_t kAskAgainMs = 5'000;

}  // namespace

ZoneState zone_state(int ready, int not_ready) {
  if (ready == 0 && not_ready > 0) return ZoneState::kFullDisruption;
  const bool many = not_ready > 2 && not_ready * 100 >= kUnhealthyPercent * (ready + not_ready);
  return many ? ZoneState::kPartialDisruption : ZoneState::kNormal;
}

std::string zone_key(const api::core::v1::Node& node) {
  const auto label = [&](const char* key) {
    const auto at = node.metadata.labels.find(key);
    return at == node.metadata.labels.end() ? std::string() : at->second;
  };
  return label("topology.kubernetes.io/region") + ":" + label("topology.kubernetes.io/zone");
}

void NodeZones::set(const std::string& node, const std::string& zone, bool ready) {
  remove(node);
  nodes_[node] = {zone, ready};
  ++(ready ? zones_[zone].ready : zones_[zone].not_ready);
}

// An empty zone is kept if it has had an eviction, so that its rate limit still applies when a node returns.
void NodeZones::remove(const std::string& node) {
  const auto at = nodes_.find(node);
  if (at == nodes_.end()) return;
  Zone& zone = zones_[at->second.zone];
  --(at->second.ready ? zone.ready : zone.not_ready);
  if (zone.ready + zone.not_ready == 0 && !zone.last_turn_ms) zones_.erase(at->second.zone);
  nodes_.erase(at);
}

bool NodeZones::all_disrupted() const {
  return !nodes_.empty() &&
         std::none_of(zones_.begin(), zones_.end(), [](const auto& entry) { return entry.second.ready > 0; });
}

std::int64_t NodeZones::take_turn_ms(const std::string& key, std::int64_t now_ms, const std::string& node) {
  // Removes empty zones whose rate limit has expired. Otherwise a node that keeps changing its zone label
  // would make `zones_` grow without limit.
  std::erase_if(zones_, [&](const auto& entry) {
    const Zone& old = entry.second;
    return old.ready + old.not_ready == 0 && now_ms >= old.last_turn_ms.value_or(0) + kSlowTurnMs;
  });
  if (all_disrupted()) return kAskAgainMs;
  Zone& zone = zones_[key];
  std::int64_t pause_ms = kTurnMs;
  if (zone_state(zone.ready, zone.not_ready) == ZoneState::kPartialDisruption) {
    if (zone.ready + zone.not_ready <= kLargeZone) return kAskAgainMs;
    pause_ms = kSlowTurnMs;
  }
  // Nodes wait in a FIFO queue. Otherwise a node that fails repeatedly could use up the zone's whole eviction
  // rate. A node is dropped from the queue when the controller stops requesting its eviction.
  Waiting& own = zone.waiting.try_emplace(node, Waiting{now_ms}).first->second;
  own.last_ms = now_ms;
  std::erase_if(zone.waiting,
                [&](const auto& other) { return now_ms > other.second.last_ms + 2 * kAskAgainMs; });
  if (zone.last_turn_ms && now_ms < *zone.last_turn_ms + pause_ms)
    return std::min(kAskAgainMs, *zone.last_turn_ms + pause_ms - now_ms);
  const auto is_earlier = [&](const auto& other) { return other.second.first_ms < own.first_ms; };
  if (std::ranges::any_of(zone.waiting, is_earlier)) return kAskAgainMs;
  zone.waiting.erase(node);
  zone.last_turn_ms = now_ms;
  return 0;
}

}  // namespace coxswain::controllers
