#include "libs/registry/backends/webhook_caller.h"

#include <condition_variable>
#include <mutex>
#include <optional>
#include <utility>

#include "libs/api/rules/addresses.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "libs/http/byte_budget.h"
#include "libs/http/kept_connections.h"
#include "libs/registry/backends/failing_webhooks.h"
#include "libs/registry/backends/service_address.h"
#include "libs/registry/request/user_places.h"

namespace coxswain::registry {
namespace {

constexpr int kMostCalls = 1024, kMostCallsOfUser = 256;
// A call must not time out just before the deadline of its request, or a client could choose a deadline that
// makes a webhook with the failurePolicy Ignore fail.
constexpr std::int64_t kTimerSlackMs = 50;
constexpr std::size_t kShownBytes = 512;  // how much of an error response is quoted
constexpr std::size_t kAllAnswerBytes = 128 << 20, kAnswerBytesOfUser = 32 << 20;
constexpr std::size_t kAllBodyBytes = 256 << 20, kBodyBytesOfUser = 64 << 20;
// Larger answers are parsed on a second thread, so that they do not delay the calls of other webhooks.
constexpr std::size_t kSmallAnswerBytes = 64 << 10;

// Shares ownership of the memory budgets, because a write may outlive the WebhookCaller during a shutdown.
struct AnswerHold {
  std::shared_ptr<http::ByteBudget> budget, body_budget;
  http::HeldBytes bytes, parsed;
};

struct OpenCall {
  http::ClientOptions server;
  http::Protocols offered = http::Protocols::kHttp1;
  http::ClientRequest request;
  std::string name, url;         // used in the log and in error messages
  store::Revision revision = 0;  // of the object that configures the webhook
  UserPlaces::Place place;
  WebhookCaller::Done done;
  http::Payer payer;
  std::size_t max_answer_bytes = 0;
  std::size_t more_values = 0;
  KeptOfReview kept = KeptOfReview::kObjects;
  bool is_hurried = false;
  std::string answer;  // the body of a 2xx response
  std::shared_ptr<AnswerHold> hold;
  http::HeldBytes held_body;
  std::optional<Error> refusal;  // why the rest of the answer was not read
};

Error stopped() { return make_error(ErrorCode::kCancelled, "the server is shutting down"); }

Error failure_of(const OpenCall& open, const std::string& why) {
  return make_error(ErrorCode::kUnavailable, "Post \"" + open.url + "\": " + why);
}

// Returns the revision of the object that configures the webhook with this name, or nullopt if it is gone.
// The names are "mutating/CONFIGURATION/WEBHOOK", "validating/...", "conversion/DEFINITION" and
// "authorization".
std::optional<store::Revision> revision_of_webhook(const store::Store& store, const std::string& name) {
  const std::vector<std::string> parts = split(name, '/');
  if (parts.size() < 2) return 0;  // a flag configures it
  const std::string resource = parts[0] == "conversion"
                                   ? "apiextensions.k8s.io/customresourcedefinitions"
                                   : "admissionregistration.k8s.io/" + parts[0] + "webhookconfigurations";
  const Result<store::EntryPtr> entry = store.get("/registry/" + resource + "/" + parts[1]);
  if (!entry.ok()) return std::nullopt;
  return (*entry)->mod_revision;
}

// Like Kubernetes, the server offers HTTP/2 only to these webhooks. Others may be behind a load balancer,
// which would send all calls of one connection to the same backend.
bool is_on_loopback(std::string_view authority) {
  const std::string_view host = authority.starts_with('[') ? authority.substr(1, authority.find(']') - 1)
                                                           : authority.substr(0, authority.find(':'));
  const auto address = api::address_traits(host);
  return address ? address->loopback : iequals(host, "localhost");
}

// Operators know the most common failures by the words of Kubernetes' client, and search for them.
std::string status_text(int status) {
  const char* const known = status == 400   ? "the server rejected our request for an unknown reason"
                            : status == 404 ? "the server could not find the requested resource"
                            : status == 422 ? "the server rejected our request due to an error in our request"
                            : status == 503 ? "the server is currently unable to handle the request"
                                            : nullptr;
  const std::string text = "the answer has the status " + std::to_string(status);
  return known == nullptr ? text : text + " (" + known + ")";
}

Result<json::Value> read_answer(const OpenCall& open, const Result<http::ClientResponse>& response) {
  const auto failed = [&](const std::string& why) { return failure_of(open, why); };
  if (open.refusal) return *open.refusal;
  if (!response.ok()) {
    const Error& error = response.error();
    if (error.code == ErrorCode::kCancelled) return stopped();
    return failed(error.code == ErrorCode::kDeadlineExceeded ? "context deadline exceeded" : error.message);
  }
  if (response->status < 200 || response->status > 299) {
    const std::string_view shown = trim(utf8_start(response->body, kShownBytes));
    return failed(status_text(response->status) +
                  (!shown.empty() && json::is_utf8(shown) ? ": " + std::string(shown) : ""));
  }
  Result<json::Value> answer =
      json::parse(open.answer, {.max_values = json::max_values_of(open.answer.size()) + open.more_values});
  if (!answer.ok()) return failed("the answer is not valid JSON: " + answer.error().message);
  return answer;
}

}  // namespace

class WebhookCaller::Impl {
 public:
  Impl(store::Store& store, ParsedObjects& objects, Random& random)
      : store_(store), objects_(objects), random_(random) {}

