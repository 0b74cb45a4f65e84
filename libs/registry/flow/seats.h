// Decides which requests may run. A running request occupies seats of its priority level. A free seat goes to
// the waiting flow that occupies the fewest seats, and ties are served round-robin. Pure; not thread-safe.
#pragma once

#include <list>
#include <map>
#include <string>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

struct LevelLimits {
  std::int64_t nominal = 0, lendable = 0, borrowable = 0;  // numbers of seats
  std::int64_t waiting = 0, waiting_in_flow = 0;           // numbers of requests
};

// Divides `total` seats among PriorityLevelConfigurations. The result is by name.
std::map<std::string, LevelLimits> divide_seats(const std::vector<json::Value>& levels, std::int64_t total);

class Seats {
 public:
  struct Flow;
  struct Level;
  // The owner of a request must keep it at its address between enter() and leave().
  class Request {
   public:
    std::int64_t seats = 1;
    // If its flow has no running request, this one runs even in a full level. So slow requests of some users
    // cannot lock out the others.
    bool has_own_seat = false;
    bool is_waiting() const { return flow_ != nullptr && !is_running_; }

   private:
    friend class Seats;
    Level* level_ = nullptr;
    Flow* flow_ = nullptr;
    bool is_running_ = false;
    std::list<Request*>::iterator place_;
  };
  using Started = std::vector<Request*>;
  enum class Outcome : std::uint8_t { kRuns, kWaits, kRefused };

  // A priority level that is removed still finishes the requests that it has accepted.
  Started configure(const std::map<std::string, LevelLimits>& limits);
  Outcome enter(Request& request, const std::string& level, const std::string& flow);
  // Frees the seats, or the slot in the queue. It may be called again, and for a refused request.
  Started leave(Request& request);

  using Rank = std::pair<std::int64_t, std::uint64_t>;  // occupied seats, then the round-robin position
  struct Flow {
    const std::string* name = nullptr;
    std::int64_t used = 0;
    std::uint64_t turn = 0;
    std::list<Request*> waiting;
  };

  struct Level {
    LevelLimits limits;
    std::int64_t used = 0, waiting = 0, dispatched = 0, refused = 0;
    TextMap<Flow> flows;          // the flows with requests
    std::map<Rank, Flow*> queue;  // the flows with waiting requests
  };
  const std::map<std::string, Level>& levels() const { return levels_; }

 private:
  bool fits(const Level& level, std::int64_t seats) const;
  void occupy(Level& level, Flow& flow, std::int64_t seats);
  void run(Request& request);
  void unqueue(Request& request);
  void start_first(Flow& flow, Started& started);
  void start_waiting(Started& started);

  std::map<std::string, Level> levels_;
  std::int64_t waiting_ = 0;
  std::uint64_t turns_ = 0;
};

}  // namespace coxswain::registry
