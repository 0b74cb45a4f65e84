#include "libs/client/object_cache.h"

#include <mutex>

#include "libs/client/resource.h"

namespace coxswain::client {

ObjectCache::Pointer ObjectCache::get(const std::string& key) const {
  std::shared_lock lock(mutex_);
  const auto it = objects_.find(key);
  return it == objects_.end() ? nullptr : it->second;
}

std::vector<ObjectCache::Pointer> ObjectCache::list() const {
  std::shared_lock lock(mutex_);
  std::vector<Pointer> out;
  out.reserve(objects_.size());
  for (const auto& [key, object] : objects_) out.push_back(object);
  return out;
}

std::vector<ObjectCache::Pointer> ObjectCache::by_index(const Index& index, const std::string& value) const {
  {
    std::shared_lock lock(mutex_);
    const auto it = indexes_.find(index.function);
    if (it != indexes_.end()) return found(it->second, value);
  }
  std::unique_lock lock(mutex_);
  const auto [it, missing] = indexes_.try_emplace(index.function, Entries{index, {}});
  if (missing) {
    for (const auto& [key, object] : objects_) add(it->second, key, object.get());
  }
  return found(it->second, value);
}

// A null function selects the index by namespace, which is taken from the key.
std::vector<ObjectCache::Pointer> ObjectCache::in_namespace(const std::string& ns) const {
  return by_index({nullptr, nullptr}, ns);
}

std::vector<std::string> ObjectCache::values_of(const Index& index, const std::string& key,
                                                const void* object) {
  if (index.function == nullptr) return {split_key(key).ns};
  return index.call(index.function, object);
}

std::vector<std::string> ObjectCache::keys() const {
  std::shared_lock lock(mutex_);
  std::vector<std::string> out;
  out.reserve(objects_.size());
  for (const auto& [key, object] : objects_) out.push_back(key);
  return out;
}

std::size_t ObjectCache::size() const {
  std::shared_lock lock(mutex_);
  return objects_.size();
}

ObjectCache::Pointer ObjectCache::put(const std::string& key, Pointer object) {
  std::unique_lock lock(mutex_);
  Pointer& slot = objects_[key];
  Pointer old = std::move(slot);
  slot = std::move(object);
  if (old) remove_from_indexes(key, old.get());
  for (auto& [function, entries] : indexes_) add(entries, key, slot.get());
  return old;
}

ObjectCache::Pointer ObjectCache::take(const std::string& key) {
  std::unique_lock lock(mutex_);
  const auto it = objects_.find(key);
  if (it == objects_.end()) return nullptr;
  Pointer old = std::move(it->second);
  objects_.erase(it);
  remove_from_indexes(key, old.get());
  return old;
}

void ObjectCache::add(Entries& entries, const std::string& key, const void* object) {
  for (auto& value : values_of(entries.index, key, object)) {
    entries.keys[std::move(value)].insert(key);
  }
}

void ObjectCache::remove_from_indexes(const std::string& key, const void* object) {
  for (auto& [function, entries] : indexes_) {
    for (const auto& value : values_of(entries.index, key, object)) {
      const auto it = entries.keys.find(value);
      if (it == entries.keys.end()) continue;
      it->second.erase(key);
      if (it->second.empty()) entries.keys.erase(it);
    }
  }
}

std::vector<ObjectCache::Pointer> ObjectCache::found(const Entries& entries, const std::string& value) const {
  std::vector<Pointer> out;
  const auto keys = entries.keys.find(value);
  if (keys == entries.keys.end()) return out;
  out.reserve(keys->second.size());
  for (const auto& key : keys->second) out.push_back(objects_.at(key));
  return out;
}

}  // namespace coxswain::client
