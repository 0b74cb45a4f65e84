// Tests ranges at old revisions: each read has a bounded cost, and the parts together give the whole range.
#include "libs/store/mvcc/history.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "libs/common/base/wire.h"

using namespace coxswain::store;

namespace {

// Keys k00000, k00001... of revision 1, each with a newer version of revision 2.
History history_of(int keys, std::size_t value_bytes) {
  EngineBatch batch;
  for (int i = 0; i < keys; ++i) {
    const std::string number = std::to_string(i);
    const std::string key = "k" + std::string(5 - number.size(), '0') + number;
    batch.push_back(History::version_row(*make_entry(key, std::string(value_bytes, 'a'), 1, 1, 1)));
    batch.push_back(History::version_row(*make_entry(key, "new", 1, 2, 2)));
  }
  std::shared_ptr<Engine> engine = open_memory_engine();
  REQUIRE(engine->write(batch).ok());
  return History(std::move(engine));
}

}  // namespace

TEST_CASE("the keys after a page of an old revision are counted if they are few") {
  const History history = history_of(10'003, 1);
  const auto remaining = [&](std::size_t limit) {
    RangeResult page;
    REQUIRE(history.range({"k", "", 1, limit}, &page, 1'000'000).ok());
    CHECK(page.entries.size() == limit);
    CHECK(page.more);
    return page.remaining;
  };
  CHECK(remaining(2) == 0);
  CHECK(remaining(3) == 10'000);
  CHECK(remaining(10'002) == 1);
}

TEST_CASE("the keys after a page of an old revision are not counted if that is expensive") {
  const History history = history_of(100, 10'000);
  RangeResult page;
  REQUIRE(history.range({"k", "", 1, 1}, &page, 100'000).ok());
  CHECK(page.entries.size() == 1);
  CHECK(page.more);
  CHECK(page.remaining == 0);
  page = {};
  REQUIRE(history.range({"k", "", 1, 95}, &page, 1'100'000).ok());
  CHECK(page.remaining == 5);
}

TEST_CASE("a large range at an old revision comes in parts, with and without a limit") {
  const History history = history_of(100, 1'000);
  const std::size_t limit = GENERATE(0, 70);
  RangeRequest request{"k", "", 1, limit};
  std::vector<std::string> keys;
  for (bool more = true; more;) {
    RangeResult part;
    REQUIRE(history.range(request, &part, 20'000).ok());
    REQUIRE(!part.entries.empty());
    CHECK(part.entries.size() <= 20);
    for (const EntryPtr& entry : part.entries) {
      CHECK(entry->value.size() == 1'000);
      keys.emplace_back(entry->key);
    }
    request.after = keys.back();
    more = part.more;
  }
  REQUIRE(keys.size() == 100);
  CHECK(std::is_sorted(keys.begin(), keys.end()));
}

TEST_CASE("a page of events ends between transactions when their objects are large") {
  constexpr std::size_t kValue = 300'000;
  std::shared_ptr<Engine> engine = open_memory_engine();
  // Each transaction changes the same two large objects.
  EntryPtr a, b;
  for (Revision revision = 1; revision <= 6; ++revision) {
    std::vector<EventPtr> events;
    for (EntryPtr* last : {&a, &b}) {
      EntryPtr now = make_entry(last == &a ? "a" : "b", std::string(kValue, 'x'), 1, revision, revision);
      events.push_back(std::make_shared<const Event>(Event{Event::Type::kPut, now, *last, revision}));
      *last = std::move(now);
    }
    EngineBatch batch;
    History::record(events, &batch);
    REQUIRE(engine->write(batch).ok());
  }
  const History history(std::move(engine));
  std::vector<Revision> seen;
  for (Revision after = 0; after < 6;) {
    const auto page = history.events(after, "", 256, 4096);
    REQUIRE(page.ok());
    REQUIRE_FALSE(page->events.empty());
    CHECK(page->events.size() <= 4);
    CHECK(page->upto == page->events.back()->revision);
    for (const EventPtr& event : page->events) seen.push_back(event->revision);
    after = page->upto;
  }
  CHECK(seen == std::vector<Revision>{1, 1, 2, 2, 3, 3, 4, 4, 5, 5, 6, 6});
}

TEST_CASE("earlier releases accept the seal of a state only if it has its history") {
  Applied applied;
  applied.content = StateHash();
  applied.revision = 9;
  applied.compacted = 5;
  applied.swept = GENERATE(4, 5, 9);
  std::string covered;  // the bytes that earlier releases hash for the seal
  for (const std::uint64_t number :
       {applied.digest().low, applied.digest().high, static_cast<std::uint64_t>(applied.swept)})
    coxswain::put_big64(&covered, number);
  coxswain::put_bytes(&covered, raft::encode_configuration(applied.configuration));
  const StateHash expected = hash_bytes(covered + applied.checks.encode());
  EngineBatch rows;
  History::record_applied(applied, &rows);
  REQUIRE(rows.back().key == "seal");
  const bool accepted = coxswain::get_big64(rows.back().value->substr(32)) == expected.low;
  CHECK(accepted == (applied.swept <= applied.compacted));
}
