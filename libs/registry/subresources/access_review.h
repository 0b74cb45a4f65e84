// The kinds of authorization.k8s.io: questions to the server about what a user may do, as `kubectl auth
// can-i` asks them.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Responds with the client's review object, of the kind `kind`, and its status. If `user` is null, the review
// is about the user in its spec.
void answer_access_review(const CallPtr& call, const char* kind, const UserInfo* user);

}  // namespace coxswain::registry
