// Reads a part of a document. A part that is missing is a null value, so these calls can be nested.
#pragma once

#include <algorithm>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::json {

inline const Value& member_or_null(const Value& object, std::string_view name) {
  static const Value absent;
  const Value* member = object.find(name);
  return member == nullptr ? absent : *member;
}

// `path` has dots, as in "spec.nodeName". An empty path names `object` itself.
inline const Value& at(const Value& object, std::string_view path) {
  const Value* value = &object;
  while (!path.empty()) {
    const std::size_t dot = std::min(path.find('.'), path.size());
    value = &member_or_null(*value, path.substr(0, dot));
    path.remove_prefix(std::min(dot + 1, path.size()));
  }
  return *value;
}

}  // namespace coxswain::json
