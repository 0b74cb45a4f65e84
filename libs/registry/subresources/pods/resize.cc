// pods/resize: changes the CPU and memory of a running pod. It serves the whole pod, but has its own update
// rules.
#include "libs/api/rules/mirror_pod.h"
#include "libs/registry/kinds/core/pod_resize_rules.h"
#include "libs/registry/read/verbs.h"
#include "libs/registry/subresources/own_rules.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/pod_resources.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

void keep_all_others(const Context&, const json::Value& old, json::Value& object) {
  keep_all_but_size(old, object);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  if (api::is_mirror_pod(old)) return errors.forbidden("", "static pods cannot be resized");
  if (old.get_string_path({"spec", "os", "name"}) == "windows")
    return errors.forbidden("", "windows pods cannot be resized");
  validate_pod(object, errors);
  validate_pod_resources(*object.find("spec"), "spec", errors);
  validate_pod_resize(*old.find("spec"), *object.find("spec"), errors);
}

void handle_write(const CallPtr& call) { write_with_rules(call, keep_all_others, validate_update); }

}  // namespace

Subresource pods_resize() {
  return {.resource = "pods",
          .name = "resize",
          .verbs = {{"get", handle_get}, {"update", handle_write}, {"patch", handle_write}},
          .writes = R"({"f:spec":{"f:containers":{},"f:initContainers":{},"f:resources":{}}})"};
}

}  // namespace coxswain::registry
