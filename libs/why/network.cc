// Why a Service or an Ingress is not reachable.
#include <algorithm>

#include "libs/api/rules/ingress_events.h"
#include "libs/api/rules/selector.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

// Returns how many pairs of the selector the labels lack.
std::size_t mismatches(const json::Object& selector, const Value& labels) {
  return static_cast<std::size_t>(
      std::count_if(selector.begin(), selector.end(), [&](const json::Member& pair) {
        const Value* value = labels.find(pair.first);
        return value == nullptr || !(*value == pair.second);
      }));
}

// Corrects the one pair of the selector that the labels lack. Returns how likely that was meant; 0 if it was
// not.
int correct_selector(Value& selector, const Value& labels) {
  const json::Object original = selector.as_object();
  for (const auto& [key, wanted] : original) {
    const Value* value = labels.find(key);
    if (value != nullptr && *value == wanted) continue;
    if (value != nullptr) {
      const std::string a = plain(wanted), b = plain(*value);
      selector.set(key, *value);
      return is_similar(a, b) ? 4 : has(a, b) || has(b, a) ? 2 : selector.as_object().size() > 1;
    }
    selector.erase(key);
    for (const auto& [other, same] : members(labels, "")) {
      if (!(same == wanted)) continue;
      selector.set(other, same);
      return 3;
    }
    return !selector.as_object().empty();
  }
  return 0;
}

void check_selector(Inquiry& q, const Value& service) {
  const json::Object& selector = members(service, "spec.selector");
  for (const char* resource : {"deployments.apps", "statefulsets.apps", "daemonsets.apps"}) {
    for (Item* item : q.list(resource, ns_of(service))) {
      const std::string_view labels = item->part("spec.template.metadata.labels");
      if (!q.spend(labels.size() + selector.size()) ||
          mismatches(selector, json::parse(labels).value_or(Value())) > 0)
        continue;
      const Value& workload = q.open(*item);
      const bool is_explained = q.examine(workload);
      q.add(is_explained ? Level::kEffect : Level::kCause, "NoPods", service,
            "The " + title_of(service) + " has no endpoints, because the " + title_of(workload) +
                " has no pods.")
          .step("See why it has none.", command_on(workload, "why"));
      return;
    }
  }
  const PodGroup* nearest = nullptr;
  Value corrected;
  int best = 0;
  for (const PodGroup& group : q.pod_groups(ns_of(service))) {
    if (!q.spend(10 * (selector.size() + members(group.labels, "").size())) ||
        mismatches(selector, group.labels) != 1)
      continue;
    Value candidate = selector;
    if (const int score = correct_selector(candidate, group.labels); score > best) {
      best = score;
      nearest = &group;
      corrected = std::move(candidate);
    }
  }
  Finding& finding = q.add(
      Level::kCause, "SelectorMatchesNothing", service,
      "The selector " + labels_text(selector) + " of the " + title_of(service) + " matches no running pod.");
  if (nearest != nullptr)
    finding
        .because("The pod " + nearest->pods[0]->name() + " almost matches. It has the labels " +
                 labels_text(members(nearest->labels, "")) + ".")
        .step("If you meant that pod, select " + labels_text(corrected.as_object()) + ".",
              patch_command(service, "spec.selector", corrected));
  else
    finding.step("Compare it with the labels of the pods.",
                 command({"get", "pods", "--show-labels"}, ns_of(service)));
}

// The ports that the containers of a pod declare, and those that their probes use.
struct PodPorts {
  explicit PodPorts(const Value& pod) {
    for (const char* list : {"spec.containers", "spec.initContainers"}) {
      for (const Value& container : items(pod, list)) {
        for (const Value& port : items(container, "ports")) declared.push_back(&port);
        for (const char* path : {"readinessProbe.httpGet.port", "readinessProbe.tcpSocket.port",
                                 "livenessProbe.httpGet.port", "livenessProbe.tcpSocket.port"})
          probed.insert(number(container, path));
      }
    }
  }
  // Returns the number of a port that is given by its name or number; 0 for an unknown name.
  std::int64_t resolve(const Value& port) const {
    if (!port.is_string()) return number(port, "");
    for (const Value* one : declared) {
      if (text(*one, "name") == port.as_string()) return number(*one, "containerPort");
    }
    return 0;
  }

  std::vector<const Value*> declared;
  std::set<std::int64_t> probed;
};

