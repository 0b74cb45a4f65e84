// Rules that ConfigMaps and Secrets have in common: keys, a size, and `immutable`.
#pragma once

#include <cstdint>
#include <string>

#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {

inline constexpr std::size_t kMaxDataBytes = 1024 * 1024;

// `data` may be null.
void validate_data_keys(const json::Value* data, const std::string& path, FieldErrors& errors);
// The decoded size of base64 text: three bytes for four characters, less the padding.
std::size_t decoded_size(const std::string& text);
// How many members `object` has under `key`.
std::int64_t member_count(const json::Value& object, const char* key);
// Rejects changes to the data when `immutable` is set, and changes to the type of a Secret.
void validate_data_update(const json::Value& old, const json::Value& object, FieldErrors& errors);

template <CheckObject kCheck>
void validate_data_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_data_update(old, object, errors);
  kCheck(object, errors);
}

}  // namespace coxswain::registry
