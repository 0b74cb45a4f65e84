#include "libs/registry/subresources/access_review.h"

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"
#include "libs/registry/validation/validation.h"
#include "libs/registry/write/body.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostAccessReviewBytes = 256 * 1024;

api::ApiResult<UserInfo> user_of(const json::Value& review) {
  UserInfo user;
  user.name = review.get_string_path({"spec", "user"});
  user.groups = json::strings_in(json::list_at_path(review, {"spec", "groups"}));
  UserDetails details{.uid = review.get_string_path({"spec", "uid"})};
  if (const json::Value* extra = review.find_path({"spec", "extra"});
      extra != nullptr && extra->is_object()) {
    std::size_t bytes = 0;  // each value gets a copy of its key
    for (const auto& [key, values] : extra->as_object()) {
      for (std::string& value : json::strings_in(json::list_at(*extra, key))) {
        if ((bytes += key.size() + sizeof(value)) > kMostAccessReviewBytes)
          return api::request_too_large("spec.extra has too many values");
        details.extra.emplace_back(key, std::move(value));
      }
    }
  }
  user.details = std::make_shared<UserDetails>(std::move(details));
  return user;
}

// Unknown operators are accepted, because the client may be newer than this server.
void validate_selector(const json::Value& about, const std::string& name, FieldErrors& errors) {
  const json::Value* selector = json::object_at(about, name);
  if (selector == nullptr) return;
  const std::string path = "spec.resourceAttributes." + name, raw = selector->get_string("rawSelector");
  const json::Array& requirements = json::list_at(*selector, "requirements");
  if (!raw.empty() && !requirements.empty())
    errors.invalid(path + ".rawSelector", raw, "may not specified at the same time as requirements");
  if (raw.empty() && requirements.empty())
    errors.required(path + ".requirements",
                    "when " + path + " is specified, requirements or rawSelector is required");
  for (std::size_t i = 0; i < requirements.size(); ++i) {
    const std::string at = indexed(path + ".requirements", i);
    if (name == "fieldSelector" && requirements[i].get_string("key").empty())
      errors.required(at + ".key", "must be specified");
    validate_operator(requirements[i], at, errors);
    if (name == "labelSelector") validate_label_operands(requirements[i], at, errors);
  }
}

// Returns a selector as a query would have it. Only equalities can widen a permission, so other requirements
// are left out, and so are those whose text would change their meaning.
std::string selector_text(const json::Value& review, const char* name) {
  const json::Value* selector = review.find_path({"spec", "resourceAttributes", name});
  if (selector == nullptr || !selector->is_object()) return {};
  std::string text = selector->get_string("rawSelector");
  for (const json::Value& requirement : json::list_at(*selector, "requirements")) {
    const std::vector<std::string> values = json::strings_in(json::list_at(requirement, "values"));
    if (requirement.get_string("operator") != "In" || values.size() != 1) continue;
    const std::string key = requirement.get_string("key");
    if ((key + values[0]).find_first_of(",=!\\ ") != std::string::npos) continue;
    text.append(text.empty() ? "" : ",").append(key).append("=").append(values[0]);
  }
  return text;
}

void validate(const Call& call, const json::Value& review, const UserInfo& user, Causes& causes) {
  FieldErrors errors(causes);
  const json::Value* about = review.find_path({"spec", "resourceAttributes"});
  const json::Value* about_path = review.find_path({"spec", "nonResourceAttributes"});
  if (about != nullptr && about_path != nullptr)
    errors.invalid("spec.nonResourceAttributes", *about_path,
                   "cannot be specified in combination with resourceAttributes");
  if (about == nullptr && about_path == nullptr)
    errors.invalid("spec.resourceAttributes", json::Value(),
                   "exactly one of nonResourceAttributes or resourceAttributes must be specified");
  if (about != nullptr) {
    validate_selector(*about, "fieldSelector", errors);
    validate_selector(*about, "labelSelector", errors);
  }
  if (user.name.empty() && user.groups.empty())
    errors.invalid("spec.user", user.name, "at least one of user or group must be specified");
  if (!call.info.ns.empty() && (about == nullptr || about->get_string("namespace") != call.info.ns))
    errors.invalid("spec.resourceAttributes.namespace",
                   about == nullptr ? std::string() : about->get_string("namespace"),
                   "must match metadata.namespace");
}

}  // namespace

void answer_access_review(const CallPtr& call, const char* kind, const UserInfo* user) {
  // Limits the size of the body, which stays in memory while the request waits for the authorization webhook.
  if (call->reviews != nullptr && call->request().body.size() > kMostAccessReviewBytes)
    return respond_status(call, api::request_too_large("the review is too large"));
  api::ApiResult<json::Value> review =
      read_subresource_body(*call, std::string("io.k8s.api.authorization.v1.") + kind);
  if (!review.ok()) return respond_status(call, review.error());
  const api::ApiResult<UserInfo> other = user == nullptr ? user_of(*review) : *user;
  if (!other.ok()) return respond_status(call, other.error());
  Causes causes;
  validate(*call, *review, *other, causes);
  if (!causes.empty())
    return respond_status(call, api::invalid({"authorization.k8s.io", kind}, "", std::move(causes)));
  const auto text = [&](const char* part, const char* member) {
    return review->get_string_path({"spec", part, member});
  };
  constexpr const char* kObject = "resourceAttributes";
  constexpr const char* kPath = "nonResourceAttributes";
  const std::string verb = text(kObject, "verb") + text(kPath, "verb"), path = text(kPath, "path"),
                    group = text(kObject, "group"), resource = text(kObject, "resource"),
                    subresource = text(kObject, "subresource"), ns = text(kObject, "namespace"),
                    name = text(kObject, "name"), fields = selector_text(*review, "fieldSelector"),
                    labels = selector_text(*review, "labelSelector");
  const AccessDecision decision = decide_access(*call, *other,
                                                {.verb = verb,
                                                 .path = path,
                                                 .group = group,
                                                 .resource = resource,
                                                 .subresource = subresource,
                                                 .ns = ns,
                                                 .name = name},
                                                {fields, labels});
  if (has_open_review(*call)) return send_open_review(call, [call] { call->handler(call); });
  review->set("kind", kind);
  review->set("apiVersion", "authorization.k8s.io/v1");
  json::Value status = json::Value::object({{"allowed", decision.allowed}});
  // This lets kubelets tell a revoked permission from an earlier release, which has no binding for this user.
  if (!decision.allowed && other->name == pki::kKubeletClientUser) status.set("denied", true);
  if (!decision.reason.empty()) status.set("reason", decision.reason);
  review->set("status", std::move(status));
  respond_json(call, 201, *review);
}

}  // namespace coxswain::registry
