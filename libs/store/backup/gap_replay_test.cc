// Compares rescues with the true state, for random logs with conflicts, refused creations and repeated
// commands.
#include "libs/store/backup/gap_replay.h"

#include <map>
#include <random>
#include <set>

#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"
#include "libs/store/member/member.h"

namespace coxswain::store::testing {
namespace {

using Keys = std::set<std::string>;

struct RandomLog {
  static constexpr int kEntries = 300, kKeys = 40;

  explicit RandomLog(unsigned seed) : random(seed) {
    Applied applied;
    applied.content.emplace();
    const raft::Index flushed = 150 + random() % 140;
    Index seen;  // what the clients have read; it is often a little old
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
  std::vector<std::string> keys;  // of each entry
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
    for (int i = 0; i < 10; ++i) {  // the events keep the tombstones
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

TEST_CASE("a creation that was refused does not displace a later one") {
  std::vector<raft::Entry> log;
  const auto create = [&](const std::string& key, const std::string& port) {
    const Txn txn{{{key, 0}, {port, 0}}, {put(key, port), put(port, key)}};
    log.push_back(
        {1, 20 + log.size(), raft::EntryKind::kData, std::make_shared<const std::string>(encode_txn(txn))});
  };
  create("refused", "port-1");  // its port had an owner, which the state has forgotten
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

}  // namespace
}  // namespace coxswain::store::testing
