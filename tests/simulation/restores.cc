#include "tests/simulation/restores.h"

#include <algorithm>
#include <cstdio>
#include <set>

#include "libs/common/base/check.h"
#include "libs/store/backup/restored_state.h"
#include "libs/store/backup/survivor.h"
#include "libs/store/replica/format.h"
#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

constexpr std::uint64_t kSeedsPerRestore = 50;
constexpr std::uint64_t kSeedsPerStory = 8;
constexpr std::int64_t kDayMs = 86'400'000;
constexpr std::int64_t kIn2023Ms = 1'700'000'000'000;  // a time that a clock without a battery may show

class Operator {
 public:
  // The operator has its own random numbers, so the first world is the same as without restores.
  Operator(std::uint64_t seed, bool verbose)
      : random_(seeded_random(seed ^ 0x726573746fULL)), verbose_(verbose) {}

  // Restores a snapshot of the `lost` world two or three times.
  void restore_often(const Checker& lost, Summary* sum) {
    if (!save_snapshot(lost)) return;
    note_revisions(lost);
    latest_ms_ = earliest_ms_ = random_->below(4) == 0 ? kIn2023Ms : kIn2027Ms;
    for (std::int64_t left = up_to(2) + 1; left > 0; --left) {
      set_clock();
      if (verbose_)
        std::printf("restore revision %lld at %lld ms\n", static_cast<long long>(next_.snapshot.revision),
                    static_cast<long long>(next_.unix_ms));
      World world(random_->next(), verbose_, &next_);
      const Summary one = world.run();
      *sum += one;
      ++sum->restores;
      latest_ms_ = std::max(latest_ms_, next_.unix_ms + one.virtual_ms);
      note_revisions(world.checker());
      // A snapshot of a restored world has a revision that is ahead of the clock if the clock goes back.
      if (random_->below(4) == 0) (void)save_snapshot(world.checker());
    }
  }

 private:
  std::int64_t up_to(std::int64_t most) {
    return 1 + static_cast<std::int64_t>(random_->below(static_cast<std::uint64_t>(most)));
  }
  store::Revision any_of(const std::vector<store::Revision>& revisions) {
    return revisions[random_->below(revisions.size())];
  }

  // The restore loses the writes after this snapshot. Returns false if nothing was written.
  bool save_snapshot(const Checker& world) {
    const std::vector<store::Revision> given = world.given_revisions();
    if (!given.empty()) next_.snapshot = world.snapshot_at(any_of(given));
    return !given.empty();
  }

  void note_revisions(const Checker& world) {
    const std::vector<store::Revision> given = world.given_revisions();
    for (const store::Revision revision : given)
      if (!given_.insert(revision).second)
        fail("new revisions", "revision " + std::to_string(revision) + " is given again after a restore");
    if (!given.empty()) next_.watched.insert(next_.watched.end(), {any_of(given), given.back()});
  }

  // A clock that goes back never shows the time of an earlier restore, because the store could not know of
  // that restore.
  void set_clock() {
    const bool goes_back = random_->below(3) == 0;
    if (goes_back) earliest_ms_ -= kDayMs + up_to(30 * kDayMs);
    next_.unix_ms = goes_back ? earliest_ms_ : latest_ms_ + up_to(100'000);
  }

  const std::unique_ptr<Random> random_;
  const bool verbose_;
  Restoration next_;
  std::set<store::Revision> given_;               // the revisions used in all worlds so far
  std::int64_t earliest_ms_ = 0, latest_ms_ = 0;  // the range of clock times in these worlds
};

}  // namespace

Summary run_seed(std::uint64_t seed, bool verbose) {
  World first(seed, verbose);
  Summary sum = first.run();
  if (seed % kSeedsPerRestore == 0) Operator(seed, verbose).restore_often(first.checker(), &sum);
  return sum += run_story(seed, verbose);
}

Summary run_story(std::uint64_t seed, bool verbose) {
  if (seed % kSeedsPerStory != 1) return {};
  const std::uint64_t number = seed / kSeedsPerStory, stories = static_cast<std::uint64_t>(Story::kCount) - 1;
  return World(seeded_random(seed)->next(), verbose, nullptr, static_cast<Story>(1 + number % stories)).run();
}

void Member::restore(const Snapshot& snapshot, std::vector<store::MemberRecord> removed) {
  replace_disk({});
  store::RestoredState state(store::open_memory_engine(disk_), snapshot.revision);
  for (const store::EntryPtr& entry : snapshot.entries) COX_CHECK(state.take(*entry).ok());
  store::RestoredGroup group;
  group.voters = flags_.initial.voters;
  group.removed = std::move(removed);
  group.bump_revision = 1'000'000'000;
  group.random = std::to_string(random_.next());
  group.unix_ms = clock_.unix_ms();
  COX_CHECK(state.finish(group, {&env_, kLogDir, kLogSegmentBytes}).ok());
  if (outside_.handshakes() && group.voters.size() > 1)
    COX_CHECK(store::note_restored_group(env_, kDir).ok());
}

// Mirrors libs/store/backup/force_alone.cc.
Snapshot Member::force_alone() {
  store::State state;
  const Result<store::Survivor> survivor =
      store::read_survivor(store::open_memory_engine(disk_), {&env_, kLogDir, kLogSegmentBytes}, &state);
  if (!survivor.ok()) fail("way out", "force-alone fails: " + survivor.error().message);
  const store::State::Snapshot now = state.snapshot();
  store::RangeResult all;
  store::read_range(now.index, {}, {}, &all);
  const Snapshot snapshot{survivor->applied.revision, all.entries};
  store::OwnHistory history;
  history.applied(now.index);
  const std::string former = store::former_cluster_text(cluster_, history.mark());
  flags_ = {{{id_}}, "after-" + cluster_};
  restore(snapshot, store::removed_beside_survivor(id_, address_of(id_), {}, store::read_members(now).records,
                                                   survivor->applied.configuration));
  COX_CHECK(store::note_former_clusters(env_, kDir, {former}).ok());
  return snapshot;
}

// A watcher that has seen revision `position` before the restore must be told to list again. It may wait
// until then, but must get no event, and no bookmark.
void World::view_from_before(std::size_t index) {
  at(between(2000, 40'000), [this, index] { view_from_before(index); });
  Viewer& viewer = old_viewers_[index];
  if (viewer.watcher != nullptr && (!member(viewer.at)->up() || member(viewer.at)->life() != viewer.life))
    viewer.watcher.reset();
  const store::Revision position = viewer.position;
  if (viewer.watcher == nullptr && !connect(&viewer)) {
    viewer.position = position;  // Every member must refuse this revision on every attempt.
    return;
  }
  const Result<store::WatchBatch> batch = viewer.watcher->poll(1);
  if (!batch.ok()) return viewer.watcher.reset();
  if (!batch->events.empty() || batch->progress > position)
    fail("old watches end", "a watch from revision " + std::to_string(position) +
                                " continues after a restore, at member " + std::to_string(viewer.at));
}

}  // namespace coxswain::simulation
