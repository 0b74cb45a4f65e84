// The files of `fileKeyRef`. They have comments, and lines of the form NAME='value'. A value may have several
// lines.
#pragma once

#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

// Returns the first value of `key`, or "". An error names the line but not its text, which may be secret.
Result<std::string_view> find_in_env_file(std::string_view text, std::string_view key);

}  // namespace coxswain::kubelet
