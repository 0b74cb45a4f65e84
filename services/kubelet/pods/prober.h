// Runs liveness, readiness and startup probes of running containers. Each pod has a few threads of its own,
// so that probes which get no answer hold up their own pod only. So do probes whose answers cost much CPU
// time.
#pragma once

#include <time.h>

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "libs/common/threads/lanes.h"
#include "libs/controllers/work_queue.h"
#include "services/kubelet/core/probe_budget.h"
#include "services/kubelet/core/probe_counter.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

struct ProbeOutcome {
  bool success = false;
  std::string message;
  bool is_unknown = false;  // the probe could not be run, which says nothing about the container
};

// Expands $(NAME) in the command. As in Kubernetes, only the literal values of `env` are known.
v1::Probe expanded_probe(v1::Probe probe, const v1::Container& container);

// Runs the probe action once. `ip` is the pod's address. After a stop request, the call returns soon and its
// outcome is meaningless.
ProbeOutcome run_probe_action(Runtime& runtime, const std::string& container_id,
                              const v1::Container& container, const v1::Probe& probe, const std::string& ip,
                              std::stop_token stop = {});
// Runs a lifecycle hook once. As in Kubernetes, any HTTP response counts as success.
ProbeOutcome run_hook(Runtime& runtime, const std::string& container_id, const v1::Container& container,
                      const v1::LifecycleHandler& hook, const std::string& ip, std::int64_t timeout_ms,
                      std::stop_token stop = {});
ProbeOutcome http_get(const v1::HTTPGetAction& action, const v1::Container& container, const std::string& ip,
                      std::int64_t timeout_ms, std::stop_token stop = {});
// Asks grpc.health.v1.Health.
ProbeOutcome grpc_check(const v1::GRPCAction& action, const std::string& ip, std::int64_t timeout_ms,
                        std::stop_token stop = {});

class Prober {
 public:
  // OnVerdict is called from a prober thread when the verdict of a container changes. OnFailure is called for
  // every failed probe that users should see as an Unhealthy event.
  using OnVerdict =
      std::function<void(const std::string& pod_uid, const std::string& container_id, ProbeVerdict)>;
  using OnFailure = std::function<void(const std::string& pod_uid, const std::string& container,
                                       const std::string& kind, const std::string& message)>;

  Prober(Runtime& runtime, OnVerdict on_verdict, OnFailure on_failure)
      : runtime_(runtime), on_verdict_(std::move(on_verdict)), on_failure_(std::move(on_failure)) {}
  ~Prober() { stop(); }
  void start(int at_once_per_pod);
  void stop();
  // Idempotent. `adopted`: the container was running before this kubelet started. With `was_ready`, an
  // adopted container counts as ready until a probe says otherwise.
  void add(const std::string& pod_uid, const std::string& container_id, std::shared_ptr<const v1::Pod> pod,
           const std::string& container, const std::string& ip, std::int64_t started_unix_ms, bool was_ready,
           bool was_started);
  void remove(const std::string& container_id);
  // Keeps only the readiness probe of a stopping container, which may serve until it exits.
  void keep_readiness(const std::string& container_id);

 private:
  struct Track {
    ProbeKind kind;
    v1::Probe probe;
    ProbeCounter counter;
    std::int64_t reported_ms = 0;
    std::int64_t due_ms = 0;
  };
  struct Target {
    std::string pod_uid, id, container, ip;
    v1::Container spec;  // a copy; otherwise each container could keep its own version of the pod in memory
    std::stop_source stop;  // the container is not probed any more
    std::mutex mutex;
    std::vector<Track> tracks;    // guarded by mutex
    bool started = false;         // guarded by mutex
    bool ready = false;           // guarded by mutex
    bool has_been_ready = false;  // guarded by mutex
    bool stopping = false;        // guarded by mutex; see keep_readiness()
    bool wants(ProbeKind kind) const { return kind == ProbeKind::kReadiness || !stopping; }
  };
  struct Attempt {
    clockid_t cpu_clock{};  // of the thread that runs the probe
    std::int64_t began_us = 0;
    std::stop_source stop;
    std::int64_t cpu_us() const;
  };
  bool wait_for_budget(const Target& target);  // returns false if probing has been stopped
  ProbeOutcome run_and_charge(const Target& target, const v1::Probe& probe);
  void check_costs();
  void dispatch(const std::string& key);
  void schedule(const std::string& key, Track& track, std::int64_t delay_ms);
  void run(const std::string& key, Target& target);
  void report(Target& target);

  Runtime& runtime_;
  const OnVerdict on_verdict_;
  const OnFailure on_failure_;
  WorkQueue queue_;
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Target>> targets_;  // by container id; guarded by mutex_
  ProbeBudget budget_;                                      // guarded by mutex_
  std::vector<Attempt*> running_;                           // guarded by mutex_
  std::unique_ptr<Lanes> lanes_;
  std::jthread dispatcher_;
};

}  // namespace coxswain::kubelet
