// Keeps the catalogue of this api-server in sync with the CustomResourceDefinitions in the store, even when
// another api-server changes them. Requests never see a stale catalogue, because they wait for it to catch up
// (request/definition.h).
#pragma once

#include <map>
#include <memory>
#include <string>

#include "libs/common/base/result.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/custom/definition_controller.h"
#include "libs/registry/system/prefix_follower.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class DefinitionWatch {
 public:
  // The store, the catalogue and the clock must outlive this object.
  DefinitionWatch(store::Store& store, CurrentCatalogue& catalogue, Clock& clock, OwnCall call,
                  std::function<void()> on_published);

  // Publishes a catalogue if a definition has changed. Call it before the first request is served, and not
  // after start().
  Result<void> read();
  void start() { follower_.start(); }
  void stop();

 private:
  Result<PrefixFollower::Next> look();
  void publish();

  store::Store& store_;
  CurrentCatalogue& catalogue_;
  const std::function<void()> on_published_;
  DefinitionController controller_;
  std::map<std::string, std::shared_ptr<const KnownDefinition>> known_;  // by name
  PrefixFollower follower_;  // last, because its thread uses the other members
};

}  // namespace coxswain::registry
