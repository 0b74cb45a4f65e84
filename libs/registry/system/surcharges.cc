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
// times the counted bytes. An ordinary object has about 40 stored bytes for each value.
constexpr std::uint64_t kLeastBytesOfValue = 40;

constexpr std::size_t kEventsAtATime = 1024;
constexpr std::int64_t kBatchingMs = 5, kRetryMs = 250, kIdleMs = 60'000;

// The counting must go on when a Secret cannot be decrypted.
store::Store& without_decryption(store::Store& store) {
  auto* const sealed = dynamic_cast<sealing::SealedStore*>(&store);
  return sealed == nullptr ? store : sealed->below();
}

bool is_in_namespace(std::string_view key) { return std::ranges::count(key, '/') == 5; }

std::uint64_t surcharge_of(std::string_view stored) {
  return std::max<std::uint64_t>(bytes_for_values(stored), stored.size()) - stored.size();
}

}  // namespace

std::uint64_t bytes_for_values(std::string_view stored) {
  if (!stored.starts_with('{')) return 0;  // it is encrypted
  // No daemon keeps managedFields.
  return (json::count_items(stored) - json::count_items(managed_fields_text(stored))) * kLeastBytesOfValue;
}

void Surcharges::Counts::change(std::string_view key, std::uint64_t before, std::uint64_t now) {
  if (before == now || !is_in_namespace(key)) return;
  const auto sum = by_namespace.try_emplace(std::string(split_key(key).ns)).first;
  before = std::min(before, sum->second);
  sum->second += now - before;
  total += now - before;
  if (sum->second == 0) by_namespace.erase(sum);
}

Surcharges::Surcharges(store::Store& store) : store_(without_decryption(store)) {}

Surcharges::Sums Surcharges::sums(std::string_view ns) {
  const std::lock_guard lock(mutex_);
  if (!thread_.joinable()) thread_ = std::jthread([this](std::stop_token stop) { run(stop); });
  const auto found = counts_.by_namespace.find(ns);
  return {counts_.total, found == counts_.by_namespace.end() ? 0 : found->second};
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
  counts_ = std::move(counts);
  return all.revision;
}

// Returns an error if the watch has fallen behind.
Result<void> Surcharges::follow(const std::stop_token& stop) {
  COX_ASSIGN_OR_RETURN(const store::Revision revision, count_all(stop));
  COX_ASSIGN_OR_RETURN(const auto watcher, store_.watch(sealing::kObjectsPrefix, revision));
  while (!stop.stop_requested()) {
    COX_ASSIGN_OR_RETURN(const store::WatchBatch batch, watcher->poll(kEventsAtATime));
    for (const auto& event : batch.events) {
      const std::uint64_t before = event->previous == nullptr ? 0 : surcharge_of(event->previous->value);
      const std::uint64_t now =
          event->type == store::Event::Type::kPut ? surcharge_of(event->entry->value) : 0;
      const std::lock_guard lock(mutex_);
      counts_.change(event->entry->key, before, now);
    }
    if (!batch.events.empty()) continue;
    watcher->arm([weak = std::weak_ptr<Wake>(wake_)] {
      if (const std::shared_ptr<Wake> alive = weak.lock()) alive->wake();
    });
    wake_->wait_ms(kIdleMs, stop);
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
