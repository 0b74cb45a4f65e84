#!/usr/bin/env python3
"""Tests rollouts that follow ConfigMaps and Secrets, and `coxctl rollout`, with a real controller-manager."""
import contextlib
import re

from server import *

APPS = "/apis/apps/v1/namespaces/default"
SECRETS = "/api/v1/namespaces/default/secrets"
EVENTS = "/api/v1/namespaces/default/events"
MERGE = {"Content-Type": "application/merge-patch+json"}
FOLLOW, RECORD, STAMP = (f"coxswain.io/{name}" for name in ("follow-config", "followed-config", "config-changed-at"))


@contextlib.contextmanager
def manager(s):
    process = subprocess.Popen([str(word) for word in (
        pathlib.Path(s.binary).parent / "controller-manager", "--kubeconfig", s.data / "kubeconfig/controller-manager.conf", "--no-leader-elect",
        "--healthz-bind-address", "", "--cluster-signing-cert-file", s.data / "pki/ca.crt", "--cluster-signing-key-file", s.data / "pki/signing.key")],
        stderr=subprocess.DEVNULL)
    try:
        yield
        process.terminate()
        equal(process.wait(60), 0, "the exit code of the controller-manager")
    finally:
        process.kill()
        process.wait()


def coxctl(s, *arguments, stdin=None, code=0):
    done = subprocess.run([pathlib.Path(s.binary).parent / "coxctl", "--kubeconfig", s.data / "kubeconfig/admin.conf", *arguments],
                          input=stdin, capture_output=True, text=True, timeout=90)
    equal(done.returncode, code, f"coxctl {arguments}: {done.stderr}")
    return done.stdout + done.stderr


def workload(kind, name, annotations=None, volumes=(), **container):
    return json.dumps({"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": name, "annotations": annotations or {}}, "spec": {
        **({} if kind == "DaemonSet" else {"replicas": 0}), "selector": {"matchLabels": {"app": name}}, "template": {
            "metadata": {"labels": {"app": name}}, "spec": {"volumes": volumes, "containers": [{"name": "a", "image": "a", **container}]}}}})


def record(s, path):
    return s.call("GET", f"{APPS}/{path}").json()["metadata"].get("annotations", {}).get(RECORD)


def stamp(s, path):
    return s.call("GET", f"{APPS}/{path}").json()["spec"]["template"]["metadata"].get("annotations", {}).get(STAMP)


def change(s, path, patch):
    equal(s.call("PATCH", path, patch, MERGE).status, 200, path)


def rolls(s, path, act):
    old = stamp(s, path)
    act()
    wait_until(f"a rollout of {path}", 30, lambda: stamp(s, path) != old)


def reads(s):
    return sum(map(int, re.findall(r'(?mi)^apiserver_request_total\{verb="get".* (\d+)$', s.call("GET", "/metrics").body.decode())))


