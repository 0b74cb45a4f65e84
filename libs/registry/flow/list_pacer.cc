#include "libs/registry/flow/list_pacer.h"

#include <algorithm>
#include <utility>

namespace coxswain::registry {
namespace {

// Timers are late. Without this allowance, even the cheapest lists would start only once a millisecond.
constexpr std::int64_t kLateUs = 2'000;

}  // namespace

bool ListPacer::enter(List& list, const std::string& name, bool has_backlog, std::int64_t now_us) {
  User& user = users_[name];
  if (user.open == 0) user.name = name;
  if (user.waiting.size() >= kMostWaiting) return false;
  if (has_backlog || user.open >= kFreeLists || !user.waiting.empty())
    list.place_ = user.waiting.insert(user.waiting.end(), &list);
  if (has_backlog) user.counted_us = now_us + kCountingUs;
  list.user_ = &user;
  ++user.open;
  return true;
}

std::int64_t ListPacer::wait_us(const List& first, std::int64_t now_us) const {
  const User& user = *first.user_;
  if (user.open <= kFloodLists && now_us < user.counted_us) return user.counted_us - now_us;
  return user.open <= kFreeLists ? 0 : std::max<std::int64_t>(0, user.next_start_us - now_us);
}

ListPacer::List* ListPacer::start(List& first, std::int64_t now_us) {
  User& user = *first.user_;
  if (user.open > kFreeLists) {
    first.factor_ = user.open > kFloodLists ? kFloodFactor : 1;
    first.expected_us_ = user.usual_cost_us;
    user.next_start_us = std::max(user.next_start_us, now_us - kLateUs) + first.factor_ * user.usual_cost_us;
  }
  return unqueue(first);
}

void ListPacer::settle(List& list, std::int64_t cost_us, std::int64_t now_us) {
  if (list.user_ == nullptr) return;
  User& user = *list.user_;
  // The estimate falls slowly. Otherwise one cheap answer, such as an error, would release the whole queue.
  if (cost_us > 0)
    user.usual_cost_us = std::min(std::max(cost_us, user.usual_cost_us - user.usual_cost_us / 8),
                                  kLongestRestUs / kFloodFactor);
  user.next_start_us =
      std::min(user.next_start_us + list.factor_ * (cost_us - list.expected_us_), now_us + kLongestRestUs);
}

std::int64_t ListPacer::pause_us(const List& list, std::int64_t cost_us, std::int64_t now_us) {
  if (!list.is_of_flood()) return 0;
  User& user = *list.user_;
  user.next_step_us =
      std::min(std::max(user.next_step_us, now_us) + cost_us * kFloodFactor, now_us + kLongestRestUs);
  // Further lists start only if the running ones do not use the share. Side by side, all would end late.
  if (user.next_step_us > now_us + kLateUs)
    user.next_start_us = std::max(user.next_start_us, user.next_step_us + kLateUs);
  return user.next_step_us - now_us;
}

ListPacer::List* ListPacer::unqueue(List& list) {
  std::list<List*>& waiting = list.user_->waiting;
  const bool was_first = list.is_first();
  list.user_->counted_us = 0;
  waiting.erase(*std::exchange(list.place_, std::nullopt));
  return was_first && !waiting.empty() ? waiting.front() : nullptr;
}

ListPacer::List* ListPacer::leave(List& list) {
  if (list.user_ == nullptr) return nullptr;
  List* const next = list.is_waiting() ? unqueue(list) : nullptr;
  User& user = *std::exchange(list.user_, nullptr);
  if (--user.open == 0) users_.erase(users_.find(user.name));
  return next;
}

}  // namespace coxswain::registry
