#include "services/dns/places.h"

namespace coxswain::dns {

Places::Outcome Places::take(Ipv4Address sender, Id id) {
  const auto known = of_sender_.find(sender);
  const std::size_t own = known == of_sender_.end() ? 0 : known->second.size();
  if (own >= limits_.of_sender) return {};
  Outcome out{true, std::nullopt};
  if (taken_ >= limits_.all) {
    // The sender with the most slots must have at least two more than the requesting sender. Otherwise two
    // senders would keep taking the same slot from each other.
    if (by_count_.empty() || by_count_.rbegin()->first <= own + 1) return {};
    const Ipv4Address largest = by_count_.rbegin()->second;
    out.displaced = *of_sender_.at(largest).begin();
    give_back(largest, *out.displaced);
  }
  by_count_.erase({own, sender});
  by_count_.emplace(own + 1, sender);
  of_sender_[sender].insert(id);
  ++taken_;
  return out;
}

void Places::give_back(Ipv4Address sender, Id id) {
  const auto known = of_sender_.find(sender);
  if (known == of_sender_.end() || known->second.erase(id) == 0) return;
  --taken_;
  const std::size_t left = known->second.size();
  by_count_.erase({left + 1, sender});
  if (left == 0)
    of_sender_.erase(known);
  else
    by_count_.emplace(left, sender);
}

}  // namespace coxswain::dns
