#include "libs/registry/sealing/key_file.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <mutex>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"

namespace coxswain::registry::sealing {
namespace {

constexpr std::size_t kMostKeyFileBytes = 64u << 10;
constexpr std::string_view kWrapContext = "coxswain data key";
constexpr std::string_view kKeyFileComment =
    "# The master keys for the Secrets of this cluster. Without this file, Secrets cannot be read, also not\n"
    "# from a snapshot. Back it up, apart from the snapshots. `coxctl store keys rotate` uses the first "
    "key.\n";

Result<MasterKey> master_key_of(const pki::CipherKey& key) {
  COX_ASSIGN_OR_RETURN(const pki::CipherKey print,
                       pki::derive_cipher_key(pki::bytes_of(key), "coxswain master key id"));
  return MasterKey{hex_encode(pki::bytes_of(print).substr(0, 8)), key};
}

class KeyFile : public KeyWrapper {
 public:
  KeyFile(std::string path, std::string seed_path)
      : path_(std::move(path)), seed_path_(std::move(seed_path)) {}

  std::string place() const override { return path_; }

  Result<std::vector<std::string>> refresh() override {
    COX_ASSIGN_OR_RETURN(const std::vector<MasterKey> keys, read());
    std::vector<std::string> ids;
    const std::lock_guard lock(mutex_);
    for (const MasterKey& key : keys) {
      known_.emplace(key.id, key.key);
      ids.push_back(key.id);
    }
    return ids;
  }

  Result<void> keep(const std::string& id) override {
    const std::lock_guard lock(writer_);
    if (is_derived()) {
      COX_ASSIGN_OR_RETURN(const MasterKey derived, derive());
      if (derived.id != id) return lacks(id);
      return write_file_atomic(
          path_, std::string(kKeyFileComment) + base64_encode(pki::bytes_of(derived.key)) + "\n", 0600);
    }
    if (synced_ == id) return {};
    COX_RETURN_IF_ERROR(sync_file(path_));  // a freshly copied file may not be durable yet
    synced_ = id;
    using std::filesystem::perms;
    std::error_code ignored;
    if ((std::filesystem::status(path_, ignored).permissions() & perms::others_all) != perms::none)
      log_warning("all users of this machine may read the master keys for Secrets: run chmod 600 " + path_);
    return {};
  }

  Result<std::string> wrap(const std::string& id, const pki::CipherKey& data_key) const override {
    COX_ASSIGN_OR_RETURN(const pki::CipherKey master, find(id));
    std::string wrapped;
    COX_RETURN_IF_ERROR(pki::encrypt(master, kWrapContext, pki::bytes_of(data_key), &wrapped));
    return wrapped;
  }

  Result<pki::CipherKey> unwrap(const std::string& id, std::string_view wrapped) const override {
    COX_ASSIGN_OR_RETURN(const pki::CipherKey master, find(id));
    const Result<std::string> bytes = pki::decrypt(master, kWrapContext, wrapped);
    pki::CipherKey key;
    if (!bytes.ok() || bytes->size() != key.size())
      return make_error(ErrorCode::kCorruption, "a data key in the store is damaged: restore a snapshot");
    bytes->copy(key.data(), key.size());
    return key;
  }

 private:
  // A dangling symlink, for example to an unmounted disk, does not count as a missing file.
  bool is_derived() const {
    std::error_code ignored;
    return !seed_path_.empty() &&
           std::filesystem::symlink_status(path_, ignored).type() == std::filesystem::file_type::not_found;
  }

  Result<MasterKey> derive() const {
    COX_ASSIGN_OR_RETURN(std::string seed, read_file_at_once(seed_path_, kMostKeyFileBytes));
    std::erase_if(
        seed, [](char c) { return c == '\n' || c == '\r' || c == ' '; });  // a copy may have other line ends
    if (seed.empty())
      return make_error(ErrorCode::kCorruption, seed_path_ + " is empty: restore it from a backup");
    COX_ASSIGN_OR_RETURN(const pki::CipherKey key, pki::derive_cipher_key(seed, "coxswain master key"));
    return master_key_of(key);
  }

  Result<std::vector<MasterKey>> read() const {
    if (is_derived()) {
      COX_ASSIGN_OR_RETURN(MasterKey derived, derive());
      return std::vector<MasterKey>{std::move(derived)};
    }
    const Result<std::string> text = read_file_at_once(path_, kMostKeyFileBytes);
    Result<std::vector<MasterKey>> keys = text.ok() ? parse_key_file(*text) : text.error();
    if (keys.ok()) return keys;
    return make_error(
        ErrorCode::kCorruption,
        (text.ok() ? path_ + ": " : "") + keys.error().message +
            ". Copy that file from another api-server or from a backup. For a new cluster, make it with "
            "`openssl rand -base64 32`");
  }

  Error lacks(const std::string& id) const {
    if (is_kms_master(id))
      return make_error(ErrorCode::kNotFound,
                        "their master key is in a KMS: start this api-server with --kms-endpoint");
    return make_error(ErrorCode::kNotFound,
                      "the master key " + id + " is not in " + path_ +
                          ". Copy that file from another api-server or from a backup; no "
                          "restart is needed. If it is lost permanently: coxctl store keys reset");
  }

  Result<pki::CipherKey> find(const std::string& id) const {
    const std::lock_guard lock(mutex_);
    const auto found = known_.find(id);
    if (found == known_.end()) return lacks(id);
    return found->second;
  }

  const std::string path_, seed_path_;
  mutable std::mutex mutex_;                     // never held during disk I/O
  std::map<std::string, pki::CipherKey> known_;  // by id; guarded by mutex_
  std::mutex writer_;
  std::string synced_;  // the id for which the file was synced last; guarded by writer_
};

}  // namespace

Result<std::vector<MasterKey>> parse_key_file(std::string_view text) {
  std::vector<MasterKey> keys;
  int number = 0;
  for (const std::string& whole : split(text, '\n')) {
    ++number;
    const std::string_view line = trim(whole);
    if (line.empty() || line.starts_with('#')) continue;
    const std::optional<std::string> bytes = base64_decode(line);
    pki::CipherKey key;
    if (!bytes || bytes->size() != key.size())
      return make_error(ErrorCode::kInvalidArgument,
                        "line " + std::to_string(number) + " is not a key of 32 bytes in base64");
    bytes->copy(key.data(), key.size());
    COX_ASSIGN_OR_RETURN(MasterKey master, master_key_of(key));
    keys.push_back(std::move(master));
  }
  if (keys.empty()) return make_error(ErrorCode::kInvalidArgument, "the file has no key");
  return keys;
}

std::unique_ptr<KeyWrapper> open_key_file(std::string path, std::string seed_path) {
  return std::make_unique<KeyFile>(std::move(path), std::move(seed_path));
}

}  // namespace coxswain::registry::sealing
