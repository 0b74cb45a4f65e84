// Tests the hub with revisions from an external etcd: gaps, no history behind the ring, and restarts.
#include <catch2/catch.hpp>

#include "libs/store/watch/hub.h"
#include "libs/store/watch/recent.h"

namespace coxswain::store {
namespace {

struct Feed {
  std::shared_ptr<Hub> hub;
  State state;

  explicit Feed(std::size_t ring) : hub(std::make_shared<Hub>(ring, 1u << 20)) {
    state.load_revisions(10, 0);
    hub->start(nullptr, 10, 0);
  }
  // If `key` is empty, publishes a revision without events.
  void apply(const std::string& key, Revision revision) {
    State::Plan plan;
    plan.result.revision = revision;
    if (!key.empty()) {
      const EntryPtr entry = make_entry(key, "v", revision, revision, 1);
      plan.events.push_back(std::make_shared<const Event>(
          Event{Event::Type::kPut, entry, state.snapshot().index.find(key), revision}));
    }
    Hub::Wakes wakes;
    hub->publish(plan, &state, &wakes);
    hub->trim();
    for (const auto& wake : wakes) wake();
  }
  ErrorCode watch_error(Revision after) { return hub->watch("", after).error().code; }
};

TEST_CASE("revisions may skip, and may have no events") {
  Feed feed(100);
  const auto watcher = feed.hub->watch("a", 10).value();
  feed.apply("a", 13);
  feed.apply("", 20);
  const WatchBatch batch = watcher->poll(10).value();
  REQUIRE(batch.events.size() == 1);
  CHECK(batch.events[0]->revision == 13);
  CHECK(batch.progress == 20);
  CHECK(feed.state.snapshot().revision == 20);
  feed.apply("", 15);  // the revision never decreases
  CHECK(feed.state.snapshot().revision == 20);
  CHECK(feed.hub->watch("", 20).ok());
  CHECK(feed.watch_error(21) == ErrorCode::kOutOfRange);
}

TEST_CASE("a change flag is set by a write of its key, and when the state is replaced or withheld") {
  Feed feed(100);
  feed.apply("a", 11);
  feed.apply("ab", 12);
  ChangeFlag flag = feed.hub->change_flag("a");
  const std::weak_ptr unused = feed.hub->change_flag("unused");
  for (int i = 0; i < 2'000; ++i) feed.hub->change_flag(std::to_string(i));
  CHECK(unused.expired());
  feed.apply("ab", 13);
  const std::function<void()> changes[] = {[&] { feed.apply("a", 14); },
                                           [&] { feed.hub->replace_state(&feed.state, State()); },
                                           [&] { feed.hub->refuse("withheld"); }};
  for (const auto& change : changes) {
    CHECK_FALSE(flag->load());
    change();
    CHECK(flag->load());
    flag = feed.hub->change_flag("a");
  }
  CHECK(flag == nullptr);
}

TEST_CASE("without a history, a watcher that is behind the ring gets kCompacted") {
  Feed feed(2);
  CHECK(feed.watch_error(9) == ErrorCode::kCompacted);
  const auto late = feed.hub->watch("", 10).value();
  for (Revision r = 11; r <= 14; ++r) feed.apply("a", r);
  CHECK(late->poll(10).error().code == ErrorCode::kCompacted);
  CHECK(feed.watch_error(11) == ErrorCode::kCompacted);
  CHECK(feed.hub->watch("", 12).value()->poll(10).value().events.size() == 2);
}

TEST_CASE("the ring answers no reads of old versions after a state was copied") {
  Feed feed(100);
  feed.apply("a", 11);
  State copied;  // other members changed "a" at 12, which is not in the ring
  copied.load(make_entry("a", "new", 11, 12, 2));
  copied.load_revisions(12, 0);
  feed.state.replace(std::move(copied));
  EntryPtr found;
  CHECK_FALSE(get_recent(feed.state, *feed.hub, "a", 11, &found).value());
  RangeRequest request;
  request.prefix = "a";
  request.revision = 11;
  RangeResult result;
  CHECK_FALSE(range_recent(feed.state, *feed.hub, request, &result).value());
}

TEST_CASE("a restart of the hub ends and wakes every watcher, even one that had caught up") {
  Feed feed(100);
  feed.apply("a", 11);
  const auto caught_up = feed.hub->watch("", 11).value();
  CHECK(caught_up->poll(10).value().events.empty());
  int woken = 0;
  caught_up->arm([&woken] { ++woken; });
  State later;
  later.load(make_entry("b", "v", 15, 15, 1));
  later.load_revisions(20, 12);
  feed.hub->restart(20, 12);
  feed.state.replace(std::move(later));
  CHECK(woken == 1);
  CHECK(caught_up->poll(10).error().code == ErrorCode::kCompacted);
  CHECK(feed.watch_error(19) == ErrorCode::kCompacted);
  CHECK(feed.state.snapshot().index.find("a") == nullptr);
  const auto fresh = feed.hub->watch("", 0).value();
  feed.apply("b", 21);
  CHECK(fresh->poll(10).value().events.size() == 1);
}

TEST_CASE("a refusing hub ends its watches with the reason, and serves again when the refusal ends") {
  Feed feed(10);
  const auto watcher = feed.hub->watch("", 10).value();
  int wakes = 0;
  watcher->arm([&] { ++wakes; });
  feed.hub->refuse("the data is elsewhere");
  CHECK(wakes == 1);
  watcher->arm([&] { ++wakes; });
  CHECK(wakes == 2);
  CHECK(watcher->poll(10).error().message == "the data is elsewhere");
  CHECK(feed.hub->watch("", 0).error().code == ErrorCode::kUnavailable);
  feed.apply("a", 11);
  feed.hub->refuse("");
  CHECK(watcher->poll(10).value().events.size() == 1);
}

TEST_CASE("a watcher scans a long history in parts, even if no event in it matches") {
  constexpr Revision kLast = 20'000;
  const std::shared_ptr<Engine> engine = open_memory_engine();
  EngineBatch rows;
  for (Revision r = 1; r <= kLast; ++r) {
    const EntryPtr entry = make_entry(r == kLast ? "mine" : "other", "v", r, r, 1);
    History::record({std::make_shared<const Event>(Event{Event::Type::kPut, entry, nullptr, r})}, &rows);
  }
  REQUIRE(engine->write(rows).ok());
  const auto hub = std::make_shared<Hub>(2, 1u << 20);
  hub->start(std::make_shared<History>(engine), kLast, 0);
  const auto watcher = hub->watch("mine", 1).value();
  Revision seen = 1;
  for (;;) {
    const WatchBatch batch = watcher->poll(10).value();
    CHECK(batch.progress > seen);
    CHECK(batch.progress <= seen + 5'000);
    seen = batch.progress;
    if (!batch.events.empty()) break;
    bool woken = false;
    watcher->arm([&] { woken = true; });
    REQUIRE(woken);
  }
  CHECK(seen == kLast);
}

}  // namespace
}  // namespace coxswain::store
