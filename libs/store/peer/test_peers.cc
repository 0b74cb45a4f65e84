#include "libs/store/peer/test_peers.h"

namespace coxswain::store::testing {

PeerTls Authority::issue(const std::string& name, std::vector<std::string> groups) {
  const std::int64_t now_ms = system_clock().unix_ms();
  const pki::KeyPair ca = pki::ensure_ca(dir.path(), now_ms).value();
  pki::CertificateRequest request;
  request.common_name = name;
  request.organizations = std::move(groups);
  request.server = request.client = true;
  const pki::KeyPair pair =
      pki::ensure_certificate(dir.path(), "pair-" + std::to_string(++serial), ca, request, now_ms).value();
  return {ca.certificate_path, pair.certificate_path, pair.key_path};
}

Peer::Peer(Authority& authority, MemberId id, std::function<void(PeerOptions&)> change) {
  PeerOptions options;
  options.id = id;
  options.cluster = "blue";
  options.tls = authority.issue(member_name(id));
  options.io_timeout_ms = 10'000;  // a handshake takes long on a busy machine
  options.on_refusal = [this](const std::string& why) {
    const std::lock_guard lock(mutex);
    refusals += why + "\n";
  };
  options.on_stranger = [tell = options.on_refusal](const std::string& why) { tell("stranger: " + why); };
  options.on_warning = [tell = options.on_refusal](const std::string& why) { tell("warning: " + why); };
  if (change) change(options);
  transport = TlsTransport::open(std::move(options)).value();
  REQUIRE(transport->start(*this).ok());
}

void Peer::receive(raft::Message message) {
  const std::lock_guard lock(mutex);
  mail.push_back(std::move(message));
}

Result<std::unique_ptr<EngineCopy>> Peer::start_copy() {
  if (full) return make_error(ErrorCode::kResourceExhausted, "no space left for a state");
  ++copies;
  return engine->start_copy();
}

void Peer::receive_state(raft::Message message, std::unique_ptr<EngineCopy> copy) {
  const std::lock_guard lock(mutex);
  REQUIRE(engine->adopt(std::move(copy)).ok());
  states.push_back(std::move(message));
}

std::size_t Peer::mails() {
  const std::lock_guard lock(mutex);
  return mail.size();
}

std::string Peer::all_refusals() {
  const std::lock_guard lock(mutex);
  return refusals;
}

bool Peer::refused(const std::string& words) {
  const std::lock_guard lock(mutex);
  return refusals.contains(words);
}

Relay::Relay(PeerAddress to, std::size_t cut_after, int cuts, bool answers)
    : to_(std::move(to)), cut_after_(cut_after), answers_(answers), cuts_(cuts) {
  listener_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  address_ = loopback(0);
  socklen_t size = sizeof address_;
  REQUIRE(::bind(listener_, reinterpret_cast<sockaddr*>(&address_), size) == 0);
  REQUIRE(::listen(listener_, 8) == 0);
  REQUIRE(::getsockname(listener_, reinterpret_cast<sockaddr*>(&address_), &size) == 0);
  thread_ = std::thread([this] { run(); });
}

Relay::~Relay() {
  stopping_ = true;
  thread_.join();
  ::close(listener_);
}

sockaddr_in Relay::loopback(std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  return address;
}

void Relay::run() {
  while (!stopping_) {
    pollfd waiter{listener_, POLLIN, 0};
    if (::poll(&waiter, 1, 20) <= 0) continue;
    const int from = ::accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
    threads_.emplace_back([this, from, number = ++connections_] { serve(from, number); });
  }
  for (std::thread& thread : threads_) thread.join();
}

void Relay::serve(int from, int number) {
  const int to = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in address = loopback(to_.port);
  std::size_t here = 0;
  if (::connect(to, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0)
    while (!stopping_ && pass(from, to, number, &here)) continue;
  ::close(from);
  ::close(to);
}

bool Relay::pass(int from, int to, int number, std::size_t* here) {
  pollfd waiters[] = {{from, POLLIN, 0}, {to, POLLIN, 0}};
  if (::poll(waiters, 2, 20) < 0) return false;
  for (int i = 0; i < 2; ++i) {
    if (waiters[i].revents == 0) continue;
    char buffer[16384];
    const ssize_t n = ::recv(i == 0 ? from : to, buffer, sizeof buffer, 0);
    if (n <= 0) return false;
    if (i == 0) {
      bytes_ += static_cast<std::size_t>(n);
      *here += static_cast<std::size_t>(n);
    }
    if (answers_ == (i == 1) && *here > cut_after_ && cuts_-- > 0) return false;
    if (i == 0 && number == swallowed_) continue;
    std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms_));
    for (ssize_t sent = 0; sent < n;) {
      const ssize_t more =
          ::send(i == 0 ? to : from, buffer + sent, static_cast<std::size_t>(n - sent), MSG_NOSIGNAL);
      if (more <= 0) return false;
      sent += more;
    }
  }
  return true;
}

}  // namespace coxswain::store::testing
