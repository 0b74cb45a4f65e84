// The last lines of containers whose pods were deleted, for `coxctl logs --deleted` (decision 0127). Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace coxswain::kubelet {

inline constexpr std::int64_t kKeptLogLines = 1'000, kKeptLogMs = 24 * 3'600'000;
inline constexpr std::size_t kKeptLogBytes = 128 << 10, kAllKeptLogBytes = 16 << 20;

struct KeptLog {
  std::string ns, pod, pod_uid, container;
  std::int64_t pod_created_unix_s = 0;
  std::int64_t removed_ms = 0;
  std::string text;  // each line begins with its time and a space
};

class KeptLogs {
 public:
  explicit KeptLogs(std::size_t most_bytes = kAllKeptLogBytes) : most_bytes_(most_bytes) {}

  // Makes room at the cost of the namespace that has the most bytes. Its oldest log goes first.
  void add(KeptLog log);
  void expire(std::int64_t now_ms);
  // Returns null if there is no such log.
  std::shared_ptr<const KeptLog> find(const std::string& ns, std::string_view pod, std::string_view pod_uid,
                                      std::string_view container) const;

 private:
  struct Share {
    std::deque<std::shared_ptr<const KeptLog>> logs;  // the oldest first; never empty
    std::size_t bytes = 0;
  };
  using Shares = std::map<std::string, Share>;
  Shares::iterator drop_oldest(Shares::iterator share);  // returns the next share if this one has gone

  const std::size_t most_bytes_;
  std::size_t bytes_ = 0;
  Shares shares_;  // by namespace
};

// Returns the whole lines at the end of a log that fit into kKeptLogBytes, or the end of a longer last line.
std::string_view end_of_log(std::string_view text);

// Returns the last `tail` lines (all if it is negative), without those before `since_unix_s`.
std::string select_lines(std::string_view text, std::int64_t tail, std::int64_t since_unix_s,
                         bool timestamps);

}  // namespace coxswain::kubelet
