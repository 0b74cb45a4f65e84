// The objects that a pod references in its namespace. The pod's node may read them. Pure.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

struct PodReference {
  std::string_view resource;  // such as "secrets"
  std::string name;
  auto operator<=>(const PodReference&) const = default;
};

// Returns the pod's ServiceAccount, Secrets, ConfigMaps, PersistentVolumeClaims and ResourceClaims. The list
// may contain duplicates.
std::vector<PodReference> references_of(const json::Value& pod);

// A set of references that takes little more memory than their names. Each `resource` must be a string
// literal, as in the result of references_of().
class ReferenceSet {
 public:
  ReferenceSet() = default;
  explicit ReferenceSet(std::vector<PodReference> references);
  bool contains(std::string_view resource, std::string_view name) const;
  std::size_t bytes() const;

 private:
  struct Item {
    std::uint32_t begin, size;  // a range of names_
  };
  struct Group {
    std::string_view resource;
    std::vector<Item> items;  // sorted by name
  };
  std::vector<Group> groups_;
  std::string names_;
};

}  // namespace coxswain::registry
