#include "libs/registry/kinds/volume_cells.h"

#include <algorithm>

namespace coxswain::registry {

std::string access_modes_cell(const json::Value* modes) {
  struct Mode {
    const char* name;
    const char* shown;
  };
  constexpr Mode kModes[] = {{"ReadWriteOnce", "RWO"},
                             {"ReadOnlyMany", "ROX"},
                             {"ReadWriteMany", "RWX"},
                             {"ReadWriteOncePod", "RWOP"}};
  std::string text;
  if (modes == nullptr || !modes->is_array()) return text;
  const json::Array& list = modes->as_array();
  for (const Mode& mode : kModes) {
    if (std::ranges::contains(list, json::Value(mode.name)))
      text += (text.empty() ? "" : ",") + std::string(mode.shown);
  }
  return text;
}

std::string phase_cell(const json::Value& object) {
  if (object.find_path({"metadata", "deletionTimestamp"}) != nullptr) return "Terminating";
  return object.get_string_path({"status", "phase"});
}

}  // namespace coxswain::registry
