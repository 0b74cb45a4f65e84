#include "libs/controllers/controller.h"

#include "libs/client/api_client.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"

namespace coxswain {
namespace {
constexpr std::int64_t kNoAnswerRetryMs = 1'000;
}  // namespace

Controller::Controller(ControllerOptions options, ReconcileFunction reconcile, Clock& clock)
    : options_(std::move(options)), reconcile_(std::move(reconcile)), queue_(options_.queue, clock) {}

Controller::~Controller() { stop(); }

void Controller::watch_keys(client::InformerCore& informer, std::string (*key)(const void* object)) {
  informer.add_core_handler(
      [this, key](client::ChangeType, const auto&, const auto& object) { enqueue(key(object.get())); });
}

void Controller::start() {
  for (int i = 0; i < options_.workers; ++i) {
    workers_.emplace_back([this](std::stop_token stop) {
      while (process_one(stop)) {
      }
    });
  }
}

void Controller::stop() {
  for (std::jthread& worker : workers_) worker.request_stop();
  queue_.wake();
  workers_.clear();
}

bool Controller::process_one(std::stop_token stop) {
  const std::optional<std::string> key = queue_.get(stop);
  if (!key) return false;
  // Exceptions are caught. Otherwise an object that makes a library throw would crash all controllers again
  // after each restart.
  ReconcileResult result = Requeue::none();
  if (!contain(options_.name, [&] { result = reconcile_(*key); }))
    result = api::Status(500, "InternalError", "the reconciliation threw an exception; the log has its text");
  if (result.ok()) {
    if (!result->keeps_backoff) queue_.forget(*key);
    if (result->after_ms >= 0) queue_.add_after(*key, result->after_ms);
  } else {
    // A conflict only means that the cache was behind. That is normal, and the next event resolves it.
    if (!client::is_conflict(result.error())) {
      log_warning("reconcile failed",
                  {{"controller", options_.name}, {"key", *key}, {"error", result.error().message}});
    }
    // While the api-server does not answer, the back-off of a key does not grow: all keys are tried again
    // soon after it is back.
    if (client::is_connection_error(result.error()))
      queue_.add_after(*key, kNoAnswerRetryMs);
    else
      queue_.add_backoff(*key);
  }
  queue_.done(*key);
  return true;
}

}  // namespace coxswain
