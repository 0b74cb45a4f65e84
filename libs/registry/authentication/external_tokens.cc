#include "libs/registry/authentication/external_tokens.h"

#include <algorithm>

#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/registry/authentication/issuer_keys.h"
#include "libs/registry/authentication/static_tokens.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kReloadMs = 1'000, kVerifiedForS = 10;
constexpr std::size_t kMostVerifiedBytes = 4 << 20;

Error unknown_token() { return make_error(ErrorCode::kUnauthenticated, "invalid bearer token"); }

void mark_authenticated(UserInfo& user) {
  if (std::ranges::count(user.groups, "system:authenticated") == 0)
    user.groups.emplace_back("system:authenticated");
}

}  // namespace

struct ExternalTokens::Issuers {
  struct One {
    JwtIssuer issuer;
    std::shared_ptr<IssuerKeys> keys;
  };
  const One* find(std::string_view url) const {
    const auto found = by_url.find(url);
    return found == by_url.end() ? nullptr : &found->second;
  }
  TextMap<One> by_url;
};

Result<std::shared_ptr<ExternalTokens>> ExternalTokens::open(Source static_tokens, Source issuers,
                                                             std::vector<std::string> own_issuers) {
  const auto out = std::make_shared<ExternalTokens>();
  out->own_issuers_ = std::move(own_issuers);
  out->issuers_ = std::make_shared<Issuers>();
  std::vector<Followed> all = {{std::move(static_tokens), &ExternalTokens::set_static_tokens},
                               {std::move(issuers), &ExternalTokens::set_issuers}};
  for (Followed& followed : all) {
    if (const Result<void> loaded = out->reload(followed); !loaded.ok())
      return make_error(loaded.error().code, followed.source.name + ": " + loaded.error().message);
  }
  out->reloader_ = std::jthread([self = out.get(), all](const std::stop_token& stop) mutable {
    LogThrottle throttle(60'000);
    const auto reload_all = [&] {
      for (Followed& followed : all) {
        if (const Result<void> loaded = self->reload(followed);
            !loaded.ok() && throttle.due(loaded.error().message))
          log_error("cannot reload " + followed.source.name + "; its last valid content stays in force",
                    {{"error", loaded.error().message}});
      }
    };
    while (sleep_for_ms(kReloadMs, stop)) contain("reload of tokens", reload_all);
  });
  return out;
}

Result<void> ExternalTokens::reload(Followed& followed) {
  if (followed.source.read == nullptr) return {};
  COX_ASSIGN_OR_RETURN(std::string text, followed.source.read());
  if (text == followed.applied) return {};
  COX_RETURN_IF_ERROR((this->*followed.apply)(text));
  if (followed.applied) log_info("reloaded " + followed.source.name);
  followed.applied = std::move(text);
  return {};
}

Result<void> ExternalTokens::set_static_tokens(const std::string& text) {
  COX_ASSIGN_OR_RETURN(TextMap<UserInfo> users, parse_static_tokens(text));
  for (auto& [token, user] : users) mark_authenticated(user);
  const std::lock_guard lock(mutex_);
  static_users_.swap(users);
  return {};
}

Result<void> ExternalTokens::set_issuers(const std::string& text) {
  COX_ASSIGN_OR_RETURN(const std::vector<JwtIssuer> parsed, parse_authentication_config(text));
  const std::shared_ptr<const Issuers> old = issuers_;  // only this function changes the pointer
  const auto fresh = std::make_shared<Issuers>();
  std::string waiting;
  for (const JwtIssuer& issuer : parsed) {
    if (std::ranges::count(own_issuers_, issuer.url) > 0)
      return make_error(ErrorCode::kInvalidArgument,
                        issuer.url + " is an issuer of this cluster's ServiceAccounts");
    std::shared_ptr<IssuerKeys> keys;
    const Issuers::One* known = old->find(issuer.url);
    for (const Issuers::One* one : {tried_ == nullptr ? nullptr : tried_->find(issuer.url), known})
      if (one != nullptr && one->keys->belong_to(issuer)) keys = one->keys;
    if (keys == nullptr) keys = std::make_shared<IssuerKeys>(issuer);
    // A mistyped CA or discovery URL must not lock out the users of an issuer that works.
    if (known != nullptr && known->keys->has_keys() && !keys->has_keys()) waiting = issuer.url;
    fresh->by_url[issuer.url] = {issuer, keys};
  }
  tried_ = waiting.empty() ? nullptr : fresh;
  if (tried_ != nullptr)
    return make_error(ErrorCode::kUnavailable,
                      "the keys of " + waiting + " have not been downloaded with the new settings yet");
  {
    const std::lock_guard lock(mutex_);
    issuers_ = fresh;
    verified_.clear();
  }
  // Destroying a removed issuer waits for its key download to end, so an I/O thread must not hold the last
  // reference to it.
  while (old.use_count() > 1) sleep_for_ms(1, {});
  return {};
}

Result<ExternalTokens::Verified> ExternalTokens::verify(const Issuers& issuers, std::string_view token,
                                                        std::int64_t now_s) {
  const std::optional<Jwt> jwt = issuers.by_url.empty() ? std::nullopt : Jwt::parse(token);
  const Issuers::One* one = jwt ? issuers.find(jwt->claims.get_string("iss")) : nullptr;
  if (one == nullptr) return unknown_token();
  const Result<void> is_signed = one->keys->verify(*jwt);
  if (!is_signed.ok() && is_signed.error().code == ErrorCode::kUnavailable) return is_signed.error();
  Result<UserInfo> user = is_signed.ok() ? one->issuer.user_of(jwt->claims, now_s) : is_signed.error();
  if (!user.ok()) {
    if (refusals_.due(is_signed.ok() ? one->issuer.url : ""))
      log_warning("a token was refused",
                  {{"issuer", one->issuer.url}, {"reason", user.error().message.substr(0, 512)}});
    return unknown_token();
  }
  mark_authenticated(*user);
  const double until_s =
      std::min(jwt->claims.find("exp")->as_double(), static_cast<double>(now_s + kVerifiedForS));
  return Verified{*std::move(user), now_s, static_cast<std::int64_t>(until_s)};
}

Result<UserInfo> ExternalTokens::user_of(std::string_view token, std::int64_t now_s) {
  std::unique_lock lock(mutex_);
  if (const auto found = static_users_.find(token); found != static_users_.end()) return found->second;
  if (const auto found = verified_.find(token);
      found != verified_.end() && found->second.from_s <= now_s && now_s < found->second.until_s)
    return found->second.user;
  const std::shared_ptr<const Issuers> issuers = issuers_;
  lock.unlock();
  COX_ASSIGN_OR_RETURN(Verified verified, verify(*issuers, token, now_s));
  lock.lock();
  if ((verified_bytes_ += token.size()) > kMostVerifiedBytes) {
    verified_.clear();
    verified_bytes_ = token.size();
  }
  if (issuers == issuers_) verified_.insert_or_assign(std::string(token), verified);
  return std::move(verified.user);
}

}  // namespace coxswain::registry
