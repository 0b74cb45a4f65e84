"""Uses coxctl exec, attach, cp, port-forward, proxy, debug, logs and ui as a person would, and compares them with kubectl."""
import contextlib
import json
import os
import re
import select
import signal
import socket
import socketserver
import subprocess
import termios
import threading

from cluster import IMAGE, NODE, check, wait_until
from control_plane import PORT
from flows.manifests import deployment, namespace, pod, service
from terminals import OnTerminal

NS = "streams"
BOX = f"""  terminationGracePeriodSeconds: 1
  containers:
  - {{name: main, image: "{IMAGE}", command: [sh, -c, "seq 20; exec sleep 1000"]}}
  - {{name: shell, image: "{IMAGE}", command: [sh], stdin: true, tty: true}}
"""
ONLY_SPDY = f"""
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{name: spdy, namespace: {NS}}}
rules: [{{apiGroups: [""], resources: [pods], verbs: [get]}}, {{apiGroups: [""], resources: [pods/exec], verbs: [create]}}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{name: spdy, namespace: {NS}}}
roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: Role, name: spdy}}
subjects: [{{kind: User, name: stranger}}]
"""
SPDY = {"KUBECTL_REMOTE_COMMAND_WEBSOCKETS": "false", "KUBECTL_PORT_FORWARD_WEBSOCKETS": "false"}


def run(c, *arguments, program=None, stdin=b"", **environment):
    """Returns the exit code, stdout and stderr."""
    done = subprocess.run([program or c.bin / "coxctl", "-n", NS, *arguments], input=stdin, capture_output=True, timeout=90,
                          env=dict(c.environment(), **environment))
    return done.returncode, done.stdout.decode("latin-1"), done.stderr.decode("latin-1")


def output(c, *arguments, **options):
    code, out, errors = run(c, *arguments, **options)
    check(code == 0, f"coxctl {arguments}: {code} {errors}")
    return out


class Running(OnTerminal):
    def __init__(self, c, *arguments, **environment):
        super().__init__([c.bin / "coxctl", "-n", NS, *arguments], dict(c.environment(), **environment))


def test_exec_and_logs_equal_kubectls(c):
    c.apply("---\n".join([namespace(NS), pod("box", NS, BOX), deployment("web", NS, replicas=1), service("web", NS)]))
    c.wait_ready(NS, None, 2)
    for line in (["exec", "box", "-c", "main", "--", "sh", "-c", "echo out; echo err >&2; exit 3"],
                 ["exec", "-it", "deploy/web", "--", "sh", "-c", 'wc -c; echo "[$0][$1]"', "", "a &b"],
                 ["exec", "nothing", "--", "true"],
                 ["logs", "box", "main", "--tail=3", "--timestamps"], ["logs", "box", "-c", "main", "--limit-bytes=5"],
                 ["logs", "-l", "app=box", "-c", "main", "--prefix"], ["logs", "svc/web", "--since-time=2020-01-01T00:00:00Z"]):
        ours, theirs = run(c, *line, stdin=b"12345"), run(c, *line, stdin=b"12345", program=c.kubectl_binary)
        check(ours == theirs, f"{line}: {ours} != {theirs}")
    check(run(c, "exec", "box", "--", "true") == (0, "", 'Defaulted container "main" out of: main, shell\n'), "the first container")
    c.kubectl("annotate", "pod", "box", "-n", NS, "kubectl.kubernetes.io/default-container=main")
    large = os.urandom(3_000_000)
    for protocol in ({}, SPDY):
        check(run(c, "exec", "-i", "box", "--", "sh", "-c", "cat; exit 4", stdin=large, **protocol) ==
              (4, large.decode("latin-1"), "command terminated with exit code 4\n"), f"all input comes back {protocol}")
    code, _, said = run(c, "exec", "box", "--as=stranger", "--", "true")
    check(code == 1 and "Forbidden" in said, f"another user: {said}")
    config = json.loads(c.kubectl("config", "view", "--raw", "-o", "json"))
    config["contexts"][0]["context"]["extensions"] = [{"name": "coxswain.io/protection", "extension": {"mode": "read-only"}}]
    (c.home / "streams.conf").write_text(json.dumps(config))
    for line in (["exec", "box", "--", "true"], ["port-forward", "box", ":80"]):
        code, _, said = run(c, *line, KUBECONFIG=str(c.home / "streams.conf"))
        check(code == 1 and "read-only" in said, f"{line} in a read-only context: {said}")
    # This user may not open a WebSocket, which is a GET. So coxctl has to try SPDY.
    c.apply(ONLY_SPDY)
    wait_until("exec falls back to SPDY", 10, lambda: output(c, "exec", "box", "--as=stranger", "--", "echo", "in") == "in\n")


