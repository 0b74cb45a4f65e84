// Tests the cipher, key files, and how values become sealed.
#include <chrono>
#include <future>
#include <set>
#include <stdexcept>
#include <string>

#include <catch2/catch.hpp>

#include "libs/registry/authentication/signing_keys.h"
#include "libs/registry/sealing/erasure_requests.h"
#include "libs/registry/sealing/test_sealing.h"
#include "libs/store/sieve.h"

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
  std::set<std::string> others;
  for (int i = 0; i < 100; ++i) others.insert(seal_value(7, key, "/a", "text", 2).value());
  CHECK(others.size() == 100);  // no nonce is repeated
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
    CHECK(!keys.error().message.contains("YWFh"));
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
  for (const auto& event : below) CHECK(!event->entry->value.contains("canary"));

  put_raw("/claims/a", "sealed: no");
  REQUIRE(sealed->txn_wait({{}, {{Op::Type::kPut, "/registry/core/secretsx/a", "{}"}}}).ok());
  for (const char* key : {"/claims/a", "/registry/core/secretsx/a"})
    CHECK(sealed->get(key).value() == raw->get(key).value());
}

TEST_CASE("the names of resources become prefixes, unless they are wrong or needed without a key") {
  CHECK(
      prefixes_of_resources("configmaps,events.events.k8s.io,as.b.c").value() ==
      std::vector<std::string>{"/registry/core/configmaps/", "/registry/core/events/", "/registry/b.c/as/"});
  for (const char* name : {"configmap", "deployments", "ingress.networking.k8s.io", "*.b.c", "a/b.c.d",
                           "pods", "limitranges", "resourcequotas", "networkpolicies.networking.k8s.io",
                           "namespaces", "namespaces.", "namespaces.core", "roles.rbac.authorization.k8s.io"})
    CHECK(fails_with(prefixes_of_resources(name), ErrorCode::kInvalidArgument, name));
}

TEST_CASE_METHOD(Sealing,
                 "another kind is sealed when all api-servers can read it, and then by all of them") {
  const std::string maps = "/registry/core/configmaps/", other = "10.0.0.2:6443";
  const auto number_of = [&](const char* name) {
    return key_number_of(raw->get(maps + name).value()->value);
  };
  write("keys", key_line('a'));
  add_server(other, {{id_of('a')}});
  std::string earlier(raw->get(std::string(kReportPrefix) + other).value()->value);
  earlier.replace(earlier.find("knowsPrefixes"), 1, "x");
  put_raw(std::string(kReportPrefix) + other, earlier);
  start({.prefixes = {maps}, .server = "10.0.0.1:6443"});
  REQUIRE(sealed->txn_wait({{}, {{Op::Type::kPut, maps + "a", "one"}}}).value().succeeded);
  CHECK(sealed->keeper().status().value().problem.contains("earlier release"));
  CHECK_FALSE(number_of("a"));

  SealedStore without_flag(std::make_unique<Borrowed>(*raw), open_key_file(dir + "/keys", ""),
                           {.server = "10.0.0.3:6443"});
  const auto watcher = without_flag.watch(maps, 0).value();
  add_server(other, {{id_of('a')}});
  REQUIRE(soon([&] { return number_of("a") == 1; }));
  REQUIRE(without_flag.txn_wait({{}, {{Op::Type::kPut, maps + "b", "two"}}}).value().succeeded);
  CHECK(number_of("b") == 1);
  CHECK(watcher->poll(1).value().events.at(0)->entry->value == "one");

  // A rescued store may have lost the list of prefixes.
  start({.server = "10.0.0.1:6443"});
  REQUIRE(raw->txn_wait({{}, {{Op::Type::kDelete, std::string(kSealedPrefixesKey), {}}}}).ok());
  rotate();
  CHECK(number_of("b") == 2);
  CHECK(sealed->get(maps + "b").value()->value == "two");
  CHECK(sealed->keeper().status().value().resources == std::vector<std::string>{"secrets", "configmaps"});
}

