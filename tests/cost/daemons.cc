// Measures the cost of objects in the daemons that read them, and the cost of scheduling pods.
#include "api/types/apps_v1.h"
#include "libs/scheduling/test_objects.h"
#include "services/kubelet/core/env.h"
#include "tests/cost/requests.h"

namespace coxswain::cost {
namespace {

using scheduler::Cluster;
using scheduler::PodInfo;

// A Deployment as the controller-manager keeps it. `list` is a list in the specification of its pods.
Row typed(std::string_view name, const std::string& list, Element element, const std::string& tail) {
  return {name, [=](std::size_t bytes) {
            const std::string text =
                fill(bytes, R"({"spec":{"template":{"spec":{)" + list + ":[", element, "]" + tail + "}}}}");
            const auto parsed = json::parse(text, {.max_values = text.size()});
            REQUIRE(parsed.ok());
            const auto object = std::make_shared<const json::Value>(*parsed);
            return Work{text.size(), [object] {
                          api::apps::v1::Deployment deployment;
                          api::from_json(*object, deployment);
                        }};
          }};
}

// Expands an argument that consists of unclosed variable references.
Work expand_argument(std::size_t bytes) {
  std::string text;
  while (text.size() < bytes) text += "$(";
  return {text.size(), [text] { (void)kubelet::expand(text, kubelet::Environment()); }};
}

std::string host_ports(std::size_t bytes, const std::string& protocol) {
  return fill(
      bytes, R"({"containers":[{"name":"c","image":"i","ports":[)",
      [&](std::size_t i) {
        return R"({"containerPort":1,"hostPort":)" + number(i) + R"(,"protocol":")" + protocol + "\"}";
      },
      "]}]}");
}

Work read_resources(std::size_t bytes) {
  const std::string sidecar = fill(
      bytes / 2, R"({"name":"s","restartPolicy":"Always","resources":{"requests":{)",
      [](std::size_t i) { return "\"a.b/" + number(i) + "\":\"1\""; }, "}}}");
  const std::string spec = fill(
      bytes, R"({"initContainers":[)" + sidecar + ",",
      [](std::size_t i) { return R"({"name":"i)" + number(i) + R"(","image":"i"})"; }, "]}");
  const auto object = std::make_shared<const api::core::v1::Pod>(scheduler::pod_object("p", spec));
  return {spec.size(), [object] { (void)scheduler::pod_info(*object); }};
}

// The scheduler expands each `element` into at least one selector requirement with a 63-byte label value.
Row label_keys(std::string_view name, const std::string& head, const std::string& element,
               const std::string& tail) {
  return {name, [=](std::size_t bytes) {
            const std::string spec = fill(
                bytes, head, [&](std::size_t) { return element; }, tail);
            const auto object = std::make_shared<api::core::v1::Pod>();
            api::from_json(json::parse(spec, {.max_values = spec.size()}).value(), object->spec);
            object->metadata.labels["a"] = std::string(63, 'v');
            return Work{spec.size(), [object] { (void)scheduler::pod_info(*object); }};
          }};
}

Work spread(std::size_t bytes) {
  const std::string affinity = fill(
      bytes / 2,
      R"({"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"zone","whenUnsatisfiable":"DoNotSchedule",)"
      R"("labelSelector":{"matchLabels":{"a":"b"}}}],"affinity":{"nodeAffinity":{)"
      R"("requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[)",
      [](std::size_t i) {
        return R"({"matchExpressions":[{"key":"k)" + number(i) + R"(","operator":"Exists"}]})";
      },
      R"(,{"matchExpressions":[{"key":"n","operator":"Exists"}]}]}}}})");
  const std::string labels = R"({"a":"b"})";
  const auto cluster = std::make_shared<Cluster>();
  cluster->set_node(scheduler::node("n"));
  for (std::size_t i = 0; i < bytes / 400; ++i) place(*cluster, scheduler::pod(number(i), "{}", labels), "n");
  const auto wanted = std::make_shared<const PodInfo>(scheduler::pod("p", affinity, labels));
  return {bytes, [cluster, wanted] { (void)decide(*wanted, *cluster, 0, 0); }};
}

