// Lets short tasks interrupt a thread that does long computations.
#pragma once

#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>

namespace coxswain {

// Asks Linux for long time slices for the calling thread. From Linux 6.12, a thread with the usual slices
// then preempts it when it wakes up, instead of waiting some milliseconds. Earlier versions favour such
// threads anyway. Unlike a lower priority, this does not reduce the thread's share of a busy machine.
inline void ask_for_long_time_slices() {
  // Debian 12's C library lacks this structure, and the kernel's header for it conflicts with <sched.h>.
  struct {
    std::uint32_t size, policy;
    std::uint64_t flags;
    std::int32_t nice;
    std::uint32_t priority;
    std::uint64_t slice_ns, deadline_ns, period_ns;
  } attributes{};
  if (::syscall(SYS_sched_getattr, 0, &attributes, sizeof attributes, 0) != 0 || attributes.policy != 0)
    return;
  attributes.slice_ns = 10'000'000;
  ::syscall(SYS_sched_setattr, 0, &attributes, 0);  // after a failure, latencies are only longer
}

}  // namespace coxswain