TEST_CASE_METHOD(Sealing,
                 "a late api-server that seals only Secrets stops rotations, but not the rewriting") {
  const std::string maps = "/registry/core/configmaps/", late = "10.0.0.1:6443";
  write("keys", key_line('a'));
  start({.prefixes = {maps}});
  put("ns/a", "one");
  sealed.reset();
  add_server(late, {{id_of('a')}});
  std::string report(raw->get(std::string(kReportPrefix) + late).value()->value);
  put_raw(std::string(kReportPrefix) + late, report.replace(report.find("knowsPrefixes"), 1, "x"));
  put_raw(maps + "a", "plain");
  start({.server = "10.0.0.2:6443"});
  CHECK(fails_with(sealed->keeper().rotate({}), ErrorCode::kConflict, late));
  CHECK(fails_with(sealed->keeper().reset(false, {}), ErrorCode::kConflict, late));
  CHECK(sealed->keeper().status().value().problem.contains(late));
  CHECK(soon([&] { return is_sealed(raw->get(maps + "a").value()->value); }));
}

TEST_CASE_METHOD(Sealing, "the key that signs tokens is not sealed without its public key") {
  const std::string row(registry::kSigningKeyRow);
  put_raw(row, pki::TokenKey::make_pem(pki::TokenKey::Type::kElliptic).value());
  const auto key = registry::SigningKeys(*raw).current().value();
  start({.prefixes = {row}});
  REQUIRE(soon([&] { return is_sealed(raw->get(row).value()->value); }));
  CHECK(registry::SigningKeys(*raw).has_signed(key->id, "text", key->key.sign("text").value()));
}

TEST_CASE_METHOD(Sealing, "plain versions are erased although the api-server that rewrote them has crashed") {
  put_raw(kSecrets + "ns/a", "plain");
  before_range = [this](const std::string&) {
    if (is_sealed(stored("ns/a"))) throw std::runtime_error("a crash");
  };
  start({.admin = store::admin_of(*raw)});
  REQUIRE(soon([this] { return is_sealed(stored("ns/a")); }));
  sealed.reset();
  REQUIRE(last_erasure_request(*raw) == 0);
  before_range = {};
  start({.admin = store::admin_of(*raw)});
  CHECK(soon([this] { return last_erasure_request(*raw) != 0; }));
}

TEST_CASE_METHOD(Sealing, "a plain value that was too large to be sealed is erased after it was replaced") {
  put_raw(kSecrets + "ns/a", std::string(store::StoreLimits().max_value_bytes, 'x'));
  start({.admin = store::admin_of(*raw)});
  REQUIRE(soon([this] { return last_erasure_request(*raw) != 0; }));
  const store::Revision replaced = put("ns/a", "small");
  start({.admin = store::admin_of(*raw)});  // instead of waiting a minute for the next pass
  CHECK(soon([&] { return last_erasure_request(*raw) > replaced; }));
  CHECK(plain_mark(*raw) == 0);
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
  CHECK(sealed->keeper().status().value().problem.contains("does not have the master key"));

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

TEST_CASE_METHOD(Sealing, "a sieve skips sealed values, keeps no decrypted copy, and hides no damage") {
  start();
  for (int i = 100; i < 400; ++i) put("ns/" + std::to_string(i), i == 250 ? "rare" : "common");
  static constexpr store::SieveTerm kRare = 64;
  const auto describe = [](const store::Entry& entry, store::SieveTerms& terms) {
    if (entry.value.contains("rare")) terms.push_back(kRare);
    return true;
  };
  const store::Sieve sieve{.describe = describe, .wanted = {store::TermSet({kRare})}};
  const auto read = [&] { return sealed->range({.prefix = kSecrets, .sieve = &sieve}); };
  put_raw(kSecrets + "ns/251", stored("ns/251"));  // as after a restart, it has no decrypted copy
  const std::vector<store::EntryPtr> found = read().value().entries;
  CHECK(found.size() < 150);  // the leaves at both ends have other keys, and are not sifted
  CHECK(std::ranges::count(found, kSecrets + "ns/250", &store::Entry::key) == 1);
  CHECK(raw->get(kSecrets + "ns/251").value()->attachment() == nullptr);
  for (int i = 260; i < 280; ++i) put_raw(kSecrets + "ns/" + std::to_string(i), stored("ns/100"));
  for (int i = 0; i < 2; ++i) CHECK(fails_with(read(), ErrorCode::kCorruption, "cannot be decrypted"));
}
