#!/usr/bin/env python3
"""A node must not exhaust the api-server, erase the history or the Events of others, or act through an administrator's commands."""
import concurrent.futures

from backends import *
from test_history import history
from test_insight import ask, make, pod
from test_insight_costs import at_most
from test_store_admin import coxctl

KUBELET = {"Impersonate-User": "system:node:n", "Impersonate-Group": "system:nodes"}
PROXY = {"Impersonate-User": "system:kube-proxy"}
NODE = "/api/v1/nodes/n"
TAINTS = [{"key": "quarantine", "effect": "NoSchedule"}]
FLAGS = {"test_a_flood_of_a_node_displaces_no_history": ["--history-max-mib", "4"]}


def patch_as(s, sender, path, body):
    return s.call("PATCH", path, body, {**sender, "Content-Type": "application/merge-patch+json"}).status


def add_event(s, sender, ns, name, message, context=None):
    event = {"metadata": {"name": name}, "involvedObject": {"namespace": ns}, "message": message,
             "source": {"host": "n"}, "reportingComponent": "kube-proxy"}
    return s.call("POST", f"/api/v1/namespaces/{ns}/events", event, sender, context).status


def test_a_refused_pod_tells_a_node_nothing_about_its_namespace(s):
    def refusal(account):
        body = {"metadata": {"name": "p"}, "spec": {"serviceAccountName": account, "containers": [{"name": "c", "image": "i"}]}}
        return s.call("POST", "/api/v1/namespaces/default/pods?dryRun=All", body, KUBELET).json()["message"]
    equal(refusal("missing"), refusal("default"), "the answer for a missing ServiceAccount")


def test_a_forecast_for_a_huge_node_takes_little_memory(s):
    make(s, "nodes", "", "n", status={"allocatable": {"pods": "1000000000"}})
    for metadata, image in (({}, "x" * 31_000), ({"labels": {f"{i:x}": "" for i in range(1900)}}, "x")):
        spec = {"containers": [{"name": "c", "image": image}], "tolerations": [{"operator": "Exists"}]}
        workload = {"pod": {"metadata": {"namespace": "default", **metadata}, "spec": spec}, "replicas": 1_000_000}
        with at_most(s, "placement"):
            answer = s.call("POST", "/insight/v1/placement", {"workloads": [workload] * 3}, PROXY).json()
        first = answer["workloads"][0]
        check(first["placed"] > 0 and "pods were not tried" in first["message"], answer)


def test_a_flood_of_a_node_displaces_no_history(s):
    def noise():
        return base64.b64encode(os.urandom(100_000)).decode()

    history(s, "m")
    make(s, "nodes", "", "n")
    pod(s, "default", "p", nodeName="n")
    pod(s, "default", "deleted", nodeName="n")
    equal(s.call("DELETE", "/api/v1/namespaces/default/pods/deleted?gracePeriodSeconds=0", headers=KUBELET).status, 200, "the deletion")
    add_event(s, PROXY, "kube-public", "e", "")
    for _ in range(20):
        equal([patch_as(s, KUBELET, "/api/v1/namespaces/default/pods/p/status", {"status": {"message": noise()}}),
               patch_as(s, KUBELET, NODE + "/status", {"status": {"nodeInfo": {"osImage": noise()}}}),
               patch_as(s, PROXY, "/api/v1/namespaces/kube-public/events/e", {"message": noise()})], [200] * 3, "the flood")
    s.stop()  # writes all changes
    s.start()
    check(history(s, "n", kind="node")["items"][-2].get("unreadable"), "the history was full, and the node has lost its first values")
    equal(len(ask(s, "undelete", kind="pod", namespace="default", name="deleted")["steps"]), 1, "the steps for the deleted pod")


