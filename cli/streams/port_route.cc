#include "cli/streams/port_route.h"

#include "cli/log_sources.h"
#include "cli/streams/failure.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/sleep.h"

namespace coxswain::cli::streams {
namespace {

Outcome<std::vector<json::Value>> candidates_of(const Session& session, const NamedObject& object) {
  if (object.is("Pod")) return std::vector<json::Value>{object.value};
  client::ListOptions selectors;
  COX_ASSIGN_OR_RETURN(selectors.label_selector, pod_selector_of(object.value));
  selectors.field_selector = "status.phase=Running";
  std::vector<json::Value> pods;
  COX_RETURN_IF_ERROR(or_error(session.api->for_each(
      client::kPods, object.ns, selectors, [&](json::Value pod) { pods.push_back(std::move(pod)); })));
  return pods;
}

}  // namespace

Outcome<PortRoute> find_route(const Session& session, const ForwardTarget& target,
                              const std::string& uid_in_use, std::stop_token stop) {
  NamedObject object{{}, target.object.path, target.object.ns};
  COX_ASSIGN_OR_RETURN(object.value, or_error(session.api->raw("GET", object.path)));
  COX_ASSIGN_OR_RETURN(std::vector<json::Value> pods, candidates_of(session, object));
  const json::Value* const pod = pod_for_connections(pods, uid_in_use);
  if (pod == nullptr) {
    return make_error(ErrorCode::kNotFound,
                      object.is("Pod")
                          ? "unable to forward port because pod is not running. Current status=" +
                                object.value.get_string_path({"status", "phase"})
                          : "unable to forward port because no pod of " + object.name() + " is running");
  }
  PortRoute route{pod->get_string_path({"metadata", "name"}), pod->get_string_path({"metadata", "uid"})};
  for (const std::string& text : target.ports) {
    COX_ASSIGN_OR_RETURN(route.ports.emplace_back(),
                         resolve_ports(text, *pod, object.is("Service") ? &object.value : nullptr));
  }
  if (uid_in_use.empty() || route.uid != uid_in_use) {
    COX_ASSIGN_OR_RETURN(route.link,
                         PodLink::open(session, client::kPods.path(object.ns, route.pod, "portforward"),
                                       PodLink::Purpose::kPorts, stop));
  }
  return Outcome<PortRoute>(std::move(route));
}

Outcome<PortRoute> wait_for_route(const Session& session, const ForwardTarget& target,
                                  const std::string& uid_in_use, std::stop_token stop) {
  const std::int64_t until_ms = system_clock().now_ms() + target.timeout_ms;
  while (true) {
    Outcome<PortRoute> route = find_route(session, target, uid_in_use, stop);
    const ErrorCode code = route.ok() ? ErrorCode::kInternal : route.error().code;
    // If only the api-server fails, the connection to the pod may still work, and clients need not wait.
    const bool may_pass = code == ErrorCode::kNotFound ||
                          (uid_in_use.empty() && (code == ErrorCode::kUnavailable || code == ErrorCode::kIo));
    if (!may_pass || system_clock().now_ms() >= until_ms || !sleep_for_ms(500, stop)) return route;
  }
}

}  // namespace coxswain::cli::streams
