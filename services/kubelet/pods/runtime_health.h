// Whether the container runtime is reachable, judging by the latest calls.
#pragma once

#include <atomic>

#include "libs/common/base/result.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {

// Thread-safe. The log has one line for each change.
class RuntimeHealth {
 public:
  bool ok() const { return ok_; }
  // A call has failed. Only kUnavailable means that the runtime does not answer.
  void failed(const Error& error) {
    if (error.code != ErrorCode::kUnavailable) return;
    if (ok_.exchange(false)) log_error(error.message);
  }
  void answers() {
    if (!ok_.exchange(true)) log_info("the container runtime answers again");
  }

 private:
  std::atomic<bool> ok_{true};
};

}  // namespace coxswain::kubelet
