#!/usr/bin/env python3
"""Runs `./dev up --nodes`, `./dev boot` and, inside of an extra node, `coxctl node leave` and `join --boot`, in namespaces of its own.

usage: dev_nodes.py BUILD_DIR [NAME...]      NAME: part of a test's name; exits 77 (skipped) without root, dockerd or systemd's tools, and says so
"""
import base64
import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys

from dev_up import HERE, Dev, alive
from checks import check, run_tests, wait_until
from hardening import KEPT, check_capabilities, check_no_secret_is_logged, check_no_secret_is_passed, check_open_ports, check_private, key_files
from several_nodes import IMAGE, check_pods_reach_each_other, check_policies, check_ways_from_outside, start_pods

UNITS = pathlib.Path("/etc/systemd/system")


def run(*command, **more):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, timeout=300, **more)
    check(done.returncode == 0, f"{command}: {done.returncode}\n{done.stdout[-2000:]}\n{done.stderr[-2000:]}")
    return done.stdout


def kubectl_of(dev):
    return lambda *words: run("kubectl", "--kubeconfig", dev.home / "kubeconfig/admin.conf", *words)


def data_folders(dev):
    return [dev.home, dev.home / "node-2/node", dev.home / "node-3/node"]


def inside(dev, node):
    """Returns the prefix that runs a command on an extra node."""
    parent = (dev.home / f"run/{node}.pid").read_text()
    return ["nsenter", "--all", "--target", pathlib.Path(f"/proc/{parent}/task/{parent}/children").read_text().split()[0]]


def checked_unit(name):
    """Checks a systemd unit, and returns its command and environment."""
    verified = subprocess.run(["systemd-analyze", "verify", UNITS / name], capture_output=True, text=True)
    check(verified.returncode == 0 and name not in verified.stderr, f"systemd accepts the unit: {verified.stderr}")
    check((UNITS / "multi-user.target.wants" / name).is_symlink(), "it is enabled")
    text = (UNITS / name).read_text()
    settings = dict(shlex.split(line)[0].split("=", 1) for line in re.findall(r"^Environment=(.*)$", text, re.M))
    return shlex.split(re.search(r"^ExecStart=(.*)$", text, re.M).group(1)), {"PATH": "/usr/sbin:/usr/bin", **settings}


def test_pods_of_three_nodes_reach_each_other(dev):
    run("ip", "link", "set", "uplink", "mtu", "1400")  # as in a VPN
    dev.run("up", "--nodes", "3")
    kubectl = kubectl_of(dev)
    start_pods(kubectl, dev.home.parent)
    check_pods_reach_each_other(kubectl, 3)
    for pod in kubectl("get", "pods", "-l", "app=peer", "-o", "name").split():
        check(kubectl("exec", pod, "--", "cat", "/sys/class/net/eth0/mtu") == "1400\n", f"{pod} has the MTU of the machine")
    check_ways_from_outside(kubectl, "on-node-3", 3)
    port = kubectl("get", "service", "on-node-3", "-o", "jsonpath={.spec.ports[0].nodePort}")
    wait_until("a node port of this machine leads to another node", 60, lambda: "on-node-3" in run("curl", "-sm", "5", f"http://192.0.2.10:{port}/"))
    check(not kubectl("get", "secrets", "-n", "kube-system", "--field-selector=type=bootstrap.kubernetes.io/token"), "no token is left")


def test_the_daemons_are_hardened(dev):
    folders = data_folders(dev)
    for folder in folders:
        check_private(key_files(folder))
        check_private(folder.glob("run/wanted/*"))
        check_private(folder.glob("logs/*.log"))
    check_private([dev.home / "settings"])
    with contextlib.suppress(FileNotFoundError):  # the store has deleted a file
        check_private(path for path in dev.home.glob("store/**/*") if path.is_file())
    check("--token-auth-file" not in (dev.home / "run/wanted/api-server").read_text(), "there are no static tokens")
    keys, seen = [file for folder in folders for file in key_files(folder)], []
    for process in pathlib.Path("/proc").glob("[0-9]*"):  # this includes the supervisors, Docker and the extra nodes
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the process has ended
            name = (process / "exe").readlink().name
            check_no_secret_is_passed(name, process.name, keys)
            if name in KEPT:
                check_capabilities(name, process.name)
                check_open_ports(name, process.name)
                seen.append(name)
    check(set(seen) == set(KEPT) and seen.count("coxctl") == 2, f"all daemons were checked: {seen}")


