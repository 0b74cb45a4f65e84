#!/usr/bin/env python3
"""Runs the programs of examples/guestbook without a cluster, and checks that no confirmed entry is lost.

usage: guestbook_test.py [NAME...]       exits 77 (skipped) without root
"""
import http.client
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import threading
import urllib.parse

from shell_test import ROOT, Machine
from checks import check, run_tests, wait_until

APP = ROOT / "examples/guestbook/image/app"
MANIFEST = (ROOT / "examples/guestbook/guestbook.yaml").read_text()
SERVICE = {"STORE_SERVICE_HOST": "127.0.0.1", "STORE_SERVICE_PORT": "6380"}


class Guestbook:
    """A store and a front end. Both have the root file system of the image, and each has its own processes, as in a container."""

    def __init__(self, machine):
        self.root, self.running = machine.dir / "root", {}
        self.data = self.root / "data"
        machine.output('busybox_rootfs "$1"', self.root)
        shutil.copytree(APP, self.root / "app")
        os.mknod(self.root / "dev/null", 0o666 | 0o020000, os.makedev(1, 3))

    def start(self, name, *command, **environment):
        variables = [f"{key}={value}" for key, value in {"PATH": "/bin", **environment}.items()]
        self.running[name] = subprocess.Popen(["unshare", "--pid", "--fork", "--kill-child", "chroot", self.root, "/bin/env", "-i", *variables,
                                               *(command or [f"/app/{name}"])], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        return self.running[name]

    def start_both(self):
        self.start("store")
        self.start("frontend", **SERVICE)
        wait_until("the first page", 30, lambda: self.get()[0] == 200)

    def stop(self, name, how=signal.SIGTERM):
        process = self.running.pop(name)
        child = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()[0]
        os.kill(int(child), how)
        process.wait(30)

    def end(self):
        for process in self.running.values():
            process.kill()
            process.wait()

    def request(self, method, body=None):
        connection = http.client.HTTPConnection("127.0.0.1", 8080, timeout=20)
        connection.request(method, "/cgi-bin/guestbook", body, {"Content-Type": "application/x-www-form-urlencoded"} if body else {})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()

    def get(self):
        return self.request("GET")

    def sign(self, entry):
        """True if the entry was confirmed: the browser is sent to the page with all entries."""
        return self.request("POST", urllib.parse.urlencode({"entry": entry}))[0] == 303

    def entries(self):
        return (self.data / "entries").read_text().splitlines()


def test_an_entry_is_shown(g):
    g.start_both()
    for entry, shown in (("hello", "<li>hello</li>"), ("a+b & <c> 100%", "<li>a+b &amp; &lt;c&gt; 100%</li>"), ("ü" * 300, f"<li>{'ü' * 300}</li>")):
        check(g.sign(entry), f"{entry} is confirmed")
        status, page = g.get()
        check(status == 200 and shown in page, f"{entry}: {status} {page}")


def test_clients_that_send_nothing_keep_no_processes(g):
    g.start_both()
    silent = [socket.create_connection(("127.0.0.1", 8080)) for _ in range(20)]
    for connection in silent:
        connection.sendall(b"POST /cgi-bin/guestbook HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nentry=")
    for connection in silent:
        connection.settimeout(20)
        status = connection.makefile("rb").readline()  # the server sends the status line in two pieces
        check(b" 408 " in status, f"it is told why, not {status}")
    check("entry=" not in "".join(g.entries()), "nothing was saved")


def test_a_full_store_refuses_entries(g):
    g.start_both()
    check(g.sign("first"), "it has room")
    with (g.data / "entries").open("a") as entries:
        entries.write("\n" + "x" * 10_000_000)
    status, page = g.request("POST", "entry=second")
    check(status == 503 and "not confirmed" in page, f"{status} {page}")
    check("second" not in g.entries(), "it was not saved")


def test_without_a_store_nothing_is_confirmed(g):
    g.start_both()
    check(g.sign("first"), "with a store")
    g.stop("store")
    status, page = g.request("POST", "entry=second")
    check(status == 503 and "not confirmed" in page, f"{status} {page}")
    status, page = g.get()
    check(status == 503 and "<li>" not in page, f"a page without entries would look as if they were lost: {status} {page}")
    g.start("store")
    wait_until("the store is back", 30, lambda: g.get()[0] == 200)
    check("first" in g.get()[1] and "second" not in g.get()[1], g.get()[1])


def test_what_is_confirmed_survives_restarts_of_the_store(g):
    """Adds entries continuously while the store is stopped and killed."""
    g.start_both()
    confirmed, done = [], threading.Event()

    def sign_always(user):
        number = 0
        while not done.is_set():
            number += 1
            if g.sign(f"{user}-{number}"):
                confirmed.append(f"{user}-{number}")

    users = [threading.Thread(target=sign_always, args=(user,)) for user in "abc"]
    for user in users:
        user.start()
    for how in (signal.SIGTERM, signal.SIGKILL) * 3:
        before = len(confirmed)
        wait_until("more entries", 20, lambda seen=before: len(confirmed) > seen + 5)
        g.stop("store", how)
        g.start("store")
    done.set()
    for user in users:
        user.join()
    lost = set(confirmed) - set(g.entries())
    check(not lost, f"{len(lost)} of {len(confirmed)} are lost: {sorted(lost)[:5]}")


def test_on_a_full_disk_nothing_is_confirmed(g):
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16k", "small", g.data], check=True)
    try:
        g.start_both()
        confirmed = [entry for entry in (f"{n} {'x' * 290}" for n in range(80)) if g.sign(entry)]
        check(0 < len(confirmed) < 80, f"the disk gets full: {len(confirmed)}")
        check(set(confirmed) <= set(g.entries()), "all that were confirmed are there")
        with open(g.data / "entries", "r+b") as file:
            file.truncate(5000)  # cuts an entry in the middle, as a full disk would
        check(g.sign("after"), "there is room again")
        check("after" in g.entries(), "an entry that was cut off does not spoil the next one")
    finally:
        g.end()
        subprocess.run(["umount", "--lazy", g.data], check=True)


def test_what_cannot_be_saved_in_full_is_refused(g):
    g.start_both()
    before = g.entries()
    for body, status in (("entry=" + "x" * 5000, 413), ("entry=", 400), ("entry=+%20", 400)):
        check(g.request("POST", body)[0] == status, f"{body[:20]}: {status}")
    check(g.entries() == before, "nothing was added")


def test_a_front_end_that_knows_no_store_does_not_run(g):
    """A container that was started before the Service has no variables for it, and would refuse all entries as long as it runs."""
    command = ["sh", "-c", re.search(r"command: \[sh, -c, '(.*)'\]", MANIFEST).group(1)]
    check(g.start("alone", *command).wait(30) != 0, "so that it is started again")
    g.start("store")
    g.start("frontend", *command, **SERVICE)
    wait_until("the first page", 30, lambda: g.get()[0] == 200)


def test_the_entries_outlive_the_pod(_):
    """An emptyDir would not do: every rollout of the store would delete it with the pod."""
    check("emptyDir:" not in MANIFEST and "type: Directory\n" in MANIFEST, "the folder of the node must exist, so that the store never starts with an empty one")


def with_guestbook(test):
    machine = Machine()
    guestbook = Guestbook(machine)
    try:
        test(guestbook)
    finally:
        guestbook.end()
        subprocess.run(["rm", "-rf", "--one-file-system", machine.dir], check=True)


def main():
    if os.geteuid() != 0:
        print("SKIPPED: the programs run in namespaces of their own, which need root")
        return 77
    if os.environ.get("COXSWAIN_INSIDE") != "1":
        os.environ["COXSWAIN_INSIDE"] = "1"
        os.execvp("unshare", ["unshare", "--mount", "--net", "--propagation", "private", sys.executable, __file__, *sys.argv[1:]])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    return run_tests(globals(), with_guestbook, sys.argv[1:], independent=True)


if __name__ == "__main__":
    sys.exit(main())
