#!/usr/bin/env python3
"""`coxctl ui` as a person uses it: the tests type into a terminal, and read its screen. Logs and shells need pods (g_coxctl_streams)."""
import http.server
import threading

from server import *
from terminals import OnTerminal

PODS = "/api/v1/namespaces/default/pods"
WEB = "/apis/apps/v1/namespaces/default/deployments/web"
MERGE = {"Content-Type": "application/merge-patch+json"}
HOSTILE = "\x1b]52;c;aGk=\x07\x1b[2J\x9b\u202e"
SHOWN = r"\^\[\]52;c;aGk=\^G"
ESC, CTRL_C, CTRL_D, CTRL_Z = "\x1b", "\x03", "\x04", "\x1a"


def coxctl(s):
    return pathlib.Path(s.binary).absolute().with_name("coxctl")


def environment(s):
    return {"KUBECONFIG": str(s.data / "kubeconfig/admin.conf"), "PATH": os.environ["PATH"], "TMPDIR": str(s.home)}


def start(s, *arguments, **more):
    return OnTerminal([coxctl(s), "ui", *arguments], {**environment(s), **more}, 24, 110)


def leave(ui, keys=CTRL_C):
    os.write(ui.keys, keys.encode())
    ui.ends_with(0)


def create(s, path, body):
    answer = s.call("POST", path, body)
    equal(answer.status, 201, f"{path}: {answer.body}")


