#include "libs/registry/write/quota_pipeline.h"

#include <utility>

namespace coxswain::registry {

std::shared_ptr<QuotaPipeline> QuotaPipeline::of(store::Pipeline& store, const std::string& ns) {
  constexpr std::size_t kSpare = 64;
  static std::mutex mutex;
  // Guarded by mutex.
  static std::map<std::pair<const void*, std::string>, std::weak_ptr<QuotaPipeline>> all;
  static std::size_t sweep_at = kSpare;

  const std::lock_guard lock(mutex);
  if (all.size() >= sweep_at) {
    std::erase_if(all, [](const auto& each) { return each.second.expired(); });
    sweep_at = 2 * all.size() + kSpare;
  }
  std::weak_ptr<QuotaPipeline>& known = all[{&store, ns}];
  std::shared_ptr<QuotaPipeline> pipeline = known.lock();
  if (pipeline == nullptr) known = pipeline = std::shared_ptr<QuotaPipeline>(new QuotaPipeline(store));
  return pipeline;
}

std::shared_ptr<void> QuotaPipeline::pause() {
  ++pauses_;
  return {static_cast<void*>(this), [self = shared_from_this()](void*) { --self->pauses_; }};
}

const PendingQuota* PipelinedCharge::find(const std::string& key, store::Revision stored) const {
  const auto found = pipeline_->pending_.find(key);
  if (found == pipeline_->pending_.end()) return nullptr;
  const store::Revision revision = found->second.receipt->revision;
  return revision == store::kPendingRevision || revision > stored ? &found->second : nullptr;
}

void PipelinedCharge::add(store::Compare& compare, const PendingQuota* base, json::Value changed) {
  if (base != nullptr) {
    compare.mod_revision = store::kPendingRevision;
    dependencies_.writers[compare.key] = base->receipt;
  }
  changed_[compare.key] = {std::move(changed), dependencies_.own};
}

void PipelinedCharge::commit(store::Txn txn, store::Store::TxnDone done) {
  // Deleted quotas would otherwise pile up in a namespace whose writes never pause.
  if (pipeline_->pending_.size() > QuotaPipeline::kMostQuotas) pipeline_->pending_.clear();
  for (auto& [key, quota] : changed_) std::swap(pipeline_->pending_[key], quota);
  pipeline_->store_.txn_after(std::move(dependencies_), std::move(txn), std::move(done));
}

}  // namespace coxswain::registry
