"""What a pod needs from every runtime. This flow uses only the API and the network, so it also passes with `--runtime hidden`."""
from cluster import NODE_IP, check, wait_until
from flows.manifests import namespace, pod

NS = "any-runtime"
N = ["-n", NS]
FLAG = "--allow-hidden-sandboxes"
WEB = """  terminationGracePeriodSeconds: 600
  shareProcessNamespace: true
  volumes: [{name: files, image: {reference: "coxswain/e2e:1"}}]
  containers:
  - name: web
    image: coxswain/e2e:1
    ports: [{containerPort: 8080, hostPort: 18431}]
    volumeMounts: [{name: files, mountPath: /files}]
    readinessProbe: {exec: {command: [ls, /files/etc/passwd, /tmp/www]}, periodSeconds: 1, timeoutSeconds: 10}
"""


def is_held():
    with open("/proc/net/tcp") as sockets:
        return f":{18431:04X} 00000000:0000" in sockets.read()


def test_a_pod_has_an_image_volume_and_a_host_port(c):
    c.apply("---\n".join([namespace(NS), pod("web", NS, WEB)]))
    c.wait_ready(NS, None, 1, 60)
    wait_until("the host port answers", 30, lambda: "name=web" in c.curl(f"http://{NODE_IP}:18431/cgi-bin/who"))
    check(is_held(), "other programs cannot take the host port")


def test_a_pod_cannot_end_its_sandbox_in_a_docker_that_can_deadlock(c):
    runtime, version = c.get("nodes")["items"][0]["status"]["nodeInfo"]["containerRuntimeVersion"].split("://")
    if runtime == "docker" and int(version.split(".")[0]) < 23:
        script = "for signal in TERM INT KILL; do kill -$signal 1; done; sleep 1; echo alive"
        check(c.kubectl("exec", "web", *N, "--", "sh", "-c", script) == "alive\n", "the pod still runs")


def test_a_container_that_ends_is_restarted(c):
    # With Docker, an exec can hang if its container ends at the same moment (docs/status.md).
    c.kubectl("exec", "web", *N, "--", "sh", "-c", "(sleep 3; killall httpd) >/dev/null 2>&1 &")
    wait_until("the restart", 60, lambda: c.wait_ready(NS, None, 1)[0]["status"]["containerStatuses"][0]["restartCount"] == 1)
    check("starting web" in c.kubectl("logs", "web", "--previous", *N), "the log of the first run")


def test_a_deleted_pod_gets_its_signal_and_frees_its_port(c):
    c.kubectl("delete", "pod", "web", *N, timeout=60)
    wait_until("the host port is free", 30, lambda: not is_held())


def test_a_hidden_sandbox_needs_the_flag(c):
    if FLAG in c.engine.kubelet_flags:
        c.engine.kubelet_flags.remove(FLAG)
        c.restart("kubelet")
        c.apply(pod("refused", NS, WEB.replace("Namespace: true", "Namespace: false")))
        wait_until("an event names the flag", 60, lambda: FLAG in c.kubectl("get", "events", *N))
        check(c.get("pod", "refused", *N)["status"]["phase"] == "Pending", "the pod does not start")
        c.engine.kubelet_flags.append(FLAG)
        c.restart("kubelet")
        c.wait_ready(NS, None, 1, 60)
    c.kubectl("delete", "namespace", NS)
