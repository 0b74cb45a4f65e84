// The scheduler's I/O layer: informers feed the framework, one thread drives it, and a small pool sends its
// requests. A separate thread reports unschedulable pods, so that reports do not delay scheduling. One mutex
// guards the framework; a decision takes microseconds.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/client/core_kinds.h"
#include "libs/client/event_recorder.h"
#include "libs/client/informer.h"
#include "libs/common/base/turns.h"
#include "services/scheduler/failure_reports.h"
#include "services/scheduler/framework.h"

namespace coxswain::scheduler {

// The informer's view of a pod, with only the fields that scheduling needs.
struct PodView : client::PodKind {
  struct Metadata {
    std::string namespace_, name, uid, resourceVersion;
  } metadata;
  PodInfo info;
  // hash_text of the condition's message that says why the pod has no node; 0: there is none
  std::size_t unschedulable = 0;
};
void from_json(const json::Value& value, PodView& view);

struct SchedulerOptions {
  std::string scheduler_name = "default-scheduler";
  int binders = 4;
};

class Scheduler {
 public:
  Scheduler(client::ApiClient& client, SchedulerOptions options, Clock& clock = system_clock());
  // Runs until a stop is requested.
  void run(std::stop_token stop);
  // Appends the metrics in the Prometheus text format.
  void write_metrics(std::string& out) const;

 private:
  void on_pod(const client::Change<PodView>& change);
  void on_node(const client::Change<api::core::v1::Node>& change);
  // `object` is null when it was deleted.
  void on_object(const Kind& kind, const std::string& key, std::shared_ptr<const void> object);
  void loop(std::stop_token stop);
  void perform(const Task& task);
  void send(const Task& task);
  void preempt(const Task& task);
  api::ApiResult<json::Value> patch_status(const PodInfo& pod, json::Value condition,
                                           std::optional<std::string> nominated_node);
  void finish(const Task& task, bool succeeded);
  void report(std::stop_token stop);
  void withdraw_report(const std::string& key);
  bool report_failure(const FailureReports::Report& report);  // returns false if a retry is needed
  void submit(Task task);
  bool backlogged();
  void work(std::stop_token stop);

  client::ApiClient& client_;
  const SchedulerOptions options_;
  Clock& clock_;
  client::EventRecorder events_;

  mutable std::mutex mutex_;
  std::condition_variable_any changed_;
  Framework framework_;  // guarded by mutex_

  std::mutex tasks_mutex_;
  std::condition_variable_any tasks_changed_;
  struct Numbered {
    std::uint64_t number = 0;
    Task task;
    bool operator<(const Numbered& other) const { return number < other.number; }
  };
  Turns<Numbered> tasks_;  // namespaces take turns; guarded by tasks_mutex_; bounded by kMaxTasks
  std::uint64_t task_number_ = 0;

  std::mutex reports_mutex_;
  std::condition_variable_any reports_changed_;
  FailureReports reports_;  // reports_mutex_ guards this field and reported_
  std::string reported_;    // the pod whose report is under way
};

}  // namespace coxswain::scheduler
