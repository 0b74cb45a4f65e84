#include "libs/api/rules/local_volume.h"

#include <algorithm>

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::api {

std::vector<std::string> nodes_of_volume(const json::Value& volume) {
  std::vector<std::string> nodes;
  for (const json::Value& term :
       json::list_at_path(volume, {"spec", "nodeAffinity", "required", "nodeSelectorTerms"})) {
    for (const json::Value& rule : json::list_at(term, "matchExpressions")) {
      if (rule.get_string("key") != "kubernetes.io/hostname" || rule.get_string("operator") != "In") continue;
      for (std::string& node : json::strings_in(json::list_at(rule, "values")))
        nodes.push_back(std::move(node));
    }
  }
  return nodes;
}

bool is_on_disk_of(const json::Value& volume, std::string_view node) {
  return volume.get_string_path({"spec", "csi", "driver"}) == kLocalDriver &&
         std::ranges::count(nodes_of_volume(volume), node) > 0;
}

std::string deleted_on_node_selector(std::string_view node) {
  return std::string(kDeletedOnNode) + "=" + std::string(node);
}

}  // namespace coxswain::api
