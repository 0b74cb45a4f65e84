// Compares rescues with the true state, for random logs with conflicts, refused creations and repeated
// commands.
#include "libs/store/backup/gap_replay.h"

#include <map>
#include <random>
#include <set>

#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"
#include "libs/store/member/member.h"
#include "libs/store/pipeline.h"

namespace coxswain::store::testing {
namespace {

using Keys = std::set<std::string>;

raft::Entry entry_of(raft::Index index, const Txn& txn) {
  return {1, index, raft::EntryKind::kData, std::make_shared<const std::string>(encode_txn(txn))};
}

struct RandomLog {
  static constexpr int kEntries = 300, kKeys = 40;

  explicit RandomLog(unsigned seed) : random(seed) {
    Applied applied;
    applied.content.emplace();
    const raft::Index flushed = 150 + random() % 140;
    Index seen;  // the clients' view of the state, which is often slightly stale
    for (raft::Index index = 1; index <= kEntries; ++index) {
      const Index before = truth.snapshot().index;
      if (random() % 3 == 0) seen = before;
      const bool repeats = index > 100 && random() % 20 == 0;
      keys.push_back(repeats ? keys.back() : any_key());
      const std::string& key = keys.back();
      const std::string command = encode_with_origin({1, 1, index, 1}, encode_txn(any_txn(key, seen)));
      entries.push_back({1, index, raft::EntryKind::kData,
                         repeats ? entries.back().data : std::make_shared<const std::string>(command)});
      REQUIRE(Member::replay({entries.back()}, &truth, &applied).ok());
      if (index > flushed) continue;
      if (const EntryPtr now = truth.snapshot().index.find(key); now != before.find(key))
        stored.newest.put(now != nullptr ? now : make_entry(key, "", 0, applied.revision, 0));
      if (const EntryPtr now = truth.snapshot().index.find(key)) stored.announced.put(now);
      stored.applied = applied;
      stored.last_event = stored.revision = applied.revision;
    }
  }

  std::string any_key() { return "key-" + std::to_string(random() % kKeys); }

  Txn any_txn(const std::string& key, const Index& seen) {
    const EntryPtr read = seen.find(key);
    const bool creates = read == nullptr || random() % 8 == 0;
    Txn txn{{{key, creates ? 0 : read->mod_revision}}, {put(key, std::to_string(random()))}};
    if (!creates && random() % 4 == 0) txn.ops = {remove(key)};
    if (key.ends_with('0')) txn.compares.clear();
    return txn;
  }

  // Returns the keys that a rescue gets wrong. The log has been shortened.
  Keys wrong_keys(int shortened_by) const {
    State rescued;
    REQUIRE(replay_over_gaps(stored, {entries.begin() + shortened_by, entries.end()}, &rescued).ok());
    const auto value = [](const State& state, const std::string& key) {
      const EntryPtr entry = state.snapshot().index.find(key);
      return std::string(entry == nullptr ? "" : entry->value);
    };
    Keys wrong;
    for (const std::string& key : keys)
      if (value(rescued, key) != value(truth, key)) wrong.insert(key);
    return wrong;
  }

