#!/usr/bin/env python3
"""Tests coxswain-supervisor with real processes. It restarts processes that exit, and may be killed itself at any time.

usage: supervisor_test.py PROGRAM [NAME...]       NAME: part of a test's name
"""
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from checks import check, free_port, run_tests, wait_until  # noqa: E402


class Folder:
    """The folder run/ of a supervisor. services/supervisor/supervisor.h describes its files."""

    def __init__(self, program):
        self.program, self.supervisor = program, None
        self.dir = pathlib.Path(tempfile.mkdtemp(prefix="coxswain-supervisor-"))
        self.started = set()  # all processes, so that none is left behind

    def supervise(self):
        self.supervisor = subprocess.Popen([self.program, self.dir], stderr=open(self.dir / "supervisor.log", "ab"))
        wait_until("a supervisor", 30, lambda: f"pid={self.supervisor.pid}\n" in (self.dir / "supervisor.state").read_text())

    def want(self, name, *command, **more):
        lines = [f"command={word}" for word in command] + [f"log={self.dir}/{name}.log", *(f"{key}={value}" for key, value in more.items())]
        (self.dir / "part").write_text("\n".join(lines) + "\n")
        (self.dir / "part").rename(self.dir / "wanted" / name)

    def pid(self, name):
        pid = int((self.dir / f"{name}.pid").read_text())
        self.started.add(pid)
        return pid

    def new_pid(self, name, old=None, seconds=30):
        """Waits for a process that runs and is not the old one, and returns its id."""
        return wait_until(f"another {name} than {old}", seconds, lambda: (lambda pid: pid if pid != old and alive(pid) else None)(self.pid(name)), 0.01)

    def state(self, name):
        return dict(line.split("=", 1) for line in (self.dir / f"{name}.state").read_text().splitlines())

    def children(self):
        """Returns the supervisor's child processes, including zombies."""
        pid = self.supervisor.pid
        return [int(child) for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]

    def end(self):
        self.supervisor.kill()
        self.supervisor.wait()
        for file in self.dir.glob("*.pid"):
            self.pid(file.stem)
        for pid in self.started:
            if str(self.dir) in command_line(pid):
                os.kill(pid, 9)
        shutil.rmtree(self.dir)


