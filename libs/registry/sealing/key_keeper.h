// Maintains the key ring: creates it when all api-servers can read it, rotates it, and re-encrypts the values
// that do not use its newest key. All its decisions depend only on the store, so any api-server can continue
// after a crash.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/log/throttle.h"
#include "libs/registry/sealing/data_keys.h"
#include "libs/registry/sealing/sealed_prefixes.h"
#include "libs/registry/system/prefix_follower.h"
#include "libs/store/admin.h"

namespace coxswain::registry::sealing {

// The level of the store (libs/store/release.h) from which all members can read sealed values.
inline constexpr store::Level kSealingLevel = 3;
// The level from which other values than Secrets may be sealed.
inline constexpr store::Level kPrefixesLevel = 4;

struct SealingOptions {
  // This api-server adds these key prefixes to the sealed ones (sealed_prefixes.h).
  std::vector<std::string> prefixes;
  std::string server;  // this server's IP:PORT, as in its lease; empty if the store is not shared
  const store::StoreAdmin* admin = nullptr;  // not owned; null: the store has no levels
  // The api-servers of a new cluster need a moment to learn that none of them runs an earlier release. The
  // first Secrets wait this long, instead of being stored in plain text.
  std::int64_t patience_ms = 10'000;
  bool kms_key_is_lost = false;  // allows reset() to delete the values whose master key is in a KMS
};

struct ValueCounts {
  // The number of values that each data key encrypts. The key 0 counts the values in unknown formats.
  std::map<KeyNumber, std::int64_t> sealed;
  std::int64_t plain = 0;
  // The data key of the key that signs tokens, which is not counted above. 0: it is not sealed.
  KeyNumber of_signing_key = 0;
};

struct KeyStatus {
  KeyRing ring;
  ValueCounts values;
  std::string place;                 // where this api-server keeps its master keys
  std::vector<std::string> masters;  // the master keys that are in `place`
  std::vector<LiveServer> others;
  std::vector<std::string> resources;  // the names of the sealed resources
  std::vector<std::string> erasing;    // the ids of the members whose files may still have old versions
  std::string problem;                 // includes the remedy; empty: no problem
};

class RingRepair;

class KeyKeeper {
 public:
  // Receives the decision on how Secrets are written while the store has no key ring. On success they are
  // stored in plain text, as an earlier release requires; on an error they are refused. It is called even
  // when there is a ring.
  using Decided = std::function<void(Result<void>)>;

  // `store` is the underlying store, with the encrypted values. All references must outlive this object. Its
  // thread starts at once.
  KeyKeeper(store::Store& store, KeyWrapper& wrapper, CurrentKeys& keys, SealingOptions options,
            Decided decided);

  void stop() { follower_.stop(); }
  // Returns why the data keys of a KMS are not available, or "". It never waits.
  std::string kms_problem() const;

  // The next functions serve the operator's requests. They wait for the store, and may be called from any
  // thread.
  Result<KeyStatus> status();
  // Adds a data key, and wraps all data keys with the first master key. Values are rewritten afterwards.
  // Returns kConflict, with the reason, if a rotation is not possible now.
  Result<void> rotate(const std::stop_token& stop);
  // Deletes the values that cannot be decrypted, and then rotates without the lost data keys. Returns the
  // number of these values. With `dry_run` it only counts them. The key that signs tokens is not counted,
  // because a new one replaces it without a loss.
  Result<std::int64_t> reset(bool dry_run, const std::stop_token& stop);

 private:
  // A position in the scan of the sealed values.
  struct Cursor {
    std::size_t prefix = 0;
    std::string after;
  };
  struct Rewriting {
    KeyNumber to = 0;              // the target data key; 0 if another api-server rewrites
    store::Revision prefixes = 0;  // the version of the sealed prefixes
    std::int64_t began_ms = 0;
    bool replaced_plain = false;
    bool left_plain = false;  // a plain value was too large to be sealed
    Cursor cursor;
    std::int64_t failed = 0;
    bool done = false;
    // Another pass is needed, because an earlier release on the same etcd may have written plain values.
    bool again = false;
  };

  Result<PrefixFollower::Next> look(const std::stop_token& stop);
  Result<std::int64_t> care(const std::stop_token& stop);  // returns the time until the next check
  Result<void> report(const std::vector<std::string>& masters, const DataKeys& keys,
                      const std::stop_token& stop);
  Result<std::int64_t> begin(const Result<std::vector<std::string>>& masters, const std::stop_token& stop);
  Result<void> add_prefixes(const DataKeys& keys, const std::stop_token& stop);
  Result<void> rewrite(const DataKeysPtr& keys, const std::stop_token& stop);  // runs for about a second
  Result<void> rewrite_some(const DataKeys& keys, const std::stop_token& stop);
  Result<void> end_rewriting(const DataKeys& keys, const std::stop_token& stop);

  Result<std::vector<std::string>> refresh();
  Result<std::vector<LiveServer>> others() const;
  Result<void> check_readers(const std::string& master) const;
  SealedPrefixes prefixes() const { return {store_.get(kSealedPrefixesKey).value_or(nullptr)}; }
  // Returns the transaction that adds this api-server's prefixes. Fails if another could not read their
  // values.
  Result<store::Txn> plan_prefixes(const std::string& master) const;
  void record_level(store::Txn& txn) const;
  std::string problem_of(const DataKeys& keys, const Result<std::vector<std::string>>& masters) const;
  Result<RingRepair> plan_repair(const DataKeys& keys, const store::EntryPtr& copy,
                                 const std::vector<std::string>& masters) const;
  // Repairs a lost, outdated or damaged key ring, or its copy. Returns true if the caller must read the ring
  // again. Fails if a repair could lose a key; the caller must not overwrite the rows then.
  Result<bool> repair_ring(const DataKeys& keys, const std::vector<std::string>& masters,
                           const std::stop_token& stop);
  // Fails if a repair would change the master key while another api-server still writes with `ring`.
  Result<void> check_ring_is_unused(const KeyRing& ring, const std::string& next_master) const;
  // Fails if the keys that a reset would give up may still be recovered.
  Result<void> check_keys_are_lost(const DataKeys& keys, const RingRepair& repair,
                                   const std::vector<std::string>& masters) const;
  // Adds a data key whose number is greater than `after`, in one transaction with `also`. Returns false if
  // another api-server has changed the ring meanwhile.
  Result<bool> add_key(const DataKeys& keys, KeyNumber after, const std::string& master,
                       const std::stop_token& stop, store::Txn also = {});
  // Returns a transaction that deletes the damaged rows that repairs of the ring have saved. The transaction
  // is empty while a Secret cannot be decrypted.
  Result<store::Txn> drop_damaged_rows(const DataKeys& keys);
  // Fails if an undecryptable Secret was written after the revision `examined`, because its key may exist.
  Result<std::int64_t> delete_unreadable(const DataKeys& keys, store::Revision examined, bool dry_run,
                                         const std::stop_token& stop);
  Result<ValueCounts> count_values() const;
  // Returns the next few entries that are sealed or should be, and advances the cursor. The result is empty
  // at the end.
  Result<std::vector<store::EntryPtr>> read_some(Cursor& cursor) const;

  store::Store& store_;
  KeyWrapper& wrapper_;
  CurrentKeys& keys_;
  const SealingOptions options_;
  const Decided decided_;
  // Only the thread uses these.
  LogThrottle throttle_{60'000};
  std::optional<std::int64_t> serving_since_ms_;
  Rewriting rewriting_;
  PrefixFollower follower_;  // last, because its thread uses the other members
};

}  // namespace coxswain::registry::sealing
