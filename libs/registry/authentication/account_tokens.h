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

// The API of this cluster. It issues all tokens, and is their audience unless the client asks for others.
inline constexpr const char* kTokenIssuer = "https://kubernetes.default.svc.cluster.local";

// The lifetime that a pod's default token asks for. The api-server recognizes the token by this value.
inline constexpr int kDefaultPodTokenSeconds = 3607;

struct TokenClaims {
  std::string ns, account, account_uid;
  std::string pod, pod_uid;    // the token is valid while this pod exists; empty if it is not bound to a pod
  std::string node, node_uid;  // without a pod, the token is valid while this Node exists
  std::string id;              // the token's id; "" in tokens of earlier releases
  std::vector<std::string> audiences;
  std::int64_t issued_s = 0, expires_s = 0;
  std::shared_ptr<const UserDetails> details{};  // verify() derives it from the other members
  std::string secret{}, secret_uid{};            // if set, the token is valid while this Secret exists
};

class SigningKeys;

// Thread-safe.
class AccountTokens {
 public:
  // Reads the key, or creates it and waits up to `patience_ms` for that. After an error, the other functions
  // try again. The store must outlive their calls.
  Result<void> load(store::Store& store, std::int64_t patience_ms = 5'000);

  Result<std::string> issue(const TokenClaims& claims) const;
  // Returns null if this cluster did not issue the token, or if the token has expired.
  std::shared_ptr<const TokenClaims> verify(std::string_view token, std::int64_t now_s);
  // Whether verify() has recently found this cluster's signature on the token.
  bool remembers(std::string_view token) const;
  // The documents with which other programs verify tokens: /openid/v1/jwks and its description.
  Result<json::Value> public_keys() const;
  static json::Value discovery();

 private:
  std::shared_ptr<SigningKeys> keys() const;

  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::shared_ptr<SigningKeys> keys_;
  // A cache, because verifying a signature costs more than all other checks.
  TextMap<std::shared_ptr<const TokenClaims>> verified_;
};

// Returns the user of a token, or nullopt if its ServiceAccount or its bound object no longer exists.
using FindUid =
    std::function<std::string(std::string_view resource, std::string_view ns, std::string_view name)>;
std::optional<UserInfo> user_of(const TokenClaims& claims, const FindUid& find_uid);

}  // namespace coxswain::registry
