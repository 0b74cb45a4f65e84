#include "services/ingress/controller.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "libs/api/rules/ingress_events.h"
#include "libs/api/rules/service_of.h"
#include "libs/client/event_recorder.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/common/log/throttle.h"
#include "libs/controllers/node_address.h"
#include "libs/controllers/round_writes.h"
#include "libs/controllers/status_writer.h"
#include "services/ingress/secrets.h"

namespace coxswain::ingress {
namespace {

using api::core::v1::ConfigMap;
using api::core::v1::Service;
using api::discovery::v1::EndpointSlice;
using api::networking::v1::IngressClass;
using Address = api::networking::v1::IngressLoadBalancerIngress;
using controllers::NodeAddress;
using Keys = std::vector<std::string>;

// The queue keys of a round, and of the check for new Docker networks. Other keys name failed writes.
constexpr const char *kAll = "all", *kNetworks = "networks";
constexpr std::int64_t kNetworksEveryMs = 2'000;
constexpr const char* kController = "coxswain.io/ingress";
constexpr const char* kClass = "coxswain";
constexpr const char* kIsDefault = "ingressclass.kubernetes.io/is-default-class";
constexpr const char* kOwnersNamespace = "kube-system";
constexpr const char* kOwnersName = "coxswain-ingress-hosts";
constexpr std::int64_t kRetryMs = 2'000, kRemindMs = 30 * 60'000;  // events expire after an hour
constexpr int kMostWrites = 50;  // a limit per round, because endpoint updates wait for the round to end

const client::ReflectorOptions kOwnersView{.ns = kOwnersNamespace,
                                           .field_selector = std::string("metadata.name=") + kOwnersName};

// An index: "ADDRESS:PORT" of the TCP ports that the load balancer of a Service has.
Keys balanced_ports(const Service& service) {
  Keys out;
  for (const auto& address : service.status.loadBalancer.ingress) {
    for (const auto& port : address.ports) {
      if (port.protocol == "TCP") out.push_back(address.ip + ":" + std::to_string(port.port));
    }
  }
  return out;
}

bool is_default(const IngressClass& one) {
  const auto found = one.metadata.annotations.find(kIsDefault);
  return found != one.metadata.annotations.end() && found->second == "true";
}

json::Value status_with(const std::vector<Address>& addresses) {
  json::Value list;  // null removes the list
  for (const Address& address : addresses) list.push_back(client::encode(address));
  return json::Value::object({{"loadBalancer", json::Value::object({{"ingress", std::move(list)}})}});
}

class Ingresses {
 public:
  explicit Ingresses(Context& context)
      : context_(context),
        ingresses_(context.informers.get<Ingress>().lister()),
        classes_(context.informers.get<IngressClass>().lister()),
        services_(context.informers.get<Service>().lister()),
        slices_(context.informers.get<EndpointSlice>().lister()),
        secrets_(context.client, context.informers.get<TlsSecret>(kTlsView).lister()),
        owners_(context.informers.get<ConfigMap>(kOwnersView).lister()),
        nodes_(context.informers.get<NodeAddress>().lister()) {}

  template <typename T>
  Keys beside_an_ingress(const T& object) const {
    return ingresses_.list(object.metadata.namespace_).empty() ? Keys{} : Keys{kAll};
  }

  ReconcileResult reconcile(const std::string& work) {
    if (work == kAll) return run_round();
    if (work != kNetworks) return writes.retry(work);
    // No API object changes when Docker creates a network.
    if (!told_.empty() && update_docker_bridges()) writes.request_round(kAll);
    return Requeue::after(kNetworksEveryMs);
  }

  controllers::RoundWrites writes;

