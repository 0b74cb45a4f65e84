// Logs the cause and location of a crash: one line in the format of libs/common/log, then the stack trace.
//
//   2026-12-17T08:30:00.123Z E crashed program="kubelet" signal="SIGABRT" reason="std::length_error"
//   build/bin/kubelet(_ZN8coxswain4http...+0x1a) [0x55d0c8]
//
// `c++filt` makes the names in the stack readable.
#pragma once

#include <string_view>

namespace coxswain {

// Installs the report for an uncaught exception, a failed COX_CHECK, abort() and memory faults. Call it first
// in main. The process still dies from the same signal. A stack overflow is reported for the calling thread.
void install_crash_report(std::string_view program);

// Extends the report to stack overflows of the calling thread. Threads that parse the input of clients call
// it.
void report_stack_overflows();

// Sets the reason in the crash report; the first call counts. False when no report is installed.
bool note_crash_reason(std::string_view reason);

}  // namespace coxswain