void check_target_port(Inquiry& q, const Value& service, std::size_t index, const PodPorts& ports) {
  const Value& port = items(service, "spec.ports")[index];
  const Value& target = at(port, "targetPort");
  const std::int64_t wanted = ports.resolve(target);
  Strings offered;
  const Value* other = nullptr;
  for (const Value* one : ports.declared) {
    const std::string &name = text(*one, "name"), protocol = one->get_string("protocol", "TCP");
    const bool has_protocol = protocol == port.get_string("protocol", "TCP");
    if (number(*one, "containerPort") == wanted && has_protocol) return;
    if (has_protocol && other == nullptr) other = one;
    offered.push_back(plain(at(*one, "containerPort")) + "/" + protocol +
                      (name.empty() ? "" : " (" + name + ")"));
  }
  // A container may listen on a port that it does not declare, but a name must be declared.
  if (!target.is_string() && (offered.empty() || ports.probed.contains(wanted))) return;
  Finding& finding =
      q.add(target.is_string() ? Level::kCause : Level::kWarning, "WrongTargetPort", service,
            "The " + title_of(service) + " sends port " + plain(at(port, "port")) + " to the port " +
                plain(target) + ", which no container of its pods declares.");
  finding.because(offered.empty() ? "The containers declare no ports."
                                  : "The containers declare " + listed(offered) + ".");
  if (other == nullptr)
    return void(finding.step("Set targetPort and protocol to those on which the program listens.",
                             command_on(service, "edit")));
  Value changed = at(service, "spec.ports");
  changed.as_array()[index].set("targetPort", at(*other, "containerPort"));
  finding.step(
      "If the program listens on " + plain(at(*other, "containerPort")) + ", send the traffic there.",
      patch_command(service, "spec.ports", changed));
}

bool rule_opens(const Value& rule, const PodPorts& ports, std::int64_t wanted, const std::string& protocol) {
  return items(rule, "ports").empty() || std::ranges::any_of(items(rule, "ports"), [&](const Value& open) {
           const std::int64_t first = ports.resolve(at(open, "port"));
           return open.get_string("protocol", "TCP") == protocol &&
                  (at(open, "port").is_null() ||
                   (wanted >= first && wanted <= number(open, "endPort", first)));
         });
}

std::string peer_text(const Value& peer) {
  if (!at(peer, "ipBlock").is_null()) return "the addresses " + text(peer, "ipBlock.cidr");
  const auto chosen = [&](const char* field, const std::string& noun) {
    const std::string labels =
        api::LabelSelector::from_json(at(peer, field)).value_or(api::LabelSelector()).to_string();
    return at(peer, field).is_null() || labels.empty() ? "all " + noun : noun + " with " + labels;
  };
  return chosen("podSelector", "pods") + " in " +
         (at(peer, "namespaceSelector").is_null() ? "this namespace"
                                                  : chosen("namespaceSelector", "namespaces"));
}

void check_policies(Inquiry& q, const Value& service, const Value& port, const Value& pod,
                    const PodPorts& ports) {
  const std::int64_t wanted = ports.resolve(at(port, "targetPort"));
  if (wanted == 0) return;
  Strings isolating, peers;
  for (Item* item : q.list("networkpolicies.networking.k8s.io", ns_of(service))) {
    if (!q.spend(item->json.size() / 10 * (1 + ports.declared.size() / 10))) return;
    const Value& policy = q.open(*item);
    const auto selector = api::LabelSelector::from_json(
        at(policy, "spec.podSelector").is_null() ? Value::object() : at(policy, "spec.podSelector"));
    if (element(items(policy, "spec.policyTypes"), "", "Ingress").is_null() || !selector.ok() ||
        !selector->matches(pod.find_path({"metadata", "labels"})))
      continue;
    isolating.push_back(name_of(policy));
    for (const Value& rule : items(policy, "spec.ingress")) {
      if (!rule_opens(rule, ports, wanted, port.get_string("protocol", "TCP"))) continue;
      if (items(rule, "from").empty()) return;
      for (const Value& peer : items(rule, "from")) peers.push_back(peer_text(peer));
    }
  }
  if (isolating.empty()) return;
  const std::string where = "port " + std::to_string(wanted) + " of the pods of the " + title_of(service);
  q.add(peers.empty() ? Level::kCause : Level::kNote, peers.empty() ? "BlockedByPolicy" : "LimitedByPolicy",
        service,
        peers.empty() ? "NetworkPolicies block the connections to " + where + "."
                      : "NetworkPolicies admit only some clients to " + where + ".")
      .because("These policies select the pods: " + listed(isolating) + ".")
      .because(peers.empty() ? "None of their ingress rules opens this port. Policies name the port of the "
                               "pod, not that of the Service."
                             : "They admit " + listed(peers) + ".")
      .step("Add an ingress rule for your clients and this port.",
            command({"edit", "networkpolicy/" + isolating[0]}, ns_of(service)));
}

