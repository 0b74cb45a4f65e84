// The access reviews of authorization.k8s.io, with which `kubectl auth can-i` checks a user's permissions.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Responds with the client's review object, of the kind `kind`, and its status. If `user` is null, the review
// is about the user in its spec.
void answer_access_review(const CallPtr& call, const char* kind, const UserInfo* user);

}  // namespace coxswain::registry