Work take_host_ports(std::size_t bytes) {
  const auto cluster = std::make_shared<Cluster>();
  cluster->set_node(scheduler::node("n"));
  place(*cluster, scheduler::pod("tcp", host_ports(bytes / 2, "TCP")), "n");
  const auto wanted = share(scheduler::pod("udp", host_ports(bytes / 2, "UDP")));
  return {bytes, [cluster, wanted] {
            CHECK(decide(*wanted, *cluster, 0, 0).node == "n");
            cluster->assume(wanted, "n");
            cluster->remove_pod(wanted->key());
          }};
}

// When the scheduler starts, the pods may arrive before their nodes.
Work learn_nodes(std::size_t bytes) {
  std::vector<scheduler::PodPointer> pods;
  std::vector<scheduler::NodeInfo> nodes;
  for (std::size_t i = 0; i < bytes / 400; ++i) {
    PodInfo pod = scheduler::pod(number(i));
    pod.node_name = "n" + number(i);
    pods.push_back(share(std::move(pod)));
    nodes.push_back(scheduler::node("n" + number(i)));
  }
  return {bytes, [pods = std::move(pods), nodes = std::move(nodes)] {
            Cluster cluster;
            for (const auto& pod : pods) cluster.set_pod(pod);
            for (const auto& node : nodes) cluster.set_node(node);
            CHECK(cluster.pods_in("ns").size() == pods.size());
          }};
}

// A pod preempts many pods on a node, and its constraints count the pods of its namespace.
Work make_room(std::size_t bytes) {
  const auto wants = [](const char* cpu) {
    return std::string(R"("containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":")") + cpu +
           R"("}}}]})";
  };
  const std::string labels = R"({"a":"b"})";
  const auto cluster = std::make_shared<Cluster>();
  cluster->set_node(scheduler::node("n", R"("spec":{})", R"({"cpu":"4","memory":"8Gi","pods":"100000"})"));
  const std::size_t pods = bytes / 400;
  for (std::size_t i = 0; i < pods; ++i)
    place(*cluster, scheduler::pod(number(i), "{" + wants("1m"), labels), "n");
  const auto wanted = std::make_shared<const PodInfo>(
      scheduler::pod("p",
                     R"({"priority":1,"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"zone",)"
                     R"("whenUnsatisfiable":"DoNotSchedule","labelSelector":{"matchLabels":{"a":"b"}}}],)" +
                         wants("4"),
                     labels));
  return {bytes, [cluster, wanted, pods] { CHECK(decide(*wanted, *cluster, 0, 0).victims.size() == pods); }};
}

}  // namespace

void add_daemons(std::vector<Row>& rows) {
  const std::string terms =
                        R"({"affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[)",
                    constraints = R"({"topologySpreadConstraints":[)",
                    term = R"({"labelSelector":{},"matchLabelKeys":[)",
                    short_term = term + R"("a","a","a","a","a","a","a","a","a","a"]})";
  rows.push_back(label_keys("scheduler: matchLabelKeys of a term", terms + term, R"("a")", "]}]}}}"));
  rows.push_back(
      label_keys("scheduler: values of a selector",
                 terms + R"({"labelSelector":{"matchExpressions":[{"key":"a","operator":"In","values":[)",
                 R"("")", "]}]}}]}}}"));
  rows.push_back(label_keys("scheduler: terms with matchLabelKeys", terms, short_term, "]}}}"));
  rows.push_back(label_keys("scheduler: constraints with matchLabelKeys", constraints, short_term, "]}"));
  rows.push_back({"kubelet: an argument with variables", expand_argument});
  rows.push_back(typed(
      "types: volumes", R"("volumes")",
      [](std::size_t i) { return R"({"name":")" + number(i) + R"(","emptyDir":{}})"; }, ""));
  rows.push_back(typed(
      "types: sources of a volume", R"("volumes":[{"name":"v","projected":{"sources")",
      [](std::size_t i) { return R"({"secret":{"name":")" + number(i) + "\"}}"; }, "}}]"));
  rows.push_back(typed(
      "types: variables", R"("containers":[{"name":"c","env")",
      [](std::size_t i) { return R"({"name":")" + number(i) + "\"}"; }, "}]"));
  rows.push_back({"scheduler: resources of a sidecar, and init containers", read_resources});
  rows.push_back({"scheduler: node affinity, and pods to spread", spread});
  rows.push_back({"scheduler: host ports", take_host_ports});
  rows.push_back({"scheduler: pods, and then their nodes", learn_nodes});
  rows.push_back({"scheduler: pods that make room", make_room});
}

}  // namespace coxswain::cost
