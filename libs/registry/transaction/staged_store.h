// A view of the store with the writes of a transaction that is not committed yet. The write path uses it in
// place of the store, so each request of the transaction sees the results of the earlier ones. Thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "libs/registry/write/parsed_objects.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class Premises;  // premises.h

class StagedStore final : public store::Store {
 public:
  // Staged entries have revisions from here on, which the store never reaches.
  static constexpr store::Revision kFirstRevision = 9'000'000'000'000'000'000;

  explicit StagedStore(store::Store& below, std::shared_ptr<Premises> premises = nullptr)
      : below_(below), premises_(std::move(premises)) {}

  // Reads are always at the present revision.
  Result<store::EntryPtr> get(std::string_view key, store::Revision revision = 0) const override;
  Result<store::RangeResult> range(const store::RangeRequest& request) const override;
  std::int64_t count(std::string_view prefix) const override;
  // Stages the writes of one request, whose first op writes its object. Calls `done` at once.
  void txn(store::Txn txn, TxnDone done) override;

  Result<std::unique_ptr<store::Watcher>> watch(std::string_view, store::Revision) override;
  Result<void> compact(store::Revision) override;
  store::Revision revision() const override { return below_.revision(); }
  store::Stats stats() const override { return below_.stats(); }

  // What the staged writes rely on, beside their conditions.
  Premises* premises() const { return premises_.get(); }
  // Staged entries must not get into the cache that all requests share.
  ParsedObjects& parsed_objects() { return parsed_objects_; }
  bool has_written_object(std::string_view key) const;  // as the first op of a request
  std::size_t bytes() const;                            // of the staged keys and values
  std::size_t growth_bytes() const;  // how much larger the store will be; 0 if it gets smaller
  // For a request that has left `entry` as it is: the commit fails if another client has changed it by then.
  void depend_on(const store::Entry& entry);

  // What a request has staged last.
  struct Written {
    store::Revision revision = 0;  // the staged one
    std::size_t op = 0;            // the place of its object in sequence().ops
  };
  std::optional<Written> take_written();
  // All staged writes. It fails if a key that they depend on has changed in the store.
  store::Txn sequence() const;

 private:
  struct Staged {
    store::EntryPtr entry;   // null after a deletion
    bool is_stored = false;  // the key existed in the store when it was staged first
    std::size_t op = 0;
  };
  Result<store::EntryPtr> find(std::string_view key) const;  // null if absent; mutex_ held
  Result<store::TxnResult> stage(store::Txn txn);            // mutex_ held

  store::Store& below_;
  const std::shared_ptr<Premises> premises_;
  ParsedObjects parsed_objects_{64u << 10};
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::map<std::string, Staged, std::less<>> staged_;
  std::set<std::string, std::less<>> objects_;
  std::set<std::pair<std::string, store::Revision>> compares_;
  std::vector<store::Op> ops_;  // one for each key, where it was written first
  std::int64_t growth_bytes_ = 0;
  bool only_deletes_ = true;
  store::Revision next_revision_ = kFirstRevision;
  std::optional<Written> written_;
};

}  // namespace coxswain::registry
