#!/usr/bin/env python3
"""Calls functions of ./dev one by one: packages, paths, mounts, processes. Needs no cluster, no network and no root.

usage: shell_test.py [NAME...]       NAME: part of a test's name
"""
import concurrent.futures
import fcntl
import http.server
import json
import os
import pathlib
import re
import shutil
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))
from checks import check, run_tests, wait_until  # noqa: E402


def read_or_nothing(file):
    """Files in /proc go away with their process."""
    try:
        return file.read_bytes()
    except OSError:
        return b""


PARTS = "common packages build docker group cluster example test"


class Machine:
    """A folder for one test. Programs in `bin` replace those of the machine; `home` is COXSWAIN_HOME."""

    def __init__(self):
        self.dir = pathlib.Path(tempfile.mkdtemp(prefix="coxswain shell "))
        self.bin, self.home = self.dir / "bin", self.dir / "home"
        self.bin.mkdir()
        self.path = f"{self.bin}:/usr/sbin:/usr/bin:/sbin:/bin"
        self.program("iptables", "")  # a real cluster may be running on this machine

    def program(self, name, text):
        file = self.bin / name
        file.write_text(f"#!/bin/bash\n{text}\n")
        file.chmod(0o755)

    def add_coxctl(self):
        """Puts the real coxctl into the build folder, and breaks kubectl. Returns false if coxctl is not built."""
        program = pathlib.Path(os.environ.get("COXSWAIN_COXCTL", ROOT / "build/bin/coxctl"))
        if not program.exists():
            print(f"        without {program}, nothing can be merged")
            return False
        (self.dir / "build/bin").mkdir(parents=True)
        (self.dir / "build/bin/coxctl").symlink_to(program)
        self.program("kubectl", "exit 1")
        return True

    def run(self, script, *arguments, home=None, stdin=None, **environment):
        """Runs a shell script that can call all functions of ./dev."""
        text = f"set -euo pipefail; cd {ROOT}; for part in {PARTS}; do source tools/dev/$part.sh; done; {script}"
        return subprocess.run(["bash", "-c", text, "dev", *map(str, arguments)], input=stdin, capture_output=True, text=True, timeout=60,
                              env={"PATH": self.path, "HOME": str(self.dir), "COXSWAIN_ROOT": str(ROOT),
                                   "COXSWAIN_HOME": str(home or self.home), "COXSWAIN_BUILD_DIR": str(self.dir / "build"), **environment})

    def output(self, script, *arguments, **more):
        done = self.run(script, *arguments, **more)
        check(done.returncode == 0, f"{script}: {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout


# --- packages ------------------------------------------------------------------------------------------------
def install_all_but(m, removed):
    m.program("dpkg-query", f"sed 's/[ |].*/ install ok installed/; /^{removed} /s/ .*/ deinstall ok config-files/' tools/dev/packages*.txt")


def test_any_docker_is_used(m):
    """Installing Debian's docker.io would remove Docker's own packages and stop all containers."""
    install_all_but(m, "docker.io")
    without_docker = ":".join(d for d in m.path.split(":") if not (pathlib.Path(d) / "dockerd").exists())
    if all(shutil.which(tool, path=without_docker) for tool in ("bash", "cat", "grep")):
        check(m.output("docker_socket() { return 1; }; packages_missing", PATH=without_docker) == "docker.io\n", "it is needed")
    check(m.output("docker_socket() { return 0; }; packages_missing") == "", "a Docker that answers is enough")
    m.program("dockerd", "")
    check(m.output("docker_socket() { return 1; }; packages_missing") == "", "a dockerd from elsewhere is enough")


def test_no_package_is_removed(m):
    install_all_but(m, "nftables")
    m.program("id", "echo 0")
    m.program("apt-get", f'echo "$@" >>"{m.dir}/calls"; [ "$1" = update ] || {{ echo "E: Packages need to be removed but remove is disabled."; exit 100; }}')
    done = m.run("packages_install")
    calls = (m.dir / "calls").read_text().splitlines()
    check(len(calls) == 2 and "--no-remove" in calls[1].split() and "nftables" in calls[1].split(), calls)
    check(done.returncode != 0 and "would remove packages that you have" in done.stderr, done.stderr)


def test_the_busybox_of_a_standard_installation_is_enough(m):
    """Debian's installer adds the package busybox, which conflicts with busybox-static, and needs shared libraries."""
    install_all_but(m, "busybox-static")
    shutil.copy("/bin/ls", m.bin / "busybox")
    check(m.output("packages_missing") == "", "busybox-static is not needed")
    m.run('busybox_rootfs "$1"', m.dir / "image")
    check(list((m.dir / "image").rglob("libc.so.6")), "the image has the libraries of the program")


def test_the_build_begins_while_docker_is_installed(m):
    m.program("id", "echo 0")
    calls = m.dir / "calls"
    m.program("apt-get", f'last=${{*: -1}}; while [ $last = docker.io ] && ! grep -q begun "{calls}"; do sleep 0.1; done; echo $last >>"{calls}"')
    m.program("build", f'echo begun >>"{calls}"; until grep -q docker.io "{calls}"; do sleep 0.1; done; sleep 0.5; echo ended >>"{calls}"; exit 1')
    m.output("packages_missing() { echo docker.io; echo cmake; }; packages_install build")
    check(calls.read_text().split() == ["update", "cmake", "begun", "docker.io", "ended"], calls.read_text())


def test_an_old_compiler_is_explained(m):
    for gcc, cmake, problem in (("12.2.0", "4.4.0", "gcc is 12.2.0"), ("16.1.0", "3.25.1", "cmake is 3.25.1"), ("16.1.0", "", "cmake is missing"),
                                ("16.1.0", "4.10.0", "")):
        for name in ("gcc", "g++"):
            m.program(name, f"echo '{name} (Debian {gcc}-14) {gcc}'")
        m.program("cmake", f"echo cmake version {cmake}" if cmake else "exit 127")
        done = m.run("need_compiler")
        check((done.returncode != 0) == bool(problem) and problem in done.stderr, done.stderr)


def test_dockers_own_packages_stay(m):
    """As apt-get decides on a machine with docker-ce. Nothing is installed, because it only simulates."""
    (m.dir / "status").write_text("\n".join(
        f"Package: {name}\nStatus: install ok installed\nArchitecture: amd64\nMaintainer: x\nVersion: 28\nConflicts: {others}\nDescription: x\n"
        for name, others in (("containerd.io", "containerd, runc"), ("docker-ce", "docker.io"))))
    m.program("apt-get", f'exec /usr/bin/apt-get -s -o Dir::State::status="{m.dir}/status" "$@"')
    done = m.run("apt_install docker.io")
    if "nable to locate" not in done.stdout and "no installation candidate" not in done.stdout:  # apt-get has its list of packages
        check(done.returncode != 0 and "remove is disabled" in done.stdout and "Remv" not in done.stdout, done)


def test_a_broken_package_source_does_not_matter(m):
    install_all_but(m, "nftables")
    m.program("id", "echo 0")
    m.program("apt-get", '[ "$1" != update ] || { echo "E: The repository of somebody has no Release file."; exit 100; }')
    done = m.run("packages_install")
    check(done.returncode == 0 and "no Release file" in done.stderr, f"{done.stdout}{done.stderr}")


def test_without_a_network_one_line_says_so(m):
    install_all_but(m, "nftables")
    m.program("id", "echo 0")
    m.program("apt-get", "echo \"Err:1 http://deb.debian.org bookworm\n  Temporary failure resolving 'deb.debian.org'\"; exit 100")
    done = m.run("packages_install")
    check(done.returncode != 0 and done.stderr.splitlines()[-1].startswith("error: the packages could not be downloaded. Connect"), done)


# --- the data directory --------------------------------------------------------------------------------------
def make_cluster(home, *more, marked=True):
    """Creates the files of a cluster, and the files `more`. `marked` adds the marker file of ./dev."""
    home.mkdir(mode=0o700, parents=True, exist_ok=True)
    for file in ("pki/ca.key", "kubeconfig/admin.conf", "store/LOG", "history/ID", "store.replaced-2/LOG", "api-server-2/store/LOG", "logs/kubelet.log", *more):
        (home / file).parent.mkdir(parents=True, exist_ok=True)
        (home / file).write_text("x")
    if marked:
        (home / ".coxswain-home").write_text("x")


def test_paths_are_resolved_before_they_are_compared(m):
    (m.dir / "link").symlink_to(m.dir)
    (m.dir / "here").mkdir()
    for spelled in (f"{m.dir}/home/", f"{m.dir}//home", f"{m.dir}/link/home", f"{m.dir}/here/../home/.", "../home"):
        said = m.output('printf %s "$COXSWAIN_HOME"', home=spelled, COXSWAIN_CALLED_FROM=str(m.dir / "here"))
        check(said == str(m.home), f"{spelled}: {said}")


def test_mounts_below_a_folder(m):
    table = "".join(f"{36 + i} 35 98:0 / {point} rw,noatime master:1 - ext3 /dev/root rw\n" for i, point in enumerate([
        "/", "/srv/my\\040cluster", "/srv/my\\040cluster/kubelet/a", "/srv/my", "/srv/my\\040cluster2/x",
        "/srv/my\\040cluster/back\\134slash\\012line\\012", "/srv/my\\040cluster/%b\\011*"]))
    said = m.output('mounts_below "$1"', "/srv/my cluster", stdin=table).split("\0")
    check(said == ["/srv/my cluster/%b\t*", "/srv/my cluster/back\\slash\nline\n", "/srv/my cluster/kubelet/a", ""], said)


def test_mounts_of_dockerd_are_distinguished_from_disks_of_the_user(m):
    table = ("1 0 8:1 / / rw - ext4 a rw\n2 1 8:2 /sub /data rw - ext4 b rw\n{} /data/my\\040home/docker rw - ext4 b rw\n"
             "4 1 8:3 / /data/my\\040home/docker/x rw - ext4 b rw\n")
    for mount, itself in (("3 2 8:2 /sub/my\\040home/docker", True), ("3 2 8:2 /docker", False), ("3 2 8:4 /", False),
                          ("3 2 8:1 /sub/my\\040home/docker", False)):
        done = m.run('mounted_on_itself "$1"', "/data/my home/docker", stdin=table.format(mount))
        check((done.returncode == 0) == itself, f"{mount}: {done}")
    check(m.run('mounted_on_itself "$1"', "/data/x", stdin=table.format("3 2 8:4 /")).returncode != 0, "no mount at all")


def test_up_takes_only_a_folder_of_its_own(m):
    foreign, shared, empty, disk = (m.dir / name for name in ("foreign", "shared", "empty", "disk"))
    (foreign / "run").mkdir(parents=True)
    (foreign / "thesis").write_text("x")
    shared.mkdir(mode=0o755)
    empty.mkdir(mode=0o700)
    (disk / "lost+found").mkdir(parents=True)
    disk.chmod(0o700)
    for folder, message in ((foreign, "has other files in it"), (shared, "other users can read"), (empty, ""), (disk, ""), (m.dir / "a/b", "")):
        mode = folder.stat().st_mode if folder.exists() else None
        for _ in "twice":
            done = m.run("home_prepare", home=folder)
            check((done.returncode == 0) == (not message) and message in done.stderr, f"{folder}: {done}")
        check(mode is None or folder.stat().st_mode == mode, f"{folder} keeps its mode")
        purged = m.run("home_purge", home=folder)
        check((purged.returncode == 0) == (not message), f"purge {folder}: {purged}")
    check((foreign / "thesis").exists() and shared.exists() and not empty.exists() and (disk / "lost+found").exists(), "only ours is removed")


def test_a_cluster_that_dev_has_not_made_is_left_alone(m):
    """/var/lib/coxswain is the default of both ./dev and `api-server --data-dir`, and contains the kubelet's default root folder."""
    m.program("nft", f'echo nft "$@" >>"{m.dir}/calls"')
    make_cluster(m.home, "run/scheduler.pid", "run/wanted/scheduler", "kubelet/pods/1/file", marked=False)
    before = {str(file): file.stat() for file in m.home.rglob("*")}
    calls = (f'DEFAULT_HOME=$COXSWAIN_HOME; MACHINE="{m.dir}/machine"; need_root() {{ :; }}; docker_socket() {{ echo /docker.sock; }}; '
             f'COXSWAIN_ROOT="{m.dir}"; for name in process_stop umount mount; do eval "$name() {{ echo $name >>\"{m.dir}/calls\"; }}"; done; ')
    for command in ("cluster_down", "cluster_down --purge", "home_purge", "home_prepare", "home_unmount; false"):
        done = m.run(calls + command)
        check(done.returncode != 0, f"{command}: {done}")
        check("home_unmount" in command or f"sudo touch {str(m.home).replace(' ', chr(92) + ' ')}/.coxswain-home" in done.stderr, f"what to do: {done}")
        check({str(file): file.stat() for file in m.home.rglob("*")}.keys() == before.keys() and not (m.dir / "calls").exists(), f"{command} does nothing")


def test_a_cluster_from_before_the_marker(m):
    """The user has created the marker by hand, as the error message advises. Such a cluster already has the example."""
    usual = 'home_prepare; [ ! -e "$COXSWAIN_HOME/example-applied" ] || echo applied'
    m.home.mkdir(mode=0o700)
    check(m.output(usual) == "", "a new cluster gets the example, also in an empty folder, such as a disk that was mounted there")
    older = m.dir / "older"
    make_cluster(older, marked=False)
    (older / ".coxswain-home").write_text("")
    check(m.output(usual, home=older) == "applied\n" and (older / ".coxswain-home").read_text(), "a cluster of an earlier release has had it")
    m.home.joinpath("lost+found").mkdir()
    said = m.output("home_purge")
    check(said == f"removed the files of the cluster from {m.home}\n", said)


def test_a_daemon_that_dev_has_not_started_keeps_its_data(m):
    """After `./dev down` the user has started an api-server or a kubelet in the same folder, with an init system."""
    make_cluster(m.home, "LOCK", "kubelet/kubelet.lock", "api-server-2/LOCK")
    down = f'MACHINE="{m.dir}/machine"; need_root() {{ :; }}; docker_socket() {{ echo /docker.sock; }}; COXSWAIN_ROOT="{m.dir}"; cluster_down --purge'
    for name in ("LOCK", "kubelet/kubelet.lock", "api-server-2/LOCK"):
        with open(m.home / name, encoding="utf-8") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            done = m.run(down)
        check(done.returncode != 0 and "lslocks" in done.stderr and (m.home / "store/LOG").exists(), f"{name}: {done}")
    m.output(down.replace("echo /docker.sock", "return 1"))
    check(not m.home.exists(), "without a daemon it is removed")


def test_a_folder_that_other_users_can_change_is_refused(m):
    """The files in run/wanted name programs, which run as root. A marker proves nothing: every user can write one."""
    make_cluster(m.home, "run/wanted/scheduler", ".coxswain-home", "kubelet/pods/1/volumes/data")
    wanted = m.home / "run/wanted"
    (m.home / "kubelet/pods/1/volumes/data").chmod(0o666)  # a pod's own file
    m.output("home_prepare; home_readable")
    for path, mode in ((m.home, 0o777), (wanted, 0o703), (wanted / "scheduler", 0o646), (m.home / "kubeconfig/admin.conf", 0o602)):
        before = path.stat().st_mode
        path.chmod(mode)
        for command in ("home_prepare", "need_root() { :; }; cluster_down", "cluster_status", "cluster_logs kubelet", "cluster_kubectl get pods"):
            done = m.run(command)
            check(done.returncode != 0 and f"error: {path} belongs to another user" in done.stderr, f"{command} with {path}: {done}")
        path.chmod(before)
    if os.geteuid() == 0:
        os.chown(wanted / "scheduler", 65534, 65534)
        check("belongs to another user" in m.run("home_prepare").stderr, "a file of another user")


def test_a_new_folder_below_that_of_other_users_is_refused(m):
    shared = m.dir / "shared"
    shared.mkdir()
    for mode, owner, is_safe in ((0o777, os.geteuid(), False), (0o755, 65534, False), (0o1777, os.geteuid(), True)):
        if owner != os.geteuid() and os.geteuid() != 0:
            continue
        os.chown(shared, owner, -1)
        shared.chmod(mode)
        done = m.run("home_prepare", COXSWAIN_HOME=str(shared / "a/coxswain"))
        check((done.returncode == 0) == is_safe and (is_safe or f"other users can change {shared}," in done.stderr), f"{mode:o}: {done}")


def test_settings_are_remembered(m):
    """COXSWAIN_PORT is often not set in the next shell."""
    show = 'echo "$COXSWAIN_PORT $COXSWAIN_PEER_PORT $COXSWAIN_DOCKER"'
    check(m.output(show) == "6443 2380 \n", "at first")
    m.output("home_prepare; home_save_settings", COXSWAIN_PORT="7443", COXSWAIN_DOCKER="/run/other.sock")
    check(m.output(show) == "7443 2380 /run/other.sock\n", "then those of the last ./dev up")
    check((m.home / "settings").stat().st_mode & 0o777 == 0o600, "the file is private")
    check(m.output(show, COXSWAIN_DOCKER="", COXSWAIN_PORT="8443") == "8443 2380 \n", "or those of this shell")
    m.home.chmod(0o777)
    check(m.output(show) == "6443 2380 \n", "but not those in a folder that other users can change")
    m.home.chmod(0o700)
    if os.geteuid() == 0:
        os.chown(m.home, 65534, -1)
        check(m.output(show) == "6443 2380 \n", "or in the folder of another user")


def test_purge_removes_the_clusters_files_only(m):
    make_cluster(m.home)
    (m.home / "thesis").write_text("x")
    outside = m.dir / "outside"
    outside.mkdir()
    (outside / "file").write_text("x")
    (m.home / "docker").symlink_to(outside)
    said = m.output("home_purge")
    check([file.name for file in m.home.iterdir()] == ["thesis"] and "thesis" in said, f"{said}: {list(m.home.iterdir())}")
    check((outside / "file").exists(), "what a link leads to stays")


def test_nothing_is_removed_below_a_mount(m):
    make_cluster(m.home)
    table = "cat() { echo '1 2 0:1 / %s rw - ext4 x rw'; }; " % str(m.home / "store").replace(" ", "\\040")
    for script, why in ((table + "home_purge", "still mounted"), ("cat() { return 1; }; home_purge", "cannot be read"), ("cat() { :; }; home_purge", "cannot be read")):
        done = m.run(script)
        check(done.returncode != 0 and why in done.stderr and (m.home / "store/LOG").exists(), f"{why}: {done}")


def test_only_pods_of_this_cluster_are_removed(m):
    """Several clusters may share one Docker. A cluster in a container may even have the same data directory path."""
    code = ("import importlib.machinery as i; r = i.SourceFileLoader('r', 'tools/dev/remove-pods').load_module()\n"
            "print([c['Id'] for c in r.made_by('n@/a/kubelet', [{'Id': n, 'Labels': {'io.coxswain.owner': o}} "
            "for n, o in enumerate(['n@/a/kubelet', 'n@/b/a/kubelet', 'other@/a/kubelet', 'n@/a/kubelet2'])])])")
    said = subprocess.run([sys.executable, "-B", "-W", "ignore", "-c", code], cwd=ROOT, capture_output=True, text=True)
    check(said.stdout == "[0]\n", said)


def test_containers_of_the_user_with_labels_of_a_pod_stay(m):
    """`docker commit` copies the labels of a pod's container into the image."""
    answers = {"containers": [{"Id": name, "Names": [f"/{name}"], "State": "running", "Labels": {"io.coxswain.owner": "n@/a", "io.coxswain.pod-uid": "u-1"}}
                              for name in ("k8s_app_web_default_u-1_0", "k8s_POD_web_default_u-1_0", "my-own", "k8s_mine")], "networks": []}
    code = (f"import importlib.machinery as i, sys; r = i.SourceFileLoader('r', 'tools/dev/remove-pods').load_module(); answers = {answers}\n"
            "r.delete_files = lambda path, container: None\n"
            "r.call = lambda path, method, target: sys.stdout.write(f'{method} {target}\\n') and None if method != 'GET' else answers[target.split('/')[1].split('?')[0]]\n"
            "sys.argv = ['', 'socket', 'n@/a']; r.main()")
    said = subprocess.run([sys.executable, "-B", "-W", "ignore", "-c", code], cwd=ROOT, capture_output=True, text=True)
    removed = [line.split("/")[2].split("?")[0] for line in said.stdout.splitlines() if line.startswith("DELETE")]
    check(sorted(removed) == ["k8s_POD_web_default_u-1_0", "k8s_app_web_default_u-1_0"], said)
    stopped = [line.split("/")[2] for line in said.stdout.splitlines() if line.startswith("POST") and "/stop?t=10" in line]
    check(stopped == ["k8s_app_web_default_u-1_0", "k8s_POD_web_default_u-1_0"] and said.stdout.index("POST") < said.stdout.index("DELETE"), f"programs may end by themselves: {said}")


def test_containers_that_do_not_end_are_waited_for_together(m):
    """Many pods ignore SIGTERM, and each takes 10 s then."""
    code = ("import importlib.machinery as i, threading; r = i.SourceFileLoader('r', 'tools/dev/remove-pods').load_module()\n"
            "all_wait = threading.Barrier(300, timeout=20)\n"
            "r.call = lambda path, method, target: all_wait.wait()\n"
            "r.stop('socket', [{'Id': str(n), 'Names': ['/k8s_app_']} for n in range(300)]); print('stopped')")
    said = subprocess.run([sys.executable, "-B", "-W", "ignore", "-c", code], cwd=ROOT, capture_output=True, text=True)
    check(said.stdout == "stopped\n", said)


def test_sandboxes_are_stopped_one_by_one(m):
    """Docker 20.10 can deadlock when two sandboxes stop at the same time."""
    code = ("import importlib.machinery as i, time; r = i.SourceFileLoader('r', 'tools/dev/remove-pods').load_module()\n"
            "r.call = lambda path, method, target: (print(end='<'), time.sleep(0.05), print(end='>'))\n"
            "r.stop('socket', [{'Id': str(n), 'Names': ['/k8s_POD_']} for n in range(3)])")
    said = subprocess.run([sys.executable, "-B", "-W", "ignore", "-c", code], cwd=ROOT, capture_output=True, text=True)
    check(said.stdout == "<><><>", said)


def test_a_container_that_blocks_docker_does_not_prevent_removing_others(m):
    """A container can block Docker, for example with a FIFO in place of /etc/passwd."""
    names = [f"/k8s_{name}_web_default_u-1_0" for name in ("app", "bad", "POD")]
    answers = {"containers": [{"Id": name[5:8], "Names": [name], "State": "running", "Labels": {"io.coxswain.owner": "n@/a", "io.coxswain.pod-uid": "u-1"}}
                              for name in names], "networks": []}
    for verb, fails in (("POST", False), ("DELETE", True)):
        code = (f"import importlib.machinery as i, sys; r = i.SourceFileLoader('r', 'tools/dev/remove-pods').load_module(); answers = {answers}\n"
                "def call(path, method, target):\n"
                "    if method == 'GET': return answers[target.split('/')[1].split('?')[0]]\n"
                "    sys.stdout.write(f\"{method} {target.split('/')[2].split('?')[0]}\\n\")\n"
                f"    if method == '{verb}' and '/bad' in target: raise TimeoutError('timed out')\n"
                "r.call = call; r.delete_files = lambda path, container: None; r.kill_processes = lambda containers: print('kill', len(containers)); sys.argv = ['', 'socket', 'n@/a']; r.main()")
        said = subprocess.run([sys.executable, "-B", "-W", "ignore", "-c", code], cwd=ROOT, capture_output=True, text=True)
        check(sorted(re.findall("^(?:DELETE|kill) .*", said.stdout, re.M)) == ["DELETE POD", "DELETE app", "DELETE bad", "kill 3"], said)
        check((said.returncode != 0) == fails and "k8s_bad_web_default_u-1_0" in said.stdout, said)
        check(("restart Docker" in said.stdout) == fails, said)


def test_the_files_of_a_container_go_before_docker_removes_it(m):
    """Docker fails when a program has made more nested folders than it can open."""
    own, shared, named = (m.dir / "volumes" / name / "_data" for name in ("a" * 64, "b" * 64, "data"))
    upper, home = m.dir / "overlay2/x/diff", m.dir / "home"
    for folder in (upper, own, shared, named, home):
        (folder / "d/d").mkdir(parents=True)
    mounts = [{"Type": "volume", "Driver": "local", "Name": f.parent.name, "Source": str(f)} for f in (own, shared, named)]
    seen = {"GraphDriver": {"Data": {"UpperDir": str(upper)}}, "Mounts": [*mounts, {"Type": "bind", "Source": str(home)}]}
    code = (f"import importlib.machinery as i, os; r = i.SourceFileLoader('r', 'tools/dev/remove-pods').load_module(); seen = {seen}\n"
            "def call(path, method, target):\n"
            "    if target == '/containers/c1/json': return seen\n"
            "    if method == 'GET': return [{'Id': 'c1'}, {'Id': 'c2'}] if 'b' * 64 in target else [{'Id': 'c1'}]\n"
            f"    print(method, [os.path.exists(f) for f in {[str(f) for f in (upper, own, shared, named, home)]}])\n"
            "r.call = call; r.remove('socket', [{'Id': 'c1', 'Names': ['/k8s_c']}])")
    said = subprocess.run([sys.executable, "-B", "-W", "ignore", "-c", code], cwd=ROOT, capture_output=True, text=True)
    check(said.stdout == "DELETE [False, False, True, True, True]\n", said)


def test_a_network_with_containers_of_the_user_stays(m):
    answers = {"containers": [], "networks": [{"Id": "n1", "Name": "coxswain", "Labels": {"io.coxswain.owner": "n@/a"}}]}
    for users, refusal, reason in (({"c1": {"Name": "my-own"}}, "has active endpoints", "my-own"),
                                   ({}, "has active endpoints", "a removed container"), ({}, "disk error", None)):
        code = (f"import importlib.machinery as i, sys; r = i.SourceFileLoader('r', 'tools/dev/remove-pods').load_module(); answers = {answers}\n"
                "def call(path, method, target):\n"
                f"    if method != 'GET': raise r.Refused('{refusal}')\n"
                f"    return {{'Containers': {users}}} if target.endswith('/n1') else answers[target.split('/')[1].split('?')[0]]\n"
                "r.call = call; sys.argv = ['', 'socket', 'n@/a']; r.main()")
        said = subprocess.run([sys.executable, "-B", "-W", "ignore", "-c", code], cwd=ROOT, capture_output=True, text=True)
        if reason:
            check(said.returncode == 0 and reason in said.stdout, said)
        else:
            check(said.returncode != 0 and refusal in said.stderr, f"another reason is an error: {said}")


def test_no_second_dockerd_beside_one_that_does_not_answer(m):
    """Two Docker daemons in one network namespace delete each other's packet rules."""
    shutil.copy("/bin/sleep", m.dir / "dockerd")
    other = subprocess.Popen([str(m.dir / "dockerd"), "60"])
    try:
        done = m.run("docker_socket() { return 1; }; wait_for() { return 1; }; docker_start_own() { echo started; }; docker_start")
        check(done.returncode != 0 and f"process {other.pid}" in done.stderr and "started" not in done.stdout, done)
        asked = m.dir.resolve() / "asked"
        slow = f"docker_socket() {{ [ -e '{asked}' ] || {{ touch '{asked}'; return 1; }}; }}; docker_start_own() {{ echo started; }}; docker_start"
        check("started" not in m.output(slow), "one that is starting is used")
    finally:
        other.kill()
        other.wait()
    own = "docker_socket() { return 1; }; docker_of_others() { return 1; }; docker_start_own() { echo started; }; docker_start"
    check(m.output(own) == "started\n", "without another one")


def test_the_supervisor_starts_no_dockerd_beside_another_one(m):
    """After a reboot, the supervisor restarts its daemons, but the system's Docker may be running by then. The same can happen
    when `./dev down --purge` starts our dockerd to list the user's data."""
    m.program("dockerd", "echo started")
    start = "daemon_want() { shift; \"$@\"; }; daemon_await() { :; }; docker_start_own"
    shutil.copy("/bin/sleep", m.dir / "dockerd")
    argument = f"{m.home.resolve()}/run/docker/containerd/containerd.sock"
    with subprocess.Popen([str(m.dir / "dockerd"), "60"]) as other:
        done = m.run(start)
        check(done.returncode != 0 and f"process {other.pid}" in done.stderr and "started" not in done.stdout, done)
        with subprocess.Popen(["/usr/bin/containerd-shim", "-c", "read", "-address", argument], executable="/bin/bash", stdin=subprocess.PIPE) as shim:
            check(m.output(start) == "started\n", "one that has stopped goes on with its containers")
            shim.kill()
        other.kill()
    check(m.output(start) == "started\n", "without another one")


def test_a_dockerd_that_is_not_used_any_more_is_not_started_again(m):
    wanted = m.home / "run/wanted/dockerd"
    wanted.parent.mkdir(parents=True)
    for answers, stays in (("run/docker.sock", True), ("docker.sock", False)):
        wanted.write_text("command=dockerd\n")
        m.output(f'docker_socket() {{ printf %s "$COXSWAIN_HOME/{answers}"; }}; docker_answers() {{ [ "$1" = "$COXSWAIN_HOME/{answers}" ]; }}; docker_start')
        check(wanted.exists() == stays, answers)


def test_the_cluster_does_not_end_with_the_session_of_its_user(m):
    """At logout, a desktop kills the processes that were started in its terminals, unless they have their own systemd scope."""
    program = m.dir / "build/bin/coxswain-supervisor"
    program.parent.mkdir(parents=True)
    program.write_text(f'#!/bin/bash\necho "$SCOPE" >"{m.dir}/started"\n')
    program.chmod(0o755)
    start = f'stop_unsupervised() {{ :; }}; supervisor_pid() {{ [ -s "{m.dir}/started" ]; }}; supervisor_start; cat "{m.dir}/started"; rm "{m.dir}/started"'
    m.program("systemd-run", 'SCOPE=fragile; while [ "$1" != -- ]; do [ "$1" != --property=Delegate=yes ] || SCOPE=own; shift; done; shift; export SCOPE; exec "$@"')
    check(m.output(start) == "own\n", "with systemd, which does not end all daemons when the kernel has ended one of them")
    m.program("systemd-run", "exit 1")
    check(m.output(start, SCOPE="none") == "none\n", "without systemd")
    check((m.home / "logs/supervisor.log").stat().st_mode & 0o777 == 0o600, "its log is private")


def test_docker_is_asked_with_a_version_that_it_takes(m):
    """Docker 29.0 refuses API versions before 1.44."""
    oldest, is_busy = [12], []

    class Engine(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            version = re.match(r"/v1\.(\d+)/", self.path)
            body = json.dumps({"MinAPIVersion": f"1.{oldest[0]}", "Asked": version and int(version[1])}).encode()
            self.send_response(500 if self.path == "/version" and is_busy else 400 if version and int(version[1]) < oldest[0] else 200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass
    path = str(m.dir / "docker.sock")
    with socketserver.ThreadingUnixStreamServer(path, Engine) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        for oldest[0], asked in ((12, 41), (44, 44)):
            check(json.loads(m.output("docker_api GET /info", COXSWAIN_DOCKER=path))["Asked"] == asked, "by a shell script")
            code = f"import docker_engine; print(docker_engine.call({path!r}, 'GET', '/info')['Asked'])"
            said = subprocess.run([sys.executable, "-B", "-c", code], cwd=ROOT / "tools/dev", capture_output=True, text=True)
            check(said.stdout == f"{asked}\n", f"by a Python program: {said}")
        oldest[0] = 12
        is_busy.append(True)
        check(json.loads(m.output("docker_api GET /info", COXSWAIN_DOCKER=path))["Asked"] == 41, "when it does not tell its version in time")
        server.shutdown()


def test_images_of_the_user_are_known(m):
    """Only images that a remote registry also has may be deleted with the cluster. A registry with a port may be a pod of the cluster."""
    images = (("coxswain/guestbook:3", None, 1, False), ("coxswain/pause:1", None, 0, False), ("coxswain/guestbook:3", None, 4, True), ("myapp:1", None, 1, True),
              ("nginx:1", "nginx", 9, False), ("example.com/a/b:1", "example.com/a/b", 9, False), ("localhost:5000/a:1", "localhost:5000/a", 9, True),
              ("10.96.0.7/a:1", "10.96.0.7/a", 9, True), ("<none>:<none>", "<none>", 2, True))
    code = ("import importlib.machinery as i, json, sys; r = i.SourceFileLoader('r', 'tools/dev/docker-things').load_module()\n"
            "for answers in json.load(sys.stdin):\n"
            "    r.call = lambda path, method, target: answers[target.split('/')[-1]]\n"
            "    print(*r.users_images(''))")
    for store, built_have_digests in (("overlay2", False), ("io.containerd.snapshotter.v1", True)):
        answers = [{"info": {"DriverStatus": [["driver-type", store]]}, "history": [{}] * steps,
                    "json": [{"Id": "sha256:0123456789abcdef", "RepoTags": [tag], "RepoDigests": [f"{name}@sha256:1"] if name else None}]}
                   for tag, name, steps, _ in images]
        said = subprocess.run([sys.executable, "-B", "-W", "ignore", "-c", code], cwd=ROOT, capture_output=True, text=True, input=json.dumps(answers))
        expected = [f"image {'0123456789ab' if '<' in tag else tag}" if users or (built_have_digests and name) else "" for tag, name, _, users in images]
        check(said.stdout.splitlines() == expected, f"{store}: {said}")


def test_running_containers_are_seen_while_other_processes_end(m):
    """A process may end after its name was read from /proc. Running containers would then be treated as stopped, and lose their mounts."""
    argument = f"{m.home}/run/docker/containerd/containerd.sock"
    check(m.run("docker_containers_run").returncode != 0, "none runs")
    with subprocess.Popen(["dockerd", "-c", "read", "-address", argument], executable="/bin/bash", stdin=subprocess.PIPE, user="nobody") as other:
        check(m.run("docker_containers_run").returncode != 0, "a program of another user counts for nothing")
        other.kill()
    with subprocess.Popen(["dockerd", "-pc", "read", "-address", argument], executable="/bin/bash", stdin=subprocess.PIPE,
                          preexec_fn=lambda: os.setresuid(65534, 0, 0)) as other:
        check(m.run("docker_containers_run").returncode != 0, "nor does a setuid program")
        other.kill()
    with subprocess.Popen(["/usr/bin/containerd-shim", "-c", "read", "-address", argument], executable="/bin/bash", stdin=subprocess.PIPE) as shim:
        m.output('grep() { command grep "$@" /proc/ended/cmdline; }; docker_containers_run')
        shim.kill()


def test_only_containerd_processes_without_a_container_are_ended(m):
    """After a container could not start, `./dev down --purge` waited for its process forever."""
    argument = f"{m.home}/run/docker/containerd/containerd.sock"
    shims = [subprocess.Popen(["/usr/bin/containerd-shim", "-c", script, "-address", argument], executable="/bin/bash", stdin=subprocess.PIPE)
             for script in ("read", "sleep 60 & read")]
    try:
        wait_until("the second one has a child", 30, lambda: pathlib.Path(f"/proc/{shims[1].pid}/task/{shims[1].pid}/children").read_text())
        m.output("docker_end_empty_shims")
        check(shims[0].wait(30) != 0, "it has ended")
        check(shims[1].poll() is None, "a container that runs goes on")
    finally:
        for child in pathlib.Path(f"/proc/{shims[1].pid}/task/{shims[1].pid}/children").read_text().split():
            os.kill(int(child), 9)
        for shim in shims:
            shim.kill()
            shim.wait()


def test_a_long_wait_prints_progress(m):
    passes = "passes() { SECONDS=$((SECONDS + 1)); [ $SECONDS -ge $1 ]; }; sleep() { :; }; SECONDS=0; wait_for 30 passes"
    check(m.output(f"{passes} 4") == "" and m.output(f"{passes} 17") == ". . . ", f"a dot for each 5 s: {m.output(f'{passes} 17')}")
    check(m.run(f"{passes} 50").returncode != 0, "the time is over")


def test_only_tests_that_may_have_been_too_slow_run_again(m):
    """The test fails in its first run, and passes in its second one."""
    def run(name, says="", again="yes"):
        folder = m.dir / "tests"
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        (folder / "once").write_text(f"echo '{says}'; [ -e ran ] || {{ touch ran; exit 1; }}")
        (folder / "CTestTestfile.cmake").write_text(f"add_test({name} bash once)\nadd_test(other true)\n")
        return m.run(f"tests_run '{folder}'", REPEAT_FAILED=again)

    done = run("slow_test")
    check(done.returncode == 0 and "passed alone: slow_test." in done.stderr, done.stdout + done.stderr)
    for name, says, again in (("slow_test", "", ""), ("simulation", "", "yes"), ("chaos_planted", "", "yes"),
                              ("slow_test", "WARNING: ThreadSanitizer: data race", "yes")):
        check(run(name, says, again).returncode == 8, f"{name} {says} {again}")


def test_the_failed_test_runs_again_also_when_others_are_left_out(m):
    (m.dir / "CTestTestfile.cmake").write_text("add_test(left_out true)\nadd_test(broken false)\n")
    done = m.run(f"tests_run '{m.dir}' -E left_out", REPEAT_FAILED="yes")
    check(done.returncode == 8, done.stdout + done.stderr)


def test_the_store_leaves_memory_to_the_daemons_of_the_machine(m):
    """The other daemons cache objects, which can take nine times as much memory as in the store."""
    (m.home / "api-server-2").mkdir(parents=True)
    for memory_mb, quota_mb in ((2000, 256), (8000, 500), (64000, 4000)):
        for name in ("api-server", "api-server-2"):
            (m.home / "api-server-2/member").write_text("--member-id\n2\n")
            said = m.output(f"memory_mb() {{ echo {memory_mb}; }}; daemon_arguments {name}").split("\n")
            check(said[said.index("--store-memory-quota-bytes") + 1] == str(quota_mb << 20), f"{memory_mb}: {said}")
    check(int(m.output("memory_mb")) == int(re.search(r"MemTotal: +(\d+)", pathlib.Path("/proc/meminfo").read_text())[1]) // 1024, "of this machine")


# --- what the machine must have --------------------------------------------------------------------------------
def test_a_small_disk_is_refused_before_anything_is_done(m):
    """`free` has the free MB on the disks of the data directory and the build."""
    disks = 'free_mb() { case "$1" in "$COXSWAIN_HOME") echo $1_HOME ;; *) echo $1_BUILD ;; esac; }; check_disk'
    (m.dir / "build/bin").mkdir(parents=True)
    for built, home, build, said in ((False, 1999, 9000, "needs 2000 MB"), (False, 2000, 799, "the build needs 800 MB"), (False, 2000, 800, ""),
                                     (True, 1199, 9000, "needs 1200 MB"), (True, 1200, 0, "")):
        if built:
            m.program("../build/bin/api-server", "")
        done = m.run(disks.replace("$1_HOME", str(home)).replace("$1_BUILD", str(build)))
        check((done.returncode == 0) == (not said) and said in done.stderr and done.stderr.count("\n") == bool(said), f"{home} {build}: {done}")
    done = m.run("need_root() { :; }; free_mb() { echo 500; }; cluster_up")
    check(done.returncode != 0 and not m.home.exists(), f"./dev up creates nothing: {done}")
    make_cluster(m.home)
    done = m.run("free_mb() { echo 500; }; check_disk")
    check(done.returncode == 0 and "no pods are started" in done.stderr, f"a cluster that exists is started: {done}")
    check(int(m.output('free_mb "$1/not/there/yet"', m.dir)) > 0, "the disk of a folder that does not exist yet")


def test_paths_that_docker_cannot_use_are_refused(m):
    for home, good in ((m.dir / "with a space & more", True), ("/data/a:b", False), ('/data/"a"', False), ("/data/a\nb", False), ("/" + "x" * 59, True),
                       ("/" + "x" * 60, False)):
        done = m.run("docker_socket() { return 1; }; check_path", home=home)
        check((done.returncode == 0) == good and done.stderr.count("\n") == (not good), f"{home}: {done}")
    m.output("docker_socket() { return 0; }; check_path", home="/data/" + "x" * 60)  # the Docker that runs has its socket elsewhere


def test_containers_need_a_dns_server_that_they_reach(m):
    own, resolved = m.dir / "resolv.conf", m.dir / "resolved.conf"
    resolved.write_text("nameserver 192.0.2.53\n")
    for text, used, warned in (("nameserver 192.0.2.1\n", own, False), ("nameserver fd00::1\nnameserver\t192.0.2.1\n", own, False),
                               ("nameserver fd00::1\nnameserver fd00::2\n", own, True), ("nameserver 127.0.0.1\n", own, True), ("", own, True),
                               ("nameserver 127.0.0.53\noptions edns0\n", resolved, False)):
        own.write_text(text)
        done = m.run("node_resolv_conf; check_dns", RESOLV_CONF=str(own), RESOLVED_CONF=str(resolved))
        check(done.returncode == 0 and done.stdout == f"{used}\n", f"{text}: {done}")
        check(("cannot resolve host names" in done.stderr) == warned and done.stderr.count("\n") == warned, f"{text}: {done}")
    own.unlink()
    done = m.run("check_dns", RESOLV_CONF=str(own))
    check(done.returncode == 0 and "it names none" in done.stderr, f"without the file: {done}")


def test_a_runc_with_known_escapes_gets_a_warning(m):
    for version, warned in {"1.1.5+ds1": True, "1.2.7": True, "1.3.2": True, "1.2.8": False, "1.2.10": False, "1.3.3": False, "1.10.0": False}.items():
        m.program("runc", f"echo runc version {version}")
        done = m.run("check_runc")
        check(done.returncode == 0 and ("may escape" in done.stderr) == warned, f"{version}: {done}")
    m.program("runc", "exit 127")
    check(m.run("check_runc").returncode == 0, "without runc")


def test_a_user_without_root_is_told_the_whole_command(m):
    """sudo does not pass on COXSWAIN_HOME: `sudo ./dev up` would start another cluster."""
    m.program("id", "echo 1000")
    done = m.run("locked up --api-servers 3", home="/data/my cluster", COXSWAIN_PORT="7443")
    check(done.returncode != 0 and "sudo COXSWAIN_HOME=/data/my\\ cluster COXSWAIN_PORT=7443 " in done.stderr, done)
    check(done.stderr.endswith(" ./dev up --api-servers 3\n") and done.stderr.count("\n") == 1, done)


# --- processes ----------------------------------------------------------------------------------------------
def write_state(m, name, pid, started=None, boot=None, home=None):
    """Writes the state file of a daemon, as the supervisor does."""
    run = (home or m.home) / "run"
    run.mkdir(parents=True, exist_ok=True)
    stat = pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].split()
    boot = boot or pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    (run / f"{name}.state").write_text(f"pid={pid}\nstarted={started or stat[19]}\nboot={boot}\nphase=up\nfailures=0\n")


def test_a_daemon_is_identified_by_more_than_its_pid(m):
    """After a reboot another process may have the same process id."""
    me = os.getpid()
    for name, more, known in (("good", {}, True), ("recycled", {"started": 1}, False), ("rebooted", {"boot": "earlier"}, False)):
        write_state(m, name, me, **more)
        check((m.run("daemon_pid $1", name).stdout == str(me)) == known, name)
    for missing in ("none", "*"):
        check(m.run("daemon_pid $1", missing).returncode != 0, missing)


def test_a_daemon_of_another_cluster_is_not_stopped(m):
    """An earlier release wrote only the process id. After a reboot, the kubelet of another cluster may have the same one."""
    (m.home / "run").mkdir(parents=True)
    for folder, ours in ((f"{m.home}2/kubelet", False), ("/var/lib/kubelet", False), (m.home / "kubelet", True)):
        with subprocess.Popen(["/usr/bin/kubelet", "-c", "read", "--root-dir", folder], executable="/bin/bash", stdin=subprocess.PIPE) as process:
            (m.home / "run/kubelet.pid").write_text(str(process.pid))
            m.output("stop_unsupervised")
            check((process.poll() is not None) == ours, f"{folder}: {process.poll()}")


def test_a_later_process_with_the_same_pid_is_not_killed(m):
    """A daemon may end while ./dev waits for it, and another process may reuse its pid."""
    script = "kill() { echo kill $@; }; sleep() { :; }; process_start() { if [ -e $0.new ]; then echo 2; else echo 1; touch $0.new; fi; }; process_stop 7"
    check(m.output(script.replace("$0", f"'{m.dir}/x'")) == "kill 7\n", "it gets no SIGKILL")


def test_only_our_own_process_is_reported_as_ready(m):
    """Another program or another cluster may use the port of the api-server."""
    answer = "ask() { echo ok; }; coxctl() { printf True; }; "
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        listener.listen()
        port = listener.getsockname()[1]
        for name, pid, ready in (("api-server", os.getpid(), True), ("kubelet", os.getpid(), True), ("api-server", os.getppid(), False),
                                 ("kubelet", os.getppid(), False)):
            write_state(m, name, pid)
            done = m.run(answer + f"daemon_port() {{ printf {port}; }}; KUBELET_PORT={port}; daemon_ready $1", name)
            check((done.returncode == 0) == ready, f"{name} {pid}: {done}")


def test_a_daemon_that_waits_for_its_next_try_is_started_at_once(m):
    (m.home / "run").mkdir(parents=True)
    (m.home / "run/scheduler.state").write_text("phase=down\nfailures=6\n")
    m.output("daemon_want scheduler /bin/true")
    check((m.home / "run/wanted/scheduler").exists() and not (m.home / "run/scheduler.state").exists(), "it is wanted, without its failures")


def test_earlier_failures_do_not_count_against_a_daemon_that_starts(m):
    (m.home / "run/wanted").mkdir(parents=True)
    for name, text in (("kubelet.state", "phase=up\nfailures=6\n"), ("kubelet.started", "same"), ("wanted/kubelet", "same")):
        (m.home / "run" / name).write_text(text)
    m.output("asked=0; daemon_current() { :; }; daemon_ready() { [ $((++asked)) = 3 ]; }; daemon_await kubelet")


def test_further_arguments_are_refused(m):
    """A user may believe that there is a --dry-run."""
    make_cluster(m.home)
    for command in ("cluster_down --purge --dry-run", "cluster_up --api-servers 3 --dry-run", "cluster_up --api-servers=3 --dry-run",
                    "cluster_kubeconfig --merge --dry-run"):
        done = m.run(f"need_root() {{ :; }}; check_path() {{ exit 0; }}; supervisor_pid() {{ exit 0; }}; merge_kubeconfig() {{ exit 0; }}; {command}")
        check(done.returncode != 0 and "unknown option '--dry-run'" in done.stderr, f"{command}: {done.stderr}")


def test_no_daemon_is_judged_by_a_port_that_other_users_can_fill(m):
    m.home.mkdir()
    for name in ("scheduler", "controller-manager", "kubelet", "kube-proxy", "coxswain-dns", "cloud-controller-manager", "coxswain-ingress"):
        socket_path = f"/run/coxswain/{name}.health"
        said = m.output("docker_socket() { echo /docker.sock; }; daemon_arguments $1; daemon_check $1; ask() { echo $@; }; node_ready() { echo True; }; "
                        "daemon_pid() { :; }; listens() { :; }; daemon_ready $1", name).splitlines()
        check(any(line.startswith("127.0.0.1:") and line.endswith(f",unix:{socket_path}") for line in said), f"where it serves health: {said}")
        check("--any-status" in said and socket_path in said, f"where the supervisor asks: {said}")
        check(f"--unix-socket {socket_path}" in said[-1], f"where ./dev asks: {said}")
    for name in ("api-server", "api-server-2"):
        said = m.output("daemon_arguments $1; echo; daemon_check $1", name).split("\n\n")
        check(f"--healthz-bind-address\nunix:/run/coxswain/{name}.health" in said[0], f"where it serves health: {said[0]}")
        check(f"/coxswain-supervisor\nask\n/run/coxswain/{name}.health" in said[1], f"where the supervisor asks: {said[1]}")


def test_daemons_get_the_token_for_metrics_if_there_is_one(m):
    show, token = "node_name() { echo n; }; daemon_arguments scheduler", m.home / "kubeconfig/metrics.token"
    check("--metrics-token-file" not in m.output(show), "by default, no port serves metrics")
    token.parent.mkdir(parents=True)
    token.touch()
    check(f"--metrics-token-file\n{token}\n" in m.output(show), "the daemon gets the file")


def test_the_supervisor_keeps_the_ports_where_daemons_serve_others(m):
    def kept(name, **settings):
        return [line for line in m.output("daemon_spec $1 /bin/true", name, **settings).splitlines() if line.startswith("listen=")]

    m.home.mkdir()
    check(kept("api-server", COXSWAIN_PORT="7443") == ["listen=0.0.0.0:7443"], kept("api-server"))
    check(kept("kubelet") == ["listen=0.0.0.0:10250"], kept("kubelet"))
    check(kept("scheduler") == [] and kept("dockerd") == [], "they serve this machine only")
    (m.home / "api-server-2").mkdir()
    check(kept("api-server-2") == ["listen=0.0.0.0:6445", "listen=0.0.0.0:6443"], kept("api-server-2"))


def test_kube_proxy_and_the_kubelet_know_all_ports_of_the_cluster(m):
    """With COXSWAIN_PORT=7443, a Service or a pod could otherwise intercept the api-servers' peer and client traffic."""
    def reserved(**settings):
        lists = []
        for daemon in ("kube-proxy", "kubelet"):
            words = m.output(f"daemon_arguments {daemon}", **settings).split()
            lists.append({int(port) for port in words[words.index("--reserved-ports") + 1].split(",")})
        check(lists[0] == lists[1], f"{lists}")
        return lists[0]

    m.home.mkdir()
    usual = {2379, 2380, 2381, 2382, 2383, 2384, 6443, 653, 10248, 10250, 10253, 10254, 10256, 10257, 10258, 10259}
    check(reserved() == usual, f"{reserved()}")
    moved = {"COXSWAIN_PORT": "7443", "COXSWAIN_PEER_PORT": "3380"}
    check(reserved(**moved) == usual | {7443, 3380}, f"{reserved(**moved)}")
    for name in ("api-server-2", "api-server-3"):
        (m.home / name).mkdir()
    group = {7443, 7444, 7445, 7446, 3380, 3381, 3382}
    check(reserved(**moved) == usual | group, f"{reserved(**moved)}")


def test_a_daemon_is_started_again_when_what_it_reads_has_changed(m):
    """A daemon is restarted for another argument or kubeconfig, or a rebuilt program, and for nothing else."""
    program, conf = m.dir / "scheduler", m.dir / "admin conf"
    program.write_text("x")
    program.chmod(0o755)
    conf.write_text("server: a")
    spec = ["daemon_spec scheduler \"$@\"", program, "--kubeconfig", conf]
    first = m.output(*spec)
    check(f"command={program}\ncommand=--kubeconfig\ncommand={conf}\n" in first and "/coxswain-supervisor\ncheck=ask\n" in first, first)
    os.utime(conf)
    check(m.output(*spec) == first, "the same kubeconfig, written again")
    conf.write_text("server: b")
    second = m.output(*spec)
    check(second != first, "another kubeconfig")
    program.unlink()
    program.write_text("y")
    program.chmod(0o755)
    check(m.output(*spec) != second, "a rebuilt program")


def test_the_programs_of_another_folder_are_started(m):
    """A new release is often a new clone. Without this, the daemons of the old clone would keep running."""
    make_cluster(m.home)
    launch = "daemon_launch scheduler; sed -n 's/^command=//p' \"$RUN/wanted/scheduler\" | head -1"
    for folder in ("old", "new"):
        (m.dir / folder / "bin").mkdir(parents=True)
        m.program(f"../{folder}/bin/scheduler", "")
        said = m.output(launch, COXSWAIN_BUILD_DIR=str(m.dir / folder))
        check(said == f"{m.dir}/{folder}/bin/scheduler\n", said)


def test_another_address_restarts_the_kubelet(m):
    """A laptop moves to another network. `./dev status` says what to do, and `./dev up` does it."""
    make_cluster(m.home)
    script = "docker_socket() { echo /docker.sock; }; daemon_pid() { return 1; }; supervisor_pid() { :; }; node_ip() { echo $ADDRESS; }; "
    wanted = m.home / "run/wanted/kubelet"
    check(m.run(script + "status_problems", ADDRESS="192.0.2.1").returncode == 0, "the status works before the kubelet has started")
    m.output(script + "daemon_launch kubelet", ADDRESS="192.0.2.1")
    before = wanted.read_text()
    check("address" not in m.run(script + "status_problems", ADDRESS="192.0.2.1").stderr, "the same address")
    said = m.run(script + "status_problems", ADDRESS="192.0.2.2").stderr
    check("address is 192.0.2.2 now, and was 192.0.2.1. Run ./dev up" in said, said)
    m.output(script + "daemon_launch kubelet", ADDRESS="192.0.2.2")
    check(wanted.read_text() == before.replace("192.0.2.1", "192.0.2.2") != before, "the supervisor restarts it with the new address")


def test_daemons_get_the_files_of_separate_cas_if_there_are_any(m):
    make_cluster(m.home)
    script = "docker_socket() { :; }; daemon_arguments controller-manager; daemon_arguments kubelet"
    for key, certificate in (("ca.key", "ca.crt"), ("signing.key", "client-ca.crt")):
        for name in (key, certificate):
            (m.home / "pki" / name).touch()
        out = m.output(script)
        check(f"signing-key-file\n{m.home}/pki/{key}\n" in out and f"client-ca-file\n{m.home}/pki/{certificate}\n" in out, out)


def test_the_status_shows_the_days_left_of_certificates(m):
    def status_in(hours):
        return m.run(f'date() {{ command date -d "{hours} hours" "$@"; }}; status_certificates')

    make_cluster(m.home)
    for path, days in (("pki/ca", 900), ("pki/apiserver", 50), ("pki/admin-client", 50), ("pki/kubelet-gone", 1), ("node-2/node/pki/kubelet", 9)):
        (m.home / path).parent.mkdir(parents=True, exist_ok=True)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=a", "-days", str(days),
                        "-keyout", m.dir / "key", "-out", m.home / f"{path}.crt"], check=True, capture_output=True)
    done = status_in(12)
    check(done.stdout.split()[3:] == "8 node-2/node/pki/kubelet.crt 49 pki/apiserver.crt and 1 more 899 pki/ca.crt".split() and not done.stderr, done)
    done = status_in(240)
    check(done.returncode == 0 and "expired    node-2/" in done.stdout and "./dev down, then ./dev up" in done.stderr, done)


def test_only_daemons_that_do_not_belong_are_stopped(m):
    """The list of daemons may be long. `daemons | grep -q` fails then, because grep ends at the first match."""
    (m.home / "run/wanted").mkdir(parents=True)
    for name in ("api-server", "api-server-3", "dockerd"):
        (m.home / "run/wanted" / name).write_text("x")
    said = m.output("daemons() { echo api-server; seq 100000; }; daemon_stop() { echo $1; }; stop_unwanted")
    check(said == "api-server-3\n", said)


def test_the_address_of_the_node(m):
    for route, addresses, expected in (("192.0.2.1 dev eth0 src 198.51.100.7 uid 0", "", "198.51.100.7"),
                                       ("", "3: docker0 inet 172.17.0.1/16 scope global\\n4: cox0 inet 10.244.0.1/24 scope global", "172.17.0.1"),
                                       ("", "", "127.0.0.1")):
        m.program("ip", f'case "$*" in *route*) [ -n "{route}" ] && echo "{route}" ;; *) printf "{addresses}" ;; esac')
        said = m.output("node_ip")
        check(said == expected, f"{route} {addresses}: {said}")


def test_only_one_cluster_runs_per_machine(m):
    other = m.dir / "other"
    machine = f'MACHINE="{m.dir}/machine"; '
    write_state(m, "api-server", os.getpid(), home=other)
    m.output(machine + "machine_claim", home=other)
    done = m.run(machine + "machine_claim")
    check(done.returncode != 0 and f"COXSWAIN_HOME={str(other).replace(' ', chr(92) + ' ')} ./dev down" in done.stderr, done)
    check("/other ./dev status" in m.output(machine + "machine_hint"), "where it is")
    m.output(machine + "machine_claim", home=other)
    (other / "run/api-server.state").unlink()
    m.output(machine + "machine_claim")  # the other cluster no longer runs


def test_other_users_cannot_hold_the_lock_of_up_and_down(m):
    """A user who can open the file can lock it. An earlier release created it with mode 0644."""
    (m.dir / "machine").mkdir()
    lock = m.dir / "machine/lock"
    for earlier in (None, 0o644):
        if earlier:
            lock.chmod(earlier)
        m.output(f'MACHINE="{m.dir}/machine"; need_root() {{ :; }}; exec() {{ :; }}; locked down')
        check(lock.stat().st_mode & 0o777 == 0o600, f"{earlier}: {lock.stat().st_mode:o}")


def test_two_starts_run_one_after_the_other(m):
    (m.dir / "root").mkdir()
    m.program("../root/dev", f'echo "begin $*" >>"{m.dir}/calls"; until [ -e "{m.dir}/go" ]; do sleep 0.05; done; echo "end $*" >>"{m.dir}/calls"')
    up = f'MACHINE="{m.dir}/machine"; need_root() {{ :; }}; COXSWAIN_ROOT="{m.dir}/root"; locked up'
    waiting = f"flock\0--close\0{m.dir}/machine/lock".encode()

    def at_the_lock():
        return sum(waiting in read_or_nothing(process / "cmdline") for process in pathlib.Path("/proc").glob("[0-9]*"))

    with concurrent.futures.ThreadPoolExecutor() as both:
        first = both.submit(m.run, up)
        wait_until("the first one runs", 30, (m.dir / "calls").exists)
        second = both.submit(m.run, up)
        wait_until("the second one waits", 30, lambda: at_the_lock() == 2)
        (m.dir / "go").touch()
        said = [first.result().stdout, second.result().stdout]
    check((m.dir / "calls").read_text() == "begin up\nend up\n" * 2, (m.dir / "calls").read_text())
    check(sum("waiting for it" in text for text in said) == 1, f"one says that it waits: {said}")


def test_down_leaves_the_network_of_another_cluster_alone(m):
    # nft aborts when it lists the sets of an earlier kubelet.
    m.program("nft", f'if [ "$1" = list ]; then exit 134; else echo "$@" >>"{m.dir}/calls"; fi')
    m.program("ip", f"""case "$1 $2" in
      "route show") printf "%s\\n" "default via 192.0.2.1 dev a metric 100" "10.244.1.0/24 via 192.0.2.11 dev a metric 10244 " "10.9.0.0/16 dev b" ;;
      "route del") echo "$@" >>"{m.dir}/calls" ;; esac""")
    machine = f'MACHINE="{m.dir}/machine"; '
    m.output(machine + "machine_claim", home=m.dir / "other")
    m.output(machine + "machine_release no")
    check(not (m.dir / "calls").exists(), "nothing of ours ran")
    m.output(machine + "machine_release no", home=m.dir / "other")
    check((m.dir / "calls").read_text() == "delete table ip coxswain\ndelete table ip coxswain-kubelet\ndelete table bridge coxswain-kubelet\n"
          "delete table ip coxswain-policies\nroute del 10.244.1.0/24 metric 10244\n", "its own")


def test_the_manual_removes_the_same_tables_as_down(m):
    m.program("nft", f'echo nft "$@" >>"{m.dir}/calls"')
    m.program("ip", "true")
    m.output(f'MACHINE="{m.dir}/machine"; machine_release yes')
    manual = (ROOT / "docs/operations.md").read_text().replace("kube-proxy --cleanup", "nft delete table ip coxswain")
    for call in (m.dir / "calls").read_text().splitlines():
        check(f"{call};" in manual or f"{call}\n" in manual, f"operations.md has: {call}")


# --- the node and the user ------------------------------------------------------------------------------------
def test_the_node_keeps_its_name(m):
    m.home.mkdir()
    m.program("hostname", "echo First.Example")
    check(m.output("node_name") == "first.example\n", "that of the machine at first")
    m.program("hostname", "echo second")
    check(m.output("node_name") == "first.example\n", "and then the same")
    older = m.dir / "older"
    make_cluster(older, "kubeconfig/kubelet-third.conf")
    check(m.output("node_name", home=older) == "third\n", "a cluster of an earlier release, too")


def test_a_user_of_sudo_gets_a_kubeconfig_of_their_own(m):
    make_cluster(m.home)
    person = m.dir / "a person"
    person.mkdir()
    script = f'id() {{ echo 0; }}; home_of() {{ echo "{person}"; }}; as() {{ echo "$1" >>"{m.dir}/users"; shift; "$@"; }}; kubeconfig_for_caller'
    check(m.output(script) == f"{m.home}/kubeconfig/admin.conf", "root uses the one of the cluster")
    conf = person / ".kube/coxswain.conf"
    check(m.output(script, SUDO_USER="visitor") == str(conf) and conf.read_text().endswith("\nx\n"), "a copy")
    check(conf.stat().st_mode & 0o777 == 0o600 and (m.dir / "users").read_text() == "visitor\n", "that only they can read")
    (m.home / "kubeconfig/admin.conf").write_text("another\n")
    check(m.output(script, SUDO_USER="visitor") == str(conf) and conf.read_text().endswith("\nanother\n"), "it is replaced while it is unchanged")


def test_a_kubeconfig_of_the_user_is_never_replaced(m):
    """~/.kube/coxswain.conf may have the only key of another cluster."""
    make_cluster(m.home)
    folder = m.dir / ".kube"
    folder.mkdir()
    script = f'id() {{ echo 0; }}; home_of() {{ echo "{m.dir}"; }}; as() {{ shift; "$@"; }}; kubeconfig_for_caller'
    read = "admin_conf() { echo /nowhere; }; home_readable() { echo none; exit; }; readable_kubeconfig"
    files = {"coxswain.conf": "the only key\n", "coxswain.conf.new": "mine", "config.new": "mine", "config.ours": "mine"}
    for name, text in files.items():
        (folder / name).write_text(text)
    check(m.output(read) == "none\n", "nor does `./dev kubectl` use it")
    for _ in "twice":
        check(m.output(script, SUDO_USER="visitor") == f"{folder}/coxswain-1.conf" == m.output(read), "the copy gets another name")
    with open(folder / "coxswain-1.conf", "a", encoding="utf-8") as file:
        file.write("another key\n")  # `kubectl config set-credentials`
    check(m.output(script, SUDO_USER="visitor") == f"{folder}/coxswain-2.conf", "nor is a copy replaced that the user has changed")
    check("another key" in (folder / "coxswain-1.conf").read_text(), "it is there")
    if m.add_coxctl():
        (m.dir / "admin.conf").write_text(kubeconfig("coxswain", "kubernetes-admin", "first"))
        m.output('merge_kubeconfig "$(id -un)" "$1" "$2"', m.dir / "admin.conf", folder)
    check({name: (folder / name).read_text() for name in files} == files, "what was there is there")
    check(not list(folder.glob(".coxswain*")), "nothing else is left")


def test_a_kubeconfig_of_an_earlier_release_is_replaced(m):
    make_cluster(m.home)
    (m.dir / ".kube").mkdir()
    conf = m.dir / ".kube/coxswain.conf"
    conf.write_text("x")
    script = f'id() {{ echo 0; }}; home_of() {{ echo "{m.dir}"; }}; as() {{ shift; "$@"; }}; kubeconfig_for_caller'
    check(m.output(script, SUDO_USER="visitor") == str(conf) and "Checksum" in conf.read_text(), "it has the same content")


def kubeconfig(cluster, user, token):
    return (f"{{apiVersion: v1, kind: Config, current-context: {user}@{cluster}, clusters: [{{name: {cluster}, cluster: {{server: 'https://{token}'}}}}], "
            f"users: [{{name: {user}, user: {{token: {token}}}}}], contexts: [{{name: {user}@{cluster}, context: {{cluster: {cluster}, user: {user}}}}}]}}")


def test_merging_keeps_the_entries_of_other_clusters(m):
    """Clusters made by kubeadm have a user `kubernetes-admin`, too, and another Coxswain cluster has all names in common."""
    if not m.add_coxctl():
        return
    ours, folder = m.dir / "admin.conf", m.dir / ".kube"
    folder.mkdir()
    config = folder / "config"
    config.symlink_to(m.dir / "dotfiles-config")

    def merge(token):
        ours.write_text(kubeconfig("coxswain", "kubernetes-admin", token))
        m.output('merge_kubeconfig "$(id -un)" "$1" "$2"', ours, folder)

    for cluster in ("company", "coxswain"):
        config.write_text(kubeconfig(cluster, "kubernetes-admin", f"secret-of-{cluster}"))
        merge("first")
        merge("second")
        merge("second")  # changes nothing
        text = config.read_text()
        check(f"token: secret-of-{cluster}" in text and f"server: https://secret-of-{cluster}" in text, f"what was there: {text}")
        check("current-context: coxswain-local" in text and "token: second" in text and "first" not in text, f"the new entries: {text}")
    backups = {file.name: file.read_text() for file in folder.iterdir() if file.name != "config"}
    check(config.is_symlink(), "a link stays one")
    check(len(backups) == 4 and all(name.startswith("config.before-coxswain") for name in backups), f"{list(backups)}")
    check("secret-of-company" in backups["config.before-coxswain.~1~"] and "first" in backups["config.before-coxswain"], f"{backups}")


def test_merging_does_not_read_the_files_of_other_clusters(m):
    """minikube's entries name files. A key must not be copied into the kubeconfig, and the files of a deleted cluster are gone."""
    if not m.add_coxctl():
        return
    ours, config = m.dir / "admin.conf", m.dir / "config"
    ours.write_text(kubeconfig("coxswain", "kubernetes-admin", "ours"))
    (m.dir / "client.key").write_text("key")
    config.write_text("{apiVersion: v1, kind: Config, users: [{name: minikube, user: {client-key: client.key, client-certificate: /gone}}]}")
    m.output('merge_kubeconfig "$(id -un)" "$1" "$2"', ours, m.dir)
    text = config.read_text()
    check("client-key: client.key" in text and "client-certificate: /gone" in text and "token: ours" in text, text)


def test_commands_name_the_cluster_that_runs_in_another_folder(m):
    for command in ("cluster_logs kubelet", "readable_kubeconfig"):
        done = m.run(f"other_cluster() {{ printf /srv/other; }}; {command}")
        check(done.returncode != 0 and "COXSWAIN_HOME=/srv/other" in done.stderr, f"{command}: {done.stderr}")


def test_a_removed_api_server_keeps_its_folder_when_a_disk_is_mounted_there(m):
    folder = m.home / "api-server-2"
    (folder / "store").mkdir(parents=True)
    script = 'coxctl() { :; }; daemon_stop() { :; }; home_mounts() { MOUNTS=("$POINT"); }; group_remove api-server-2'
    for point in (folder, folder / "store"):
        done = m.run(script, POINT=str(point))
        check(done.returncode != 0 and "is mounted" in done.stderr and (folder / "store").exists(), done.stderr)
    m.output(script, POINT=str(m.home / "api-server-22"))
    check(not folder.exists(), "without a mount, the folder is deleted")


def test_an_api_server_leaves_only_when_its_removal_is_confirmed(m):
    coxctl = 'coxctl() { if [ "$3" = list ]; then printf "2 api-server-2 removed\\n4 api-server-2 removed\\n"; else echo "$*"; return "$CODE"; fi; }'
    check(m.run(coxctl + "; group_leave api-server-2", CODE="1").returncode != 0, "the group has not confirmed it")
    check(m.output(coxctl + "; group_leave api-server-2", CODE="0").strip() == "store member remove 4", "the latest member of that name")


def test_merging_uses_the_kubeconfig_that_kubectl_reads(m):
    """kubectl looks in $HOME, which is not always the folder in /etc/passwd."""
    make_cluster(m.home)
    merge = 'merge_kubeconfig() { printf "%s %s" "$1" "$3"; exit; }; home_of() { echo /home/$1; }; cluster_kubeconfig --merge'
    check(m.output(merge).endswith(f" {m.dir}/.kube"), m.output(merge))
    said = m.output("id() { echo 0; }; kubeconfig_for_caller() { :; }; " + merge, SUDO_USER="visitor")
    check(said == "visitor /home/visitor/.kube", f"with sudo, the one of the user who called it: {said}")


def test_the_example_is_applied_once(m):
    m.home.mkdir()
    example = f'example_image() {{ :; }}; example_answers() {{ :; }}; coxctl() {{ echo "$1" >>"{m.dir}/calls"; echo pod; }}; example_up'
    m.output(example)
    m.output(example)
    check((m.dir / "calls").read_text().split().count("apply") == 1, "what the user has changed stays")


def test_suggested_commands_match_the_state_of_the_example(m):
    """The user may have removed or changed the example, or have no kubectl."""
    m.home.mkdir()
    (m.home / "example-applied").write_text("")
    script = ("example_image() { :; }; kubeconfig_for_caller() { admin_conf; }; node_ip() { echo 192.0.2.7; }; "
              "example_answers() { [ $ANSWERS = yes ]; }; wait_for() { shift; \"$@\"; }; "
              'coxctl() { case "$*" in *replicas*) echo $REPLICAS ;; *nodePort*) echo $PORT ;; *metadata.name*) [ -z "$REPLICAS" ] || echo frontend ;; esac; }; '
              "example_up; cluster_summary")
    for replicas, port, answers, there, missing in (
            ("3", "30080", "yes", ["curl http://192.0.2.7:30080/", "logs -l app=frontend", "--replicas=5"], ["installs the example", "doctor"]),
            ("3", "31000", "yes", ["curl http://192.0.2.7:31000/"], ["30080"]),
            ("0", "30080", "yes", ["scaled it to 0", "--replicas=5"], ["curl", "logs", "delete pod"]),
            ("3", "30080", "no", ["no answer", "bin/coxctl doctor", "--replicas=5"], ["curl", "logs", "The cluster is up."]),
            ("", "", "yes", ["removed it", "kubectl apply -f - "], ["curl", "scale", "guestbook logs"])):
        said = m.output(script, REPLICAS=replicas, PORT=port, ANSWERS=answers)
        check(all(text in said for text in there) and not any(text in said for text in missing), f"{replicas} {port} {answers}: {said}")
    said = m.output('command() { [ "$2" != kubectl ]; }; ' + script, REPLICAS="3", PORT="30080", ANSWERS="yes")
    check("  kubectl" not in said and "bin/coxctl get pods" in said, f"without kubectl: {said}")


def test_the_summary_says_that_the_example_is_not_at_localhost(m):
    script = "kubeconfig_for_caller() { admin_conf; }; example_commands() { :; }; EXAMPLE_URL=$URL; cluster_summary"
    said = m.output(script, URL="http://192.0.2.7:30080/")
    check(any("http://192.0.2.7:30080/" in line and "not localhost" in line for line in said.splitlines()), said)
    check("localhost" not in m.output(script, URL=""), "without the example, there is no hint")


def test_the_command_that_installs_the_example_again_works(m):
    """The command works when pasted into a shell, even if the path has characters that are special to the shell or to sed."""
    home = m.dir / "it's | a & b"
    said = m.output("coxctl() { :; }; EXAMPLE_URL=; example_commands cat", home=home)
    applied = subprocess.run(["bash", "-c", said.replace("cat apply -f -", "cat")], capture_output=True, text=True, check=True).stdout
    check(f'path: "{home}/example-guestbook"\n' in applied and "/var/lib/coxswain" not in applied, f"{said}: {applied}")


def test_guestbook_entries_are_stored_in_the_data_directory(m):
    home = m.dir / "my & home"
    said = m.output("example_manifest", home=home)
    check(f'path: "{home}/example-guestbook"' in said and "/var/lib/coxswain" not in said, said)


def test_a_problem_with_the_example_is_no_problem_of_the_cluster(m):
    m.home.mkdir()
    done = m.run("example_image() { :; }; coxctl() { echo 'port 30080 is taken'; return 1; }; example_up")
    check(done.returncode == 0 and "port 30080 is taken" in done.stderr, done)


def test_the_build_belongs_to_the_owner_of_the_sources(m):
    """The owner must be able to run ./dev build after `sudo ./dev up`."""
    owner = "id() { echo 0; }; stat() { echo nobody; }; getent() { :; }; builder"
    inside = str(ROOT / "build")
    check(m.output(owner, COXSWAIN_BUILD_DIR=inside) == "nobody", "sudo")
    check(m.run(owner.replace("echo 0", "echo 7"), COXSWAIN_BUILD_DIR=inside).returncode != 0, "the user themselves")
    check(m.run(owner.replace("nobody", "root"), COXSWAIN_BUILD_DIR=inside).returncode != 0, "root's own tree")
    check(m.run(owner).returncode != 0, "a folder elsewhere")


def test_only_what_a_cluster_needs_is_built(m):
    said = m.output('build_all() { echo "$@"; }; build_cluster').splitlines()[1]
    check(said.split() == ["api-server", "controller-manager", "scheduler", "kubelet", "kube-proxy", "coxswain-dns", "cloud-controller-manager",
                           "coxswain-ingress", "coxctl", "coxswain-supervisor"], said)


def test_each_run_of_ci_continues_where_the_previous_one_stopped(m):
    two = 'source tools/dev/rotation.sh; ran=$(rotation_order long a b c d e | sed -n 1,2p); rotation_passed long $ran; echo $ran'
    ran = [name for _ in range(5) for name in m.output(two).split()]
    check(sorted(ran[:5]) == list("abcde") and ran[5:] == ran[:5], ran)


def test_ci_prefers_the_tests_of_changed_files_but_starves_none(m):
    order = 'source tools/dev/rotation.sh; folder() { echo "libs/$1/"; }; printf "%s\\n" a b c d | changed_first "$changes" folder'
    for changes, expected in (("", "abcd"), ("libs/d/x.cc", "adbc"), ("docs/libs/b/x\nlibs/d/x\nlibs/c/x", "acdb")):
        ran = "".join(m.output(f"changes='{changes}'; {order}").split())
        check(ran == expected, f"{changes}: {ran}")


def in_new_folder(test):
    machine = Machine()
    try:
        test(machine)
    finally:
        shutil.rmtree(machine.dir, ignore_errors=True)


if __name__ == "__main__":
    sys.exit(run_tests(globals(), in_new_folder, sys.argv[1:], independent=True))
