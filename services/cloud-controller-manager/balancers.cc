#include "services/cloud-controller-manager/balancers.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "api/types/networking_v1.h"
#include "libs/api/rules/service_of.h"
#include "libs/client/event_recorder.h"
#include "libs/client/finalizers.h"
#include "libs/common/log/log.h"
#include "libs/controllers/node_address.h"
#include "libs/controllers/round_writes.h"
#include "libs/controllers/status_writer.h"
#include "services/cloud-controller-manager/restless_nodes.h"

namespace coxswain::cloud {
namespace {

using api::discovery::v1::EndpointSlice;
using api::networking::v1::Ingress;
using controllers::NodeAddress;
using Keys = std::vector<std::string>;

constexpr const char* kFinalizer = "service.kubernetes.io/load-balancer-cleanup";
constexpr const char* kAll = "all";  // the queue key of a full round; other keys retry failed writes
// The resync interval. A provider depends on state that cannot be watched, such as a machine's listening
// ports.
constexpr std::int64_t kLookAgainMs = 10'000;
constexpr std::int64_t kRemindMs = 30 * 60'000;  // events expire after an hour
constexpr client::ResourceInfo kServices = client::resource_of<Service>();

struct Step {
  const char* name;
  const char* failure;  // the Event reason for a failure
};
constexpr Step kGuard{"finalizer", "SyncLoadBalancerFailed"}, kPublish{"status", "SyncLoadBalancerFailed"},
    kRelease{"release", "DeleteLoadBalancerFailed"};

bool has_finalizer(const Service& service) {
  return std::ranges::count(service.metadata.finalizers, kFinalizer) > 0;
}

// Also serves as an index function of the informer.
Keys concerns_balancers(const Service& service) {
  if (service.spec.type == "LoadBalancer" || has_finalizer(service) || !service.spec.externalIPs.empty())
    return {kAll};
  return {};
}

Keys concerns_nodes(const client::Change<NodeAddress>& change) {
  const NodeAddress* before = change.old_object.get();
  const bool same = before && before->address == change.object->address &&
                    before->balances == change.object->balances &&
                    before->created_ms == change.object->created_ms;
  return same ? Keys{} : Keys{kAll};
}

json::Value status_with(const std::vector<LoadBalancerIngress>& addresses) {
  json::Value list;  // null removes the list
  for (const LoadBalancerIngress& address : addresses) list.push_back(client::encode(address));
  return json::Value::object({{"loadBalancer", json::Value::object({{"ingress", std::move(list)}})}});
}

class Balancers {
 public:
  explicit Balancers(Context& context)
      : context_(context),
        services_(context.informers.get<Service>().lister()),
        slices_(context.informers.get<EndpointSlice>().lister()),
        nodes_(context.informers.get<NodeAddress>().lister()),
        ingresses_(context.informers.get<Ingress>().lister()) {}

  Keys concerns_slice(const EndpointSlice& slice) const {
    for (const std::string& key : api::service_of(slice)) {
      const ServicePtr service = services_.get(key);
      if (service && service->spec.type == "LoadBalancer" && service->spec.externalTrafficPolicy == "Local")
        return {kAll};
    }
    return {};
  }

  // A failed update of one Service does not delay the other Services.
  ReconcileResult reconcile(const std::string& key) {
    if (key != kAll) return writes.retry(key);
    writes.begin_round(kAll);
    std::vector<ServicePtr> services = services_.by_index(concerns_balancers, kAll);
    std::ranges::sort(services, {}, [](const ServicePtr& service) {
      return std::tie(service->metadata.creationTimestamp.unix_ms, service->metadata.uid);
    });
    Cluster cluster{.outward = services};
    for (const ServicePtr& service : services) {
      const auto& name = service->spec.loadBalancerClass;
      if (name && *name != context_.provider.class_name()) continue;
      if (service->spec.type != "LoadBalancer" || service->metadata.deletionTimestamp) {
        if (has_finalizer(*service) || !service->status.loadBalancer.ingress.empty())
          write(service, kRelease, [this, service] { return release(*service); });
      } else if (const ServicePtr guarded = with_finalizer(service)) {
        cluster.wishes.push_back({guarded, nodes_with_endpoints(*service)});
      }
    }
    const std::map<std::string, Told> told = std::exchange(told_, {});
    if (!cluster.wishes.empty()) {
      add_nodes(cluster);
      restless_.remove_from(cluster.nodes, context_.clock.now_ms());
      const std::vector<BalancerAssignment> grants = context_.provider.ensure(cluster);
      for (std::size_t i = 0; i < grants.size(); ++i) {
        write_addresses(cluster.wishes[i].service, grants[i].addresses);
        tell(*cluster.wishes[i].service, grants[i], told);
      }
    }
    return cluster.wishes.empty() ? Requeue::none() : Requeue::after(kLookAgainMs);
  }

  controllers::RoundWrites writes;

 private:
  struct Told {
    std::string problem;
    std::int64_t at_ms = 0;
  };

  // Each step has its own back-off, because a round can take two steps for one Service.
  void write(const ServicePtr& service, Step step, controllers::RoundWrites::Write request) {
    writes.write(
        client::key_of(*service) + "/" + step.name, service->metadata.resourceVersion,
        [this, service, step, request = std::move(request)] {
          const api::ApiResult<void> done = request();
          if (!done.ok() && !client::is_not_found(done.error()) && !client::is_conflict(done.error()))
            context_.events.warning(*service, step.failure, done.error().message);
          return done;
        });
  }

