#include "services/kubelet/runtime/docker/variable_count.h"

#include <algorithm>
#include <cstdint>

namespace coxswain::kubelet {

Result<void> check_variable_count(const std::vector<std::string>& of_image,
                                  const std::vector<std::string>& of_container) {
  // A step stands for roughly 10 ns of Docker's time.
  constexpr std::uint64_t kMostSteps = 100'000'000, kStepsOfVariable = 8, kBytesOfStep = 64;
  std::uint64_t steps = 0;
  for (const auto* variables : {&of_image, &of_container}) {
    for (const std::string& text : *variables)
      steps += kStepsOfVariable + text.size() / kBytesOfStep + std::ranges::count(text, '=');
  }
  if (steps * of_image.size() <= kMostSteps) return {};
  return make_error(ErrorCode::kInvalidArgument, "Docker would take too long to merge the " +
                                                     std::to_string(of_image.size()) +
                                                     " environment variables of the image with the " +
                                                     std::to_string(of_container.size()) +
                                                     " of the container: use fewer or shorter variables");
}

}  // namespace coxswain::kubelet
