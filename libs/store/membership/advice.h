// Advice for the operator that is shared by several error messages.
#pragma once

#include <cstdint>
#include <string>

namespace coxswain::store {

// The advice "Empty its data directory" would be dangerous: the keys of the cluster are in --data-dir, too.
inline constexpr char kMoveStoreAway[] =
    "move the folder store and the file STORE out of its --data-dir (keep the folder pki)";

// With --data-dir, the api-server of the new member can keep its flags.
inline std::string replace_command(std::uint64_t member) {
  return "coxctl store member replace " + std::to_string(member) + " --data-dir DIR";
}

}  // namespace coxswain::store
