#include "libs/store/member/upkeep.h"

#include <algorithm>
#include <utility>

namespace coxswain::store {
namespace {

constexpr std::int64_t kRetryMs = 1000;  // the retry interval on a full disk
constexpr std::int64_t kShortRetentionMs = 2000;
constexpr std::int64_t kExpiryMs = 60'000;
constexpr std::uint64_t kLeastFlushBytes = 256u << 10;  // each flush creates files that must be merged
constexpr std::uint64_t kLargeVersionBytes = 32u << 10, kBurstBytes = 4u << 20;
constexpr std::int64_t kPauseAfterBurstMs = 1000;

template <typename Time>
bool is_due(Time& next, Time now, Time interval) {
  if (now < next) return false;
  next = now + interval;
  return true;
}

}  // namespace

void Upkeep::start(Revision revision, std::int64_t now_ms) {
  sample_at_ms_ = now_ms;
  sample_revision_ = revision;
  old_versions_.start(revision, now_ms);
}

void Upkeep::add_old_version(std::uint64_t bytes) {
  old_versions_.add(bytes);
  if (bytes < kLargeVersionBytes) return;
  large_old_bytes_ += bytes;
  burst_goes_on_ = large_old_bytes_ >= kBurstBytes;
}

void Upkeep::log_is_full(std::int64_t now_ms) { next_space_check_ms_ = now_ms + kRetryMs; }

bool Upkeep::space_check_due(std::int64_t now_ms) { return is_due(next_space_check_ms_, now_ms, kRetryMs); }

bool Upkeep::spare_segments_due(std::int64_t now_ms) {
  return is_due(next_spare_segments_ms_, now_ms, kRetryMs);
}

bool Upkeep::level_check_due(std::uint64_t ticks, int election_ticks) {
  return is_due(next_level_check_tick_, ticks, static_cast<std::uint64_t>(std::max(1, election_ticks / 2)));
}

std::int64_t Upkeep::short_retention_ms() const {
  return retention_ms_ > 0 ? std::min(retention_ms_, kShortRetentionMs) : kShortRetentionMs;
}

Revision Upkeep::compaction_by_age(Revision revision, Revision compacted, std::int64_t now_ms) {
  const std::int64_t retention = short_ ? short_retention_ms() : retention_ms_;
  if (retention <= 0 || now_ms - sample_at_ms_ < retention) return 0;
  const Revision old = std::exchange(sample_revision_, revision);
  sample_at_ms_ = now_ms;
  return old > compacted ? old : 0;
}

// Each member monitors its own disk, but a compaction applies to all members. So the leader asks for it
// first, and a follower asks only if it has less space for old versions than the leader.
Revision Upkeep::compaction_by_size(Revision revision, Revision compacted, bool leads, std::int64_t now_ms) {
  if (most_old_bytes_ == 0) return 0;
  const std::uint64_t most = leads ? most_old_bytes_ : most_old_bytes_ + most_old_bytes_ / 4;
  return old_versions_.excess(revision, compacted, most, short_retention_ms(), now_ms);
}

std::optional<Upkeep::Expiry> Upkeep::cache_expiry(Revision revision, raft::Index index,
                                                   std::uint64_t log_bytes, std::int64_t now_ms) {
  const std::int64_t interval_ms = retention_ms_ > 0 ? std::min(retention_ms_, kExpiryMs) : kExpiryMs;
  if (std::exchange(burst_goes_on_, false)) {
    after_burst_ = {revision, index};
    burst_ends_ms_ = now_ms + kPauseAfterBurstMs;
  }
  std::optional<Expiry> expiry;
  if (is_due(next_expiry_ms_, now_ms, interval_ms)) {
    expiry = std::exchange(next_expiry_, {revision, index});
  } else if (after_burst_ && now_ms >= burst_ends_ms_) {
    expiry.swap(after_burst_);
    large_old_bytes_ = 0;
  }
  if (expiry) expiry->flush = log_bytes >= flushed_log_bytes_ + kLeastFlushBytes;
  return expiry;
}

}  // namespace coxswain::store
