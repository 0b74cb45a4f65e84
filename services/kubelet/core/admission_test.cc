#include "services/kubelet/core/admission.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "services/kubelet/core/container_spec.h"
#include "services/kubelet/core/memory_limits.h"
#include "services/kubelet/core/pod_state.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

template <typename T>
T parsed(const std::string& text) {
  const auto value = json::parse(text);
  REQUIRE(value.ok());
  T out;
  from_json(*value, out);
  return out;
}

v1::Pod pod_with(const std::string& spec) { return parsed<v1::Pod>(R"({"spec":)" + spec + "}"); }

std::string asks(const std::string& requests) {
  return R"({"containers":[{"name":"c","resources":{"requests":{)" + requests + "}}}]}";
}

// The node has a taint. Pods use 3 of 4 pod slots, 3 of 4 CPUs, 3 of 4 GiB, and port 80 of one address.
struct Row {
  const char* name;
  std::string spec;
  std::string reason;  // "": the pod fits
  std::string message;
};

const std::vector<Row>& rows() {
  static const std::string affinity =
      R"({"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[
        {"matchExpressions":[{"key":"disk","operator":"In","values":["fast"]}]}]}}}})";
  static const std::string no_match =
      "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector";
  static const std::string no_port =
      "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports";
  static const auto port = [](const std::string& rest) {
    return R"({"containers":[{"name":"c","ports":[{"containerPort":1,"hostPort":80)" + rest + "}]}]}";
  };
  static const std::vector<Row> all = {
      {"nothing", "{}", "", ""},
      {"what is left", asks(R"("cpu":"1","memory":"1Gi")"), "", ""},
      {"cpu", asks(R"("cpu":"1001m")"), "OutOfcpu",
       "Node didn't have enough resource: cpu, requested: 1001, used: 3000, capacity: 4000"},
      {"memory", asks(R"("memory":"2Gi")"), "OutOfmemory",
       "Node didn't have enough resource: memory, requested: 2147483648, used: 3221225472, capacity: "
       "4294967296"},
      {"the first of two", asks(R"("cpu":"2","memory":"2Gi")"), "OutOfcpu",
       "Node didn't have enough resource: cpu, requested: 2000, used: 3000, capacity: 4000"},
      {"sums that are no number any more",
       R"({"containers":[{"name":"a","resources":{"requests":{"memory":"7Ei"}}},
                         {"name":"b","resources":{"requests":{"memory":"7Ei"}}},
                         {"name":"c","resources":{"requests":{"memory":"7Ei"}}}]})",
       "OutOfmemory",
       "Node didn't have enough resource: memory, requested: 1125899906842624, used: 3221225472, capacity: "
       "4294967296"},
      {"a device that the node has", asks(R"("example.com/gpu":"2")"), "OutOfexample.com/gpu",
       "Node didn't have enough resource: example.com/gpu, requested: 2, used: 0, capacity: 1"},
      {"a device that the cluster has", asks(R"("example.com/licence":"2")"), "", ""},
      {"huge pages", asks(R"("hugepages-2Mi":"2Mi")"), "OutOfhugepages-2Mi",
       "Node didn't have enough resource: hugepages-2Mi, requested: 2097152, used: 0, capacity: 0"},
      {"selector", R"({"nodeSelector":{"disk":"slow"}})", "", ""},
      {"another selector", R"({"nodeSelector":{"disk":"fast"}})", "NodeAffinity", no_match},
      {"affinity", affinity, "NodeAffinity", no_match},
      {"port", port(""), "NodePorts", no_port},
      {"port of the same address", port(R"(,"hostIP":"10.0.0.1")"), "NodePorts", no_port},
      {"port of a sidecar",
       R"({"initContainers":[{"name":"i","restartPolicy":"Always","ports":[{"containerPort":80,"hostPort":80}]}]})",
       "NodePorts", no_port},
      {"port of an init container",
       R"({"initContainers":[{"name":"i","ports":[{"containerPort":80,"hostPort":80}]}]})", "", ""},
      {"port of another address", port(R"(,"hostIP":"10.0.0.2")"), "", ""},
      {"port of an IPv6 address", port(R"(,"hostIP":"::")"), "NodePorts",
       "Predicate NodePorts failed: the hostIP :: is not an IPv4 address, and host ports support only IPv4"},
      {"port of another protocol", port(R"(,"protocol":"UDP")"), "", ""},
      {"system", R"({"os":{"name":"windows"}})", "PodOSNotSupported",
       "Failed to admit pod as the OS field doesn't match node OS"},
      {"groups", R"({"securityContext":{"supplementalGroupsPolicy":"Strict"}})",
       "SupplementalGroupsPolicyNotSupported",
       "SupplementalGroupsPolicy=Strict is not supported in this node"},
  };
  return all;
}

