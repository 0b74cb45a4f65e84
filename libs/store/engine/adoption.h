// Replaces the RocksDB database with a complete copy ("adoption") by renaming "state.copy" to "state". The
// marker file "state.adopt" records that the copy is the valid state. If the engine finds the marker at
// startup, it completes the replacement.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace rocksdb {
class Env;
}

namespace coxswain::store {

class Adoption {
 public:
  Adoption(rocksdb::Env& env, std::string dir) : env_(env), dir_(std::move(dir)) {}

  std::string copy_dir() const { return dir_ + ".copy"; }
  // Writes the marker durably. The copy must be synced and closed. After an error the marker may or may not
  // exist, and finish() handles both cases.
  Result<void> begin() const;
  // Completes the replacement if the marker exists. Both databases must be closed.
  Result<void> finish() const;
  // Removes a copy that has no marker. kUnavailable: the marker exists, and finish() has not completed.
  Result<void> drop_copy() const;
  // Prepares for a new copy, and makes sure that an old marker cannot reappear after a crash.
  Result<void> make_room() const;

 private:
  std::string mark() const { return dir_ + ".adopt"; }
  std::string parent() const;
  Result<bool> exists(const std::string& path) const;
  Result<void> sync_parent() const;
  Result<void> remove_tree(const std::string& path) const;

  rocksdb::Env& env_;  // not owned
  const std::string dir_;
};

}  // namespace coxswain::store
