#include "libs/registry/sealing/ring_repair.h"

#include <atomic>

#include "libs/registry/sealing/test_sealing.h"

using namespace coxswain;
using namespace coxswain::registry::sealing;

namespace {

const std::string kRing(kKeyRingKey), kCopy(kKeyRingCopyKey), kKept = "/coxswain/sealing/damaged/";

// Stores a ring of two keys in `row`, with the named damage.
void put_damaged(const Sealing& s, const std::string& row, KeyRing ring, const std::string& damage) {
  if (damage == "master") ring.master[0] ^= 1;
  if (damage == "old key") ring.keys[0].wrapped[7] ^= 1;
  if (damage == "new key") ring.keys[1].wrapped[7] ^= 1;
  if (damage == "order") ring.keys[0].number = 3;
  if (damage == "numbers")
    for (WrappedKey& key : ring.keys) ++key.number;
  std::string text = encode_key_ring(ring);
  if (damage == "cut") text.pop_back();
  if (damage == "no date") text.resize(text.rfind("created") + 12);
  if (damage == "base64") text[text.find("wrapped") + 17] = '!';
  if (damage == "field") text[text.rfind("wrapped")] = 'x';
  s.put_raw(row, text);
  if (damage == "gone") REQUIRE(s.raw->txn_wait({{}, {{Op::Type::kDelete, row, {}}}}).ok());
}

// Also drops the cached plain text of the Secret a/b, as stopping a real api-server does.
void stop_server(Sealing& s) {
  s.sealed.reset();
  s.put_raw(kSecrets + "a/b", s.stored("a/b"));
}

// Tries again, because the automatic repair may change the ring at the same time. Returns -1 for a refusal.
std::int64_t deleted_by_reset(const Sealing& s) {
  for (int i = 0; i < 10; ++i) {
    if (const Result<std::int64_t> count = s.sealed->keeper().reset(false, {}); count.ok()) return *count;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return -1;
}

bool both_rows_become(const Sealing& s, const KeyRing& ring) {
  const std::string text = encode_key_ring(ring);
  return soon(
      [&] { return s.raw->get(kRing).value()->value == text && s.raw->get(kCopy).value()->value == text; });
}

}  // namespace

TEST_CASE_METHOD(Sealing, "a reset keeps a Secret if any row has its intact key", "[repair]") {
  const std::vector<std::string> damages = {"none", "master",  "old key", "new key", "order", "numbers",
                                            "cut",  "no date", "base64",  "field",   "gone"};
  const std::string in_ring = GENERATE_COPY(from_range(damages));
  const std::string in_copy = GENERATE_COPY(from_range(damages));
  CAPTURE(in_ring, in_copy);
  start();
  put("a/b", "text");
  rotate();
  stop_server(*this);
  const KeyRing good = ring();
  put_damaged(*this, kRing, good, in_ring);
  put_damaged(*this, kCopy, good, in_copy);
  start();
  const auto loses_key = [](const std::string& damage) { return damage == "new key" || damage == "gone"; };
  const bool is_lost = loses_key(in_ring) && loses_key(in_copy);
  REQUIRE(deleted_by_reset(*this) >= 0);
  REQUIRE(reads("a/b", "text") == !is_lost);
  for (const WrappedKey& key : ring().keys) CHECK(key.created_unix_ms >= good.keys[0].created_unix_ms);
}

TEST_CASE_METHOD(Sealing, "a row that does not parse is kept until the next rotation", "[repair]") {
  start();
  put("a/b", "text");
  stop_server(*this);
  const std::string row = GENERATE(as<std::string>(), kRing, kCopy), good = encode_key_ring(ring());
  const std::string damaged = good.substr(0, GENERATE(5u, 100u, 150u));
  put_raw(row, damaged);
  start();
  REQUIRE(soon([&] { return raw->get(row).value()->value == good; }));
  REQUIRE(raw->count(kKept) == 1);
  CHECK(raw->range({.prefix = kKept}).value().entries[0]->value == damaged);
  rotate();
  CHECK(raw->count(kKept) == 0);
}

TEST_CASE_METHOD(Sealing, "a repair does not go back to an earlier master key", "[repair]") {
  write("keys", key_line('a'));
  start();
  put("a/b", "text");
  const std::string outdated = encode_key_ring(ring());
  write("keys", key_line('n') + key_line('a'));
  rotate();
  stop_server(*this);
  put_raw(GENERATE(as<std::string>(), kRing, kCopy), outdated);
  write("keys", key_line('a'));
  start();
  CHECK_FALSE(sealed->keeper().rotate({}).ok());
  write("keys", key_line('a') + key_line('n'));
  start();
  CHECK(soon([&] { return raw->get(kCopy).value()->value == encode_key_ring(ring()); }));
  CHECK(ring().master == id_of('n'));
  CHECK(reads("a/b", "text"));
}

TEST_CASE_METHOD(Sealing, "a reset is refused while Secrets use two keys with one number", "[repair]") {
  start();
  put("a/b", "text");
  sealed.reset();
  const std::string first = encode_key_ring(ring()), value = stored("a/b");
  for (const std::string& row : {kRing, kCopy, kSecrets + "a/b"})
    REQUIRE(raw->txn_wait({{}, {{Op::Type::kDelete, row, {}}}}).ok());
  start();
  put("a/c", "later");
  sealed.reset();
  put_raw(kSecrets + "a/b", value);
  put_raw(kCopy, first);
  start();
  REQUIRE(fails_with(sealed->keeper().reset(false, {}), ErrorCode::kConflict, "same number"));
  REQUIRE(sealed->txn_wait({{}, {{Op::Type::kDelete, kSecrets + "a/c", {}}}}).ok());
  CHECK(deleted_by_reset(*this) == 0);
  CHECK(reads("a/b", "text"));
}

TEST_CASE("the keys of a KMS survive damage in both rows", "[repair]") {
  const auto [in_ring, in_copy] = GENERATE(table<std::string, std::string>(
      {{"cut", "cut"}, {"master", "gone"}, {"old key", "new key"}, {"numbers", "numbers"}}));
  CAPTURE(in_ring, in_copy);
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "canary");
  s.rotate();
  stop_server(s);
  const KeyRing good = s.ring();
  put_damaged(s, kRing, good, in_ring);
  put_damaged(s, kCopy, good, in_copy);
  s.start();  // without the plugin
  REQUIRE(deleted_by_reset(s) == -1);
  plugin.restart(s);
  CHECK(deleted_by_reset(s) == 0);
  CHECK(s.reads("a/b", "canary"));
}

