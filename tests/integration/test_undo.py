#!/usr/bin/env python3
"""delete --preview, undo, undelete, timelines, snapshots of the past and clones, with a real controller-manager and without kubelets."""
import contextlib
import pty
import re
import shutil

from backends import *
from test_history import history
from test_insight import ask, grant, make
from test_sealing import encoded
from test_store_admin import coxctl
from test_why import add_node, daemons

APPS, DEFINITIONS = "/apis/apps/v1", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
CORE, WEB = "/api/v1/namespaces/default", APPS + "/namespaces/default/deployments/web"
POD = {"containers": [{"name": "c", "image": "web:1"}]}


def get(s, path):
    answer = s.call("GET", path)
    return answer.json() if answer.status == 200 else None


def until(what, condition):
    wait_until(what, 60, condition, 0.03)


def deploy(s, ns, replicas):
    make(s, "deployments", ns, "web", APPS,
         spec={"replicas": replicas, "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": POD}})
    until("the pods exist", lambda: len(get(s, f"/api/v1/namespaces/{ns}/pods?labelSelector=a")["items"]) == replicas)


def owned_by(*owners):
    return {"ownerReferences": [{"apiVersion": one["apiVersion"], "kind": one["kind"], "name": one["metadata"]["name"], "uid": one["metadata"]["uid"]}
                                for one in owners]}


def on_terminal(s, answer, *arguments, meanwhile=None):
    """Returns the exit code and the output. `meanwhile` is called while the command waits for the answer."""
    master, slave = pty.openpty()
    process = subprocess.Popen([pathlib.Path(s.binary).with_name("coxctl"), "--kubeconfig", s.data / "kubeconfig/admin.conf", *arguments],
                               stdin=slave, stdout=slave, stderr=slave)
    os.close(slave)
    out = b""
    if meanwhile:
        while b"Continue?" not in out:
            out += os.read(master, 4096)
        meanwhile()
    os.write(master, answer.encode() + b"\n")
    try:
        while part := os.read(master, 4096):
            out += part
    except OSError:
        pass
    os.close(master)
    return process.wait(60), out.decode()


def test_undo_leaves_later_changes_alone(s):
    def state():
        spec = get(s, WEB)["spec"]
        return spec["replicas"], spec["template"]["spec"]["containers"][0]["image"]

    def release(image, replicas, *flags):
        coxctl(s, "patch", "deploy/web", "-p", json.dumps({"spec": {"replicas": replicas, "template": {"spec": {"containers": [{"name": "c", "image": image}]}}}}), *flags)
    history(s, "web")
    grant(s, "jane", "default", ["deployments"], ["get", "patch"])
    grant(s, "reader", "default", ["deployments"], ["get"])
    with daemons(s, "controller-manager"):
        deploy(s, "default", 1)
        first = "@" + get(s, WEB)["metadata"]["resourceVersion"]
        check("no earlier version" in coxctl(s, "undo", "deploy/web", code=1), "a creation is not undone")
        release("web:2", 1, "--as=jane")
        coxctl(s, "scale", "deploy/web", "--replicas=2")
        until("the controller has written", lambda: get(s, WEB)["status"].get("observedGeneration") == 3)
        check('image: "web:2" -> "web:1"' in coxctl(s, "undo", "--as=jane", "--dry-run"), "the plan")
        check("--yes" in coxctl(s, "undo", "--as=jane", code=1), "a script must confirm")
        equal(on_terminal(s, "n", "undo", "--as=jane")[0], 1, "a refusal on the terminal")
        check("cannot patch" in coxctl(s, "undo", "deploy/web", "--as=reader", code=1), "the plan gives no permission")
        ask(s, "undo", "eve", 403, kind="deploy", namespace="default", name="web")
        equal(state(), (2, "web:2"), "nothing has changed so far")
        equal(on_terminal(s, "y", "undo", "--as=jane")[0], 0, "a confirmation")
        equal(state(), (2, "web:1"), "only jane's change is gone")

        release("web:3", 3, "--as=jane")
        coxctl(s, "scale", "deploy/web", "--replicas=4")
        check("--partial" in coxctl(s, "undo", "-y", "--as=jane", code=1), "a conflict stops the command")
        check("Conflict: spec.replicas" in coxctl(s, "undo", "-y", "--as=jane", "--partial"), "the conflict is named")
        equal(state(), (4, "web:1"), "the later value stays")
        stale = ask(s, "undo", kind="deploy", namespace="default", name="web")["steps"][0]
        coxctl(s, "label", "deploy/web", "new=yes")
        equal(s.call("PATCH", stale["path"], json.dumps(stale["body"]), {"Content-Type": stale["contentType"]}).status, 409, "an old plan")
        coxctl(s, "undo", "deploy/web", first)
        equal((state(), get(s, WEB)["metadata"].get("labels")), ((1, "web:1"), None), "all changes since a revision")


