// authentication.k8s.io/v1 SelfSubjectReview: returns the identity of the requesting user.
#include "libs/registry/authentication/user_document.h"
#include "libs/registry/request/credential_id.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/body.h"

namespace coxswain::registry {
namespace {

void handle(const CallPtr& call) {
  const api::ApiResult<json::Value> body =
      read_subresource_body(*call, "io.k8s.api.authentication.v1.SelfSubjectReview");
  if (!body.ok()) return respond_status(call, body.error());
  respond_json(
      call, 201,
      json::Value::object(
          {{"kind", "SelfSubjectReview"},
           {"apiVersion", "authentication.k8s.io/v1"},
           {"metadata", json::Value::object({{"creationTimestamp", format_rfc3339(call->now_unix_ms)}})},
           {"status", json::Value::object({{"userInfo", user_document(user_with_credential_id(*call))}})}}));
}

}  // namespace

Subresource selfsubjectreviews_review() {
  return {.resource = "selfsubjectreviews", .verbs = {{"create", handle}}, .needs_no_data = true};
}

}  // namespace coxswain::registry
