// Identifies the history that a member's data belongs to. Each new group and each restored snapshot gets a
// history id in the key `coxswain/history`. Members with different history ids must never be in one group:
// their logs can have the same indexes and terms, and the leader would replace acknowledged writes. Pure.
//
// The first leader appends the history id first, and accepts no write until it is applied. So a later command
// in a log proves that the id is committed, even if no leader is left to confirm it. Such a history is
// *settled*, and the member's history id never changes again. Until then the member has no data to lose, and
// another leader may replace the id, like any uncommitted entry.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "libs/store/mvcc/state.h"
#include "libs/store/mvcc/state_hash.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

inline constexpr std::string_view kHistoryKey = "coxswain/history";

// The history id as members exchange it. The id is even, and 1 is added when it is settled.
using HistoryMark = std::uint64_t;
inline constexpr HistoryMark kUntoldHistory = 0;  // The sender's release does not report its history.
inline constexpr HistoryMark kNoHistory = 2;      // there is no history id in the log or the state
constexpr bool is_settled(HistoryMark mark) { return mark % 2 == 1; }
constexpr std::uint64_t history_number(HistoryMark mark) { return mark - mark % 2; }
// Whether both histories are settled and differ.
constexpr bool histories_differ(HistoryMark a, HistoryMark b) {
  return is_settled(a) && is_settled(b) && a != b;
}

// Makes a valid history id from any 64 bits.
constexpr std::uint64_t make_history_number(std::uint64_t random) { return (random | 4) & ~std::uint64_t{1}; }
Txn begin_history(std::uint64_t number);
// The history key of a state restored at revision `at`. The same snapshot gives the same history id.
EntryPtr restored_history(const StateHash& content, Revision at);

// Whether the group began without data, and not from a snapshot or with an earlier release.
bool began_empty(const Index& state);
// Whether the group began with the data of a standalone api-server, or of an earlier release.
bool began_with_own_data(const Index& state);
// Whether the group was restored from a snapshot, and a majority of its members has committed something
// since.
bool runs_after_restore(const State::Snapshot& state);
// Whether the group was restored from a snapshot, and has committed nothing since.
bool is_just_restored(const State::Snapshot& state);

class OwnHistory {
 public:
  // Reads the history from the state. Call it at startup and when the state has changed.
  void applied(const Index& state);
  // Takes stored entries in log order. An entry replaces an earlier one with the same index.
  void stored(const std::vector<raft::Entry>& entries);
  bool is_applied() const { return applied_; }
  HistoryMark mark() const { return settled_ ? number_ + 1 : number_; }

 private:
  void follow(const raft::Entry& entry);

  std::uint64_t number_ = kNoHistory;
  raft::Index at_ = 0;  // the entry with the history id; 0: there is none, or the id is in the state
  bool settled_ = false;
  bool applied_ = false;
};

// How a member with `own` history handles a message.
enum class HistoryVerdict {
  kTake,
  kRefuseVote,  // The member answers, but does not vote for the sender.
  kIgnore,
};
// `term` is the receiver's term. If the receiver is empty but knows of a member with data, it passes that
// member's history as `own`.
HistoryVerdict judge(HistoryMark own, raft::Term term, const raft::Message& message);

}  // namespace coxswain::store
