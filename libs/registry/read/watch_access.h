// Authenticates and authorizes an open watch again (decision 0078).
//
// A watch is checked when it has something to send, and not when a role changes. So changes of roles cost
// nothing here, and the checks run in the turns of the user who watches (libs/http/stream_turns.h).
#pragma once

#include <cstdint>
#include <functional>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

struct WatchAccess {
  enum Verdict : std::uint8_t {
    kKept,
    kLost,
    kUnknown,  // the server is too busy to decide
  };
  Verdict verdict = kLost;
  store::Revision since = 0;  // the permission does not cover earlier events
};

// Finds out whether the same request would be accepted now. `done` runs on the connection's thread, at once
// unless the check needs the authorization webhook or a search through pods.
void check_access_again(const CallPtr& watch, std::function<void(WatchAccess)> done);

// Whether the watched namespace was created after `revision`.
bool has_newer_namespace(const Call& watch, store::Revision revision);
// Whether the credential is still valid, and a cluster-wide role allows the watch. The roles of a namespace
// do not count, because the index may still have those of a deleted namespace with the same name.
bool may_watch_any_namespace(const Call& watch);

}  // namespace coxswain::registry
