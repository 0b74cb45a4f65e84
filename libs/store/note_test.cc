#include "libs/store/note.h"

#include <sys/stat.h>

#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"

namespace coxswain::store {
namespace {

TEST_CASE("the file STORE keeps the latest entry of each of the last folders") {
  const testing::TempDir home;
  const std::string dir = home.path() + "/store";
  constexpr std::uint64_t kLargeId = UINT64_MAX;
  for (const NotedEntry& entry : {NotedEntry{kLargeId, 50, 3}, {7, 10, 1}, {kLargeId, 40, 2}, {0, 99, 9}}) {
    Note note = read_note(dir).value();
    note.add(entry);
    REQUIRE(write_note(dir, note).ok());
  }
  Note note = read_note(dir).value();
  CHECK(note.entry_of(kLargeId).index == 50);
  CHECK(note.entry_of(kLargeId).term == 3);
  CHECK(note.entry_of(7).index == 10);
  CHECK(note.entry_of(0).index == 0);
  for (std::uint64_t id = 100; id < 107; ++id) note.add({id, 1, 1});
  CHECK(note.entry_of(kLargeId).index == 50);
  CHECK(note.entry_of(7).index == 0);
}

TEST_CASE("a file STORE that cannot be read does not count as missing") {
  const testing::TempDir home;
  const std::string dir = home.path() + "/store";
  CHECK(read_note(dir).value().revision == 0);
  REQUIRE(::mkdir(note_path(dir).c_str(), 0700) == 0);
  CHECK_FALSE(read_note(dir).ok());
}

}  // namespace
}  // namespace coxswain::store