def test_several_objects(s):
    def apply(value):
        (s.home / "set.json").write_text("".join(json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": {"a": value}}) for name in "abc"))
        coxctl(s, "apply", "-f", s.home / "set.json", "--set", "s")
    apply("1")
    apply("2")
    check("belongs to a set" in coxctl(s, "undo", "cm/a", "--dry-run"), "undo says that it takes back only a part of a set")
    coxctl(s, "delete", "cm", "a", "b", "c")
    coxctl(s, "undelete", "cm", "a", "b")
    coxctl(s, "delete", "cm", "a")
    coxctl(s, "undelete", "cm/a", "cm/c")
    check(all(get(s, f"{CORE}/configmaps/{name}") for name in "abc"), "all objects are back")


def test_undo_takes_back_a_whole_command(s):
    def apply(values, *more):
        objects = [{"apiVersion": "v1", "kind": "Secret" if name == "key" else "ConfigMap", "metadata": {"name": name},
                    "stringData" if name == "key" else "data": {"a": value}} for name, value in values.items()]
        (s.home / "set.json").write_text("".join(json.dumps(one) for one in [*objects, *more]))
        coxctl(s, "apply", "-f", s.home / "set.json", "--set", "s", "-n", "shop")

    def state():
        return {one["metadata"]["name"]: one["data"]["a"] for kind in ("configmaps", "secrets")
                for one in get(s, f"{shop}/{kind}")["items"] if "a" in one.get("data", {})}
    shop = "/api/v1/namespaces/shop"
    history(s, "web")
    coxctl(s, "create", "namespace", "shop")
    check("may hold data" in coxctl(s, "undo", "--dry-run"), "the plan for a new namespace")
    check("Nothing was changed" in coxctl(s, "undo", "-y", code=1) and "deletionTimestamp" not in get(s, shop)["metadata"], "it stays")
    apply({"changed": "1", "pruned": "1", "same": "1", "key": "1"})
    first = state()
    apply({"changed": "2", "new": "2", "same": "1", "key": "2"}, {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}, "spec": {"type": "NodePort", "ports": [{"port": 80}]}})
    second = state()
    equal([plan["action"] for plan in json.loads(coxctl(s, "undo", "--dry-run", "-o", "json"))["plans"]],
          ["undelete", "undo", "undo", "undo", "delete", "delete"], "the plans, with one for the parent of the set")
    check("--yes" in coxctl(s, "undo", code=1) and state() == second, "a script must confirm")
    check("--delete-created" in coxctl(s, "undo", "-y", code=1) and state() == second, "it must also confirm deletions")
    coxctl(s, "undo", "-y", "--delete-created")
    equal((state(), get(s, shop + "/services/web")), (first, None), "the state after the undo")
    coxctl(s, "undo", "-y", "--delete-created")
    equal((state(), get(s, shop + "/services/web") is None), (second, False), "the state after the second undo")

    grant(s, "jane", "shop", ["configmaps"], ["get", "patch"])
    apply({"changed": "3", "newer": "3", "same": "1", "key": "2"})
    coxctl(s, "label", "cm/newer", "owner=jane", "-n", "shop", "--as=jane")
    third = state()
    check("--partial" in coxctl(s, "undo", "-y", code=1) and state() == third, "another user's change of a new object stops the command")
    coxctl(s, "undo", "-y", "--partial", "--delete-created")
    equal(state(), {**second, "newer": "3"}, "that object stays")


def test_undo_destroys_no_work_of_others(s):
    def send(method, path, body=None, command="", user=None):
        headers = {"Kubectl-Session": command, **({"Impersonate-User": user} if user else {}),
                   **({"Content-Type": "application/merge-patch+json"} if method == "PATCH" else {})}
        answer = s.call(method, path, body, headers=headers)
        check(answer.status < 300, f"{method} {path}: {answer.body}")
    maps = CORE + "/configmaps"
    history(s, "web")
    grant(s, "jane", "default", ["configmaps", "pods", "persistentvolumeclaims"], ["get", "patch", "create", "delete"])

    coxctl(s, "create", "configmap", "a")
    code, said = on_terminal(s, "y", "undo", meanwhile=lambda: send("PATCH", maps + "/a", {"data": {"jane": "1"}}, user="jane"))
    check(code == 1 and get(s, maps + "/a"), f"a change during the question keeps the object: {said}")

    for command, key, user in (("1", "x", None), ("", "y", "jane"), ("1", "z", None)):
        send("PATCH", maps + "/a", {"data": {key: "1"}}, command, user)
    coxctl(s, "undo", "-y")
    equal(get(s, maps + "/a")["data"], {"jane": "1", "y": "1"}, "a change between two writes of the command stays")

    coxctl(s, "delete", "cm", "a")
    send("POST", maps, {"metadata": {"name": "a"}}, user="jane")
    send("DELETE", maps + "/a", user="jane")
    coxctl(s, "undo", "-y", code=1)
    equal(get(s, maps + "/a"), None, "another user's version")

    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1"}}}
    for kind, name, spec, why in (("persistentvolumeclaims", "data", claim, "may hold data"), ("pods", "adopted", POD, "is older")):
        make(s, kind, "default", name, spec=spec)
        coxctl(s, "create", "configmap", name)
        send("PATCH", f"{CORE}/{kind}/{name}", {"metadata": owned_by(get(s, f"{maps}/{name}"))}, user="jane")
        check(why in coxctl(s, "undo", "--dry-run"), f"the plan names a dependent that {why}")
        coxctl(s, "undo", "-y", "--delete-created", code=1)

    grant(s, "bob", "default", ["configmaps"], ["get", "create", "delete"])
    coxctl(s, "create", "configmap", "bobs", "--as=bob")
    code, said = on_terminal(s, "y", "undo", "--as=bob", meanwhile=lambda: send(
        "POST", CORE + "/pods", {"metadata": {"name": "janes", **owned_by(get(s, maps + "/bobs"))}, "spec": POD}, user="jane"))
    check(code == 1 and get(s, maps + "/bobs"), f"another user's dependent appears during the question: {said}")
    said = coxctl(s, "undo", "--dry-run", "--as=bob")
    check("that you may not read" in said and "janes" not in said, f"the hidden dependent is not named: {said}")
    send("DELETE", maps + "/bobs", user="jane")
    coxctl(s, "undo", "-y", "--as=bob")

    send("PATCH", maps + "/data", {"data": {"drained": "1"}}, "2")
    send("POST", CORE + "/pods/adopted/eviction", {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "adopted"}}, "2")
    equal([plan["object"]["name"] for plan in json.loads(coxctl(s, "undo", "--dry-run", "-o", "json"))["plans"]], ["data"], "an eviction is not taken back")
    send("POST", maps, {"metadata": {"name": "brief"}}, "3")
    send("DELETE", maps + "/brief", None, "3")
    check("no change" in coxctl(s, "undo", "-y", code=1), "an object that the command has created and deleted stays away")
    send("DELETE", maps + "/adopted", None, "4")
    send("POST", maps, {"metadata": {"name": "adopted"}}, "4")
    check("created it again" in coxctl(s, "undo", "--dry-run"), "a replaced object")


