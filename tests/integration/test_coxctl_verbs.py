#!/usr/bin/env python3
"""The verbs of coxctl where tests/parity cannot compare them: on a terminal, while objects change, and with other servers."""
import http.server
import pty
import threading

from server import *

PODS = "/api/v1/namespaces/default/pods"
MERGE = {"Content-Type": "application/merge-patch+json"}


def start(s, *arguments, output=subprocess.PIPE, **environment):
    return subprocess.Popen([pathlib.Path(s.binary).with_name("coxctl"), *arguments], stdout=output, stderr=subprocess.STDOUT, text=True,
                            env={"KUBECONFIG": str(s.data / "kubeconfig/admin.conf"), "TERM": "xterm", **environment})


def finish(process, code=0):
    text = process.stdout.read()
    equal(process.wait(), code, f"{process.args[1:]}: {text}: the exit code")
    return text


def on_terminal(s, *arguments, **environment):
    ours, theirs = pty.openpty()
    process = start(s, *arguments, output=theirs, **environment)
    os.close(theirs)
    seen = b""
    try:
        while part := os.read(ours, 4096):
            seen += part
    except OSError:  # the program has closed the terminal
        pass
    os.close(ours)
    process.wait()
    return seen.decode()


def test_a_terminal_gets_colours_clean_yaml_and_suggestions(s):
    s.put_map("settings", {"k": "\x1b[2J"})
    check("\x1b[32mActive\x1b[0m" in on_terminal(s, "get", "ns"), "a state in colour")
    for plain in (on_terminal(s, "get", "ns", NO_COLOR="1"), on_terminal(s, "get", "ns", "--color=never"), finish(start(s, "get", "ns")),
                  on_terminal(s, "get", "cm", "settings", "-o", "jsonpath={.data.k}")):
        check(plain and "\x1b" not in plain, f"no escape: {plain!r}")
    yaml = ("get", "cm", "settings", "-o", "yaml")
    equal(["uid: " in text for text in (on_terminal(s, *yaml, NO_COLOR="1"), on_terminal(s, *yaml, "--full", NO_COLOR="1"), finish(start(s, *yaml)))],
          [False, True, True], "the uid on a terminal, with --full, and in a pipe")
    check('Did you mean "settings"?' in on_terminal(s, "get", "cm", "setings"), "a similar name")
    check("add -n default" in on_terminal(s, "label", "cm", "settings", "a=b", "-n", "kube-public"), "another namespace")
    check('does not exist.\r\nDid you mean "default"?' in on_terminal(s, "get", "pods", "-n", "defualt"), "a mistyped namespace")
    check("does not exist" not in on_terminal(s, "get", "pods") + finish(start(s, "get", "pods", "-n", "defualt")), "an empty namespace, and a pipe")
    finish(start(s, "create", "deployment", "web", "--image=i"))
    check("Did you mean deployment/web?" in on_terminal(s, "logs", "web"), "a workload instead of a pod")
    for verb in ("history", "undo"):
        check('Did you mean "settings"?' in on_terminal(s, verb, "cm/setings"), f"{verb}: a similar name")
        check("add -n default" in on_terminal(s, verb, "cm/settings", "-n", "kube-public"), f"{verb}: another namespace")
    check("/setings does not exist" in on_terminal(s, "undo", "cm/setings"), "undo says what is wrong")
    for verb in (("get", "pods"), ("logs", "a")):
        check("Run `coxctl doctor`" in on_terminal(s, *verb, "--server=https://127.0.0.1:1"), f"{verb}: the next step without a server")
    check("coxctl doctor`" not in on_terminal(s, "doctor", "--server=https://127.0.0.1:1"), "doctor does not propose itself")
    check("\nNodes:\n  node " in finish(start(s, "--help")), "commands by topic")


def test_everything_and_decoded_secrets(s):
    s.put_map("m", {})
    s.call("POST", "/api/v1/namespaces/default/secrets", {"metadata": {"name": "s"}, "data": {"text": "aGk=", "bytes": "/w=="}})
    names = finish(start(s, "get", "everything", "-o", "name")).split()
    check({"configmap/m", "secret/s"} <= set(names) and "namespace/default" not in names, f"the objects of a namespace: {names}")
    check("namespace/default " in finish(start(s, "get", "everything", "-A")), "the objects of the cluster")
    secret = json.loads(finish(start(s, "get", "secret", "s", "--decode", "-o", "json")))
    equal((secret["stringData"], secret["data"]), ({"text": "hi"}, {"bytes": "/w=="}), "only text is decoded")
    with open("/dev/full", "w") as full:
        equal(start(s, "get", "everything", "-o", "yaml", output=full).wait(), 1, "the exit code when the disk is full")
    finish(start(s, "delete", "everything", "--all"), code=1)


def test_watch_and_wait_follow_changes(s):
    s.put_map("a", {"k": "1"})
    watches = [start(s, "get", "cm", *what, "-w", "--output-watch-events", "--no-headers") for what in (["a"], ["--field-selector=metadata.name=a"])]
    try:
        for watch in watches:
            equal(watch.stdout.readline().split()[:3], ["ADDED", "a", "1"], "the present state")
        waits = [start(s, "wait", "cm", *what) for what in (["a", "--for=jsonpath={.data.l}=2"], ["b", "--for=create"])]
        s.call("PATCH", MAPS + "/a", json.dumps({"data": {"l": "2"}}), MERGE)
        s.put_map("b", {})
        equal([finish(wait) for wait in waits], ["configmap/a condition met\n", "configmap/b condition met\n"], "the waits")
        s.call("PATCH", MAPS + "/b", json.dumps({"metadata": {"finalizers": ["x.io/y"]}}), MERGE)
        deleting = start(s, "delete", "cm", "b", "--timeout=50s")
        check("deleted" in deleting.stdout.readline() and deleting.poll() is None, "delete waits for the finalizer")
        s.call("PATCH", MAPS + "/b", json.dumps({"metadata": {"finalizers": None}}), MERGE)
        finish(deleting)
        for watch in watches:
            kind, _, keys = watch.stdout.readline().split()[:3]
            check(kind in ("MODIFIED", "ADDED") and keys == "2", f"the change: {kind} {keys}")  # a watch of one name may begin after it
    finally:
        for watch in watches:
            watch.kill()
            watch.wait()


