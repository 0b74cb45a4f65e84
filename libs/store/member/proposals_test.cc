// Writes that wait for their entries, and reads that wait for a quorum.
#include <catch2/catch.hpp>

#include "libs/store/member/proposals.h"
#include "libs/store/member/read_barriers.h"
#include "libs/store/mvcc/command.h"

namespace coxswain::store {
namespace {

constexpr std::uint64_t kProcess = (1u << 20) | 7;  // an incarnation

struct Writer {
  Proposals proposals{3, kProcess};
  std::vector<std::string> results;  // one result per write, in the order of the answers

  std::vector<NumberedCommand> write(int count, std::uint64_t tick) {
    std::vector<Proposal> batch;
    for (int i = 0; i < count; ++i) {
      batch.push_back({encode_compact(1), [this](const Result<TxnResult>& result) {
                         results.push_back(result.ok() ? std::to_string(result->revision)
                                                       : result.error().message);
                       }});
    }
    std::vector<NumberedCommand> commands = proposals.number(batch);
    proposals.wait(commands, std::move(batch), tick);
    return commands;
  }
  void apply(const Origin& origin, Revision revision) {
    TxnResult result{true, revision, {}, 0, nullptr};
    Proposals::Answers answers;
    const auto bytes = std::make_shared<const std::string>(encode_with_origin(origin, encode_compact(1)));
    proposals.applied({origin, bytes}, &result, &answers);
    answer(std::move(answers));
  }
  void answer(Proposals::Answers answers) {
    for (auto& [done, result] : answers) done(std::move(result));
  }
};

std::vector<std::uint64_t> numbers(const std::vector<NumberedCommand>& commands) {
  std::vector<std::uint64_t> found;
  for (const NumberedCommand& command : commands) found.push_back(command.origin.sequence);
  return found;
}

TEST_CASE("each write gets the result of its own entry, once") {
  Writer writer;
  const auto commands = writer.write(3, 0);
  CHECK(numbers(commands) == std::vector<std::uint64_t>{1, 2, 3});
  writer.apply(commands[1].origin, 12);
  writer.apply(commands[1].origin, 13);       // the entry is in the log twice
  writer.apply({4, kProcess, 1, 1}, 14);      // another member's write
  writer.apply({3, kProcess - 1, 1, 1}, 15);  // an earlier process's write
  CHECK(writer.results == std::vector<std::string>{"12"});
  writer.apply(commands[0].origin, 16);
  CHECK(writer.write(1, 0)[0].origin.settled == 3);  // The first two writes are finished.
  CHECK(writer.proposals.size() == 2);
}

TEST_CASE("old writes are resent, which resets their age") {
  Writer writer;
  (void)writer.write(1, 10);
  (void)writer.write(1, 15);
  CHECK(numbers(writer.proposals.to_resend(19, 10)).empty());
  CHECK(numbers(writer.proposals.to_resend(20, 10)) == std::vector<std::uint64_t>{1});
  CHECK(numbers(writer.proposals.to_resend(25, 10)) == std::vector<std::uint64_t>{2});
  CHECK(numbers(writer.proposals.to_resend(25, 0)) == std::vector<std::uint64_t>{1, 2});
}

TEST_CASE("only writes that have waited too long get an error") {
  Writer writer;
  (void)writer.write(2, 10);
  (void)writer.write(1, 20);
  writer.answer(writer.proposals.expire(110, 100));
  CHECK(writer.results.empty());
  writer.answer(writer.proposals.expire(111, 100));
  CHECK(writer.results.size() == 2);
  CHECK(writer.proposals.size() == 1);
}

TEST_CASE("an earlier process had a greater incarnation: no waiting write will be applied") {
  Writer writer;
  (void)writer.write(2, 0);
  const std::uint64_t ahead = (5u << 20) | 1;
  writer.apply({3, ahead, 9, 1}, 20);
  REQUIRE(writer.results.size() == 2);
  CHECK(writer.results[0].starts_with("nothing was written"));
  const Origin next = writer.write(1, 0)[0].origin;
  CHECK(next.incarnation > ahead);
  CHECK(next.incarnation % (1u << 20) == 7);  // The low bits still identify this process.
}

TEST_CASE("writes that a copied state contains are answered without their results") {
  Writer writer;
  const auto commands = writer.write(2, 0);
  Sessions sessions;
  REQUIRE(sessions.admit(commands[0].origin));
  writer.answer(writer.proposals.copied(sessions));
  REQUIRE(writer.results.size() == 1);
  CHECK(writer.results[0].starts_with("the write was probably applied"));
  CHECK(writer.proposals.size() == 1);
}

TEST_CASE("a read is served when the leader's read index is applied") {
  ReadBarriers reads(100);
  std::vector<int> served;
  const auto read = [&](int name) {
    return reads.add([&served, name](const Result<void>&) { served.push_back(name); }, 0);
  };
  const auto serve = [&](raft::Index applied) {
    for (const auto& done : reads.take_served(applied)) done({});
  };
  const std::uint64_t first = read(1), second = read(2);
  serve(50);
  CHECK(served.empty());  // No read is served before the leader answers.
  reads.confirm(first, 7);
  reads.confirm(second, 9);
  serve(8);
  CHECK(served == std::vector<int>{1});
  serve(9);
  CHECK(served == std::vector<int>{1, 2});
}

TEST_CASE("an unanswered read is retried with a new context, and the old context is ignored") {
  ReadBarriers reads(100);
  const std::uint64_t old = reads.add([](const Result<void>&) {}, 0);
  CHECK(reads.to_ask_again(9, 10).empty());
  const std::vector<std::uint64_t> again = reads.to_ask_again(10, 10);
  REQUIRE(again.size() == 1);
  CHECK(again[0] != old);
  reads.confirm(old, 1);
  CHECK(reads.take_served(5).empty());
  reads.confirm(again[0], 1);
  CHECK(reads.take_served(5).size() == 1);
  CHECK(reads.take_all().empty());
}

}  // namespace
}  // namespace coxswain::store
