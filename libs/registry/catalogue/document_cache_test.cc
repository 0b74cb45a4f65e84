#include "libs/registry/catalogue/document_cache.h"

#include <catch2/catch.hpp>

namespace coxswain::registry {

TEST_CASE("clients cannot make the server build a large document again and again") {
  DocumentCache cache;
  int builds = 0;
  const auto make = [&] {
    ++builds;
    return std::string(1 << 20, 'x');
  };
  const DocumentCache::Document first = cache.get("/openapi/v2", make);
  CHECK(first.bytes.use_count() == 1);  // one request leaves nothing in memory
  CHECK(cache.get("/openapi/v2", make, first.etag).etag == first.etag);
  CHECK(builds == 1);
  for (int i = 0; i < 100; ++i) CHECK(cache.get("/openapi/v2", make, "\"other\"").bytes->size() == 1 << 20);
  CHECK(builds == 8);
}

}  // namespace coxswain::registry
