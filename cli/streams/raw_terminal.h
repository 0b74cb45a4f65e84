// Passes every key of the terminal on stdin to the program, while an object of this class lives. The terminal
// gets its old mode back at the end, and also before a signal kills or stops the process. Only one object may
// live at a time. Afterwards the earlier signal handlers apply again.
#pragma once

#include <string>

namespace coxswain::cli::streams {

struct TerminalSize {
  int width = 0, height = 0;  // 0: unknown
};

class RawTerminal {
 public:
  // `enter` and `leave` are written to stdout whenever the terminal becomes raw, or gets its old mode back.
  explicit RawTerminal(const char* enter = "", const char* leave = "");
  ~RawTerminal();
  RawTerminal(const RawTerminal&) = delete;
  RawTerminal& operator=(const RawTerminal&) = delete;

  int resized_fd() const;    // becomes readable when the size changes
  TerminalSize take_size();  // resets resized_fd()
};

}  // namespace coxswain::cli::streams