def add_web(s):
    labels, spec = {"app": "web"}, {"containers": [{"name": "main", "image": "web:1"}], "automountServiceAccountToken": False}
    s.call("POST", "/api/v1/namespaces/default/serviceaccounts", {"metadata": {"name": "default"}})
    create(s, WEB.removesuffix("/web"), {"metadata": {"name": "web"}, "spec": {
        "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}}})
    for name in ("db", "web-9", "web-10"):
        create(s, PODS, {"metadata": {"name": name, "labels": {"app": name.partition("-")[0]}}, "spec": spec})


def test_browsing(s):
    add_web(s)
    create(s, "/api/v1/namespaces/default/secrets", {"metadata": {"name": "key", "annotations": {"copy": "sesame"}}, "stringData": {"password": "sesame"}})
    with start(s) as ui:
        ui.press("", r"(?s)pods\(default\)\[3\].*NAME +READY +STATUS.* db +0/1 +Pending")
        s.call("PATCH", PODS + "/db/status", {"status": {"phase": "Failed", "reason": HOSTILE, "message": HOSTILE}}, MERGE)
        ui.press("", rf"(?s)1 failing.* db +0/1 +{SHOWN}")
        ui.press("d", rf"(?s)describe\(pods default/db\).*Message: +{SHOWN}")
        ui.press("qy", r"(?s)yaml\(pods default/db\).*kind: Pod")
        ui.press("qw", r"(?s)why\(pods default/db\).*Cause:")
        ui.press("qh", r"(?s)history\(pods default/db\).*status")
        ui.press("q\r", r"main +main +false +Pending +0 +web:1")
        ui.press(ESC, r"pods\(default\)\[3\]")
        ui.press("NN", r"(?s)NAME↓.* web-10 .* web-9 .* db ")
        ui.press("/web-9\r", r"(?s)\[1\].* web-9 +0/1", without="web-10")
        ui.press("/-l app=db\r", r"(?s)\[1\].* db +0/1", without="web-9")
        ui.press(":dp\r", r"web +0/1")
        ui.press("t", r"(?si)tree\(deployments default/web\).*deployment\S*/web")
        ui.press("q\r", r"pods\(deployments default/web\)\[2\]")
        ui.press(":secrets\r", "key +Opaque")
        ui.press("y", "password: <hidden>")
        check("sesame" not in ui.text and "c2VzYW1l" not in ui.text, "the value of the Secret has not been sent to the terminal")
        ui.press("x", "password: sesame")
        ui.press(":find web:1\r", r"(?s)find\(web:1\).*Deployment")
        ui.press(":podz\r", 'resource type "podz"')
        ui.press(":ns\r", r"kube-public +Active")
        ui.press("/public\r", r"namespaces\[1\]")
        ui.press("\r", r"(?s)pods\(kube-public\)\[0\].*nothing in this namespace")
        ui.press("0", r"(?s)pods\(all\)\[3\].*default +db")
        ui.resize(8, 40)
        ui.press("?", r"\A(.{0,40}\n){3} \? +Show this help.\n(.{0,40}\n){4}\Z")
        leave(ui, ":q\r")


def test_changes(s):
    add_web(s)
    with start(s, "deploy", EDITOR="sed -i s/web:1/web:2/") as ui:
        ui.press("", r"web +0/1")
        ui.press("s3\r", r"(?s)web +0/3.*scaled")
        ui.press("r", r"Restart deployments default/web\?")
        ui.press("y", "restarted")
        check(b"restartedAt" in s.call("GET", WEB).body, "the template has the time of the restart")
        os.write(ui.keys, b"e")
        ui.shows(r"(?s)\+.*image: web:2.*Save\?")
        ui.press("y\r", r"web +0/3 .* web:2")
        ui.press(":pods\r", r"\[3\]")
        ui.press(CTRL_D + "n", "Nothing was changed")
        ui.press(CTRL_D, r"Delete pods default/db\?")
        body = s.call("DELETE", PODS + "/db").json()
        create(s, PODS, {"metadata": {"name": "db"}, "spec": body["spec"]})
        ui.press("y", "UID")
        equal(s.call("GET", PODS + "/db").status, 200, "the new pod of the same name")
        ui.press("G" + CTRL_D, r"Delete pods default/web-9\?")
        leave(ui, "y" + CTRL_C)
        equal(s.call("GET", PODS + "/web-9").status, 404, "a deletion that was confirmed just before the end")


def test_input_that_a_command_has_left_is_no_keys(s):
    """A pod can make the terminal answer, and leave the end of that answer unread. Here, an editor stands for its shell."""
    add_web(s)
    editor = s.home / "editor"
    editor.write_text(f"#!/bin/sh\necho editing; until [ -e {s.home}/done ]; do sleep 0.02; done\n")
    editor.chmod(0o700)
    with start(s, "deploy", EDITOR=str(editor)) as ui:
        ui.press("", r"web +0/1")
        os.write(ui.keys, b"e")
        ui.shows("editing")
        os.write(ui.keys, b"ry\n")
        (s.home / "done").touch()
        ui.press("", r"web +0/1")
        leave(ui)
    check(b"restartedAt" not in s.call("GET", WEB).body, "the Deployment was not restarted")


def test_a_deletion_names_the_data_that_is_lost(s):
    create(s, "/api/v1/persistentvolumes", {"metadata": {"name": "disk"}, "spec": {
        "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/tmp/disk"}, "persistentVolumeReclaimPolicy": "Delete"}})
    with start(s, "pv") as ui:
        ui.press("", "disk +1Gi")
        ui.press(CTRL_D, "The data of persistentvolume/disk would be DELETED")
        ui.press("y", "Deleted persistentvolumes disk")
        leave(ui)


def test_contexts_and_permissions(s):
    s.put_map("a", {})
    config = json.loads(subprocess.check_output([coxctl(s), "config", "view", "--raw", "-o", "json"], env=environment(s)))
    for name, mode in (("guarded", "protected"), ("viewer", "read-only")):
        mark = [{"name": "coxswain.io/protection", "extension": {"mode": mode}}]
        config["contexts"].append({"name": name, "context": {**config["contexts"][0]["context"], "extensions": mark}})
    (s.home / "config").write_text(json.dumps(config))
    with start(s, "cm", "--context=viewer", KUBECONFIG=str(s.home / "config")) as ui:
        ui.press("", r"(?s)READ-ONLY +viewer.*\n a ", without="delete")
        ui.press(CTRL_D, "This view is read-only")
        ui.press(":ctx\r", r"viewer \(\*\)")
        ui.press("/guarded\r", r"contexts\[1\]")
        ui.press("\r:cm\r", r"(?s)PROTECTED +guarded.*\n a ")
        ui.press(CTRL_D, "Type guarded")
        ui.press("y\r", "not the name of the context")
        equal(s.call("GET", MAPS + "/a").status, 200, "the ConfigMap")
        ui.press(CTRL_D, "Type guarded", without="not the name")
        ui.press("guarded\r", "Deleted configmaps default/a", without=r"\n a ")
        leave(ui)
    equal(json.loads((s.home / "config").read_text()), config, "the kubeconfig")
    with start(s, "--as=stranger") as ui:
        ui.press("", 'User "stranger" cannot list')
        ui.press(":ctx other\r", "hold for one context")
        leave(ui)


def test_the_terminal_is_restored(s):
    for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        with start(s, "ns") as ui:
            ui.press("", "Active")
            check(not ui.is_restored(), "the view has the terminal")
            ui.process.send_signal(number)
            ui.ends_with(-number)
    (s.home / "editor").write_text("stty raw -echo; kill -9 $PPID")
    with start(s, "ns", EDITOR=f". {s.home}/editor") as ui:
        ui.press("", "Active")
        os.write(ui.keys, b"e")
        ui.shows(r"(?s)coxctl edit.*\x1b\[\?1049h")
        ui.press("", "Active")
        leave(ui)
    done = subprocess.run([coxctl(s), "ui"], env=environment(s), stdin=subprocess.DEVNULL, capture_output=True, text=True)
    check(done.returncode == 1 and "needs a terminal" in done.stderr and not done.stdout, f"without a terminal: {done}")


def test_the_view_outlives_its_server(s):
    s.put_map("before", {})
    with start(s, "cm") as ui:
        ui.press("", "before")
        s.stop(signal.SIGKILL)
        ui.press("", "(?s)before.*No answer from the server")
        s.start().put_map("after", {})
        ui.press("", "after", without="No answer")
        s.process.send_signal(signal.SIGSTOP)
        ui.press(":widgets\r", "Loading")
        leave(ui)


class OtherKubernetes(http.server.BaseHTTPRequestHandler):
    """Has no /insight/v1. Its list has two pages, and its watch adds one pod and deletes another."""
    may_change = threading.Event()

    @staticmethod
    def table(name, status, **metadata):
        return {"kind": "Table", "apiVersion": "meta.k8s.io/v1", "metadata": {"resourceVersion": "1", **metadata},
                "columnDefinitions": [{"name": "Name"}, {"name": "Status"}, {"name": HOSTILE}],
                "rows": [{"cells": [name, status, HOSTILE], "object": {"metadata": {"name": name, "namespace": "default"}}}]}

    def do_GET(self):
        if not self.path.startswith(PODS):
            return self.wfile.write(b"HTTP/1.0 404 Not Found\r\n\r\n{}")
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")
        if "watch=true" not in self.path:
            page = self.table("second", "Error") if "continue=more" in self.path else self.table("first", "Running", **{"continue": "more"})
            return self.wfile.write(json.dumps(page).encode())
        self.may_change.wait(60)
        for change, name in (("ADDED", "third"), ("DELETED", "first")):
            self.wfile.write(json.dumps({"type": change, "object": self.table(name, "Running")}).encode() + b"\n")
        self.rfile.read()

    def log_message(self, *_):
        pass


@starts_itself
def test_another_kubernetes(s):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), OtherKubernetes)
    server.handle_error = lambda *_: None
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    with start(s, f"--server=http://127.0.0.1:{server.server_port}") as ui:
        ui.press("", rf"(?s)\[2\] +1 failing.*first +Running +{SHOWN}.*second +Error")
        OtherKubernetes.may_change.set()
        ui.press("", "(?s)second.*third", without="first")
        ui.press(CTRL_Z, "second", without="third")
        leave(ui)
    server.shutdown()


main(globals())
