// A write of one object, as one value, whatever verb or subresource began it. The steps of the write path
// (path.h) and the admission plugins work on it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/json/json.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

enum class Action : std::uint8_t { kCreate, kUpdate, kDelete };

struct Operation {
  Action action = Action::kUpdate;
  std::string_view group;  // "" is core
  std::string_view resource;
  std::string_view subresource;      // "": the object itself
  std::string ns;                    // "": cluster scope
  std::string name;                  // "": a new object that has no name yet
  const UserInfo* user = nullptr;    // never null
  const json::Value* old = nullptr;  // the stored object; null for a new object
  json::Value object;  // the object after the write; for a deletion, the final state for watches
  bool dry_run = false;

  // Whether an object of this kind is created or changed, and not only its status.
  bool writes(std::string_view g, std::string_view r) const {
    return action != Action::kDelete && subresource.empty() && resource == r && group == g;
  }
};

}  // namespace coxswain::registry
