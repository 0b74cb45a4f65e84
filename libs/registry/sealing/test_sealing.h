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

store::Txn put_secret(const std::string& name, const std::string& text);

std::string secret_at(store::Revision revision, const std::string& text);

bool soon(const std::function<bool()>& holds);

template <typename T>
bool fails_with(const Result<T>& result, ErrorCode code, const std::string& text) {
  if (!result.ok()) UNSCOPED_INFO(result.error().message);
  return !result.ok() && result.error().code == code && result.error().message.contains(text);
}

std::string key_line(char filler);
std::string id_of(char filler);

// Lets several SealedStores share one store, and can delay a transaction.
class Borrowed : public store::Store {
 public:
  using BeforeRange = std::function<void(const std::string& prefix)>;
  explicit Borrowed(Store& real, BeforeRange before_range = {});
  Result<store::EntryPtr> get(std::string_view key, store::Revision at) const override;
  Result<store::RangeResult> range(const store::RangeRequest& request) const override;
  std::int64_t count(std::string_view prefix) const override;
  void txn(store::Txn txn, TxnDone done) override;
  Result<std::unique_ptr<store::Watcher>> watch(std::string_view prefix, store::Revision after) override;
  Result<void> compact(store::Revision revision) override;
  store::Revision revision() const override;
  store::Stats stats() const override;

  std::function<void()> before_late;
  // Runs once, before this thread reads the copy of the ring.
  static inline thread_local std::function<void()> before_copy;

 private:
  Store& real_;
  const BeforeRange before_range_;
};

struct Sealing {
  Sealing();
  ~Sealing();
  void write(const std::string& file, const std::string& text) const;
  void start(SealingOptions options = {}, bool with_seed = true);
  // Tries again when only the key ring has changed, as the write path does.
  store::Revision put(const std::string& name, const std::string& text) const;
  std::string stored(const std::string& name) const;
  void put_raw(const std::string& key, const std::string& value) const;
  bool reads(const std::string& name, const std::string& text) const;
  KeyRing ring() const;
  void rotate() const;
  // Another api-server, which has these master keys.
  void add_server(const std::string& address, const std::optional<std::vector<std::string>>& masters,
                  bool check_fails = false, const std::string& in_use = "") const;

  std::string dir = std::filesystem::temp_directory_path() / "coxswain-sealing-XXXXXX";
  std::unique_ptr<store::Store> raw = store::open_memory_store().value();
  Borrowed::BeforeRange before_range;  // for the next start()
  Borrowed* borrowed = nullptr;
  std::unique_ptr<SealedStore> sealed;
};

// A KMS plugin whose "ciphertext" is the reversed key.
struct KmsPlugin {
  grpc::TestServer::Answer answer(const std::string& path, const std::string& message) const;
  void restart(Sealing& s, bool decrypt_only = false, const SealingOptions& sealing = {}) const;

  std::atomic<bool> is_down{false}, has_wrong_key{false};
  std::atomic<int> version{1}, oldest{1}, material{1};
  grpc::TestServer server{
      [this](const std::string& path, const std::string& message) { return answer(path, message); }};
};

}  // namespace coxswain::registry::sealing
