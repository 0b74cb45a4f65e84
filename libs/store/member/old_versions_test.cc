#include "libs/store/member/old_versions.h"

#include <catch2/catch.hpp>

namespace coxswain::store {
namespace {

// Simulates writes that each supersede 10 bytes, and compactions that happen at once.
struct Writes {
  std::uint64_t most = 1000;
  std::int64_t now_ms = 0;
  Revision revision = 100, compacted = 0;
  OldVersions old;

  Writes() { old.start(revision, now_ms); }
  // Returns the largest number of uncompacted revisions during the run.
  Revision run(int count, std::int64_t every_ms, bool compacts = true) {
    Revision left = 0;
    for (int i = 0; i < count; ++i) {
      now_ms += every_ms;
      ++revision;
      old.add(10);
      const Revision to = old.excess(revision, compacted, most, 2000, now_ms);
      CHECK((to == 0 || (to > compacted && to < revision)));
      if (compacts && to != 0) compacted = to;
      left = std::max(left, revision - std::max<Revision>(100, compacted));
    }
    return left;
  }
};

TEST_CASE("old versions never exceed their size limit by much") {
  Writes writes;
  CHECK(writes.run(100, 1000) == 100);
  CHECK(writes.compacted == 0);  // The size is exactly at the limit.
  CHECK(writes.run(10'000, 1000) <= 110);
  CHECK(writes.compacted > 10'000);
}

TEST_CASE("new versions are kept for a moment, however many there are") {
  Writes writes;
  writes.run(1000, 1);
  CHECK(writes.compacted == 0);  // All versions are newer than 2 s.
  writes.run(10'000, 1);
  CHECK(writes.revision - writes.compacted >= 2000);
  CHECK(writes.revision - writes.compacted < 3000);
}

TEST_CASE("a compaction that did not happen is requested again") {
  Writes writes;
  writes.run(150, 100, false);
  CHECK(writes.compacted == 0);
  writes.run(10, 100);
  CHECK(writes.compacted > 0);
}

TEST_CASE("old versions that were compacted by age do not count") {
  Writes writes;
  for (int i = 0; i < 100; ++i) {
    writes.run(50, 1000);
    writes.compacted = writes.revision - 1;
  }
  const Revision before = writes.compacted;
  writes.run(80, 1000);
  CHECK(writes.compacted == before);
}

}  // namespace
}  // namespace coxswain::store
