"""Flow 13: container settings: security context, resources, host network and ports, names, logs, pulls."""
import json
import subprocess

from cluster import NODE, NODE_IP, check, wait_until
from flows.manifests import namespace, pod

NS = "runtime"
SLEEP = '[/bin/sleep, "1000"]'


def one(name, container="", spec="", command=SLEEP):
    return pod(name, NS, f"""  terminationGracePeriodSeconds: 1
{spec}
  containers:
  - name: c
    image: coxswain/e2e:1
    command: {command}
{container}
""")


def get(c, name):
    return c.get("pod", name, "-n", NS)


def status(c, name):
    return get(c, name)["status"]["containerStatuses"][0]


def inspect(c, name, keys):
    settings = c.engine.settings(status(c, name)["containerID"].split("//")[1])
    return " ".join(str(settings[key]) for key in keys.split())


def sh(c, name, script):
    return c.pod_exec(get(c, name), "/bin/sh", "-c", script)


def test_security_context(c):
    c.apply(namespace(NS) + "---" + one("user", """    securityContext:
      runAsUser: 1000
      runAsGroup: 3000
      readOnlyRootFilesystem: true
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL], add: [NET_BIND_SERVICE]}
    volumeMounts: [{name: t, mountPath: /tmp}]""", """  securityContext: {supplementalGroups: [4000], fsGroup: 5000}
  volumes: [{name: t, emptyDir: {}}]""")
            + "---" + one("root", "    securityContext: {runAsNonRoot: true}")
            + "---" + one("priv", "    securityContext: {privileged: true}"))
    c.wait_ready(NS, "app=user", 1)
    check(sh(c, "user", "id -u; id -g; id -G").split()[:2] == ["1000", "3000"], "user and group")
    check({"4000", "5000"} <= set(sh(c, "user", "id -G").split()), "supplemental groups")
    check(sh(c, "user", "touch /x 2>/dev/null || echo no; touch /tmp/x && echo yes") == "no\nyes", "read-only root")
    check(sh(c, "user", "grep NoNewPrivs /proc/1/status").split()[1] == "1", "no new privileges")
    check(sh(c, "user", "grep CapBnd /proc/1/status").split()[1] == "0000000000000400", "capabilities")
    wait_until("a root image is refused", 20,
               lambda: status(c, "root")["state"]["waiting"]["reason"] == "CreateContainerConfigError")
    check("runAsNonRoot" in status(c, "root")["state"]["waiting"]["message"], "with the reason")
    # Whether the container then starts depends on the machine: on some, even root lacks capabilities.
    wait_until("privileged", 20, lambda: privileged(c))


def test_sysctls(c):
    c.apply(one("tuned", spec='  securityContext: {sysctls: [{name: kernel.shm_rmid_forced, value: "1"}]}'))
    c.wait_ready(NS, "app=tuned", 1)
    values = [sh(c, name, "cat /proc/sys/kernel/shm_rmid_forced") for name in ("tuned", "user")]
    check(values == ["1", "0"], f"only the pod with the sysctl has the value: {values}")


def privileged(c):
    now = status(c, "priv")
    identifier = now.get("containerID") or now["lastState"]["terminated"]["containerID"]
    return c.engine.settings(identifier.split("//")[1])["Privileged"]


def lowest_oom_score():
    """Returns the lowest OOM score adjustment that the kubelet can set on this machine."""
    tried = subprocess.run(["sh", "-c", "echo -997 > /proc/self/oom_score_adj"], capture_output=True)
    return -997 if tried.returncode == 0 else 0


def test_resources_and_qos(c):
    c.apply(one("guaranteed", "    resources: {limits: {cpu: 500m, memory: 64Mi}}")
            + "---" + one("burstable", "    resources: {requests: {cpu: 250m, memory: 32Mi}}")
            + "---" + one("besteffort")
            + "---" + one("hog", "    resources: {limits: {memory: 16Mi}}", "",
                          '[/bin/sh, -c, "x=a; while true; do x=$x$x; done"]'))
    for name in ("guaranteed", "burstable", "besteffort"):
        c.wait_ready(NS, f"app={name}", 1)
    check(inspect(c, "guaranteed", "CpuShares CpuQuota Memory") ==
          f"512 50000 {64 << 20}", "limits")
    check(inspect(c, "burstable", "CpuShares Memory") == "256 0", "requests")
    check([get(c, n)["status"]["qosClass"] for n in ("guaranteed", "burstable", "besteffort")] ==
          ["Guaranteed", "Burstable", "BestEffort"], "QoS classes")
    check(inspect(c, "guaranteed", "OomScoreAdj") == str(lowest_oom_score()),
          "guaranteed OOM score")
    check(inspect(c, "besteffort", "OomScoreAdj") == "1000", "best effort OOM score")
    check(2 <= int(inspect(c, "burstable", "OomScoreAdj")) < 1000, "burstable OOM score")

    def killed():
        # The runtime may see the exit before its reason, and then never reports the reason. A later restart will show it.
        ends = [state.get("terminated", {}) for state in (status(c, "hog")["state"], status(c, "hog").get("lastState", {}))]
        return next((end for end in ends if end.get("reason") == "OOMKilled"), None)
    over = wait_until("the hog is killed", 60, killed)
    check(over["exitCode"] == 137, f"OOMKilled: {over}")


