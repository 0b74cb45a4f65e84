#include "libs/api/rules/qos.h"

#include <optional>

#include "api/types/core_v1.h"
#include "libs/api/meta/quantity.h"
#include "libs/common/json/members.h"

namespace coxswain::api {
namespace {

class QosClass {
 public:
  // `request` or `limit` is null if the container does not set it.
  void add(const std::string* request, const std::string* limit) {
    const std::optional<Quantity> asked = positive(request), allowed = positive(limit);
    any_ = any_ || asked || allowed;
    guaranteed_ = guaranteed_ && allowed && (request == nullptr || (asked && *asked == *allowed));
  }
  bool any() const { return any_; }
  const char* name() const {
    if (!any_) return "BestEffort";
    return guaranteed_ ? "Guaranteed" : "Burstable";
  }

 private:
  static std::optional<Quantity> positive(const std::string* text) {
    if (text == nullptr) return std::nullopt;
    const auto quantity = Quantity::parse(*text);
    if (!quantity.ok() || quantity->sign() <= 0) return std::nullopt;
    return *quantity;
  }
  bool any_ = false;
  bool guaranteed_ = true;
};

constexpr const char* kCounted[] = {"cpu", "memory"};

void add_resources(const core::v1::ResourceRequirements& resources, QosClass& out) {
  const auto amount = [](const std::map<std::string, std::string>& list, const char* name) {
    const auto found = list.find(name);
    return found == list.end() ? nullptr : &found->second;
  };
  for (const char* name : kCounted) out.add(amount(resources.requests, name), amount(resources.limits, name));
}

// `owner` is a container or the spec of a pod.
void add_resources(const json::Value& owner, QosClass& out) {
  const auto amount = [&](const char* which, const char* name) {
    const json::Value* found = owner.find_path({"resources", which, name});
    return found != nullptr && found->is_string() ? &found->as_string() : nullptr;
  };
  for (const char* name : kCounted) out.add(amount("requests", name), amount("limits", name));
}

}  // namespace

const char* qos_class(const core::v1::PodSpec& spec) {
  QosClass of_pod, out;
  if (spec.resources) add_resources(*spec.resources, of_pod);
  if (of_pod.any()) return of_pod.name();
  for (const auto* containers : {&spec.initContainers, &spec.containers})
    for (const auto& container : *containers) add_resources(container.resources, out);
  return out.name();
}

const char* qos_class(const json::Value& spec) {
  QosClass of_pod, out;
  add_resources(spec, of_pod);
  if (of_pod.any()) return of_pod.name();
  for (const char* list : {"initContainers", "containers"})
    for (const json::Value& container : json::list_at(spec, list)) add_resources(container, out);
  return out.name();
}

std::string_view qos_class_of(const core::v1::Pod& pod) {
  if (pod.status.qosClass.empty()) return qos_class(pod.spec);
  return pod.status.qosClass;
}

}  // namespace coxswain::api
