#include "services/kubelet/server/reviews.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/common/pki/identities.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kRememberedMs = 120'000;

// Returns "" if the request has no usable bearer token.
std::string_view token_of(const http::Request& request) {
  constexpr std::string_view kScheme = "Bearer ";
  // With a larger token, the TokenReview would wait in the same api-server queue as this node's writes.
  constexpr std::size_t kMostBytes = 12 * 1024;
  const std::string_view header = http::find_header(request.headers, "Authorization");
  if (!iequals(header.substr(0, kScheme.size()), kScheme) || header.size() > kMostBytes ||
      !json::is_utf8(header))
    return {};
  return trim(header.substr(kScheme.size()));
}

bool is_denial(const Error& error) {
  return error.code == ErrorCode::kUnauthenticated || error.code == ErrorCode::kPermissionDenied;
}

// Returns the user's fields of a SubjectAccessReviewSpec.
Result<json::Value> authenticate(const CreateReview& create, const http::Request& request) {
  if (!request.peer.common_name.empty()) {
    json::Value groups = json::list_of_strings(request.peer.organizations);
    groups.push_back("system:authenticated");
    return json::Value::object({{"user", request.peer.common_name}, {"groups", std::move(groups)}});
  }
  const Error unknown = make_error(ErrorCode::kUnauthenticated, "Unauthorized");
  const std::string_view token = token_of(request);
  if (token.empty()) return unknown;
  COX_ASSIGN_OR_RETURN(const json::Value review,
                       create("TokenReview", json::Value::object({{"token", token}})));
  const json::Value* user = review.find_path({"status", "user"});
  if (user == nullptr || !review.find("status")->get_bool("authenticated")) return unknown;
  // An outside issuer may let its users choose their names.
  if (user->get_string("username") == pki::kKubeletClientUser) return unknown;
  json::Value spec = json::Value::object({{"user", user->get_string("username")}});
  for (const char* field : {"uid", "groups", "extra"})
    if (const json::Value* value = user->find(field)) spec.set(field, *value);
  return spec;
}

std::string credential_of(const http::Request& request) {
  if (request.peer.common_name.empty()) return " " + std::string(token_of(request));
  return json::write(request.peer.common_name) +
         json::write(json::list_of_strings(request.peer.organizations));
}

std::string review_key(const http::Request& request) { return request.path + credential_of(request); }

std::string client_address(const http::Request& request) {
  return request.remote_address.substr(0, request.remote_address.rfind(':'));
}

std::string verb_for(const http::Request& request) {
  // A WebSocket begins with a GET, but a read-only role must not allow commands.
  if (!http::find_header(request.headers, "Upgrade").empty() && subresource_for(request).empty())
    return "create";
  for (const auto& [method, verb] :
       {std::pair{"GET", "get"}, {"PUT", "update"}, {"PATCH", "patch"}, {"DELETE", "delete"}})
    if (request.method == method) return verb;
  return "create";
}

std::string permission_key(const http::Request& request) {
  return verb_for(request) + " " + std::string(subresource_for(request)) + credential_of(request);
}

}  // namespace

bool is_from_api_server(const http::Request& request) {
  return request.peer.common_name == pki::kKubeletClientUser;
}

std::string_view subresource_for(const http::Request& request) {
  if (request.method != "GET") return {};
  for (const auto& [path, subresource] : {std::pair{"/metrics/resource", "metrics"},
                                          {"/stats/summary", "stats"},
                                          {"/pods", "pods"},
                                          {"/healthz", "healthz"}})
    if (request.path == path) return subresource;
  return {};
}

