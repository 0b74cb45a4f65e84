// The features that this release supports. Members of a group may run different releases for a while, so that
// a new release can be installed without an interruption (docs/decisions/0018).
//
// A *level* is one number for everything that the members have to agree on after their handshake: the
// commands in the log, what they mean, and the messages between members. A group has one level. It rises when
// all members know the next one (membership/levels.h), so no member gets a command that it does not know.
//   level 1: transactions and compactions
//   level 2: members compare their states; the command that raises the revisions after a restore
//   level 3: values may be encrypted (docs/decisions/0034); there is no new command
//   level 4: more values than Secrets may be encrypted (docs/decisions/0070); there is no new command
//   level 5: sequences, which are transactions with several revisions (docs/decisions/0117)
//
// To add a command, or to change what one means:
//   1. Describe the next level here, and return it in release.cc.
//   2. A new command gets that level in level_of() (mvcc/command.h). It is refused below that level. If a
//      restored group needs it at once, Restore gives the new state that level (backup/restore.cc).
//   3. For any other change, check Member::level(), and keep the old behaviour below the new level.
//   4. Set tests/chaos/older_release.cc, which plays the previous release in tests, to the old level.
// A release must know all levels of the releases that it can take over from.
//
// A key of the store itself that any release can write and keep, such as `coxswain/history`, needs no level.
//
// The handshake comes before two members know each other's level. It has a version of its own:
// peer/handshake.h.
#pragma once

#include <cstdint>

namespace coxswain::store {

using Level = std::uint32_t;
inline constexpr Level kFirstLevel = 1;

struct Release {
  Level level = kFirstLevel;      // the highest level that the release knows
  std::uint8_t peer_version = 0;  // the newest version of the handshake that it speaks
};

// It is defined in a separate file, so that a test can link a different definition.
Release this_release();

}  // namespace coxswain::store
