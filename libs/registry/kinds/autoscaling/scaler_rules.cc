#include "libs/registry/kinds/autoscaling/scaler_rules.h"
#include "libs/registry/kinds/workload_rules.h"

#include <algorithm>

#include "libs/registry/validation/quantities.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kMostPeriodSeconds = 1800;
constexpr std::int64_t kMostWindowSeconds = 3600;

// --- references ------------------------------------------------------------------------------------

struct References {
  bool any_version = false;  // the stored object already has this reference
  bool core_group = false;   // kinds of the core group are allowed
};

void validate_api_version(const json::Value& reference, const References& allowed, const std::string& path,
                          FieldErrors& errors) {
  if (allowed.any_version) return;
  const std::string version = reference.get_string("apiVersion");
  const auto slashes = std::count(version.begin(), version.end(), '/');
  if (slashes > 1)
    errors.invalid(path, version, "unexpected GroupVersion string: " + version);
  else if (!allowed.core_group && (slashes == 0 || version.front() == '/'))
    errors.invalid(path, version, "apiVersion must specify API group");
}

void validate_reference(const json::Value& reference, const References& allowed, const std::string& path,
                        FieldErrors& errors) {
  for (const char* member : {"kind", "name"}) {
    const std::string text = reference.get_string(member);
    if (text.empty())
      errors.required(path + "." + member);
    else
      errors.invalid_each(path + "." + member, text, api::check_path_segment(text));
  }
  validate_api_version(reference, allowed, path + ".apiVersion", errors);
}

// --- metrics ---------------------------------------------------------------------------------------

struct Source {
  const char* type;
  const char* member;
};
// The sources in Kubernetes' order. Only the first one that is set is validated.
constexpr Source kSources[] = {{"Object", "object"},
                               {"External", "external"},
                               {"Pods", "pods"},
                               {"Resource", "resource"},
                               {"ContainerResource", "containerResource"}};

void validate_identifier(const json::Value& source, const std::string& path, FieldErrors& errors) {
  const std::string name = source.get_string_path({"metric", "name"});
  if (name.empty())
    errors.required(path + ".metric.name", "must specify a metric name");
  else
    errors.invalid_each(path + ".metric.name", name, api::check_path_segment(name));
}

void validate_target(const json::Value& target, const std::string& path, FieldErrors& errors) {
  const std::string type = target.get_string("type");
  if (type.empty()) errors.required(path + ".type", "must specify a metric target type");
  if (type != "Utilization" && type != "Value" && type != "AverageValue")
    errors.invalid(path + ".type", type, "must be either Utilization, Value, or AverageValue");
  for (const char* member : {"value", "averageValue"}) {
    const auto quantity = quantity_at(target, member);
    if (quantity && quantity->sign() <= 0)
      errors.invalid(path + "." + member, quantity->to_string(), "must be positive");
  }
  const std::optional<std::int64_t> utilization = int_at(target, "averageUtilization");
  if (utilization && *utilization < 1)
    errors.invalid(path + ".averageUtilization", *utilization, "must be greater than 0");
}

void validate_resource_target(const json::Value& target, const std::string& path, FieldErrors& errors) {
  const bool utilization = target.find("averageUtilization") != nullptr;
  const bool value = target.find("averageValue") != nullptr;
  if (!utilization && !value) {
    errors.required(path + ".averageUtilization",
                    "must set either a target raw value or a target utilization");
  }
  if (utilization && value) {
    errors.forbidden(path + ".averageValue", "may not set both a target raw value and a target utilization");
  }
}

void validate_source_target(std::string_view member, const json::Value& target, const std::string& path,
                            FieldErrors& errors) {
  const bool value = target.find("value") != nullptr;
  const bool average = target.find("averageValue") != nullptr;
  if (member == "object" && !value && !average)
    errors.required(path + ".averageValue", "must set either a target value or averageValue");
  if (member == "pods" && !average)
    errors.required(path + ".averageValue", "must specify a positive target averageValue");
  if (member != "external") return;
  if (!value && !average) {
    errors.required(path + ".averageValue", "must set either a target value for metric or a per-pod target");
  }
  if (value && average)
    errors.forbidden(path + ".value", "may not set both a target value for metric and a per-pod target");
}

void validate_source(std::string_view member, const json::Value& source, const References& references,
                     const std::string& path, FieldErrors& errors) {
  const json::Value& target = part_of(source, "target");
  const bool of_container = member == "containerResource";
  if (member == "resource" || of_container) {
    const std::string name = source.get_string("name");
    if (name.empty())
      errors.required(path + ".name", "must specify a resource name");
    else if (of_container)
      validate_container_resource_name(name, path + ".name", errors);
    const std::string container = source.get_string("container");
    if (of_container && container.empty())
      errors.required(path + ".container", "must specify a container");
    else if (of_container)
      errors.invalid_each(path + ".container", container, api::check_dns1123_label(container));
    validate_target(target, path + ".target", errors);
    return validate_resource_target(target, path + ".target", errors);
  }
  if (member == "object")
    validate_reference(part_of(source, "describedObject"), references, path + ".describedObject", errors);
  validate_identifier(source, path, errors);
  validate_target(target, path + ".target", errors);
  validate_source_target(member, target, path + ".target", errors);
}

