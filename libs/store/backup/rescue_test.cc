// Tests that a rescue loses only the data in the bad blocks of a state.
#include "libs/store/backup/rescue.h"

#include <filesystem>
#include <map>
#include <random>

#include <catch2/catch.hpp>

#include "libs/common/files/whole_file.h"
#include "libs/store/backup/snapshot_file.h"
#include "libs/store/conformance/stores.h"
#include "libs/store/engine/table_rows.h"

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
    const auto opened = open_local_store(of_copy);
    REQUIRE_FALSE(opened.ok());
    CHECK_THAT(opened.error().message, Catch::Contains("snapshot rescue"));
    std::map<std::string, std::string> saved;
    const auto take = [&](const EntryPtr& entry) -> Result<void> {
      saved[std::string(entry->key)] = entry->value;
      return {};
    };
    SnapshotDecoder decoder({nullptr, take});
    std::vector<std::string> read;
    const RescueOptions rescue{copy, backup, [&](const std::string& path) { read.push_back(path); }};
    const Rescued rescued =
        rescue_store(rescue, [&](std::string_view bytes) { return decoder.feed(bytes); }).value();
    warnings = rescued.warnings;
    CHECK(rescued.has_gaps == !warnings.empty());
    CHECK_THAT(read.back(), Catch::EndsWith(".wal"));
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
  std::vector<EntryPtr> backup;
  std::vector<std::string> warnings;
};

TEST_CASE_METHOD(RottingStore, "a rescue loses one block for each bad block, and says so") {
  CHECK(rescue({0, 30, 60}).size() == 3);
  REQUIRE(warnings.size() == 1);
  CHECK_THAT(warnings.front(), Catch::Contains("objects may be missing"));
}

TEST_CASE_METHOD(RottingStore, "a rescue loses nothing if the bad blocks have only old versions") {
  for (int i = 0; i < kKeys; ++i) update(i);
  REQUIRE(store->txn_wait({{}, {remove(key(199))}}).ok());
  if (GENERATE(false, true)) REQUIRE(store->compact(store->revision()).ok());
  restart();
  CHECK(rescue({GENERATE(20, 99)}).empty());  // damages a data block or the end of the file
  CHECK(warnings.empty());
}

TEST_CASE_METHOD(RottingStore,
                 "a rescue applies the updates in the log although their old versions are lost") {
  for (int i = 0; i < 2 * kKeys; ++i) update(i % kKeys);
  REQUIRE_FALSE(store->txn_wait({{{key(0), store->revision() - 2 * kKeys + 1}}, {put(key(0), "conflict")}})
                    .value()
                    .succeeded);
  CHECK(rescue({30}).empty());
  CHECK(warnings.size() == 1);
}

TEST_CASE_METHOD(RottingStore, "a rescue takes lost objects from a backup, but no old versions of others") {
  backup = store->range({}).value().entries;
  update(1);
  REQUIRE(store->txn_wait({{}, {remove(key(2))}}).ok());
  restart();
  update(3);
  CHECK(rescue({0, 30, 60}).empty());
}

TEST_CASE_METHOD(RottingStore, "a deletion in a bad block is taken from the events") {
  REQUIRE(store->txn_wait({{}, {remove(key(0), std::string(1'000'000, 'x'))}}).ok());
  restart();
  bad_table = tables_by_size(options.dir + "/state")[1];
  for (int i = 0; i < 100; ++i)
    REQUIRE(store->txn_wait({{}, {put("filler", std::string(20'000, 'v'))}}).ok());
  restart();  // the log no longer has the deletion
  REQUIRE(store->txn_wait({{{key(0), 0}}, {put(key(0), "again")}}).value().succeeded);
  for (int i = 0; i < 40; ++i) update(1 + i % 20);
  CHECK(rescue({10}).empty());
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
  CHECK(warnings.empty());
}

TEST_CASE_METHOD(RottingStore, "damage to anything but the objects costs no write") {
  for (int i = 0; i < 20; ++i) update(i);
  const std::string damage = GENERATE("index and footer", "metadata", "FORMAT");
  CAPTURE(damage);
  spoil_more = [&](const std::string& copy) {
    const std::vector<std::string> tables = tables_by_size(copy + "/state");
    if (damage == "index and footer")
      std::filesystem::resize_file(tables[0], std::filesystem::file_size(tables[0]) - 2000);
    if (damage == "metadata") spoil_file(tables.back(), 1);
    if (damage == "FORMAT") spoil_file(copy + "/FORMAT", 0);
  };
  CHECK(rescue({}).empty());
  CHECK(warnings.size() == (damage == "metadata" ? 1 : 0));
}

TEST_CASE("the rows of a table are found around damage at any place") {
  const bool compressible = GENERATE(false, true);
  const TempDir dir;
  const auto engine = open_rocksdb_engine(dir.path() + "/state").value();
  std::mt19937 random(1);
  std::map<std::string, std::optional<std::string>, std::less<>> written;
  for (int i = 0; i < 1000; ++i) {
    std::string value(300, 'v');
    std::generate_n(value.begin(), compressible ? 30 : 300, std::ref(random));
    written["key-" + std::to_string(i)] = i % 10 == 0 ? std::nullopt : std::optional(value);
  }
  for (const auto& [key, value] : written) REQUIRE(engine->write({{Family::kVersions, key, value}}).ok());
  REQUIRE(engine->flush().ok());
  const std::string whole = read_file(tables_by_size(dir.path() + "/state").front()).value();
  const auto count_rows = [&](std::string_view file) {
    int rows = 0;
    find_table_rows(file, [&](std::string_view key, std::optional<std::string_view> value) {
      if (!written.contains(key) || written.find(key)->second != value)
        FAIL("a row was not written: " << key);
      ++rows;
    });
    return rows;
  };
  REQUIRE(count_rows(whole) == 1000);
  constexpr int kRowsInBlock = 62;
  for (std::size_t at = 0; at < whole.size(); at += whole.size() / 300) {
    std::string file = whole;
    file[at] ^= 0x10;
    CHECK(count_rows(file) >= 1000 - kRowsInBlock);
  }
}

TEST_CASE("a rescue uses the log alone only if the log is as recent as the damaged state") {
  RottingStore rotting(16 << 20);  // the log keeps its first entry
  const bool spoils_log = GENERATE(false, true);
  rotting.spoil_more = [&](const std::string& copy) {
    for (const auto& file : std::filesystem::directory_iterator(copy + "/raft"))
      if (spoils_log && file.path().extension() == ".wal") spoil_file(file.path(), 1);
  };
  CHECK(rotting.rescue({30}).empty());
  CHECK_THAT(rotting.warnings.at(0), Catch::Contains(spoils_log ? "parts of the state" : "only the log"));
}

}  // namespace
}  // namespace coxswain::store::testing
