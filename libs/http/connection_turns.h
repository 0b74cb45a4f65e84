// Schedules the connections of one I/O thread fairly. A "turn" is one chance for a connection to be served.
// If each connection were served as soon as its socket is ready, a client with 4,000 busy connections would
// be served 4,000 times as often as a daemon.
//
// Each rank (payer.h) has a queue, in which payers are served round-robin. The thread serves a few
// connections of each queue, and then polls its sockets again. So a request waits for a limited amount of
// work, however many connections, addresses and names the clients of other ranks have. Nothing is refused.
// The control plane does not wait.
//
// Only for the I/O thread.
#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>

#include "libs/http/payer.h"
#include "libs/http/stream_turns.h"

namespace coxswain::http {

class ConnectionTurns {
 public:
  using Task = StreamTurns::Task;
  // Runs a task on the I/O thread, after the work that is queued there. May throw when there is no memory.
  using Post = std::function<void(Task)>;
  // Unauthenticated clients are served less often, because checking a forged token costs ten times as much as
  // a usual request.
  static constexpr std::size_t kStrangersAtATime = 8, kKnownAtATime = 32;

  explicit ConnectionTurns(const Post& post, Clock* clock = nullptr);  // see StreamTurns for `clock`
  // Returns true if a connection of this rank may be served at once. Otherwise the caller must add() it.
  bool take_turn_now(Rank rank);
  // Among the tasks of one payer, a higher `urgency` comes first. Throws if there is no memory; the task is
  // then not queued.
  void add(Rank rank, std::string_view payer, Task task, std::size_t urgency = 0);
  // Reports that the current turn has sent a part of a large answer, which costs as much as many requests.
  void end_batch(Rank rank);
  // Called periodically. Resumes the queues if an earlier post failed for lack of memory.
  void look();

 private:
  struct Queue {
    Queue(std::size_t most, const Post& post, Clock* clock);
    const std::size_t at_a_time;
    StreamTurns turns;  // every task is due immediately
    std::size_t waiting = 0;
    std::size_t taken_now = 0;  // turns granted immediately since the last queued turn
  };
  std::array<std::unique_ptr<Queue>, kRanks> queues_;
};

}  // namespace coxswain::http
