// A copied state must not replace committed entries that the leader lacks.
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/member/member.h"
#include "libs/store/member/term_starts.h"

namespace coxswain::store::testing {
namespace {

using Terms = std::vector<raft::Term>;  // the term of each log entry

raft::Message from_leader(raft::MessageKind kind, raft::Term term) {
  raft::Message message;
  message.kind = kind;
  message.from = 1;
  message.to = 3;
  message.term = term;
  return message;
}

// Member 3, which has applied entries of these terms. All entries write the same key, so only the terms show
// a difference between two of these states.
struct Machine : MemberHost {
  explicit Machine(const Terms& terms) : member(options(), *this) {
    REQUIRE(member.start().ok());
    if (terms.empty()) return;
    raft::Message append = from_leader(raft::MessageKind::kAppend, terms.back());
    for (const raft::Term term : terms) {
      Txn txn;
      txn.ops.push_back({Op::Type::kPut, "key", std::to_string(term), kNoSplice});
      ++append.commit;
      append.entries.push_back({term, append.commit, raft::EntryKind::kData,
                                std::make_shared<const std::string>(encode_txn(txn))});
    }
    member.step({std::move(append)});
    REQUIRE(member.applied().index == terms.size());
  }
  MemberOptions options() {
    MemberOptions options;
    options.raft.id = 3;
    options.initial.voters = {1, 2, 3};
    options.clock = &clock;
    options.engine = engine;
    return options;
  }
  void send(raft::Message message) override { confirmed = message.index; }
  void flush_engine() override {}
  void health_changed(Health, const std::string& why) override { reason = why; }

  void receive_state(const Machine& from, const std::function<void(EngineBatch*)>& change = nullptr) {
    EngineBatch rows;
    const auto image = from.engine->image().value();
    for (EngineBatch more; !(more = image->next(1 << 20).value()).empty();)
      rows.insert(rows.end(), more.begin(), more.end());
    if (change != nullptr) change(&rows);
    auto copy = engine->start_copy().value();
    REQUIRE(copy->write(rows).ok());
    const Applied& applied = from.member.applied();
    raft::Message message = from_leader(raft::MessageKind::kSnapshot, 10'000);
    message.snapshot = raft::Snapshot{applied.index, applied.term, applied.configuration};
    member.install(std::move(message), std::move(copy));
  }
  raft::Index stored_index() const { return History(engine).applied().value().index; }

  ManualClock clock{1'000'000};
  const std::shared_ptr<Engine> engine = open_memory_engine(make_memory_disk());
  raft::Index confirmed = 0;
  std::string reason;
  Member member;
};

bool is_term_start(const EngineWrite& row) {
  return row.family == Family::kMeta && row.key.starts_with(kTermStartPrefix);
}

TEST_CASE("a copied state does not replace committed entries that it lacks") {
  struct Row {
    const char* name;
    Terms own, copied;
    bool taken;
  };
  const std::vector<Row> rows = {
      {"an empty member", {}, {1, 2, 2}, true},
      {"the same term goes on", {1, 2, 2}, {1, 2, 2, 2, 2}, true},
      {"the next term begins just after its last entry", {1, 2, 2}, {1, 2, 2, 4, 4, 7}, true},
      {"its last entry begins a term", {1, 1, 2}, {1, 1, 2, 2, 3}, true},
      {"a later term has the row of its term", {1, 2, 2}, {1, 2, 2, 1022, 1023}, true},
      {"the last entry is forgotten", {1, 2, 2}, {1, 2, 3, 3, 3}, false},
      {"several entries are forgotten", {1, 2, 2, 2}, {1, 3, 4, 4, 4, 5}, false},
      {"a whole term is forgotten", {1, 4, 4}, {1, 2, 2, 5, 5}, false},
  };
  for (const Row& row : rows) {
    INFO(row.name);
    Machine machine(row.own);
    machine.receive_state(Machine(row.copied));
    const raft::Index last = (row.taken ? row.copied : row.own).size();
    CHECK(machine.stored_index() == last);
    CHECK(machine.confirmed == last);
    CHECK((machine.member.health() == Health::kStopped) == !row.taken);
    CHECK((!machine.reason.contains("forgotten what they acknowledged")) == row.taken);
  }
}

TEST_CASE("a copied state passes its term-start rows on to the next copy") {
  Machine second({});
  second.receive_state(Machine({1, 2, 3, 3, 3}));
  Machine third({1, 2, 2});
  third.receive_state(second);
  CHECK(third.member.health() == Health::kStopped);
}

TEST_CASE("missing or damaged term-start rows stop no member") {
  const Machine leader({1, 2, 2, 3, 3});
  Machine machine({1, 2, 2});
  SECTION("an earlier release has written none") {
    machine.receive_state(leader, [](EngineBatch* rows) { std::erase_if(*rows, is_term_start); });
  }
  SECTION("the index is wrong") {
    machine.receive_state(leader, [](EngineBatch* rows) {
      for (EngineWrite& row : *rows)
        if (is_term_start(row)) row.value->front() = 1;
    });
  }
  CHECK(machine.stored_index() == 5);
}

}  // namespace
}  // namespace coxswain::store::testing