def test_undo_brings_back_what_was_deleted_before_its_namespace_and_definition(s):
    definition = {"group": "a.test", "scope": "Namespaced", "names": {"plural": "things", "kind": "Thing"},
                  "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]}
    objects = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}},
               {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": "things.a.test"}, "spec": definition},
               {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "key", "namespace": "shop"}, "stringData": {"a": "b"}},
               {"apiVersion": "a.test/v1", "kind": "Thing", "metadata": {"name": "one", "namespace": "shop"}}]
    history(s, "web")
    with daemons(s, "controller-manager"):
        for verb, order in (("apply", objects[:2]), ("apply", objects), ("delete", objects[::-1])):
            until("the kind is served", lambda: len(order) == 2 or get(s, "/apis/a.test/v1"))
            (s.home / "all.json").write_text("".join(map(json.dumps, order)))
            coxctl(s, verb, "-f", s.home / "all.json")
        until("the kind is gone", lambda: not get(s, "/apis/a.test/v1"))
        coxctl(s, "undo", "-y")
    check(get(s, "/api/v1/namespaces/shop/secrets/key")["data"] and get(s, "/apis/a.test/v1/namespaces/shop/things/one"), "the objects are back")


def test_the_log_of_a_deleted_pod_tells_nothing_about_nodes(s):
    add_node(s, "n", "2")
    patch(s, "/api/v1/nodes/n/status", {"status": {"addresses": [{"type": "InternalIP", "address": "127.0.0.77"}], "daemonEndpoints": {"kubeletEndpoint": {"Port": 1}}}})
    present, missing = (s.call("GET", f"{CORE}/pods/p/log?deletedUID=u&container=c&node={node}") for node in ("n", "absent"))
    equal((present.status, present.body), (400, missing.body), "the answer for a node that exists")


