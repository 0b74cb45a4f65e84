// Serializes writes that also change a shared object, such as a ResourceQuota. Only one such write can commit
// at a time. Without turns, the other writes of this api-server would conflict each time, and repeat all of
// their steps. Waiting users get the turn one after the other, however many writes each has. Thread-safe.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace coxswain::registry {

class WriteTurns {
 public:
  using Turn = std::shared_ptr<const void>;  // the turn ends when its last copy is destroyed
  using Go = std::function<void(Turn)>;

  // Returns the turn for `key` if it is free. Otherwise returns null, and `go` gets the turn later. `go` runs
  // on the thread that ends the previous turn, and must not take long.
  Turn take(const std::string& key, const std::string& user, Go go);

 private:
  struct Line {
    std::map<std::string, std::deque<Go>> waiting;  // by user
    std::deque<std::string> users;  // those in `waiting`, in the order in which they get the turn
    bool handing_over = false;
    bool ended = false;  // the turn has ended during the handover
  };
  Turn make(const std::string& key);
  void end(const std::string& key);

  std::mutex mutex_;
  std::map<std::string, Line> lines_;  // a queue for each turn that is taken; guarded by mutex_
};

}  // namespace coxswain::registry
