#include "services/controller-manager/controllers/statefulset_plan.h"

#include <algorithm>
#include <map>
#include <set>

#include "libs/api/rules/int_or_percent.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/controllers/revision_history.h"
#include "services/controller-manager/controllers/statefulset_claims.h"

namespace coxswain::controllers {
namespace {

constexpr std::size_t kBurst = 500;  // the maximum number of pods that one plan creates or removes
constexpr const char* kPodNameLabel = "statefulset.kubernetes.io/pod-name";

std::string label(const PodView& pod, std::string_view key) {
  const auto at = pod.metadata.labels.find(std::string(key));
  return at == pod.metadata.labels.end() ? std::string() : at->second;
}

class Round {
 public:
  Round(const StatefulSet& set, const std::vector<PodPointer>& pods, const StatefulRevisions& revisions,
        const FailedPlaces& failed, std::int64_t now_unix_ms);
  StatefulSetPlan run();

 private:
  bool ordered() const { return set_.spec.podManagementPolicy != "Parallel"; }
  bool rolling() const { return set_.spec.updateStrategy.type == "RollingUpdate"; }
  bool updated(const PodView& pod) const { return label(pod, kRevisionLabel) == revisions_.update; }
  bool available(const PodView& pod);
  bool may_replace(const std::string& name);
  void look_again(std::int64_t wait_ms);
  void count();
  bool starts_updated(std::int64_t ordinal) const;

  // The steps of a round. Each step that returns a bool says whether the next step may begin.
  bool keep_replicas();
  bool keep(const PodPointer& pod);
  bool remove_leaving();
  void roll();
  void roll_one(std::int64_t partition);
  void roll_many(std::int64_t partition, std::int64_t max_unavailable);

