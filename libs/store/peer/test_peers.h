// Test members with real connections, and a relay between two of them that can break or be slow.
#pragma once

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/pki/pki.h"
#include "libs/store/conformance/stores.h"
#include "libs/store/engine/engine.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/tls_transport.h"

namespace coxswain::store::testing {

using raft::MemberId;

inline bool eventually(const std::function<bool()>& done) {
  for (int i = 0; i < 12'000 && !done(); ++i) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return done();
}

struct Authority {
  Authority() { std::signal(SIGPIPE, SIG_IGN); }
  PeerTls issue(const std::string& name, std::vector<std::string> groups = {kMembersOrganization});
  TempDir dir;
  int serial = 0;
};

// A member that records what it receives.
struct Peer : Transport::Receiver {
  Peer(Authority& authority, MemberId id, std::function<void(PeerOptions&)> change = nullptr);
  ~Peer() override { transport->stop(); }

  void receive(raft::Message message) override;
  Result<std::unique_ptr<EngineCopy>> start_copy() override;
  void receive_state(raft::Message message, std::unique_ptr<EngineCopy> copy) override;
  void unreachable(MemberId) override { ++unreached; }
  void state_sent(MemberId, bool arrived) override { ++(arrived ? sent : lost); }

  std::size_t mails();
  std::string all_refusals();
  bool refused(const std::string& words);
  PeerAddress address() const { return {"127.0.0.1", transport->port()}; }

  std::mutex mutex;
  std::vector<raft::Message> mail;
  std::vector<raft::Message> states;
  std::string refusals;
  std::atomic<int> unreached{0}, sent{0}, lost{0}, copies{0};
  std::atomic<bool> full{false};
  const std::unique_ptr<Engine> engine = open_memory_engine();
  std::unique_ptr<TlsTransport> transport;
};

inline raft::Message heartbeat(MemberId from, MemberId to, std::uint64_t context = 0) {
  raft::Message message;
  message.kind = raft::MessageKind::kHeartbeat;
  message.from = from;
  message.to = to;
  message.term = 3;
  message.context = context;
  return message;
}

inline raft::Message state_message(MemberId from, MemberId to) {
  raft::Message message = heartbeat(from, to);
  message.kind = raft::MessageKind::kSnapshot;
  message.snapshot = raft::Snapshot{10, 2, {}};
  message.snapshot->configuration.voters = {1, 2, 3};
  return message;
}

// A relay between two members. It can cut a given number of connections after a given number of bytes. It can
// also cut a connection when the receiver answers after those bytes, so that the answer is lost. Or it can
// pause after every 16 KiB.
class Relay {
 public:
  Relay(PeerAddress to, std::size_t cut_after, int cuts, bool answers = false);
  ~Relay();
  PeerAddress address() const { return {"127.0.0.1", ntohs(address_.sin_port)}; }
  std::size_t bytes() const { return bytes_; }  // the bytes received from the sender
  void slow_down(int ms) { pause_ms_ = ms; }
  // Keeps the newest connection open, but discards everything that the sender writes to it.
  void swallow_newest() { swallowed_ = connections_.load(); }

 private:
  static sockaddr_in loopback(std::uint16_t port);
  void run();
  void serve(int from, int number);
  bool pass(int from, int to, int number, std::size_t* here);

  const PeerAddress to_;
  const std::size_t cut_after_;
  const bool answers_;
  std::atomic<int> cuts_;
  int listener_ = -1;
  sockaddr_in address_{};
  std::atomic<bool> stopping_{false};
  std::atomic<int> pause_ms_{0};
  std::atomic<int> connections_{0}, swallowed_{0};  // connections are numbered from 1
  std::atomic<std::size_t> bytes_{0};
  std::vector<std::thread> threads_;  // started by thread_
  std::thread thread_;
};

}  // namespace coxswain::store::testing
