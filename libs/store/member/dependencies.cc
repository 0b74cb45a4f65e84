#include "libs/store/member/dependencies.h"

#include <algorithm>
#include <map>
#include <string>

#include "libs/store/mvcc/command.h"
#include "libs/store/pipeline.h"

namespace coxswain::store {
namespace {

// Follows the rules of State::plan(), but tracks only revisions.
class RevisionForecast {
 public:
  explicit RevisionForecast(const State& state) : state_(state.snapshot()) {}

  // Returns kFailedRevision if the transaction will have no effect.
  Revision apply(const Txn& txn) {
    const auto holds = [&](const Compare& compare) {
      return revision_of(compare.key) == compare.mod_revision;
    };
    const auto has_effect = [&](const Op& op) {
      return op.type == Op::Type::kPut || revision_of(op.key) != 0;
    };
    if (!std::ranges::all_of(txn.compares, holds) || std::ranges::none_of(txn.ops, has_effect))
      return kFailedRevision;
    ++state_.revision;
    for (const Op& op : txn.ops) written_[op.key] = op.type == Op::Type::kPut ? state_.revision : 0;
    return state_.revision;
  }

 private:
  Revision revision_of(const std::string& key) const {
    if (const auto found = written_.find(key); found != written_.end()) return found->second;
    const EntryPtr entry = state_.index.find(key);
    return entry == nullptr ? 0 : entry->mod_revision;
  }

  State::Snapshot state_;
  std::map<std::string, Revision> written_;
};

}  // namespace

void resolve_dependencies(const State& state, std::vector<Proposal>* batch) {
  const auto is_pipelined = [](const Proposal& proposal) { return proposal.dependencies != nullptr; };
  if (std::ranges::none_of(*batch, is_pipelined)) return;
  // No caller has got an answer yet, so every order is linearizable.
  const auto end = std::stable_partition(batch->begin(), batch->end(), is_pipelined);
  RevisionForecast forecast(state);
  for (auto proposal = batch->begin(); proposal != end; ++proposal) {
    const Dependencies& dependencies = *proposal->dependencies;
    Txn txn = decode_command(proposal->command, kFirstLevel).value().txn;
    for (Compare& compare : txn.compares) {
      const auto writer = dependencies.writers.find(compare.key);
      if (writer != dependencies.writers.end() && compare.mod_revision == kPendingRevision)
        compare.mod_revision = writer->second->revision;
    }
    dependencies.own->revision = forecast.apply(txn);
    if (!dependencies.writers.empty()) proposal->command = encode_txn(txn);
  }
}

}  // namespace coxswain::store