def test_a_node_leaves_room_for_the_events_of_others(s):
    def add_as(subject, ns, name, size):
        context = s.tls(None)  # the share is that of the real sender, so impersonation would not do
        context.load_cert_chain(*issue(s, subject, ca="client-ca"))
        return add_event(s, {}, ns, name, "x" * size, context)

    for name, daemon in (("kubelet", "/O=system:nodes/CN=system:node:{}"), ("proxy", "/O=coxswain:on:{}/CN=system:kube-proxy")):
        equal([add_as(daemon.format("n"), "default", f"{name}{i}", 1_100_000) for i in range(3)], [201, 201, 403], f"the events of the {name}")
        equal([add_as(daemon.format("other"), "default", name, 1), add_as(daemon.format("n"), "kube-public", name, 1)], [201, 201],
              "another node, and another namespace")

    context = s.tls(None)
    context.load_cert_chain(*issue(s, "/O=system:nodes/CN=system:node:hasty", ca="client-ca"))
    with concurrent.futures.ThreadPoolExecutor(24) as pool:
        codes = list(pool.map(lambda i: add_event(s, {}, "kube-system", f"e{i}", "x" * 1_100_000, context), range(24)))
    check(2 <= codes.count(201) <= 4, f"concurrent requests have the same share: {codes}")


def test_a_node_cannot_make_apply_remove_its_taints(s):
    owner = {"manager": "kubectl", "operation": "Apply", "apiVersion": "v1", "fieldsType": "FieldsV1", "fieldsV1": {"f:spec": {"f:taints": {}}}}
    forged = {"annotations": {"kubectl.kubernetes.io/last-applied-configuration": json.dumps({"spec": {"taints": TAINTS}})}}
    equal(s.call("POST", "/api/v1/nodes", {"metadata": {"name": "n", **forged}}, KUBELET).status, 403, "the registration")
    make(s, "nodes", "", "n")
    patch(s, NODE, {"spec": {"taints": TAINTS}})
    equal([patch_as(s, KUBELET, path, {"metadata": forged}) for path in (NODE, NODE + "/status")], [403, 403], "the annotation")
    equal(patch_as(s, KUBELET, NODE, {"metadata": {"annotations": {"a": "b"}, "managedFields": [owner]}}), 200,
          "another annotation, and forged owners")
    applied = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n"}, "spec": {"taints": TAINTS}}
    answer = s.call("PATCH", NODE + "?fieldManager=kubectl", applied, {**KUBELET, "Content-Type": "application/apply-patch+yaml"})
    check("kubectl" not in [one["manager"] for one in answer.json()["metadata"]["managedFields"]], answer.body)
    (s.home / "node.json").write_text(json.dumps({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n", "labels": {"rack": "7"}}}))
    coxctl(s, "apply", "--server-side", "-f", s.home / "node.json")
    equal(s.call("GET", NODE).json()["spec"].get("taints"), TAINTS, "the taints")


def test_a_node_cannot_fill_its_objects_so_that_others_cannot_change_them(s):
    make(s, "nodes", "", "n")
    pod(s, "default", "p", nodeName="n")
    for path, status in (
            (NODE, lambda n: {"volumesAttached": [{}] * n}),
            ("/api/v1/namespaces/default/pods/p", lambda n: {"conditions": [{"type": "a", "status": "True"}] * n})):
        fits, too_many = 0, 65536
        while too_many - fits > 1:
            middle = (fits + too_many) // 2
            fits, too_many = (middle, too_many) if patch_as(s, KUBELET, path + "/status", {"status": status(middle)}) == 200 else (fits, middle)
        check(100 < fits < 10_000, f"{path} takes {fits} elements")
    equal(patch_as(s, {}, NODE, {"spec": {"taints": TAINTS}}), 200, "a taint")


def test_an_administrator_can_change_an_object_that_its_writer_has_filled(s):
    writer = user(s, "writer", {"apiGroups": [""], "resources": ["nodes/status"], "verbs": ["patch"]})
    make(s, "nodes", "", "n")
    fits, too_many = 0, 65536
    while too_many - fits > 1:
        middle = (fits + too_many) // 2
        answer = s.call("PATCH", NODE + "/status", {"status": {"volumesAttached": [{}] * middle}}, {"Content-Type": "application/merge-patch+json"}, writer)
        fits, too_many = (middle, too_many) if answer.status == 200 else (fits, middle)
    equal(patch_as(s, {}, NODE, {"spec": {"taints": TAINTS}}), 200, f"a taint beside {fits} elements")


def test_a_node_cannot_write_versions_of_a_pod_by_shortening_its_grace_period(s):
    pod(s, "default", "p", nodeName="n")
    equal([s.call("DELETE", f"/api/v1/namespaces/default/pods/p?gracePeriodSeconds={seconds}", headers=KUBELET).status for seconds in (30, 29, 30, 0)],
          [200, 403, 200, 200], "the deletions")


def test_a_node_cannot_write_versions_of_a_pod_by_deleting_it_again(s):
    pod(s, "default", "p", nodeName="n")
    path = "/api/v1/namespaces/default/pods/p"
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "p"}}
    equal(s.call("POST", path + "/eviction", eviction, KUBELET).status, 201, "the first eviction")
    equal(patch_as(s, KUBELET, path + "/status", {"status": {"conditions": None}}), 200, "the removal of the condition")
    before = s.call("GET", path).json()
    equal(s.call("POST", path + "/eviction", eviction, KUBELET).status, 201, "the second eviction")
    equal([s.call("DELETE", f"{path}?propagationPolicy={policy}", headers=KUBELET).status for policy in ("Orphan", "Foreground")], [403, 403], "the deletions")
    equal(s.call("GET", path).json(), before, "the pod")
    s.call("DELETE", path + "?propagationPolicy=Foreground")
    equal(s.call("DELETE", path + "?gracePeriodSeconds=0", headers=KUBELET).status, 200, "the kubelet's deletion after that of a user")


def test_a_node_leaves_room_for_the_writes_of_others(s):
    make(s, "nodes", "", "n", metadata={"labels": {"rack": "7"}}), pod(s, "default", "p", nodeName="n")
    conditions = [{"type": f"{i}" + "x" * 7_000, "status": "True"} for i in range(100)]
    for path, status in ((NODE, {"conditions": conditions}), ("/api/v1/namespaces/default/pods/p", {"message": "x" * 1_400_000})):
        equal(patch_as(s, KUBELET, path + "/status", {"status": status}), 413, path)
    conditions = [{"type": f"a{i}." + ("x" * 59 + ".") * 3 + "io/" + "y" * 60, "status": "True"} for i in range(300)]
    body = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "status": {"conditions": conditions}}
    statuses = {s.call("PATCH", f"{path}/status?fieldManager=m{i}", body, {**KUBELET, "Content-Type": "application/apply-patch+yaml"}).status for i in range(20)}
    check(statuses == {200, 413} and len(s.call("GET", path).body) < 1_100_000, f"the applies of many managers: {statuses}")


