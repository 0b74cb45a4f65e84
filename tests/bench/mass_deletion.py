#!/usr/bin/env python3
"""Measures how long the new pods of one namespace take to start while a node removes the many pods of another one.

usage: mass_deletion.py BUILD_DIR [PODS]        needs root, dockerd, kubectl; runs on a machine of its own
"""
import json
import os
import pathlib
import sys
import time

E2E = pathlib.Path(__file__).resolve().parent.parent / "e2e"
sys.path[:0] = [str(E2E), str(E2E.parent)]
from checks import check, wait_until  # noqa: E402
from cluster import Cluster  # noqa: E402

# With Docker before 23, the start of a pod with a host port waits for terminating sandboxes (network_turns.h).
NEW_PODS = {"plain": [], "host-port": [{"containerPort": 80, "hostPort": 8080}]}


def create_pod(c, namespace, name, ports):
    container = {"name": "c", "image": "coxswain/e2e:1", "command": ["/bin/sleep", "1000"], "ports": ports}
    pod = {"metadata": {"name": name}, "spec": {"terminationGracePeriodSeconds": 1, "containers": [container]}}
    status, text = c.api("POST", f"/api/v1/namespaces/{namespace}/pods", json.dumps(pod))
    check(status == 201, text)


def pods(c, namespace, selector=""):
    _, found = c.api("GET", f"/api/v1/namespaces/{namespace}/pods?fieldSelector={selector}")
    return [pod["metadata"]["name"] for pod in json.loads(found)["items"]]


def measure(c, count):
    c.kubectl("create", "namespace", "many")
    for i in range(count):
        create_pod(c, "many", f"p{i}", [])
    wait_until("all pods run", 600, lambda: len(pods(c, "many", "status.phase=Running")) == count, 2)
    deleted = time.monotonic()
    c.api("DELETE", "/api/v1/namespaces/many/pods")
    wait_until("the first pod is gone", 600, lambda: len(pods(c, "many")) < count, 0.3)
    created = time.monotonic()
    for name, ports in NEW_PODS.items():
        create_pod(c, "default", name, ports)
    took = {}

    def all_done():
        for name in pods(c, "default", "status.phase=Running"):
            took.setdefault(f"start of the pod {name}", time.monotonic() - created)
        if not pods(c, "many"):
            took.setdefault(f"removal of {count} pods", time.monotonic() - deleted)
        return len(took) > len(NEW_PODS)
    wait_until("the old pods are gone and the new ones run", 600, all_done, 0.3)
    return took


def main():
    if len(sys.argv) < 2:
        raise SystemExit(__doc__)
    if os.environ.get("COXSWAIN_E2E_INSIDE") != "1":
        os.environ["COXSWAIN_E2E_INSIDE"] = "1"
        inside = str(E2E / "in-own-machine")
        os.execv(inside, [inside, sys.executable, __file__, *sys.argv[1:]])
    c = Cluster(sys.argv[1])
    try:
        c.start()
        for what, seconds in sorted(measure(c, int(sys.argv[2]) if len(sys.argv) > 2 else 100).items()):
            print(f"{what}: {seconds:.1f} s")
    finally:
        c.stop()
        c.remove()


if __name__ == "__main__":
    main()
