#include "libs/registry/audit/event_sender.h"

#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"

namespace coxswain::registry {

AuditSender::AuditSender(std::shared_ptr<http::Client> webhook)
    : webhook_(std::move(webhook)), thread_([this](const std::stop_token& stop) {
        while (!contain("audit webhook", [&] { run(stop); }) && sleep_for_ms(1'000, stop)) {
        }
      }) {}

bool AuditSender::add(std::string event, std::size_t most_waiting_bytes) {
  const std::lock_guard lock(mutex_);
  if (waiting_bytes_ > most_waiting_bytes) return false;
  waiting_bytes_ += waiting_.emplace_back(std::move(event)).size();
  wake_.wake();
  return true;
}

// Returns false if there is nothing to send.
bool AuditSender::fill(std::string& batch) {
  constexpr std::size_t kBatchBytes = 512 << 10;
  const std::lock_guard lock(mutex_);
  for (; !waiting_.empty() && batch.size() < kBatchBytes; waiting_.pop_front()) {
    batch_events_ = batch.empty() ? 1 : batch_events_ + 1;
    batch.append(batch.empty() ? "" : ",").append(waiting_.front());
    waiting_bytes_ -= waiting_.front().size();
  }
  return !batch.empty();
}

Result<void> AuditSender::send(const std::string& batch, std::int64_t timeout_ms, std::stop_token stop) {
  const http::ClientRequest request{
      .method = "POST",
      .headers = {{"Content-Type", "application/json"}},
      .body = R"({"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":[)" + batch + "]}",
      .timeout_ms = timeout_ms,
      .max_body_bytes = 1 << 20};
  COX_ASSIGN_OR_RETURN(const http::ClientResponse response, webhook_->send(request, std::move(stop)));
  if (response.status / 100 == 2) return {};
  const bool is_final = response.status == 400 || response.status == 413 || response.status == 422;
  return make_error(is_final ? ErrorCode::kInvalidArgument : ErrorCode::kUnavailable,
                    "the answer has status " + std::to_string(response.status));
}

void AuditSender::run(const std::stop_token& stop) {
  LogThrottle throttle(60'000);
  std::string batch;
  while (!stop.stop_requested()) {
    if (!fill(batch)) {
      wake_.wait_ms(3'600'000, stop);
      continue;
    }
    const Result<void> sent = send(batch, 30'000, stop);
    // A batch that the webhook cannot parse is not retried, because it would block all later events.
    const bool repeats = !sent.ok() && sent.error().code != ErrorCode::kInvalidArgument;
    const char* problem = repeats ? "cannot send audit events to the webhook; trying again"
                                  : "the audit webhook has refused events; they are not sent again";
    if (!sent.ok() && !stop.stop_requested() && throttle.due(problem))
      log_warning(problem, {{"error", sent.error().message}});
    if (!sent.ok() && !repeats) rejected_ += batch_events_;
    if (repeats)
      sleep_for_ms(1'000, stop);
    else
      batch.clear();
  }
  const std::int64_t end_ms = system_clock().now_ms() + 1'000;
  while (system_clock().now_ms() < end_ms && fill(batch) && send(batch, 1'000, {}).ok()) batch.clear();
}

}  // namespace coxswain::registry
