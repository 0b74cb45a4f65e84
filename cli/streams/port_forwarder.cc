#include "cli/streams/port_forwarder.h"

#include <sys/socket.h>

#include <cerrno>
#include <cstdio>
#include <list>
#include <map>
#include <thread>

#include "cli/streams/failure.h"
#include "libs/common/threads/byte_queue.h"

namespace coxswain::cli::streams {
namespace {

// The protocol has no flow control. So a link pauses for all its connections when these bytes wait for
// clients.
constexpr std::size_t kMostBytesForClients = 16 * 1024 * 1024;
constexpr std::size_t kMostBytesForPod = 256 * 1024;
constexpr std::size_t kMostErrorBytes = 4096;
constexpr std::size_t kMostConnections = 250;  // further clients wait in the queue of the kernel
// Connections within this time share one look at the cluster, unless one of them fails.
constexpr std::int64_t kRouteLifeMs = 1'000;

struct LocalConnection {
  Descriptor socket;
  const ForwardedPort* port = nullptr;
  std::uint16_t remote_port = 0;
  std::string unsent, error;
  bool client_has_ended = false, pod_has_ended = false, error_has_ended = false;
};

// The connections to one pod.
class PodConnections {
 public:
  explicit PodConnections(std::unique_ptr<PodLink> link) : link_(std::move(link)) {}
  bool is_lost() const { return is_lost_; }
  std::size_t size() const { return connections_.size(); }
  // Returns true if a connection has failed since the last call.
  bool take_failure() { return std::exchange(has_failure_, false); }

  void add(LocalConnection connection) {
    const http::Headers headers = {{"port", std::to_string(connection.remote_port)},
                                   {"requestID", std::to_string(next_request_++)}};
    const StreamId errors = link_->wire.open("error", headers);
    link_->wire.finish(errors);
    link_->wire.open("data", headers);
    connections_[errors] = std::move(connection);
  }

  // Moves the bytes that can move, and adds what it waits for to `waits`. Returns true if there may be more.
  bool work(std::vector<pollfd>& waits) {
    const bool had_room = has_room();
    bool has_more = false;
    if (!is_lost_) {
      const Result<bool> pumped = link_->pump(
          [this](StreamId stream, std::string_view bytes, bool last) { take(stream, bytes, last); },
          had_room);
      is_lost_ = !pumped.ok();
      has_more = pumped.value_or(false);
    }
    for (auto at = connections_.begin(); at != connections_.end();)
      at = serve(at->first, at->second, waits) ? std::next(at) : connections_.erase(at);
    if (!is_lost_) waits.push_back(link_->awaited(has_room()));
    return has_more || (!had_room && has_room());  // poll() does not see the bytes that TLS has buffered
  }

 private:
  // Each connection has two streams. It is filed under the one for errors, and the one for data follows that.
  static StreamId data_stream(StreamId errors) { return errors + 2; }
  bool has_room() const { return bytes_for_clients_ < kMostBytesForClients; }

  void take(StreamId stream, std::string_view bytes, bool last) {
    if (const auto found = connections_.find(stream); found != connections_.end()) {
      LocalConnection& connection = found->second;
      connection.error += bytes.substr(0, kMostErrorBytes - connection.error.size());
      connection.error_has_ended |= last;
      has_failure_ |= !bytes.empty();
    } else if (const auto data = connections_.find(stream - 2); data != connections_.end()) {
      data->second.unsent += bytes;
      data->second.pod_has_ended |= last;
      bytes_for_clients_ += bytes.size();
    }
  }

  // Returns false if the client is gone.
  bool write_to_client(LocalConnection& connection) {
    if (connection.unsent.empty()) return true;
    const ssize_t count =
        ::send(connection.socket.get(), connection.unsent.data(), connection.unsent.size(), MSG_NOSIGNAL);
    if (count < 0) return errno == EAGAIN || errno == EINTR;
    connection.unsent.erase(0, static_cast<std::size_t>(count));
    if (connection.unsent.empty()) connection.unsent.shrink_to_fit();
    bytes_for_clients_ -= static_cast<std::size_t>(count);
    return true;
  }

  bool reads(const LocalConnection& connection) const {
    return !is_lost_ && !connection.client_has_ended && link_->wire.unsent.size() < kMostBytesForPod;
  }

  bool read_from_client(StreamId stream, LocalConnection& connection) {
    char buffer[64 * 1024];
    const ssize_t count = ::recv(connection.socket.get(), buffer, sizeof buffer, 0);
    if (count < 0) return errno == EAGAIN || errno == EINTR;
    link_->wire.send(stream, {buffer, static_cast<std::size_t>(count)});
    connection.client_has_ended = count == 0;
    if (count == 0) link_->wire.finish(stream);
    return true;
  }

  // Returns false when the connection is over.
  bool serve(StreamId errors, LocalConnection& connection, std::vector<pollfd>& waits) {
    const bool is_alive = write_to_client(connection) &&
                          (!reads(connection) || read_from_client(data_stream(errors), connection));
    const bool has_failed = connection.error_has_ended && !connection.error.empty();
    const bool is_drained = connection.unsent.empty() && (connection.pod_has_ended || is_lost_ || has_failed);
    if (is_drained) ::shutdown(connection.socket.get(), SHUT_WR);
    if (is_alive && !(is_drained && (connection.error_has_ended || is_lost_))) {
      const auto events =
          static_cast<short>((reads(connection) ? POLLIN : 0) | (connection.unsent.empty() ? 0 : POLLOUT));
      if (events != 0) waits.push_back({connection.socket.get(), events, 0});
      return true;
    }
    if (!connection.error.empty()) {
      complain("an error occurred forwarding " + std::to_string(connection.port->listening.port) + " -> " +
               std::to_string(connection.remote_port) + ": " + connection.error + "\n");
    }
    bytes_for_clients_ -= connection.unsent.size();
    link_->wire.reset(data_stream(errors));
    link_->wire.reset(errors);
    return false;
  }

