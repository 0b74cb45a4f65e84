#include "services/supervisor/sockets.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "libs/common/base/passed_sockets.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"

namespace coxswain::supervisor {
namespace {

constexpr int kBacklog = 4096;

Result<sockaddr_in> parse_address(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  const auto port = colon == std::string::npos ? std::nullopt : parse_uint64(text.substr(colon + 1));
  sockaddr_in out{};
  out.sin_family = AF_INET;
  if (!port || *port == 0 || *port > 65535 ||
      inet_pton(AF_INET, text.substr(0, colon).c_str(), &out.sin_addr) != 1)
    return make_error(ErrorCode::kInvalidArgument, "not an address like 0.0.0.0:6443");
  out.sin_port = htons(static_cast<std::uint16_t>(*port));
  return out;
}

Result<Descriptor> listen_at(const std::string& text) {
  COX_ASSIGN_OR_RETURN(const sockaddr_in address, parse_address(text));
  Descriptor fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  // SO_REUSEADDR allows the bind while connections of a previous daemon are still in TIME_WAIT.
  setsockopt(fd.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
  if (bind(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0 ||
      listen(fd.get(), kBacklog) != 0)
    return make_error(ErrorCode::kUnavailable, std::strerror(errno));
  return fd;
}

}  // namespace

std::vector<int> Sockets::open(const std::vector<std::string>& addresses) {
  std::vector<int> out;
  for (const std::string& address : addresses) {
    auto known = sockets_.find(address);
    if (known == sockets_.end()) {
      Result<Descriptor> opened = listen_at(address);
      if (!opened.ok()) {
        log_warning("cannot open a listening socket for a daemon; the daemon will try to open it itself",
                    {{"address", address}, {"error", opened.error().message}});
        continue;
      }
      known = sockets_.emplace(address, *std::move(opened)).first;
    }
    out.push_back(known->second.get());
  }
  return out;
}

void Sockets::take_back(const Process& daemon, const std::vector<std::string>& addresses) {
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    const int number = kFirstPassed + static_cast<int>(i);
    Descriptor fd(static_cast<int>(syscall(SYS_pidfd_getfd, daemon.end.get(), number, 0)));
    if (!fd) continue;  // the daemon has closed the socket, or the kernel denies access
    const std::string address = listening_address(fd.get());
    if (std::ranges::contains(addresses, address)) sockets_.try_emplace(address, std::move(fd));
  }
}

void Sockets::keep(const std::set<std::string>& addresses) {
  std::erase_if(sockets_, [&](const auto& socket) { return addresses.count(socket.first) == 0; });
}

}  // namespace coxswain::supervisor
