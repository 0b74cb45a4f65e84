// Catches exceptions at the boundary of a task. Our own code returns errors as values, but libraries throw
// (std::bad_alloc, a length that is too large). Such an exception must fail only the request or task that
// caused it, and never the whole process.
#pragma once

#include <string_view>
#include <utility>

namespace coxswain {

// Call it in a catch block. Logs the exception that is being handled; at most one line a second.
void log_contained(std::string_view what) noexcept;

// Runs `task`. If it throws, logs the exception with `what` as the name of the task, and returns false.
template <typename Task>
bool contain(std::string_view what, Task&& task) noexcept {
  try {
    std::forward<Task>(task)();
    return true;
  } catch (...) {
    log_contained(what);
    return false;
  }
}

}  // namespace coxswain
