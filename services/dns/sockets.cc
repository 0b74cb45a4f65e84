#include "services/dns/sockets.h"

#include <linux/filter.h>

#include <cerrno>
#include <cstring>
#include <string>
#include <utility>

#include "libs/common/log/log.h"

namespace coxswain::dns {
namespace {

constexpr int kBacklog = 64;
constexpr int kSendBytes = 64 << 10;  // limits the kernel's buffer for a TCP client that does not read

constexpr int kSenderInHeader = 12;
constexpr sock_filter kLoadSender{BPF_LD | BPF_W | BPF_ABS, 0, 0,
                                  static_cast<std::uint32_t>(SKF_NET_OFF + kSenderInHeader)};

// Returns a BPF filter that accepts only packets from `clients` or from this machine.
std::vector<sock_filter> only_from(const std::vector<Ipv4Range>& clients) {
  constexpr sock_filter kTake{BPF_RET | BPF_K, 0, 0, ~0u}, kDrop{BPF_RET | BPF_K, 0, 0, 0};
  constexpr std::uint32_t kLoopback = 1;  // the index of the loopback interface
  const auto skip_unless = [](std::uint32_t value) {
    return sock_filter{BPF_JMP | BPF_JEQ | BPF_K, 0, 1, value};
  };
  std::vector<sock_filter> out{
      {BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<std::uint32_t>(SKF_AD_OFF + SKF_AD_IFINDEX)},
      skip_unless(kLoopback),
      kTake};
  for (const Ipv4Range& range : clients) {
    const sock_filter keep_network{BPF_ALU | BPF_AND | BPF_K, 0, 0, ~(range.size() - 1)};
    out.insert(out.end(), {kLoadSender, keep_network, skip_unless(range.network), kTake});
  }
  out.push_back(kDrop);
  return out;
}

bool attach(const Descriptor& socket, int purpose, std::vector<sock_filter> steps) {
  const sock_fprog program{static_cast<unsigned short>(steps.size()), steps.data()};
  return ::setsockopt(socket.get(), SOL_SOCKET, purpose, &program, sizeof program) == 0;
}

bool set_option(const Descriptor& socket, int name, int value) {
  return ::setsockopt(socket.get(), SOL_SOCKET, name, &value, sizeof value) == 0;
}

Result<Descriptor> open_socket(int type, const sockaddr_in& place, bool shares_port,
                               const std::vector<Ipv4Range>& clients) {
  Descriptor socket(::socket(AF_INET, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const bool tcp = type == SOCK_STREAM;
  if (socket && (!shares_port || set_option(socket, SO_REUSEPORT, 1)) &&
      (!tcp || (set_option(socket, SO_REUSEADDR, 1) && set_option(socket, SO_SNDBUF, kSendBytes))) &&
      (clients.empty() || attach(socket, SO_ATTACH_FILTER, only_from(clients))) &&
      ::bind(socket.get(), generic(place), sizeof place) == 0 &&
      (!tcp || ::listen(socket.get(), kBacklog) == 0))
    return socket;
  const std::string why = std::strerror(errno);
  return make_error(ErrorCode::kUnavailable, "cannot answer DNS queries at " + ipv4_text(ipv4_of(place)) +
                                                 ":" + std::to_string(ntohs(place.sin_port)) + ": " + why);
}

// queue_of() as a BPF program.
bool choose_by_sender(const Descriptor& socket) {
  return attach(socket, SO_ATTACH_REUSEPORT_CBPF,
                {kLoadSender, {BPF_ALU | BPF_MOD | BPF_K, 0, 0, kQueues}, {BPF_RET | BPF_A, 0, 0, 0}});
}

}  // namespace

sockaddr_in address_of(Ipv4Address ipv4, std::uint16_t port) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_addr.s_addr = htonl(ipv4);
  out.sin_port = htons(port);
  return out;
}

Result<std::vector<Descriptor>> open_queues(int type, Ipv4Address address, std::uint16_t port,
                                            const std::vector<Ipv4Range>& clients) {
  const sockaddr_in place = address_of(address, port);
  // First checks that the port is free: shared sockets could bind it even if another DNS server already
  // runs.
  if (const Result<Descriptor> alone = open_socket(type, place, false, clients); !alone.ok())
    return alone.error();
  std::vector<Descriptor> out;
  while (out.size() < kQueues) {
    COX_ASSIGN_OR_RETURN(Descriptor socket, open_socket(type, place, true, clients));
    out.push_back(std::move(socket));
  }
  if (!choose_by_sender(out.front()))
    log_warning(
        "the kernel cannot give each pod its own socket queue, so one pod can crowd out the queries of "
        "others",
        {{"error", std::strerror(errno)}});
  return out;
}

}  // namespace coxswain::dns
