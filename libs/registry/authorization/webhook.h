// The authorization mode Webhook: its settings, its messages, and a cache of its decisions.
#pragma once

#include <mutex>
#include <optional>

#include "libs/common/base/text_map.h"
#include "libs/http/client.h"
#include "libs/registry/authorization/access.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

struct WebhookDecision {
  enum class Verdict : std::uint8_t { kAllow, kNoOpinion, kDeny, kFailed };
  Verdict verdict = Verdict::kNoOpinion;
  std::string reason{};
};

WebhookDecision read_webhook_decision(const Result<json::Value>& review);

// Thread-safe.
class AuthorizationWebhook {
 public:
  struct Settings {
    http::ClientOptions server;  // base_url may have a path
    std::string version;         // "v1" or "v1beta1"
    bool is_before_roles = false;
    std::int64_t allowed_ttl_ms = 0, refused_ttl_ms = 0;
  };
  explicit AuthorizationWebhook(Settings given) : settings(std::move(given)) {}

  // Returns a SubjectAccessReview as JSON, which is also the key of the cache.
  std::string review_of(const UserInfo& user, const Access& access, std::string_view api_version) const;
  std::optional<WebhookDecision> find(const std::string& review, std::int64_t now_ms);
  void remember(const std::string& review, const WebhookDecision& decision, std::int64_t now_ms);

  const Settings settings;

 private:
  struct Cached {
    WebhookDecision decision;
    std::int64_t until_ms = 0;
  };
  void keep(const std::string& review, Cached cached);  // mutex_ held

  std::mutex mutex_;
  // Guarded by mutex_. When `cache_` is full, it replaces `older_`. Entries that are used move back to
  // `cache_`, so a flood of new reviews does not evict them.
  TextMap<Cached> cache_, older_;
  std::size_t cached_bytes_ = 0;
};

}  // namespace coxswain::registry