 private:
  ReconcileResult run_round() {
    writes.begin_round(kAll);
    secrets_.begin_round(context_.clock.now_ms());
    retry_ = false;
    requests_ = 0;
    warned_before_ = std::exchange(warned_, {});
    keep_class();
    warn_of_missing_classes();
    look_at_nodes();
    update_docker_bridges();
    const auto recorded = owners_.get(kOwnersNamespace, kOwnersName);
    Plan plan = make_plan(objects(recorded.get()), guard());
    const bool any = std::ranges::any_of(plan.reports, &Report::served);
    const bool any_tls = std::ranges::any_of(
        plan.reports, [](const Report& r) { return r.served && !r.ingress->spec.tls.empty(); });
    const std::array<std::string, 2> closed{keep_door(kHttp, any), keep_door(kHttps, any_tls)};
    context_.server.set(std::make_shared<const Table>(std::move(plan.table)), doors_);
    // Records which namespace owns a host before the Ingress status shows an address, so that no other
    // namespace can take the host afterwards.
    const bool is_recorded = record_owners(recorded.get(), plan.owners);

    std::map<std::string, Told> before = std::exchange(told_, {});
    for (Report& report : plan.reports) {
      Address own{own_address_, "", {}};
      for (const std::size_t door : {kHttp, kHttps}) {
        if (!report.served || (door == kHttps && report.ingress->spec.tls.empty())) continue;
        if (doors_[door])
          own.ports.push_back({doors_[door]->port, "TCP", std::nullopt});
        else
          report.problems.push_back(closed[door]);
      }
      if (is_recorded || own.ports.empty()) publish(report.ingress, own);
      if (report.served) warn_of_expiry(*report.ingress);
      tell(report, before[client::key_of(*report.ingress)]);
    }
    // These Ingresses have another class now. Their new controller may write the same address, so the address
    // is removed only once.
    for (auto& [key, told] : before) {
      const IngressPtr left = told_.contains(key) ? nullptr : ingresses_.get(key);
      if (left && !publish(left, {own_address_, "", {}})) told_[key] = told;
    }
    if (requests_ == kMostWrites || secrets_.has_more()) return Requeue::after(0);
    if (retry_ || secrets_.has_failed()) return Requeue::after(kRetryMs);
    if (secrets_.has_unused()) return Requeue::after(std::min(kRemindMs, Secrets::kKeepUnusedMs));
    return plan.reports.empty() && warned_.empty() ? Requeue::none() : Requeue::after(kRemindMs);
  }

  struct Told {
    std::string problems;
    std::int64_t at_ms = 0;
  };

  // Other nodes write the same objects, so a conflict is usual.
  template <typename T>
  bool succeeded(const api::ApiResult<T>& done, const char* what) {
    if (done.ok()) return true;
    retry_ = true;
    if (!client::is_conflict(done.error()) && !client::is_already_exists(done.error()) && throttle_.due(what))
      log_warning("cannot write an object; trying again",
                  {{"object", what}, {"error", done.error().message}});
    return false;
  }

  void keep_class() {
    const auto classes = classes_.list();
    if (std::ranges::any_of(classes, [](const auto& one) {
          return one->spec.controller == kController || one->metadata.name == kClass;
        }))
      return;
    IngressClass own;
    own.metadata.name = kClass;
    own.spec.controller = kController;
    if (std::ranges::none_of(classes, [](const auto& one) { return is_default(*one); }))
      own.metadata.annotations[kIsDefault] = "true";
    succeeded(context_.client.create(own), "the IngressClass");
  }

  // Writes a warning when its message is new, and repeats it before the event expires.
  void remind(const Ingress& ingress, const char* reason, const std::string& message) {
    const std::string key = ingress.metadata.uid + "/" + message;
    const std::int64_t now_ms = context_.clock.now_ms();
    const auto warned = warned_before_.find(key);
    const bool is_due = warned == warned_before_.end() || now_ms - warned->second >= kRemindMs;
    warned_[key] = is_due ? now_ms : warned->second;
    if (is_due) context_.events.warning(ingress, reason, message);
  }

  // Users often copy manifests that name the IngressClass of a controller that is not installed in this
  // cluster.
  void warn_of_missing_classes() {
    for (const IngressPtr& ingress : ingresses_.list()) {
      const std::string name = ingress->spec.ingressClassName.value_or(kClass);
      if (name == kClass || classes_.get(name) != nullptr) continue;
      remind(*ingress, api::kNotRouted,
             "the IngressClass " + name +
                 " does not exist: install its controller, or set ingressClassName to " + kClass);
    }
  }

