#include "libs/registry/subresources/access_review.h"

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"
#include "libs/registry/validation/field_errors.h"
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
                    name = text(kObject, "name");
  const AccessDecision decision = decide_access(*call, *other,
                                                {.verb = verb,
                                                 .path = path,
                                                 .group = group,
                                                 .resource = resource,
                                                 .subresource = subresource,
                                                 .ns = ns,
                                                 .name = name});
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
