// Recognizes the objects that are encrypted in the store, so that the audit log can leave them out even if
// they were sent to the URL of another kind by mistake. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

class Catalogue;

struct SealedKinds {
  // `resources` have the form `secrets` or `widgets.example.com`.
  static SealedKinds of(const Catalogue& catalogue, const std::vector<std::string>& resources);
  // Whether `body` is such an object. The version and the group of a known kind do not matter, because a
  // sender who chose the wrong URL may have them wrong, too.
  bool is_one(const json::Value& body) const;
  bool is_in(const json::Value& body) const;  // also looks at the items of lists

  std::vector<std::string> kinds;
  std::vector<std::string> groups;  // of the resources without a definition, whose kinds are not known
};

}  // namespace coxswain::registry
