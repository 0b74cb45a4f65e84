// Sends the questions of admission plugins (decision 0019).
#pragma once

#include <functional>
#include <vector>

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// How often the plugins may wait for answers about one state of an object.
inline constexpr int kQuestionRounds = 64;

// Sends all questions at the same time. `go_on` runs in the turn of the request when the last answer is in
// `remembered`, which it must keep alive. An error means that nothing was sent, because `rounds_left` is used
// up or the client has gone.
api::ApiResult<void> send_questions(const CallPtr& call, Remembered& remembered, int& rounds_left,
                                    const std::vector<Question>& questions, std::function<void()> go_on);

}  // namespace coxswain::registry
