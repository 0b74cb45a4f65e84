// The wire format of Raft messages, version 1. The decoder validates everything, so that step() gets only
// well-formed messages, even from a hostile sender:
//
//   message  := version=1 kind flags from to term index log_term commit commit_term hint
//               context
//               [kAppend, kForward: count entry*] [kSnapshot: index term configuration]
//   flags    := 1 reject | 2 transfer
//   entry    := term kind data       indexes follow the message's: index + 1, index + 2, ...
//
// A change of this format needs a new level of the group (libs/store/release.h). Below that level, a member
// sends the old format, and it always reads the old format. So members never have to negotiate the version of
// a message.
//
// Numbers are varints. Data and configurations are prefixed with their length. docs/store.md also describes
// the connections between members.
#pragma once

#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/store/raft/types.h"

namespace coxswain::store::raft {

inline constexpr std::uint8_t kMessageVersion = 1;

std::string encode_message(const Message& message);

// Fails with kCorruption for malformed bytes, or with kUnimplemented and the version number for a newer
// format.
Result<Message> decode_message(std::string_view bytes);

}  // namespace coxswain::store::raft
