#include "services/kubelet/server/port_forward.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/http/pauses.h"
#include "libs/http/upgrade.h"
#include "services/kubelet/server/command_wire.h"

namespace coxswain::kubelet {
namespace {

namespace spdy = http::spdy;
namespace websocket = http::websocket;

constexpr std::string_view kProtocol = "portforward.k8s.io";
constexpr std::string_view kTunnelledSpdy = "SPDY/3.1+portforward.k8s.io";
constexpr std::array<std::string_view, 3> kOverWebSocket = {kTunnelledSpdy, "v4.channel.k8s.io", ""};
constexpr std::size_t kMostSentBytes = 256 * 1024;     // client bytes that wait for this thread
constexpr std::size_t kMostUnsentBytes = 1024 * 1024;  // the total of bytes queued for the pod
constexpr std::size_t kMostConnections = 256;          // the limit per client
// Even when the node has kMostNodeConnections, each client may open kLeastConnections connections.
constexpr std::size_t kMostNodeConnections = 1024, kLeastConnections = 8;
constexpr std::size_t kMostIdBytes = 64;
constexpr int kGoneCheckMs = 1'000;

Result<std::vector<std::uint16_t>> ports_in_query(const http::Request& request) {
  const Error wrong =
      make_error(ErrorCode::kInvalidArgument, "the query parameter \"ports\" must have 1 to " +
                                                  std::to_string(kLeastConnections) + " port numbers");
  std::vector<std::uint16_t> ports;
  for (const auto& [name, value] : request.query) {
    if (name != "port") continue;
    for (const std::string& text : split(value, ',')) {
      const std::int64_t port = parse_int64(text).value_or(0);
      if (port < 1 || port > 65535 || ports.size() == kLeastConnections) return wrong;
      ports.push_back(static_cast<std::uint16_t>(port));
    }
  }
  if (ports.empty()) return wrong;
  return ports;
}

}  // namespace

PortForward::PortForward(std::shared_ptr<http::Exchange> exchange, http::Headers headers,
                         bool over_web_socket, std::shared_ptr<ByteQueue> sent)
    : exchange_(std::move(exchange)),
      client_(std::make_shared<http::BlockingStream>(exchange_)),
      headers_(std::move(headers)),
      over_web_socket_(over_web_socket),
      sent_(std::move(sent)) {}

Result<std::shared_ptr<PortForward>> PortForward::make(std::shared_ptr<http::Exchange> exchange) {
  const http::Request& request = exchange->request();
  const bool over_web_socket = websocket::is_upgrade(request);
  http::Headers headers;
  std::vector<std::uint16_t> ports;
  if (over_web_socket) {
    COX_ASSIGN_OR_RETURN(websocket::Handshake handshake, websocket::accept(request, kOverWebSocket));
    headers = std::move(handshake.headers);
    if (handshake.protocol != kTunnelledSpdy) {
      COX_ASSIGN_OR_RETURN(ports, ports_in_query(request));
    }
  } else {
    COX_ASSIGN_OR_RETURN(headers, accept_spdy(request, kProtocol));
  }
  COX_ASSIGN_OR_RETURN(std::shared_ptr<ByteQueue> sent, ByteQueue::make(kMostSentBytes));
  sent->on_room = [weak = std::weak_ptr(exchange)] {
    if (const auto alive = weak.lock()) http::read_on(*alive);
  };
  const std::shared_ptr<PortForward> made(
      new PortForward(std::move(exchange), std::move(headers), over_web_socket, std::move(sent)));
  made->channel_ports_ = std::move(ports);
  made->exchange_->on_closed([weak = std::weak_ptr(made)] {
    if (const auto alive = weak.lock()) alive->leave();
  });
  return made;
}

void PortForward::leave() {
  client_->cancel();
  sent_->close();
}

bool PortForward::send(std::string bytes) {
  if (bytes.empty()) return true;
  if (over_web_socket_) bytes.insert(0, websocket::frame_head(websocket::Opcode::kBinary, bytes.size()));
  return client_->push(std::move(bytes));
}

void PortForward::send_data(spdy::StreamId stream, std::string_view bytes, bool last) {
  if (channel_ports_.empty())
    send(spdy::data_frame(stream, bytes, last));
  else if (!bytes.empty())
    send(std::string(1, static_cast<char>(stream - 1)).append(bytes));
}

// The first message of each channel is its port, with the low byte first.
void PortForward::open_channels(const Connect& connect) {
  spdy::StreamId stream = 0;
  for (const std::uint16_t port : channel_ports_) {
    const std::string id = std::to_string(stream);
    for (const char* type : {"data", "error"}) {
      send_data(++stream, std::string{static_cast<char>(port), static_cast<char>(port >> 8)});
      const http::Headers headers = {{"streamtype", type}, {"port", std::to_string(port)}, {"requestid", id}};
      take({.kind = spdy::Event::Kind::kOpened, .stream = stream, .headers = headers}, connect);
    }
  }
}

// The first byte of a message is the number of its channel.
void PortForward::take_from_channel(std::string_view piece, bool begins, const Connect& connect) {
  if (begins) arriving_ = 0;
  if (piece.empty()) return;
  if (arriving_ == 0) {
    arriving_ = static_cast<unsigned char>(piece.front()) + 1u;
    piece.remove_prefix(1);
  }
  take({.stream = arriving_, .bytes = piece}, connect);
}

void PortForward::end(Connection& connection, const std::string& error) {
  if (std::exchange(connection.over, true)) return;
  connection.socket = Descriptor();
  if (connection.error != 0) send_data(connection.error, error, true);
  if (connection.data != 0) send_data(connection.data, {}, true);
}

bool PortForward::may_add_connection() const {
  return connections_.size() < (*of_node_ < kMostNodeConnections ? kMostConnections : kLeastConnections);
}

void PortForward::open_stream(const spdy::Event& event, const Connect& connect) {
  const std::string_view type = http::find_header(event.headers, "streamtype");
  const auto port = parse_int64(http::find_header(event.headers, "port"));
  std::string id(http::find_header(event.headers, "requestid"));
  const bool is_data = type == "data";
  // Old clients open the error stream first, and send no request id.
  if (id.empty()) id = "stream " + std::to_string(is_data ? event.stream - 2 : event.stream);
  auto found = std::find_if(connections_.begin(), connections_.end(),
                            [&](const Connection& connection) { return connection.id == id; });
  const bool is_new = found == connections_.end();
  if ((!is_data && type != "error") || !port || *port < 1 || *port > 65535 || id.size() > kMostIdBytes ||
      (is_new && !may_add_connection()) || (!is_new && (is_data ? found->data : found->error) != 0)) {
    send(spdy::reset_frame(event.stream));
    return;
  }
  if (is_new) {
    connections_.emplace_back().id = id;
    found = std::prev(connections_.end());
    ++*of_node_;
    found->counted.reset(of_node_);
  }
  (is_data ? found->data : found->error) = event.stream;
  found->port = static_cast<std::uint16_t>(*port);
  if (found->data == 0 || found->error == 0) return;
  Result<Descriptor> socket = connect(found->port, client_->token());
  if (!socket.ok())
    return end(*found,
               "error forwarding port " + std::to_string(*port) + " to pod: " + socket.error().message);
  found->socket = std::move(*socket);
}

void PortForward::take(const spdy::Event& event, const Connect& connect) {
  // Skip the remaining events if the client has left. It may have requested many connections, and each
  // attempt takes seconds if the program in the pod does not accept it.
  if (client_->token().stop_requested()) return;
  if (event.kind == spdy::Event::Kind::kLeaving) return leave();
  if (event.kind == spdy::Event::Kind::kOpened) return open_stream(event, connect);
  for (Connection& connection : connections_) {
    if (event.stream != connection.data || connection.over) continue;
    if (event.kind == spdy::Event::Kind::kReset) return end(connection);
    connection.unsent += event.bytes;
    connection.client_ended = connection.client_ended || event.last;
  }
}

// Processes the bytes that the client has sent.
void PortForward::read(const Connect& connect) {
  const std::string bytes = sent_->take().bytes;
  std::string answer, control;
  const auto on_event = [&](const spdy::Event& event) {
    send(std::exchange(answer, {}));  // clients ignore data that precedes a stream's confirmation
    take(event, connect);
  };
  bool is_well = true;
  const auto feed = [&](std::string_view piece) {
    is_well = is_well && session_.feed(piece, on_event, answer).ok();
  };
  if (over_web_socket_) {
    const Result<void> fed = frames_.feed(
        bytes,
        [&](websocket::Opcode opcode, const std::string& payload) {
          if (opcode == websocket::Opcode::kClose) is_well = false;
          if (opcode == websocket::Opcode::kPing)
            control += websocket::frame_head(websocket::Opcode::kPong, payload.size()) + payload;
        },
        [&](std::string_view piece, bool begins) {
          if (channel_ports_.empty()) return feed(piece);
          take_from_channel(piece, begins, connect);
        });
    is_well = is_well && fed.ok();
  } else {
    feed(bytes);
  }
  if (!control.empty()) client_->push(std::move(control));
  if (!send(std::move(answer)) || !is_well) leave();
}

void PortForward::read_from_pod(Connection& connection) {
  char buffer[32 * 1024];
  const ssize_t count = ::recv(connection.socket.get(), buffer, sizeof buffer, 0);
  if (count > 0) {
    send_data(connection.data, {buffer, static_cast<std::size_t>(count)});
  } else if (count == 0) {
    end(connection);
  } else if (errno != EAGAIN && errno != EINTR) {
    end(connection, std::string("the program in the pod has ended the connection: ") + std::strerror(errno));
  }
}

void PortForward::write_to_pod(Connection& connection) {
  while (!connection.unsent.empty()) {
    const ssize_t count =
        ::send(connection.socket.get(), connection.unsent.data(), connection.unsent.size(), MSG_NOSIGNAL);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) return;
    if (count < 0) {
      connection.unsent.clear();  // the program reads no more, but may still have sent something
      return;
    }
    connection.unsent.erase(0, static_cast<std::size_t>(count));
  }
  if (std::exchange(connection.client_ended, false)) ::shutdown(connection.socket.get(), SHUT_WR);
}

