#include "libs/registry/request/webhook_reviews.h"

#include "libs/registry/audit/record.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/payer.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

void refuse_review(const CallPtr& call, const api::Status& status) {
  // A request that has not been routed has no audit record yet.
  if (call->handler == nullptr && call->audit == nullptr)
    call->audit = AuditRecord::begin(*call, call->request(), /*is_refusal=*/true);
  respond_status(call, status);
}

}  // namespace

WebhookDecision decision_of_webhook(const Call& call, const UserInfo& user, const Access& access) {
  WebhookReviews& reviews = *call.reviews;
  AuthorizationWebhook& webhook = *call.core.options.authorization_webhook;
  const std::lock_guard lock(reviews.mutex);
  if (!reviews.open.empty()) return {WebhookDecision::Verdict::kFailed};
  const bool is_requested = access.group == call.info.group && access.resource == call.info.resource;
  std::string review = webhook.review_of(user, access, is_requested ? call.info.version : "*");
  if (const auto known = reviews.answers.find(review); known != reviews.answers.end()) return known->second;
  if (const auto cached = webhook.find(review, call.core.clock.now_ms())) return *cached;
  reviews.open = std::move(review);
  return {WebhookDecision::Verdict::kFailed};
}

bool has_open_review(const Call& call) {
  if (call.reviews == nullptr) return false;
  const std::lock_guard lock(call.reviews->mutex);
  return !call.reviews->open.empty();
}

void send_open_review(const CallPtr& call, std::function<void()> again) {
  send_open_review(call, std::move(again),
                   [call](const api::Status& status) { refuse_review(call, status); });
}

void send_open_review(const CallPtr& call, std::function<void()> again,
                      std::function<void(const api::Status&)> refuse) {
  constexpr std::size_t kMostReviews = 128, kMostReviewBytes = 64 << 10, kMostBytes = 512 << 10;
  WebhookReviews& reviews = *call->reviews;
  AuthorizationWebhook& webhook = *call->core.options.authorization_webhook;
  std::unique_lock lock(reviews.mutex);
  const std::string review = std::exchange(reviews.open, {});
  const bool is_too_much = reviews.answers.size() >= kMostReviews || review.size() > kMostReviewBytes ||
                           (reviews.bytes += review.size()) > kMostBytes;
  lock.unlock();
  if (is_too_much)
    return refuse(api::forbidden({}, "", "this request is too large for the authorization webhook"));
  if (call->exchange->closed()) return;
  WebhookCall request{.body = review,
                      .timeout_seconds = 10,
                      .max_answer_bytes = kMostBytes,
                      .server = &webhook.settings.server,
                      .name = "authorization"};
  call->core.webhooks.call(
      payer_of_call(*call), std::move(request),
      [&reviews, &webhook, call, review, again, refuse](const Result<json::Value>& answer) {
        if (!answer.ok() && answer.error().code == ErrorCode::kResourceExhausted)
          return refuse(too_many_waiting());
        const WebhookDecision decision = read_webhook_decision(answer);
        webhook.remember(review, decision, call->core.clock.now_ms());
        {
          const std::lock_guard answered(reviews.mutex);
          reviews.answers[review] = decision;
        }
        go_on_in_turn(call, again);
      });
}

}  // namespace coxswain::registry
