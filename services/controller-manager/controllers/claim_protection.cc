// Removes the finalizer of a deleted PersistentVolumeClaim when no pod uses the claim any more.
#include <algorithm>
#include "libs/api/rules/local_volume.h"
#include "libs/client/finalizers.h"
#include "libs/client/pods.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/pod_view.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/volume_views.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kClaimInUseMs = 5'000;  // how often to check a claim that is still in use

using ClaimsByName = std::map<std::string, std::shared_ptr<const ClaimView>>;

// Both an index and the queue key, so that one list of pods serves all deleted claims of a namespace.
std::vector<std::string> namespace_if_deleted(const ClaimView& claim) {
  if (!claim.metadata.deleting || !claim.is_protected) return {};
  return {claim.metadata.namespace_};
}

void erase_claims_in_use(const PodView& pod, ClaimsByName& claims) {
  if (pod.node.empty()) return;
  for (const PodClaim& named : pod.claims) {
    const auto found = claims.find(named.name);
    if (found == claims.end()) continue;
    const auto* owner = controller_of(found->second->metadata.ownerReferences);
    // In a foreground deletion, a stopped pod remains until its ephemeral claim is deleted. Such a pod does
    // not count as using the claim, or each would wait for the other.
    if (!named.is_ephemeral ||
        (owner != nullptr && owner->uid == pod.metadata.uid && !pod.waits_for_finalizers))
      claims.erase(found);
  }
}

class ClaimProtection {
 public:
  explicit ClaimProtection(Context& context)
      : context_(context),
        claims_(context.informers.get<ClaimView>().lister()),
        pods_(context.informers.get<PodView>().lister()) {}

  ReconcileResult reconcile(const std::string& ns) {
    ClaimsByName unused;
    for (const auto& claim : claims_.by_index(namespace_if_deleted, ns)) unused[claim->metadata.name] = claim;
    if (unused.empty()) return Requeue::none();
    for (const PodPointer& pod : pods_.list(ns)) erase_claims_in_use(*pod, unused);
    ReconcileResult result = Requeue::after(kClaimInUseMs);
    if (unused.empty()) return result;
    // The informer may not show a new pod yet, so the server is asked before a claim's finalizer is removed.
    COX_RETURN_IF_ERROR(context_.client.for_each(client::kPods, ns, {}, [&](const json::Value& object) {
      PodView pod;
      from_json(object, pod);
      erase_claims_in_use(pod, unused);
    }));
    if (unused.empty()) return result;
    // Each reconciliation begins at a different claim, so that claims which cannot be changed do not block
    // the others.
    std::vector<std::pair<std::string, ClaimsByName::mapped_type>> order(unused.begin(), unused.end());
    std::ranges::rotate(order, order.begin() + context_.clock.now_ms() % std::ssize(order));
    const Turn turn(context_.clock);
    for (const auto& [name, claim] : order) {
      const auto patched = client::remove_finalizer(context_.client, client::resource_of<ClaimView>(),
                                                    {ns, name, claim->metadata.uid}, api::kClaimProtection);
      if (!patched.ok() && !client::is_not_found(patched.error())) result = patched.error();
      if (turn.over()) return result.ok() ? Requeue::after(0) : result;
    }
    return result;
  }

 private:
  Context& context_;
  const client::Lister<ClaimView>& claims_;
  const client::Lister<PodView>& pods_;
};

}  // namespace

std::unique_ptr<Loop> make_claim_protection(Context& context) {
  return build_controller<ClaimProtection>(
             context, {.name = "pvc-protection", .queue = {.backoff_max_ms = kClaimInUseMs}})
      .watches<ClaimView>(namespace_if_deleted)
      .loop();
}

}  // namespace coxswain::controllers
