#include "cli/streams/sockets.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <memory>

#include "cli/streams/failure.h"
#include "libs/common/base/host_port.h"
#include "libs/common/base/passed_sockets.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::streams {
namespace {

constexpr int kSocketType = SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
constexpr int kBacklog = 1024;

void turn_on(int socket, int level, int option) {
  const int on = 1;
  ::setsockopt(socket, level, option, &on, sizeof on);
}

}  // namespace

Result<Listening> listen_on_port(const std::string& ip, std::uint16_t port) {
  addrinfo hints{}, *found = nullptr;
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  if (::getaddrinfo(ip.c_str(), std::to_string(port).c_str(), &hints, &found) != 0)
    return refusal(ip + " is not a valid IP address");
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
  const std::string what = "listen on " + join_host_port(ip, port);
  Listening out{Descriptor(::socket(found->ai_family, kSocketType, 0))};
  if (!out.socket) return system_error(what);
  turn_on(out.socket.get(), SOL_SOCKET, SO_REUSEADDR);
  if (found->ai_family == AF_INET6) turn_on(out.socket.get(), IPPROTO_IPV6, IPV6_V6ONLY);
  if (::bind(out.socket.get(), found->ai_addr, found->ai_addrlen) != 0 ||
      ::listen(out.socket.get(), kBacklog) != 0)
    return system_error(what);
  out.address = listening_address(out.socket.get());
  out.port =
      static_cast<std::uint16_t>(parse_int64(out.address.substr(out.address.rfind(':') + 1)).value_or(0));
  return out;
}

Result<Listening> listen_on_path(const std::string& path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof address.sun_path)
    return refusal(path + " is too long for a socket: choose a shorter path");
  path.copy(address.sun_path, path.size());
  if (struct stat old; ::lstat(path.c_str(), &old) == 0 && S_ISSOCK(old.st_mode)) ::unlink(path.c_str());
  Listening out{Descriptor(::socket(AF_UNIX, kSocketType, 0)), path};
  const int socket = out.socket.get();
  // Linux gives the file the mode of the socket, so there is no moment in which others may connect.
  if (socket < 0 || ::fchmod(socket, 0600) != 0 ||
      ::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(socket, kBacklog) != 0)
    return system_error("listen on " + path);
  return out;
}

Descriptor accept_client(const Listening& listening) {
  Descriptor client(::accept4(listening.socket.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
  // Without a free descriptor, the client stays in the queue, and poll() reports it again at once.
  if (!client && (errno == EMFILE || errno == ENFILE)) sleep_for_ms(20, {});
  if (client && listening.port != 0) turn_on(client.get(), IPPROTO_TCP, TCP_NODELAY);
  return client;
}

Result<void> write_all(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = ::write(descriptor, bytes.data(), bytes.size());
    if (count >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(count));
    } else if (errno == EAGAIN) {
      pollfd wait{descriptor, POLLOUT, 0};
      ::poll(&wait, 1, -1);
    } else if (errno != EINTR) {
      return system_error("write");
    }
  }
  return {};
}

}  // namespace coxswain::cli::streams