def test_drain_respects_a_budget_and_waits_for_pods(s):
    s.call("POST", "/api/v1/nodes", {"metadata": {"name": "n"}})
    for name in ("free", "kept"):
        s.call("POST", PODS, {"metadata": {"name": name, "labels": {"app": name}}, "spec": {"nodeName": "n", "containers": [{"name": "c", "image": "i"}]}})
        s.call("PATCH", f"{PODS}/{name}/status", json.dumps({"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}), MERGE)
    s.call("POST", "/apis/policy/v1/namespaces/default/poddisruptionbudgets",
           {"metadata": {"name": "b"}, "spec": {"minAvailable": 1, "selector": {"matchLabels": {"app": "kept"}}}})
    said = finish(start(s, "drain", "n", "--force", "--timeout=100ms"), code=1)
    check("default/free has not stopped" in said and "default/kept could not be evicted" in said and "disruption budget" in said, said)
    check("deletionTimestamp" not in s.call("GET", PODS + "/kept").json()["metadata"], "the protected pod stays")
    drain = start(s, "drain", "n", "--force", "--disable-eviction", "--timeout=50s")
    wait_until("the protected pod is deleted", 30, lambda: "deletionTimestamp" in s.call("GET", PODS + "/kept").json()["metadata"])
    check(drain.poll() is None, "the drain waits for the kubelet")
    for name in ("free", "kept"):
        s.call("DELETE", f"{PODS}/{name}?gracePeriodSeconds=0")
    check(finish(drain).endswith("pod/kept deleted\nnode/n drained\n"), "the end of the drain")


def metrics(name, **containers):
    return {"metadata": {"name": name}, "containers": [{"name": c, "usage": {"cpu": cpu, "memory": "2Mi"}} for c, cpu in containers.items()]}


class OldServer(http.server.BaseHTTPRequestHandler):
    """Answers like a Kubernetes without aggregated discovery and tables, whose only node is changed by another client once."""
    asked, patches = [], []

    def answer(self, status, body, **headers):
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def do_GET(self):
        path = self.path.partition("?")[0]
        self.asked.append(path)
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n", "resourceVersion": str(len(self.patches))},
                "spec": {"taints": [{"key": "theirs", "effect": "NoSchedule"}] * len(self.patches)}}
        pages = {"/api": {"versions": ["v1"]}, "/apis": {"groups": [{"name": "x.io", "versions": [{"version": "v2"}, {"version": "v1"}]}]},
                 "/apis/x.io/v1": {"resources": [{"name": "pots/status", "kind": "Pot"}, {"name": "pots", "kind": "Pot", "verbs": ["list"]}]},
                 "/apis/x.io/v1/pots": {"kind": "PotList", "items": [{"metadata": {"name": "tea"}}]}, "/api/v1/nodes/n": node, "/node.json": node,
                 "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods": {"items": [metrics("a", c="3m"), metrics("b", c="2m", d="4m")]}}
        if path == "/moved":
            return self.answer(302, {}, Location="/node.json")
        self.answer(200 if path in pages else 503, pages.get(path, {}), **({"Warning": '299 - "pots are old"'} if path.endswith("pots") else {}))

    def do_PATCH(self):
        self.patches.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.answer(*((409, {"reason": "Conflict"}) if len(self.patches) == 1 else (200, {"kind": "Node", "metadata": {"name": "n"}})))

    def log_message(self, *_):
        pass


@starts_itself
def test_another_server(s):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), OldServer)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    url, config = f"http://127.0.0.1:{server.server_port}", s.home / "old.conf"
    config.write_text(f"current-context: c\ncontexts: [{{name: c, context: {{cluster: k}}}}]\nclusters: [{{name: k, cluster: {{server: '{url}'}}}}]\n")

    def coxctl(*arguments):
        return finish(start(s, *arguments, KUBECONFIG=str(config)))
    equal(coxctl("get", "node", "n", "-o", "name"), "node/n\n", "a kind that every cluster has")
    equal(len(OldServer.asked), 1, "requests without discovery")
    equal(coxctl("get", "pot"), "Warning: pots are old\nNAME   AGE\ntea    <unknown>\n", "a custom kind")
    equal(coxctl("get", "-f", url + "/moved", "-o", "name"), "node/n\n", "a URL that redirects")
    equal(coxctl("taint", "node", "n", "ours:NoSchedule"), "node/n tainted\n", "a taint after a conflict")
    equal([(patch["metadata"]["resourceVersion"], [taint["key"] for taint in patch["spec"]["taints"]]) for patch in OldServer.patches],
          [("0", ["ours"]), ("1", ["ours", "theirs"])], "the other client's taint stays")
    equal(coxctl("top", "pods", "--containers", "--sum", "--sort-by=cpu").splitlines(),
          ["POD   NAME   CPU(cores)   MEMORY(bytes)   ", "b     d      4m           2Mi             ", "b     c      2m           2Mi             ",
           "a     c      3m           2Mi             ", "             ________     ________        ", "             9m           6Mi             "], "top")
    server.shutdown()


main(globals())
