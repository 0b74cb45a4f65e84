// The input chooses pods, namespaces and NetworkPolicies, and changes them. After each change, the packet
// rules of a node must allow exactly what the policies allow.
#include <cstdio>

#include "services/kubelet/policies/test_random.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::size_t used = 0;
  coxswain::kubelet::policies::RandomComparison comparison(
      [&](std::size_t bound) -> std::size_t { return used < size ? data[used++] % bound : 0; });
  for (int step = 0; step < 100 && used < size; ++step) {
    const std::string difference = comparison.step();
    if (!difference.empty()) std::fprintf(stderr, "%s\n", difference.c_str());
    COX_CHECK(difference.empty());
  }
  return 0;
}