def test_a_node_cannot_erase_the_managers_of_its_node(s):
    make(s, "nodes", "", "n", metadata={"labels": {"rack": "7"}})
    conditions = [{"type": f"{i}" + "x" * 450} for i in range(2_000)]
    equal(patch_as(s, KUBELET, NODE + "/status", {"status": {"conditions": conditions}}), 413, "a status with large managedFields")
    check("f:rack" in json.dumps(s.call("GET", NODE).json()["metadata"]["managedFields"]), "the owner of the label")


def test_a_node_cannot_annotate_its_pods(s):
    pod(s, "default", "p", nodeName="n")
    path = "/api/v1/namespaces/default/pods/p/status"
    equal(patch_as(s, KUBELET, path, {"metadata": {"annotations": {"k8s.v1.cni.cncf.io/networks": "private"}}}), 403, "an annotation")
    equal(s.call("PUT", path, s.call("GET", path).json(), KUBELET).status, 200, "the whole pod")


def test_suggested_commands_quote_the_name_of_an_object(s):
    history(s, "m")
    add_event(s, KUBELET, "default", "$(id)", "")
    for endpoint, command in (("undelete", "undo"), ("undo", "delete")):
        message = ask(s, endpoint, status=409, kind="events", namespace="default", name="$(id)")["message"]
        check(f"`coxctl {command} 'events/$(id)'`" in message, message)


if __name__ == "__main__":
    main(globals())
