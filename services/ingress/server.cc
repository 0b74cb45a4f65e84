#include "services/ingress/server.h"

#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/base/descriptors.h"

namespace coxswain::ingress {
namespace {

// The ids in epoll events. Connection ids start at 1.
constexpr std::uint64_t kWakeId = ~std::uint64_t{0}, kFirstDoorId = kWakeId - 2;
constexpr int kLookEveryMs = 1'000;
constexpr int kClientsInTurn = 64;
// With nine bytes, a client can make OpenSSL allocate 190 KiB for a ClientHello. Real clients send theirs at
// once.
constexpr std::size_t kMostUnfinishedHellos = 128;

}  // namespace

Result<std::shared_ptr<const ListeningPort>> open_door(std::uint16_t port) {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_port = htons(port);
  const int yes = 1;
  if (!socket || ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&place), sizeof place) != 0 ||
      ::listen(socket.get(), SOMAXCONN) != 0)
    return make_error(errno == EADDRINUSE ? ErrorCode::kAlreadyExists : ErrorCode::kIo, std::strerror(errno));
  return std::make_shared<const ListeningPort>(ListeningPort{std::move(socket), port});
}

Result<std::unique_ptr<Server>> Server::make(std::size_t most_connections) {
  std::unique_ptr<Server> out(new Server);
  // Each client may need a second socket, for its backend.
  out->most_connections_ =
      std::min(most_connections, descriptors_for_connections(raise_descriptor_limit()) / 2);
  COX_ASSIGN_OR_RETURN(out->context_, make_tls_context());
  out->epoll_ = Descriptor(::epoll_create1(EPOLL_CLOEXEC));
  out->wake_ = Descriptor(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  epoll_event event{EPOLLIN, {.u64 = kWakeId}};
  if (::epoll_ctl(out->epoll_.get(), EPOLL_CTL_ADD, out->wake_.get(), &event) != 0)
    return make_error(ErrorCode::kIo, std::string("cannot wait for sockets: ") + std::strerror(errno));
  return out;
}

void Server::set(std::shared_ptr<const Table> table, Doors doors) {
  const std::lock_guard lock(mutex_);
  next_table_ = std::move(table);
  next_doors_ = std::move(doors);
  ::eventfd_write(wake_.get(), 1);
}

void Server::take_news() {
  eventfd_t count = 0;
  ::eventfd_read(wake_.get(), &count);
  const std::lock_guard lock(mutex_);
  table_ = next_table_;
  for (const std::size_t i : {kHttp, kHttps}) {
    if (doors_[i] == next_doors_[i]) continue;
    if (doors_[i]) ::epoll_ctl(epoll_.get(), EPOLL_CTL_DEL, doors_[i]->socket.get(), nullptr);
    doors_[i] = next_doors_[i];
    epoll_event event{EPOLLIN, {.u64 = kFirstDoorId + i}};
    if (doors_[i]) ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, doors_[i]->socket.get(), &event);
  }
}

void Server::run(const std::stop_token& stop) {
  const std::stop_callback on_stop(stop, [this] { ::eventfd_write(wake_.get(), 1); });
  std::array<epoll_event, 256> events;
  while (!stop.stop_requested()) {
    const int wait_ms = !due_.empty() ? 0 : connections_.empty() ? -1 : kLookEveryMs;
    const int count = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()), wait_ms);
    now_ms_ = system_clock().now_ms();
    for (int i = 0; i < count; ++i) {
      const std::uint64_t id = events[static_cast<std::size_t>(i)].data.u64;
      if (id == kWakeId)
        take_news();
      else if (id >= kFirstDoorId)
        accept_clients(id - kFirstDoorId);
      else
        make_due(id);
    }
    due_.run_round([this](std::uint64_t id) { return work(id); });
    look_for_late_ones();
  }
}

void Server::accept_clients(std::size_t door) {
  for (int i = 0; i < kClientsInTurn && doors_[door]; ++i) {
    sockaddr_in peer{};
    socklen_t size = sizeof peer;
    Descriptor socket(::accept4(doors_[door]->socket.get(), reinterpret_cast<sockaddr*>(&peer), &size,
                                SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!socket) {
      if (errno == EMFILE || errno == ENFILE) close(by_address_.first_to_go());
      return;
    }
    const Client client{ipv4_text(ntohl(peer.sin_addr.s_addr)), doors_[door]->port, door == kHttps};
    const std::uint64_t id = ++last_id_;
    connections_[id] =
        std::make_unique<Connection>(std::move(socket), client, context_.get(), epoll_.get(), id, now_ms_);
    by_address_.add(id, client.address);
    make_due(id);
    if (connections_.size() > most_connections_) close(by_address_.first_to_go());
  }
}

void Server::make_due(std::uint64_t id) {
  if (const auto found = connections_.find(id); found != connections_.end())
    due_.add(id, found->second->address());
}

std::int64_t Server::work(std::uint64_t id) {
  const auto found = connections_.find(id);
  if (found == connections_.end()) return 0;
  const auto began = std::chrono::steady_clock::now();
  const Connection::State state = found->second->work(*table_, now_ms_);
  hellos_.remove(id);
  if (found->second->is_reading_hello()) hellos_.add(id, found->second->address());
  if (state == Connection::State::kBusy) make_due(id);
  if (state == Connection::State::kClosed)
    close(id);
  else
    by_address_.refresh(id);
  if (hellos_.size() > kMostUnfinishedHellos) close(hellos_.first_to_go());
  return (std::chrono::steady_clock::now() - began) / std::chrono::microseconds(1);
}

void Server::close(std::uint64_t id) {
  connections_.erase(id);
  by_address_.remove(id);
  hellos_.remove(id);
}

void Server::look_for_late_ones() {
  if (now_ms_ - looked_ms_ < kLookEveryMs) return;
  looked_ms_ = now_ms_;
  for (const auto& [id, connection] : connections_) {
    if (!connection->is_late(now_ms_)) continue;
    connection->time_out(now_ms_);
    make_due(id);
  }
}

}  // namespace coxswain::ingress
