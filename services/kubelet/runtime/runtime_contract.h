// The contract of every Runtime, as one test suite: the test of each runtime runs it, and so does
// fake_runtime_test.cc.
#pragma once

#include <string>

#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Reports failures to Catch2. `image` holds cat, sh, sleep and true, and is present. Sandboxes can get
// addresses.
void check_runtime_contract(Runtime& runtime, const std::string& image);

}  // namespace coxswain::kubelet