  void call(const http::Payer& payer, WebhookCall call, Done done) {
    const auto open = std::make_shared<OpenCall>();
    open->place = (call.server == nullptr ? places_ : review_places_).take(payer.name);
    if (open->place == nullptr)
      return done(make_error(ErrorCode::kResourceExhausted, "too many requests are waiting for webhooks"));
    open->hold = std::make_shared<AnswerHold>();
    open->hold->budget = answer_bytes_;
    open->hold->body_budget = body_bytes_;
    call.body.shrink_to_fit();
    // Charges the call to the user's memory budget, because even a tiny patch or a read sends the whole
    // object to the webhook.
    if (!open->held_body.resize(*body_bytes_, payer, call.body.capacity()) ||
        !open->hold->parsed.resize(*body_bytes_, payer, call.parsed_bytes)) {
      return done(
          make_error(ErrorCode::kResourceExhausted, "too many large objects are waiting for webhooks"));
    }
    if (call.hold != nullptr) *call.hold = open->hold;
    open->name = std::move(call.name);
    open->revision = revision_of_webhook(store_, open->name).value_or(0);
    if (const Result<void> prepared = prepare(std::move(call), *open); !prepared.ok()) {
      log_failure(*open, prepared.error());
      return done(prepared.error());
    }
    open->done = std::move(done);
    open->payer = payer;
    std::unique_lock lock(mutex_);
    if (is_stopped_) {
      lock.unlock();
      return open->done(stopped());
    }
    const auto start_loop = [this] {
      auto loop = std::make_unique<http::CallLoop>();
      connections_ = std::make_unique<http::KeptConnections>(*loop, http::KeptConnections::Limits());
      loop_ = std::move(loop);
    };
    if (loop_ == nullptr && !contain("thread for webhooks", start_loop)) {
      lock.unlock();
      return open->done(
          make_error(ErrorCode::kResourceExhausted, "the server has no resources to call webhooks"));
    }
    loop_->post([this, open] { begin(open); });
    ++open_calls_;
  }

  void stop() {
    std::unique_lock lock(mutex_);
    if (!std::exchange(is_stopped_, true) && loop_ != nullptr) {
      // This task runs after those that begin calls. It counts as a call, so that the loop outlives it.
      loop_->post([this] {
        connections_->close();
        note_end();
      });
      ++open_calls_;
    }
    ended_.wait(lock, [this] { return open_calls_ == 0; });
    const std::unique_ptr<http::CallLoop> loop = std::move(loop_), parser = std::move(parser_);
    lock.unlock();
  }