v1::Node node() {
  return parsed<v1::Node>(R"({"metadata":{"name":"n","labels":{"disk":"slow"}},
    "spec":{"taints":[{"key":"full","effect":"NoSchedule"}]},
    "status":{"allocatable":{"cpu":"4","memory":"4Gi","pods":"4","example.com/gpu":"1"}}})");
}

std::map<std::string, PodRoom> three_pods() {
  const v1::Pod one = pod_with(R"({"containers":[{"name":"c",
    "resources":{"requests":{"cpu":"1","memory":"1Gi"}}}]})");
  v1::Pod web = one;
  web.spec.containers[0].ports = {parsed<v1::ContainerPort>(R"({"hostPort":80,"hostIP":"10.0.0.1"})")};
  return {{"a", room_of(one)}, {"b", room_of(one)}, {"web", room_of(web)}};
}

}  // namespace

TEST_CASE("a pod that does not fit the node is rejected, with upstream's reason and message") {
  for (const Row& row : rows()) {
    INFO(row.name);
    const auto why = why_rejected(pod_with(row.spec), node(), three_pods());
    CHECK((why ? why->reason : "") == row.reason);
    CHECK((why ? why->message : "") == row.message);
  }
}

TEST_CASE("a host port is refused if a daemon uses it, and causes a warning if a Service uses it") {
  const auto with_port = [](const std::string& port, const std::string& rest = "") {
    return pod_with("{" + rest + R"("containers":[{"name":"c","ports":[{"containerPort":1,)" + port +
                    "}]}]}");
  };
  const std::set<std::uint16_t> daemons{6443, 10250};
  const auto why = takes_daemon_port(with_port(R"("hostPort":6443,"hostIP":"10.0.0.1")"), daemons);
  REQUIRE(why);
  CHECK(why->reason == "NodePorts");
  CHECK(
      why->message ==
      "Predicate NodePorts failed: host port 6443 is reserved for the cluster's own daemons: choose another "
      "hostPort");
  CHECK_FALSE(takes_daemon_port(with_port(R"("hostPort":6444)"), daemons));
  CHECK(takes_daemon_port(with_port(R"("hostPort":653,"protocol":"UDP")"), api::kDaemonPorts));
  CHECK_FALSE(takes_daemon_port(with_port(R"("hostPort":6443)", R"("hostNetwork":true,)"), daemons));

  const auto service = std::make_shared<const v1::Service>(parsed<v1::Service>(
      R"({"spec":{"ports":[{"port":80,"nodePort":30080,"protocol":"TCP"},{"port":81}]}})"));
  CHECK(lost_host_port(with_port(R"("hostPort":30080)"), {service}).contains("30080 is the node port"));
  CHECK(lost_host_port(with_port(R"("hostPort":30080,"protocol":"UDP")"), {service}).empty());
  CHECK(lost_host_port(with_port(R"("hostPort":80)"), {service}).empty());
  CHECK(lost_host_port(with_port(R"("protocol":"TCP")"), {service}).empty());
  const auto alias = std::make_shared<v1::Service>(*service);
  alias->spec.type = "ExternalName";
  CHECK(lost_host_port(with_port(R"("hostPort":30080)"), {alias}).empty());
}

TEST_CASE("a pod cannot make its node ask for thousands of tokens") {
  v1::Pod pod =
      pod_with(R"({"volumes":[{"name":"v","projected":{"sources":[{"serviceAccountToken":{}}]}}]})");
  auto& sources = pod.spec.volumes.front().projected->sources;
  sources.resize(32, sources.front());
  CHECK(refusal(pod).empty());
  pod.spec.volumes.push_back(pod.spec.volumes.front());
  CHECK(refusal(pod).contains("it has 64 serviceAccountToken sources"));
}