def test_the_daemons_log_no_secrets(dev):
    kubectl, canary = kubectl_of(dev), "canary-7f3a9c51e2d8b604"
    # The ingress reads Secrets of this type.
    kubectl("create", "secret", "generic", "canary", "--type=kubernetes.io/tls", f"--from-literal=tls.crt={canary}", f"--from-literal=tls.key={canary}")
    container = {"name": "c", "image": IMAGE, "command": ["sh", "-c", 'test "$KEY" = "$(cat /secret/tls.key)"'],
                 "env": [{"name": "KEY", "valueFrom": {"secretKeyRef": {"name": "canary", "key": "tls.key"}}}],
                 "volumeMounts": [{"name": "v", "mountPath": "/secret"}]}
    spec = {"containers": [container], "volumes": [{"name": "v", "secret": {"secretName": "canary"}}]}
    kubectl("run", "canary", f"--image={IMAGE}", "--restart=Never", "--overrides", json.dumps({"spec": spec}))
    wait_until("a pod has used the Secret", 60, lambda: kubectl("get", "pod", "canary", "-o", "jsonpath={.status.phase}") == "Succeeded")
    kubectl("delete", "pod,secret", "canary")
    logs = [log for folder in data_folders(dev) for log in folder.glob("logs/*.log")]
    check({log.stem for log in logs} >= {*KEPT, "renewal"} - {"coxctl"}, f"all daemons have logs: {logs}")
    check_no_secret_is_logged(logs, [file for folder in data_folders(dev) for file in key_files(folder)], canary)


def test_the_daemons_keep_a_mounted_secret_off_the_disk(dev):
    kubectl, name, canary = kubectl_of(dev), "mounted-5d21c7", "canary-04b8e6d1a97c3f52"

    def files_with(text):  # -xdev leaves out the volumes, which are in memory
        return subprocess.run(["find", dev.home, "-xdev", "-type", "f", "-exec", "grep", "-lF", text, "{}", "+"], capture_output=True, text=True).stdout
    kubectl("create", "secret", "generic", name, f"--from-literal=key={canary}")
    container = {"name": "c", "image": IMAGE, "command": ["sleep", "600"], "volumeMounts": [{"name": "v", "mountPath": "/secret"}]}
    spec = {"containers": [container], "volumes": [{"name": "v", "secret": {"secretName": name}}], "terminationGracePeriodSeconds": 0}
    kubectl("run", name, f"--image={IMAGE}", "--overrides", json.dumps({"spec": spec}))
    kubectl("wait", "--for=condition=Ready", "--timeout=60s", f"pod/{name}")
    check(kubectl("exec", name, "--", "cat", "/secret/key") == canary, "the pod has the Secret")
    check("/store/" in files_with(name), "the search finds the name of the Secret")
    found = files_with(canary) + files_with(base64.b64encode(canary.encode()).decode())
    check(not found, f"files of the control plane, the nodes or Docker have the Secret: {found}")
    kubectl("delete", "pod,secret", name)


def test_network_policies_hold_between_nodes(dev):
    kubectl = kubectl_of(dev)
    first, = set(kubectl("get", "pods", "-l", "app=peer", "-o", "jsonpath={.items[*].metadata.name}").split()) - {"on-node-2", "on-node-3"}
    check_policies(kubectl, dev.home.parent, "on-node-2", "on-node-3", first)


