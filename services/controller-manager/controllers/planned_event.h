// An event that a controller records after it has executed its plan.
#pragma once

#include <string>

namespace coxswain::controllers {

struct PlannedEvent {
  bool warning = false;
  std::string reason;
  std::string message;
};

}  // namespace coxswain::controllers
