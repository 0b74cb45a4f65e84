// The interface that applies rules. It is implemented with this machine's nftables and conntrack, and with a
// model of them in tests.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libs/netfilter/conntrack.h"
#include "libs/netfilter/nftables.h"
#include "services/kube-proxy/plan.h"

namespace coxswain::proxy {

// A client of a Service with session affinity, and its endpoint.
struct AffinityEntry {
  std::uint8_t protocol = 0;
  std::uint16_t port = 0;  // the Service's port
  Address endpoint = 0;
  std::uint16_t endpoint_port = 0;
};

// Calls a function for each element of a map. An error can come after some elements were visited.
using ReadElements =
    std::function<Result<void>(const std::function<void(const netfilter::Table::Element&)>&)>;
// Returns the clients in a map of client_maps() that are not `stale`, as commands that add them to a new map
// of that name. Reads again when other programs change nftables meanwhile.
std::vector<netfilter::AddElement> read_clients(const std::string& map, const ReadElements& read,
                                                const std::function<bool(const AffinityEntry&)>& stale);

class Dataplane {
 public:
  virtual ~Dataplane() = default;
  // Applies all commands atomically.
  virtual Result<void, netfilter::Failure> commit(const netfilter::Transaction& commands) = 0;
  // Returns false if another program has flushed or deleted a part of the committed table. The check is
  // cheap.
  virtual Result<bool> intact() = 0;
  // Deletes the conntrack entries of UDP flows for which `stale` returns true. TCP connections end by
  // themselves.
  virtual Result<void> forget_udp(const std::function<bool(const netfilter::Flow&)>& stale) = 0;
  // Deletes the clients for which `stale` returns true from a session affinity map (see client_maps()).
  virtual Result<void> forget_clients(const std::string& map,
                                      const std::function<bool(const AffinityEntry&)>& stale) = 0;
  // Returns the clients that are not stale; see read_clients().
  virtual std::vector<netfilter::AddElement> remembered(
      const std::string& map, const std::function<bool(const AffinityEntry&)>& stale) = 0;
};

Result<std::unique_ptr<Dataplane>> make_nft_dataplane();
Result<void> remove_table();  // succeeds if the table does not exist

}  // namespace coxswain::proxy
