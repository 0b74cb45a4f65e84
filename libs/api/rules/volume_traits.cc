#include "libs/api/rules/volume_traits.h"

#include <algorithm>

#include "libs/api/rules/storage_class.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::api {

VolumeTraits VolumeTraits::of(const json::Value& object, const std::string& size) {
  std::vector<std::string> modes = json::strings_in(json::list_at_path(object, {"spec", "accessModes"}));
  std::ranges::sort(modes);
  return {storage_class_of(object),
          object.get_string_path({"spec", "volumeMode"}),
          {modes.begin(), std::unique(modes.begin(), modes.end())},
          Quantity::parse(size).value_or({})};
}

bool VolumeTraits::satisfy(const VolumeTraits& wanted) const {
  return storage_class == wanted.storage_class && mode == wanted.mode && size >= wanted.size &&
         std::ranges::includes(access_modes, wanted.access_modes);
}

}  // namespace coxswain::api
