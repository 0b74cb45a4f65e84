#!/usr/bin/env python3
"""`coxctl apply --set`, `apply --what-if` and `edit` with a real api-server. tests/parity/apply.sh has what kubectl does, too."""
import contextlib
import hashlib
import pty
import select

from backends import *

PART_OF = "applyset.kubernetes.io/part-of"
CORE = "/api/v1/namespaces/default"


def start(s, *arguments, editor="false", **streams):
    streams = streams or {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    return subprocess.Popen([pathlib.Path(s.binary).absolute().with_name("coxctl"), *map(str, arguments)], text=True, **streams,
                            env={**os.environ, "KUBECONFIG": str(s.data / "kubeconfig/admin.conf"), "KUBE_EDITOR": editor, "TMPDIR": str(s.home)})


def finish(process, code, *parts):
    said = process.communicate(timeout=90)[0]
    equal(process.returncode, code, f"the exit code after: {said}")
    for part in parts:
        check(part in said, f"{part!r} in: {said}")
    return said


def apply(s, objects, *flags, verb="apply"):
    (s.home / "objects.json").write_text("\n".join(map(json.dumps, objects)))
    return start(s, verb, "-f", s.home / "objects.json", *flags)


def thing(kind, name, version="v1", metadata=None, **fields):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **(metadata or {})}, **fields}


def settings(name, **data):
    return thing("ConfigMap", name, data=data)


def maps(s):
    return {one["metadata"]["name"]: one.get("data") for one in s.call("GET", MAPS).json()["items"]}


def pod_spec(cpu, **more):
    return {"containers": [{"name": "c", "image": "i", **({"resources": {"requests": {"cpu": cpu}}} if cpu else {})}], **more}


def workload(name, spec, kind="Deployment", **more):
    return thing(kind, name, "apps/v1", spec={"selector": {"matchLabels": {"app": name}},
                                              "template": {"metadata": {"labels": {"app": name}}, "spec": spec}, **more})


DEFINITION = thing("CustomResourceDefinition", "widgets.a.io", "apiextensions.k8s.io/v1", spec={
    "group": "a.io", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"},
    "versions": [{"name": "v1", "served": True, "storage": True,
                  "schema": {"openAPIV3Schema": {"type": "object", "properties": {"size": {"type": "integer"}}}}}]})


def test_a_set_prunes_only_its_members(s):
    finish(apply(s, [settings("a", x="1"), settings("b"), thing("ServiceAccount", "c")], "--set", "shop"), 0, "configmap/a created")
    digest = base64.urlsafe_b64encode(hashlib.sha256(b"shop.default.Secret.").digest()).decode().rstrip("=")
    member = s.call("GET", MAPS + "/b").json()["metadata"]
    equal(member["labels"], {PART_OF: f"applyset-{digest}-v1"}, "the label of the convention")
    created(s, MAPS, {"metadata": {"name": "copy", "labels": member["labels"], "annotations": member["annotations"]}})
    finish(apply(s, [settings("other")], "--set", "configmap/second", "--server-side"), 0)
    finish(apply(s, [settings("plain")]), 0)
    finish(apply(s, [settings("a", x="2"), settings("other")], "--set", "shop"), 1, "belongs to another set", "nothing was written")
    finish(apply(s, [settings("a")], "--set", "configmap/plain"), 1, "is not the record of a set")
    finish(apply(s, [settings("a"), settings("a")], "--set", "shop"), 1, "twice")
    finish(apply(s, [settings("a", x="1")], "--set", "shop", verb="diff"), 1, "-  name: b\n")
    finish(apply(s, [settings("a", x="1")], "--set", "shop", "--dry-run=server"), 0, "configmap/b pruned (server dry run)")
    equal(finish(apply(s, [settings("a", x="1")], "--set", "shop"), 0),
          "configmap/a unchanged\nconfigmap/b pruned\nserviceaccount/c pruned\nThe set was applied in one transaction.\n", "the output")
    finish(apply(s, [settings("new")], "--set", "configmap/second", "--server-side"), 0, "configmap/other pruned")
    equal(sorted(maps(s)), ["a", "copy", "new", "plain", "second"], "the ConfigMaps")
    kinds = s.call("GET", CORE + "/secrets/shop").json()["metadata"]["annotations"]["applyset.kubernetes.io/contains-group-kinds"]
    equal(kinds, "ConfigMap", "the kinds in the parent")


