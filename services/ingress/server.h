// The thread of the proxy: it accepts clients, and serves their connections in rotation.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>

#include "libs/http/connection_table.h"
#include "services/ingress/connection.h"
#include "services/ingress/time_slices.h"

namespace coxswain::ingress {

// A listening port on all addresses of this machine. It closes when the last pointer to it is destroyed.
struct ListeningPort {
  Descriptor socket;
  std::uint16_t port = 0;
};
Result<std::shared_ptr<const ListeningPort>> open_door(std::uint16_t port);

inline constexpr std::size_t kHttp = 0, kHttps = 1;
using Doors = std::array<std::shared_ptr<const ListeningPort>, 2>;  // null: closed

class Server {
 public:
  // When there are more clients than `most_connections`, the address with the most connections loses the
  // connection that has been idle longest.
  static Result<std::unique_ptr<Server>> make(std::size_t most_connections);

  void set(std::shared_ptr<const Table> table, Doors doors);  // thread-safe; applies to all later requests
  void run(const std::stop_token& stop);

 private:
  Server() = default;
  void take_news();
  void accept_clients(std::size_t door);
  void make_due(std::uint64_t id);
  std::int64_t work(std::uint64_t id);  // returns how many microseconds it took
  void close(std::uint64_t id);
  void look_for_late_ones();

  std::mutex mutex_;
  std::shared_ptr<const Table> next_table_;  // guarded by mutex_
  Doors next_doors_;                         // guarded by mutex_

  std::size_t most_connections_ = 0;
  tls::Context context_;
  Descriptor epoll_, wake_;
  std::shared_ptr<const Table> table_;
  Doors doors_;
  std::map<std::uint64_t, std::unique_ptr<Connection>> connections_;
  http::ConnectionGroups by_address_;
  http::ConnectionGroups hellos_;  // the connections with an incomplete ClientHello
  TimeSlices due_;
  std::uint64_t last_id_ = 0;
  std::int64_t now_ms_ = 0, looked_ms_ = 0;
};

}  // namespace coxswain::ingress