def test_names_and_addresses(c):
    c.apply(one("named", "", """  hostname: alpha
  subdomain: team
  hostAliases: [{ip: 192.0.2.77, hostnames: [printer, printer.local]}]
  dnsPolicy: None
  dnsConfig: {nameservers: [192.0.2.53], searches: [example.org], options: [{name: ndots, value: "2"}]}""")
            + "---" + one("hostnet", "    ports: [{containerPort: 18080}]", "  hostNetwork: true")
            + "---" + one("hostport", "    ports: [{containerPort: 8080, hostPort: 18081}, {containerPort: 9001, hostPort: 18081, protocol: UDP}]",
                          "", "[/app/web]"))
    c.wait_ready(NS, "app=named", 1)
    check(sh(c, "named", "hostname; hostname -f") == f"alpha\nalpha.team.{NS}.svc.cluster.local", "host name")
    check(sh(c, "named", "cat /etc/hostname") == "alpha", "/etc/hostname")
    hosts = sh(c, "named", "cat /etc/hosts")
    check(hosts.startswith("# Kubernetes-managed hosts file.\n"), f"the first line of /etc/hosts: {hosts}")
    check("192.0.2.77\tprinter\tprinter.local" in hosts, "host aliases")
    resolv = sh(c, "named", "cat /etc/resolv.conf").splitlines()
    check(sorted(resolv) == ["nameserver 192.0.2.53", "options ndots:2", "search example.org"], f"resolv.conf: {resolv}")
    p = c.wait_ready(NS, "app=hostnet", 1)[0]
    check(p["status"]["podIP"] == NODE_IP and sh(c, "hostnet", "hostname") == NODE, "the node's network and name")
    check(sh(c, "hostnet", "cat /etc/hostname") == NODE, "its /etc/hostname")
    check(sh(c, "hostnet", "cat /etc/hosts").startswith("# Kubernetes-managed hosts file (host network).\n"), "its hosts")
    c.wait_ready(NS, "app=hostport", 1)
    wait_until("the host port answers", 10, lambda: "name=" in c.curl(f"http://{NODE_IP}:18081/cgi-bin/who"))
    wait_until("the same port answers datagrams", 10, lambda: sh(c, "named", f"/app/udp {NODE_IP} 18081 && echo answered").endswith("answered"))


def test_sidecars_and_deadline(c):
    c.apply(pod("side", NS, """  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  initContainers:
  - {name: sidecar, image: "coxswain/e2e:1", restartPolicy: Always, command: [/bin/sh, -c, "echo up > /s/up; sleep 1000"], volumeMounts: [{name: s, mountPath: /s}]}
  - {name: after, image: "coxswain/e2e:1", command: [/bin/sh, -c, "until [ -e /s/up ]; do sleep 0.1; done"], volumeMounts: [{name: s, mountPath: /s}]}
  containers:
  - {name: main, image: "coxswain/e2e:1", command: [/bin/cat, /s/up], volumeMounts: [{name: s, mountPath: /s}]}
  volumes: [{name: s, emptyDir: {}}]
""") + "---" + one("deadline", "", "  activeDeadlineSeconds: 3"))
    wait_until("the pod ends when its main container does", 30, lambda: get(c, "side")["status"]["phase"] == "Succeeded")
    wait_until("a pod past its deadline fails", 20, lambda: get(c, "deadline")["status"]["phase"] == "Failed")
    check(get(c, "deadline")["status"]["reason"] == "DeadlineExceeded", "with the reason")


def test_a_message_that_is_cut_inside_a_character_reaches_the_status(c):
    c.apply(pod("cut", NS, f"""  containers:
  - {{name: main, image: "coxswain/e2e:1", args: ["{'a' * 63}\\u00e9{'b' * 140_000}"]}}
"""))
    wait_until("the status quotes the argument", 30, lambda: "a" * 63 in str(get(c, "cut")["status"]))


def test_runtime_classes(c):
    runtime_class = "apiVersion: node.k8s.io/v1\nkind: RuntimeClass\nmetadata: {name: %s}\nhandler: %s\n"
    c.apply(runtime_class % ("e2e-other", "other") + "---\n" + runtime_class % ("e2e-missing", "missing"))
    c.apply(one("other", "", "  runtimeClassName: e2e-other") + "---" + one("missing", "", "  runtimeClassName: e2e-missing"))
    c.wait_ready(NS, "app=other", 1)
    check(inspect(c, "other", "Runtime") == "other", "the handler runs the container")
    wait_until("an event says that the node does not have the handler", 30, lambda: any(
        'has no handler "missing"' in event["message"] for event in c.get("events", "-n", NS)["items"]))
    c.kubectl("delete", "runtimeclass", "e2e-other", "e2e-missing")


