// A policy can show its parameters in its messages. So users may only name parameters that they may read.
#include <string>

#include "libs/registry/admission/plugin.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/policies/invocations.h"

namespace coxswain::registry {
namespace {

bool has_changed(const Operation& operation, std::string_view member) {
  const json::Value* before = operation.old == nullptr ? nullptr : operation.old->find_path({"spec", member});
  const json::Value* after = operation.object.find_path({"spec", member});
  return before == nullptr || after == nullptr ? before != after : !(*before == *after);
}

// A kind that is not served yet could become any resource, so it needs the permission for all resources.
bool may_read(AdmissionView& view, const json::Value* param_kind, Access access) {
  const CatalogueEntry* kind =
      param_kind == nullptr ? nullptr : find_param_kind(view.catalogue(), *param_kind);
  access.group = kind == nullptr ? "*" : kind->resource->group;
  access.resource = kind == nullptr ? "*" : kind->resource->plural;
  if (kind != nullptr && !kind->resource->namespaced) access.ns = "";
  return view.user_may(access);
}

std::string check(AdmissionView& view, const Operation& operation) {
  if (operation.group != kAdmissionGroup || operation.action == Action::kDelete) return {};
  const std::string user = "user " + json::write(operation.user->name);
  if (const json::Value* kind = operation.object.find_path({"spec", "paramKind"})) {
    if (!has_changed(operation, "paramKind") || may_read(view, kind, {.verb = "get"})) return {};
    return user + " must have \"get\" permission on all objects of the referenced paramKind (kind=" +
           kind->get_string("kind") + ", apiVersion=" + kind->get_string("apiVersion") + ")";
  }
  const json::Value* reference = operation.object.find_path({"spec", "paramRef"});
  if (reference == nullptr || (!has_changed(operation, "paramRef") && !has_changed(operation, "policyName")))
    return {};
  const json::Value* policy =
      view.find(kAdmissionGroup,
                operation.resource.starts_with("mutating") ? "mutatingadmissionpolicies"
                                                           : "validatingadmissionpolicies",
                "", operation.object.get_string_path({"spec", "policyName"}));
  const std::string ns = reference->get_string("namespace"), name = reference->get_string("name");
  const std::string verb = name.empty() ? "list" : "get";
  if (may_read(view, policy == nullptr ? nullptr : policy->find_path({"spec", "paramKind"}),
               {.verb = verb, .ns = ns, .name = name}))
    return {};
  return user + " does not have \"" + verb + "\" permission on the object referenced by paramRef" +
         (policy == nullptr ? ", which can be of any kind until the policy exists" : "");
}

}  // namespace

AdmissionPlugin policy_params() { return {.name = "", .order = 131, .validate = check}; }

}  // namespace coxswain::registry
