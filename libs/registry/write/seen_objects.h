// The other objects that admission plugins have read, so that each is read only once.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

// A read that has failed is not kept.
struct SeenObjects {
  using Pointer = std::shared_ptr<const json::Value>;
  // A key has the plural, the group, the namespace and the name.
  using Key = std::tuple<std::string, std::string, std::string, std::string>;
  // Looks up keys without copying their strings. Clang 14 cannot compare the two kinds of tuple directly.
  struct Less {
    using is_transparent = void;
    using View = std::tuple<std::string_view, std::string_view, std::string_view, std::string_view>;
    bool operator()(const View& a, const View& b) const {
      // Most plurals differ in length, which is faster to compare than their text.
      const std::size_t left = std::get<0>(a).size(), right = std::get<0>(b).size();
      return left != right ? left < right : a < b;
    }
  };
  std::map<Key, Pointer, Less> objects;             // null if the object does not exist
  std::map<Key, std::vector<Pointer>, Less> lists;  // the name in these keys is empty
  std::optional<bool> has_admission_objects;
  std::optional<bool> has_mutating_objects;  // webhook configurations, policies or bindings
  // The last namespace that accepted new objects, and the revision of the key that says so (namespace.cc).
  std::string open_namespace;
  std::int64_t open_revision = 0;
};

}  // namespace coxswain::registry
