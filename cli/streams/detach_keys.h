// Finds the keys with which a user leaves `coxctl attach` and lets the process run. Pure.
#pragma once

#include <string>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::cli::streams {

class DetachKeys {
 public:
  DetachKeys() = default;                                  // no keys detach
  static Result<DetachKeys> parse(std::string_view text);  // "ctrl-p,ctrl-q"

  // Returns the input for the process. Keys that may begin the sequence are held back.
  std::string filter(std::string_view typed);
  bool were_pressed() const { return !keys_.empty() && held_ == keys_; }

 private:
  std::string keys_, held_;
};

}  // namespace coxswain::cli::streams
