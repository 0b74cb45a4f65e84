#include "libs/registry/read/encoded_events.h"

#include <vector>
#include <catch2/catch.hpp>

using namespace coxswain;  // NOLINT: a test

TEST_CASE("large frames are shared, and the oldest ones are evicted from the cache") {
  registry::EncodedEvents recent;
  const std::string large(1 << 19, 'x');
  std::vector<store::EntryPtr> entries;
  for (int revision = 1; revision <= 10; ++revision)
    recent.add("ADDED", entries.emplace_back(store::make_entry("k", large, 1, revision, 1)),
               http::Chunk::of(large));
  for (const store::EntryPtr& entry : entries) {
    CHECK((recent.find("ADDED", entry) != nullptr) == (entry->mod_revision > 2));
    CHECK(recent.find("MODIFIED", entry) == nullptr);
  }
  CHECK(recent.find("ADDED", store::make_entry("other", "", 1, 10, 1)) == nullptr);
}

TEST_CASE("the cache counts the large entries of tiny frames") {
  registry::EncodedEvents recent;
  const std::string large(1 << 20, 'x');
  std::vector<store::EntryPtr> entries;
  for (int revision = 1; revision <= 10; ++revision)
    recent.add("ADDED", entries.emplace_back(store::make_entry("k", large, 1, revision, 1)),
               http::Chunk::of("tiny"));
  CHECK(recent.find("ADDED", entries.front()) == nullptr);
  CHECK(recent.find("ADDED", entries.back()) != nullptr);
}
