// authentication.k8s.io/v1 TokenReview: returns the user of a token. Servers in the cluster use it to
// authenticate their clients.
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/authentication/user_document.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/write/body.h"

namespace coxswain::registry {
namespace {

// Limits the requested audiences, because each one is compared with all audiences of the token.
constexpr std::size_t kMostAudiences = 100;

void handle(const CallPtr& call) {
  api::ApiResult<json::Value> review =
      read_subresource_body(*call, "io.k8s.api.authentication.v1.TokenReview");
  if (!review.ok()) return respond_status(call, review.error());
  const json::Array& asked = json::list_at_path(*review, {"spec", "audiences"});
  if (asked.size() > kMostAudiences) {
    Causes causes;
    FieldErrors(causes).too_many("spec.audiences", asked.size(), kMostAudiences);
    return respond_status(call,
                          api::invalid({"authentication.k8s.io", "TokenReview"}, "", std::move(causes)));
  }
  std::vector<std::string> audiences = json::strings_in(asked);
  if (audiences.empty()) audiences = call->core.account_tokens.issuers();
  const std::string token = review->get_string_path({"spec", "token"});
  if (token.empty())
    return respond_status(call, api::bad_request("token is required for TokenReview in authentication"));
  json::Value status =
      json::Value::object({{"user", json::Value::object()}, {"error", "invalid bearer token"}});
  const api::ApiResult<TokenUser> known = user_of_token(call->core, token, audiences);
  if (!known.ok() && known.error().code != 401) return respond_status(call, known.error());
  if (known.ok()) {
    note_token_age(*call, known->user);
    status = json::Value::object({{"authenticated", true},
                                  {"user", user_document(known->user)},
                                  {"audiences", json::list_of_strings(known->audiences)}});
  }
  review->set("kind", "TokenReview");
  review->set("apiVersion", "authentication.k8s.io/v1");
  review->set("status", std::move(status));
  respond_json(call, 201, *review);
}

}  // namespace

Subresource tokenreviews_review() { return {.resource = "tokenreviews", .verbs = {{"create", handle}}}; }

}  // namespace coxswain::registry
