#include "libs/http/server.h"

#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <thread>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "libs/common/base/address_group.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/descriptors.h"
#include "libs/common/base/host_port.h"
#include "libs/common/base/passed_sockets.h"
#include "libs/common/base/text_map.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/http/connection.h"
#include "libs/http/front.h"
#include "libs/http/handshakes.h"
#include "libs/http/io_thread.h"
#include "libs/http/proxied_client.h"
#include "libs/http/renewing_tls.h"

namespace coxswain::http {
namespace {

using tcp = boost::asio::ip::tcp;

// How often a process tries to take over a shared port. After the process that has the port was killed,
// connections are refused for at most this time.
constexpr std::chrono::milliseconds kTakeOver{20};

constexpr std::size_t kMostAbandoned = 1024;  // for each payer

NamedPayer user_of_certificate(const Request& head) { return {head.peer.common_name, Rank::kUser}; }

std::size_t places_for(const ServerOptions& options) {
  return std::min(options.max_connections, descriptors_for_connections(raise_descriptor_limit()));
}

// Throws if the kernel has no memory for watching the socket.
tcp::socket moved_to(boost::asio::io_context& io, tcp::socket socket) {
  const tcp protocol = socket.local_endpoint().protocol();
  tcp::socket moved(io);
  const int fd = socket.release();
  boost::system::error_code error;
  moved.assign(protocol, fd, error);
  if (!error) return moved;
  ::close(fd);
  throw boost::system::system_error(error);
}

// The connections of one I/O thread. About twice a second it looks for expired deadlines.
class ConnectionThread {
 public:
  explicit ConnectionThread(Shared& shared) : loop_(shared), thread_(loop_.io) {}

  // `each_sweep` is called on this thread about twice a second.
  void start(std::function<void()> each_sweep) {
    thread_.start([this, each_sweep = std::move(each_sweep)] {
      each_sweep();
      sweep();
    });
  }

  IoLoop& loop() { return loop_; }

  void adopt(tcp::socket socket, std::unique_ptr<Transport> transport, Connection::Client client) {
    auto connection =
        std::make_shared<Connection>(loop_, std::move(socket), std::move(transport), std::move(client));
    connections_.push_back(connection);
    connection->start();
  }

  void drain() {
    loop_.draining.store(true);
    boost::asio::post(loop_.io, [this] {
      for (auto& weak : connections_) {
        if (auto connection = weak.lock()) connection->drain();
      }
    });
  }

  // Notifies the handlers of all open streams that their clients are gone.
  void stop() {
    thread_.stop([this] {
      for (auto& weak : connections_) {
        if (auto connection = weak.lock()) connection->close();
      }
    });
  }

 private:
  void sweep() {
    const std::int64_t now_ms = system_clock().now_ms();
    loop_.streams.look(now_ms);
    loop_.connections.look();
    std::size_t kept = 0;
    for (std::size_t i = 0; i < connections_.size(); ++i) {
      auto connection = connections_[i].lock();
      if (connection != nullptr) connection->check(now_ms);
      if (connection == nullptr || connection->closed()) continue;
      if (kept != i) connections_[kept] = std::move(connections_[i]);
      ++kept;
    }
    connections_.resize(kept);
  }

  IoLoop loop_;
  std::vector<std::weak_ptr<Connection>> connections_;  // I/O thread only
  IoThread thread_;
};

// A listening port. After an error, such as a lack of descriptors, it stops accepting until the next sweep.
struct Listener {
  explicit Listener(boost::asio::io_context& io) : acceptor(io), pause(io) {}
  tcp::acceptor acceptor;
  boost::asio::steady_timer pause;
  bool accepting = false;  // used only by the accepting thread
};

class ServerImpl final : public Server {
 public:
  ServerImpl(const ServerOptions& options, Handler handler, Gate gate, const FrontOptions& front)
      : shared_(options, places_for(options), std::move(handler), std::move(gate), front.payer_of,
                front.label_own_error),
        options_(shared_.options),
        proxy_sources_(front.proxy_sources) {}
  ~ServerImpl() override { shutdown(0); }

