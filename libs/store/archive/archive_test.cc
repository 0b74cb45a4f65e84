// Compares the archive with a plain list of all changes, while the disk loses power, fills up and is damaged.
#include <catch2/catch.hpp>

#include "libs/common/base/test_time_limit.h"
#include "libs/store/archive/recorder.h"
#include "libs/store/env/fault_env.h"
#include "libs/store/membership/group_history.h"
#include "libs/store/model/model_store.h"

namespace coxswain::store::archive {
namespace {

std::string text_of(const EntryPtr& entry) {
  if (entry == nullptr) return "none";
  return std::string(entry->key) + "=" + std::string(entry->value) + "@" +
         std::to_string(entry->create_revision) + "," + std::to_string(entry->mod_revision) + "," +
         std::to_string(entry->version);
}

bool is_in(const std::vector<Gap>& gaps, Revision revision) {
  return std::ranges::any_of(gaps,
                             [&](const Gap& gap) { return revision > gap.after && revision <= gap.upto; });
}

// A store, a disk, a recorder that can be restarted, and the list of all changes.
struct World {
  explicit World(std::uint64_t seed, std::uint64_t max_bytes = 1 << 20)
      : random(seeded_random(seed)), env(seed, 64) {
    options.archive = {"/h",       &env,
                       86'400'000, max_bytes,
                       20'000,     [](std::string_view key, std::string_view) { return key.substr(0, 3); }};
    options.clock = &clock;
    options.keeps = [](const Event& event) { return !event.entry->key.starts_with("/noise"); };
    options.cluster_id = [this]() -> Result<std::string> { return cluster; };
    // The keys below /s/ stand for sealed ones: the first letter of their values names the key.
    options.protection = [this]() -> Result<Protection> {
      const auto seal = [letter = letter](const EntryPtr& entry) {
        return entry->value[0] == letter ? entry
                                         : with_value(*entry, letter + std::string(entry->value.substr(1)));
      };
      return Protection{{letter}, true, {[](std::string_view key) { return key.starts_with("/s/"); }, seal}};
    };
    options.on_event = [](const std::string& text) { UNSCOPED_INFO(text); };
    put("/noise", "first");
    restart();
    settle();
  }

  void restart() { recorder = std::make_unique<Recorder>(*store, options); }
  void run(std::int64_t ms) {
    for (; ms > 0; ms -= 500) {
      clock.advance_ms(500);
      for (int i = 0; i < 100 && recorder->step() == 0;) ++i;
    }
  }
  void settle() {
    run(1'500);
    recorder->finish();
  }

  std::string noise(std::size_t size) {
    std::string text(size, 'A');
    for (std::size_t i = 1; i < size; ++i) text[i] = static_cast<char>('0' + random->below(64));
    return text;
  }
  void put(const std::string& key, const std::string& value) { write({{Op::Type::kPut, key, value}}); }
  void write(std::vector<Op> ops, const std::string& author = "") {
    std::vector<EntryPtr> before;
    for (const Op& op : ops) before.push_back(store->get(op.key).value_or(nullptr));
    clock.advance_ms(1);
    const TxnResult result = store->txn_wait({{}, ops}).value();
    for (std::size_t i = 0; i < ops.size(); ++i) {
      if (result.entries[i] == nullptr || ops[i].key.starts_with("/noise") || ops[i].key[0] != '/') continue;
      model.push_back({result.revision, clock.unix_ms(), author, before[i],
                       ops[i].type == Op::Type::kPut ? result.entries[i] : nullptr});
      if (!author.empty()) recorder->note({result.revision, clock.unix_ms(), author});
    }
  }
  std::string any_key() {
    return std::string("/") + "abs"[random->below(3)] + "/" + std::to_string(random->below(12));
  }
  void write_something() {
    std::map<std::string, Op> ops;
    for (std::uint64_t n = 1 + random->below(3) / 2 * 2; n > 0; --n) {
      const std::string key = random->below(8) == 0 ? "/noise" : any_key();
      ops[key] = {random->below(4) == 0 ? Op::Type::kDelete : Op::Type::kPut, key,
                  noise(1 + random->below(1200))};
    }
    std::vector<Op> list;
    for (const auto& [key, op] : ops) list.push_back(op);
    write(list, random->below(4) == 0 ? "" : "user" + std::to_string(random->below(3)));
  }

  std::vector<Change> all(Query query = {}, Coverage* coverage = nullptr) {
    std::vector<Change> changes;
    const Result<Coverage> covered =
        recorder->scan(query, [&](Change& change) { return changes.push_back(change), true; });
    REQUIRE(covered.ok());
    if (coverage != nullptr) *coverage = *covered;
    return changes;
  }
  std::uint64_t disk_bytes() {
    std::uint64_t total = 0;
    for (const std::string& name : env.list("/h").value_or({}))
      total += env.open("/h/" + name, false).value()->size().value();
    return total;
  }

  // A value may be sealed with a later key, and it may be missing if the archive is small.
  bool is_same(const EntryPtr& got, const EntryPtr& wanted, bool has_value = true) const {
    if (got == nullptr || wanted == nullptr) return got == wanted;
    std::string value(has_value && !(may_thin && got->value.empty()) ? wanted->value : "");
    if (got->key.starts_with("/s/") && !value.empty() && !got->value.empty()) value[0] = got->value[0];
    return text_of(got) == text_of(with_value(*wanted, value));
  }

  // Every change is either returned exactly, or is in a range that the result reports as missing.
  void check_scan() {
    Query query{.newest_first = random->below(2) == 0, .with_values = random->below(4) != 0};
    query.is_key = random->below(2) == 0;
    query.prefix = any_key().substr(0, query.is_key ? 9 : random->below(5));
    if (random->below(2) == 0) query.after = static_cast<Revision>(random->below(store->revision()));
    if (random->below(2) == 0) query.upto = static_cast<Revision>(random->below(store->revision() + 1));
    if (random->below(3) == 0) query.is_late = [calls = 0]() mutable { return ++calls > 3; };
    std::vector<Change> got;
    Result<Coverage> coverage =
        recorder->scan(query, [&](Change& change) { return got.push_back(change), true; });
    if (!coverage.ok()) return;
    if (coverage->stopped_at) (query.newest_first ? query.after : query.upto) = *coverage->stopped_at;
    if (query.newest_first) std::ranges::reverse(got);
    std::size_t next = 0;
    for (const Change& wanted : model) {
      const bool is_selected = wanted.revision > query.after && wanted.revision <= query.upto &&
                               wanted.key().substr(0, query.is_key ? 9 : query.prefix.size()) == query.prefix;
      if (!is_selected || wanted.revision <= coverage->first || wanted.revision > coverage->last ||
          is_in(coverage->gaps, wanted.revision))
        continue;
      if (next == got.size()) FAIL("the revision " << wanted.revision << " is missing");
      const Change& change = got[next++];
      const bool has_author =
          change.author == wanted.author && (change.unix_ms == wanted.unix_ms || wanted.author.empty());
      if (change.revision != wanted.revision || !is_same(change.before, wanted.before, query.with_values) ||
          !is_same(change.after, wanted.after, query.with_values) ||
          !(has_author || (has_faults && change.author.empty())))
        FAIL("the revision " << wanted.revision << " is wrong: " << change.revision << " " << change.key()
                             << " " << change.author);
    }
    REQUIRE(next == got.size());
    if (!may_lose && !may_thin) REQUIRE(coverage->first == 1);
    if (!may_lose && !coverage->gaps.empty())
      FAIL("a gap from " << coverage->gaps[0].after << " to " << coverage->gaps[0].upto << " "
                         << coverage->problem);
    compared += next;
  }

  void check_state() {
    Query keys{.is_key = random->below(2) == 0};
    keys.prefix = any_key().substr(0, keys.is_key ? 9 : 3);
    const auto revision = static_cast<Revision>(1 + random->below(store->revision()));
    const Result<PastState> state = recorder->state_at(keys, revision, 1 << 20);
    if (!may_lose && !may_thin && !has_faults) REQUIRE((state.ok() && state->gaps.empty()));
    if (!state.ok() || !state->gaps.empty()) return;
    std::map<std::string_view, EntryPtr> wanted;
    for (const Change& change : model) {
      if (change.revision <= revision && change.key().substr(0, keys.is_key ? 9 : 3) == keys.prefix)
        wanted[change.key()] = change.after;
    }
    std::erase_if(wanted, [](const auto& one) { return one.second == nullptr; });
    REQUIRE(std::ranges::equal(state->entries, wanted, [&](const EntryPtr& got, const auto& one) {
      return is_same(got, one.second);
    }));
    compared += wanted.size();
  }

  void check_protection() {
    if (!recorder->is_protected_by({letter})) return;
    for (const std::string& name : env.list("/h").value_or({})) {
      const std::string file = env.open("/h/" + name, false).value()->read_at(0, 1 << 24).value_or("");
      for (const Block& block : split_blocks(file, 0)) {
        for (const Change& change : read_block(block, {.prefix = "/s/"}).value_or({})) {
          for (const EntryPtr& version : {change.before, change.after}) {
            if (version != nullptr && !version->value.empty() && version->value[0] != letter)
              FAIL("an old key is in " << name);
          }
        }
      }
    }
  }

  void inject_fault() {
    const std::vector<std::string> names = env.list("/h").value_or({});
    switch (random->below(may_lose ? 8 : 4)) {
      case 0:
        return restart();
      case 1:
      case 2:
        return env.crash_after(static_cast<std::int64_t>(random->below(12)));
      case 3:
        return env.fail_next_write();
      case 4:
        return env.fail_next_sync(random->below(2) == 0);
      case 5:
        env.set_no_reservations(true);
        env.set_space(random->below(200'000));
        run(3'000);
        return env.set_space(std::nullopt);
      default:
        if (names.empty()) return;
        const std::string path = "/h/" + names[random->below(names.size())];
        env.flip_bit(path, random->below(1 + env.open(path, false).value()->size().value()));
    }
  }

  std::unique_ptr<Random> random;
  FaultEnv env;
  ManualClock clock;
  std::unique_ptr<Store> store = make_model_store();
  RecorderOptions options;
  std::unique_ptr<Recorder> recorder;
  std::vector<Change> model;
  std::string cluster = "one";
  char letter = 'A';
  bool has_faults = false, may_lose = false, may_thin = false;
  std::size_t compared = 0;
};

void run_schedule(World& world) {
  Random& random = *world.random;
  for (int step = 0; step < 400; ++step) {
    const std::uint64_t choice = random.below(100);
    if (choice < 55) {
      world.write_something();
    } else if (choice < 75) {
      world.run(500 + 500 * static_cast<std::int64_t>(random.below(2)));
      if (random.below(20) == 0) world.clock.advance_ms(3'000'000);
    } else if (choice < 87) {
      random.below(2) == 0 ? world.check_scan() : world.check_state();
    } else if (choice < 90) {
      // What was synced must survive without the store's help.
      const Revision revision = world.store->revision();
      if (!world.may_lose) world.settle();
      const Result<Coverage> coverage = world.recorder->scan({.upto = 0}, nullptr);
      if (world.may_lose || (coverage.ok() && coverage->problem.empty()))
        REQUIRE(world.store->compact(revision).ok());
    } else if (choice < 92 && world.letter < 'z') {
      ++world.letter;
    } else if (world.has_faults) {
      world.inject_fault();
    }
    if (world.env.crashed()) {
      world.recorder.reset();
      world.env.power_on();
      world.restart();
    }
    if (step % 16 == 0) world.check_protection();
    if (world.disk_bytes() > world.options.archive.max_bytes * 5 / 4) FAIL("the archive is too large");
  }
  world.env.cancel_faults();
  world.settle();
  world.write_something();
  world.settle();
  Coverage coverage;
  world.all({}, &coverage);
  REQUIRE((coverage.problem.empty() && coverage.last == world.store->revision()));
  REQUIRE(world.recorder->is_protected_by({world.letter}));
  world.check_protection();
  for (int i = 0; i < 10; ++i) world.check_scan();
}

TEST_CASE("The archive returns each change exactly, or reports a gap") {
  std::size_t compared = 0;
  for (std::uint64_t seed = 0; seed < seeds_to_try(36); ++seed) {
    CAPTURE(seed);
    World world(seed, seed % 2 == 0 ? 1 << 20 : 100'000);
    world.may_thin = seed % 2 == 1;
    world.has_faults = seed % 3 > 0;
    world.may_lose = seed % 3 > 1;
    run_schedule(world);
    compared += world.compared;
  }
  CHECK(compared > 200 * seeds_to_try(36));
}

TEST_CASE("Old changes expire, but the version before a change stays") {
  World world(1);
  world.put("/a/1", "old");
  world.settle();
  const std::int64_t early_ms = world.clock.unix_ms();
  CHECK(world.recorder->revision_at(early_ms).value() == 2);
  world.clock.advance_ms(2 * world.options.archive.retention_ms);
  world.run(500);
  world.write({{Op::Type::kDelete, "/a/1"}}, "jane");
  world.settle();
  const std::vector<Change> changes = world.all();
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].before->value == "old");
  CHECK(world.recorder->revision_at(early_ms).error().code == ErrorCode::kCompacted);
  CHECK(world.recorder->revision_at(changes[0].unix_ms - 1).value() == 2);
  CHECK(world.recorder->revision_at(changes[0].unix_ms).value() == 3);
}

TEST_CASE("A flood loses its own values, and does not displace other owners") {
  World world(1, 400'000);
  world.put("/a/1", "kept");
  for (int i = 0; i < 500; ++i) {
    world.put("/b/" + std::to_string(i), world.noise(8'000));
    if (i % 3 == 0) world.run(1'500);
  }
  world.settle();
  const std::vector<Change> changes = world.all();
  REQUIRE(changes.size() == 501);
  CHECK(changes[500].after->value == "kept");
  CHECK(changes[499].after->value.empty());
  CHECK(changes[0].after->value.size() == 8'000);
  CHECK(world.disk_bytes() <= 400'000);
  CHECK(world.env.list("/h")->size() < 40);
}

TEST_CASE("A tenant that outruns the recorder loses its own values, but an idle minute costs none") {
  for (const int writes : {20, 60}) {
    World world(1, 1 << 30);
    world.options.most_backlog_bytes = 20 << 20;
    world.restart();
    world.settle();
    for (int i = 0; i < writes; ++i) {
      world.write({{Op::Type::kPut, "/b/1", std::string(500'000, 'x') + std::to_string(i)}}, "flooder");
      for (int k = 0; k < 100; ++k) world.put("/noise", "x");
    }
    for (int i = 0; i < 20; ++i)
      world.write({{Op::Type::kPut, "/a/" + std::to_string(i), std::string(500'000, 'y')}}, "victim");
    world.clock.advance_ms(60'000);
    world.settle();
    CHECK(world.all({.prefix = "/b/"}).front().after->value.empty() == (writes == 60));
    for (const Change& change : world.all({.prefix = "/a/"})) CHECK(change.after->value.size() == 500'000);
    world.write({{Op::Type::kPut, "/b/1", "kept"}}, "flooder");
    world.settle();
    CHECK(world.all({.prefix = "/b/"}).front().after->value.size() == 4);
  }
}

TEST_CASE("A query reads no large values of other keys") {
  World world(1);
  std::string file;
  for (Revision revision = 1; revision <= 20; ++revision) {
    // The first blocks grow as fast as the reader's read-ahead.
    const std::size_t size = revision < 7 ? 2'000u << revision : 200'000;
    const Change change{revision, 0, "", nullptr,
                        make_entry(revision == 7 ? "/a/1" : "/b/1", world.noise(size), 1, 1, 1)};
    file += encode_block(revision - 1, revision, 0, {&change, 1}).value();
  }
  std::size_t bytes_read = 0, found = 0;
  std::deque<std::string> buffers;
  const ReadAt read = [&](std::uint64_t offset, std::uint64_t size) {
    return bytes_read += size, file.substr(offset, size);
  };
  for (const Block& block : read_blocks(read, file.size(), 0, buffers))
    for (const Change& change : read_block(block, {.prefix = "/a/"}).value_or({}))
      found += change.after->value.size();
  CHECK(found == 200'000);
  CHECK(bytes_read < file.size() / 5);
}

TEST_CASE("The archive gives its space to the store, and continues later") {
  World world(1);
  for (int i = 0; i < 20; ++i) world.put("/a/1", world.noise(1'000));
  world.settle();
  world.env.set_space(world.options.archive.least_free_bytes);
  world.put("/a/2", "while the disk is full");
  world.run(1'000);
  Coverage coverage;
  CHECK(world.all({}, &coverage).empty());
  CHECK_THAT(coverage.problem, Catch::Contains("free some disk space"));
  CHECK(world.disk_bytes() < 100);
  world.env.set_space(std::nullopt);
  world.settle();
  CHECK(world.all().size() == 1);
}

TEST_CASE("The archive notices another store") {
  World world(1);
  for (const char* key : {"/a/1", "/a/2", "/a/3"}) world.put(key, "v");
  world.settle();
  const auto replace_store = [&](int writes) {
    world.recorder.reset();
    world.store = make_model_store();
    for (int i = 0; i < writes; ++i) world.put("/b/1", "v");
  };
  std::size_t kept = 0;
  SECTION("another cluster") { world.cluster = "two"; }
  SECTION("an old copy") { replace_store(2); }
  SECTION("an old copy that has caught up") { replace_store(9); }
  SECTION("a restored snapshot") {
    replace_store(9);
    world.put(std::string(kHistoryKey), "restored");
    REQUIRE(world.store->compact(10).ok());
    kept = 3;
  }
  world.restart();
  CHECK(!world.recorder->scan({}, nullptr).ok());
  world.settle();
  Coverage coverage;
  CHECK(world.all({}, &coverage).size() == kept);
  CHECK(coverage.restored_after == (kept > 0 ? 4 : 0));
  CHECK(coverage.gaps.size() == (kept > 0 ? 1 : 0));
}

TEST_CASE("Recorders of one store share their notes, and an idle one writes nothing") {
  World world(1);
  FaultEnv other_disk(2);
  world.options.is_shared = true;
  world.restart();
  RecorderOptions options = world.options;
  options.archive.env = &other_disk;
  auto other = std::make_unique<Recorder>(*world.store, options);
  other->step();
  world.write({{Op::Type::kPut, "/a/1", "v"}}, "jane");
  world.write({{Op::Type::kPut, "/noise", "v"}}, "node");
  other->step();
  world.clock.advance_ms(1'500);
  other->step();
  world.run(5'000);
  CHECK(world.store->revision() == 4);
  world.recorder = std::move(other);
  world.settle();
  CHECK(world.all().at(0).author == "jane");
  CHECK(world.all().at(0).unix_ms == world.model[0].unix_ms);
  CHECK(world.store->revision() == 4);
}

}  // namespace
}  // namespace coxswain::store::archive
