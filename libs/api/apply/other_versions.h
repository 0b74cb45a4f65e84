// A field can have another path in each API version of a kind. A manager's fields are paths in the version
// that it used, so the object must be converted to find out whether a write touches them. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "libs/api/apply/changes.h"
#include "libs/api/apply/managers.h"
#include "libs/api/meta/status.h"

namespace coxswain::api::apply {

struct OtherVersions {
  // Returns nothing if the kind has no such version.
  std::function<std::optional<KindSchema>(std::string_view api_version)> schema_of;
  std::function<ApiResult<json::Value>(const json::Value& object, std::string_view api_version)> convert;
};

// Like compare(), after converting both objects. The kind must have this version.
ApiResult<Changes> compare_in(const OtherVersions& versions, std::string_view api_version,
                              const json::Value& before, const json::Value& after, const Comparison& how);

// Like prune(): removes the fields of `earlier` that none of the `managers` owns in its own version. The kind
// must have the versions of `earlier` and of `object`.
ApiResult<json::Value> prune_across_versions(const OtherVersions& versions, const Manager& earlier,
                                             Managers& managers, const json::Value& object);

}  // namespace coxswain::api::apply
