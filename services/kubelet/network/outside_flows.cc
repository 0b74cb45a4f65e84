#include "services/kubelet/network/outside_flows.h"

#include <netinet/in.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "libs/common/base/own_addresses.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/text_map.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

using netfilter::Flow;
using Senders = std::unordered_map<std::uint64_t, std::size_t>;

constexpr std::int64_t kLookEveryMs = 500;

bool is_crowded(std::size_t used, std::size_t most) { return used > most / 4 * 3; }

bool is_little(std::size_t flows, std::size_t most) { return flows < most / 64; }

std::size_t used_entries() {
  std::size_t out = 0;
  std::ifstream("/proc/sys/net/netfilter/nf_conntrack_count") >> out;
  return out;
}

// Counts the flows that exceed a limit of `share` per sender.
std::size_t beyond(const Senders& senders, std::size_t share) {
  std::size_t out = 0;
  for (const auto& [sender, flows] : senders) out += flows - std::min(flows, share);
  return out;
}

Senders take_from_largest(const Senders& senders, std::size_t count) {
  if (count == 0) return {};
  std::size_t share = 0;  // the lowest per-sender flow limit that deletes at most `count` flows
  for (std::size_t enough = beyond(senders, 0); share < enough;) {
    const std::size_t middle = (share + enough) / 2;
    if (beyond(senders, middle) > count)
      share = middle + 1;
    else
      enough = middle;
  }
  std::size_t rest = count - beyond(senders, share);
  Senders out;
  for (const auto& [sender, flows] : senders) {
    if (flows < share) continue;
    const std::size_t one_more = std::min<std::size_t>(rest, 1);
    rest -= one_more;
    if (flows + one_more > share) out[sender] = flows + one_more - share;
  }
  return out;
}

std::size_t total(const FlowCounts& counts) {
  std::size_t out = 0;
  for (const Senders& senders : counts.of) out += beyond(senders, 0);
  return out;
}

FlowCounts::Kind kind_of(const Flow& flow) {
  if (flow.closed) return FlowCounts::kClosed;
  if (!flow.assured) return FlowCounts::kBeginning;
  return flow.protocol == IPPROTO_TCP || flow.protocol == IPPROTO_SCTP ? FlowCounts::kConnected
                                                                       : FlowCounts::kDatagrams;
}

// An IPv4 sender is identified by its address, and an IPv6 sender by a hash with the highest bit set.
std::uint64_t number_of_ipv6(std::string_view address) { return hash_text(address) | std::uint64_t{1} << 63; }

std::uint64_t sender_of(const Flow& flow) {
  return flow.source_ipv6.empty() ? flow.source : number_of_ipv6(flow.source_ipv6);
}

Result<std::set<std::uint64_t>> own_senders() {
  COX_ASSIGN_OR_RETURN(const std::vector<InterfaceAddress> all, own_addresses());
  std::set<std::uint64_t> out;
  for (const InterfaceAddress& each : all)
    out.insert(each.ipv6.empty() ? each.ipv4 : number_of_ipv6(each.ipv6));
  return out;
}

// The pod, other machine or server that a flow counts against.
struct Owner {
  std::uint64_t sender;
  bool is_inside;  // the flow is a pod's, or a closed one of the node
};

// Returns nullopt for the node's own open flows. The node's address as the source does not prove that the
// node wants a flow: a client can end its entry and then provoke a packet, and a pod can keep any of its
// entries from expiring.
std::optional<Owner> owner_of(const Flow& flow, const netfilter::Range& pods,
                              const std::set<std::uint64_t>& own) {
  const auto is_own = [&](std::uint64_t sender) {
    return sender >> 24 == IN_LOOPBACKNET || own.contains(sender);
  };
  if (!is_own(sender_of(flow))) return Owner{sender_of(flow), pods.contains(flow.source)};
  // Clients of an Ingress make the node open and close connections to any backend, also on other machines.
  // All servers with IPv6 count as one.
  if (flow.closed) return Owner{flow.answers, true};
  if (!flow.source_ipv6.empty() || is_own(flow.answers)) return std::nullopt;
  const bool to_pod = pods.contains(flow.answers);
  if (!to_pod && !flow.picked_up) return std::nullopt;
  return Owner{flow.answers, to_pod};
}

}  // namespace

FlowCounts flows_to_forget(const FlowCounts& outside, std::size_t used, std::size_t most) {
  FlowCounts out;
  if (!is_crowded(used, most)) return out;
  const std::size_t all = total(outside);
  // Other machines keep a quarter of the table, so that no pod can break their connections by filling it.
  std::size_t wanted = std::min(used - most / 8 * 5, all - std::min(all, most / 4));
  for (std::size_t kind = 0; kind < FlowCounts::kKinds; ++kind) {
    // Some flows of each kind are kept, so that a connection flood does not displace the handshakes and
    // datagram flows of other clients.
    const std::size_t flows = beyond(outside.of[kind], 0);
    const std::size_t count = std::min(wanted, flows - std::min(flows, most / 32));
    out.of[kind] = take_from_largest(outside.of[kind], count);
    wanted -= count;
  }
  return out;
}