TEST_CASE("a pod cannot make its node read thousands of Secrets") {
  v1::Pod pod = pod_with("{}");
  for (int i = 0; i < 2'000; ++i) pod.spec.imagePullSecrets.emplace_back().name = "s" + std::to_string(i / 2);
  CHECK(refusal(pod).empty());
  pod.spec.imagePullSecrets.emplace_back().name = "another";
  CHECK(refusal(pod).contains("it has 1001 ConfigMaps and Secrets"));
}

TEST_CASE("pods may set only sysctls that cannot harm other pods") {
  struct Row {
    const char* sysctl;
    const char* more;
    const char* why;  // nullptr: allowed
  };
  for (const Row& row : {Row{"net.ipv4.tcp_rmem", "", nullptr},
                         {"net/ipv4/tcp_rmem", "", nullptr},
                         {"kernel.msgmax", "", nullptr},  // allowed by the operator, like the next one
                         {"net.core.somaxconn", "", nullptr},
                         {"kernel.shmall", "", "not allowlisted"},
                         {"kernel.shm_rmid_forced2", "", "not allowlisted"},
                         {"net.ipv4.tcp_rmem", R"("hostNetwork":true,)", "not allowed with host net enabled"},
                         {"kernel.msgmax", R"("hostIPC":true,)", "not allowed with host ipc enabled"}}) {
    INFO(row.sysctl);
    const v1::Pod pod = pod_with("{" + std::string(row.more) + R"("securityContext":{"sysctls":[{"name":")" +
                                 row.sysctl + R"(","value":"1"}]},"containers":[{"name":"c"}]})");
    const auto rejected = sets_forbidden_sysctl(pod, {"kernel.msg*", "net.core.somaxconn"});
    REQUIRE(rejected.has_value() == (row.why != nullptr));
    if (!rejected) continue;
    CHECK(rejected->reason == "SysctlForbidden");
    CHECK(rejected->message == "forbidden sysctl: \"" + std::string(row.sysctl) + "\" " + row.why);
  }
}

TEST_CASE("a node admits pods up to its pod limit") {
  auto others = three_pods();
  others["fourth"] = room_of(pod_with("{}"));
  const auto why = why_rejected(pod_with("{}"), node(), others);
  REQUIRE(why);
  CHECK(why->reason == "OutOfpods");
  CHECK(why->message == "Node didn't have enough resource: pods, requested: 1, used: 4, capacity: 4");
}

TEST_CASE("a node under pressure takes no new pods") {
  struct Row {
    const char* conditions;
    const char* spec;
    const char* message;
    const char* ns = "shop";
  };
  const std::string both =
      R"([{"type":"DiskPressure","status":"True"},{"type":"MemoryPressure","status":"True"}])";
  const std::string memory =
      R"([{"type":"MemoryPressure","status":"True"},{"type":"Ready","status":"True"}])";
  const std::string disk = R"([{"type":"DiskPressure","status":"True"}])";
  const std::string burstable = asks(R"("cpu":"1m")");
  for (const Row& row :
       {Row{R"([{"type":"DiskPressure","status":"False"},{"type":"Ready","status":"True"}])", "{}", ""},
        Row{disk.c_str(), "{}", "The node had condition: [DiskPressure]. "},
        Row{disk.c_str(), burstable.c_str(), "The node had condition: [DiskPressure]. "},
        Row{disk.c_str(), R"({"priority":2000000000})", "", "kube-system"},
        Row{disk.c_str(), R"({"priority":2000000000})", "The node had condition: [DiskPressure]. "},
        Row{R"([{"type":"PIDPressure","status":"True"}])", R"({"priority":2000000000})",
            "The node had condition: [PIDPressure]. "},
        Row{memory.c_str(), R"({"priority":2000000000})", ""},
        Row{both.c_str(), burstable.c_str(), "The node had condition: [DiskPressure MemoryPressure]. "},
        Row{memory.c_str(), "{}", "The node had condition: [MemoryPressure]. "},
        Row{memory.c_str(), burstable.c_str(), ""},
        Row{memory.c_str(), R"({"tolerations":[{"operator":"Exists"}]})", ""}}) {
    INFO(row.conditions << " " << row.spec);
    v1::Node full = node();
    full.status.conditions =
        parsed<v1::Node>(std::string(R"({"status":{"conditions":)") + row.conditions + "}}")
            .status.conditions;
    v1::Pod pod = pod_with(row.spec);
    pod.metadata.namespace_ = row.ns;
    const auto why = why_rejected(pod, full, {});
    CHECK((why ? why->message : "") == row.message);
    if (why) CHECK(why->reason == "Evicted");
  }
}

TEST_CASE("only NoExecute taints reject a pod that is already bound to the node") {
  v1::Node tainted = node();
  CHECK_FALSE(why_rejected(pod_with("{}"), tainted, {}));
  tainted.spec.taints.push_back(parsed<v1::Taint>(R"({"key":"gone","effect":"NoExecute"})"));
  const auto why = why_rejected(pod_with("{}"), tainted, {});
  REQUIRE(why);
  CHECK(why->reason == "TaintToleration");
  CHECK(why->message == "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate");
  CHECK_FALSE(why_rejected(pod_with(R"({"tolerations":[{"key":"gone","operator":"Exists"}]})"), tainted, {}));
}

