// Changes the replicas of the targets of HorizontalPodAutoscalers. Metrics cannot be watched, so the
// controller evaluates each autoscaler every 15 seconds. autoscaler_plan.h decides.
#include <algorithm>
#include <map>
#include <mutex>

#include "libs/api/rules/mirror_pod.h"
#include "libs/api/rules/selector.h"
#include "libs/client/event_recorder.h"
#include "libs/common/base/strings.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/pod_view.h"
#include "libs/controllers/status_writer.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/autoscaler_plan.h"
#include "services/controller-manager/controllers/autoscaler_readings.h"

namespace coxswain::controllers {
namespace {

using scaling::HorizontalPodAutoscaler;

constexpr std::int64_t kScalerPeriodMs = 15'000;
constexpr std::int64_t kChangedScalerMs = 1'000;  // the interval between evaluations if the spec changes
constexpr std::int64_t kKnownKindsMs = 10'000;
constexpr int kScaleAttempts = 5;
// The selector's size is limited, because any number of autoscalers can name one target, and each autoscaler
// keeps a copy of the selector and may quote it in its status.
constexpr std::size_t kMostScaleSelectorBytes = 2048;

std::int32_t replicas_in(const json::Value& scale, const char* part) {
  const json::Value* found = scale.find(part);
  return found == nullptr ? 0 : whole_replicas(static_cast<double>(found->get_int("replicas")));
}

Result<api::LabelSelector> selector_of_scale(const std::string& text) {
  if (text.size() > kMostScaleSelectorBytes)
    return make_error(ErrorCode::kInvalidArgument, "the selector of the HPA's target has more than " +
                                                       std::to_string(kMostScaleSelectorBytes) +
                                                       " bytes: give the target a shorter one");
  COX_ASSIGN_OR_RETURN(api::LabelSelector selector, api::LabelSelector::parse(text));
  if (selector.everything())
    return make_error(ErrorCode::kInvalidArgument, "the HPA target's scale is missing a selector");
  return selector;
}

class Autoscalers {
 public:
  explicit Autoscalers(Context& context)
      : context_(context),
        scalers_(context.informers.get<HorizontalPodAutoscaler>().lister()),
        pods_(context.informers.get<PodView>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto scaler = scalers_.get(key);
    if (!scaler) {
      const std::lock_guard lock(mutex_);
      memories_.erase(key);
      return Requeue::none();
    }
    // The autoscaler's own status updates also trigger a reconciliation. That must not make it read the
    // metrics more often.
    Memory memory = memory_of(key, scaler->metadata.uid);
    const std::uint64_t spec = fnv1a_64(json::write(to_json(scaler->spec)));
    const std::int64_t due_ms = memory.looked_ms + (spec == memory.spec ? kScalerPeriodMs : kChangedScalerMs);
    const std::int64_t now_ms = context_.clock.now_ms();
    if (!memory.uid.empty() && now_ms < due_ms) return Requeue::postponed(due_ms - now_ms);

    ScalingPlan plan = scale(*scaler, std::move(memory.history));
    {
      const std::lock_guard lock(mutex_);
      Memory& kept = memories_[key];
      kept = {scaler->metadata.uid, spec, context_.clock.now_ms(), std::move(plan.history),
              std::move(kept.selector)};
    }
    const auto written = write_status(context_.client, client::resource_of<HorizontalPodAutoscaler>(),
                                      scaler->metadata, to_json(scaler->status), to_json(plan.status));
    if (!written.ok() && !client::is_conflict(written.error()) && !client::is_not_found(written.error()))
      plan.events.push_back({true, "FailedUpdateStatus", written.error().message});
    for (const PlannedEvent& event : plan.events) {
      const auto type = event.warning ? client::EventType::kWarning : client::EventType::kNormal;
      context_.events.record_as("horizontal-pod-autoscaler",
                                {client::ref_to(*scaler), type, event.reason, event.message});
    }
    return Requeue::after(kScalerPeriodMs);
  }