  Result<void> start(Protocols protocols) {
    if (options_.tls_enabled) {
      COX_ASSIGN_OR_RETURN(tls_, make_renewing_tls_context(options_.tls, protocols));
    }
    for (int i = 0; i < std::max(options_.io_threads, 1); ++i) {
      threads_.push_back(std::make_unique<ConnectionThread>(shared_));
    }
    for (int i = 0; tls_ != nullptr && i < std::max(options_.handshake_threads, 1); ++i) {
      handshakes_.push_back(std::make_unique<Handshakes>(
          shared_, *tls_,
          [this](tcp::socket socket, std::unique_ptr<Transport> transport, Connection::Client client) {
            welcome(std::move(socket), std::move(transport), std::move(client));
          }));
    }
    COX_ASSIGN_OR_RETURN(listener_, listen(options_.port));
    port_ = listener_->acceptor.local_endpoint().port();
    const std::function<void()> accepting = [this] { accept_again(); }, nothing = [] {};
    for (std::size_t i = 0; i < threads_.size(); ++i)
      threads_[i]->start(i == 0 && tls_ == nullptr ? accepting : nothing);
    for (auto& thread : handshakes_) thread->start();
    if (tls_ != nullptr) accepting_thread_.start(accepting);
    return {};
  }

  Result<void> share(std::uint16_t port) override {
    if (port == 0 || take_over_ != nullptr)
      return make_error(ErrorCode::kInvalidArgument, "share() needs a port, and can be called once");
    take_over_ = std::make_unique<boost::asio::steady_timer>(accepting_io());
    boost::asio::post(accepting_io(), [this, port] { take_shared(port); });
    return {};
  }

  std::uint16_t port() const override { return port_; }

  void shutdown(std::int64_t grace_ms) override {
    if (stopped_.exchange(true) || listener_ == nullptr) return;  // null: never started
    const std::function<void()> refuse = [this] {
      boost::system::error_code ignored;
      listener_->acceptor.close(ignored);
      if (shared_listener_ != nullptr) shared_listener_->acceptor.close(ignored);
    };
    if (tls_ != nullptr)
      accepting_thread_.stop(refuse);
    else
      boost::asio::post(accepting_io(), refuse);
    for (auto& thread : handshakes_) thread->stop();
    for (auto& thread : threads_) thread->drain();
    const std::int64_t deadline_ms = system_clock().now_ms() + grace_ms;
    while (shared_.open.load() > 0 && system_clock().now_ms() < deadline_ms)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    for (auto& thread : threads_) thread->stop();
  }

 private:
  // Retries until the other process has released the port. SO_REUSEPORT would let several processes bind it
  // at once, but would also admit any other process with the same uid, including root in a container.
  void take_shared(std::uint16_t port) {
    if (stopped_.load()) return;
    auto taken = listen(port);
    if (taken.ok()) {
      shared_listener_ = *std::move(taken);
      log_info("serving the shared port", {{"port", std::to_string(port)}});
      return accept(*shared_listener_);
    }
    take_over_->expires_after(kTakeOver);
    take_over_->async_wait([this, port](const boost::system::error_code& error) {
      if (!error) take_shared(port);
    });
  }

  Result<std::unique_ptr<Listener>> listen(std::uint16_t port) {
    boost::system::error_code error;
    const auto address = boost::asio::ip::make_address(options_.address, error);
    if (error)
      return make_error(ErrorCode::kInvalidArgument,
                        "'" + options_.address + "' is not an IP address to listen on");
    const tcp::endpoint endpoint(address, port);
    const std::string where = options_.address + ":" + std::to_string(port);
    auto listener = std::make_unique<Listener>(accepting_io());
    tcp::acceptor* acceptor = &listener->acceptor;
    // The parent process opened this socket and keeps it open, so no other program can take the port.
    COX_ASSIGN_OR_RETURN(const int passed,
                         PassedSockets::of_process().take(endpoint.address().to_string(), port));
    if (passed >= 0) {
      acceptor->assign(endpoint.protocol(), passed, error);
      if (error) return make_error(ErrorCode::kUnavailable, "cannot use " + where + ": " + error.message());
      return listener;
    }
    acceptor->open(endpoint.protocol(), error);
    if (!error) acceptor->set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor->bind(endpoint, error);
    if (error == boost::asio::error::address_in_use) {
      return make_error(ErrorCode::kUnavailable,
                        "port " + std::to_string(port) + " on " + options_.address +
                            " is already in use: stop the program that holds it (ss -ltnp shows which) or "
                            "choose another port");
    }
    if (!error) acceptor->listen(4096, error);
    if (error)
      return make_error(ErrorCode::kUnavailable, "cannot listen on " + where + ": " + error.message());
    return listener;
  }

