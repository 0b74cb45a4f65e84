// Tests that a rescue loses only what was in the bad blocks of a state.
#include "libs/store/backup/salvage.h"

#include <filesystem>
#include <map>

#include <catch2/catch.hpp>

#include "libs/store/backup/snapshot_file.h"
#include "libs/store/backup/stopped_store.h"
#include "libs/store/conformance/stores.h"

namespace coxswain::store::testing {
namespace {

// Each value fills one block of RocksDB.
struct RottingStore {
  static constexpr int kKeys = 200;

  explicit RottingStore(std::size_t segment_bytes = 256 << 10) {
    options.dir = dir.path() + "/store";
    options.log_segment_bytes = segment_bytes;
    store = open_local_store(options).value();
    for (int i = 0; i < kKeys; ++i)
      REQUIRE(store->txn_wait({{}, {put(key(i), std::string(20'000, 'v'))}}).ok());
    restart();
    bad_table = tables_by_size(options.dir + "/state").front();
  }
  static std::string key(int i) { return "key-" + std::to_string(i); }
  void restart() {
    store.reset();
    store = open_local_store(options).value();
  }
  void update(int i) {
    const Revision has = store->get(key(i), 0).value()->mod_revision;
    REQUIRE(
        store->txn_wait({{{key(i), has}}, {put(key(i), "after " + std::to_string(has))}}).value().succeeded);
  }
  // Rescues a copy of the running store, as after a crash. Returns the keys whose entries differ.
  std::vector<std::string> rescue(const std::vector<int>& bad_percents) {
    const std::string copy = dir.path() + "/crashed";
    std::filesystem::copy(options.dir, copy, std::filesystem::copy_options::recursive);
    for (const int percent : bad_percents) spoil_file(copy + bad_table.substr(options.dir.size()), percent);
    if (spoil_more) spoil_more(copy);
    LocalStoreOptions of_copy = options;
    of_copy.dir = copy;
    REQUIRE_FALSE(open_local_store(of_copy).ok());
    std::map<std::string, std::string> saved;
    const auto take = [&](const EntryPtr& entry) -> Result<void> {
      saved[std::string(entry->key)] = entry->value;
      return {};
    };
    SnapshotDecoder decoder({nullptr, take});
    doubts = rescue_store(copy, [&](std::string_view bytes) { return decoder.feed(bytes); }).value();
    REQUIRE(decoder.finish().ok());
    std::vector<std::string> differing;
    for (int i = 0; i < kKeys; ++i) {
      const Result<EntryPtr> entry = store->get(key(i), 0);
      if (saved[key(i)] != (entry.ok() ? (*entry)->value : "")) differing.push_back(key(i));
    }
    return differing;
  }

  const TempDir dir;
  LocalStoreOptions options;
  std::unique_ptr<Store> store;
  std::string bad_table;
  std::function<void(const std::string& copy)> spoil_more;
  std::vector<std::string> doubts;
};

TEST_CASE_METHOD(RottingStore, "a rescue loses one block for each bad block, and says so") {
  CHECK(rescue({0, 30, 60}).size() == 3);
  REQUIRE(doubts.size() == 1);
  CHECK_THAT(doubts.front(), Catch::Contains("some objects may be missing"));
}

TEST_CASE_METHOD(RottingStore, "a rescue loses nothing if the bad blocks have only old versions") {
  for (int i = 0; i < kKeys; ++i) update(i);
  REQUIRE(store->txn_wait({{}, {remove(key(199))}}).ok());
  if (GENERATE(false, true)) REQUIRE(store->compact(store->revision()).ok());
  restart();
  CHECK(rescue({GENERATE(20, 99)}).empty());  // a block of rows, and the end of the file
  CHECK(doubts.empty());
}

TEST_CASE_METHOD(RottingStore,
                 "a rescue applies the updates in the log although their old versions are lost") {
  for (int i = 0; i < 2 * kKeys; ++i) update(i % kKeys);
  REQUIRE_FALSE(store->txn_wait({{{key(0), store->revision() - 2 * kKeys + 1}}, {put(key(0), "conflict")}})
                    .value()
                    .succeeded);
  CHECK(rescue({30}).empty());
  CHECK(doubts.size() == 1);
}

TEST_CASE_METHOD(RottingStore, "a lost deletion does not cost the later updates of other keys") {
  REQUIRE(store->txn_wait({{}, {remove(key(0), std::string(1'000'000, 'x'))}}).ok());
  restart();
  bad_table = tables_by_size(options.dir + "/state")[1];
  REQUIRE(store->txn_wait({{{key(0), 0}}, {put(key(0), "again")}}).value().succeeded);
  for (int i = 0; i < 40; ++i) update(1 + i % 20);
  CHECK(rescue({10}) == std::vector{key(0)});
}

TEST_CASE_METHOD(RottingStore, "a rescue loses nothing without the MANIFEST, also after a failed start") {
  for (int i = 0; i < 20; ++i) update(i);
  const int kept_percent = GENERATE(0, 50, 100);
  CAPTURE(kept_percent);
  spoil_more = [&](const std::string& copy) {
    for (const auto& file : std::filesystem::directory_iterator(copy + "/state")) {
      if (!file.path().filename().string().starts_with("MANIFEST")) continue;
      if (kept_percent == 100) spoil_file(file.path(), 10);
      std::filesystem::resize_file(file, file.file_size() * static_cast<unsigned>(kept_percent) / 100);
    }
  };
  CHECK(rescue({}).empty());
  CHECK(doubts.empty());
}

TEST_CASE_METHOD(RottingStore, "tables that are read one by one give the newest state") {
  for (int i = 0; i < 20; ++i) update(i);
  const Revision last = store->txn_wait({{}, {remove(key(50))}}).value().revision;
  store.reset();
  State state;
  const Salvaged salvaged = salvage_each_table(options.dir + "/state", &state).value();
  CHECK(salvaged.complete);
  CHECK(salvaged.applied.revision == last);
}

TEST_CASE("a rescue takes the log alone only if it reaches as far as the damaged state") {
  RottingStore rotting(16 << 20);  // the log keeps its first entry
  const bool spoils_log = GENERATE(false, true);
  rotting.spoil_more = [&](const std::string& copy) {
    for (const auto& file : std::filesystem::directory_iterator(copy + "/raft"))
      if (spoils_log && file.path().extension() == ".wal") spoil_file(file.path(), 1);
  };
  CHECK(rotting.rescue({30}).size() == (spoils_log ? 1 : 0));
  CHECK_THAT(rotting.doubts.at(0), Catch::Contains(spoils_log ? "parts of the state" : "only the log"));
}

}  // namespace
}  // namespace coxswain::store::testing
