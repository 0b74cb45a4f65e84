"""kubectl top, kubectl autoscale, kubectl debug and kubectl create token."""
import json
import subprocess

from cluster import IMAGE, NODE, check, wait_until
from flows.manifests import namespace

NS = "metrics"
N = ["-n", NS]
# One container holds 20 MiB, and the other one uses a tenth of a core, which is its limit.
BUSY = f"""
apiVersion: apps/v1
kind: Deployment
metadata: {{name: busy, namespace: {NS}}}
spec:
  selector: {{matchLabels: {{app: busy}}}}
  template:
    metadata: {{labels: {{app: busy}}}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: burns
        image: {IMAGE}
        command: [/bin/sh, -c, "while :; do :; done"]
        resources: {{requests: {{cpu: 20m}}, limits: {{cpu: 100m}}}}
      - name: holds
        image: {IMAGE}
        command: [/bin/sh, -c, "dd if=/dev/zero of=/dev/shm/data bs=1M count=20; exec sleep 1000"]
        resources: {{requests: {{cpu: 1m}}}}
"""


def coxctl(c, *arguments):
    return subprocess.run([c.bin / "coxctl", *arguments], capture_output=True, text=True, env=c.environment(), check=True).stdout


def numbers(table, name):
    """Returns the numbers in the table row `name`, without their units."""
    [words] = [line.split() for line in table.splitlines() if name in line.split()]
    return [int(word.rstrip("mMi%")) for word in words[words.index(name) + 1:]]


def test_top(c):
    c.apply(namespace(NS) + "---" + BUSY)
    pod = c.wait_ready(NS, "app=busy", 1, 60)[0]["metadata"]["name"]

    def is_plausible(top):
        containers = top("top", "pod", "--containers", *N)
        (burns_cpu, burns_memory), (holds_cpu, holds_memory) = numbers(containers, "burns"), numbers(containers, "holds")
        check(30 <= burns_cpu <= 130 and holds_cpu <= 10 and burns_memory < 10 and 20 <= holds_memory < 30, containers)
        cpu, memory = numbers(top("top", "pod", pod, *N), pod)
        check(30 <= cpu <= 140 and 20 <= memory < 40, f"the whole pod: {cpu}m {memory}Mi")
        node = numbers(top("top", "node"), NODE)
        check(node[0] >= 30 and 1 <= node[1] <= 120 and node[2] >= memory and node[3] <= 110, f"the node: {node}")
        return True

    wait_until("kubectl top shows plausible numbers", 90, lambda: is_plausible(c.kubectl))
    wait_until("coxctl top does, too", 90, lambda: is_plausible(lambda *arguments: coxctl(c, *arguments)))
    for arguments in (["pod", *N], ["pod", "--containers", "--no-headers", *N]):
        wait_until("both print the same table", 30, lambda: coxctl(c, "top", *arguments).split() == c.kubectl("top", *arguments).split())
    table = coxctl(c, "top", "pod", "--containers", "--requests", *N).replace("<none>", "-1")
    cpu, _, request, share, *memory = numbers(table, "burns")
    check([request, share, memory] == [20, cpu * 5, [0, -1]], f"the requests in {table}")
    check(numbers(coxctl(c, "top", "pod", pod, "--requests", *N).replace("<none>", "-1"), pod)[2] == 21, "the request of the pod")
    check(numbers(coxctl(c, "top", "node", "--requests"), NODE)[4] >= 21, "the requests on the node")
    check(pod in c.kubectl("get", "podmetrics", *N), "kubectl get podmetrics")
    text = c.kubectl("get", "--raw", f"/api/v1/nodes/{NODE}/proxy/metrics/resource")
    check(f'container_cpu_usage_seconds_total{{container="burns",namespace="{NS}",pod="{pod}"}}' in text, text)


def test_autoscale(c):
    c.kubectl("autoscale", "deployment/busy", "--max=2", "--cpu=50%" if c.kubectl_minor >= 34 else "--cpu-percent=50", *N)
    c.wait_ready(NS, "app=busy", 2, 120)
    wait_until("an event says why", 30, lambda: any(
        event["message"] == "New size: 2; reason: cpu resource utilization (percentage of request) above target"
        for event in c.get("events", *N)["items"]))
    wait_until("the table shows the use", 60, lambda: "%/50%" in c.kubectl("get", "hpa", *N))
    c.kubectl("delete", "hpa/busy", "deployment/busy", *N)


