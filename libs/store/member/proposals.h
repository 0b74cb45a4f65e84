// The writes that this member has accepted and not applied yet. Each gets a number, so that the group applies
// it once, however often it is sent (mvcc/sessions.h). This class does no I/O; member.h drives it.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "libs/store/mvcc/sessions.h"
#include "libs/store/raft/types.h"
#include "libs/store/store.h"

namespace coxswain::store {

struct Dependencies;  // see pipeline.h

struct Proposal {
  std::string command;  // the result of encode_txn() or encode_compact()
  Store::TxnDone done;
  bool deletes = false;                                // see Txn::deletes
  std::shared_ptr<const Dependencies> dependencies{};  // null unless the transaction is pipelined
};

// A command as it is in the log, with its number.
struct NumberedCommand {
  Origin origin;
  raft::Payload bytes;
};

class Proposals {
 public:
  using Answer = std::pair<Store::TxnDone, Result<TxnResult>>;
  using Answers = std::vector<Answer>;

  // `incarnation`: MemberOptions::incarnation.
  Proposals(raft::MemberId member, std::uint64_t incarnation)
      : member_(member), own_(incarnation), incarnation_(incarnation) {}

  std::size_t size() const { return waiting_.size(); }

  std::vector<NumberedCommand> number(const std::vector<Proposal>& batch);
  // Records that the commands of the last number() were sent, and that their callers wait for the results.
  void wait(std::vector<NumberedCommand> commands, std::vector<Proposal> batch, std::uint64_t tick);
  // Returns the commands that were sent at least `age` ticks ago, and resets their age.
  std::vector<NumberedCommand> to_resend(std::uint64_t tick, std::uint64_t age);

  // A command of the log was applied.
  void applied(const NumberedCommand& command, TxnResult* result, Answers* answers);
  // Called after this member has installed a Raft snapshot. The snapshot may include waiting writes, but not
  // their results.
  Answers copied(const Sessions& sessions);
  // Fails the writes that have waited for more than `patience` ticks.
  Answers expire(std::uint64_t tick, std::uint64_t patience);
  Answers refuse(const Error& error);

  // Raises the incarnation above `known`, which an earlier process of this member used when its clock was
  // ahead. The group would not apply commands with a smaller incarnation.
  void raise_incarnation(std::uint64_t known);

 private:
  struct Waiting {
    NumberedCommand command;
    Store::TxnDone done;
    std::uint64_t since_tick = 0;
    std::uint64_t sent_tick = 0;
  };

  const raft::MemberId member_;
  const std::uint64_t own_;
  std::uint64_t incarnation_;
  std::uint64_t next_ = 1;
  std::map<std::uint64_t, Waiting> waiting_;  // keyed by sequence number
};

// The commands that the leader has appended in this term and not applied yet. Members resend their commands,
// and the leader uses this class to append each only once.
class LoggedCommands {
 public:
  void begin_term(raft::Term term) {
    if (std::exchange(term_, term) != term) logged_.clear();
  }
  bool contains(const Origin& origin) const { return logged_.count(key(origin)) > 0; }
  void add(const Origin& origin) { logged_.insert(key(origin)); }
  void applied(const Origin& origin) { logged_.erase(key(origin)); }

 private:
  using Key = std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>;
  static Key key(const Origin& origin) { return {origin.member, origin.incarnation, origin.sequence}; }

  raft::Term term_ = 0;
  std::set<Key> logged_;
};

}  // namespace coxswain::store
