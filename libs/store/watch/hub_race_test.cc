// A watcher reads the history without the hub's lock, while the store's thread goes on. The same run with a
// planted bug must fail (raft/mutants.h).
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/store/raft/mutants.h"
#include "libs/store/watch/hub.h"

namespace coxswain::store {
namespace {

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

// The revisions that a watcher gets when 11 to 15 are published while it reads the history.
std::vector<Revision> watched_with(raft::Mutant mutant) {
  raft::plant(mutant);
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
  std::vector<Revision> watched;
  for (int polls = 0; polls < 5; ++polls) {
    const WatchBatch batch = watcher->poll(10).value();
    for (const EventPtr& event : batch.events) watched.push_back(event->revision);
  }
  return watched;
}

TEST_CASE("events that leave the ring while a watcher reads the history are not skipped") {
  CHECK(watched_with(raft::Mutant::kFloorReadLate) == std::vector<Revision>{14, 15});
  CHECK(watched_with(raft::Mutant::kNone) == std::vector<Revision>{11, 12, 13, 14, 15});
}

}  // namespace
}  // namespace coxswain::store
