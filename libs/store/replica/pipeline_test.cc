#include "libs/store/pipeline.h"

#include <future>

#include <catch2/catch.hpp>

#include "libs/store/env/fault_env.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store {
namespace {

struct Sent {
  std::shared_ptr<const Receipt> receipt;
  std::shared_future<Result<TxnResult>> result;
  bool succeeded() const { return result.get().ok() && result.get()->succeeded; }
};

struct PipelinedStore {
  PipelinedStore() { open(); }

  // The engine is new each time, so the state comes from the log.
  void open() {
    store.reset();
    ReplicaOptions options;
    options.member.raft.id = 1;
    options.member.initial.voters = {1};
    options.member.clock = &system_clock();
    options.member.engine = open_memory_engine();
    options.member.env = &env;
    options.member.log_dir = "/raft";
    options.member.log_segment_bytes = 64u << 10;
    store = open_replica(std::move(options)).value();
  }

  // Blocks the store's thread while the result lives, so that the next writes form one batch.
  std::promise<void> hold() {
    std::promise<void> release;
    const auto entered = std::make_shared<std::promise<void>>();
    const std::future<void> has_entered = entered->get_future();
    store->txn({{}, {{Op::Type::kPut, "hold", ""}}},
               [entered, until = release.get_future().share()](const auto&) {
                 entered->set_value();
                 until.wait();
               });
    has_entered.wait();
    return release;
  }

  // Creates `key`, and writes `sum` to a shared key.
  Sent create(const std::string& key, const std::string& sum, const Sent* after) {
    Dependencies dependencies;
    Txn txn{{{key, 0}}, {{Op::Type::kPut, key, ""}, {Op::Type::kPut, "sum", sum}}};
    if (after != nullptr) {
      dependencies.writers["sum"] = after->receipt;
      txn.compares.push_back({"sum", kPendingRevision});
    }
    const auto result = std::make_shared<std::promise<Result<TxnResult>>>();
    Sent sent{dependencies.own, result->get_future()};
    pipeline_of(*store)->txn_after(dependencies, txn,
                                   [result](Result<TxnResult> got) { result->set_value(std::move(got)); });
    return sent;
  }

  std::string sum() const { return std::string(store->get("sum").value()->value); }

  FaultEnv env{1};
  std::unique_ptr<Store> store;
};

TEST_CASE_METHOD(PipelinedStore, "dependent transactions succeed in one batch and across batches") {
  auto held = hold();
  const Sent a = create("a", "1", nullptr);
  store->txn({{}, {{Op::Type::kPut, "unrelated", ""}}}, [](const auto&) {});
  const Sent b = create("b", "2", &a), c = create("c", "3", &b);
  held.set_value();
  REQUIRE(c.succeeded());
  CHECK(c.result.get()->revision == a.result.get()->revision + 2);
  CHECK(create("d", "4", &c).succeeded());
}

TEST_CASE_METHOD(PipelinedStore, "a transaction fails with the one that it depends on, also in a replay") {
  auto held = hold();
  const Sent a = create("a", "1", nullptr), twice = create("a", "wrong", &a);
  const Sent b = create("b", "2", &a);  // gets the revision that `twice` would have got
  const Sent c = create("c", "wrong", &twice), d = create("d", "3", &b);
  held.set_value();
  CHECK_FALSE(twice.succeeded());
  CHECK_FALSE(c.succeeded());
  CHECK(d.succeeded());
  open();
  CHECK(sum() == "3");
  CHECK_FALSE(store->get("c").ok());
}

TEST_CASE_METHOD(PipelinedStore, "a dependent transaction fails if another writer has come between") {
  const Sent a = create("a", "1", nullptr);
  REQUIRE(store->txn_wait({{}, {{Op::Type::kPut, "sum", "other"}}}).ok());
  CHECK_FALSE(create("b", "2", &a).succeeded());
  CHECK(sum() == "other");
}

TEST_CASE_METHOD(PipelinedStore, "a transaction that the log refuses loses its revision") {
  REQUIRE(create("a", "1", nullptr).succeeded());
  env.fail_next_sync();
  const Sent b = create("b", "2", nullptr);
  REQUIRE_FALSE(b.succeeded());
  CHECK(b.receipt->revision == kFailedRevision);
}

}  // namespace
}  // namespace coxswain::store