  void accept_again() {
    if (stopped_.load()) return;
    if (!listener_->accepting) accept(*listener_);
    if (shared_listener_ != nullptr && !shared_listener_->accepting) accept(*shared_listener_);
  }

  // With TLS, a thread does nothing but accept clients. The kernel's queue is not fair, so clients must not
  // wait there for the handshakes of others.
  boost::asio::io_context& accepting_io() { return tls_ != nullptr ? accepting_io_ : threads_[0]->loop().io; }

  ConnectionThread& next_thread() { return *threads_[next_++ % threads_.size()]; }

  void accept_after_pause(Listener& listener) {
    listener.pause.expires_after(std::chrono::milliseconds(1));
    listener.pause.async_wait([this, &listener](const boost::system::error_code& error) {
      listener.accepting = false;
      if (!error && !stopped_.load()) accept(listener);
    });
    listener.accepting = true;
  }

  void accept(Listener& listener) {
    if (shared_.places.has_backlog()) return accept_after_pause(listener);
    ConnectionThread* const target = tls_ == nullptr ? &next_thread() : nullptr;
    listener.acceptor.async_accept(
        target != nullptr ? target->loop().io : accepting_io(),
        [this, target, &listener](const boost::system::error_code& error, tcp::socket socket) {
          listener.accepting = false;
          if (error || stopped_.load()) return;  // out of descriptors, perhaps: accept_again() tries later
          contain("new connection", [&] { receive(target, std::move(socket)); });
          accept(listener);
        });
    listener.accepting = true;
  }

