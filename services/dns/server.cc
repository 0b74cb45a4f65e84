#include "services/dns/server.h"

#include <arpa/inet.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <iterator>
#include <optional>
#include <random>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/base/ipv4.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"

namespace coxswain::dns {
namespace {

constexpr int kLookMs = 200;  // how often timeouts and stop requests are checked
// The limits for one sender in each round. The sender's last query may overrun the time limit.
constexpr int kQueriesAtOnce = 16;
constexpr std::chrono::microseconds kTimeAtOnce{500};

}  // namespace

std::vector<std::uint32_t> name_servers(const std::string& resolv_conf) {
  std::vector<std::uint32_t> out;
  for (const std::string& line : split(resolv_conf, '\n')) {
    constexpr std::string_view kWord = "nameserver";
    if (!std::string_view(trim(line)).starts_with(kWord)) continue;
    if (const auto address = parse_ipv4(trim(trim(line).substr(kWord.size())))) out.push_back(*address);
  }
  return out;
}

Server::Server(const Names& names, const Settings& settings)
    : names_(names),
      settings_(settings),
      epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      waiting_places_(settings.forwarded),
      client_places_(settings.connections) {}

Result<std::unique_ptr<Server>> Server::listen(const std::string& address, std::uint16_t port,
                                               const Names& names, const std::vector<std::uint32_t>& others,
                                               const std::vector<Ipv4Range>& clients,
                                               const Settings& settings) {
  const auto ipv4 = parse_ipv4(address);
  if (!ipv4)
    return make_error(ErrorCode::kInvalidArgument, "\"" + address + "\" is not a valid IPv4 address");
  std::unique_ptr<Server> server(new Server(names, settings));
  server->client_ranges_ = clients;
  for (const Ipv4Address other : others)
    server->others_.push_back(address_of(other, settings.port_of_others));
  COX_ASSIGN_OR_RETURN(server->udp_, open_queues(SOCK_DGRAM, *ipv4, port, clients));
  COX_ASSIGN_OR_RETURN(server->tcp_, open_queues(SOCK_STREAM, *ipv4, port, clients));
  for (Id queue = 0; queue < kQueues; ++queue) {
    if (!server->wait_for(server->udp_[queue].get(), EPOLLIN, queue) ||
        !server->wait_for(server->tcp_[queue].get(), EPOLLIN, kQueues + queue))
      return make_error(ErrorCode::kUnavailable,
                        std::string("cannot wait for DNS queries: ") + std::strerror(errno));
  }
  return server;
}

// Only the programs of this node can send from outside of the clients' networks. They share their slots,
// because each of them has all addresses of 127.0.0.0/8.
Ipv4Address Server::payer_of(Ipv4Address sender) const {
  const auto has_sender = [sender](const Ipv4Range& range) { return range.contains(sender); };
  return client_ranges_.empty() || std::ranges::any_of(client_ranges_, has_sender) ? sender : INADDR_LOOPBACK;
}

// Registers the socket with epoll. Closing the socket removes the registration.
bool Server::wait_for(int socket, std::uint32_t events, Id id) {
  epoll_event event{};
  event.events = events;
  event.data.u64 = id;
  return ::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, socket, &event) == 0 ||
         (errno == EEXIST && ::epoll_ctl(epoll_.get(), EPOLL_CTL_MOD, socket, &event) == 0);
}

void Server::run(std::stop_token stop) {
  while (!stop.stop_requested()) contain("DNS", [this] { do_round(); });
}

// Waits for ready sockets and serves them. Sockets that do not fit into this round come first in the next
// round.
void Server::do_round() {
  epoll_event ready[1024];
  const int count = ::epoll_wait(epoll_.get(), ready, static_cast<int>(std::size(ready)), kLookMs);
  spent_ = {};
  for (int i = 0; i < count; ++i) handle(ready[i].data.u64);
  look_at_late_ones();
}

// Repeats `work` while it returns true, and while the senders of this queue have time left in this round.
template <typename Work>
void Server::in_time_of(std::size_t queue, int most_times, const Work& work) {
  for (int i = 0; i < most_times && spent_[queue] < kTimeAtOnce; ++i) {
    const auto began = std::chrono::steady_clock::now();
    const bool has_more = work();
    spent_[queue] += std::chrono::steady_clock::now() - began;
    if (!has_more) return;
  }
}