def test_a_command_is_told_by_its_id(s):
    def written(user=None):
        return [(one["type"], one["object"]["name"]) for one in ask(s, "last-command", user)["objects"]]

    def send(command, method, name, user=None):
        headers = {**({"Kubectl-Session": command} if command else {}), **({"Impersonate-User": user} if user else {})}
        answer = s.call(method, CORE + "/configmaps" + ("" if method == "POST" else f"/{name}"), {"metadata": {"name": name}}, headers=headers)
        check(answer.status < 300, f"{method} {name}: {answer.status}")
    history(s, "web")
    grant(s, "eve", "default", ["configmaps"], ["create"])
    for command, method, name, user in [("1", "POST", "old", None), ("2", "POST", "a", None), ("3", "POST", "beside", None), ("2", "POST", "eves", "eve"),
                                        ("2", "POST", "brief", None), ("2", "DELETE", "brief", None), ("2", "DELETE", "old", None)]:
        send(command, method, name, user)
    equal(written(), [("created", "a"), ("deleted", "old")], "the objects of the last command")
    ask(s, "last-command", "eve", status=403)
    for name in "xy":
        send("", "POST", name)
    equal(written(), [("created", "y")], "a request without an ID stands alone")


def test_deleted_pods_are_shown_only_to_the_users_of_their_namespace(s):
    def names(user=None, **query):
        return [one["pod"]["metadata"]["name"] for one in ask(s, "deleted-pods", user, namespace="shop", **query)["items"]]

    def delete(name, **spec):
        make(s, "pods", "shop", name, spec={**POD, **spec})
        coxctl(s, "label", "pod", name, f"app={name}", "-n", "shop")
        coxctl(s, "delete", "pod", name, "-n", "shop", "--force")
    history(s, "web")
    with daemons(s, "controller-manager"):
        coxctl(s, "create", "namespace", "shop")
        until("the account exists", lambda: get(s, "/api/v1/namespaces/shop/serviceaccounts/default"))
        for name in ("a", "b"):
            delete(name, nodeName="n")
        delete("pending")
        equal([names(), names(labelSelector="app=a"), names(name="b"), names(limit=1)], [["b", "a"], ["a"], ["b"], ["b"]], "the pods")
        ask(s, "deleted-pods", "eve", status=403, namespace="shop")
        coxctl(s, "delete", "namespace", "shop")
        coxctl(s, "create", "namespace", "shop")
    grant(s, "eve", "shop", ["pods"])
    equal(names("eve"), [], "the pods that a new tenant sees")


