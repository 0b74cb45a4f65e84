// Tests RocksDB's compaction: it reads the layout of an earlier release, does not rewrite rows too often,
// frees the space of deleted rows, and never flushes by itself.
#include <rocksdb/db.h>
#include <rocksdb/file_system.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <map>
#include <random>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/store/bench/machine.h"
#include "libs/store/conformance/stores.h"
#include "libs/store/engine/engine.h"
#include "libs/store/engine/rocksdb.h"

namespace coxswain::store::testing {
namespace {

using Rows = std::map<std::string, std::string>;

std::string key_of(std::uint64_t n) { return "key-" + std::to_string(1'000'000'000 + n); }

Rows versions_of(const Engine& engine) {
  Rows rows;
  const auto read = engine.scan(Family::kVersions, "", [&](std::string_view key, std::string_view value) {
    rows[std::string(key)] = std::string(value);
    return true;
  });
  REQUIRE(read.ok());
  return rows;
}

std::unique_ptr<Engine> open(const std::string& dir) {
  auto engine = open_rocksdb_engine(dir);
  if (!engine.ok()) FAIL(engine.error().message);
  return std::move(engine).value();
}

// A database with leveled compaction, with rows in the last level, in a middle one, and in level 0.
struct Leveled {
  explicit Leveled(const std::string& dir) {
    rocksdb::DBOptions options;
    options.create_if_missing = options.create_missing_column_families = true;
    options.atomic_flush = true;
    rocksdb::ColumnFamilyOptions family;
    family.compaction_style = rocksdb::kCompactionStyleLevel;
    std::vector<rocksdb::ColumnFamilyDescriptor> families;
    for (const char* name : {"default", "versions", "events"}) families.emplace_back(name, family);
    rocksdb::DB* opened = nullptr;
    REQUIRE(rocksdb::DB::Open(options, dir, families, &handles, &opened).ok());
    db.reset(opened);
  }
  ~Leveled() {
    for (auto* handle : handles) db->DestroyColumnFamilyHandle(handle);
  }
  void put(std::uint64_t from, std::uint64_t step, const std::string& value, Rows* rows) {
    rocksdb::WriteOptions unlogged;
    unlogged.disableWAL = true;
    for (std::uint64_t n = from; n < 3000; n += step) {
      const std::string own = value + std::to_string(n);
      REQUIRE(db->Put(unlogged, handles[1], key_of(n), own).ok());
      (*rows)[key_of(n)] = own;
    }
    REQUIRE(db->Flush({}, handles).ok());
  }
  void move_to(int level) {
    rocksdb::CompactRangeOptions options;
    options.change_level = true;
    options.target_level = level;
    REQUIRE(db->CompactRange(options, handles[1], nullptr, nullptr).ok());
  }

  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  std::unique_ptr<rocksdb::DB> db;
};

TEST_CASE("RocksDB: a directory with leveled compaction can be read and written") {
  const TempDir dir;
  const std::string state = dir.path() + "/state";
  Rows rows;
  {
    Leveled before(state);
    before.put(0, 1, "oldest", &rows);
    before.move_to(6);
    before.put(0, 3, "older", &rows);
    before.put(1, 7, "old", &rows);
  }
  for (int round = 0; round < 3; ++round) {
    const auto engine = open(state);
    REQUIRE(versions_of(*engine) == rows);
    for (int group = 0; group < 30; ++group) {  // enough files to cause a merge
      EngineBatch batch;
      for (std::uint64_t n = 0; n < 3000; n += 11) {
        const std::string value = std::to_string(round) + "/" + std::to_string(group);
        batch.push_back({Family::kVersions, key_of(n), value});
        rows[key_of(n)] = value;
      }
      REQUIRE(engine->write(batch).ok());
      REQUIRE(engine->flush().ok());
    }
    CHECK(versions_of(*engine) == rows);
  }
  // The previous release can still read the directory after a downgrade.
  Leveled before(state);
  std::string value;
  for (const auto& [key, expected] : rows) {
    REQUIRE(before.db->Get({}, before.handles[1], key, &value).ok());
    REQUIRE(value == expected);
  }
}

class WatchedTables : public rocksdb::FileSystemWrapper {
 public:
  explicit WatchedTables(std::function<void()> on_new_table)
      : FileSystemWrapper(rocksdb::FileSystem::Default()), on_new_table_(std::move(on_new_table)) {}
  const char* Name() const override { return "watched"; }
  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override {
    if (path.ends_with(".sst")) std::thread(on_new_table_).join();  // this thread may hold the engine's lock
    return target()->NewWritableFile(path, options, file, debug);
  }

 private:
  const std::function<void()> on_new_table_;
};

// A flush that RocksDB begins for a merge can leave out a family. No test can hit that moment reliably, so
// this test shows that there is no such flush.
TEST_CASE("RocksDB: a merge does not flush concurrent writes") {
  const TempDir dir;
  std::atomic<Engine*> writes_to = nullptr;
  std::atomic<int> written = 0;
  const auto files = std::make_shared<WatchedTables>([&] {
    if (Engine* engine = writes_to) written += engine->write({{Family::kMeta, "late", "x"}}).ok();
  });
  const auto engine = open_rocksdb_engine(
                          dir.path() + "/state", [](std::uint64_t) { return false; }, files)
                          .value();
  for (const char* value : {"old", "new"}) {
    for (const Family family : {Family::kMeta, Family::kVersions, Family::kEvents})
      REQUIRE(engine->write({{family, "key", value}}).ok());
    REQUIRE(engine->flush().ok());
  }
  writes_to = engine.get();
  REQUIRE(engine->reclaim().ok());
  writes_to = nullptr;
  REQUIRE(written > 0);
  REQUIRE(engine->reopen().ok());
  CHECK_FALSE(engine->get(Family::kMeta, "late").value().has_value());
  CHECK(versions_of(*engine) == Rows{{"key", "new"}});
}

TEST_CASE("RocksDB: a merge frees the space of deleted rows, also while RocksDB merges by itself") {
  const Family family = GENERATE(Family::kVersions, Family::kEvents);
  const TempDir dir;
  const auto engine = open(dir.path() + "/state");
  REQUIRE(engine->reclaim().ok());                       // there are no files yet
  constexpr std::uint64_t kRows = 24, kBytes = 100'000;  // enough files to make RocksDB begin a merge
  for (int round = 0; round < 2; ++round) {
    EngineBatch deletions;
    for (std::uint64_t n = 0; n < kRows; ++n) {
      REQUIRE(engine->write({{family, key_of(n), bench::value_of(kBytes, n)}}).ok());
      REQUIRE(engine->flush().ok());
      if (n > 0) deletions.push_back({family, key_of(n), std::nullopt});
    }
    REQUIRE(engine->write(deletions).ok());
    REQUIRE(engine->reclaim().ok());
    CHECK(engine->disk_bytes() < static_cast<std::int64_t>(2 * kBytes));
    CHECK(engine->get(family, key_of(0)).value() == bench::value_of(kBytes, 0));
  }
}

// A merge of gigabytes takes minutes. RocksDB stops all writes when too many new files wait for a merge, so
// other merges must run meanwhile.
TEST_CASE("RocksDB: writes go on while a merge takes long") {
  const TempDir dir;
  std::atomic<bool> holds_next = false;
  std::promise<void> held, release;
  const auto files = std::make_shared<WatchedTables>([&] {
    if (!holds_next.exchange(false)) return;
    held.set_value();
    release.get_future().wait();
  });
  const auto engine = open_rocksdb_engine(
                          dir.path() + "/state", [](std::uint64_t) { return false; }, files)
                          .value();
  const auto write_files = [&engine](std::uint64_t from, std::uint64_t to) {
    for (std::uint64_t n = from; n < to; ++n) {
      const EngineBatch rows = {{Family::kMeta, "applied", key_of(n)},
                                {Family::kVersions, key_of(n), "version"},
                                {Family::kEvents, key_of(n), "event"}};
      if (!engine->write(rows).ok() || !engine->flush().ok()) return false;
    }
    return true;
  };
  for (const char* value : {"old", "new"}) {
    REQUIRE(engine->write({{Family::kVersions, "key", value}}).ok());
    REQUIRE(engine->flush().ok());
  }
  holds_next = true;
  auto merge = std::async(std::launch::async, [&engine] { return engine->reclaim().ok(); });
  held.get_future().wait();
  // This many unmerged files would make RocksDB stop writes.
  auto writes = std::async(std::launch::async, write_files, 0, 200);
  CHECK(writes.wait_for(std::chrono::seconds(60)) == std::future_status::ready);
  release.set_value();
  CHECK(writes.get());
  CHECK(merge.get());
  REQUIRE(engine->reopen().ok());
  CHECK(versions_of(*engine).size() == 201);
  CHECK(versions_of(*engine).at("key") == "new");
  CHECK(engine->get(Family::kMeta, "applied").value() == key_of(199));
}

// Waits until RocksDB has finished merging, and returns the bytes written.
std::uint64_t settled_bytes() {
  for (std::uint64_t before = bench::written_bytes();;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(700));
    if (const std::uint64_t now = bench::written_bytes(); now == before) return now;
    before = bench::written_bytes();
  }
}

TEST_CASE("RocksDB: a version is flushed, and merged about once more") {
  const TempDir dir;
  const auto engine = open(dir.path() + "/state");
  std::mt19937_64 random(1);
  const std::uint64_t before = bench::written_bytes();
  std::uint64_t put = 0;
  constexpr std::uint64_t kTotal = 250u << 20;  // some thirty flushes
  while (put < kTotal) {
    EngineBatch batch;
    for (int i = 0; i < 1000; ++i) {
      std::string value = bench::value_of(1000, random());
      put += value.size();
      batch.push_back({Family::kVersions, key_of(random() % 1'000'000'000), std::move(value)});
    }
    REQUIRE(engine->write(batch).ok());
  }
  REQUIRE(engine->flush().ok());
  const auto written = static_cast<double>(settled_bytes() - before);
  if (written == 0) return;  // the file system is in memory, so nothing can be measured
  CHECK(written / static_cast<double>(put) < 2.2);
}

}  // namespace
}  // namespace coxswain::store::testing
