// A store that encrypts the values of some keys before they reach the store below it, and decrypts them on
// every read (decision 0034). sealed_prefixes.h says which keys these are.
//
// A transaction that writes such a value gets an extra last condition: the key ring is unchanged since the
// value was sealed. If `failed_compare` names that condition, the caller retries, as after any conflict.
//
// Reads of a value that cannot be decrypted fail with kCorruption, or with kCompacted for an old version.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "libs/registry/sealing/key_keeper.h"
#include "libs/store/change_flags.h"
#include "libs/store/health.h"
#include "libs/store/pipeline.h"

namespace coxswain::registry {
class History;  // history/history.h
}

namespace coxswain::registry::sealing {

class SealedStore final : public store::Store,
                          public store::HealthReport,
                          public store::Pipeline,
                          public store::ChangeFlags {
 public:
  SealedStore(std::unique_ptr<store::Store> below, std::unique_ptr<KeyWrapper> wrapper,
              SealingOptions options);
  ~SealedStore() override;

  KeyKeeper& keeper() { return keeper_; }

  // The history follows the store below, so that it gets sealed values, and seals them again after a
  // rotation.
  store::Store& below() { return below_; }
  Result<DataKeysPtr> data_keys() const { return keys_.get(); }
  Result<SealedPrefixes> sealed_prefixes() const;
  void set_history(History* history) { history_ = history; }  // call it before requests arrive
  History* history() const { return history_; }

  Result<store::EntryPtr> get(std::string_view key, store::Revision revision = 0) const override;
  Result<store::RangeResult> range(const store::RangeRequest& request) const override;
  void txn(store::Txn txn, TxnDone done) override;
  Result<std::unique_ptr<store::Watcher>> watch(std::string_view prefix, store::Revision after) override;

  std::int64_t count(std::string_view prefix) const override { return below_.count(prefix); }
  Result<void> compact(store::Revision revision) override { return below_.compact(revision); }
  void barrier(BarrierDone done) override { below_.barrier(std::move(done)); }
  store::Revision revision() const override { return below_.revision(); }
  store::Stats stats() const override { return below_.stats(); }
  store::StoreHealth health() const override { return store::health_of(below_); }
  std::uint64_t data_bytes_of(const std::vector<std::string>& prefixes) const override {
    return store::data_bytes_of(below_, prefixes);
  }
  store::ChangeFlag change_flag(std::string_view key) override { return store::change_flag_of(below_, key); }
  bool can_pipeline(std::string_view key) const override;
  void txn_after(store::Dependencies dependencies, store::Txn change, TxnDone done) override;

 private:
  bool may_seal(const store::Txn& txn) const;
  void seal_and_send(store::Txn txn, TxnDone done, const DataKeysPtr& keys);
  void decide(Result<void> without_ring);

  std::unique_ptr<store::Store> owned_;
  store::Store& below_;
  const std::unique_ptr<KeyWrapper> wrapper_;
  const std::vector<std::string> requested_;  // SealingOptions::prefixes
  CurrentKeys keys_;
  History* history_ = nullptr;
  std::mutex mutex_;
  // The decision for writes while there is no ring (KeyKeeper::Decided). Writes wait while it is unset.
  // Guarded by mutex_.
  std::optional<Result<void>> without_ring_;
  std::vector<std::pair<store::Txn, TxnDone>> waiting_;  // guarded by mutex_
  KeyKeeper keeper_;                                     // last, because its thread uses the other members
};

}  // namespace coxswain::registry::sealing
