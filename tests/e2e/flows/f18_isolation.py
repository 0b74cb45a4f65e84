"""Flow 18: a pod can neither take another pod's address nor exhaust the node's pids."""
import os
import pathlib
import signal
import subprocess
import time

from cluster import check, wait_until
from flows.manifests import namespace, pod

NS, OTHER = "victims", "thieves"
ONLY_DOCKER = ["test_no_pod_reaches_docker"]
VICTIM = """  terminationGracePeriodSeconds: 1
  containers:
  - name: c
    image: coxswain/e2e:1
    env: [{name: POD_NAME, value: victim}]
"""
THIEF = """  terminationGracePeriodSeconds: 1
  containers:
  - {name: c, image: "coxswain/e2e:1", command: [/bin/sleep, "1000"], securityContext: {capabilities: {add: [NET_RAW]}}}
"""


def start_thief(c, victim):
    thief = c.wait_ready(OTHER, None, 1)[0]
    node = pathlib.Path("/sys/class/net/cox0/address").read_text().strip()
    container = thief["status"]["containerStatuses"][0]["containerID"].split("//")[1]
    c.container_exec(container, "/bin/sh", "-c", f"/app/thief {victim} 10.244.0.1 {node} >/tmp/stolen 2>/dev/null </dev/null &")
    wait_until("the thief works", 5, lambda: "ready" in c.pod_exec(thief, "/bin/cat", "/tmp/stolen"))
    return thief


def answers(c, address, seconds):
    """Returns the number of requests that the victim answered, and the number sent."""
    good, tries, end = 0, 0, time.monotonic() + seconds
    while time.monotonic() < end:
        tries += 1
        try:
            good += "name=" in c.curl(f"http://{address}/cgi-bin/who", timeout=1)
        except subprocess.CalledProcessError:
            pass
        time.sleep(0.05)
    return good, tries


def test_no_pod_takes_the_address_of_another_one(c):
    c.apply("---\n".join([namespace(NS), namespace(OTHER), pod("victim", NS, VICTIM), pod("thief", OTHER, THIEF)]))
    victim = c.wait_ready(NS, None, 1)[0]
    address = victim["status"]["podIP"]
    capabilities = int(c.pod_exec(victim, "/bin/sh", "-c", "grep CapBnd /proc/1/status").split()[1], 16)
    check(capabilities & 1 << 13 == 0, "a container that does not add NET_RAW lacks it")
    wait_until("the victim answers", 10, lambda: c.curl(f"http://{address}:8080/cgi-bin/who"))
    thief = start_thief(c, address)

    def check_nothing_is_stolen(when):
        good, tries = answers(c, f"{address}:8080", 1)
        check(good == tries, f"{when}: the victim answers {good} of {tries} requests")
        check("stolen" not in c.pod_exec(thief, "/bin/cat", "/tmp/stolen"), f"{when}: the thief gets no packet for the victim")
    check_nothing_is_stolen("while both run")

    subprocess.run(["nft", "delete", "table", "bridge", "coxswain-kubelet"], check=True)
    wait_until("the rules are back", 12, lambda: address in rules())
    check_nothing_is_stolen("after another program removed the rules")

    c.kill("kubelet", signal.SIGKILL)
    check_nothing_is_stolen("without a kubelet")
    c.start_daemon("kubelet")
    wait_until("the kubelet is back", 30, lambda: c.curl("http://127.0.0.1:10248/healthz"))
    check_nothing_is_stolen("with a new kubelet")


def test_no_pod_reaches_docker(c):
    """dockerd itself listens in the network of each pod, as a DNS server."""
    thief = c.pods(OTHER)[0]
    sockets = [line.split()[1:4] for line in c.pod_exec(thief, "/bin/cat", "/proc/net/tcp").splitlines()[1:]]
    ports = [int(own.split(":")[1], 16) for own, _, state in sockets if own.startswith("0B00007F") and state == "0A"]
    check(len(ports) == 1, f"Docker's DNS server in {sockets}")
    said = c.pod_exec(thief, "/bin/sh", "-c", f"nc -w 3 127.0.0.11 {ports[0]} </dev/null 2>&1 && echo connected || true")
    check("refused" in said, f"a connection to it: {said}")


def test_a_pod_has_few_files_in_memory(c):
    process = c.engine.process(c.pods(OTHER)[0]["status"]["containerStatuses"][0]["containerID"].split("//")[1])
    for folder, most in (("dev/shm", 2048), ("dev", 512)):
        files = os.statvfs(f"/proc/{process}/root/{folder}").f_files
        check(files == most, f"a pod can have {files} files in /{folder}")


def rules():
    return subprocess.run(["nft", "list", "table", "bridge", "coxswain-kubelet"], capture_output=True, text=True, check=False).stdout


def test_pods_leave_processes_to_the_node(c):
    process = c.engine.process(c.pods(NS)[0]["status"]["containerStatuses"][0]["containerID"].split("//")[1])
    groups = [line.split(":", 2) for line in pathlib.Path(f"/proc/{process}/cgroup").read_text().splitlines()]
    group = next((f"/sys/fs/cgroup/pids{path}" for _, kind, path in groups if kind == "pids"), f"/sys/fs/cgroup{groups[-1][2]}")
    limits = [float((folder / "pids.max").read_text().replace("max", "inf")) for folder in (pathlib.Path(group), pathlib.Path(group).parent)]
    pids, threads = (int(pathlib.Path(f"/proc/sys/kernel/{name}").read_text()) for name in ("pid_max", "threads-max"))
    most = min(pids // 3, threads)  # a zombie can hold three PIDs
    check(limits[0] <= most / 4 + 1, f"one pod may have a quarter of {most}: {limits}")
    check(limits[1] <= most * 3 / 4, f"all pods may have three quarters of {most}: {limits}")
    of_all = pathlib.Path(group).parent / "pids.max"
    of_all.write_text("max")  # as `systemctl daemon-reload` does
    wait_until("the kubelet sets the limit again", 30, lambda: float(of_all.read_text().replace("max", "inf")) == limits[1])


def test_the_rules_of_a_pod_end_with_it(c):
    address = c.pods(NS)[0]["status"]["podIP"]
    check(address in rules(), rules())
    c.kubectl("delete", "namespace", NS, OTHER, "--timeout=60s")
    wait_until("its rules are gone", 12, lambda: address not in rules())
