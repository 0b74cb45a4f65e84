// The leader's replication state for one follower (§3.5, §10.2.1): how far its log matches, which messages
// are in flight, and how fast to send.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <utility>

#include "libs/store/raft/types.h"

namespace coxswain::store::raft {

// A follower does not answer while it loads a snapshot. It counts as gone after this many quorum checks.
// There is one check per election time-out, so this is ten minutes with a time-out of 1 s.
inline constexpr int kMostSilentRounds = 600;

struct FlowLimits {
  std::size_t inflight_messages = 256;
  std::size_t inflight_bytes = 16u << 20;
};

class Progress {
 public:
  enum class State : std::uint8_t {
    kProbe,      // the match index is unknown: one message at a time
    kReplicate,  // the match index is known: as many messages as the limits allow
    kSnapshot,   // a snapshot is in flight: no appends until its result is reported
  };

  Progress(FlowLimits limits, Index next) : limits_(limits), next_(next) {}

  State state() const { return state_; }
  Index match() const { return match_; }
  Index next() const { return next_; }
  // Whether the follower has answered since the last quorum check.
  bool recently_active() const { return recently_active_; }
  // The number of consecutive quorum checks without a message from the follower.
  int silent_rounds() const { return silent_rounds_; }
  // Whether the follower's connection broke, and it has not answered since. It may have lost entries that it
  // had acknowledged.
  bool cut_off() const { return cut_off_; }
  // The index from which the leader must keep its log, so that the follower can continue after its snapshot.
  // nullopt: the follower takes no snapshot, or has been silent for too long.
  std::optional<Index> needs_log_from() const;

  bool paused() const;
  bool full() const;

  void become_probe();
  void become_replicate();
  void become_snapshot(Index index);

  // An append up to `last` (0: no entries) was sent.
  void sent(Index last, std::size_t bytes);
  // Handles an accepted append. Returns whether the match index has advanced.
  bool update(Index index);
  // Handles the rejection of the append after `refused`, and returns false if the rejection is stale. The
  // next append follows `hint` at the latest.
  bool retreat(Index refused, Index hint);
  // Called when the follower answers. Allows the next probe, or one more message if the window is full.
  void resume();
  void heard_of() {
    recently_active_ = true;
    cut_off_ = false;
  }
  void connection_broke() { cut_off_ = true; }
  void caught_up() { settling_ = false; }  // all entries were sent
  void end_round();                        // the quorum was checked

 private:
  void free_up_to(Index index);

  FlowLimits limits_;
  State state_ = State::kProbe;
  Index match_ = 0;
  Index next_;
  Index pending_snapshot_ = 0;
  Index snapshot_index_ = 0;  // the index of the last snapshot sent in this term; 0: none
  bool settling_ = false;     // the follower took a snapshot, and has not caught up since
  bool recently_active_ = false;
  bool cut_off_ = false;
  int silent_rounds_ = 0;
  bool probe_sent_ = false;
  std::deque<std::pair<Index, std::size_t>> inflight_;  // last index and bytes of each message
  std::size_t inflight_bytes_ = 0;
};

}  // namespace coxswain::store::raft
