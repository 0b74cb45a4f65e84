#include "services/kubelet/pods/start_pods.h"

#include "libs/common/base/sleep.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

// Blocks until the runtime answers. Meanwhile one log line tells the user what to do.
bool wait_for_runtime(Runtime& runtime, std::stop_token stop) {
  for (bool said = false;; said = true) {
    const auto info = runtime.info();
    if (info.ok()) {
      const auto prepared = runtime.prepare_sandboxes();
      if (prepared.ok()) return true;
      log_error("cannot prepare the sandboxes of pods; trying again", {{"error", prepared.error().message}});
    } else if (!said) {
      log_error(info.error().message + "; trying again every second");
    }
    if (!sleep_for_ms(1000, stop)) return false;
  }
}

}  // namespace

bool start_pods(Runtime& runtime, PodManager& pods, const std::function<bool()>& synced,
                std::stop_token stop) {
  bool go = wait_for_runtime(runtime, stop);
  while (go && !synced()) go = sleep_for_ms(5, stop);
  while (go) {
    const auto started = pods.start();
    if (started.ok()) return true;
    log_error(started.error().message);
    go = sleep_for_ms(1000, stop);
  }
  return false;
}

}  // namespace coxswain::kubelet
