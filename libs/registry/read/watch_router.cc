#include "libs/registry/read/watch_router.h"

#include <algorithm>
#include <atomic>
#include <set>
#include <utility>

#include "libs/common/log/contain.h"

namespace coxswain::registry {
namespace {

using WakeCalls = std::vector<std::function<void()>>;

// The part of a watcher that its group uses.
struct Sleeper {
  const std::function<bool(const store::Entry&, store::SieveTerms&)> describe;
  const std::vector<store::SieveTerms> choices;  // a wanted entry has a term of each of these lists
  // The other members are guarded by the group's mutex.
  std::size_t choice = 0;             // the list for whose terms it waits
  std::function<void()> wake{};       // set while it sleeps
  store::Revision nothing_until = 0;  // it has slept through the events up to this revision
};

std::vector<store::SieveTerms> choices_of(const store::Sieve& sieve) {
  constexpr std::size_t kMostLists = 8, kMostChoices = 16;  // each sleep registers the terms of one list
  std::vector<store::SieveTerms> choices;
  for (const store::TermSet& set : sieve.wanted) {
    if (choices.size() < kMostLists && !set.terms().empty() && set.terms().size() <= kMostChoices)
      choices.push_back(set.terms());
  }
  return choices;
}

}  // namespace

// The watchers with the same prefix and the same edition of terms. The functions need the mutex. Their
// callers run the `wakes` after releasing it, because a wake may destroy a watcher.
struct WatchRouter::Group : std::enable_shared_from_this<Group> {
  Group(WatchRouter& of, std::string name_in, std::string prefix_in)
      : router(of.weak_from_this()),
        store(of.store_),
        name(std::move(name_in)),
        prefix(std::move(prefix_in)) {}

  // Returns false if the group cannot vouch for all events after `progress`.
  bool add(Sleeper& sleeper, store::Revision progress, std::function<void()>& wake) {
    if (events == nullptr) {
      // The group must not start in the history, because all later sleepers would wait for the disk.
      if (progress == 0 || progress < store.revision()) return false;
      Result<std::unique_ptr<store::Watcher>> opened = store.watch(prefix, progress);
      if (!opened.ok()) return false;
      events = *std::move(opened);
      position = progress;
      arm();
    }
    if (progress < position) return false;
    sleeper.wake = std::move(wake);
    for (const store::SieveTerm term : sleeper.choices[sleeper.choice]) sleepers.emplace(term, &sleeper);
    return true;
  }

  std::function<void()> remove(Sleeper& sleeper) {
    if (!sleeper.wake) return nullptr;
    for (const store::SieveTerm term : sleeper.choices[sleeper.choice]) sleepers.erase({term, &sleeper});
    sleeper.nothing_until = position;
    return std::exchange(sleeper.wake, nullptr);
  }

  // Reads a few events. After a failure, each watcher reads for itself, and so learns the reason.
  void step(WakeCalls& wakes) {
    bool goes_on = false;
    if (!sleepers.empty()) contain("routing of watch events", [&] { goes_on = route_batch(wakes); });
    if (goes_on) return;
    wake_all(wakes);
    events = nullptr;
  }

  const std::weak_ptr<WatchRouter> router;
  store::Store& store;
  const std::string name, prefix;
  std::atomic<std::size_t> watchers = 0;  // changed under the router's mutex
  std::atomic<bool> is_ready = false;     // it is in the router's queue
  std::mutex mutex;

 private:
  void arm() {
    events->arm([router = router, weak = weak_from_this()] {
      if (const std::shared_ptr<WatchRouter> alive = router.lock()) alive->enqueue(weak);
    });
  }

  bool route_batch(WakeCalls& wakes) {
    constexpr std::size_t kMostEvents = 4;  // an I/O thread may be waiting for the mutex
    const Result<store::WatchBatch> batch = events->poll(kMostEvents);
    if (!batch.ok()) return false;
    for (const std::shared_ptr<const store::Event>& event : batch->events) {
      position = std::max(position, event->revision - 1);
      if (event->type == store::Event::Type::kPut) route(*event->entry, wakes);
      if (event->previous != nullptr) route(*event->previous, wakes);
    }
    position = std::max(position, batch->progress);
    arm();
    return true;
  }

  void route(const store::Entry& entry, WakeCalls& wakes) {
    if (sleepers.empty()) return;
    // Describing an object may parse it. For a large one, the watches do that, and their users pay for it.
    if (entry.value.size() > kMostDescribedBytes) return wake_all(wakes);
    terms.clear();
    if (!sleepers.begin()->second->describe(entry, terms) || terms.size() > store::kMostTerms)
      return wake_all(wakes);
    for (store::SieveTerm term : terms) {
      term &= store::kTermBits;
      for (auto at = sleepers.lower_bound({term, nullptr}); at != sleepers.end() && at->first == term;
           at = sleepers.lower_bound({term, nullptr}))
        wake_one(*at->second, wakes);
    }
  }

  // The sleeper will wait for another part of its selector next. So it soon stays with a part that is rare.
  void wake_one(Sleeper& sleeper, WakeCalls& wakes) {
    std::function<void()>& wake = wakes.emplace_back();
    wake = remove(sleeper);
    sleeper.choice = (sleeper.choice + 1) % sleeper.choices.size();
  }

