// The hash at the end of a generated name, for example of a ReplicaSet.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace coxswain::controllers {

// Returns a hash in the alphabet of generated names. It is stable across Coxswain releases.
std::string name_hash(std::string_view text);

// An owner may find that the object it created at `created_ms` has the expected name but a different
// template. Returns how long it must wait before it treats that as a hash collision. Real collisions are
// rare. Without this wait, the owner would create objects in a tight loop if admission mutates each new
// object.
std::int64_t collision_wait_ms(std::int32_t earlier_collisions, std::int64_t created_ms, std::int64_t now_ms);

}  // namespace coxswain::controllers