def test_rollouts_follow_data(s):
    web, db, agent = "deployments/web", "statefulsets/db", "daemonsets/agent"
    manifest = workload("Deployment", "web", envFrom=[{"configMapRef": {"name": "web"}}])
    coxctl(s, "create", "configmap", "web", "--from-literal=a=1", "--from-literal=b=2")
    coxctl(s, "create", "secret", "generic", "db", "--from-literal=password=1")
    coxctl(s, "apply", "-f", "-", stdin=manifest)
    coxctl(s, "create", "-f", "-", stdin="".join([
        workload("Deployment", "unasked", envFrom=[{"configMapRef": {"name": "web"}}]),
        workload("StatefulSet", "db", {FOLLOW: "true"}, [{"name": "a", "secret": {"secretName": "db"}}]),
        workload("DaemonSet", "agent", {FOLLOW: "true"}, [{"name": "a", "projected": {"sources": [{"configMap": {"name": "late", "optional": True}}]}}],
                 env=[{"name": "A", "valueFrom": {"secretKeyRef": {"name": "db", "key": "password"}}}]),
        workload("Deployment", "many", {FOLLOW: "true"}, envFrom=[{"secretRef": {"name": f"s{n}"}} for n in range(101)])]))
    check("no controller" in coxctl(s, "rollout", "follow", "deploy/web", "--timeout=100ms", code=1), "a missing controller is reported")
    with manager(s):
        coxctl(s, "rollout", "follow", "deploy,sts,ds", "--dry-run=server")
        coxctl(s, "rollout", "follow", "deploy/web", "sts/db", "ds/agent")
        equal([stamp(s, path) for path in (web, db, agent)], [None] * 3, "opting in starts no rollout")
        check(json.loads(record(s, db))["secret/db"] != json.loads(record(s, agent))["secret/db"], "fingerprints cannot be compared")

        # The one worker takes the changes in their order, so a rollout for the last one proves that it has seen the others.
        equal(s.call("DELETE", f"{MAPS}/web").status, 200, "delete")
        s.put_map("web", {"b": "2", "a": "1"})
        change(s, f"{SECRETS}/db", {"metadata": {"labels": {"a": "b"}}})
        rolls(s, agent, lambda: s.put_map("late", {}))
        equal([stamp(s, web), stamp(s, db)], [None, None], "the same data starts no rollout")

        rolls(s, web, lambda: change(s, f"{MAPS}/web", {"data": {"a": "3"}}))
        written = (stamp(s, web), record(s, web))
        coxctl(s, "apply", "-f", "-", stdin=manifest)
        equal((stamp(s, web), record(s, web)), written, "apply leaves the annotations alone")
        check("successfully rolled out" in coxctl(s, "rollout", "status", "deploy/web", "--timeout=30s"), "rollout status")
        equal(re.findall(r"(?m)^\d+", coxctl(s, "rollout", "history", "deploy/web")), ["1", "2"], "the revisions")
        check(RECORD not in s.call("GET", f"{APPS}/replicasets").body.decode(), "an undo with kubectl cannot bring back old fingerprints")
        for words in (b"the data of configmap/web has changed", b"TooManySources"):
            wait_until(f"the event {words}", 30, lambda: words in s.call("GET", EVENTS).body)
        known = record(s, web)
        coxctl(s, "rollout", "undo", "deploy/web")
        equal((stamp(s, web), record(s, web)), (None, known), "undo restores the template, and keeps the record")
        wait_until("two revisions of the DaemonSet", 30, lambda: "\n2 " in coxctl(s, "rollout", "history", "ds/agent"))
        coxctl(s, "rollout", "undo", "ds/agent")
        equal(stamp(s, agent), None, "undo of a DaemonSet")

    change(s, f"{SECRETS}/db", {"stringData": {"password": "hunter2"}})
    with manager(s):
        wait_until("rollouts for a change during a restart", 30, lambda: stamp(s, db) and stamp(s, agent))
        wait_until("the event about the Secret", 30, lambda: b"secret/db has changed" in s.call("GET", EVENTS).body)
        visible = coxctl(s, "get", "sts,ds,controllerrevisions,events", "-o", "json")
        check("hunter2" not in visible and "aHVudGVyMg" not in visible, "the value of the Secret appears nowhere")
        coxctl(s, "rollout", "follow", "deploy/web", "sts/db", "--off")
        wait_until("the records are removed", 30, lambda: not record(s, web) and not record(s, db))
        equal([stamp(s, web), stamp(s, "deployments/unasked")], [None, None], "the other workloads have no rollout")


def test_a_source_is_read_once_for_all_its_followers(s):
    def all_have(annotation):
        return s.call("GET", f"{APPS}/deployments").body.decode().count(f'"{annotation}"') == 10

    sources = [{"secretRef": {"name": f"s{n}"}} for n in range(40)]
    for source in sources:
        equal(s.call("POST", SECRETS, {"metadata": source["secretRef"]}).status, 201, "a Secret")
    coxctl(s, "create", "-f", "-", stdin="".join(workload("Deployment", f"d{n}", {FOLLOW: "true"}, envFrom=sources) for n in range(10)))
    with manager(s):
        wait_until("all records", 30, lambda: all_have(RECORD))
        before = reads(s)
        change(s, f"{SECRETS}/s0", {"stringData": {"a": "b"}})
        wait_until("all rollouts", 30, lambda: all_have(STAMP))
        check(1 <= reads(s) - before < 200, f"one change has caused {reads(s) - before} reads")


