#include "libs/api/apply/other_versions.h"

#include <map>
#include <utility>
#include <vector>

namespace coxswain::api::apply {
namespace {

ApiResult<json::Value> in_version(const OtherVersions& versions, std::string_view api_version,
                                  const json::Value& object) {
  if (object.get_string("apiVersion") == api_version) return object;
  return versions.convert(object, api_version);
}

// Returns `whole` in this version, without the fields of `given_up` that are neither in `pruned` nor `owned`.
// Without `given_up`, all fields count as given up.
ApiResult<json::Value> restore_in(const OtherVersions& versions, std::string_view api_version,
                                  const json::Value& whole, const json::Value& pruned,
                                  std::optional<std::string_view> given_up, std::string_view owned) {
  const KindSchema kind = *versions.schema_of(api_version);
  COX_ASSIGN_OR_RETURN(json::Value result, in_version(versions, api_version, whole));
  COX_ASSIGN_OR_RETURN(const json::Value rest, in_version(versions, api_version, pruned));
  // A conversion may have given a removed field its default. Such a field must not get its old value back.
  const std::string reset = compare(kind, result, rest, {.applied = true}).changed;
  const std::string remaining = difference(FieldSet(fields_of(kind, rest)), FieldSet(reset));
  const std::string all = given_up ? std::string(*given_up) : fields_of(kind, result);
  prune(kind, FieldSet(all), FieldSet(unite(FieldSet(remaining), FieldSet(owned))), result);
  return result;
}

}  // namespace

ApiResult<Changes> compare_in(const OtherVersions& versions, std::string_view api_version,
                              const json::Value& before, const json::Value& after, const Comparison& how) {
  // Both are requested before the first error is returned, so that a webhook can convert them in parallel.
  const ApiResult<json::Value> old = in_version(versions, api_version, before);
  const ApiResult<json::Value> now = in_version(versions, api_version, after);
  if (!old.ok()) return old.error();
  if (!now.ok()) return now.error();
  return compare(*versions.schema_of(api_version), *old, *now, how);
}

// As in Kubernetes, the fields are removed first. Then those that are still owned are restored, version by
// version. The last step restores the fields that the first one has removed only together with their parents.
ApiResult<json::Value> prune_across_versions(const OtherVersions& versions, const Manager& earlier,
                                             Managers& managers, const json::Value& object) {
  std::map<std::string_view, std::vector<std::string_view>> owned{{earlier.api_version, {""}}};
  for (const Manager& manager : managers.all()) {
    const bool is_known = versions.schema_of(manager.api_version).has_value();
    owned[is_known ? manager.api_version : earlier.api_version].push_back(manager.fields);
  }
  COX_ASSIGN_OR_RETURN(json::Value pruned, in_version(versions, earlier.api_version, object));
  prune(*versions.schema_of(earlier.api_version), FieldSet(earlier.fields),
        FieldSet(unite_all(owned[earlier.api_version])), pruned);
  for (const auto& [version, sets] : owned) {
    if (version == earlier.api_version) continue;
    COX_ASSIGN_OR_RETURN(pruned, restore_in(versions, version, object, pruned, {}, unite_all(sets)));
  }
  COX_ASSIGN_OR_RETURN(pruned, restore_in(versions, earlier.api_version, object, pruned, earlier.fields, ""));
  return in_version(versions, object.get_string("apiVersion"), pruned);
}

}  // namespace coxswain::api::apply
