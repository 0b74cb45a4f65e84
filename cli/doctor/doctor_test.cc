#include <catch2/catch.hpp>

#include "cli/doctor/cluster.h"
#include "cli/doctor/machine.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/shell_word.h"

namespace coxswain::cli::doctor {
namespace {

using State = DaemonFacts::State;

// An empty `text` means that there is no finding. Otherwise there is exactly one, which contains the text.
void expect(const Findings& findings, const std::string& severity, const std::string& text) {
  const std::string shown = findings.text({});
  INFO(severity << ": " << text << "\n" << shown);
  REQUIRE(findings.groups().size() == (text.empty() ? 0 : 1));
  if (text.empty()) return;
  CHECK(shown.starts_with(severity));
  CHECK(shown.contains(text));
  CHECK(!findings.groups()[0].first.next.empty());
  CHECK(findings.groups()[0].first.effect.empty() == (severity == "skipped"));
}

template <typename Facts>
struct Change {
  const char* severity;
  const char* text;
  void (*apply)(Facts& f);
};

MachineFacts healthy_machine() {
  MachineFacts f{.data_dir = "/data", .start_step = "start it", .runc = "runc version 1.2.8\n"};
  f.daemons["kubelet"].arguments = {"kubelet", "--node-ip", "192.0.2.1", "--eviction-hard=x"};
  f.daemons["api-server"] = f.daemons["coxswain-ingress"] = {};
  f.free_bytes = 10ull << 30;
  f.bytes = 100ull << 30;
  f.listeners = {{6443, "coxswain-superv"}, {10250, "kubelet"}, {80, "coxswain-ingres"}};
  f.addresses = {"192.0.2.1"};
  f.missing_modules = {"br_netfilter"};
  f.module_list = "kernel/net/bridge/br_netfilter.ko.xz:\n";
  f.resolv_conf = "/resolv";
  f.files = {{"/resolv", "nameserver ::1\nnameserver\t192.0.2.53\n"},
             {"/sys/fs/cgroup/cgroup.controllers", "cpu io memory pids\n"},
             {"/proc/sys/net/netfilter/nf_conntrack_max", "1000\n"},
             {"/proc/net/route",
              "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\n"
              "tun0\t00000000\t0\t3\t0\t0\t0\t00000080\ncox0\t0000F40A\t0\t1\t0\t0\t0\t00FFFFFF\n"
              "eth0\t0001F40A\t0\t3\t0\t0\t10244\t00FFFFFF\neth0\t0000610A\t0\t1\t0\t0\t0\t0000FFFF\n"}};
  return f;
}

using M = MachineFacts;
const Change<M> kMachineChanges[] = {
    {"", "", [](M&) {}},
    {"problem", "apt-get install docker.io", [](M& f) { f.docker = M::Docker::kNotInstalled; }},
    {"problem", "systemctl start docker", [](M& f) { f.docker = M::Docker::kStopped; }},
    {"problem", "systemctl restart docker", [](M& f) { f.docker = M::Docker::kSilent; }},
    {"skipped", "Docker", [](M& f) { f.docker = M::Docker::kForbidden; }},
    {"", "",
     [](M& f) {
       f.docker = M::Docker::kNotInstalled,
       f.daemons["kubelet"].arguments.emplace_back("--container-runtime-endpoint=/c");
     }},
    {"warning", "1.1.5+ds1", [](M& f) { f.runc = "runc version 1.1.5+ds1\ncommit: x"; }},
    {"warning", "escapes", [](M& f) { f.runc = "runc version 1.3.2"; }},
    {"", "", [](M& f) { f.runc = "runc version 1.10.0"; }},
    {"problem", "cgroup_enable=memory",
     [](M& f) { f.files["/sys/fs/cgroup/cgroup.controllers"] = "cpu pids"; }},
    {"problem", "cgroup_enable=pids",
     [](M& f) {
       f.files.erase("/sys/fs/cgroup/cgroup.controllers"),
           f.files["/proc/cgroups"] = "cpu\t1\t1\t1\nmemory\t2\t1\t1\npids\t0\t1\t0\n";
     }},
    {"problem", "module nf_tables", [](M& f) { f.missing_modules.insert("nf_tables"); }},
    {"skipped", "modprobe br_netfilter", [](M& f) { f.module_list.reset(); }},
    {"problem", "ip_forward=1", [](M& f) { f.files["/proc/sys/net/ipv4/ip_forward"] = "0\n"; }},
    {"", "",
     [](M& f) { f.files["/proc/sys/net/ipv4/ip_forward"] = "0\n", f.daemons.clear(), f.listeners.clear(); }},
    {"warning", "inotify", [](M& f) { f.files["/proc/sys/fs/inotify/max_user_instances"] = "128\n"; }},
    {"warning", "conntrack_max=2000",
     [](M& f) { f.files["/proc/sys/net/netfilter/nf_conntrack_count"] = "800"; }},
    {"problem", "990 of 1000", [](M& f) { f.files["/proc/sys/net/netfilter/nf_conntrack_count"] = "990"; }},
    {"problem", "/data has only 1.0 GiB", [](M& f) { f.free_bytes = 1 << 30; }},
    {"warning", "only 10.0 GiB", [](M& f) { f.daemons["kubelet"].arguments.pop_back(); }},
    {"problem", "inodes", [](M& f) { f.inodes = 1000, f.free_inodes = 49; }},
    {"problem", "50.0 MiB of memory",
     [](M& f) { f.files["/proc/meminfo"] = "MemFree: 1 kB\nMemAvailable:   51200 kB\n"; }},
    {"warning", "nginx uses port 443", [](M& f) { f.listeners[443] = "nginx"; }},
    {"", "", [](M& f) { f.listeners[80] = "nginx", f.daemons.erase("coxswain-ingress"); }},
    {"problem", "kubelet uses port 10250",
     [](M& f) {
       f.daemons.clear(), f.listeners = {{10250, "kubelet"}};
     }},
    {"skipped", "port 6443", [](M& f) { f.listeners[6443] = ""; }},
    {"problem", "10.96.4.0/24 on wg0",
     [](M& f) { f.files["/proc/net/route"] += "wg0 0004600A 0 1 0 0 0 00FFFFFF"; }},
    {"warning", "addresses of pods",
     [](M& f) { f.files["/proc/net/route"] += "wg0 0000800A 0 1 0 0 0 000080FF"; }},
    {"warning", "/resolv names no",
     [](M& f) { f.files["/resolv"] = "nameserver 127.0.0.1\nnameserver fd00::1\n"; }},
    {"warning", "ufw allow from 10.244.0.0/16",
     [](M& f) { f.files["/etc/ufw/ufw.conf"] = "#\nENABLED=yes", f.files["/etc/ufw/user.rules"] = ""; }},
    {"warning", "firewall-cmd", [](M& f) { f.firewalld_runs = true; }},
    {"problem", "address of its node, 192.0.2.1", [](M& f) { f.addresses = {"192.0.2.2"}; }},
    {"problem", "start it",
     [](M& f) { f.daemons["kubelet"].state = f.daemons["api-server"].state = State::kStopped; }},
    {"problem", "kubelet keeps failing", [](M& f) { f.daemons["kubelet"].state = State::kFailed; }},
    {"problem", "no runtime", [](M& f) { f.daemons["kubelet"].health = "no runtime"; }},
    {"warning", "crashed recently", [](M& f) { f.daemons["kubelet"].has_crashed = true; }},
    {"skipped", "sudo coxctl doctor", [](M& f) { f.data_is_readable = false; }},
};

json::Value from_yaml(const std::string& text) { return yaml::parse(text).value(); }

constexpr std::int64_t kNowMs = 3'600'000;  // 1970-01-01T01:00:00Z

ClusterFacts healthy_cluster() {
  return {
      .client_end_ms = kNowMs * 1000,
      .own_ms = kNowMs + 2000,
      .now_ms = kNowMs,
      .api = {200, ""},
      .ready = {200, ""},
      .version = "v1.36.0+coxswain.0.1.0",
      .metrics = "# TYPE certificate_days_left gauge\ncertificate_days_left{name=\"ca\"} 3000\n",
      .store = from_yaml("members: [{role: leader, health: ok}, {role: learner, health: ok}]"),
      .leases = {{"scheduler",
                  from_yaml("spec: {renewTime: '1970-01-01T00:59:50.000000Z', leaseDurationSeconds: 15}")}},
      .services = {{kDnsService, ServiceState::kServes},
                   {"a/empty", ServiceState::kNoEndpoints},
                   {"a/secret", ServiceState::kUnknown}},
      .binding_modes = {{{"late", "WaitForFirstConsumer"}, {"now", "Immediate"}}},
      .failed_webhooks = failed_webhooks("webhook_seconds_since_failure{webhook=\"mutating/c/now\"} 3\n"
                                         "webhook_seconds_since_failure{webhook=\"mutating/c/old\"} 900\n"
                                         "webhook_seconds_since_failure{webhook=\"conversion/c\"} 3\n"),
      .policy_bindings = {{"ValidatingAdmissionPolicy/p", "b"}},
      .kinds = {{"v1/ConfigMap"}}};
}

using C = ClusterFacts;
const Change<C> kClusterChanges[] = {
    {"", "", [](C&) {}},
    {"problem", "name of the server",
     [](C& f) {
       f.api = {0, "cannot reach x: Could not resolve host: x"};
     }},
    {"problem", "server has expired",
     [](C& f) {
       f.api = {0, "SSL certificate problem: certificate has expired"};
     }},
    {"problem", "connection to the server fails",
     [](C& f) {
       f.api = {0, "something new"};
     }},
    {"problem", "`exec` plugins", [](C& f) { f.api.status = 403, f.has_credentials = false; }},
    {"problem", "not a Kubernetes API server", [](C& f) { f.api.status = 404; }},
    {"problem", "client certificate has expired", [](C& f) { f.client_end_ms = kNowMs - 1; }},
    {"warning", "CA in the kubeconfig expires within 1 day", [](C& f) { f.ca_end_ms = kNowMs + 1; }},
    {"warning", "which:   peer", [](C& f) { f.metrics += "certificate_days_left{name=\"peer\"} 13\n"; }},
    {"problem", "api-server has expired",
     [](C& f) { f.metrics += "certificate_days_left{name=\"peer\"} -9223372036854775807\n"; }},
    {"warning", "60s behind", [](C& f) { f.own_ms = kNowMs - 60'000; }},
    {"problem", "message: [-]store failed",
     [](C& f) {
       f.ready = {500, "[+]ping ok\n[-]store failed\n"};
     }},
    {"", "", [](C& f) { f.ready.status = 403, f.store = {}; }},
    {"problem", "refuses new data", [](C& f) { f.store = from_yaml("members: [{health: read-only}]"); }},
    {"problem", "majority", [](C& f) { f.store = from_yaml("members: [{health: no-leader}]"); }},
    {"problem", "bad disk",
     [](C& f) { f.store = from_yaml("members: [{health: alarm, reason: bad disk}]"); }},
    {"warning", "member 2", [](C& f) { f.store = from_yaml("members: [{id: '2', health: unreachable}]"); }},
    {"warning", "80 %",
     [](C& f) {
       f.store = from_yaml("members: [{health: ok, status: {dataBytes: 81, maxDataBytes: 100}}]");
     }},
    {"warning", "even number",
     [](C& f) {
       f.store = from_yaml("members: [{role: leader, health: ok}, {role: follower, health: ok}]");
     }},
    {"problem", "No scheduler", [](C& f) { f.now_ms = f.own_ms = kNowMs + 60'000; }},
    {"problem", "kube-dns has no ready", [](C& f) { f.services[kDnsService] = ServiceState::kNoEndpoints; }},
};

// In these objects, OLD stands for a time long ago.
struct ObjectCase {
  const char *plural, *severity, *text, *object;
};
const ObjectCase kObjectCases[] = {
    {"nodes", "", "",
     "status: {conditions: [{type: Ready, status: 'True'}], nodeInfo: {kubeletVersion: v1.36.4}}"},
    {"nodes", "problem", "silent",
     "{metadata: {creationTimestamp: OLD}, status: {conditions: [{type: Ready, status: Unknown, message: "
     "silent}, {type: DiskPressure, status: 'True'}]}}"},
    {"nodes", "warning", "not ready", "metadata: {creationTimestamp: '1970-01-01T00:59:59Z'}"},
    {"certificatesigningrequests", "warning", "approve UNUSUAL-NAME`",
     "metadata: {creationTimestamp: OLD, name: --server=x}"},
    {"certificatesigningrequests", "warning", "which:   x'. Run 'y\n",
     "metadata: {creationTimestamp: OLD, name: 'x`. Run `y'}"},
    {"pods", "problem", "fit on no",
     "{metadata: {creationTimestamp: OLD}, status: {conditions: [{type: PodScheduled, status: 'False'}]}}"},
    {"pods", "", "",
     "{spec: {nodeName: n1}, status: {containerStatuses: [1, {state: 2}, {state: {terminated: 3}}]}}"},
    {"nodes", "problem", "DiskPressure",
     "status: {conditions: [{type: Ready, status: 'True'}, {type: DiskPressure, status: 'True'}]}"},
    {"nodes", "warning", "uncordon UNUSUAL-NAME`",
     "{metadata: {name: $(id)}, spec: {unschedulable: true}, status: {conditions: [{type: Ready, status: "
     "'True'}]}}"},
    {"nodes", "warning", "v1.35, but",
     "status: {conditions: [{type: Ready, status: 'True'}], nodeInfo: {kubeletVersion: v1.35.1}}"},
    {"apiservices", "problem", "Service a/b",
     "{spec: {service: {namespace: a, name: b}}, status: {conditions: [{type: Available, status: "
     "'False'}]}}"},
    {"mutatingwebhookconfigurations", "problem", "a/empty",
     "webhooks: [{clientConfig: {service: {namespace: a, name: empty}}}]"},
    {"mutatingwebhookconfigurations", "", "",
     "webhooks: [{failurePolicy: Ignore, clientConfig: {service: {namespace: a, name: empty}}}]"},
    {"mutatingwebhookconfigurations", "", "",
     "webhooks: [{clientConfig: {service: {namespace: a, name: secret}}}, {clientConfig: {url: x}}]"},
    {"mutatingwebhookconfigurations", "problem", "was 3s ago",
     "{metadata: {name: c}, webhooks: [{name: now}]}"},
    {"mutatingwebhookconfigurations", "warning", "was 15m ago",
     "{metadata: {name: c}, webhooks: [{name: old}]}"},
    {"mutatingwebhookconfigurations", "", "",
     "{metadata: {name: c}, webhooks: [{name: now, failurePolicy: Ignore}]}"},
    {"validatingwebhookconfigurations", "", "", "{metadata: {name: c}, webhooks: [{name: now}]}"},
    {"customresourcedefinitions", "problem", "a/empty",
     "spec: {versions: [1, 2], conversion: {webhook: {clientConfig: {service: {namespace: a, name: "
     "empty}}}}}"},
    {"customresourcedefinitions", "", "",
     "spec: {versions: [1], conversion: {webhook: {clientConfig: {service: {namespace: a, name: empty}}}}}"},
    {"customresourcedefinitions", "problem", "last call",
     "{metadata: {name: c}, spec: {versions: [1, 2], conversion: {webhook: {}}}}"},
    {"customresourcedefinitions", "", "",
     "{metadata: {name: c}, spec: {versions: [1, 2], conversion: {strategy: None}}}"},
    {"validatingadmissionpolicies", "problem", "delete validatingadmissionpolicybinding b`",
     "{metadata: {name: p}, spec: {paramKind: {apiVersion: v2, kind: ConfigMap}}}"},
    {"validatingadmissionpolicies", "warning", "pass without",
     "{metadata: {name: p}, spec: {failurePolicy: Ignore, paramKind: {apiVersion: v1, kind: A}}}"},
    {"validatingadmissionpolicies", "", "",
     "{metadata: {name: p}, spec: {paramKind: {apiVersion: v1, kind: ConfigMap}}}"},
    {"mutatingadmissionpolicies", "", "",
     "{metadata: {name: p}, spec: {paramKind: {apiVersion: v1, kind: A}}}"},
    {"certificatesigningrequests", "warning", "certificate approve", "metadata: {creationTimestamp: OLD}"},
    {"certificatesigningrequests", "warning", "does not sign",
     "{metadata: {creationTimestamp: OLD}, status: {conditions: [{type: Approved}]}}"},
    {"certificatesigningrequests", "", "",
     "{metadata: {creationTimestamp: OLD}, status: {conditions: [{type: Denied}]}}"},
    {"persistentvolumeclaims", "", "",
     "{metadata: {creationTimestamp: OLD}, spec: {storageClassName: late}, status: {phase: Pending}}"},
    {"persistentvolumeclaims", "problem", "get no volume",
     "{metadata: {creationTimestamp: OLD}, spec: {storageClassName: now}, status: {phase: Pending}}"},
    {"persistentvolumeclaims", "problem", "StorageClass typo",
     "{spec: {storageClassName: typo}, status: {phase: Pending}}"},
    {"namespaces", "problem", "message: 2 remain",
     "{metadata: {deletionTimestamp: OLD}, status: {conditions: [{status: 'False', message: fine}, {status: "
     "'True', message: 2 remain}]}}"},
    {"pods", "", "", "metadata: {deletionTimestamp: '1970-01-01T00:59:00Z', finalizers: [a]}"},
    {"pods", "problem", "finalizer a/b", "metadata: {deletionTimestamp: OLD, finalizers: [a/b]}"},
    {"pods", "problem", "on the node n1", "{metadata: {deletionTimestamp: OLD}, spec: {nodeName: n1}}"},
    {"pods", "problem", "has not looked", "metadata: {creationTimestamp: OLD}"},
    {"pods", "", "", "{metadata: {creationTimestamp: OLD}, spec: {schedulingGates: [{name: a}]}}"},
    {"pods", "", "",
     "{metadata: {creationTimestamp: OLD}, spec: {nodeName: n1}, status: {phase: Succeeded}}"},
    {"pods", "problem", "do not start", "{metadata: {creationTimestamp: OLD}, spec: {nodeName: n1}}"},
    {"pods", "warning", "not ready",
     "{metadata: {creationTimestamp: OLD}, spec: {nodeName: n1}, status: {containerStatuses: [{state: "
     "{running: {}}}]}}"},
    {"pods", "problem", "code 3",
     "{spec: {nodeName: n1}, status: {initContainerStatuses: [{restartCount: 1, state: {terminated: "
     "{exitCode: 3}}}]}}"},
    {"pods", "problem", "limits.memory",
     "{spec: {nodeName: n1}, status: {containerStatuses: [{state: {waiting: {reason: CrashLoopBackOff}}, "
     "lastState: {terminated: {reason: OOMKilled}}}]}}"},
    {"pods", "problem", "no secret",
     "{spec: {nodeName: n1}, status: {containerStatuses: [{state: {waiting: {reason: "
     "CreateContainerConfigError, message: no secret}}}]}}"},
    {"pods", "", "", "{metadata: 1, spec: [], status: {containerStatuses: [1, {state: 2}], conditions: x}}"},
};

}  // namespace

TEST_CASE("the doctor explains each defect of a machine") {
  for (const Change<M>& change : kMachineChanges) {
    MachineFacts facts = healthy_machine();
    change.apply(facts);
    Findings findings;
    check_machine(facts, findings);
    expect(findings, change.severity, change.text);
  }
}

TEST_CASE("the doctor understands the states of systemd and of the supervisor") {
  CHECK(!daemon_of_unit("ActiveState=inactive\nUnitFileState=disabled\n", 0));
  CHECK(daemon_of_unit("ActiveState=inactive\nUnitFileState=enabled\n", 0)->state == State::kStopped);
  CHECK(daemon_of_unit("ActiveState=activating\nSubState=auto-restart\n", 0)->state == State::kFailed);
  const std::string restarted = "ActiveState=active\nNRestarts=2\nExecMainStartTimestampMonotonic=5000000\n";
  CHECK(daemon_of_unit(restarted, 6'000)->has_crashed);
  CHECK(!daemon_of_unit(restarted, kNowMs)->has_crashed);

  const std::string failure = "1970-01-01T00:59:00Z exit code 1\nstarting\nerror: no port\n";
  const DaemonFacts down =
      supervised_daemon("log=/a b\ncommand=x\ncommand=--y=z\n", "phase=down\n", failure, true, kNowMs);
  CHECK(down.state == State::kFailed);
  CHECK(down.arguments == std::vector<std::string>{"x", "--y=z"});
  CHECK(down.failure == "1970-01-01T00:59:00Z exit code 1: error: no port");
  CHECK(down.log_command == "sudo tail -n 50 '/a b'");
  CHECK(!supervised_daemon("", "phase=up\n", failure, true, 2 * kNowMs).has_crashed);
  CHECK(supervised_daemon("", "phase=up\n", "", false, kNowMs).state == State::kStopped);  // after a reboot
}

TEST_CASE("the doctor explains each defect of a control plane") {
  for (const Change<C>& change : kClusterChanges) {
    ClusterFacts facts = healthy_cluster();
    change.apply(facts);
    Findings findings;
    check_server(facts, findings);
    expect(findings, change.severity, change.text);
  }
}

TEST_CASE("the doctor explains each defect of an object") {
  for (const ObjectCase& c : kObjectCases) {
    INFO(c.object);
    std::string text = c.object;
    if (const std::size_t at = text.find("OLD"); at != std::string::npos)
      text.replace(at, 3, "'1970-01-01T00:00:00Z'");
    Findings findings;
    for (const ObjectCheck& check : object_checks()) {
      if (check.kind.plural != c.plural) continue;
      if (check.judge != nullptr) check.judge(from_yaml(text), healthy_cluster(), findings);
      check_deletion(from_yaml(text), check.kind, healthy_cluster(), findings);
    }
    expect(findings, c.severity, c.text);
  }
}

TEST_CASE("findings are grouped, bounded and harmless to print") {
  Findings findings;
  findings.begin("pods");
  findings.warning({"Late.", "e", "n"});
  for (int i = 0; i < 1000; ++i)
    findings.problem({"Bad.", "e", "n", std::to_string(i), "a\nproblem: \x1b[2J"});
  CHECK(findings.text({"here"}) ==
        "problem: Bad.\n  which:   0, 1, 2 and 997 more\n  message: a problem: ^[[2J\n  effect:  e\n  next:  "
        "  n\n\n"
        "warning: Late.\n  effect:  e\n  next:    n\n\nChecked here. Found 1 problem and 1 warning.\n");
  for (int i = 0; i < 1000; ++i)
    findings.problem({std::to_string(i), "e", "n", "", std::string(100'000, 'x')});
  CHECK(findings.text({}).size() < 6000);
  CHECK(findings.document({}).find("leftOut")->get_int("pods") == 993);
  CHECK(shell_word("a'b\\") == "'a'\\''b'\\\\''");
}

}  // namespace coxswain::cli::doctor
