// Keeps the catalogue of this api-server like the CustomResourceDefinitions in the store, also when another
// api-server changes them. Requests never see how far it lags: they wait for it (request/definition.h).
#pragma once

#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <thread>

#include "libs/common/base/result.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/custom/definition_controller.h"
#include "libs/registry/system/wake.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class DefinitionWatch {
 public:
  // The store, the catalogue and the clock outlive it.
  DefinitionWatch(store::Store& store, CurrentCatalogue& catalogue, Clock& clock,
                  DefinitionController::Call call);
  ~DefinitionWatch() { stop(); }

  // Publishes a catalogue if a definition has changed. Before the first request is served, and not after
  // start().
  Result<void> read();
  void start();
  void stop();

 private:
  void run(std::stop_token stop);
  void arm();
  void publish();

  store::Store& store_;
  CurrentCatalogue& catalogue_;
  DefinitionController controller_;
  const std::shared_ptr<Wake> wake_ = std::make_shared<Wake>();
  std::unique_ptr<store::Watcher> watcher_;
  std::map<std::string, std::shared_ptr<const KnownDefinition>> known_;  // by name
  std::jthread thread_;
};

}  // namespace coxswain::registry
