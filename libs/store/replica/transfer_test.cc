// Tests a replica that receives states from several transport threads at once, while other threads read it.
#include <atomic>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/conformance/stores.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store::testing {
namespace {

using Receiver = Transport::Receiver;

struct Silent : Transport {
  explicit Silent(std::atomic<Receiver*>& to) : to_(to) {}
  Result<void> start(Receiver& receiver) override {
    to_ = &receiver;
    return {};
  }
  void stop() override { to_ = nullptr; }
  void send(raft::Message) override {}
  void send_state(raft::Message, std::unique_ptr<EngineImage>) override {}
  std::atomic<Receiver*>& to_;
};

// Creates the state after `index` entries. Its only key has `index` as its value.
raft::Message make_state(std::uint64_t index, EngineBatch* rows) {
  const auto revision = static_cast<Revision>(index);
  const EntryPtr entry = make_entry("key", std::to_string(index), 1, revision, revision);
  Applied applied;
  applied.index = index;
  applied.term = 1;
  applied.configuration.voters = {1, 2, 3};
  applied.revision = applied.compacted = applied.swept = revision;
  applied.content = hash_entry(*entry);
  rows->push_back(History::version_row(*entry));
  History::record_applied(applied, rows);
  raft::Message message;
  message.kind = raft::MessageKind::kSnapshot;
  message.to = 1;
  message.snapshot = raft::Snapshot{index, 1, applied.configuration};
  return message;
}

Result<std::unique_ptr<Store>> open(const std::string& dir, std::atomic<Receiver*>& receiver) {
  ReplicaOptions replica;
  replica.transport = std::make_unique<Silent>(receiver);
  replica.tick_ms = 5;
  replica.member.raft.id = 1;
  replica.member.initial.voters = {1, 2, 3};
  replica.member.clock = &system_clock();
  COX_ASSIGN_OR_RETURN(replica.member.engine, open_rocksdb_engine(dir + "/state"));
  replica.member.env = &posix_env();
  replica.member.log_dir = dir + "/raft";
  COX_RETURN_IF_ERROR(posix_env().make_dir(replica.member.log_dir));
  return open_replica(std::move(replica));
}

// Sends a few states as the leader `from`. Each leader uses different terms.
void send_states(Receiver& receiver, raft::MemberId from, std::atomic<std::uint64_t>& index) {
  const auto random = seeded_random(from);
  for (int i = 0; i < 15;) {
    auto copy = receiver.start_copy();  // only one copy can exist at a time
    if (copy.ok()) {
      ++i;
      EngineBatch rows;
      raft::Message message = make_state(++index, &rows);
      message.from = from;
      message.term = 3 * message.snapshot->index + from;
      const bool written = (*copy)->write(rows).ok();
      if (written && random->below(4) > 0) receiver.receive_state(std::move(message), *std::move(copy));
    }
    receiver.state_sent(from, random->below(2) == 0);
    if (random->below(3) == 0) receiver.unreachable(from);
    std::this_thread::sleep_for(std::chrono::milliseconds(random->below(4)));
  }
}

TEST_CASE("states that arrive from several members at once are installed atomically, one at a time") {
  const TempDir dir;
  std::atomic<Receiver*> receiver{nullptr};
  std::uint64_t last = 0;
  std::atomic<std::uint64_t> index{1};  // the index of the last state that was created
  for (int life = 0; life < 2; ++life) {
    auto store = open(dir.path(), receiver);
    INFO((store.ok() ? "" : store.error().message));
    REQUIRE(store.ok());
    REQUIRE((*store)->revision() == static_cast<Revision>(last));  // the restart keeps the revision
    std::atomic<bool> done{false}, wrong{false};
    std::thread reader([&] {
      for (Revision seen = 0; !done;) {
        const auto all = (*store)->range({});
        if (!all.ok() || all->revision < seen) wrong = true;
        if (all.ok() && all->revision > 0 &&
            (all->entries.size() != 1 || all->entries[0]->value != std::to_string(all->revision)))
          wrong = true;
        if (all.ok()) seen = all->revision;
        std::this_thread::yield();
      }
    });
    std::thread two([&] { send_states(*receiver, 2, index); });
    std::thread three([&] { send_states(*receiver, 3, index); });
    two.join();
    three.join();
    done = true;
    reader.join();
    CHECK_FALSE(wrong);
    CHECK_FALSE((*store)->stats().read_only);
    // Wait until the last state is installed.
    while (!(*receiver).start_copy().ok()) std::this_thread::yield();
    const auto now = static_cast<std::uint64_t>((*store)->revision());
    CHECK(now > last);
    last = now;
  }
}

}  // namespace
}  // namespace coxswain::store::testing