// The runtime starts processes for each host port.
TEST_CASE("host ports are limited per pod and per node, except with hostNetwork") {
  const auto pod_with_ports = [](int first, int count) {
    v1::Pod out;
    auto& ports = out.spec.containers.emplace_back().ports;
    for (int i = 0; i < count; ++i) ports.emplace_back().hostPort = first + i;
    return out;
  };
  const auto message = [](const std::optional<Rejection>& why) { return why ? why->message : ""; };
  CHECK(message(why_rejected(pod_with_ports(1000, 64), node(), {})) == "");
  v1::Pod greedy = pod_with_ports(1000, 65);
  CHECK(
      message(why_rejected(greedy, node(), {})) ==
      "Predicate NodePorts failed: the pod has 65 host ports, and a pod may have 64: use hostNetwork, which "
      "needs none");
  greedy.spec.hostNetwork = true;
  CHECK(message(why_rejected(greedy, node(), {})) == "");

  std::map<std::string, PodRoom> others;
  for (int i = 0; i < 3; ++i) others[std::to_string(i)] = room_of(pod_with_ports(2000 + 100 * i, 64));
  CHECK(message(why_rejected(pod_with_ports(1000, 64), node(), others)) == "");
  others["2"] = room_of(pod_with_ports(3000, 65));
  CHECK(message(why_rejected(pod_with_ports(1000, 64), node(), others)) ==
        "Predicate NodePorts failed: the pods of this node would have 257 host ports, and the limit is 256: "
        "use a "
        "Service, or hostNetwork");
  CHECK(message(why_rejected(pod_with_ports(1000, 0), node(), others)) == "");
}

TEST_CASE("a node limits its containers, but pods with few containers are exempt") {
  const auto pod_with_containers = [](std::size_t count) {
    v1::Pod out;
    out.spec.containers.resize(count);
    return out;
  };
  const auto reason = [&](std::size_t count, const std::map<std::string, PodRoom>& others,
                          const char* memory = "4Gi") {
    v1::Node small = node();
    small.status.allocatable = {{"pods", "110"}, {"memory", memory}};
    const auto why = why_rejected(pod_with_containers(count), small, others);
    return why ? why->reason + " " + why->message : "";
  };
  std::map<std::string, PodRoom> others;
  for (int i = 0; i < 2; ++i) others[std::to_string(i)] = room_of(pod_with_containers(100));
  CHECK(reason(100, others) == "");
  others["2"] = room_of(pod_with_containers(96));
  CHECK(reason(5, others) ==
        "OutOfcontainers Node didn't have enough resource: containers, requested: 5, used by this namespace: "
        "296, its share: 300");
  std::map<std::string, PodRoom> foreign = others;
  for (auto& [uid, room] : foreign) room.ns = "hostile";
  CHECK(reason(78, foreign) == "");
  CHECK(reason(79, foreign) != "");
  foreign["0"].containers += 200;  // in small pods
  CHECK(reason(75, foreign) == "");
  CHECK(reason(4, others) == "");
  CHECK(reason(100, others, "64Gi") == "");

  v1::Pod starts = pod_with_containers(2);
  starts.spec.initContainers.resize(9);  // init containers run one at a time
  starts.spec.initContainers[0].restartPolicy = "Always";
  CHECK(room_of(starts).containers == 3);
}

