// Tests wrong master keys, resets, and key rings that are lost or damaged.
#include <filesystem>
#include <memory>
#include <string>

#include <catch2/catch.hpp>

#include "libs/registry/sealing/test_sealing.h"

using namespace coxswain;
using namespace coxswain::registry::sealing;

TEST_CASE_METHOD(Sealing, "a wrong master key changes nothing until the operator resets the keys") {
  start();
  put("ns/a", "one");
  const KeyRing before = ring();
  const std::string right = read_file(dir + "/keys").value();
  sealed.reset();
  put_raw(kSecrets + "ns/a", stored("ns/a"));  // drops the cached plain text, as a restart does
  std::filesystem::remove(dir + "/keys");
  write("ca.key", "another CA");
  start({.server = "10.0.0.1:6443"});
  CHECK(fails_with(sealed->get(kSecrets + "ns/a"), ErrorCode::kCorruption, dir + "/keys"));
  CHECK(fails_with(sealed->txn_wait(put_secret("ns/b", "two")), ErrorCode::kCorruption, before.master));
  CHECK_FALSE(sealed->keeper().rotate({}).ok());
  CHECK(sealed->keeper().reset(true, {}).value() == 1);
  CHECK(ring() == before);
  CHECK_FALSE(std::filesystem::exists(dir + "/keys"));

  SECTION("the file comes back") {
    write("keys", right);
    CHECK(soon([this] { return reads("ns/a", "one"); }));
  }
  SECTION("another api-server has it") {
    add_server("10.0.0.2:6443", {{before.master}});
    CHECK(fails_with(sealed->keeper().reset(false, {}), ErrorCode::kConflict, "is not lost"));
  }
  SECTION("another api-server has lost the file, too, but has not been restarted") {
    SealedStore other(std::make_unique<Borrowed>(*raw), open_key_file(dir + "/other", dir + "/ca.key"),
                      {.server = "10.0.0.2:6443"});
    const auto is_refused = [this](const std::string& why) {
      const Result<std::int64_t> count = sealed->keeper().reset(true, {});
      return !count.ok() && count.error().message.contains(why);
    };
    add_server("10.0.0.2:6443", std::nullopt);
    write("other", right);
    REQUIRE(soon([&] { return is_refused("is not lost"); }));
    write("other", key_line('n'));
    write("keys", key_line('n'));
    REQUIRE(soon([&] {
      add_server("10.0.0.2:6443", std::nullopt);  // a lease change makes the keeper reread the key file
      return is_refused("10.0.0.2:6443 still has the master key in memory");
    }));
    CHECK(fails_with(sealed->keeper().reset(false, {}), ErrorCode::kConflict, "in memory"));
    CHECK(other.keeper().reset(false, {}).value() == 0);
    CHECK(soon([this] { return reads("ns/a", "one"); }));
  }
  SECTION("it is lost") {
    const auto watcher = sealed->watch(kSecrets, 0).value();
    CHECK(sealed->keeper().reset(false, {}).value() == 1);
    CHECK(fails_with(sealed->get(kSecrets + "ns/a"), ErrorCode::kNotFound, ""));
    for (int i = 0; i < 2; ++i) CHECK(fails_with(watcher->poll(10), ErrorCode::kCompacted, ""));
    put("ns/b", "two");
    CHECK(std::filesystem::exists(dir + "/keys"));
  }
}

TEST_CASE_METHOD(Sealing, "a reset deletes only the values that cannot be decrypted") {
  start();
  put("ns/a", "one");
  put_raw(kSecrets + "thief/a", stored("ns/a"));
  CHECK(fails_with(sealed->range({.prefix = kSecrets}), ErrorCode::kCorruption, "thief/a"));
  CHECK(sealed->keeper().reset(false, {}).value() == 1);
  CHECK(sealed->range({.prefix = kSecrets}).value().entries.size() == 1);
  CHECK(reads("ns/a", "one"));
}

TEST_CASE_METHOD(Sealing,
                 "an explicitly named key file is never created, and no Secret is stored without it") {
  start({.patience_ms = 0}, false);
  CHECK(fails_with(sealed->txn_wait(put_secret("ns/a", "one")), ErrorCode::kUnavailable, dir + "/keys"));
  CHECK_FALSE(std::filesystem::exists(dir + "/keys"));
  write("keys", key_line('a'));
  CHECK(soon([this] { return sealed->txn_wait(put_secret("ns/a", "one")).ok(); }));
  CHECK(is_sealed(stored("ns/a")));
}