  // Names only the certificate that ends first, so that an Ingress causes one event.
  void warn_of_expiry(const Ingress& ingress) {
    const std::int64_t now_ms = context_.clock.unix_ms();
    std::string first;
    std::int64_t end_ms = 0;
    for (const auto& tls : ingress.spec.tls) {
      const Secrets::Read* secret = secrets_.find(ingress.metadata.namespace_ + "/" + tls.secretName);
      if (secret == nullptr || !secret->certificate.ok()) continue;
      const pki::Validity validity = validity_of(**secret->certificate);
      if (!pki::ends_soon(validity, now_ms) || (!first.empty() && end_ms <= validity.end_unix_ms)) continue;
      first = "the Secret " + tls.secretName;
      end_ms = validity.end_unix_ms;
    }
    if (first.empty()) return;
    const bool has_expired = end_ms <= now_ms;
    remind(ingress, has_expired ? "CertificateExpired" : "CertificateExpiresSoon",
           "the certificate in " + first + " " + (has_expired ? "expired" : "expires") + " at " +
               format_rfc3339(end_ms) + ": put a new one into that Secret");
  }

  void look_at_nodes() {
    own_address_.clear();
    node_addresses_.clear();
    for (const auto& node : nodes_.list()) {
      if (node->address == 0) continue;
      node_addresses_.insert(node->address);
      if (node->metadata.name == context_.settings.node_name) own_address_ = ipv4_text(node->address);
    }
  }

  // Returns true if Docker's bridge addresses have changed. If the addresses cannot be read, the known
  // networks stay protected.
  bool update_docker_bridges() {
    Result<std::vector<InterfaceAddress>> found = own_addresses();
    if (!found.ok()) return false;
    std::erase_if(*found,
                  [](const auto& own) { return !is_docker_bridge(own.interface) || own.ipv4_mask == 0; });
    return std::exchange(docker_bridges_, *found) != *found;
  }

  Guard guard() const {
    Guard out = context_.settings.guard;
    for (const Ipv4Address address : node_addresses_) {
      for (const std::uint16_t port : context_.settings.ports) out.proxies.insert({address, port});
    }
    out.docker_bridges = docker_bridges_;
    return out;
  }

  Objects objects(const ConfigMap* recorded) {
    std::set<std::string> names;  // contains "" if one of these classes is the default
    for (const auto& one : classes_.list()) {
      if (one->spec.controller != kController) continue;
      names.insert(one->metadata.name);
      if (is_default(*one)) names.insert("");
    }
    Objects out;
    for (const IngressPtr& ingress : ingresses_.list()) {
      const auto& annotations = ingress->metadata.annotations;
      const auto old_form = annotations.find("kubernetes.io/ingress.class");
      if (names.contains(
              ingress->spec.ingressClassName.value_or(old_form == annotations.end() ? "" : old_form->second)))
        out.ingresses.push_back(ingress);
    }
    if (recorded != nullptr) out.owners = recorded->data;
    out.service = [this](const std::string& key) { return services_.get(key); };
    out.slices = [this](const std::string& key) { return slices_.by_index(api::service_of, key); };
    out.certificate = [this](const std::string& key) { return secrets_.get(key).certificate; };
    return out;
  }

  // Keeps a host port open only while an Ingress needs it. Returns an error message if the port cannot be
  // opened.
  std::string keep_door(std::size_t door, bool needed) {
    if (!needed) doors_[door] = nullptr;
    if (!needed || doors_[door]) return {};
    const std::string port = std::to_string(context_.settings.ports[door]);
    std::string why = "belongs to a Service of the type LoadBalancer: give that Service another port";
    if (services_.by_index(balanced_ports, own_address_ + ":" + port).empty()) {
      auto opened = open_door(context_.settings.ports[door]);
      if (opened.ok()) {
        doors_[door] = std::move(*opened);
        log_info("listening", {{"port", port}});
        return {};
      }
      why = opened.error().code == ErrorCode::kAlreadyExists
                ? "belongs to another program: stop that program"
                : "cannot be opened (" + opened.error().message + "): run coxswain-ingress as root";
    }
    retry_ = true;
    why = "port " + port + " of the node " + context_.settings.node_name + " " + why +
          ", or start coxswain-ingress with another " + (door == kHttp ? "--http-port" : "--https-port");
    if (throttle_.due(port)) log_warning(why);
    return why;
  }

