// A queue of groups of sorted items. Groups are served round-robin, so that a group with very many items does
// not hold up the others. An operation takes O(log n), and the memory grows with the items. Not thread-safe.
#pragma once

#include <cstddef>
#include <list>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "libs/common/base/text_map.h"

namespace coxswain {

// The namespace of a key "namespace/name"; "" for a cluster-scoped object.
inline std::string_view namespace_of_key(std::string_view key) {
  const std::size_t slash = key.find('/');
  return slash == std::string_view::npos ? std::string_view() : key.substr(0, slash);
}

template <typename Item>
class Turns {
 public:
  bool empty() const { return turns_.empty(); }
  std::size_t size() const { return size_; }
  std::size_t size(std::string_view group) const {
    const auto at = groups_.find(group);
    return at == groups_.end() ? 0 : at->second.items.size();
  }

  void insert(std::string_view group, Item item) {
    auto at = groups_.find(group);
    if (at == groups_.end()) {
      at = groups_.emplace(group, Group{}).first;
      at->second.turn = turns_.insert(turns_.end(), at->first);
    }
    size_ += at->second.items.insert(std::move(item)).second ? 1 : 0;
  }

  void erase(std::string_view group, const Item& item) {
    const auto at = groups_.find(group);
    if (at == groups_.end()) return;
    size_ -= at->second.items.erase(item);
    if (at->second.items.empty()) drop(at);
  }

  // The first item of the group whose turn it is. The queue must not be empty.
  const Item& next() const { return *groups_.find(turns_.front())->second.items.begin(); }

  // Removes next(), and advances to the next group.
  Item pop() {
    const auto at = groups_.find(turns_.front());
    Group& group = at->second;
    Item item = std::move(group.items.extract(group.items.begin()).value());
    --size_;
    if (group.items.empty())
      drop(at);
    else
      turns_.splice(turns_.end(), turns_, group.turn);
    return item;
  }

 private:
  struct Group {
    std::set<Item> items;                   // never empty
    std::list<std::string>::iterator turn;  // the group's position in turns_
  };
  void drop(typename TextMap<Group>::iterator group) {
    turns_.erase(group->second.turn);
    groups_.erase(group);
  }

  TextMap<Group> groups_;
  std::list<std::string> turns_;  // the next group first
  std::size_t size_ = 0;
};

}  // namespace coxswain
