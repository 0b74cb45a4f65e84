#include "libs/store/member/old_versions.h"

#include <algorithm>

namespace coxswain::store {
namespace {

constexpr std::uint64_t kMarks = 16;  // the number of marks per `most_bytes`
// The retry delay if nothing was compacted, for example because the leader died.
constexpr std::int64_t kAskAgainMs = 500;

}  // namespace

void OldVersions::start(Revision revision, std::int64_t now_ms) {
  bytes_ = 0;
  marks_ = {{revision, 0, now_ms}};
  ask_at_ms_ = now_ms;
}

Revision OldVersions::excess(Revision revision, Revision compacted, std::uint64_t most_bytes,
                             std::int64_t kept_ms, std::int64_t now_ms) {
  if (bytes_ - marks_.back().bytes > most_bytes / kMarks) marks_.push_back({revision, bytes_, now_ms});
  while (marks_.size() > 1 && marks_[1].revision <= compacted) marks_.pop_front();
  if (bytes_ - marks_.front().bytes <= most_bytes || now_ms < ask_at_ms_) return 0;
  const auto stays = std::find_if(marks_.begin(), marks_.end(), [&](const Mark& mark) {
    return bytes_ - mark.bytes < most_bytes / 2 || mark.at_ms > now_ms - kept_ms;
  });
  if (stays == marks_.begin() || std::prev(stays)->revision <= compacted) return 0;
  ask_at_ms_ = now_ms + kAskAgainMs;
  return std::prev(stays)->revision;
}

}  // namespace coxswain::store
