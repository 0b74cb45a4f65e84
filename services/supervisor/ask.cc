#include "services/supervisor/ask.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstring>
#include <string_view>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::supervisor {

Result<int> ask_health(const std::string& socket_path) {
  constexpr std::string_view kRequest =
      "GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
  constexpr std::string_view kVersion = "HTTP/1.1 ";
  constexpr timeval kPatience{.tv_sec = 5};
  sockaddr_un address{.sun_family = AF_UNIX};
  if (socket_path.size() >= sizeof address.sun_path)
    return make_error(ErrorCode::kInvalidArgument, "the path is too long for a socket: " + socket_path);
  socket_path.copy(address.sun_path, socket_path.size());
  const Descriptor daemon(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  for (const int limit : {SO_SNDTIMEO, SO_RCVTIMEO})  // SO_SNDTIMEO also limits connect()
    ::setsockopt(daemon.get(), SOL_SOCKET, limit, &kPatience, sizeof kPatience);
  std::string start(kVersion.size() + 3, '\0');
  if (::connect(daemon.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::send(daemon.get(), kRequest.data(), kRequest.size(), MSG_NOSIGNAL) < 0 ||
      ::recv(daemon.get(), start.data(), start.size(), MSG_WAITALL) < 0)
    return make_error(ErrorCode::kUnavailable, "no answer at " + socket_path + ": " + std::strerror(errno));
  const auto status = parse_uint64(start.substr(kVersion.size()));
  if (!start.starts_with(kVersion) || !status)
    return make_error(ErrorCode::kIo, "the program at " + socket_path + " does not answer with HTTP");
  return static_cast<int>(*status);
}

}  // namespace coxswain::supervisor
