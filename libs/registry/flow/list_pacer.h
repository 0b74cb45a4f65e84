// Decides when a user's lists start (decision 0075). A list is "open" from its arrival until its answer
// is sent. While a user has more than kFreeLists of them, further ones wait, and start at a rate that uses
// one processor. Above kFloodLists, they get a tenth of that. Pure; not thread-safe.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::registry {

class ListPacer {
  struct User;

 public:
  static constexpr std::size_t kFewLists = 4, kFreeLists = 32, kFloodLists = 128, kMostWaiting = 2'000;
  static constexpr std::int64_t kFloodFactor = 10, kLongestRestUs = 5'000'000, kCountingUs = 2'000;

  // The owner of a list must keep it at its address between enter() and leave().
  class List {
   public:
    bool is_waiting() const { return place_.has_value(); }
    // Above kFewLists, the worker that converts this list gives way to other threads.
    bool is_one_of_many() const { return user_ != nullptr && user_->open > kFewLists; }
    // Above kFloodLists, its answer is also sent slowly. That begins above kFreeLists if more are arriving.
    bool is_of_flood() const {
      return user_ != nullptr && user_->open > (user_->counted_us != 0 ? kFreeLists : kFloodLists);
    }
    bool is_first() const { return is_waiting() && user_->waiting.front() == this; }

   private:
    friend class ListPacer;
    User* user_ = nullptr;
    std::optional<std::list<List*>::iterator> place_;
    std::int64_t expected_us_ = 0;  // the cost that was assumed when it left the queue
    std::int64_t factor_ = 0;       // it delays the next list by this multiple of its cost
  };

  // Returns false if the user's queue is full. Otherwise the list runs, unless is_waiting().
  // `has_backlog`: many more requests of the user are still unread. A quick list is over before the next one
  // is read, so these must wait to be counted. No list starts for kCountingUs, or until they are a flood.
  bool enter(List& list, const std::string& user, bool has_backlog = false, std::int64_t now_us = 0);
  // Returns how long the first list of a queue must still wait.
  std::int64_t wait_us(const List& first, std::int64_t now_us) const;
  // start() and leave() return the list that has become the first of the queue, or null.
  List* start(List& first, std::int64_t now_us);
  List* leave(List& list);  // may be called again, and for a refused list
  // Reports the real cost of a list, once. The next list does not wait for this, because a list may take long
  // without using a processor, for example in a conversion webhook.
  void settle(List& list, std::int64_t cost_us, std::int64_t now_us);
  // For a list that is sent in steps: returns how long it must pause after a step with this cost. It pauses
  // only in a flood, and the pause then pays for the step.
  std::int64_t pause_us(const List& list, std::int64_t cost_us, std::int64_t now_us);

 private:
  struct User {
    std::string name;
    std::size_t open = 0;
    std::list<List*> waiting;
    std::int64_t usual_cost_us = 1'000;
    std::int64_t next_start_us = 0, next_step_us = 0;
    std::int64_t counted_us = 0;  // more lists are expected until then; 0 after a list has left the queue
  };
  static List* unqueue(List& list);

  TextMap<User> users_;  // the users with open lists
};

}  // namespace coxswain::registry
