#include "libs/netfilter/socket.h"

#include <fcntl.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "libs/netfilter/message.h"

namespace coxswain::netfilter {
namespace {

constexpr int kReceiveBytes = 4 << 20;  // enough for about 30,000 error replies
constexpr std::size_t kAnswerBytes = 256 << 10;

Error system_error(const std::string& what) {
  const int number = errno;
  const ErrorCode code = number == EPERM || number == EACCES ? ErrorCode::kPermissionDenied : ErrorCode::kIo;
  return make_error(code, what + ": " + std::strerror(number));
}

// An NLMSG_ERROR message: an acknowledgement when its error is 0.
KernelError read_refusal(const nlmsghdr& header, std::string_view body) {
  KernelError out;
  nlmsgerr answer;
  if (body.size() < sizeof answer) return {header.nlmsg_seq, EPROTO, "a short answer"};
  std::memcpy(&answer, body.data(), sizeof answer);
  out.sequence = answer.msg.nlmsg_seq;
  out.error = -answer.error;
  if (header.nlmsg_flags & NLM_F_ACK_TLVS) {
    std::size_t start = sizeof answer;
    // Without NETLINK_CAP_ACK, a copy of the refused message precedes the attributes.
    if (!(header.nlmsg_flags & NLM_F_CAPPED)) start += answer.msg.nlmsg_len - sizeof(nlmsghdr);
    if (start <= body.size()) {
      const auto text = AttributeReader(body.substr(start)).find(NLMSGERR_ATTR_MSG);
      if (text) out.message = std::string(text->substr(0, text->find('\0')));
    }
  }
  return out;
}

// Calls visit(header, body) for each message in `bytes`; stops when it returns false.
template <typename Visit>
bool each_message(std::string_view bytes, Visit&& visit) {
  nlmsghdr header;
  while (bytes.size() >= sizeof header) {
    std::memcpy(&header, bytes.data(), sizeof header);
    if (header.nlmsg_len < sizeof header || header.nlmsg_len > bytes.size()) return true;
    if (!visit(header, bytes.substr(sizeof header, header.nlmsg_len - sizeof header))) return false;
    bytes.remove_prefix(std::min<std::size_t>((header.nlmsg_len + 3u) & ~3u, bytes.size()));
  }
  return true;
}

}  // namespace

Result<Socket> Socket::open(int protocol) {
  const int descriptor = ::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol);
  if (descriptor < 0) return system_error("cannot open a netlink socket");
  Socket out(descriptor);
  sockaddr_nl address{};
  address.nl_family = AF_NETLINK;
  if (::bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0)
    return system_error("cannot bind a netlink socket");
  const int on = 1;
  ::setsockopt(descriptor, SOL_NETLINK, NETLINK_EXT_ACK, &on, sizeof on);
  ::setsockopt(descriptor, SOL_NETLINK, NETLINK_CAP_ACK, &on, sizeof on);
  ::setsockopt(descriptor, SOL_SOCKET, SO_RCVBUFFORCE, &kReceiveBytes, sizeof kReceiveBytes);
  return out;
}

Socket::~Socket() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

void Socket::drain() {
  char rest[4096];
  while (::recv(descriptor_, rest, sizeof rest, MSG_DONTWAIT | MSG_TRUNC) > 0 || errno == ENOBUFS) {
  }
}

Result<void> Socket::write(std::string_view messages) {
  drain();
  // The kernel accepts a request only in one piece, so the socket's send buffer must be large enough for it.
  const int size = static_cast<int>(std::min<std::size_t>(messages.size() + (64 << 10), 1 << 30));
  ::setsockopt(descriptor_, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof size);
  sockaddr_nl kernel{};
  kernel.nl_family = AF_NETLINK;
  ssize_t sent = 0;
  do {
    sent = ::sendto(descriptor_, messages.data(), messages.size(), 0,
                    reinterpret_cast<const sockaddr*>(&kernel), sizeof kernel);
  } while (sent < 0 && errno == EINTR);
  if (sent < 0) return system_error("cannot send " + std::to_string(messages.size()) + " bytes to netfilter");
  return {};
}

Result<std::vector<KernelError>> Socket::send(std::string_view messages) {
  COX_RETURN_IF_ERROR(write(messages));
  std::vector<KernelError> refusals;
  bool answered = false;
  std::string buffer(kAnswerBytes, '\0');
  while (true) {
    const ssize_t size = ::recv(descriptor_, buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (size < 0 && errno == EINTR) continue;
    // Some error replies did not fit into the receive buffer. The received ones suffice to report the
    // failure.
    if (size < 0 && errno == ENOBUFS && !refusals.empty()) continue;
    if (size < 0 && errno != EAGAIN) return system_error("no answer from netfilter");
    if (size <= 0) break;
    each_message({buffer.data(), static_cast<std::size_t>(size)},
                 [&](const nlmsghdr& header, std::string_view body) {
                   if (header.nlmsg_type != NLMSG_ERROR) return true;
                   answered = true;
                   KernelError refusal = read_refusal(header, body);
                   if (refusal.error != 0) refusals.push_back(std::move(refusal));
                   return true;
                 });
  }
  if (!answered) return make_error(ErrorCode::kInternal, "netfilter did not answer");
  return refusals;
}

Result<void> Socket::dump(std::string_view request, const std::function<void(std::string_view)>& visit) {
  return dump_while(request, [&](std::string_view body) {
    visit(body);
    return true;
  });
}

Result<std::string> Socket::first_answer(std::string_view request) {
  COX_ASSIGN_OR_RETURN(Socket socket, open());
  std::string first;
  COX_RETURN_IF_ERROR(socket.dump_while(request, [&](std::string_view body) {
    first = body;
    return false;
  }));
  return first;
}

Result<void> Socket::dump_while(std::string_view request, const std::function<bool(std::string_view)>& more) {
  COX_RETURN_IF_ERROR(write(request));
  std::string buffer(kAnswerBytes, '\0');
  int error = 0;
  bool interrupted = false, done = false;
  while (!done) {
    const ssize_t size = ::recv(descriptor_, buffer.data(), buffer.size(), 0);
    if (size < 0 && errno == EINTR) continue;
    if (size < 0 && errno == ENOBUFS)
      return make_error(ErrorCode::kUnavailable, "netfilter's answer did not fit into the socket buffer");
    if (size <= 0) return system_error("no answer from netfilter");
    each_message({buffer.data(), static_cast<std::size_t>(size)},
                 [&](const nlmsghdr& header, std::string_view body) {
                   if (header.nlmsg_flags & NLM_F_DUMP_INTR) interrupted = true;
                   if (header.nlmsg_type == NLMSG_DONE || header.nlmsg_type == NLMSG_ERROR) {
                     if (body.size() >= sizeof error) std::memcpy(&error, body.data(), sizeof error);
                     done = true;
                     return false;
                   }
                   done = body.size() >= sizeof(nfgenmsg) && !more(body.substr(sizeof(nfgenmsg)));
                   return !done;
                 });
  }
  if (error != 0) {
    errno = -error;
    if (errno == ENOENT) return make_error(ErrorCode::kNotFound, "netfilter has no such object");
    return system_error("the netlink dump failed");
  }
  if (interrupted) return make_error(ErrorCode::kUnavailable, "the kernel table changed while it was listed");
  return {};
}

}  // namespace coxswain::netfilter
