// May this user do this? Administrators may do everything, kubelets what their node needs, and all others
// what Roles and their bindings allow.
#pragma once

#include "libs/http/server.h"
#include "libs/registry/authorization/access.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// 403. A step of the request chain: only the headers are here.
api::ApiResult<void> authorize(Call& call, const http::Request& head);

// The step after when_fresh(). A node may read most kinds only when it is related to the object, and the
// store must be fresh to decide that. Calls `go_on`, at once or on the connection's thread, or answers 403.
void when_related(const CallPtr& call, void (*go_on)(const CallPtr&));

bool is_administrator(const UserInfo& user);

// The same question for something that is not this request.
bool may(const Core& core, const UserInfo& user, const Access& access);

}  // namespace coxswain::registry
