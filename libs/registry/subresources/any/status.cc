// The status subresource. It serves the whole object, but has its own update rules.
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
