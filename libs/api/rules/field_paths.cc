#include "libs/api/rules/field_paths.h"

#include <set>

namespace coxswain::api {

std::string step_to_member(const std::string& name, bool is_first) {
  if (!name.empty() && name.find_first_of(".[]\" ") == name.npos) return is_first ? name : "." + name;
  return "[" + json::write(name) + "]";
}

std::vector<std::string> steps_to_items(const json::Array& items) {
  std::vector<std::string> steps;
  for (const char* member : {"name", "type", "key", "mountPath", "ip", "containerPort", "port"}) {
    steps.clear();
    for (const json::Value& item : items) {
      const json::Value* id = item.find(member);
      if (id == nullptr || !(id->is_string() || id->is_integer())) break;
      const bool is_word = id->is_string() && id->as_string().find_first_of("[]\"") == std::string::npos;
      steps.push_back("[" + std::string(member) + "=" + (is_word ? id->as_string() : json::write(*id)) + "]");
    }
    if (std::set<std::string_view>(steps.begin(), steps.end()).size() == items.size()) return steps;
  }
  steps.clear();
  while (steps.size() < items.size()) steps.push_back("[" + std::to_string(steps.size()) + "]");
  return steps;
}

}  // namespace coxswain::api
