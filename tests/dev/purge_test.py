#!/usr/bin/env python3
"""Runs `./dev down --purge` while folders of the user are mounted below the data directory, as they are for volumes of pods. The mounts
are real, in a mount namespace of their own. The last test starts a cluster on a full disk.

usage: purge_test.py       exits 77 (skipped) without root
"""
import os
import pathlib
import shutil
import subprocess
import sys

from shell_test import Machine, check, make_cluster, run_tests

# Without Docker, because these tests are about files.
DOWN = "docker_socket() { return 1; }; cluster_down --purge"


def mount(source, point, *options):
    point.mkdir(parents=True, exist_ok=True)
    subprocess.run(["mount", *options, source, point], check=True)


def user_folder(m):
    folder = m.dir / "the user's data"
    folder.mkdir()
    (folder / "thesis").write_text("x")
    return folder


def test_volumes_of_pods(m):
    """The mounts of a hostPath volume with a subPath, and of a Secret. The path of the data directory has a space and a double slash."""
    home, folder = m.dir / "my cluster", user_folder(m)
    make_cluster(home)
    mount(folder, home / "kubelet/pods/1/subpaths/a b/0", "--bind")
    mount("tmpfs", home / "kubelet/pods/1/volumes/secret", "-t", "tmpfs")
    (m.dir / "link").symlink_to(m.dir)
    said = m.output("home_prepare; " + DOWN, home=f"{m.dir}/link//my cluster/")
    check((folder / "thesis").exists(), f"the user's file is there: {said}")
    check(not home.exists(), f"the cluster is removed: {said}")


def test_disks_below_the_folder_of_a_pod(m):
    """With systemd, mounts are shared: a disk that is unmounted below the pod's volume would be unmounted on the host, too."""
    folder = user_folder(m)
    mount("tmpfs", folder / "a/disk", "-t", "tmpfs")
    (folder / "a/disk/photo").write_text("x")
    make_cluster(m.home)
    mount(folder, m.home / "kubelet/pods/1/subpaths/app/0", "--rbind")
    check((m.home / "kubelet/pods/1/subpaths/app/0/a/disk/photo").exists(), "the pod sees the disk")
    said = m.output("home_prepare; " + DOWN)
    check((folder / "a/disk/photo").exists(), f"the disk is still mounted: {said}")
    check(not m.home.exists(), f"the cluster is removed: {said}")


def test_a_disk_of_the_user_stays(m):
    """For example a disk that the user mounted for the store."""
    folder = user_folder(m)
    make_cluster(m.home)
    shutil.rmtree(m.home / "store")
    mount(folder, m.home / "store", "--bind")
    done = m.run("home_prepare; " + DOWN)
    check(done.returncode != 0 and "still mounted" in done.stderr, done)
    check((folder / "thesis").exists() and (m.home / "store/thesis").exists() and (m.home / "pki/ca.key").exists(), "nothing was removed")


def test_a_disk_of_the_user_for_docker_stays_mounted(m):
    """Otherwise the next `./dev up` would run Docker without its volumes."""
    make_cluster(m.home)
    mount(m.home / "docker", m.home / "docker", "--bind", "--make-private")  # as dockerd does
    mount(user_folder(m), m.home / "docker/volumes", "--bind")
    mount("tmpfs", m.home / "kubelet/pods", "-t", "tmpfs")
    mount("tmpfs", m.home / "docker/overlay2/1/merged", "-t", "tmpfs")
    mount("tmpfs", m.home / "kubelet/pods/1/volumes/secret", "-t", "tmpfs")
    m.output("docker_socket() { return 1; }; cluster_down")
    table = pathlib.Path("/proc/self/mountinfo").read_text()
    check((m.home / "docker/volumes/thesis").exists() and "/home/kubelet/pods " in table, "the disks of the user")
    check("/merged " not in table and "/secret " not in table, f"what Docker and the kubelet have mounted is unmounted: {table}")


def test_a_foreign_folder_stays(m):
    """COXSWAIN_HOME is a folder without a cluster that contains a folder `run`, like /var."""
    (m.home / "run").mkdir(parents=True)
    (m.home / "kubelet").mkdir()
    (m.home / "thesis").write_text("x")
    mount(user_folder(m), m.home / "kubelet/mine", "--bind")
    done = m.run(DOWN)
    check(done.returncode != 0 and "nothing was stopped or removed" in done.stderr, done)
    check((m.home / "thesis").exists() and (m.home / "kubelet/mine/thesis").exists(), "nothing was removed or unmounted")


def test_up_on_a_full_disk(m):
    """The error is one line that says what to do, and no existing data is lost."""
    mount("tmpfs", m.home, "-t", "tmpfs", "-o", "size=2m,mode=700")
    make_cluster(m.home)
    up = "machine_claim() { :; }; group_prepare() { exit 7; }; cluster_up"
    check(m.run(up, COXSWAIN_PORT="7443").returncode == 7, "with some room it goes on")
    (m.home / "store/data").write_bytes(bytes(1300 << 10))
    done = m.run(up, COXSWAIN_PORT="8443")
    check(done.returncode == 1 and done.stderr.endswith(" is full. Delete or move other files on it, then run this again\n"), done)
    check("COXSWAIN_PORT=7443" in (m.home / "settings").read_text() and not (m.home / "settings.new").exists(), "the old settings are there")


def with_mounts(test):
    machine = Machine()
    try:
        test(machine)
    finally:
        mounts = [line.split()[4] for line in pathlib.Path("/proc/self/mountinfo").read_text().splitlines()]
        mounts = [point.replace("\\040", " ") for point in mounts]
        for point in reversed([point for point in mounts if point.startswith(f"{machine.dir}/")]):
            subprocess.run(["umount", "-l", point], check=True)
        subprocess.run(["rm", "-rf", "--one-file-system", machine.dir], check=True)


def main():
    if os.geteuid() != 0:
        print("SKIPPED: mounts need root")
        return 77
    if os.environ.get("COXSWAIN_INSIDE") != "1":
        os.environ["COXSWAIN_INSIDE"] = "1"
        os.execvp("unshare", ["unshare", "--mount", "--net", "--propagation", "private", sys.executable, __file__])
    subprocess.run(["mount", "--make-rshared", "/"], check=True)  # within our own namespace
    return run_tests(globals(), with_mounts, independent=True)


if __name__ == "__main__":
    sys.exit(main())
