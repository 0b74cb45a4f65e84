#pragma once

#include "libs/common/json/json.h"

namespace coxswain::json {

// Estimates the memory of a parsed value. Short values make it much more than the size of the text.
inline std::size_t memory_of(const Value& value) {
  std::size_t bytes = sizeof(Member);
  if (value.is_string()) return bytes + value.as_string().size();
  if (value.is_array()) {
    for (const Value& item : value.as_array()) bytes += memory_of(item);
  } else if (value.is_object()) {
    for (const Member& member : value.as_object()) bytes += member.first.size() + memory_of(member.second);
  }
  return bytes;
}

}  // namespace coxswain::json