def test_an_owner_and_its_timeline(s):
    history(s, "web")
    with daemons(s, "controller-manager"):
        deploy(s, "default", 21)
        pod = get(s, CORE + "/pods")["items"][0]["metadata"]
        other = make(s, "configmaps", "default", "other")
        make(s, "configmaps", "default", "own", metadata=owned_by(get(s, WEB)))
        make(s, "configmaps", "default", "shared", metadata=owned_by(get(s, WEB), other))
        for name, uid in (("ours", pod["uid"]), ("foreign", "x")):
            make(s, "events", "default", name, involvedObject={"kind": "Pod", "namespace": "default", "name": pod["name"], "uid": uid}, reason=name)
            s.call("DELETE", f"{CORE}/events/{name}")
        query = {"kind": "deploy", "namespace": "default", "name": "web"}
        for propagation, wanted in (("Background", (24, 1)), ("Orphan", (1, 3))):
            preview = ask(s, "deletion-preview", propagation=propagation, **query)
            equal((preview["total"], preview["keptDependents"]), wanted, propagation)
        grant(s, "jane", "default", ["deployments"], ["get"])
        equal(ask(s, "deletion-preview", "jane", **query)["total"], 1, "hidden objects are not counted")
        code, text = on_terminal(s, "n", "delete", "deploy/web")
        check(code == 1 and "would remove 24 objects" in text and get(s, WEB), f"a large cascade asks: {text}")

        coxctl(s, "delete", "deploy/web", "--cascade=foreground")
        until("the cascade has ended", lambda: not get(s, CORE + "/configmaps/own") and not get(s, CORE + "/pods")["items"])
        timeline = coxctl(s, "events", "deploy/web", "--since", "2d")
        check(re.search(rf"pod/{pod['name']} .* ours:", timeline) and re.search(rf"pod/{pod['name']} .* deleted", timeline)
              and "foreign" not in timeline and "configmap/other" not in timeline, timeline)
        equal({item["object"]["kind"] for item in ask(s, "timeline", "jane", **query)["items"]}, {"Deployment"}, "jane's timeline")
        equal([line for line in coxctl(s, "undo", "-y").splitlines() if line.endswith(" created")],
              ["configmap/own -n default created", "deployment.apps/web -n default created"], "the last deletion is taken back")
        equal(get(s, CORE + "/configmaps/own")["metadata"]["ownerReferences"], owned_by(get(s, WEB))["ownerReferences"], "the new owner")
        until("the pods are back", lambda: len(get(s, CORE + "/pods")["items"]) == 21)

        make(s, "events", "kube-public", "far", involvedObject={"kind": "Pod", "namespace": "kube-public", "name": "p"}, reason="far")
        until("the Events of all namespaces", lambda: re.search(r"kube-public .* pod/p .* far:", coxctl(s, "events", "--since", "2d", "-A")))
        timeline = coxctl(s, "events", "--since", "2d")
        check(" ours:" in timeline and " foreign:" in timeline and " far:" not in timeline, timeline)
        grant(s, "joe", "kube-public", ["events"], ["list"])
        equal([item["reason"] for item in ask(s, "timeline", "joe", namespace="kube-public")["items"]], ["far"], "joe's Events")
        for ns in ("default", ""):
            ask(s, "timeline", "joe", status=403, namespace=ns)


def test_delete_asks_when_it_cannot_tell_what_is_lost(s):
    for i in range(51):
        make(s, "configmaps", "default", f"many-{i}", metadata={"labels": {"many": "yes"}})
    code, text = on_terminal(s, "n", "delete", "cm", "-l", "many")
    check(code == 1 and "Only the first 50" in text and get(s, CORE + "/configmaps/many-0"), f"too many objects: {text}")

    def forward(request):
        if request.path.startswith("/insight/"):
            return request.reply({"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": status, "message": "busy"}, status)
        answer = s.call(request.command, request.path)
        request.reply(answer.json(), answer.status)
    proxy = Backend(forward)
    for status, asks in ((500, True), (403, False), (404, False)):
        code, text = on_terminal(s, "n", "delete", "cm", "many-0" if status != 404 else "many-1", "--wait=false", f"--server=http://127.0.0.1:{proxy.port}")
        equal((code, "its preview has failed (busy)" in text), (int(asks), asks), f"the preview answers {status}: {text}")
    proxy.shutdown()


