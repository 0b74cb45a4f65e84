#include "libs/registry/transaction/staged_store.h"

#include <algorithm>
#include <ranges>
#include <utility>

namespace coxswain::registry {
namespace {

Error not_for_staged_store() {
  return make_error(ErrorCode::kUnimplemented, "a transaction can only read current objects, and write");
}

template <typename Map>
auto with_prefix(const Map& map, std::string_view prefix) {
  return std::ranges::subrange(map.lower_bound(prefix), map.end()) |
         std::views::take_while([prefix](const auto& each) { return each.first.starts_with(prefix); });
}

}  // namespace

Result<store::EntryPtr> StagedStore::find(std::string_view key) const {
  if (const auto staged = staged_.find(key); staged != staged_.end()) return staged->second.entry;
  Result<store::EntryPtr> stored = below_.get(key);
  if (!stored.ok() && stored.error().code == ErrorCode::kNotFound) return store::EntryPtr();
  return stored;
}

Result<store::EntryPtr> StagedStore::get(std::string_view key, store::Revision revision) const {
  if (revision != 0) return not_for_staged_store();
  const std::lock_guard lock(mutex_);
  COX_ASSIGN_OR_RETURN(store::EntryPtr entry, find(key));
  if (entry == nullptr) return make_error(ErrorCode::kNotFound, "no such key");
  return entry;
}

Result<store::RangeResult> StagedStore::range(const store::RangeRequest& request) const {
  if (request.revision != 0) return not_for_staged_store();
  const std::lock_guard lock(mutex_);
  auto staged = with_prefix(staged_, request.prefix);
  // Each staged key can hide one stored entry, so that many more are read.
  const std::size_t hidden = static_cast<std::size_t>(std::ranges::distance(staged));
  COX_ASSIGN_OR_RETURN(store::RangeResult result,
                       below_.range({.prefix = request.prefix,
                                     .after = request.after,
                                     .limit = request.limit == 0 ? 0 : request.limit + hidden}));
  std::erase_if(result.entries, [&](const store::EntryPtr& entry) { return staged_.contains(entry->key); });
  for (const auto& [key, one] : staged)
    if (one.entry != nullptr && key > request.after) result.entries.push_back(one.entry);
  std::ranges::sort(result.entries, {}, &store::Entry::key);
  if (request.limit != 0 && result.entries.size() > request.limit) {
    result.entries.resize(request.limit);
    result.more = true;
  }
  result.remaining = 0;
  return result;
}

std::int64_t StagedStore::count(std::string_view prefix) const {
  const std::lock_guard lock(mutex_);
  std::int64_t keys = below_.count(prefix);
  for (const auto& [key, one] : with_prefix(staged_, prefix))
    keys += (one.entry != nullptr ? 1 : 0) - (one.is_stored ? 1 : 0);
  return keys;
}

void StagedStore::txn(store::Txn txn, TxnDone done) {
  std::unique_lock lock(mutex_);
  Result<store::TxnResult> result = stage(std::move(txn));
  lock.unlock();
  done(std::move(result));
}

Result<store::TxnResult> StagedStore::stage(store::Txn txn) {
  store::TxnResult result;
  for (const store::Compare& compare : txn.compares) {
    COX_ASSIGN_OR_RETURN(result.current, find(compare.key));
    if ((result.current == nullptr ? 0 : result.current->mod_revision) != compare.mod_revision) return result;
    ++result.failed_compare;
  }
  std::vector<store::EntryPtr> replaced;
  for (const store::Op& op : txn.ops) {
    COX_ASSIGN_OR_RETURN(replaced.emplace_back(), find(op.key));
  }
  for (const store::Compare& compare : txn.compares)
    if (!staged_.contains(compare.key)) compares_.emplace(compare.key, compare.mod_revision);
  const store::Revision revision = next_revision_++;
  result = {.succeeded = true, .revision = revision};
  const std::size_t first_op = ops_.size();
  for (auto&& [op, old] : std::views::zip(txn.ops, replaced)) {
    const bool puts = op.type == store::Op::Type::kPut;
    const store::Revision created = !puts ? 0 : old == nullptr ? revision : old->create_revision;
    const std::int64_t version = !puts ? 0 : old == nullptr ? 1 : old->version + 1;
    result.entries.push_back(store::make_entry(op.key, op.value, created, revision, version, op.splice_at));
    if (puts) growth_bytes_ += std::ssize(op.key) + std::ssize(op.value);
    if (old != nullptr) growth_bytes_ -= std::ssize(old->key) + std::ssize(old->value);
    const auto [at, is_new] = staged_.try_emplace(op.key, nullptr, old != nullptr, ops_.size());
    Staged& staged = at->second;
    staged.entry = puts ? result.entries.back() : nullptr;
    if (result.entries.size() == 1) {
      objects_.insert(op.key);
      written_ = {revision, staged.op};
    }
    op.begins_revision = is_new ? staged.op == first_op && first_op != 0 : ops_[staged.op].begins_revision;
    if (is_new) ops_.emplace_back();
    ops_[staged.op] = std::move(op);
  }
  only_deletes_ &= txn.deletes || result.entries.front()->version == 0;
  return result;
}

Result<std::unique_ptr<store::Watcher>> StagedStore::watch(std::string_view, store::Revision) {
  return not_for_staged_store();
}

Result<void> StagedStore::compact(store::Revision) { return not_for_staged_store(); }

bool StagedStore::has_written_object(std::string_view key) const {
  const std::lock_guard lock(mutex_);
  return objects_.contains(key);
}

std::size_t StagedStore::bytes() const {
  const std::lock_guard lock(mutex_);
  std::size_t bytes = 0;
  for (const store::Op& op : ops_) bytes += op.key.size() + op.value.size();
  return bytes;
}

std::size_t StagedStore::growth_bytes() const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::max<std::int64_t>(growth_bytes_, 0));
}

void StagedStore::depend_on(const store::Entry& entry) {
  const std::lock_guard lock(mutex_);
  // An earlier request may have changed the entry as a side effect, so the answer has a staged revision.
  if (const auto staged = staged_.find(entry.key); staged != staged_.end())
    written_ = {entry.mod_revision, staged->second.op};
  else
    compares_.emplace(entry.key, entry.mod_revision);
}

std::optional<StagedStore::Written> StagedStore::take_written() {
  const std::lock_guard lock(mutex_);
  return std::exchange(written_, std::nullopt);
}

store::Txn StagedStore::sequence() const {
  const std::lock_guard lock(mutex_);
  store::Txn txn{.ops = ops_, .deletes = only_deletes_};
  for (const auto& [key, revision] : compares_) txn.compares.push_back({key, revision});
  return txn;
}

}  // namespace coxswain::registry
