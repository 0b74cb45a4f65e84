// The untyped half of Lister<T> (informer.h): objects by key, and by the values of index functions. It is
// compiled once, not for each type.
#pragma once

#include <memory>
#include <shared_mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "libs/common/base/text_map.h"

namespace coxswain::client {

// Thread-safe.
class ObjectCache {
 public:
  using Pointer = std::shared_ptr<const void>;
  // A type-erased index function. `call` knows the real types of the function and the object.
  struct Index {
    void (*function)();
    std::vector<std::string> (*call)(void (*function)(), const void* object);
  };

  Pointer get(const std::string& key) const;  // null: no such object
  std::vector<Pointer> list() const;          // in no particular order
  std::vector<Pointer> by_index(const Index& index, const std::string& value) const;
  std::vector<Pointer> in_namespace(const std::string& ns) const;
  std::vector<std::string> keys() const;
  std::size_t size() const;

  Pointer put(const std::string& key, Pointer object);  // returns the previous object
  Pointer take(const std::string& key);

 private:
  struct Entries {
    Index index;
    TextMap<TextSet> keys;  // object keys by index value
  };
  static std::vector<std::string> values_of(const Index& index, const std::string& key, const void* object);
  // The caller holds mutex_.
  static void add(Entries& entries, const std::string& key, const void* object);
  void remove_from_indexes(const std::string& key, const void* object);
  std::vector<Pointer> found(const Entries& entries, const std::string& value) const;

  mutable std::shared_mutex mutex_;
  // guarded by mutex_
  TextMap<Pointer> objects_;
  mutable std::unordered_map<void (*)(), Entries> indexes_;  // an index is added on first use
};

}  // namespace coxswain::client
