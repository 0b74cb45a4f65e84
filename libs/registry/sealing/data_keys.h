// The data keys of the key ring, unwrapped and ready for use.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>

#include "libs/registry/sealing/key_ring.h"
#include "libs/registry/sealing/key_wrapper.h"

namespace coxswain::registry::sealing {

// The keys of one version of the ring. Immutable.
struct DataKeys {
  store::EntryPtr row;  // null: the store has no ring yet
  KeyRing ring;         // empty when there is no row, or it is damaged
  std::map<KeyNumber, pki::CipherKey> keys;
  std::optional<Error> problem;  // why `keys` could not be read from the row

  KeyNumber newest() const { return ring.keys.empty() ? 0 : ring.keys.back().number; }
  // Returns a transaction condition that holds while the stored ring is unchanged.
  store::Compare unchanged() const {
    return {std::string(kKeyRingKey), row == nullptr ? 0 : row->mod_revision};
  }

  // Encrypts the value of `op`. `row` must not be null.
  Result<void> seal(store::Op& op) const;
  // Decrypts a sealed entry. Fails with kCompacted if the ring no longer has its key, and with kCorruption
  // for other errors.
  Result<PlainValue> open(const store::Entry& entry) const;
};
using DataKeysPtr = std::shared_ptr<const DataKeys>;

// Thread-safe. The store and the wrapper must outlive this object.
class CurrentKeys {
 public:
  CurrentKeys(const store::Store& store, const KeyWrapper& wrapper) : store_(store), wrapper_(wrapper) {}

  // Returns the keys of the currently stored ring. Fails only if the store fails.
  Result<DataKeysPtr> get() const;
  // Makes the next get() retry a key ring that could not be unwrapped. Call it when there may be new master
  // keys.
  void forget_problem();

 private:
  const store::Store& store_;
  const KeyWrapper& wrapper_;
  mutable std::mutex mutex_;
  mutable DataKeysPtr last_;  // guarded by mutex_
};

}  // namespace coxswain::registry::sealing
