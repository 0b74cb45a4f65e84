// Threads for tasks that block. Each lane runs a few tasks at a time and queues the rest. So no lane waits
// for another one, and the number of lanes bounds the number of threads. The kubelet gives each pod its own
// lanes for probes, hooks and image pulls.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

namespace coxswain {

// Thread-safe.
class Lanes {
 public:
  // A stop is requested when the outcome of the task is not needed any more: it should then return soon.
  // A task that throws runs again from its start, so it must be safe to repeat.
  using Task = std::function<void(std::stop_token)>;

  explicit Lanes(std::size_t width) : width_(width) {}
  ~Lanes() { stop(); }
  Lanes(const Lanes&) = delete;
  Lanes& operator=(const Lanes&) = delete;

  void run(const std::string& lane, Task task) { run(lane, "", std::move(task)); }
  // While such a task is queued, drop_queued() can remove it by its owner, for example a container.
  void run(const std::string& lane, const std::string& owner, Task task);
  void drop_queued(const std::string& lane, const std::string& owner);
  // Drops the lane's queued tasks. A running task is asked to stop, and keeps its slot until it has returned.
  void end(const std::string& lane);
  bool busy(const std::string& lane);  // whether a task is running, even if it was asked to stop
  void stop();                         // ends all lanes and waits for their tasks; nothing runs afterwards

 private:
  struct Queued {
    std::string owner;
    Task task;
  };
  struct Lane {
    std::size_t running = 0;  // includes tasks that are about to start
    std::list<Queued> waiting;
    std::stop_source stop;  // stops the tasks that were added since the last end()
  };
  struct Ready {
    std::string name;
    std::shared_ptr<Lane> lane;
    Task task;
    std::stop_token stop;
  };
  void add_thread();
  void work(std::list<std::thread>::iterator self);
  void join_ended(std::unique_lock<std::mutex>& lock);

  const std::size_t width_;
  std::mutex mutex_;
  std::condition_variable changed_;
  // All below guarded by mutex_.
  std::map<std::string, std::shared_ptr<Lane>> lanes_;
  std::deque<Ready> ready_;
  std::list<std::thread> threads_, ended_;
  std::size_t idle_ = 0;
  bool stopping_ = false;
};

}  // namespace coxswain
