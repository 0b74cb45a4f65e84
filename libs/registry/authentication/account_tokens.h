// Tokens of ServiceAccounts, with which programs in pods authenticate: JSON Web Tokens (RFC 7519) that the
// api-servers sign. All api-servers use the same key, which is in the store.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"
#include "libs/registry/catalogue/strategy.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// The issuer without the flag --service-account-issuer.
inline constexpr const char* kDefaultTokenIssuer = "https://kubernetes.default.svc.cluster.local";

// The lifetime that a pod's default token asks for. The api-server recognizes the token by this value.
inline constexpr int kDefaultPodTokenSeconds = 3607;

struct TokenClaims {
  std::string ns, account, account_uid;
  std::string pod, pod_uid;    // the token is valid while this pod exists; empty if it is not bound to a pod
  std::string node, node_uid;  // without a pod, the token is valid while this Node exists
  std::string id;              // the token's id; "" in tokens of earlier releases
  std::vector<std::string> audiences;
  std::int64_t issued_s = 0, expires_s = 0;
  std::string secret{}, secret_uid{};  // if set, the token is valid while this Secret exists
  std::int64_t stale_after_s = 0;      // the end that the client asked for, if `expires_s` was extended
};

// Thread-safe. No function waits for the store.
class AccountTokens {
 public:
  // `store` must outlive this object. Without `issuers`, there is only the default one.
  explicit AccountTokens(store::Store& store, std::vector<std::string> issuers = {});
  ~AccountTokens();

  // New tokens name the first issuer, and the tokens of all are accepted. As in Kubernetes, the issuers are
  // also the audiences of this cluster's API.
  const std::vector<std::string>& issuers() const;
  bool is_api_audience(std::string_view audience) const;

  // Reads the key if there is one. After an error, the other functions try again.
  Result<void> load();
  // Begins to write the key, or its public part, if it is missing. Returns whether the key is missing.
  bool complete_key();
  bool is_writing_key() const;
  // Waits for the thread that creates the key. Call it before closing the store.
  void stop();

  // It can take a millisecond, so do not call it on an I/O thread.
  Result<std::string> issue(const TokenClaims& claims) const;
  // Returns null if this cluster did not issue the token, or if the token has expired.
  std::shared_ptr<const TokenClaims> verify(std::string_view token, std::int64_t now_s);
  // Besides verifying the token, this checks its audience, and that its ServiceAccount and its bound object
  // still exist. Without `audience`, any audience of the API is enough.
  std::optional<UserInfo> user_of(std::string_view token, std::optional<std::string_view> audience,
                                  std::int64_t now_ms);
  // Whether this cluster's signature was recently found on the token.
  bool remembers(std::string_view token) const;
  // The documents with which other programs verify tokens: /openid/v1/jwks and its description.
  Result<json::Value> public_keys() const;
  Result<json::Value> discovery() const;  // kNotFound: the issuer is not an https URL

 private:
  struct State;
  const std::unique_ptr<State> state_;
};

}  // namespace coxswain::registry
