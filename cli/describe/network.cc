// Services, Ingresses and NetworkPolicies.
#include <map>

#include "cli/describe/page.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::describe {
namespace {

Result<json::Array> slices_of(const Page& page, const std::string& service) {
  return page.read({.group = "discovery.k8s.io",
                    .plural = "endpointslices",
                    .labels = "kubernetes.io/service-name=" + service});
}

// The first ready endpoints of a port, and how many more there are.
std::string endpoints_text(const Result<json::Array>& slices, const std::string& port_name) {
  constexpr std::size_t kShown = 3;
  if (!slices.ok()) return "<error: " + slices.error().message + ">";
  if (slices->empty()) return "<none>";
  std::vector<std::string> shown;
  std::size_t count = 0;
  for (const Value& slice : *slices) {
    const json::Array& ports = items_at(slice, "ports");
    const auto port = std::find_if(ports.begin(), ports.end(),
                                   [&](const Value& p) { return p.get_string("name") == port_name; });
    if (port == ports.end() && !ports.empty()) continue;
    for (const Value& endpoint : items_at(slice, "endpoints")) {
      const json::Array& addresses = items_at(endpoint, "addresses");
      if (addresses.empty() || !at(endpoint, "conditions").get_bool("ready", true) || ++count > kShown)
        continue;
      const bool brackets = !ports.empty() && slice.get_string("addressType") == "IPv6";
      shown.push_back(filled(brackets ? "[{}]" : "{}", addresses[0]) +
                      (ports.empty() ? "" : filled(":{port}", *port)));
    }
  }
  return join(shown, ",") + (count > kShown ? " + " + std::to_string(count - kShown) + " more..." : "");
}

void write_service(Page& page) {
  page.add(kNames);
  page.add(kLabels);
  page.add(
      "Selector:\t{spec.selector:pairs}\n"
      "Type:\t{spec.type}\n"
      "IP Family Policy:\t{spec.ipFamilyPolicy?}\n"
      "IP Families:\t{spec.ipFamilies:commas|<none>}\n"
      "IP:\t{spec.clusterIP}\n"
      "IPs:\t{spec.clusterIPs:commas|<none>}\n"
      "External IPs:\t{spec.externalIPs:commas?}\n"
      "Desired LoadBalancer IP:\t{spec.loadBalancerIP?}\n"
      "External Name:\t{spec.externalName?}\n");
  Value entries;
  for (const Value& entry : items_at(page.object, "status.loadBalancer.ingress"))
    entries.push_back(filled(has(entry, "ip") ? "{ip}" : "{hostname}", entry) +
                      filled(" ({ipMode?})", entry));
  page.add("LoadBalancer Ingress:\t{:commas and spaces?}\n", entries);
  const auto slices = slices_of(page, text_at(page.object, "metadata.name"));
  for (const Value& port : items_at(page.object, "spec.ports")) {
    page.add(
        "Port:\t{name|<unset>}\t{port}/{protocol}\n"
        "TargetPort:\t{targetPort}/{protocol}\n"
        "AppProtocol:\t{appProtocol?}\n"
        "NodePort:\t{name|<unset>}\t{nodePort?}/{protocol}\n",
        port);
    page.column("Endpoints", {endpoints_text(slices, port.get_string("name"))});
  }
  page.add(
      "Session Affinity:\t{spec.sessionAffinity}\n"
      "External Traffic Policy:\t{spec.externalTrafficPolicy?}\n"
      "Internal Traffic Policy:\t{spec.internalTrafficPolicy?}\n"
      "HealthCheck NodePort:\t{spec.healthCheckNodePort?}\n"
      "LoadBalancer Source Ranges:\t{spec.loadBalancerSourceRanges:commas?}\n"
      "Traffic Distribution:\t{spec.trafficDistribution?}\n");
}

// Thousands of paths may lead to the ports of one large Service, so each Service is read only once.
struct KnownService {
  Result<json::Array> slices = json::Array();
  std::map<std::int64_t, std::string> port_names{};  // by number
  std::map<std::string, std::string> endpoints{};    // by the name of the port
};
using KnownServices = std::map<std::string, KnownService>;

KnownService read_service(const Page& page, const std::string& name) {
  const auto services = page.read({.plural = "services", .name = name});
  KnownService known{services.ok() ? slices_of(page, name) : services};
  for (const Value& service : services.value_or({}))
    for (const Value& port : items_at(service, "spec.ports"))
      known.port_names[port.get_int("port")] = port.get_string("name");
  return known;
}

std::string backend_text(const Page& page, const Value& backend, KnownServices& known) {
  if (!has(backend, "service.name"))
    return filled("APIGroup: {apiGroup|<none>}, Kind: {kind}, Name: {name}", at(backend, "resource"));
  const Value& wanted = at(backend, "service");
  const std::string name = wanted.get_string("name");
  if (!known.contains(name)) known.emplace(name, read_service(page, name));
  KnownService& service = known.at(name);
  const auto numbered = service.port_names.find(at(wanted, "port").get_int("number", -1));
  const std::string port =
      numbered != service.port_names.end() ? numbered->second : text_at(wanted, "port.name");
  const auto [entry, is_new] = service.endpoints.try_emplace(port);
  if (is_new) entry->second = endpoints_text(service.slices, port);
  return filled("{name}:{port.number}{port.name}", wanted) + " (" + entry->second + ")";
}

void write_ingress(Page& page) {
  Value addresses;
  for (const Value& entry : items_at(page.object, "status.loadBalancer.ingress"))
    addresses.push_back(at(entry, has(entry, "ip") ? "ip" : "hostname"));
  page.add("Name:\t{metadata.name}\nLabels:\t{metadata.labels:labels}\nNamespace:\t{metadata.namespace}\n");
  page.add("Address:\t{:commas}\n", sorted_by(items_at(addresses, ""), "{}"));
  page.add("Ingress Class:\t{spec.ingressClassName|<none>}\n");
  KnownServices known;
  const Value& backend = at(page.object, "spec.defaultBackend");
  const std::string fallback = backend.is_null() ? "<default>" : backend_text(page, backend, known);
  page.column("Default backend", {fallback});
  if (has(page.object, "spec.tls")) page.text += "TLS:\n";
  for (const Value& tls : items_at(page.object, "spec.tls"))
    page.add(has(tls, "secretName") ? "  {secretName} terminates {hosts:commas}\n"
                                    : "  SNI routes {hosts:commas}\n",
             tls);
  page.text += "Rules:\n  Host\tPath\tBackends\n  ----\t----\t--------\n";
  const std::size_t before = page.text.size();
  for (const Value& rule : items_at(page.object, "spec.rules")) {
    if (has(rule, "http")) page.add("  {host|*}\t\n", rule);
    for (const Value& path : items_at(rule, "http.paths"))
      page.text += filled("    \t{path} \t", path) + backend_text(page, at(path, "backend"), known) + "\n";
  }
  if (page.text.size() == before) page.text += "  *\t*\t" + fallback + "\n";
  page.add("Annotations:\t{metadata.annotations:annotations}\n");
}

void write_traffic(Page& page, const std::string& type, const std::string& peers, const char* any_peer) {
  const std::string direction = to_lower(type);
  const json::Array& types = items_at(page.object, "spec.policyTypes");
  const bool applies = std::ranges::contains(types, Value(type));
  page.text +=
      applies ? "  Allowing " + direction + " traffic:\n" : "  Not affecting " + direction + " traffic\n";
  if (!applies) return;
  const json::Array& rules = items_at(page.object, "spec." + direction);
  if (rules.empty())
    page.text += "    <none> (Selected pods are isolated for " + direction + " connectivity)\n";
  for (const Value& rule : rules) {
    if (&rule != &rules[0]) page.text += "    ----------\n";
    if (!has(rule, "ports")) page.text += "    To Port: <any> (traffic allowed to all ports)\n";
    for (const Value& port : items_at(rule, "ports"))
      page.add(has(port, "endPort") ? "    To Port Range: {port}-{endPort}/{protocol}\n"
                                    : "    To Port: {port|<nil>}/{protocol}\n",
               port);
    if (!has(rule, to_lower(peers)))
      page.text += "    " + peers + ": <any> (traffic not restricted by " + any_peer + ")\n";
    for (const Value& peer : items_at(rule, to_lower(peers))) {
      page.text += "    " + peers + ":\n";
      page.add(has(peer, "ipBlock") ? "      IPBlock:\n        CIDR: {ipBlock.cidr}\n        Except: "
                                      "{ipBlock.except:commas and spaces}\n"
                                    : "      NamespaceSelector: {namespaceSelector:selector?}\n      "
                                      "PodSelector: {podSelector:selector?}\n",
               peer);
    }
  }
}

void write_network_policy(Page& page) {
  page.add(kNames);
  page.add("Created on:\t{metadata.creationTimestamp:date}\n");
  page.add(kLabels);
  const std::string pods = filled("{spec.podSelector:selector}", page.object);
  page.text += "Spec:\n  PodSelector:     " + pods +
               (pods == "<none>" ? " (Allowing the specific traffic to all pods in this namespace)\n" : "\n");
  write_traffic(page, "Ingress", "From", "source");
  write_traffic(page, "Egress", "To", "destination");
  page.add("  Policy Types: {spec.policyTypes:commas and spaces|<none>}\n");
}

}  // namespace

std::vector<Layout> network_layouts() {
  return {{"v1/Service", write_service},
          {"networking.k8s.io/v1/Ingress", write_ingress},
          {"networking.k8s.io/v1/NetworkPolicy", write_network_policy, false}};
}

}  // namespace coxswain::cli::describe