def test_the_permission_to_patch_does_not_get_an_object_pruned(s):
    created(s, "/api/v1/namespaces", {"metadata": {"name": "other"}})
    other = "/api/v1/namespaces/other/configmaps"
    finish(apply(s, [settings("a")], "--set", "configmap/app"), 0)
    labels, uids = s.call("GET", MAPS + "/a").json()["metadata"]["labels"], []
    for path, ns in ((MAPS, "default"), (other, "other")):
        forged = thing("ConfigMap", "victim", metadata={"namespace": ns, "labels": labels})
        forged["metadata"]["annotations"] = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps(forged)}
        uids.append(created(s, path, forged)["metadata"]["uid"])
    finish(apply(s, [settings("a")], "--set", "configmap/app"), 0, "configmap/victim in the namespace default has the label of the set")
    patch(s, MAPS + "/app", {"metadata": {"annotations": {"applyset.kubernetes.io/additional-namespaces": "other",
                                                          "applyset.kubernetes.io/contains-group-kinds": "ConfigMap,Unserved"}}, "data": {"members": uids[1]}})
    finish(apply(s, [settings("a")], "--set", "configmap/app"), 1, "add --prune-namespace=other", "nothing was written")
    equal([s.call("GET", path + "/victim").status for path in (MAPS, other)], [200, 200], "both objects")
    finish(apply(s, [settings("a")], "--set", "configmap/app", "--prune-namespace=other"), 0, "configmap/victim pruned")
    equal([s.call("GET", path + "/victim").status for path in (MAPS, other)], [200, 404], "the objects after the flag")


def test_a_set_brings_its_namespace_and_its_kinds(s):
    def files(size, key="k"):
        return [thing("Widget", "w", "a.io/v1", size=size), thing("Pod", "p", spec=pod_spec("1", serviceAccountName="robot")),
                settings("m", **{key: "1"}), thing("ServiceAccount", "robot"), DEFINITION, thing("Namespace", "shop")]

    finish(apply(s, files(1, "bad key"), "--set", "shop", "-n", "shop"), 1, "bad key", "nothing was written")
    equal(s.call("GET", "/api/v1/namespaces/shop").status, 404, "the namespace after a refusal")
    # Only the written definition can refuse the Widget.
    said = finish(apply(s, files("large"), "--set", "early"), 1, "must be of type integer", "widgets.a.io deleted again", "were rolled back")
    check("configmap/m created" not in said and "transaction" not in said, said)
    equal([s.call("GET", path).status for path in (CORE + "/secrets/early", "/api/v1/namespaces/shop")], [404, 404], "the record and the namespace")
    again = [one for one in files(1) if one is not DEFINITION and one["kind"] not in ("Namespace", "Widget")]
    other = json.loads(json.dumps(DEFINITION).replace("a.io", "b.io"))
    said = finish(apply(s, [thing("Widget", "w", "b.io/v1", size=1), *again, other, thing("Namespace", "two")], "--set", "shop", "-n", "two"), 0)
    equal([line.split("/")[0].split(".")[0] for line in said.splitlines()[:-1]],
          ["customresourcedefinition", "namespace", "serviceaccount", "configmap", "widget", "pod"], "the order")
    finish(apply(s, again, "--set", "shop", "-n", "two"), 0, "widget.b.io/w pruned", "namespace/two leaves the set")
    metadata = s.call("GET", "/api/v1/namespaces/two").json()["metadata"]
    check("deletionTimestamp" not in metadata and PART_OF not in metadata["labels"], f"the namespace stays: {metadata}")