  std::string metrics_text() const {
    return failing_.metrics_text(system_clock().now_ms(), [this](const std::string& name) {
      return revision_of_webhook(store_, name);
    });
  }

 private:
  // The webhook gets no request before its certificate has been checked.
  Result<void> prepare(WebhookCall call, OpenCall& open) const {
    const json::Value& config = call.client_config;
    std::string path;
    if (const json::Value* service = config.find("service"); service != nullptr && service->is_object()) {
      COX_ASSIGN_OR_RETURN(open.server, client_of_service(store_, objects_, *service, random_.next()));
      path = service->get_string("path");
    } else {
      if (call.server != nullptr) open.server = *call.server;
      const std::string url = config.get_string("url", open.server.base_url);
      constexpr std::string_view kScheme = "https://";
      if (!url.starts_with(kScheme))
        return make_error(ErrorCode::kInvalidArgument, "the URL of the webhook must begin with https://");
      open.server.base_url = url.substr(0, url.find_first_of("/?#", kScheme.size()));
      if (open.server.base_url.contains('@'))
        return make_error(ErrorCode::kInvalidArgument,
                          "the URL of the webhook must not have a user name or password");
      if (is_on_loopback(std::string_view(open.server.base_url).substr(kScheme.size())))
        open.offered = http::Protocols::kHttp1AndHttp2;
      const std::size_t end = url.find_first_of("?#");
      path = url.substr(0, end).substr(open.server.base_url.size());
    }
    const std::optional<std::string> bundle = base64_decode(config.get_string("caBundle"));
    if (!bundle) return make_error(ErrorCode::kInvalidArgument, "the caBundle of the webhook is not base64");
    if (call.server == nullptr) open.server.ca_pem = *bundle;
    open.server.user_agent = "kube-apiserver-admission";
    http::ClientRequest& request = open.request;
    request.method = "POST";
    request.target = (path.empty() ? "/" : path) + "?timeout=" + std::to_string(call.timeout_seconds) + "s";
    request.headers = {{"Content-Type", "application/json"}, {"Accept", "application/json"}};
    request.body = std::move(call.body);
    request.timeout_ms = std::int64_t{call.timeout_seconds} * 1000 + kTimerSlackMs;
    request.max_body_bytes = kSmallAnswerBytes;  // for error responses
    open.max_answer_bytes = call.max_answer_bytes;
    open.more_values = call.more_values;
    open.kept = call.kept;
    open.is_hurried = call.is_hurried;
    open.url = open.server.base_url + request.target;
    return {};
  }

  // Failures are logged, because clients do not notice them with the failurePolicy Ignore.
  void log_failure(const OpenCall& open, const Error& error) {
    if (error.code == ErrorCode::kCancelled || error.code == ErrorCode::kResourceExhausted) return;
    if (failing_.note_failure(open.name, open.revision, system_clock().now_ms()))
      log_warning("a webhook call failed", {{"webhook", open.name}, {"error", error.message}});
  }

  // Returns false if the call must end.
  bool take_answer(OpenCall& open, std::string_view bytes) {
    const std::size_t size = open.answer.size() + bytes.size();
    if (size > open.max_answer_bytes)
      open.refusal = failure_of(open, "the answer is too large");
    else if (!open.hold->bytes.resize(*answer_bytes_, open.payer, size))
      open.refusal = make_error(ErrorCode::kResourceExhausted, "webhook responses take too much memory");
    else
      open.answer += bytes;
    return !open.refusal;
  }

  // Returns the answer as it came, or written again if that is shorter: Go writes `<` as six bytes. Only the
  // returned text stays in the budget.
  std::string shortest_text(OpenCall& open, const json::Value& answer) {
    std::string text = json::write(answer);
    if (text.size() >= open.answer.size() ||
        !open.hold->bytes.resize(*answer_bytes_, open.payer, text.size()))
      text = std::move(open.answer);
    text.shrink_to_fit();
    return text;
  }

