// Writes the status of CustomResourceDefinitions, and deletes the objects of a definition that is being
// deleted. Every api-server does this, as in Kubernetes: all reach the same decisions, and each write has the
// resourceVersion that was read as its precondition.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/json/json.h"
#include "libs/common/log/throttle.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/registry.h"
#include "libs/registry/system/own_call.h"
#include "libs/registry/system/wake.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// One state of a stored definition.
struct KnownDefinition {
  std::string name;
  store::Revision created = 0;
  store::Revision revision = 0;
  json::Value summary;                       // see summary_of(); null: it cannot be read
  std::shared_ptr<const Definition> served;  // null: it is not served
};
using KnownDefinitions = std::vector<std::shared_ptr<const KnownDefinition>>;

class DefinitionController {
 public:
  // The store and the clock must outlive this object.
  DefinitionController(store::Store& store, Clock& clock, OwnCall call);
  ~DefinitionController() { stop(); }

  // Sets the current definitions. The controller's thread starts when there is a first definition. Call it
  // from one thread at a time.
  void set(KnownDefinitions definitions);
  void stop();

 private:
  enum class Next { kDone, kLater, kAtOnce };

  void run(std::stop_token stop);
  Next reconcile(const KnownDefinition& known, json::Value status, std::stop_token stop);
  // Deletes some objects. `failure`: why one of them could not be deleted.
  Next delete_objects(const Definition& definition, std::string& failure, std::stop_token stop);
  Next patch(const KnownDefinition& known, const char* subresource, json::Value change, std::stop_token stop);

  store::Store& store_;
  Clock& clock_;
  const OwnCall call_;
  LogThrottle throttle_;
  Wake wake_;
  std::mutex mutex_;
  KnownDefinitions definitions_;  // guarded by mutex_
  std::jthread thread_;
};

}  // namespace coxswain::registry
