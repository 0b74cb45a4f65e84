// Authenticates tokens that this cluster did not issue: static ones, and those of OpenID Connect issuers.
#pragma once

#include <functional>
#include <mutex>
#include <thread>

#include "libs/common/base/text_map.h"
#include "libs/common/log/throttle.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// Thread-safe.
class ExternalTokens {
 public:
  // A configuration is read again every second. While it is invalid, the last valid one stays in force.
  struct Source {
    std::string name;                           // the flag, for messages
    std::function<Result<std::string>()> read;  // null: not configured
  };
  // `issuers` reads an AuthenticationConfiguration, which must not name any of `own_issuers`.
  static Result<std::shared_ptr<ExternalTokens>> open(Source static_tokens, Source issuers,
                                                      std::vector<std::string> own_issuers);

  // Never waits. Fails with kUnavailable if the client should try again, and otherwise with kUnauthenticated.
  Result<UserInfo> user_of(std::string_view token, std::int64_t now_s);

 private:
  struct Issuers;
  struct Verified {
    UserInfo user;
    std::int64_t from_s, until_s;
  };
  struct Followed {
    Source source;
    Result<void> (ExternalTokens::*apply)(const std::string&);
    std::optional<std::string> applied{};
  };

  Result<void> reload(Followed& followed);
  Result<void> set_static_tokens(const std::string& text);
  Result<void> set_issuers(const std::string& text);
  Result<Verified> verify(const Issuers& issuers, std::string_view token, std::int64_t now_s);

  std::shared_ptr<const Issuers>
      tried_;  // the last configuration, if it is not in force yet; only set_issuers() uses it
  std::vector<std::string> own_issuers_;
  LogThrottle refusals_{10'000};
  std::mutex mutex_;
  // Guarded by mutex_. The hash of these maps has a secret key, so the time of a search reveals no part of a
  // token.
  TextMap<UserInfo> static_users_;
  TextMap<Verified> verified_;
  std::size_t verified_bytes_ = 0;
  std::shared_ptr<const Issuers> issuers_;

  std::jthread reloader_;  // last, because it uses the other members
};

}  // namespace coxswain::registry
