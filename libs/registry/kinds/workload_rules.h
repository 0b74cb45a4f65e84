// Rules that the kinds with a pod template and a selector have in common.
#pragma once

#include "libs/api/rules/selector.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {

// Sets the defaults of spec.template, and creates it if it is missing.
void default_pods(json::Value& object);
// Sets the defaults of spec.template and spec.replicas.
void default_workload(json::Value& object);

// The names that Kubernetes uses for a kind in its messages about a selector and about a template.
struct WorkloadNames {
  const char* of_selector;    // "deployment"
  const char* of_template;    // "ReplicaSet"
  bool says_required = true;  // a missing selector is reported as "Required"
};
// Validates spec.selector and spec.template, and that the selector matches the template's labels.
void validate_template(const json::Value& spec, const WorkloadNames& names, FieldErrors& errors,
                       const ControllerFields& added = {});
// A pod template at spec.template. Its pods run until they are deleted.
void validate_lasting_pods(const json::Value& pod, const char* kind, FieldErrors& errors,
                           const ControllerFields& added = {});
void validate_match(const api::LabelSelector& selector, const json::Value& pod, FieldErrors& errors);

using Members = std::initializer_list<const char*>;
// Validates the pod counts of a status: none may be negative, and `parts` may not exceed status.replicas.
void validate_counts(const json::Value& status, Members counts, Members parts, FieldErrors& errors);
void validate_collisions(const json::Value& old, const json::Value& status, FieldErrors& errors);
void validate_workload_status(const Context&, const json::Value& old, const json::Value& object, Causes& out);

// Warns if the object's name is not a valid host name, because its pods are named after it.
void warn_of_name(const Context& context, const json::Value& object);

void warn_of_template(const Context& context, const json::Value* old, const json::Value& object);

template <CheckObject kCheck>
void validate_new_workload(const Context& context, const json::Value& object, Causes& out) {
  warn_of_name(context, object);
  warn_of_template(context, nullptr, object);
  validate<kCheck>(context, object, out);
}

template <CheckObject kCheck>
void validate_workload_update(const Context& context, const json::Value& old, const json::Value& object,
                              Causes& out) {
  warn_of_template(context, &old, object);
  validate<kCheck>(context, object, out);
  FieldErrors(out).immutable("spec.selector", old.find_path({"spec", "selector"}),
                             object.find_path({"spec", "selector"}));
}

// The columns CONTAINERS, IMAGES and SELECTOR.
json::Value workload_cell(const json::Value& object, std::string_view column);

}  // namespace coxswain::registry
