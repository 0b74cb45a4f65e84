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

// Each slot stands for a connection to another server. File descriptors belong to the process, so this
// counter covers the slots of all tables.
std::atomic<int> taken_in_process{0};

int places_of_process() {
  return static_cast<int>(descriptors_for_backends(raise_descriptor_limit()) / kDescriptorsOfPlace);
}

}  // namespace

struct UserPlaces::Table {
  Table(int all, int each) : total(all), share(std::min(each, most_in_process / 4)) {}
  const int most_in_process = places_of_process();
  const int total;
  const int share;
  std::mutex mutex;
  int taken = 0;         // guarded by mutex
  TextMap<int> by_user;  // guarded by mutex; has no entries with the value 0

  bool take(const std::string& user) {
    const std::lock_guard lock(mutex);
    const auto own = by_user.find(user);
    if (taken >= usable_part(total, user) || (own != by_user.end() && own->second >= share)) return false;
    if (taken_in_process >= usable_part(most_in_process, user)) return false;
    ++by_user[user];
    ++taken_in_process;
    ++taken;
    return true;
  }
  void give(const std::string& user) noexcept {
    const std::lock_guard lock(mutex);
    const auto own = by_user.find(user);
    --taken_in_process;
    --taken;
    if (--own->second == 0) by_user.erase(own);
  }
};

UserPlaces::UserPlaces(int total, int share) : table_(std::make_shared<Table>(total, share)) {}

UserPlaces::Place UserPlaces::take(const std::string& user) {
  struct Taken {
    ~Taken() {
      if (table != nullptr) table->give(user);
    }
    std::string user;
    std::shared_ptr<Table> table;  // null: nothing was taken yet
  };
  const auto place = std::make_shared<Taken>();
  place->user = user;
  if (!table_->take(user)) return nullptr;
  place->table = table_;
  return place;
}

}  // namespace coxswain::registry
