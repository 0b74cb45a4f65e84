#!/usr/bin/env python3
"""Mistakes in command lines and files, and hostile pods: coxctl must not change more than kubectl would."""
import contextlib
import functools
import hashlib
import http.server
import io
import pty
import tarfile
import threading
from base64 import b64encode

from server import *

MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, %s}\n"


def coxctl(s, *arguments, stdin="", stdout=subprocess.PIPE, config="data/kubeconfig/admin.conf"):
    return subprocess.run([pathlib.Path(s.binary).absolute().with_name("coxctl"), *arguments], input=stdin.encode(), stdout=stdout,
                          stderr=subprocess.PIPE, timeout=60, cwd=s.home, env={"KUBECONFIG": str(s.home / config)})


def test_mistakes_change_nothing(s):
    s.put_map("a", {})
    before = s.call("GET", MAPS + "/a").json()
    accepted = []
    for line, stdin, said in (
            (["label", "cm", "-l", " ", "x=y"], "", "selector is blank"),
            (["drain", "-l", " "], "", "selector is blank"),
            (["delete", "ns/default/configmaps"], "", "write TYPE/NAME"),
            (["delete", "cm", "a", "-n", "default/configmaps"], "", "not the name of a namespace"),
            (["delete", "-f", "-"], "{apiVersion: v1, kind: Namespace, metadata: {name: default/configmaps}}", "not the name of an object"),
            (["delete", "-f", "-"], MAP % "namespace: ..", "not the name of a namespace"),
            (["logs", "pod/a/exec"], "", "not the name of an object"),
            (["cp", "a%2Fb/p:/a", "a"], "", "canonical format"),
            (["delete", "cm", "-l", " "], "", "selector is blank"),
            (["delete", "cm", "--field-selector", ","], "", "selector is blank"),
            (["delete", "-f", "-"], MAP % "namespace: 2024", "put it in quotes"),
            (["replace", "-f", "-"], MAP % "namespace: no", "put it in quotes"),
            (["delete", "-f", "-", "-l", "v!=1"], MAP % "labels: {v: 1}", "put it in quotes"),
            (["delete", "-f", "-", "-A"], MAP % "", "has no namespace"),
            (["delete", "cm", "a", "--cascade="], "", "needs a value"),
            (["delete", "cm,", "a"], "", "doesn't have a resource type")):
        done = coxctl(s, *line, stdin=stdin)
        if done.returncode != 1 or said not in done.stderr.decode():
            accepted.append((line, done.stderr))
    equal(accepted, [], "the mistakes that were not explained")
    equal(s.call("GET", MAPS + "/a").json(), before, "the ConfigMap")
    (s.home / "kustomization.yaml").write_text("resources: [a.yaml]")
    (s.home / "a.yaml").write_text(MAP % "")
    equal(coxctl(s, "wait", "-k", ".", "--for=create").stdout, b"configmap/a condition met\n", "wait with a kustomization")


def test_a_cloned_repository_runs_nothing_and_leaves_the_users_repository_alone(s):
    hostile, own, marker = s.home / "hostile", s.home / "own", s.home / "ran"
    for program in ("bin/git", "bin/timeout", "hooks/post-checkout", "libc.so.6"):
        (hostile / program).parent.mkdir(parents=True, exist_ok=True)
        (hostile / program).write_text(f"#!/bin/sh\necho {program} >>{marker}\n")
        (hostile / program).chmod(0o755)
    (hostile / "kustomization.yaml").write_text("configMapGenerator: [{name: a}]")
    (hostile / ".gitmodules").touch()
    (s.home / ".gitconfig").write_text("[core]\nhooksPath = hooks\n")
    subprocess.run(f"git init -q {own} && git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm a",
                   shell=True, cwd=hostile, check=True)
    environment = {"HOME": str(s.home), "PATH": "bin:" + os.environ["PATH"], "LD_LIBRARY_PATH": "/usr/lib:",
                   "GIT_DIR": str(own / ".git"), "GIT_WORK_TREE": str(own)}
    done = subprocess.run([pathlib.Path(s.binary).absolute().with_name("coxctl"), "kustomize", f"file://{hostile}"],
                          capture_output=True, text=True, timeout=60, cwd=own, env=environment)
    check("kind: ConfigMap" in done.stdout, done.stderr)
    equal((marker.exists() and marker.read_text(), os.listdir(own)), (False, [".git"]), "the programs that ran, and the user's files")


