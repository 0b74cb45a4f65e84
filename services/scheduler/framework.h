// The path of a pod from the queue to its node, as a state machine:
//
//   queue ──► decide ──► permit ──► pre_bind ──► bind ──► the API shows the pod with its node
//     ▲                    │           │          │
//     └────────────────────┴───────────┴──────────┘  refused, timed out, or a request has failed
//
// After `decide`, the pod is assumed to be on its node (Cluster::assume), until it returns to the queue. The
// calls may come in any order: the state depends only on the newest version of each object. Pure: time is
// passed in, and requests are values that the caller sends. Not thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/text_map.h"
#include "libs/scheduling/cluster.h"
#include "libs/scheduling/cycle.h"
#include "services/scheduler/queue.h"

namespace coxswain::scheduler {

// An action that the caller performs for the framework.
struct Task {
  enum class Kind {
    // Report why the pod is unschedulable (`message`). `node` is the nominated node, or "".
    kReport,
    kPreempt,  // delete the pod from its `node` to free capacity for `preemptor`, and call Framework::sent
    kPreBind,  // send the `write`, and call Framework::sent
    kBind,     // like kPreBind; on success, the pod is bound to `node`
  };
  Kind kind = Kind::kReport;
  PodPointer pod;
  std::string message = {};
  std::string node = {};
  Write write = {};
  std::uint64_t attempt = 0;
  PodPointer preemptor = nullptr;
};

class Framework {
 public:
  Framework(std::string scheduler_name, std::unique_ptr<Random> random,
            Plugins plugins = scheduler::plugins());

  // These functions take the objects from the informers.
  void set_pod(PodPointer pod, std::int64_t now_ms);
  void remove_pod(const std::string& key, std::int64_t now_ms);
  void set_node(NodeInfo node, std::int64_t now_ms);
  void remove_node(const std::string& name, std::int64_t now_ms);
  // Sets an object of a kind that a plugin reads: see Cluster::set_object.
  void set_object(const std::type_info& type, const std::string& key, std::shared_ptr<const void> object,
                  std::int64_t now_ms);

  // Schedules pods until there is a task for the caller. After nullopt, there is no task before next_due_ms()
  // or another call.
  std::optional<Task> next(std::int64_t now_ms);
  // Returns when next() may have a task even if nothing else changes, or -1 for never.
  std::int64_t next_due_ms(std::int64_t now_ms) const;
  // Reports the result of the task's request. A request without a response counts as failed.
  void sent(const Task& task, bool succeeded, std::int64_t now_ms);

  const Cluster& cluster() const { return cluster_; }
  const Queue& queue() const { return queue_; }
  std::int64_t scheduled() const { return scheduled_; }  // pods that were bound
  std::int64_t failed() const { return failed_; }        // attempts after which a pod was refused

 private:
  // One step before binding: a plugin's permit or pre_bind function.
  struct Step {
    const Plugin* plugin;
    Answer (*ask)(const AssumedPod&);
  };
  // A pod that is on its way from `decide` to its node.
  struct Assumed {
    Queue::Entry entry;  // holds the newest version of the pod
    Details reserved;
    PodPointer pod;  // the same version, plus the plugins' reservations
    std::string node;
    std::uint64_t attempt = 0;  // distinguishes a stale answer from the awaited answer
    std::size_t step = 0;       // an index into steps_; the bind follows the last step
    std::int64_t since_ms = 0;  // when the step began
    std::int64_t wait_ms = 0;   // the step's timeout, from the plugin's last answer
    bool sending = false;       // a request is under way
    bool ask_again = false;     // something changed during the request, so the step runs again afterwards
    bool bound = false;         // the pod is bound, but the API has not shown it yet
  };

  void changed(const ClusterChange& change, std::int64_t now_ms);
  void schedule(Queue::Entry entry, std::int64_t now_ms);
  void preempt(const PodPointer& victim, const PodPointer& preemptor, const std::string& node,
               std::int64_t now_ms);
  void preempted(const Task& task, bool succeeded, std::int64_t now_ms);
  void assume(Assumed& assumed, std::int64_t now_ms);
  void move_on(const std::string& key, std::int64_t now_ms);
  // Whether the pod may go on with the next step at once.
  bool pass_step(const std::string& key, Assumed& assumed, const NodeInfo& node, std::int64_t now_ms);
  void start_step(Assumed& assumed, std::size_t step, std::int64_t now_ms);
  void send(Assumed& assumed, Task::Kind kind, Write write);
  void refuse(const std::string& key, const std::string& why, std::int64_t now_ms);
  void stop_waiting(const std::string& key, const Assumed& assumed);
  void drop(const std::string& key);
  Queue::Entry release(const std::string& key, std::int64_t now_ms);

  const std::string scheduler_name_;
  const std::unique_ptr<Random> random_;
  const Plugins plugins_;
  std::vector<Step> steps_;
  const Plugin* binder_ = nullptr;
  Cluster cluster_;
  Queue queue_;
  TextMap<Assumed> assumed_;  // these pods are not in the queue
  // Keys of assumed_.
  std::set<std::string> ready_;                            // pods that next() will advance
  std::set<std::string> waiting_;                          // pods that a plugin keeps waiting
  std::set<std::pair<std::int64_t, std::string>> limits_;  // the deadlines of waiting pods
  std::map<std::string, std::string> leaving_;             // preemption victims: key -> uid
  std::deque<Task> tasks_;
  std::size_t next_start_ = 0;
  std::uint64_t attempts_ = 0;
  std::int64_t scheduled_ = 0;
  std::int64_t failed_ = 0;
};

}  // namespace coxswain::scheduler
