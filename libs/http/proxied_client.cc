#include "libs/http/proxied_client.h"

#include <boost/asio/steady_timer.hpp>

#include "libs/common/base/address_group.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "libs/http/proxy_protocol.h"

namespace coxswain::http {
namespace {

class ProxiedClient final : public Guest, public std::enable_shared_from_this<ProxiedClient> {
 public:
  using Tcp = boost::asio::ip::tcp;

  ProxiedClient(Shared& shared, Tcp::socket socket, const Tcp::endpoint& balancer, OnProxiedClient done)
      : shared_(shared),
        socket_(std::move(socket)),
        deadline_(socket_.get_executor()),
        ip_(balancer.address().to_string()),
        port_(balancer.port()),
        done_(std::move(done)) {}
  ~ProxiedClient() override { close(); }

  void start(boost::asio::io_context& io) {
    // A header that is already there needs no slot, which could evict another connection.
    if (!read()) return;
    id_ = shared_.places.arrive(address_group(ip_));
    if (id_ == 0 || !shared_.places.settle(id_, weak_from_this(), io)) return;
    deadline_.expires_after(std::chrono::milliseconds(shared_.options.header_timeout_ms));
    deadline_.async_wait([weak = weak_from_this()](const boost::system::error_code& error) {
      if (const auto self = weak.lock(); self != nullptr && !error) self->close();
    });
    wait();
  }

  void close() noexcept override {
    leave();
    boost::system::error_code ignored;
    socket_.close(ignored);
  }

 private:
  void leave() noexcept {
    if (id_ != 0) shared_.places.leave(std::exchange(id_, 0));
  }

  // The pending wait is the only owner of this object.
  void wait() {
    socket_.async_wait(Tcp::socket::wait_read,
                       [self = shared_from_this()](const boost::system::error_code& error) {
                         contain("PROXY header", [&] {
                           if (!error && self->read()) self->wait();
                         });
                       });
  }

  // Returns true if more bytes must arrive.
  bool read() {
    Result<ProxyHeader> header = parse_proxy_header(bytes_);
    while (header.ok() && header->missing > 0) {
      const std::size_t had = bytes_.size();
      bytes_.resize(had + header->missing);
      boost::system::error_code error;
      bytes_.resize(had + socket_.read_some(boost::asio::buffer(&bytes_[had], header->missing), error));
      if (error) return error == boost::asio::error::would_block;
      header = parse_proxy_header(bytes_);
    }
    leave();
    if (!header.ok())
      report(header.error());
    else if (header->ip.empty())
      done_(std::move(socket_), ip_, port_);
    else
      done_(std::move(socket_), header->ip, header->port);
    return false;
  }

  void report(const Error& error) const {
    static LogThrottle throttle(60'000);
    if (!throttle.due()) return;
    log_warning(
        "closed a connection of a load balancer: make it send version 2 of the PROXY protocol, also for its "
        "health checks",
        {{"address", ip_}, {"error", error.message}});
  }

  Shared& shared_;
  Tcp::socket socket_;
  boost::asio::steady_timer deadline_;
  const std::string ip_;  // of the load balancer
  const std::uint16_t port_;
  const OnProxiedClient done_;
  ConnectionId id_ = 0;
  std::string bytes_;
};

}  // namespace

void await_proxy_header(Shared& shared, boost::asio::io_context& io, boost::asio::ip::tcp::socket socket,
                        const boost::asio::ip::tcp::endpoint& balancer, OnProxiedClient done) {
  std::make_shared<ProxiedClient>(shared, std::move(socket), balancer, std::move(done))->start(io);
}

}  // namespace coxswain::http
