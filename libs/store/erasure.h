// The rows with which the layer above makes all members remove old versions from their files (decision 0070).
// They are written by ordinary transactions. Earlier releases keep them, but erase nothing.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace coxswain::store {

// A write to this row is a request. It covers the versions that were replaced or deleted before it.
inline constexpr std::string_view kErasureKey = "coxswain/erasure";

// This row has the revision of the last request that the member has completed, as a decimal number.
inline std::string erased_key(std::uint64_t member) { return "coxswain/erased/" + std::to_string(member); }

}  // namespace coxswain::store
