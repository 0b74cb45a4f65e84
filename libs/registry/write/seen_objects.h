// The other objects that admission plugins have read, so that each is read only once.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

// A read that has failed is not kept.
struct SeenObjects {
  using Pointer = std::shared_ptr<const json::Value>;
  using Key =
      std::tuple<std::string, std::string, std::string, std::string>;  // plural, group, namespace and name
  std::map<Key, Pointer, std::less<>> objects;                         // null if the object does not exist
  std::map<Key, std::vector<Pointer>, std::less<>> lists;              // the names are empty
};

}  // namespace coxswain::registry
