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
  std::size_t add(GroupStep next_step) {
    const std::lock_guard lock(mutex_);
    writes_.reserve(kCommitsOfGroup);
    writes_.push_back(std::move(next_step));
    return writes_.size();
  }

  std::size_t size() {
    const std::lock_guard lock(mutex_);
    return writes_.size();
  }

  // All writes run one step before any runs the next, because the code of one step fits into the CPU caches,
  // but the code of a whole write does not.
  void run() {
    std::unique_lock lock(mutex_);
    auto writes = std::exchange(writes_, {});
    lock.unlock();
    const store::WriteBurst burst;
    SeenObjects seen;
    while (!writes.empty()) std::erase_if(writes, [&](const auto& next_step) { return !next_step(seen); });
  }

 private:
  std::mutex mutex_;  // a LocalExchange may run its tasks on another thread
  std::vector<GroupStep> writes_;
};

thread_local std::weak_ptr<CommitGroup> open_group;
thread_local GroupingRule grouping;

void close_group(std::size_t writes) {
  open_group.reset();
  grouping.group_closed(writes);
}

// A round of the event loop serves all ready connections. The group stays open while each round adds writes
// to it. Each write has its own task, so that it does not depend on the exchange of another client.
void run_after_round(const std::shared_ptr<http::Exchange>& exchange,
                     const std::shared_ptr<CommitGroup>& group, std::size_t size, int rounds) {
  exchange->post(0, [=] {
    if (open_group.lock() == group) {
      if (const std::size_t now = group->size(); now > size && rounds > 1)
        return run_after_round(exchange, group, now, rounds - 1);
      close_group(group->size());
    }
    group->run();
  });
}

}  // namespace

bool groups_next_write() { return grouping.groups_next_write(); }

void run_in_group(const std::shared_ptr<http::Exchange>& exchange, GroupStep next_step) {
  constexpr int kMostRounds = 3;
  std::shared_ptr<CommitGroup> group = open_group.lock();
  if (group == nullptr) open_group = group = std::make_shared<CommitGroup>();
  if (group->add(std::move(next_step)) == kCommitsOfGroup) close_group(kCommitsOfGroup);
  run_after_round(exchange, group, 1, kMostRounds);
}

}  // namespace coxswain::registry