def test_terminals(c):
    with Running(c, "exec", "-it", "box", "--", "sh") as shell:
        shell.shows("24 80", b"stty size\n")
        shell.resize(30, 100)
        shell.shows("30 100", b"stty size\n")
        shell.shows("waits 2", b"sh -c 'echo waits $((1 + 1)); sleep 100'\n")
        shell.shows("goes on 3", b"\x03echo goes on $((1 + 2))\n")
        os.write(shell.keys, b"exit 7\n")
        shell.ends_with(7)
    with Running(c, "exec", "-it", "box", "--", "sh", **SPDY) as shell:
        shell.shows("24 80", b"stty size\n")
        check(termios.tcgetattr(shell.terminal) != shell.mode, "the terminal is raw")
        shell.process.terminate()
        shell.ends_with(-signal.SIGTERM)
    for typed, answer in ((b"kept=4; echo $((kept + 38))\n", "42"), (b"echo $((kept + 39))\n", "43")):
        with Running(c, "attach", "-it", "box", "-c", "shell") as shell:
            shell.shows(rf"\n{answer}\r", typed)
            os.write(shell.keys, b"\x10\x11")
            shell.ends_with(0)


def test_ui_shows_logs_and_opens_a_shell(c):
    with Running(c, "ui") as ui:
        ui.press("", r"box +2/2 +Running")
        ui.press("l", r"(?s)logs\(pods streams/box\).*\n 20\n")
        output(c, "exec", "box", "--", "sh", "-c", r"printf 'new\033]0;title\007\n' >/proc/1/fd/1")
        ui.press("", r"new\^\[\]0;title\^G")
        ui.press("/19\r", r"\n 19\n", without=r"\n 20\n")
        ui.press("c", r"(?s)containers.*main +main +true.*shell")
        os.write(ui.keys, b"s")
        ui.shows(r"\nin box 24 80\r", b"echo in $(hostname) $(stty size)\n")
        ui.press("exit 0\n", "containers")
        ui.press(":deploy\r", r"web +1/1")
        ui.press("l", r"\[pod/web-\S+/web\] starting web-")
        os.write(ui.keys, b"\x03")
        ui.ends_with(0)


class BreakingRelay(socketserver.BaseRequestHandler):
    """Passes a connection on to the api-server, and cuts it after 400,000 bytes of answers."""

    def handle(self):
        with socket.create_connection(("127.0.0.1", PORT)) as server, contextlib.suppress(OSError):
            left = 400_000
            while left > 0:
                source = select.select([self.request, server], [], [])[0][0]
                if not (data := source.recv(16384)):
                    return
                (self.request if source is server else server).sendall(data)
                left -= len(data) if source is server else 0


def test_run(c):
    once = [f"--image={IMAGE}", "--rm", "--wait", "--restart=Never", "--command", "--", "sh", "-c"]
    code, out, said = run(c, "run", "piped", "-i", *once, "echo early; cat; exit 3", stdin=b"typed\n")
    check(code == 3 and out.endswith(f'typed\npod "piped" deleted from {NS} namespace\n'), f"with input: {code} {out!r} {said}")
    check(output(c, "run", "short", "--attach", "--quiet", *once, "echo done") == "done\n", "the output of a command that ends at once")
    check(output(c, "get", "pods", "-l", "run", "-o", "name") == "", "both pods are gone")