def test_a_namespace_and_a_definition(s):
    shop, widgets = "/api/v1/namespaces/shop", "/apis/a.io/v1/namespaces/shop/widgets"
    history(s, "web")
    with daemons(s, "controller-manager", flags=["--namespace-deletion-delay=0s"]):
        make(s, "namespaces", "", "shop")
        created(s, DEFINITIONS, {"metadata": {"name": "widgets.a.io"}, "spec": {
            "group": "a.io", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]}})
        deploy(s, "shop", 1)
        until("widgets are served", lambda: get(s, widgets))
        make(s, "widgets", "shop", "w", "/apis/a.io/v1", apiVersion="a.io/v1", kind="Widget")
        coxctl(s, "delete", "crd/widgets.a.io")
        coxctl(s, "undelete", "crd/widgets.a.io")
        make(s, "secrets", "shop", "password", metadata=owned_by(get(s, widgets + "/w")), data={"p": encoded("hunter2")})
        coxctl(s, "patch", "sa/default", "-n", "shop", "-p", '{"imagePullSecrets":[{"name":"registry"}]}')
        addresses = {name: make(s, "services", "shop", name, spec={"ports": [{"port": 80}]})["spec"]["clusterIP"] for name in ("kept", "taken")}
        make(s, "jobs", "shop", "job", "/apis/batch/v1", spec={"template": {"spec": {**POD, "restartPolicy": "Never"}}})
        make(s, "pods", "shop", "bare", spec=POD)
        make(s, "configmaps", "shop", "earlier")
        s.call("DELETE", shop + "/configmaps/earlier")
        for policy in ("Retain", "Delete"):
            name, common = policy.lower(), {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
            make(s, "persistentvolumes", "", name, spec={**common, "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/tmp/" + name},
                                                        "persistentVolumeReclaimPolicy": policy})
            make(s, "persistentvolumeclaims", "shop", name, spec={**common, "volumeName": name, "resources": {"requests": {"storage": "1Gi"}}})
            until("the claim is bound", lambda: get(s, f"{shop}/persistentvolumeclaims/{name}")["status"]["phase"] == "Bound")
        preview = coxctl(s, "delete", "ns/shop", "--preview")
        check("persistentvolumeclaim/delete would be DELETED" in preview and "stay in the volume retain" in preview and "widgets.a.io" in preview, preview)

        coxctl(s, "delete", "ns/shop", timeout=120)
        make(s, "services", "default", "thief", spec={"ports": [{"port": 80}], "clusterIP": addresses["taken"]})
        check("hunter2" not in (plan := coxctl(s, "undelete", "ns/shop", "--dry-run", "-o", "json")) and encoded("hunter2") not in plan, "no values")
        check("persistentvolumeclaim/delete -n shop comes back WITHOUT ITS DATA" in coxctl(s, "undelete", "ns/shop"), "the loss is named")
        secret = get(s, shop + "/secrets/password")
        equal((secret["data"], secret["metadata"]["ownerReferences"][0]["uid"]), ({"p": encoded("hunter2")}, get(s, widgets + "/w")["metadata"]["uid"]), "the Secret")
        equal([get(s, f"{shop}/services/{name}")["spec"]["clusterIP"] == address for name, address in addresses.items()], [True, False], "the addresses")
        equal(get(s, shop + "/serviceaccounts/default")["imagePullSecrets"], [{"name": "registry"}], "the default account")
        equal(get(s, shop + "/configmaps/earlier"), None, "an earlier deletion")
        until("the three pods are back", lambda: len(get(s, shop + "/pods")["items"]) == 3)
        until("the volume is bound again", lambda: get(s, shop + "/persistentvolumeclaims/retain")["status"]["phase"] == "Bound")

        s.call("DELETE", shop + "/services/kept")
        equal([step["object"]["name"] for step in ask(s, "undelete", kind="ns", name="shop")["steps"]], ["kept"], "an undelete can be continued")
        grant(s, "jane", "", ["*"], ["list"])
        ask(s, "undelete", "jane", 409, kind="ns", name="shop")
        grant(s, "tenant", "shop", ["*"], ["get", "list"])
        ask(s, "undelete", "tenant", 404, kind="cm", namespace="shop", name="earlier")


def test_old_secrets_are_only_for_those_who_could_read_them(s):
    query = {"kind": "secret", "namespace": "default", "name": "db"}
    history(s, "db")
    grant(s, "early", "default", ["secrets"], ["get", "patch", "create"])
    make(s, "secrets", "default", "db", data={"p": encoded("old password")})
    coxctl(s, "patch", "secret/db", "-p", '{"stringData":{"p":"new password"}}')
    grant(s, "late", "default", ["secrets"], ["get", "patch", "create"])
    ask(s, "undo", "late", 403, secretValues="true", **query)
    ask(s, "undo", "early", 400, secretValues="true")
    plan = json.dumps(ask(s, "undo", "early", **query))
    check("withheld" in plan and encoded("old password") not in plan and encoded("new password") not in plan, plan)
    coxctl(s, "undo", "secret/db", "--as=early")
    equal(get(s, CORE + "/secrets/db")["data"], {"p": encoded("old password")}, "the old value")
    check(any("name=db" in one["requestURI"] and "secretValues=true" in one["requestURI"] for one in get(s, "/audit/v1/events?reads&user=early")["items"]), "the audit log")
    s.call("DELETE", CORE + "/secrets/db")
    grant(s, "later", "default", ["secrets"], ["get", "create"])
    ask(s, "undelete", "later", 403, secretValues="true", **query)
    coxctl(s, "undelete", "secret/db", "--as=late")
    equal(get(s, CORE + "/secrets/db")["data"], {"p": encoded("old password")}, "the deleted value")


