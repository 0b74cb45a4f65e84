// Only the api-servers may write the endpoints of the api-servers.
//
// All pods send their API requests, with their tokens, to the endpoints of the Service `default/kubernetes`.
// Other clients may change the rest of the metadata, for example when the garbage collector removes
// finalizers. They may also delete the objects, which the api-servers then recreate. Changing the spec of the
// Service itself requires cluster-wide permissions.
#include "libs/registry/admission/plugin.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/system/server_endpoints_plan.h"

namespace coxswain::registry {
namespace {

bool same_at(const json::Value& a, const json::Value& b, std::initializer_list<std::string_view> path) {
  const json::Value* left = a.find_path(path);
  const json::Value* right = b.find_path(path);
  return left == nullptr || right == nullptr ? left == right : *left == *right;
}

// Runs before validation: a user who may not write the object need not learn what is wrong with it.
std::string mutate(AdmissionView&, Operation& operation) {
  if (operation.action == Action::kDelete) return {};
  const json::Value& object = operation.object;
  const bool ours =
      (operation.resource == "endpoints" && operation.group.empty() && are_server_endpoints(object)) ||
      (operation.resource == "endpointslices" && operation.group == "discovery.k8s.io" &&
       is_server_slice(object));
  if (!ours || operation.user->name == kApiServerUser) return {};
  const json::Value* old = operation.old;
  const bool same = old != nullptr && same_at(*old, object, {"subsets"}) &&
                    same_at(*old, object, {"addressType"}) && same_at(*old, object, {"endpoints"}) &&
                    same_at(*old, object, {"ports"}) &&
                    same_at(*old, object, {"metadata", "labels", "kubernetes.io/service-name"});
  if (same) return {};
  return "this object lists the addresses of the api-servers (Service \"kubernetes\" in namespace "
         "\"default\"), and only api-servers may change it";
}

// The api-servers restore the Service, but a user who keeps changing it could still cut all pods off from the
// API.
std::string validate(AdmissionView& view, const Operation& operation) {
  if (operation.resource != "services" || !operation.group.empty() || operation.ns != "default" ||
      operation.action == Action::kDelete || operation.old == nullptr ||
      operation.old->get_string_path({"metadata", "name"}) != "kubernetes")
    return {};
  if (same_at(*operation.old, operation.object, {"spec"}) || operation.user->name == kApiServerUser)
    return {};
  for (const char* verb : {"patch", "update"})
    if (view.user_may({.verb = verb, .resource = "services"})) return {};
  return "all pods reach the API through this Service, so only users who may change the Services of all "
         "namespaces may change its spec";
}

}  // namespace

AdmissionPlugin server_endpoints() {
  return {.name = "", .order = 100, .mutate = mutate, .validate = validate};
}

}  // namespace coxswain::registry
