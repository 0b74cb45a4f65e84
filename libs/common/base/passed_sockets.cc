#include "libs/common/base/passed_sockets.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "libs/common/base/strings.h"

namespace coxswain {
namespace {

constexpr int kFirst = 3;
constexpr std::uint64_t kMost = 64;

std::vector<int> read_environment() {
  const char* process = std::getenv("LISTEN_PID");
  const char* count = std::getenv("LISTEN_FDS");
  std::vector<int> out;
  if (process == nullptr || count == nullptr || std::to_string(getpid()) != process) return out;
  const std::uint64_t passed = std::min(parse_uint64(count).value_or(0), kMost);
  for (int fd = kFirst; fd < kFirst + static_cast<int>(passed); ++fd) {
    if (fcntl(fd, F_SETFD, FD_CLOEXEC) == 0) out.push_back(fd);
  }
  return out;
}

// The lock belongs to this process, not to the socket, which other processes may share. The kernel releases
// it when the process closes the socket or exits.
bool lock(int fd) {
  struct flock whole {};
  whole.l_type = F_WRLCK;
  whole.l_whence = SEEK_SET;
  return fcntl(fd, F_SETLK, &whole) == 0;
}

}  // namespace

PassedSockets& PassedSockets::of_process() {
  static PassedSockets sockets(read_environment());
  return sockets;
}

Result<int> PassedSockets::take(const std::string& ip, std::uint16_t port) {
  const std::string host = !ip.contains(':') ? ip : "[" + ip + "]";
  const std::string wanted = host + ":" + std::to_string(port);
  const std::lock_guard guard(mutex_);
  for (auto fd = left_.begin(); fd != left_.end(); ++fd) {
    if (listening_address(*fd) != wanted) continue;
    if (!lock(*fd)) {
      return make_error(ErrorCode::kUnavailable,
                        "another process serves " + wanted + " (" + std::strerror(errno) + ")");
    }
    const int taken = *fd;
    left_.erase(fd);
    return taken;
  }
  return -1;
}

std::string listening_address(int descriptor) {
  int listens = 0;
  socklen_t size = sizeof(listens);
  if (getsockopt(descriptor, SOL_SOCKET, SO_ACCEPTCONN, &listens, &size) != 0 || listens == 0) return {};
  sockaddr_storage address{};
  size = sizeof(address);
  if (getsockname(descriptor, reinterpret_cast<sockaddr*>(&address), &size) != 0) return {};
  char text[INET6_ADDRSTRLEN] = {};
  if (address.ss_family == AF_INET) {
    const auto& v4 = reinterpret_cast<const sockaddr_in&>(address);
    inet_ntop(AF_INET, &v4.sin_addr, text, sizeof(text));
    return std::string(text) + ":" + std::to_string(ntohs(v4.sin_port));
  }
  if (address.ss_family != AF_INET6) return {};
  const auto& v6 = reinterpret_cast<const sockaddr_in6&>(address);
  inet_ntop(AF_INET6, &v6.sin6_addr, text, sizeof(text));
  return "[" + std::string(text) + "]:" + std::to_string(ntohs(v6.sin6_port));
}

}  // namespace coxswain
