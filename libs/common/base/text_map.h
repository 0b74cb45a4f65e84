// Hash containers with string keys that resist hash flooding. std::hash has no secret seed, so a client could
// compute colliding keys and make every lookup linear. `tools/tidy` therefore refuses std::hash for strings.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace coxswain {

// SipHash-1-3 with a key that each process chooses at startup.
std::size_t hash_text(std::string_view text);

struct TextHash {
  using is_transparent = void;  // allows lookups by std::string_view
  // Deliberately not noexcept. This makes libstdc++ cache each element's hash and compare it before the key.
  std::size_t operator()(std::string_view text) const { return hash_text(text); }
};

template <typename Value>
using TextMap = std::unordered_map<std::string, Value, TextHash, std::equal_to<>>;
using TextSet = std::unordered_set<std::string, TextHash, std::equal_to<>>;

// These containers do not own their keys, which must outlive them.
template <typename Value>
using TextViewMap = std::unordered_map<std::string_view, Value, TextHash, std::equal_to<>>;
using TextViewSet = std::unordered_set<std::string_view, TextHash, std::equal_to<>>;

}  // namespace coxswain