void check_pods_of(Inquiry& q, const Value& service) {
  const json::Object& selector = members(service, "spec.selector");
  Items pods, unready;
  Item* sample = nullptr;
  for (const PodGroup& group : q.pod_groups(ns_of(service))) {
    if (!q.spend(selector.size()) || mismatches(selector, group.labels) > 0 ||
        !q.spend(10 * group.pods.size()))
      continue;
    for (Item* pod : group.pods) {
      const bool is_ready = pod->is_ready_pod();
      if (!is_ready && pod->is_finished_pod()) continue;
      pods.push_back(pod);
      if (is_ready) sample = pod;
      if (!is_ready) unready.push_back(pod);
    }
  }
  if (!q.may_list("pods", ns_of(service)) || !q.spend(0)) return;
  if (pods.empty()) return check_selector(q, service);
  const bool is_explained = q.examine_all(unready);
  if (sample == nullptr && !at(service, "spec").get_bool("publishNotReadyAddresses"))
    q.add(is_explained ? Level::kEffect : Level::kCause, "NoReadyPods", service,
          "The " + title_of(service) + " has no endpoints, because none of its pods is ready.")
        .because("Its selector matches " + counted(std::ssize(pods), "pod") + ".")
        .step("Watch the pods become ready.",
              command({"get", "pods", "--selector=" + labels_text(selector), "--watch"}, ns_of(service)));
  const Value& pod = q.open(sample != nullptr ? *sample : *pods[0]);
  const PodPorts ports(pod);
  const json::Array& service_ports = items(service, "spec.ports");
  for (std::size_t i = 0;
       i < service_ports.size() && q.spend(50 * (ports.declared.size() + service_ports.size())); ++i) {
    check_target_port(q, service, i, ports);
    check_policies(q, service, service_ports[i], pod, ports);
  }
}

void check_own_endpoints(Inquiry& q, const Value& service) {
  const std::string slices = "endpointslices.discovery.k8s.io",
                    label = R"("kubernetes.io/service-name":")" + name_of(service) + '"';
  for (const Item* slice : q.list(slices, ns_of(service))) {
    if (!q.spend(20) ||
        (has(slice->part("metadata.labels"), label) && has(slice->part("endpoints"), "addresses")))
      return;
  }
  if (q.may_list(slices, ns_of(service)))
    q.add(Level::kCause, "NoEndpoints", service,
          "The " + title_of(service) + " has no selector, and no EndpointSlice lists addresses for it.")
        .step("Add a selector, or create an EndpointSlice.", command_on(service, "edit"));
}

void check_route(Inquiry& q, const Value& ingress, const Value& backend) {
  const std::string& name = text(backend, "service.name");
  const Value* service = check_backend(q, ingress, ns_of(ingress), name);
  if (service == nullptr || text(*service, "spec.type") == "ExternalName") return;
  const std::string& port_name = text(backend, "service.port.name");
  const std::int64_t port_number = number(backend, "service.port.number");
  Strings offered;
  for (const Value& port : items(*service, "spec.ports")) {
    if (!q.spend(20) ||
        (port_name.empty() ? number(port, "port") == port_number : text(port, "name") == port_name))
      return;
    offered.push_back(plain(at(port, "port")) +
                      (text(port, "name").empty() ? "" : " (" + text(port, "name") + ")"));
  }
  q.add(Level::kCause, "WrongBackendPort", ingress,
        "The Service " + name + " has no port " +
            (port_name.empty() ? std::to_string(port_number) : port_name) + ".")
      .because("Its ports are " + listed(offered) + ".")
      .step("Name a port of the Service, not one of its pods.", command_on(ingress, "edit"));
}

// Returns whether the class is missing.
bool check_class(Inquiry& q, const Value& ingress) {
  const std::string resource = "ingressclasses.networking.k8s.io",
                    &name = text(ingress, "spec.ingressClassName");
  if (!q.get(resource, "", name).is_missing) return false;
  Strings classes;
  for (const Item* one : q.list(resource, "")) classes.push_back(one->name());
  Finding& finding =
      q.add(Level::kCause, "MissingIngressClass", ingress,
            "No controller serves the Ingress, because the IngressClass " + name + " does not exist.");
  if (classes.empty())
    finding.step("Install an ingress controller.");
  else
    finding.because("The cluster has " + listed(classes) + ".")
        .step("Install that controller, or use the class " + classes[0] + ".",
              patch_command(ingress, "spec.ingressClassName", classes[0]));
  return true;
}

