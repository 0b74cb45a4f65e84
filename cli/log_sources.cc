#include "cli/log_sources.h"

#include <algorithm>
#include <tuple>

#include "libs/api/rules/selector.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr const char* kDefaultContainer = "kubectl.kubernetes.io/default-container";

auto rank(const json::Value& pod) {
  return std::make_tuple(pod.get_string_path({"spec", "nodeName"}).empty(),
                         pod.get_string_path({"status", "phase"}) != "Running", !pod_is_ready(pod),
                         pod.find_path({"metadata", "deletionTimestamp"}) != nullptr,
                         pod.get_string_path({"metadata", "creationTimestamp"}),
                         pod.get_string_path({"metadata", "name"}));
}

std::vector<std::string> container_names(const json::Value& pod) {
  std::vector<std::string> names;
  for (const char* list : {"initContainers", "containers", "ephemeralContainers"}) {
    for (const json::Value& container : json::list_at_path(pod, {"spec", list}))
      names.push_back(container.get_string("name"));
  }
  return names;
}

// "app, debugger (ephem), setup (init)", as kubectl lists them.
std::string containers_in_words(const json::Value& pod) {
  std::vector<std::string> names;
  for (const auto& [list, note] :
       {std::pair("containers", ""), {"ephemeralContainers", " (ephem)"}, {"initContainers", " (init)"}}) {
    for (const json::Value& container : json::list_at_path(pod, {"spec", list}))
      names.push_back(container.get_string("name") + note);
  }
  return join(names, ", ");
}

const json::Value& find_named(const json::Value& pod, std::string_view part,
                              std::initializer_list<std::string_view> lists, const std::string& name) {
  static const json::Value none;
  for (const std::string_view list : lists) {
    for (const json::Value& item : json::list_at_path(pod, {part, list}))
      if (item.get_string("name") == name) return item;
  }
  return none;
}

}  // namespace

Result<std::string> pod_selector_of(const json::Value& object) {
  const json::Value* selector = object.find_path({"spec", "selector"});
  std::string text;
  if (selector != nullptr && selector->is_object()) {
    // The selector of a Service or a ReplicationController is a plain map of labels.
    const bool is_map =
        selector->find("matchLabels") == nullptr && selector->find("matchExpressions") == nullptr;
    const json::Value written = is_map ? json::Value::object({{"matchLabels", *selector}}) : *selector;
    COX_ASSIGN_OR_RETURN(const api::LabelSelector parsed, api::LabelSelector::from_json(written));
    text = parsed.to_string();
  }
  if (text.empty()) {
    return make_error(ErrorCode::kInvalidArgument, object.get_string("kind") + " \"" +
                                                       object.get_string_path({"metadata", "name"}) +
                                                       "\" selects no pods: name a pod, or use -l SELECTOR");
  }
  return text;
}

void sort_best_first(std::vector<json::Value>& pods) {
  std::sort(pods.begin(), pods.end(), [](const auto& a, const auto& b) { return rank(a) < rank(b); });
}

bool pod_is_ready(const json::Value& pod) {
  for (const json::Value& condition : json::list_at_path(pod, {"status", "conditions"})) {
    if (condition.get_string("type") == "Ready") return condition.get_string("status") == "True";
  }
  return false;
}

const json::Value& container_spec(const json::Value& pod, const std::string& name) {
  return find_named(pod, "spec", {"containers", "initContainers", "ephemeralContainers"}, name);
}

const json::Value& container_status(const json::Value& pod, const std::string& name) {
  return find_named(pod, "status",
                    {"containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"}, name);
}

Result<ContainerChoice> choose_containers(const json::Value& pod, const std::string& wanted, bool all) {
  const std::vector<std::string> names = container_names(pod);
  const auto exists = [&](const std::string& name) { return std::ranges::contains(names, name); };
  if (all) return ContainerChoice{names, ""};
  const std::string pod_name = pod.get_string_path({"metadata", "name"});
  if (!wanted.empty()) {
    if (exists(wanted)) return ContainerChoice{{wanted}, ""};
    return make_error(ErrorCode::kNotFound, "container " + wanted + " is not valid for pod " + pod_name +
                                                " out of: " + containers_in_words(pod));
  }
  const std::string annotated = pod.get_string_path({"metadata", "annotations", kDefaultContainer});
  if (!annotated.empty() && exists(annotated)) return ContainerChoice{{annotated}, ""};
  const json::Array& containers = json::list_at_path(pod, {"spec", "containers"});
  if (containers.empty()) return make_error(ErrorCode::kNotFound, "pod " + pod_name + " has no containers");
  const std::string first = containers.front().get_string("name");
  return ContainerChoice{
      {first},
      names.size() > 1 ? "Defaulted container \"" + first + "\" out of: " + containers_in_words(pod) + "\n"
                       : ""};
}

}  // namespace coxswain::cli
