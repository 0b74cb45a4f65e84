#include <future>

#include "libs/registry/sealing/test_sealing.h"

using namespace coxswain;
using namespace coxswain::registry::sealing;

// These results must never change, because stored data depends on them. The cipher's vector is test case 16
// of the GCM specification.
TEST_CASE("the cipher and the derivation of keys agree with published examples") {
  const auto bytes = [](const std::string& hex) {
    std::string out;
    for (std::size_t i = 0; i < hex.size(); i += 2)
      out += static_cast<char>(std::stoi(hex.substr(i, 2), nullptr, 16));
    return out;
  };
  pki::CipherKey key;
  bytes("feffe9928665731c6d6a8f9467308308feffe9928665731c6d6a8f9467308308").copy(key.data(), key.size());
  const Result<std::string> text = pki::decrypt(
      key, bytes("feedfacedeadbeeffeedfacedeadbeefabaddad2"),
      bytes("cafebabefacedbaddecaf888"
            "522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa8cb08e48590dbb3da7b08b1056828838"
            "c5f61e6393ba7a0abcc9f662"
            "76fc6ece0f4e1768cddf8853bb2d551b"));
  REQUIRE(text.ok());
  CHECK(hex_encode(*text).starts_with("d9313225f88406e5a55909c5aff5269a"));
  CHECK(hex_encode(pki::bytes_of(pki::derive_cipher_key("Jefe", "what do ya want for nothing?").value())) ==
        "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");  // RFC 4231
}

TEST_CASE_METHOD(Sealing, "data from the first release with sealing stays readable") {
  put_raw(std::string(kKeyRingKey),
          R"({"master":"93d351a03eae9518","keys":[{"number":1,"wrapped":)"
          R"("bm5ubm5ubm5ubm5uK6FqcRykmkL1R7DUsFiQvCO8iwdl4MQKx7hB7PS8uoctt9TIqE3xLc/JtqQA9+LT"}]})");
  put_raw(kSecrets + "ns/a",
          base64_decode("c2VhbGVkOnYxOgAAAAAAAAABAAAAAAAAACBtbW1tbW1tbW1tbW3OFs+mxAMgPSei+ke3xEWW5nkf"
                        "79U/Xe0J+zn8nuFhMSPxgmIOBxevnlKIvn/dnvfFWakPlR3HrNo9OwVQQlljIdiR")
              .value());
  start();
  CHECK(reads("ns/a", "canary"));
}

TEST_CASE("decrypting a sealed value needs the unchanged bytes, the same name and the same key") {
  const pki::CipherKey key = pki::random_cipher_key().value();
  const std::string value = seal_value(7, key, "/a", "text", 2).value();
  CHECK(value != seal_value(7, key, "/a", "text", 2).value());
  CHECK(key_number_of(value) == 7);
  CHECK(open_value(key, "/a", value).value().bytes == "text");
  CHECK(open_value(key, "/a", value).value().splice_at == 2);
  CHECK_FALSE(open_value(key, "/b", value).ok());
  CHECK_FALSE(open_value(pki::random_cipher_key().value(), "/a", value).ok());
  CHECK_FALSE(seal_value(7, key, "/a", "text", 5).ok());
  for (std::size_t i = 0; i < value.size(); ++i) {
    std::string changed = value;
    changed[i] ^= 1;
    CHECK_FALSE(open_value(key, "/a", changed).ok());
    CHECK_FALSE(open_value(key, "/a", value.substr(0, i)).ok());
  }
}

TEST_CASE("key files have keys and comments, and errors do not quote them") {
  CHECK(parse_key_file("# new\r\n " + key_line('a') + "\n" + key_line('b')).value().size() == 2);
  CHECK(id_of('a') != id_of('b'));
  for (const std::string& text :
       {std::string(), std::string("# nothing"), key_line('a') + "YWFhYWFh", key_line('a').substr(1)}) {
    const auto keys = parse_key_file(text);
    REQUIRE_FALSE(keys.ok());
    CHECK(keys.error().message.find("YWFh") == std::string::npos);
  }
}

