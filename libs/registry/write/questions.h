// Sends the webhook calls of admission plugins (decision 0019).
#pragma once

#include <functional>
#include <vector>

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// The maximum number of rounds of webhook calls for one version of an object.
inline constexpr int kQuestionRounds = 64;

// Calls the webhooks in parallel, stores their responses in `remembered`, then schedules `go_on`. `go_on`
// must keep `remembered` alive. Large responses move the request to a worker. Fails without calling any
// webhook if `rounds_left` is used up or the client has disconnected.
api::ApiResult<void> send_questions(const CallPtr& call, Remembered& remembered, int& rounds_left,
                                    const std::vector<Question>& questions, std::function<void()> go_on);

}  // namespace coxswain::registry
