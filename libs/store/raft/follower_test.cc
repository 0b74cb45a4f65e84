// Tests a follower's replies to a leader, message by message.
#include <algorithm>

#include <catch2/catch.hpp>

#include "libs/store/raft/raft.h"

using namespace coxswain::store::raft;  // NOLINT: a test

namespace {

// A log whose entries have the given terms.
struct StoredLog : LogReader {
  explicit StoredLog(std::vector<Term> of) : terms(std::move(of)) {}
  Index first_index() const override { return first; }
  Index last_index() const override { return terms.size(); }
  std::optional<Term> term(Index index) const override {
    if (index == 0) return 0;
    return index <= terms.size() ? std::optional(terms[index - 1]) : std::nullopt;
  }
  std::vector<Entry> entries(Index, Index, std::size_t) const override { return {}; }
  std::vector<Index> changes() const override { return {}; }
  std::optional<Snapshot> snapshot() const override { return std::nullopt; }
  const std::vector<Term> terms;
  Index first = 1;
};

Raft follower_of_three(const StoredLog& log, Index committed, Options options = {}) {
  options.id = 2;
  Start start;
  start.hard_state = {2, kNoMember, committed};
  start.configuration.voters = {1, 2, 3};
  return {options, log, start};
}

// Returns a message from member 1, the leader of term 3.
Message from_leader(MessageKind kind) {
  Message out;
  out.kind = kind;
  out.from = 1;
  out.to = 2;
  out.term = 3;
  return out;
}

}  // namespace

// Leaders of this release begin where the logs diverge, and so replace the third entry at once. Other leaders
// need not.
TEST_CASE("§3.5: a follower commits only entries that it has compared with the leader's log") {
  const StoredLog log({1, 1, 2});
  Raft follower = follower_of_three(log, 0);
  Message append = from_leader(MessageKind::kAppend);
  append.index = 2;
  append.log_term = 1;
  append.commit = 3;
  follower.step(append);
  CHECK(follower.committed() == 2);
}

// The other members have lost acknowledged entries, and elected a leader without this member.
TEST_CASE("a follower does not acknowledge entries that contradict its committed ones") {
  const StoredLog log({1, 1, 2, 2, 2});  // All entries are committed.
  const auto entries = [](Index index, const std::vector<Term>& terms) {
    std::vector<Entry> out;
    for (const Term term : terms) out.push_back({term, ++index, EntryKind::kData, nullptr});
    return out;
  };
  struct Row {
    const char* name;
    Index index;
    Term log_term;
    std::vector<Term> terms;  // the terms of the entries
    std::optional<Index> confirmed;
  };
  const std::vector<Row> rows = {
      {"a late one", 2, 1, {2}, 3},
      {"nothing is compared but the entry before", 2, 1, {}, 2},
      {"all that there is, and more", 2, 1, {2, 2, 2, 3}, 5},
      {"the entry before is another one", 3, 3, {3}, std::nullopt},
      {"an entry is another one", 2, 1, {3, 3}, std::nullopt},
      {"a later one is", 2, 1, {2, 3}, std::nullopt},
  };
  for (const Row& row : rows) {
    INFO(row.name);
    Raft follower = follower_of_three(log, 5);
    Message append = from_leader(MessageKind::kAppend);
    append.index = row.index;
    append.log_term = row.log_term;
    append.entries = entries(row.index, row.terms);
    follower.step(append);
    CHECK(follower.group_forgot() == !row.confirmed.has_value());
    const std::vector<Message> replies = follower.ready().after_persist;
    REQUIRE(replies.size() == (row.confirmed.has_value() ? 1 : 0));
    if (row.confirmed.has_value()) CHECK(replies[0].index == *row.confirmed);
  }
}

TEST_CASE("a follower whose state is newer than the leader's accepts no state that contradicts it") {
  for (const Term term : {2, 3}) {
    const StoredLog log({1, 1, 2, 2, 2});
    Raft follower = follower_of_three(log, 5);
    Message state = from_leader(MessageKind::kSnapshot);
    state.snapshot = Snapshot{4, term, follower.configuration()};
    follower.step(state);
    CHECK(follower.group_forgot() == (term == 3));
    const std::vector<Message> replies = follower.ready().after_persist;
    REQUIRE(replies.size() == (term == 3 ? 0 : 1));
    if (term == 2) CHECK(replies[0].index == 4);
  }
}

namespace {

// Member 2 has forgotten entries 4 and 5, and member 3 never had them. Member 1 has committed them.
struct Forgetful {
  Message from(MemberId id, MessageKind kind, Term term) const {
    Message out = from_leader(kind);
    out.from = id;
    out.term = term;
    return out;
  }
  void hear_of_commit(Index index, Term term) {
    Message refusal = from(1, MessageKind::kPreVoteReply, term);
    refusal.reject = true;
    refusal.commit = index;
    refusal.commit_term = 2;
    raft.step(refusal);
  }
  std::vector<Message> sent() {
    const Ready ready = raft.ready();
    return ready.after_persist;
  }
  bool is_elected() {
    raft.campaign();
    raft.step(from(3, MessageKind::kPreVoteReply, raft.term() + 1));
    raft.step(from(3, MessageKind::kVoteReply, raft.term()));
    return raft.role() == Role::kLeader;
  }
  bool votes_for(Index last) {
    Message question = from(3, MessageKind::kVote, 3);
    question.index = last;
    question.log_term = 2;
    raft.step(question);
    return !sent().back().reject;
  }

