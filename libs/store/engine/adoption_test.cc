// Tests RocksDB and the adoption of copied states on a disk that loses power, fails reads and fills up.
#include <algorithm>
#include <cstdlib>
#include <future>
#include <map>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/conformance/stores.h"
#include "libs/store/engine/engine.h"
#include "libs/store/env/fault_files.h"

namespace coxswain::store::testing {
namespace {

using Content = std::map<std::string, std::string>;

const std::string kDir = "/data/state";

Result<Content> read_all(const Engine& engine) {
  Content content;
  for (const Family family : {Family::kMeta, Family::kVersions, Family::kEvents}) {
    COX_RETURN_IF_ERROR(engine.scan(family, "", [&](std::string_view key, std::string_view value) {
      content[std::to_string(static_cast<int>(family)) + std::string(key)] = std::string(value);
      return true;
    }));
  }
  return content;
}

// Writes to all families, so that a state that mixes two points in time is noticed.
EngineBatch rows(const std::string& value, int keys) {
  EngineBatch batch;
  for (int i = 0; i < keys; ++i)
    for (const Family family : {Family::kMeta, Family::kVersions, Family::kEvents})
      batch.push_back({family, "key-" + std::to_string(i), value});
  return batch;
}

Content expected(const std::string& value, int keys) {
  const auto engine = open_memory_engine();
  REQUIRE(engine->write(rows(value, keys)).ok());
  return read_all(*engine).value();
}

// The path of the file in which RocksDB lists its tables.
std::string list_of_files(FaultEnv& env) {
  const auto names = env.list(kDir).value();
  const auto manifest = std::find_if(names.begin(), names.end(),
                                     [](const std::string& name) { return name.starts_with("MANIFEST"); });
  REQUIRE(manifest != names.end());
  return kDir + "/" + *manifest;
}

TEST_CASE("only one copy can exist at a time, and it is adopted as a whole") {
  const TempDir dir;
  const bool rocksdb = GENERATE(false, true);
  const auto disk = make_memory_disk();
  const auto open = [&]() -> std::unique_ptr<Engine> {
    return rocksdb ? open_rocksdb_engine(dir.path() + "/state").value() : open_memory_engine(disk);
  };
  auto engine = open();
  REQUIRE(engine->write(rows("old", 100)).ok());
  REQUIRE(engine->flush().ok());
  auto first = engine->start_copy().value();
  REQUIRE(first->write(rows("new", 200)).ok());
  // A second copy can be requested when the sender missed the acknowledgement, or when another member also
  // sends its state.
  CHECK(engine->start_copy().error().code == ErrorCode::kUnavailable);
  REQUIRE(engine->adopt(std::move(first)).ok());
  CHECK(read_all(*engine).value() == expected("new", 200));
  CHECK(engine->start_copy().ok());
  engine = nullptr;
  CHECK(read_all(*open()).value() == expected("new", 200));
}

TEST_CASE("RocksDB: a power cut at any step of an adoption leaves the old state or the new one") {
  const Content before = expected("old", 20), after = expected("new", 30);
  int old_ones = 0;
  for (std::int64_t step = 0;; ++step) {
    CAPTURE(step);
    FaultEnv env(static_cast<std::uint64_t>(step) + 1);
    Result<void> adopted;
    {
      const auto engine = open_rocksdb_engine(env, kDir).value();
      REQUIRE(engine->write(rows("old", 20)).ok());
      REQUIRE(engine->flush().ok());
      auto copy = engine->start_copy().value();
      REQUIRE(copy->write(rows("new", 30)).ok());
      env.crash_after(step);
      adopted = engine->adopt(std::move(copy));
    }
    const bool crashed = env.crashed();
    env.power_on();
    const auto engine = open_rocksdb_engine(env, kDir);
    INFO((engine.ok() ? "" : engine.error().message));
    REQUIRE(engine.ok());
    const Content now = read_all(**engine).value();
    REQUIRE((now == after || (!adopted.ok() && now == before)));
    old_ones += now == before ? 1 : 0;
    REQUIRE((*engine)->start_copy().ok());
    if (!crashed) break;
  }
  CHECK(old_ones > 5);
}

TEST_CASE("RocksDB: after a power cut, all column families are at the last flush") {
  // The test cuts the power only a few times by default, because RocksDB waits a second after each failed
  // flush.
  const char* const more = std::getenv("COXSWAIN_POWER_CUTS");
  const std::uint64_t seeds = more != nullptr ? std::strtoull(more, nullptr, 10) : 12;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    const auto random = seeded_random(seed);
    FaultEnv env(seed);
    int flushed = 0, written = 0;
    for (int life = 0; life < 2; ++life) {
      CAPTURE(life);
      {
        const auto engine = open_rocksdb_engine(env, kDir);
        REQUIRE(engine.ok());
        env.crash_after(static_cast<std::int64_t>(random->below(100)));
        while (!env.crashed() && written < 1000) {
          if (!(*engine)->write(rows(std::to_string(written + 1), 5)).ok()) break;
          ++written;
          if (random->below(3) == 0 && (*engine)->flush().ok()) flushed = written;
        }
      }
      env.power_on();
      const auto engine = open_rocksdb_engine(env, kDir);
      INFO((engine.ok() ? "" : engine.error().message));
      REQUIRE(engine.ok());
      const Content now = read_all(**engine).value();
      const int found = now.empty() ? 0 : std::stoi(now.begin()->second);
      REQUIRE(found >= flushed);
      REQUIRE(found <= written);
      REQUIRE(now == (found == 0 ? Content() : expected(std::to_string(found), 5)));
      flushed = written = found;
    }
  }
}

// Merges several files whose rows replace each other, and cuts the power at `step` of the merge (negative:
// never). Returns what is wrong afterwards, or an empty string.
std::string merge_and_cut(std::int64_t step, std::int64_t* steps) {
  FaultEnv env(static_cast<std::uint64_t>(step) + 100);
  {
    const auto engine = open_rocksdb_engine(env, kDir).value();
    for (int i = 1; i <= 2; ++i)
      if (!engine->write(rows(std::to_string(i), 10 * i)).ok() || !engine->flush().ok()) return "no flush";
    const Result<void> deleted = engine->write({{Family::kVersions, "key-0", std::nullopt}});
    if (!deleted.ok() || !engine->flush().ok()) return "no flush";
    const std::int64_t before = env.steps();
    if (step >= 0) env.crash_after(step);
    const bool merged = engine->reclaim().ok();
    *steps = env.steps() - before;
    if (!merged && !env.crashed()) return "it cannot be merged";
  }
  env.power_on();
  const auto engine = open_rocksdb_engine(env, kDir);
  if (!engine.ok()) return engine.error().message;
  Content wanted;
  for (const Family family : {Family::kMeta, Family::kVersions, Family::kEvents})
    for (int i = 0; i < 20; ++i)
      if (i > 0 || family != Family::kVersions)
        wanted[std::to_string(static_cast<int>(family)) + "key-" + std::to_string(i)] = "2";
  if (read_all(**engine).value_or({}) != wanted) return "there are other rows";
  return (*engine)->reclaim().ok() ? "" : "it cannot be merged later";
}

// The cases run in parallel, because RocksDB waits a second after each error.
TEST_CASE("RocksDB: a power cut at any step of a compaction changes nothing") {
  std::int64_t steps = 0;
  REQUIRE(merge_and_cut(-1, &steps) == "");
  REQUIRE(steps > 10);
  std::vector<std::future<std::string>> runs;
  for (std::int64_t step = 0; step < steps; ++step)
    runs.push_back(std::async(std::launch::async, [step] {
      std::int64_t taken = 0;
      return merge_and_cut(step, &taken);
    }));
  for (std::size_t step = 0; step < runs.size(); ++step) {
    CAPTURE(step);
    CHECK(runs[step].get() == "");
  }
}

// A power cut may leave unsynced records with zeros in the middle, followed by some later bytes.
TEST_CASE("RocksDB: a MANIFEST with a torn end is read up to the torn record") {
  FaultEnv env(1);
  {
    const auto engine = open_rocksdb_engine(env, kDir).value();
    for (int i = 0; i < 3; ++i) {
      REQUIRE(engine->write(rows("3", 5)).ok());
      REQUIRE(engine->flush().ok());
    }
  }
  const std::string path = list_of_files(env);
  const std::uint64_t size = env.open(path, false).value()->size().value();
  REQUIRE(size > 300);
  if (GENERATE(true, false)) {
    REQUIRE(env.flip_bit(path, size - 10));  // damages the record of the last of three identical flushes
  } else {
    const std::string torn = std::string(300, '\0') + std::string(200, 'x');
    REQUIRE(env.open(path, false).value()->write_at(size, torn).ok());
  }
  {
    const auto engine = open_rocksdb_engine(env, kDir);
    INFO((engine.ok() ? "" : engine.error().message));
    REQUIRE(engine.ok());
    CHECK(read_all(**engine).value() == expected("3", 5));
  }
  CHECK(read_all(*open_rocksdb_engine(env, kDir).value()).value() == expected("3", 5));
}

TEST_CASE("RocksDB: a damaged MANIFEST is refused, and no table is deleted") {
  FaultEnv env(1);
  {
    const auto engine = open_rocksdb_engine(env, kDir).value();
    for (const char* value : {"1", "2", "3"}) {
      REQUIRE(engine->write(rows(value, 5)).ok());
      REQUIRE(engine->flush().ok());
    }
  }
  const std::string path = list_of_files(env);
  const std::uint64_t size = env.open(path, false).value()->size().value();
  REQUIRE(env.flip_bit(path, size - 300));  // intact records follow the damage
  CHECK(open_rocksdb_engine(env, kDir).error().code == ErrorCode::kCorruption);
  REQUIRE(env.flip_bit(path, size - 300));
  CHECK(read_all(*open_rocksdb_engine(env, kDir).value()).value() == expected("3", 5));
}

TEST_CASE("RocksDB: a failed read returns an error, never wrong data, and the next read may succeed") {
  const Content all = expected("value", 2000);
  int failed = 0;
  for (std::int64_t reads = 0; reads < 40; ++reads) {
    CAPTURE(reads);
    FaultEnv env(7);
    {
      const auto engine = open_rocksdb_engine(env, kDir).value();
      REQUIRE(engine->write(rows("value", 2000)).ok());
      REQUIRE(engine->flush().ok());
    }
    env.fail_read_after(reads);
    int errors = 0;
    std::unique_ptr<Engine> engine;
    for (int attempt = 0; attempt < 4; ++attempt) {
      if (engine == nullptr) {
        if (auto opened = open_rocksdb_engine(env, kDir); opened.ok()) engine = *std::move(opened);
      }
      const Result<Content> found = engine != nullptr ? read_all(*engine) : Result<Content>(Error());
      if (found.ok()) REQUIRE(*found == all);
      errors += found.ok() ? 0 : 1;
    }
    REQUIRE(errors <= 1);
    failed += errors;
  }
  CHECK(failed > 5);
}

TEST_CASE("RocksDB: a copy that runs out of disk space changes nothing and frees its space") {
  FaultEnv env(3);
  env.set_no_reservations(true);  // the write itself fails
  const auto engine = open_rocksdb_engine(env, kDir).value();
  REQUIRE(engine->write(rows("old", 20)).ok());
  REQUIRE(engine->flush().ok());
  for (const std::uint64_t room : {100, 2000, 5000, 20'000}) {
    CAPTURE(room);
    env.set_space(std::nullopt);
    auto copy = engine->start_copy().value();
    EngineBatch large = rows("new", 30);
    const auto random = seeded_random(room);
    for (int i = 0; i < 5000; ++i)
      large.push_back({Family::kEvents, std::to_string(random->next()), std::to_string(random->next())});
    REQUIRE(copy->write(large).ok());
    const std::uint64_t free = env.space("/").value().free;
    env.set_space(UINT64_MAX / 2 - free + room);  // leaves only `room` bytes free
    REQUIRE_FALSE(copy->rows().flush().ok());
    copy = nullptr;
    CHECK(env.list(kDir + ".copy").value().empty());
    CHECK(read_all(*engine).value() == expected("old", 20));
    REQUIRE(engine->write({{Family::kMeta, "key-0", "old"}}).ok());
  }
}

TEST_CASE("RocksDB: a copy may use the store's disk reserve") {
  FaultEnv env(3);
  std::uint64_t space = 0;
  int asked = 0;
  const auto engine = open_rocksdb_engine(env, kDir, [&](std::uint64_t bytes) {
                        ++asked;
                        env.set_space(space += std::max<std::uint64_t>(bytes, 1u << 20));
                        return true;
                      }).value();
  REQUIRE(engine->write(rows("old", 20)).ok());
  REQUIRE(engine->flush().ok());
  auto copy = engine->start_copy().value();
  CHECK(engine->has_copy());
  REQUIRE(copy->write(rows("new", 30)).ok());
  const std::uint64_t free = env.space("/").value().free;
  env.set_space(space = UINT64_MAX / 2 - free);  // leaves no free space
  const Result<void> adopted = engine->adopt(std::move(copy));
  INFO((adopted.ok() ? std::string() : adopted.error().message));
  REQUIRE(adopted.ok());
  CHECK(asked > 0);
  CHECK_FALSE(engine->has_copy());
  CHECK(read_all(*engine).value() == expected("new", 30));
}

}  // namespace
}  // namespace coxswain::store::testing
