#include "services/ingress/time_slices.h"

namespace coxswain::ingress {

void TimeSlices::add(std::uint64_t id, const std::string& address) {
  if (waiting_.insert(id).second) lines_[address].push_back(id);
}

void TimeSlices::run_round(const std::function<std::int64_t(std::uint64_t id)>& work) {
  for (auto at = lines_.begin(); at != lines_.end();) {
    std::deque<std::uint64_t>& line = at->second;
    std::int64_t spent_us = 0;
    for (std::size_t left = line.size(); left > 0 && spent_us < kAddressUs; --left) {
      const std::uint64_t id = line.front();
      line.pop_front();
      waiting_.erase(id);
      spent_us += work(id);
    }
    at = line.empty() ? lines_.erase(at) : std::next(at);
  }
}

}  // namespace coxswain::ingress
