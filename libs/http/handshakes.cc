#include "libs/http/handshakes.h"

#include <utility>
#include <vector>
#include <boost/asio/post.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/base/long_slices.h"
#include "libs/common/log/contain.h"

namespace coxswain::http {

class Handshakes::Newcomer : public Guest {
 public:
  Newcomer(Handshakes& owner, Socket connected, Connection::Client who)
      : socket(std::move(connected)), client(std::move(who)), owner_(owner) {}
  ~Newcomer() override { close(); }

  void close() noexcept override {
    if (std::exchange(closed, true)) return;
    owner_.shared_.places.leave(client.id);
    transport.reset();
    boost::system::error_code ignored;
    socket.close(ignored);
    owner_.forget(client.id);
  }

  Socket socket;
  Connection::Client client;
  std::unique_ptr<Transport> transport;             // null until the handshake begins
  std::int64_t since_ms = system_clock().now_ms();  // when it arrived, was queued, or began the handshake
  bool has_sent = false;                            // the client has sent bytes and is queued
  bool closed = false;                              // the socket was closed or handed over

 private:
  Handshakes& owner_;
};

Handshakes::Handshakes(Shared& shared, TlsContext& tls, Welcome welcome)
    : shared_(shared), tls_(tls), welcome_(std::move(welcome)), thread_(io_) {}

void Handshakes::start() {
  boost::asio::post(io_, ask_for_long_time_slices);
  thread_.start([this] { sweep(); });
}

void Handshakes::stop() {
  thread_.stop([this] {
    const auto all = std::exchange(newcomers_, {});
    for (const auto& [id, newcomer] : all) newcomer->close();
  });
}

void Handshakes::add(Socket socket, Connection::Client client) {
  const auto newcomer = std::make_shared<Newcomer>(*this, std::move(socket), std::move(client));
  if (!shared_.places.settle(newcomer->client.id, newcomer, io_)) return newcomer->close();
  newcomers_.emplace(newcomer->client.id, newcomer);
  wait(newcomer, Socket::wait_read);
}

void Handshakes::wait(const NewcomerPtr& newcomer, Socket::wait_type what) {
  newcomer->socket.async_wait(what, [this, newcomer](const boost::system::error_code& error) {
    if (error || newcomer->closed) return;
    // A balancer that waits too long for its health check would close the connections of all its clients.
    (newcomer->transport != nullptr || newcomer->client.is_balancer ? going_on_ : beginning_)
        .add(newcomer->client.address, newcomer);
    newcomer->has_sent = true;
    if (newcomer->transport == nullptr) newcomer->since_ms = system_clock().now_ms();
    serve_soon();
  });
}

// Runs after all sockets that are ready now, so that their addresses can be served round-robin.
void Handshakes::serve_soon() {
  if (serving_) return;
  boost::asio::post(io_, [this] { serve(); });
  serving_ = true;
}

void Handshakes::serve() {
  serving_ = false;
  const bool some_go_on = !going_on_.empty();
  if (some_go_on) step(going_on_.next());
  const bool one_begins = !beginning_.empty() && make_room();
  using Pick = AddressTurns<NewcomerPtr>::Pick;
  if (one_begins) step(beginning_.next(next_queue_has_stalled() ? Pick::kNewest : Pick::kOldest));
  if (some_go_on || one_begins) serve_soon();
}

bool Handshakes::next_queue_has_stalled() const {
  return system_clock().now_ms() - beginning_.oldest()->since_ms >= kStalledMs;
}

// Returns false if all slots are taken by handshakes that have just begun. The next sweep() tries again.
bool Handshakes::make_room() {
  if (begun_.size() < kMostBegun) return true;
  const NewcomerPtr slow = newcomers_.at(begun_.first_to_go());
  // Legitimate clients send their first message at once, even if their machine is busy with other handshakes.
  const bool own = !beginning_.prefer_others(slow->client.address) && slow->transport->has_answered() &&
                   !next_queue_has_stalled();
  if (system_clock().now_ms() - slow->since_ms < (own ? kPatienceAmongOwnMs : kPatienceMs)) return false;
  if (slow->has_sent) step(slow);  // If that completes the handshake, close() does nothing.
  slow->close();
  return true;
}

void Handshakes::step(const NewcomerPtr& newcomer) {
  if (!newcomer->closed && !contain("handshake", [&] { shake_hands(newcomer); })) newcomer->close();
}

void Handshakes::shake_hands(const NewcomerPtr& newcomer) {
  newcomer->has_sent = false;
  if (newcomer->transport == nullptr) {
    newcomer->transport = tls_.accept(newcomer->socket.native_handle());
    newcomer->since_ms = system_clock().now_ms();
    begun_.add(newcomer->client.id, newcomer->client.address);
  }
  switch (newcomer->transport->handshake()) {
    case Transport::Status::kOk:
      welcome_(std::move(newcomer->socket), std::move(newcomer->transport), newcomer->client);
      newcomer->closed = true;
      return forget(newcomer->client.id);
    case Transport::Status::kWantRead:
      return wait(newcomer, Socket::wait_read);
    case Transport::Status::kWantWrite:
      return wait(newcomer, Socket::wait_write);
    case Transport::Status::kEnd:
    case Transport::Status::kClosed:
      return newcomer->close();
  }
}

void Handshakes::forget(ConnectionId id) {
  begun_.remove(id);
  newcomers_.erase(id);
}

void Handshakes::sweep() {
  const std::int64_t oldest_ms = system_clock().now_ms() - shared_.options.header_timeout_ms;
  std::vector<NewcomerPtr> late;
  for (const auto& [id, newcomer] : newcomers_) {
    if (!newcomer->has_sent && newcomer->since_ms <= oldest_ms) late.push_back(newcomer);
  }
  for (const NewcomerPtr& newcomer : late) newcomer->close();
  // Drops queued clients that were evicted. While the queue is served newest first, they would never be
  // reached.
  beginning_.prune([](const NewcomerPtr& newcomer) { return newcomer->closed; });
  if (!beginning_.empty() || !going_on_.empty()) serve_soon();
}

}  // namespace coxswain::http
