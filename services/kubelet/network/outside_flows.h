// Keeps conntrack entries free for the node's own processes and its pods, whatever other machines send.
//
// A fixed limit would not work: a few forged packets a second would use it up, and keep all legitimate
// clients out. So other machines may use the table while it has free entries, and lose entries when it is
// nearly full. A pod also loses entries if it has bypassed its connection limit (forwarding.h). The
// closed connections of the node and of its pods share one limit.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <thread>
#include <unordered_map>

#include "libs/common/base/result.h"
#include "libs/netfilter/address.h"
#include "libs/netfilter/conntrack.h"

namespace coxswain::kubelet {

// Flow counts by kind and by sender. The kinds are in the order of deletion: unimportant flows come first,
// and flows that are hard to forge come last.
struct FlowCounts {
  enum Kind { kClosed, kBeginning, kDatagrams, kConnected, kKinds };
  std::array<std::unordered_map<std::uint64_t, std::size_t>, kKinds> of;
};

// Pure. Chooses the external flows to delete when the table has `used` of `most` entries. Within a kind,
// flows are deleted first from the senders that have the most.
FlowCounts flows_to_forget(const FlowCounts& outside, std::size_t used, std::size_t most);

// Pure. Chooses the pod flows to delete from a nearly full table. The packet rules count a connection only
// when the kernel creates its entry. But a pod can reopen a closed entry, or keep it from expiring.
FlowCounts pod_flows_to_forget(const FlowCounts& of_pods, std::size_t most);

struct MadeRoom {
  std::size_t forgotten = 0;
  std::set<netfilter::Address> greedy_pods;  // pods with more open flows than the packet rules allow
  // The protocols of the deleted flows that the kernel itself would not have replaced in a full table.
  std::set<std::uint8_t> crowded;
};
// Costs next to nothing while a quarter of the table is free. `pods`: the addresses of this node's pods.
Result<MadeRoom> make_room(const netfilter::Range& pods, std::size_t most);

// Pure. Reading a crowded table is expensive. So a scan that has freed little is followed by a pause, which
// ends early when the table grows. `used` of `most` entries are in the table.
class Rest {
 public:
  static constexpr int kTurns = 20;

  void after_look(std::size_t forgotten, std::size_t used, std::size_t most);
  bool skips_turn(std::size_t used, std::size_t most);

 private:
  int turns_left_ = 0;
  std::size_t fewest_ = 0;  // the lowest number of entries since the last scan
};

// Starts a thread that calls make_room() twice a second, except during a Rest, and calls `slow_down` for each
// crowded protocol. The thread runs until it is destroyed. A separate thread is needed, because a full table
// blocks the threads that talk to the api-server.
std::jthread keep_room(const netfilter::Range& pods, std::function<std::size_t()> most,
                       std::function<void(std::uint8_t protocol)> slow_down);

}  // namespace coxswain::kubelet
