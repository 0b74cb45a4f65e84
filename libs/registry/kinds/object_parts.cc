#include "libs/registry/kinds/object_parts.h"

#include <algorithm>

#include "libs/common/json/members.h"

namespace coxswain::registry {

const json::Value& part_of(const json::Value& object, std::string_view key) {
  static const json::Value empty = json::Value::object();
  const json::Value* part = json::object_at(object, key);
  return part == nullptr ? empty : *part;
}

std::int64_t number_in(const json::Value& object, const char* section, const char* key) {
  return part_of(object, section).get_int(key);
}

bool same_but_for(const json::Value& a, const json::Value& b, const std::vector<std::string_view>& ignored) {
  if (!a.is_object() || !b.is_object()) return a == b;
  const auto counts = [&](const json::Member& member) {
    return std::ranges::count(ignored, member.first) == 0;
  };
  return std::ranges::count_if(a.as_object(), counts) == std::ranges::count_if(b.as_object(), counts) &&
         std::ranges::all_of(a.as_object(), [&](const json::Member& member) {
           const json::Value* other = b.find(member.first);
           return !counts(member) || (other != nullptr && *other == member.second);
         });
}

json::Value& object_in(json::Value& object, const char* key) {
  json::Value& member = object[key];
  if (member.is_null()) member = json::Value::object();
  return member;
}

void clear_status(const Context&, json::Value& object) { object.erase("status"); }

}  // namespace coxswain::registry
