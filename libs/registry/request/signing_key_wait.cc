#include "libs/registry/request/signing_key_wait.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kKeyPollMs = 10, kMostKeyWaitMs = 10'000;

void poll_signing_key(const CallPtr& call, void (*go_on)(const CallPtr&), std::int64_t left_ms) {
  if (left_ms <= 0 || !call->core.account_tokens.is_writing_key()) return go_on(call);
  call->exchange->post(kKeyPollMs, [=] { poll_signing_key(call, go_on, left_ms - kKeyPollMs); });
}

}  // namespace

void after_signing_key(const CallPtr& call, void (*go_on)(const CallPtr&)) {
  if (!call->core.bootstrapped || !call->core.account_tokens.complete_key()) return go_on(call);
  poll_signing_key(call, go_on, kMostKeyWaitMs);
}

}  // namespace coxswain::registry
