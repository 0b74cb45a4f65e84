"""Helpers for Python tests: checks, waiting until something is true, and running the tests of a file."""
import http.client
import re
import socket
import subprocess
import time
import traceback


class Failure(Exception):
    """A check did not hold."""


def check(condition, message):
    if not condition:
        raise Failure(message)


def wait_until(what, seconds, predicate, interval=0.1):
    """Waits until predicate() is true, and returns its value. Errors in the predicate count as 'not yet'."""
    deadline = time.monotonic() + seconds
    last = None
    while time.monotonic() < deadline:
        try:
            last = predicate()
            if last:
                return last
        except (OSError, subprocess.CalledProcessError, http.client.HTTPException, Failure, KeyError, IndexError,
                ValueError) as error:
            last = error
        time.sleep(interval)
    raise Failure(f"{what}: not within {seconds} s (last: {str(last)[:500]})")


def refusals_of_daemons(folder):
    """Returns the lines in which an api-server logs that it has refused a real daemon, and not a test that uses a daemon's certificate."""
    pattern = r"lacks a permission\W+agent\W+(kube-|kubelet|coxswain-|cloud-)"
    logs = [log for name in ("*log", "*/log") for log in folder.glob(name) if log.is_file()]
    return [line for log in logs for line in log.read_text(errors="replace").splitlines() if re.search(pattern, line)]


reserved = []  # the sockets of free_port()


def free_port():
    """Reserves a port for a server that the test starts or restarts later. A bound socket that never listens holds the port until
    the test ends. The kernel does not assign it to other sockets, but a server can bind it explicitly."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    reserved.append(holder)
    return holder.getsockname()[1]


def run_tests(tests, run, names=(), independent=False):
    """Calls run(test) for each function test_... in `tests`, which is globals() of a file, and prints how long it took. `names`
    are regular expressions: only tests whose name contains one of them run. Returns the exit code. Unless `independent` is set,
    the first failure ends the run, because later tests may depend on the failed test."""
    code = 0
    for name, test in list(tests.items()):
        if not name.startswith("test_") or not re.search("|".join(names), name):
            continue
        began = time.monotonic()
        try:
            run(test)
            print(f"  ok    {name} ({time.monotonic() - began:.1f} s)", flush=True)
        except Exception as error:
            print(f"  FAIL  {name} ({time.monotonic() - began:.1f} s): {error}", flush=True)
            if not isinstance(error, Failure):
                traceback.print_exc()
            code = 1
            if not independent:
                break
    return code