  void finish(OpenCall& open, const Result<http::ClientResponse>& response) {
    open.place = nullptr;
    open.held_body.release();
    if (!response.ok() || open.refusal) open.hold->bytes.release();
    contain("answer of a webhook", [&] {
      Result<json::Value> answer = read_answer(open, response);
      if (answer.ok())
        failing_.note_success(open.name);
      else if (response.ok() && response->status > 299)  // an error page may quote a Secret
        log_failure(
            open, make_error(ErrorCode::kIo, open.url + " has answered " + std::to_string(response->status)));
      else if (!open.is_hurried || response.ok() || response.error().code != ErrorCode::kDeadlineExceeded)
        log_failure(open, answer.error());
      else if (hurried_lines_.due())
        log_warning("a webhook did not answer within the time that the client has allowed",
                    {{"webhook", open.name}});
      const Done done = std::exchange(open.done, nullptr);
      if (answer.ok() && open.kept == KeptOfReview::kText) answer = json::Value(shortest_text(open, *answer));
      done(std::move(answer));
    });
    open.hold = nullptr;
    note_end();
  }

  void note_end() {
    const std::lock_guard lock(mutex_);
    if (--open_calls_ == 0) ended_.notify_all();
  }

  // Returns false if there is no memory, descriptor or thread for the call.
  bool finish_on_parser(const std::shared_ptr<OpenCall>& open, int status) {
    return contain("large answer of a webhook", [&] {
      const std::lock_guard lock(mutex_);
      if (parser_ == nullptr) parser_ = std::make_unique<http::CallLoop>();
      parser_->post([this, open, status] { finish(*open, http::ClientResponse{.status = status}); });
    });
  }

  void begin(const std::shared_ptr<OpenCall>& open) {
    const auto on_data = [this, open](std::string_view bytes) { return take_answer(*open, bytes); };
    const auto on_done = [this, open](const Result<http::ClientResponse>& response) {
      const bool is_large = response.ok() && !open->refusal && open->answer.size() > kSmallAnswerBytes;
      if (!is_large || !finish_on_parser(open, response->status)) finish(*open, response);
    };
    const bool begun = contain("call of a webhook", [&] {
      connections_->begin(std::move(open->server), open->offered, std::move(open->request), on_data, on_done);
    });
    if (!begun) finish(*open, make_error(ErrorCode::kCancelled, "out of memory"));
  }

  store::Store& store_;
  ParsedObjects& objects_;
  Random& random_;
  FailingWebhooks failing_;
  LogThrottle hurried_lines_{10'000};
  UserPlaces places_{kMostCalls, kMostCallsOfUser};
  UserPlaces review_places_{kMostCalls / 2,
                            kMostCallsOfUser / 8};  // users need no permission to cause these calls
  const std::shared_ptr<http::ByteBudget> answer_bytes_ =
      std::make_shared<http::ByteBudget>(kAllAnswerBytes, kAnswerBytesOfUser, 0);
  const std::shared_ptr<http::ByteBudget> body_bytes_ =
      std::make_shared<http::ByteBudget>(kAllBodyBytes, kBodyBytesOfUser, 0);
  std::unique_ptr<http::KeptConnections> connections_;  // set once, and then used only by loop_
  std::mutex mutex_;
  // Guarded by mutex_.
  std::condition_variable ended_;
  int open_calls_ = 0;
  bool is_stopped_ = false;
  std::unique_ptr<http::CallLoop> loop_, parser_;
};

WebhookCaller::WebhookCaller(store::Store& store, ParsedObjects& objects, Random& random)
    : impl_(std::make_unique<Impl>(store, objects, random)) {}

WebhookCaller::~WebhookCaller() { stop(); }

void WebhookCaller::call(const http::Payer& payer, WebhookCall call, Done done) {
  impl_->call(payer, std::move(call), std::move(done));
}

void WebhookCaller::stop() { impl_->stop(); }

std::string WebhookCaller::metrics_text() const { return impl_->metrics_text(); }

}  // namespace coxswain::registry