// A wildcard stands for one label, as in RFC 6125.
bool covers(const std::string& certified, const std::string& host) {
  const std::string name = to_lower(certified);
  const std::size_t dot = host.find('.');
  return name == host || (name.starts_with("*.") && dot != host.npos && name.substr(1) == host.substr(dot));
}

// `object` is the Secret, or an Ingress that uses it for these hosts.
void check_certificate(Inquiry& q, const Value& object, const std::string& secret, const json::Array& hosts) {
  constexpr std::size_t kCost = 100'000;
  if (!q.spend(kCost)) return;
  const auto certificate = q.source.read_certificate(ns_of(object), secret);
  Strings uncovered;
  for (const Value& host : hosts) {
    if (!certificate) break;
    if (!q.spend(20 * certificate->dns_names.size())) return;
    if (std::ranges::none_of(certificate->dns_names,
                             [&](const std::string& name) { return covers(name, plain(host)); }))
      uncovered.push_back(plain(host));
  }
  const auto add = [&](Level level, std::string_view reason, const std::string& problem) {
    Finding& finding =
        q.add(level, reason, object, "The certificate in the Secret " + secret + " " + problem + ".");
    if (certificate)
      finding
          .because("It is valid from " + format_rfc3339(certificate->validity.start_unix_ms) + " to " +
                   format_rfc3339(certificate->validity.end_unix_ms) + ".")
          .because(certificate->dns_names.empty() ? "It has no DNS name."
                                                  : "It is for " + listed(certificate->dns_names) + ".")
          .because(hosts.empty() || !uncovered.empty()
                       ? ""
                       : "That covers the hosts for which the Ingress uses it.")
          .because(certificate->issuer.empty() ? "" : "Its issuer is " + certificate->issuer + ".");
    finding.step(
        "Put a new certificate and its key into the Secret. If a tool renews it, find out why that has "
        "failed.");
  };
  if (!certificate)
    return add(Level::kCause, "InvalidCertificate",
               "is not in the PEM format, or has a key other than RSA, ECDSA with a NIST curve, or EdDSA");
  if (certificate->validity.end_unix_ms <= q.now_ms)
    return add(Level::kCause, "CertificateExpired", "has expired");
  if (certificate->validity.start_unix_ms > q.now_ms)
    return add(Level::kCause, "CertificateNotValidYet", "is not valid yet");
  if (!uncovered.empty())
    return add(Level::kCause, "CertificateForOtherHosts", "is not for " + listed(uncovered));
  if (pki::ends_soon(certificate->validity, q.now_ms))
    add(Level::kWarning, "CertificateExpiresSoon", "expires soon");
}

// The rules know whether a Service or a Secret is still missing. An event stays after the object is back.
bool is_only_about_missing_objects(const Value& event, const std::set<std::string>& tls_secrets) {
  return std::ranges::all_of(split(text(event, "message"), api::kProblemSeparator),
                             [&](const std::string& problem) {
                               return problem.ends_with(api::kServiceIsMissing) ||
                                      (problem.ends_with(api::kSecretIsMissing) &&
                                       tls_secrets.contains(between(problem, "the Secret ", " ")));
                             });
}

}  // namespace

void check_service(Inquiry& q, const Value& service) {
  const std::string& type = text(service, "spec.type");
  if (type == "ExternalName") return;
  if (members(service, "spec.selector").empty())
    check_own_endpoints(q, service);
  else
    check_pods_of(q, service);
  if (type != "LoadBalancer" || !items(service, "status.loadBalancer.ingress").empty()) return;
  const std::string &wanted_class = text(service, "spec.loadBalancerClass"),
                    event = q.event_text(q.warning(service, "SyncLoadBalancerFailed"));
  Finding& finding = q.add(Level::kCause, "NoLoadBalancer", service,
                           "No controller has given the " + title_of(service) + " an external address.");
  finding.because(event).because(
      wanted_class.empty() ? "" : "It waits for a controller of the loadBalancerClass " + wanted_class + ".");
  finding.step(!event.empty() ? "Correct what the event names."
               : wanted_class.empty()
                   ? "Start the cloud-controller-manager, or install another load balancer."
                   : "Install that controller.");
  for (const Value& port : items(service, "spec.ports")) {
    if (number(port, "nodePort") != 0)
      finding.because("Meanwhile, port " + plain(at(port, "port")) + " is reachable at port " +
                      plain(at(port, "nodePort")) + " of each node.");
  }
}

