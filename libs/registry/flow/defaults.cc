#include "libs/registry/flow/defaults.h"

namespace coxswain::registry {
namespace {

using json::Value;

Value flow_object(const char* name, Value spec) {
  return Value::object({{"metadata", Value::object({{"name", name}})}, {"spec", std::move(spec)}});
}

Value limited_level(const char* name, int shares, int lendable_percent, int queues, int hand) {
  Value response = Value::object({{"type", queues == 0 ? "Reject" : "Queue"}});
  if (queues != 0)
    response.set("queuing",
                 Value::object({{"queues", queues}, {"handSize", hand}, {"queueLengthLimit", 50}}));
  const Value limited = Value::object({{"nominalConcurrencyShares", shares},
                                       {"limitResponse", response},
                                       {"lendablePercent", lendable_percent}});
  return flow_object(name, Value::object({{"type", "Limited"}, {"limited", limited}}));
}

constexpr const char* kAllRequests = R"({
  "resourceRules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"],"clusterScope":true,"namespaces":["*"]}],
  "nonResourceRules":[{"verbs":["*"],"nonResourceURLs":["*"]}]})";
constexpr const char* kProbeRequests = R"({
  "nonResourceRules":[{"verbs":["get"],"nonResourceURLs":["/healthz","/readyz","/livez"]}]})";
constexpr const char* kElectionRequests = R"({"resourceRules":[{"verbs":["get","create","update"],
  "apiGroups":["coordination.k8s.io"],"resources":["leases"],"namespaces":["*"]}]})";
constexpr const char* kHeartbeatRequests = R"({"resourceRules":[
  {"verbs":["*"],"apiGroups":[""],"resources":["nodes","nodes/status"],"clusterScope":true,"namespaces":["*"]},
  {"verbs":["*"],"apiGroups":["coordination.k8s.io"],"resources":["leases"],"namespaces":["*"]}]})";

Value default_schema(const char* name, const char* level, int precedence, const char* method,
                     std::initializer_list<Value> subjects, const char* requests = kAllRequests) {
  Value spec;
  spec["priorityLevelConfiguration"].set("name", level);
  spec.set("matchingPrecedence", precedence);
  if (method != nullptr) spec["distinguisherMethod"].set("type", method);
  spec["rules"].push_back(*json::parse(requests)).set("subjects", Value::array(subjects));
  return flow_object(name, std::move(spec));
}

Value flow_subject(const char* kind, const char* field, const char* name) {
  return Value::object({{"kind", kind}, {field, Value::object({{"name", name}})}});
}

}  // namespace

std::vector<Value> default_flow_schemas() {
  const auto group = [](const char* name) { return flow_subject("Group", "group", name); };
  const Value strangers = group("system:unauthenticated"), users = group("system:authenticated"),
              nodes = group("system:nodes");
  const Value controllers = flow_subject("User", "user", "system:kube-controller-manager");
  const Value scheduler = flow_subject("User", "user", "system:kube-scheduler");
  Value accounts = flow_subject("ServiceAccount", "serviceAccount", "*");
  accounts["serviceAccount"].set("namespace", "kube-system");
  return {
      default_schema("exempt", "exempt", 1, nullptr, {group("system:masters")}),
      default_schema("probes", "exempt", 2, nullptr, {strangers, users}, kProbeRequests),
      default_schema("system-leader-election", "leader-election", 100, "ByUser",
                     {controllers, scheduler, accounts}, kElectionRequests),
      default_schema("system-node-high", "node-high", 400, "ByUser", {nodes}, kHeartbeatRequests),
      default_schema("system-nodes", "system", 500, "ByUser", {nodes}),
      default_schema("kube-controller-manager", "workload-high", 800, "ByNamespace", {controllers}),
      default_schema("kube-scheduler", "workload-high", 800, "ByNamespace", {scheduler}),
      default_schema("kube-system-service-accounts", "workload-high", 900, "ByNamespace", {accounts}),
      default_schema("service-accounts", "workload-low", 9000, "ByUser", {group("system:serviceaccounts")}),
      default_schema("global-default", "global-default", 9900, "ByUser", {strangers, users}),
      default_schema("catch-all", "catch-all", 10000, "ByUser", {strangers, users})};
}

std::vector<Value> default_priority_levels() {
  return {flow_object("exempt", Value::object({{"type", "Exempt"}, {"exempt", Value::object()}})),
          limited_level("catch-all", 5, 0, 0, 0),
          limited_level("system", 30, 33, 64, 6),
          limited_level("node-high", 40, 25, 64, 6),
          limited_level("leader-election", 10, 0, 16, 4),
          limited_level("workload-high", 40, 50, 128, 6),
          limited_level("workload-low", 100, 90, 128, 6),
          limited_level("global-default", 20, 50, 128, 6)};
}

bool changes_mandatory_spec(const Value& object, std::vector<Value> (*defaults)()) {
  const std::string name = object.get_string_path({"metadata", "name"});
  const Value* spec = object.find("spec");
  // The shares of the exempt level may be changed.
  if ((name != "exempt" && name != "catch-all") || spec == nullptr || spec->get_string("type") == "Exempt")
    return false;
  for (const Value& fixed : defaults())
    if (fixed.get_string_path({"metadata", "name"}) == name) return *fixed.find("spec") != *spec;
  return false;
}

}  // namespace coxswain::registry
