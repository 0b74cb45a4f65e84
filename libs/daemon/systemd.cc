#include "libs/daemon/systemd.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/log/log.h"

namespace coxswain {
namespace {

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// `place` is a path, or "@" and an abstract name. On failure, returns false and sets errno.
bool send_notification(const Descriptor& sender, const std::string& place, std::string_view message) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const std::size_t length = place.copy(address.sun_path, sizeof(address.sun_path));
  if (place.starts_with('@')) address.sun_path[0] = '\0';
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length);
  return ::sendto(sender.get(), message.data(), message.size(), MSG_NOSIGNAL,
                  reinterpret_cast<const sockaddr*>(&address), size) >= 0;
}

}  // namespace

std::jthread notify_systemd(std::function<bool()> is_alive) {
  const std::string place = variable("NOTIFY_SOCKET");
  if (place.empty()) return {};
  // The socket stays open, so that a daemon that has run out of descriptors can still send.
  Descriptor sender(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  const timeval patience{5, 0};  // systemd's queue may be full while the machine boots
  ::setsockopt(sender.get(), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
  if (!send_notification(sender, place, "READY=1"))
    log_warning("cannot notify systemd", {{"socket", place}, {"error", std::strerror(errno)}});
  const std::int64_t interval_us = parse_int64(variable("WATCHDOG_USEC")).value_or(0);
  const std::string watched = variable("WATCHDOG_PID");
  if (interval_us <= 0 || (!watched.empty() && watched != std::to_string(::getpid()))) return {};
  const std::int64_t pause_ms = std::clamp<std::int64_t>(interval_us / 3'000, 1, 3'600'000);
  return std::jthread(
      [place, pause_ms, sender = std::move(sender), is_alive = std::move(is_alive)](std::stop_token stop) {
        do {
          if (is_alive()) send_notification(sender, place, "WATCHDOG=1");
        } while (sleep_for_ms(pause_ms, stop));
      });
}

}  // namespace coxswain
