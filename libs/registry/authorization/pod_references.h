// The objects of its namespace that a pod names. Its node may read them. Pure.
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

// Its ServiceAccount, Secrets, ConfigMaps, PersistentVolumeClaims and ResourceClaims. An object that the pod
// names several times is in the list several times.
std::vector<PodReference> references_of(const json::Value& pod);

// A set of references without duplicates, in little more memory than their names take. Their resources must
// be literals, as those of references_of() are.
class ReferenceSet {
 public:
  ReferenceSet() = default;
  explicit ReferenceSet(std::vector<PodReference> references);
  bool contains(std::string_view resource, std::string_view name) const;
  std::size_t bytes() const;

 private:
  struct Item {
    std::uint32_t begin, size;  // in names_
  };
  struct Group {
    std::string_view resource;
    std::vector<Item> items;  // sorted by name
  };
  std::vector<Group> groups_;
  std::string names_;
};

}  // namespace coxswain::registry