TEST_CASE_METHOD(Sealing, "all reads return plain text, and the underlying store holds none") {
  start();
  const store::Revision first = put("ns/a", "canary-1"), second = put("ns/a", "canary-2");
  CHECK(sealed->get(kSecrets + "ns/a").value()->value == secret_at(second, "canary-2"));
  CHECK(sealed->get(kSecrets + "ns/a").value() == sealed->get(kSecrets + "ns/a").value());  // decrypted once
  CHECK(sealed->get(kSecrets + "ns/a", first).value()->value == secret_at(first, "canary-1"));
  for (const std::string& prefix : {std::string("/registry/"), kSecrets, kSecrets + "ns/a"})
    CHECK(sealed->range({.prefix = prefix}).value().entries.at(0)->value == secret_at(second, "canary-2"));
  store::Txn again = put_secret("ns/a", "canary-3");
  again.compares.push_back({kSecrets + "ns/a", 0});
  CHECK(sealed->txn_wait(again).value().current->value == secret_at(second, "canary-2"));

  store::Txn removal = put_secret("ns/a", "canary-last");
  removal.ops[0].type = Op::Type::kDelete;
  const store::TxnResult removed = sealed->txn_wait(removal).value();
  CHECK(removed.entries.at(0)->value == secret_at(removed.revision, "canary-last"));
  const auto events = sealed->watch(kSecrets, first).value()->poll(10).value().events;
  REQUIRE(events.size() == 2);
  CHECK(events[0]->previous->value == secret_at(first, "canary-1"));
  CHECK(events[1]->entry->value == secret_at(removed.revision, "canary-last"));
  const auto below = raw->watch(kSecrets, first - 1).value()->poll(10).value().events;
  REQUIRE(below.size() == 3);
  for (const auto& event : below) CHECK(event->entry->value.find("canary") == std::string::npos);

  REQUIRE(sealed->txn_wait({{}, {{Op::Type::kPut, "/registry/core/secretsx/a", "sealed: no"}}}).ok());
  CHECK(sealed->get("/registry/core/secretsx/a").value() == raw->get("/registry/core/secretsx/a").value());
}

TEST_CASE_METHOD(Sealing, "plain values of an earlier release are rewritten when that release has gone") {
  for (int i = 0; i < 250; ++i) REQUIRE(raw->txn_wait(put_secret("ns/" + std::to_string(i), "old")).ok());
  add_server("10.0.0.2:6443", std::nullopt);
  write("keys", key_line('a'));
  start({.server = "10.0.0.1:6443"});
  put("ns/new", "new");
  CHECK_FALSE(is_sealed(stored("ns/new")));
  CHECK(reads("ns/7", "old"));
  CHECK(fails_with(sealed->keeper().rotate({}), ErrorCode::kConflict, "10.0.0.2:6443"));

  add_server("10.0.0.2:6443", {{id_of('b')}});
  REQUIRE(soon([&] { return !sealed->txn_wait(put_secret("ns/new", "new")).ok(); }));
  CHECK(sealed->keeper().status().value().problem.find("does not have the master key") != std::string::npos);

  add_server("10.0.0.2:6443", {{id_of('b'), id_of('a')}});
  REQUIRE(soon([&] { return sealed->keeper().status().value().values.sealed[1] == 251; }));
  CHECK(reads("ns/7", "old"));
  CHECK(reads("ns/new", "new"));
}

