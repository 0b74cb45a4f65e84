#include "services/ingress/plan.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "libs/api/rules/ingress_events.h"
#include "libs/api/rules/routable.h"
#include "libs/common/base/strings.h"
#include "services/ingress/head.h"

namespace coxswain::ingress {
namespace {

using api::networking::v1::IngressBackend;
using api::networking::v1::IngressServiceBackend;

constexpr std::size_t kMostProblems = 5;
constexpr std::size_t kMostHostsOfNamespace = 500;
// Each backend costs a search through the ports and slices of its Service, in every plan.
constexpr std::size_t kMostBackendsOfNamespace = 1'000;
// Each backend has its own endpoint list, so a slice's ports and endpoints count once per backend that uses
// it.
constexpr std::size_t kMostEndpointsOfNamespace = 100'000;
// Each plan looks at all of them, and the endpoints of all namespaces wait for it.
constexpr std::size_t kMostPartsOfNamespace = 20'000;
constexpr std::size_t kMostOwnerBytes = 900'000;  // a ConfigMap holds 1 MiB
constexpr std::uint16_t kSshPort = 22;
constexpr char kNginx[] = "nginx.ingress.kubernetes.io/";

std::string nginx_setting(const Ingress& ingress, const char* name) {
  const auto found = ingress.metadata.annotations.find(std::string(kNginx) + name);
  return found == ingress.metadata.annotations.end() ? "" : found->second;
}

// Returns the ingress-nginx annotation that restricts access to this Ingress, or null. This proxy cannot
// enforce such a restriction, so it must not serve the paths of the Ingress.
const char* access_limit(const Ingress& ingress) {
  for (const char* name : {"auth-tls-secret", "auth-type", "auth-url", "denylist-source-range"}) {
    if (!nginx_setting(ingress, name).empty()) return name;
  }
  for (const char* name : {"allowlist-source-range", "whitelist-source-range"}) {
    const std::string ranges = nginx_setting(ingress, name);
    if (!ranges.empty() && !ranges.contains("0.0.0.0/0")) return name;
  }
  return nullptr;
}

// With these annotations, ingress-nginx treats the paths of all Ingresses with the same hosts as regular
// expressions.
bool uses_patterns(const Ingress& ingress) {
  const std::string regex = to_lower(nginx_setting(ingress, "use-regex"));
  return regex == "true" || regex == "t" || regex == "1" || !nginx_setting(ingress, "rewrite-target").empty();
}

// For ingress-nginx, the ImplementationSpecific path "/admin" also covers "/admin.php".
bool matches_within_segments(const api::networking::v1::HTTPIngressPath& entry) {
  return entry.pathType == "ImplementationSpecific" && !entry.path.empty() && !entry.path.ends_with('/');
}

std::string owner_key(const std::string& host) {
  if (host.empty()) return "_";
  return host[0] == '*' ? "_" + host.substr(1) : host;
}

// The hosts that an Ingress has rules for. An Ingress with only a default backend applies to all hosts.
std::set<std::string> hosts_with_rules(const Ingress& ingress) {
  std::set<std::string> out;
  for (const auto& rule : ingress.spec.rules) out.insert(rule.host);
  if (out.empty()) out.insert("");
  return out;
}

std::set<std::string> named_hosts(const Ingress& ingress) {
  std::set<std::string> out = hosts_with_rules(ingress);
  for (const auto& tls : ingress.spec.tls) out.insert(tls.hosts.begin(), tls.hosts.end());
  return out;
}

void complain(Report& report, std::string problem) {
  if (report.problems.size() < kMostProblems && std::ranges::count(report.problems, problem) == 0)
    report.problems.push_back(std::move(problem));
}

class TableMaker {
 public:
  TableMaker(const Objects& objects, const Guard& guard) : objects_(objects), guard_(guard) {}

