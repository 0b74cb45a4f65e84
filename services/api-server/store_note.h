// Keeps the file STORE (libs/store/note.h) up to date. Without it, an api-server whose disk is not
// mounted would begin an empty cluster, or serve an old copy, and the nodes would delete their pods.
#pragma once

#include <stop_token>

#include "libs/store/admin.h"
#include "libs/store/store.h"
#include "services/api-server/server.h"

namespace coxswain::apiserver {

// Fails if the store, or the volume that it was on, is missing.
Result<void> check_store_is_there(const ServerOptions& options);

// Records that there is a store. A failure is only logged, because an api-server must also run on a full
// disk.
void note_store(const ServerOptions& options, store::Store& store);

// Keeps the file up to date until `stop` is requested, and writes it once more then. `admin` is null unless
// the store is the built-in one.
void note_revisions(const ServerOptions& options, const store::Store& store, const store::StoreAdmin* admin,
                    const std::stop_token& stop);

}  // namespace coxswain::apiserver
