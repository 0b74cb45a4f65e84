// The streams of one I/O thread take turns. One change may concern thousands of watches, and to serve them
// all takes longer than a request may wait. So a few streams are served at a time, and the thread serves its
// sockets and requests in between. Users take turns, because one of them can have thousands of streams that
// take long. The streams of a user are served in the order in which they are due.
//
// It has no thread and no clock of its own, so that a test can count turns instead of measuring time.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <string_view>

#include "libs/common/base/text_map.h"

namespace coxswain::http {

class StreamTurns {
 public:
  using Task = std::function<void()>;  // must not throw
  // Schedules a call on the I/O thread: serve() after the work that is queued there, or look() after a delay.
  // A new delay replaces the previous one. May throw when there is no memory.
  using Schedule = std::function<void(std::int64_t delay_ms)>;
  static constexpr std::size_t kAtATime = 8, kMostAtATime = 32;

  explicit StreamTurns(Schedule schedule, std::size_t at_a_time = kAtATime)
      : schedule_(std::move(schedule)), at_a_time_(std::min(at_a_time, kMostAtATime)) {}
  // Any thread. Throws if there is no memory; the task is then not queued.
  void add(std::int64_t due_ms, Task task, std::string_view user = {});
  // Serves some of the streams that are due. Call it on the I/O thread.
  void serve(std::int64_t now_ms);
  // The same, unless serve() will be called anyway.
  void look(std::int64_t now_ms);

 private:
  struct User;
  struct Turn {
    User* user;
    Task task;
  };
  using Streams = std::multimap<std::int64_t, Turn>;  // by the time when they are due
  struct User {
    std::string_view name;            // the key of users_
    std::size_t streams = 0;          // also those that are not due
    Streams due;                      // those that are
    std::list<User*>::iterator turn;  // in turns_, or in idle_ if none is due
  };
  void schedule(std::int64_t delay_ms) noexcept;
  User& user_of(std::string_view name);
  void forget_without_streams(User& user);
  void find_due(std::int64_t now_ms);
  Task next();

  const Schedule schedule_;
  const std::size_t at_a_time_;
  std::mutex mutex_;
  // All below guarded by mutex_. Only add() takes memory.
  Streams waiting_;                // those that were not found to be due yet
  TextMap<User> users_;            // those with streams here
  std::list<User*> turns_, idle_;  // those with and without streams that are due
  bool scheduled_ = false;         // serve() is called soon
};

}  // namespace coxswain::http
