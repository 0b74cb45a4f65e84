#include "libs/registry/request/authorization.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/read/nonresource.h"
#include "libs/registry/store_admin/store_admin.h"

namespace coxswain::registry {
namespace {

bool may(const Core& core, const UserInfo& user, const Access& access, std::string_view field_selector) {
  if (is_administrator(user) || !core.options.authorize) return true;
  const std::optional<std::string_view> node = node_of(user);
  return (node && node_may(*node, access, field_selector)) || core.roles.allows(user, access);
}

// A WebSocket begins with a GET. Roles that only allow to read must not give commands in containers.
// Kubelets run them, too.
bool reaches_into_pod(const RequestInfo& info, const http::Request& head) {
  if (info.group.empty() && info.resource == "nodes" && info.subresource == "proxy")
    return !http::find_header(head.headers, "Upgrade").empty();
  return info.group.empty() && info.resource == "pods" &&
         (info.subresource == "exec" || info.subresource == "attach" || info.subresource == "portforward");
}

}  // namespace

bool is_administrator(const UserInfo& user) {
  return std::find(user.groups.begin(), user.groups.end(), "system:masters") != user.groups.end();
}

bool may(const Core& core, const UserInfo& user, const Access& access) { return may(core, user, access, {}); }

api::ApiResult<void> authorize(Call& call, const http::Request& head) {
  const UserInfo& user = call.user;
  if (is_public_path(head.path)) return {};
  if (user.name == pki::kKubeletClientUser)
    return api::forbidden(
        {}, "",
        "User \"" + user.name + "\" may only send requests to kubelets: use another client certificate");
  if (user.name == pki::kFrontProxyUser)
    return api::forbidden(
        {}, "",
        "User \"" + user.name +
            "\" may only send requests to the servers of APIServices: use another client certificate");
  if (is_administrator(user)) return {};
  if (is_store_admin_path(head.path)) {
    return api::forbidden(
        {"", "store"}, "",
        "User \"" + user.name + "\" may not administer the store: only the group system:masters may");
  }
  if (!call.core.options.authorize) return {};
  if (!call.core.bootstrapped) return api::service_unavailable("the server is starting", 1);
  const RequestInfo& info = call.info;
  const std::string_view field_selector = head.query_value("fieldSelector");
  // A rule may allow a list or watch of one object by its name. Other requests pay no heed to the selector,
  // such as the creation of an object with another name.
  const bool reads_many = info.verb == "list" || info.verb == "watch";
  const std::string selected =
      info.name.empty() && reads_many ? selected_value(field_selector, "metadata.name") : info.name;
  const std::string verb = to_lower(head.method);
  Access access{.verb = verb, .path = head.path};
  if (info.is_resource) {
    access = {.verb = info.verb,
              .group = info.group,
              .resource = info.resource,
              .subresource = info.subresource,
              .ns = info.resource == "namespaces" ? info.name : info.ns,
              .name = selected};
  }
  bool allowed = may(call.core, user, access, field_selector);
  if (allowed && info.is_resource && reaches_into_pod(info, head)) {
    access.verb = "create";
    allowed = may(call.core, user, access, field_selector);
  }
  if (allowed) return {};
  const api::GroupResource about =
      info.is_resource ? api::GroupResource{info.group, info.resource} : api::GroupResource{};
  return api::forbidden(about, info.name, describe_refusal(user.name, access));
}

}  // namespace coxswain::registry
