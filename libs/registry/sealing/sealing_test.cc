#include <filesystem>
#include <future>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/grpc/protobuf.h"
#include "libs/grpc/test_server.h"
#include "libs/registry/sealing/key_file.h"
#include "libs/registry/sealing/kms.h"
#include "libs/registry/sealing/sealed_store.h"
#include "libs/registry/system/server_endpoints_plan.h"
#include "libs/store/open.h"

using namespace coxswain;
using namespace coxswain::registry::sealing;
using store::Op;

namespace {

const std::string kSecrets = "/registry/core/secrets/";
const std::string kHead = R"({"metadata":{"resourceVersion":")";

store::Txn put_secret(const std::string& name, const std::string& text) {
  return {{}, {{Op::Type::kPut, kSecrets + name, kHead + R"("},"data":")" + text + "\"}", kHead.size()}}};
}

std::string secret_at(store::Revision revision, const std::string& text) {
  return kHead + std::to_string(revision) + R"("},"data":")" + text + "\"}";
}

bool soon(const std::function<bool()>& holds) {
  for (int i = 0; i < 6000 && !holds(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return holds();
}

template <typename T>
bool fails_with(const Result<T>& result, ErrorCode code, const std::string& text) {
  if (!result.ok()) UNSCOPED_INFO(result.error().message);
  return !result.ok() && result.error().code == code &&
         result.error().message.find(text) != std::string::npos;
}

std::string key_line(char filler) { return base64_encode(std::string(32, filler)) + "\n"; }
std::string id_of(char filler) { return parse_key_file(key_line(filler)).value().front().id; }

// Lets several SealedStores share one store, and can delay a transaction.
class Borrowed : public store::Store {
 public:
  explicit Borrowed(Store& real) : real_(real) {}
  Result<store::EntryPtr> get(std::string_view key, store::Revision at) const override {
    return real_.get(key, at);
  }
  Result<store::RangeResult> range(const store::RangeRequest& request) const override {
    return real_.range(request);
  }
  std::int64_t count(std::string_view prefix) const override { return real_.count(prefix); }
  void txn(store::Txn txn, TxnDone done) override {
    if (txn.ops.front().key.ends_with("/late")) before_late();
    real_.txn(std::move(txn), std::move(done));
  }
  Result<std::unique_ptr<store::Watcher>> watch(std::string_view prefix, store::Revision after) override {
    return real_.watch(prefix, after);
  }
  Result<void> compact(store::Revision revision) override { return real_.compact(revision); }
  store::Revision revision() const override { return real_.revision(); }
  store::Stats stats() const override { return real_.stats(); }

  std::function<void()> before_late;

 private:
  Store& real_;
};

struct Sealing {
  Sealing() {
    REQUIRE(mkdtemp(dir.data()) != nullptr);
    write("ca.key", "seed\n");
  }
  ~Sealing() {
    sealed.reset();
    std::filesystem::remove_all(dir);
  }
  void write(const std::string& file, const std::string& text) const {
    REQUIRE(write_file_atomic(dir + "/" + file, text, 0600).ok());
  }
  void start(SealingOptions options = {}, bool with_seed = true) {
    sealed.reset();
    auto below = std::make_unique<Borrowed>(*raw);
    borrowed = below.get();
    sealed = std::make_unique<SealedStore>(
        std::move(below), open_key_file(dir + "/keys", with_seed ? dir + "/ca.key" : ""), options);
  }
  // Tries again when only the key ring has changed, as the write path does.
  store::Revision put(const std::string& name, const std::string& text) const {
    for (;;)
      if (const store::TxnResult done = sealed->txn_wait(put_secret(name, text)).value(); done.succeeded)
        return done.revision;
  }
  std::string stored(const std::string& name) const {
    return std::string(raw->get(kSecrets + name).value()->value);
  }
  void put_raw(const std::string& key, const std::string& value) const {
    REQUIRE(raw->txn_wait({{}, {{Op::Type::kPut, key, value}}}).ok());
  }
  bool reads(const std::string& name, const std::string& text) const {
    const Result<store::EntryPtr> entry = sealed->get(kSecrets + name);
    return entry.ok() && (*entry)->value == secret_at((*entry)->mod_revision, text);
  }
  KeyRing ring() const { return parse_key_ring(raw->get(kKeyRingKey).value()->value).value(); }
  void rotate() const {
    REQUIRE(sealed->keeper().rotate({}).ok());
    REQUIRE(soon([this] { return ring().keys.rbegin()[1].unused_since != 0; }));
  }
  // Another api-server, which has these master keys.
  void add_server(const std::string& address, const std::optional<std::vector<std::string>>& masters,
                  bool check_fails = false) const {
    const std::string lease = std::string(registry::kServerLeasePrefix) + address;
    put_raw(lease, "{}");
    if (masters)
      put_raw(std::string(kReportPrefix) + address,
              encode_report(raw->get(lease).value()->create_revision, *masters, "", check_fails));
  }

  std::string dir = std::filesystem::temp_directory_path() / "coxswain-sealing-XXXXXX";
  std::unique_ptr<store::Store> raw = store::open_memory_store().value();
  Borrowed* borrowed = nullptr;
  std::unique_ptr<SealedStore> sealed;
};

}  // namespace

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

// Also drops the cached plain text of the Secret a/b, as a real stop does.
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
  const std::string row = GENERATE(kRing, kCopy), good = encode_key_ring(ring());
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
  put_raw(GENERATE(kRing, kCopy), outdated);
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

namespace {

// A KMS plugin whose "ciphertext" is the reversed key.
struct KmsPlugin {
  grpc::TestServer::Answer answer(const std::string& path, const std::string& message) const {
    if (is_down) return {14, "sealed vault"};
    std::map<std::uint64_t, std::string> in;
    for (grpc::FieldReader reader(message); reader.next();) in[reader.field()] = reader.bytes();
    const std::string reversed(in[1].rbegin(), in[1].rend()), id = std::to_string(version);
    const std::string annotation = "annotation " + std::to_string(material) + " ";
    std::vector<std::string> fields = {"v2", "ok", id};
    if (path == "/v2.KeyManagementService/Encrypt") fields = {reversed, id, annotation + id};
    if (path == "/v2.KeyManagementService/Decrypt")
      fields = {in[4] == annotation + in[3] && !has_wrong_key && std::stoi(in[3]) >= oldest ? reversed
                                                                                            : in[1]};
    std::string out;
    for (std::uint32_t i = 0; i < fields.size(); ++i) grpc::put_field(&out, i + 1, fields[i]);
    return {0, out};
  }
  void restart(Sealing& s, bool decrypt_only = false, const SealingOptions& sealing = {}) const {
    s.sealed.reset();
    // An entry keeps its decrypted copy, which a real restart loses.
    if (s.raw->get(kSecrets + "a/b").ok()) s.put_raw(kSecrets + "a/b", s.stored("a/b"));
    const KmsOptions options{{.address = "127.0.0.1", .port = server.port(), .timeout_ms = 20'000},
                             decrypt_only};
    s.sealed = std::make_unique<SealedStore>(
        std::make_unique<Borrowed>(*s.raw),
        open_kms(options, open_key_file(s.dir + "/keys", s.dir + "/ca.key"), *s.raw), sealing);
  }

  std::atomic<bool> is_down{false}, has_wrong_key{false};
  std::atomic<int> version{1}, oldest{1}, material{1};
  grpc::TestServer server{
      [this](const std::string& path, const std::string& message) { return answer(path, message); }};
};

}  // namespace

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
  // A server that has restarted too early must let the others save the Secrets, and must delete none.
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
