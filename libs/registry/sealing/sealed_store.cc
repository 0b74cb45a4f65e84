#include "libs/registry/sealing/sealed_store.h"

#include <algorithm>

#include "libs/common/base/prefetch.h"
#include "libs/store/sieve.h"

namespace coxswain::registry::sealing {
namespace {

constexpr std::size_t kMostWaitingWrites = 1024;

// Decrypts the entries of one read, and looks up the keys when the first one needs them.
class EntryOpener {
 public:
  explicit EntryOpener(const CurrentKeys& current) : current_(&current) {}
  explicit EntryOpener(DataKeysPtr keys) : keys_(std::move(keys)) {}

  // The decrypted entry is cached as the attachment of the sealed entry. So each version is decrypted once,
  // and all readers share the decrypted entry and its own attachment, as for other kinds.
  Result<void> open(store::EntryPtr& entry) {
    if (entry == nullptr || !is_sealed_entry(*entry)) return {};
    if (entry->attachment() == nullptr) {
      COX_ASSIGN_OR_RETURN(store::EntryPtr plain, peek(*entry));
      entry->set_attachment(std::move(plain));
    }
    entry = std::static_pointer_cast<const store::Entry>(entry->attachment());
    return {};
  }

  // Returns the decrypted form of a sealed entry, but does not cache it.
  Result<store::EntryPtr> peek(const store::Entry& entry) {
    if (std::shared_ptr<const void> known = entry.attachment())
      return std::static_pointer_cast<const store::Entry>(std::move(known));
    if (keys_ == nullptr) {
      COX_ASSIGN_OR_RETURN(keys_, current_->get());
    }
    COX_ASSIGN_OR_RETURN(const PlainValue plain, keys_->open(entry));
    return store::make_entry(entry.key, plain.bytes, entry.create_revision, entry.mod_revision, entry.version,
                             plain.splice_at);
  }

 private:
  const CurrentKeys* current_ = nullptr;
  DataKeysPtr keys_;
};

// A missing data key counts as a compaction only for old versions. For the current version it is corruption.
Error error_at(store::Revision revision, Error error) {
  if (revision == 0 && error.code == ErrorCode::kCompacted) error.code = ErrorCode::kCorruption;
  return error;
}

class OpeningWatcher : public store::Watcher {
 public:
  OpeningWatcher(std::unique_ptr<store::Watcher> below, const CurrentKeys& keys)
      : below_(std::move(below)), keys_(keys) {}

  Result<store::WatchBatch> poll(std::size_t max_events) override {
    if (failed_) return *failed_;  // the watch must not continue after it has lost events
    COX_ASSIGN_OR_RETURN(store::WatchBatch batch, below_->poll(max_events));
    EntryOpener opener(keys_);
    for (std::shared_ptr<const store::Event>& event : batch.events) {
      if (!is_sealed(event->entry->value) &&
          (event->previous == nullptr || !is_sealed(event->previous->value)))
        continue;
      auto plain = std::make_shared<store::Event>(*event);
      Result<void> opened = opener.open(plain->entry);
      if (opened.ok()) opened = opener.open(plain->previous);
      // Retrying the watch cannot help. Its client lists again, and the list either works or reports the
      // reason.
      if (!opened.ok()) return failed_.emplace(make_error(ErrorCode::kCompacted, opened.error().message));
      event = std::move(plain);
    }
    return batch;
  }

  void arm(std::function<void()> wake) override { failed_ ? wake() : below_->arm(std::move(wake)); }

