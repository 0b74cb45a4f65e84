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

}  // namespace

const char* qos_class(const core::v1::PodSpec& spec) {
  QosClass out;
  const auto amount = [](const std::map<std::string, std::string>& list, const char* name) {
    const auto found = list.find(name);
    return found == list.end() ? nullptr : &found->second;
  };
  for (const auto* containers : {&spec.initContainers, &spec.containers}) {
    for (const auto& container : *containers) {
      for (const char* name : kCounted)
        out.add(amount(container.resources.requests, name), amount(container.resources.limits, name));
    }
  }
  return out.name();
}

const char* qos_class(const json::Value& spec) {
  QosClass out;
  for (const char* list : {"initContainers", "containers"}) {
    for (const json::Value& container : json::list_at(spec, list)) {
      const auto amount = [&](const char* which, const char* name) {
        const json::Value* found = container.find_path({"resources", which, name});
        return found != nullptr && found->is_string() ? &found->as_string() : nullptr;
      };
      for (const char* name : kCounted) out.add(amount("requests", name), amount("limits", name));
    }
  }
  return out.name();
}

}  // namespace coxswain::api
