// Recovers a group that has permanently lost its majority: creates a new group with one member from the data
// directory of a remaining member. The api-server of that member must be stopped.
//
// The old directory is only read, and the new one is created beside it. When the new directory is durable, it
// atomically gets the name of the old one, so a crash leaves either the old or the new directory there. The
// new one belongs to another cluster, and its revisions are higher than all old ones. So no member of the old
// group can connect to it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "libs/store/admin.h"
#include "libs/store/backup/restore.h"
#include "libs/store/env/env.h"
#include "libs/store/membership/identity.h"
#include "libs/store/mvcc/history.h"

namespace coxswain::store {

struct ForcedAlone {
  Restored restored;
  std::string kept;  // where the old directory is now
};

class ForceAlone {
 public:
  // Reads the state and the whole log, including uncommitted entries. It leaves the records of the log as
  // they are. `dir` is DATA_DIR/store. Errors: kUnavailable (its api-server is running),
  // kInvalidArgument (not the directory of a member), and the errors of opening a store.
  static Result<std::unique_ptr<ForceAlone>> open(std::string dir);

  std::uint64_t member() const { return identity_.member; }
  const std::string& cluster() const { return identity_.cluster; }
  std::int64_t keys() const { return keys_; }
  Revision revision() const { return applied_.revision; }
  // The position of the last entry of the log. The member with the highest term, and then the highest index,
  // has the most acknowledged writes. The revision does not show this: it also counts entries that were never
  // committed.
  std::uint64_t last_term() const { return applied_.term; }
  std::uint64_t last_index() const { return applied_.index; }
  std::vector<MemberRecord> others() const;  // the other members, without removed ones
  // Says why this directory may lack acknowledged writes; empty if no reason is known. force-alone accepts
  // such a directory, because it may be the only data that is left.
  const std::string& warning() const { return warning_; }

  Result<ForcedAlone> finish();  // Call it once.

 private:
  ForceAlone(std::string dir, Identity identity) : dir_(std::move(dir)), identity_(std::move(identity)) {}
  Result<void> read();
  Result<std::string> own_address() const;
  Result<Restored> write(const std::string& to) const;

  const std::string dir_;
  const Identity identity_;
  std::unique_ptr<FileLock> lock_;
  State state_;
  Applied applied_;
  std::vector<MemberRecord> records_;
  std::int64_t keys_ = 0;
  std::string warning_;
};

}  // namespace coxswain::store