const Value* check_backend(Inquiry& q, const Value& user, const std::string& ns, const std::string& name) {
  const Lookup service = q.get("services", ns, name);
  if (service.object != nullptr) q.examine(*service.object);
  if (!service.is_missing) return service.object;
  const std::string meant = q.similar_name("services", ns, name);
  Finding& finding =
      q.add(Level::kCause, "MissingService", user,
            "The Service " + ns + "/" + name + ", which the " + title_of(user) + " uses, does not exist.");
  q.offer_undelete(finding, "services", ns, name);
  finding.step(meant.empty() ? "Create the Service, or correct its name."
                             : "If you meant the Service " + meant + ", correct the name.",
               command_on(user, "edit"));
  return nullptr;
}

void check_secret(Inquiry& q, const Value& secret) {
  if (text(secret, "type") == "kubernetes.io/tls") check_certificate(q, secret, name_of(secret), {});
}

void check_ingress(Inquiry& q, const Value& ingress) {
  const bool lacks_class = check_class(q, ingress);
  check_route(q, ingress, at(ingress, "spec.defaultBackend"));
  for (const Value& rule : items(ingress, "spec.rules")) {
    for (const Value& path : items(rule, "http.paths")) check_route(q, ingress, at(path, "backend"));
  }
  std::set<std::string> tls_secrets;  // those that exist now
  for (const Value& tls : items(ingress, "spec.tls")) {
    const std::string& name = text(tls, "secretName");
    const Lookup secret = q.get("secrets", ns_of(ingress), name);
    const auto lacks = [&](const char* key) {
      return secret.object != nullptr && members(*secret.object, "data").find(key) == nullptr;
    };
    if (secret.is_missing || lacks("tls.crt") || lacks("tls.key")) {
      Finding& finding = q.add(Level::kCause, "MissingCertificate", ingress,
                               "The Secret " + name + " for HTTPS " +
                                   (secret.is_missing ? "does not exist." : "lacks tls.crt or tls.key."));
      if (secret.is_missing) q.offer_undelete(finding, "secrets", ns_of(ingress), name);
      finding.step("Create it from your certificate and key.",
                   name.starts_with('-')
                       ? ""
                       : command({"create", "secret", "tls", name, "--cert=tls.crt", "--key=tls.key"},
                                 ns_of(ingress)));
    } else if (secret.object != nullptr) {
      if (text(*secret.object, "type") == "kubernetes.io/tls") tls_secrets.insert(name);
      check_certificate(q, ingress, name, items(tls, "hosts"));
    }
  }
  if (lacks_class) return;
  if (const Value& event = q.warning(ingress, api::kNotRouted);
      !event.is_null() && !is_only_about_missing_objects(event, tls_secrets) &&
      q.now_ms - time_at(event, "lastTimestamp") < kRecentMs)
    q.add(Level::kWarning, api::kNotRouted, ingress,
          "The ingress controller has recently reported rules that it cannot serve.")
        .because(q.event_text(event))
        .step("Correct what the event names, unless you have done so since.", command_on(ingress, "edit"));
  if (items(ingress, "status.loadBalancer.ingress").empty())
    q.add(Level::kWarning, "NoAddress", ingress,
          "No ingress controller has given the " + title_of(ingress) + " an address.")
        .because(text(ingress, "spec.ingressClassName").empty() ? "It has no ingressClassName." : "")
        .step("Check that the controller of its class is running.", command({"get", "ingressclasses"}));
}

void check_api_service(Inquiry& q, const Value& api_service) {
  if (!is_false(api_service, "Available")) return;
  if (text(condition(api_service, "Available"), "reason") == "BuiltInGroup") {
    q.add(Level::kNote, "APIServiceIgnored", api_service,
          "The " + title_of(api_service) + " is ignored, because the api-server serves its group.")
        .step("You can delete it.", command_on(api_service, "delete"));
    return;
  }
  const std::size_t before = q.findings.size();
  check_backend(q, api_service, text(api_service, "spec.service.namespace"),
                text(api_service, "spec.service.name"));
  q.add(q.findings.size() > before ? Level::kEffect : Level::kCause, "APIServiceUnavailable", api_service,
        "The " + title_of(api_service) +
            " is unavailable, which also keeps deleted namespaces from going away.")
      .because(condition_text(condition(api_service, "Available")))
      .step("Repair its server. Only if that was uninstalled, delete the APIService.",
            command_on(api_service, "delete"));
}

}  // namespace coxswain::why
