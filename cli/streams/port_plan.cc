#include "cli/streams/port_plan.h"

#include "cli/log_sources.h"
#include "cli/streams/failure.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::streams {
namespace {

Result<std::uint16_t> port_number(const std::string& text, std::int64_t least) {
  const std::int64_t number = parse_int64(text).value_or(-1);
  if (number < least || number > 65535)
    return refusal("\"" + text + "\" is no port: use a number from 1 to 65535");
  return static_cast<std::uint16_t>(number);
}

// Finds a port by its name, or by the number in `key`. Returns null if there is none.
Result<const json::Value*> find_port(const std::vector<const json::Value*>& ports, const char* key,
                                     const std::string& wanted) {
  const std::optional<std::int64_t> number = parse_int64(wanted);
  std::string other_protocol;
  for (const json::Value* port : ports) {
    if (number ? port->get_int(key) != *number : port->get_string("name") != wanted) continue;
    other_protocol = port->get_string("protocol", "TCP");
    if (other_protocol == "TCP") return port;
  }
  if (!other_protocol.empty()) return refusal(other_protocol + " protocol is not supported for " + wanted);
  return static_cast<const json::Value*>(nullptr);
}

// A number needs no entry in the pod, and a name does.
Result<std::uint16_t> port_in_pod(const json::Value& pod, const std::string& wanted) {
  std::vector<const json::Value*> ports;
  for (const char* list : {"containers", "initContainers"}) {
    for (const json::Value& container : json::list_at_path(pod, {"spec", list}))
      for (const json::Value& port : json::list_at(container, "ports")) ports.push_back(&port);
  }
  COX_ASSIGN_OR_RETURN(const json::Value* const found, find_port(ports, "containerPort", wanted));
  if (found == nullptr && !parse_int64(wanted))
    return refusal("Pod '" + pod.get_string_path({"metadata", "name"}) + "' does not have a named port '" +
                   wanted + "'");
  return port_number(found == nullptr ? wanted : std::to_string(found->get_int("containerPort")), 1);
}

// `local` of the result is the port of the Service.
Result<PortPair> port_behind_service(const json::Value& service, const json::Value& pod,
                                     const std::string& wanted) {
  std::vector<const json::Value*> ports;
  for (const json::Value& port : json::list_at_path(service, {"spec", "ports"})) ports.push_back(&port);
  COX_ASSIGN_OR_RETURN(const json::Value* const found, find_port(ports, "port", wanted));
  const std::string name = service.get_string_path({"metadata", "name"});
  if (found == nullptr) {
    return refusal(parse_int64(wanted)
                       ? "Service " + name + " does not have a service port " + wanted
                       : "Service '" + name + "' does not have a named port '" + wanted + "'");
  }
  COX_ASSIGN_OR_RETURN(const std::uint16_t port, port_number(std::to_string(found->get_int("port")), 1));
  const std::string target = found->get_string("targetPort", std::to_string(found->get_int("targetPort")));
  // The clients of a headless Service connect to the pods themselves, so its target port has no effect.
  if (target == "0" || service.get_string_path({"spec", "clusterIP"}) == "None") return PortPair{port, port};
  COX_ASSIGN_OR_RETURN(const std::uint16_t remote,
                       parse_int64(target) ? port_number(target, 1) : port_in_pod(pod, target));
  return PortPair{port, remote};
}

}  // namespace

Result<PortPair> resolve_ports(const std::string& text, const json::Value& pod, const json::Value* service) {
  const std::vector<std::string> parts = split(text, ':');
  if (parts.size() > 2 || text.empty() || parts.back().empty())
    return refusal("invalid port format '" + text + "': write LOCAL:REMOTE, :REMOTE or REMOTE");
  PortPair pair;
  if (service != nullptr) {
    COX_ASSIGN_OR_RETURN(pair, port_behind_service(*service, pod, parts.back()));
  } else {
    COX_ASSIGN_OR_RETURN(pair.remote, port_in_pod(pod, parts.back()));
    pair.local = pair.remote;
  }
  if (parts.front() != parts.back()) {
    COX_ASSIGN_OR_RETURN(pair.local, port_number(parts.front().empty() ? "0" : parts.front(), 0));
  }
  return pair;
}

const json::Value* pod_for_connections(std::vector<json::Value>& pods, const std::string& uid_in_use) {
  sort_best_first(pods);
  const json::Value* best = nullptr;
  int best_score = 0;
  for (const json::Value& pod : pods) {
    if (pod.get_string_path({"status", "phase"}) != "Running") continue;
    const int score = 1 + (pod_is_ready(pod) ? 4 : 0) +
                      (pod.find_path({"metadata", "deletionTimestamp"}) == nullptr ? 2 : 0) +
                      (pod.get_string_path({"metadata", "uid"}) == uid_in_use ? 1 : 0);
    if (score <= best_score) continue;
    best = &pod;
    best_score = score;
  }
  return best;
}

}  // namespace coxswain::cli::streams