TEST_CASE("a node limits its mounts, but pods with few mounts are exempt") {
  const auto pod_with_volumes = [](std::size_t count, const std::string& source) {
    v1::Pod out;
    out.spec.volumes.assign(count, parsed<v1::Volume>("{" + source + "}"));
    return out;
  };
  v1::Node large = node();
  large.status.allocatable = {{"pods", "110"}};
  std::map<std::string, PodRoom> others;
  const auto reason = [&](const v1::Pod& pod) {
    const auto why = why_rejected(pod, large, others);
    return why ? why->reason + " " + why->message : "";
  };
  const std::string in_memory = R"("emptyDir":{"medium":"Memory"})";
  for (int i = 0; i < 5; ++i) others[std::to_string(i)] = room_of(pod_with_volumes(500, in_memory));
  CHECK(reason(pod_with_volumes(500, in_memory)) == "");
  others["7"] = room_of(pod_with_volumes(500, in_memory));
  const std::string refused =
      "OutOfmounts Node didn't have enough resource: mounts, requested: 33, used by this namespace: 3000, "
      "its share: 3000";
  for (const char* source : {in_memory.c_str(), R"("secret":{})", R"("projected":{})", R"("image":{})",
                             R"("persistentVolumeClaim":{})"}) {
    CAPTURE(source);
    CHECK(reason(pod_with_volumes(32, source)) == "");
    CHECK(reason(pod_with_volumes(33, source)) == refused);
  }
  for (const char* folder : {R"("emptyDir":{})", R"("configMap":{})", R"("hostPath":{})"})
    CHECK(reason(pod_with_volumes(500, folder)) == "");
  v1::Pod with_files = pod_with_volumes(33, R"("configMap":{})");
  v1::Container& reader = with_files.spec.containers.emplace_back();
  for (const v1::Volume& volume : with_files.spec.volumes)
    reader.volumeMounts.emplace_back().name = volume.name;
  CHECK(reason(with_files) == refused);
  v1::Pod pod;
  pod.spec.initContainers.emplace_back().volumeMounts.assign(16,
                                                             parsed<v1::VolumeMount>(R"({"subPath":"a"})"));
  pod.spec.containers.emplace_back().volumeMounts.assign(17,
                                                         parsed<v1::VolumeMount>(R"({"subPathExpr":"a"})"));
  CHECK(reason(pod) == refused);
}

TEST_CASE("an emptyDir in memory is no larger than the pod's memory limit") {
  constexpr std::int64_t kMiB = 1 << 20;
  const std::string limited = R"("resources":{"limits":{"memory":"64Mi"}})";
  const std::string one = R"({"name":"m","emptyDir":{"medium":"Memory"}})";
  struct Row {
    const char* name;
    std::string containers, init, volumes;
    std::int64_t bytes;  // the size of the first volume, on a node with 1 GiB
  };
  for (const Row& row : {
           Row{"no limit", R"({"name":"a"})", "", one, 512 * kMiB},
           Row{"a limit", "{" + limited + "}", "", one, 64 * kMiB},
           Row{"two containers", "{" + limited + "},{" + limited + "}", "", one, 128 * kMiB},
           Row{"one container without a limit", "{" + limited + R"(},{"name":"b"})", "", one, 512 * kMiB},
           Row{"init containers run one by one", "{" + limited + "}", "{" + limited + "},{" + limited + "}",
               one, 64 * kMiB},
           Row{"a sidecar runs, too", "{" + limited + "}", R"({"restartPolicy":"Always",)" + limited + "}",
               one, 128 * kMiB},
           Row{"a smaller sizeLimit", "{" + limited + "}", "",
               R"({"name":"m","emptyDir":{"medium":"Memory","sizeLimit":"1Mi"}})", kMiB},
           Row{"a larger sizeLimit", "{" + limited + "}", "",
               R"({"name":"m","emptyDir":{"medium":"Memory","sizeLimit":"1Gi"}})", 64 * kMiB},
           Row{"two volumes", "{" + limited + "}", "", one + "," + one, 64 * kMiB},
           Row{"four volumes", "{" + limited + "}", "", one + "," + one + "," + one + "," + one, 32 * kMiB},
       }) {
    INFO(row.name);
    const v1::Pod pod = pod_with(R"({"containers":[)" + row.containers + R"(],"initContainers":[)" +
                                 row.init + R"(],"volumes":[)" + row.volumes + "]}");
    CHECK(memory_volume_bytes(pod, *pod.spec.volumes[0].emptyDir, 1024 * kMiB) == row.bytes);
  }
}