def test_debug(c):
    c.kubectl("run", "patient", f"--image={IMAGE}", *N, "--command", "--", "sleep", "1000")
    c.wait_ready(NS, "run=patient", 1, 60)
    c.kubectl("debug", "patient", f"--image={IMAGE}", "--copy-to=copy", "-c", "look", *N, "--", "sh", "-c", "echo in a copy; sleep 1000")
    wait_until("the copy runs the command", 60, lambda: "in a copy" in c.kubectl("logs", "copy", "-c", "look", *N))
    made = c.kubectl("debug", f"node/{NODE}", f"--image={IMAGE}", *N, "--", "ls", f"/host{c.home}")
    [on_node] = [word for word in made.split() if word.startswith("node-debugger-")]
    wait_until("a pod sees the files of the node", 60, lambda: "kubeconfig" in c.kubectl("logs", on_node, *N))
    if c.kubectl_minor >= 22:  # older kubectl versions use a removed API
        c.kubectl("debug", "patient", f"--image={IMAGE}", "--target=patient", "-c", "look", *N, "--", "cat", "/proc/1/cmdline")
        wait_until("it sees the process of its target", 60, lambda: "sleep" in c.kubectl("logs", "patient", "-c", "look", *N))
    c.kubectl("delete", "pods", "--all", "--grace-period=1", "--wait=false", *N)


def test_a_token_of_a_viewer(c):
    c.kubectl("create", "serviceaccount", "viewer", *N)
    c.kubectl("create", "rolebinding", "viewer", "--clusterrole=view", f"--serviceaccount={NS}:viewer", *N)
    if c.kubectl_minor >= 24:
        token = c.kubectl("create", "token", "viewer", "--duration=10m", *N).strip()
    else:
        token = c.kubectl("create", "--raw", f"/api/v1/namespaces/{NS}/serviceaccounts/viewer/token", "-f", "-",
                          stdin='{"spec":{}}').partition('"token":"')[2].partition('"')[0]
    viewer = ["--kubeconfig=/dev/null", f"--server={c.plane.urls()[0]}", f"--certificate-authority={c.home}/pki/ca.crt", f"--token={token}"]
    wait_until("it may read the metrics of its pods", 30, lambda: "yes" in c.kubectl(*viewer, "auth", "can-i", "list", "pods.metrics.k8s.io", *N))
    c.kubectl(*viewer, "get", "podmetrics", *N)
    check(c.kubectl(*viewer, "auth", "can-i", "delete", "pods", *N, ok=False).stdout.strip() == "no", "it may not delete them")
    check("forbidden" in c.kubectl(*viewer, "top", "node", ok=False).stderr, "it may not read the metrics of nodes")
    c.kubectl("delete", "namespace", NS, "--wait=false")


def test_the_kubelet_serves_the_paths_that_a_token_may_read(c):
    c.kubectl("create", "serviceaccount", "scraper")
    c.kubectl("create", "clusterrole", "scraper", "--verb=get", "--resource=nodes/metrics,nodes/proxy")
    c.kubectl("create", "clusterrolebinding", "scraper", "--clusterrole=scraper", "--serviceaccount=default:scraper")
    token = json.loads(c.api("POST", "/api/v1/namespaces/default/serviceaccounts/scraper/token", '{"spec":{}}')[1])["status"]["token"]
    port = c.get("node", NODE)["status"]["daemonEndpoints"]["kubeletEndpoint"]["Port"]
    for sent, path, status in ((token, "stats/summary", 403), (token, "metrics/resource", 200), (token, "pods", 200), (token, "exec/a/b/c", 403),
                               (token, "containerLogs/a/b/c", 403), (token[:-9], "pods", 401), ("", "pods", 401)):
        got = c.curl(f"https://127.0.0.1:{port}/{path}", "--no-fail", "--cacert", c.home / "pki/ca.crt", "-H", f"Authorization: Bearer {sent}",
                     "-o", "/dev/null", "-w", "%{http_code}", timeout=30)
        check(got == str(status), f"/{path}: wanted {status}, got {got}")
    c.kubectl("delete", "serviceaccount,clusterrole,clusterrolebinding", "scraper")
