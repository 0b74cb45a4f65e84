#include "services/controller-manager/controllers/endpoints_changed_pods.h"

#include <utility>

#include "libs/api/rules/selector.h"

namespace coxswain::controllers {

ChangedPods::ChangedPods(Context& context, Controller& services)
    : services_(context.informers.get<Service>().lister()),
      pods_(context.informers.get<PodView>().lister()),
      controller_(services) {}

void ChangedPods::remember(const client::Change<PodView>& change) {
  const bool deleted = change.type == client::ChangeType::kDeleted;
  const PodPointer& before = deleted ? change.object : change.old_object;
  if (!before || (!deleted && before->metadata.labels == change.object->metadata.labels)) return;
  const std::lock_guard lock(mutex_);
  Earlier& earlier = earlier_[client::key_of(*before)];
  if (earlier.versions.size() < kMaxVersions)
    earlier.versions.push_back(before);
  else
    earlier.too_many = true;
}

void ChangedPods::enqueue_services(const std::string& ns, const PodView* pod) {
  for (const auto& service : services_.list(ns)) {
    const auto& selector = service->spec.selector;
    // A Service whose selector was removed may still have the pod in its slices.
    if (pod == nullptr || selector.empty() || api::labels_contain(pod->metadata.labels, selector))
      controller_.enqueue(client::key_of(*service));
  }
}

ReconcileResult ChangedPods::reconcile(const std::string& key) {
  Earlier earlier;
  {
    const std::lock_guard lock(mutex_);
    if (const auto at = earlier_.find(key); at != earlier_.end()) {
      earlier = std::move(at->second);
      earlier_.erase(at);
    }
  }
  const std::string ns = client::split_key(key).ns;
  if (earlier.too_many) {
    enqueue_services(ns, nullptr);
    return Requeue::none();
  }
  for (const PodPointer& pod : earlier.versions) enqueue_services(ns, pod.get());
  if (const PodPointer pod = pods_.get(key)) enqueue_services(ns, pod.get());
  return Requeue::none();
}

}  // namespace coxswain::controllers
