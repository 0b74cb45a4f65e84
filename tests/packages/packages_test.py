#!/usr/bin/env python3
"""Installs the Debian packages in a bare Debian 12 with systemd, and uses them as a user would: start, upgrade, rollback and removal.

usage: packages_test.py BUILD_DIR [--short]      exits 77 (skipped) if a prerequisite is missing, and names it

The host must reach Debian's packages. The test's machines run in namespaces of their own (see `boot`), without a network.
--short runs only SHORT_TESTS.
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(HERE.parent))
from checks import Failure, check, run_tests, wait_until  # noqa: E402

HOME, LIB = "/var/lib/coxswain", "/usr/lib/coxswain"
SANDBOXED = ("api-server", "scheduler", "controller-manager", "cloud-controller-manager", "kube-proxy", "coxswain-dns", "coxswain-ingress")
SHORT_TESTS = ("test_install", "test_up$", "test_a_fault", "test_sandboxes", "test_doctor", "test_upgrade$", "test_rollback$", "test_removal")
APT = "apt-get -y -o Dpkg::Use-Pty=0 --no-install-recommends"
GUESTBOOK = "192.0.2.10:30080/cgi-bin/guestbook"
# A coxctl that marks the copies of the store that it has restored or read as too new for other releases.
TOO_NEW = f""""$real" "$@" || exit
[[ $3 != restore && $2 != secrets ]] || [ ! -d {HOME}/releases/trial/data ] || echo 'coxswain store 99' >{HOME}/releases/trial/data/store/FORMAT"""


def run(*command, code=0, **more):
    done = subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=600, **more)
    check(done.returncode == code, f"{command[-1]}: exit code {done.returncode}\n{done.stdout[-3000:]}")
    return done.stdout


def unit(daemon):
    return "coxswain-" + daemon.removeprefix("coxswain-")


class Machine:
    """A root folder with Debian, and the systemd that runs in it."""

    def __init__(self, root):
        self.root, self.process, self.pid = root, None, None

    def boot(self):
        self.process = subprocess.Popen([HERE / "boot", self.root], stdin=subprocess.DEVNULL)
        self.pid = wait_until("systemd starts", 30, lambda: int(pathlib.Path(f"{self.root}.pid").read_text()))
        wait_until("the machine has booted", 120, lambda: self.sh("systemctl is-system-running | grep -x 'running\\|degraded'"), 0.5)

    def power_off(self):
        """Like a power failure: no program gets to stop."""
        if self.process:
            if self.pid:
                os.kill(self.pid, 9)
            self.process.wait(60)
            self.process = self.pid = None

    def sh(self, script, code=0, user="root"):
        return run("nsenter", "--all", "--target", self.pid, "env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND=noninteractive",
                   "HOME=/root", *([] if user == "root" else ["runuser", "-u", user, "--"]), "bash", "-ec", script, code=code)

    def write(self, path, text):
        file = self.root / path.lstrip("/")
        file.unlink(missing_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def daemon_pid(self, name):
        return self.sh(f"systemctl show --value -p MainPID {unit(name)}").strip()

    def check_release(self, version):
        for name in (*SANDBOXED, "kubelet"):
            program = self.sh(f"readlink /proc/{self.daemon_pid(name)}/exe")
            check(program.startswith(f"{HOME}/releases/{version}/"), f"{name} runs release {version}: {program}")

    def containers(self):
        return sorted(self.sh("docker ps -q").split())

    def create(self, kind, name):
        self.sh(f"""coxctl apply -f - <<<'{{"apiVersion": "v1", "kind": "{kind}", "metadata": {{"name": "{name}"}}}}'""")

    def pretend_installed(self, version, program=None, script=""):
        """Turns the installed release into another one, in which `program` is a shell script. $real names the real program."""
        self.sh(f"cd {LIB}/bin; for file in *.real; do [ ! -f $file ] || mv $file ${{file%.real}}; done; echo {version} >../VERSION")
        if program:
            self.sh(f"mv {LIB}/bin/{program} {LIB}/bin/{program}.real")
            self.write(f"{LIB}/bin/{program}", f'#!/bin/bash\nreal=$(readlink -f "$0").real\n{script}\n')

    def answers(self):
        wait_until("the example answers", 90, lambda: "first-entry" in self.sh(f"curl -sm 2 {GUESTBOOK}"), 0.5)


def test_install(m):
    m.installed_at = time.monotonic()
    said = m.sh(f"{APT} install docker.io sudo /debs/1.0/*.deb")
    check("sudo coxctl cluster up" in said, f"the installation says what to do next: {said[-500:]}")
    check(not m.sh("command -v gcc cc cmake || true"), "the machine has no compiler")
    files = m.sh("dpkg --listfiles coxctl")
    for name in ("man1/coxctl.1.gz", "man1/coxctl-cluster-upgrade.1.gz", "completions/coxctl", "_coxctl", "coxctl.fish"):
        check(f"/{name}\n" in files, f"the package has {name}")
    check(not m.sh(f"ls -d {HOME} 2>/dev/null || true"), "the installation starts nothing")
    m.sh("useradd --create-home --groups sudo user; echo '%sudo ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/test; echo 127.0.0.1 debian >>/etc/hosts")


def test_up(m):
    check("sudo coxctl cluster up" in m.sh("coxctl cluster up", code=1, user="user"), "it asks for sudo")
    check("other users can change" in m.sh("COXSWAIN_HOME=/home/user/cluster coxctl cluster up", code=1), "a user cannot plant programs")
    said = m.sh("sudo coxctl cluster up --example", user="user")
    check("export KUBECONFIG" not in said and "./dev" not in said, said)
    check(" Ready " in m.sh("coxctl get nodes", user="user"), "the user needs no further step")
    m.sh(f"curl -sd entry=first-entry {GUESTBOOK}")
    m.answers()
    pid = m.daemon_pid("api-server")
    m.sh("coxctl cluster up")
    check(m.daemon_pid("api-server") == pid, "a second start restarts nothing")
    m.create("Secret", "before")
    m.check_release("1.0")
    m.sh("systemctl is-active coxswain; systemctl is-enabled coxswain")
    check("ready" in m.sh("coxctl cluster logs api-server"), "the journal has the log")
    check(" Ready " in m.sh('eval "$(coxctl cluster kubeconfig)"; test -n "$KUBECONFIG"; coxctl get nodes'), "the printed kubeconfig works")
    check("has no image 'missing'" in m.sh("coxctl cluster load missing", code=1), "load looks for the image")
    check("no extra nodes" in m.sh("coxctl cluster load coxswain/guestbook:3"), "load accepts an image of this machine")


def test_a_fault_is_found_and_undone_within_ten_minutes(m):
    m.sh("coxctl set image deployment/frontend frontend=coxswain/typo:1 -n guestbook", user="user")
    wait_until("why names the image", 120, lambda: "coxswain/typo:1" in m.sh("coxctl why -n guestbook || true", user="user"), 1)
    m.sh("coxctl undo --yes && coxctl rollout status deployment/frontend -n guestbook --timeout=120s", user="user")
    wait_until("the pod with the wrong image is gone", 90, lambda: "typo" not in m.sh("coxctl get pods -n guestbook -o yaml"), 1)
    m.answers()
    seconds = time.monotonic() - m.installed_at
    print(f"        {seconds:.0f} s after `apt install` began", flush=True)
    check(seconds < 600, "the first ten minutes are enough")


def test_sandboxes(m):
    """Attacks the machine as root with the mounts of a daemon, and without capabilities."""
    for name in SANDBOXED:
        inside = f"nsenter --mount --target {m.daemon_pid(name)} setpriv --bounding-set -all"
        attacks = ["touch /etc/x", "ls /home/user", "docker ps", "systemctl daemon-reload", f"ls {HOME}/kubelet/pods",
                   f"touch {HOME}/releases/current/x", f"touch {HOME}/run/wanted/x", "touch /run/systemd/system/x"]
        for attack in attacks + [f"touch {HOME}/kubeconfig/x", f"ls {HOME}/store"] * (name != "api-server"):
            check(m.sh(f"{inside} true; {inside} {attack} &>/dev/null || echo refused") == "refused\n", f"{name} may not {attack}")
        m.sh(f"systemd-analyze security --threshold=35 {unit(name)}")
        is_root = m.sh(f"awk '/^Uid/ {{ print $2 }}' /proc/{m.daemon_pid(name)}/status") == "0\n"
        check(is_root == (name == "api-server"), f"only the api-server remains root, and not {name}")
    check(not m.sh("systemd-analyze verify /run/systemd/system/coxswain-* /etc/systemd/system/coxswain.service --man=no"), "the units are valid")


def test_doctor(m):
    wait_until("it finds no problem", 30, lambda: m.sh("sudo coxctl doctor", user="user"), 1)
    m.sh(f"systemctl stop coxswain-scheduler coxswain-ingress; rm {HOME}/run/wanted/coxswain-ingress")  # as if it had never started
    said = m.sh("coxctl doctor", code=1)
    check("coxswain-ingress, scheduler" in said, said)
    m.sh(re.search(r"`sudo (coxctl cluster up)`", said).group(1) + "; coxctl doctor --machine")


def test_daemons_are_restarted(m):
    crashed, frozen = m.daemon_pid("scheduler"), m.daemon_pid("api-server")
    m.sh(f"kill -SEGV {crashed}; kill -STOP {frozen}")
    wait_until("the watchdog restarts the api-server", 90, lambda: m.daemon_pid("api-server") not in (frozen, "0"), 1)
    said = wait_until("the cluster is back", 60, lambda: m.sh("coxctl cluster status"), 1)
    check(re.search(r"scheduler stopped by itself at .*SEGV.*\n.*crashed", said), said)


def test_upgrade(m):
    m.sh("coxctl cluster up")
    containers = m.containers()
    check("coxctl cluster upgrade" in m.sh(f"{APT} install /debs/2.0/*.deb"), "the installation says what to do next")
    check("Release 2.0 is installed" in m.sh("coxctl cluster up"), "a start reminds the user")
    check("a rollback keeps all changes" in m.sh("coxctl cluster upgrade --check"), "the check tries the rollback")
    m.check_release("1.0")
    # Clients notice nothing, because systemd keeps the port open.
    m.sh("systemd-run -u client bash -c 'while :; do (exec 3<>/dev/tcp/127.0.0.1/6443) || touch /refused; sleep 0.1; done'")
    m.sh("coxctl cluster upgrade; systemctl stop client; test ! -e /refused")
    m.check_release("2.0")
    m.answers()
    check(m.containers() == containers, "the containers have kept running")
    m.create("Secret", "after")


def test_rollback(m):
    containers = m.containers()
    m.sh("coxctl cluster rollback; coxctl get secret before after")
    m.check_release("1.0")
    check(m.containers() == containers, "the containers have kept running")
    check(m.sh(f"ls {HOME}/releases").split() == ["1.0", "current"], "no other release takes space")
    check("no earlier release" in m.sh("coxctl cluster rollback", code=1), "there is only one step back")


def test_the_check_refuses_a_release_that_cannot_use_the_data(m):
    pid = m.daemon_pid("api-server")
    m.pretend_installed("3.0", "api-server", "echo 'unknown flag --old'; exit 1")
    said = m.sh("coxctl cluster upgrade", code=1)
    check("unknown flag --old" in said and "was not changed" in said and m.daemon_pid("api-server") == pid, said)


def test_a_failed_upgrade_is_undone(m):
    m.pretend_installed("3.1", "kube-proxy", "echo 'planted failure'; exit 1")
    said = m.sh("coxctl cluster upgrade", code=1)
    check("planted failure" in said and "was undone" in said, said)
    m.check_release("1.0")


def test_an_interrupted_upgrade_is_continued(m):
    m.pretend_installed("2.0")
    m.sh("setsid coxctl cluster upgrade >/said & until grep -q 'api-server  *ready' /said; do sleep 0.05; done; kill -9 -$!")
    check("The cluster runs release 2.0" in m.sh("coxctl cluster upgrade"), "the second attempt finishes it")
    m.check_release("2.0")
    m.sh(f"touch {HOME}/releases/.upgrading")  # as if 2.0 had never started completely
    m.pretend_installed("2.1")
    m.sh("coxctl cluster upgrade --force; coxctl cluster rollback")
    m.check_release("1.0")


def test_systemctl_stops_and_starts_all_daemons(m):
    m.sh("systemctl stop coxswain")
    check(m.daemon_pid("api-server") == m.daemon_pid("kubelet") == "0", "the daemons have stopped")
    m.sh("systemctl start coxswain")
    m.check_release("1.0")


def test_three_api_servers_and_two_nodes_are_upgraded(m):
    m.sh("coxctl cluster up --api-servers 3 --nodes 2")
    # The data of this release is too new for others.
    m.pretend_installed("3.2", "coxctl", TOO_NEW)
    check("upgrade --one-way" in m.sh("coxctl cluster upgrade", code=1), "the user must confirm that")
    m.sh("coxctl cluster upgrade --one-way")
    m.sh(f"echo 'level: 0' >{HOME}/releases/previous/last.version")
    m.check_release("3.2")
    check(m.sh("coxctl get nodes").split().count("Ready") == 2, "both nodes are ready")


def test_a_rollback_loses_changes_only_on_request(m):
    m.create("Secret", "lost")
    said = m.sh("coxctl cluster rollback", code=1)
    check("written by a newer release" in said and "rollback --restore" in said, said)
    m.check_release("3.2")
    m.sh("coxctl cluster rollback --restore")
    m.check_release("1.0")
    check(m.sh("coxctl get secrets -o name").split() == ["secret/after", "secret/before"], "the objects are those of the snapshot")
    check(m.sh("coxctl store status").count(" follower ") == 2, "all api-servers have joined again")
    m.answers()
    m.pretend_installed("2.0")
    m.sh("coxctl cluster up --nodes 1")


def test_a_reboot_starts_the_same_release(m):
    m.power_off()
    m.boot()
    m.answers()
    m.sh("systemctl is-active coxswain")
    m.check_release("1.0")


def test_a_shutdown_does_not_hang(m):
    m.sh("systemctl poweroff --no-block")
    m.process.wait(80)  # systemd gives up on a unit after 90 s
    m.boot()
    m.answers()


def test_without_systemd_the_supervisor_runs_the_daemons(m):
    m.sh("coxctl cluster down; mv /run/systemd/system /run/systemd/hidden")
    check("systemd does not run here" in m.sh("coxctl cluster up"), "it says that a reboot starts nothing")
    for command, version in (("upgrade", "2.0"), ("rollback", "1.0")):
        m.sh(f"coxctl cluster {command}")
        check(f"/releases/{version}/" in m.sh(f"readlink /proc/$(cat {HOME}/run/kubelet.pid)/exe"), f"the kubelet runs release {version}")
    m.sh("coxctl cluster down; mv /run/systemd/hidden /run/systemd/system; coxctl cluster up")
    m.answers()


def test_another_machine_joins_and_is_upgraded(m):
    other = m.other
    other.boot()
    other.sh(f"hostname other; {APT} install docker.io /debs/1.0/{{coxctl,coxswain-node}}_*.deb")
    other.sh("ip link delete eth0")  # a bare Debian gets `ip` only with the packages
    run("nsenter", "--net", "--target", m.pid, "ip", "link", "set", "nowhere", "netns", other.pid)
    other.sh("ip address add 192.0.2.11/24 dev nowhere; ip link set nowhere up; ip route add default via 192.0.2.1")
    other.sh(re.search(r"echo .*", m.sh("coxctl node token")).group().replace("sudo ", "") + " --boot")
    program = "readlink /proc/$(cat /var/lib/coxswain-node/run/kubelet.pid)/exe"
    other.sh(f"{APT} install /debs/2.0/{{coxctl,coxswain-node}}_*.deb")
    wait_until("the kubelet runs the new program", 60, lambda: other.sh(program) == f"{LIB}/bin/kubelet\n")
    check("coxctl node leave" in other.sh(f"{APT} remove coxswain-node", code=100), "a node keeps its programs")
    other.sh(f"coxctl node leave; {APT} purge coxctl")
    other.power_off()


def test_removal(m):
    said = m.sh(f"{APT} purge coxctl")
    left = m.sh(f"docker ps -aq; systemctl list-units --all --no-legend 'coxswain*'; ls -d {LIB} /etc/systemd/system/cox* 2>/dev/null || true")
    check(not left, f"nothing runs, and no file of the packages is left: {left}")
    m.sh(f"test -d {HOME}/store")
    m.sh(re.search(r"To delete it, run: (.*)", said).group(1))
    m.sh(f"test ! -e {HOME}")


def make_root(programs, root):
    """Creates a bare Debian with two releases in /debs, and downloads the packages that they depend on."""
    (root.parent / "list").write_text("systemd-sysv\ndbus\n")
    run(ROOT / "docker/make-base", "--include", root.parent / "list", "--save", root.parent / "base.tar")
    root.mkdir()
    run("tar", "-C", root, "-xf", root.parent / "base.tar")
    for version in ("1.0", "2.0"):
        (root / "debs" / version).mkdir(parents=True)
        run(ROOT / "tools/package/make-debs", programs, root / "debs" / version, env={**os.environ, "COXSWAIN_VERSION": version})
    run("chroot", root, "sh", "-c", f"apt-get update && {APT} --download-only install docker.io sudo /debs/1.0/*.deb")


def main():
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--short"]):
        raise SystemExit(__doc__)
    if os.geteuid() != 0 or not shutil.which("mmdebstrap"):
        print("SKIPPED: this test needs root and mmdebstrap")
        return 77
    short = bool(sys.argv[2:])
    with tempfile.TemporaryDirectory(prefix="coxswain-packages-") as folder:
        machine = Machine(pathlib.Path(folder) / "first")
        machine.other = Machine(pathlib.Path(folder) / "other")
        try:
            make_root(pathlib.Path(sys.argv[1]) / "bin", machine.root)
            if not short:
                run("cp", "-a", machine.root, machine.other.root)
            machine.boot()
            code = run_tests(globals(), lambda test: test(machine), SHORT_TESTS if short else ())
            if code != 0 and machine.pid:
                print(machine.sh("journalctl --no-pager --lines 60 | cut -c1-300"))
            return code
        except Failure as failure:
            print(f"  FAIL  {failure}")
            return 1
        finally:
            machine.other.power_off()
            machine.power_off()


if __name__ == "__main__":
    sys.exit(main())
