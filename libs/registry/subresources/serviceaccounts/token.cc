// serviceaccounts/token: issues a token for a ServiceAccount. Kubelets request tokens for their pods, and
// users run `kubectl create token`.
#include <algorithm>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/projection.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/signing_key_wait.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/write/body.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kDefaultSeconds = 3600, kLeastSeconds = 600, kMostSeconds = std::int64_t{1} << 32;
constexpr std::size_t kMostAudiences = 100;

api::ApiResult<store::EntryPtr> find_entry(const Call& call, const std::string& resource,
                                           const std::string& name) {
  const std::string ns = resource == "nodes" ? "" : call.info.ns + "/";
  Result<store::EntryPtr> entry = call.core.store.get("/registry/core/" + resource + "/" + ns + name);
  if (!entry.ok()) return status_of_read_error(entry.error(), {"", resource}, name);
  return *std::move(entry);
}

// Returns only the fields that a token depends on. A user decides how large a pod is and how many tokens it
// needs, but its node pays for the requests.
api::ApiResult<json::Value> find_object(const Call& call, const std::string& resource,
                                        const std::string& name) {
  COX_ASSIGN_OR_RETURN(const store::EntryPtr entry, find_entry(call, resource, name));
  static const json::Projection kFields = [] {
    json::Projection fields;
    for (const char* path : {"metadata.uid", "spec.nodeName", "spec.serviceAccountName",
                             "spec.volumes.projected.sources.serviceAccountToken"})
      fields.add(path);
    return fields;
  }();
  std::string text;
  kFields.copy(entry->value, text);
  return decode_stored(text);
}

// With a token for another audience, a node could log in at services outside of the cluster as the pod.
// Returns why the node gets no such token, or "" if it is allowed.
std::string refuse_audiences(const Call& call, const json::Value& request, const json::Value& pod) {
  const std::vector<std::string> asked = json::strings_in(json::list_at_path(request, {"spec", "audiences"}));
  if (asked.size() > 1) return "node may only request 0 or 1 audiences";
  const std::string audience = asked.empty() ? "" : asked.front();
  for (const json::Value& volume : json::list_at_path(pod, {"spec", "volumes"})) {
    for (const json::Value& source : json::list_at_path(volume, {"projected", "sources"})) {
      const json::Value* token = json::object_at(source, "serviceAccountToken");
      if (token != nullptr && token->get_string("audience") == audience) return {};
    }
  }
  if (call.core.roles.allows(call.user, {.verb = "request-serviceaccounts-token-audience",
                                         .resource = audience,
                                         .ns = call.info.ns,
                                         .name = call.info.name}))
    return {};
  return "audience " + json::write(audience) + " not found in pod spec volume, " + call.user.name +
         " is not authorized to request tokens for this audience";
}

// This comes before all other checks, so that a node cannot find out which accounts and pods exist elsewhere.
api::ApiResult<void> check_pod_is_on_node(const Call& call, const json::Value& request,
                                          std::string_view node) {
  const auto refuse = [&](const char* why) {
    return api::forbidden({"", "serviceaccounts"}, call.info.name, why);
  };
  const std::string name = request.get_string_path({"spec", "boundObjectRef", "name"});
  if (name.empty() || request.get_string_path({"spec", "boundObjectRef", "kind"}) != "Pod")
    return refuse("node requested token not bound to a pod");
  const api::ApiResult<json::Value> pod = find_object(call, "pods", name);
  if (!pod.ok() && pod.error().code != 404) return pod.error();
  if (pod.ok() && pod->get_string_path({"spec", "nodeName"}) == node &&
      pod->get_string_path({"spec", "serviceAccountName"}) == call.info.name)
    return {};
  return refuse("the node has no such pod with this service account");
}

// The controller-manager needs tokens only to fill token Secrets, which it can neither create nor assign to
// another account. Some accounts of kube-system have more permissions than it has.
api::ApiResult<void> check_secret_names_account(const Call& call, const json::Value& request) {
  if (request.get_string_path({"spec", "boundObjectRef", "kind"}) == "Secret") {
    const std::string name = request.get_string_path({"spec", "boundObjectRef", "name"});
    COX_ASSIGN_OR_RETURN(const store::EntryPtr entry, find_entry(call, "secrets", name));
    COX_ASSIGN_OR_RETURN(const json::Value secret, decode_stored(*entry));
    if (secret.get_string("type") == "kubernetes.io/service-account-token" &&
        secret.get_string_path({"metadata", "annotations", "kubernetes.io/service-account.name"}) ==
            call.info.name)
      return {};
  }
  const std::string why =
      "the controller-manager may request only a token that is bound to a token Secret of this "
      "account: use another user, or a role that allows it to create Secrets";
  warn_if_daemon(call, call.request(), why);
  return api::forbidden({"", "serviceaccounts"}, call.info.name, why);
}

