#include "libs/registry/sealing/kms.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>

#include "libs/common/base/clock.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/json.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "libs/grpc/protobuf.h"
#include "libs/registry/sealing/key_ring.h"

namespace coxswain::registry::sealing {
namespace {

constexpr std::size_t kMostKeyIdBytes = 1024, kMostKmsAnswerBytes = 40 * 1024;

std::string field_in(std::string_view message, std::uint64_t field) {
  std::string_view last;
  grpc::FieldReader reader(message);
  while (reader.next())
    if (reader.field() == field) last = reader.bytes();
  return reader.ok() ? std::string(last) : "";
}

// A KMS plugin with the wrong master key may return a wrong data key without an error. New Secrets must not
// be encrypted with such a key.
constexpr std::uint32_t kCheckField = 100;
Result<std::string> check_value_of(const pki::CipherKey& key) {
  COX_ASSIGN_OR_RETURN(const pki::CipherKey print,
                       pki::derive_cipher_key(pki::bytes_of(key), "coxswain data key check"));
  return std::string(pki::bytes_of(print));
}

// A wrapped key is the plugin's EncryptResponse (1: ciphertext, 2: key id, 3: annotations), followed by
// kCheckField.
class Kms : public KeyWrapper {
 public:
  Kms(KmsOptions options, std::unique_ptr<KeyWrapper> file, const store::Store& store)
      : options_(std::move(options)), file_(std::move(file)), store_(store) {}

  std::string place() const override { return file_->place(); }

  Result<std::vector<std::string>> refresh() override {
    Result<std::vector<std::string>> ids = file_->refresh();
    const std::string row = read_row(kKeyRingKey), copy = read_row(kKeyRingCopyKey);
    const KeyRing ring = parse_key_ring(row).value_or({});
    // After a failure, the current key is still reported. Otherwise this server would keep the other
    // api-servers from rescuing the Secrets with that key.
    const Result<void> decrypted = decrypt_all(row);
    // Also decrypts the keys in the copy, because the copy may have to replace a damaged key ring.
    if (copy != row) static_cast<void>(decrypt_all(copy));
    {
      const std::lock_guard lock(mutex_);
      failure_ = decrypted.ok() ? "" : decrypted.error().message;
    }
    if (!ids.ok()) return ids;
    COX_ASSIGN_OR_RETURN(const std::vector<std::string> own, cached_ids(ring));
    ids->insert(options_.decrypt_only ? ids->end() : ids->begin(), own.begin(), own.end());
    return ids;
  }

  void expire() override { ids_until_ms_ = 0; }

  Result<void> last_check() const override {
    const std::lock_guard lock(mutex_);
    return last_check_;
  }

  Result<void> keep(const std::string& id) override {
    return is_kms_master(id) ? Result<void>() : file_->keep(id);
  }

  Result<std::string> wrap(const std::string& id, const pki::CipherKey& data_key) const override {
    if (!is_kms_master(id)) return file_->wrap(id, data_key);
    std::string request;
    grpc::put_field(&request, 1, pki::bytes_of(data_key));
    grpc::put_field(&request, 2, make_uuid(system_random()));
    COX_ASSIGN_OR_RETURN(std::string wrapped, call("Encrypt", std::move(request)));
    if (field_in(wrapped, 2) != id.substr(kKmsMasterPrefix.size()))
      return failed("its key has just changed; try again");
    COX_ASSIGN_OR_RETURN(const std::string check, check_value_of(data_key));
    grpc::put_field(&wrapped, kCheckField, check);
    // Checks decryption, too. If the plugin could only encrypt, all Secrets would be unreadable after the
    // next restart.
    COX_RETURN_IF_ERROR(decrypt(wrapped));
    return wrapped;
  }

  Result<pki::CipherKey> unwrap(const std::string& id, std::string_view wrapped) const override {
    if (!is_kms_master(id)) return file_->unwrap(id, wrapped);
    const std::lock_guard lock(mutex_);
    if (const auto found = decrypted_.find(wrapped); found != decrypted_.end()) return found->second;
    return make_error(
        ErrorCode::kUnavailable,
        failure_.empty()
            ? "the KMS plugin has not decrypted their keys yet; try again"
            : failure_ + ". If its key is gone, restart no other api-server, and see docs/access.md");
  }

 private:
  std::string read_row(std::string_view key) const {
    const Result<store::EntryPtr> row = store_.get(key);
    return row.ok() ? std::string((*row)->value) : "";
  }

  // Asks the plugin for the keys that are not in memory yet. One damaged key must not hide the others. It
  // stops at the second failure, or at once if the plugin does not answer, because each call may be slow.
  Result<void> decrypt_all(std::string_view row) const {
    const KeyRing ring = scan_key_ring(row);
    Result<void> all;
    for (const WrappedKey& key : ring.keys) {
      if (!needs_kms(ring, key) || unwrap(std::string(kKmsMasterPrefix), key.wrapped).ok()) continue;
      bool no_answer = false;
      const Result<void> one = decrypt(key.wrapped, &no_answer);
      if (one.ok()) continue;
      if (!all.ok()) break;
      all = one;
      if (no_answer) break;
    }
    return all;
  }

  Error failed(std::string_view why) const {
    return make_error(ErrorCode::kUnavailable, "the KMS plugin at " + options_.plugin.unix_socket +
                                                   " failed: " + utf8_repaired(why.substr(0, 512)));
  }

