#include "libs/registry/write/commit_group.h"

#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "libs/store/write_burst.h"

namespace coxswain::registry {
namespace {

class CommitGroup {
 public:
  // Returns the new size.
  std::size_t add(std::function<void()> commit) {
    const std::lock_guard lock(mutex_);
    commits_.reserve(kCommitsOfGroup);
    commits_.push_back(std::move(commit));
    return commits_.size();
  }

  std::size_t size() {
    const std::lock_guard lock(mutex_);
    return commits_.size();
  }

  void send() {
    std::unique_lock lock(mutex_);
    const auto commits = std::exchange(commits_, {});
    lock.unlock();
    const store::WriteBurst burst;
    for (const auto& commit : commits) commit();
  }

 private:
  std::mutex mutex_;  // a LocalExchange may run its tasks on another thread
  std::vector<std::function<void()>> commits_;
};

thread_local std::weak_ptr<CommitGroup> open_group;
thread_local GroupingRule grouping;

void close_group(const std::shared_ptr<CommitGroup>& group, bool is_full) {
  if (open_group.lock() == group) {
    open_group.reset();
    grouping.group_closed(is_full);
  }
  group->send();
}

// A round of the event loop serves all ready connections. The group stays open while each round adds to it.
// Each write has its own task, so that it does not depend on the exchange of another client.
void close_after_round(const std::shared_ptr<http::Exchange>& exchange,
                       const std::shared_ptr<CommitGroup>& group, std::size_t size, int rounds) {
  exchange->post(0, [=] {
    if (const std::size_t now = group->size(); now > size && rounds > 1)
      close_after_round(exchange, group, now, rounds - 1);
    else
      close_group(group, false);
  });
}

}  // namespace

void commit_in_group(const std::shared_ptr<http::Exchange>& exchange, std::function<void()> commit) {
  constexpr int kMostRounds = 3;
  if (!grouping.groups_next_write()) return commit();
  std::shared_ptr<CommitGroup> group = open_group.lock();
  if (group == nullptr) open_group = group = std::make_shared<CommitGroup>();
  if (group->add(std::move(commit)) == kCommitsOfGroup) return close_group(group, true);
  close_after_round(exchange, group, 1, kMostRounds);
}

}  // namespace coxswain::registry
