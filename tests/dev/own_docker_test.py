#!/usr/bin/env python3
"""Tests the user's containers and data in the Docker that `./dev up` has started. `./dev down` leaves the containers running, and
only --purge-docker deletes them and the data. Uses a real dockerd in isolated namespaces.

usage: own_docker_test.py SUPERVISOR [TEST...]       exits 77 (skipped) without root, dockerd or the command docker, and says so
"""
import os
import pathlib
import shutil
import subprocess
import sys

from shell_test import ROOT, Machine, check, make_cluster, run_tests, wait_until

BUILD = str(pathlib.Path(sys.argv[1]).resolve().parents[1]) if len(sys.argv) > 1 else ""
SLEEP = "while :; do /bin/busybox sleep 1; done"


def dev(m, script):
    return m.output(script, COXSWAIN_BUILD_DIR=BUILD)


def start(m):
    dev(m, "home_prepare; supervisor_start; docker_start_own")


def docker(m, *arguments, **more):
    done = subprocess.run(["docker", "-H", f"unix://{m.home}/run/docker.sock", *arguments], capture_output=True, text=True, timeout=60, **more)
    check(done.returncode == 0, f"docker {arguments}: {done.stderr}")
    return done.stdout


def works(m):
    return docker(m, "exec", "mydb", "/bin/busybox", "cat", "/data/db") == "precious\n"


def shell(script):
    return subprocess.run(["bash", "-ec", script], capture_output=True, text=True, check=True).stdout


def network():
    return shell("ls /sys/class/net; cat /proc/sys/net/ipv4/ip_forward; iptables -S; iptables -t nat -S; iptables -t raw -S")


def test_the_network_of_the_machine_is_restored(m):
    """It runs first, because it needs a machine on which no Docker has run."""
    (m.bin / "iptables").unlink()  # the real one is safe in this network namespace
    shell("echo 0 >/proc/sys/net/ipv4/ip_forward; iptables -A FORWARD -s 192.0.2.7 -j DROP")
    before = network()
    start(m)
    docker(m, "network", "create", "mine")
    dev(m, "cluster_down")
    start(m)
    check("docker0" in network() and "-P FORWARD DROP" in network(), f"Docker has changed the network: {network()}")
    dev(m, "cluster_down --purge")
    check("-o docker0 -j DOCKER" in network(), "a Docker that stays keeps its network")
    dev(m, "cluster_down --purge-docker")
    check(network() == before, f"all is as before: {network()}")

    shell("ip link add docker0 type bridge; iptables -A FORWARD -i docker0 -o docker0 -j ACCEPT; iptables -P FORWARD DROP")
    start(m)
    own = ["-A FORWARD -d 192.0.2.8/32 -i docker0 -j DROP", "-A DOCKER-USER -s 192.0.2.9/32 -j DROP"]
    shell("".join(f"iptables {rule};" for rule in own))
    dev(m, "cluster_down --purge-docker")
    kept = [*own, "docker0", "-P FORWARD DROP", "-A FORWARD -i docker0 -o docker0 -j ACCEPT", "-A FORWARD -j DOCKER-USER"]
    check(set(kept) <= set(network().splitlines()) and "MASQUERADE" not in network(), f"only Docker's additions are removed: {network()}")


def test_a_container_of_the_user(m):
    start(m)
    make_cluster(m.home)
    dev(m, "example_image")
    root = m.dir / "root/bin"
    root.mkdir(parents=True)
    shutil.copy("/bin/busybox", root)
    tar = subprocess.run(["tar", "-C", root.parent, "-c", "."], capture_output=True, check=True).stdout
    subprocess.run(["docker", "-H", f"unix://{m.home}/run/docker.sock", "import", "-", "myapp:1"], input=tar, capture_output=True, check=True)
    docker(m, "run", "-d", "--name", "mydb", "--network", "none", "-v", "mydata:/data", "myapp:1", "/bin/busybox", "sh", "-c",
           f"echo precious >/data/db; {SLEEP}")
    process = pathlib.Path("/proc", docker(m, "inspect", "-f", "{{.State.Pid}}", "mydb").strip())
    check(works(m), "at first")
    dev(m, "cluster_down")
    start(m)
    check(process.exists() and works(m), "it has run on, and Docker can use it as before")
    for running in (True, False):
        if not running:
            dev(m, "cluster_down")
        said = dev(m, "cluster_down --purge")
        check(all(f"\n  {thing}\n" in said for thing in ("container mydb", "volume mydata", "image myapp:1")) and "guestbook" not in said, said)
        check("--purge-docker" in said and not (m.home / "pki").exists() and not (m.home / "store").exists(), f"the cluster is deleted: {said}")
        check(process.exists(), "the container runs")
    start(m)
    check(works(m), "and Docker can use it")
    said = dev(m, "cluster_down --purge-docker")
    check("container mydb" in said and not m.home.exists() and not process.exists(), f"everything is deleted: {said}")


