// Limits the time that Docker spends on the environment of a new container.
#pragma once

#include <string>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

// Docker splits all variables again for each variable of the image, and cannot be interrupted meanwhile.
Result<void> check_variable_count(const std::vector<std::string>& of_image,
                                  const std::vector<std::string>& of_container);

}  // namespace coxswain::kubelet