  const std::unique_ptr<PodLink> link_;
  std::map<StreamId, LocalConnection> connections_;
  std::size_t bytes_for_clients_ = 0, next_request_ = 0;
  bool is_lost_ = false, has_failure_ = false;
};

class PortForwarder {
 public:
  PortForwarder(const Session& session, const ForwardTarget& target, const std::vector<ForwardedPort>& ports,
                std::shared_ptr<ByteQueue> search_ended)
      : session_(session), target_(target), ports_(ports), search_ended_(std::move(search_ended)) {}

  Failure run(PortRoute first) {
    adopt(std::move(first));
    while (true) {
      if (!search_ended_->take().bytes.empty()) {
        if (const Outcome<void> concluded = conclude_search(); !concluded.ok()) return concluded.error();
      }
      std::vector<pollfd> waits = {{search_ended_->fd(), POLLIN, 0}};
      bool has_more = false;
      for (PodConnections& pod : pods_) has_more |= pod.work(waits);
      // Earlier pods keep their connections until these end.
      pods_.remove_if([&](const PodConnections& pod) { return &pod != &pods_.back() && pod.size() == 0; });
      if (pods_.back().take_failure()) route_until_ms_ = 0;  // the pod may be gone
      has_more |= accept_clients(waits);
      if (!has_more) ::poll(waits.data(), waits.size(), PodLink::kKeepAliveMs);
    }
  }

 private:
  // Returns true if a client has come.
  bool accept_clients(std::vector<pollfd>& waits) {
    std::size_t open = waiting_.size();
    for (const PodConnections& pod : pods_) open += pod.size();
    bool has_come = false;
    for (const ForwardedPort& port : ports_) {
      if (open >= kMostConnections) break;
      waits.push_back({port.listening.socket.get(), POLLIN, 0});
      Descriptor socket = accept_client(port.listening);
      if (!socket) continue;
      sayf("Handling connection for %d\n", port.listening.port);
      std::fflush(stdout);
      waiting_.push_back({std::move(socket), &port});
      has_come = true;
      ++open;
    }
    if (waiting_.empty() || search_.joinable()) return has_come;
    const bool is_lost = pods_.back().is_lost();
    if (!is_lost && system_clock().now_ms() < route_until_ms_) {
      connect_waiting();
      return true;
    }
    // The search takes requests, so it has its own thread, and the open connections continue.
    search_ = std::jthread([this, uid = is_lost ? "" : route_.uid](std::stop_token stop) {
      found_ = wait_for_route(session_, target_, uid, stop);
      search_ended_->push("!");
    });
    return has_come;
  }

  void connect_waiting() {
    for (LocalConnection& connection : std::exchange(waiting_, {})) {
      connection.remote_port = route_.ports[connection.port->index].remote;
      pods_.back().add(std::move(connection));
    }
  }

  void adopt(PortRoute route) {
    if (!pods_.empty() && route.uid != route_.uid)
      complain("Forwarding to pod/" + route.pod + " from now on\n");
    if (route.link != nullptr) pods_.emplace_back(std::move(route.link));
    route_ = std::move(route);
    route_until_ms_ = system_clock().now_ms() + kRouteLifeMs;
    // If the link was lost during the search, the clients wait for the next one.
    if (!pods_.back().is_lost()) connect_waiting();
  }

  Outcome<void> conclude_search() {
    search_.join();
    if (found_.ok()) {
      adopt(*std::move(found_));
      return {};
    }
    const Failure& error = found_.error();
    const bool is_missing = error.code == ErrorCode::kNotFound;
    if (is_missing ? target_.object.is("Pod")
                   : error.code == ErrorCode::kPermissionDenied && pods_.back().is_lost())
      return error;
    report(error);
    if (is_missing || error.code == ErrorCode::kInvalidArgument || pods_.back().is_lost()) waiting_.clear();
    connect_waiting();
    return {};
  }

  const Session& session_;
  const ForwardTarget& target_;
  const std::vector<ForwardedPort>& ports_;
  const std::shared_ptr<ByteQueue> search_ended_;
  std::list<PodConnections> pods_;  // the last one is that of route_
  PortRoute route_;
  std::int64_t route_until_ms_ = 0;
  std::vector<LocalConnection> waiting_;
  Outcome<PortRoute> found_ = Error();  // belongs to search_ while that runs
  std::jthread search_;
};

}  // namespace

Failure forward_ports(const Session& session, const ForwardTarget& target, PortRoute first,
                      const std::vector<ForwardedPort>& ports) {
  COX_ASSIGN_OR_RETURN(std::shared_ptr<ByteQueue> search_ended, ByteQueue::make(1024));
  return PortForwarder(session, target, ports, std::move(search_ended)).run(std::move(first));
}

}  // namespace coxswain::cli::streams
