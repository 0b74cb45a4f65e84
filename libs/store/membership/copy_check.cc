#include "libs/store/membership/copy_check.h"

#include <algorithm>

#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

constexpr std::int64_t kLongestStepMs = 1500;

}  // namespace

CopyCheck::CopyCheck(DataLife self, std::vector<Target> targets) : self_(std::move(self)) {
  for (Target& target : targets) questions_.push_back({std::move(target)});
}

const CopyCheck::Target* CopyCheck::next() const {
  return takes_part() || !original_.empty() ? nullptr : &questions_[next_];
}

void CopyCheck::heard(const DataLife* who, std::int64_t now_ms) {
  Question& question = questions_[next_];
  if (who != nullptr && who->data_id == self_.data_id) {
    if (who->start.process != self_.start.process && !raft::planted(raft::Mutant::kCopyBesideOriginal))
      original_ = question.address;
    question.decided = true;
  } else {
    if (question.asked_ms >= 0) question.silent_ms += std::min(now_ms - question.asked_ms, kLongestStepMs);
    question.asked_ms = now_ms;
    question.decided = question.silent_ms >= question.patience_ms;
  }
  for (std::size_t i = 0; i < questions_.size(); ++i) {
    next_ = (next_ + 1) % questions_.size();
    if (!questions_[next_].decided) return;
  }
}

bool CopyCheck::takes_part() const {
  return original_.empty() && std::all_of(questions_.begin(), questions_.end(),
                                          [](const Question& question) { return question.decided; });
}

std::string CopyCheck::why_not() const {
  if (!original_.empty())
    return "its data directory was copied from a running member, which answers at " + original_ +
           " and acknowledges writes that the copy does not have. If this machine should replace the other "
           "one: stop the original permanently, bring its newest data directory here, then restart this "
           "member. To use the copy as another cluster: coxctl store member force-alone. If this member has "
           "served "
           "clients, keep its directory: no other directory has their writes";
  for (const Question& question : questions_) {
    if (question.decided || question.silent_ms == 0) continue;
    return "it is checking at " + question.address +
           " whether another process runs with the same data. If no process answers there for " +
           std::to_string((question.patience_ms + 999) / 1000) + " s, this member continues automatically";
  }
  return "";
}

}  // namespace coxswain::store