def command_line(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/cmdline").read_text()
    except OSError:
        return ""


def alive(pid):
    return command_line(pid) != ""  # a zombie has no command line


def sleeper(f, name, *more):
    """The command of a daemon that does nothing. Its arguments make it different from all other processes."""
    return ["sh", "-c", f": {f.dir} {name}; while sleep 0.1; do {' '.join(more) or ':'}; done"]


def test_a_killed_daemon_is_restarted(f):
    f.want("one", *sleeper(f, "one"))
    first = f.new_pid("one")
    began = time.monotonic()
    os.kill(first, signal.SIGKILL)
    second = f.new_pid("one", first)
    check(time.monotonic() - began < 8, "at once, and not only at the next look at the folder")
    check("signal 9" in (f.dir / "one.failure").read_text(), "how it ended is kept")
    check(f.state("one")["restarts"] == "1", f.state("one"))
    os.kill(second, signal.SIGTERM)  # the supervisor has not asked for this stop
    f.new_pid("one", second)


def test_the_oom_killer_chooses_the_daemons_last(f):
    """The OOM killer must choose other processes first."""
    if subprocess.run(["sh", "-c", "echo -999 > /proc/self/oom_score_adj"], capture_output=True).returncode != 0:
        print("  SKIPPED: a score below 0 needs CAP_SYS_RESOURCE")
        return
    f.want("one", *sleeper(f, "one"))
    score = pathlib.Path(f"/proc/{f.new_pid('one')}/oom_score_adj").read_text()
    check(score == "-999\n", f"{score=}")


def test_a_bad_program_costs_little_and_says_why(f):
    f.want("bad", "/no/such/program")
    f.want("failing", "sh", "-c", "echo the port is in use; exit 3")
    wait_until("several tries", 30, lambda: int(f.state("failing")["failures"]) >= 3)
    said = (f.dir / "failing.failure").read_text()
    check("exit code 3\nthe port is in use\n" in said, said)
    check("No such file" in (f.dir / "bad.failure").read_text(), "that it cannot be run")
    tries = int(f.state("failing")["failures"])
    time.sleep(1)
    check(int(f.state("failing")["failures"]) <= tries + 2, "it waits between them")
    f.want("failing", *sleeper(f, "failing"))
    f.new_pid("failing")
    (f.dir / "wanted/bad").unlink()


def test_other_settings_are_used_and_unwanted_daemons_stopped(f):
    f.want("three", *sleeper(f, "three"), stamp=1)
    old = f.new_pid("three")
    f.want("three", *sleeper(f, "three"), stamp=1)
    time.sleep(0.3)
    check(f.pid("three") == old, "the same settings change nothing")
    f.want("three", *sleeper(f, "three"), stamp=2)
    f.new_pid("three", old)
    check(not alive(old), "not two at a time")
    (f.dir / "wanted/three").unlink()
    wait_until("its files are gone", 30, lambda: not list(f.dir.glob("three.[psf]*")))


def test_the_supervisor_may_die(f):
    f.want("one", *sleeper(f, "one"))
    f.want("two", *sleeper(f, "two"))
    one, two = f.new_pid("one"), f.new_pid("two")
    # The pid is recorded before the exec. Until the exec, the process would die with the supervisor.
    wait_until("both run their programs", 30, lambda: all("sleep" in command_line(pid) for pid in (one, two)), 0.01)
    for how in (signal.SIGKILL, signal.SIGTERM):
        f.supervisor.send_signal(how)
        f.supervisor.wait(30)
        check(alive(one) and alive(two), "daemons run on without it")
        if how == signal.SIGTERM:
            os.kill(two, signal.SIGKILL)
        f.supervise()
        check(f.new_pid("one") == one, "the next one takes them over")
    two = f.new_pid("two", two)
    os.kill(one, signal.SIGKILL)
    f.new_pid("one", one)  # an adopted process is restarted, too
    (f.dir / "wanted/two").unlink()
    wait_until("it is stopped", 30, lambda: not alive(two))


# A server that answers each connection with its pid. SIGTERM and SIGKILL terminate it at once.
SERVES = """
import os, socket
assert os.environ["LISTEN_PID"] == str(os.getpid()) and os.environ["LISTEN_FDS"] == "1", os.environ
listener = socket.socket(fileno=3)
while True:
    connection, _ = listener.accept()
    connection.sendall(str(os.getpid()).encode())
    connection.close()
"""


def test_a_port_is_never_free_while_its_daemon_is_wanted(f):
    port = free_port()

    def is_free():
        with socket.socket() as other:
            other.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                other.bind(("127.0.0.1", port))
            except OSError:
                return False
            return True

    def ask():
        with socket.create_connection(("127.0.0.1", port), 20) as connection:
            return int(connection.recv(20))

    program = f.dir / "serves.py"
    program.write_text(SERVES)

    def serve(stamp):
        f.want("web", sys.executable, program, listen=f"127.0.0.1:{port}", stamp=stamp)

    serve(1)
    first = f.new_pid("web")
    check(ask() == first, "it serves")
    os.kill(first, signal.SIGKILL)
    for _ in range(100):
        check(not is_free(), "another program could take the port")
    wait_until("it has ended", 30, lambda: not alive(first))  # a dying daemon could still accept a connection and drop it
    second = ask()  # this connection waits until the new daemon serves
    check(second == f.new_pid("web", first), f"{second} answered")
    for how in (signal.SIGKILL, signal.SIGTERM):  # the next supervisor gets the listening socket from the daemon
        f.supervisor.send_signal(how)
        f.supervisor.wait(30)
        check(ask() == second, "it serves without a supervisor")
        f.supervise()
        os.kill(second, signal.SIGSTOP)
        os.kill(second, signal.SIGKILL)
        for _ in range(100):
            check(not is_free(), f"another program could take the port after a supervisor was ended by {how}")
        wait_until("it has ended", 30, lambda: not alive(second))
        second = f.new_pid("web", second)
        check(ask() == second, "the next one serves")
    serve(2)
    second = f.new_pid("web", second)
    check(ask() == second, "the port is the same with other settings")
    (f.dir / "wanted/web").unlink()
    wait_until("the port is given back", 30, is_free)


def test_a_daemon_is_started_without_a_port_that_another_program_has(f):
    with socket.create_server(("127.0.0.1", 0)) as other:
        taken = other.getsockname()[1]
        f.want("late", *sleeper(f, "late", "echo fds=$LISTEN_FDS"), listen=f"127.0.0.1:{taken}")
        f.new_pid("late")
        wait_until("it runs", 30, lambda: "fds=\n" in (f.dir / "late.log").read_text())
    (f.dir / "wanted/late").unlink()
    wait_until("it is stopped", 30, lambda: not (f.dir / "late.state").exists())


def test_there_is_one_supervisor(f):
    other = subprocess.run([f.program, f.dir], capture_output=True, text=True, timeout=60)
    check(other.returncode == 1 and "another supervisor" in other.stderr, other)


def test_a_process_with_a_reused_pid_is_left_alone(f):
    stranger = subprocess.Popen(["sleep", "60"])
    f.supervisor.kill()
    f.supervisor.wait()
    boot = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    (f.dir / "old.state").write_text(f"pid={stranger.pid}\nstarted=1\nboot={boot}\n")
    f.supervise()
    wait_until("it is forgotten", 30, lambda: not (f.dir / "old.state").exists())
    check(stranger.poll() is None, "another process has that number now")
    stranger.kill()
    stranger.wait()


def test_logs_do_not_fill_the_disk(f):
    f.want("loud", *sleeper(f, "loud", "head -c 20000000 /dev/zero | tr '\\0' x"))
    log = f.dir / "loud.log"
    wait_until("the first one is full", 60, lambda: (f.dir / "loud.log.1").exists() and log.stat().st_size < 64 << 20)
    (f.dir / "wanted/loud").unlink()
    wait_until("it is stopped", 30, lambda: not (f.dir / "loud.state").exists())


def test_nothing_runs_that_cannot_be_recorded(f):
    """On a full disk the next supervisor would not know the process, and start the daemon a second time. A folder in the way of the
    file has the same effect as a full disk."""
    f.want("unknown", *sleeper(f, "unknown"))
    old = f.new_pid("unknown")
    for kind in ("state", "pid", "started"):
        obstacle = f.dir / f"unknown.{kind}.tmp"
        wait_until("the supervisor has renamed its own temporary file", 30, lambda: obstacle.mkdir() is None)
        f.want("unknown", *sleeper(f, "unknown"), stamp=kind)  # a new stamp restarts the daemon
        wait_until("it is tried again", 30, lambda: (f.dir / "supervisor.log").read_text().count("cannot be recorded") >= 2)
        running = [pid for pid in f.children() if f"{f.dir} unknown;" in command_line(pid)]
        check(not running, f"without its file {kind} it runs as {running}")
        obstacle.rmdir()
        old = f.new_pid("unknown", old)
        check(f.state("unknown")["pid"] == str(old), f"{f.state('unknown')}")
        (f.dir / "supervisor.log").write_text("")
    (f.dir / "wanted/unknown").unlink()
    wait_until("it is stopped", 30, lambda: not alive(old))


def test_a_daemon_is_restarted_on_a_full_disk(f):
    """Only a running api-server can delete objects, and so free disk space."""
    small = Folder(f.program)
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=256k", "small", small.dir], check=False).returncode != 0:
        print("        not tested: no right to mount a small disk")
        return
    try:
        (small.dir / "wanted").mkdir()
        small.supervise()
        small.want("needed", *sleeper(small, "needed"))
        old = small.new_pid("needed")
        with open(small.dir / "rest", "wb", buffering=0) as rest:
            try:
                while rest.write(bytes(4096)):
                    pass
            except OSError:
                pass
        os.kill(old, signal.SIGKILL)
        new = small.new_pid("needed", old)
        check(small.state("needed")["pid"] == str(new), f"it is recorded: {small.state('needed')}")
    finally:
        subprocess.run(["umount", "--lazy", small.dir], check=True)
        small.end()


def test_a_hung_daemon_is_restarted(f):
    """A process is restarted when its check fails for half a minute."""
    healthy = f.dir / "healthy"
    healthy.write_text("")
    f.want("hung", *sleeper(f, "hung"), check=f"test\ncheck=-e\ncheck={healthy}")
    old = f.new_pid("hung")
    time.sleep(4)
    healthy.unlink()
    time.sleep(10)
    check(f.pid("hung") == old, "not at once")
    f.new_pid("hung", old, seconds=50)
    check("not answered" in (f.dir / "hung.failure").read_text(), "why")


def test_health_checks_need_no_helper_program(f):
    def ask(*flags):
        return subprocess.Popen([f.program, "ask", *flags, f.dir / "health"], stderr=subprocess.DEVNULL)

    check(ask().wait(30) == 1, "no daemon listens")
    with socket.socket(socket.AF_UNIX) as server:
        server.bind(str(f.dir / "health"))
        server.listen()
        server.settimeout(30)
        for parts, flags, code in (([b"HTTP/1.1 200 OK\r\n\r\n"], [], 0), ([b"HTTP/1.1 2", b"00 OK\r\n\r\n"], [], 0), ([b"HTTP/1.1 500 No\r\n"], [], 1),
                                   ([b"HTTP/1.1 500 No\r\n"], ["--any-status"], 0), ([], ["--any-status"], 1), ([b"x" * 99], ["--any-status"], 1)):
            asking = ask(*flags)
            with server.accept()[0] as connection:
                check(connection.recv(1000).startswith(b"GET /healthz HTTP/1.1\r\n"), "the request")
                for part in parts:
                    connection.sendall(part)
                    time.sleep(0.02)
            check(asking.wait(30) == code, f"{parts} {flags}")


def test_a_check_ends_with_its_daemon(f):
    f.want("checked", *sleeper(f, "checked"), check=f"sh\ncheck=-c\ncheck=: {f.dir} check; sleep 9; exit 1")
    old = f.new_pid("checked")

    def checks():
        return [pid for pid in f.children() if f"{f.dir} check;" in command_line(pid)]

    check_of_old = wait_until("a check", 30, checks)[0]
    os.kill(old, signal.SIGKILL)
    f.new_pid("checked", old)
    wait_until("the check is gone, and no zombie", 30, lambda: check_of_old not in f.children())
    (f.dir / "wanted/checked").unlink()


def main():
    if len(sys.argv) < 2:
        raise SystemExit(__doc__)
    folder = Folder(sys.argv[1])
    folder.supervise()
    try:
        code = run_tests(globals(), lambda test: test(folder), sys.argv[2:])
        if code != 0:
            print((folder.dir / "supervisor.log").read_text()[-3000:])
        return code
    finally:
        folder.end()


if __name__ == "__main__":
    sys.exit(main())