  Result<std::string> call(const std::string& method, std::string message, bool* no_answer = nullptr) const {
    grpc::CallRequest request = options_.plugin;
    request.path = "/v2.KeyManagementService/" + method;
    request.message = std::move(message);
    request.max_message_bytes = kMostKmsAnswerBytes;
    grpc::CallAnswer answer = grpc::call_once(request);
    if (no_answer != nullptr)
      *no_answer =
          answer.end.code == grpc::kGrpcDeadlineExceeded || answer.end.code == grpc::kGrpcUnavailable;
    if (answer.end.code != grpc::kGrpcOk) return failed(method + ": " + answer.end.message);
    return std::move(answer.message);
  }

  Result<std::string> current_id() const {
    COX_ASSIGN_OR_RETURN(const std::string status, call("Status", ""));
    const std::string version = field_in(status, 1), health = field_in(status, 2), id = field_in(status, 3);
    if (version != "v2" && version != "v2beta1") return failed("it must implement version v2 of the KMS API");
    if (health != "ok") return failed("it is not healthy: " + health);
    if (id.empty() || id.size() > kMostKeyIdBytes || !json::is_utf8(id))
      return failed("its key id is not valid");
    return std::string(kKmsMasterPrefix) + id;
  }

  // Lists an earlier master key only if the plugin can still decrypt with it. Having the data keys in memory
  // does not prove that they can be decrypted after a restart.
  Result<std::vector<std::string>> proven_ids(const KeyRing& ring) {
    std::vector<std::string> ids;
    if (!options_.decrypt_only) {
      COX_ASSIGN_OR_RETURN(ids.emplace_back(), current_id());
      if (ids[0] == ring.master) return ids;
      if (ids[0] != tried_id_) {
        COX_ASSIGN_OR_RETURN(const pki::CipherKey sample, pki::random_cipher_key());
        COX_RETURN_IF_ERROR(wrap(ids[0], sample));
        tried_id_ = ids[0];
      }
      if (!ring.keys.empty() && reminders_.due(ids[0]))
        log_warning(
            "Secrets do not use the current key of the KMS plugin yet: run `coxctl store keys rotate`");
    }
    if (is_kms_master(ring.master) && decrypt(ring.keys.back().wrapped).ok()) ids.push_back(ring.master);
    return ids;
  }

  // Checks that the plugin's current key still decrypts the ring. That key stays listed after a failure,
  // because a reset can rescue the Secrets with it.
  void check_current_key(const KeyRing& ring) {
    const bool is_current = !options_.decrypt_only && ids_.ok() && ids_->front() == ring.master;
    Result<void> checked = is_current ? decrypt(ring.keys.back().wrapped) : Result<void>();
    const std::lock_guard lock(mutex_);
    last_check_ = std::move(checked);
  }

  // Caches the key ids, because some key management services charge for each call.
  Result<std::vector<std::string>> cached_ids(const KeyRing& ring) {
    const std::lock_guard lock(asking_);
    if (system_clock().now_ms() >= ids_until_ms_ || ring.master != asked_for_) {
      ids_ = proven_ids(ring);
      asked_for_ = ring.master;
      check_current_key(ring);
      ids_until_ms_ = system_clock().now_ms() + (ids_.ok() ? 10'000 : 1'000);
    }
    return ids_;
  }

  Result<void> decrypt(const std::string& wrapped, bool* no_answer = nullptr) const {
    std::string request;
    grpc::put_field(&request, 1, field_in(wrapped, 1));
    grpc::put_field(&request, 2, make_uuid(system_random()));
    grpc::put_field(&request, 3, field_in(wrapped, 2));
    for (grpc::FieldReader reader(wrapped); reader.next();)
      if (reader.field() == 3) grpc::put_field(&request, 4, reader.bytes());
    COX_ASSIGN_OR_RETURN(const std::string answer, call("Decrypt", std::move(request), no_answer));
    pki::CipherKey key{};
    field_in(answer, 1).copy(key.data(), key.size());
    COX_ASSIGN_OR_RETURN(const std::string check, check_value_of(key));
    if (check != field_in(wrapped, kCheckField))
      return failed("its Decrypt call does not return the key that was passed to Encrypt");
    const std::lock_guard lock(mutex_);
    decrypted_.emplace(wrapped, key);
    return {};
  }

  const KmsOptions options_;
  const std::unique_ptr<KeyWrapper> file_;
  const store::Store& store_;
  LogThrottle reminders_{3'600'000};
  std::atomic<std::int64_t> ids_until_ms_{0};
  std::mutex asking_;
  Result<std::vector<std::string>> ids_ = std::vector<std::string>();     // guarded by asking_
  std::string asked_for_, tried_id_;                                      // guarded by asking_
  mutable std::mutex mutex_;                                              // never held during a call
  mutable std::map<std::string, pki::CipherKey, std::less<>> decrypted_;  // guarded by mutex_
  Result<void> last_check_;                                               // guarded by mutex_
  std::string failure_;  // why the ring is not decrypted; guarded by mutex_
};

}  // namespace

std::unique_ptr<KeyWrapper> open_kms(KmsOptions options, std::unique_ptr<KeyWrapper> file,
                                     const store::Store& store) {
  return std::make_unique<Kms>(std::move(options), std::move(file), store);
}

}  // namespace coxswain::registry::sealing