api::ApiResult<void> bind_to_pod(const Call& call, const json::Value& request, const json::Value& pod,
                                 TokenClaims& claims) {
  const std::optional<std::string_view> node = node_of(call.user);
  if (pod.get_string_path({"spec", "serviceAccountName"}) != call.info.name)
    return api::bad_request("cannot bind token for serviceaccount " + json::write(call.info.name) +
                            " to pod running with different serviceaccount name");
  // The pod may have been replaced since check_pod_is_on_node().
  if (node && pod.get_string_path({"spec", "nodeName"}) != *node)
    return api::forbidden({"", "serviceaccounts"}, call.info.name,
                          "node requested token bound to a pod scheduled on a different node");
  if (const std::string why = node ? refuse_audiences(call, request, pod) : ""; !why.empty())
    return api::forbidden({"", "serviceaccounts"}, call.info.name, why);
  claims.node = pod.get_string_path({"spec", "nodeName"});
  if (claims.node.empty()) return {};
  const Result<store::EntryPtr> stored = call.core.store.get("/registry/core/nodes/" + claims.node);
  if (stored.ok()) claims.node_uid = uid_text((*stored)->value);
  return {};
}

// Binds the token to the Pod, Secret or Node that the request names, if any.
api::ApiResult<void> bind(const Call& call, const json::Value& request, TokenClaims& claims) {
  const json::Value* to = request.find_path({"spec", "boundObjectRef"});
  if (to == nullptr) return {};
  const std::string kind = to->get_string("kind"), name = to->get_string("name");
  if ((kind != "Pod" && kind != "Secret" && kind != "Node") || name.empty())
    return api::bad_request("cannot bind token to object of type " + json::write(kind) +
                            ": only to a Pod, Secret or Node that has a name");
  const std::string resource = to_lower(kind) + "s";
  COX_ASSIGN_OR_RETURN(const json::Value object, find_object(call, resource, name));
  const std::string uid = object.get_string_path({"metadata", "uid"});
  if (const std::string given = to->get_string("uid"); !given.empty() && given != uid)
    return api::conflict(
        {"", resource}, name,
        "the UID in the bound object reference (" + given + ") does not match the UID in record");
  if (kind == "Secret") std::tie(claims.secret, claims.secret_uid) = std::tie(name, uid);
  if (kind == "Node") std::tie(claims.node, claims.node_uid) = std::tie(name, uid);
  if (kind != "Pod") return {};
  std::tie(claims.pod, claims.pod_uid) = std::tie(name, uid);
  return bind_to_pod(call, request, object, claims);
}

// As in Kubernetes, the default token of a pod is valid for a year, or until the pod is gone, because many
// programs read it only once.
void set_lifetime(const Core& core, std::int64_t seconds, TokenClaims& claims) {
  const auto is_of_api = [&](const std::string& one) { return core.account_tokens.is_api_audience(one); };
  claims.expires_s = claims.issued_s + seconds;
  if (core.options.extends_pod_tokens && seconds == kDefaultPodTokenSeconds && !claims.pod.empty() &&
      std::ranges::all_of(claims.audiences, is_of_api))
    claims.stale_after_s = std::exchange(claims.expires_s, claims.issued_s + 365 * 24 * 3600);
}

void default_lifetime(json::Value& request) {
  if (json::Value& seconds = request["spec"]["expirationSeconds"]; !seconds.is_integer())
    seconds = kDefaultSeconds;
}

// The metadata of the request is optional, but it must not name another account.
api::ApiResult<void> check_account(const Call& call, const json::Value& request,
                                   const std::string& account_uid) {
  if (const std::string ns = request.get_string_path({"metadata", "namespace"});
      !ns.empty() && ns != call.info.ns)
    return api::bad_request(
        "the namespace of the provided object does not match the namespace sent on the request");
  Causes causes;
  if (const std::string name = request.get_string_path({"metadata", "name"});
      !name.empty() && name != call.info.name)
    FieldErrors(causes).invalid("metadata.name", name, "must match the service account name if specified");
  if (!causes.empty())
    return api::invalid({"authentication.k8s.io", "TokenRequest"}, call.info.name, std::move(causes));
  const std::string uid = request.get_string_path({"metadata", "uid"});
  if (uid.empty() || uid == account_uid) return {};
  return api::conflict({"authentication.k8s.io", "TokenRequest"}, call.info.name,
                       "the UID in the token request (" + uid +
                           ") does not match the UID of the service account (" + account_uid + ")");
}

