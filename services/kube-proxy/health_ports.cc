#include "services/kube-proxy/health_ports.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <utility>
#include <vector>

#include "libs/client/resource.h"
#include "libs/common/base/descriptors.h"
#include "libs/common/json/json.h"
#include "libs/common/log/log.h"

namespace coxswain::proxy {
namespace {

// The response has the same format as in Kubernetes' kube-proxy.
std::string health_answer(const ServicePlan& plan, bool in_place) {
  const client::NamespacedName service = client::split_key(plan.name);
  const std::string body = json::write(json::Value::object(
      {{"service", json::Value::object({{"namespace", service.ns}, {"name", service.name}})},
       {"localEndpoints", plan.ready_here},
       {"serviceProxyHealthy", in_place}}));
  return std::string(in_place && plan.ready_here > 0 ? "HTTP/1.1 200 OK"
                                                     : "HTTP/1.1 503 Service Unavailable") +
         "\r\nContent-Type: application/json\r\nConnection: close\r\nX-Load-Balancing-Endpoint-Weight: " +
         std::to_string(plan.ready_here) + "\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
         body;
}

// The kernel defers a connection until its request arrives, so a silent client uses no resources of this
// process.
std::shared_ptr<const Descriptor> open_health_port(std::uint16_t port) {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_port = htons(port);
  const int yes = 1, wait_s = 10;
  if (!socket || ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      ::setsockopt(socket.get(), IPPROTO_TCP, TCP_DEFER_ACCEPT, &wait_s, sizeof wait_s) != 0 ||
      ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&place), sizeof place) != 0 ||
      ::listen(socket.get(), SOMAXCONN) != 0)
    return nullptr;
  return std::make_shared<const Descriptor>(std::move(socket));
}

// Every request gets the same answer.
void answer_health_check(const Descriptor& listener, const std::string& answer) {
  const Descriptor client(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
  char request[8192];
  if (client && ::recv(client.get(), request, sizeof request, 0) > 0)
    (void)::send(client.get(), answer.data(), answer.size(), MSG_NOSIGNAL);
}

}  // namespace

void HealthPorts::set(const std::map<std::string, std::shared_ptr<const ServicePlan>>& plans, bool in_place) {
  static const std::size_t most = descriptors_for_connections(raise_descriptor_limit());
  std::map<std::uint16_t, Port> ports;
  for (const auto& [name, plan] : plans) {
    if (plan->health_port == 0 || ports.size() == most) continue;
    const auto open = ports_.find(plan->health_port);
    auto socket = open != ports_.end() ? open->second.socket : open_health_port(plan->health_port);
    if (socket)
      ports[plan->health_port] = {std::move(socket), health_answer(*plan, in_place)};
    else if (const std::string why = std::strerror(errno); throttle_.due())
      log_warning("cannot listen at the healthCheckNodePort of a Service; trying again",
                  {{"service", name}, {"port", std::to_string(plan->health_port)}, {"error", why}});
  }
  if (ports == ports_) return;
  {
    const std::lock_guard lock(mutex_);
    ports_ = std::move(ports);
  }
  if (!thread_.joinable()) {
    wake_ = Descriptor(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
    thread_ = std::jthread([this](const std::stop_token& stop) { serve(stop); });
  }
  ::eventfd_write(wake_.get(), 1);
}

void HealthPorts::serve(const std::stop_token& stop) {
  const std::stop_callback on_stop(stop, [this] { ::eventfd_write(wake_.get(), 1); });
  while (!stop.stop_requested()) {
    std::vector<Port> ports;
    {
      const std::lock_guard lock(mutex_);
      for (const auto& [number, port] : ports_) ports.push_back(port);
    }
    std::vector<pollfd> waiting;
    for (const Port& port : ports) waiting.push_back({port.socket->get(), POLLIN, 0});
    waiting.push_back({wake_.get(), POLLIN, 0});
    for (eventfd_t count = 0; ::eventfd_read(wake_.get(), &count) != 0;) {
      if (::poll(waiting.data(), waiting.size(), -1) <= 0) continue;
      for (std::size_t i = 0; i < ports.size(); ++i) {
        if (waiting[i].revents != 0) answer_health_check(*ports[i].socket, ports[i].answer);
      }
    }
  }
}

}  // namespace coxswain::proxy
