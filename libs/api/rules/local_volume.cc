#include "libs/api/rules/local_volume.h"

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::api {

bool is_on_disk_of(const json::Value& volume, std::string_view node) {
  if (volume.get_string_path({"spec", "csi", "driver"}) != kLocalDriver) return false;
  for (const json::Value& term :
       json::list_at_path(volume, {"spec", "nodeAffinity", "required", "nodeSelectorTerms"})) {
    for (const json::Value& expression : json::list_at(term, "matchExpressions"))
      if (json::has_string(json::list_at(expression, "values"), node)) return true;
  }
  return false;
}

std::string deleted_on_node_selector(std::string_view node) {
  return std::string(kDeletedOnNode) + "=" + std::string(node);
}

}  // namespace coxswain::api
