// Prepares the store's index for selectors in the background, so that the first list of a large kind is as
// fast as later ones (decision 0077).
#pragma once

#include <cstdint>
#include <functional>
#include <stop_token>

#include "libs/registry/catalogue/catalogue.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// Prepares the kinds with at least `least_objects` objects. Returns false if the store has failed, or
// `goes_on` has ended the work.
bool prepare_sieves(const store::Store& store, const Catalogue& catalogue, std::int64_t least_objects,
                    const std::function<bool()>& goes_on);

// Calls prepare_sieves() after writes, with at most 4 % of one CPU core and 5 us for each write, until `stop`
// is requested.
void keep_sieves_prepared(const store::Store& store, const CurrentCatalogue& catalogue,
                          const std::stop_token& stop);

}  // namespace coxswain::registry
