// Creates a new data directory from a snapshot, for a new group. When the new store first starts, its
// revision jumps to the Unix time in microseconds. No client of the lost store, or of an earlier restore of
// the same file, can have seen so high a revision, so old watches and resourceVersions get kCompacted. Other
// directories are not changed.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/admin.h"
#include "libs/store/backup/snapshot_file.h"
#include "libs/store/env/env.h"
#include "libs/store/open.h"

namespace coxswain::store {

struct RestoreOptions {
  std::string dir;  // the store's directory; must be missing or empty, and its parent must exist
  // The members of the new group, which all restore the same file, and the id of this member. An empty list
  // means a store without a group.
  std::vector<InitialMember> members;
  std::uint64_t member_id = 1;
  std::vector<std::uint64_t> instead_of;  // older ids that this member's flags may still name
  // Members of the old group that the new one lists as removed, each once. New members get higher ids.
  std::vector<MemberRecord> removed;
  std::string cluster_id;                  // the same for all new members; empty: a random id
  Revision bump_revision = 1'000'000'000;  // added to the revision if the clock is behind; > 0
  Env* env = nullptr;                      // not owned; null: the real operating system
};

struct Restored {
  SnapshotSummary snapshot;
  Revision revision = 0;      // the new store's revision before its first start
  std::uint64_t dropped = 0;  // the store's internal keys that were not restored
  std::string cluster_id;     // the new group's id; empty: the store has no group
};

// Restores a snapshot file that arrives in pieces. It writes to DIR.restoring, and renames that to DIR at the
// end. So DIR does not appear after a crash, or if the file is damaged or incomplete. One thread.
class Restore {
 public:
  // Errors: kAlreadyExists (a store exists), kUnavailable (another restore runs), kInvalidArgument (options).
  static Result<std::unique_ptr<Restore>> open(RestoreOptions options);
  ~Restore();  // removes the files of an unfinished restore

  Result<void> feed(std::string_view bytes);  // returns errors of SnapshotDecoder and of the disk
  Result<Restored> finish();                  // ends the file and syncs the new store

 private:
  struct Work;
  explicit Restore(std::unique_ptr<Work> work);
  const std::unique_ptr<Work> work_;
};

}  // namespace coxswain::store
