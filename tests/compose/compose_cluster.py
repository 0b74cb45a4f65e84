#!/usr/bin/env python3
"""The cluster of docker/compose.yaml: made from Debian's packages and the programs of BUILD_DIR, and started as a user starts it.

usage: compose_cluster.py BUILD_DIR       exits 77 (skipped) if a prerequisite is missing, and names it

Like compose_ha.py, the test runs on a machine of its own, once with docker-compose 1.29 and once with the compose plugin, if both exist.
COXSWAIN_COMPOSE can name the only program to use instead.
"""
import base64
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile

from compose_ha import BASE, PROGRAMS, ROOT, compose_commands, missing, run, show_logs
from checks import Failure, check, run_tests, wait_until
from several_nodes import check_a_drain_moves_pods, check_pods_reach_each_other, check_policies, check_ways_from_outside, start_pods

SERVICES = ("control-plane", "node-1", "node-2")
DATA, COPIES = "/var/lib/coxswain", "/run/coxswain-credentials"
# The daemons beside the api-server, and the files in COPIES that each may read.
CREDENTIALS = {"scheduler": ["kubeconfig"], "controller-manager": ["ca.crt", "kubeconfig", "signing.key"],
               "cloud-controller-manager": ["kubeconfig"], "coxswain-ingress": ["kubeconfig"]}
CAP_NET_BIND_SERVICE = 10
CAP_SYS_RESOURCE = 24
WRITABLE = """for point in $(awk '$2 ~ "^/proc/" { print $2 }' /proc/mounts); do umount $point; done
for point in $(awk '$2 == "/sys" || $2 ~ "^/sys/fs/cgroup" { print $2 }' /proc/mounts); do mount -o remount,bind,rw $point; done
mount -o remount,rw /sys
exec "$@"
""".replace("$", "$$")


def instead_of_privileged():
    """Docker starts no privileged container on a machine that lacks a capability, as some machines for CI do. There, the
    containers get the other capabilities, and the remaining settings of a privileged container."""
    have = int(re.search(r"CapBnd:\s*(\w+)", pathlib.Path("/proc/self/status").read_text()).group(1), 16)
    if have >> CAP_SYS_RESOURCE & 1:
        return {}
    print("  this machine lacks CAP_SYS_RESOURCE, so the containers run without it", flush=True)
    return {"privileged": False, "cap_add": ["ALL"], "cap_drop": ["SYS_RESOURCE"], "device_cgroup_rules": ["a *:* rwm"],
            "security_opt": ["seccomp=unconfined", "apparmor=unconfined"], "entrypoint": ["sh", "-c", WRITABLE, "sh"]}


class Cluster:
    def __init__(self, build_dir, home, command):
        self.home, self.command = home, command
        run_in = f"unix://{os.environ['COXSWAIN_TEST_DOCKER_SOCKET']}"
        context, more = home / "tree", home / "more.yaml"
        os.environ.update(DOCKER_HOST=run_in, COXSWAIN_BASE=BASE, COXSWAIN_BUILDER=BASE, COMPOSE_FILE=f"{context}/docker/compose.yaml:{more}")
        run(ROOT / "docker/make-base", "--load", home.parent / "base.tar", "--name", BASE, timeout=600)
        for folder in ("docker", "tools/dev", "examples"):
            shutil.copytree(ROOT / folder, context / folder)
        (context / ".dockerignore").write_text((ROOT / ".dockerignore").read_text() + "!bin\n")
        (context / "bin").mkdir()
        for program in {*PROGRAMS, "coxswain-supervisor", "cloud-controller-manager", "coxswain-ingress"}:
            shutil.copy(pathlib.Path(build_dir) / "bin" / program, context / "bin")
        services = dict.fromkeys(SERVICES, instead_of_privileged())
        services["control-plane"] = {**services["control-plane"], "build": {"args": {"PROGRAMS": "bin"}}}
        more.write_text(json.dumps({"services": services}))

    def compose(self, *words):
        return run(*self.command, *words, timeout=600)

    def kubectl(self, *words):
        return run("kubectl", "--kubeconfig", self.home / "admin.conf", "--cache-dir", self.home / "cache", *words)

    def wait_for_nodes(self):
        for service in SERVICES:
            container = self.compose("ps", "-q", service).strip()
            wait_until(f"{service} is healthy", 240,
                       lambda: run("docker", "inspect", "-f", "{{.State.Health.Status}}", container) == "healthy\n", 1)


