#include "services/kubelet/core/kept_logs.h"

#include <algorithm>
#include <ranges>

#include "libs/common/base/clock.h"

namespace coxswain::kubelet {
namespace {

// The fixed part also bounds the number of logs, and so the time of a search.
std::size_t cost_of(const KeptLog& log) { return log.text.size() + 2048; }

}  // namespace

void KeptLogs::add(KeptLog log) {
  Share& share = shares_[log.ns];
  share.bytes += cost_of(log);
  bytes_ += cost_of(log);
  share.logs.push_back(std::make_shared<const KeptLog>(std::move(log)));
  while (bytes_ > most_bytes_)
    drop_oldest(std::ranges::max_element(shares_, {}, [](const auto& one) { return one.second.bytes; }));
}

void KeptLogs::expire(std::int64_t now_ms) {
  for (auto share = shares_.begin(); share != shares_.end();)
    share =
        now_ms - share->second.logs.front()->removed_ms > kKeptLogMs ? drop_oldest(share) : std::next(share);
}

KeptLogs::Shares::iterator KeptLogs::drop_oldest(Shares::iterator share) {
  const std::size_t cost = cost_of(*share->second.logs.front());
  bytes_ -= cost;
  share->second.bytes -= cost;
  share->second.logs.pop_front();
  return share->second.logs.empty() ? shares_.erase(share) : share;
}

std::shared_ptr<const KeptLog> KeptLogs::find(const std::string& ns, std::string_view pod,
                                              std::string_view pod_uid, std::string_view container) const {
  const auto share = shares_.find(ns);
  if (share == shares_.end()) return nullptr;
  for (const auto& log : share->second.logs | std::views::reverse) {
    if (log->pod_uid == pod_uid && log->pod == pod && log->container == container) return log;
  }
  return nullptr;
}

std::string_view end_of_log(std::string_view text) {
  if (text.size() <= kKeptLogBytes) return text;
  const std::size_t line_break = text.find('\n', text.size() - kKeptLogBytes - 1);
  return text.substr(line_break < text.size() - 1 ? line_break + 1 : text.size() - kKeptLogBytes);
}

std::string select_lines(std::string_view text, std::int64_t tail, std::int64_t since_unix_s,
                         bool timestamps) {
  const std::int64_t lines = std::ranges::count(text, '\n') + (text.empty() || text.ends_with('\n') ? 0 : 1);
  std::string out;
  for (std::int64_t left = lines; left > 0; --left) {
    const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
    text.remove_prefix(line.size());
    if (tail >= 0 && left > tail) continue;
    // The rest of an overlong line has no time.
    constexpr std::size_t kLongestTime = 40;
    const std::size_t space = line.substr(0, kLongestTime).find(' ');
    std::int64_t unix_ms = 0;
    const bool has_time = space != line.npos && parse_rfc3339(std::string(line.substr(0, space)), &unix_ms);
    if (has_time && unix_ms / 1000 < since_unix_s) continue;
    out += has_time && !timestamps ? line.substr(space + 1) : line;
  }
  return out;
}

}  // namespace coxswain::kubelet
