// Creates the data directory of a member that replaces another one, whose data is lost or damaged. The
// directory has the identity of the new member and no data. The api-server is started with the same flags as
// before.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/store/env/env.h"

namespace coxswain::store {

struct ReplacedMember {
  std::string dir;        // DATA_DIR/store; its parent must exist
  std::string cluster;    // the group's id
  std::uint64_t old = 0;  // the member whose data is discarded
  // Removed members that had the same address. `dir` may belong to one of them, if an api-server was
  // started on an empty disk with flags that still name that member.
  std::vector<std::uint64_t> before;
};

// Locks `member.dir` if it may be replaced: no process uses it, and it belongs to the old member, to an
// earlier member at the same address, or to no member. The lock is held for as long as the caller keeps it.
// Errors: kUnavailable (in use), kInvalidArgument (belongs to another member or cluster).
Result<std::unique_ptr<FileLock>> lock_replaced(Env& env, const ReplacedMember& member);

// Renames the directory with the old data, so that it can be examined, and creates an empty one for member
// `fresh`. After a crash in between, call it again. Returns the new path of the old data; empty: there was
// none.
Result<std::string> replace_directory(Env& env, const ReplacedMember& member, std::uint64_t fresh);

// Whether the state in `dir` can be replaced by a copy from another member (engine/adoption.h).
// kInvalidArgument: it is a volume of its own, or a link.
Result<void> check_state_is_folder(const std::string& dir);
// Whether the directory can be renamed, to put another one in its place. kInvalidArgument: a volume is
// mounted there or at its log, or one of them is a link.
Result<void> check_can_be_moved(const std::string& dir);
// Deletes files that a renamed directory does not need: the reserved disk space (env/ballast.h), and a state
// that did not arrive completely. Files that cannot be deleted stay.
void drop_held_space(Env& env, const std::string& dir);

}  // namespace coxswain::store
