#include "libs/registry/write/parsed_objects.h"

#include <iterator>
#include <utility>

#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {

api::ApiResult<ParsedObjects::Pointer> ParsedObjects::get(const store::Entry& entry) {
  {
    const std::lock_guard lock(mutex_);
    const auto known = by_key_.find(entry.key);
    if (known != by_key_.end() && known->second->revision == entry.mod_revision) {
      copies_.splice(copies_.begin(), copies_, known->second);
      return copies_.front().object;
    }
  }
  api::ApiResult<json::Value> parsed = decode_stored(entry);
  if (!parsed.ok()) return parsed.error();
  Pointer object = std::make_shared<const json::Value>(*std::move(parsed));
  const std::size_t bytes = entry.key.size() + entry.value.size();
  if (bytes > most_bytes_) return object;

  const std::lock_guard lock(mutex_);
  const auto known = by_key_.find(entry.key);
  if (known != by_key_.end()) {
    // Another request has already cached this version or a newer one.
    if (known->second->revision >= entry.mod_revision) return object;
    drop(known->second);
  }
  copies_.push_front({std::string(entry.key), entry.mod_revision, bytes, object});
  by_key_.emplace(copies_.front().key, copies_.begin());
  bytes_ += bytes;
  while (bytes_ > most_bytes_) drop(std::prev(copies_.end()));
  return object;
}

void ParsedObjects::drop(std::list<Copy>::iterator copy) {
  bytes_ -= copy->bytes;
  by_key_.erase(copy->key);
  copies_.erase(copy);
}

}  // namespace coxswain::registry
