#include "services/kubelet/network/inside.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <string>
#include <system_error>
#include <thread>

namespace coxswain::kubelet {
namespace {

constexpr int kConnectMs = 5'000, kStopCheckMs = 20;

// Returns the errno, or 0 if the socket is connected.
template <typename Address>
int connect_to(const Address& address, Descriptor& socket, const std::stop_token& stop) {
  const auto& any = reinterpret_cast<const sockaddr&>(address);
  socket = Descriptor(::socket(any.sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (!socket) return errno;
  const int on = 1;
  ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (::connect(socket.get(), &any, sizeof address) == 0) return 0;
  if (errno != EINPROGRESS) return errno;
  for (int waited_ms = 0; waited_ms < kConnectMs; waited_ms += kStopCheckMs) {
    if (stop.stop_requested()) return ECANCELED;
    pollfd wait{socket.get(), POLLOUT, 0};
    if (::poll(&wait, 1, kStopCheckMs) <= 0) continue;
    int failure = 0;
    socklen_t size = sizeof failure;
    return ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &failure, &size) == 0 ? failure : errno;
  }
  return ETIMEDOUT;
}

}  // namespace

// setns() changes the network namespace of a single thread, so each task has a thread of its own.
Result<void> run_inside(pid_t process, const std::function<Result<void>()>& task) {
  const auto enter_and_run = [&]() -> Result<void> {
    const Descriptor network(
        ::open(("/proc/" + std::to_string(process) + "/ns/net").c_str(), O_RDONLY | O_CLOEXEC));
    if (!network || ::setns(network.get(), CLONE_NEWNET) != 0) {
      return make_error(ErrorCode::kNotFound, "the kubelet cannot enter the network of process " +
                                                  std::to_string(process) + ": " + std::strerror(errno));
    }
    return task();
  };
  Result<void> out;
  try {
    std::thread([&] { out = enter_and_run(); }).join();
  } catch (const std::system_error&) {
    return make_error(ErrorCode::kResourceExhausted, "this process cannot start more threads");
  }
  return out;
}

Result<Descriptor> connect_inside(pid_t process, std::uint16_t port, std::stop_token stop) {
  Descriptor out;
  COX_RETURN_IF_ERROR(run_inside(process, [&]() -> Result<void> {
    sockaddr_in v4{};
    v4.sin_family = AF_INET;
    v4.sin_port = htons(port);
    v4.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int failed = connect_to(v4, out, stop);
    if (failed == 0) return {};
    sockaddr_in6 v6{};
    v6.sin6_family = AF_INET6;
    v6.sin6_port = htons(port);
    v6.sin6_addr = in6addr_loopback;
    if (connect_to(v6, out, stop) == 0) return {};
    return make_error(ErrorCode::kUnavailable, "failed to connect to localhost:" + std::to_string(port) +
                                                   " inside the pod: " + std::strerror(failed));
  }));
  return out;
}

Result<Descriptor> connect_from_node(const std::string& pod_ip, std::uint16_t port, std::stop_token stop) {
  sockaddr_in pod{};
  pod.sin_family = AF_INET;
  pod.sin_port = htons(port);
  if (::inet_pton(AF_INET, pod_ip.c_str(), &pod.sin_addr) != 1)
    return make_error(ErrorCode::kNotFound,
                      "the pod has neither a visible process nor an address of its own");
  Descriptor out;
  const int failed = connect_to(pod, out, stop);
  if (failed == 0) return out;
  return make_error(ErrorCode::kUnavailable,
                    "failed to connect to " + pod_ip + ":" + std::to_string(port) +
                        " (with this container runtime, the program must listen on the pod's address): " +
                        std::strerror(failed));
}

}  // namespace coxswain::kubelet
