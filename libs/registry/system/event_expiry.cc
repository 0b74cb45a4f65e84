#include "libs/registry/system/event_expiry.h"

#include <algorithm>
#include <map>
#include <string>

#include "libs/common/json/json.h"
#include "libs/registry/system/event_shares.h"

namespace coxswain::registry {
namespace {

// Returns the time of the last write according to the event's own timestamps.
std::int64_t last_written_unix_ms(const store::Entry& entry) {
  const Result<json::Value> event = json::parse(entry.value);
  if (!event.ok()) return 0;
  std::int64_t newest = 0;
  for (const std::string& text : {event->get_string("lastTimestamp"), event->get_string("eventTime"),
                                  event->get_string_path({"metadata", "creationTimestamp"})}) {
    std::int64_t at = 0;
    if (parse_rfc3339(text, &at)) newest = std::max(newest, at);
  }
  return newest;
}

}  // namespace

int EventExpiry::run() {
  const std::int64_t now = clock_.now_ms();
  store::Revision old_enough = 0;  // events written at or before this revision have expired
  bool know = false;
  store::Revision first_seen = 0;
  {
    const std::lock_guard lock(mutex_);
    samples_.emplace_back(now, store_.revision());
    first_seen = samples_.front().second;
    while (samples_.size() > 1 && samples_[1].first <= now - ttl_ms_) samples_.erase(samples_.begin());
    know = samples_.front().first <= now - ttl_ms_;
    if (know) old_enough = samples_.front().second;
  }
  store::RangeRequest range;
  range.prefix = kEventsPrefix;
  Result<store::RangeResult> events = store_.range(range);
  if (!events.ok()) return 0;
  int removed = 0;
  std::ranges::sort(events->entries, std::greater(),
                    [](const store::EntryPtr& entry) { return entry->mod_revision; });
  std::map<std::string_view, std::size_t> bytes_by_namespace;
  for (const store::EntryPtr& entry : events->entries) {
    std::size_t& bytes = bytes_by_namespace[entry->key.substr(0, entry->key.find('/', kEventsPrefix.size()))];
    bytes += entry->key.size() + entry->value.size();
    // If no sample is old enough, events from before this process started are judged by their own timestamps.
    const bool expired =
        know ? entry->mod_revision <= old_enough
             : entry->mod_revision <= first_seen && last_written_unix_ms(*entry) < clock_.unix_ms() - ttl_ms_;
    if (!expired && bytes <= kEventBytesOfNamespace) continue;
    store::Txn txn;
    txn.compares.push_back({std::string(entry->key), entry->mod_revision});
    txn.ops.push_back({store::Op::Type::kDelete, std::string(entry->key), {}});
    const Result<store::TxnResult> result = store_.txn_wait(std::move(txn));
    if (!result.ok()) break;
    removed += result->succeeded ? 1 : 0;
  }
  return removed;
}

}  // namespace coxswain::registry
