"""DaemonSets, StatefulSets and ReplicationControllers: their pods, a rolling update, and a rollback."""
from cluster import check, wait_until
from flows.manifests import namespace

NS = "sets"


def workload(kind, name, extra=""):
    return f"""
apiVersion: apps/v1
kind: {kind}
metadata: {{name: {name}, namespace: {NS}}}
spec:
  selector: {{matchLabels: {{app: {name}}}}}{extra}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {{name: web, image: "coxswain/e2e:1", env: [{{name: VERSION, value: "1"}}]}}
"""


def versions(c, name):
    return {p["spec"]["containers"][0]["env"][0]["value"] for p in c.ready_pods(NS, f"app={name}")}


def roll_out_and_back(c, what, name):
    c.kubectl("set", "env", what, "-n", NS, "VERSION=2")
    c.kubectl("rollout", "status", what, "-n", NS, "--timeout=60s")
    check(versions(c, name) == {"2"}, str(versions(c, name)))
    history = c.kubectl("rollout", "history", what, "-n", NS)
    check("\n1 " in history and "\n2 " in history, history)
    c.kubectl("rollout", "undo", what, "-n", NS)
    c.kubectl("rollout", "status", what, "-n", NS, "--timeout=60s")
    check(versions(c, name) == {"1"}, str(versions(c, name)))


def test_a_daemon_set_has_a_pod_on_every_node(c):
    c.apply(namespace(NS))
    c.apply(workload("DaemonSet", "agent"))
    nodes = {node["metadata"]["name"] for node in c.get("nodes")["items"]}
    pods = c.wait_ready(NS, "app=agent", len(nodes))
    check({p["spec"]["nodeName"] for p in pods} == nodes, str(pods))
    roll_out_and_back(c, "daemonset/agent", "agent")


def test_a_stateful_set_keeps_the_names_of_its_pods(c):
    c.apply(workload("StatefulSet", "db", "\n  replicas: 2\n  serviceName: db"))
    names = [p["metadata"]["name"] for p in c.wait_ready(NS, "app=db", 2)]
    check(sorted(names) == ["db-0", "db-1"], str(names))
    check(c.kubectl("logs", "db-1", "-n", NS, ok=False).returncode == 0, "the pod is there")
    roll_out_and_back(c, "statefulset/db", "db")
    c.kubectl("scale", "statefulset/db", "-n", NS, "--replicas=1")
    wait_until("the last pod goes", 20, lambda: [p["metadata"]["name"] for p in c.pods(NS, "app=db")] == ["db-0"])


def test_a_replication_controller_scales_and_replaces_its_pods(c):
    c.apply(workload("ReplicationController", "old").replace("apps/v1", "v1").replace("{matchLabels: {app: old}}", "{app: old}"))
    first = c.wait_ready(NS, "app=old", 1)[0]["metadata"]["name"]
    c.kubectl("scale", "rc/old", "-n", NS, "--replicas=2")
    c.kubectl("delete", "pod", first, "-n", NS)
    c.wait_ready(NS, "app=old", 2)


def test_deleting_each_workload_deletes_its_pods(c):
    c.kubectl("delete", "daemonset/agent", "statefulset/db", "rc/old", "-n", NS)
    wait_until("no pods", 30, lambda: not c.pods(NS, "app in (agent,db,old)"))
    c.kubectl("delete", "namespace", NS, "--wait=false")
