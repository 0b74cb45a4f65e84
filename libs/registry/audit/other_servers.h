// Repeats a search of the audit log on the other api-servers of the cluster (decision 0100).
#pragma once

#include <stop_token>
#include <string>
#include <vector>

#include "libs/common/json/json.h"
#include "libs/registry/request/core.h"

namespace coxswain::registry {

struct FoundEvents {
  json::Array events;
  std::string complete_since;  // older events may have been rotated away; "" if none were

  void add(FoundEvents more);
};

struct SearchedServer {
  std::string address;  // "10.0.0.1:6443"; empty if it is unknown
  std::string name{};   // its name as a member of the built-in store, or empty
  std::string error{};  // why it was not searched; empty if it was
  FoundEvents found{};
};

// The id of this api-server as a member of the built-in store, or "". Answers have it in the field `member`.
std::string own_member_id(const Core& core);

// Sends GET `target` to all other api-servers at once, and blocks for up to 20 s. The result begins with this
// api-server, which has no events. It also has the members of the store that are not running.
std::vector<SearchedServer> search_other_servers(const Core& core, const std::string& target,
                                                 const std::stop_token& stop);

}  // namespace coxswain::registry