 private:
  using Selector = std::shared_ptr<const api::LabelSelector>;
  struct Memory {
    std::string uid;         // "": the autoscaler is new
    std::uint64_t spec = 0;  // a hash of the spec
    std::int64_t looked_ms = 0;
    ScalingHistory history;
    Selector selector;  // the target's pod selector; null if unknown
  };

  Memory memory_of(const std::string& key, const std::string& uid) {
    const std::lock_guard lock(mutex_);
    Memory& memory = memories_[key];
    if (memory.uid != uid) memory = {};
    return memory;
  }

  ScalingPlan scale(const HorizontalPodAutoscaler& scaler, ScalingHistory history) {
    const auto without_scale = [&](const api::Status& error) {
      set_selector(scaler, nullptr);
      return plan_without_scale(scaler, error.message, std::move(history), context_.clock.unix_ms());
    };
    const auto served = served_kinds();
    if (!served.ok()) return without_scale(served.error());
    const auto path = scale_path(**served, scaler.metadata.namespace_, scaler.spec.scaleTargetRef);
    if (!path.ok()) return without_scale(path.error());
    const auto current = context_.client.raw("GET", *path);
    if (!current.ok()) return without_scale(current.error());

    ScalerObservation seen;
    seen.target = {replicas_in(*current, "spec"), replicas_in(*current, "status"), {}};
    if (needs_metrics(scaler, seen.target.replicas)) {
      const std::string selector = current->get_string_path({"status", "selector"});
      seen.problem_with_pods = read_pods(scaler, selector, seen.target.pods);
      if (seen.problem_with_pods.reason.empty()) seen.readings = read_metrics(scaler, **served, selector);
    }
    seen.now_ms = context_.clock.now_ms();
    seen.now_unix_ms = context_.clock.unix_ms();
    ScalingPlan plan = plan_scaling(scaler, seen, std::move(history));
    if (plan.replicas == seen.target.replicas) return plan;
    const auto written = write_scale(*path, *current, plan.replicas);
    note_rescale(scaler, seen, written.ok() ? "" : written.error().message, plan);
    return plan;
  }

  api::ApiResult<std::shared_ptr<const client::ServedKinds>> served_kinds() {
    const std::lock_guard lock(kinds_mutex_);
    if (kinds_ == nullptr || context_.clock.now_ms() - kinds_ms_ >= kKnownKindsMs) {
      COX_ASSIGN_OR_RETURN(client::ServedKinds served, client::discover(context_.client));
      kinds_ = std::make_shared<const client::ServedKinds>(std::move(served));
      kinds_ms_ = context_.clock.now_ms();
    }
    return kinds_;
  }

  // Records the selector, and returns the selectors of the namespace's other autoscalers, by key.
  std::map<std::string, Selector> set_selector(const HorizontalPodAutoscaler& scaler, Selector selector) {
    const std::string key = client::key_of(scaler), prefix = scaler.metadata.namespace_ + "/";
    const std::lock_guard lock(mutex_);
    memories_[key].selector = std::move(selector);
    std::map<std::string, Selector> others;
    for (auto at = memories_.lower_bound(prefix); at != memories_.end() && at->first.starts_with(prefix);
         ++at) {
      if (at->first != key && at->second.selector != nullptr) others.emplace(at->first, at->second.selector);
    }
    return others;
  }