def test_a_dry_run_with_force_deletes_nothing(s):
    finish(apply(s, [{**settings("a", x="1"), "immutable": True}]), 0)
    finish(apply(s, [{**settings("a", x="2"), "immutable": True}], "--force", "--overwrite=false", "--dry-run=client"), 1, "immutable")
    equal(maps(s), {"a": {"x": "1"}}, "the ConfigMaps")


def intercept_last(s, action, operations=("CREATE",)):
    """Calls `action` during the real write of the ConfigMap `last`. It returns whether that write is allowed."""
    def answer(request):
        review = json.loads(request.body)
        asked = review.pop("request")
        request.reply({**review, "response": {"uid": asked["uid"], "allowed": asked["dryRun"] or asked["name"] != "last" or action()}}, headers=JSON)

    hook = Backend(answer, certificate=issue(s, "/CN=hook"))
    created(s, "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {"metadata": {"name": "h"}, "webhooks": [{
        "name": "h.a.io", "sideEffects": "None", "admissionReviewVersions": ["v1"], "timeoutSeconds": 30,
        "clientConfig": {"url": f"https://127.0.0.1:{hook.port}/", "caBundle": ca_bundle(s)},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": list(operations), "resources": ["configmaps"]}]}]})
    wait_until("the webhook is called", 30, lambda: s.call("POST", MAPS + "?dryRun=All", settings("probe")) and hook.requests, 0.02)


def test_a_set_is_one_transaction(s):
    actions, seen = [], []
    intercept_last(s, lambda: seen.append(maps(s)) or actions.pop()())
    new = [settings("a", x="2"), settings("b"), settings("last")]
    for flags in (["--set", "shop"], ["--set", "shop", "--server-side", "--force-conflicts"]):
        finish(apply(s, [settings("a", x="1"), settings("old")], *flags), 0)
        before = s.call("GET", MAPS).json()["items"]
        actions.append(lambda: False)
        finish(apply(s, new, *flags), 1, "denied", "Nothing was written")
        actions.append(lambda: running.kill() or time.sleep(1.5) or True)
        running = apply(s, new, *flags)
        finish(running, -signal.SIGKILL)
        time.sleep(2)
        equal(s.call("GET", MAPS).json()["items"], before, f"the ConfigMaps after a refusal and a kill with {flags}")
        # The first attempt has read the former member before this change.
        actions += [lambda: True, lambda: patch(s, MAPS + "/old", {"data": {"theirs": "1"}}).status == 200]
        finish(apply(s, new, *flags), 0, "configmap/last ", "configmap/old pruned")
        check(all(state["a"] == {"x": "1"} and sorted(state) == ["a", "old"] for state in seen), f"no part was visible: {seen}")
        equal(maps(s), {"a": {"x": "2"}, "b": None, "last": None}, "the ConfigMaps")
        members = base64.b64decode(s.call("GET", CORE + "/secrets/shop").json()["data"]["members"]).decode()
        equal(sorted(members.split()), sorted(one["metadata"]["uid"] for one in s.call("GET", MAPS).json()["items"]), "the record")


def test_two_runs_for_one_set_exclude_each_other(s):
    others = [[settings("theirs")]]
    intercept_last(s, lambda: not others or finish(apply(s, others.pop(), "--set", "shop"), 0) != "")
    finish(apply(s, [settings("a"), settings("last")], "--set", "shop"), 1, "another client has just changed this set")
    equal(list(maps(s)), ["theirs"], "the ConfigMaps")


def test_two_runs_that_change_different_members_exclude_each_other(s):
    others = []
    intercept_last(s, lambda: not others or finish(apply(s, others.pop(), *flags), 0) != "", ["CREATE", "UPDATE"])
    for flags in (["--set", "shop"], ["--set", "shop", "--server-side", "--force-conflicts"]):
        finish(apply(s, [settings("a", x="1"), settings("last", x="1")], *flags), 0)
        others.append([settings("a", x="theirs"), settings("last", x="1")])
        finish(apply(s, [settings("a", x="1"), settings("last", x="mine")], *flags), 1, "another client has just changed this set")
        equal(maps(s), {"a": {"x": "theirs"}, "last": {"x": "1"}}, f"the ConfigMaps with {flags}")
        record = s.call("GET", CORE + "/secrets/shop").json()
        finish(apply(s, [settings("a", x="theirs"), settings("last", x="1")], *flags), 0)
        equal(s.call("GET", CORE + "/secrets/shop").json(), record, "the record after a run without changes")


def dead_webhook(operation):
    return thing("ValidatingWebhookConfiguration", "dead", "admissionregistration.k8s.io/v1", webhooks=[{
        "name": "dead.a.io", "sideEffects": "None", "admissionReviewVersions": ["v1"], "clientConfig": {"service": {"namespace": "default", "name": "hook"}},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": [operation], "resources": ["configmaps"]}]}])


def test_a_set_prunes_before_it_adds_a_webhook(s):
    finish(apply(s, [settings("old")], "--set", "shop"), 0)
    finish(apply(s, [dead_webhook("DELETE")], "--set", "shop", "--atomic=true"), 0, "configmap/old pruned", "applied in one transaction")


def test_a_set_prunes_its_quota(s):
    hard = {"count/configmaps": "1"}
    finish(apply(s, [thing("ResourceQuota", "q", spec={"hard": hard}), settings("a")], "--set", "shop"), 0)
    patch(s, CORE + "/resourcequotas/q/status", {"status": {"hard": hard, "used": hard}})
    finish(apply(s, [settings("a"), settings("b")], "--set", "shop", "--atomic", "--dry-run=server"), 1, "exceeded quota")
    patch(s, CORE + "/resourcequotas/q/status", {"status": {"used": {"count/configmaps": "0"}}})
    finish(apply(s, [settings("a"), settings("b")], "--set", "shop", "--atomic"), 0, "resourcequota/q pruned")


def test_a_definition_is_taken_back_after_an_error_of_the_server(s):
    finish(apply(s, [dead_webhook("CREATE")]), 0)
    files = [DEFINITION, thing("Namespace", "shop"), thing("Widget", "w", "a.io/v1"), settings("a")]
    finish(apply(s, files, "--set", "shop", "-n", "shop"), 1, "failed calling webhook", "widgets.a.io deleted again", "All writes were rolled back")


def test_an_interrupted_or_lost_transaction_reports_its_outcome(s):
    actions = [lambda: s.process.kill() or True, lambda: running.send_signal(signal.SIGINT) or time.sleep(0.5) or True]
    intercept_last(s, lambda: actions.pop()(), ["CREATE", "UPDATE"])
    running = apply(s, [settings("last")], "--set", "shop")
    finish(running, 0, "Waiting for the outcome", "applied in one transaction")
    finish(apply(s, [settings("last", x="1")], "--set", "shop"), 1, "either committed completely, or not at all")
    s.process.wait()
    s.start()


def test_a_set_changes_the_default_account_of_its_new_namespace(s):
    account = thing("ServiceAccount", "default", automountServiceAccountToken=False)
    finish(apply(s, [account, thing("Namespace", "shop")], "--set", "shop", "-n", "shop", "--atomic"), 0)
    equal(s.call("GET", "/api/v1/namespaces/shop/serviceaccounts/default").json()["automountServiceAccountToken"], False, "the account")


def test_a_set_that_is_too_large_for_a_transaction(s):
    for files in ([settings(f"m{i}") for i in range(500)], [settings(f"m{i}", x="x" * 700_000) for i in range(5)]):
        flags, before = ["--set", "shop", "--server-side"], maps(s)
        finish(apply(s, files, *flags, "--atomic"), 1, "cannot be applied atomically", "Nothing was written")
        finish(apply(s, files, *flags, "--atomic", "--dry-run=server"), 1, "cannot be applied atomically", "several sets")
        equal(maps(s), before, "the ConfigMaps")
        finish(apply(s, files, *flags), 0, "Warning: the objects are written one after the other")
        equal(len(maps(s)), len(files), "the number of ConfigMaps")
        finish(apply(s, [settings("m0", x="new"), *files[1:]], *flags, "--atomic"), 0, "applied in one transaction")
    finish(apply(s, files, "--set", "shop"), 1, "Add --server-side")


def test_a_set_is_rolled_back(s):
    actions = []
    intercept_last(s, lambda: actions.pop()())
    new = [settings("a", x="2", added="1"), settings("b"), settings("last")]
    for flags in (["--set", "shop", "--atomic=never"], ["--set", "shop", "--atomic=never", "--server-side"]):
        finish(apply(s, [settings("a", x="1", kept="1"), settings("old")], *flags), 0)
        before = maps(s)
        actions.append(lambda: patch(s, MAPS + "/a", {"data": {"theirs": "1"}}) and False)
        finish(apply(s, new, *flags), 1, "denied", "configmap/b deleted again\nconfigmap/a restored\n", "All writes were rolled back")
        before["a"]["theirs"] = "1"
        equal(maps(s), before, f"the ConfigMaps after a refusal with {flags}")
        actions.append(lambda: running.send_signal(signal.SIGINT) or True)
        running = apply(s, new, *flags)
        finish(running, 1, "interrupted", "configmap/last deleted again")
        equal(maps(s), before, "the ConfigMaps after an interrupt")
    actions.append(lambda: patch(s, MAPS + "/a", {"data": {"x": "theirs"}}) and False)
    finish(apply(s, new, *flags), 1, "configmap/a could not be rolled back: another client", "applied in part")
    equal(maps(s)["a"]["x"], "theirs", "the other client's change")


def test_the_next_run_finds_the_members_of_a_killed_one(s):
    intercept_last(s, lambda: running.kill() or False)
    running = apply(s, [thing("ServiceAccount", "left"), settings("last")], "--set", "shop", "--atomic=never")
    finish(running, -signal.SIGKILL)
    finish(apply(s, [settings("a")], "--set", "shop"), 0, "serviceaccount/left pruned")


def add_node(s, name, **spec):
    created(s, "/api/v1/nodes", {"metadata": {"name": name}})
    patch(s, f"/api/v1/nodes/{name}/status", {"status": {"allocatable": {"cpu": "2", "memory": "8Gi", "pods": "110"}}})
    patch(s, f"/api/v1/nodes/{name}", {"spec": {"taints": None, **spec}})


def test_what_if_adds_up_quotas(s):
    def what_if(files, code, *parts):
        finish(apply(s, files, "--set", "shop", "--what-if"), code, *parts)
    add_node(s, "one")
    finish(apply(s, [workload("web", pod_spec("300m")), settings("old")], "--set", "shop"), 0)
    created(s, CORE + "/pods", thing("Pod", "web-1", metadata={"labels": {"app": "web"}}, spec=pod_spec("300m", nodeName="one")))
    hard = {"requests.cpu": "1", "configmaps": "3"}
    created(s, CORE + "/resourcequotas", {"metadata": {"name": "q"}, "spec": {"hard": hard}})
    patch(s, CORE + "/resourcequotas/q/status", {"status": {"hard": hard, "used": {"requests.cpu": "300m", "configmaps": "2"}}})
    what_if([workload("web", pod_spec("300m"), replicas=3), settings("old"), settings("a")], 0)
    what_if([workload("web", pod_spec("300m"), replicas=4)], 1, "refused: exceeded quota: q, requested: requests.cpu=900m, left after the other objects: 700m")
    what_if([workload("web", pod_spec("500m"), replicas=2)], 0)  # the old pod frees its share
    what_if([workload("other", pod_spec("500m"), replicas=2), settings("a"), settings("b")], 0)  # so do pruned objects
    what_if([workload("other", pod_spec("500m"), replicas=2), workload("web", pod_spec("300m"), replicas=0)], 0)  # and a smaller workload
    what_if([settings("old"), settings("a"), settings("b")], 1, "configmap/b would be created\n  refused: exceeded quota", "1 object has a problem")


def test_what_if(s):
    add_node(s, "one")
    add_node(s, "cordoned", unschedulable=True)
    add_node(s, "special", taints=[{"key": "gpu", "effect": "NoSchedule"}])
    created(s, CORE + "/limitranges", {"metadata": {"name": "l"}, "spec": {"limits": [{"type": "Container", "defaultRequest": {"cpu": "100m"}}]}})
    secret = thing("Secret", "s", stringData={"password": "hunter2"})
    finish(apply(s, [workload("web", pod_spec("1500m")), secret, settings("old")], "--set", "shop"), 0)
    created(s, CORE + "/pods", thing("Pod", "web-1", metadata={"labels": {"app": "web"}}, spec=pod_spec("1500m", nodeName="one")))
    patch(s, CORE + "/pods/web-1/status", {"status": {"phase": "Running", "startTime": "2026-01-01T00:00:00Z"}})
    revision = s.call("GET", "/apis/apps/v1/deployments").json()["items"]
    claims = [{"metadata": {"name": "d"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}]
    files = [workload("agent", pod_spec(None), "DaemonSet"), workload("db", pod_spec("0.1"), "StatefulSet", volumeClaimTemplates=claims),
             workload("web", pod_spec("800m"), replicas=3), workload("lost", pod_spec("1", serviceAccountName="missing")),
             settings("bad", **{"a b": ""}), {**secret, "stringData": {"password": "hunter3"}}]
    said = finish(apply(s, files, "--set", "shop", "--what-if"), 1,
                  "daemonset.apps/agent would be created\n  new pods: one on each suitable node\n"
                  '    admission changes metadata.annotations["kubernetes.io/limit-ranger"]',
                  'spec.containers[name=c].resources.requests.cpu: <none> -> "100m"\n    2 would run on cordoned (1), one (1)\n',
                  "statefulset.apps/db would be created\n  new pods: 1\n    1 would run on one (1)\n",
                  "deployment.apps/web would be changed\n  spec.replicas: 1 -> 3\n"
                  '  spec.template.spec.containers[name=c].resources.requests.cpu: "1500m" -> "800m"\n  new pods: 3\n    2 would run on one (2)\n'
                  "    1 would stay pending: 0/3 nodes are available: 1 Insufficient cpu",
                  'serviceaccount "missing" not found', "configmap/bad would be refused", 'data.password: "***" -> "***"',
                  "configmap/old would be pruned", "3 objects have problems")
    check("hunter" not in said and "aHVudGVy" not in said, said)
    equal((s.call("GET", "/apis/apps/v1/deployments").json()["items"], list(maps(s))), (revision, ["old"]), "nothing was written")
    report = json.loads(finish(apply(s, [workload("web", pod_spec("1500m"), replicas=2)], "--what-if", "-o", "json"), 1))
    equal(report["objects"][0]["pods"]["placement"]["pending"], 1, "the running pod stays when only the replicas change")
    finish(apply(s, [workload("small", pod_spec("100m"))], "--what-if", "--server-side"), 0, "would be created\n  new pods: 1\n    1 would run")

    def ask(status, context=None, **one):
        answer = s.call("POST", "/insight/v1/placement", {"workloads": [one]}, context=context)
        equal(answer.status, status, f"{str(one)[:200]}: {answer.body[:300]}")
        return answer.json()

    pod = {"metadata": {"namespace": "default"}, "spec": pod_spec("1")}
    for status, one in [(400, {}), (400, {"pod": {"metadata": 1}}), (422, {"pod": {**pod, "spec": {}}}), (422, {"pod": {**pod, "spec": pod_spec("-1")}}),
                        (400, {"pod": pod, "replicas": 0}), (400, {"pod": pod, "replaces": 1}), (400, {"pod": pod, "more": "x" * 40000})]:
        ask(status, **one)
    equal(ask(200, pod=pod, replicas=1000000)["workloads"][0]["pending"], 1000000, "many replicas")
    ask(403, user(s, "eve", {"apiGroups": [""], "resources": ["pods"], "verbs": ["list"]}), pod=pod)
    answer = ask(200, user(s, "bob", {"apiGroups": [""], "resources": ["nodes"], "verbs": ["list"]}), pod=pod)
    equal((answer["workloads"][0]["placed"], "pods" in str(answer["notSearched"])), (1, True), "hidden pods have no effect")


def editor(s, *steps):
    """An editor that runs the next of these shell commands each time. They get the file as $1."""
    (s.home / "count").write_text("0")
    cases = "".join(f"{number}) {step};;\n" for number, step in enumerate(steps))
    (s.home / "editor").write_text(f"n=$(cat {s.home}/count); echo $((n+1)) >{s.home}/count\ncase $n in\n{cases}*) exit 9;;\nesac\n")
    return f"sh {s.home}/editor"


def test_edit_loses_no_text(s):
    def kept():
        [file] = s.home.glob("coxctl-edit-*/edit.yaml")
        text = file.read_text()
        equal(file.parent.stat().st_mode & 0o777, 0o700, "the mode of the folder")
        shutil.rmtree(file.parent)
        return text

    def other(data):
        return f"""{pathlib.Path(s.binary).absolute().with_name("coxctl")} patch cm m -p '{json.dumps({"data": data})}'"""

    s.put_map("m", {"a": "one", "b": "one"})
    steps = editor(s, 'sed -i "s/a: one/a: [two/" $1', 'grep -q "^# error" $1 && sed -i "s/a: .two/a b: two/" $1',
                   f'grep -q "^# The ConfigMap.*invalid" $1 && sed -i "s/a b:/a:/" $1 && {other({"b": "theirs"})}')
    finish(start(s, "edit", "cm", "m", editor=steps), 0, "configmap/m edited")
    equal((maps(s)["m"], list(s.home.glob("coxctl-edit-*"))), ({"a": "two", "b": "theirs"}, []), "both changes, and no file")
    finish(start(s, "edit", "cm", "m", editor="truncate -s0"), 0, "saved file was empty")
    mine = 'sed -i "s/a: .*/a: mine/" $1; '
    for steps, said in [([mine + other({"a": "theirs"})], "another client has meanwhile changed data.a"), ([mine + "exit 3"], "exit code 3"),
                        ([mine + 'sed -i "s/name: m/name: z/" $1', "true"], "no valid changes were saved")]:
        finish(start(s, "edit", "cm", "m", editor=editor(s, *steps)), 1, said, "A copy of your changes")
        check("a: mine" in kept() and maps(s)["m"]["a"] == "theirs", said)
    created(s, CORE + "/secrets", {"metadata": {"name": "s"}, "stringData": {"a": "old", "b": "gone"}, "data": {"binary": "/w=="}})
    finish(start(s, "edit", "secret", "s", "--decode", editor="sed -i -e s/old/new/ -e /gone/d"), 0, "secret/s edited")
    equal(s.call("GET", CORE + "/secrets/s").json()["data"], {"a": "bmV3", "binary": "/w=="}, "the values")

    ours, theirs = pty.openpty()
    process = start(s, "edit", "cm", "m", editor=editor(s, mine + "true", 'sed -i "s/mine/again/" $1'), stdin=theirs, stdout=theirs, stderr=theirs)
    os.close(theirs)
    os.write(ours, b"e\nn\n")
    seen = b""
    with contextlib.suppress(OSError):  # the read fails when the process has ended
        while select.select([ours], [], [], 30)[0]:
            seen += os.read(ours, 4096)
    check(process.wait(30) == 1 and b"+  a: mine" in seen and b"+  a: again" in seen, f"two diffs on a terminal: {seen}")
    check("a: again" in kept() and maps(s)["m"]["a"] == "theirs", "the answer was no")


main(globals())
