#include "services/kube-proxy/health_ports.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <span>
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

std::shared_ptr<const Descriptor> open_health_port(std::uint16_t port) {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_port = htons(port);
  const int yes = 1;
  if (!socket || ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
      ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&place), sizeof place) != 0 ||
      ::listen(socket.get(), SOMAXCONN) != 0)
    return nullptr;
  return std::make_shared<const Descriptor>(std::move(socket));
}

// Half of the descriptors are for the ports, and half for their clients.
std::size_t half_of_descriptors() {
  static const std::size_t half = descriptors_for_connections(raise_descriptor_limit()) / 2;
  return half;
}

// The connections whose request has not arrived yet. TCP_DEFER_ACCEPT cannot keep them in the kernel instead:
// once silent clients have filled the queue of handshakes, it defers nothing.
class HealthClients {
 public:
  void accept_from(const Descriptor& listener, const std::string& answer) {
    for (int i = 0; i < kAtOnce; ++i) {
      Client client{Descriptor(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK)),
                    answer};
      if (!client.socket) return;
      if (!is_finished(client)) clients_.push_back(std::move(client));
      if (clients_.size() > most_) clients_.pop_front();
    }
  }

  void add_to(std::vector<pollfd>& waiting) const {
    for (const Client& client : clients_) waiting.push_back({client.socket.get(), POLLIN, 0});
  }

  // `polled` has the entries of add_to().
  void serve(std::span<const pollfd> polled) {
    for (std::size_t i = 0; i < polled.size(); ++i) {
      if (polled[i].revents != 0 && is_finished(clients_[i])) clients_[i].socket = Descriptor();
    }
    std::erase_if(clients_, [](const Client& client) { return !client.socket; });
  }

 private:
  static constexpr int kAtOnce = 64;
  struct Client {
    Descriptor socket;
    std::string answer;
  };

  // Every request gets the same answer.
  static bool is_finished(const Client& client) {
    char request[8192];
    const ssize_t size = ::recv(client.socket.get(), request, sizeof request, 0);
    if (size > 0) (void)::send(client.socket.get(), client.answer.data(), client.answer.size(), MSG_NOSIGNAL);
    return size >= 0 || errno != EAGAIN;
  }

  const std::size_t most_ = std::min<std::size_t>(1024, half_of_descriptors());
  std::deque<Client> clients_;  // the oldest first
};

}  // namespace

void HealthPorts::set(const std::map<std::string, std::shared_ptr<const ServicePlan>>& plans, bool in_place) {
  std::map<std::uint16_t, Port> ports;
  for (const auto& [name, plan] : plans) {
    if (plan->health_port == 0 || ports.size() == half_of_descriptors()) continue;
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
  HealthClients clients;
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
      waiting.resize(ports.size() + 1);
      clients.add_to(waiting);
      if (::poll(waiting.data(), waiting.size(), -1) <= 0) continue;
      clients.serve(std::span(waiting).subspan(ports.size() + 1));
      for (std::size_t i = 0; i < ports.size(); ++i) {
        if (waiting[i].revents != 0) clients.accept_from(*ports[i].socket, ports[i].answer);
      }
    }
  }
}

}  // namespace coxswain::proxy
