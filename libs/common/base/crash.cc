#include "libs/common/base/crash.h"

#include <cxxabi.h>
#include <execinfo.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <exception>
#include <memory>
#include <new>
#include <string>
#include <typeinfo>

namespace coxswain {
namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool kSanitized = true;  // the sanitizers' own reports say more
#else
constexpr bool kSanitized = false;
#endif
constexpr int kMaxFrames = 64;
constexpr unsigned kMaxSeconds = 5;  // a report that hangs must not keep a dead process alive

std::array<char, 64> program_name{};  // empty: no report is installed
std::atomic<bool> reason_taken{false};
std::atomic<bool> reason_complete{false};
std::array<char, 1024> reason_text{};
std::atomic<pid_t> reporter{0};  // the thread that writes the report

// A bounded line buffer on the stack, because a signal handler must not allocate or lock.
class Line {
 public:
  void add(std::string_view text) {
    for (const char c : text) {
      if (length_ < buffer_.size()) buffer_[length_++] = c;
    }
  }
  void add_quoted(std::string_view text) {
    add("\"");
    for (const char c : text) {
      const bool plain = static_cast<unsigned char>(c) >= 0x20 && c != '"' && c != '\\';
      add(plain ? std::string_view(&c, 1) : std::string_view(" "));
    }
    add("\"");
  }
  void add_number(std::int64_t value, int digits) {
    std::array<char, 20> text{};
    for (int i = digits - 1; i >= 0; --i, value /= 10) text[i] = static_cast<char>('0' + value % 10);
    add({text.data(), static_cast<std::size_t>(digits)});
  }
  void write_to(int fd) const {
    if (write(fd, buffer_.data(), length_) < 0) return;  // the report cannot be written anywhere else
  }

 private:
  std::array<char, 2048> buffer_;
  std::size_t length_ = 0;
};

void add_time(Line& line) {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  const std::chrono::sys_seconds time{std::chrono::seconds(now.tv_sec)};
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::int64_t second = (time - day).count();
  line.add_number(static_cast<int>(date.year()), 4);
  line.add("-");
  line.add_number(static_cast<unsigned>(date.month()), 2);
  line.add("-");
  line.add_number(static_cast<unsigned>(date.day()), 2);
  line.add("T");
  line.add_number(second / 3600, 2);
  line.add(":");
  line.add_number(second / 60 % 60, 2);
  line.add(":");
  line.add_number(second % 60, 2);
  line.add(".");
  line.add_number(now.tv_nsec / 1'000'000, 3);
  line.add("Z");
}

void report(int signal) {
  Line line;
  add_time(line);
  line.add(" E crashed program=");
  line.add_quoted(program_name.data());
  line.add(" signal=\"SIG");
  const char* const name = sigabbrev_np(signal);
  line.add(name == nullptr ? "?" : name);
  line.add("\"");
  if (reason_complete.load()) {
    line.add(" reason=");
    line.add_quoted(reason_text.data());
  }
  line.add("\n");
  line.write_to(STDERR_FILENO);
  std::array<void*, kMaxFrames> frames{};
  backtrace_symbols_fd(frames.data(), backtrace(frames.data(), kMaxFrames), STDERR_FILENO);
}

void on_crash(int signal) {
  pid_t first = 0;  // becomes the thread that writes the report, if there is one already
  if (reporter.compare_exchange_strong(first, gettid())) {
    std::signal(SIGALRM, SIG_DFL);
    alarm(kMaxSeconds);
    report(signal);
  } else if (first != gettid()) {
    while (true) pause();  // another thread crashed first: it writes its report, then terminates the process
  }
  std::signal(signal, SIG_DFL);
  raise(signal);  // delivered when this handler returns
}

// Runs on the stack of the throw, because an uncaught exception does not unwind the stack.
[[noreturn]] void on_terminate() {
  if (const std::type_info* const type = abi::__cxa_current_exception_type(); type != nullptr) {
    int status = 0;
    const char* const readable = abi::__cxa_demangle(type->name(), nullptr, nullptr, &status);
    std::string reason = readable == nullptr ? type->name() : readable;
    try {
      throw;
    } catch (const std::exception& error) {
      reason = reason + ": " + error.what();
    } catch (...) {  // only the exception's type can be reported
    }
    note_crash_reason(reason);
  }
  std::abort();
}

// The stack on which a thread's signal handler runs, because the thread's own stack may be full.
class SignalStack {
 public:
  SignalStack() { use(0); }
  ~SignalStack() { use(SS_DISABLE); }

 private:
  static constexpr std::size_t kBytes = 64 << 10;
  void use(int flags) const {
    const stack_t stack{.ss_sp = memory_.get(), .ss_flags = flags, .ss_size = kBytes};
    if (memory_ != nullptr) sigaltstack(&stack, nullptr);
  }
  const std::unique_ptr<char[]> memory_{new (std::nothrow) char[kBytes]};
};

}  // namespace

bool note_crash_reason(std::string_view reason) {
  if (program_name[0] == '\0') return false;
  if (!reason_taken.exchange(true)) {
    reason_text[reason.copy(reason_text.data(), reason_text.size() - 1)] = '\0';
    reason_complete.store(true);
  }
  return true;
}

void report_stack_overflows() {
  if (program_name[0] == '\0') return;
  thread_local const SignalStack stack;
}

void install_crash_report(std::string_view program) {
  if (kSanitized) return;
  program.copy(program_name.data(), program_name.size() - 1);
  std::set_terminate(on_terminate);
  void* frame = nullptr;
  backtrace(&frame, 1);  // the first call loads a library, which a signal handler must not do
  report_stack_overflows();
  struct sigaction action {};
  action.sa_handler = on_crash;
  action.sa_flags = SA_ONSTACK;
  sigfillset(&action.sa_mask);
  sigdelset(&action.sa_mask, SIGALRM);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT}) sigaction(signal, &action, nullptr);
}

}  // namespace coxswain
