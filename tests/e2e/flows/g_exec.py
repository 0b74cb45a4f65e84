"""Tests kubectl exec, cp, attach and port-forward."""
import os
import pty
import re
import subprocess
import time
import unittest

from cluster import check, wait_until
from flows.manifests import namespace, pod

NS = "commands"
N = ["-n", NS]
WEB = """  terminationGracePeriodSeconds: 1
  containers:
  - name: web
    image: coxswain/e2e:1
    env: [{name: POD_NAME, value: web}]
  - name: shell
    image: coxswain/e2e:1
    stdin: true
    command: [/bin/sh, -c, "while read line; do echo \\"heard $line\\"; done; sleep 1000"]
"""


def test_a_command_in_a_container(c):
    c.apply("---\n".join([namespace(NS), pod("web", NS, WEB)]))
    c.wait_ready(NS, None, 1)
    done = c.kubectl("exec", "web", "-c", "web", *N, "--", "sh", "-c", "echo out; echo err >&2; exit 3", ok=False)
    check(done.returncode == 3 and done.stdout == "out\n" and "err\n" in done.stderr, f"streams and exit code: {done}")
    check(c.kubectl("exec", "web", "-c", "web", *N, "--", "echo", "true") == "true\n", "arguments arrive unchanged")
    large = "x" * 3_000_000 + "\n"
    check(c.kubectl("exec", "-i", "web", "-c", "web", *N, "--", "cat", stdin=large) == large, "all input comes back")
    check(c.kubectl("exec", "-i", "web", "-c", "web", *N, "--", "wc", "-c", stdin="12345").strip() == "5", "the program reads the end")
    missing = c.kubectl("exec", "web", "-c", "web", *N, "--", "no-such-program", ok=False)
    check(missing.returncode != 0 and "no-such-program" in missing.stdout + missing.stderr, f"a missing program: {missing}")
    unknown = c.kubectl("exec", "web", "-c", "nobody", *N, "--", "true", ok=False)
    check("container nobody is not valid for pod web" in unknown.stderr or "not found in pod" in unknown.stderr, f"{unknown}")


def test_a_terminal(c):
    """Runs an interactive shell in a terminal."""
    master, slave = pty.openpty()
    shell = subprocess.Popen([c.kubectl_binary, "exec", "-it", "web", "-c", "web", *N, "--", "sh"], stdin=slave, stdout=slave,
                             stderr=slave, env=c.environment(), start_new_session=True)
    os.close(slave)
    os.write(master, b"tty; echo $((40 + 2))\nexit 7\n")
    seen = b""
    try:
        while chunk := os.read(master, 4096):
            seen += chunk
    except OSError:  # the terminal is closed
        pass
    check(shell.wait(30) == 7, f"the exit code of the shell: {shell.returncode} {seen}")
    check(b"/dev/pts/" in seen and b"42" in seen, f"the shell has a terminal: {seen}")


def test_files(c):
    (c.home / "file").write_bytes(os.urandom(200_000))
    c.kubectl("cp", f"{c.home}/file", f"{NS}/web:/tmp/copy", "-c", "web")
    c.kubectl("cp", f"{NS}/web:/tmp/copy", f"{c.home}/back", "-c", "web")
    check((c.home / "back").read_bytes() == (c.home / "file").read_bytes(), "a file comes back as it was")


def test_attach(c):
    attached = subprocess.Popen([c.kubectl_binary, "attach", "-i", "web", "-c", "shell", *N], stdin=subprocess.PIPE,
                                stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=c.environment(), text=True)
    try:
        attached.stdin.write("hello\n")
        attached.stdin.flush()
        line = attached.stdout.readline()
        check(line == "heard hello\n", f"the first process of the container answers: {line!r}")
    finally:
        attached.kill()
        attached.communicate()
    ran = c.kubectl("run", "once", "--rm", "-i", "--restart=Never", "--image=coxswain/e2e:1", *N, "--command", "--",
                    "sh", "-c", "read line; sleep 1; echo \"got $line\"", stdin="input\n")
    check("got input" in ran, f"kubectl run -i: {ran}")


def test_ports(c):
    forward = subprocess.Popen([c.kubectl_binary, "port-forward", "pod/web", ":8080", ":9", *N], stdout=subprocess.PIPE,
                               stderr=subprocess.STDOUT, env=c.environment(), text=True)
    try:
        ports = {}
        while len(ports) < 2:
            line = forward.stdout.readline()
            check(line, "port-forward has ended")
            if found := re.search(r"127\.0\.0\.1:(\d+) -> (\d+)", line):
                ports[found[2]] = found[1]
        for _ in range(5):
            check("name=web" in c.curl(f"http://127.0.0.1:{ports['8080']}/cgi-bin/who"), "the web server answers")
        closed = subprocess.run(["curl", "-sS", "--max-time", "5", f"http://127.0.0.1:{ports['9']}/"], capture_output=True, text=True)
        check(closed.returncode != 0, "nothing answers at a port that is closed")
    finally:
        forward.kill()
        text = forward.communicate()[0]
    where = r"10\.244\S+:9 " if c.engine.hides_processes else "localhost:9 inside the pod"
    check(re.search("failed to connect to " + where, text), f"kubectl says why: {text}")