def test_a_tenant_with_large_sources_does_not_delay_others(s):
    def follow(value):
        for path in heavy:
            change(s, f"{APPS}/{path}", {"metadata": {"annotations": {FOLLOW: value}}})
        # Lists do not count as reads.
        wait_until("the records", 60, lambda: s.call("GET", f"{APPS}/deployments").body.decode().count(f'"{RECORD}"') == (3 if value else 0))

    def template_of(path):
        return s.call("GET", path).json()["spec"]["template"]["metadata"].get("annotations", {})

    sources = [{"configMapRef": {"name": f"m{n}"}} for n in range(50)]
    for n in range(50):
        equal(s.put_map(f"m{n}", {"a": "x" * 900_000}).status, 201, "a large ConfigMap")
    heavy = [f"deployments/d{n}" for n in range(3)]
    coxctl(s, "create", "-f", "-", stdin="".join(workload("Deployment", f"d{n}", {FOLLOW: "true"}, envFrom=sources) for n in range(3)))
    coxctl(s, "create", "secret", "generic", "own", "-n", "kube-public")
    coxctl(s, "create", "-n", "kube-public", "-f", "-", stdin=workload("Deployment", "own", {FOLLOW: "true"}, envFrom=[{"secretRef": {"name": "own"}}]))
    with manager(s):
        coxctl(s, "rollout", "follow", "deploy/own", "-n", "kube-public")
        follow("true")
        before = reads(s)
        follow(None)
        follow("true")
        check(reads(s) - before < 50, f"turning the annotation off and on has caused {reads(s) - before} reads")
        rolls(s, heavy[0], lambda: change(s, f"{MAPS}/m0", {"data": {"a": "a"}}))
        wait_until("all rollouts", 30, lambda: all(stamp(s, path) for path in heavy))
    old = [stamp(s, path) for path in heavy]
    change(s, f"{MAPS}/m0", {"data": {"a": "b"}})
    change(s, "/api/v1/namespaces/kube-public/secrets/own", {"stringData": {"a": "b"}})
    with manager(s):
        wait_until("all rollouts", 60, lambda: not any(stamp(s, path) in old for path in heavy))
        stamps = [stamp(s, path) for path in heavy]
        own = wait_until("the other rollout", 30, lambda: template_of("/apis/apps/v1/namespaces/kube-public/deployments/own").get(STAMP))
        check(own < min(stamps), f"the other namespace does not wait for 45 MB of reads: {own}, {stamps}")


def test_a_changed_account_is_not_read_for_each_of_its_token_secrets(s):
    def add_filled_secrets(*names):
        for name in names:
            metadata = {"name": name, "annotations": {"kubernetes.io/service-account.name": "ci"}}
            equal(s.call("POST", SECRETS, {"metadata": metadata, "type": "kubernetes.io/service-account-token"}).status, 201, "a Secret")
        wait_until("all tokens", 60, lambda: all("data" in one for one in s.call("GET", SECRETS).json()["items"]), 0.02)

    coxctl(s, "create", "serviceaccount", "ci")
    with manager(s):
        add_filled_secrets(*(f"s{n}" for n in range(60)))
        before = reads(s)
        for n in range(3):
            change(s, "/api/v1/namespaces/default/serviceaccounts/ci", {"metadata": {"labels": {"n": str(n)}}})
            add_filled_secrets(f"last{n}")  # it waits behind the others
        check(reads(s) - before < 60, f"three changes have caused {reads(s) - before} reads")


main(globals())
