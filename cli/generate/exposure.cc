#include "cli/generate/exposure.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::generate {
namespace {

struct OfferedPort {
  std::int64_t number;
  Words protocols;
};

std::vector<OfferedPort> offered_ports(Value& object) {
  json::Array listed = json::list_at_path(object, {"spec", "ports"});
  if (const Value* spec = pod_spec_in(object)) {
    for (const Value& container : json::list_at(*spec, "containers"))
      for (const Value& port : json::list_at(container, "ports")) listed.push_back(port);
  }
  std::vector<OfferedPort> ports;
  for (const Value& port : listed) {
    const std::int64_t number = port.get_int("containerPort", port.get_int("port"));
    auto known = std::ranges::find(ports, number, &OfferedPort::number);
    if (known == ports.end()) known = ports.insert(known, OfferedPort{number, {}});
    const std::string protocol = port.get_string("protocol", "TCP");
    if (std::ranges::count(known->protocols, protocol) == 0) known->protocols.push_back(protocol);
  }
  return ports;
}

Result<Value> service_ports(Value& object, const Exposure& e) {
  const std::vector<OfferedPort> offered = offered_ports(object);
  std::vector<OfferedPort> wanted = e.port.empty() ? offered : std::vector<OfferedPort>();
  for (const std::string& text : comma_separated({e.port})) {
    COX_ASSIGN_OR_RETURN(const Value number, number_of("--port", text, 1, 65'535));
    const auto known = std::ranges::find(offered, number.as_int(), &OfferedPort::number);
    wanted.push_back(known == offered.end() ? OfferedPort{number.as_int(), {"TCP"}} : *known);
  }
  if (wanted.empty() && e.cluster_ip != "None")
    return invalid_input("couldn't find port via --port flag or introspection");
  COX_ASSIGN_OR_RETURN(const Value target,
                       e.target_port.empty() ? Value() : port_or_name("--target-port", e.target_port));
  Value ports;
  int position = 0;
  for (auto& [number, protocols] : wanted) {
    if (!e.protocol.empty()) protocols = {e.protocol};
    const std::string name = "port-" + std::to_string(++position);
    for (const std::string& protocol : protocols) {
      ports.push_back(shaped("{name: $0, port: $1, protocol: $2, targetPort: $3}",
                             {protocols.size() > 1 ? name + "-" + to_lower(protocol)
                              : wanted.size() > 1  ? name
                                                   : "",
                              number, protocol, target.is_null() ? Value(number) : target}));
    }
  }
  return ports;
}

Result<Value> pods_selected_by(const Value& object, const std::string& kind) {
  const bool has_plain_selector = kind == "Service" || kind == "ReplicationController";
  const Value* labels = kind == "Pod"        ? object.find_path({"metadata", "labels"})
                        : has_plain_selector ? object.find_path({"spec", "selector"})
                                             : object.find_path({"spec", "selector", "matchLabels"});
  if (labels != nullptr && labels->is_object() && !labels->as_object().empty() &&
      json::list_at_path(object, {"spec", "selector", "matchExpressions"}).empty())
    return *labels;
  return invalid_input("this " + kind +
                       " has no labels by which a Service could select its pods: add --selector");
}

}  // namespace

Result<Value> service_for(Value object, const Exposure& e) {
  const std::string kind = object.get_string("kind");
  if (std::ranges::count(split("Pod Service ReplicationController Deployment ReplicaSet", ' '), kind) == 0)
    return invalid_input("cannot expose a " + kind + ": use `coxctl create service`");
  if (!e.balancer_ip.empty() && e.type != "LoadBalancer")
    return invalid_input("--load-balancer-ip needs --type=LoadBalancer");
  COX_ASSIGN_OR_RETURN(const Value selector, e.selector.empty()
                                                 ? pods_selected_by(object, kind)
                                                 : map_of("--selector", comma_separated({e.selector})));
  COX_ASSIGN_OR_RETURN(const Value ports, service_ports(object, e));
  COX_ASSIGN_OR_RETURN(Value labels, map_of("--labels", comma_separated({e.labels})));
  if (const Value* own = object.find_path({"metadata", "labels"}); own != nullptr && e.labels.empty())
    labels = *own;
  const std::string name =
      e.name.empty() ? object.get_string_path({"metadata", "name"}).substr(0, 63) : e.name;
  return shaped(
      "{apiVersion: v1, kind: Service, metadata: {name: $0, labels: $1}, status: {loadBalancer: {}}, spec: "
      "{selector: $2,"
      " ports: $3, type: $4, clusterIP: $5, externalIPs: $6, loadBalancerIP: $7, sessionAffinity: $8}}",
      {name, labels, selector, ports, e.type, e.cluster_ip,
       e.external_ip.empty() ? Value() : Value::array({e.external_ip}), e.balancer_ip, e.affinity});
}

}  // namespace coxswain::cli::generate
