// Schedules the connections of one I/O thread fairly. A "turn" is one chance for a connection to be served.
// If each connection were served as soon as its socket is ready, a client with 4,000 busy connections would
// be served 4,000 times as often as a daemon.
//
// Each rank (payer.h) has a queue, in which payers are served round-robin. The thread serves a few
// connections of each queue, and then polls its sockets again. So a request waits for a limited amount of
// work, however many connections, addresses and names the clients of other ranks have. Nothing is refused.
// The control plane does not wait.
//
// A payer "floods" a thread if it gets large answers while many of its connections wait, or if many of its
// connections send their first requests at once. As long as other payers are active, it is paced: its turns
// are short, and the thread pauses between them (decision 0075).
//
// Only for the I/O thread.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <string_view>

#include "libs/http/payer.h"
#include "libs/http/stream_turns.h"

namespace coxswain::http {

// What the I/O threads of a server tell each other. A flood on one thread takes processors from all of them.
struct Floods {
  std::atomic<std::size_t> latest{0};            // the hash of a payer that has just flooded, or 0
  std::atomic<std::int64_t> others_until_ms{0};  // other payers count as active until then
};

class ConnectionTurns {
 public:
  using Task = StreamTurns::Task;
  // Runs a task on the I/O thread, after the work that is queued there. May throw when there is no memory.
  using Post = std::function<void(Task)>;
  // Unauthenticated clients are served less often, because checking a forged token costs ten times as much as
  // a usual request.
  static constexpr std::size_t kStrangersAtATime = 8, kKnownAtATime = 32;
  static constexpr std::size_t kFloodTurns = 32;
  // A request has the urgency 0, an answer 1 plus its sent bytes. So only begun answers reach this one.
  static constexpr std::size_t kReservedUrgency = 2;
  static constexpr std::int64_t kPauseUs = 200, kFloodMs = 100, kActiveMs = 1'000;
  // More first requests in this time are a flood. Handshakes cannot finish this fast, so the client has
  // opened these connections earlier.
  static constexpr std::size_t kBurstRequests = 16;
  static constexpr std::int64_t kBurstMs = 5;

  // `post_after_pause` waits for kPauseUs. The thread does its other work meanwhile.
  ConnectionTurns(const Post& post, const Post& post_after_pause, Clock& clock, Floods& floods);
  // Returns true if a connection of this payer may be served at once. Otherwise the caller must add() it.
  bool take_turn_now(const Payer& payer);
  bool is_paced(const Payer& payer) const { return is_paced(*queues_[index_of(payer.rank)], payer.name); }
  // Among the tasks of one payer, a higher `urgency` comes first. Throws if there is no memory; the task is
  // then not queued.
  void add(Rank rank, std::string_view payer, Task task, std::size_t urgency = 0);
  // Adds a task of a paced payer that alternates with the payer's other tasks, instead of waiting for them.
  // It is for HTTP/2, where a Lease may share the connection with a list.
  void add_paced_apart(const Payer& payer, Task task);
  // Also true while the first requests of a paced payer are being read.
  bool has_many_waiting(const Payer& payer);
  // Reports that the current turn has read the first request of a connection. It also ends the batch.
  void count_first_request(const Payer& payer);
  // The name of the queue for a payer's connections that are not paced. Unlike a word, the prefix does not
  // make the name of another user.
  static std::string unpaced_name(const Payer& payer) { return '\n' + payer.name; }
  // Reports that the current turn has sent a part of a large answer, which costs as much as many requests.
  // `is_flood`: the payer floods even if few of its connections wait here, because its requests wait
  // elsewhere.
  void end_batch(const Payer& payer, bool is_flood = false);
  // Reports that an answer of this many turns begins. A paced payer's tasks with an urgency below
  // kReservedUrgency wait for that many turns, even if the answer cannot use them. Otherwise a slow reader
  // would have all of its answers built and begun at once.
  void reserve_turns(const Payer& payer, std::size_t turns);
  // Called periodically. Resumes the queues if an earlier post failed for lack of memory.
  void look();

 private:
  struct Flood {
    std::int64_t until_ms = 0;
    std::size_t reserved_turns = 0;
    std::int64_t burst_until_ms = 0;
    std::size_t first_requests = 0;  // in the kBurstMs before burst_until_ms
  };
  struct Queue {
    Queue(std::size_t most, const Post& post, const Post& post_after_pause, Clock& clock);
    void serve_paced(void (StreamTurns::*serve)(std::int64_t));
    const std::size_t at_a_time;
    StreamTurns turns;  // every task is due immediately
    StreamTurns paced;
    TextMap<Flood> floods;  // by payer
    bool serves_paced = false;
    std::size_t waiting = 0;    // the tasks in `turns`
    std::size_t taken_now = 0;  // turns granted immediately since the last queued turn
  };
  bool is_paced(const Queue& queue, std::string_view payer) const;
  void spend_reserved_turns(const Payer& payer);

  Clock& clock_;
  Floods& floods_;
  std::array<std::unique_ptr<Queue>, kRanks> queues_;
};

}  // namespace coxswain::http
