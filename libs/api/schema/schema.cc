#include "libs/api/schema/schema.h"

#include <algorithm>
#include <cstring>

#include "libs/common/base/same_name.h"

namespace coxswain::api::schema {

const Field* Type::find(std::string_view json_name) const {
  if (json_name.empty()) return nullptr;
  // This search must be fast, because each write looks up every member several times. It scans the tags
  // (hashes of the field names), which fit into one cache line per type.
  const std::uint8_t tag = field_tag(json_name);
  std::size_t i = 0;
  if (!tags.empty()) {
    const void* const first = std::memchr(tags.data(), tag, tags.size());
    if (first == nullptr) return nullptr;
    i = static_cast<const std::uint8_t*>(first) - tags.data();
  }
  for (; i < fields.size(); ++i) {
    if ((tags.empty() || tags[i] == tag) && same_name(fields[i].name, json_name)) return &fields[i];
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