  std::mt19937 random;
  State truth;
  StateRemains stored;
  std::vector<raft::Entry> entries;
  std::vector<std::string> keys;  // the key of each entry
};

TEST_CASE("a replay over gaps affects only the keys in the gaps") {
  const unsigned seed = GENERATE(range(0u, 300u));
  RandomLog log(seed);
  int shortened_by = static_cast<int>(log.random() % (log.stored.applied.index + 1));
  Keys lost;
  SECTION("nothing is lost") {}
  SECTION("the metadata is lost") { log.stored.applied = {}; }
  SECTION("the metadata and the events are lost") {
    log.stored.applied = {};
    log.stored.last_event = 0;
  }
  SECTION("an entry is lost") {
    const auto at = static_cast<std::ptrdiff_t>(log.random() % log.entries.size());
    lost = {*(log.keys.begin() + at)};
    log.entries.erase(log.entries.begin() + at);
    shortened_by /= 2;
  }
  SECTION("versions are lost") {
    lost = {log.any_key(), log.any_key()};
    for (const std::string& key : lost) log.stored.newest.erase(key);
    log.stored.applied.swept = log.stored.revision;
  }
  SECTION("versions are lost that the log still has") {
    for (int i = 0; i < 10; ++i) {  // tombstones stay, because events also contain them
      const EntryPtr version = log.stored.newest.find(log.any_key());
      if (version != nullptr && version->version != 0) log.stored.newest.erase(version->key);
    }
    shortened_by = 0;
  }
  Keys wrong = log.wrong_keys(shortened_by);
  for (const std::string& key : lost) wrong.erase(key);
  CAPTURE(seed);
  CHECK(wrong == Keys());
}

TEST_CASE("a rescue keeps the revisions of a sequence apart, and the writes before it") {
  Txn sequence{{{"a", 2}}, {put("a", "3"), put("b", "4"), put("c", "5"), put("d", "6")}};
  for (Op& op : sequence.ops) op.begins_revision = op.key != "a";
  const std::vector<raft::Entry> log = {entry_of(1, {{{"a", 0}}, {put("a", "1")}}),
                                        entry_of(2, {{{"a", 1}}, {put("a", "2")}}), entry_of(3, sequence)};
  StateRemains stored;
  if (GENERATE(false, true)) {  // the state has applied the log, but has lost most of its versions
    stored.take_version(make_entry("a", "3", 1, 3, 3));
    stored.applied.index = 3;
    stored.applied.swept = stored.applied.revision = stored.last_event = stored.revision = 6;
    stored.applied.content.emplace(hash_entry(*make_entry("other", "content", 1, 1, 1)));
  }
  State rescued;
  const Applied applied = replay_over_gaps(stored, log, &rescued).value();
  CHECK(applied.revision == 6);
  for (const Op& op : sequence.ops) {
    const EntryPtr entry = rescued.snapshot().index.find(op.key);
    REQUIRE(entry != nullptr);
    CHECK(entry->value == op.value);
    CHECK(std::to_string(entry->mod_revision) == op.value);
  }
}

TEST_CASE("a creation that was refused does not displace a later one") {
  std::vector<raft::Entry> log;
  const auto create = [&](const std::string& key, const std::string& port) {
    const Txn txn{{{key, 0}, {port, 0}}, {put(key, port), put(port, key)}};
    log.push_back(entry_of(20 + log.size(), txn));
  };
  create("refused", "port-1");  // The port had an owner, which is no longer in the state.
  create("flushed", "port-2");
  create("later", "port-1");
  StateRemains stored;
  stored.take_version(make_entry("flushed", "port-2", 9, 9, 1));
  stored.last_event = 9;
  const std::string lost = GENERATE("metadata", "a block", "a block, after a sweep");
  if (lost != "metadata") {
    stored.applied.index = 21;
    stored.applied.revision = 9;
    stored.applied.swept = lost == "a block" ? 0 : 9;
  }
  State state;
  CAPTURE(lost);
  CHECK(replay_over_gaps(stored, log, &state).value().revision == 10);
  CHECK(state.snapshot().index.find("later") != nullptr);
  if (stored.applied.swept == 0) CHECK(state.snapshot().index.find("refused") == nullptr);
}

TEST_CASE("a failed attempt is not mistaken for the last write of the state") {
  const auto create = [](Revision quota) {
    return Txn{{{"key", 0}, {"quota", quota}}, {put("key", "value"), put("quota", "1")}};
  };
  const Revision failed = GENERATE(as<Revision>(), kFailedRevision, kPendingRevision, 5);
  // The port had an owner, which is no longer in the state.
  const Txn refused{{{"refused", 0}, {"port", 0}}, {put("refused", ""), put("port", "")}};
  StateRemains stored;
  stored.take_version(make_entry("key", "value", 9, 9, 1));
  stored.take_version(make_entry("quota", "1", 2, 9, 4));
  stored.last_event = 9;
  const std::vector log = {entry_of(20, create(failed)), entry_of(21, refused), entry_of(22, create(7))};
  State state;
  CHECK(replay_over_gaps(stored, log, &state).value().revision == 9);
  CHECK(state.snapshot().index.find("refused") == nullptr);
}

TEST_CASE("a backup displaces neither a readable version nor a creation in the log") {
  StateRemains stored;
  stored.take_version(make_entry("restored", "current", 3, 3, 1));
  stored.revision = stored.applied.revision = 9;
  const Txn again{{{"deleted", 0}}, {put("deleted", "current")}};
  const std::vector backup = {make_entry("restored", "given up", 3, 5, 2),
                              make_entry("deleted", "old", 2, 2, 1), make_entry("lost", "current", 1, 1, 1)};
  State state;
  REQUIRE(replay_over_gaps(stored, {entry_of(1, again)}, &state, backup).ok());
  for (const EntryPtr& saved : backup) {
    const EntryPtr found = state.snapshot().index.find(saved->key);
    CHECK((found != nullptr && found->value == "current"));
  }
}

TEST_CASE("a creation is kept although a version that it depends on is lost") {
  StateRemains stored;
  stored.revision = stored.applied.revision = stored.applied.swept = 9;
  std::vector<raft::Entry> log;
  SECTION("its namespace is lost, and a second creation of that was refused") {
    stored.take_version(make_entry("open", "", 3, 3, 1));
    log = {entry_of(1, {{{"namespace", 0}}, {put("namespace", "refused"), put("open", "")}}),
           entry_of(2, {{{"key", 0}, {"open", 3}}, {put("key", "current")}})};
  }
  SECTION("only the log has the deletion of its predecessor") {
    stored.take_version(make_entry("key", "old", 3, 3, 1));
    stored.applied.index = 1;
    log = {entry_of(1, {{{"key", 3}}, {remove("key")}}),
           entry_of(2, {{{"key", 0}}, {put("key", "current")}})};
  }
  State state;
  REQUIRE(replay_over_gaps(stored, log, &state).ok());
  const EntryPtr found = state.snapshot().index.find("key");
  CHECK((found != nullptr && found->value == "current"));
}

}  // namespace
}  // namespace coxswain::store::testing