  const StatefulSet& set_;
  const StatefulRevisions& revisions_;
  const FailedPlaces& failed_;
  const std::int64_t now_;
  const std::int64_t start_;
  const std::int64_t wanted_;
  std::map<std::int64_t, PodPointer> replicas_;  // by ordinal
  std::map<std::int64_t, PodPointer> leaving_;
  StatefulSetPlan plan_;
};

Round::Round(const StatefulSet& set, const std::vector<PodPointer>& pods, const StatefulRevisions& revisions,
             const FailedPlaces& failed, std::int64_t now_unix_ms)
    : set_(set),
      revisions_(revisions),
      failed_(failed),
      now_(now_unix_ms),
      start_(set.spec.ordinals ? std::max(0, set.spec.ordinals->start) : 0),
      wanted_(std::max(0, set.spec.replicas.value_or(1))) {
  for (const auto& pod : pods) {
    const std::int64_t ordinal = ordinal_of(set.metadata.name, pod->metadata.name);
    if (ordinal < 0) continue;
    (ordinal >= start_ && ordinal < start_ + wanted_ ? replicas_ : leaving_).emplace(ordinal, pod);
  }
}

void Round::look_again(std::int64_t wait_ms) {
  if (plan_.recheck_ms < 0 || wait_ms < plan_.recheck_ms)
    plan_.recheck_ms = std::max<std::int64_t>(wait_ms, 1);
}

bool Round::available(const PodView& pod) {
  if (pod.metadata.deleting || pod.phase != "Running" || !pod.ready) return false;
  if (pod.available(set_.spec.minReadySeconds, now_)) return true;
  look_again(pod.ready_since_ms + set_.spec.minReadySeconds * 1000LL - now_);
  return false;
}

// Pods that fail again and again are replaced more and more slowly.
bool Round::may_replace(const std::string& name) {
  const auto rounds = failed_.find(name);
  const std::int64_t wait_ms = rounds == failed_.end() ? 0 : no_pods_before(rounds->second) - now_;
  if (wait_ms <= 0) return true;
  look_again(wait_ms);
  return false;
}

void Round::count() {
  auto& status = plan_.status;
  status.observedGeneration = set_.metadata.generation;
  status.conditions = set_.status.conditions;
  status.currentRevision = revisions_.current;
  status.updateRevision = revisions_.update;
  for (const auto* pods : {&replicas_, &leaving_}) {
    for (const auto& [ordinal, pod] : *pods) {
      ++status.replicas;
      const bool ready = pod->phase == "Running" && pod->ready;
      status.readyReplicas += ready;
      status.availableReplicas += ready && pod->available(set_.spec.minReadySeconds, now_);
      if (pod->metadata.deleting) continue;
      status.currentReplicas += label(*pod, kRevisionLabel) == revisions_.current;
      status.updatedReplicas += updated(*pod);
    }
  }
  if (rolling() && status.replicas == wanted_ && status.readyReplicas == wanted_ &&
      status.updatedReplicas == wanted_) {
    status.currentReplicas = status.updatedReplicas;
    status.currentRevision = status.updateRevision;
  }
}

// A pod that is missing during a rollout gets the new revision if the rollout has reached its ordinal.
bool Round::starts_updated(std::int64_t ordinal) const {
  const auto& rolling_update = set_.spec.updateStrategy.rollingUpdate;
  if (rolling_update) return ordinal >= start_ + rolling_update->partition.value_or(0);
  return !rolling() || ordinal >= start_ + plan_.status.currentReplicas;
}

bool Round::keep(const PodPointer& pod) {
  if (pod->finished()) {
    if (!pod->metadata.deleting && may_replace(pod->metadata.name)) plan_.remove.push_back(pod);
    return false;
  }
  if (pod->metadata.deleting) return false;
  plan_.members.push_back(pod);
  if (label(*pod, kPodNameLabel) != pod->metadata.name) plan_.unlabelled.push_back(pod);
  return available(*pod);
}

bool Round::keep_replicas() {
  for (std::int64_t ordinal = start_; ordinal < start_ + wanted_; ++ordinal) {
    const auto at = replicas_.find(ordinal);
    bool healthy = false;
    if (at != replicas_.end()) {
      healthy = keep(at->second);
    } else if (may_replace(pod_name(set_, ordinal))) {
      plan_.create.push_back({ordinal, starts_updated(ordinal)});
    }
    if (!healthy && ordered()) return false;
    if (plan_.create.size() == kBurst) return false;
  }
  return true;
}

bool Round::remove_leaving() {
  PodPointer first_unhealthy;
  for (const auto& [ordinal, pod] : leaving_) {
    plan_.leaving.push_back(pod);
    if (!first_unhealthy && !available(*pod)) first_unhealthy = pod;
  }
  for (auto at = leaving_.rbegin(); at != leaving_.rend(); ++at) {
    const PodPointer& pod = at->second;
    if (!pod->metadata.deleting) {
      if (ordered() && pod != first_unhealthy && !available(*pod)) return false;
      plan_.remove.push_back(pod);
    }
    if (ordered()) return false;
  }
  return true;
}

// Replaces the last pod with the old revision when all pods after it are available.
void Round::roll_one(std::int64_t partition) {
  for (std::int64_t ordinal = start_ + wanted_ - 1; ordinal >= start_ + partition; --ordinal) {
    const auto at = replicas_.find(ordinal);
    if (at == replicas_.end()) return;
    const PodPointer& pod = at->second;
    if (!updated(*pod) && !pod->metadata.deleting) return plan_.remove.push_back(pod);
    if (!available(*pod)) return;
  }
}

// Like roll_one(), for up to `max_unavailable` pods. Replacing an unavailable pod does not add to the
// unavailable count.
void Round::roll_many(std::int64_t partition, std::int64_t max_unavailable) {
  std::int64_t unavailable = wanted_ - static_cast<std::int64_t>(replicas_.size());
  for (const auto& [ordinal, pod] : replicas_) unavailable += !available(*pod);
  for (auto at = replicas_.rbegin(); at != replicas_.rend() && at->first >= start_ + partition; ++at) {
    const PodPointer& pod = at->second;
    if (updated(*pod) || pod->metadata.deleting) continue;
    if (static_cast<std::int64_t>(plan_.remove.size()) >= max_unavailable) return;
    if (available(*pod) && unavailable++ >= max_unavailable) return;
    plan_.remove.push_back(pod);
  }
}

void Round::roll() {
  if (set_.spec.updateStrategy.type == "OnDelete") return;
  const auto& rolling_update = set_.spec.updateStrategy.rollingUpdate;
  const std::int64_t partition = rolling_update ? rolling_update->partition.value_or(0) : 0;
  if (!rolling_update || !rolling_update->maxUnavailable) return roll_one(partition);
  const std::int64_t most = api::scaled_value(*rolling_update->maxUnavailable, wanted_, false).value_or(1);
  roll_many(partition, std::max<std::int64_t>(1, most));
}

StatefulSetPlan Round::run() {
  count();
  if (!set_.metadata.deletionTimestamp && keep_replicas() && remove_leaving()) roll();
  if (plan_.remove.size() > kBurst) plan_.remove.resize(kBurst);
  return std::move(plan_);
}

}  // namespace

std::int64_t ordinal_of(std::string_view set, std::string_view pod) {
  if (pod.size() < set.size() + 2 || !pod.starts_with(set) || pod[set.size()] != '-') return -1;
  const std::string_view digits = pod.substr(set.size() + 1);
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  if (digits.size() > 10 || !std::all_of(digits.begin(), digits.end(), is_digit)) return -1;
  if (digits.size() > 1 && digits.front() == '0') return -1;  // the set has no pod with this name
  return parse_int64(digits).value_or(-1);
}

std::string pod_name(const StatefulSet& set, std::int64_t ordinal) {
  return set.metadata.name + "-" + std::to_string(ordinal);
}

StatefulSetPlan plan_statefulset(const StatefulSet& set, const std::vector<PodPointer>& pods,
                                 const StatefulRevisions& revisions, const FailedPlaces& failed,
                                 std::int64_t now_unix_ms) {
  return Round(set, pods, revisions, failed, now_unix_ms).run();
}

json::Value identity_labels(const StatefulSet& set, std::int64_t ordinal) {
  return json::Value::object(
      {{kPodNameLabel, pod_name(set, ordinal)}, {"apps.kubernetes.io/pod-index", std::to_string(ordinal)}});
}

json::Value stateful_template(const StatefulSet& set, json::Value pod_template, std::int64_t ordinal,
                              const std::string& revision) {
  json::Value& metadata = pod_template["metadata"];
  metadata.set("name", pod_name(set, ordinal));
  json::Value& labels = metadata["labels"];
  const json::Value identity = identity_labels(set, ordinal);
  for (const json::Member& member : identity.as_object()) labels.set(member.first, member.second);
  labels.set(kRevisionLabel, revision);
  json::Value& spec = pod_template["spec"];
  spec.set("hostname", pod_name(set, ordinal));
  spec.erase("subdomain");
  if (!set.spec.serviceName.empty()) spec.set("subdomain", set.spec.serviceName);
  if (!set.spec.volumeClaimTemplates.empty()) {
    json::Array volumes = claim_volumes(set, ordinal);
    std::set<std::string> replaced;
    for (const json::Value& claim : volumes) replaced.insert(claim.get_string("name"));
    for (const json::Value& volume : json::list_at(spec, "volumes"))
      if (!replaced.contains(volume.get_string("name"))) volumes.push_back(volume);
    spec.set("volumes", std::move(volumes));
  }
  return pod_template;
}

}  // namespace coxswain::controllers
