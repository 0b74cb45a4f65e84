#include "libs/registry/write/parsed_objects.h"

#include <catch2/catch.hpp>

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

store::EntryPtr entry(const std::string& key, store::Revision revision, std::size_t bytes = 100) {
  return store::make_entry(key, "{\"a\":\"" + std::string(bytes, 'x') + "\"}", 1, revision, 1);
}

}  // namespace

TEST_CASE("an object that admission plugins read is parsed once for each of its versions") {
  ParsedObjects objects(1'000);
  const ParsedObjects::Pointer first = objects.get(*entry("/a", 1)).value();
  CHECK(first->get_string("a").size() == 100);
  CHECK(objects.get(*entry("/a", 1)).value() == first);
  const ParsedObjects::Pointer second = objects.get(*entry("/a", 2)).value();
  CHECK(second != first);
  CHECK(objects.get(*entry("/a", 1)).value() != first);   // reads an old version
  CHECK(objects.get(*entry("/a", 2)).value() == second);  // the newer version is still cached
}

TEST_CASE("parsed objects have a total size limit, and the least recently used are evicted first") {
  ParsedObjects objects(1'000);
  const ParsedObjects::Pointer a = objects.get(*entry("/a", 1)).value(),
                               b = objects.get(*entry("/b", 1)).value();
  for (int i = 0; i < 50; ++i) {
    objects.get(*entry("/" + std::to_string(i), 1)).value();
    CHECK(objects.get(*entry("/a", 1)).value() == a);
  }
  CHECK(objects.get(*entry("/b", 1)).value() != b);
  const ParsedObjects::Pointer large = objects.get(*entry("/large", 1, 2'000)).value();
  CHECK(objects.get(*entry("/large", 1, 2'000)).value() != large);
  CHECK(objects.get(*entry("/a", 1)).value() == a);
}
