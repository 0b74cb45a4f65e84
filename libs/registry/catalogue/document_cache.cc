#include "libs/registry/catalogue/document_cache.h"

#include <zstd.h>

#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::registry {
namespace {

using Text = std::shared_ptr<const std::string>;

DocumentCache::Document document_of(std::string bytes) {
  if (bytes.empty()) return {};
  std::string etag = "\"" + hex_encode(std::to_string(fnv1a_64(bytes))) + "\"";
  return {std::make_shared<const std::string>(std::move(bytes)), std::move(etag)};
}

// These two functions return null if zstd has no memory. The document is then built again.
Text compressed(const std::string& text) {
  const std::size_t most = ZSTD_compressBound(text.size());
  const auto out = std::make_unique_for_overwrite<char[]>(most);
  const std::size_t size = ZSTD_compress(out.get(), most, text.data(), text.size(), ZSTD_CLEVEL_DEFAULT);
  return ZSTD_isError(size) != 0 ? nullptr : std::make_shared<const std::string>(out.get(), size);
}

Text decompressed(const std::string& packed) {
  std::string out(ZSTD_getFrameContentSize(packed.data(), packed.size()), '\0');
  const std::size_t size = ZSTD_decompress(out.data(), out.size(), packed.data(), packed.size());
  return size != out.size() ? nullptr : std::make_shared<const std::string>(std::move(out));
}

}  // namespace

DocumentCache::Document DocumentCache::get(const std::string& key, const std::function<std::string()>& make) {
  {
    const std::lock_guard lock(mutex_);
    if (const auto at = documents_.find(key); at != documents_.end()) return at->second;
  }
  const Document document = document_of(make());
  if (document.bytes == nullptr) return {};
  const std::lock_guard lock(mutex_);
  return documents_[key] = document;
}

DocumentCache::Document DocumentCache::get_bulky(const std::string& key,
                                                 const std::function<std::string()>& make,
                                                 std::string_view known_etags) {
  constexpr int kMostBuilds = 8;  // more builds would keep the workers busy
  std::unique_lock lock(mutex_);
  const auto at = bulky_.find(key);
  Bulky known = at == bulky_.end() ? Bulky() : at->second;
  lock.unlock();
  if (known.builds > 0 && known_etags.contains(known.etag))
    return {std::make_shared<const std::string>(), known.etag};
  Document document{known.in_use.lock(), known.etag};
  if (document.bytes != nullptr) return document;
  if (known.compressed != nullptr) document.bytes = decompressed(*known.compressed);
  const bool builds = document.bytes == nullptr;
  if (builds) {
    document = document_of(make());
    if (document.bytes == nullptr) return {};
    if (known.builds + 1 >= kMostBuilds) known.compressed = compressed(*document.bytes);
  }
  lock.lock();
  Bulky& entry = bulky_[key];
  entry.etag = document.etag;
  entry.in_use = document.bytes;
  if (builds) ++entry.builds;
  if (known.compressed != nullptr) entry.compressed = known.compressed;
  return document;
}

}  // namespace coxswain::registry
