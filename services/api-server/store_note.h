// The file STORE lies beside the folder of the built-in store, and records what that folder had. Without it,
// an api-server whose disk is not mounted would begin an empty cluster, or serve an old copy, and the nodes
// would delete their pods.
#pragma once

#include <stop_token>

#include "libs/store/store.h"
#include "services/api-server/server.h"

namespace coxswain::apiserver {

// Fails if the store, or the volume that it was on, is missing.
Result<void> check_store_is_there(const ServerOptions& options);

// Returns 0 if the file has no revision.
store::Revision noted_revision(const ServerOptions& options);

// Records that there is a store with this revision. A failure is only logged, because an api-server must also
// run on a full disk.
void note_store(const ServerOptions& options, store::Revision revision);

// Keeps the revision in the file up to date until `stop` is requested, and writes it once more then.
void note_revisions(const ServerOptions& options, const store::Store& store, const std::stop_token& stop);

}  // namespace coxswain::apiserver
