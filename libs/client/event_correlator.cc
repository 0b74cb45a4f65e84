#include "libs/client/event_correlator.h"

#include <algorithm>
#include <cstdio>

namespace coxswain::client {
namespace {

constexpr std::size_t kMaxRemembered = 4096;
constexpr double kBurst = 25;
constexpr double kRefillMs = 300'000;     // the time to refill one token
constexpr std::size_t kCombineFrom = 10;  // the number of distinct messages
constexpr std::int64_t kCombineWindowMs = 600'000;

std::string object_id(const ObjectRef& o) {
  return o.api_version + "/" + o.kind + "/" + o.ns + "/" + o.name + "/" + o.uid;
}

}  // namespace

EventCorrelator::Decision EventCorrelator::decide(const EventRecord& event, std::int64_t now_unix_ms,
                                                  std::string_view source) {
  trim(now_unix_ms);
  Decision decision;
  decision.ns = event.object.ns.empty() ? "default" : event.object.ns;
  const std::string id = std::string(source) + "|" + object_id(event.object);
  const std::string kind_of_event =
      id + (event.type == EventType::kNormal ? "|Normal|" : "|Warning|") + event.reason;
  const bool combined = combine(kind_of_event, event.message, now_unix_ms);
  decision.message = combined ? "(combined from similar events): " + event.message : event.message;

  Seen& seen = seen_[combined ? kind_of_event + "|combined"
                              : kind_of_event + "|" + event.object.field_path + "|" + event.message];
  if (seen.count == 0) {
    char suffix[40];
    std::snprintf(suffix, sizeof(suffix), ".%llx%04llx", static_cast<unsigned long long>(now_unix_ms),
                  static_cast<unsigned long long>(++sequence_ & 0xffff));
    seen = {event.object.name + suffix, 0, now_unix_ms, now_unix_ms};
    decision.action = Decision::Action::kCreate;
  } else {
    decision.action = Decision::Action::kBump;
  }
  decision.name = seen.name;
  decision.count = ++seen.count;
  decision.first_unix_ms = seen.first_unix_ms;
  seen.last_unix_ms = now_unix_ms;
  // Warnings have their own budget, so that normal events do not hide them.
  if (!take_token(id + (event.type == EventType::kWarning ? "!" : ""), now_unix_ms))
    decision.action = Decision::Action::kDrop;
  return decision;
}

bool EventCorrelator::combine(const std::string& key, const std::string& message, std::int64_t now_unix_ms) {
  Group& group = groups_[key];
  if (now_unix_ms - group.last_unix_ms > kCombineWindowMs) group.messages.clear();
  group.last_unix_ms = now_unix_ms;
  group.messages.insert(message);
  if (group.messages.size() < kCombineFrom) return false;
  group.messages.erase(group.messages.begin());  // keeps the set bounded
  return true;
}

bool EventCorrelator::take_token(const std::string& key, std::int64_t now_unix_ms) {
  Bucket& bucket = buckets_[key];
  if (bucket.refilled_unix_ms == 0) bucket.refilled_unix_ms = now_unix_ms;
  // The wall clock may step back, which adds no tokens.
  const std::int64_t passed_ms = std::max<std::int64_t>(0, now_unix_ms - bucket.refilled_unix_ms);
  bucket.tokens = std::min(kBurst, bucket.tokens + static_cast<double>(passed_ms) / kRefillMs);
  bucket.refilled_unix_ms = now_unix_ms;
  if (bucket.tokens < 1) return false;
  bucket.tokens -= 1;
  return true;
}

// Bounds memory by dropping old entries when there are many.
void EventCorrelator::trim(std::int64_t now_unix_ms) {
  const auto forget_old = [now_unix_ms](auto& map, auto time_of) {
    if (map.size() <= kMaxRemembered) return;
    std::erase_if(map,
                  [&](const auto& entry) { return now_unix_ms - time_of(entry.second) > kCombineWindowMs; });
    if (map.size() > kMaxRemembered) map.clear();
  };
  forget_old(seen_, [](const Seen& seen) { return seen.last_unix_ms; });
  forget_old(groups_, [](const Group& group) { return group.last_unix_ms; });
  forget_old(buckets_, [](const Bucket& bucket) { return bucket.refilled_unix_ms; });
}

}  // namespace coxswain::client
