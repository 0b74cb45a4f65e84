// Lets a transaction depend on another one that has not been committed yet, so that both can share a sync of
// the log (decision 0073). Only the built-in store with a single member supports this.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "libs/store/store.h"

namespace coxswain::store {

// No key has these revisions, so a compare with one of them fails.
inline constexpr Revision kPendingRevision = -1;
inline constexpr Revision kFailedRevision = -2;

// The revision of a pipelined transaction. The store sets it before the commit is durable, and changes it to
// kFailedRevision if the transaction fails or its outcome is unknown.
struct Receipt {
  std::atomic<Revision> revision{kPendingRevision};
};

struct Dependencies {
  std::shared_ptr<Receipt> own = std::make_shared<Receipt>();
  // A compare of one of these keys has kPendingRevision. It requires that the transaction with this receipt
  // was the last one to write the key. It may also fail without a reason, so the caller must be able to
  // retry.
  std::map<std::string, std::shared_ptr<const Receipt>> writers;
};

class Pipeline {
 public:
  // Whether transactions that write `key` can be pipelined at the moment.
  virtual bool can_pipeline(std::string_view key) const = 0;
  // Like Store::txn(), but `txn` must not be a sequence. Call it after the calls for the transactions in
  // `dependencies` have returned.
  virtual void txn_after(Dependencies dependencies, Txn txn, Store::TxnDone done) = 0;

 protected:
  ~Pipeline() = default;
};

// Returns null if the store has no pipeline.
inline Pipeline* pipeline_of(Store& store) { return dynamic_cast<Pipeline*>(&store); }

}  // namespace coxswain::store
