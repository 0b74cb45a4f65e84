// A queue that serves users round-robin. The tasks of one user keep their order, and each user may have only
// a limited number of waiting and running tasks. Pure; not thread-safe.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <optional>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::registry {

class FairQueue {
 public:
  struct Limits {
    std::size_t waiting = 1024;          // the limit for all users together
    std::size_t waiting_per_user = 128;  // further tasks of the user are refused
    int running_per_user = 1;
  };
  using Task = std::function<void()>;
  struct Turn {
    std::string user;
    Task task;
  };

  // kFirst is for a task that other tasks wait for. It goes before the other tasks of its user, and is
  // accepted even when the queue is full.
  enum class Order { kLast, kFirst };

  explicit FairQueue(Limits limits) : limits_(limits) {}
  bool has_room(const std::string& user) const;
  bool push(const std::string& user, Task task, Order order = Order::kLast);  // false: the queue is full
  // Returns the first task of the next user in round-robin order, or nothing if no user may run another task.
  // Users without a running task come first. Call done() after the task.
  std::optional<Turn> pop();
  void done(const std::string& user);
  bool has_work() const;           // whether pop() would return a task
  bool has_unserved_user() const;  // whether a user waits, and has no running task

 private:
  struct User {
    std::deque<Task> waiting;
    int running = 0;
  };
  // Returns the first waiting user who has fewer than `running` running tasks, or the end of turns_.
  std::list<std::string>::const_iterator first_below(int running) const;

  Limits limits_;
  std::size_t waiting_ = 0;
  TextMap<User> users_;           // the users with waiting or running tasks
  std::list<std::string> turns_;  // the users with waiting tasks, in round-robin order
};

}  // namespace coxswain::registry