TEST_CASE("nothing changes while the KMS fails for a key that only the copy has", "[repair]") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "canary");
  s.sealed.reset();
  const std::string copy = encode_key_ring(s.ring());
  for (const std::string& row : {kRing, kCopy}) put_damaged(s, row, {}, "gone");
  plugin.version = plugin.oldest = 2;
  plugin.restart(s);
  s.put("a/c", "later");
  s.sealed.reset();
  s.put_raw(kCopy, copy);
  plugin.restart(s);
  REQUIRE(fails_with(s.sealed->keeper().reset(false, {}), ErrorCode::kUnavailable, "KMS"));
  CHECK_FALSE(s.sealed->keeper().rotate({}).ok());
  CHECK(s.raw->get(kCopy).value()->value == copy);
  plugin.oldest = 1;
  CHECK(deleted_by_reset(s) == 0);
  CHECK(s.reads("a/b", "canary"));
  CHECK(s.reads("a/c", "later"));
}

TEST_CASE_METHOD(Sealing, "a damaged number does not make a retired key the newest", "[repair]") {
  start();
  put("a/b", "text");
  rotate();
  stop_server(*this);
  const KeyRing good = ring();
  put_damaged(*this, GENERATE(as<std::string>(), kRing, kCopy), good, "order");
  start();
  CHECK(both_rows_become(*this, good));
  CHECK(key_number_of(stored("a/b")) == 2);
}

