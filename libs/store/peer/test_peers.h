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
  PeerTls issue(const std::string& name, std::vector<std::string> groups = {kMembersOrganization}) {
    const std::int64_t now_ms = system_clock().unix_ms();
    const pki::KeyPair ca = pki::ensure_ca(dir.path(), now_ms).value();
    pki::CertificateRequest request;
    request.common_name = name;
    request.organizations = std::move(groups);
    request.server = request.client = true;
    const pki::KeyPair pair =
        pki::ensure_certificate(dir.path(), "pair-" + std::to_string(++serial), ca, request, now_ms).value();
    return {ca.certificate_path, pair.certificate_path, pair.key_path};
  }
  TempDir dir;
  int serial = 0;
};

// A member that records what it receives.
struct Peer : Transport::Receiver {
  Peer(
      Authority& authority, MemberId id, std::function<void(PeerOptions&)> change = [](PeerOptions&) {}) {
    PeerOptions options;
    options.id = id;
    options.cluster = "blue";
    options.tls = authority.issue(member_name(id));
    options.io_timeout_ms = 10'000;  // a handshake takes long on a busy machine
    options.on_refusal = [this](const std::string& why) {
      const std::lock_guard lock(mutex);
      refusals += why + "\n";
    };
    options.on_stranger = [tell = options.on_refusal](const std::string& why) { tell("stranger: " + why); };
    options.on_warning = [tell = options.on_refusal](const std::string& why) { tell("warning: " + why); };
    change(options);
    transport = TlsTransport::open(std::move(options)).value();
    REQUIRE(transport->start(*this).ok());
  }
  ~Peer() override { transport->stop(); }

  void receive(raft::Message message) override {
    const std::lock_guard lock(mutex);
    mail.push_back(std::move(message));
  }
  Result<std::unique_ptr<EngineCopy>> start_copy() override {
    if (full) return make_error(ErrorCode::kResourceExhausted, "no space left for a state");
    ++copies;
    return engine->start_copy();
  }
  void receive_state(raft::Message message, std::unique_ptr<EngineCopy> copy) override {
    const std::lock_guard lock(mutex);
    REQUIRE(engine->adopt(std::move(copy)).ok());
    states.push_back(std::move(message));
  }
  void unreachable(MemberId) override { ++unreached; }
  void state_sent(MemberId, bool arrived) override { ++(arrived ? sent : lost); }

  std::size_t mails() {
    const std::lock_guard lock(mutex);
    return mail.size();
  }
  std::string all_refusals() {
    const std::lock_guard lock(mutex);
    return refusals;
  }
  bool refused(const std::string& words) {
    const std::lock_guard lock(mutex);
    return refusals.find(words) != std::string::npos;
  }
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
  Relay(PeerAddress to, std::size_t cut_after, int cuts, bool answers = false)
      : to_(std::move(to)), cut_after_(cut_after), answers_(answers), cuts_(cuts) {
    listener_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    address_ = loopback(0);
    socklen_t size = sizeof address_;
    REQUIRE(::bind(listener_, reinterpret_cast<sockaddr*>(&address_), size) == 0);
    REQUIRE(::listen(listener_, 8) == 0);
    REQUIRE(::getsockname(listener_, reinterpret_cast<sockaddr*>(&address_), &size) == 0);
    thread_ = std::thread([this] { run(); });
  }
  ~Relay() {
    stopping_ = true;
    thread_.join();
    ::close(listener_);
  }
  PeerAddress address() const { return {"127.0.0.1", ntohs(address_.sin_port)}; }
  std::size_t bytes() const { return bytes_; }  // the bytes received from the sender
  void slow_down(int ms) { pause_ms_ = ms; }
  // Keeps the newest connection open, but discards everything that the sender writes to it.
  void swallow_newest() { swallowed_ = connections_.load(); }

 private:
  static sockaddr_in loopback(std::uint16_t port) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(port);
    return address;
  }
  void run() {
    while (!stopping_) {
      pollfd waiter{listener_, POLLIN, 0};
      if (::poll(&waiter, 1, 20) <= 0) continue;
      const int from = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
      threads_.emplace_back([this, from, number = ++connections_] { serve(from, number); });
    }
    for (std::thread& thread : threads_) thread.join();
  }
  void serve(int from, int number) {
    const int to = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const sockaddr_in address = loopback(to_.port);
    std::size_t here = 0;
    if (::connect(to, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0)
      while (!stopping_ && pass(from, to, number, &here)) continue;
    ::close(from);
    ::close(to);
  }
  bool pass(int from, int to, int number, std::size_t* here) {
    pollfd waiters[] = {{from, POLLIN, 0}, {to, POLLIN, 0}};
    if (::poll(waiters, 2, 20) < 0) return false;
    for (int i = 0; i < 2; ++i) {
      if (waiters[i].revents == 0) continue;
      char buffer[16384];
      const ssize_t n = ::recv(i == 0 ? from : to, buffer, sizeof buffer, 0);
      if (n <= 0) return false;
      if (i == 0) {
        bytes_ += static_cast<std::size_t>(n);
        *here += static_cast<std::size_t>(n);
      }
      if (answers_ == (i == 1) && *here > cut_after_ && cuts_-- > 0) return false;
      if (i == 0 && number == swallowed_) continue;
      std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms_));
      for (ssize_t sent = 0; sent < n;) {
        const ssize_t more =
            ::send(i == 0 ? to : from, buffer + sent, static_cast<std::size_t>(n - sent), MSG_NOSIGNAL);
        if (more <= 0) return false;
        sent += more;
      }
    }
    return true;
  }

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
