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
  // An empty key: a revision without events.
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
  feed.apply("", 15);  // never back
  CHECK(feed.state.snapshot().revision == 20);
  CHECK(feed.hub->watch("", 20).ok());
  CHECK(feed.watch_error(21) == ErrorCode::kOutOfRange);
}

TEST_CASE("without a history, a watcher that is behind the ring is told so") {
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

// An engine that runs a callback while the rows of events are read.
class BusyEngine : public Engine {
 public:
  Result<void> write(const EngineBatch& batch) override { return engine_->write(batch); }
  Result<std::optional<std::string>> get(Family family, std::string_view key) const override {
    return engine_->get(family, key);
  }
  Result<void> scan(Family family, std::string_view from, const Visitor& visit) const override {
    const Result<void> scanned = engine_->scan(family, from, visit);
    if (const auto now = std::exchange(meanwhile, nullptr)) now();
    return scanned;
  }
  Result<void> flush() override { return {}; }
  Result<void> reopen() override { return {}; }
  std::int64_t disk_bytes() const override { return 0; }
  Result<std::unique_ptr<EngineImage>> image() const override { return engine_->image(); }
  Result<std::unique_ptr<EngineCopy>> start_copy() override { return engine_->start_copy(); }
  Result<void> adopt(std::unique_ptr<EngineCopy> copy) override { return engine_->adopt(std::move(copy)); }

  mutable std::function<void()> meanwhile;

 private:
  const std::unique_ptr<Engine> engine_ = open_memory_engine();
};

TEST_CASE("events that leave the ring while a watcher reads the history are not skipped") {
  const auto engine = std::make_shared<BusyEngine>();
  const auto hub = std::make_shared<Hub>(2, 1u << 20);
  State state;
  state.load_revisions(10, 0);
  hub->start(std::make_shared<History>(engine), 10, 0);
  const auto watcher = hub->watch("", 10).value();
  hub->restart(10, 0);  // the same state, from another member
  engine->meanwhile = [&] {
    for (Revision r = 11; r <= 15; ++r) {
      State::Plan plan;
      plan.result.revision = r;
      plan.events.push_back(std::make_shared<const Event>(
          Event{Event::Type::kPut, make_entry("k" + std::to_string(r), "v", r, r, 1), nullptr, r}));
      EngineBatch rows;
      History::record(plan.events, &rows);
      REQUIRE(engine->write(rows).ok());
      Hub::Wakes wakes;
      hub->publish(plan, &state, &wakes);
      hub->trim();
    }
  };
  Revision expected = 11;
  while (expected <= 15) {
    const auto batch = watcher->poll(10);
    REQUIRE(batch.ok());
    REQUIRE_FALSE(batch->events.empty());
    for (const EventPtr& event : batch->events) CHECK(event->revision == expected++);
  }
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