def test_a_plan_passes_rbac_and_admission(s):
    rbac = "/apis/rbac.authorization.k8s.io/v1"
    history(s, "web")
    grant(s, "jane", "default", ["pods", "rolebindings"], ["get", "create"])
    make(s, "rolebindings", "default", "boss", rbac, subjects=[{"kind": "User", "name": "jane"}], roleRef={"kind": "ClusterRole", "name": "cluster-admin"})
    coxctl(s, "delete", "rolebinding/boss")
    check("not currently held" in coxctl(s, "undelete", "rolebinding/boss", "--as=jane", code=1), "a revoked role does not come back")
    s.call("POST", CORE + "/serviceaccounts", {"metadata": {"name": "default"}})
    make(s, "pods", "default", "host", spec={**POD, "hostPID": True})
    coxctl(s, "delete", "pod/host")
    coxctl(s, "label", "ns/default", "pod-security.kubernetes.io/enforce=baseline")
    check("violates PodSecurity" in coxctl(s, "undelete", "pod/host", "--as=jane", code=1), "the present policies apply")


@contextlib.contextmanager
def clone(s, *arguments):
    """Yields the process and the kubeconfig of a clone."""
    process = subprocess.Popen([pathlib.Path(s.binary).with_name("coxctl"), "cluster", "clone", *arguments], stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT, text=True, env=dict(os.environ, TMPDIR=str(s.home)))
    try:
        said = ""
        while "KUBECONFIG=" not in said and (line := process.stdout.readline()):
            said += line
        if "cannot create a network namespace" in said:
            raise Skipped(said)
        check("KUBECONFIG=" in said, said)
        yield process, pathlib.Path(said.split("KUBECONFIG=")[1].strip())
    finally:
        process.kill()
        process.wait()


def daemons_in(home):
    def runs_there(command):
        with contextlib.suppress(OSError):
            return str(home).encode() in command.read_bytes()
    return [one.parent for one in pathlib.Path("/proc").glob("[0-9]*/cmdline") if runs_there(one)]


