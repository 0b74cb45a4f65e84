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
  std::optional<Error> problem;  // why a row has no `keys`

  KeyNumber newest() const { return ring.keys.empty() ? 0 : ring.keys.back().number; }
  // Returns a transaction condition that holds while the stored ring is unchanged.
  store::Compare unchanged() const {
    return {std::string(kKeyRingKey), row == nullptr ? 0 : row->mod_revision};
  }

  // Replaces the value by a sealed one. Needs a row.
  Result<void> seal(store::Op& op) const;
  // Decrypts a sealed entry. kCompacted: the ring does not have its key any more. Otherwise kCorruption.
  Result<PlainValue> open(const store::Entry& entry) const;
};
using DataKeysPtr = std::shared_ptr<const DataKeys>;

// Thread-safe. The store and the wrapper must outlive this object.
class CurrentKeys {
 public:
  CurrentKeys(const store::Store& store, const KeyWrapper& wrapper) : store_(store), wrapper_(wrapper) {}

  // The keys of the ring that the store has now. Errors are those of the store.
  Result<DataKeysPtr> get() const;
  // The wrapper may have new master keys: a ring that could not be unwrapped is tried again.
  void forget_problem();

 private:
  const store::Store& store_;
  const KeyWrapper& wrapper_;
  mutable std::mutex mutex_;
  mutable DataKeysPtr last_;  // guarded by mutex_
};

}  // namespace coxswain::registry::sealing
