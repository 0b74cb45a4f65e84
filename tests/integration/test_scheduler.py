#!/usr/bin/env python3
"""The scheduler with a real api-server: which nodes pods get. There are no kubelets."""
import contextlib

from server import *

PODS = "/api/v1/namespaces/default/pods"
MERGE = {"Content-Type": "application/merge-patch+json"}


@contextlib.contextmanager
def scheduler(s, *nodes):
    for name in nodes:
        node = {"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}}}
        equal(s.call("POST", "/api/v1/nodes", node).status, 201, f"node {name}")
        s.call("PATCH", f"/api/v1/nodes/{name}", {"spec": {"taints": None}}, MERGE)  # as the controller-manager does
        status = {"status": {"allocatable": {"cpu": "4", "memory": "8Gi", "pods": "110"}}}
        equal(s.call("PATCH", f"/api/v1/nodes/{name}/status", status, MERGE).status, 200, f"status of {name}")
    process = subprocess.Popen([pathlib.Path(s.binary).parent / "scheduler", "--kubeconfig", s.data / "kubeconfig/scheduler.conf",
                                "--healthz-bind-address", "", "--no-leader-elect"], stderr=subprocess.DEVNULL)
    try:
        yield
    finally:
        process.terminate()
        equal(process.wait(20), 0, "the scheduler stops when asked to")


def create(s, name, pods=PODS, **spec):
    pod = {"metadata": {"name": name, "labels": {"app": "web"}},
           "spec": {"containers": [{"name": "c", "image": "i"}], **spec}}
    answer = s.call("POST", pods, pod)
    equal(answer.status, 201, f"pod {name}: {answer.body}")


def accept(s, name, pods=PODS):
    """Accepts the pod, as its kubelet would. Until then, a pod created with nodeName does not count against the node's resources."""
    status = {"status": {"startTime": "2026-01-01T00:00:00Z"}}
    equal(s.call("PATCH", f"{pods}/{name}/status", status, MERGE).status, 200, f"status of {name}")


def node_of(s, name):
    return s.call("GET", f"{PODS}/{name}").json()["spec"].get("nodeName")


def bound(s, name):
    wait_until(f"{name} has a node", 15, lambda: node_of(s, name))
    return node_of(s, name)


def condition(s, name):
    conditions = s.call("GET", f"{PODS}/{name}").json()["status"].get("conditions", [])
    return next((c for c in conditions if c["type"] == "PodScheduled"), {})


def affinity(kind, **term):
    return {kind: {"requiredDuringSchedulingIgnoredDuringExecution": [
        {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}, **term}]}}


def test_pods_that_avoid_each_other_get_nodes_of_their_own(s):
    with scheduler(s, "one", "two"):
        for name in ("a", "b"):
            create(s, name, affinity=affinity("podAntiAffinity"))
        equal({bound(s, "a"), bound(s, "b")}, {"one", "two"}, "the nodes")
        create(s, "c", affinity=affinity("podAntiAffinity"))
        wait_until("it is said why c has no node", 15, lambda: condition(s, "c").get("message"))
        check("2 node(s) didn't match pod anti-affinity rules" in condition(s, "c")["message"], condition(s, "c"))
        equal(condition(s, "c").get("observedGeneration"), 1, "the generation that the condition describes")
        free = node_of(s, "a")
        s.call("DELETE", f"{PODS}/a?gracePeriodSeconds=0")
        equal(bound(s, "c"), free, "c gets the node of the pod that is gone")


def test_pods_are_spread(s):
    with scheduler(s, "one", "two"):
        spread = [{"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule",
                   "labelSelector": {"matchLabels": {"app": "web"}}}]
        # Without the constraint, all pods would get the node with more free capacity.
        large = [{"name": "c", "image": "i", "resources": {"requests": {"cpu": "3", "memory": "6Gi"}}}]
        create(s, "large", "/api/v1/namespaces/kube-system/pods", nodeName="two", containers=large)
        accept(s, "large", "/api/v1/namespaces/kube-system/pods")
        for i in range(6):
            create(s, f"p{i}", topologySpreadConstraints=spread)
        nodes = [bound(s, f"p{i}") for i in range(6)]
        equal(sorted(nodes), ["one"] * 3 + ["two"] * 3, "the nodes")


