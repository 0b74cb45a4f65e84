// The keys of ServiceAccount tokens in the store (decisions 0070 and 0074):
//
//   /coxswain/service-account-key  the private key as PEM; it is sealed
//   /coxswain/token-keys/ID        each public key that has signed tokens; it is never sealed
//
// So tokens stay valid while the private key cannot be decrypted, and after a reset has deleted it.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "libs/common/pki/token_key.h"
#include "libs/store/store.h"

namespace coxswain::registry {

inline constexpr std::string_view kSigningKeyRow = "/coxswain/service-account-key";
inline constexpr std::string_view kPublicKeyPrefix = "/coxswain/token-keys/";

// Returns the operation that stores the public key of a private key.
Result<store::Op> put_public_key_of(std::string_view pem);

// Thread-safe. No function waits for the store.
class SigningKeys {
 public:
  struct Public {
    std::string id;
    pki::TokenKey::Numbers numbers;
  };
  struct Private {
    pki::TokenKey key;
    std::string id;
    store::Revision revision = 0;  // of its row
  };

  explicit SigningKeys(store::Store& store) : store_(store) {}

  // Begins to create the private key if there is none, and returns whether that is the case.
  bool create();
  // Waits for the thread that creates the key, and starts no other.
  void stop();
  bool is_writing() const { return *is_writing_; }
  // Begins to store the public key if it is missing. Earlier releases stored only the private key.
  void publish(const Private& key);
  Result<std::shared_ptr<const Private>> current();
  bool has_signed(std::string_view id, std::string_view text, std::string_view signature);
  Result<std::vector<Public>> published() const;
  // All keys of a cluster have the type of its first key, because earlier releases cannot read RSA keys.
  Result<pki::TokenKey::Type> type() const;

 private:
  Result<store::Txn> rows_of_new_key();
  void write(store::Txn txn);  // clears is_writing_ when it has ended

  store::Store& store_;
  const std::shared_ptr<std::atomic<bool>> is_writing_ = std::make_shared<std::atomic<bool>>(false);
  std::mutex mutex_;
  std::shared_ptr<const Private> last_;  // guarded by mutex_
  // A new key is kept until a key is stored, so that retries of a refused write are cheap. Guarded by mutex_.
  std::string unstored_pem_;
  std::mutex creator_mutex_;
  bool is_stopped_ = false;  // guarded by creator_mutex_
  std::jthread creator_;     // guarded by creator_mutex_; last, because it uses the other members
};

}  // namespace coxswain::registry
