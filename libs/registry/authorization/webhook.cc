#include "libs/registry/authorization/webhook.h"

#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/registry/authentication/user_document.h"

namespace coxswain::registry {

WebhookDecision read_webhook_decision(const Result<json::Value>& review) {
  using enum WebhookDecision::Verdict;
  if (!review.ok()) return {kFailed};
  const json::Value* status = json::object_at(*review, "status");
  if (status == nullptr) return {kFailed};
  for (const char* field : {"allowed", "denied"}) {
    if (const json::Value* value = status->find(field);
        value != nullptr && !value->is_bool() && !value->is_null())
      return {kFailed};
  }
  return {status->get_bool("denied")    ? kDeny
          : status->get_bool("allowed") ? kAllow
                                        : kNoOpinion,
          std::string(utf8_start(status->get_string("reason"), 512))};
}

std::string AuthorizationWebhook::review_of(const UserInfo& user, const Access& access,
                                            std::string_view api_version) const {
  json::Value spec = json::Value::object(), identity = user_document(user);
  for (auto& [field, value] : identity.as_object())
    spec.set(field == "username"                                  ? "user"
             : field == "groups" && settings.version == "v1beta1" ? "group"
                                                                  : field,
             std::move(value));
  json::Value& attributes =
      spec.set(access.path.empty() ? "resourceAttributes" : "nonResourceAttributes", json::Value::object());
  for (const auto& [field, value] : {std::pair{"namespace", access.ns},
                                     {"path", access.path},
                                     {"verb", access.verb},
                                     {"group", access.group},
                                     {"version", access.path.empty() ? api_version : ""},
                                     {"resource", access.resource},
                                     {"subresource", access.subresource},
                                     {"name", access.name}}) {
    if (!value.empty()) attributes.set(field, utf8_repaired(value));
  }
  return json::write(json::Value::object({{"kind", "SubjectAccessReview"},
                                          {"apiVersion", "authorization.k8s.io/" + settings.version},
                                          {"spec", std::move(spec)}}));
}

std::optional<WebhookDecision> AuthorizationWebhook::find(const std::string& review, std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  if (auto old = older_.extract(review)) keep(review, std::move(old.mapped()));
  const auto found = cache_.find(review);
  if (found == cache_.end() || found->second.until_ms <= now_ms) return std::nullopt;
  return found->second.decision;
}

void AuthorizationWebhook::remember(const std::string& review, const WebhookDecision& decision,
                                    std::int64_t now_ms) {
  constexpr std::size_t kMostReviewBytes = 16 << 10;
  using enum WebhookDecision::Verdict;
  if (decision.verdict == kFailed || review.size() > kMostReviewBytes) return;
  const std::lock_guard lock(mutex_);
  keep(review,
       {decision, now_ms + (decision.verdict == kAllow ? settings.allowed_ttl_ms : settings.refused_ttl_ms)});
}

void AuthorizationWebhook::keep(const std::string& review, Cached cached) {
  constexpr std::size_t kMostBytes = 4 << 20;
  if (cached_bytes_ > kMostBytes) {
    older_ = std::exchange(cache_, {});
    cached_bytes_ = 0;
  }
  older_.erase(review);
  cached_bytes_ += review.size() + cached.decision.reason.size();
  cache_[review] = std::move(cached);
}

}  // namespace coxswain::registry
