// A model of nftables for tests: it accepts or refuses transactions as the kernel does, and computes where a
// packet would go. Every random choice is followed, so one call of route() shows all endpoints that a client
// may get.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "services/kube-proxy/dataplane.h"

namespace coxswain::proxy {

struct Packet {
  Address from = 0;
  Address to = 0;
  std::uint16_t port = 0;
  std::uint8_t protocol = 6;
  std::string interface = "eth0";  // the input interface
  // The packet's conntrack state, with the bit values of nftables. Only new packets pass the chains for NAT.
  enum State { kInvalid = 1, kEstablished = 2, kRelated = 4, kNew = 8, kUntracked = 64 } state = kNew;
};

struct Outcome {
  std::set<std::pair<Address, std::uint16_t>> endpoints;      // the possible DNAT targets
  bool masqueraded = false;                                   // the packet has the masquerade mark
  enum { kPasses, kRejected, kDropped } otherwise = kPasses;  // the verdict if no DNAT applies
  bool settled = false;  // no other program, such as Docker, can translate the destination any more
};

class FakeKernel final : public Dataplane {
 public:
  Result<void, netfilter::Failure> commit(const netfilter::Transaction& commands) override;
  Result<bool> intact() override { return !flushed; }
  Result<void> forget_udp(const std::function<bool(const netfilter::Flow&)>& stale) override;
  Result<void> forget_clients(const std::string& map,
                              const std::function<bool(const AffinityEntry&)>& stale) override;
  std::vector<netfilter::AddElement> remembered(const std::string& map,
                                                const std::function<bool(const AffinityEntry&)>&) override;

  Outcome route(const Packet& packet) const;
  // Whether a pod that reaches itself through a Service is masqueraded after the translation.
  bool reaches_itself(Address pod) const;
  std::size_t size() const;  // counts chains, rules and elements
  std::size_t sets() const { return sets_.size(); }
  std::size_t size_of(const std::string& set) const { return sets_.at(set).rows.size(); }

  std::set<Address> own_addresses;                            // the node's addresses
  std::vector<netfilter::Transaction> transactions;           // the accepted transactions
  std::string poison;                                         // commands with this text are refused
  bool flushed = false;                                       // another program removed the table
  std::vector<netfilter::Flow> flows;                         // the conntrack table
  std::map<std::string, std::vector<AffinityEntry>> clients;  // session affinity clients, by map

 private:
  struct Set {
    netfilter::AddSet declared;
    std::map<std::string, std::pair<std::string, std::string>> rows;  // key -> value, chain
  };
  struct Walk;

  const char* apply(const netfilter::Command& command);

  std::map<std::string, std::vector<netfilter::Rule>> chains_;
  std::map<std::string, Set> sets_;
  std::map<std::string, int> uses_;  // the reference counts of chains and sets
  bool exists_ = false;
};

}  // namespace coxswain::proxy
