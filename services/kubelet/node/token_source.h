// Tokens of ServiceAccounts for the volumes of pods. Each is cached for four fifths of its lifetime.
// Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>

#include "libs/client/api_client.h"
#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

class TokenSource {
 public:
  explicit TokenSource(client::ApiClient& client) : client_(client) {}

  Result<std::string> get(const v1::Pod& pod, const v1::ServiceAccountTokenProjection& wanted);
  void forget(const std::string& pod_uid);

 private:
  struct Token {
    std::string text;
    std::int64_t replace_at_ms = 0;
  };
  client::ApiClient& client_;
  std::mutex mutex_;
  // The tokens by pod uid, then by request; guarded by mutex_.
  std::map<std::string, std::map<std::string, Token>> tokens_;
};

}  // namespace coxswain::kubelet
