// Lets a request wait for the authorization webhook without holding a thread.
//
// An authorization check fails if the webhook's decision is not known yet, and records the
// SubjectAccessReview to send (the "open review"). The code that ran the check then discards its result,
// calls send_open_review(), and runs again. The request keeps all its answers, so it makes progress even if
// nothing is cached.
#pragma once

#include <functional>

#include "libs/registry/authorization/webhook.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

struct WebhookReviews {
  std::mutex mutex;
  // Guarded by mutex.
  TextMap<WebhookDecision> answers;
  std::size_t bytes = 0;
  std::string open;  // empty: none
};

// The server must have a webhook. Returns kFailed while the review is open.
WebhookDecision decision_of_webhook(const Call& call, const UserInfo& user, const Access& access);
bool has_open_review(const Call& call);
// `again` is scheduled with go_on_in_turn() when the webhook has answered or failed. If the request cannot
// wait, it is refused instead.
void send_open_review(const CallPtr& call, std::function<void()> again);
// For a request that is already being answered: calls `refuse`, on any thread, instead of sending a refusal.
void send_open_review(const CallPtr& call, std::function<void()> again,
                      std::function<void(const api::Status&)> refuse);

}  // namespace coxswain::registry
