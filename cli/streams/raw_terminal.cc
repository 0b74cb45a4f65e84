#include "cli/streams/raw_terminal.h"

#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>

namespace coxswain::cli::streams {
namespace {

constexpr int kHandledSignals[] = {SIGHUP,  SIGINT,  SIGQUIT, SIGILL,  SIGTRAP, SIGABRT, SIGBUS,
                                   SIGFPE,  SIGUSR1, SIGSEGV, SIGUSR2, SIGPIPE, SIGALRM, SIGTERM,
                                   SIGXCPU, SIGXFSZ, SIGSYS,  SIGTSTP, SIGCONT, SIGWINCH};

// The state of the signal handler.
termios old_mode, raw_mode;
struct sigaction old_actions[NSIG];
int resize_event = -1;
const char *enter_text = "", *leave_text = "";
volatile std::sig_atomic_t has_entered = 0;

void set_entered(bool entered) {
  if (has_entered == entered) return;
  has_entered = entered;
  const char* text = entered ? enter_text : leave_text;
  if (*text != '\0') [[maybe_unused]]
    const ssize_t ignored = ::write(STDOUT_FILENO, text, std::strlen(text));
}

void on_terminal_signal(int number) {
  const int old_errno = errno;
  if (number != SIGWINCH && number != SIGCONT) {
    set_entered(false);
    ::tcsetattr(STDIN_FILENO, TCSANOW, &old_mode);
    struct sigaction ours;
    ::sigaction(number, &old_actions[number], &ours);
    ::raise(number);  // returns only if the process survives the signal, or continues after a stop
    ::sigaction(number, &ours, nullptr);
  }
  if (number != SIGWINCH) ::tcsetattr(STDIN_FILENO, TCSANOW, &raw_mode);
  if (number != SIGWINCH) set_entered(true);
  ::eventfd_write(resize_event, 1);
  errno = old_errno;
}

}  // namespace

RawTerminal::RawTerminal(const char* enter, const char* leave) {
  enter_text = enter;
  leave_text = leave;
  ::tcgetattr(STDIN_FILENO, &old_mode);
  raw_mode = old_mode;
  ::cfmakeraw(&raw_mode);
  resize_event = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  struct sigaction action {};
  action.sa_handler = on_terminal_signal;
  action.sa_flags = SA_RESTART | SA_NODEFER | SA_ONSTACK;
  for (const int number : kHandledSignals) ::sigaction(number, &action, &old_actions[number]);
  ::tcsetattr(STDIN_FILENO, TCSANOW, &raw_mode);
  set_entered(true);
}

RawTerminal::~RawTerminal() {
  enter_text = "";
  set_entered(false);
  raw_mode = old_mode;  // a signal in the next moment must not make the terminal raw again
  ::tcsetattr(STDIN_FILENO, TCSANOW, &old_mode);
  for (const int number : kHandledSignals) ::sigaction(number, &old_actions[number], nullptr);
  has_entered = 0;
  ::close(resize_event);
}

int RawTerminal::resized_fd() const { return resize_event; }

TerminalSize RawTerminal::take_size() {
  eventfd_t ignored;
  ::eventfd_read(resize_event, &ignored);
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0) ::ioctl(STDIN_FILENO, TIOCGWINSZ, &size);
  return {size.ws_col, size.ws_row};
}

}  // namespace coxswain::cli::streams
