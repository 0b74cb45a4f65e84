// Creates the objects that every cluster starts with: the system objects of its kinds
// (Strategy::system_objects), the ServiceCIDR `kubernetes`, and the Service `kubernetes`, through which pods
// reach the API.
#pragma once

#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "libs/registry/registry.h"
#include "libs/registry/system/own_call.h"

namespace coxswain::registry {

// Whether the objects that exist are brought up to date, too (Strategy::update_system_object). An api-server
// does so once, when it starts, because it may be a new release.
enum class KnownObjects { kUpdated, kAsTheyAre };

// The paths of the system objects that could not be created or updated.
using UnwrittenObjects = std::set<std::string>;

// Creates the objects that are missing, and restores the Service if it no longer routes to the API. When one
// object is refused, the others are still written, and the result is the first error. The cluster works
// without updates and without the objects in namespaces, so their errors are only logged. Each call retries
// `unwritten`.
Result<void> make_system_objects(const Options& options, store::Store& store, const OwnCall& call,
                                 KnownObjects known, UnwrittenObjects& unwritten, std::stop_token stop);

struct Creation {
  std::string collection;  // the path for POST
  json::Value object;
  bool is_namespaced = false;
};
// The objects of a new cluster. They can be created in any order, but those in namespaces must come last.
std::vector<Creation> objects_of_new_cluster();

// The keys that api-servers must be able to write when the store is full: for StoreLimits::vital_keys.
std::vector<std::string> vital_keys();

}  // namespace coxswain::registry