def test_without_things_of_the_user(m):
    dev(m, "echo 300 >/proc/self/oom_score_adj; home_prepare; supervisor_start; docker_start_own")
    process = pathlib.Path("/proc", (m.home / "run/dockerd-own.pid").read_text().strip())
    check((process / "oom_score_adj").read_text() == "0\n", "the kernel may end dockerd when it takes too much memory")
    check("\0--max-concurrent-downloads\000100\0" in (process / "cmdline").read_text(), "one slow registry leaves places for the downloads of others")
    dev(m, "example_image; cluster_down --purge")
    check(not m.home.exists(), "everything is deleted")


def test_beside_the_docker_of_the_user(m):
    """The user's Docker was started after `./dev down`, or by a reboot."""
    start(m)
    make_cluster(m.home)
    wanted = (m.home / "run/wanted/dockerd").read_text()
    dev(m, "cluster_down")
    folder, socket = m.dir / "users", "unix:///run/users-docker.sock"
    with open(m.dir / "log", "w", encoding="utf-8") as log:
        users = subprocess.Popen(["dockerd", "--data-root", folder, "--exec-root", "/run/users", "--pidfile", "/run/users.pid", "--host", socket],
                                 stdout=log, stderr=log)
    try:
        command = ["docker", "-H", socket]
        wait_until("the user's Docker", 30, lambda: subprocess.run([*command, "info"], capture_output=True, check=True))
        rule = "DOCKER -p tcp --dport 8080 -j DNAT --to-destination 172.17.0.2:80"  # as Docker creates it for -p 8080:80
        subprocess.run(f"iptables -t nat -A {rule}", shell=True, check=True)
        said = dev(m, "cluster_down --purge")
        check("could not be started" in said and (m.home / "docker").exists(), said)
        (m.home / "run/wanted").mkdir(exist_ok=True)
        (m.home / "run/wanted/dockerd").write_text(wanted)
        dev(m, "supervisor_start; wait_for 20 daemon_failure dockerd")
        wait_until("the supervisor has tried it", 20, lambda: "another Docker runs" in (m.home / "run/dockerd.failure").read_text())
        subprocess.run(f"iptables -t nat -C {rule}", shell=True, check=True)
    finally:
        users.terminate()
        users.wait()
        subprocess.run(["umount", "-l", folder], capture_output=True, check=False)  # dockerd leaves it mounted if / is a bind mount


def on_a_machine(test):
    m = Machine()
    try:
        test(m)
    finally:
        m.run("cluster_down --purge-docker", COXSWAIN_BUILD_DIR=BUILD)
        if not m.home.exists():
            shutil.rmtree(m.dir)


def main():
    if not BUILD:
        raise SystemExit(__doc__)
    if os.geteuid() != 0 or not shutil.which("dockerd") or not shutil.which("docker"):
        print("SKIPPED: root, dockerd and docker are needed")
        return 77
    if os.environ.get("COXSWAIN_INSIDE") != "1":
        os.environ["COXSWAIN_INSIDE"] = "1"
        wrapper = str(ROOT / "tests/e2e/in-own-machine")
        os.execv(wrapper, [wrapper, sys.executable, __file__, *sys.argv[1:]])
    return run_tests(globals(), on_a_machine, sys.argv[2:], independent=True)


if __name__ == "__main__":
    sys.exit(main())
