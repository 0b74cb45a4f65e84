// The claim of the default PriorityClass, which the kind and the admission plugin share.
#pragma once

namespace coxswain::registry {

// The unique key (see Strategy::claims) that the PriorityClass with `globalDefault: true` holds. It ensures
// that only one class is the default.
inline constexpr const char* kGlobalDefaultClaim = "default/priorityclasses";

}  // namespace coxswain::registry
