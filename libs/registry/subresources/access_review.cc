#include "libs/registry/subresources/access_review.h"

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/write/body.h"

namespace coxswain::registry {
namespace {

UserInfo user_of(const json::Value& review) {
  UserInfo user;
  user.name = review.get_string_path({"spec", "user"});
  user.groups = json::strings_in(json::list_at_path(review, {"spec", "groups"}));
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
  api::ApiResult<json::Value> review =
      read_subresource_body(*call, std::string("io.k8s.api.authorization.v1.") + kind);
  if (!review.ok()) return respond_status(call, review.error());
  const UserInfo other = user == nullptr ? user_of(*review) : *user;
  Causes causes;
  validate(*call, *review, other, causes);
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
  const bool allowed = may(call->core, other,
                           {.verb = verb,
                            .path = path,
                            .group = group,
                            .resource = resource,
                            .subresource = subresource,
                            .ns = ns,
                            .name = name});
  review->set("kind", kind);
  review->set("apiVersion", "authorization.k8s.io/v1");
  review->set("status", json::Value::object({{"allowed", allowed}}));
  respond_json(call, 201, *review);
}

}  // namespace coxswain::registry
