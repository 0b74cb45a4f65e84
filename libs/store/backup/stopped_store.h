// Makes snapshots from the directory of an api-server that does not run.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/membership/identity.h"
#include "libs/store/mvcc/history.h"

namespace coxswain::store {

using SnapshotSink = std::function<Result<void>(std::string_view bytes)>;

// Gives `sink` a snapshot of all that can be read of the state and the log in `dir` (DATA_DIR/store). Both
// may be damaged or missing. The log is not changed. Returns the known reasons why the snapshot may lack
// acknowledged writes. kUnavailable: the api-server is running.
// If there are such reasons, the entries of `backup`, an earlier snapshot of this store, fill the gaps.
Result<std::vector<std::string>> rescue_store(const std::string& dir, const SnapshotSink& sink,
                                              const std::vector<EntryPtr>& backup = {});

// Opens the state in `dir`. On a full disk, it uses the space that the store has reserved.
Result<std::shared_ptr<Engine>> open_stopped_engine(const std::string& dir);

// Gives `sink` a snapshot of `state`, piece by piece.
Result<void> encode_state(const Identity& of, const Applied& applied, const State& state,
                          const SnapshotSink& sink);

// Says why the directory or its log is known to be an old copy; empty if that is not known.
std::string why_old_copy(const std::string& dir, Revision revision);

}  // namespace coxswain::store
