"""A tenant's hostile objects must not make the endpoints below /insight/v1 take much memory or processor time."""
import contextlib
import re

from backends import *
from test_insight import RBAC, ask, grant, make, pod
from test_store_admin import coxctl

MEGABYTE = 1_000_000


@contextlib.contextmanager
def at_most(s, what, mebibytes=100, seconds=2):
    def size(name):
        return int(re.search(name + r":\s*(\d+)", pathlib.Path(f"/proc/{s.process.pid}/status").read_text())[1]) >> 10

    memory, processor = size("VmHWM"), s.processor_seconds()
    yield
    memory, processor = size("VmHWM") - memory, s.processor_seconds() - processor
    # Sanitizers keep freed memory, and are much slower. They reserve terabytes of addresses.
    is_sanitized = size("VmSize") > 1 << 20
    check(is_sanitized or (memory <= mebibytes and processor <= seconds), f"{what} took {memory} MiB and {processor:.1f} s")


def test_who_can_does_not_repeat_long_names_for_each_subject(s):
    def bind(role, names, subjects):
        make(s, "roles", "default", role, RBAC, rules=[{"apiGroups": [""], "resources": [role], "verbs": ["get"], "resourceNames": names}])
        make(s, "rolebindings", "default", role, RBAC, roleRef={"kind": "Role", "name": role},
             subjects=[{"kind": "User", "name": f"u{i}"} for i in range(subjects)])

    bind("pods", ["x" * MEGABYTE, "web"], 300)
    bind("services", [f"{i}" + "x" * 1000 for i in range(20)], 1000)
    with at_most(s, "who-can"):
        answers = [ask(s, "who-can", verb="get", kind=kind) for kind in ("pods", "services")]
    equal([one["onlyNames"] for one in answers[0]["grants"] if one["subject"]["name"] == "u0"], [["web"]], "the names that an object can have")
    equal([answer["cut"] for answer in answers], [False, True], "an answer that would be too large is cut")


def test_find_is_linear_for_a_word_that_almost_matches_everywhere(s):
    word = "a" * 240 + "ba"
    for i in range(30):
        make(s, "configmaps", "default", f"{word}{i}", data={"k": "a" * MEGABYTE})
    with at_most(s, "find"):
        equal(ask(s, "find", q=word, kinds="cm")["found"], 30, "the objects")


def test_why_does_not_copy_a_long_name_for_each_node(s):
    connection = s.connect()
    for i in range(200):
        equal(s.call("POST", "/api/v1/nodes", {"metadata": {"name": f"n{i}"}}, connection=connection).status, 201, "a node")
    pod(s, "default", "p", volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "x" * MEGABYTE}}])
    with at_most(s, "why"):
        answer = ask(s, "why", kind="pod", namespace="default", name="p")
    equal(([one["reason"] for one in answer["findings"]], len(json.dumps(answer)) < 20_000), (["MissingClaim", "Unschedulable"], True), "the answer")


def test_a_caller_without_roles_causes_no_scan_of_the_history(s):
    for i in range(8):
        make(s, "configmaps", "default", f"m{i}", data={"k": base64.b64encode(os.urandom(700_000)).decode()})
    wait_until("the history is written", 30, lambda: sum(file.stat().st_size for file in (s.data / "history").glob("*.seg")) > 4 * MEGABYTE, 0.02)

    def bytes_read(query):
        def total():
            return int(re.search(r"rchar: (\d+)", pathlib.Path(f"/proc/{s.process.pid}/io").read_text())[1])
        before = total()
        s.call("GET", f"/insight/v1/{query}", headers={"Impersonate-User": "eve"})
        return total() - before

    equal([bytes_read(query) // MEGABYTE for query in ("changes", "changes?namespace=default", "undo")], [0, 0, 0],
          "the megabytes that the server has read")


def test_long_names_of_a_tenant_do_not_break_the_tree_of_a_node(s):
    node = make(s, "nodes", "", "n")
    owned = {"ownerReferences": [{"apiVersion": "v1", "kind": "Node", "name": "n", "uid": node["metadata"]["uid"]}]}
    for i in range(10):
        make(s, "persistentvolumeclaims", "default", f"c{i}", metadata=owned,
             spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1"}}, "volumeName": f"{i}" + "x" * MEGABYTE})
    check(len(json.dumps(ask(s, "tree", kind="node", name="n"))) < 20_000, "the size of the answer")


def test_why_examines_a_dependent_once_however_often_it_names_its_owner(s):
    def named_often(owner):
        return [{"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": f"n{i}", "uid": owner["metadata"]["uid"]} for i in range(990)]

    def spec(*args):
        return {"replicas": 0, "selector": {"matchLabels": {"a": "b"}},
                "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i", "args": args}]}}}

    deployment = make(s, "deployments", "default", "d", "/apis/apps/v1", spec=spec())
    deleted = make(s, "configmaps", "default", "c", metadata={"finalizers": ["foregroundDeletion"] * 20})
    for i in range(5):
        make(s, "replicasets", "default", f"r{i}", "/apis/apps/v1", {"ownerReferences": named_often(deployment) + named_often(deleted)},
             spec=spec("\\" * 200_000))
    equal(s.call("DELETE", MAPS + "/c").status, 200, "the deletion")
    for kind, name in (("deploy", "d"), ("cm", "c")):
        with at_most(s, f"why {kind}"):
            ask(s, "why", kind=kind, namespace="default", name=name)


def test_why_does_not_look_up_a_long_owner_for_each_finding(s):
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "x" * MEGABYTE, "uid": "u", "controller": True}
    make(s, "nodes", "", "n1", status={"conditions": [{"type": "Ready", "status": "True"}]})
    make(s, "pods", "default", "p", metadata={"ownerReferences": [owner]}, spec={
        "nodeName": "n1", "containers": [{"name": "c", "image": "i"}], "readinessGates": [{"conditionType": f"g{i}"} for i in range(11_000)]})
    container = {"name": "c", "image": "i", "imageID": "", "restartCount": 0, "ready": True, "started": True, "state": {"running": {}}}
    patch(s, "/api/v1/namespaces/default/pods/p/status", {"status": {"phase": "Running", "containerStatuses": [container]}})
    with at_most(s, "why"):
        equal(ask(s, "why", kind="pod", namespace="default", name="p")["findings"][0]["reason"], "ReadinessGate", "the cause")


def test_the_roles_of_another_namespace_do_not_use_up_the_time_of_a_user(s):
    make(s, "namespaces", "", "shop")
    make(s, "configmaps", "shop", "checkout")
    grant(s, "bob", "shop", ["configmaps"])
    grant(s, "trap", "default", ["*"], ["get"], [f"n{i:05}" for i in range(19_000)], user="bob")
    equal([one["name"] for one in ask(s, "find", "bob", q="checkout")["results"]], ["checkout"], "the results")
    connection = s.connect()
    for i in range(100):
        s.put_map(f"n{i:05}", {}, connection=connection)
    check(0 < len(ask(s, "find", "bob", q="n000", limit=200)["results"]) < 100, "long rules are compared with few objects")


def test_coxctl_does_not_copy_a_long_name_for_each_permission(s):
    grant(s, "eve", "default", ["pods"], ["get"] * 100, ["x" * MEGABYTE])
    check("32 MiB" in coxctl(s, "auth", "can-i", "--list", "--as=eve", code=1), "the rules are refused")


if __name__ == "__main__":
    main(globals())
