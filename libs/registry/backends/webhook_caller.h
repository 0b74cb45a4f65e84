// Calls webhooks, for authorization, admission and the conversion of custom resources. One thread makes all
// calls, and another one parses large answers. Each starts when it is first needed. Thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain {
class Random;
namespace http {
struct ClientOptions;
struct Payer;
}  // namespace http
namespace store {
class Store;
}
}  // namespace coxswain

namespace coxswain::registry {

class ParsedObjects;

// What the sender of a review keeps in memory: the parsed objects and the parsed answer, or only the text of
// the answer.
enum class KeptOfReview { kObjects, kText };

struct WebhookCall {
  json::Value client_config;  // a WebhookClientConfig: `url` or `service`, and `caBundle`
  std::string body;           // JSON
  int timeout_seconds = 30;
  bool is_hurried = false;  // the client has shortened the time-out, so a time-out is no fault of the webhook
  // Large enough for a base64 patch that replaces the largest body.
  std::size_t max_answer_bytes = 5 * 1024 * 1024;
  // The number of JSON values that the response may have beyond the limit that is derived from its size.
  std::size_t more_values = 0;
  // Replaces `client_config` for a server from a kubeconfig, which may get credentials.
  const http::ClientOptions* server = nullptr;
  // For a caller that keeps the answer: the answer counts against the budget until this pointer is reset.
  std::shared_ptr<void>* hold = nullptr;
  // The memory of the caller's parsed objects. It counts against the user's memory budget for as long as the
  // response does.
  std::size_t parsed_bytes = 0;
  // With kText, `done` gets the answer as a string of valid JSON, which can be a tenth of its parsed size.
  KeptOfReview kept = KeptOfReview::kObjects;
  std::string name = {};  // identifies the webhook in the log and in /metrics, where coxctl reads it
};

class WebhookCaller {
 public:
  // All three arguments must outlive this object.
  WebhookCaller(store::Store& store, ParsedObjects& objects, Random& random);
  ~WebhookCaller();

  // Receives the JSON body of a 2xx response. Two errors are not the fault of the webhook, so no failure
  // policy may ignore them: kResourceExhausted (too many calls or large answers are open, try again) and
  // kCancelled (the server stops). The messages of all other errors are for users: `Post "URL": context
  // deadline exceeded`.
  using Done = std::function<void(Result<json::Value>)>;
  // Does not block. The call counts against the per-user limits of `payer`. `done` runs exactly once, perhaps
  // before this function returns. It must not take long, because other calls share its thread.
  void call(const http::Payer& payer, WebhookCall call, Done done);

  // Cancels the open calls and all later ones, and returns when each `done` has run.
  void stop();

  // The webhooks whose last call has failed, for /metrics.
  std::string metrics_text() const;

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace coxswain::registry