TEST_CASE("an emptyDir in memory limits its file count, because even empty files take memory") {
  constexpr std::int64_t kMiB = 1 << 20;
  struct Row {
    int volumes;
    std::int64_t bytes, files;
  };
  for (const Row& row : {Row{1, 4096, 1024}, Row{1, 64 * kMiB, 1024}, Row{1, 1024 * kMiB, 16'384},
                         Row{8, kMiB, 128}, Row{8, 1024 * kMiB, 16'384}, Row{1000, kMiB, 16}}) {
    INFO(row.volumes << " volumes of " << row.bytes);
    v1::Pod pod;
    pod.spec.volumes.resize(static_cast<std::size_t>(row.volumes));
    for (v1::Volume& volume : pod.spec.volumes) volume.emptyDir = v1::EmptyDirVolumeSource{"Memory", {}};
    CHECK(memory_volume_files(pod, row.bytes) == row.files);
  }
}

TEST_CASE("a container cannot exhaust the process limit of a user on the node") {
  const v1::Pod pod = pod_with(R"({"containers":[{"name":"a"}]})");
  ContainerRequest request{pod, pod.spec.containers[0]};
  for (const std::int64_t processes : {15'000, 32'768, 4'194'304}) {
    request.node.processes = processes;
    const std::int64_t user_of_node = processes / 2, container = container_spec(request)->user_limit;
    CHECK(container <= user_of_node * 3 / 4);
    CHECK(container >= processes / 4);  // the process limit of one pod
  }
}

TEST_CASE("the file for the termination message replaces no device that the runtime needs") {
  for (const auto& [path, mounts] : {std::pair{"", 1u},
                                     {"/dev/termination-log", 1u},
                                     {"/dev/null", 0u},
                                     {"dev/console", 0u},
                                     {"//a/../dev/pts/0", 0u}}) {
    CAPTURE(path);
    v1::Pod pod = pod_with(R"({"containers":[{"name":"a"}]})");
    pod.spec.containers[0].terminationMessagePath = path;
    ContainerRequest request{pod, pod.spec.containers[0]};
    request.termination_message_path = "/on/the/host";
    CHECK(container_spec(request)->mounts.size() == mounts);
  }
}

TEST_CASE("a pod that may change packet rules is marked") {
  const auto marked = [](const std::string& more) {
    return sandbox_spec(
               pod_with(R"({"containers":[{"name":"a"}],"initContainers":[{"name":"b")" + more + "}]}"), 0,
               {})
        .own_rules;
  };
  CHECK_FALSE(marked(""));
  CHECK_FALSE(marked(R"(,"securityContext":{"capabilities":{"add":["SYS_PTRACE"],"drop":["NET_ADMIN"]}})"));
  CHECK(marked(R"(,"securityContext":{"capabilities":{"add":["SYS_PTRACE","net_admin"]}})"));
  CHECK(marked(R"(,"securityContext":{"privileged":true})"));
}

TEST_CASE("containers get MKNOD, AUDIT_WRITE and NET_RAW only if their spec asks for them") {
  const auto dropped = [](const std::string& more, bool host_network = false) {
    v1::Pod pod = pod_with(R"({"containers":[{"name":"a")" + more + "}]}");
    pod.spec.hostNetwork = host_network;
    const auto spec = container_spec(ContainerRequest{pod, pod.spec.containers[0]});
    REQUIRE(spec.ok());
    return spec->cap_drop;
  };
  using Names = std::vector<std::string>;
  CHECK(dropped("") == Names{"MKNOD", "AUDIT_WRITE", "NET_RAW"});
  CHECK(dropped("", true) == Names{"MKNOD", "AUDIT_WRITE"});
  CHECK(dropped(R"(,"securityContext":{"capabilities":{"add":["SYS_PTRACE"],"drop":["KILL"]}})") ==
        Names{"KILL", "MKNOD", "AUDIT_WRITE", "NET_RAW"});
  CHECK(dropped(R"(,"securityContext":{"capabilities":{"add":["MKNOD"]}})") ==
        Names{"AUDIT_WRITE", "NET_RAW"});
  for (const std::string added : {"NET_RAW", "NET_ADMIN"})
    CHECK(dropped(R"(,"securityContext":{"capabilities":{"add":[")" + added + R"("]}})") ==
          Names{"MKNOD", "AUDIT_WRITE"});
  for (const char* own : {R"("privileged":true)", R"("capabilities":{"add":["ALL"]})"})
    CHECK(dropped(std::string(R"(,"securityContext":{)") + own + "}").empty());
}

TEST_CASE("a container has the security profiles that it or its pod asks for") {
  const auto made = [](const std::string& context, const std::string& pod_context) {
    const v1::Pod pod = pod_with(R"({"securityContext":{)" + pod_context +
                                 R"(},"containers":[{"name":"a","securityContext":{)" + context + "}}]}");
    ContainerRequest request{pod, pod.spec.containers[0]};
    const auto file = seccomp_file(pod, pod.spec.containers[0]);
    if (file) request.seccomp_profile = "text of " + *file;
    request.node.app_armor = true;
    const auto spec = container_spec(request);
    REQUIRE(spec.ok());
    return "[" + spec->seccomp + "][" + spec->app_armor + "][" + join(spec->selinux, ",") + "]";
  };
  const std::string local = R"("seccompProfile":{"type":"Localhost","localhostProfile":"f.json"})",
                    none = R"("seccompProfile":{"type":"Unconfined"})",
                    usual = R"("seccompProfile":{"type":"RuntimeDefault"})";
  CHECK(made("", "") == "[][][]");
  CHECK(made(local, none) == "[text of f.json][][]");
  CHECK(made("", local) == "[text of f.json][][]");
  CHECK(made(none, local) == "[unconfined][][]");
  CHECK(made(usual, local) == "[][][]");
  CHECK(made(R"("privileged":true)", local) == "[][][]");
  const std::string armor = R"("appArmorProfile":{"type":"Localhost","localhostProfile":"tight"})",
                    no_armor = R"("appArmorProfile":{"type":"Unconfined"})";
  CHECK(made("", armor) == "[][tight][]");
  CHECK(made(no_armor, armor) == "[][unconfined][]");
  const v1::Pod pod = pod_with(R"({"containers":[{"name":"a","securityContext":{)" + armor + "}}]}");
  CHECK(container_spec({pod, pod.spec.containers[0]}).error().message == kNoAppArmor);
  CHECK(made(R"("seLinuxOptions":{"type":"t","level":"s0:c1"})", "") == "[][][type:t,level:s0:c1]");
}

TEST_CASE("the name of a Localhost profile cannot turn AppArmor off") {
  for (const auto& [name, allowed] : {std::pair<std::string, bool>{"unconfined", false},
                                      {":root:unconfined", false},
                                      {"unconfined//&unconfined", false},
                                      {"not-unconfined-unconfined//&unconfined", false},
                                      {"not-unconfined", true},
                                      {"unconfined_but_logged", true}}) {
    CAPTURE(name);
    const v1::Pod pod =
        pod_with(R"({"securityContext":{"appArmorProfile":{"type":"Localhost","localhostProfile":")" + name +
                 R"("}},"containers":[{"name":"a"}]})");
    ContainerRequest request{pod, pod.spec.containers[0]};
    request.node.app_armor = true;
    CHECK(container_spec(request).ok() == allowed);
  }
}

