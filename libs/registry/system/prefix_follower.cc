#include "libs/registry/system/prefix_follower.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kRetryMs = 250;
constexpr std::int64_t kPauseAfterErrorMs = 10;

}  // namespace

PrefixFollower::PrefixFollower(store::Store& store, std::string_view prefix, Look look)
    : store_(store), prefix_(prefix), look_(std::move(look)) {}

void PrefixFollower::start() {
  if (!thread_.joinable()) thread_ = std::jthread([this](std::stop_token stop) { run(stop); });
}

void PrefixFollower::stop() {
  if (!thread_.joinable()) return;
  thread_.request_stop();
  thread_.join();
}

// Makes the store wake the thread after the next change. Returns false if the store cannot start a watch now.
bool PrefixFollower::arm() {
  if (watcher_ != nullptr && !watcher_->poll(256).ok()) watcher_.reset();
  if (watcher_ == nullptr) {
    auto opened = store_.watch(prefix_, 0);
    if (!opened.ok()) return false;
    watcher_ = std::move(*opened);
  }
  watcher_->arm([weak = std::weak_ptr<Wake>(wake_)] {
    if (const std::shared_ptr<Wake> alive = weak.lock()) alive->wake();
  });
  return true;
}

void PrefixFollower::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    Next next{kPauseAfterErrorMs, kRetryMs};
    contain(prefix_, [&] {
      const bool armed = arm();  // before reading, so that no change is missed
      if (const Result<Next> wanted = look_(stop); wanted.ok()) next = *wanted;
      if (!armed) next.latest_ms = std::min(next.latest_ms, kRetryMs);
    });
    sleep_for_ms(next.earliest_ms, stop);
    wake_->wait_ms(std::max<std::int64_t>(next.latest_ms - next.earliest_ms, 0), stop);
  }
}

}  // namespace coxswain::registry
