#include "libs/registry/catalogue/document_cache.h"

#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::registry {

DocumentCache::Document DocumentCache::get(const std::string& key, const std::function<std::string()>& make) {
  {
    const std::lock_guard lock(mutex_);
    const auto at = documents_.find(key);
    if (at != documents_.end()) return at->second;
  }
  // The lock is not held here, so that building a large document does not delay requests for small ones.
  std::string bytes = make();
  if (bytes.empty()) return {};
  Document document;
  document.bytes = std::make_shared<const std::string>(std::move(bytes));
  document.etag = "\"" + hex_encode(std::to_string(fnv1a_64(*document.bytes))) + "\"";
  // Large documents are not cached: OpenAPI documents take megabytes, and clients rarely request them.
  constexpr std::size_t kLargestKept = 128 * 1024;
  if (document.bytes->size() >= kLargestKept) return document;
  const std::lock_guard lock(mutex_);
  return documents_.try_emplace(key, document).first->second;
}

}  // namespace coxswain::registry
