// Publishes the addresses behind every Service that has a selector: EndpointSlices for kube-proxy and
// DNS, and the legacy Endpoints object with the same content.
#include <algorithm>
#include <functional>
#include <mutex>

#include "libs/api/rules/service_of.h"
#include "libs/client/event_recorder.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/expectations.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/endpoints_changed_pods.h"
#include "services/controller-manager/controllers/endpoints_mirror.h"
#include "services/controller-manager/controllers/endpoints_write_pace.h"

namespace coxswain::controllers {
namespace {

using api::service_of;
using api::core::v1::Node;

constexpr const char* kApiService = "default/kubernetes";
constexpr const char* kManagedByLabel = "endpointslice.kubernetes.io/managed-by";

// Manages the EndpointSlices that have a given managed-by label. Construct this object before the controller
// watches slices: it must learn of a new slice before that slice triggers a reconciliation.
class Slices {
 public:
  Slices(Context& context, std::string_view manager)
      : client_(context.client),
        clock_(context.clock),
        slices_(context.informers.get<EndpointSlice>().lister()),
        manager_(manager) {
    context.informers.get<EndpointSlice>().add_handler([this](const client::Change<EndpointSlice>& change) {
      if (change.type != client::ChangeType::kAdded || !manages(*change.object)) return;
      for (const std::string& service : service_of(*change.object)) expectations_.creation_observed(service);
    });
  }
  // `plan` is called with the Service's existing slices.
  ReconcileResult update(const std::string& service,
                         const std::function<SlicePlan(const std::vector<EndpointSlice>&)>& plan);
  ReconcileResult remove_all(const std::string& service);
  enum class Which { kAll, kTerminating };
  ReconcileResult drop_lost_addresses(const std::string& service, const client::Lister<PodView>& pods,
                                      Which which);

  // Returns how long the next write of the Service's endpoints must wait, or 0.
  std::int64_t wait_ms(const std::string& service) {
    std::lock_guard lock(mutex_);
    return pace_.wait_ms(service, clock_.now_ms());
  }
  void wrote(const std::string& service, std::size_t endpoints) {
    std::lock_guard lock(mutex_);
    pace_.add(service, {1, endpoints}, clock_.now_ms());
  }

 private:
  bool manages(const EndpointSlice& slice) const;
  std::vector<EndpointSlice> of(const std::string& service) const;
  ReconcileResult write(const std::string& service, const SlicePlan& plan);

  client::ApiClient& client_;
  Clock& clock_;
  const client::Lister<EndpointSlice>& slices_;
  const std::string_view manager_;
  Expectations expectations_;
  std::mutex mutex_;
  WritePace pace_;  // guarded by mutex_
};

// Publishes the endpoints of Services that have a selector.
class ServiceEndpoints {
 public:
  explicit ServiceEndpoints(Context& context)
      : context_(context),
        services_(context.informers.get<Service>().lister()),
        pods_(context.informers.get<PodView>().lister()),
        nodes_(context.informers.get<Node>().lister()),
        endpoints_(context.informers.get<Endpoints>().lister()),
        slices_(context, kManagedBy) {}
  ReconcileResult reconcile(const std::string& key);

 private:
  std::vector<PodPointer> matching_pods(const Service& service) const;
  std::map<std::string, std::string> zones(const std::vector<PodPointer>& pods) const;
  ReconcileResult publish(const Service& service);
  ReconcileResult write_legacy(const Service& service, std::vector<api::core::v1::EndpointSubset> subsets);

  Context& context_;
  const client::Lister<Service>& services_;
  const client::Lister<PodView>& pods_;
  const client::Lister<Node>& nodes_;
  const client::Lister<Endpoints>& endpoints_;
  Slices slices_;
};

// Mirrors the Endpoints that users maintain for Services without a selector.
class Mirror {
 public:
  explicit Mirror(Context& context)
      : services_(context.informers.get<Service>().lister()),
        endpoints_(context.informers.get<Endpoints>().lister()),
        slices_(context, kMirroredBy) {}
  ReconcileResult reconcile(const std::string& key);

