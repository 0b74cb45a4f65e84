// Answers DNS queries over UDP and TCP. Names outside of the cluster are forwarded to the node's upstream
// resolvers.
//
// One thread does everything, in rounds. No sender can starve the others: each has a queue
// of its own in the kernel (sockets.h), a limited time in each round, and a fair share of the TCP connections
// and of the queries that wait for upstream resolvers (places.h).
#pragma once

#include <netinet/in.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"
#include "services/dns/connection.h"
#include "services/dns/names.h"
#include "services/dns/places.h"
#include "services/dns/sockets.h"

namespace coxswain::dns {

// The addresses in the lines "nameserver ADDRESS" of a resolv.conf; IPv4 only.
std::vector<std::uint32_t> name_servers(const std::string& resolv_conf);

// Only tests change these settings.
struct Settings {
  Places::Limits forwarded{.all = 4096,
                           .of_sender = 256};  // queries over UDP that wait for upstream resolvers
  Places::Limits connections{.all = 256, .of_sender = 16};  // enough for one per pod of a /24
  std::int64_t answer_ms = 2'000;                           // the timeout for each upstream resolver over UDP
  std::int64_t step_ms = 5'000;                             // the timeout for each step of a TCP connection
  std::uint16_t port_of_others = 53;
};

class Server {
 public:
  // `clients`: the networks that get answers, besides this machine. An empty list allows all clients. The
  // limit stops attackers who forge a victim's address to flood it with answers. kUnavailable: another
  // process uses the port.
  static Result<std::unique_ptr<Server>> listen(const std::string& address, std::uint16_t port,
                                                const Names& names, const std::vector<std::uint32_t>& others,
                                                const std::vector<Ipv4Range>& clients,
                                                const Settings& settings = {});
  void run(std::stop_token stop);  // returns when a stop is requested

 private:
  using Id = Places::Id;

  // A client's query that waits for an upstream resolver.
  struct Waiting {
    sockaddr_in client{};
    std::string message;  // the client's original message
    Query query;
    Question asked;               // the question sent upstream; it names the alias, if any
    std::vector<Record> records;  // the records that were resolved locally
    std::size_t next_server = 0;
    std::uint16_t asked_id = 0;
    std::int64_t until_ms = 0;
    Descriptor socket;  // one per query, so that a forged answer must also guess the port
    std::size_t first_server = 0;
    bool is_probe = false;  // the query has no client: see note_answer()
  };

  struct Client {
    Ipv4Address address = 0;
    std::unique_ptr<Connection> connection;
  };

  Server(const Names& names, const Settings& settings);
  Ipv4Address payer_of(Ipv4Address sender) const;
  bool wait_for(int socket, std::uint32_t events, Id id);
  void do_round();
  void handle(Id id);
  template <typename Work>
  void in_time_of(std::size_t queue, int most_times, const Work& work);
  void look_at_late_ones();

  // Over UDP.
  bool receive_query(const Descriptor& socket);  // returns false if no query is waiting
  void send_to(const sockaddr_in& client, std::string_view message) const;
  void answer(const sockaddr_in& client, std::string_view message, const Query& query, Code code,
              const std::vector<Record>& records) const;
  std::size_t first_server() const;
  void note_answer(const Waiting& waiting);
  void forward(Waiting waiting);
  void ask_next(Id id);
  void receive_answer(Id id);
  Waiting end_waiting(Id id);
  void fail(const Waiting& waiting) const;

  // Over TCP.
  bool accept_client(const Descriptor& socket);  // returns false if no client is waiting
  void serve_client(Id id);
  void wait_or_end(Id id, bool goes_on);

  const Names& names_;
  const Settings settings_;
  std::vector<sockaddr_in> others_;
  std::size_t substitute_ = 0;  // the server that is asked first while others_[0] is silent
  std::int64_t substitute_until_ms_ = 0, next_probe_ms_ = 0;
  Descriptor epoll_;
  std::vector<Descriptor> udp_, tcp_;  // by queue_of()
  // An id identifies a socket in epoll events. udp_ and tcp_ use the lowest ids; waiting_ and clients_ use
  // the rest.
  Id next_id_ = 2 * kQueues;
  std::map<Id, Waiting> waiting_;
  std::map<Id, Client> clients_;
  std::vector<Ipv4Range> client_ranges_;
  Places waiting_places_, client_places_;
  // The time spent on each queue in this round.
  std::array<std::chrono::steady_clock::duration, kQueues> spent_{};
  std::int64_t next_look_ms_ = 0;
};

}  // namespace coxswain::dns