void validate_metric(const json::Value& metric, const References& references, const std::string& path,
                     FieldErrors& errors) {
  const std::string type = metric.get_string("type");
  if (type.empty()) errors.required(path + ".type", "must specify a metric source type");
  const char* expected = nullptr;
  std::size_t present = 0;
  for (const Source& source : kSources) {
    if (type == source.type) expected = source.member;
    const json::Value* value = object_at(metric, source.member);
    if (value != nullptr && ++present == 1)
      validate_source(source.member, *value, references, path + "." + source.member, errors);
  }
  if (expected == nullptr)
    errors.not_supported(path + ".type", type,
                         {"ContainerResource", "External", "Object", "Pods", "Resource"});
  else if (object_at(metric, expected) == nullptr)
    errors.required(path + "." + expected, "must populate information for the given metric source");
  if (present < 2) return;
  for (const Source& source : kSources) {
    if (object_at(metric, source.member) != nullptr && source.member != expected)
      errors.forbidden(path + "." + source.member, "must populate the given metric source only");
  }
}

// --- behavior --------------------------------------------------------------------------------------

void validate_policy(const json::Value& policy, const std::string& path, FieldErrors& errors) {
  const std::string type = policy.get_string("type");
  if (type != "Pods" && type != "Percent") errors.not_supported(path + ".type", type, {"Percent", "Pods"});
  for (const char* member : {"value", "periodSeconds"}) {
    const std::int64_t value = policy.get_int(member);
    if (value <= 0) errors.invalid(path + "." + member, value, "must be greater than zero");
  }
  const std::int64_t period = policy.get_int("periodSeconds");
  if (period > kMostPeriodSeconds)
    errors.invalid(path + ".periodSeconds", period, "must be less than or equal to 1800");
}

void validate_direction(const json::Value& rules, const std::string& path, FieldErrors& errors) {
  const std::int64_t window = rules.get_int("stabilizationWindowSeconds");
  if (window < 0)
    errors.invalid(path + ".stabilizationWindowSeconds", window, "must be greater than or equal to zero");
  if (window > kMostWindowSeconds)
    errors.invalid(path + ".stabilizationWindowSeconds", window, "must be less than or equal to 3600");
  const json::Value* select = rules.find("selectPolicy");
  const std::string policy = select == nullptr ? "Max" : rules.get_string("selectPolicy");
  if (policy != "Max" && policy != "Min" && policy != "Disabled")
    errors.not_supported(path + ".selectPolicy", policy, {"Disabled", "Max", "Min"});
  const json::Array& policies = list_at(rules, "policies");
  if (policies.empty()) errors.required(path + ".policies", "must specify at least one Policy");
  for (std::size_t i = 0; i < policies.size(); ++i)
    validate_policy(policies[i], indexed(path + ".policies", i), errors);
  if (const auto tolerance = quantity_at(rules, "tolerance"))
    validate_not_negative(*tolerance, path + ".tolerance", errors);
}

// --- whole object ----------------------------------------------------------------------------------

void validate_replicas(const json::Value& spec, FieldErrors& errors) {
  const std::int64_t least = spec.get_int("minReplicas", 1);
  const std::int64_t most = spec.get_int("maxReplicas");
  if (least < 1) errors.invalid("spec.minReplicas", least, "must be greater than or equal to 1");
  if (most == 0)
    errors.required("spec.maxReplicas", "must be set and greater than 0");
  else if (most < 0)
    errors.invalid("spec.maxReplicas", most, "must be greater than or equal to 1");
  if (most < least)
    errors.invalid("spec.maxReplicas", most, "must be greater than or equal to `minReplicas`");
}

// A reference that the stored object already has stays valid.
References target_references(const json::Value* old, const json::Value& spec) {
  const json::Value* before = old == nullptr ? nullptr : object_at(spec_of(*old), "scaleTargetRef");
  const json::Value* now = object_at(spec, "scaleTargetRef");
  References allowed;
  if (now == nullptr) return allowed;
  allowed.any_version = before != nullptr &&
                        before->get_string("apiVersion") == now->get_string("apiVersion") &&
                        before->get_string("kind") == now->get_string("kind");
  allowed.core_group = now->get_string("kind") == "ReplicationController";
  return allowed;
}

}  // namespace

void validate_scaler(const json::Value* old, const json::Value& scaler, FieldErrors& errors) {
  const json::Value& spec = spec_of(scaler);
  validate_replicas(spec, errors);
  validate_reference(part_of(spec, "scaleTargetRef"), target_references(old, spec), "spec.scaleTargetRef",
                     errors);
  std::size_t index = 0;
  for (const json::Value& metric : list_at(spec, "metrics"))
    validate_metric(metric, {.core_group = true}, indexed("spec.metrics", index++), errors);
  const json::Value* behavior = object_at(spec, "behavior");
  if (behavior == nullptr) return;
  for (const char* direction : {"scaleUp", "scaleDown"}) {
    if (const json::Value* rules = object_at(*behavior, direction))
      validate_direction(*rules, std::string("spec.behavior.") + direction, errors);
  }
}

void validate_scaler_status(const Context&, const json::Value&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  if (const json::Value* status = object_at(object, "status"))
    validate_counts(*status, {"currentReplicas", "desiredReplicas"}, {}, errors);
}

}  // namespace coxswain::registry
