// The file STORE is next to the folder of the built-in store, and records the revision and the log entry that
// the store has reached. It is outside of the folder, so it survives when the folder is lost or rolled back.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/store/store.h"

namespace coxswain::store {

// The last entry that one folder of a member has applied.
struct NotedEntry {
  std::uint64_t data_id = 0;  // 0: the api-server has no group
  std::uint64_t index = 0;
  std::uint64_t term = 0;
};

struct Note {
  bool on_volume = false;  // The mount point may hide an old copy of the store.
  Revision revision = 0;
  // One entry for each recently used folder, the latest first. An operator may switch back to an earlier
  // folder.
  std::vector<NotedEntry> entries;

  NotedEntry entry_of(std::uint64_t data_id) const;  // The index is 0 if the folder is unknown.
  // Keeps a later entry of the same folder, because a member applies entries again after a crash.
  void add(NotedEntry entry);
};

// `dir` is DATA_DIR/store in all functions.
std::string note_path(const std::string& dir);
// Missing values are returned as 0. A missing file is not an error, but an unreadable file is.
Result<Note> read_note(const std::string& dir);
Result<void> write_note(const std::string& dir, const Note& note);

// Returns 0 if the folder does not belong to a member of a group.
std::uint64_t data_id_of(const std::string& dir);

}  // namespace coxswain::store