  Plan run() {
    for (const IngressPtr& ingress : objects_.ingresses) out_.reports.push_back({ingress, false, {}});
    std::ranges::sort(out_.reports, {}, [](const Report& report) {
      const auto& meta = report.ingress->metadata;
      return std::tie(meta.creationTimestamp.unix_ms, meta.namespace_, meta.name);
    });
    std::vector<Report> surplus = take_surplus();
    for (const Report& report : out_.reports) keep_hosts(*report.ingress);
    for (Report& report : out_.reports) claim_hosts(report);
    for (Report& report : out_.reports) {
      if (access_limit(*report.ingress) != nullptr) limited_.insert(report.ingress.get());
      if (uses_patterns(*report.ingress)) {
        for (const std::string& host : hosts_with_rules(*report.ingress))
          if (own_site(host, report) != nullptr) hosts_with_patterns_.insert(host);
      }
      add_rules(report);
      add_certificates(report);
    }
    for (Report& report : out_.reports) close_if_limited(report);
    // The default backend of an Ingress with rules also serves unknown hosts, unless a site for all hosts
    // exists already.
    for (Report& report : out_.reports) {
      const Ingress& ingress = *report.ingress;
      if (!report.served || !ingress.spec.defaultBackend || out_.table.sites.contains("")) continue;
      out_.table.sites[""] = {.ns = ingress.metadata.namespace_,
                              .fallback = backend(*ingress.spec.defaultBackend, report)};
    }
    std::ranges::move(surplus, std::back_inserter(out_.reports));
    return std::move(out_);
  }

 private:
  struct Resolved {
    std::vector<Endpoint> endpoints;
    std::string problem;
  };

  // Returns the newer Ingresses of the namespaces that have too many rules, paths and TLS hosts.
  std::vector<Report> take_surplus() {
    std::map<std::string_view, std::size_t> parts_of;
    std::vector<Report> kept, surplus;
    for (Report& report : out_.reports) {
      const auto& spec = report.ingress->spec;
      std::size_t& parts = parts_of[report.ingress->metadata.namespace_];
      parts += spec.rules.size() + spec.tls.size();
      if (parts <= kMostPartsOfNamespace) {
        for (const auto& rule : spec.rules) parts += rule.http ? rule.http->paths.size() : 0;
        for (const auto& tls : spec.tls) parts += tls.hosts.size();
      }
      if (parts > kMostPartsOfNamespace)
        complain(report, "the Ingresses of a namespace can have at most " +
                             std::to_string(kMostPartsOfNamespace) +
                             " rules, paths and TLS hosts together: remove some");
      (parts > kMostPartsOfNamespace ? surplus : kept).push_back(std::move(report));
    }
    // Other rules must not serve the paths that an ignored Ingress protects.
    std::set<std::string_view> closed;
    for (const Report& report : surplus)
      if (access_limit(*report.ingress) != nullptr) closed.insert(report.ingress->metadata.namespace_);
    for (Report& report : kept) {
      if (!closed.contains(report.ingress->metadata.namespace_)) continue;
      limited_.insert(report.ingress.get());
      complain(report,
               "its paths are closed, because an Ingress that limits access exceeds the limits of this "
               "namespace: see the events of the newest Ingresses");
    }
    out_.reports = std::move(kept);
    return surplus;
  }

  void give(const std::string& host, const std::string& ns) {
    if (!out_.table.sites.try_emplace(host, Site{.ns = ns}).second) return;
    ++hosts_of_[ns];
    owner_bytes_ += host.size() + ns.size() + 8;
    if (owner_bytes_ <= kMostOwnerBytes) out_.owners[owner_key(host)] = ns;
  }

  void keep_hosts(const Ingress& ingress) {
    for (const std::string& host : named_hosts(ingress)) {
      const auto owner = objects_.owners.find(owner_key(host));
      if (owner != objects_.owners.end() && owner->second == ingress.metadata.namespace_)
        give(host, owner->second);
    }
  }

  void claim_hosts(Report& report) {
    const std::string& ns = report.ingress->metadata.namespace_;
    const auto& sites = out_.table.sites;
    for (const std::string& host : named_hosts(*report.ingress)) {
      auto site = sites.find(host);
      const bool is_new = site == sites.end();
      if (const std::string wildcard = wildcard_of(host); is_new && !wildcard.empty())
        site = sites.find(wildcard);
      if (site != sites.end() && site->second.ns != ns) {
        complain(report, host.empty()
                             ? "another namespace has the rules without a host: give each rule a host"
                             : "another namespace has the host " + site->first + ": choose another host");
      } else if (is_new && hosts_of_[ns] >= kMostHostsOfNamespace) {
        complain(report, "a namespace can have at most " + std::to_string(kMostHostsOfNamespace) +
                             " hosts: use a wildcard");
      } else {
        give(host, ns);
        report.served = true;
      }
    }
  }

  Site* own_site(const std::string& host, const Report& report) {
    const auto found = out_.table.sites.find(host);
    const bool own =
        found != out_.table.sites.end() && found->second.ns == report.ingress->metadata.namespace_;
    return own ? &found->second : nullptr;
  }

