// Asks the api-server whether a client, such as Prometheus or an api-server, may use the kubelet's port.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"
#include "libs/http/server.h"

namespace coxswain::kubelet {

// Creates a TokenReview or a SubjectAccessReview with this spec, and returns the result. It blocks.
using CreateReview = std::function<Result<json::Value>(std::string_view kind, json::Value spec)>;

// Returns the subresource of `nodes` that the request needs. Returns "" for logs, commands and ports, which
// are only for the api-server, so that they cannot bypass admission and the audit log.
std::string_view subresource_for(const http::Request& request);

bool is_from_api_server(const http::Request& request);

// Fails with kUnauthenticated, kPermissionDenied, or the error of `create`.
Result<void> review_request(const CreateReview& create, const std::string& node,
                            const http::Request& request);

// Remembers permissions, and limits the reviews that run at the same time. Thread-safe.
class ReviewBook {
 public:
  enum class Step { kAllow, kReview, kRefuse };
  // After kReview, call end().
  Step begin(const http::Request& request, std::int64_t now_ms);
  void end(const http::Request& request, const Result<void>& outcome, std::int64_t now_ms);

 private:
  struct Running {
    std::string address;
    std::string key;    // the request's path and credential
    std::string payer;  // its credential if the client is known, and otherwise its address
  };
  std::mutex mutex_;
  // Guarded by mutex_.
  TextMap<std::int64_t> allowed_ms_;  // by path and credential
  std::vector<Running> running_;
};

// Like ReviewBook, for the requests of api-servers, so that other clients cannot use up their slots or evict
// their permissions. Requests that need the same permission share one review. Thread-safe.
class ApiServerReviews {
 public:
  using Exchanges = std::vector<std::shared_ptr<http::Exchange>>;
  enum class Step { kAllow, kReview, kWait, kRefuse };
  // After kReview, call end(). After kWait, the end() of an earlier request returns the exchange.
  Step begin(const http::Request& request, std::shared_ptr<http::Exchange> exchange, std::int64_t now_ms);

  struct Verdict {
    Result<void> allowed;
    Exchanges waiting;
  };
  // If the review got no answer, an earlier permission stays valid.
  Verdict end(const http::Request& request, const Result<void>& outcome, std::int64_t now_ms);

 private:
  struct Permission {
    std::int64_t until_ms = 0;  // 0: it was never given, or it was revoked
    Exchanges waiting;
  };
  std::mutex mutex_;
  TextMap<Permission> permissions_;  // by verb, subresource and certificate; guarded by mutex_
};

}  // namespace coxswain::kubelet