api::ApiResult<json::Value> make(const Call& call) {
  COX_ASSIGN_OR_RETURN(json::Value request,
                       read_subresource_body(call, "io.k8s.api.authentication.v1.TokenRequest"));
  if (const auto node = node_of(call.user)) COX_RETURN_IF_ERROR(check_pod_is_on_node(call, request, *node));
  if (is_limited_to_controllers(call, {.verb = "create", .resource = "secrets", .ns = call.info.ns}))
    COX_RETURN_IF_ERROR(check_secret_names_account(call, request));
  COX_ASSIGN_OR_RETURN(const json::Value account, find_object(call, "serviceaccounts", call.info.name));
  TokenClaims claims;
  claims.id = make_uuid(call.core.random);
  claims.ns = call.info.ns;
  claims.account = call.info.name;
  claims.account_uid = account.get_string_path({"metadata", "uid"});
  COX_RETURN_IF_ERROR(check_account(call, request, claims.account_uid));
  claims.audiences = json::strings_in(json::list_at_path(request, {"spec", "audiences"}));
  if (claims.audiences.empty()) claims.audiences = call.core.account_tokens.issuers();
  default_lifetime(request);
  const std::int64_t seconds = request["spec"].get_int("expirationSeconds");
  Causes causes;
  FieldErrors errors(causes);
  if (seconds < kLeastSeconds)
    errors.invalid("spec.expirationSeconds", seconds, "may not specify a duration less than 10 minutes");
  if (seconds > kMostSeconds)
    errors.invalid("spec.expirationSeconds", seconds, "may not specify a duration larger than 2^32 seconds");
  if (claims.audiences.size() > kMostAudiences)
    errors.invalid("spec.audiences", static_cast<std::int64_t>(claims.audiences.size()),
                   "may not have more than 100 items");
  if (!causes.empty()) return api::invalid({"authentication.k8s.io", "TokenRequest"}, "", std::move(causes));
  COX_RETURN_IF_ERROR(bind(call, request, claims));
  claims.issued_s = call.now_unix_ms / 1000;
  set_lifetime(call.core, seconds, claims);
  if (call.audit != nullptr)
    call.audit->annotate("authentication.kubernetes.io/issued-credential-id", "JTI=" + claims.id);
  const Result<std::string> token = call.core.account_tokens.issue(claims);
  if (!token.ok() && token.error().code == ErrorCode::kUnavailable)
    return api::service_unavailable(token.error().message, 1);
  if (!token.ok()) return api::internal_error(token.error().message);
  request.set("kind", "TokenRequest");
  request.set("apiVersion", "authentication.k8s.io/v1");
  request.set("metadata", json::Value::object({{"name", call.info.name},
                                               {"namespace", call.info.ns},
                                               {"uid", claims.account_uid},
                                               {"creationTimestamp", format_rfc3339(call.now_unix_ms)}}));
  json::Value& spec = request["spec"];
  spec.set("audiences", json::list_of_strings(claims.audiences));
  request.set("status", json::Value::object(
                            {{"token", *token},
                             {"expirationTimestamp", format_rfc3339((claims.issued_s + seconds) * 1000)}}));
  return request;
}

void answer_with_token(const CallPtr& call) {
  const api::ApiResult<json::Value> made = make(*call);
  if (!made.ok()) return respond_status(call, made.error());
  respond_json(call, 201, *made);
}

// A signature takes a millisecond. So users take turns on the workers, and never in the lane of leases.
void queue_for_signing(const CallPtr& call) {
  continue_on_worker(call, Lane::kOrdinary, [call] { answer_with_token(call); });
}

void handle(const CallPtr& call) { after_signing_key(call, queue_for_signing); }

}  // namespace

Subresource serviceaccounts_token() {
  return {.resource = "serviceaccounts",
          .name = "token",
          .verbs = {{"create", handle}},
          .body = {"authentication.k8s.io", "v1", "TokenRequest"},
          .default_body = default_lifetime};
}

}  // namespace coxswain::registry
