#include "libs/registry/request/route.h"

#include <algorithm>
#include <span>

#include "libs/registry/read/nonresource.h"
#include "libs/registry/read/verbs.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

bool contains(std::span<const std::string_view> list, std::string_view item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

// Which kind is meant: 404 when it is not served.
api::ApiResult<void> find_target(Call& call) {
  const RequestInfo& info = call.info;
  const CatalogueEntry* entry = call.catalogue->find(info.group, info.version, info.resource);
  if (entry == nullptr) return api::page_not_found();
  call.set_kind(*entry);
  if (!call.resource->served) return api::not_built(call.group_resource().qualified());
  if (!info.subresource.empty() && !contains(call.resource->subresources, info.subresource))
    return api::page_not_found();
  if (!call.resource->namespaced && !info.ns.empty()) return api::page_not_found();
  const bool one_object = !info.name.empty() || info.verb == "create" || info.verb == "deletecollection";
  if (call.resource->namespaced && info.ns.empty() && one_object) {
    // The path of a namespaced object must name its namespace.
    return info.verb == "create" || info.verb == "deletecollection"
               ? api::method_not_allowed(call.group_resource(), info.verb)
               : api::page_not_found();
  }
  return {};
}

// What all objects have.
constexpr Subresource::Verb kVerbs[] = {
    {"get", handle_get},       {"list", handle_list},
    {"watch", handle_watch},   {"create", handle_create},
    {"update", handle_update}, {"patch", handle_patch},
    {"delete", handle_delete}, {"deletecollection", handle_delete_collection},
};

Call::Handler find_object_handler(const Call& call) {
  const RequestInfo& info = call.info;
  if (info.verb == "create" && !info.name.empty()) return nullptr;
  if ((info.verb == "update" || info.verb == "patch") && info.name.empty()) return nullptr;
  if (!contains(call.resource->verbs, info.verb)) return nullptr;
  for (const Subresource::Verb& known : kVerbs) {
    if (known.name == info.verb) return known.handler;
  }
  return nullptr;
}

}  // namespace

api::ApiResult<void> find_route(Call& call, const http::Request&) {
  if (!call.info.is_resource) {
    call.handler = handle_nonresource;
    return {};
  }
  if (!call.from_inside && !call.core.bootstrapped)
    return api::service_unavailable("the server is starting", 1);
  COX_RETURN_IF_ERROR(find_target(call));
  call.subresource = find_subresource(call.info.resource, call.info.subresource);
  call.handler = call.subresource != nullptr ? find_handler(*call.subresource, call.info.verb)
                                             : find_object_handler(call);
  // kubectl lists them before it says that a kind does not exist, and prints the warning above that.
  const bool custom = call.resource->kind == "CustomResourceDefinition";
  if (custom && call.info.verb == "list")
    call.warnings.emplace_back(
        "this release of Coxswain has no custom resources yet, and only the kinds that `kubectl "
        "api-resources` lists");
  if (call.handler != nullptr) return {};
  api::Status refused = api::method_not_allowed(call.group_resource(), call.info.verb);
  if (custom) refused.message += ": custom resources are not built yet in this release of Coxswain";
  return refused;
}

}  // namespace coxswain::registry
