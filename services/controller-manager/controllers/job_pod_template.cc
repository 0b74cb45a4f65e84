#include "services/controller-manager/controllers/job_pod_template.h"

#include <algorithm>

#include "libs/controllers/job_pod.h"

namespace coxswain::controllers {
namespace {

using api::batch::v1::Job;

constexpr const char* kIndexVariable = "JOB_COMPLETION_INDEX";
constexpr std::size_t kMostNameBytes = 58;  // for generateName; the api-server appends five characters

bool is_indexed(const Job& job) { return job.spec.completionMode.value_or("") == "Indexed"; }

json::Value& member(json::Value& object, std::string_view name, json::Value missing) {
  json::Value* found = object.find(name);
  return found != nullptr ? *found : object.set(name, std::move(missing));
}

// Adds the environment variable with the index, unless the user has set it.
void add_index_variable(json::Value& container) {
  json::Value& variables = member(container, "env", json::Value::array());
  for (const json::Value& variable : variables.as_array()) {
    if (variable.get_string("name") == kIndexVariable) return;
  }
  const std::string path = "metadata.labels['" + std::string(kJobIndex) + "']";
  json::Value source = json::Value::object({{"fieldRef", json::Value::object({{"fieldPath", path}})}});
  variables.push_back(json::Value::object({{"name", kIndexVariable}, {"valueFrom", std::move(source)}}));
}

}  // namespace

json::Value job_pod_template(const Job& job) {
  json::Value pod = to_json(job.spec.template_);
  json::Value& metadata = member(pod, "metadata", json::Value::object());
  json::Array& finalizers = member(metadata, "finalizers", json::Value::array()).as_array();
  const json::Value ours(kJobFinalizer);
  if (!std::ranges::contains(finalizers, ours)) finalizers.push_back(ours);
  if (!is_indexed(job)) return pod;
  for (const char* list : {"initContainers", "containers"}) {
    json::Value* containers = pod.find_path({"spec", list});
    if (containers == nullptr) continue;
    for (json::Value& container : containers->as_array()) add_index_variable(container);
  }
  return pod;
}

void set_job_index(const Job& job, const NewJobPod& wanted, json::Value& pod) {
  if (wanted.index < 0) return;
  const std::string index = std::to_string(wanted.index);
  json::Value& metadata = member(pod, "metadata", json::Value::object());
  member(metadata, "labels", json::Value::object()).set(kJobIndex, index);
  json::Value& annotations = member(metadata, "annotations", json::Value::object());
  annotations.set(kJobIndex, index);
  if (job.spec.backoffLimitPerIndex) {
    annotations.set(kJobIndexFailures, std::to_string(wanted.failures));
    if (wanted.ignored_failures > 0)
      annotations.set(kJobIndexIgnored, std::to_string(wanted.ignored_failures));
  }
  const std::string end = "-" + index + "-";
  metadata.set("generateName", job.metadata.name.substr(0, kMostNameBytes - end.size()) + end);
  member(pod, "spec", json::Value::object()).set("hostname", job.metadata.name + "-" + index);
}

}  // namespace coxswain::controllers
