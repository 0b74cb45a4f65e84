#include "libs/http/connection_turns.h"

#include <cstdint>
#include <utility>

namespace coxswain::http {

ConnectionTurns::Queue::Queue(std::size_t most, const Post& post, Clock* clock)
    : at_a_time(most), turns([this, post](std::int64_t) { post([this] { turns.serve(0); }); }, most, clock) {}

ConnectionTurns::ConnectionTurns(const Post& post, Clock* clock) {
  for (std::size_t rank = 0; rank < kRanks; ++rank) {
    const bool is_stranger = rank == index_of(Rank::kStranger);
    queues_[rank] = std::make_unique<Queue>(is_stranger ? kStrangersAtATime : kKnownAtATime, post, clock);
  }
}

// On an idle server, most connections are served at once. Some are queued anyway, so that the requests of a
// burst queue behind them.
bool ConnectionTurns::take_turn_now(Rank rank) {
  Queue& queue = *queues_[index_of(rank)];
  return rank == Rank::kControlPlane || (queue.waiting == 0 && queue.taken_now++ < queue.at_a_time);
}

void ConnectionTurns::add(Rank rank, std::string_view payer, Task task, std::size_t urgency) {
  Queue& queue = *queues_[index_of(rank)];
  auto turn = [&queue, task = std::move(task)] {
    --queue.waiting;
    queue.taken_now = 0;
    task();
  };
  queue.turns.add(-static_cast<std::int64_t>(urgency), std::move(turn), payer);
  ++queue.waiting;
}

void ConnectionTurns::end_batch(Rank rank) {
  Queue& queue = *queues_[index_of(rank)];
  queue.taken_now = queue.at_a_time;
  queue.turns.end_batch();
}

void ConnectionTurns::look() {
  for (const auto& queue : queues_) queue->turns.look(0);
}

}  // namespace coxswain::http