void PortForward::wait() {
  std::size_t unsent_bytes = 0;
  std::vector<pollfd> waits;
  for (const Connection& connection : connections_) {
    unsent_bytes += connection.unsent.size();
    const bool can_write = !connection.unsent.empty() || connection.client_ended;
    const short events = can_write ? POLLIN | POLLOUT : POLLIN;
    waits.push_back({connection.socket.get(), events, 0});  // poll() ignores negative descriptors
  }
  const bool has_room = unsent_bytes < kMostUnsentBytes;
  waits.push_back({has_room ? sent_->fd() : -1, POLLIN, 0});
  if (::poll(waits.data(), waits.size(), has_room ? -1 : kGoneCheckMs) <= 0) return;
  for (std::size_t i = 0; i < connections_.size(); ++i)
    if ((waits[i].revents & (POLLIN | POLLHUP | POLLERR)) != 0) read_from_pod(connections_[i]);
}

void PortForward::run(const Connect& connect, std::atomic<std::size_t>& of_node) {
  of_node_ = &of_node;
  http::allow_pauses(*exchange_, http::kLongestPauseMs);
  http::upgrade(*exchange_, headers_, [sent = sent_](std::string_view bytes) { return sent->push(bytes); });
  open_channels(connect);
  while (!client_->token().stop_requested()) {
    std::size_t unsent_bytes = 0;
    for (Connection& connection : connections_) {
      if (connection.socket) write_to_pod(connection);
      // Shrink the buffer. Otherwise each connection would keep the memory of its largest burst.
      if (connection.unsent.capacity() > 4 * connection.unsent.size()) connection.unsent.shrink_to_fit();
      unsent_bytes += connection.unsent.size();
    }
    std::erase_if(connections_, [](const Connection& connection) { return connection.over; });
    if (!channel_ports_.empty() && connections_.empty()) {  // a client without SPDY cannot reconnect
      client_->push(websocket::close_frame(1000));
      break;
    }
    if (unsent_bytes < kMostUnsentBytes) read(connect);
    if (!client_->token().stop_requested()) wait();
  }
  connections_.clear();
  exchange_->end();
}

}  // namespace coxswain::kubelet