TEST_CASE("runAsNonRoot: the user of the image must be a number above 0") {
  const v1::Pod pod = pod_with(R"({"securityContext":{"runAsNonRoot":true},"containers":[{"name":"a"}]})");
  for (const auto& [user, allowed] : {std::pair{"1000", true},
                                      {"1000:0", true},
                                      {"", false},
                                      {"0", false},
                                      {"00", false},
                                      {"+0", false},
                                      {"-0", false},
                                      {"0:5", false},
                                      {":5", false},
                                      {"root", false},
                                      {"toor", false},
                                      {"2147483647", true},
                                      {"2147483648", false},
                                      {"4294967296:5", false},
                                      {"0x0", false}}) {
    INFO(user);
    ContainerRequest request{pod, pod.spec.containers[0]};
    request.image_user = user;
    const auto spec = container_spec(request);
    CHECK(spec.ok() == allowed);
    if (spec.ok()) CHECK(spec->user == user);  // the checked user is pinned, because the tag may move
  }
}

TEST_CASE("the containers that run at the same time share the limits of their pod") {
  struct Container {
    int request, limit;  // 0: none
    int gets;
  };
  struct Row {
    const char* what;
    std::vector<Container> sidecars, init, containers;
  };
  const Row rows[] = {
      {"one container", {}, {}, {{0, 0, 600}}},
      {"equal parts", {}, {}, {{0, 0, 200}, {0, 0, 200}, {0, 0, 200}}},
      {"own limits that fit", {}, {}, {{10, 100, 100}, {10, 450, 450}}},
      {"what one does not need", {}, {}, {{100, 100, 100}, {0, 0, 500}}},
      {"requests first", {}, {}, {{400, 0, 500}, {0, 0, 100}}},
      {"own limits that do not fit", {}, {}, {{1, 600, 200}, {1, 600, 200}, {1, 600, 200}}},
      {"requests that do not fit", {}, {}, {{600, 600, 300}, {600, 600, 300}}},
      {"init containers", {}, {{0, 0, 600}, {50, 50, 50}}, {{0, 0, 300}, {0, 0, 300}}},
      {"sidecars", {{0, 0, 200}}, {{0, 0, 400}, {500, 0, 500}}, {{0, 0, 200}, {0, 0, 200}}},
  };
  for (const Row& row : rows) {
    INFO(row.what);
    v1::Pod pod = pod_with(R"({"resources":{"limits":{"memory":"600Mi","cpu":"600m"}}})");
    std::map<std::string, std::int64_t> expected;
    const auto amounts = [](int n) -> std::map<std::string, std::string> {
      if (n == 0) return {};
      return {{"memory", std::to_string(n) + "Mi"}, {"cpu", std::to_string(n) + "m"}};
    };
    for (const auto* list : {&row.sidecars, &row.init, &row.containers}) {
      for (const Container& one : *list) {
        auto& c = (list == &row.containers ? pod.spec.containers : pod.spec.initContainers).emplace_back();
        c.name = std::to_string(expected.size());
        c.resources.requests = amounts(one.request);
        c.resources.limits = amounts(one.limit);
        if (list == &row.sidecars) c.restartPolicy = "Always";
        expected[c.name] = one.gets;
      }
    }
    for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers}) {
      for (const v1::Container& c : *list) {
        INFO("container " << c.name);
        CHECK(resource_settings(pod, c, {}).memory_bytes == expected[c.name] << 20);
        CHECK(resource_settings(pod, c, {}).cpu_quota_us == expected[c.name] * 100);
      }
    }
  }
}

