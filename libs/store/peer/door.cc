#include "libs/store/peer/door.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <thread>
#include <vector>

#include "libs/common/base/address_group.h"

namespace coxswain::store {
namespace {

constexpr int kBacklog = 4096;  // the kernel caps it; an attacker would quickly fill a short backlog
// The most connections to accept before the waiting connections are polled again.
constexpr std::size_t kAtOnce = 256;
constexpr auto kNoDescriptors = std::chrono::milliseconds(20);

std::string host_of(const sockaddr_storage& from) {
  char text[INET6_ADDRSTRLEN] = "";
  const void* const address =
      from.ss_family == AF_INET6
          ? static_cast<const void*>(&reinterpret_cast<const sockaddr_in6*>(&from)->sin6_addr)
          : &reinterpret_cast<const sockaddr_in*>(&from)->sin_addr;
  ::inet_ntop(from.ss_family, address, text, sizeof text);
  return text;
}

}  // namespace

std::string own_listen_address(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICHOST;
  addrinfo* found = nullptr;
  if (host == "localhost" || ::getaddrinfo(host.c_str(), nullptr, &hints, &found) == 0) {
    if (found != nullptr) ::freeaddrinfo(found);
    return host;
  }
  hints.ai_flags = 0;
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return "0.0.0.0";
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, &::freeaddrinfo);
  sockaddr_storage first{};
  std::memcpy(&first, found->ai_addr, found->ai_addrlen);
  const std::string address = host_of(first);
  return address.rfind("127.", 0) == 0 || address == "::1" ? "0.0.0.0" : address;
}

Result<std::unique_ptr<Door>> Door::open(const std::string& address, std::uint16_t port, Limits limits) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_PASSIVE;
  addrinfo* found = nullptr;
  const std::string where = address + ":" + std::to_string(port);
  const int code = ::getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found);
  if (code != 0) return make_error(ErrorCode::kInvalidArgument, where + ": " + ::gai_strerror(code));
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> addresses(found, &::freeaddrinfo);
  const int listener = ::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  const int on = 1;
  ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(listener, found->ai_addr, found->ai_addrlen) != 0 || ::listen(listener, kBacklog) != 0) {
    const int reason = errno;
    ::close(listener);
    return make_error(
        ErrorCode::kUnavailable,
        "cannot listen for other members on " + where + ": " + std::strerror(reason) +
            (reason == EADDRNOTAVAIL ? "; the other members reach this one at an address that "
                                       "this machine does not have: say where "
                                       "to listen with --peer-bind-address"
                                     : "; stop the program that uses it, or choose another port"));
  }
  sockaddr_storage bound{};
  socklen_t size = sizeof bound;
  ::getsockname(listener, reinterpret_cast<sockaddr*>(&bound), &size);
  const std::uint16_t real =
      ntohs(bound.ss_family == AF_INET6 ? reinterpret_cast<sockaddr_in6*>(&bound)->sin6_port
                                        : reinterpret_cast<sockaddr_in*>(&bound)->sin_port);
  return std::make_unique<Door>(listener, real, limits);
}

Door::~Door() {
  ::close(listener_);
  for (const Silent& one : silent_) ::close(one.fd);
}

void Door::wait(std::chrono::milliseconds at_most, const OnSpeaker& on_speaker) {
  std::vector<pollfd> waiters{{listener_, POLLIN, 0}};
  for (const Silent& one : silent_) waiters.push_back({one.fd, POLLIN, 0});
  ::poll(waiters.data(), waiters.size(), static_cast<int>(at_most.count()));
  hand_over_speakers(on_speaker);
  accept_waiting();
  hand_over_speakers(on_speaker);
  close_overdue();
}

void Door::hand_over_speakers(const OnSpeaker& on_speaker) {
  std::vector<pollfd> waiters;
  for (const Silent& one : silent_) waiters.push_back({one.fd, POLLIN, 0});
  if (waiters.empty() || ::poll(waiters.data(), waiters.size(), 0) <= 0) return;
  auto at = silent_.begin();
  for (const pollfd& waiter : waiters) {
    const auto one = at++;
    if (waiter.revents == 0) continue;
    const Silent speaker = std::move(*one);
    silent_.erase(one);
    on_speaker(speaker.fd, speaker.address);
  }
}

void Door::accept_waiting() {
  for (std::size_t i = 0; i < kAtOnce; ++i) {
    sockaddr_storage from{};
    socklen_t size = sizeof from;
    const int fd = ::accept4(listener_, reinterpret_cast<sockaddr*>(&from), &size, SOCK_CLOEXEC);
    if (fd < 0 && (errno == EMFILE || errno == ENFILE)) {
      if (close_oldest(nullptr)) continue;
      std::this_thread::sleep_for(kNoDescriptors);  // avoids a busy loop around poll()
      return;
    }
    if (fd < 0) return;
    arrive(fd, host_of(from));
  }
}

void Door::arrive(int fd, const std::string& ip) {
  Silent one{fd, address_group(ip), std::chrono::steady_clock::now()};
  const auto same = [&one](const Silent& other) { return other.address == one.address; };
  const auto of_address = static_cast<std::size_t>(std::count_if(silent_.begin(), silent_.end(), same));
  BusiestAddress count;
  for (const Silent& other : silent_) count.add(other.address);
  const std::string busiest(count.get());
  if (of_address >= limits_.silent_of_address)
    close_oldest(&one.address);
  else if (silent_.size() >= limits_.silent)
    close_oldest(&busiest);
  silent_.push_back(std::move(one));
}

bool Door::close_oldest(const std::string* address) {
  const auto oldest = std::find_if(silent_.begin(), silent_.end(), [address](const Silent& one) {
    return address == nullptr || one.address == *address;
  });
  if (oldest == silent_.end()) return false;
  ::close(oldest->fd);
  silent_.erase(oldest);
  return true;
}

void Door::close_overdue() {
  const auto overdue = std::chrono::steady_clock::now() - limits_.silence;
  while (!silent_.empty() && silent_.front().since < overdue) close_oldest(nullptr);
}

}  // namespace coxswain::store
