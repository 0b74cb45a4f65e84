// /store/v1/keys: the keys that encrypt Secrets (sealing/key_keeper.h). It also works with an external etcd.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

void handle_keys_status(const CallPtr& call);
void handle_keys_rotate(const CallPtr& call);
void handle_keys_reset(const CallPtr& call, bool dry_run);

}  // namespace coxswain::registry
