// Which policies run for a request, with which bindings and parameters.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/admission/plugin.h"
#include "libs/registry/admission/request.h"
#include "libs/registry/policies/compiled_policy.h"

namespace coxswain::registry {

// Valid until the plugin returns.
struct Invocation {
  const json::Value* policy = nullptr;
  const json::Value* binding = nullptr;  // null: `failure` concerns the policy itself
  std::string failure;                   // why the policy cannot run; the members below may be unset then
  std::shared_ptr<const CompiledPolicy> compiled;
  const CatalogueEntry* version = nullptr;  // the version in which the policy sees the objects
  const json::Value* params = nullptr;
  std::shared_ptr<const json::Value> converted_params;  // owns `params` when they are stored in another form

  const json::Value& spec() const { return *policy->find("spec"); }
  bool ignores_failures() const { return spec().get_string("failurePolicy") == "Ignore"; }
  std::string policy_name() const { return policy->get_string_path({"metadata", "name"}); }
  // "'limits' with binding 'shop'"
  std::string names() const;
};

// The result is sorted by the names of policy, binding and parameters. `policies` and `bindings` are plural
// resource names.
std::vector<Invocation> find_invocations(AdmissionView& view, const AdmissionRequest& request,
                                         std::string_view policies, std::string_view bindings);

// Returns the kind that a policy's paramKind names, or null if it is not served.
const CatalogueEntry* find_param_kind(const Catalogue& catalogue, const json::Value& param_kind);

// 403 for the object of the request.
api::Status forbidden_request(const AdmissionRequest& request, const std::string& why);

}  // namespace coxswain::registry
