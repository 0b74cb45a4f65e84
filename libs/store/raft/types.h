// The input and output types of the Raft core. No behaviour, no I/O.
//
// Source: D. Ongaro, "Consensus: Bridging Theory and Practice" (the thesis; sections are cited as §n), and
// the documented behaviour of etcd-io/raft where it and the thesis differ.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libs/store/raft/configuration.h"

namespace coxswain::store::raft {

using Term = std::uint64_t;
using Index = std::uint64_t;  // the position of a log entry, starting at 1

// Raft terms are derived from the time in microseconds (decision 0046). Returns the lowest term for a Unix
// time.
constexpr Term term_at(std::int64_t unix_ms) { return unix_ms > 0 ? static_cast<Term>(unix_ms) * 1000 : 0; }

// Bytes that the core never looks into, shared and never copied. Null means empty.
using Payload = std::shared_ptr<const std::string>;

enum class EntryKind : std::uint8_t { kData, kConfiguration };

struct Entry {
  Term term = 0;
  Index index = 0;
  EntryKind kind = EntryKind::kData;
  Payload data;  // kConfiguration: encode_configuration(); empty: a new leader's first entry
};

std::size_t payload_bytes(const Entry& entry);

// The state that must survive a crash besides the entries (§3.8). `commit` may be lost: it is learnt again.
struct HardState {
  Term term = 0;
  MemberId vote = kNoMember;  // the vote cast in `term`
  Index commit = 0;
  bool operator==(const HardState&) const = default;
};

// Describes the state up to and including an entry. The member transfers the data itself.
struct Snapshot {
  Index index = 0;
  Term term = 0;
  Configuration configuration;
};

enum class MessageKind : std::uint8_t {
  kAppend,          // §3.5: entries after (index, log_term), and how far the leader has committed
  kAppendReply,     // index: the last matching entry; if rejected, `index` did not match, `hint` may match
  kVote,            // §3.4: index, log_term: the candidate's last entry
                    // commit, commit_term: what it knows to be committed
                    // hint: a committed entry that the receiver has confirmed to any leader
  kVoteReply,       // commit, commit_term: the last entry that the voter knows to be committed
  kPreVote,         // §9.6: like kVote, but changes no state; term: the term of the planned election
  kPreVoteReply,    // like kVoteReply
  kHeartbeat,       // commit: at most the follower's match index; context: a read that waits for a quorum
                    // index, log_term: the entry at `commit`, if the leader still has it
  kHeartbeatReply,  // hint, from a former leader: a committed entry that the receiver has confirmed to it
  kSnapshot,        // §5: sent when the entries that the follower needs are gone
  kTimeoutNow,      // §3.10: campaign at once
  kReadIndex,       // §6.4: a follower asks the leader for a read index
  kReadIndexReply,  // index: the read index
  kForward,         // entries: commands for the leader to propose; handled outside the core
  kTransfer,        // context: the new leader (kNoMember: the member with the longest log); not for the core
};

constexpr bool is_from_leader(MessageKind kind) {
  return kind == MessageKind::kAppend || kind == MessageKind::kHeartbeat || kind == MessageKind::kSnapshot;
}

struct Message {
  MessageKind kind = MessageKind::kAppend;
  MemberId from = kNoMember;
  MemberId to = kNoMember;
  Term term = 0;
  Index index = 0;
  Term log_term = 0;
  Index commit = 0;
  Term commit_term = 0;  // the term of the entry at `commit`
  Index hint = 0;        // from a leader that is the only voter: the first entry of its term
  std::uint64_t context = 0;
  bool reject = false;
  bool transfer = false;  // kVote: part of a leadership transfer, so voters ignore the old leader's lease
  // The history of the sender's data (membership/group_history.h). The core does not use it. It is not
  // encoded in the message: the receiver takes it from the connection's handshake.
  std::uint64_t history = 0;
  // kHeartbeatReply: entries are still being sent to the member that answers, so they are not lost. The field
  // is not encoded in the message: the receiver sets it.
  bool overtakes_entries = false;
  std::vector<Entry> entries;
  std::optional<Snapshot> snapshot;
};

// A linearizable read may be served from any state that has applied `index`.
struct ReadState {
  std::uint64_t context = 0;
  Index index = 0;
};

}  // namespace coxswain::store::raft
