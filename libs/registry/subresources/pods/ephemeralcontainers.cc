// pods/ephemeralcontainers: adds containers to a running pod, as `kubectl debug` does. It serves the whole
// pod, but has its own update rules.
#include "libs/api/rules/mirror_pod.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/read/verbs.h"
#include "libs/registry/subresources/own_rules.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/pod_parts.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

void keep_all_others(const Context&, const json::Value& old, json::Value& object) {
  json::Value wanted;
  if (json::Value* containers = object.find_path({"spec", "ephemeralContainers"}))
    wanted = std::move(*containers);
  object = nullptr;  // otherwise the pod would be in memory three times
  object = old;
  json::Value& spec = object["spec"];
  if (wanted.is_null())
    spec.erase("ephemeralContainers");
  else
    spec.set("ephemeralContainers", std::move(wanted));
}

void validate_only_additions(const json::Value& old_spec, const json::Value& spec, FieldErrors& errors) {
  const std::string path = "spec.ephemeralContainers";
  TextMap<const json::Value*> now;  // a patch may reorder the containers
  for (const json::Value& container : list_at(spec, "ephemeralContainers"))
    now[container.get_string("name")] = &container;
  for (const json::Value& old : list_at(old_spec, "ephemeralContainers")) {
    const std::string name = old.get_string("name");
    const auto found = now.find(name);
    if (found == now.end()) {
      errors.forbidden(path, "existing ephemeral containers " + json::write(name) + " may not be removed\n");
    } else if (!(*found->second == old)) {
      errors.forbidden(path, "existing ephemeral containers " + json::write(name) + " may not be changed\n");
    }
  }
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  if (api::is_mirror_pod(old)) return errors.forbidden("", "static pods do not support ephemeral containers");
  validate_pod(object, errors);
  validate_only_additions(*old.find("spec"), *object.find("spec"), errors);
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