def test_up(c):
    c.compose("up", "-d")
    (c.home / "admin.conf").write_text(c.compose("exec", "-T", "control-plane", "kubeconfig"))
    c.wait_for_nodes()
    check(c.kubectl("get", "nodes").split().count("Ready") == 3, "all nodes are ready")
    taints = c.kubectl("get", "node", "control-plane", "-o", "jsonpath={.spec.taints[*].key}")
    check("node-role.kubernetes.io/control-plane" in taints, f"ordinary pods stay away from the control plane: {taints}")


def check_secrets_and_access(c, shell):
    c.kubectl("create", "secret", "generic", "canary", "--from-literal=a=sealed-canary")
    c.kubectl("create", "configmap", "canary", "--from-literal=a=plain-canary")
    check(shell(f"grep -rlF plain-canary {DATA}/store || true"), "the search finds what is not sealed")
    found = shell(f"grep -rlF -e sealed-canary -e {base64.b64encode(b'sealed-canary').decode()} {DATA} || true")
    check(not found, f"the Secret is not on the disk: {found}")
    wait_until("the audit log names its creator", 30, lambda: "kubernetes-admin" in shell("coxctl audit secret/canary"))
    request = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}}
    (c.home / "token.json").write_text(json.dumps(request))
    answer = c.kubectl("create", "--raw", "/api/v1/namespaces/default/serviceaccounts/default/token", "-f", c.home / "token.json")
    for options, wanted in (([], "401"), (["--oauth2-bearer", json.loads(answer)["status"]["token"]], "403")):
        code = run("curl", "-ks", "--noproxy", "*", "-o", os.devnull, "-w", "%{http_code}", *options,
                   "https://127.0.0.1:6443/api/v1/namespaces/default/secrets/canary")
        check(code == wanted, f"a request for the Secret gets {wanted}: {code}")


def check_privileges(shell, pids):
    for name in ("api-server", *CREDENTIALS):
        status = dict(re.findall(r"(\w+):\t(\w+)", pathlib.Path(f"/proc/{pids[name]}/status").read_text()))
        wanted = 1 << CAP_NET_BIND_SERVICE if name == "coxswain-ingress" else 0
        check(status["Uid"] != "0" and int(status["CapPrm"], 16) == wanted and status["NoNewPrivs"] == "1", f"{name}: {status}")
        if name in CREDENTIALS:
            # Root lists the files, because a user may be able to open a file in a folder that it cannot list.
            readable = shell(f"cd /; find {DATA} {DATA}-node/node/pki {DATA}-node/node/kubeconfig {COPIES} /join /run/docker.sock ! -type d | "
                             f"setpriv --reuid {status['Uid']} --regid {status['Gid']} --clear-groups "
                             "sh -c 'while read -r file; do test ! -r $file || echo $file; done'").split()
            check(sorted(readable) == [f"{COPIES}/{name}/{file}" for file in CREDENTIALS[name]], f"{name} reads only its own files: {readable}")
    shell(f"cmp {DATA}/pki/signing.key {COPIES}/controller-manager/signing.key")
    exposed = shell(f"find {DATA} -perm /077 '(' -path {DATA} -o -name '*.key' -o -name '*.conf' -o -name audit.log ')'")
    check(not exposed, f"only the owner can open keys, kubeconfigs and the audit log: {exposed}")


def test_the_defaults_are_secure(c):
    container = c.compose("ps", "-q", "control-plane").strip()

    def shell(script):
        return run("docker", "exec", container, "sh", "-c", script)

    def pids():
        return {name: int(pid) for pid, name in re.findall(r"^(\d+) +(\S+)", run("docker", "top", container, "-eo", "pid,args"), re.M)}
    check_secrets_and_access(c, shell)
    check_privileges(shell, pids())
    original = f"{DATA}/kubeconfig/coxswain-ingress.conf"
    shell(f"echo '# renewed' >>{original}")
    os.kill(wait_until("the copying waits for its next round", 30, lambda: pids()["sleep"]), signal.SIGTERM)
    wait_until("a daemon gets its renewed kubeconfig", 90, lambda: shell(f"cmp {original} {COPIES}/coxswain-ingress/kubeconfig") == "")


def test_pods_reach_each_other(c):
    start_pods(c.kubectl, c.home)
    check_pods_reach_each_other(c.kubectl, 3)
    check_ways_from_outside(c.kubectl, "on-node-2", 3)


def test_network_policies_hold_between_nodes(c):
    check_policies(c.kubectl, c.home, "on-node-1", "on-node-2", "on-control-plane")


def test_a_drain_moves_pods(c):
    check_a_drain_moves_pods(c.kubectl, c.home, "node-1")


