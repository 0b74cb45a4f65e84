#include "libs/registry/authorization/searched_pods.h"

#include <algorithm>
#include <string>
#include <utility>

namespace coxswain::registry {
namespace {

constexpr std::size_t kLeastAddedBytes = 256 * 1024;  // the minimum growth between two clean-ups

std::size_t bytes_of(std::string_view key, const ReferenceSet& references) {
  constexpr std::size_t kBytesOfItem = 192;  // the memory of one cache entry, without its strings
  return key.size() + references.bytes() + kBytesOfItem;
}

}  // namespace

std::optional<bool> SearchedPods::names(const store::Entry& pod, std::string_view resource,
                                        std::string_view name) {
  const std::lock_guard lock(mutex_);
  const auto known = pods_.find(pod.key);
  if (known == pods_.end() || known->second.modified != pod.mod_revision) return std::nullopt;
  return known->second.references.contains(resource, name);
}

void SearchedPods::add(const store::Entry& pod, ReferenceSet references) {
  const std::lock_guard lock(mutex_);
  if (added_bytes_ > std::max(kept_bytes_, kLeastAddedBytes)) forget_old_versions();
  added_bytes_ += bytes_of(pod.key, references);
  pods_.insert_or_assign(std::string(pod.key), Pod{pod.mod_revision, std::move(references)});
}

void SearchedPods::forget_old_versions() {
  std::erase_if(pods_, [this](const auto& pod) {
    const Result<store::EntryPtr> now = store_.get(pod.first);
    return !now.ok() || (*now)->mod_revision != pod.second.modified;
  });
  kept_bytes_ = added_bytes_ = 0;
  for (const auto& [key, pod] : pods_) kept_bytes_ += bytes_of(key, pod.references);
}

}  // namespace coxswain::registry
