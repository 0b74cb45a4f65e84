#!/usr/bin/env python3
"""Tests `coxctl logs --follow-pods` with a server whose pod status lags behind the log, as it does on a busy node."""
import contextlib
import http.server
import queue
import threading

from server import *

OLD, NEW = b"2026-01-01T00:00:01.1Z old\n", b"2026-01-01T00:00:01.2Z new\n"
RUNS, HAS_ENDED = {"running": {}}, {"terminated": {"exitCode": 0}}


def pod(run, state):
    return {"metadata": {"name": "p", "uid": "u"}, "spec": {"containers": [{"name": "c"}]},
            "status": {"containerStatuses": [{"name": "c", "containerID": run, "state": state}]}}


class LaggingPod(http.server.BaseHTTPRequestHandler):
    """The first request for the log gets `first_log`. Later ones get the log of the next run, which goes on."""

    def handle(self):
        with contextlib.suppress(OSError):
            super().handle()

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        if "watch=true" in self.path:
            while True:
                self.wfile.write(json.dumps({"type": "MODIFIED", "object": self.server.changes.get()}).encode() + b"\n")
        elif "/log?" not in self.path:
            self.wfile.write(json.dumps({"metadata": {"resourceVersion": "1"}, "items": [pod("a", RUNS)]}).encode())
        else:
            self.server.log_requests += 1
            is_first = self.server.log_requests == 1
            self.wfile.write(self.server.first_log if is_first else NEW)
            if not is_first:
                self.rfile.read()

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def following(s, first_log):
    """Yields the server, and a function that returns the lines that coxctl has printed."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), LaggingPod)
    server.first_log, server.log_requests, server.changes = first_log, 0, queue.Queue()
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    command = [pathlib.Path(s.binary).absolute().with_name("coxctl"), f"--server=http://127.0.0.1:{server.server_port}",
               "logs", "-l", "a=b", "--follow-pods", "--prefix=false"]
    printed = s.home / "printed"
    with printed.open("w") as out, subprocess.Popen(command, stdout=out, stderr=out, env={"KUBECONFIG": str(s.home / "none")}) as process:
        try:
            wait_until("the first request for the log", 30, lambda: server.log_requests > 0)
            yield server, lambda: printed.read_text().splitlines()
        finally:
            process.kill()


@starts_itself
def test_the_notice_of_a_restart_comes_before_the_new_lines(s):
    for stale in (RUNS, HAS_ENDED):
        with following(s, OLD) as (server, lines):
            server.changes.put(pod("a", stale))
            wait_until("coxctl gets the log of the next run", 30, lambda: server.log_requests > 1)
            server.changes.put(pod("b", RUNS))
            wait_until("the new line", 30, lambda: "new" in lines())
            equal(lines(), ["old", "pod/p/c started again", "new"], f"the output after the status {stale}")


@starts_itself
def test_the_restart_of_a_silent_container_is_told_late(s):
    with following(s, b"") as (server, lines):
        wait_until("the new line", 30, lambda: "new" in lines())
        server.changes.put(pod("b", RUNS))
        wait_until("the notice", 30, lambda: len(lines()) > 1)
        equal(lines(), ["new", "pod/p/c started again"], "the output")


main(globals())
