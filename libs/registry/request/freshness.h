// Decides how new the data must be that a request reads, and waits for it. Several api-servers can share one
// store, and each one reads what its own member has applied. Without the wait, a client could see old data
// after newer data.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

struct Freshness {
  enum class Need {
    kAny,       // any local data
    kRevision,  // at least `revision`
    kLatest,    // everything that any server acknowledged before the request came
  };
  Need need = Need::kLatest;
  store::Revision revision = 0;
  bool operator==(const Freshness&) const = default;
};

// Writes need the latest state too, because the data that they read decides whether they are refused or
// change nothing. A request with options that its verb will refuse need not wait. Pure.
Freshness freshness_of(const RequestInfo& info, const http::Request& request);

// Calls `go_on` as soon as the local data is fresh enough: at once on this thread, or later on the
// connection's thread. Otherwise it responds with 503 if the store cannot confirm freshness, or with 504 if a
// revision does not arrive within 3 s (Kubernetes' bound). A watch from such a revision proceeds, and ends
// with 410. Does nothing if the client has disconnected meanwhile.
void when_fresh(const CallPtr& call, void (*go_on)(const CallPtr&));

}  // namespace coxswain::registry
