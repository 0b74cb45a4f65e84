#include "services/kubelet/node/token_source.h"

#include "libs/common/base/clock.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kUsedShare = 800;  // a token is replaced after 800/1000 of its lifetime

}  // namespace

Result<std::string> TokenSource::get(const v1::Pod& pod, const v1::ServiceAccountTokenProjection& wanted) {
  const std::int64_t seconds = wanted.expirationSeconds.value_or(3600);
  const std::string what = wanted.audience + " " + std::to_string(seconds);
  const std::int64_t now = system_clock().now_ms();
  std::string old;
  {
    const std::lock_guard lock(mutex_);
    if (const auto known = tokens_.find(pod.metadata.uid); known != tokens_.end()) {
      if (const auto token = known->second.find(what); token != known->second.end()) {
        if (now < token->second.replace_at_ms) return token->second.text;
        old = token->second.text;
      }
    }
  }
  json::Value spec =
      json::Value::object({{"expirationSeconds", static_cast<long long>(seconds)},
                           {"boundObjectRef", json::Value::object({{"kind", "Pod"},
                                                                   {"apiVersion", "v1"},
                                                                   {"name", pod.metadata.name},
                                                                   {"uid", pod.metadata.uid}})}});
  if (!wanted.audience.empty()) spec.set("audiences", json::Value::array({wanted.audience}));
  const auto made = client_.create_json(
      {"", "v1", "ServiceAccount", "serviceaccounts", true}, pod.metadata.namespace_,
      json::Value::object({{"spec", std::move(spec)}}), pod.spec.serviceAccountName, "token");
  if (!made.ok()) {
    if (!old.empty()) return old;  // the old token is still valid for some time
    return make_error(ErrorCode::kUnavailable, "failed to fetch token: " + made.error().message);
  }
  Token token{made->get_string_path({"status", "token"}), now + seconds * kUsedShare};
  const std::lock_guard lock(mutex_);
  return (tokens_[pod.metadata.uid][what] = std::move(token)).text;
}

void TokenSource::forget(const std::string& pod_uid) {
  const std::lock_guard lock(mutex_);
  tokens_.erase(pod_uid);
}

}  // namespace coxswain::kubelet
