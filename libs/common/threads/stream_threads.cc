#include "libs/common/threads/stream_threads.h"

#include <system_error>

#include "libs/common/log/contain.h"

namespace coxswain {

void StreamThreads::reap() {
  for (auto at = items_.begin(); at != items_.end();) {
    if (!at->done) {
      ++at;
      continue;
    }
    at->thread.join();  // the thread no longer uses this object
    at = items_.erase(at);
  }
}

void StreamThreads::run(std::function<void()> body, std::function<void()> cancel) {
  const std::lock_guard lock(mutex_);
  reap();
  Item& item = items_.emplace_back();
  item.cancel = std::move(cancel);
  try {
    item.thread = std::thread([this, &item, body = std::move(body)]() mutable {
      contain("stream", body);
      body = nullptr;
      const std::lock_guard guard(mutex_);
      item.cancel = nullptr;
      item.done = true;
    });
  } catch (const std::system_error&) {  // the thread could not start, so stop() must not join it
    items_.pop_back();
    throw;
  }
}

std::size_t StreamThreads::running() {
  const std::lock_guard lock(mutex_);
  reap();
  return items_.size();
}

void StreamThreads::stop() {
  std::list<Item> items;
  {
    const std::lock_guard lock(mutex_);
    for (Item& item : items_) {
      if (item.cancel != nullptr) item.cancel();
    }
    items.splice(items.begin(), items_);  // nodes keep their addresses
  }
  for (Item& item : items) item.thread.join();
}

}  // namespace coxswain
