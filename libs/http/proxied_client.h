// Waits for the PROXY header (proxy_protocol.h) of a load balancer's connection, on the accepting thread.
#pragma once

#include <functional>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "libs/http/exchange.h"

namespace coxswain::http {

// Receives the socket, whose next byte is the client's first one. The connection has no slot any more.
using OnProxiedClient =
    std::function<void(boost::asio::ip::tcp::socket, const std::string& ip, std::uint16_t port)>;

// Until the header has arrived, the connection takes a slot under the address of the load balancer. It is
// closed if the header is wrong or late. The header is never optional, because a client could then send its
// own through a load balancer that adds none.
void await_proxy_header(Shared& shared, boost::asio::io_context& io, boost::asio::ip::tcp::socket socket,
                        const boost::asio::ip::tcp::endpoint& balancer, OnProxiedClient done);

}  // namespace coxswain::http