TEST_CASE_METHOD(Sealing, "the first Secret of a new cluster waits for the other api-servers") {
  write("keys", key_line('a'));
  add_server("10.0.0.2:6443", std::nullopt);
  start({.server = "10.0.0.1:6443", .patience_ms = 600'000});
  auto written = std::async(std::launch::async, [this] { return put("ns/a", "canary"); });
  CHECK(written.wait_for(std::chrono::milliseconds(200)) == std::future_status::timeout);
  add_server("10.0.0.2:6443", {{id_of('a')}});
  CHECK(is_sealed(raw->get(kSecrets + "ns/a", written.get()).value()->value));
}

TEST_CASE("a report counts only for the lease that it was written with") {
  const auto lease = store::make_entry(std::string(registry::kServerLeasePrefix) + "a:1", "{}", 5, 9, 2);
  const auto report = [](store::Revision of) {
    return store::make_entry(std::string(kReportPrefix) + "a:1", encode_report(of, {"m"}), 6, 6, 1);
  };
  CHECK(live_servers({lease}, {report(5)}).at(0).has("m"));
  CHECK_FALSE(live_servers({lease}, {report(2)}).at(0).masters.has_value());
}

TEST_CASE_METHOD(Sealing, "a rotation rewrites all values, and keeps old keys while old versions need them") {
  start();
  const store::Revision first = put("ns/a", "one");
  rotate();
  rotate();
  start();
  CHECK(key_number_of(stored("ns/a")) == 3);
  CHECK(reads("ns/a", "one"));
  CHECK(sealed->get(kSecrets + "ns/a", first).value()->value == secret_at(first, "one"));
  REQUIRE(sealed->compact(sealed->revision()).ok());
  rotate();
  CHECK(ring().keys.front().number == 3);
  CHECK(reads("ns/a", "one"));
}

// A watch resumes after the revision of its last event, and would miss other events of that revision.
TEST_CASE_METHOD(Sealing, "a rotation and a reset give each Secret a revision of its own") {
  start();
  const store::Revision before = put("ns/a", "one");
  put("ns/b", "two");
  rotate();
  for (const char* name : {"thief/a", "thief/b"}) put_raw(kSecrets + name, stored("ns/a"));
  REQUIRE(sealed->keeper().reset(false, {}).value() == 2);
  const store::WatchBatch batch = raw->watch(kSecrets, before).value()->poll(100).value();
  REQUIRE(batch.events.size() >= 7);
  for (std::size_t i = 1; i < batch.events.size(); ++i)
    CHECK(batch.events[i - 1]->revision < batch.events[i]->revision);
}

TEST_CASE_METHOD(Sealing, "when the api-server that rewrites is gone, the next one continues") {
  write("keys", key_line('a'));
  add_server("10.0.0.1:6443", {{id_of('a')}});
  add_server("10.0.0.2:6443", std::nullopt);
  start({.server = "10.0.0.2:6443"});
  put("ns/a", "one");
  REQUIRE(sealed->keeper().rotate({}).ok());
  std::this_thread::sleep_for(std::chrono::milliseconds(100));
  CHECK(key_number_of(stored("ns/a")) == 1);
  REQUIRE(
      raw->txn_wait({{}, {{Op::Type::kDelete, std::string(registry::kServerLeasePrefix) + "10.0.0.1:6443"}}})
          .ok());
  CHECK(soon([this] { return key_number_of(stored("ns/a")) == 2; }));
  CHECK(soon([this] { return raw->count(kReportPrefix) == 1; }));
}

TEST_CASE_METHOD(Sealing,
                 "a reset keeps all Secrets if the api-server still has the lost master key in memory") {
  write("keys", key_line('a'));
  start();
  put("ns/a", "one");
  std::filesystem::remove(dir + "/keys");
  CHECK(sealed->keeper().status().value().problem.find("before you restart") != std::string::npos);
  CHECK(sealed->keeper().reset(false, {}).value() == 0);
  start();
  CHECK(soon([this] { return key_number_of(stored("ns/a")) == 2; }));
  CHECK(reads("ns/a", "one"));
}

TEST_CASE_METHOD(Sealing, "a value that was sealed before a rotation is not stored after it") {
  start();
  put("ns/a", "one");
  borrowed->before_late = [this] { rotate(); };
  CHECK_FALSE(sealed->txn_wait(put_secret("ns/late", "late")).value().succeeded);
}

TEST_CASE_METHOD(Sealing, "the master key changes when all api-servers have the new one") {
  start({.server = "10.0.0.1:6443"});
  put("ns/a", "one");
  const std::string old_file = read_file(dir + "/keys").value(), old_id = ring().master;
  add_server("10.0.0.2:6443", {{old_id}});
  write("keys", key_line('n') + old_file);
  CHECK(fails_with(sealed->keeper().rotate({}), ErrorCode::kConflict, "10.0.0.2:6443 does not have"));
  add_server("10.0.0.2:6443", {{id_of('n'), old_id}});
  write("keys", key_line('n'));
  CHECK(fails_with(sealed->keeper().rotate({}), ErrorCode::kConflict, "is no longer in"));
  write("keys", key_line('n') + old_file);
  rotate();
  CHECK(ring().master == id_of('n'));
  write("keys", key_line('n'));
  start();
  CHECK(reads("ns/a", "one"));
}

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
      return !count.ok() && count.error().message.find(why) != std::string::npos;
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

TEST_CASE("Secrets move from the key file to a KMS, to its next key, and back") {
  KmsPlugin plugin;
  Sealing s;
  s.start();
  s.put("a/b", "canary");
  for (const int version : {1, 2}) {
    plugin.version = version;
    plugin.restart(s);
    CHECK(s.reads("a/b", "canary"));
    s.rotate();
    CHECK(s.ring().master == "kms:" + std::to_string(version));
  }
  s.start();
  CHECK(fails_with(s.sealed->get(kSecrets + "a/b"), ErrorCode::kCorruption, "--kms-endpoint"));
  CHECK_FALSE(s.sealed->keeper().reset(false, {}).ok());
  s.start({.kms_key_is_lost = true});
  CHECK(s.sealed->keeper().reset(/*dry_run=*/true, {}).value() == 1);
  plugin.restart(s, /*decrypt_only=*/true);
  s.rotate();
  s.start();
  CHECK(s.reads("a/b", "canary"));
}

TEST_CASE("a failing KMS loses no Secret") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "canary");
  CHECK_FALSE(std::filesystem::exists(s.dir + "/keys"));
  for (std::atomic<bool>* fault : {&plugin.is_down, &plugin.has_wrong_key}) {
    *fault = true;
    CHECK_FALSE(s.sealed->keeper().rotate({}).ok());
    s.put("a/c", "a running server has the keys");
    plugin.restart(s);
    CHECK(fails_with(s.sealed->get(kSecrets + "a/b"), ErrorCode::kUnavailable, "KMS"));
    CHECK_FALSE(s.sealed->keeper().reset(false, {}).ok());
    CHECK_FALSE(s.sealed->keeper().kms_problem().empty());
    *fault = false;
    CHECK(soon([&] { return s.reads("a/b", "canary"); }));
  }
}

