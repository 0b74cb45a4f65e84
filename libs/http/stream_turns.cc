#include "libs/http/stream_turns.h"

#include <algorithm>
#include <utility>

#include "libs/common/log/contain.h"

namespace coxswain::http {

// If scheduling fails, the I/O thread finds the streams when it calls look().
void StreamTurns::schedule(std::int64_t delay_ms) noexcept {
  if (contain("turns of streams", [&] { schedule_(delay_ms); })) return;
  const std::lock_guard lock(mutex_);
  scheduled_ = false;
}

StreamTurns::User& StreamTurns::user_of(std::string_view name) {
  const auto known = users_.find(name);
  if (known != users_.end()) return known->second;
  idle_.push_back(nullptr);
  try {
    const auto added = users_.emplace(name, User{}).first;
    added->second.name = added->first;
    added->second.turn = std::prev(idle_.end());
    idle_.back() = &added->second;
    return added->second;
  } catch (...) {
    idle_.pop_back();
    throw;
  }
}

void StreamTurns::forget_without_streams(User& user) {
  if (user.streams > 0) return;
  idle_.erase(user.turn);
  users_.erase(users_.find(user.name));
}

void StreamTurns::add(std::int64_t due_ms, Task task, std::string_view name) {
  {
    const std::lock_guard lock(mutex_);
    User& user = user_of(name);
    try {
      waiting_.emplace_hint(waiting_.end(), due_ms,
                            Turn{&user, std::move(task)});  // the new turn nearly always sorts last
    } catch (...) {
      forget_without_streams(user);
      throw;
    }
    ++user.streams;
    if (std::exchange(scheduled_, true)) return;
  }
  schedule(0);
}

void StreamTurns::find_due(std::int64_t now_ms) {
  while (!waiting_.empty() && waiting_.begin()->first <= now_ms) {
    auto stream = waiting_.extract(waiting_.begin());
    User& user = *stream.mapped().user;
    if (user.due.empty()) turns_.splice(turns_.end(), idle_, user.turn);
    user.due.insert(user.due.end(), std::move(stream));
  }
}

std::size_t StreamTurns::count(std::string_view name) {
  const std::lock_guard lock(mutex_);
  const auto found = users_.find(name);
  return found == users_.end() ? 0 : found->second.streams;
}

std::size_t StreamTurns::move_due(std::string_view name, std::int64_t now_ms, StreamTurns& to) {
  std::size_t moved = 0;
  {
    const std::scoped_lock lock(mutex_, to.mutex_);
    find_due(now_ms);
    const auto found = users_.find(name);
    if (found == users_.end() || found->second.due.empty()) return 0;
    User& here = found->second;
    User& there = to.user_of(name);
    moved = here.due.size();
    for (auto& [due_ms, turn] : here.due) turn.user = &there;
    to.waiting_.merge(here.due);
    there.streams += moved;
    here.streams -= moved;
    idle_.splice(idle_.end(), turns_, here.turn);
    forget_without_streams(here);
    if (std::exchange(to.scheduled_, true)) return moved;
  }
  to.schedule(0);
  return moved;
}

// Returns an empty task if no stream is due.
StreamTurns::Task StreamTurns::next() {
  const std::lock_guard lock(mutex_);
  if (turns_.empty()) return nullptr;
  User& user = *turns_.front();
  Task task = std::move(user.due.begin()->second.task);
  user.due.erase(user.due.begin());
  --user.streams;
  std::list<User*>& to = user.due.empty() ? idle_ : turns_;
  to.splice(to.end(), turns_, user.turn);
  forget_without_streams(user);
  return task;
}

void StreamTurns::serve(std::int64_t now_ms) {
  {
    const std::lock_guard lock(mutex_);
    find_due(now_ms);
  }
  const std::int64_t began_ms = clock_ == nullptr ? 0 : clock_->now_ms();
  ends_batch_ = false;
  for (std::size_t count = 0; count < at_a_time_ && !ends_batch_; ++count) {
    const Task task = next();
    if (!task) break;
    task();
    if (clock_ != nullptr && clock_->now_ms() - began_ms >= kBatchMs) break;
  }
  std::int64_t delay_ms = 0;
  {
    const std::lock_guard lock(mutex_);
    if (users_.empty()) {
      scheduled_ = false;
      return;
    }
    if (turns_.empty()) delay_ms = std::max<std::int64_t>(waiting_.begin()->first - now_ms, 0);
    scheduled_ = delay_ms == 0;
  }
  schedule(delay_ms);
}

void StreamTurns::look(std::int64_t now_ms) {
  {
    const std::lock_guard lock(mutex_);
    if (users_.empty() || std::exchange(scheduled_, true)) return;
  }
  serve(now_ms);
}

}  // namespace coxswain::http