  bool record_owners(const ConfigMap* recorded, const Owners& owners) {
    if (recorded == nullptr ? owners.empty() : recorded->data == owners) return true;
    ConfigMap next;
    if (recorded != nullptr) next = *recorded;
    next.metadata.namespace_ = kOwnersNamespace;
    next.metadata.name = kOwnersName;
    next.data = owners;
    return succeeded(recorded != nullptr ? context_.client.update(next) : context_.client.create(next),
                     "the owners of hosts");
  }

  // Each node writes its own status entry, and removes the entries of deleted nodes. A node without open
  // ports has no entry.
  bool publish(const IngressPtr& ingress, const Address& own) {
    const std::vector<Address>& before = ingress->status.loadBalancer.ingress;
    std::vector<Address> addresses = before;
    const bool serves = !own.ports.empty() && !own.ip.empty();
    std::erase_if(addresses, [&](const Address& address) {
      return address.ip == own.ip ? !own.ip.empty()
                                  : serves && !node_addresses_.contains(parse_ipv4(address.ip).value_or(0));
    });
    if (serves) {
      addresses.push_back(own);
      std::ranges::sort(addresses, {}, &Address::ip);
    }
    if (status_with(addresses) == status_with(before)) return true;
    const std::string key = client::key_of(*ingress), &version = ingress->metadata.resourceVersion;
    if (!writes.waits(key, version)) {
      if (requests_ == kMostWrites) return false;
      ++requests_;
    }
    return writes.write(key, version, [this, ingress, addresses] {
      return controllers::write_status(context_.client, client::resource_of<Ingress>(), ingress->metadata,
                                       status_with(ingress->status.loadBalancer.ingress),
                                       status_with(addresses));
    });
  }

  void tell(const Report& report, Told told) {
    const std::string problems = join(report.problems, std::string{api::kProblemSeparator, ' '});
    const std::int64_t now_ms = context_.clock.now_ms();
    if (problems != told.problems || now_ms - told.at_ms >= kRemindMs) {
      told = {problems, now_ms};
      if (!problems.empty()) context_.events.warning(*report.ingress, api::kNotRouted, problems);
    }
    told_[client::key_of(*report.ingress)] = std::move(told);
  }

  Context& context_;
  const client::Lister<Ingress>& ingresses_;
  const client::Lister<IngressClass>& classes_;
  const client::Lister<Service>& services_;
  const client::Lister<EndpointSlice>& slices_;
  Secrets secrets_;
  const client::Lister<ConfigMap>& owners_;
  const client::Lister<NodeAddress>& nodes_;
  Doors doors_;
  std::vector<InterfaceAddress> docker_bridges_;
  // When remind() last wrote each warning, by UID/MESSAGE: those of this round, and of the previous one.
  std::map<std::string, std::int64_t> warned_, warned_before_;
  std::map<std::string, Told> told_;  // by the key of each Ingress of this controller
  LogThrottle throttle_{60'000};
  // The state of the current round.
  std::string own_address_;
  std::set<Ipv4Address> node_addresses_;
  bool retry_ = false;
  int requests_ = 0;  // the number of status writes
};

template <typename T>
Keys everything(const T&) {
  return {kAll};
}

Keys new_address(const client::Change<NodeAddress>& change) {
  return change.old_object && change.old_object->address == change.object->address ? Keys{} : Keys{kAll};
}

}  // namespace

std::unique_ptr<controllers::Loop> make_controller(Context& context) {
  return controllers::build_round_controller<Ingresses>(context, "ingress")
      .watches<Ingress>(everything<Ingress>)
      .watches<IngressClass>(everything<IngressClass>)
      .watches<ConfigMap>(everything<ConfigMap>, kOwnersView)
      .watches<Service>(&Ingresses::beside_an_ingress<Service>)
      .watches<EndpointSlice>(&Ingresses::beside_an_ingress<EndpointSlice>)
      .watches<TlsSecret>(&Ingresses::beside_an_ingress<TlsSecret>, kTlsView)
      .watches<NodeAddress>(new_address)
      .begins_with(kAll)
      .begins_with(kNetworks)
      .loop();
}

}  // namespace coxswain::ingress
