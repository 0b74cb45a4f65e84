// Serializes writes that compete for an object, such as the ResourceQuota of their namespace. Only one such
// write can commit at a time. A Turn is the lock that this write holds. Without it, the other writes of this
// api-server would conflict each time, and repeat all of their steps. Waiting users get the lock round-robin,
// however many writes each has. Thread-safe.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

namespace coxswain::registry {

class WriteTurns {
 public:
  using Turn = std::shared_ptr<const void>;  // the lock is released when its last copy is destroyed
  using Go = std::function<void(Turn)>;

  // Returns the lock for `key` if it is free. Otherwise returns null, and `go` gets the lock later. `go` runs
  // on the thread that releases the lock, and must not take long.
  Turn take(const std::string& key, const std::string& user, Go go);
  bool is_held(std::string_view key);
  // Drops the waiting writes, and queues no new ones. Call it before their connections are destroyed.
  void stop();

 private:
  struct Line {
    std::map<std::string, std::deque<Go>> waiting;  // by user
    std::deque<std::string> users;                  // the users in `waiting`, in round-robin order
    bool handing_over = false;
    bool ended = false;  // the lock was released during the handover
  };
  Turn make(const std::string& key);
  void end(const std::string& key);

  std::mutex mutex_;
  std::map<std::string, Line, std::less<>> lines_;  // a queue for each held lock; guarded by mutex_
  bool is_stopped_ = false;                         // guarded by mutex_
};

}  // namespace coxswain::registry
