// Master keys in a key management service (KMS). The api-server uses them through a plugin that implements
// Kubernetes' KMS v2 protocol.
#pragma once

#include <memory>

#include "libs/grpc/call.h"
#include "libs/registry/sealing/key_wrapper.h"
#include "libs/store/store.h"

namespace coxswain::registry::sealing {

struct KmsOptions {
  grpc::CallRequest plugin;   // its address and time-out
  bool decrypt_only = false;  // the next rotation goes back to the key file
};

// The keys of `file` stay usable, so a rotation can move a cluster in either direction. `store` has the key
// ring, and must outlive the calls of refresh(). Every failure of the plugin is kUnavailable, so that `coxctl
// store keys reset` deletes nothing during an outage.
std::unique_ptr<KeyWrapper> open_kms(KmsOptions options, std::unique_ptr<KeyWrapper> file,
                                     const store::Store& store);

}  // namespace coxswain::registry::sealing
