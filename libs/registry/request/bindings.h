// `bindings` is the old name of pods/binding. Its requests are authorized and handled as those for that
// subresource (request_info.cc), so it is not in the catalogue. Only discovery and admission show it.
#pragma once

#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/request/request_info.h"

namespace coxswain::registry {

const CatalogueEntry& bindings_entry();

bool is_for_bindings(const RequestInfo& info);

}  // namespace coxswain::registry
