// A sealed store in memory and a KMS plugin, for the tests of this folder.
#pragma once

#include <filesystem>
#include <thread>
#include <utility>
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

namespace coxswain::registry::sealing {

using store::Op;

inline const std::string kSecrets = "/registry/core/secrets/";
inline const std::string kHead = R"({"metadata":{"resourceVersion":")";

inline store::Txn put_secret(const std::string& name, const std::string& text) {
  return {{}, {{Op::Type::kPut, kSecrets + name, kHead + R"("},"data":")" + text + "\"}", kHead.size()}}};
}

inline std::string secret_at(store::Revision revision, const std::string& text) {
  return kHead + std::to_string(revision) + R"("},"data":")" + text + "\"}";
}

inline bool soon(const std::function<bool()>& holds) {
  for (int i = 0; i < 6000 && !holds(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return holds();
}

template <typename T>
bool fails_with(const Result<T>& result, ErrorCode code, const std::string& text) {
  if (!result.ok()) UNSCOPED_INFO(result.error().message);
  return !result.ok() && result.error().code == code &&
         result.error().message.find(text) != std::string::npos;
}

inline std::string key_line(char filler) { return base64_encode(std::string(32, filler)) + "\n"; }
inline std::string id_of(char filler) { return parse_key_file(key_line(filler)).value().front().id; }

// Lets several SealedStores share one store, and can delay a transaction.
class Borrowed : public store::Store {
 public:
  using BeforeRange = std::function<void(const std::string& prefix)>;
  explicit Borrowed(Store& real, BeforeRange before_range = {})
      : real_(real), before_range_(std::move(before_range)) {}
  Result<store::EntryPtr> get(std::string_view key, store::Revision at) const override {
    if (key == kKeyRingCopyKey && before_copy) std::exchange(before_copy, nullptr)();
    return real_.get(key, at);
  }
  Result<store::RangeResult> range(const store::RangeRequest& request) const override {
    if (before_range_) before_range_(request.prefix);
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
  // Runs once, before this thread reads the copy of the ring.
  static inline thread_local std::function<void()> before_copy;

 private:
  Store& real_;
  const BeforeRange before_range_;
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
    auto below = std::make_unique<Borrowed>(*raw, before_range);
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
                  bool check_fails = false, const std::string& in_use = "") const {
    const std::string lease = std::string(registry::kServerLeasePrefix) + address;
    put_raw(lease, "{}");
    if (masters)
      put_raw(std::string(kReportPrefix) + address,
              encode_report(raw->get(lease).value()->create_revision, *masters, in_use, check_fails));
  }

  std::string dir = std::filesystem::temp_directory_path() / "coxswain-sealing-XXXXXX";
  std::unique_ptr<store::Store> raw = store::open_memory_store().value();
  Borrowed::BeforeRange before_range;  // for the next start()
  Borrowed* borrowed = nullptr;
  std::unique_ptr<SealedStore> sealed;
};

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
    // Rewrites the entry to drop its cached plain text, as a real restart would.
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

}  // namespace coxswain::registry::sealing
