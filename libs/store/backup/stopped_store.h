// Reads the directory of a stopped api-server, for rescue.h and force_alone.h.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "libs/store/membership/identity.h"
#include "libs/store/mvcc/history.h"

namespace coxswain::store {

using SnapshotSink = std::function<Result<void>(std::string_view bytes)>;

// Opens the state in `dir`. On a full disk, it uses the space that the store has reserved.
Result<std::shared_ptr<Engine>> open_stopped_engine(const std::string& dir);

// Gives `sink` a snapshot of `state`, piece by piece.
Result<void> encode_state(const Identity& of, const Applied& applied, const State& state,
                          const SnapshotSink& sink);

// Says why the directory or its log is known to be an old copy; empty if that is not known.
std::string why_old_copy(const std::string& dir, Revision revision);

}  // namespace coxswain::store