TEST_CASE("a running server notices that its key in the KMS is gone, and can save the Secrets") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "canary");
  plugin.version = plugin.oldest = 2;
  CHECK_THAT(s.sealed->keeper().status()->problem, Catch::Contains("could not read Secrets after a restart"));
  CHECK(s.sealed->keeper().reset(false, {}).value() == 0);
  plugin.restart(s);
  CHECK(s.reads("a/b", "canary"));
  // An api-server that has restarted too early must let the other api-servers rescue the Secrets, and must
  // not delete any Secret.
  plugin.version = plugin.oldest = 3;
  plugin.restart(s);
  CHECK(s.sealed->keeper().status()->masters.at(0) == "kms:3");
  CHECK_FALSE(s.sealed->keeper().reset(false, {}).ok());
}

TEST_CASE("a running server notices that its key in the KMS was replaced under the same id") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s, false, {.server = "10.0.0.1:6443"});
  s.put("a/b", "canary");
  ++plugin.material;
  CHECK_THAT(s.sealed->keeper().status()->problem, Catch::Contains("could not read Secrets after a restart"));
  CHECK_FALSE(s.sealed->keeper().rotate({}).ok());
  s.add_server("10.0.0.2:6443", {{"kms:1"}});
  CHECK(fails_with(s.sealed->keeper().reset(false, {}), ErrorCode::kConflict, "check the plugins"));
  s.add_server("10.0.0.2:6443", {{"kms:1"}}, /*check_fails=*/true);
  CHECK(s.sealed->keeper().reset(false, {}).value() == 0);
  CHECK(s.sealed->keeper().status()->problem.empty());
  plugin.restart(s);
  CHECK(s.reads("a/b", "canary"));
}

TEST_CASE("a restarted server repairs a damaged ring of a KMS from its copy") {
  KmsPlugin plugin;
  Sealing s;
  plugin.restart(s);
  s.put("a/b", "canary");
  s.sealed.reset();
  KeyRing damaged = s.ring();
  damaged.keys.back().wrapped.back() ^= 1;
  s.put_raw(std::string(kKeyRingKey), encode_key_ring(damaged));
  plugin.restart(s);
  CHECK(soon([&] { return s.reads("a/b", "canary"); }));
}