TEST_CASE("pod-level requests give CPU weight, and protect containers and sidecars from the OOM killer") {
  const v1::Pod pod = pod_with(R"({"resources":{"requests":{"memory":"768Mi","cpu":"3"}},
    "initContainers":[{"name":"s","restartPolicy":"Always"}],
    "containers":[{"name":"a","resources":{"requests":{"memory":"256Mi","cpu":"1"}}}]})");
  CHECK(resource_settings(pod, pod.spec.containers[0], {}).cpu_shares == 2048);
  CHECK(resource_settings(pod, pod.spec.initContainers[0], {}).oom_score_adj == 500);
  CHECK(resource_field(pod, pod.spec.containers[0], "limits.ephemeral-storage", "1Gi",
                       {.allocatable = {{"ephemeral-storage", "7Gi"}}}) == "7");
}

TEST_CASE("a container still gets limits when the other containers use up the pod's limits") {
  const v1::Pod pod = pod_with(R"({"resources":{"limits":{"memory":"64Mi","cpu":"1"}},"containers":[
    {"name":"a"},{"name":"b","resources":{"requests":{"memory":"64Mi","cpu":"1"}}}]})");
  CHECK(resource_settings(pod, pod.spec.containers[0], {}).memory_bytes == 1);
  CHECK(resource_settings(pod, pod.spec.containers[0], {}).cpu_quota_us == 1'000);
}

TEST_CASE("the pod-level memory limit applies to the pod's volumes and shared memory") {
  const v1::Pod pod = pod_with(R"({"resources":{"limits":{"memory":"64Mi"}},"containers":[{"name":"a"}]})");
  CHECK(memory_volume_bytes(pod, {}, 1 << 30) == 64 << 20);
  CHECK(ipc_settings(pod, 1 << 30).at("kernel.shmall") == "16384");
}

TEST_CASE("a node without AppArmor refuses pods that ask for an AppArmor profile") {
  const auto refused = [](const std::string& spec) { return lacks_app_armor(pod_with(spec), false); };
  const std::string wanted = R"("securityContext":{"appArmorProfile":{"type":"RuntimeDefault"}})";
  CHECK_FALSE(refused("{}"));
  CHECK_FALSE(refused(R"({"securityContext":{"appArmorProfile":{"type":"Unconfined"}}})"));
  CHECK(refused("{" + wanted + "}")->reason == "AppArmor");
  for (const char* list : {"containers", "initContainers"}) {
    const std::string spec = std::string("{\"") + list + R"(":[{"name":"a"},{"name":"b",)" + wanted + "}]}";
    CHECK(refused(spec));
    CHECK_FALSE(lacks_app_armor(pod_with(spec), true));
  }
}

// Init containers run one at a time, and each could leave IPC memory behind, up to its own memory limit.
TEST_CASE("a pod's System V IPC memory cannot exceed its memory limit") {
  const auto settings = [](const std::string& container, const std::string& more = "", bool allowed = true) {
    const v1::Pod pod = pod_with(R"({"containers":[)" + container + "]" + more + "}");
    return sandbox_spec(pod, 0, {.memory_bytes = 1 << 30, .ipc_settings = allowed}).sysctls;
  };
  const std::string limited = R"({"name":"a","resources":{"limits":{"memory":"64Mi"}}})";
  using Settings = std::map<std::string, std::string>;
  CHECK(settings(limited) == Settings{{"kernel.shmall", "16384"},
                                      {"kernel.msgmni", "16"},
                                      {"kernel.sem", "32000 262144 500 32000"}});
  CHECK(settings(R"({"name":"a"})").at("kernel.shmall") == "131072");  // half of the node's memory
  CHECK(settings(limited, "", false).empty());
  CHECK(settings(limited, R"(,"hostIPC":true)").empty());  // the sysctls would change the node
}
