// The interface to the master keys, which encrypt ("wrap") the data keys in the store. key_file.h and kms.h
// implement it. Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/pki/cipher.h"

namespace coxswain::registry::sealing {

inline constexpr std::string_view kKmsMasterPrefix = "kms:";
inline bool is_kms_master(std::string_view id) { return id.starts_with(kKmsMasterPrefix); }

class KeyWrapper {
 public:
  virtual ~KeyWrapper() = default;

  // Where the master keys are, for messages.
  virtual std::string place() const = 0;

  // Reloads the master keys, and returns their ids: at least one. The first is for new data keys.
  virtual Result<std::vector<std::string>> refresh() = 0;
  // Drops any cached result, so that the next refresh() asks the source of the master keys again.
  virtual void expire() {}
  // Fails if the last refresh() has listed the ring's master key, but could not decrypt the ring with it.
  // This happens when a key in a KMS is replaced under the same id.
  virtual Result<void> last_check() const { return {}; }
  // Makes this master key durable, because the cluster depends on it or is about to.
  virtual Result<void> keep(const std::string& id) = 0;

  virtual Result<std::string> wrap(const std::string& id, const pki::CipherKey& data_key) const = 0;
  // The first request after a rotation calls this, so it must not wait for a disk or a network. On
  // kUnavailable, retry after the next refresh().
  virtual Result<pki::CipherKey> unwrap(const std::string& id, std::string_view wrapped) const = 0;
};

}  // namespace coxswain::registry::sealing
