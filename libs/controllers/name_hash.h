// The hash at the end of a generated name, for example of a ReplicaSet.
#pragma once

#include <string>
#include <string_view>

namespace coxswain::controllers {

// Returns a hash in the alphabet of generated names. It is stable across Coxswain releases.
std::string name_hash(std::string_view text);

}  // namespace coxswain::controllers