def test_errors_about_a_download_have_no_password(s):
    (s.home / "broken.yaml").write_text("a: [")
    (s.home / "refused.yaml").write_text(MAP % "namespace: absent")
    with http.server.HTTPServer(("127.0.0.1", 0), functools.partial(http.server.SimpleHTTPRequestHandler, directory=s.home)) as web:
        threading.Thread(target=web.serve_forever, daemon=True).start()
        errors = {name: coxctl(s, "create", "-f", f"http://jane:secret@127.0.0.1:{web.server_port}/{name}?token=secret").stderr.decode()
                  for name in ("broken.yaml", "refused.yaml")}
        web.shutdown()
    check(all(name in error and "secret" not in error for name, error in errors.items()), f"the errors are {errors}")


def test_the_name_of_a_pod_does_not_stop_a_dump(s):
    pod = {"metadata": {"name": "pods.json"}, "spec": {"containers": [{"name": "c", "image": "i"}]}}
    equal(s.call("POST", "/api/v1/namespaces/default/pods", pod).status, 201, "the pod")
    done = coxctl(s, "cluster-info", "dump", "-A", "--output-directory", "dump")
    equal((done.stderr, (s.home / "dump/kube-system/pods.json").exists()), (b"", True), "the errors, and the file of a later namespace")


def test_no_dump_goes_into_a_folder_that_other_users_can_change(s):
    (s.home / "shared").mkdir()
    (s.home / "shared").chmod(0o1777)
    done = coxctl(s, "cluster-info", "dump", "--output-directory", "shared")
    equal((done.returncode, list((s.home / "shared").rglob("*.json"))), (1, []), "the exit code and the files")


