#include "libs/registry/authentication/issuer_keys.h"

#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "libs/http/client.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kKeysFreshMs = 5'000;  // forged tokens cause at most one download in this time
constexpr std::int64_t kKeysRetryMs = 10'000, kKeysRefreshMs = 300'000;

Result<json::Value> download_json(const std::string& url, const std::string& ca_pem,
                                  const std::stop_token& stop) {
  constexpr std::string_view kScheme = "https://";
  const auto failed = [&](const std::string& why) {
    return make_error(ErrorCode::kUnavailable, json::write_start(url, 256) + ": " + why);
  };
  if (!url.starts_with(kScheme)) return failed("the URL must begin with https://");
  const std::string server = url.substr(0, url.find('/', kScheme.size()));
  COX_ASSIGN_OR_RETURN(const auto client, http::make_client({.base_url = server, .ca_pem = ca_pem}));
  const Result<http::ClientResponse> response =
      client->send({.target = url == server ? "/" : url.substr(server.size()),
                    .timeout_ms = 10'000,
                    .max_body_bytes = 1 << 20},
                   stop);
  if (!response.ok()) return failed(response.error().message);
  if (response->status != 200) return failed("the answer has the status " + std::to_string(response->status));
  Result<json::Value> document = json::parse(response->body);
  if (!document.ok()) return failed(document.error().message);
  return document;
}

}  // namespace

IssuerKeys::IssuerKeys(const JwtIssuer& issuer)
    : url_(issuer.url),
      discovery_url_(issuer.discovery_url),
      ca_pem_(issuer.ca_pem),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

bool IssuerKeys::belong_to(const JwtIssuer& issuer) const {
  return issuer.url == url_ && issuer.discovery_url == discovery_url_ && issuer.ca_pem == ca_pem_;
}

bool IssuerKeys::has_keys() {
  const std::lock_guard lock(mutex_);
  return !keys_->empty();
}

Result<void> IssuerKeys::verify(const Jwt& token) {
  std::unique_lock lock(mutex_);
  const std::shared_ptr<const JwtKeys> keys = keys_;
  lock.unlock();
  if (keys->have_signed(token)) return {};
  lock.lock();
  if (!is_downloading_ && system_clock().now_ms() - tried_ms_ >= kKeysFreshMs) {
    is_downloading_ = true;
    wake_.wake();
  }
  if (is_downloading_ || keys != keys_)
    return make_error(ErrorCode::kUnavailable,
                      "the keys of the token's issuer are being downloaded; try again");
  return make_error(ErrorCode::kUnauthenticated, "no known key of the issuer has signed the token");
}

Result<JwtKeys> IssuerKeys::download(const std::stop_token& stop) const {
  COX_ASSIGN_OR_RETURN(const json::Value discovery, download_json(discovery_url_, ca_pem_, stop));
  if (const std::string named = discovery.get_string("issuer"); named != url_)
    return make_error(
        ErrorCode::kInvalidArgument,
        "the issuer calls itself " + json::write_start(named, 256) + ": configure exactly that URL");
  COX_ASSIGN_OR_RETURN(const json::Value key_set,
                       download_json(discovery.get_string("jwks_uri"), ca_pem_, stop));
  if (key_set.find("keys") == nullptr)
    return make_error(ErrorCode::kInvalidArgument, "the document at jwks_uri is not a key set");
  return JwtKeys::parse(key_set);
}

void IssuerKeys::run(const std::stop_token& stop) {
  LogThrottle throttle(60'000);
  while (!stop.stop_requested()) {
    std::shared_ptr<const JwtKeys> fresh;
    contain("keys of an issuer", [&] {
      const Result<JwtKeys> keys = download(stop);
      // The known keys are kept during an outage of the issuer, but dropped when its key set no longer has
      // them.
      if (keys.ok() || keys.error().code == ErrorCode::kNotFound)
        fresh = std::make_shared<JwtKeys>(keys.value_or({}));
      if (!keys.ok() && !stop.stop_requested() && throttle.due())
        log_warning("cannot get the keys of an issuer", {{"issuer", url_}, {"error", keys.error().message}});
    });
    {
      const std::lock_guard lock(mutex_);
      if (fresh != nullptr) keys_ = fresh;
      is_downloading_ = false;
      tried_ms_ = system_clock().now_ms();
    }
    wake_.wait_ms(fresh != nullptr ? kKeysRefreshMs : kKeysRetryMs, stop);
  }
}

}  // namespace coxswain::registry
