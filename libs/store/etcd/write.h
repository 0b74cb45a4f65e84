// Translates store transactions into etcd transactions, and etcd's answers into store results. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/store/etcd/layout.h"
#include "libs/store/mvcc/state.h"
#include "libs/store/store.h"

namespace coxswain::store::etcd {

bool has_certain_effect(const Txn& txn);  // whether it always changes something when its compares hold
// The transaction for etcd has one more compare: the fence key must still have the mod_revision `fence`.
// When a compare fails, etcd's answer contains the present values of the compared keys, in their order, and
// of the fence key last.
TxnRequest encode_write(const Layout& layout, const Txn& txn, const TxnId& id, Revision base, Revision fence);

// The answer of a transaction with a compare that failed.
struct FailedCompare {
  Revision fence = 0;     // etcd's mod_revision of the fence key
  bool by_fence = false;  // only the compare of the fence key failed
  TxnResult result;       // if another compare failed: the result for the caller, complete
};
Result<FailedCompare> decode_refusal(const Layout& layout, const Txn& txn, const TxnResponse& answer,
                                     Revision base);

// Translates the events of one revision of etcd's watch into events of the store. If another program wrote a
// value, the store treats its key as absent.
struct RevisionChange {
  State::Plan plan;                  // the changes to publish
  std::vector<TxnId> ids;            // the transactions that made the change; empty: another program did
  Revision fence = 0;                // not 0: the fence key was written
  Revision compacting = 0;           // not 0: the revision of etcd to which an api-server is about to compact
  std::vector<std::string> foreign;  // the keys in etcd whose values another program wrote
};
RevisionChange decode_change(const Layout& layout, const std::vector<WatchEvent>& events, const State& state,
                             Revision base);

// The result of `txn`, which caused `events` at `revision`. No events: it changed nothing.
TxnResult result_of(const Txn& txn, const std::vector<EventPtr>& events, Revision revision);

}  // namespace coxswain::store::etcd
