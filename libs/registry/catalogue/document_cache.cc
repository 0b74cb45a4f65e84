#include "libs/registry/catalogue/document_cache.h"

#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::registry {

DocumentCache::Document DocumentCache::get(const std::string& key, const std::function<std::string()>& make,
                                           std::string_view known_etags) {
  {
    const std::lock_guard lock(mutex_);
    if (const auto at = entries_.find(key); at != entries_.end()) {
      const Document& kept = at->second.document;
      if (kept.bytes != nullptr) return kept;
      if (known_etags.find(kept.etag) != std::string_view::npos)
        return {std::make_shared<const std::string>(), kept.etag};
    }
  }
  // The lock is not held here, so that building a large document does not delay requests for small ones.
  std::string bytes = make();
  if (bytes.empty()) return {};
  Document document;
  document.bytes = std::make_shared<const std::string>(std::move(bytes));
  document.etag = "\"" + hex_encode(std::to_string(fnv1a_64(*document.bytes))) + "\"";
  // OpenAPI documents take megabytes, and most clients keep them. So a large document is only cached when
  // clients ask for it again and again, which would keep the workers busy.
  constexpr std::size_t kLargeBytes = 128 * 1024;
  constexpr int kMostBuilds = 8;
  const std::lock_guard lock(mutex_);
  Entry& entry = entries_[key];
  entry.document.etag = document.etag;
  if (++entry.builds >= kMostBuilds || document.bytes->size() < kLargeBytes) entry.document = document;
  return document;
}

}  // namespace coxswain::registry
