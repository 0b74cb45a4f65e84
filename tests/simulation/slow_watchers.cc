// Scenarios in which a watcher and its member run concurrently. The simulation has no threads, so it calls
// the watcher from within the member's work, or the other way round.
#include <exception>

#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;

store::Txn put_of(const std::string& key, const std::string& value) {
  return {{}, {{store::Op::Type::kPut, key, value, store::kNoSplice}}};
}

}  // namespace

// Stops the clients, and returns a follower.
raft::MemberId World::quiet_follower() {
  shape_group(3, 0);
  wait_until_everything_works("three members");
  clients_rest_ = true;
  run_until(now_ + 800 * kMs);
  wait_for("a leader", [this] { return list_is_settled(); });
  std::vector<raft::MemberId> followers = leader()->raft().configuration().voters;
  std::erase(followers, leader()->raft().id());
  return any_of(followers);
}

// The member is cut off until it probably needs a copy of the state, and then catches up.
void World::fall_behind(raft::MemberId id, bool with_events) {
  for (const auto& [other, m] : members_) cut_.insert({{id, other}, {other, id}});
  for (int i = 0; i < 100; ++i) {
    store::Txn txn = put_of("key-" + std::to_string(i % 4), "missed-" + std::to_string(i));
    if (!with_events) txn.compares.push_back({"none", 1});
    if (Member* chief = leader()) chief->propose(std::move(txn));
    run_until(now_ + 5 * kMs);
  }
  heal();
  wait_for("the follower", [&] {
    return list_is_settled() && member(id)->up() &&
           member(id)->raft().applied() == leader()->raft().applied();
  });
}

void World::read_all(store::Watcher& watcher, store::Revision* position) {
  for (int polls = 0; polls < 10; ++polls) {
    const Result<store::WatchBatch> batch = watcher.poll(8);
    if (!batch.ok()) return;  // A real client would list again, or ask another member.
    checker_->check_watch("key-", *position, *batch);
    *position = batch->progress;
  }
}

// A follower installs a snapshot that has no new revision. Its watcher then pauses in a read of the history
// on disk, until more events have been published than the member keeps in memory.
void World::watch_across_copy() {
  drops_records_ = true;  // Each record of confirmed entries would add a revision.
  const raft::MemberId id = quiet_follower();
  Member& m = *member(id);
  store::Revision position = m.store().state().snapshot().revision;
  const std::unique_ptr<store::Watcher> watcher = m.store().hub()->watch("key-", position).value();
  const std::uint64_t life = m.life();
  fall_behind(id, /*with_events=*/false);
  if (m.life() != life) return;
  m.engine().after_next_scan([&] {
    for (int i = 0; i < 40 && leader() != nullptr; ++i)
      leader()->propose(put_of("key-0", "burst-" + std::to_string(i)));
    run_until(now_ + 100 * kMs);
  });
  read_all(*watcher, &position);
  if (m.up()) m.engine().after_next_scan(nullptr);
}

// A lagging watcher reads the history on disk while its member frees the state that a snapshot has replaced.
void World::watch_during_copy() {
  const raft::MemberId id = quiet_follower();
  Member& m = *member(id);
  // After a restart, the entries in memory belong only to the state, and older events are on the disk.
  leader()->propose(put_of("key-0", "last"));
  wait_for("the write", [&] {
    return m.up() && m.store().state().snapshot().index.find("key-0") != nullptr &&
           m.store().state().snapshot().index.find("key-0")->value == "last";
  });
  store::Revision position = m.store().state().snapshot().revision - 1;
  (void)m.engine().flush();
  m.crash();
  wait_for("the restart", [&] { return m.up(); });
  auto watcher = m.store().hub()->watch("key-", position);
  if (!watcher.ok()) return;
  // A destructor must not throw, so the violation is kept for later.
  struct Reader {
    std::function<void()> read;
    std::exception_ptr violation;
  };
  const auto reader = std::make_shared<Reader>();
  reader->read = [&] { read_all(**watcher, &position); };
  const auto when_freed = [weak = std::weak_ptr(reader)](const void*) {
    const std::shared_ptr<Reader> alive = weak.lock();
    try {
      if (alive != nullptr) alive->read();
    } catch (const Violation&) {
      alive->violation = std::current_exception();
    }
  };
  m.store()
      .state()
      .snapshot()
      .index.find(store::kHistoryKey)
      ->set_attachment(std::shared_ptr<const void>(this, when_freed));
  fall_behind(id, /*with_events=*/true);
  if (reader->violation) std::rethrow_exception(reader->violation);
  read_all(**watcher, &position);
}

}  // namespace coxswain::simulation
