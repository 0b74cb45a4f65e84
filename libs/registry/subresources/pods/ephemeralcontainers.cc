// pods/ephemeralcontainers: adds containers to a running pod, as `kubectl debug` does. It serves the whole
// pod, but has its own update rules.
#include "libs/api/rules/mirror_pod.h"
#include "libs/registry/kinds/core/pod_update_rules.h"
#include "libs/registry/read/verbs.h"
#include "libs/registry/subresources/own_rules.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

void keep_all_others(const Context&, const json::Value& old, json::Value& object) {
  json::Value wanted;
  if (json::Value* containers = object.find_path({"spec", "ephemeralContainers"})) wanted = *containers;
  object = old;
  json::Value& spec = object["spec"];
  if (wanted.is_null())
    spec.erase("ephemeralContainers");
  else
    spec.set("ephemeralContainers", std::move(wanted));
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  if (api::is_mirror_pod(old)) return errors.forbidden("", "static pods do not support ephemeral containers");
  validate_pod(object, errors);
  validate_ephemeral_containers_update(*old.find("spec"), *object.find("spec"), errors);
}

void handle_write(const CallPtr& call) { write_with_rules(call, keep_all_others, validate_update); }

}  // namespace

Subresource pods_ephemeralcontainers() {
  return {.resource = "pods",
          .name = "ephemeralcontainers",
          .verbs = {{"get", handle_get}, {"update", handle_write}, {"patch", handle_write}},
          .writes = R"({"f:spec":{"f:ephemeralContainers":{}}})"};
}

}  // namespace coxswain::registry
