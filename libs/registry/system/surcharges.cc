#include "libs/registry/system/surcharges.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/sleep.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/log/contain.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/sealing/sealed_store.h"

namespace coxswain::registry {
namespace {

// A value takes up to 360 bytes in all daemons of a machine together, and the store's quota allows them nine
// times the counted bytes.
constexpr std::uint64_t kLeastBytesOfValue = 40;

// Smaller surcharges of writes in flight cannot add up to much.
constexpr std::uint64_t kLeastExpectedBytes = 8 << 10;
constexpr std::int64_t kLongestWriteMs = 60'000;

constexpr std::size_t kEventsAtATime = 1024;
constexpr std::int64_t kBatchingMs = 5, kRetryMs = 250;

// The counting must go on when a Secret cannot be decrypted.
store::Store& without_decryption(store::Store& store) {
  auto* const sealed = dynamic_cast<sealing::SealedStore*>(&store);
  return sealed == nullptr ? store : sealed->below();
}

bool is_in_namespace(std::string_view key) { return std::ranges::count(key, '/') == 5; }

}  // namespace

std::uint64_t surcharge_of(std::string_view stored) {
  if (!stored.starts_with('{')) return 0;  // it is encrypted
  // No daemon keeps managedFields.
  const std::size_t values = json::count_items(stored) - json::count_items(managed_fields_text(stored));
  return std::max<std::uint64_t>(values * kLeastBytesOfValue, stored.size()) - stored.size();
}

void Surcharges::Counts::change(std::string_view key, std::uint64_t before, std::uint64_t now) {
  if (before == now || !is_in_namespace(key)) return;
  const auto sum = by_namespace.try_emplace(std::string(split_key(key).ns)).first;
  before = std::min(before, sum->second);
  sum->second += now - before;
  total += now - before;
  if (sum->second == 0) by_namespace.erase(sum);
}

std::uint64_t Surcharges::Counts::of(std::string_view ns) const {
  const auto found = by_namespace.find(ns);
  return found == by_namespace.end() ? 0 : found->second;
}

Surcharges::Surcharges(store::Store& store, const Clock& clock)
    : store_(without_decryption(store)), clock_(clock) {}

void Surcharges::start() {
  const std::lock_guard lock(mutex_);
  if (!thread_.joinable()) thread_ = std::jthread([this](std::stop_token stop) { run(stop); });
}

void Surcharges::expect(std::string_view key, std::uint64_t bytes) {
  if (bytes < kLeastExpectedBytes) return;
  start();
  const std::lock_guard lock(mutex_);
  // Of several attempts to write one object, only one can be committed.
  ExpectedWrite& write = expected_by_key_[std::string(key)];
  bytes = std::max(bytes, write.bytes);
  expected_.change(key, write.bytes, bytes);
  write = {bytes, clock_.now_ms() + kLongestWriteMs};
}

Surcharges::Sums Surcharges::sums(std::string_view ns) const {
  const std::lock_guard lock(mutex_);
  const std::uint64_t expected = expected_.of(ns);
  return {stored_.total + expected, stored_.of(ns) + expected};
}

Result<store::Revision> Surcharges::count_all(const std::stop_token& stop) {
  COX_ASSIGN_OR_RETURN(const store::RangeResult all,
                       store_.range({.prefix = std::string(sealing::kObjectsPrefix)}));
  Counts counts;
  for (const store::EntryPtr& entry : all.entries) {
    if (stop.stop_requested()) return make_error(ErrorCode::kCancelled, "the api-server is stopping");
    counts.change(entry->key, 0, surcharge_of(entry->value));
  }
  const std::lock_guard lock(mutex_);
  stored_ = std::move(counts);
  return all.revision;
}

void Surcharges::count(const store::Event& event) {
  const std::string_view key = event.entry->key;
  const std::uint64_t before = event.previous == nullptr ? 0 : surcharge_of(event.previous->value);
  const std::uint64_t now = event.type == store::Event::Type::kPut ? surcharge_of(event.entry->value) : 0;
  const std::lock_guard lock(mutex_);
  stored_.change(key, before, now);
  // The event may belong to an earlier and smaller write.
  const auto write = expected_by_key_.find(key);
  if (write == expected_by_key_.end() || now + kLeastExpectedBytes / 2 < before + write->second.bytes) return;
  expected_.change(key, write->second.bytes, 0);
  expected_by_key_.erase(write);
}

void Surcharges::forget_failed_writes() {
  const std::int64_t now_ms = clock_.now_ms();
  const std::lock_guard lock(mutex_);
  if (now_ms < next_sweep_ms_) return;
  next_sweep_ms_ = now_ms + kLongestWriteMs / 2;
  std::erase_if(expected_by_key_, [&](const auto& write) {
    if (now_ms < write.second.until_ms) return false;
    expected_.change(write.first, write.second.bytes, 0);
    return true;
  });
}

// Returns an error if the watch has fallen behind.
Result<void> Surcharges::follow(const std::stop_token& stop) {
  COX_ASSIGN_OR_RETURN(const store::Revision revision, count_all(stop));
  COX_ASSIGN_OR_RETURN(const auto watcher, store_.watch(sealing::kObjectsPrefix, revision));
  while (!stop.stop_requested()) {
    COX_ASSIGN_OR_RETURN(const store::WatchBatch batch, watcher->poll(kEventsAtATime));
    for (const auto& event : batch.events) count(*event);
    forget_failed_writes();
    if (!batch.events.empty()) continue;
    watcher->arm([weak = std::weak_ptr<Wake>(wake_)] {
      if (const std::shared_ptr<Wake> alive = weak.lock()) alive->wake();
    });
    wake_->wait_ms(kLongestWriteMs / 2, stop);
    sleep_for_ms(kBatchingMs, stop);
  }
  return {};
}

void Surcharges::run(const std::stop_token& stop) {
  do {
    contain("counting the values of objects", [&] { static_cast<void>(follow(stop)); });
  } while (sleep_for_ms(kRetryMs, stop));
}

}  // namespace coxswain::registry
