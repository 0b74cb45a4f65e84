// Lets a write charge a ResourceQuota on top of the charges that have not been committed yet, so that the
// writes of a namespace share syncs of the log (decision 0073). Nothing here is needed for safety: the store
// refuses a write unless the quota is exactly in the state that the write has charged.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "libs/common/json/json.h"
#include "libs/store/pipeline.h"

namespace coxswain::registry {

// A quota as it will be if the write with this receipt succeeds.
struct PendingQuota {
  json::Value quota;
  std::shared_ptr<const store::Receipt> receipt;
};

// The pending quotas of one namespace. It exists while writes refer to it. Thread-safe.
class QuotaPipeline : public std::enable_shared_from_this<QuotaPipeline> {
 public:
  static constexpr std::size_t kMostQuotas = 32;  // a namespace with more quotas is not pipelined

  static std::shared_ptr<QuotaPipeline> of(store::Pipeline& store, const std::string& ns);

  // The pipeline is paused while the result lives. A write outside the pipeline would otherwise lose every
  // race for the quota.
  std::shared_ptr<void> pause();
  bool is_paused() const { return pauses_ > 0; }

 private:
  friend class PipelinedCharge;
  explicit QuotaPipeline(store::Pipeline& store) : store_(store) {}

  store::Pipeline& store_;
  std::atomic<int> pauses_{0};
  std::recursive_mutex mutex_;  // recursive, because a store that refuses a write calls back at once
  std::map<std::string, PendingQuota> pending_;  // by store key; guarded by mutex_
};

// The charges of one attempt. It locks the pipeline, so that writes reach the store in the order of their
// charges. Destroy it soon, on the thread that has created it.
class PipelinedCharge {
 public:
  explicit PipelinedCharge(std::shared_ptr<QuotaPipeline> pipeline)
      : pipeline_(std::move(pipeline)), lock_(pipeline_->mutex_) {}

  // Returns null unless a state of the quota is known that follows the revision `stored`.
  const PendingQuota* find(const std::string& key, store::Revision stored) const;
  // Records that this write changes the quota that `compare` names. `base` is the state that it has charged,
  // or null for the stored state.
  void add(store::Compare& compare, const PendingQuota* base, json::Value changed);
  void commit(store::Txn txn, store::Store::TxnDone done);

 private:
  const std::shared_ptr<QuotaPipeline> pipeline_;
  const std::lock_guard<std::recursive_mutex> lock_;
  store::Dependencies dependencies_;
  std::map<std::string, PendingQuota> changed_;
};

}  // namespace coxswain::registry
