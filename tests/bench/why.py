#!/usr/bin/env python3
"""Measures /insight/v1/why in a cluster with 1,000 nodes and 30,000 running pods of 300 ReplicaSets, all in one namespace.

usage: why.py API_SERVER [FOLDER]      FOLDER keeps the cluster for the next run
"""
import concurrent.futures
import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
from server import Server, check  # noqa: E402

NODES, PODS, SETS = 1000, 30000, 300
PATH, MERGE = "/api/v1/namespaces/default/pods", {"Content-Type": "application/merge-patch+json"}
THEN = "2026-01-01T00:00:00Z"


def spec(cpu, **more):
    return {"containers": [{"name": "c", "image": "web:1", "ports": [{"containerPort": 80}], "env": [{"name": "MODE", "value": "live"}],
                            "resources": {"requests": {"cpu": cpu, "memory": "128Mi"}}}], **more}


def fill(s):
    def send(connection, method, path, body):
        answer = s.call(method, path, body, MERGE if method == "PATCH" else None, connection=connection)
        check(answer.status < 300, answer.body)
        return answer

    def lane(first):
        connection = s.connect(timeout=120)
        for i in range(first, NODES, 16):
            send(connection, "POST", "/api/v1/nodes", {"metadata": {"name": f"node-{i}", "labels": {"host": f"node-{i}"}}, "status": {
                "allocatable": {"cpu": "4", "memory": "16Gi", "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]}})
            send(connection, "PATCH", f"/api/v1/nodes/node-{i}", {"spec": {"taints": None}})
        for i in range(first, PODS, 16):
            owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": f"web-{i % SETS}", "uid": uids[i % SETS], "controller": True}
            send(connection, "POST", PATH, {"metadata": {"name": f"pod-{i}", "labels": {"app": owner["name"], "tier": "web"}, "ownerReferences": [owner]},
                                            "spec": spec("100m", nodeName=f"node-{i % NODES}")})
            send(connection, "PATCH", f"{PATH}/pod-{i}/status", {"status": {
                "phase": "Running", "startTime": THEN, "podIP": f"10.1.{i // 250}.{i % 250}", "hostIP": "10.0.0.1",
                "conditions": [{"type": one, "status": "True", "lastTransitionTime": THEN}
                               for one in ("PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled")],
                "containerStatuses": [{"name": "c", "image": "web:1", "imageID": f"docker://{1:064}", "containerID": f"docker://{i:064}", "ready": True,
                                       "started": True, "restartCount": 0, "state": {"running": {"startedAt": THEN}},
                                       "resources": spec("100m")["containers"][0]["resources"]}]}})

    connection, uids = s.connect(), []
    for i in range(SETS):
        labels = {"app": f"web-{i}"}
        uids.append(send(connection, "POST", "/apis/apps/v1/namespaces/default/replicasets", {"metadata": {"name": f"web-{i}"}, "spec": {
            "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec("100m")}}}).json()["metadata"]["uid"])
    away = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "host", "labelSelector": {"matchLabels": {"tier": "web"}}}]}}
    send(connection, "POST", PATH, {"metadata": {"name": "large"}, "spec": spec("2")})
    send(connection, "POST", PATH, {"metadata": {"name": "shy"}, "spec": spec("100m", affinity=away)})
    with concurrent.futures.ThreadPoolExecutor(16) as lanes:
        list(lanes.map(lane, range(16)))


def main():
    s = Server(sys.argv[1], *sys.argv[2:3]).start()
    try:
        if s.call("GET", f"{PATH}/large").status == 404:
            fill(s)
        connection = s.connect()
        print("a pod has", len(s.call("GET", f"{PATH}/pod-1").body), "bytes")
        for query in ("kind=pod&name=large", "kind=pod&name=shy", "kind=pod&name=pod-1", "kind=rs&name=web-1", ""):
            times, before = [], s.processor_seconds()
            for _ in range(7):
                began = time.monotonic()
                answer = s.call("GET", f"/insight/v1/why?namespace=default&{query}", connection=connection).json()
                times.append(1000 * (time.monotonic() - began))
            print(f"{query or 'the namespace'}: first {times[0]:.0f} ms, median {statistics.median(times):.0f} ms, "
                  f"processor {(s.processor_seconds() - before) * 1000 / 7:.0f} ms; {answer['summary']}", *answer["notes"])
    finally:
        s.stop() if sys.argv[2:] else s.remove()


main()