 private:
  const std::unique_ptr<store::Watcher> below_;
  const CurrentKeys& keys_;
  std::optional<Error> failed_;
};

Result<store::TxnResult> open_result(store::TxnResult result, const DataKeysPtr& keys) {
  EntryOpener opener(keys);
  for (store::EntryPtr& entry : result.entries) COX_RETURN_IF_ERROR(opener.open(entry));
  // The conflicting entry may use a newer data key. If it cannot be decrypted, it is left out, because
  // callers read it again after a conflict.
  if (!opener.open(result.current).ok()) result.current = nullptr;
  return result;
}

// Lets `plain` describe the decrypted form of sealed entries, so the index gets only hashes with a secret
// key. An entry that cannot be decrypted is not skipped, so the read reports the reason.
store::Sieve opening_sieve(const store::Sieve& plain, EntryOpener& opener) {
  store::Sieve sieve = plain;
  sieve.describe = [&plain, &opener](const store::Entry& entry, store::SieveTerms& terms) {
    if (!is_sealed_entry(entry)) return plain.describe(entry, terms);
    const Result<store::EntryPtr> opened = opener.peek(entry);
    return opened.ok() && plain.describe(**opened, terms);
  };
  return sieve;
}

}  // namespace

SealedStore::SealedStore(std::unique_ptr<store::Store> below, std::unique_ptr<KeyWrapper> wrapper,
                         SealingOptions options)
    : owned_(std::move(below)),
      below_(*owned_),
      wrapper_(std::move(wrapper)),
      requested_(options.prefixes),
      keys_(below_, *wrapper_),
      keeper_(below_, *wrapper_, keys_, std::move(options),
              [this](Result<void> decided) { decide(std::move(decided)); }) {}

SealedStore::~SealedStore() {
  keeper_.stop();
  decide(make_error(ErrorCode::kUnavailable, "the server stops"));
  owned_.reset();  // completes the pending writes while this object is still valid
}

Result<SealedPrefixes> SealedStore::sealed_prefixes() const {
  Result<store::EntryPtr> row = below_.get(kSealedPrefixesKey);
  if (!row.ok() && row.error().code != ErrorCode::kNotFound) return std::move(row).error();
  return SealedPrefixes{row.ok() ? *std::move(row) : nullptr};
}

// A requested prefix counts before it is in the store, so that the writes of a new cluster wait for the ring.
bool SealedStore::may_seal(const store::Txn& txn) const {
  const Result<SealedPrefixes> sealed = sealed_prefixes();
  return std::ranges::any_of(txn.ops, [&](const store::Op& op) {
    return (sealed.ok() ? sealed->covers(op.key) : op.key.starts_with(kObjectsPrefix)) ||
           std::ranges::any_of(requested_,
                               [&](const std::string& prefix) { return op.key.starts_with(prefix); });
  });
}

Result<store::EntryPtr> SealedStore::get(std::string_view key, store::Revision revision) const {
  COX_ASSIGN_OR_RETURN(store::EntryPtr entry, below_.get(key, revision));
  if (Result<void> opened = EntryOpener(keys_).open(entry); !opened.ok())
    return error_at(revision, std::move(opened).error());
  return entry;
}

Result<store::RangeResult> SealedStore::range(const store::RangeRequest& request) const {
  EntryOpener opener(keys_);
  const auto read = [&] {
    if (request.sieve == nullptr) return below_.range(request);
    const store::Sieve sieve = opening_sieve(*request.sieve, opener);
    store::RangeRequest sifted = request;
    sifted.sieve = &sieve;
    return below_.range(sifted);
  };
  COX_ASSIGN_OR_RETURN(store::RangeResult result, read());
  for (std::size_t i = 0; i < result.entries.size(); ++i) {
    prefetch_ahead(result.entries, i);
    if (Result<void> opened = opener.open(result.entries[i]); !opened.ok())
      return error_at(request.revision, std::move(opened).error());
  }
  return result;
}

Result<std::unique_ptr<store::Watcher>> SealedStore::watch(std::string_view prefix, store::Revision after) {
  // Each watch needs this layer, because its prefix may become sealed while it runs.
  COX_ASSIGN_OR_RETURN(std::unique_ptr<store::Watcher> watcher, below_.watch(prefix, after));
  return std::unique_ptr<store::Watcher>(std::make_unique<OpeningWatcher>(std::move(watcher), keys_));
}

void SealedStore::txn(store::Txn txn, TxnDone done) {
  if (!may_seal(txn)) return below_.txn(std::move(txn), std::move(done));
  // The KeyKeeper releases the waiting writes after it has seen the ring. This lock ensures that no write
  // starts to wait after that.
  std::unique_lock lock(mutex_);
  Result<DataKeysPtr> keys = keys_.get();
  if (keys.ok() && (*keys)->row == nullptr) {
    if (!without_ring_ && waiting_.size() < kMostWaitingWrites) {
      waiting_.emplace_back(std::move(txn), std::move(done));
      return;
    }
    if (!without_ring_)
      keys = make_error(ErrorCode::kUnavailable, "the keys for Secrets are being created: try again");
    else if (!without_ring_->ok())
      keys = without_ring_->error();
  }
  lock.unlock();
  if (!keys.ok()) return done(std::move(keys).error());
  seal_and_send(std::move(txn), std::move(done), *keys);
}

void SealedStore::seal_and_send(store::Txn txn, TxnDone done, const DataKeysPtr& keys) {
  const Result<SealedPrefixes> prefixes = sealed_prefixes();  // may be as new as `keys`
  if (!prefixes.ok()) return done(prefixes.error());
  for (store::Op& op : txn.ops) {
    const bool has_value = op.type == store::Op::Type::kPut || !op.value.empty();
    if (keys->row == nullptr || !has_value || !prefixes->covers(op.key)) continue;
    if (Result<void> sealed = keys->seal(op); !sealed.ok()) return done(std::move(sealed).error());
  }
  txn.compares.push_back(keys->unchanged());
  below_.txn(std::move(txn), [keys, done = std::move(done)](Result<store::TxnResult> result) {
    done(result.ok() ? open_result(*std::move(result), keys) : std::move(result));
  });
}

bool SealedStore::can_pipeline(std::string_view key) const {
  const store::Pipeline* pipeline = store::pipeline_of(below_);
  if (pipeline == nullptr) return false;
  const store::Txn write{.ops = {{.key = std::string(key)}}};
  return !may_seal(write) && pipeline->can_pipeline(key);
}

void SealedStore::txn_after(store::Dependencies dependencies, store::Txn change, TxnDone done) {
  store::Pipeline* pipeline = store::pipeline_of(below_);
  if (pipeline != nullptr && !may_seal(change))
    return pipeline->txn_after(std::move(dependencies), std::move(change), std::move(done));
  dependencies.own->revision = store::kFailedRevision;
  txn(std::move(change), std::move(done));
}

void SealedStore::decide(Result<void> without_ring) {
  std::unique_lock lock(mutex_);
  without_ring_ = std::move(without_ring);
  auto waiting = std::exchange(waiting_, {});
  lock.unlock();
  for (auto& [waiting_txn, done] : waiting) txn(std::move(waiting_txn), std::move(done));
}

}  // namespace coxswain::registry::sealing
