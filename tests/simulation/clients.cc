// Clients: each sends one request at a time, to any member, and gives up after a while.
#include <algorithm>

#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::int64_t kMs = 1000;

}  // namespace

void World::client_step(std::size_t client) {
  if (!clients_[client].waiting && !clients_rest_) start_operation(client);
  // In the final phase, clients slow down, so that all members catch up even at one entry per message.
  at(calm_ ? 100 * kMs : between(1 * kMs, 30 * kMs), [this, client] { client_step(client); });
}

// In the final phase, clients ask the members in turn.
raft::MemberId World::next_of_group() {
  Member* const chief = leader();
  if (chief == nullptr) return any_member();
  std::vector<raft::MemberId> members = chief->raft().configuration().members();
  std::erase_if(members, [this](raft::MemberId id) { return destroyed_.count(id) > 0; });
  const auto next = std::upper_bound(members.begin(), members.end(), asked_);
  return asked_ = next == members.end() ? members.front() : *next;
}

void World::start_operation(std::size_t client) {
  Client& self = clients_[client];
  if (self.target == 0 || chance(0.1)) self.target = any_member();
  if (calm_) self.target = next_of_group();
  // Clients do not know which machines belong to the cluster.
  if (!strays_.empty() && chance(0.3)) self.target = any_of({strays_.begin(), strays_.end()});
  if (hidden_.contains(self.target)) return;
  Operation op;
  const std::uint64_t key = random_->below(4);
  op.key = "key-" + std::to_string(key);
  // Clients never read cold keys, so they cannot see damage there before the store detects it. In the final
  // phase they do not write them either, because overwriting a damaged value would hide that it went
  // undetected.
  const bool cold = damage_ && !calm_ && chance(0.2);
  if (cold) op.key = "cold-" + std::to_string(key);
  // In the final phase, each member must complete a write, and gets no reads before that.
  const bool read = !cold && chance(0.4) && !(calm_ && wrote_.count(self.target) == 0);
  op.kind = read          ? Operation::Kind::kRead
            : chance(0.4) ? Operation::Kind::kCompareAndPut
            : chance(0.3) ? Operation::Kind::kDelete
                          : Operation::Kind::kPut;
  op.began = now_;
  op.through = self.target;
  const std::size_t id = operations_.size();
  store::Txn txn;
  if (op.kind != Operation::Kind::kRead) {
    op.value = "value-" + std::to_string(id);
    if (op.kind == Operation::Kind::kCompareAndPut) txn.compares.push_back({op.key, self.seen[op.key]});
    const bool put = op.kind != Operation::Kind::kDelete;
    txn.ops.push_back(
        {put ? store::Op::Type::kPut : store::Op::Type::kDelete, op.key, op.value, store::kNoSplice});
    // This draws no random number, so that the seeds in seeds.txt and mutants.txt keep their stories.
    op.is_sequence = id % 2 == 0 && member(self.target)->up() &&
                     member(self.target)->store().level() >= store::level_of(store::Command::Type::kSequence);
    for (std::uint64_t more = put && chance(0.2) ? 1 + random_->below(2) : 0; more > 0; --more) {
      op.others.push_back("key-" + std::to_string((key + more) % 4));
      txn.ops.push_back({store::Op::Type::kPut, op.others.back(), value_of_other(op, op.others.size() - 1),
                         store::kNoSplice, op.is_sequence});
    }
  }
  const Operation copy = op;
  operations_.push_back(std::move(op));
  self.waiting = true;
  self.operation = id;
  Member& target = *member(self.target);
  const bool accepted =
      copy.kind == Operation::Kind::kRead ? target.read(id, copy.key) : target.write(id, txn, copy.value);
  if (accepted) {
    at(patience_us_, [this, client, id] { time_out(client, id); });
    return;
  }
  // The request was refused at once and had no effect. Follow the leader hint, or try any member.
  operations_[id].state = Operation::State::kFailed;
  operations_[id].ended = now_;
  self.waiting = false;
  const raft::MemberId hint = target.up() ? target.raft().leader() : raft::kNoMember;
  self.target = members_.count(hint) > 0 && hint != self.target ? hint : any_member();
}

void World::time_out(std::size_t client, std::size_t operation) {
  Client& self = clients_[client];
  Operation& op = operations_[operation];
  if (op.state != Operation::State::kOpen) return;
  op.state = op.kind == Operation::Kind::kRead ? Operation::State::kFailed : Operation::State::kUnknown;
  op.ended = now_;
  if (self.operation != operation) return;
  self.waiting = false;
  self.target = any_member();
}

void World::finished(std::size_t operation, bool done, store::Revision revision, bool wrote,
                     std::string value) {
  Operation& op = operations_[operation];
  if (op.state != Operation::State::kOpen) return;  // the client has given up
  op.state = done ? Operation::State::kDone : Operation::State::kFailed;
  op.ended = now_;
  op.revision = revision;
  op.wrote = done && wrote;
  if (calm_ && done && op.kind != Operation::Kind::kRead) wrote_.insert(op.through);
  if (op.kind == Operation::Kind::kRead) op.value = std::move(value);
  for (Client& client : clients_) {
    if (client.operation != operation || !client.waiting) continue;
    client.waiting = false;
    if (op.wrote) client.seen[op.key] = revision;
  }
}

}  // namespace coxswain::simulation