void Server::handle(Id id) {
  const std::size_t queue = id % kQueues;
  if (id < kQueues) return in_time_of(queue, kQueriesAtOnce, [&] { return receive_query(udp_[queue]); });
  if (id < 2 * kQueues) return in_time_of(queue, kQueriesAtOnce, [&] { return accept_client(tcp_[queue]); });
  // The query or connection may have been displaced earlier in this round.
  if (waiting_.contains(id)) receive_answer(id);
  if (clients_.contains(id)) serve_client(id);
}

void Server::look_at_late_ones() {
  const std::int64_t now = system_clock().now_ms();
  if (now < next_look_ms_) return;
  next_look_ms_ = now + kLookMs;
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const auto one = next++;
    if (now >= one->second.until_ms) ask_next(one->first);
  }
  for (auto next = clients_.begin(); next != clients_.end();) {
    const auto one = next++;
    Connection& connection = *one->second.connection;
    if (connection.is_late(now)) wait_or_end(one->first, connection.give_up(now));
  }
}

void Server::send_to(const sockaddr_in& client, std::string_view message) const {
  ::sendto(udp_[queue_of(ipv4_of(client))].get(), message.data(), message.size(), MSG_NOSIGNAL,
           generic(client), sizeof client);
}

void Server::answer(const sockaddr_in& client, std::string_view message, const Query& query, Code code,
                    const std::vector<Record>& records) const {
  send_to(client, make_answer(message, query, code, records, query.most_bytes));
}

void Server::fail(const Waiting& waiting) const {
  if (!waiting.is_probe) answer(waiting.client, waiting.message, waiting.query, kServerFailure, {});
}

bool Server::receive_query(const Descriptor& socket) {
  char buffer[4096];
  sockaddr_in client{};
  socklen_t size = sizeof client;
  const ssize_t count =
      ::recvfrom(socket.get(), buffer, sizeof buffer, 0, reinterpret_cast<sockaddr*>(&client), &size);
  if (count < 0) return false;
  const std::string_view message(buffer, static_cast<std::size_t>(count));
  const std::optional<Query> query = parse_query(message);
  if (!query) return true;
  Names::Answer known = names_.resolve(query->question, system_random().next());
  if (known.is_ours && known.alias.empty()) {
    answer(client, message, *query, known.exists ? kNoError : kNoSuchName, known.records);
    return true;
  }
  Question asked = query->question;
  if (!known.alias.empty()) asked.name = known.alias;
  forward({client, std::string(message), *query, std::move(asked), std::move(known.records), 0, 0, 0, {}});
  return true;
}

std::size_t Server::first_server() const {
  return system_clock().now_ms() < substitute_until_ms_ ? substitute_ : 0;
}

// A pod can make the first upstream resolver slow by querying a name that the pod controls. That must not
// divert all queries to another resolver, which may lack the internal names. So the first resolver is skipped
// only while it also fails to answer a probe query that pods cannot influence.
void Server::note_answer(const Waiting& waiting) {
  constexpr std::int64_t kSubstituteMs = 30'000;
  const std::size_t server = (waiting.first_server + waiting.next_server - 1) % others_.size();
  const std::int64_t now = system_clock().now_ms();
  if (waiting.is_probe) {
    substitute_ = server;
    substitute_until_ms_ = now + kSubstituteMs;
  } else if (server != 0 && now >= next_probe_ms_) {
    next_probe_ms_ = now + kSubstituteMs / 3;
    const std::string message = make_query(0, {"", kSoa});
    forward({.message = message, .query = *parse_query(message), .is_probe = true});
  }
}

void Server::forward(Waiting waiting) {
  const Id id = next_id_++;
  const Places::Outcome place = waiting_places_.take(payer_of(ipv4_of(waiting.client)), id);
  if (!place.taken) return fail(waiting);
  if (place.displaced) fail(end_waiting(*place.displaced));
  waiting.first_server = waiting.is_probe ? 0 : first_server();
  waiting_.emplace(id, std::move(waiting));
  ask_next(id);
}

