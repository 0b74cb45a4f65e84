// Companions: objects that the server creates in the transaction of another object. Each has a kind, an
// apiVersion and metadata, and passes no validation or admission.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

std::string companion_key(const json::Value& companion);

// Does nothing if the object exists.
void add_companion(Attempt& attempt, json::Value companion);

}  // namespace coxswain::registry
