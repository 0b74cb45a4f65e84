#include "libs/registry/catalogue/document_cache.h"

#include <catch2/catch.hpp>

namespace coxswain::registry {

TEST_CASE("clients cannot make the server build a large document again and again") {
  DocumentCache cache;
  int builds = 0;
  std::string text;
  for (int i = 0; i < 100'000; ++i) text += std::to_string(i);
  const auto make = [&] {
    ++builds;
    return std::string(text);
  };
  DocumentCache::Document first = cache.get_bulky("/openapi/v2", make, "");
  CHECK(first.bytes.use_count() == 1);  // one request leaves nothing in memory
  CHECK(cache.get_bulky("/openapi/v2", make, "").bytes == first.bytes);
  first.bytes = nullptr;
  CHECK(cache.get_bulky("/openapi/v2", make, first.etag).etag == first.etag);
  CHECK(builds == 1);
  for (int i = 0; i < 20; ++i) {
    const DocumentCache::Document again = cache.get_bulky("/openapi/v2", make, "\"other\"");
    CHECK((*again.bytes == text));
    CHECK(again.etag == first.etag);
    CHECK(again.bytes.use_count() == 1);  // the cache keeps only the compressed form
  }
  CHECK(builds == 8);
  CHECK(cache
            .get_bulky(
                "/openapi/v3/none", [] { return std::string(); }, "\"other\"")
            .bytes == nullptr);
}

TEST_CASE("a discovery document is built once, whatever its size") {
  DocumentCache cache;
  cache.get("/apis", [] { return std::string(1 << 20, 'x'); });
  CHECK(cache.get("/apis", [] { return std::string("other"); }).bytes->size() == 1 << 20);
}

}  // namespace coxswain::registry
