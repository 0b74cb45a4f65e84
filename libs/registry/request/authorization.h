// Authorizes requests. Administrators may do everything, kubelets have the permissions that their node needs,
// and other users get their permissions from RBAC or a webhook.
#pragma once

#include "libs/http/server.h"
#include "libs/registry/authorization/access.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// A step of the request chain that runs before the body is read. Fails with 403. Sets `reason` for the audit
// log, unless that would take a search: see with_reason().
api::ApiResult<void> authorize(Call& call, const http::Request& head, std::string& reason);

// The step after when_fresh(). A node may read most kinds only when it is related to the object, and the
// store must be fresh to decide that. Calls `go_on`, at once or on the connection's thread, or answers 403.
void when_related(const CallPtr& call, void (*go_on)(const CallPtr&));

// Whether the request needs the verb `create` in addition to its own.
bool reaches_into_pod(const RequestInfo& info, const http::Request& head);

bool is_administrator(const UserInfo& user);

// A daemon that lacks a permission may only retry in silence, so this logs it. The tests look for the
// message.
void warn_if_daemon(const Call& call, const http::Request& head, const std::string& refusal);

// Whether the caller is the controller-manager, and may use its verb only as the controllers do (decision
// 0069). A role that allows `wider`, which would have the same effect, lifts that limit.
bool is_limited_to_controllers(const Call& call, const Access& wider);

// Whether `user` is authorized for `access`, which may differ from the request. A false result is provisional
// if has_open_review() is true (webhook_reviews.h).
bool may(const Call& call, const UserInfo& user, const Access& access);
// Like may(), with the reason of the webhook or of RBAC.
AccessDecision decide_access(const Call& call, const UserInfo& user, const Access& access,
                             const Selectors& selectors = {});
// Names the binding that has allowed the access, unless the decision already has a reason.
AccessDecision with_reason(const Call& call, const UserInfo& user, const Access& access,
                           AccessDecision decision);

// The name in the URL, or in the field selector of a list or watch.
std::string selected_name(const RequestInfo& info, const http::Request& head);
// The result refers to the arguments.
Access access_to(const RequestInfo& info, std::string_view name);

}  // namespace coxswain::registry
