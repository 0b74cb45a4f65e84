// certificatesigningrequests/approval: approves or denies a request, as `kubectl certificate approve` does.
// It writes the status, with its own update rules.
#include "libs/registry/kinds/certificates/signing_request_rules.h"
#include "libs/registry/read/verbs.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

void prepare(const Context& context, const json::Value& old, json::Value& object) {
  prepare_request_change(context, RequestPart::kApproval, old, object);
}

void validate_change(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_request_change(RequestPart::kApproval, old, object, errors);
}

void handle_write(const CallPtr& call) {
  Strategy rules = *call->strategy;
  rules.prepare_status_update = prepare;
  rules.validate_status_update = validate_change;
  call->set_strategy(std::move(rules));
  if (call->info.verb == "patch") return handle_status_patch(call);
  handle_status_update(call);
}

}  // namespace

Subresource certificatesigningrequests_approval() {
  return {.resource = "certificatesigningrequests",
          .name = "approval",
          .verbs = {{"get", handle_get}, {"update", handle_write}, {"patch", handle_write}},
          .writes = R"({"f:metadata":{"f:annotations":{},"f:labels":{}},"f:status":{"f:conditions":{}}})"};
}

}  // namespace coxswain::registry
