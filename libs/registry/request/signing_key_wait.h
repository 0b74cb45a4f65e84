// The key that signs tokens is created when a request first needs it, because generating it takes longer
// than the start of an api-server (decision 0074).
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Calls `go_on` when the key is stored, when that has failed, or after 10 s. It blocks no thread.
void after_signing_key(const CallPtr& call, void (*go_on)(const CallPtr&));

}  // namespace coxswain::registry