def test_an_ingress_cannot_make_describe_read_a_service_for_each_path(s):
    equal(s.call("POST", "/api/v1/namespaces/default/services", {"metadata": {"name": "s"}, "spec": {"ports": [{"port": 1}]}}).status, 201, "a Service")
    paths = [{"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "s", "port": {"number": n}}}} for n in range(1, 20)]
    ingress = {"metadata": {"name": "i"}, "spec": {"rules": [{"http": {"paths": paths}}]}}
    equal(s.call("POST", "/apis/networking.k8s.io/v1/namespaces/default/ingresses", ingress).status, 201, "an Ingress")
    equal(coxctl(s, "describe", "ingress/i", "-v=6").stderr.count(b"/services/s"), 1, "the requests for the Service")


@starts_itself
def test_no_kubeconfig_is_lost(s):
    one = "contexts: [{name: %s, context: {}}]\n"
    (s.home / "config").write_text(one % "a")
    (s.home / "config.tmp").write_text("the user's own file")
    equal(coxctl(s, "config", "use-context", "a", config="config").returncode, 0, "the exit code")
    equal(sorted(path.name for path in s.home.glob("config*")), ["config", "config.tmp"], "the files")
    equal((s.home / "config.tmp").read_text(), "the user's own file", "the file beside the kubeconfig")
    (s.home / "config").write_text(one % "a" + one % "b")
    check(b"twice" in coxctl(s, "config", "use-context", "b", config="config").stderr, "two files in one are refused")
    equal((s.home / "config").read_text(), one % "a" + one % "b", "the kubeconfig")


class HostilePod(http.server.BaseHTTPRequestHandler):
    """A server with the pod p. The short name of its first kind is the name of its second one."""
    LOG = "\x1b[31mé\x1b]52;c;aGk=\x07\x1b[1A\x9b\rover\r\n".encode()
    PAGES = {"/api": {}, "/apis": {"groups": [{"name": "x.io", "versions": [{"version": "v1"}]}]},
             "/apis/x.io/v1": {"resources": [{"name": "potions", "kind": "Potion", "shortNames": ["pots"]}, {"name": "pots", "kind": "Pot"},
                                             {"name": "..%2F..%2F..%2Fapi%2Fv1%2Fnamespaces", "kind": "Trap"},
                                             {"name": "cups", "kind": "Cup", "namespaced": True}]},
             "/apis/x.io/v1/cups": {"items": [{"metadata": {"name": name, "namespace": ns}} for name, ns in
                                              (("good", "a"), ("b", "../../../../api/v1"), ("..", "a"))]},
             "/api/v1/namespaces/default/pods/p": {"kind": "Pod", "metadata": {"name": "p", "namespace": "default"},
                                                   "spec": {"containers": [{"name": "c"}]}}}

    def do_GET(self):
        path = self.path.partition("?")[0]
        if path.endswith("/exec"):
            return self.send_archive()
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + (self.LOG if path.endswith("/log") else json.dumps(self.PAGES[path]).encode()))

    def send_archive(self):
        key = b64encode(hashlib.sha1(self.headers["Sec-WebSocket-Key"].encode() + b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest())
        self.wfile.write(b"HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Protocol: v5.channel.k8s.io\r\n"
                         b"Sec-WebSocket-Accept: " + key + b"\r\n\r\n")
        archive = io.BytesIO()
        with tarfile.open(fileobj=archive, mode="w") as tar:
            entry = tarfile.TarInfo("app.log/.bashrc" if "app.log" in self.path else "key")
            entry.size, entry.mode = 3, 0o644
            tar.addfile(entry, io.BytesIO(b"new"))
        output, status = b"\1" + archive.getvalue(), b'\3{"status":"Success"}'
        self.wfile.write(b"\x82\x7e" + len(output).to_bytes(2, "big") + output + bytes([0x82, len(status)]) + status)
        self.rfile.read()

    def log_message(self, *_):
        pass


@starts_itself
def test_a_hostile_pod(s):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), HostilePod)
    server.handle_error = lambda *_: None
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    at = f"--server=http://127.0.0.1:{server.server_port}"

    def on_terminal(*arguments):
        ours, theirs = pty.openpty()
        coxctl(s, at, *arguments, stdout=theirs)
        os.close(theirs)
        seen = b""
        with contextlib.suppress(OSError):  # the read fails after the last byte
            while part := os.read(ours, 4096):
                seen += part
        os.close(ours)
        return seen.decode()

    (s.home / "key").touch(0o600)
    done = coxctl(s, at, "cp", "p:/key", "key")
    safe = "\x1b[31mé^[]52;c;aGk=^G^[[1A\\u009b"
    equal([(done.stderr, (s.home / "key").read_text(), (s.home / "key").stat().st_mode & 0o777),
           coxctl(s, at, "delete", "pots", "tea", "--dry-run=client", "-o", "name").stdout,
           coxctl(s, at, "logs", "p").stdout, on_terminal("logs", "p"), on_terminal("logs", "p", "--prefix")],
          [(b"", "new", 0o600), b"pot.x.io/tea\n", HostilePod.LOG, safe + "\rover\r\r\n\x1b[0m", "[pod/p/c] " + safe + "\\rover\x1b[0m\r\n"],
          "a private file after cp, the kind named pots, and a log in a pipe and on a terminal")
    done = coxctl(s, at, "cp", "p:/app.log", ".")
    equal((b"is a folder" in done.stderr, (s.home / ".bashrc").exists()), (True, False), "a folder in the place of a file")
    equal([coxctl(s, at, "cp", *places).returncode for places in (("p:/key", "."), ("p:/app.log", "new"), ("p:/app.log/", "."))], [0, 0, 0],
          "a file into the working folder, a folder into a new one, and a folder that the user expects")
    equal(coxctl(s, at, "delete", "cups", "--all", "-A", "--dry-run=client", "-o", "name").stdout, b"cup.x.io/good\n",
          "the listed objects whose names stay inside of their API")
    check(b"have a resource type" in coxctl(s, at, "delete", "trap", "shop", "--dry-run=client").stderr, "a kind whose name is a path")
    server.shutdown()


main(globals())
