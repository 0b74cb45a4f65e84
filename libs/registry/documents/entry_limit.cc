#include "libs/registry/documents/entry_limit.h"

#include <string>

namespace coxswain::registry {
namespace {

// The types of the members have not been checked yet.
std::size_t entries_in(const api::schema::Type& type, const json::Value& object, bool is_top = false) {
  using api::schema::Container;
  using api::schema::Kind;
  if (!object.is_object()) return 0;
  std::size_t count = 0;
  for (const auto& [name, value] : object.as_object()) {
    const api::schema::Field* field = value.is_object() || value.is_array() ? type.find(name) : nullptr;
    if (field == nullptr) continue;
    const bool is_struct = field->kind == Kind::kStruct;
    if (value.is_object()) {
      if (is_struct && field->container == Container::kOne) count += entries_in(*field->type, value);
      if (field->kind == Kind::kString && !is_top) count += value.as_object().size();
    } else if (type.name.ends_with(".ObjectMeta")) {  // counts finalizers and owner references
      count += value.as_array().size();
    } else if (is_struct) {
      for (const json::Value& element : value.as_array()) count += entries_in(*field->type, element);
    }
  }
  return count;
}

// Counts the members and elements at all levels. It needs no schema, so it is much faster than entries_in().
std::size_t values_in(const json::Value& value) {
  std::size_t count = 0;
  if (value.is_object()) {
    for (const json::Member& member : value.as_object()) count += 1 + values_in(member.second);
  } else if (value.is_array()) {
    for (const json::Value& element : value.as_array()) count += 1 + values_in(element);
  }
  return count;
}

}  // namespace

void check_entry_limit(const api::schema::Type& type, const json::Value* old, const json::Value& object,
                       api::StatusCauses& out) {
  if (values_in(object) <= kMostEntries) return;
  const std::size_t count = entries_in(type, object, true);
  if (count <= kMostEntries || (old != nullptr && count <= entries_in(type, *old, true))) return;
  out.push_back({"FieldValueTooMany",
                 "Too many: " + std::to_string(count) + ": must have at most " +
                     std::to_string(kMostEntries) +
                     " labels, annotations, finalizers, owner references and keys of selectors together",
                 "metadata"});
}

}  // namespace coxswain::registry