 private:
  const client::Lister<Service>& services_;
  const client::Lister<Endpoints>& endpoints_;
  Slices slices_;
};

std::vector<PodPointer> ServiceEndpoints::matching_pods(const Service& service) const {
  std::vector<PodPointer> out;
  for (auto& pod : pods_.list(service.metadata.namespace_)) {
    if (api::labels_contain(pod->metadata.labels, service.spec.selector)) out.push_back(std::move(pod));
  }
  return out;
}

std::map<std::string, std::string> ServiceEndpoints::zones(const std::vector<PodPointer>& pods) const {
  std::map<std::string, std::string> out;
  for (const auto& pod : pods) {
    if (pod->node.empty() || out.count(pod->node)) continue;
    const auto node = nodes_.get("", pod->node);
    if (!node) continue;
    const auto zone = node->metadata.labels.find("topology.kubernetes.io/zone");
    if (zone != node->metadata.labels.end()) out[pod->node] = zone->second;
  }
  return out;
}

bool Slices::manages(const EndpointSlice& slice) const {
  const auto manager = slice.metadata.labels.find(kManagedByLabel);
  return manager != slice.metadata.labels.end() && manager->second == manager_;
}

std::vector<EndpointSlice> Slices::of(const std::string& service) const {
  std::vector<EndpointSlice> out;
  for (const auto& slice : slices_.by_index(service_of, service)) {
    if (manages(*slice)) out.push_back(*slice);
  }
  return out;
}

ReconcileResult Slices::update(const std::string& service,
                               const std::function<SlicePlan(const std::vector<EndpointSlice>&)>& plan) {
  // Wait until the informer shows new slices: their names are generated, so the server would accept a
  // duplicate. The slice's watch event starts the next round, and the timer covers a lost event.
  constexpr std::int64_t kLookAgainMs = 10'000;
  if (!expectations_.satisfied(service, clock_.now_ms())) return Requeue::postponed(kLookAgainMs);
  expectations_.forget(service);
  return write(service, plan(of(service)));
}

// Called when the Service is gone, or when this controller no longer publishes its endpoints.
ReconcileResult Slices::remove_all(const std::string& service) {
  expectations_.forget(service);
  const Turn turn(clock_);
  for (const auto& slice : of(service)) {
    if (turn.over()) return Requeue::after(0);
    // The Background policy overrides a foreground deletion, which a user could block with a dependent.
    auto removed = client_.remove<EndpointSlice>(slice.metadata.namespace_, slice.metadata.name,
                                                 {.propagation_policy = "Background"});
    if (!removed.ok() && !client::is_not_found(removed.error())) return std::move(removed).error();
  }
  return Requeue::none();
}

// Removes endpoints whose pods no longer have their address, because the address may be reassigned to a pod
// of another namespace. A Service's owner could block the regular slice updates: with an exhausted quota,
// constant changes, a blocked deletion, or by removing the selector. This function only shrinks slices, so
// its writes need no quota and exceed no limit.
ReconcileResult Slices::drop_lost_addresses(const std::string& service, const client::Lister<PodView>& pods,
                                            Which which) {
  const Turn turn(clock_);
  ReconcileResult result = Requeue::none();
  const auto slices = slices_.by_index(service_of, service);
  const auto first = static_cast<std::size_t>(clock_.now_ms());  // each call begins at a different slice
  for (std::size_t i = 0; i < slices.size(); ++i) {
    const auto& slice = slices[(first + i) % slices.size()];
    if (!manages(*slice) || (which == Which::kTerminating && !slice->metadata.deletionTimestamp)) continue;
    const auto is_lost = [&](const api::discovery::v1::Endpoint& endpoint) {
      return endpoint.targetRef &&
             !has_address(pods.get(slice->metadata.namespace_, endpoint.targetRef->name).get(), endpoint);
    };
    if (std::ranges::none_of(slice->endpoints, is_lost)) continue;
    EndpointSlice smaller = *slice;
    std::erase_if(smaller.endpoints, is_lost);
    auto done = client_.update(smaller);
    wrote(service, smaller.endpoints.size());
    if (!done.ok()) result = std::move(done).error();
    if (turn.over()) return result.ok() ? Requeue::after(50) : result;
  }
  return result;
}

ReconcileResult Slices::write(const std::string& service, const SlicePlan& plan) {
  const Turn turn(clock_);
  // Updates come first, because they free the addresses that new slices may carry. While pods keep changing,
  // a reconciliation may run out of time before all slices are written, so each reconciliation begins at a
  // different slice.
  constexpr std::size_t kUsual = 100;  // 10,000 endpoints
  const std::size_t count = plan.update.size();
  const std::size_t first = count == 0 ? 0 : static_cast<std::size_t>(clock_.now_ms()) % count;
  for (std::size_t i = 0; i < count; ++i) {
    // After the delay, the informer shows the slices written so far.
    if (i >= kUsual && turn.over()) return Requeue::after(50);
    const EndpointSlice& slice = plan.update[(first + i) % count];
    auto done = client_.update(slice);
    wrote(service, slice.endpoints.size());
    if (!done.ok()) return std::move(done).error();
  }
  for (const auto& slice : plan.create) {
    expectations_.expect_creations(service, 1, clock_.now_ms());
    auto done = client_.create(slice);
    wrote(service, slice.endpoints.size());
    if (done.ok()) continue;
    expectations_.creation_observed(service);
    return std::move(done).error();
  }
  for (const auto& name : plan.remove) {
    if (turn.over()) return Requeue::after(0);
    auto done = client_.remove<EndpointSlice>(client::split_key(service).ns, name);
    wrote(service, 0);
    if (!done.ok() && !client::is_not_found(done.error())) return std::move(done).error();
  }
  return Requeue::none();
}

ReconcileResult ServiceEndpoints::write_legacy(const Service& service,
                                               std::vector<api::core::v1::EndpointSubset> subsets) {
  Endpoints wanted;
  const auto existing = endpoints_.get(service.metadata.namespace_, service.metadata.name);
  if (existing) wanted.metadata = existing->metadata;
  wanted.metadata.name = service.metadata.name;
  wanted.metadata.namespace_ = service.metadata.namespace_;
  wanted.metadata.labels = copied_labels(service.metadata.labels);
  wanted.metadata.labels[kLegacyManagerLabel] = "endpoint-controller";
  if (service.spec.clusterIP == "None") wanted.metadata.labels["service.kubernetes.io/headless"] = "";
  wanted.subsets = std::move(subsets);
  std::size_t endpoints = 0;
  for (const auto& subset : wanted.subsets)
    endpoints += subset.addresses.size() + subset.notReadyAddresses.size();
  if (existing && to_json(*existing) == to_json(wanted)) return Requeue::none();
  auto done = existing ? context_.client.update(wanted) : context_.client.create(wanted);
  slices_.wrote(client::key_of(service), endpoints);
  if (!done.ok()) return std::move(done).error();
  return Requeue::none();
}

ReconcileResult ServiceEndpoints::publish(const Service& service) {
  const auto pods = matching_pods(service);
  std::size_t left_out = 0;
  const auto groups = group_endpoints(service, pods, zones(pods), &left_out);
  if (left_out != 0) {
    context_.events.record_as(
        "endpoint-slice-controller",
        {client::ref_to(service), client::EventType::kWarning, "TooManyPorts",
         std::to_string(left_out) +
             " pods get no requests: the Service has many ports, and these pods map its named ports to "
             "different numbers than the other pods do. Use numbers as targetPort, or fewer ports"});
  }
  const std::string key = client::key_of(service);
  ReconcileResult written = slices_.update(key, [&](const auto& existing) {
    SlicePlan plan = plan_slices(service, groups, existing);
    if (service.metadata.deletionTimestamp)
      plan.create.clear();  // the garbage collector may be deleting the slices
    return plan;
  });
  const bool is_complete = written.ok() && written->after_ms < 0;
  const ReconcileResult dropped = slices_.drop_lost_addresses(
      key, pods_, is_complete ? Slices::Which::kTerminating : Slices::Which::kAll);
  if (written.ok() && (!dropped.ok() || dropped->after_ms >= 0)) written = dropped;
  const ReconcileResult legacy = write_legacy(service, plan_subsets(service, groups));
  return legacy.ok() || !written.ok() ? written : legacy;
}

// Decides whether a write that failed is tried again soon, later, or not at all.
ReconcileResult retry_of(ReconcileResult result) {
  if (result.ok()) return result;
  if (client::is_namespace_terminating(result.error())) return Requeue::none();
  // The informer may still show a slice that is gone, or not yet show Endpoints that were just created.
  if (client::is_not_found(result.error()) || client::is_already_exists(result.error()))
    return Requeue::after(100);
  return result;
}

ReconcileResult ServiceEndpoints::reconcile(const std::string& key) {
  // The api-servers manage the endpoints of this Service, whatever its selector is. Slices that an earlier
  // release created for it are deleted.
  if (key == kApiService) return slices_.remove_all(key);
  const auto service = services_.get(key);
  if (!service) {
    // The Endpoints object has the Service's name. Endpoints that a user wrote for a Service without a
    // selector are kept.
    const auto legacy = endpoints_.get(key);
    if (legacy && legacy->metadata.labels.count(kLegacyManagerLabel)) {
      // There is no resourceVersion precondition. With one, a user could prevent the deletion by changing the
      // Endpoints constantly.
      client::DeleteOptions options;
      options.precondition_uid = legacy->metadata.uid;
      auto removed =
          context_.client.remove<Endpoints>(legacy->metadata.namespace_, legacy->metadata.name, options);
      if (!removed.ok() && !client::is_not_found(removed.error()) && !client::is_conflict(removed.error()))
        return std::move(removed).error();
    }
    return slices_.remove_all(key);
  }
  if (service->spec.type == "ExternalName") return slices_.remove_all(key);
  if (const std::int64_t wait_ms = slices_.wait_ms(key); wait_ms > 0) return Requeue::postponed(wait_ms);
  if (service->spec.selector.empty())
    return retry_of(slices_.drop_lost_addresses(key, pods_, Slices::Which::kAll));
  return retry_of(publish(*service));
}

ReconcileResult Mirror::reconcile(const std::string& key) {
  const auto service = services_.get(key);
  const auto endpoints = endpoints_.get(key);
  const bool wanted = service && key != kApiService && service->spec.selector.empty() &&
                      service->spec.type != "ExternalName" && endpoints && wants_mirror(*endpoints);
  if (!wanted) return slices_.remove_all(key);
  if (const std::int64_t wait_ms = slices_.wait_ms(key); wait_ms > 0) return Requeue::postponed(wait_ms);
  return retry_of(
      slices_.update(key, [&](const auto& existing) { return plan_mirror(*endpoints, existing); }));
}

std::vector<std::string> same_name(const Endpoints& endpoints) { return {client::key_of(endpoints)}; }

}  // namespace

std::unique_ptr<Loop> make_endpoints(Context& context) {
  auto services = build_controller<ServiceEndpoints>(
                      context, {.name = "endpoints", .workers = 2, .queue = {.backoff_max_ms = 10'000}})
                      .reconciles<Service>();
  services.watches<EndpointSlice>(service_of).watches<Endpoints>(same_name);
  auto pods = std::make_unique<ControllerLoop<ChangedPods>>(
      ControllerOptions{.name = "endpoints-pods"},
      std::make_unique<ChangedPods>(context, services.controller()));
  context.informers.get<PodView>().add_handler(
      [&queue = pods->controller(), &changed = pods->reconciler()](const client::Change<PodView>& change) {
        changed.remember(change);
        queue.enqueue(client::key_of(*change.object));
      });
  // Copying large objects that users write takes time, and other Services must not wait for it. So mirroring
  // has a queue and a worker of its own.
  auto mirror =
      build_controller<Mirror>(context, {.name = "endpoints-mirror", .queue = {.backoff_max_ms = 10'000}})
          .reconciles<Service>()
          .watches<EndpointSlice>(service_of)
          .watches<Endpoints>(same_name)
          .loop();
  return together(std::move(pods), together(services.loop(), std::move(mirror)));
}

}  // namespace coxswain::controllers
