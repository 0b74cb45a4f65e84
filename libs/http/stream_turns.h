// Schedules the streams of one I/O thread fairly. A "turn" is one run of a stream's task. One change may
// concern thousands of watches, and to serve them all takes longer than a request may wait. So a few streams
// are served at a time, and the thread serves its sockets and requests in between. Users are served
// round-robin, because one of them can have thousands of slow streams. The streams of a user are served in
// the order in which they are due.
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

#include "libs/common/base/clock.h"
#include "libs/common/base/text_map.h"

namespace coxswain::http {

class StreamTurns {
 public:
  using Task = std::function<void()>;  // must not throw
  // Schedules a call on the I/O thread: serve() after the work that is queued there, or look() after a delay.
  // A new delay replaces the previous one. May throw when there is no memory.
  using Schedule = std::function<void(std::int64_t delay_ms)>;
  // With smaller batches, one writer gets so far ahead of its watchers that their events come late.
  static constexpr std::size_t kAtATime = 32;
  // A batch of turns also ends after this time, so a request waits behind at most one slow stream task.
  static constexpr std::int64_t kBatchMs = 3;

  // `clock` measures the batches. Without it, they end only by count.
  explicit StreamTurns(Schedule schedule, std::size_t at_a_time = kAtATime, Clock* clock = nullptr)
      : schedule_(std::move(schedule)), at_a_time_(at_a_time), clock_(clock) {}

  // Any thread. Throws if there is no memory; the task is then not queued.
  void add(std::int64_t due_ms, Task task, std::string_view user = {});
  // Serves some of the streams that are due. Call it on the I/O thread.
  void serve(std::int64_t now_ms);
  // Like serve(), but does nothing if a call of serve() is already scheduled.
  void look(std::int64_t now_ms);
  // A task that has done much work calls this, so that the thread polls its sockets before the next task.
  void end_batch() { ends_batch_ = true; }
  std::size_t count(std::string_view user);  // the queued streams of this user
  // Moves the user's streams that are due, and returns their number. Throws like add().
  std::size_t move_due(std::string_view user, std::int64_t now_ms, StreamTurns& to);

 private:
  struct User;
  struct Turn {
    User* user;
    Task task;
  };
  using Streams = std::multimap<std::int64_t, Turn>;  // keyed by due time
  struct User {
    std::string_view name;            // the key of users_
    std::size_t streams = 0;          // the number of streams, due or not
    Streams due;                      // the streams that are due
    std::list<User*>::iterator turn;  // the position in turns_, or in idle_ if no stream is due
  };
  void schedule(std::int64_t delay_ms) noexcept;
  User& user_of(std::string_view name);
  void forget_without_streams(User& user);
  void find_due(std::int64_t now_ms);
  Task next();

  const Schedule schedule_;
  const std::size_t at_a_time_;
  Clock* const clock_;
  bool ends_batch_ = false;  // I/O thread only
  std::mutex mutex_;
  // mutex_ guards all fields below. Only add() allocates memory.
  Streams waiting_;                // streams not yet found to be due
  TextMap<User> users_;            // users that have queued streams
  std::list<User*> turns_, idle_;  // users with and without due streams
  bool scheduled_ = false;         // a call of serve() is scheduled
};

}  // namespace coxswain::http
