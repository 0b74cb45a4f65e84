// The api-server gives the controller-manager less than its role says (decision 0069).
#pragma once

#include <string_view>

namespace coxswain::registry {

inline constexpr std::string_view kControllerManagerUser = "system:kube-controller-manager";

}  // namespace coxswain::registry