  const StoredLog log{{1, 1, 2}};
  Raft raft = follower_of_three(log, 0);
};

}  // namespace

TEST_CASE("a member helps elect no candidate that lacks entries known to be committed") {
  Forgetful member;
  SECTION("it does not lead") {
    member.hear_of_commit(5, 2);
    CHECK_FALSE(member.is_elected());
    CHECK(member.raft.term() == 2);
  }
  SECTION("it hears of them in the middle of its election") {
    member.raft.campaign();
    member.raft.step(member.from(3, MessageKind::kPreVoteReply, 3));
    member.hear_of_commit(5, 2);  // The message is from an earlier term.
    member.raft.step(member.from(3, MessageKind::kVoteReply, 3));
    CHECK(member.raft.role() != Role::kLeader);
  }
  SECTION("it votes only for a candidate that has them") {
    member.hear_of_commit(5, 2);
    CHECK_FALSE(member.votes_for(4));
    CHECK(member.votes_for(5));
  }
  SECTION("it leads if it has them") {
    member.hear_of_commit(3, 2);
    CHECK(member.is_elected());
  }
  SECTION("it does not wait forever for a member that is gone") {
    member.hear_of_commit(5, 2);
    for (int i = 0; i < 5 * Options().election_ticks; ++i) member.raft.tick();
    CHECK(member.is_elected());
  }
}

TEST_CASE("a member that starts without a leader asks for the commit index before its first election") {
  Forgetful member;
  for (int i = 1; i < Options().election_ticks; ++i) member.raft.tick();
  std::vector<Message> questions = member.sent();
  REQUIRE(questions.size() == 2);
  CHECK(member.raft.role() == Role::kFollower);

  const StoredLog log({1, 1, 2, 2, 2});
  for (const Term term : {1, 2, 3}) {  // the term of the other member is 2
    Raft other = follower_of_three(log, 5);
    Message question = questions[0];
    std::swap(question.from, question.to);
    question.term = term;
    other.step(question);
    const std::vector<Message> answers = other.ready().after_persist;
    REQUIRE(answers.size() == 1);
    CHECK(answers[0].reject);
    CHECK(answers[0].commit == 5);
    CHECK(other.term() == 2);
  }
}

TEST_CASE("an election's term is at least the term floor, and a pre-vote changes no term") {
  const StoredLog log({1, 1, 2});
  for (const auto& [floor, term] : {std::pair<Term, Term>{0, 3}, {2, 3}, {3, 3}, {5000, 5000}}) {
    CAPTURE(floor);
    Raft raft = follower_of_three(log, 0);
    raft.set_term_floor(floor);
    raft.campaign();
    CHECK(raft.term() == 2);
    raft.step(from_leader(MessageKind::kPreVoteReply));
    CHECK(raft.role() == Role::kCandidate);
    CHECK(raft.term() == term);
  }
}

TEST_CASE("processes that start from the same disk choose different terms, whatever their clocks say") {
  const StoredLog log({1, 1, 2});
  const Term floor = GENERATE(0, 5000);
  Options options;
  options.term_spread = 1'000'000;
  std::set<Term> terms;
  const bool same_memory = GENERATE(false, true);
  for (std::uint64_t process = 1; process <= 20; ++process) {
    options.seed = same_memory ? 1 : process;
    Raft raft = follower_of_three(log, 0, options);
    raft.set_term_floor(floor, same_memory ? process : 0);
    raft.campaign();
    raft.step(from_leader(MessageKind::kPreVoteReply));
    CHECK(raft.term() >= std::max<Term>(3, floor));
    CHECK(raft.term() < std::max<Term>(3, floor) + options.term_spread);
    terms.insert(raft.term());
  }
  CHECK(terms.size() == 20);
}

TEST_CASE("a heartbeat does not commit an old copy's entry that differs from the leader's entry") {
  const StoredLog log({1, 1, 2, 2});
  Raft follower = follower_of_three(log, 2);
  Message heartbeat = from_leader(MessageKind::kHeartbeat);
  heartbeat.commit = heartbeat.index = 3;
  heartbeat.log_term = GENERATE(2, 3);
  follower.step(heartbeat);
  CHECK(follower.committed() == (heartbeat.log_term == 2 ? 3 : 2));
  CHECK(follower.has_lost_entries() == (heartbeat.log_term == 3));
  CHECK_FALSE(follower.group_forgot());
}

TEST_CASE("a heartbeat of an earlier release commits only entries of its own term") {
  const StoredLog log({1, 1, 2});
  Raft follower = follower_of_three(log, 2);
  Message heartbeat = from_leader(MessageKind::kHeartbeat);
  heartbeat.term = GENERATE(2, 3);
  heartbeat.commit = 3;
  follower.step(heartbeat);
  CHECK(follower.committed() == (heartbeat.term == 2 ? 3 : 2));
  CHECK_FALSE(follower.has_lost_entries());
}