TEST_CASE_METHOD(Sealing, "the copy replaces an outdated ring whose master key is retired", "[repair]") {
  write("keys", key_line('a'));
  start();
  put("a/b", "text");
  const std::string outdated = encode_key_ring(ring());
  write("keys", key_line('n') + key_line('a'));
  rotate();
  REQUIRE(sealed->compact(sealed->revision()).ok());
  rotate();
  stop_server(*this);
  const KeyRing good = ring();
  REQUIRE(good.keys.front().number == 2);
  put_raw(kRing, outdated);
  write("keys", key_line('n'));
  SECTION("at once") { start(); }
  SECTION("but not while another api-server writes with that ring") {
    add_server("b", std::vector{id_of('a')}, /*check_fails=*/false, /*in_use=*/id_of('a'));
    const std::string key = std::string(kReportPrefix) + "b";
    const Op report{Op::Type::kPut, key, std::string(raw->get(key).value()->value)};
    const bool reports_during_the_scan = GENERATE(false, true);
    if (reports_during_the_scan) put_raw(key, "");
    const auto checks = std::make_shared<std::atomic<int>>(0);
    before_range = [=, this](const std::string& prefix) {
      if (prefix == kObjectsPrefix && raw->get(key).value()->value.empty())
        (void)raw->txn_wait({{}, {report}});
      *checks += prefix == kReportPrefix;
    };
    start({.server = "a"});
    REQUIRE(soon([&] { return *checks > 2; }));  // one attempt reads the reports at most twice
    CHECK(encode_key_ring(ring()) == outdated);
    add_server("b", std::vector{id_of('n')});
  }
  CHECK(both_rows_become(*this, good));
  CHECK(reads("a/b", "text"));
}

TEST_CASE("a damaged Secret does not make the retired key of an outdated row needed", "[repair]") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  for (const char* name : {"a/b", "a/c"}) s.put(name, "text");
  const std::string outdated = encode_key_ring(s.ring());
  plugin.version = 2;
  s.rotate();
  REQUIRE(s.sealed->compact(s.sealed->revision()).ok());
  s.rotate();
  stop_server(s);
  std::string damaged = s.stored("a/c");
  damaged.back() ^= 1;
  s.put_raw(kSecrets + "a/c", damaged);
  const KeyRing good = s.ring();
  s.put_raw(GENERATE(as<std::string>(), kRing, kCopy), outdated);
  plugin.oldest = 2;
  plugin.restart(s);
  CHECK(both_rows_become(s, good));
  CHECK(deleted_by_reset(s) == 1);
  CHECK(s.reads("a/b", "text"));
}

TEST_CASE_METHOD(Sealing, "a rotation by another api-server is not reported as damage", "[repair]") {
  write("keys", key_line('a'));
  start();
  put("a/b", "text");
  // As with a KMS, this server cannot unwrap the new key at once.
  write("other", key_line('n') + key_line('a'));
  SealedStore other(std::make_unique<Borrowed>(*raw), open_key_file(dir + "/other", ""), {});
  Borrowed::before_copy = [&] {
    REQUIRE(other.keeper().rotate({}).ok());
    REQUIRE(soon([&] { return key_number_of(stored("a/b")) == 2; }));
  };
  CHECK(fails_with(sealed->keeper().rotate({}), ErrorCode::kConflict, id_of('n')));
  Borrowed::before_copy = nullptr;
}

TEST_CASE("an outdated ring is repaired after the KMS has moved to a later key", "[repair]") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "text");
  const std::string outdated = encode_key_ring(s.ring());
  const std::string with_first_key = s.stored("a/b");
  plugin.version = 2;
  s.rotate();
  SECTION("the first key is unused") {}
  SECTION("a Secret has the first key") { s.put_raw(kSecrets + "a/b", with_first_key); }
  SECTION("the copy has dropped the first key") {
    REQUIRE(s.sealed->compact(s.sealed->revision()).ok());
    s.rotate();
  }
  stop_server(s);
  s.put_raw(kRing, outdated);
  plugin.version = 3;
  plugin.restart(s);
  CHECK(soon([&] { return s.ring().master == "kms:2"; }));
  CHECK(s.reads("a/b", "text"));
}

