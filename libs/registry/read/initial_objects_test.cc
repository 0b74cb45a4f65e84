// Objects change while a slow client reads the initial events. In the end, the client must know all objects.
#include "libs/registry/read/initial_objects.h"

#include <map>
#include <random>
#include <string>
#include <vector>
#include <catch2/catch.hpp>

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

using Revisions = std::map<std::string, store::Revision, std::less<>>;  // by key

struct World {
  std::map<std::string, store::EntryPtr> now;
  std::vector<store::Event> events;
  std::vector<Revisions> at{{}};  // by revision

  void change(const std::string& key, bool remove) {
    const store::EntryPtr before = now[key];
    const auto revision = static_cast<store::Revision>(at.size());
    Revisions after = at.back();
    if (remove) {
      now.erase(key);
      after.erase(key);
      if (before == nullptr) return;
    } else {
      now[key] = store::make_entry(key, "v", before == nullptr ? revision : before->create_revision, revision,
                                   before == nullptr ? 1 : before->version + 1);
      after[key] = revision;
    }
    events.push_back({remove ? store::Event::Type::kDelete : store::Event::Type::kPut,
                      remove ? store::make_entry(key, "", 0, revision, 0) : now[key], before, revision});
    at.push_back(after);
  }
};

}  // namespace

TEST_CASE("a client learns of every object exactly once, despite concurrent changes") {
  for (unsigned seed = 0; seed < 500; ++seed) {
    CAPTURE(seed);
    std::minstd_rand random(seed + 1);
    const auto below = [&](unsigned bound) { return static_cast<unsigned>(random() >> 8) % bound; };
    World world;
    const auto change = [&] {
      world.change(std::string(1, static_cast<char>('a' + below(12))), below(3) == 0);
    };
    for (int i = 0; i < 20; ++i) change();
    const std::size_t began = world.events.size();
    const auto revision = [&] { return static_cast<store::Revision>(world.at.size() - 1); };
    InitialObjects initial(revision());
    Revisions known;
    while (!initial.ended()) {
      for (unsigned i = below(4); i > 0; --i) change();
      unsigned room = 1 + below(3);
      auto next = world.now.upper_bound(initial.after());
      for (; next != world.now.end() && room > 0; ++next, --room) {
        if (initial.shows(*next->second)) known[next->first] = next->second->mod_revision;
        initial.read(next->first, revision());
      }
      if (next == world.now.end()) initial.end(revision());
    }
    bool complete = initial.complete_at(world.events[began - 1].revision);
    for (std::size_t i = began; i < world.events.size(); ++i) {
      const store::Event& event = world.events[i];
      const bool shown = event.previous != nullptr && initial.has_shown(*event.previous, event.revision);
      REQUIRE(shown == (known.count(event.entry->key) == 1));
      if (event.type == store::Event::Type::kDelete)
        known.erase(std::string(event.entry->key));
      else
        known[std::string(event.entry->key)] = event.revision;
      complete = complete || initial.complete_at(event.revision);
      if (complete) REQUIRE(known == world.at[static_cast<std::size_t>(event.revision)]);
      initial.caught_up(event.revision);
    }
    REQUIRE(complete);
    REQUIRE(known == world.at.back());
  }
}