  // Adds the finalizer before the load balancer is created, so that no load balancer leaks. Returns null if
  // the Service must not get its load balancer yet.
  ServicePtr with_finalizer(const ServicePtr& service) {
    if (has_finalizer(*service)) return service;
    // An existing load balancer must be counted even if a user has removed its finalizer.
    const auto out =
        std::make_shared<ServicePtr>(service->status.loadBalancer.ingress.empty() ? nullptr : service);
    write(service, kGuard, [this, service, out]() -> api::ApiResult<void> {
      const auto& meta = service->metadata;
      const json::Value metadata = json::Value::object(
          {{"resourceVersion", meta.resourceVersion}, {"finalizers", json::Value::array({kFinalizer})}});
      auto patched =
          context_.client.patch<Service>(meta.namespace_, meta.name, client::PatchType::kStrategicMerge,
                                         json::Value::object({{"metadata", metadata}}));
      if (!patched.ok()) return patched.error();
      *out = std::make_shared<const Service>(std::move(*patched));
      return {};
    });
    return *out;
  }

  // The status is cleared first, because other finalizers may keep the Service for a long time.
  api::ApiResult<void> release(const Service& service) {
    if (const Result<void> removed = context_.provider.remove(service); !removed.ok())
      return api::internal_error(removed.error().message);
    const auto& meta = service.metadata;
    COX_RETURN_IF_ERROR(controllers::write_status(
        context_.client, kServices, meta, status_with(service.status.loadBalancer.ingress), status_with({})));
    COX_RETURN_IF_ERROR(client::remove_finalizer(context_.client, kServices,
                                                 {meta.namespace_, meta.name, meta.uid}, kFinalizer));
    log_info("load balancer removed", {{"service", client::key_of(service)}});
    return {};
  }

  std::set<std::string> nodes_with_endpoints(const Service& service) const {
    std::set<std::string> out;
    if (service.spec.externalTrafficPolicy != "Local") return out;
    for (const auto& slice : slices_.by_index(api::service_of, client::key_of(service))) {
      for (const auto& endpoint : slice->endpoints) {
        if (endpoint.nodeName && endpoint.conditions.ready.value_or(true)) out.insert(*endpoint.nodeName);
      }
    }
    return out;
  }

  void add_nodes(Cluster& cluster) const {
    std::set<std::string> addresses;
    for (const auto& node : nodes_.list()) {
      if (node->address == 0) continue;
      cluster.nodes.push_back({node->metadata.name, node->address, node->balances, node->created_ms});
      addresses.insert(ipv4_text(node->address));
    }
    // Ingress ports are read from the Ingress status, which lists them even while the ingress controller
    // restarts. Other ingress controllers copy their load balancer's status into their Ingresses; that load
    // balancer must still keep its ports.
    for (const auto& ingress : ingresses_.list()) {
      for (const auto& address : ingress->status.loadBalancer.ingress) {
        if (!addresses.contains(address.ip)) continue;
        for (const auto& port : address.ports) cluster.ingress_ports.insert(port.port);
      }
    }
    for (const Wish& wish : cluster.wishes) {
      for (const auto& address : wish.service->status.loadBalancer.ingress) {
        for (const auto& port : address.ports) {
          if (port.protocol == "TCP") cluster.ingress_ports.erase(port.port);
        }
      }
    }
  }

  void write_addresses(const ServicePtr& service, const std::vector<LoadBalancerIngress>& addresses) {
    if (status_with(addresses) == status_with(service->status.loadBalancer.ingress)) return;
    write(service, kPublish, [this, service, addresses]() -> api::ApiResult<void> {
      COX_RETURN_IF_ERROR(controllers::write_status(context_.client, kServices, service->metadata,
                                                    status_with(service->status.loadBalancer.ingress),
                                                    status_with(addresses)));
      if (!addresses.empty())
        context_.events.record(*service, client::EventType::kNormal, "EnsuredLoadBalancer",
                               "Ensured load balancer");
      return {};
    });
  }

  void tell(const Service& service, const BalancerAssignment& grant,
            const std::map<std::string, Told>& told) {
    if (grant.problem.empty()) return;
    const std::int64_t now_ms = context_.clock.now_ms();
    const auto last = told.find(service.metadata.uid);
    const bool known = last != told.end() && last->second.problem == grant.problem &&
                       now_ms - last->second.at_ms < kRemindMs;
    told_[service.metadata.uid] = known ? last->second : Told{grant.problem, now_ms};
    if (!known) context_.events.warning(service, "SyncLoadBalancerFailed", grant.problem);
  }

  Context& context_;
  const client::Lister<Service>& services_;
  const client::Lister<EndpointSlice>& slices_;
  const client::Lister<NodeAddress>& nodes_;
  const client::Lister<Ingress>& ingresses_;
  RestlessNodes restless_;
  std::map<std::string, Told> told_;  // by the uid of the Service
};

}  // namespace

std::unique_ptr<controllers::Loop> make_balancers(Context& context) {
  return controllers::build_round_controller<Balancers>(context, "service-lb")
      .watches<Service>(concerns_balancers)
      .watches<EndpointSlice>(&Balancers::concerns_slice)
      .watches<NodeAddress>(concerns_nodes)
      .watches<Ingress>([](const Ingress&) { return Keys{kAll}; })
      .loop();
}

}  // namespace coxswain::cloud
