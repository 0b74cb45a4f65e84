#include "libs/registry/request/authorization.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/authorization/node_relations.h"
#include "libs/registry/console/serve.h"
#include "libs/registry/insight/serve.h"
#include "libs/registry/read/list_options.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"
#include "libs/registry/store_admin/store_admin.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/transaction/premises.h"
#include "libs/registry/transaction/serve.h"

namespace coxswain::registry {
namespace {

// The authorization webhook may run in a pod. These daemons must be able to replace that pod while it is
// down, and the api-server must be able to fetch its log.
bool is_needed_for_pods(const UserInfo& user) {
  return node_of(user) || user.name == pki::kControllerManagerUser || user.name == "system:kube-scheduler" ||
         user.name == "system:kube-proxy" || user.name == pki::kKubeletClientUser;
}

// The garbage collector needs a rule for all resources. In RBAC, such a rule also matches all subresources,
// such as proxies, logs and ephemeral containers.
bool is_beyond_controllers(const UserInfo& user, const Access& access) {
  constexpr std::string_view kUsed[] = {"status", "scale", "finalize", "token", "approval"};
  return !access.subresource.empty() && user.name == pki::kControllerManagerUser &&
         std::ranges::count(kUsed, access.subresource) == 0 &&
         access.group != "custom.metrics.k8s.io";  // there, the subresource is the name of a metric
}

// The ingress controller is exposed to the network, so it may read only one type of Secret. RBAC cannot
// express that. Only lists and watches obey the selector.
bool is_secret_beyond_ingress(const UserInfo& user, const Access& access, const Selectors& selectors) {
  return access.resource == "secrets" && user.name == "system:coxswain-ingress" &&
         ((access.verb != "list" && access.verb != "watch") ||
          selected_value(selectors.fields, "type") != "kubernetes.io/tls");
}

// Sets `said` if the webhook is consulted.
Permission permission(const Call& call, const UserInfo& user, const Access& access,
                      const Selectors& selectors, WebhookDecision& said) {
  const Core& core = call.core;
  if (is_administrator(user)) return Permission::kAllowed;
  // Only a role opens the store, because a webhook that was written for Kubernetes may allow all paths.
  if (is_store_admin_path(access.path) && !(core.options.authorize && core.roles.allows(user, access)))
    return Permission::kRefused;
  if (!core.options.authorize) return Permission::kAllowed;
  // These endpoints authorize each object that they read (insight/reader.h) or write. The console's files
  // have no data.
  if ((is_insight_path(access.path) || access.path == kTransactionPath || is_console_path(access.path)) &&
      std::ranges::count(user.groups, "system:authenticated") != 0)
    return Permission::kAllowed;
  if (is_beyond_controllers(user, access) || is_secret_beyond_ingress(user, access, selectors))
    return Permission::kRefused;
  const std::optional<std::string_view> node = node_of(user);
  const Permission as_node = node ? node_may(*node, access, selectors) : Permission::kRefused;
  if (as_node == Permission::kAllowed) return as_node;
  const bool has_role = core.roles.allows(user, access);
  const AuthorizationWebhook* webhook = core.options.authorization_webhook.get();
  if (has_role && (webhook == nullptr || !webhook->settings.is_before_roles || is_needed_for_pods(user)))
    return Permission::kAllowed;
  // Kubelets must be able to start pods while the webhook is down.
  if (webhook == nullptr || as_node == Permission::kIfRelated || (user.name.empty() && user.groups.empty()))
    return as_node;
  using enum WebhookDecision::Verdict;
  said = decision_of_webhook(call, user, access);
  return said.verdict == kAllow || (said.verdict == kNoOpinion && has_role) ? Permission::kAllowed
                                                                            : Permission::kRefused;
}

bool is_permitted(const Call& call, const UserInfo& user, const Access& access, const Selectors& selectors,
                  WebhookDecision& said) {
  const Permission found = permission(call, user, access, selectors, said);
  if (found != Permission::kIfRelated) return found == Permission::kAllowed;
  return call.core.node_relations->find(*call.catalogue, *node_of(user), access);
}

// The past revision that a list reads or that a watch continues from, or 0 for the current state.
store::Revision past_revision_of(const RequestInfo& info, const http::Request& request) {
  const bool is_watch = info.verb == "watch";
  if (!is_watch && info.verb != "list") return 0;
  const api::ApiResult<ListOptions> options = parse_list_options(request, is_watch);
  if (!options.ok()) return 0;
  if (is_watch) return query_bool(request, "sendInitialEvents") ? 0 : options->revision;
  if (options->continued) return options->continue_revision;
  return options->exact ? options->revision : 0;
}

void go_on_as_related(const CallPtr& call, void (*go_on)(const CallPtr&)) {
  if (call->audit != nullptr) call->audit->mark_allowed();
  go_on(call);
}

// After the answer 410, a client lists the current state.
void refuse_history(const CallPtr& call, store::Revision past, store::Revision since) {
  if (call->audit != nullptr) call->audit->mark_allowed();
  respond_status(call, api::expired("too old resource version: " + std::to_string(past) + " (" +
                                    std::to_string(since) + ")"));
}

}  // namespace

// A rule may allow a list or watch of one object by its name. Other requests ignore the selector,
// such as the creation of an object with another name.
std::string selected_name(const RequestInfo& info, const http::Request& head) {
  const bool reads_many = info.verb == "list" || info.verb == "watch";
  return info.name.empty() && reads_many ? selected_value(head.query_value("fieldSelector"), "metadata.name")
                                         : info.name;
}

Access access_to(const RequestInfo& info, std::string_view name) {
  return {.verb = info.verb,
          .group = info.group,
          .resource = info.resource,
          .subresource = info.subresource,
          .ns = info.group.empty() && info.resource == "namespaces" ? info.name : info.ns,
          .name = name};
}

// A WebSocket begins with a GET, but read-only roles must not allow commands in containers.
// `nodes/proxy` can run such commands, too.
bool reaches_into_pod(const RequestInfo& info, const http::Request& head) {
  if (info.group.empty() && info.resource == "nodes" && info.subresource == "proxy")
    return !http::find_header(head.headers, "Upgrade").empty();
  if (!info.group.empty() || info.subresource.empty()) return false;
  const Subresource* subresource = find_subresource(info.resource, info.subresource);
  return subresource != nullptr && subresource->leaves_http;
}

bool is_administrator(const UserInfo& user) { return std::ranges::contains(user.groups, "system:masters"); }

void warn_if_daemon(const Call& call, const http::Request& head, const std::string& refusal) {
  static LogThrottle throttle(10'000);
  if (!head.peer.common_name.starts_with("system:") || call.impersonator != nullptr || !throttle.due())
    return;
  log_warning("a component of the cluster lacks a permission",
              {{"agent", std::string(http::find_header(head.headers, "User-Agent").substr(0, 64))},
               {"error", refusal.substr(0, 512)}});
}

// The authorization webhook is not asked, because the controllers must work while it is down.
bool is_limited_to_controllers(const Call& call, const Access& wider) {
  return call.user.name == pki::kControllerManagerUser && call.core.options.authorize &&
         !is_administrator(call.user) && !call.core.roles.allows(call.user, wider);
}

bool may(const Call& call, const UserInfo& user, const Access& access) {
  if (Premises* premises = call.premises()) premises->add_permission(user, access);
  WebhookDecision said;
  return is_permitted(call, user, access, {}, said);
}

AccessDecision decide_access(const Call& call, const UserInfo& user, const Access& access,
                             const Selectors& selectors) {
  if (Premises* premises = call.premises()) premises->add_permission(user, access);
  WebhookDecision said;
  const bool allowed = is_permitted(call, user, access, selectors, said);
  return with_reason(call, user, access, {allowed, said.reason});
}

AccessDecision with_reason(const Call& call, const UserInfo& user, const Access& access,
                           AccessDecision decision) {
  if (decision.allowed && decision.reason.empty() && !is_administrator(user))
    decision.reason = call.core.roles.reason_for(user, access);
  return decision;
}

api::ApiResult<void> authorize(Call& call, const http::Request& head, std::string& reason) {
  const UserInfo& user = call.user;
  if (is_open_to_all(call.core, head)) return {};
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
  if (!call.core.options.authorize && !is_store_admin_path(head.path)) return {};
  if (!call.core.bootstrapped) return api::service_unavailable("the server is starting", 1);
  const RequestInfo& info = call.info;
  const Selectors selectors{head.query_value("fieldSelector"), head.query_value("labelSelector")};
  const std::string name = selected_name(info, head);
  const std::string verb = to_lower(head.method);
  Access access = info.is_resource ? access_to(info, name) : Access{.verb = verb, .path = head.path};
  WebhookDecision said;
  Permission found = permission(call, user, access, selectors, said);
  if (found == Permission::kAllowed && info.is_resource && reaches_into_pod(info, head)) {
    access.verb = "create";
    found = permission(call, user, access, selectors, said);
  }
  call.needs_relation = found == Permission::kIfRelated;
  reason = std::move(said.reason);
  if (found != Permission::kRefused) return {};
  if (said.verdict == WebhookDecision::Verdict::kFailed)
    return api::internal_error("the authorization webhook gave no decision: see the log of the api-server");
  const api::GroupResource about =
      info.is_resource ? api::GroupResource{info.group, info.resource} : api::GroupResource{};
  if (reason.empty() && is_store_admin_path(head.path))
    reason = "administering the store needs a ClusterRole with a nonResourceURL that begins with /store/";
  const std::string refusal = describe_refusal(user.name, access) + (reason.empty() ? "" : ": " + reason);
  warn_if_daemon(call, head, refusal);
  return api::forbidden(about, info.name, refusal);
}

void when_related(const CallPtr& call, void (*go_on)(const CallPtr&)) {
  if (!call->needs_relation) return go_on(call);
  const std::string name = selected_name(call->info, call->request());
  const store::Revision past =
      hides_history_from_nodes(call->info.resource) ? past_revision_of(call->info, call->request()) : 0;
  const store::Revision since =
      call->core.node_relations->related_since(*node_of(call->user), access_to(call->info, name));
  if (since != 0 && (past == 0 || since <= past)) return go_on_as_related(call, go_on);
  const auto search = [call, name, past, go_on] {
    const std::string node(*node_of(call->user));
    const Access access = access_to(call->info, name);
    NodeRelations& relations = *call->core.node_relations;
    if (relations.find(*call->catalogue, node, access)) {
      if (past != 0 && !relations.find_pod(*call->catalogue, node, access, past))
        return refuse_history(call, past, relations.related_since(node, access));
      return call->exchange->post(0, [call, go_on] { go_on_as_related(call, go_on); });
    }
    const std::string reason = "no relationship found between node '" + node + "' and this object";
    if (call->audit != nullptr) call->audit->mark_refused(reason);
    respond_status(call, api::forbidden({call->info.group, call->info.resource}, name,
                                        describe_refusal(call->user.name, access) + ": " + reason));
  };
  if (!call->core.workers.submit(Lane::kOrdinary, call->payer, search))
    respond_status(call, too_many_waiting());
}

}  // namespace coxswain::registry