def test_ephemeral_containers(c):
    c.apply(one("patient"))
    c.wait_ready(NS, "app=patient", 1)
    # Sends the same request as `kubectl debug patient --image=... --target=c`, because old clients use a removed API.
    script = "tr '\\0' ' ' </proc/1/cmdline; exit 3"
    debugger = {"name": "debugger", "image": "coxswain/e2e:1", "targetContainerName": "c", "command": ["/bin/sh", "-c", script]}
    c.api("PATCH", f"/api/v1/namespaces/{NS}/pods/patient/ephemeralcontainers",
          json.dumps({"spec": {"ephemeralContainers": [debugger]}}), "application/strategic-merge-patch+json")
    wait_until("it has ended", 30, lambda: get(c, "patient")["status"].get(
        "ephemeralContainerStatuses", [{}])[0].get("state", {}).get("terminated", {}).get("exitCode") == 3)
    check(c.kubectl("logs", "patient", "-n", NS, "-c", "debugger").strip() == "/bin/sleep 1000", "it sees its target's processes")
    check(status(c, "patient")["restartCount"] == 0, "the pod goes on")


def test_termination_messages(c):
    c.apply(one("message", "", "  restartPolicy: Never", '[/bin/sh, -c, "echo -n last words > /dev/termination-log; exit 7"]')
            + "---" + one("fallback", "    terminationMessagePolicy: FallbackToLogsOnError", "  restartPolicy: Never",
                          '[/bin/sh, -c, "echo from the log; exit 8"]'))
    for name, code, message in (("message", 7, "last words"), ("fallback", 8, "from the log\n")):
        wait_until(f"{name} ends", 20, lambda: get(c, name)["status"]["phase"] == "Failed")
        over = status(c, name)["state"]["terminated"]
        check((over["exitCode"], over["message"], over["reason"]) == (code, message, "Error"), f"{name}: {over}")


def test_logs(c):
    script = '[/bin/sh, -c, "for i in 1 2 3 4 5; do echo line $i; sleep 0.3; done; echo oops >&2; exit 1"]'
    c.apply(one("logs", "", "", script))
    followed = subprocess.run([c.kubectl_binary, "logs", "-f", "logs", "-n", NS, "--pod-running-timeout=20s"],
                              capture_output=True, text=True, env=c.environment(), timeout=30)
    if "line 5" not in followed.stdout:  # the request came before the container existed
        wait_until("a log", 10, lambda: c.kubectl("logs", "logs", "-n", NS))
    wait_until("it was restarted", 20, lambda: status(c, "logs")["restartCount"] >= 1)
    before = wait_until("the previous log", 10, lambda: c.kubectl("logs", "logs", "-n", NS, "-p"))
    check("line 5" in before and "oops" in before, "standard output and error of the run before")
    check(c.kubectl("logs", "logs", "-n", NS, "-p", "--tail=2").count("\n") == 2, "--tail")
    stamped = c.kubectl("logs", "logs", "-n", NS, "-p", "--timestamps").splitlines()[0]
    check(stamped[:2] == "20" and stamped.split(" ", 1)[1].startswith("line"), f"--timestamps: {stamped}")
    check(len(c.kubectl("logs", "logs", "-n", NS, "-p", "--limit-bytes=9")) == 9, "--limit-bytes")
    refused = c.kubectl("logs", "logs", "-n", NS, "-c", "nope", ok=False)
    check("container nope is not valid for pod logs" in refused.stderr, f"an unknown container: {refused.stderr}")
    c.apply(one("unscheduled", "", "  nodeSelector: {no: where}"))
    refused = c.kubectl("logs", "unscheduled", "-n", NS, ok=False)
    check(refused.stdout == "", "no log without a node")


def test_health_and_metrics_of_the_node(c):
    for name, port in (("kubelet", 10248), ("kube-proxy", 10256)):
        check(c.curl(f"http://127.0.0.1:{port}/healthz") == "ok", f"{name} is healthy")
        check("process_resident_memory_bytes " in c.metrics(f"127.0.0.1:{port}"), f"{name} tells of itself")


def test_images(c):
    c.apply(pod("never", NS, """  containers: [{name: c, image: "coxswain/never:1", imagePullPolicy: Never}]
""") + "---" + pod("badname", NS, """  containers: [{name: c, image: "No Such:Image"}]
"""))
    for name, reason in (("never", "ErrImageNeverPull"), ("badname", "InvalidImageName")):
        wait_until(f"{name}: {reason}", 20, lambda: status(c, name)["state"]["waiting"]["reason"] == reason)
    c.kubectl("delete", "namespace", NS, "--wait=false")
