// Authenticates and authorizes a request again after it has waited. A client decides when its body arrives,
// and can make a request wait behind its other requests. Meanwhile, it may lose its permission or its
// credential.
#pragma once

#include <cstdint>
#include <functional>

#include "libs/registry/request/call.h"
#include "libs/registry/request/fairness.h"

namespace coxswain::registry {

// A successful check lets a request start, or a watch send events, for this long.
inline constexpr std::int64_t kRecentAccessMs = 1'000;

// False for an administrator with a certificate. The connection itself notices when a certificate expires.
bool can_lose_access(const Call& call);

bool has_recent_access(const Call& call);

// Finds out whether the same request would be accepted now. `done` runs at once, unless the check needs the
// authorization webhook. A request on a worker then continues on a worker. Before a request has reached a
// worker, the relation of a node is left to when_related().
using Authorized = std::function<void(const api::ApiResult<void>&)>;
void authorize_again(const CallPtr& call, Authorized done);

// Calls `go_on` if the request has recent access or passes authorize_again(). Otherwise it sends the refusal.
void with_recent_access(const CallPtr& call, std::function<void()> go_on);

// For a handler that always needs a worker: queues `task`, and checks the access after the wait. If the
// user's queue is full, it sends a refusal.
void continue_on_worker(const CallPtr& call, Lane lane, std::function<void()> task);

// The parts of authorize_again() that watches need, too. A probe is a copy of the request without its user,
// and without the webhook's earlier answers.
CallPtr probe_of(const Call& call);
void authorize_probe(const CallPtr& probe, const Authorized& done);

}  // namespace coxswain::registry