def test_a_pod_that_names_its_node_keeps_no_other_pod_off(s):
    whole = [{"name": "c", "image": "i", "resources": {"requests": {"cpu": "4"}}}]
    with scheduler(s, "one"):
        create(s, "chosen", nodeName="one", containers=whole)
        # Pods of other schedulers count at once.
        create(s, "first", containers=whole)
        equal(bound(s, "first"), "one", "the node")
        s.call("DELETE", f"{PODS}/first?gracePeriodSeconds=0")
        create(s, "other", containers=whole, schedulerName="other")
        equal(s.call("POST", f"{PODS}/other/binding", {"target": {"name": "one"}}).status, 201, "another scheduler binds a pod")
        create(s, "late", containers=whole)
        wait_until("it is said why the pod waits", 15, lambda: condition(s, "late").get("message"))
        check("Insufficient cpu" in condition(s, "late")["message"], condition(s, "late"))


def test_a_pod_waits_for_its_gates(s):
    with scheduler(s, "one"):
        create(s, "gated", schedulingGates=[{"name": "example.com/wait"}])
        create(s, "other")
        bound(s, "other")
        equal(node_of(s, "gated"), None, "the node of the gated pod")
        equal(condition(s, "gated")["reason"], "SchedulingGated", "its condition")
        equal(s.call("PATCH", f"{PODS}/gated", {"spec": {"schedulingGates": None}}, MERGE).status, 200, "the gate is removed")
        bound(s, "gated")


def test_a_pod_of_higher_priority_gets_room(s):
    def urgent(name, value):
        answer = s.call("POST", "/apis/scheduling.k8s.io/v1/priorityclasses", {"metadata": {"name": name}, "value": value})
        equal(answer.status, 201, f"PriorityClass {name}")

    with scheduler(s, "one"):
        urgent("urgent", 100)
        half = [{"name": "c", "image": "i", "resources": {"requests": {"cpu": "2"}}}]
        create(s, "first", containers=half)
        create(s, "second", containers=half, priorityClassName="urgent")
        bound(s, "first")
        bound(s, "second")
        create(s, "third", containers=half, priorityClassName="urgent")
        # No kubelet terminates the pod, so it stays until the test deletes it.
        wait_until("the victim is being deleted", 15,
                   lambda: "deletionTimestamp" in s.call("GET", f"{PODS}/first").json()["metadata"])
        first = s.call("GET", f"{PODS}/first").json()
        target = next(c for c in first["status"]["conditions"] if c["type"] == "DisruptionTarget")
        equal((target["status"], target["reason"], target["message"]),
              ("True", "PreemptionByScheduler", "default-scheduler: preempting to accommodate a higher priority pod"), "its condition")
        check("deletionTimestamp" not in s.call("GET", f"{PODS}/second").json()["metadata"], "the other pod stays")
        third = lambda: s.call("GET", f"{PODS}/third").json()
        wait_until("the pod says where it waits", 15, lambda: third()["status"].get("nominatedNodeName") == "one")
        events = lambda: s.call("GET", "/api/v1/namespaces/default/events").json()["items"]
        event = wait_until("there is an event", 15, lambda: next((e for e in events() if e["reason"] == "Preempted"), None))
        equal((event["involvedObject"]["name"], event["message"]),
              ("first", f"Preempted by pod {third()['metadata']['uid']} on node one"), "the event")
        s.call("DELETE", f"{PODS}/first?gracePeriodSeconds=0")
        equal(bound(s, "third"), "one", "the node")


def test_pods_of_a_namespace_with_a_label(s):
    with scheduler(s, "one", "two"):
        equal(s.call("POST", "/api/v1/namespaces", {"metadata": {"name": "red", "labels": {"team": "red"}}}).status, 201, "red")
        create(s, "there", "/api/v1/namespaces/red/pods", nodeName="two")
        accept(s, "there", "/api/v1/namespaces/red/pods")
        near = affinity("podAffinity", namespaceSelector={"matchLabels": {"team": "red"}})
        create(s, "near", affinity=near)
        equal(bound(s, "near"), "two", "the node")
        # A pod that waits for a namespace with the label is retried when a namespace gets that label.
        equal(s.call("POST", "/api/v1/namespaces", {"metadata": {"name": "blue"}}).status, 201, "blue")
        create(s, "there", "/api/v1/namespaces/blue/pods", nodeName="one")
        accept(s, "there", "/api/v1/namespaces/blue/pods")
        create(s, "waits", affinity=affinity("podAffinity", namespaceSelector={"matchLabels": {"team": "blue"}}))
        wait_until("it is said why the pod waits", 15, lambda: condition(s, "waits").get("message"))
        label = {"metadata": {"labels": {"team": "blue"}}}
        equal(s.call("PATCH", "/api/v1/namespaces/blue", label, MERGE).status, 200, "blue gets its label")
        equal(bound(s, "waits"), "one", "the node")


if __name__ == "__main__":
    main(globals())
