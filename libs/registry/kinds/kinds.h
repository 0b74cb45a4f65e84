// The kinds that are built in: one for each file kinds/GROUP/KIND.cc (see kind.h).
#pragma once

#include <string_view>

#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// Returns the strategy of a kind, or an empty strategy if the kind has no file. The result has static
// lifetime.
const Strategy& find_strategy(std::string_view group, std::string_view kind, std::string_view version = "v1");

// How many members the defaults of the kinds add to a struct of this type (Kind::default_members).
int default_members(std::string_view type);

}  // namespace coxswain::registry
