// The keys of ServiceAccount tokens in the store (decision 0070):
//
//   /coxswain/service-account-key  the private key as PEM; it is sealed
//   /coxswain/token-keys/ID        each public key that has signed tokens; it is never sealed
//
// So tokens stay valid while the private key cannot be decrypted, and after a reset has deleted it.
#pragma once

#include <atomic>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/pki/token_key.h"
#include "libs/store/store.h"

namespace coxswain::registry {

inline constexpr std::string_view kSigningKeyRow = "/coxswain/service-account-key";

// Returns the operation that stores the public key of a private key.
Result<store::Op> put_public_key_of(std::string_view pem);

// Thread-safe. No function waits for the store.
class SigningKeys {
 public:
  // The coordinates are in base64url, as in a JSON Web Key. `x` is also the id of the key.
  struct Public {
    std::string x, y;
  };
  struct Private {
    pki::TokenKey key;
    Public point;
    store::Revision revision = 0;  // of its row
  };

  explicit SigningKeys(store::Store& store) : store_(store) {}

  // Begins to write the rows that are missing. The result is ready when that attempt has ended, or at once if
  // an earlier attempt is still running.
  std::future<void> complete();
  Result<std::shared_ptr<const Private>> current();
  bool has_signed(std::string_view id, std::string_view text, std::string_view signature);
  Result<std::vector<Public>> published() const;

 private:
  Result<store::Txn> missing_rows();

  store::Store& store_;
  const std::shared_ptr<std::atomic<bool>> is_writing_ = std::make_shared<std::atomic<bool>>(false);
  std::mutex mutex_;
  std::shared_ptr<const Private> last_;  // guarded by mutex_
};

}  // namespace coxswain::registry
