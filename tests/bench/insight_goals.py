#!/usr/bin/env python3
"""Measures the endpoints below /insight/v1 with 100,000 running pods: at rest, and while 1,000 of them change each second. Prints medians.
Then it measures `why` in the cluster of why.py.

usage: insight_goals.py BUILD_DIR [--quick] [--rounds N] [--idle]
"""
import argparse
import json
import pathlib
import statistics
import subprocess
import threading
import time

import why
from processes import Server, check, row

PODS = "/api/v1/namespaces/default/pods"
POD = {"metadata": {"name": "web-@", "labels": {"app": "web", "instance": "i@"}}, "spec": {"nodeName": "node-@", "containers": [{
    "name": "web", "image": "example.com/shop/nginx:1.27", "ports": [{"containerPort": 80}], "env": [{"name": "ID", "value": "id-@-x"}],
    "resources": {"requests": {"cpu": "100m", "memory": "64Mi"}}}]}}
QUESTIONS = {"find, no hit": "find?q=absent", "find, one hit": "find?q=id-77-x", "find, all names": "find?q=web", "find, all images": "find?q=nginx",
             "find, one label": "find?q=instance%3Di77", "find, all labels": "find?q=app%3Dweb", "find, all fields": "find?q=status.phase%3DRunning",
             "view": "view?kind=pods", "view, text": "view?kind=pods&q=running+node-7", "view, labels": "view?kind=pods&labelSelector=app%3Dweb",
             "view, by age": "view?kind=pods&sort=Age&offset={half}", "view, by name": "view?kind=pods&sort=Name&offset={half}",
             "view, by status": "view?kind=pods&sort=Status&descending", "overview": "overview", "tree": "tree?kind=pod&namespace=default&name=web-1"}


def status(turn):
    conditions = [{"type": kind, "status": "True", "lastTransitionTime": "2026-01-01T00:00:00Z"} for kind in ("Initialized", "Ready", "PodScheduled")]
    return {"status": {"phase": "Running", "message": f"turn {turn}", "podIP": "10.244.0.1", "conditions": conditions, "containerStatuses": [{
        "name": "web", "image": "example.com/shop/nginx:1.27", "imageID": "", "containerID": "docker://" + 16 * "3fa9", "ready": True, "restartCount": 0,
        "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}}


def rss_mib(server):
    return next(int(line.split()[1]) for line in open(f"/proc/{server.process.pid}/status") if line.startswith("RssAnon")) / 1024


def measure(server, programs, count, rounds, idle):
    def repeat(method, path, body, times, connections=32):
        subprocess.check_output([programs / "repeat_request", "--kubeconfig", server.data / "kubeconfig/admin.conf", "--count", str(times),
                                 "--connections", str(connections), "--method", method, "--path", path, "--body", json.dumps(body),
                                 "--type", "application/json" if method == "POST" else "application/merge-patch+json"])

    def ask(question):
        began = time.monotonic()
        answer = server.call("GET", "/insight/v1/" + question.format(half=count // 2), connection=connection)
        took = 1000 * (time.monotonic() - began)
        check(answer.status == 200 and not answer.json()["notSearched"], answer.body[:300])
        check(answer.json().get("total", count) == count and (question.startswith("find") or not answer.json()["cut"]), f"{question} is complete")
        return took

    def change():
        while not done.is_set():
            began = time.monotonic()
            repeat("PATCH", f"{PODS}/web-@/status", status(began), min(count, 1000), 2)
            changes.append(began)
            done.wait(began + 1 - time.monotonic())

    repeat("POST", PODS, POD, count)
    repeat("PATCH", f"{PODS}/web-@/status", status(0), count)
    connection, done, changes = server.connect(), threading.Event(), []
    size, before = len(server.call("GET", f"{PODS}/web-1").body), rss_mib(server)
    print(f"The first view of {count:,} pods of {size} bytes takes {ask('view?kind=pods'):.0f} ms and {rss_mib(server) - before:.0f} MiB.")
    if idle:
        time.sleep(45)
        kept = rss_mib(server) - before
        row("memory that remains after 45 s", f"{kept:.1f} MiB", "5 MiB", kept <= 5)
        connection = server.connect()
    at_rest = [[ask(question) for question in QUESTIONS.values()] for _ in range(rounds)]
    writer, began = threading.Thread(target=change), time.monotonic()
    writer.start()
    try:
        changing = [[ask(question) for question in QUESTIONS.values()] for _ in range(rounds)]
    finally:
        done.set()
        writer.join()
    print(f"{len(changes) * min(count, 1000) / (time.monotonic() - began):.0f} pods have changed each second.")
    for work, rest, busy in zip(QUESTIONS, map(statistics.median, zip(*at_rest)), map(statistics.median, zip(*changing))):
        is_polled = work.startswith(("view", "overview"))
        row(work, f"{rest:.0f} ms at rest, {busy:.0f} ms with changes", f"100 ms {'with changes' if is_polled else 'at rest'}", (busy if is_polled else rest) <= 100)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("--quick", action="store_true", help="use 12,000 pods, which is just enough to fill the cache in two runs")
    parser.add_argument("--rounds", type=int, default=9)
    parser.add_argument("--idle", action="store_true", help="also wait until the cache is released")
    options = parser.parse_args()
    programs = options.build.resolve() / "bin"
    server = Server(programs / "api-server")
    try:
        measure(server.start(), programs, 12_000 if options.quick else 100_000, 1 if options.quick else options.rounds, options.idle)
    finally:
        server.remove()
    server = Server(programs / "api-server")
    try:
        why.measure(server.start(), 600 if options.quick else 30_000, 1 if options.quick else options.rounds)
    finally:
        server.remove()


if __name__ == "__main__":
    main()
