#include "libs/registry/write/turns.h"

#include <utility>
#include <vector>

#include "libs/common/log/contain.h"

namespace coxswain::registry {

WriteTurns::Turn WriteTurns::take(const std::string& key, const std::string& user, Go go) {
  {
    const std::lock_guard lock(mutex_);
    const auto [line, free] = lines_.try_emplace(key);
    if (!free) {
      if (is_stopped_) return nullptr;
      std::deque<Go>& own = line->second.waiting[user];
      if (own.empty()) line->second.users.push_back(user);
      own.push_back(std::move(go));
      return nullptr;
    }
  }
  return make(key);
}

bool WriteTurns::is_held(std::string_view key) {
  const std::lock_guard lock(mutex_);
  return lines_.contains(key);
}

void WriteTurns::stop() {
  // The dropped writes may hold other locks, so they are destroyed after the mutex is released.
  std::vector<decltype(Line::waiting)> dropped;
  const std::lock_guard lock(mutex_);
  is_stopped_ = true;
  for (auto& [key, line] : lines_) {
    dropped.push_back(std::exchange(line.waiting, {}));
    line.users.clear();
  }
}

WriteTurns::Turn WriteTurns::make(const std::string& key) {
  return Turn(this, [this, key](const void*) { end(key); });
}

void WriteTurns::end(const std::string& key) {
  std::unique_lock lock(mutex_);
  const auto found = lines_.find(key);
  Line& line = found->second;
  // A write whose client has disconnected releases its Turn at once, inside the call below. The loop then
  // continues instead of recursing, so that many such writes do not need a deep stack.
  line.ended = true;
  if (line.handing_over) return;
  while (line.ended) {
    if (line.users.empty()) {
      lines_.erase(found);
      return;
    }
    const auto own = line.waiting.find(line.users.front());
    Go go = std::move(own->second.front());
    own->second.pop_front();
    if (own->second.empty())
      line.waiting.erase(own);
    else
      line.users.push_back(own->first);
    line.users.pop_front();
    line.handing_over = true;
    line.ended = false;
    lock.unlock();
    // This runs in a destructor, so no exception may escape.
    contain("handover of a lock", [&] { go(make(key)); });
    go = nullptr;
    lock.lock();
    line.handing_over = false;
  }
}

}  // namespace coxswain::registry