TEST_CASE_METHOD(Sealing, "a rescued store that has lost its key ring or the copy gets both back") {
  start();
  put("a", "text");
  const std::string first_ring = encode_key_ring(ring());
  rotate();
  sealed.reset();
  const std::string lost = GENERATE(as<std::string>(), kKeyRingKey, kKeyRingCopyKey);
  REQUIRE(raw->txn_wait({{}, {{GENERATE(Op::Type::kDelete, Op::Type::kPut), lost, first_ring}}}).ok());
  start();
  CHECK(soon([&] { return raw->get(lost).ok() && raw->get(lost).value()->value != first_ring; }));
  CHECK(reads("a", "text"));
}

TEST_CASE_METHOD(Sealing, "the key ring and its copy repair each other") {
  start();
  put("a", "text");
  KeyRing damaged = ring();
  const bool in_number = GENERATE(false, true);
  if (in_number)
    damaged.keys.back().number ^= 2;
  else
    damaged.keys.back().wrapped.back() ^= 1;
  sealed.reset();
  const std::string row = GENERATE(as<std::string>(), kKeyRingKey, kKeyRingCopyKey);
  put_raw(row, encode_key_ring(damaged));
  start();
  SECTION("by themselves") {
    CHECK(soon([&] { return raw->get(kKeyRingCopyKey).value()->value == encode_key_ring(ring()); }));
  }
  SECTION("before a reset deletes anything") { CHECK(sealed->keeper().reset(false, {}).value_or(0) == 0); }
  CHECK(reads("a", "text"));
}

TEST_CASE_METHOD(Sealing, "a reset keeps the Secrets whose key has survived damage in two places") {
  start();
  put("a", "text");
  rotate();
  KeyRing one = ring(), other = one;
  REQUIRE(one.keys.size() == 2);
  sealed.reset();
  const bool is_ring = GENERATE(false, true);
  SECTION("a key and its number") { one.keys[1] = {6, "damaged"}; }
  SECTION("a number and the id of the master key") {
    one.keys[1].number = 6;
    one.master[0] ^= 1;
  }
  put_raw(std::string(kKeyRingKey), encode_key_ring(is_ring ? one : other));
  put_raw(std::string(kKeyRingCopyKey), encode_key_ring(is_ring ? other : one));
  start();
  bool is_reset = false;
  CHECK(soon([&] { return is_reset = is_reset || sealed->keeper().reset(false, {}).ok(); }));
  CHECK(reads("a", "text"));
}

TEST_CASE_METHOD(Sealing, "a lost key ring can be put back after the server has made a new one") {
  start();
  put("a", "text");
  const std::string backup = encode_key_ring(ring());
  sealed.reset();
  for (const std::string_view row : {kKeyRingKey, kKeyRingCopyKey})
    REQUIRE(raw->txn_wait({{}, {{Op::Type::kDelete, std::string(row), {}}}}).ok());
  start();
  put("b", "later");
  sealed.reset();
  put_raw(std::string(kKeyRingCopyKey), backup);
  start();
  CHECK(soon([&] { return reads("a", "text") && reads("b", "later"); }));
}

TEST_CASE_METHOD(Sealing, "a rotation keeps the data key of a value that was put back from a backup") {
  start();
  put("a", "text");
  const std::string backup = stored("a");
  rotate();
  put_raw(kSecrets + "a", backup);
  REQUIRE(sealed->compact(sealed->revision()).ok());
  rotate();
  CHECK(key_number_of(stored("a")) == 3);
  CHECK(reads("a", "text"));
}

TEST_CASE_METHOD(Sealing,
                 "the copy of the key ring is written again later, so that it gets into another table") {
  start();
  put("a", "text");
  KeyRing aged = ring();
  aged.keys.back().created_unix_ms -= 3 * 3'600'000;
  store::Txn both;
  for (const std::string_view key : {kKeyRingKey, kKeyRingCopyKey})
    both.ops.push_back({Op::Type::kPut, std::string(key), encode_key_ring(aged)});
  const store::Revision together = raw->txn_wait(both).value().revision;
  CHECK(soon([&] { return raw->get(kKeyRingCopyKey).value()->mod_revision > together; }));
  CHECK(raw->get(kKeyRingKey).value()->mod_revision == together);
}
