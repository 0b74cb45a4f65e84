// Removes pods that their kubelet cannot remove any more.
#include "api/types/core_v1.h"
#include "libs/client/core_kinds.h"
#include "libs/client/pods.h"
#include "libs/common/base/turns.h"
#include "libs/common/log/log.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/conditions.h"
#include "libs/controllers/pod_view.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/pod_gc_plan.h"

namespace coxswain::controllers {
namespace {
constexpr std::int64_t kPeriodMs = 20'000;
constexpr const char* kOutOfService = "node.kubernetes.io/out-of-service";

using api::core::v1::Node;

constexpr const char* kAll = "all";

std::vector<std::string> collect_now(const PodView& pod) {
  if (!ends_without_kubelet(pod)) return {};
  return {client::key_of(pod)};
}

class PodCollector {
 public:
  explicit PodCollector(Context& context)
      : context_(context),
        nodes_(context.informers.get<Node>().lister()),
        pods_(context.informers.get<PodView>().lister()) {}

  // `key` names a pod, or is kAll.
  ReconcileResult reconcile(const std::string& key) {
    if (key == kAll) return collect_all();
    const PodPointer pod = pods_.get(key);
    if (pod && ends_without_kubelet(*pod)) remove(*pod, "it has no node");
    return Requeue::none();
  }

 private:
  struct Due {
    std::string key;
    PodPointer pod;
    bool orphaned = false;  // its node is gone
    bool operator<(const Due& other) const { return key < other.key; }
  };

  // One namespace may have thousands of such pods, so namespaces take turns.
  ReconcileResult collect_all() {
    if (due_.empty() || context_.clock.now_ms() - looked_ms_ >= kPeriodMs) look();
    const Turn turn(context_.clock);
    while (!due_.empty() && !turn.over()) collect(due_.pop());
    return Requeue::after(due_.empty() ? kPeriodMs : 0);
  }

  void look() {
    PodGcInput input;
    input.pods = pods_.list();
    input.missing_since_ms = missing_since_ms_;
    input.now_ms = context_.clock.now_ms();
    input.terminated_threshold = context_.settings.terminated_pod_threshold;
    for (const auto& node : nodes_.list()) {
      input.nodes.insert(node->metadata.name);
      for (const auto& taint : node->spec.taints) {
        if (taint.key == kOutOfService) input.out_of_service.insert(node->metadata.name);
      }
      if (is_true(node->status.conditions, "Ready")) input.out_of_service.erase(node->metadata.name);
    }
    const PodGcPlan plan = plan_pod_gc(input);
    missing_since_ms_ = plan.missing_since_ms;
    gone_.clear();
    due_ = {};  // earlier decisions may be stale
    looked_ms_ = input.now_ms;
    for (const auto& pod : plan.orphaned)
      due_.insert(pod->metadata.namespace_, {client::key_of(*pod), pod, true});
    for (const auto& pod : plan.remove)
      due_.insert(pod->metadata.namespace_, {client::key_of(*pod), pod, false});
  }

  void collect(const Due& due) {
    const PodView& pod = *due.pod;
    if (!due.orphaned) return remove(pod, "no kubelet or other controller removes it");
    const auto [gone, fresh] = gone_.try_emplace(pod.node, false);
    if (fresh) {
      const auto live = context_.client.get<Node>("", pod.node);
      gone->second = !live.ok() && client::is_not_found(live.error());
    }
    if (!gone->second) return;
    if (pod.finished())
      remove(pod, "its node is gone");
    else
      fail(pod, "its node is gone", {.reason = "DeletionByPodGC", .message = "PodGC: node no longer exists"});
  }

  // No kubelet will report the final state of this pod, so the pod counts as failed.
  void fail(const PodView& pod, const char* why, client::Eviction eviction) {
    eviction.phase = "Failed";
    eviction.grace_period_seconds = 0;
    const MetaView& meta = pod.metadata;
    log(pod, why,
        client::evict(context_.client, client::ref_to_pod(meta.namespace_, meta.name, meta.uid), eviction,
                      context_.clock.unix_ms()));
  }

  void remove(const PodView& pod, const char* why) {
    if (pod.has_finalizers && !pod.finished()) return fail(pod, why, {});
    client::DeleteOptions options;
    options.grace_period_seconds = 0;
    options.precondition_uid = pod.metadata.uid;
    log(pod, why,
        context_.client.remove_json(client::kPods, pod.metadata.namespace_, pod.metadata.name, options));
  }

  void log(const PodView& pod, const char* why, const api::ApiResult<void>& removed) {
    if (removed.ok()) {
      if (pod.has_finalizers) return;  // the pod still exists
      log_info("pod removed", {{"pod", client::key_of(pod)}, {"why", why}});
    } else if (!client::is_not_found(removed.error())) {
      log_warning("pod not removed", {{"pod", client::key_of(pod)}, {"error", removed.error().message}});
    }
  }

  Context& context_;
  const client::Lister<Node>& nodes_;
  const client::Lister<PodView>& pods_;
  // Used only by the single worker.
  std::map<std::string, std::int64_t> missing_since_ms_;
  std::map<std::string, bool> gone_;  // results of node lookups since the last look()
  Turns<Due> due_;
  std::int64_t looked_ms_ = 0;
};

}  // namespace

std::unique_ptr<Loop> make_pod_gc(Context& context) {
  return build_controller<PodCollector>(context, {.name = "pod-garbage-collector"})
      .watches<PodView>(collect_now)
      .begins_with(kAll)
      .loop();
}

}  // namespace coxswain::controllers