  // Within a namespace, the oldest Ingress gets a path.
  void add_rules(Report& report) {
    const auto& spec = report.ingress->spec;
    for (const auto& rule : spec.rules) {
      Site* site = own_site(rule.host, report);
      if (site == nullptr || !rule.http) continue;
      for (const auto& entry : rule.http->paths) {
        std::optional<std::string> path = plain_path(entry.path.empty() ? "/" : entry.path);
        if (!path || path->size() > kLongestRulePath) {
          complain(report,
                   "no request can match the path " + entry.path.substr(0, 100) + ": correct or shorten it");
          continue;
        }
        const bool exact = entry.pathType == "Exact";
        if (!exact && path->ends_with('/')) path->pop_back();
        const Backend wanted = backend(entry.backend, report);
        if ((exact ? site->exact : site->prefix).try_emplace(*path, wanted).first->second != wanted)
          complain(report,
                   "an earlier rule has the path " + rule.host + entry.path + ": remove one of the two");
      }
    }
    if (!spec.defaultBackend) return;
    for (const std::string& host : hosts_with_rules(*report.ingress)) {
      Site* site = own_site(host, report);
      if (site != nullptr && !site->fallback) site->fallback = backend(*spec.defaultBackend, report);
    }
  }

  // Returns the hosts that must be blocked completely: a client certificate is required for a whole host, and
  // the routing table cannot tell which paths a pattern covers.
  std::set<std::string> wholly_limited_hosts(const Ingress& ingress) const {
    if (!nginx_setting(ingress, "auth-tls-secret").empty()) return hosts_with_rules(ingress);
    std::set<std::string> out;
    for (const auto& rule : ingress.spec.rules) {
      if (hosts_with_patterns_.contains(rule.host) ||
          (rule.http && std::ranges::any_of(rule.http->paths, matches_within_segments)))
        out.insert(rule.host);
    }
    return out;
  }

  void close_if_limited(Report& report) {
    const char* limit = access_limit(*report.ingress);
    if (limit == nullptr) return;
    const std::set<std::string> whole_hosts = wholly_limited_hosts(*report.ingress);
    complain(report,
             std::string(whole_hosts.empty() ? "its paths"
                                             : "its paths, and all its hosts with client certificates, "
                                               "patterns or ImplementationSpecific paths,") +
                 " are closed, because this controller cannot limit access as " + kNginx + limit +
                 " demands: install ingress-nginx and name its class, or remove the annotation");
    for (const std::string& host : whole_hosts) {
      Site* site = own_site(host, report);
      if (site == nullptr) continue;
      site->exact.clear();
      site->prefix = {{"", Backend(closed_, &closed_->endpoints)}};
    }
  }

  void add_certificates(Report& report) {
    const Ingress& ingress = *report.ingress;
    bool all_hosts_done = false;
    for (const auto& tls : ingress.spec.tls) {
      if (tls.secretName.empty()) continue;  // the entry relies on a wildcard certificate
      const auto certificate = objects_.certificate(ingress.metadata.namespace_ + "/" + tls.secretName);
      if (!certificate.ok()) {
        complain(report, "the Secret " + tls.secretName + " " + certificate.error().message);
        continue;
      }
      std::set<std::string> hosts(tls.hosts.begin(), tls.hosts.end());
      if (hosts.empty() && !std::exchange(all_hosts_done, true)) hosts = hosts_with_rules(ingress);
      for (const std::string& host : hosts) {
        Site* site = own_site(host, report);
        if (site != nullptr && !site->certificate) site->certificate = *certificate;
      }
    }
  }

  // All rules that route to the same port of a Service share its endpoints.
  Backend backend(const IngressBackend& wanted, Report& report) {
    // A path that is blocked because of an access_limit() stays in the table. Otherwise, a rule for a shorter
    // path could serve it.
    if (limited_.contains(report.ingress.get())) return {closed_, &closed_->endpoints};
    const IngressServiceBackend service = wanted.service.value_or({});
    const std::string& ns = report.ingress->metadata.namespace_;
    const std::string key = ns + "/" + service.name;
    std::shared_ptr<const Resolved>& found = backends_[{key, service.port.name, service.port.number}];
    if (!found && ++backends_of_[ns] > kMostBackendsOfNamespace) found = too_many_;
    if (!found) found = std::make_shared<const Resolved>(resolve(key, service, endpoints_of_[ns]));
    if (!found->problem.empty()) complain(report, found->problem);
    return {found, &found->endpoints};
  }