def test_a_policy_can_allow_the_ingress(dev):
    """Uses the address that docs/operations.md names."""
    kubectl = kubectl_of(dev)

    def allow(cidr):
        spec = {"podSelector": {"matchLabels": {"name": "on-node-2"}}, "ingress": [{"from": [{"ipBlock": {"cidr": cidr}}]}]}
        file = dev.home.parent / "policy.json"
        file.write_text(json.dumps({"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "web"}, "spec": spec}))
        kubectl("apply", "-f", file)

    def answer():
        return run("curl", "-sm", "30", "--noproxy", "*", "-H", "Host: peer.test", "http://192.0.2.10/")

    allow("198.51.100.1/32")
    kubectl("create", "ingress", "web", "--rule=peer.test/=on-node-2:80")
    wait_until("the Ingress is blocked, and gives a hint", 60, lambda: "NetworkPolicies" in answer())
    allow("10.243.0.1/32")
    wait_until("it is let in", 60, lambda: "on-node-2" in answer())
    kubectl("delete", "ingress/web", "networkpolicy/web")


def test_status_logs_load_and_a_second_up(dev):
    check(re.search(r"^node-3 +\d+ +ready", dev.run("status").stdout, re.M), "status shows the node")
    check("kubelet ready" in dev.run("logs", "node-2/kubelet").stdout, "the log of its kubelet")
    run("docker", "-H", f"unix://{dev.home}/run/docker.sock", "tag", IMAGE, "mine:1")
    dev.run("load", "mine:1")
    run("docker", "-H", f"unix://{dev.home}/node-3/docker.sock", "image", "inspect", "mine:1")
    before = (dev.home / "run/node-3.pid").read_text()
    dev.run("up")
    check((dev.home / "run/node-3.pid").read_text() == before, "a second up leaves the nodes alone")


def test_another_machine_reaches_the_extra_nodes(dev):
    """The other machine and a host outside the cluster (192.0.2.1) are at the far end of the uplink. Neither has a route to the extra nodes."""
    kubectl, folder, stranger = kubectl_of(dev), dev.home.parent / "far", ["nsenter", "--net=/run/netns/lan"]
    run("sh", "-ec", "ip netns add lan; ip link set outside netns lan")
    run(*stranger, "sh", "-ec", """ip link add coxnodes address 02:00:c0:00:02:01 type bridge; ip link set outside mtu 1400 master coxnodes up
        ip address add 192.0.2.1/24 dev coxnodes; ip link set coxnodes up; echo 0 >/proc/sys/net/ipv4/ip_forward
        ip route add 10.244.0.0/16 via 192.0.2.10""")
    folder.mkdir(0o700)
    (folder / "join").write_text(run(f"{dev.build_dir}/bin/coxctl", "--kubeconfig", dev.home / "kubeconfig/admin.conf", "node", "token", "-o", "words"))
    machine = subprocess.Popen([*stranger, HERE.parents[1] / "tools/dev/run-extra-node", folder, "coxnodes", "192.0.2.11", "192.0.2.1", "192.0.2.1",
                                "/dev/null", f"{dev.build_dir}/bin/kubelet"])
    try:
        wait_until("the machine has joined", 120, (folder / "ready").exists)
        start_pods(kubectl, dev.home.parent)
        check_pods_reach_each_other(kubectl, 4)
        check_policies(kubectl, dev.home.parent, "on-node-2", "on-far", "on-node-3")
        check_policies(kubectl, dev.home.parent, "on-far", "on-node-2", "on-node-3")
        port = kubectl("get", "service", "on-node-2", "-o", "jsonpath={.spec.ports[0].nodePort}")
        curl = [*stranger, "curl", "-sm", "5", "--noproxy", "*"]
        check("on-node-2" in run(*curl, f"http://192.0.2.11:{port}/"), "a node port of the machine leads to an extra node")
        pod = kubectl("get", "pod", "on-node-2", "-o", "jsonpath={.status.podIP}")
        check(subprocess.run([*curl, f"http://{pod}:8080/"]).returncode == 7, "the stranger cannot connect to the pod itself")
    finally:
        machine.terminate()
        machine.wait()
        kubectl("delete", "pod/on-far", "service/on-far", "node/far", "--force", "--grace-period=0", "--ignore-not-found")


def test_a_machine_leaves_and_joins_again(dev):
    there, folder, kubectl = inside(dev, "node-3"), dev.home / "node-3/node", kubectl_of(dev)
    coxctl, docker = [*there, f"{dev.build_dir}/bin/coxctl", "node"], [*there, "docker", "-H", "unix:///run/docker.sock"]
    mine = run(*docker, "run", "-d", "--init", "--network", "none", IMAGE, "sleep", "1000")[:12]
    run(*coxctl, "leave", "--data-dir", folder)
    check(run(*docker, "ps", "-aq").split() == [mine] and not folder.exists(), "only the container of the user is left")
    left = run(*there, "sh", "-c", "nft list tables; iptables -S DOCKER-USER; ip route; ps -eo comm")
    check(not re.search(r"coxswain|cox0|10\.244\.|kube", left), f"no rule, route or daemon is left: {left}")
    kubectl("delete", "pod", "on-node-3", "--force", "--grace-period=0")
    kubectl("delete", "node", "node-3")
    line = run(f"{dev.build_dir}/bin/coxctl", "--kubeconfig", dev.home / "kubeconfig/admin.conf", "node", "token").strip()
    flags = shlex.join(["--boot", "--data-dir", str(folder), "--docker-socket", "/run/docker.sock", "--kubelet-arg", "eviction-hard=",
                        "--kube-proxy-arg", "client-cidrs=10.243.0.1/32"])
    run(*there, "sh", "-c", f"PATH={shlex.quote(dev.build_dir)}/bin:$PATH; {line.replace('sudo ', '')} {flags}")
    command, environment = checked_unit("coxswain-node.service")
    run(*there, "sh", "-c", 'cd "$1"; kill -9 $(sed -n s/^pid=//p supervisor.state) $(for file in *.pid; do cat $file; echo; done)', "sh", folder / "run")
    subprocess.Popen([*there, *command], env=environment, stderr=subprocess.DEVNULL)  # the process ends with the node
    start_pods(kubectl, dev.home.parent)
    check_pods_reach_each_other(kubectl, 3)


def test_fewer_nodes(dev):
    kubectl_of(dev)("get", "pod", "on-node-3")
    dev.run("up", "--nodes", "2")
    check("on-node-3" not in kubectl_of(dev)("get", "pods"), "the pods of node-3 are gone at once")
    check("node-3" not in kubectl_of(dev)("get", "nodes") and not (dev.home / "node-3").exists(), "node-3 is gone")


def test_the_unit_starts_the_cluster_after_a_reboot(dev):
    """The machine comes back in another network, and with another host name."""
    nodes = kubectl_of(dev)("get", "nodes", "-o", "name").split()
    dev.run("boot", "on")
    command, environment = checked_unit("coxswain.service")
    pids = [int(re.search(r"pid=(\d+)", (dev.home / "run/supervisor.state").read_text()).group(1))]
    pids += [int((dev.home / "run" / f"{path.name}.pid").read_text()) for path in (dev.home / "run/wanted").iterdir()]
    for pid in pids:
        os.kill(pid, signal.SIGKILL)
    wait_until("all have ended", 60, lambda: not any(map(alive, pids)))
    run("ip", "link", "delete", "coxnodes")
    run("ip", "link", "set", "uplink", "mtu", "1380")
    run("sh", "-ec", "hostname renamed; ip addr flush dev uplink; ip addr add 198.51.100.7/24 dev uplink; ip route add default via 198.51.100.1")
    shutil.rmtree("/run/coxswain")
    (dev.home / "node-2/daemon.json").write_text('{"registry-mirrors": ["http://127.0.0.1:5999"]}')
    run(*command, env=environment, cwd="/")
    check("127.0.0.1:5999" in run("docker", "-H", f"unix://{dev.home}/node-2/docker.sock", "info"), "the node's Docker has read its settings")
    check(kubectl_of(dev)("get", "nodes", "-o", "name").split() == nodes, "the nodes keep their names")
    check("198.51.100.7" in kubectl_of(dev)("get", "nodes", "-o", "wide"), "the first node has the new address")
    check_pods_reach_each_other(kubectl_of(dev), len(nodes))
    check(kubectl_of(dev)("exec", "on-node-2", "--", "cat", "/sys/class/net/eth0/mtu") == "1380\n", "a restarted node takes the new MTU")


def test_down_leaves_nothing(dev):
    check("stopped node-2" in dev.run("down", "--purge-docker").stdout, "it says what it has stopped")
    left = run("sh", "-c", "ip link; iptables-save; ps -eo args")
    check(not re.search(r"coxnode|cox0|10\.24[34]\.|run-node|dockerd -", left), f"no link, rule or process is left: {left}")
    check(not dev.home.exists() and not list(UNITS.rglob("coxswain.service")), "nor the data, nor the unit")


def main():
    if len(sys.argv) < 2:
        raise SystemExit(__doc__)
    if os.geteuid() != 0 or not all(map(shutil.which, ("dockerd", "kubectl", "systemctl", "systemd-analyze"))):
        print("SKIPPED: root, dockerd, kubectl and systemd's tools are needed")
        return 77
    if os.environ.get("COXSWAIN_E2E_INSIDE") != "1":
        os.environ["COXSWAIN_E2E_INSIDE"] = "1"
        wrapper = str(HERE / "in-own-machine")
        os.execv(wrapper, [wrapper, sys.executable, __file__, str(pathlib.Path(sys.argv[1]).resolve()), *sys.argv[2:]])
    run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", UNITS)
    dev = Dev(sys.argv[1])
    try:
        names = [*sys.argv[2:], "test_pods_of_three_nodes"] if sys.argv[2:] else []  # the other tests need its cluster
        code = run_tests(globals(), lambda test: test(dev), names)
        for log in dev.home.glob("logs/node-*.log") if code else ():
            print(log, log.read_text()[-2000:], sep="\n")
        return code
    finally:
        if dev.home.exists():
            dev.run("down", "--purge-docker", ok=False)
        shutil.rmtree(dev.home.parent, ignore_errors=True)


if __name__ == "__main__":
    sys.exit(main())
