// Allocates a pod CIDR to every node from the cluster CIDR.
#include <set>

#include "api/types/core_v1.h"
#include "libs/client/event_recorder.h"
#include "libs/common/log/log.h"
#include "libs/controllers/builder.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/node_ipam_plan.h"

namespace coxswain::controllers {

namespace {

using api::core::v1::Node;

class PodRanges {
 public:
  explicit PodRanges(Context& context) : context_(context), nodes_(context.informers.get<Node>().lister()) {}

  ReconcileResult reconcile(const std::string& name) {
    const auto node = nodes_.get("", name);
    if (!node) {
      given_.erase(name);
      return Requeue::none();
    }
    if (!node->spec.podCIDR.empty()) {
      given_.erase(name);
      return Requeue::none();
    }
    std::set<std::string> used;
    for (const auto& other : nodes_.list()) used.insert(other->spec.podCIDR);
    for (const auto& [other, cidr] : given_) {
      if (other != name) used.insert(cidr);
    }
    const auto cidr =
        free_pod_cidr(context_.settings.cluster_cidr, context_.settings.node_cidr_mask_size, used);
    if (!cidr.ok()) {
      context_.events.record_as("cidrAllocator", {client::ref_to(*node), client::EventType::kWarning,
                                                  "CIDRNotAvailable", cidr.error().message});
      return Requeue::after(30'000);
    }
    given_[name] = *cidr;  // remembered until the informer shows the allocation
    auto body = json::Value::object(
        {{"spec", json::Value::object({{"podCIDR", *cidr}, {"podCIDRs", json::Value::array({*cidr})}})}});
    body["metadata"].set("resourceVersion", node->metadata.resourceVersion);
    const auto done = context_.client.patch<Node>("", name, client::PatchType::kMerge, body);
    if (!done.ok()) return ignore_not_found(done.error());
    log_info("pod range assigned", {{"node", name}, {"cidr", *cidr}});
    return Requeue::none();
  }

 private:
  Context& context_;
  const client::Lister<Node>& nodes_;
  std::map<std::string, std::string> given_;  // used only by the single worker
};

}  // namespace

std::unique_ptr<Loop> make_node_ipam(Context& context) {
  return build_controller<PodRanges>(context, {.name = "node-ipam"}).reconciles<Node>().loop();
}

}  // namespace coxswain::controllers