  Resolved resolve(const std::string& key, const IngressServiceBackend& wanted, std::size_t& counted) const {
    if (counted > kMostEndpointsOfNamespace) return too_many_endpoints();
    if (wanted.name.empty()) return {{}, "a backend must be a Service: replace `resource` by `service`"};
    const std::string what = "the Service " + wanted.name;
    const auto service = objects_.service(key);
    if (!service) return {{}, what + api::kServiceIsMissing};
    if (service->spec.type == "ExternalName")
      return {{}, what + " has the type ExternalName: use one with endpoints"};
    const auto port = std::ranges::find_if(service->spec.ports, [&](const auto& one) {
      return one.protocol == "TCP" &&
             (wanted.port.name.empty() ? one.port == wanted.port.number : one.name == wanted.port.name);
    });
    if (port == service->spec.ports.end())
      return {{},
              what + " has no TCP port " +
                  (wanted.port.name.empty() ? std::to_string(wanted.port.number) : wanted.port.name) +
                  ": name one of its spec.ports"};
    Resolved out;
    std::vector<Endpoint> draining;
    for (const auto& slice : objects_.slices(key)) {
      counted += 1 + slice->ports.size() + slice->endpoints.size();
      if (counted > kMostEndpointsOfNamespace) return too_many_endpoints();
      const auto target = std::ranges::find_if(
          slice->ports, [&](const auto& one) { return one.name.value_or("") == port->name; });
      if (slice->addressType != "IPv4" || target == slice->ports.end() || !target->port) continue;
      for (const auto& endpoint : slice->endpoints) {
        const Endpoint place{parse_ipv4(endpoint.addresses.empty() ? "" : endpoint.addresses[0]).value_or(0),
                             static_cast<std::uint16_t>(*target->port)};
        if (!may_reach(place))
          out.problem =
              what +
              " has an endpoint that belongs to a node itself, or to a container outside of the "
              "cluster, and is left out: point it to pods, or to a published port of the container's machine";
        else if (endpoint.conditions.ready.value_or(true))
          out.endpoints.push_back(place);
        else if (endpoint.conditions.serving.value_or(false) &&
                 endpoint.conditions.terminating.value_or(false))
          draining.push_back(place);
      }
    }
    if (out.endpoints.empty()) out.endpoints = std::move(draining);
    std::ranges::sort(out.endpoints);
    return out;
  }

  static Resolved too_many_endpoints() {
    return {{},
            "the backends of a namespace can have at most " + std::to_string(kMostEndpointsOfNamespace) +
                " endpoints together: remove some rules or endpoints"};
  }

  bool may_reach(const Endpoint& place) const {
    if (api::is_special(place.address) || place.port == 0) return false;
    // Pod addresses are always allowed. Otherwise a node could cut a pod off by claiming the pod's address.
    if (guard_.pods.contains(place.address)) return true;
    for (const InterfaceAddress& bridge : guard_.docker_bridges)
      if (place.address != bridge.ipv4 && ((place.address ^ bridge.ipv4) & bridge.ipv4_mask) == 0)
        return false;
    return !guard_.proxies.contains(place) && place.port != kSshPort &&
           !guard_.reserved_ports.contains(place.port);
  }

  const Objects& objects_;
  const Guard& guard_;
  Plan out_;
  std::map<std::string, std::size_t> hosts_of_, backends_of_, endpoints_of_;  // by namespace
  const std::shared_ptr<const Resolved> too_many_ = std::make_shared<const Resolved>(
      Resolved{{},
               "the Ingresses of a namespace can route to at most " +
                   std::to_string(kMostBackendsOfNamespace) + " Service ports: remove some rules"});
  const std::shared_ptr<const Resolved> closed_ = std::make_shared<const Resolved>();
  std::set<const Ingress*> limited_;  // Ingresses with an access_limit(), which is too slow to call per path
  std::set<std::string> hosts_with_patterns_;
  std::size_t owner_bytes_ = 0;
  std::map<std::tuple<std::string, std::string, int>, std::shared_ptr<const Resolved>> backends_;
};

}  // namespace

Plan make_plan(const Objects& objects, const Guard& guard) { return TableMaker(objects, guard).run(); }

}  // namespace coxswain::ingress