Result<void> review_request(const CreateReview& create, const std::string& node,
                            const http::Request& request) {
  COX_ASSIGN_OR_RETURN(json::Value spec, authenticate(create, request));
  std::vector<std::string> sufficient = {std::string(subresource_for(request))};
  if (sufficient[0].empty()) sufficient[0] = "proxy";
  if (sufficient[0] == "pods" || sufficient[0] == "healthz") sufficient.emplace_back("proxy");
  for (const std::string& subresource : sufficient) {
    spec.set("resourceAttributes", json::Value::object({{"verb", verb_for(request)},
                                                        {"version", "v1"},
                                                        {"resource", "nodes"},
                                                        {"subresource", subresource},
                                                        {"name", node}}));
    COX_ASSIGN_OR_RETURN(const json::Value review, create("SubjectAccessReview", spec));
    const json::Value* status = json::object_at(review, "status");
    if (status == nullptr) continue;
    if (status->get_bool("allowed")) return {};
    // Only an api-server of an earlier release leaves out `denied` for this user, and it has no binding yet.
    if (is_from_api_server(request) && !status->get_bool("denied")) return {};
  }
  return make_error(ErrorCode::kPermissionDenied,
                    "Forbidden (user=" + spec.get_string("user") + ", verb=" + verb_for(request) +
                        ", resource=nodes, subresource(s)=[" + join(sufficient, " ") + "])");
}

ReviewBook::Step ReviewBook::begin(const http::Request& request, std::int64_t now_ms) {
  constexpr int kOfPayer = 4, kOfAddress = 16;
  constexpr std::size_t kPart = 32;
  const std::string address = client_address(request);
  const std::lock_guard lock(mutex_);
  const auto known = allowed_ms_.find(review_key(request));
  if (known != allowed_ms_.end() && now_ms - known->second < kRememberedMs) return Step::kAllow;
  // Any client may use the first 32 slots for concurrent reviews. The next 32 are for addresses without a
  // running review. Clients that have a certificate, or were allowed before, may use all 96.
  const bool is_known = known != allowed_ms_.end() || !request.peer.common_name.empty();
  // All pods of another node have the same source address, so a known client is counted by its credential.
  const std::string payer = is_known ? credential_of(request) : address;
  const auto own = std::ranges::count(running_, payer, &Running::payer);
  if (own >= kOfPayer || running_.size() >= kPart * (is_known ? 3 : own == 0 ? 2 : 1)) return Step::kRefuse;
  if (std::ranges::count(running_, address, &Running::address) >= kOfAddress) return Step::kRefuse;
  running_.push_back({address, review_key(request), payer});
  return Step::kReview;
}

void ReviewBook::end(const http::Request& request, const Result<void>& outcome, std::int64_t now_ms) {
  constexpr std::size_t kMostRemembered = 256;
  const std::lock_guard lock(mutex_);
  const std::string address = client_address(request), key = review_key(request);
  const auto ended = std::ranges::find_if(
      running_, [&](const Running& one) { return one.address == address && one.key == key; });
  if (ended != running_.end()) running_.erase(ended);
  // If the api-server gave no answer, the client stays known. Its expired entry allows nothing.
  if (!outcome.ok() && !is_denial(outcome.error())) return;
  allowed_ms_.erase(key);
  if (!outcome.ok()) return;
  if (allowed_ms_.size() >= kMostRemembered)
    allowed_ms_.erase(std::ranges::min_element(allowed_ms_, {}, [](const auto& one) { return one.second; }));
  allowed_ms_[key] = now_ms;
}

ApiServerReviews::Step ApiServerReviews::begin(const http::Request& request,
                                               std::shared_ptr<http::Exchange> exchange,
                                               std::int64_t now_ms) {
  constexpr std::size_t kMostWaiting = 1024;
  const std::lock_guard lock(mutex_);
  Permission& permission = permissions_[permission_key(request)];
  if (now_ms < permission.until_ms) return Step::kAllow;
  if (permission.waiting.size() >= kMostWaiting) return Step::kRefuse;
  permission.waiting.push_back(std::move(exchange));
  return permission.waiting.size() == 1 ? Step::kReview : Step::kWait;
}

ApiServerReviews::Verdict ApiServerReviews::end(const http::Request& request, const Result<void>& outcome,
                                                std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  Permission& permission = permissions_[permission_key(request)];
  const bool allowed = outcome.ok() || (!is_denial(outcome.error()) && permission.until_ms != 0);
  permission.until_ms = allowed ? now_ms + kRememberedMs : 0;
  return {allowed ? Result<void>() : outcome, std::exchange(permission.waiting, {})};
}

}  // namespace coxswain::kubelet
