// Pods that are about to be evicted or preempted have the condition DisruptionTarget. If such a pod is not
// deleted after all, for example because the evicting component has crashed, the condition becomes False.
#include "libs/common/json/members.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/pod_view.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kStaleMs = 2 * 60'000;
constexpr const char* kType = "DisruptionTarget";

bool may_be_stale(const PodView& pod) { return pod.disrupted && pod.active(); }

// Returns when the pod's condition becomes stale, or 0 for never.
std::int64_t stale_from_ms(const json::Value& pod) {
  for (const json::Value& condition : json::list_at_path(pod, {"status", "conditions"})) {
    if (condition.get_string("type") != kType || condition.get_string("status") != "True") continue;
    // The kubelet may take a long time to terminate a pod.
    if (condition.get_string("reason") == "TerminationByKubelet") return 0;
    std::int64_t since_ms = 0;
    parse_rfc3339(condition.get_string("lastTransitionTime"), &since_ms);
    return since_ms + kStaleMs;
  }
  return 0;
}

class StaleDisruptions {
 public:
  explicit StaleDisruptions(Context& context)
      : context_(context), pods_(context.informers.get<PodView>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto known = pods_.get(key);
    if (!known || !may_be_stale(*known)) return Requeue::none();
    const client::NamespacedName id = client::split_key(key);
    const auto pod = context_.client.get_json(client::kPods, id.ns, id.name);
    if (!pod.ok()) return ignore_not_found(pod.error());
    const std::int64_t now_ms = context_.clock.unix_ms(), from_ms = stale_from_ms(*pod);
    if (from_ms == 0 || pod->find_path({"metadata", "deletionTimestamp"}) != nullptr) return Requeue::none();
    if (from_ms > now_ms) return Requeue::after(from_ms - now_ms);
    const json::Value condition = json::Value::object({{"type", kType},
                                                       {"status", "False"},
                                                       {"reason", nullptr},
                                                       {"message", nullptr},
                                                       {"lastTransitionTime", format_rfc3339(now_ms)}});
    const std::string version = pod->get_string_path({"metadata", "resourceVersion"});
    const json::Value patch = json::Value::object(
        {{"metadata", json::Value::object({{"resourceVersion", version}})},
         {"status", json::Value::object({{"conditions", json::Value::array({condition})}})}});
    const auto written = context_.client.patch_json(client::kPods, id.ns, id.name,
                                                    client::PatchType::kStrategicMerge, patch, "status");
    if (!written.ok()) return ignore_not_found(written.error());
    return Requeue::none();
  }

 private:
  Context& context_;
  const client::Lister<PodView>& pods_;
};

std::vector<std::string> when_disrupted(const client::Change<PodView>& change) {
  const bool before = change.old_object && may_be_stale(*change.old_object);
  if (change.type == client::ChangeType::kDeleted || before || !may_be_stale(*change.object)) return {};
  return {client::key_of(*change.object)};
}

}  // namespace

std::unique_ptr<Loop> make_stale_disruption(Context& context) {
  return build_controller<StaleDisruptions>(context, {.name = "stale-disruption"})
      .watches<PodView>(when_disrupted)
      .loop();
}

}  // namespace coxswain::controllers
