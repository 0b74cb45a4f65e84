// Creates a snapshot from the damaged directory of a stopped api-server (decision 0050).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "libs/store/backup/stopped_store.h"

namespace coxswain::store {

struct RescueOptions {
  std::string dir;                    // DATA_DIR/store
  std::vector<EntryPtr> backup = {};  // the entries of an earlier snapshot of this store
  // Is called before a file or folder is read.
  std::function<void(const std::string& path)> on_read = [](const std::string&) {};
};

struct Rescued {
  std::vector<std::string> warnings;  // the known reasons why the snapshot may lack acknowledged writes
  bool has_gaps = false;              // parts of the state or the log are lost; only then is the backup used
};

// Gives `sink` a snapshot of all that can be read of the state and the log. Both may be damaged or missing.
// The log is not changed, but the state is opened as it is at api-server startup. kUnavailable: the
// api-server is running.
Result<Rescued> rescue_store(const RescueOptions& options, const SnapshotSink& sink);

}  // namespace coxswain::store
