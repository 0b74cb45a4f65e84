// Decides how new the data must be that a request reads, and waits for it. Several api-servers can share one
// store, and each one reads what its own member has applied. Without the wait, a client could see old data
// after newer data.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

struct Freshness {
  enum class Need {
    kAny,       // whatever is here
    kRevision,  // at least `revision`
    kLatest,    // everything that any server acknowledged before the request came
  };
  Need need = Need::kLatest;
  store::Revision revision = 0;
  bool operator==(const Freshness&) const = default;
};

// Writes need the latest state too: what they refuse or find unchanged is decided by what is read. Options
// that the verb will refuse need nothing. Pure.
Freshness freshness_of(const RequestInfo& info, const http::Request& request);

// Calls `go_on` as soon as the local data is fresh enough: at once, on this thread, when it is, else on the
// connection's thread. Answers instead when that is not possible: 503 when the store cannot confirm
// freshness, 504 when a revision does not come within 3 s (Kubernetes' bound). A watch from such a revision
// goes on, and ends with 410. Does nothing when the client has gone meanwhile.
void when_fresh(const CallPtr& call, void (*go_on)(const CallPtr&));

}  // namespace coxswain::registry
