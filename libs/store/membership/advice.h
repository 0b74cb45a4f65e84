// Advice that several messages give.
#pragma once

namespace coxswain::store {

// "Empty its data directory" would be dangerous: the keys of the cluster are in --data-dir, too.
inline constexpr char kEmptyTheStore[] =
    "delete the folder store and the file STORE in its --data-dir (keep the folder pki)";

}  // namespace coxswain::store