def test_a_current_kubectl_uses_websockets(c):
    """kubectl falls back to SPDY without a message, so only its log shows which protocol it has used."""
    if c.kubectl_minor < 31:
        raise unittest.SkipTest("it needs kubectl 1.31 or later, as in e2e_new_kubectl")

    def agreed(log, protocol):  # the request offers the protocol, and the answer names it
        return log.count(f"Sec-Websocket-Protocol: {protocol}") == 2
    done = c.kubectl("exec", "web", "-c", "web", *N, "-v=8", "--", "echo", "here", ok=False)
    check(done.stdout == "here\n" and agreed(done.stderr, "v5.channel.k8s.io"), f"exec: {done.stdout} {done.stderr[-3000:]}")
    done = c.kubectl("run", "attached", "--rm", "-i", "--restart=Never", "--image=coxswain/e2e:1", *N, "-v=8", "--command", "--",
                     "sh", "-c", "read line; sleep 1; echo \"got $line\"", stdin="input\n", ok=False)
    check("got input" in done.stdout and agreed(done.stderr, "v5.channel.k8s.io"), f"attach: {done.stdout} {done.stderr[-3000:]}")
    log = c.home / "port-forward.txt"
    with open(log, "w") as output:
        forward = subprocess.Popen([c.kubectl_binary, "port-forward", "pod/web", ":8080", *N, "-v=8"], stdout=output, stderr=output,
                                   env=c.environment())
    try:
        port = wait_until("port-forward listens", 30, lambda: re.findall(r"127\.0\.0\.1:(\d+) -> 8080", log.read_text())[0])
        check("name=web" in c.curl(f"http://127.0.0.1:{port}/cgi-bin/who"), "the web server answers")
    finally:
        forward.kill()
        forward.wait()
    check(agreed(log.read_text(), "SPDY/3.1+portforward.k8s.io"), f"port-forward: {log.read_text()[-3000:]}")


def test_a_program_uses_the_api(c):
    """The program uses the token, the CA certificate and the namespace that are mounted in its pod."""
    folder = "/var/run/secrets/kubernetes.io/serviceaccount"
    token, certificate, ns = (c.kubectl("exec", "web", "-c", "web", *N, "--", "cat", f"{folder}/{name}")
                              for name in ("token", "ca.crt", "namespace"))
    check(ns == NS, f"the namespace: {ns}")
    (c.home / "pod-ca.crt").write_text(certificate)

    def ask(path):
        return subprocess.run(["curl", "-sS", "--max-time", "5", "--cacert", c.home / "pod-ca.crt", "-H", f"Authorization: Bearer {token}",
                               "-o", "/dev/null", "-w", "%{http_code}", c.plane.urls()[0] + path], capture_output=True, text=True).stdout
    pods = f"/api/v1/namespaces/{NS}/pods"
    check(ask("/apis") == "200" and ask(pods) == "403", f"without a role: {ask('/apis')} {ask(pods)}")
    c.kubectl("create", "rolebinding", "look", "--clusterrole=view", f"--serviceaccount={NS}:default", *N)
    wait_until("the role counts", 5, lambda: ask(pods) == "200")
    account = f"--as=system:serviceaccount:{NS}:default"
    check(c.kubectl("auth", "can-i", "list", "pods", account, *N).strip() == "yes", "auth can-i for another user")
    check(c.kubectl("auth", "can-i", "delete", "pods", account, *N, ok=False).stdout.strip() == "no", "what it may not do")


def test_names(c):
    """Pods find Services by their names."""
    c.kubectl("label", "--overwrite", "pod", "web", "app=web", *N)
    c.kubectl("create", "service", "clusterip", "shop", "--tcp=80:8080", *N)
    c.kubectl("patch", "service", "shop", "--type=merge", "-p", '{"spec":{"selector":{"app":"web"}}}', *N)
    address = c.get("service", "shop", *N)["spec"]["clusterIP"]

    def look_up(*query):
        return c.kubectl("exec", "web", "-c", "web", *N, "--", "nslookup", *query, ok=False).stdout
    full = f"shop.{NS}.svc.cluster.local"
    wait_until(f"{full} is {address}", 10, lambda: address in look_up(full))
    check("NXDOMAIN" in look_up(f"none.{NS}.svc.cluster.local"), "a name that does not exist")
    check(f" 80 {full}" in look_up("-type=srv", f"_80-8080._tcp.{full}"), "the SRV record of a named port")
    c.kubectl("create", "service", "externalname", "alias", f"--external-name={full}", *N)
    wait_until("an ExternalName leads to its target", 10, lambda: address in look_up(f"alias.{NS}.svc.cluster.local"))
    resolver = c.kubectl("exec", "web", "-c", "web", *N, "--", "cat", "/etc/resolv.conf")
    check("nameserver 10.96.0.10" in resolver and f"search {NS}.svc.cluster.local svc.cluster.local cluster.local" in resolver, resolver)


def test_a_client_that_leaves_costs_nothing(c):
    """When a client disconnects, its connection, thread and slot are released."""
    for _ in range(3):
        started = [subprocess.Popen([c.kubectl_binary, "exec", "web", "-c", "web", *N, "--", "sleep", "30"], env=c.environment(),
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for _ in range(10)]
        time.sleep(1)
        for process in started:
            process.kill()
            process.wait()
    wait_until("the next command runs", 10, lambda: c.kubectl("exec", "web", "-c", "web", *N, "--", "echo", "here") == "here\n")


def test_a_pod_is_removed_after_the_first_ip_netns_add(c):
    """The first `ip netns add` would hide containerd's earlier mounts. This test is here because CI always runs this flow with containerd."""
    c.apply(pod("earlier", NS, WEB))
    c.wait_ready(NS, "app=earlier", 1)
    subprocess.run("ip netns add first && ip netns delete first", shell=True, check=True)
    c.kubectl("delete", "pod", "earlier", *N, "--timeout=50s")
    c.kubectl("delete", "namespace", NS)