// Sends the query to the next upstream resolver.
void Server::ask_next(Id id) {
  static std::random_device random;  // a predictable id would allow forged answers
  Waiting& waiting = waiting_.at(id);
  while (waiting.next_server < others_.size()) {
    const sockaddr_in& server = others_[(waiting.first_server + waiting.next_server++) % others_.size()];
    waiting.asked_id = static_cast<std::uint16_t>(random());
    waiting.until_ms = system_clock().now_ms() + settings_.answer_ms;
    const std::string query = waiting.records.empty()
                                  ? forwarded_query(waiting.message, waiting.query, waiting.asked_id)
                                  : make_query(waiting.asked_id, waiting.asked);
    // A connected socket receives only datagrams from this server.
    waiting.socket = Descriptor(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    if (::connect(waiting.socket.get(), generic(server), sizeof server) == 0 &&
        ::send(waiting.socket.get(), query.data(), query.size(), MSG_NOSIGNAL) >= 0 &&
        wait_for(waiting.socket.get(), EPOLLIN, id))
      return;
  }
  fail(end_waiting(id));
}

Server::Waiting Server::end_waiting(Id id) {
  Waiting waiting = std::move(waiting_.at(id));
  waiting_.erase(id);
  waiting_places_.give_back(payer_of(ipv4_of(waiting.client)), id);
  return waiting;
}

void Server::receive_answer(Id id) {
  char buffer[4096];
  const ssize_t count = ::recv(waiting_.at(id).socket.get(), buffer, sizeof buffer, 0);
  if (count < 0 && errno != EAGAIN && errno != EINTR) return ask_next(id);  // the server is unreachable
  if (count < 12) return;
  std::string message(buffer, static_cast<std::size_t>(count));
  if (waiting_.at(id).asked_id != static_cast<std::uint16_t>(static_cast<std::uint8_t>(message[0]) << 8 |
                                                             static_cast<std::uint8_t>(message[1])))
    return;
  const Waiting waiting = end_waiting(id);
  note_answer(waiting);
  if (waiting.is_probe) return;
  if (waiting.records.empty()) {  // relay the answer unchanged, with the client's query id
    message[0] = static_cast<char>(waiting.query.id >> 8);
    message[1] = static_cast<char>(waiting.query.id & 0xff);
    return send_to(waiting.client, message);
  }
  send_to(waiting.client, make_alias_answer(waiting.message, waiting.query, waiting.records,
                                            waiting.asked.name, message, waiting.query.most_bytes));
}

bool Server::accept_client(const Descriptor& socket) {
  sockaddr_in from{};
  socklen_t size = sizeof from;
  Descriptor client(
      ::accept4(socket.get(), reinterpret_cast<sockaddr*>(&from), &size, SOCK_CLOEXEC | SOCK_NONBLOCK));
  if (!client) return false;
  const Id id = next_id_++;
  const Places::Outcome place = client_places_.take(payer_of(ipv4_of(from)), id);
  if (!place.taken) return true;
  if (place.displaced) clients_.erase(*place.displaced);
  clients_.emplace(id, Client{ipv4_of(from),
                              std::make_unique<Connection>(std::move(client), names_, others_, first_server(),
                                                           settings_.step_ms, system_clock().now_ms())});
  wait_or_end(id, true);
  return true;
}

void Server::serve_client(Id id) {
  const Client& client = clients_.at(id);
  bool goes_on = true;
  in_time_of(queue_of(client.address), 1,
             [&] { return goes_on = client.connection->go_on(system_clock().now_ms()); });
  wait_or_end(id, goes_on);
}

// EPOLLONESHOT keeps the socket of an earlier step from reporting further events.
void Server::wait_or_end(Id id, bool goes_on) {
  const Client& client = clients_.at(id);
  const Connection& connection = *client.connection;
  if (goes_on && wait_for(connection.socket(), (connection.writes() ? EPOLLOUT : EPOLLIN) | EPOLLONESHOT, id))
    return;
  client_places_.give_back(payer_of(client.address), id);
  clients_.erase(id);
}

}  // namespace coxswain::dns
