#include "libs/registry/request/route.h"

#include <algorithm>
#include <span>

#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/aggregation/extension_server.h"
#include "libs/registry/console/serve.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/insight/serve.h"
#include "libs/registry/read/nonresource.h"
#include "libs/registry/read/verbs.h"
#include "libs/registry/request/definition.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/transaction/serve.h"
#include "libs/registry/usage/metrics_api.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

bool contains(std::span<const std::string_view> list, std::string_view item) {
  return std::ranges::contains(list, item);
}

// Finds the kind of the request. Returns 404 if it is not served.
api::ApiResult<void> find_target(Call& call) {
  const RequestInfo& info = call.info;
  const CatalogueEntry* entry = call.catalogue->find(info.group, info.version, info.resource);
  if (entry == nullptr) return api::page_not_found();
  call.set_kind(*entry);
  if (!call.resource->served && !(call.from_inside && custom_kind(*call.resource) != nullptr))
    return api::not_built(call.group_resource().qualified());
  if (!info.subresource.empty() && !contains(call.resource->subresources, info.subresource))
    return api::page_not_found();
  if (!call.resource->namespaced && !info.ns.empty()) return api::page_not_found();
  const bool one_object = !info.name.empty() || info.verb == "create" || info.verb == "deletecollection";
  if (call.resource->namespaced && info.ns.empty() && one_object) {
    // The path of a namespaced object must name its namespace.
    return info.name.empty() && !call.resource->custom
               ? api::method_not_allowed(call.group_resource(), info.verb)
               : api::page_not_found();
  }
  return {};
}

// An APIService takes precedence over the CustomResourceDefinitions of its version. The server's own requests
// still reach their objects, so that such a definition can be deleted.
bool is_served_by_extension(const Call& call) {
  if (call.from_inside || call.info.group.empty()) return false;
  const std::shared_ptr<const ExtensionApis::Snapshot> extensions = call.core.extensions->get();
  return extensions != nullptr && extensions->find(call.info.group, call.info.version) != nullptr;
}

// The standard verbs and their handlers.
constexpr Subresource::Verb kVerbs[] = {
    {"get", handle_get},       {"list", handle_list},
    {"watch", handle_watch},   {"create", handle_create},
    {"update", handle_update}, {"patch", handle_patch},
    {"delete", handle_delete}, {"deletecollection", handle_delete_collection},
};

Call::Handler find_object_handler(const Call& call) {
  const RequestInfo& info = call.info;
  // Collection verbs must not have a name: their handlers would ignore it, although the request was
  // authorized only for that name.
  const bool is_for_collection =
      info.verb == "create" || info.verb == "list" || info.verb == "deletecollection";
  if (is_for_collection && !info.name.empty()) return nullptr;
  if ((info.verb == "update" || info.verb == "patch") && info.name.empty()) return nullptr;
  if (!contains(call.resource->verbs, info.verb)) return nullptr;
  for (const Subresource::Verb& known : kVerbs) {
    if (known.name == info.verb) return known.handler;
  }
  return nullptr;
}

}  // namespace

api::ApiResult<void> find_route(Call& call, const http::Request& head) {
  if (!call.info.is_resource) {
    if (is_insight_path(head.path))
      call.handler = handle_insight;
    else if (head.path == kTransactionPath)
      call.handler = handle_transaction;
    else if (is_console_path(head.path))
      call.handler = handle_console;
    else if (!route_to_extension(call, head))
      call.handler = handle_nonresource;
    return {};
  }
  if (!call.from_inside && !call.core.bootstrapped)
    return api::service_unavailable("the server is starting", 1);
  if (call.info.group == kMetricsGroup || is_served_by_extension(call)) {
    if (route_to_extension(call, head)) return {};
    return api::page_not_found();
  }
  if (const api::ApiResult<void> found = find_target(call); !found.ok()) {
    if (call.resource == nullptr && call.from_inside && route_to_extension(call, head)) return {};
    if (found.error().code != 404 || !could_be_custom(call.info)) return found;
    call.handler = handle_unknown_kind;  // the request is routed again if the store has a newer definition
    return {};
  }
  // A custom kind may have the plural of a built-in one, but has only the subresources that any kind can
  // have.
  const CustomKind* kind = custom_kind(*call.resource);
  call.subresource = find_subresource(kind == nullptr ? call.info.resource : "", call.info.subresource);
  call.handler = call.subresource != nullptr ? find_handler(*call.subresource, call.info.verb)
                                             : find_object_handler(call);
  if (call.handler == nullptr) return api::method_not_allowed(call.group_resource(), call.info.verb);
  if (kind != nullptr && !kind->deprecation_warning.empty())
    call.warnings.push_back(kind->deprecation_warning);
  if (call.strategy->deprecation != nullptr) call.warnings.emplace_back(call.strategy->deprecation);
  return {};
}

}  // namespace coxswain::registry
