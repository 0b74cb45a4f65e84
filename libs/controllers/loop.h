// The dependencies of a controller, and the interface through which the process runs it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/controllers/controller.h"

namespace coxswain::client {
class EventRecorder;
}

namespace coxswain::controllers {

struct Tools {
  client::ApiClient& client;
  client::InformerSet& informers;
  client::EventRecorder& events;
  Clock& clock;
};

// A running part of the process: owns its queues and threads.
class Loop {
 public:
  virtual ~Loop() = default;
  virtual void start() = 0;  // called after the informers have synced
  virtual void stop() = 0;   // joins the threads
};

// One controller, and the object whose reconcile(key) it calls. It does not know the type of that object.
class ControllerLoopCore : public Loop {
 public:
  ~ControllerLoopCore() override;
  Controller& controller() { return controller_; }
  // Adds a queue with its own worker, which starts and stops with this loop.
  Controller& add_part(std::string name, ReconcileFunction reconcile);
  void start() override;
  void stop() override;

 protected:
  using Reconcile = ReconcileResult (*)(void* reconciler, const std::string& key);
  ControllerLoopCore(ControllerOptions options, std::shared_ptr<void> reconciler, Reconcile reconcile);

  const std::shared_ptr<void> reconciler_;

 private:
  Controller controller_;
  std::vector<std::unique_ptr<Controller>> parts_;
};

template <typename Reconciler>
class ControllerLoop : public ControllerLoopCore {
 public:
  ControllerLoop(ControllerOptions options, std::shared_ptr<Reconciler> reconciler)
      : ControllerLoopCore(std::move(options), std::move(reconciler), reconcile) {}
  Reconciler& reconciler() { return *static_cast<Reconciler*>(reconciler_.get()); }

 private:
  static ReconcileResult reconcile(void* reconciler, const std::string& key) {
    return static_cast<Reconciler*>(reconciler)->reconcile(key);
  }
};

// Combines two Loops into one, for a file that has several controllers.
std::unique_ptr<Loop> together(std::unique_ptr<Loop> first, std::unique_ptr<Loop> second);

// Treats NotFound as success: an object that is already gone is not an error for a level-triggered loop.
ReconcileResult ignore_not_found(const api::Status& status);

}  // namespace coxswain::controllers
