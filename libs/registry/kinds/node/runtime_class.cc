// RuntimeClasses: names for the container runtimes of the nodes. admission/runtime_class.cc applies them to
// pods.
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {
namespace {

// Limits the number of these entries. Every pod of the class gets a copy of them, and a small request for a
// pod must not produce a large object.
constexpr std::size_t kMostForPods = 100;

void limit(const std::string& path, const json::Value& parent, const char* member, FieldErrors& errors) {
  const json::Value* found = parent.find(member);
  const std::size_t size = found == nullptr     ? 0
                           : found->is_array()  ? found->as_array().size()
                           : found->is_object() ? found->as_object().size()
                                                : 0;
  if (size > kMostForPods) errors.too_many(path + "." + member, size, kMostForPods);
}

void scheduling_rules(const json::Value& scheduling, FieldErrors& errors) {
  limit("scheduling", scheduling, "nodeSelector", errors);
  limit("scheduling", scheduling, "tolerations", errors);
  validate_labels(scheduling.find("nodeSelector"), "scheduling.nodeSelector", errors);
  validate_tolerations(scheduling, "scheduling", errors);
  TextSet seen;
  std::size_t index = 0;
  for (const json::Value& toleration : list_at(scheduling, "tolerations")) {
    const std::string at = indexed("scheduling.tolerations", index++);
    json::Value identity = json::Value::array();
    for (const char* key : {"key", "operator", "value", "effect"})
      identity.push_back(toleration.get_string(key));
    if (!seen.insert(json::write(identity)).second) errors.duplicate(at, toleration);
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  const std::string handler = object.get_string("handler");
  if (handler.empty())
    errors.required("handler");
  else
    errors.invalid_each("handler", handler, api::check_dns1123_label(handler));
  if (const json::Value* overhead = object_at(object, "overhead"))
    limit("overhead", *overhead, "podFixed", errors);
  if (const json::Value* fixed = object.find_path({"overhead", "podFixed"}))
    validate_resources(json::Value::object({{"limits", *fixed}}), "overhead", {}, errors);
  if (const json::Value* scheduling = object_at(object, "scheduling")) scheduling_rules(*scheduling, errors);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  errors.immutable("handler", old.find("handler"), object.find("handler"));
}

void warn(const json::Value*, const json::Value& object, Warnings& out) {
  const json::Value* selector = object.find_path({"scheduling", "nodeSelector"});
  if (selector == nullptr || !selector->is_object()) return;
  for (const json::Member& label : selector->as_object()) {
    if (const std::string why = deprecation_of_label(label.first); !why.empty())
      out.push_back("scheduling.nodeSelector: " + why);
  }
}

}  // namespace

Kind node_runtime_class() {
  return {"node.k8s.io",
          "RuntimeClass",
          {.allow_create_on_update = true,
           .allow_unconditional_update = false,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .warn = warn}};
}

}  // namespace coxswain::registry
