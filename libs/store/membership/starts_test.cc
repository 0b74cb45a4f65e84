#include "libs/store/membership/starts.h"

#include <filesystem>
#include <fstream>
#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"
#include "libs/store/membership/identity.h"
#include "libs/store/membership/roster.h"
#include "libs/store/membership/standing.h"
#include "libs/store/peer/handshake.h"

namespace coxswain::store {
namespace {

std::shared_ptr<Env> files() {
  return {&posix_env(), [](Env*) {}};
}

TEST_CASE("a new group stops when it meets a member of an earlier group with more data") {
  struct Row {
    raft::MemberId by;
    bool same_id;
    std::uint64_t objects;
    bool began_empty, stops;
  };
  for (const Row& row :
       {Row{4, true, 50, true, true}, Row{4, true, 5, true, false}, Row{4, false, 50, true, false},
        Row{2, true, 50, true, false}, Row{4, true, 50, false, false}}) {
    CAPTURE(row.by, row.same_id, row.objects, row.began_empty);
    Roster roster({});
    roster.update({{1, MemberRole::kVoter, "a", "a:1", "", 1}, {2, MemberRole::kVoter, "b", "b:1", "", 2}});
    roster.claimed(row.by, row.objects, 0, row.same_id);
    const Beginner beginner{.self = 1, .began_empty = row.began_empty, .objects = 10};
    CHECK(why_not_to_vote(roster.standing(), beginner).empty() != row.stops);
  }
}

TEST_CASE("each start of a directory is counted, and an old copy is detected") {
  const testing::TempDir two, other;
  const std::uint64_t data = 77;
  const auto start = [&](std::uint64_t process) {
    return Starts::begin(files(), two.path(), process).value()->introduce(1).value();
  };
  const auto seen = Starts::begin(files(), other.path(), 1).value();
  const Start first = start(10), second = start(11);
  CHECK(first == Start{1, 10});
  CHECK(second == Start{2, 11});
  CHECK(seen->meet({data, first}).ok());
  CHECK(seen->meet({data, second}).ok());
  CHECK(seen->meet({data, second}).ok());  // another connection of the same process
  CHECK(seen->meet({data, first}).error().code == kOldCopy);
  // A copy made after the first start is started.
  CHECK(seen->meet({data, {2, 12}}).error().code == kOldCopy);
  CHECK(seen->meet({data, {}}).ok());  // a release that does not count starts
  CHECK(seen->meet({data + 1, first}).ok());
  const auto again = Starts::begin(files(), other.path(), 2).value();  // The known starts survive a restart.
  CHECK(again->introduce(1)->number == 1);  // The previous process introduced itself to no member.
  CHECK(again->meet({data, first}).error().code == kOldCopy);
  CHECK(again->meet({data, {3, 13}}).ok());
}

TEST_CASE("an old copy is still refused, however often it is started") {
  const testing::TempDir directory, copy, other;
  const auto start = [](const testing::TempDir& at, std::uint64_t process) {
    const auto starts = Starts::begin(files(), at.path(), process).value();
    return DataLife{77, starts->introduce(1).value(), kFirstLevel, starts->before()};
  };
  const auto seen = Starts::begin(files(), other.path(), 1).value();
  CHECK(seen->meet(start(directory, 10)).ok());
  std::filesystem::copy(
      directory.path(), copy.path(),
      std::filesystem::copy_options::recursive | std::filesystem::copy_options::overwrite_existing);
  CHECK(seen->meet(start(directory, 11)).ok());
  for (std::uint64_t i = 0; i < kKeptStarts; ++i) {
    INFO(i);
    CHECK(seen->meet(start(copy, 20 + i)).error().code == kOldCopy);
  }
  CHECK(start(directory, 12).before == std::vector<std::uint64_t>{11, 10});
  const DataLife fourth = start(directory, 13);  // the third process met no other member
  CHECK(fourth.start == Start{4, 13});
  CHECK(seen->meet(fourth).ok());
}

TEST_CASE("starts that end before they meet a member do not make an old copy acceptable") {
  const testing::TempDir directory, copy, other;
  const auto seen = Starts::begin(files(), other.path(), 1).value();
  const auto start = [](const testing::TempDir& at, std::uint64_t process) {
    const auto starts = Starts::begin(files(), at.path(), process).value();
    return DataLife{77, starts->introduce(1).value(), kFirstLevel, starts->before()};
  };
  CHECK(seen->meet(start(directory, 10)).ok());
  std::filesystem::copy(
      directory.path(), copy.path(),
      std::filesystem::copy_options::recursive | std::filesystem::copy_options::overwrite_existing);
  CHECK(seen->meet(start(directory, 11)).ok());
  // The process keeps failing because its port is in use.
  for (std::uint64_t i = 0; i < 2 * kKeptStarts; ++i)
    REQUIRE(Starts::begin(files(), copy.path(), 20 + i).ok());
  CHECK(seen->meet(start(copy, 300)).error().code == kOldCopy);
}

TEST_CASE("a restarted member is admitted while its previous process still seems connected") {
  const testing::TempDir other;  // Scenario: a machine lost power, and a proxy keeps its connections open.
  const auto seen = Starts::begin(files(), other.path(), 1).value();
  const DataLife before{77, {1, 10}}, restarted{77, {2, 11}, kFirstLevel, {10}};
  CHECK(seen->meet(before).ok());
  CHECK(seen->meet(restarted).ok());
  CHECK(seen->meet(before).error().code == kOldCopy);
}

TEST_CASE("an old copy is also refused when its disk is full") {
  const testing::TempDir other;
  const auto seen = Starts::begin(files(), other.path(), 1).value();
  CHECK(seen->meet({77, {5, 50}, kFirstLevel, {40, 30}}).ok());
  const Start uncounted;
  CHECK(seen->meet({77, uncounted, kFirstLevel, {40, 30}}).error().code == ErrorCode::kPermissionDenied);
  CHECK(seen->meet({77, uncounted, kFirstLevel, {60, 50, 40}}).ok());
  CHECK(seen->meet({77, uncounted, kFirstLevel, {0, 40}}).ok());  // One start has no process number.
  CHECK(seen->meet({77, uncounted, kFirstLevel, {}}).ok());       // an earlier release
}

TEST_CASE("a start with an earlier release has no process number, and breaks nothing") {
  const testing::TempDir directory, other;
  const auto start = [&](std::uint64_t process) {
    const auto starts = Starts::begin(files(), directory.path(), process).value();
    return DataLife{77, starts->introduce(1).value(), kFirstLevel, starts->before()};
  };
  const auto write = [&](const std::string& text) {
    std::ofstream(directory.path() + "/STARTS", std::ios::trunc) << text;
  };
  const auto seen = Starts::begin(files(), other.path(), 1).value();
  write("coxswain starts 1\nself 6\n");
  CHECK(seen->meet({77, {6, 60}}).ok());
  const DataLife upgraded = start(70);
  CHECK(upgraded.start == Start{7, 70});
  CHECK(upgraded.before.empty());
  CHECK(seen->meet(upgraded).ok());
  write("coxswain starts 1\nself 8\n");  // Simulates another start with the earlier release.
  CHECK(seen->meet({77, {8, 80}}).ok());
  const DataLife again = start(90);
  CHECK(again.before == std::vector<std::uint64_t>{0, 70});
  CHECK(seen->meet(again).ok());
}

TEST_CASE("a directory remembers that it had a log, and that it was refused") {
  const testing::TempDir directory;
  const auto begin = [&] { return Starts::begin(files(), directory.path(), 5).value(); };
  {
    const auto starts = begin();
    CHECK(!starts->life_then().has_log);
    CHECK(starts->life_then().refused_by == 0);
    starts->note_log();
    starts->answered(2, make_error(kOldCopy, "an old\ncopy"));
    starts->answered(3, make_error(kOldCopy, "another reason"));
  }
  for (int i = 0; i < 2; ++i) {
    const auto starts = begin();
    CHECK(starts->life_then().has_log);
    CHECK(starts->life_then().refused_by == 2);
    CHECK(starts->life_then().refusal == "an old copy");
    CHECK_FALSE(starts->speaks_with(3).ok());
    CHECK_FALSE(starts->introduce(3).ok());
    CHECK(starts->introduce(2)->number == 1);  // The member asks again without counting a start.
  }
  {
    const auto starts = begin();
    starts->answered(3, {});
    CHECK_FALSE(starts->speaks_with(3).ok());
    starts->answered(2, {});  // The member that refused the directory now admits it.
    CHECK(starts->speaks_with(3).ok());
  }
  CHECK(begin()->life_then().refused_by == 0);
  CHECK(begin()->introduce(3)->number == 2);
  for (const char* text :
       {"", "coxswain life 1", "coxswain life 2\n", "coxswain life 1\nstart 1\n", "coxswain life 1\nmet 1\n",
        "coxswain life 1\nrefused 0 why\n", "coxswain life 1\nrefused 2\n"})
    CHECK(decode_life(text).error().code == ErrorCode::kCorruption);
  CHECK(decode_life("coxswain life 1\nof a later release\nlog\n")->has_log);
}

TEST_CASE("a directory remembers the address at which its member last took part") {
  const testing::TempDir directory;
  const auto begin = [&](const std::string& address) {
    return Starts::begin(files(), directory.path(), 5, address).value();
  };
  CHECK(begin("10.0.0.1:2380")->introduce(2).ok());
  CHECK(begin("10.0.0.2:2380")->life_then().address == "10.0.0.1:2380");
  const auto moved = begin("10.0.0.2:2380");  // The previous process connected to no member.
  CHECK(moved->life_then().address == "10.0.0.1:2380");
  CHECK(moved->introduce(2).ok());
  CHECK(begin("")->life_then().address == "10.0.0.2:2380");
}

TEST_CASE("a member remembers the first data directory of another member") {
  const testing::TempDir directory;
  const auto begin = [&] { return Starts::begin(files(), directory.path(), 5).value(); };
  {
    const auto starts = begin();
    CHECK(starts->know(2, 70, Contact::kMutual, false, false).ok());
    CHECK(starts->know(2, 71, Contact::kMutual, false, false)
              .ok());  // the group has not begun: nothing can be lost
    CHECK(starts->know(3, 80, Contact::kMutual, true, false).ok());
  }
  const auto starts = begin();
  CHECK(starts->know(2, 71, Contact::kMutual, true, false).ok());
  CHECK(starts->know(2, 72, Contact::kMutual, true, false).error().code == kOtherDirectory);
  CHECK(starts->know(3, 81, Contact::kMutual, true, false).error().code == kOtherDirectory);
  CHECK(starts->know(3, 81, Contact::kMutual, true, true).ok());  // The state confirms the new directory.
  CHECK(starts->know(3, 80, Contact::kMutual, true, false).error().code == kOtherDirectory);
}

TEST_CASE("a member does not record the directory of a member that has only sent its hello") {
  // This directory was restored, but the other members still have their old data.
  const testing::TempDir directory;
  {
    const auto starts = Starts::begin(files(), directory.path(), 5).value();
    CHECK(starts->know(2, 70, Contact::kCaller, true, false).ok());
    CHECK(starts->know(3, 80, Contact::kMutual, true, false).ok());
  }
  const auto starts = Starts::begin(files(), directory.path(), 6).value();
  CHECK(starts->know(2, 71, Contact::kMutual, true, false).ok());
  CHECK(starts->know(3, 81, Contact::kCaller, true, false).error().code == kOtherDirectory);
}

TEST_CASE("an invalid file STARTS is reported as damaged") {
  const StartCounts counts{3, {{7, {2, 9}}}};
  CHECK(decode_starts(encode_starts(counts))->others.at(7) == Start{2, 9});
  for (const char* text :
       {"", "coxswain starts 1", "coxswain starts 2\nself 1\n", "coxswain starts 1\nself x\n",
        "coxswain starts 1\ndata 1 2\n", "coxswain starts 1\n\n"})
    CHECK(decode_starts(text).error().code == ErrorCode::kCorruption);
}

template <typename Contents>
void check_each_wrong_bit(const Contents& contents, std::string (*encode)(const Contents&),
                          Result<Contents> (*decode)(std::string_view)) {
  const std::string file = encode(contents);
  REQUIRE(encode(decode(file).value()) == file);
  for (std::size_t bit = 0; bit < 8 * file.size(); ++bit) {
    std::string damaged = file;
    damaged[bit / 8] ^= static_cast<char>(1 << bit % 8);
    CAPTURE(damaged);
    const Result<Contents> read = decode(damaged);
    REQUIRE((read.ok() ? encode(*read) == file : read.error().code == ErrorCode::kCorruption));
  }
}

TEST_CASE("a wrong bit in STARTS, LIFE or MEMBER is reported, unless it changes nothing") {
  check_each_wrong_bit(StartCounts{3, {{7, {2, 9}}}}, encode_starts, decode_starts);
  check_each_wrong_bit(OwnLife{{{3, 30}}, "a:2380", true, 4, 2, "it is old", {{2, 7}}}, encode_life,
                       decode_life);
  check_each_wrong_bit(Identity{2, "one", 77, {1}, {{2, "a:2380"}}}, encode_identity, decode_identity);
}

TEST_CASE("the files of earlier releases have no checksum") {
  CHECK(decode_starts("coxswain starts 1\nself 0\ndata 7 2 9\n").value().others.size() == 1);
  CHECK(decode_identity("coxswain member 1\nid 2\ncluster checksum-1\ndata 000000000000004d\n")
            .value()
            .cluster == "checksum-1");
}

TEST_CASE("a member with an empty directory asks the others before it votes") {
  Standing standing;
  Beginner beginner{1, {2, 3}, true, false};
  CHECK(why_not_to_vote(standing, beginner).contains("waits for member 2 and member 3:"));
  standing.answered(2, {});
  CHECK(why_not_to_vote(standing, beginner).contains("for member 3"));
  beginner.waited = true;
  CHECK(why_not_to_vote(standing, beginner).empty());
  beginner.waited = false;
  // This refusal is not about the member's data.
  standing.answered(3, make_error(ErrorCode::kPermissionDenied, "its clock is wrong"));
  CHECK(!why_not_to_vote(standing, beginner).empty());
  standing.answered(3, {});
  CHECK(why_not_to_vote(standing, beginner).empty());
  standing.answered(3, make_error(kOtherDirectory, "another one"));
  beginner.waited = true;
  CHECK(why_not_to_vote(standing, beginner).contains("member 3 has data of this group"));
  beginner.empty = false;  // Two members began without member 3, which now returns with its old data.
  CHECK(why_not_to_vote(standing, beginner).contains("member 3 has data of this group"));
  beginner.strangers = {2};  // Member 3 has taken part in this group.
  CHECK(why_not_to_vote(standing, beginner).empty());
  beginner.strangers = {2, 3};
  const std::string said = why_not_to_vote(standing, beginner);
  standing.answered(2, make_error(kOtherDirectory, "another one"));
  // The reason stays the same, so it is logged only once.
  CHECK(why_not_to_vote(standing, beginner) == said);
  standing.answered(3, {});  // Member 3 has a new directory now.
  CHECK(why_not_to_vote(standing, beginner).contains("member 2 has data of this group"));
  standing.answered(2, {});
  CHECK(why_not_to_vote(standing, beginner).empty());
  standing.answered(2, make_error(kOldCopy, "an old copy"));
  CHECK(!why_not_to_vote(standing, beginner).empty());
}

TEST_CASE("a restored member that is refused by an earlier restore explains how to keep its writes") {
  for (const ErrorCode code : {kOtherDirectory, kRemovedMember}) {
    Standing standing;
    standing.answered(1, make_error(code, "refused"));
    const std::string why = why_not_to_vote(standing, Beginner{3, {1}, false, true});
    CHECK(why.contains("stop member 1 and then restart this member"));
    CHECK(!why.contains("empty data directory"));
  }
}

TEST_CASE("a restored group that has begun to work goes on when a member of an earlier restore refuses it") {
  Standing standing;
  Beginner beginner{.self = 3, .strangers = {1}, .runs_after_restore = true};
  standing.answered(1, make_error(kOtherDirectory, "refused"));
  CHECK(why_not_to_vote(standing, beginner).empty());
  standing.answered(1, make_error(kOldCopy, "an old copy"));
  CHECK(!why_not_to_vote(standing, beginner).empty());
}

TEST_CASE("if two clusters claim the same member, the cluster with less data stops") {
  struct Row {
    std::uint64_t own, theirs;
    bool stops;
  };
  for (const Row& row : {Row{0, 50, true}, Row{49, 50, true}, Row{51, 50, false}, Row{51, 0, true}}) {
    CAPTURE(row.own, row.theirs);
    Roster roster({});
    roster.set_objects(row.own);
    roster.set_yields(true);
    CHECK(roster.yields(row.theirs) == row.stops);
    roster.claimed(2, row.theirs, 0);
    roster.claimed(3, 1, 0);
    Beginner beginner;
    beginner.self = 1;
    beginner.began_empty = beginner.alone = true;
    beginner.objects = row.own;
    CHECK(why_not_to_vote(roster.standing(), beginner).empty() != row.stops);
  }
}

TEST_CASE("a member that has stopped for another cluster stays stopped when objects are deleted there") {
  Roster roster({});
  roster.claimed(2, 50, 0);
  roster.claimed(2, 10, 100);
  const Beginner beginner{.self = 1, .alone = true, .objects = 40, .began_with_own_data = true};
  CHECK_FALSE(why_not_to_vote(roster.standing(), beginner).empty());
}

TEST_CASE("a single member that began empty stops when a cluster with data claims it") {
  Standing standing;
  Beginner beginner;
  beginner.self = 1;
  beginner.began_empty = beginner.alone = true;
  CHECK(why_not_to_vote(standing, beginner).empty());
  standing.claimed_by = 2;
  CHECK(why_not_to_vote(standing, beginner).contains("member 2 has data of another cluster"));
  beginner.alone = false;  // A disk from another cluster must not stop a group of several members.
  CHECK(why_not_to_vote(standing, beginner).empty());
  beginner.alone = beginner.has_had_others = true;  // the last member of a larger group
  CHECK(why_not_to_vote(standing, beginner).empty());
  beginner.has_had_others = false;
  beginner.began_empty = false;  // The data comes from a restore or from `coxctl store member force-alone`.
  CHECK(why_not_to_vote(standing, beginner).empty());
}

TEST_CASE("an empty member that another member refuses does not start a new group") {
  struct Row {
    std::string why;  // the refusal from member 3, which has the data
    Error error;
  };
  const auto refusal = [](const std::string& why) {
    return Row{why, make_error(ErrorCode::kPermissionDenied, why)};
  };
  const Row rows[] = {refusal("member 1 was removed from this cluster"),
                      refusal("it belongs to cluster a, this is a member of cluster b"),
                      refusal("the clock of member 1 is 3 h 2 min ahead of that of member 3"),
                      refusal("member 1 runs a release that is too old"),
                      refusal("that is system:store-member:4"),
                      {"the peer sent an invalid answer",
                       make_error(ErrorCode::kCorruption, "the peer sent an invalid answer")}};
  for (const Row& row : rows) {
    CAPTURE(row.why);
    Standing standing;
    Beginner beginner{1, {2, 3}, true, true};
    standing.answered(2, {});  // Member 2 is empty too.
    CHECK(why_not_to_vote(standing, beginner).empty());
    standing.answered(3, row.error);
    const std::string said = why_not_to_vote(standing, beginner);
    CHECK(said.contains("member 3 refuses it: " + row.why));
    standing.answered(3, make_error(row.error.code, "the same, a minute later"));
    // The reason stays the same, so it is logged only once.
    CHECK(why_not_to_vote(standing, beginner) == said);
    beginner.empty = false;  // These refusals do not stop a member that has data.
    CHECK(why_not_to_vote(standing, beginner).empty());
    beginner.empty = true;
    standing.answered(3, {});  // Member 3 withdraws its refusal.
    CHECK(why_not_to_vote(standing, beginner).empty());
  }
}

TEST_CASE("an empty member lets members with data lead, and does not choose between two histories") {
  Standing standing;
  for (const raft::MemberId id : {2, 3, 4}) standing.answered(id, {});
  Beginner beginner{1, {2, 3}, true, true};
  standing.histories = {{2, kNoHistory}, {3, 8}, {4, 11}};  // Member 4 is not an initial member.
  CHECK(data_elsewhere(standing, beginner).history == kUntoldHistory);
  standing.histories[3] = 9;
  CHECK(data_elsewhere(standing, beginner).history == 9);
  CHECK(data_elsewhere(standing, beginner).why_not_to_lead.contains("waits for member 3"));
  CHECK(why_not_to_vote(standing, beginner).empty());
  standing.histories[2] = 13;
  CHECK(why_not_to_vote(standing, beginner).contains("members 2 and 3 have the data of two clusters"));
  beginner.empty = false;
  CHECK(data_elsewhere(standing, beginner).history == kUntoldHistory);
  CHECK(why_not_to_vote(standing, beginner).empty());
}

TEST_CASE("a group that began empty stops when an initial member has another cluster's data") {
  Standing standing;
  Beginner beginner{1, {3}};
  standing.answered(3, make_error(kOtherHistory, "other data"));
  CHECK(why_not_to_vote(standing, beginner).empty());  // After a restore, a majority has the same data.
  beginner.began_empty = true;
  CHECK(why_not_to_vote(standing, beginner).find("member 1 and member 3 have the data of two clusters") == 0);
  beginner.strangers = {};
  CHECK(why_not_to_vote(standing, beginner).empty());
  beginner.strangers = {2};
  // Member 2 has the same history, or it would have said kOtherHistory. After a crash in its first seconds, a
  // member has not stored yet that member 2 belongs to its group.
  standing.answered(2, make_error(kRemovedMember, "member 1 was removed"));
  CHECK(why_not_to_vote(standing, beginner) == "member 1 neither votes nor serves: member 1 was removed");
}

TEST_CASE("a removed member that has begun another cluster learns that there is other data") {
  Roster roster({{2, MemberRole::kRemoved, "", "", "", 70}});
  roster.set_history(9);
  DataLife life{70, {1, 1}};
  life.history = 9;
  CHECK(roster.admit(2, life).error().code == kRemovedMember);
  life.history = 13;
  CHECK(roster.admit(2, life).error().code == kOtherHistory);
}

TEST_CASE("a member asks the others until each has taken part in the group") {
  const auto record = [](std::uint64_t id, std::uint64_t data_id, MemberRole role = MemberRole::kVoter) {
    return MemberRecord{id, role, "", "", "", data_id};
  };
  using Ids = std::set<raft::MemberId>;
  CHECK(strangers_of({2, 3}, {}) == Ids{2, 3});
  CHECK(strangers_of({2, 3}, {record(1, 7), record(2, 0), record(3, 0)}) == Ids{2, 3});
  CHECK(strangers_of({2, 3}, {record(2, 7)}) == Ids{3});
  CHECK(strangers_of({2, 3}, {record(2, 0, MemberRole::kRemoved)}) == Ids{3});
  CHECK(strangers_of({2, 3}, {record(1, 7), record(2, 8)}) == Ids{3});
  CHECK(strangers_of({2, 3}, {record(2, 7), record(3, 8)}).empty());
}

TEST_CASE("a member that has data but is unknown to the state may have replaced an initial member") {
  Standing standing;
  standing.histories = {{2, 9}, {3, kNoHistory}, {4, 9}, {5, 8}};
  standing.answered(6, make_error(kOtherDirectory, "another one"));
  standing.answered(7, make_error(kOtherHistory, "other data"));
  standing.answered(8, make_error(ErrorCode::kPermissionDenied, "its clock is wrong"));
  const std::vector<MemberRecord> records = {{2, MemberRole::kVoter, "", "", "", 7}};
  CHECK(heirs_of_founders(standing, records) == std::set<raft::MemberId>{4, 6, 7});
}

TEST_CASE("the previous release and this release understand each other's handshake") {
  Hello hello{Purpose::kMail, "blue", 1, 5, 2, 1000, {4, 9}};
  CHECK(decode_hello(encode_hello(hello))->start == Start{4, 9});
  hello.version = 2;
  const std::string old(
      "COXPEER\x02\x01\x04"
      "blue\x01\x05\x02\xe8\x07",
      19);
  CHECK(encode_hello(hello) == old);
  CHECK(decode_hello(old)->start == Start{});
  const std::string welcome = encode_welcome(DataLife{5, {4, 9}}, 2);
  CHECK(decode_answer(welcome).value() == 5);  // The previous release decodes the answer this way.
  CHECK(decode_answer(encode_welcome(make_error(kOldCopy, "why"), 2)).error().message == "why");
  CHECK(decode_welcome(encode_welcome(make_error(kOldCopy, "why"), 3)).error().code == kOldCopy);
  CHECK(decode_welcome(encode_welcome(make_error(kOtherDirectory, "why"), 3)).error().code ==
        kOtherDirectory);
  CHECK(decode_welcome(encode_welcome(DataLife{5, {4, 9}, 7}, 3))->start == Start{4, 9});
  CHECK(decode_welcome(encode_welcome(DataLife{5, {4, 9}, 7}, 3))->level == kFirstLevel);
  CHECK(decode_welcome(encode_welcome(DataLife{5, {4, 9}, 7}, 4))->level == 7);
  const std::vector<std::uint64_t> before = {8, 0, 6};
  CHECK(decode_welcome(encode_welcome(DataLife{5, {4, 9}, 7, before}, 4))->before.empty());
  CHECK(decode_welcome(encode_welcome(DataLife{5, {4, 9}, 7, before}, 5))->before == before);
  hello.before = before;
  hello.version = 5;
  CHECK(decode_hello(encode_hello(hello))->before == before);
  hello.history = 9;
  CHECK(decode_hello(encode_hello(hello))->history == kUntoldHistory);
  const DataLife life{5, {4, 9}, 7, before, 9};
  CHECK(decode_welcome(encode_welcome(life, 5))->history == kUntoldHistory);
  CHECK(decode_welcome(encode_welcome(life, 6))->history == 9);
  CHECK(decode_welcome(encode_welcome(make_error(kOtherHistory, "why"), 5)).error().code ==
        ErrorCode::kPermissionDenied);
  CHECK(decode_welcome(encode_welcome(make_error(kOtherHistory, "why"), 6)).error().code == kOtherHistory);
  hello.version = 6;
  CHECK(decode_hello(encode_hello(hello))->history == 9);
  hello.host = "10.0.0.1";
  hello.port = 2380;
  CHECK(decode_hello(encode_hello(hello))->host.empty());
  hello.version = 8;
  CHECK(decode_hello(encode_hello(hello))->host == "10.0.0.1");
  CHECK(decode_hello(encode_hello(hello))->port == 2380);
  hello.objects = 50;
  CHECK(decode_hello(encode_hello(hello))->objects == 0);
  hello.version = 9;
  CHECK(decode_hello(encode_hello(hello))->objects == 50);
  for (const auto& [version, level] : {std::pair<std::uint8_t, Level>{3, kFirstLevel}, {4, 7}}) {
    hello.version = version;
    hello.level = 7;
    CHECK(decode_hello(encode_hello(hello))->level == level);
    CHECK(decode_hello(encode_hello(hello), 3).ok() == (version == 3));
  }
}

}  // namespace
}  // namespace coxswain::store
