#include "libs/http/connection_turns.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "libs/common/log/contain.h"

namespace coxswain::http {
namespace {

std::size_t hash_of_payer(const Payer& payer) { return TextHash{}(payer.name) | 1; }

// Unauthenticated clients share the name of their address, so one of them could get the others paced.
bool may_be_paced(const Payer& payer) { return payer.rank == Rank::kUser || payer.rank == Rank::kNode; }

}  // namespace

ConnectionTurns::Queue::Queue(std::size_t most, const Post& post, const Post& post_after_pause, Clock& clock)
    : at_a_time(most),
      turns([this, post](std::int64_t) { post([this] { turns.serve(0); }); }, most, &clock),
      paced([this, post_after_pause](
                std::int64_t) { post_after_pause([this] { serve_paced(&StreamTurns::serve); }); },
            1) {}

void ConnectionTurns::Queue::serve_paced(void (StreamTurns::*serve)(std::int64_t)) {
  serves_paced = true;
  (paced.*serve)(0);
  serves_paced = false;
}

ConnectionTurns::ConnectionTurns(const Post& post, const Post& post_after_pause, Clock& clock, Floods& floods)
    : clock_(clock), floods_(floods) {
  for (std::size_t rank = 0; rank < kRanks; ++rank) {
    const bool is_stranger = rank == index_of(Rank::kStranger);
    queues_[rank] = std::make_unique<Queue>(is_stranger ? kStrangersAtATime : kKnownAtATime, post,
                                            post_after_pause, clock);
  }
}

bool ConnectionTurns::is_paced(const Queue& queue, std::string_view payer) const {
  if (queue.floods.empty()) return false;
  const auto flood = queue.floods.find(payer);
  return flood != queue.floods.end() &&
         clock_.now_ms() < std::min(flood->second.until_ms, floods_.others_until_ms.load());
}

// On an idle server, most connections are served at once. Some are queued anyway, so that the requests of a
// burst queue behind them.
bool ConnectionTurns::take_turn_now(const Payer& payer) {
  Queue& queue = *queues_[index_of(payer.rank)];
  const std::size_t flooder = floods_.latest.load();
  if (flooder != 0 && payer.rank != Rank::kStranger && flooder != hash_of_payer(payer))
    floods_.others_until_ms = clock_.now_ms() + kActiveMs;
  return payer.rank == Rank::kControlPlane || (queue.waiting == 0 && queue.taken_now++ < queue.at_a_time);
}

void ConnectionTurns::add(Rank rank, std::string_view payer, Task task, std::size_t urgency) {
  Queue& queue = *queues_[index_of(rank)];
  auto turn = [&queue, task = std::move(task)] {
    if (!queue.serves_paced) --queue.waiting;
    queue.taken_now = 0;
    task();
  };
  const std::int64_t order = -static_cast<std::int64_t>(urgency);
  if (is_paced(queue, payer)) return queue.paced.add(order, std::move(turn), payer);
  queue.turns.add(order, std::move(turn), payer);
  ++queue.waiting;
}

void ConnectionTurns::add_paced_apart(const Payer& payer, Task task) {
  queues_[index_of(payer.rank)]->paced.add(0, std::move(task), unpaced_name(payer));
}

bool ConnectionTurns::has_many_waiting(const Payer& payer) {
  Queue& queue = *queues_[index_of(payer.rank)];
  if (is_paced(payer) && clock_.now_ms() < queue.floods[payer.name].burst_until_ms) return true;
  return queue.waiting >= kFloodTurns &&
         queue.turns.count(payer.name) + queue.turns.count(unpaced_name(payer)) >= kFloodTurns;
}

// Counting the waiting connections is not enough. If the thread just keeps up with a burst, none of them
// waits.
void ConnectionTurns::count_first_request(const Payer& payer) {
  if (!may_be_paced(payer)) return;
  Flood& flood = queues_[index_of(payer.rank)]->floods[payer.name];
  if (const std::int64_t now_ms = clock_.now_ms(); now_ms >= flood.burst_until_ms) {
    flood.burst_until_ms = now_ms + kBurstMs;
    flood.first_requests = 0;
  }
  end_batch(payer, ++flood.first_requests > kBurstRequests);
}

void ConnectionTurns::end_batch(const Payer& payer, bool is_flood) {
  Queue& queue = *queues_[index_of(payer.rank)];
  queue.turns.end_batch();
  if (may_be_paced(payer) &&
      (is_flood || queue.turns.count(payer.name) + queue.paced.count(payer.name) >= kFloodTurns)) {
    queue.floods[payer.name].until_ms = clock_.now_ms() + kFloodMs;
    floods_.latest = hash_of_payer(payer);
  }
  if (!is_paced(payer)) {
    queue.taken_now = queue.at_a_time;
    return;
  }
  queue.waiting -= queue.turns.move_due(payer.name, 0, queue.paced);
  if (std::size_t& reserved = queue.floods[payer.name].reserved_turns; reserved > 0) --reserved;
}

void ConnectionTurns::reserve_turns(const Payer& payer, std::size_t turns) {
  if (!is_paced(payer)) return;
  std::size_t& reserved = queues_[index_of(payer.rank)]->floods[payer.name].reserved_turns;
  reserved = std::max(reserved, turns);
  spend_reserved_turns(payer);
}

// Queues an empty turn, which comes up only if no begun answer is ready.
void ConnectionTurns::spend_reserved_turns(const Payer& payer) {
  if (!is_paced(payer) || queues_[index_of(payer.rank)]->floods[payer.name].reserved_turns == 0) return;
  const auto spend = [this, payer] {
    end_batch(payer);
    spend_reserved_turns(payer);
  };
  add(
      payer.rank, payer.name, [spend] { contain("reserved turn", spend); }, kReservedUrgency);
}

void ConnectionTurns::look() {
  floods_.latest = 0;
  const std::int64_t now_ms = clock_.now_ms();
  for (const auto& queue : queues_) {
    std::erase_if(queue->floods, [now_ms](const auto& flood) { return flood.second.until_ms <= now_ms; });
    queue->turns.look(0);
    queue->serve_paced(&StreamTurns::look);
  }
}

}  // namespace coxswain::http
