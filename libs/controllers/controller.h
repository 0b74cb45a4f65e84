// The common form of all control loops: watches map objects to keys, and workers reconcile keys.
//
//   Controller controller({.name = "replicaset"}, [&](const std::string& key) -> ReconcileResult {
//     ...
//     return Requeue::none();
//   });
//   controller.watch(informers.get<ReplicaSet>());                      // its own key
//   controller.watch<Pod>(informers.get<Pod>(), [](const Pod& pod) { return owner_keys(pod); });
//
// reconcile compares the objects with what they should be, and takes one step in that direction. It does not
// depend on earlier events (it is level-triggered), and is never called twice at once for one key. After an
// error, it is called again with back-off.
#pragma once

#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/client/informer.h"
#include "libs/controllers/work_queue.h"

namespace coxswain {

struct Requeue {
  std::int64_t after_ms = -1;  // < 0: reconcile again only after a change
  bool keeps_backoff = false;
  static Requeue none() { return {}; }
  static Requeue after(std::int64_t ms) { return {ms}; }
  // For a reconciliation that has tried nothing. That is no success, so the back-off of earlier failures
  // stays.
  static Requeue postponed(std::int64_t ms) { return {ms, true}; }
};
using ReconcileResult = api::ApiResult<Requeue>;
using ReconcileFunction = std::function<ReconcileResult(const std::string& key)>;

struct ControllerOptions {
  std::string name;
  int workers = 1;
  WorkQueueOptions queue;
};

class Controller {
 public:
  Controller(ControllerOptions options, ReconcileFunction reconcile, Clock& clock = system_clock());
  ~Controller();

  template <typename T>
  void watch(client::Informer<T>& informer) {
    watch_keys(informer, [](const void* object) { return client::key_of(*static_cast<const T*>(object)); });
  }
  // The mapper sees the new state, and on an update the old one too (labels or owners may have moved).
  template <typename T>
  void watch(client::Informer<T>& informer, std::function<std::vector<std::string>(const T&)> mapper) {
    informer.add_handler([this, mapper = std::move(mapper)](const client::Change<T>& change) {
      for (const auto& key : mapper(*change.object)) enqueue(key);
      if (!change.old_object) return;
      for (const auto& key : mapper(*change.old_object)) enqueue(key);
    });
  }

  void enqueue(const std::string& key) { queue_.add(key); }
  void enqueue_after(const std::string& key, std::int64_t ms) { queue_.add_after(key, ms); }
  WorkQueue& queue() { return queue_; }
  const std::string& name() const { return options_.name; }

  void start();  // spawns the workers; the informers are synced by then
  void stop();   // waits for the calls in progress
  // For tests: reconciles one key on the calling thread. Returns false if no key was due.
  bool process_one(std::stop_token stop);

 private:
  void watch_keys(client::InformerCore& informer, std::string (*key)(const void* object));

  const ControllerOptions options_;
  const ReconcileFunction reconcile_;
  WorkQueue queue_;
  std::vector<std::jthread> workers_;
};

}  // namespace coxswain