def test_the_kubelet_finds_the_control_groups_of_its_pods(c):
    limit = "cd /sys/fs/cgroup; cat pids/coxswain/pids.max 2>/dev/null || cat coxswain/pids.max"
    wait_until("the processes of all pods have a limit", 60, lambda: c.compose("exec", "-T", "node-1", "sh", "-c", limit).strip().isdigit(), 1)
    wait_until("pods have metrics", 60, lambda: "on-node-1" in c.kubectl("get", "--raw", "/apis/metrics.k8s.io/v1beta1/pods"), 1)


def shop(*options):
    return run("curl", "-fsS", "--noproxy", "*", "--max-time", "15", *options, "http://shop.localhost/cgi-bin/guestbook")


def test_the_shop_of_the_readme_keeps_its_orders(c):
    def node_of_database():
        return c.kubectl("get", "pod", "db-0", "-n", "shop", "-o", "jsonpath={.spec.nodeName}")
    c.kubectl("apply", "-f", ROOT / "examples/shop/shop.yaml")
    wait_until("the site takes an order", 120, lambda: "<li>boat</li>" in shop("-L", "-d", "entry=boat"), 1)
    wait_until("the scheduled job reports it", 180, lambda: "boat" in c.kubectl("logs", "-n", "shop", "-l", "app=report"), 2)
    node = node_of_database()
    c.kubectl("cordon", node)
    c.kubectl("delete", "pod", "db-0", "-n", "shop")
    wait_until("the new db-0 does not go to a node without its data", 60, lambda: "Unschedulable" in c.kubectl(
        "get", "pod", "db-0", "-n", "shop", "-o", "jsonpath={.status.conditions[*].reason}"), 1)
    c.kubectl("uncordon", node)
    wait_until("it has the order", 120, lambda: node_of_database() == node and "<li>boat</li>" in shop(), 1)


def test_a_daemon_that_crashes_comes_back(c):
    container = c.compose("ps", "-q", "control-plane").strip()

    def schedulers():
        return re.findall(r"(\d+) +scheduler", run("docker", "top", container, "-eo", "pid,comm"))
    (first,) = schedulers()
    os.kill(int(first), signal.SIGKILL)
    wait_until("another scheduler runs", 120, lambda: set(schedulers()) - {first}, 1)
    c.wait_for_nodes()


def test_down_keeps_the_cluster_and_down_v_does_not(c):
    c.compose("down")
    c.compose("up", "-d")
    c.wait_for_nodes()
    check_pods_reach_each_other(c.kubectl, 3)
    wait_until("the shop has its order", 120, lambda: "<li>boat</li>" in shop(), 1)
    c.compose("down", "-v", "-t", "1")
    for what in (["ps", "-aq"], ["volume", "ls", "-q"]):
        check(not run("docker", *what).strip(), f"nothing is left: {what}")


def test_the_packaged_images_run(c):
    home = c.home
    version = re.search(r"coxswain/node:([\d.]+)", (ROOT / "docker/compose.yaml").read_text())[1]
    images = [f"coxswain/{name}:{version}" for name in ("coxswain", "node")]
    run(ROOT / "tools/package/make-images", home / "tree/bin", home, timeout=600)
    run("docker", "rmi", *images)
    run("docker", "load", "--input", *home.glob("coxswain-images_*.tar"), timeout=600)
    for image in images:
        check(version in run("docker", "run", "--rm", "--network", "none", image, "api-server", "--version"), f"{image} runs")


def main():
    if len(sys.argv) > 4 and sys.argv[1] == "--inside":
        print(f"  {run(*sys.argv[4:], 'version').splitlines()[0]}", flush=True)
        cluster = Cluster(sys.argv[2], pathlib.Path(sys.argv[3]), sys.argv[4:])
        code = run_tests(globals(), lambda test: test(cluster))
        if code != 0:
            show_logs(cluster)
        return code
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    if reason := missing():
        print(f"SKIPPED: {reason}")
        return 77
    home = pathlib.Path(tempfile.mkdtemp(prefix="coxswain-compose-"))
    try:
        run(ROOT / "docker/make-base", "--include", ROOT / "tools/dev/packages-runtime.txt", "--include", ROOT / "tools/dev/packages-node.txt",
            "--save", home / "base.tar", timeout=600)
        for command in compose_commands():
            folder = home / os.path.basename(command[-1])
            folder.mkdir()
            if code := subprocess.run([ROOT / "tests/e2e/with-dockerd", sys.executable, __file__, "--inside",
                                       pathlib.Path(sys.argv[1]).resolve(), folder, *command]).returncode:
                return code
        return 0
    except Failure as failure:
        print(f"  FAIL  {failure}")
        return 1
    finally:
        shutil.rmtree(home, ignore_errors=True)


if __name__ == "__main__":
    sys.exit(main())