TEST_CASE("a heartbeat commits only an entry whose term the leader still knows") {
  StoredLog log({1, 1, 2});
  Options options;
  options.id = 2;
  Raft leader(options, log, {{2, kNoMember, 3}, 3, {{1, 2, 3}}});
  leader.campaign();
  leader.step(from_leader(MessageKind::kPreVoteReply));
  leader.step(from_leader(MessageKind::kVoteReply));
  Message confirmed = from_leader(MessageKind::kAppendReply);
  confirmed.index = 2;
  leader.step(confirmed);
  const bool deleted = GENERATE(false, true);
  if (deleted) log.first = 4;
  leader.tick();
  const std::vector<Message> sent = leader.ready().after_persist;
  const auto heartbeat = std::ranges::find_if(
      sent, [](const Message& m) { return m.kind == MessageKind::kHeartbeat && m.to == 1; });
  REQUIRE(heartbeat != sent.end());
  CHECK(heartbeat->commit == (deleted ? 0 : 2));
  CHECK(heartbeat->index == heartbeat->commit);
  CHECK(heartbeat->log_term == (deleted ? 0 : 1));
}

TEST_CASE("a follower sends its commit index to the only voter of an old configuration, and keeps running") {
  const StoredLog log({1, 1, 2, 2});
  Raft follower = follower_of_three(log, 4);
  Message heartbeat = from_leader(MessageKind::kHeartbeat);
  heartbeat.hint = GENERATE(3, 5);  // the first index of the sender's term
  follower.step(heartbeat);
  const bool old = heartbeat.hint == 3;
  CHECK(follower.leader() == (old ? kNoMember : 1));
  CHECK(follower.term() == (old ? 2 : 3));
  CHECK_FALSE(follower.group_forgot());
  const Ready ready = follower.ready();
  REQUIRE(ready.after_persist.size() == 1);
  CHECK(ready.after_persist[0].commit == (old ? 4 : 0));
}

TEST_CASE("the only voter of an old configuration cannot take over the term of another leader") {
  const StoredLog log({1, 1, 2});
  Raft member = follower_of_three(log, 3);
  const bool leads = GENERATE(false, true);
  if (leads) {
    member.campaign();
    member.step(from_leader(MessageKind::kPreVoteReply));
    member.step(from_leader(MessageKind::kVoteReply));
  } else {
    member.step(from_leader(MessageKind::kHeartbeat));
  }
  REQUIRE(member.term() == 3);
  Message heartbeat = from_leader(MessageKind::kHeartbeat);
  heartbeat.from = 3;
  heartbeat.hint = 4;  // the first index of the sender's term
  member.step(heartbeat);
  CHECK(member.leader() == (leads ? 2 : 1));
}

TEST_CASE("the only voter of an old configuration learns the commit index, even if its term is over") {
  const StoredLog log({1, 1, 2});
  Raft member = follower_of_three(log, 3);
  Message heartbeat = from_leader(MessageKind::kHeartbeat);
  heartbeat.term = 1;
  heartbeat.hint = 1;  // the first index of the sender's term
  member.step(heartbeat);
  const std::vector<Message> answers = member.ready().after_persist;
  REQUIRE(answers.size() == 1);
  CHECK(answers[0].commit == 3);
  CHECK(answers[0].commit_term == 2);
  CHECK(answers[0].term == 2);
}

TEST_CASE("the only voter stops when another member knows a committed entry that it lacks") {
  struct Row {
    const char* name;
    MessageKind kind;
    Index commit;
    Term commit_term;
    bool forgot;
    Index confirmed = 0;
  };
  const Row row = GENERATE(values<Row>({
      {"a reminder of its last entry", MessageKind::kHeartbeatReply, 0, 0, false, 3},
      {"a reminder of an entry that it lacks", MessageKind::kHeartbeatReply, 0, 0, true, 4},
      {"an earlier entry", MessageKind::kPreVote, 2, 2, false},
      {"its own entry", MessageKind::kPreVote, 3, 3, false},
      {"an earlier entry of another term", MessageKind::kPreVote, 2, 1, true},
      {"another entry in the place of its own", MessageKind::kHeartbeatReply, 3, 2, true},
      {"a longer log", MessageKind::kPreVote, 4, 3, true},
      {"another leader in its term", MessageKind::kHeartbeat, 0, 0, true},
  }));
  INFO(row.name);
  const StoredLog log({1, 2});
  Options options;
  options.id = 2;
  Start start;
  start.hard_state = {2, kNoMember, 2};
  start.applied = 2;
  start.configuration.voters = {2};
  Raft alone(options, log, start);
  alone.campaign();
  REQUIRE(alone.term() == 3);
  Message message = from_leader(row.kind);
  message.commit = row.commit;
  message.commit_term = row.commit_term;
  message.hint = row.confirmed;
  alone.step(message);
  CHECK(alone.has_lost_entries() == row.forgot);
  CHECK((alone.role() == Role::kLeader) == !row.forgot);
}
