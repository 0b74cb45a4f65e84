#include "libs/controllers/job_pod.h"

#include <algorithm>
#include <limits>
#include <optional>

#include "libs/api/rules/sidecar.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::controllers {
namespace {

using json::list_at;

std::optional<std::int64_t> time_at(const json::Value& value, std::string_view key) {
  std::int64_t ms = 0;
  return parse_rfc3339(value.get_string(key), &ms) ? std::optional(ms) : std::nullopt;
}

// Users can write these annotations: anything but a non-negative number counts as `missing`.
std::int32_t number_in(const json::Value& pod, std::string_view annotation, std::int32_t missing) {
  const auto number = parse_int64(pod.get_string_path({"metadata", "annotations", annotation}));
  const bool good = number && *number >= 0 && *number <= std::numeric_limits<std::int32_t>::max();
  return good ? static_cast<std::int32_t>(*number) : missing;
}

bool belongs_to_job(const json::Value& pod) {
  for (const json::Value& owner : json::list_at_path(pod, {"metadata", "ownerReferences"})) {
    if (owner.get_bool("controller") && owner.get_string("kind") == "Job") return true;
  }
  return false;
}

bool is_tracked(const json::Value& pod) {
  return json::has_string(json::list_at_path(pod, {"metadata", "finalizers"}), kJobFinalizer);
}

// Returns when the last container ended, or nullopt if a container has not ended or there are none.
std::optional<std::int64_t> end_of_containers(const json::Value& pod, const json::Value& status) {
  TextSet sidecars;  // they terminate after all other containers
  for (const json::Value& container : json::list_at_path(pod, {"spec", "initContainers"}))
    if (api::is_sidecar(container)) sidecars.insert(container.get_string("name"));
  std::optional<std::int64_t> last;
  for (const char* list : {"containerStatuses", "initContainerStatuses"}) {
    const bool init = std::string_view(list) == "initContainerStatuses";
    for (const json::Value& container : list_at(status, list)) {
      if (init && !sidecars.contains(container.get_string("name"))) continue;
      const json::Value* end = container.find_path({"state", "terminated"});
      const auto at = end == nullptr ? std::nullopt : time_at(*end, "finishedAt");
      if (!at) return std::nullopt;
      last = std::max(last.value_or(*at), *at);
    }
  }
  return last;
}

std::int64_t end_of_pod(const json::Value& pod, const json::Value& status) {
  if (const auto end = end_of_containers(pod, status)) return *end;
  for (const json::Value& condition : list_at(status, "conditions")) {
    if (condition.get_string("type") != "Ready" || condition.get_string("status") != "False") continue;
    if (const auto end = time_at(condition, "lastTransitionTime")) return *end;
  }
  static const json::Value kNone;
  const json::Value* metadata = pod.find("metadata");
  if (metadata == nullptr) metadata = &kNone;
  if (const auto deadline = time_at(*metadata, "deletionTimestamp"))
    return *deadline - metadata->get_int("deletionGracePeriodSeconds") * 1000;
  return time_at(*metadata, "creationTimestamp").value_or(0);
}

}  // namespace

std::shared_ptr<const JobPod> read_job_pod(const json::Value& pod) {
  const bool tracked = is_tracked(pod);
  if (!tracked && !belongs_to_job(pod)) return nullptr;
  auto out = std::make_shared<JobPod>();
  out->tracked = tracked;
  out->index = number_in(pod, kJobIndex, -1);
  out->failures = number_in(pod, kJobIndexFailures, 0);
  out->ignored_failures = number_in(pod, kJobIndexIgnored, 0);
  static const json::Value kNone = json::Value::object();
  const json::Value* status = pod.find("status");
  if (status == nullptr) status = &kNone;
  out->finished_ms = end_of_pod(pod, *status);
  for (const char* list : {"containerStatuses", "initContainerStatuses"}) {
    for (const json::Value& container : list_at(*status, list)) {
      out->restarts += container.get_int("restartCount");
      const json::Value* end = container.find_path({"state", "terminated"});
      const std::int64_t code = end == nullptr ? 0 : end->get_int("exitCode");
      if (code != 0) out->exits.push_back({container.get_string("name"), static_cast<std::int32_t>(code)});
    }
  }
  for (const json::Value& condition : list_at(*status, "conditions"))
    out->conditions.push_back({condition.get_string("type"), condition.get_string("status")});
  return out;
}

}  // namespace coxswain::controllers
