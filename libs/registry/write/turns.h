// Turns for writes that also change a shared object, such as a ResourceQuota. Only one of them can commit at
// a time. Without turns, all others of this api-server would fail each time, and repeat all of their
// steps. Thread-safe.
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
  using Turn = std::shared_ptr<const void>;  // ends with its last copy
  using Go = std::function<void(Turn)>;

  // The turn for `key`, if it is free. Null: others have it, and `go` gets it after them. `go` runs on the
  // thread that ends the turn before, and must not take long.
  Turn take(const std::string& key, Go go);

 private:
  struct Line {
    std::deque<Go> waiting;
    bool handing_over = false;
    bool ended = false;  // meanwhile
  };
  Turn make(const std::string& key);
  void end(const std::string& key);

  std::mutex mutex_;
  std::map<std::string, Line> lines_;  // of the turns that are taken; guarded by mutex_
};

}  // namespace coxswain::registry