def test_cp(c):
    home = c.home / "streams"
    (home / "tree" / ("d" * 120) / "empty").mkdir(parents=True)
    (home / "tree" / ("d" * 120) / "a file").write_bytes(os.urandom(700_000))
    (home / "tree/small").write_text("small")

    def same(a, b):
        check(subprocess.run(["diff", "-r", home / a, home / b]).returncode == 0, f"{b} equals {a}")
    output(c, "cp", home / "tree", "box:/data")
    output(c, "cp", f"{NS}/box:/data/tree", home / "kubectl", program=c.kubectl_binary)
    same("tree", "kubectl")
    output(c, "cp", home / "tree/small", "box:/data/renamed")
    output(c, "cp", "box:/data/renamed", home)
    same("tree/small", "renamed")
    output(c, "exec", "box", "--", "sh", "-c", "ln -s /etc /data/tree/link; chmod 4755 /data/tree/small")
    code, _, said = run(c, "cp", "box:/data/tree", home / "back")
    check(code == 0 and "skipping symlink" in said and (home / "back/small").stat().st_mode & 0o7100 == 0o100, f"links and modes: {said}")
    same("tree", "back")
    code, _, said = run(c, "cp", "box:/nothing", home / "nothing")
    check(code != 0 and "No such file" in said and not (home / "nothing").exists(), f"a missing file: {said}")
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), BreakingRelay) as relay:
        threading.Thread(target=relay.serve_forever, args=(0.05,)).start()
        try:
            download = ["cp", f"--server=https://127.0.0.1:{relay.server_address[1]}", "box:/data/tree", home / "resumed/tree"]
            code, _, said = run(c, *download)
            check(code == 1 and "lost connection" in said and not list(home.glob("resumed/tree/*/a file")), f"a broken download: {said}")
            output(c, *download, "--retries=3")
        finally:
            relay.shutdown()
    same("tree", "resumed/tree")


def test_proxy(c):
    def ask(url, *options):
        return subprocess.run(["curl", "-s", "--max-time", "20", "--path-as-is", "-w", " %{http_code}", *options, url], capture_output=True, text=True).stdout
    with Running(c, "proxy", "--port=0", "--www", c.home / "streams/tree") as proxy:
        address = proxy.shows(r"Starting to serve on (127\.0\.0\.1:\d+)\r")[1]
        maps = f"http://{address}/api/v1/namespaces/{NS}/configmaps"
        with subprocess.Popen(["curl", "-sN", "--max-time", "60", f"{maps}?watch&fieldSelector=metadata.name%3Dm"], stdout=subprocess.PIPE) as watch:
            check(ask(maps, "-H", "Content-Type: application/json", "-d", '{"metadata":{"name":"m"}}').endswith(" 201"), "a write")
            check(json.loads(watch.stdout.readline())["type"] == "ADDED", "a watch passes at once")
            watch.kill()
        for options in (["-H", "Host: evil.example"], ["-H", "Origin: https://evil.example"]):
            check(ask(maps, *options) == "Forbidden\n 403", f"{options} is refused")
        check(ask(f"http://{address}/api/v1/namespaces/{NS}/pods/box/exec?command=id") == "Forbidden\n 403", "exec is refused")
        check(ask(f"{maps}/nothing").endswith(" 404") and ask(f"http://{address}/static/small") == "small 200", "errors and files")
        check(ask(f"http://{address}/static/../renamed").endswith(" 400"), "no file outside of the folder")
    with Running(c, "proxy", "--port=0", "--reject-paths=") as proxy:
        server = "--server=http://" + proxy.shows(r"on (\S+:\d+)\r")[1]
        check(output(c, server, "exec", "-i", "box", "-c", "main", "--", "cat", stdin=b"through", program=c.kubectl_binary) == "through", "an upgrade")
    path = c.home / "streams/api.sock"
    with Running(c, "proxy", "-u", path, "--api-prefix=/k") as proxy:
        proxy.shows("Starting to serve")
        check(ask("http://localhost/k/readyz", "--unix-socket", path) == "ok 200" and path.stat().st_mode & 0o77 == 0, "a private socket")


def echoed(port, data):
    with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
        sender = threading.Thread(target=connection.sendall, args=(data,))
        sender.start()
        answer = connection.makefile("rb").read(len(data))
        sender.join()
        return answer


