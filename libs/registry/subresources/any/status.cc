// The status of an object: the object itself, with other rules for what may change.
#include "libs/registry/read/verbs.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {

Subresource any_status() {
  return {.name = "status",
          .verbs = {{"get", handle_get}, {"update", handle_status_update}, {"patch", handle_status_patch}},
          .writes = R"({"f:metadata":{"f:annotations":{},"f:finalizers":{},"f:labels":{}},"f:status":{}})"};
}

}  // namespace coxswain::registry