def test_a_rehearsal_in_a_clone(s):
    history(s, "web")
    node = Backend(lambda request: request.reply({}))
    for name in ("n1", "n2"):
        add_node(s, name, "4")
    patch(s, "/api/v1/nodes/n1/status", {"status": {"addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
                                                    "daemonEndpoints": {"kubeletEndpoint": {"Port": node.port}}}})
    make(s, "secrets", "default", "db", data={"p": encoded("hunter2")})
    make(s, "validatingwebhookconfigurations", "", "hook", "/apis/admissionregistration.k8s.io/v1", webhooks=[{
        "name": "a.b.io", "clientConfig": {"url": f"https://127.0.0.1:{node.port}"}, "sideEffects": "None", "admissionReviewVersions": ["v1"],
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE"]}]}])
    make(s, "serviceaccounts", "default", "robot")
    at = make(s, "deployments", "default", "web", APPS, spec={
        "replicas": 2, "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": POD}})["metadata"]["resourceVersion"]
    coxctl(s, "delete", "deploy/web")
    until("the past can be saved", lambda: s.call("GET", f"/store/v1/past-snapshot?at={at}").status == 200)
    grant(s, "jane", "", ["*"], ["get", "list"])
    check("Forbidden" in coxctl(s, "cluster", "clone", "--as=jane", code=1), "a clone needs the permission for a snapshot")

    with clone(s, "--kubeconfig", s.data / "kubeconfig/admin.conf", "--at", at) as (process, config):
        def there(*arguments, **more):
            return coxctl(s, *arguments, kubeconfig=config, **more)
        there("wait", "deploy/web", "--for=jsonpath={.status.readyReplicas}=2", "--timeout=50s")
        there("drain", "n1", "--timeout=50s")
        until("the pods have moved", lambda: there("get", "pods", "-o", "jsonpath={.items[*].spec.nodeName} {.items[*].status.phase}") == "n2 n2 Running Running")
        equal(there("get", "secrets", "-o", "name"), "", "the Secrets of the clone")
        there("get", "--raw", "/api/v1/nodes/n1/proxy/pods", code=1)
        equal(node.connections, 0, "the connections to the node and the webhook")
        s.call("GET", "/api/v1/nodes/n1/proxy/pods")
        check(node.connections > 0, "the original reaches that node")
        networks = [os.readlink(one / "ns/net") for one in daemons_in(config.parent)]
        check(len(networks) >= 3 and os.readlink("/proc/self/ns/net") not in networks, f"the daemons have their own network: {networks}")

        token = there("create", "token", "robot").strip()
        equal(s.call("GET", "/api", headers={"Authorization": "Bearer " + token}, context=s.tls(None)).status, 401, "a token of the clone")
        for name in ("ca.crt", "client-ca.crt"):
            check((config.parent / "pki" / name).read_bytes() != (s.data / "pki" / name).read_bytes(), f"the clone has its own {name}")
        equal((get(s, WEB), get(s, "/api/v1/nodes/n1")["spec"].get("unschedulable")), (None, None), "the original")
        process.terminate()
        equal((process.wait(60), config.parent.exists()), (0, False), "the end of the clone")
        until("its daemons have ended", lambda: not daemons_in(config.parent))

    coxctl(s, "cluster", "snapshot", s.home / "now.snap")
    with clone(s, "--from", s.home / "now.snap") as (process, config):
        equal(coxctl(s, "get", "deploy,nodes", "-o", "name", kubeconfig=config).split(), ["node/n1", "node/n2"], "the objects of the file")
    until("the daemons of a killed clone have ended", lambda: not daemons_in(config.parent))


def test_a_restore_to_a_point_in_time(s):
    def restore(file):
        s.stop()
        shutil.rmtree(s.data / "store")
        coxctl_alone = [pathlib.Path(s.binary).with_name("coxctl"), "store", "snapshot", "restore", file, "--data-dir", s.data]
        subprocess.run(coxctl_alone, check=True, capture_output=True)
        s.start()
    history(s, "m")
    make(s, "secrets", "default", "db", data={"p": encoded("old password")})
    make(s, "configmaps", "default", "changed", data={"v": "1"})
    service = make(s, "services", "default", "old", spec={"ports": [{"port": 80}]})
    at, file = service["metadata"]["resourceVersion"], s.home / "past.snap"
    coxctl(s, "delete", "secret/db", "svc/old")
    coxctl(s, "patch", "cm/changed", "-p", '{"data":{"v":"2"}}')
    new = make(s, "services", "default", "new", spec={"ports": [{"port": 80}]})
    coxctl(s, "store", "compact", new["metadata"]["resourceVersion"])
    coxctl(s, "store", "keys", "rotate")
    grant(s, "jane", "", ["*"], ["get", "list"])
    equal(s.call("GET", f"/store/v1/past-snapshot?at={at}", headers={"Impersonate-User": "jane"}).status, 403, "a reader")
    equal([s.call("GET", f"/store/v1/past-snapshot?at={wrong}").status for wrong in ("3d", "soon", "")], [410, 400, 400], "wrong times")
    until("the history has the new key", lambda: s.call("GET", f"/store/v1/past-snapshot?at={at}").status == 200)
    check(f"with the objects of the revision {at}" in coxctl(s, "cluster", "snapshot", file, "--at", at), "the summary")
    check(encoded("old password").encode() not in file.read_bytes(), "Secrets stay sealed")
    restore(file)
    equal((get(s, CORE + "/secrets/db")["data"], get(s, CORE + "/configmaps/changed")["data"], get(s, CORE + "/services/new"), get(s, CORE + "/services/old")),
          ({"p": encoded("old password")}, {"v": "1"}, None, service), "the old objects")
    equal([s.call("POST", CORE + "/services", {"metadata": {"name": "again"}, "spec": {"ports": [{"port": 80}], "clusterIP": one["spec"]["clusterIP"]}}).status
           for one in (service, new)], [422, 201], "the addresses are claimed as they were")
    until("a time before a restore is refused", lambda: s.call("GET", f"/store/v1/past-snapshot?at={at}").status == 410)


if __name__ == "__main__":
    main(globals())