def test_port_forward_and_logs_follow_the_pods(c):
    old = c.ready_pods(NS, "app=web")[0]["metadata"]["name"]
    with contextlib.ExitStack() as stack:
        forward = stack.enter_context(Running(c, "port-forward", "service/web", ":http"))
        direct = stack.enter_context(Running(c, "port-forward", old, ":9000", ":9", "--address=127.0.0.1", **SPDY))
        logs = stack.enter_context(Running(c, "logs", "deploy/web", "-f"))
        port = forward.shows(r"Forwarding from 127\.0\.0\.1:(\d+) -> 8080\r")[1]
        echo, closed = (int(direct.shows(rf":(\d+) -> {remote}\r")[1]) for remote in (9000, 9))
        check(c.curl(f"http://127.0.0.1:{port}/cgi-bin/who", timeout=60) == f"name={old}\n", "the pod answers")
        check(echoed(closed, b"") == b"", "a closed port")
        direct.shows(rf"an error occurred forwarding {closed} -> 9: ")
        large = os.urandom(2_000_000)
        check(echoed(echo, large) == large, "the other port still works")
        logs.shows(rf"\x1b\[\d+m\[pod/{old}/web\]\x1b\[0m starting {old}")

        c.kubectl("delete", "pod", old, "-n", NS, "--wait=false")
        new = logs.shows(rf"starting (?!{old})(\S+)\r")[1]
        logs.shows(f"(?s)stopping.*pod/{old} is gone")
        c.wait_ready(NS, "app=web", 1, 60)
        # If the pod was replaced within a second, coxctl learns that from the first connection that fails.
        with contextlib.suppress(subprocess.CalledProcessError):
            c.curl(f"http://127.0.0.1:{port}/cgi-bin/who", timeout=60)
        check(c.curl(f"http://127.0.0.1:{port}/cgi-bin/who", timeout=60) == f"name={new}\n", "the same port leads to the new pod")

        run(c, "exec", new, "--", "kill", "1")
        logs.shows(f"(?s)pod/{new}/web started again.*starting {new}")
        check(logs.text.count("starting ") == 3 and logs.text.count("stopping") == 2, f"each line comes once: {logs.text}")
        os.write(forward.keys, b"\x03")
        forward.ends_with(0)
    with Running(c, "logs", "deploy/web", "-f") as logs:
        logs.shows(rf"(?s)pod/{old} was deleted at .*starting {old}.*stopping.*starting {new}")
    with Running(c, "logs", old) as logs:
        logs.shows("Add --deleted")
    with Running(c, "logs", old, "--deleted", "--tail=1") as logs:
        logs.ends_with(0)
        check(logs.text.endswith("were:\r\nstopping\r\n"), f"the last line of the deleted pod: {logs.text}")


def test_debug(c):
    with Running(c, "debug", "box", "-it", f"--image={IMAGE}", "--", "sh") as shell:
        shell.shows("(?s)Defaulting debug container name to debugger-.*command prompt")
        shell.shows(r"\nin box\r", b"echo in $(hostname)\n")
        os.write(shell.keys, b"exit\n")
        shell.ends_with(0)
    with Running(c, "debug", f"node/{NODE}", "-it", f"--image={IMAGE}", "--", "sh") as shell:
        shell.shows(f"(?s)Creating debugging pod node-debugger-{NODE}-.*command prompt")
        shell.shows(r"\n/host/proc\r", b"echo /host/pro?\n")
        os.write(shell.keys, b"exit\n")
        shell.ends_with(0)
    if c.kubectl_minor >= 32:
        # These pods never get a node, so they cost nothing.
        c.apply(pod("idle", NS, BOX.replace("tty: true", "readinessProbe: {exec: {command: [id]}}") + "  nodeSelector: {disk: none}\n"))
        (c.home / "streams/custom.yaml").write_text("env: [{name: B, value: b}]\nworkingDir: /tmp\n")
        for profile, *more in (["general", "-c", "main", "--keep-labels", "--set-image=*=other"], ["restricted", "-c", "new", "--image=i", "--env=A=a",
                               f"--custom={c.home}/streams/custom.yaml"], ["netadmin", "-c", "shell", "--keep-readiness", "--share-processes=false"],
                               ["sysadmin", "-c", "new", "--image=i", "--arguments-only"]):
            for name, program in (("ours", None), ("theirs", c.kubectl_binary)):
                output(c, "debug", "idle", f"--copy-to={name}-{profile}", f"--profile={profile}", *more, "--", "id", program=program)
            ours, theirs = (re.sub(r"kube-api-access-\w+", "", json.dumps([p["metadata"].get("labels"), p["spec"]], sort_keys=True))
                            for p in c.get("pods", f"ours-{profile}", f"theirs-{profile}", "-n", NS)["items"])
            check(ours == theirs, f"the copy with the profile {profile}:\n{ours}\n{theirs}")
    c.kubectl("delete", "namespace", NS, "--wait=false")
