#include "libs/registry/write/questions.h"

#include <atomic>
#include <memory>
#include <utility>

#include "libs/registry/request/fairness.h"

namespace coxswain::registry {
namespace {

// A response may be large even for a small request.
bool has_large_answers(const Remembered& remembered) {
  std::size_t bytes = 0;
  for (const auto& [key, answer] : remembered.answers) {
    bytes += json::write_start(answer, kInlineBytes).size();
    if (bytes >= kInlineBytes) return true;
  }
  return false;
}

}  // namespace

api::ApiResult<void> send_questions(const CallPtr& call, Remembered& remembered, int& rounds_left,
                                    const std::vector<Question>& questions, std::function<void()> go_on) {
  if (--rounds_left < 0)
    return api::internal_error("admission needed too many rounds of webhook calls for this object");
  if (call->exchange->closed()) return api::timeout("the client has gone");
  // Each response has its own slot in `remembered`, so no two threads write to the same value.
  const auto left = std::make_shared<std::atomic<std::size_t>>(questions.size());
  for (const Question& question : questions) {
    json::Value& place = remembered.answers[question.key];
    question.send([call, go_on, left, &place, &remembered](json::Value answer) {
      place = std::move(answer);
      if (left->fetch_sub(1) != 1) return;
      // The I/O threads may have stopped when an open call is cancelled.
      if (!call->on_worker && (call->core.stopping || has_large_answers(remembered))) call->on_worker = true;
      go_on_in_turn(call, go_on);
    });
  }
  return {};
}

}  // namespace coxswain::registry
