// Sends "mail" to one member: all Raft messages except snapshots. Entries can take seconds on a slow link. If
// heartbeats waited behind them, the follower would consider the leader lost. So entries have their own
// connection.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "libs/store/peer/tls_stream.h"
#include "libs/store/peer/tls_transport.h"
#include "libs/store/replica/transport.h"

namespace coxswain::store {

class MemberMail {
 public:
  // `elsewhere` lists the addresses to try if the member does not answer at `at`.
  MemberMail(TlsPeers& tls, const PeerOptions& options, raft::MemberId to, const PeerAddress& at,
             const std::vector<PeerAddress>& elsewhere, Transport::Receiver& receiver);
  ~MemberMail();

  void stop();  // does not wait
  const PeerAddress& at() const;
  PeerAddress reached();  // the address at which the member last answered
  // Adds an address that the member has reported for itself.
  void add_address(const PeerAddress& at, std::uint64_t process);
  void send(raft::Message message);  // does not wait
  bool sends_entries();              // whether entries wait here, or are being written

 private:
  class Sender;
  std::unique_ptr<Sender> urgent_;
  std::unique_ptr<Sender> entries_;  // destroyed first, because it uses the other sender
};

}  // namespace coxswain::store
