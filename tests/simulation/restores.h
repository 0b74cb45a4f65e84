// The operator restores a snapshot, several times. Each restored group is a separate World, with the usual
// random faults. Only the snapshot, the time and the clients' revisions connect these worlds.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/store/store.h"

namespace coxswain::simulation {

struct Summary;

inline constexpr std::int64_t kIn2027Ms = 1'800'000'000'000;

struct Snapshot {
  store::Revision revision = 0;
  std::vector<store::EntryPtr> entries;
};

// The initial conditions of a restored world.
struct Restoration {
  Snapshot snapshot;
  std::int64_t unix_ms = 0;              // the initial time of the world's clocks
  std::vector<store::Revision> watched;  // watchers of earlier worlds try to continue after these revisions
};

// Runs the world of this seed. For some seeds, it then runs restored worlds, or a world with a story
// (stories.cc). Throws Violation.
Summary run_seed(std::uint64_t seed, bool verbose);
Summary run_story(std::uint64_t seed, bool verbose);  // runs only the seed's story, if it has one

}  // namespace coxswain::simulation
