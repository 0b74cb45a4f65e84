// One `kubectl port-forward`: any number of connections to programs in a pod, over the client's single
// connection.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "libs/common/files/descriptor.h"
#include "libs/common/threads/byte_queue.h"
#include "libs/http/blocking_stream.h"
#include "libs/http/spdy.h"
#include "libs/http/websocket.h"

namespace coxswain::kubelet {

class PortForward : public std::enable_shared_from_this<PortForward> {
 public:
  // Connects to a port of the pod; the socket does not block.
  using Connect = std::function<Result<Descriptor>(std::uint16_t port, std::stop_token stop)>;

  // kInvalidArgument, kPermissionDenied: the client asks for no protocol that is supported here.
  static Result<std::shared_ptr<PortForward>> make(std::shared_ptr<http::Exchange> exchange);
  // Answers 101, and passes bytes until the client leaves. It runs in a thread of its own. `of_node` counts
  // the connections of all sessions.
  void run(const Connect& connect, std::atomic<std::size_t>& of_node);
  void leave();  // any thread may call it

 private:
  struct CountDown {
    void operator()(std::atomic<std::size_t>* count) const { --*count; }
  };
  // The client opens two streams for each connection, and gives both the same id.
  struct Connection {
    std::string id;
    std::uint16_t port = 0;
    http::spdy::StreamId data = 0, error = 0;  // 0: not open yet
    Descriptor socket;
    std::string unsent;         // bytes queued for the pod
    bool client_ended = false;  // the client sends no more data
    bool over = false;
    std::unique_ptr<std::atomic<std::size_t>, CountDown> counted;
  };

  PortForward(std::shared_ptr<http::Exchange> exchange, http::Headers headers, bool over_web_socket,
              std::shared_ptr<ByteQueue> sent);
  bool send(std::string bytes);
  void send_data(http::spdy::StreamId stream, std::string_view bytes, bool last = false);
  void open_channels(const Connect& connect);
  void take_from_channel(std::string_view piece, bool begins, const Connect& connect);
  void read(const Connect& connect);
  void take(const http::spdy::Event& event, const Connect& connect);
  void open_stream(const http::spdy::Event& event, const Connect& connect);
  void end(Connection& connection, const std::string& error = {});
  void read_from_pod(Connection& connection);
  void write_to_pod(Connection& connection);
  void wait();
  bool may_add_connection() const;

  const std::shared_ptr<http::Exchange> exchange_;
  const std::shared_ptr<http::BlockingStream> client_;
  const http::Headers headers_;  // the headers of the 101 response
  const bool over_web_socket_;   // all bytes are in messages of a WebSocket
  const std::shared_ptr<ByteQueue> sent_;
  http::websocket::FrameReader frames_;
  http::spdy::Session session_;
  std::vector<Connection> connections_;
  // Client libraries speak no SPDY. They name their ports in the query, and each port has two channels of the
  // WebSocket. Channel N is treated as stream N + 1. Empty: the client speaks SPDY.
  std::vector<std::uint16_t> channel_ports_;
  http::spdy::StreamId arriving_ = 0;  // the stream of the current message
  std::atomic<std::size_t>* of_node_ = nullptr;
};

}  // namespace coxswain::kubelet
