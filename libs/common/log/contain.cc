#include "libs/common/log/contain.h"

#include <atomic>
#include <exception>

#include "libs/common/base/clock.h"
#include "libs/common/log/log.h"

namespace coxswain {

void log_contained(std::string_view what) noexcept {
  // The log is throttled, because a client could otherwise flood it by causing exceptions.
  static std::atomic<std::int64_t> next_ms{0};
  try {
    const std::int64_t now_ms = system_clock().now_ms();
    std::int64_t due_ms = next_ms.load();
    if (now_ms < due_ms || !next_ms.compare_exchange_strong(due_ms, now_ms + 1000)) return;
    std::string why = "an exception of an unknown type";
    try {
      throw;
    } catch (const std::exception& exception) {
      why = exception.what();
    } catch (...) {
    }
    log_error("a task failed with an exception; the process keeps running",
              {{"task", std::string(what)}, {"exception", why}});
  } catch (...) {  // out of memory: the log line is skipped
  }
}

}  // namespace coxswain
