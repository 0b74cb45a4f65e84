#include "libs/registry/request/fair_queue.h"

#include <algorithm>

#include "libs/registry/request/account_part.h"

namespace coxswain::registry {

bool FairQueue::has_room(const std::string& user) const {
  if (waiting_ >= usable_part(limits_.waiting, user)) return false;
  const auto own = users_.find(user);
  return own == users_.end() || own->second.waiting.size() < limits_.waiting_per_user;
}

bool FairQueue::push(const std::string& user, Task task, Order order) {
  if (order == Order::kLast && !has_room(user)) return false;
  User& own = users_[user];
  if (own.waiting.empty()) turns_.push_back(user);
  own.waiting.insert(order == Order::kFirst ? own.waiting.begin() : own.waiting.end(), std::move(task));
  ++waiting_;
  return true;
}

// This search is short: only users with a running task are skipped, so there are fewer of them than threads.
std::list<std::string>::const_iterator FairQueue::first_below(int running) const {
  return std::find_if(turns_.begin(), turns_.end(),
                      [&](const std::string& user) { return users_.at(user).running < running; });
}

bool FairQueue::has_work() const { return first_below(limits_.running_per_user) != turns_.end(); }

bool FairQueue::has_unserved_user() const { return first_below(1) != turns_.end(); }

std::optional<FairQueue::Turn> FairQueue::pop() {
  // Otherwise a request that runs in short slices would lose its thread to a long task after each slice.
  auto next = first_below(1);
  if (next == turns_.end()) next = first_below(limits_.running_per_user);
  if (next == turns_.end()) return std::nullopt;
  User& own = users_.at(*next);
  Turn turn{*next, std::move(own.waiting.front())};
  own.waiting.pop_front();
  --waiting_;
  ++own.running;
  if (own.waiting.empty())
    turns_.erase(next);
  else
    turns_.splice(turns_.end(), turns_, next);
  return turn;
}

void FairQueue::done(const std::string& user) {
  const auto own = users_.find(user);
  if (own == users_.end()) return;  // the queue was cleared meanwhile
  --own->second.running;
  if (own->second.running <= 0 && own->second.waiting.empty()) users_.erase(own);
}

}  // namespace coxswain::registry
