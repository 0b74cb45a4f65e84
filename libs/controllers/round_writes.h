// Retries failed writes for a controller that reconciles all objects in one round, under one queue key. Each
// failed write gets its own queue key, and is retried with that key's back-off. Later rounds skip the write
// until its object changes, so objects that cannot be written do not delay the others.
//
// A namespace may also use only 100 ms of a round, because the api-server paces the writes of its large
// objects (decision 0114). Its other writes are left to the next round, which is requested at once.
//
//   ReconcileResult reconcile(const std::string& key) {
//     if (key != kAll) return writes.retry(key);
//     writes.begin_round(kAll);
//     for (...) writes.write(client::key_of(*object), object->metadata.resourceVersion, [=] { ... });
//   }
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "libs/controllers/builder.h"

namespace coxswain::controllers {

// Not thread-safe: only the controller's single worker may use it.
class RoundWrites {
 public:
  // A Write may be called after its round has ended, so it must own its data.
  using Write = std::function<api::ApiResult<void>()>;

  void use(WorkQueue& queue, Clock& clock) {
    queue_ = &queue;
    clock_ = &clock;
  }
  void request_round(const std::string& key) { queue_->add_after(key, 0); }

  // A failed write is retried only if the latest round has requested it, and with that round's content.
  void begin_round(std::string round_key);
  // Returns true if the write succeeded now. `key` begins with "namespace/"; `version` is the object's
  // resourceVersion.
  bool write(const std::string& key, const std::string& version, Write write);
  // Returns true if write() would send no request.
  bool waits(const std::string& key, const std::string& version) const;
  ReconcileResult retry(const std::string& key);

 private:
  struct Failed {
    std::string version;
    Write write;  // empty if the latest round has not requested this write
  };
  bool has_failed(const std::string& key, const std::string& version) const;
  bool is_out_of_time(const std::string& key) const;

  WorkQueue* queue_ = nullptr;
  Clock* clock_ = nullptr;
  std::string round_key_;
  std::map<std::string, std::int64_t> spent_ms_;  // in this round, by namespace
  std::map<std::string, Failed> failed_;          // each of these keys is in the queue
};

// Like build_controller(), for a reconciler with the member `RoundWrites writes`.
template <typename Reconciler, typename Context>
ControllerBuilder<Reconciler> build_round_controller(Context& context, std::string name) {
  // The maximum back-off is the same as in Kubernetes' service controller.
  ControllerOptions options{std::move(name), 1, {.backoff_min_ms = 1'000, .backoff_max_ms = 300'000}};
  auto loop =
      std::make_unique<ControllerLoop<Reconciler>>(std::move(options), std::make_shared<Reconciler>(context));
  loop->reconciler().writes.use(loop->controller().queue(), context.clock);
  return {std::move(loop), context.informers};
}

}  // namespace coxswain::controllers
