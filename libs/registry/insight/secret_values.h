// Removes the values from a stored Secret. Pure.
#pragma once

#include <string>
#include <string_view>

#include "libs/store/store.h"

namespace coxswain::registry::insight {

// `stored` is compact JSON. The keys of its data stay, with empty values. Annotations that repeat the data,
// such as the one of `kubectl apply`, become empty, too.
std::string without_secret_values(std::string_view stored);

// Returns `entry` itself unless it is a Secret.
store::EntryPtr without_secret_values(store::EntryPtr entry);

}  // namespace coxswain::registry::insight