  void wake_all(WakeCalls& wakes) {
    while (!sleepers.empty()) wake_one(*sleepers.begin()->second, wakes);
  }

  std::unique_ptr<store::Watcher> events;  // not null while there are sleepers
  store::Revision position = 0;            // all events up to here were routed
  std::set<std::pair<store::SieveTerm, Sleeper*>> sleepers;
  store::SieveTerms terms;
};

class WatchRouter::RoutedWatcher : public store::Watcher {
 public:
  RoutedWatcher(WatchRouter& router, std::shared_ptr<Group> group, Sleeper sleeper,
                std::unique_ptr<store::Watcher> own, store::Revision after)
      : router_(router),
        group_(std::move(group)),
        sleeper_(std::move(sleeper)),
        own_(std::move(own)),
        progress_(after) {
    ++group_->watchers;
  }

  ~RoutedWatcher() override {
    std::function<void()> dropped;  // its captures are destroyed outside the locks
    {
      const std::lock_guard lock(group_->mutex);
      dropped = group_->remove(sleeper_);
    }
    const std::lock_guard lock(router_.mutex_);
    if (--group_->watchers == 0) router_.groups_.erase(group_->name);
  }

  Result<store::WatchBatch> poll(std::size_t max_events) override {
    end_sleep();
    const store::Revision newest = group_->store.revision();
    COX_ASSIGN_OR_RETURN(store::WatchBatch batch, own_->poll(max_events));
    progress_ = std::max(progress_, batch.progress);
    has_caught_up_ = progress_ >= newest;
    return batch;
  }

  void arm(std::function<void()> wake) override {
    end_sleep();
    // A watcher in the history must be woken at once, because its client may be waiting for a bookmark.
    if (has_caught_up_ && group_->watchers >= kLeastWatchers) {
      const std::lock_guard lock(group_->mutex);
      has_slept_ = group_->add(sleeper_, progress_, wake);
    }
    if (!has_slept_) own_->arm(std::move(wake));
  }

 private:
  void end_sleep() {
    if (!std::exchange(has_slept_, false)) return;
    WakeCalls wakes;
    std::unique_lock lock(group_->mutex);
    // If the prefix has been quiet, the group's position may be older than the store's history.
    if (sleeper_.wake) group_->step(wakes);
    const std::function<void()> dropped = group_->remove(sleeper_);
    const store::Revision nothing_until = sleeper_.nothing_until;
    lock.unlock();
    for (const auto& wake : wakes) wake();
    if (nothing_until <= progress_) return;
    // If this fails, the old watcher reports the reason, or reads the skipped events.
    Result<std::unique_ptr<store::Watcher>> later = group_->store.watch(group_->prefix, nothing_until);
    if (!later.ok()) return;
    own_ = *std::move(later);
    progress_ = nothing_until;
  }

  WatchRouter& router_;
  const std::shared_ptr<Group> group_;
  Sleeper sleeper_;
  std::unique_ptr<store::Watcher> own_;
  store::Revision progress_;  // `own_` has delivered all events up to here
  bool has_caught_up_ = false;
  bool has_slept_ = false;
};

WatchRouter::WatchRouter(store::Store& store)
    : store_(store), thread_([this](const std::stop_token& stop) { run(stop); }) {}

Result<std::unique_ptr<store::Watcher>> WatchRouter::watch(const std::string& prefix, store::Revision after,
                                                           const store::Sieve& sieve) {
  COX_ASSIGN_OR_RETURN(std::unique_ptr<store::Watcher> own, store_.watch(prefix, after));
  Sleeper sleeper{sieve.describe, choices_of(sieve)};
  if (sleeper.choices.empty()) return own;
  const std::string name = std::to_string(sieve.edition) + " " + prefix;
  const std::lock_guard lock(mutex_);
  std::shared_ptr<Group>& group = groups_[name];
  if (group == nullptr) group = std::make_shared<Group>(*this, name, prefix);
  return std::unique_ptr<store::Watcher>(
      std::make_unique<RoutedWatcher>(*this, group, std::move(sleeper), std::move(own), after));
}

void WatchRouter::enqueue(std::weak_ptr<Group> group) {
  const std::shared_ptr<Group> alive = group.lock();
  if (alive == nullptr || alive->is_ready.exchange(true)) return;
  {
    const std::lock_guard lock(mutex_);
    ready_.push_back(std::move(group));
  }
  has_work_.notify_one();
}

void WatchRouter::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    std::unique_lock lock(mutex_);
    if (!has_work_.wait(lock, stop, [this] { return !ready_.empty(); })) return;
    const std::shared_ptr<Group> group = ready_.front().lock();
    ready_.pop_front();
    lock.unlock();
    if (group == nullptr) continue;
    group->is_ready = false;
    WakeCalls wakes;
    contain("routing of watch events", [&] {
      const std::lock_guard routing(group->mutex);
      group->step(wakes);
    });
    for (const auto& wake : wakes) contain("waking of a watch", wake);
  }
}

}  // namespace coxswain::registry
