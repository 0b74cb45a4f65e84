// The requests of /store/v1/ that take long: snapshots, hashes and compactions. Each has a thread of its own,
// and only a few run at the same time.
#pragma once

#include <cstdint>
#include <functional>
#include <stop_token>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Runs `body` on such a thread, or responds with 429. Its stop token is set when the client disconnects or
// the server stops.
void run_store_task(const CallPtr& call, std::function<void(const std::stop_token&)> body);

void handle_store_snapshot(const CallPtr& call);
void handle_store_past_snapshot(const CallPtr& call);
void handle_store_hash(const CallPtr& call);
void handle_store_compact(const CallPtr& call, std::int64_t revision);

}  // namespace coxswain::registry
