// Answers DNS queries over UDP and TCP. Names outside of the cluster are looked up at the node's own name
// servers.
#pragma once

#include <netinet/in.h>

#include <cstdint>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/threads/stream_threads.h"
#include "services/dns/names.h"

namespace coxswain::dns {

// The addresses in the lines "nameserver ADDRESS" of a resolv.conf; IPv4 only.
std::vector<std::uint32_t> name_servers(const std::string& resolv_conf);

class Server {
 public:
  // `clients`: the networks that get answers, besides this machine; empty: all. The limit stops attackers who
  // forge a victim's address to flood it with answers. kUnavailable: another program has the port.
  static Result<std::unique_ptr<Server>> listen(const std::string& address, std::uint16_t port,
                                                const Names& names, std::vector<std::uint32_t> others,
                                                std::vector<Ipv4Range> clients);
  void run(std::stop_token stop);  // until a stop is requested

 private:
  // A query of a client that another name server has to answer.
  struct Waiting {
    sockaddr_in client{};
    std::string message;  // of the client
    Query query;
    Question asked;               // what the other name server is asked: the alias, if there is one
    std::vector<Record> records;  // known already
    std::size_t server = 0;
    std::int64_t until_ms = 0;
    Descriptor socket;  // one per query, so that a forged answer must also guess the port
  };

  Server(Descriptor udp, Descriptor tcp, const Names& names, std::vector<std::uint32_t> others,
         std::vector<Ipv4Range> clients);
  bool may_ask(const sockaddr_in& client) const;
  void take_turn();
  void receive_query();
  void answer(const sockaddr_in& client, std::string_view message, const Query& query, Code code,
              const std::vector<Record>& records) const;
  void ask(Waiting waiting);
  void receive_answer(std::uint16_t id);
  void look_at_late_ones();
  void accept_client();
  void serve_client(const Descriptor& client) const;
  std::string ask_over_tcp(std::string_view message) const;

  const Descriptor udp_, tcp_;
  const Names& names_;
  const std::vector<std::uint32_t> others_;
  const std::vector<Ipv4Range> clients_allowed_;                      // empty: all
  std::map<std::uint16_t, Waiting> waiting_;                          // by the id of our own query
  StreamThreads clients_;                                             // over TCP, one each
  std::vector<std::weak_ptr<const std::uint32_t>> client_addresses_;  // of those that are still connected
};

}  // namespace coxswain::dns