  // Lists the pods from the api-server, because caching the needed fields would cost memory in clusters
  // without autoscalers. At most one autoscaler lists each pod, because overlapping autoscalers do nothing.
  // Mirror pods are ignored: any node can create them, with any labels and any usage.
  PlannedEvent read_pods(const HorizontalPodAutoscaler& scaler, const std::string& text,
                         std::vector<ScaledPod>& pods) {
    const Result<api::LabelSelector> selector = selector_of_scale(text);
    if (!selector.ok()) {
      set_selector(scaler, nullptr);
      return {true, "InvalidSelector", selector.error().message};
    }
    std::vector<PodPointer> own = pods_.list(scaler.metadata.namespace_);
    std::erase_if(
        own, [&](const PodPointer& pod) { return pod->mirror || !selector->matches(pod->metadata.labels); });
    for (const auto& other : set_selector(scaler, std::make_shared<const api::LabelSelector>(*selector))) {
      const auto is_shared = [&](const PodPointer& pod) {
        return other.second->matches(pod->metadata.labels);
      };
      if (std::none_of(own.begin(), own.end(), is_shared)) continue;
      return {
          true, "AmbiguousSelector",
          "pods by selector " + text + " are controlled by multiple HPAs: delete this one or " + other.first};
    }
    client::ListOptions options;
    options.label_selector = text;
    const auto listed = context_.client.for_each(client::resource_of<PodView>(), scaler.metadata.namespace_,
                                                 options, [&](json::Value pod) {
                                                   if (!api::is_mirror_pod(pod))
                                                     pods.push_back(read_scaled_pod(pod));
                                                 });
    return listed.ok() ? PlannedEvent() : PlannedEvent{true, "FailedGetPods", listed.error().message};
  }

  std::vector<Result<MetricReading, std::string>> read_metrics(const HorizontalPodAutoscaler& scaler,
                                                               const client::ServedKinds& served,
                                                               const std::string& selector) {
    const std::int64_t until_ms = context_.clock.now_ms() + kScalerPeriodMs;
    std::map<std::string, api::ApiResult<json::Value>> answers;  // a response cache, by path
    const auto read = [&](const scaling::MetricSpec& metric) -> Result<MetricReading, std::string> {
      const auto path = metric_path(served, scaler.metadata.namespace_, selector, metric);
      if (!path.ok()) return path.error().message;
      if (!answers.contains(*path)) {
        if (context_.clock.now_ms() >= until_ms)
          return std::string("reading the preceding metrics took too long");
        answers.emplace(*path, context_.client.raw("GET", *path));
      }
      const api::ApiResult<json::Value>& answer = answers.at(*path);
      if (answer.ok()) return read_metric(metric, *answer);
      return "unable to fetch metrics from " + path->substr(0, path->find('?')) + ": " +
             answer.error().message;
    };
    std::vector<Result<MetricReading, std::string>> readings;
    for (std::size_t i = 0; i < std::min(scaler.spec.metrics.size(), kMostScalerMetrics); ++i)
      readings.push_back(read(scaler.spec.metrics[i]));
    return readings;
  }

  // A conflict is retried, because the status of the target changes often. The write is abandoned if a user
  // has changed the replicas meanwhile.
  api::ApiResult<json::Value> write_scale(const std::string& path, const json::Value& read,
                                          std::int32_t replicas) {
    json::Value wanted = read;
    for (int attempt = 1;; ++attempt) {
      if (json::Value* spec = wanted.find("spec"); spec != nullptr && spec->is_object())
        spec->set("replicas", replicas);
      auto written = context_.client.raw("PUT", path, json::write(wanted));
      if (written.ok() || !client::is_conflict(written.error()) || attempt == kScaleAttempts) return written;
      COX_ASSIGN_OR_RETURN(wanted, context_.client.raw("GET", path));
      if (replicas_in(wanted, "spec") != replicas_in(read, "spec") ||
          wanted.get_string_path({"metadata", "uid"}) != read.get_string_path({"metadata", "uid"}))
        return written;
    }
  }

  Context& context_;
  const client::Lister<HorizontalPodAutoscaler>& scalers_;
  const client::Lister<PodView>& pods_;
  std::mutex mutex_;
  std::map<std::string, Memory> memories_;  // by key; guarded by mutex_
  std::mutex kinds_mutex_;
  std::shared_ptr<const client::ServedKinds> kinds_;  // guarded by kinds_mutex_
  std::int64_t kinds_ms_ = 0;                         // guarded by kinds_mutex_
};

}  // namespace

std::unique_ptr<Loop> make_autoscaler(Context& context) {
  return build_controller<Autoscalers>(context, {.name = "horizontal-pod-autoscaler", .workers = 4})
      .reconciles<HorizontalPodAutoscaler>()
      .loop();
}

}  // namespace coxswain::controllers