  // `target` is null with TLS: the handshake comes first.
  void receive(ConnectionThread* target, tcp::socket socket) {
    boost::system::error_code error;
    socket.non_blocking(true, error);
    socket.set_option(tcp::no_delay(true), error);
    const int on = 1;
    setsockopt(socket.native_handle(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(on));
    // If a pod does not read its input, the client's FIN waits behind that input, and only a probe finds that
    // the client is gone. The kernel's default would keep the user's slot for two hours.
    const int idle_seconds = 60;
    setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_KEEPIDLE, &idle_seconds, sizeof(idle_seconds));
    // Without this limit, the kernel buffers up to 4 MiB of unsent data for each connection. The limit does
    // not apply to data that is already in flight.
    setsockopt(socket.native_handle(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &kLeastUnsentBytes,
               sizeof(kLeastUnsentBytes));
    const auto remote = socket.remote_endpoint(error);
    if (error) return;
    const std::string host = remote.address().to_string();
    if (!proxy_sources_.contains(host)) return admit(target, std::move(socket), host, remote.port());
    await_proxy_header(shared_, accepting_io_, std::move(socket), remote,
                       [this](tcp::socket proxied, const std::string& ip, std::uint16_t port) {
                         admit(nullptr, std::move(proxied), ip, port);
                       });
  }

  void admit(ConnectionThread* target, tcp::socket socket, const std::string& host, std::uint16_t port) {
    Connection::Client client;
    client.name = join_host_port(host, port);
    client.address = address_group(host);
    client.tls = tls_ != nullptr;
    client.is_balancer = proxy_sources_.contains(host);
    client.id = shared_.places.arrive(client.address);
    if (client.id == 0) return;
    if (target == nullptr) {
      const ConnectionId id = client.id;
      if (!contain("new connection", [&] { begin_handshake(std::move(socket), std::move(client)); }))
        shared_.places.leave(id);
      return;
    }
    auto transport = plain_transport(socket.native_handle());
    adopt(*target, std::move(socket), std::move(transport), std::move(client));
  }

  // Each address has one handshake thread. So one machine cannot keep more than one processor busy.
  void begin_handshake(tcp::socket socket, Connection::Client client) {
    Handshakes& thread = *handshakes_[hash_text(client.address) % handshakes_.size()];
    // If the client loses its slot on the way, this counts it towards the backlog of that thread.
    if (!shared_.places.settle(client.id, {}, thread.io())) return;
    boost::asio::post(thread.io(), [&thread, socket = moved_to(thread.io(), std::move(socket)),
                                    client = std::move(client)]() mutable {
      contain("new connection", [&] { thread.add(std::move(socket), std::move(client)); });
    });
  }

  // The handshake is done: the socket moves to the thread that will serve it.
  void welcome(tcp::socket socket, std::unique_ptr<Transport> transport, Connection::Client client) {
    ConnectionThread& target = next_thread();
    adopt(target, moved_to(target.loop().io, std::move(socket)), std::move(transport), std::move(client));
  }

  void adopt(ConnectionThread& target, tcp::socket socket, std::unique_ptr<Transport> transport,
             Connection::Client client) {
    boost::asio::post(target.loop().io,
                      [&target, socket = std::move(socket), transport = std::move(transport),
                       client = std::move(client)]() mutable {
                        target.adopt(std::move(socket), std::move(transport), std::move(client));
                      });
  }

  Shared shared_;
  const ServerOptions& options_;
  const ProxySources proxy_sources_;
  std::shared_ptr<TlsContext> tls_;
  std::vector<std::unique_ptr<ConnectionThread>> threads_;
  std::vector<std::unique_ptr<Handshakes>> handshakes_;  // empty without TLS
  boost::asio::io_context accepting_io_{1};
  IoThread accepting_thread_{accepting_io_};  // runs only with TLS
  std::unique_ptr<Listener> listener_;
  std::unique_ptr<Listener> shared_listener_;             // null while another process has the port
  std::unique_ptr<boost::asio::steady_timer> take_over_;  // set by share()
  std::atomic<std::size_t> next_{0};
  std::uint16_t port_ = 0;
  std::atomic<bool> stopped_{false};
};

}  // namespace

Shared::Shared(const ServerOptions& o, std::size_t most_connections, Handler handle, Gate judge,
               PayerOf name_payer, std::function<void(Headers&)> label)
    : options(o),
      handler(std::move(handle)),
      gate(std::move(judge)),
      payer_of(name_payer ? std::move(name_payer) : user_of_certificate),
      label_own_error(std::move(label)),
      places(most_connections),
      requests(o.max_request_bytes_held, o.max_request_bytes_held / 4, o.max_request_bytes_held / 32),
      answers(o.max_answer_bytes_held, o.max_answer_bytes_held / 4, o.max_answer_bytes_held / 8),
      unread(2 * o.max_answer_bytes_held, o.max_answer_bytes_held / 2, o.max_answer_bytes_held / 4),
      abandoned(64 * kMostAbandoned, kMostAbandoned, kMostAbandoned / 16) {}

Result<std::unique_ptr<Server>> serve(const ServerOptions& options, Handler handler, Gate gate) {
  return serve(options, std::move(handler), std::move(gate), nullptr);
}

Result<std::unique_ptr<Server>> serve(const ServerOptions& options, Handler handler, Gate gate,
                                      PayerOf payer_of, Protocols protocols) {
  return serve_front(options, std::move(handler), std::move(gate), {std::move(payer_of), protocols});
}

Result<std::unique_ptr<Server>> serve_front(const ServerOptions& options, Handler handler, Gate gate,
                                            FrontOptions front) {
  if (!front.proxy_sources.empty() && !options.tls_enabled)
    return make_error(ErrorCode::kInvalidArgument, "the PROXY protocol needs a server with TLS");
  auto server = std::make_unique<ServerImpl>(options, std::move(handler), std::move(gate), front);
  COX_RETURN_IF_ERROR(server->start(front.protocols));
  return std::unique_ptr<Server>(std::move(server));
}

}  // namespace coxswain::http
