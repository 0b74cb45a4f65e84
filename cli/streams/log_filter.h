// Makes the log of a container safe for a terminal. Colours stay, and all other control characters become
// visible (terminal.h): they could write to the clipboard, rename the window or erase earlier lines. Pure.
#pragma once

#include <string>
#include <string_view>

namespace coxswain::cli::streams {

class LogFilter {
 public:
  // Holds back the start of a colour or a character until its rest arrives. A carriage return stays, because
  // progress bars need it.
  std::string feed(std::string_view bytes);
  // Returns what was held back, and turns the colours of the log off.
  std::string finish();

 private:
  std::string held_;
  bool has_coloured_ = false;
};

// For a whole line among those of other containers. It cannot return to its start to cover its prefix.
std::string filtered_log_line(std::string_view line);

}  // namespace coxswain::cli::streams
