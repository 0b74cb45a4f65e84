// The file MEMBER says to which member of which group a data directory belongs. It is written once.
//
//   coxswain member 1
//   cluster checksum-123456   the checksum of the other lines, in a form that earlier releases skip
//   id 2
//   cluster 3f0c...
//   data 8c51...              a random id of this directory. A new directory of this member gets another id
//   instead-of 1              this member replaced member 1, and the flags may still contain that id. One
//                             line for each such member, the latest one first
//   voter 1 10.0.0.1:2380     an initial member of the group. No such line: this member joined later
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/env/env.h"
#include "libs/store/open.h"

namespace coxswain::store {

struct Identity {
  std::uint64_t member = 0;
  std::string cluster;
  std::uint64_t data_id = 0;
  std::vector<std::uint64_t> instead_of;
  std::vector<InitialMember> voters;  // sorted by id
};

std::string encode_identity(const Identity& identity);
Result<Identity> decode_identity(std::string_view text);  // fails with kCorruption

// The identity of a new directory according to `options`. kInvalidArgument: the options are wrong.
Result<Identity> plan_identity(const GroupStoreOptions& options, std::uint64_t data_id);
// Checks that a directory with the identity `found` may be used with `options`. Fails with kInvalidArgument.
Result<void> check_identity(const Identity& found, const GroupStoreOptions& options);

// Returns nullopt if the file MEMBER does not exist.
Result<std::optional<Identity>> load_identity(Env& env, const std::string& dir);
Result<void> save_identity(Env& env, const std::string& dir, const Identity& identity);

// Whether `text` can be the id of a cluster.
bool is_cluster_id(std::string_view text);

}  // namespace coxswain::store
