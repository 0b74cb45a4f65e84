// The addresses that the author of a Service has chosen. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

// An address that the user has set in a Service, as opposed to one that the cluster has allocated.
struct ChosenAddress {
  std::string path;
  std::string ip;
};

std::vector<ChosenAddress> chosen_addresses(const json::Value& service);

}  // namespace coxswain::registry
