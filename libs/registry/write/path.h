// The write path: what happens to every write of an object, whatever verb or subresource began it.
//
//   decode      makes the object of the request; each verb and subresource has its own (Write::decode)
//   definition  an object of a custom kind needs the definition that the request began with (definition.h)
//   defaults    fills in what the client has left out, and notes which fields it owns (defaults.h)
//   namespace   a new object needs a namespace that exists (namespace.h)
//   mutate      admission plugins and webhooks change the object (admission.h)
//   validate    checks the object, counts its generation, and lets admission plugins refuse it (validate.h)
//   configured  validate_by_configuration(): policies and webhooks refuse the object (admission.h)
//   complete    removes a terminating object that nothing blocks (path.cc)
//   successor   recreates a deleted object that the cluster requires (deletion.h)
//   claims      takes addresses and ports, or gives them back (claims.h)
//   conversion  a webhook converts a custom object to its storage version (definition.h)
//   quota       charges the ResourceQuotas of the namespace, or refuses the write (quota.h)
//   commit      makes one transaction of the store (commit.h)
//
// Each step is a function over one Attempt. It reads the store, and changes nothing but the Attempt. When
// another client has changed the object meanwhile, all steps run again with the new object. When an admission
// plugin has called a webhook, they run again with its response; most creations continue at "configured"
// instead. No thread waits for either.
//
// libs/registry/README.md lists the few changes that skip these steps.
#pragma once

#include <functional>
#include <string>

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// The outcome of a write.
struct Written {
  store::EntryPtr entry;  // the stored object; null after a dry run or a removal
  json::Value object;     // if `entry` is null: the dry run's result, or the removed object
  bool created = false;
  bool removed = false;
};

// The parts of a write that differ between verbs and subresources.
struct Write {
  Action action = Action::kUpdate;
  Rules rules = Rules::kObject;
  std::string ns;
  std::string name;
  bool dry_run = false;
  // The first step: builds `operation.object` from the request and, unless the object is new, from its stored
  // version.
  std::function<api::ApiResult<void>(Attempt&)> decode;
  // Called once, on any thread. It must not take long, because that may be the thread of the store.
  std::function<void(api::ApiResult<Written>)> done;
};

// Returns a Write for the object that the request names. Its response is the written object.
Write write_of(const CallPtr& call, Action action);

void run_write(const CallPtr& call, Write write);

// The answer to most writes: the object, in the form that the client asked for.
void respond_written(const CallPtr& call, const api::ApiResult<Written>& result,
                     int code_unless_created = 200);

}  // namespace coxswain::registry