FlowCounts pod_flows_to_forget(const FlowCounts& of_pods, std::size_t most) {
  // The rules allow a sixteenth of the table for TCP connections, and another one for other flows. A crowded
  // table has no room for the reserve of a pod that has used up both.
  const std::size_t share = most / 8;
  FlowCounts out;
  Senders open;
  for (const auto kind : {FlowCounts::kConnected, FlowCounts::kDatagrams, FlowCounts::kBeginning}) {
    for (const auto& [pod, flows] : of_pods.of[kind]) {
      std::size_t& kept = open[pod];
      const std::size_t fitting = std::min(flows, share - kept);
      kept += fitting;
      if (flows > fitting) out.of[kind][pod] = flows - fitting;
    }
  }
  // All pods have one share for closed flows, because a client of an Ingress leaves them at many pods.
  const Senders& closed = of_pods.of[FlowCounts::kClosed];
  const std::size_t all_closed = beyond(closed, 0);
  out.of[FlowCounts::kClosed] = take_from_largest(closed, all_closed - std::min(all_closed, share));
  return out;
}

Result<MadeRoom> make_room(const netfilter::Range& pods, std::size_t most) {
  MadeRoom out;
  if (!is_crowded(used_entries(), most)) return out;
  COX_ASSIGN_OR_RETURN(const std::set<std::uint64_t> own, own_senders());
  FlowCounts outside, of_pods;
  std::size_t used = 0;  // the kernel's count includes expired entries
  COX_RETURN_IF_ERROR(netfilter::forget_flows_with_ipv6([&](const Flow& flow) {
    ++used;
    if (const auto owner = owner_of(flow, pods, own))
      ++(owner->is_inside ? of_pods : outside).of[kind_of(flow)][owner->sender];
    return false;
  }));
  of_pods = is_crowded(used, most) ? pod_flows_to_forget(of_pods, most) : FlowCounts{};
  outside = flows_to_forget(outside, used - total(of_pods), most);
  if (total(of_pods) + total(outside) == 0) return out;
  const auto is_chosen = [&](const Flow& flow) {
    const auto owner = owner_of(flow, pods, own);
    if (!owner) return false;
    Senders& senders = (owner->is_inside ? of_pods : outside).of[kind_of(flow)];
    const auto found = senders.find(owner->sender);
    if (found == senders.end() || found->second == 0) return false;
    --found->second;
    if (owner->is_inside && !flow.closed)
      out.greedy_pods.insert(static_cast<netfilter::Address>(owner->sender));
    if (!owner->is_inside && flow.assured) out.crowded.insert(flow.protocol);
    return true;
  };
  COX_ASSIGN_OR_RETURN(out.forgotten, netfilter::forget_flows_with_ipv6(is_chosen));
  return out;
}

void Rest::after_look(std::size_t forgotten, std::size_t used, std::size_t most) {
  turns_left_ = is_crowded(used, most) && is_little(forgotten, most) ? kTurns : 0;
  fewest_ = used;
}

bool Rest::skips_turn(std::size_t used, std::size_t most) {
  fewest_ = std::min(fewest_, used);
  if (turns_left_ == 0 || !is_little(used - fewest_, most)) return false;
  --turns_left_;
  return true;
}

std::jthread keep_room(const netfilter::Range& pods, std::function<std::size_t()> most,
                       std::function<void(std::uint8_t protocol)> slow_down) {
  return std::jthread([pods, most = std::move(most), slow_down = std::move(slow_down)](std::stop_token stop) {
    auto quiet_until = std::chrono::steady_clock::now();  // a flood must not fill the log
    Rest rest;
    const auto look = [&] {
      const std::size_t size = most(), before = used_entries();
      if (rest.skips_turn(before, size) || !is_crowded(before, size)) return;
      const Result<MadeRoom> made = make_room(pods, size);
      const std::size_t forgotten = made.ok() ? made->forgotten : 0, after = used_entries();
      // Flows that were added during the scan count as growth, because the scan may have missed them.
      rest.after_look(forgotten, std::min(before, after), size);
      if (made.ok() && forgotten == 0 && !is_crowded(after, size)) return;
      if (made.ok()) std::ranges::for_each(made->crowded, slow_down);
      if (std::chrono::steady_clock::now() < quiet_until) return;
      quiet_until = std::chrono::steady_clock::now() + std::chrono::minutes(1);
      if (!made.ok())
        return log_warning("cannot free entries in the conntrack table", {{"error", made.error().message}});
      if (!made->greedy_pods.empty())
        return log_warning(
            "a pod had more connections than its limit, so some of its conntrack entries were deleted: "
            "`kubectl get pods -A -o wide` shows which pod has this address",
            {{"address", ipv4_text(*made->greedy_pods.begin())}});
      if (forgotten == 0)
        return log_warning(
            "the conntrack table is nearly full, mostly with flows of this node and its pods: raise "
            "net.netfilter.nf_conntrack_max",
            {{"flows", std::to_string(after)}});
      log_warning(
          "the conntrack table was nearly full, so closed flows or flows from other machines were "
          "deleted: raise net.netfilter.nf_conntrack_max if this is not an attack",
          {{"flows", std::to_string(forgotten)}});
    };
    while (sleep_for_ms(kLookEveryMs, stop)) contain("room in the conntrack table", look);
  });
}

}  // namespace coxswain::kubelet
