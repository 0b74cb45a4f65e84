// A change of members takes effect on each member when that member learns that it is committed. Until then
// the member needs a majority of the old voters. So the operator may rely on a change only when a majority of
// the new voters knows that it is committed. Then every quorum has a member that can tell the other voters
// (raft/election.cc).
#include <utility>

#include "libs/store/member/member.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {

// Proposes a no-op entry. The leader sends its commit index with that entry, and a follower stores the commit
// index of a change before it acknowledges the entry. This works only if the leader knew that the change was
// committed, so the no-op must commit in the same term as an entry already applied here.
bool Member::confirm_changes(raft::Index index) {
  if (raft::planted(raft::Mutant::kChangeAnsweredEarly)) return true;
  const raft::Term term = raft_->term();
  if (confirmed_changes_ < index && !confirms_changes_ && applied_.term == term) {
    confirms_changes_ = true;
    std::vector<Proposal> batch;
    batch.push_back(
        {encode_compact(0), [this, term, known = applied_.index](const Result<TxnResult>& result) {
           confirms_changes_ = false;
           if (result.ok() && raft_->term() == term) confirmed_changes_ = known;
         }});
    propose(std::move(batch));
  }
  return confirmed_changes_ >= index;
}

// Sends a pre-vote rejection, because that message carries the commit index and needs no reply.
void Member::send_commit_index(raft::MemberId to) {
  if (health_ == Health::kStopped) return;
  raft::Message message = message_to(to, raft::MessageKind::kPreVoteReply);
  message.reject = true;
  message.commit = raft_->committed();
  message.commit_term = raft_->log().term(message.commit).value_or(0);
  send(std::move(message));
}

}  // namespace coxswain::store
