#include "libs/api/schema/schema.h"

#include <algorithm>

namespace coxswain::api::schema {

const Field* Type::find(std::string_view json_name) const {
  if (json_name.empty()) return nullptr;
  // Every write looks up each of its members several times. The search compares only first letters, which
  // needs no calls, and few fields have the same one.
  const char letter = json_name.front();
  auto at = std::partition_point(by_name.begin(), by_name.end(),
                                 [&](std::uint16_t i) { return fields[i].name.front() < letter; });
  for (; at != by_name.end() && fields[*at].name.front() == letter; ++at) {
    if (fields[*at].name == json_name) return &fields[*at];
  }
  return nullptr;
}

const Type* find_type(std::string_view openapi_name) {
  const auto types = tables().types;
  const auto at = std::lower_bound(types.begin(), types.end(), openapi_name,
                                   [](const Type* type, std::string_view name) { return type->name < name; });
  return at != types.end() && (*at)->name == openapi_name ? *at : nullptr;
}

const Resource* find_resource(std::string_view group, std::string_view version, std::string_view plural) {
  for (const Resource& resource : tables().resources) {
    if (resource.plural == plural && resource.group == group && resource.version == version) return &resource;
  }
  return nullptr;
}

const Resource* find_kind(std::string_view group, std::string_view version, std::string_view kind) {
  for (const Resource& resource : tables().resources) {
    if (resource.kind == kind && resource.group == group && resource.version == version) return &resource;
  }
  return nullptr;
}

}  // namespace coxswain::api::schema
