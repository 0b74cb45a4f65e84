// authorization.k8s.io/v1 SelfSubjectRulesReview: what may I do in this namespace?
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/body.h"

namespace coxswain::registry {
namespace {

void handle(const CallPtr& call) {
  api::ApiResult<json::Value> review =
      read_subresource_body(*call, "io.k8s.api.authorization.v1.SelfSubjectRulesReview");
  if (!review.ok()) return respond_status(call, review.error());
  const std::string ns = review->get_string_path({"spec", "namespace"});
  if (ns.empty()) return respond_status(call, api::bad_request("no namespace on request"));
  json::Value rules = json::Value::array(), path_rules = json::Value::array();
  for (const PolicyRule& rule : call->core.roles.rules_of(call->user, ns))
    (rule.paths.empty() ? rules : path_rules).push_back(to_json(rule));
  review->set("kind", "SelfSubjectRulesReview");
  review->set("apiVersion", "authorization.k8s.io/v1");
  review->set(
      "status",
      // The permissions from the node authorizer and from a webhook cannot be listed.
      json::Value::object({{"resourceRules", std::move(rules)},
                           {"nonResourceRules", std::move(path_rules)},
                           {"incomplete", node_of(call->user).has_value() || call->reviews != nullptr}}));
  respond_json(call, 201, *review);
}

}  // namespace

Subresource selfsubjectrulesreviews_review() {
  return {.resource = "selfsubjectrulesreviews", .verbs = {{"create", handle}}, .needs_no_data = true};
}

}  // namespace coxswain::registry
