// The verbs that write, one file for each. Each verb builds the object to write; path.h does the rest.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

void handle_create(const CallPtr& call);
void handle_update(const CallPtr& call);
void handle_patch(const CallPtr& call);
void handle_status_update(const CallPtr& call);
void handle_status_patch(const CallPtr& call);
void handle_delete(const CallPtr& call);
void handle_delete_collection(const CallPtr& call);

}  // namespace coxswain::registry
