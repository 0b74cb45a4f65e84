#include "libs/registry/request/user_places.h"

#include <algorithm>
#include <atomic>
#include <mutex>

#include "libs/common/base/descriptors.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/request/account_part.h"
#include "libs/registry/request/backend_descriptors.h"

namespace coxswain::registry {
namespace {

// Counts the slots of all tables that stand for a connection to another server, because file descriptors
// belong to the process.
std::atomic<int> taken_in_process{0};

int places_of_process() {
  return static_cast<int>(descriptors_for_backends(raise_descriptor_limit()) / kDescriptorsOfPlace);
}

struct Counts {
  TextMap<int> all;

  int of(const std::string& key) const {
    const auto found = all.find(key);
    return found == all.end() ? 0 : found->second;
  }
  void decrement(const std::string& key) {
    if (const auto found = all.find(key); --found->second == 0) all.erase(found);
  }
};

}  // namespace

struct UserPlaces::Table {
  Table(int all, int each, Holds holds)
      : holds_descriptor(holds == Holds::kDescriptor),
        total(all),
        share(holds_descriptor ? std::min(each, most_in_process / 4) : each) {}
  const int most_in_process = places_of_process();
  const bool holds_descriptor;
  const int total;
  const int share;
  std::mutex mutex;
  int taken = 0;             // guarded by mutex
  Counts by_user, by_route;  // guarded by mutex

  // `route` names the user and the destination, or is empty.
  bool take(const std::string& user, const std::string& route) {
    const std::lock_guard lock(mutex);
    if (taken >= usable_part(total, user) || by_user.of(user) >= share) return false;
    if (holds_descriptor && taken_in_process >= usable_part(most_in_process, user)) return false;
    if (!route.empty() && 2 * by_route.of(route) >= share) return false;
    int &of_user = by_user.all[user], &of_route = by_route.all[route];  // these can throw
    ++of_user;
    ++of_route;
    if (holds_descriptor) ++taken_in_process;
    ++taken;
    return true;
  }
  void give(const std::string& user, const std::string& route) noexcept {
    const std::lock_guard lock(mutex);
    if (holds_descriptor) --taken_in_process;
    --taken;
    by_user.decrement(user);
    by_route.decrement(route);
  }
};

UserPlaces::UserPlaces(int total, int share, Holds holds)
    : table_(std::make_shared<Table>(total, share, holds)) {}

UserPlaces::Place UserPlaces::take(const std::string& user, const std::string& destination) {
  struct Taken {
    ~Taken() {
      if (table != nullptr) table->give(user, route);
    }
    std::string user, route;
    std::shared_ptr<Table> table;  // null: nothing was taken yet
  };
  const auto place = std::make_shared<Taken>();
  place->user = user;
  if (!destination.empty()) place->route = destination + " " + user;
  if (!table_->take(user, place->route)) return nullptr;
  place->table = table_;
  return place;
}

}  // namespace coxswain::registry