TEST_CASE_METHOD(Sealing, "a repair is incomplete if the scan overlooks the key of a Secret", "[repair]") {
  start();
  put("a/b", "text");
  rotate();
  std::string text = encode_key_ring(ring());
  text[text.rfind("wrapped") + 17] = '!';
  const store::EntryPtr row = store::make_entry(kRing, text, 1, 1, 1);
  const auto wrapper = open_key_file(dir + "/keys", "");
  RingRepair repair(row, GENERATE(false, true) ? row : nullptr, *wrapper, wrapper->refresh().value());
  CHECK(repair.is_complete());
  repair.add_secret(*raw->get(kSecrets + "a/b").value());
  CHECK_FALSE(repair.is_complete());
}

TEST_CASE_METHOD(Sealing, "a repair does not drop a newer key that no Secret has yet", "[repair]") {
  write("keys", key_line('a'));
  start();
  put("a/b", "text");
  const store::EntryPtr outdated = raw->get(kRing).value();
  const std::string with_first_key = stored("a/b");
  write("keys", key_line('n') + key_line('a'));
  rotate();
  write("other", key_line('a'));
  const auto wrapper = open_key_file(dir + "/other", "");
  CHECK_FALSE(
      RingRepair(outdated, raw->get(kCopy).value(), *wrapper, wrapper->refresh().value()).is_complete());

  stop_server(*this);
  put_raw(kRing, std::string(outdated->value));
  put_raw(kSecrets + "a/b", with_first_key);
  write("keys", key_line('a'));
  start({.server = "a"});
  SECTION("a reset refuses if another api-server has its master key") {
    add_server("b", std::vector{id_of('n'), id_of('a')});
    CHECK(fails_with(sealed->keeper().reset(false, {}), ErrorCode::kConflict, "is not lost"));
  }
  SECTION("a reset does not use its number again") {
    CHECK(deleted_by_reset(*this) == 0);
    CHECK(ring().keys.back().number == 3);
  }
  SECTION("the newer key is used when its master key returns") {
    write("keys", key_line('n') + key_line('a'));
    CHECK(soon([&] { return key_number_of(stored("a/b")) == 2; }));
  }
}

TEST_CASE_METHOD(Sealing, "a reset does not delete a Secret that is written meanwhile", "[repair]") {
  start();
  put("a/b", "text");
  // The value belongs to another name, so it cannot be decrypted.
  Borrowed::before_copy = [&] { put_raw(kSecrets + "a/c", stored("a/b")); };
  CHECK(fails_with(sealed->keeper().reset(false, {}), ErrorCode::kConflict, "try again"));
  Borrowed::before_copy = nullptr;
  CHECK(deleted_by_reset(*this) == 1);
}

TEST_CASE_METHOD(Sealing, "a KMS that does not answer is asked for only one key", "[repair]") {
  const int code = GENERATE(grpc::kGrpcDeadlineExceeded, grpc::kGrpcUnavailable);
  std::atomic<int> calls{0};
  grpc::TestServer server([&](const std::string& path, const std::string&) {
    if (path.ends_with("/Decrypt")) ++calls;
    return grpc::TestServer::Answer{code, "no answer"};
  });
  for (const std::string& row : {kRing, kCopy})
    put_raw(row, encode_key_ring({"kms:1", {{1, "a"}, {2, "b"}}}));
  const KmsOptions options{{.address = "127.0.0.1", .port = server.port(), .timeout_ms = 20'000}};
  CHECK_FALSE(open_kms(options, open_key_file(dir + "/keys", dir + "/ca.key"), *raw)->refresh().ok());
  CHECK(calls == 1);
}
