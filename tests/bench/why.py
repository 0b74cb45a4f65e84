#!/usr/bin/env python3
"""Measures /insight/v1/why in a cluster with 1,000 nodes and 30,000 running pods of 300 ReplicaSets, all in one namespace.
insight_goals.py runs this, too.

usage: why.py API_SERVER [FOLDER]      FOLDER keeps the cluster for the next run
"""
import concurrent.futures
import statistics
import sys
import time

from processes import Server, check, row

PATH, MERGE = "/api/v1/namespaces/default/pods", {"Content-Type": "application/merge-patch+json"}
THEN = "2026-01-01T00:00:00Z"
# The query of each question, and a part of the right answer.
QUESTIONS = {"a pod that is too large": ("kind=pod&name=large", "too little free cpu"),
             "a pod that avoids all pods": ("kind=pod&name=shy", "a pod that it must avoid"),
             "a pod that is spread among all pods": ("kind=pod&name=spread", "its topologySpreadConstraints"),
             "a running pod": ("kind=pod&name=pod-1", "is healthy"), "a ReplicaSet": ("kind=rs&name=web-1", "ReplicaSet web-1"),
             "the namespace": ("", "has 3 problems")}


def spec(cpu, **more):
    return {"containers": [{"name": "c", "image": "web:1", "ports": [{"containerPort": 80}], "env": [{"name": "MODE", "value": "live"}],
                            "resources": {"requests": {"cpu": cpu, "memory": "128Mi"}}}], **more}


def fill(s, pods):
    nodes, sets = pods // 30, pods // 100

    def send(connection, method, path, body):
        answer = s.call(method, path, body, MERGE if method == "PATCH" else None, connection=connection)
        check(answer.status < 300, answer.body)
        return answer

    def lane(first):
        connection = s.connect(timeout=120)
        for i in range(first, nodes, 16):
            send(connection, "POST", "/api/v1/nodes", {"metadata": {"name": f"node-{i}", "labels": {"host": f"node-{i}"}}, "status": {
                "allocatable": {"cpu": "4", "memory": "16Gi", "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]}})
            send(connection, "PATCH", f"/api/v1/nodes/node-{i}", {"spec": {"taints": None}})
        for i in range(first, pods, 16):
            owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": f"web-{i % sets}", "uid": uids[i % sets], "controller": True}
            send(connection, "POST", PATH, {"metadata": {"name": f"pod-{i}", "labels": {"app": owner["name"], "tier": "web"}, "ownerReferences": [owner]},
                                            "spec": spec("100m", nodeName=f"node-{i % nodes}")})
            send(connection, "PATCH", f"{PATH}/pod-{i}/status", {"status": {
                "phase": "Running", "startTime": THEN, "podIP": f"10.1.{i // 250}.{i % 250}", "hostIP": "10.0.0.1",
                "conditions": [{"type": one, "status": "True", "lastTransitionTime": THEN}
                               for one in ("PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled")],
                "containerStatuses": [{"name": "c", "image": "web:1", "imageID": f"docker://{1:064}", "containerID": f"docker://{i:064}", "ready": True,
                                       "started": True, "restartCount": 0, "state": {"running": {"startedAt": THEN}},
                                       "resources": spec("100m")["containers"][0]["resources"]}]}})

    connection, uids = s.connect(), []
    for i in range(sets):
        labels = {"app": f"web-{i}"}
        uids.append(send(connection, "POST", "/apis/apps/v1/namespaces/default/replicasets", {"metadata": {"name": f"web-{i}"}, "spec": {
            "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec("100m")}}}).json()["metadata"]["uid"])
    away = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "host", "labelSelector": {"matchLabels": {"tier": "web"}}}]}}
    send(connection, "POST", PATH, {"metadata": {"name": "large"}, "spec": spec("2")})
    send(connection, "POST", PATH, {"metadata": {"name": "shy"}, "spec": spec("100m", affinity=away)})
    spread = {"topologyKey": "host", "maxSkew": 1, "minDomains": nodes + 1, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": {"matchLabels": {"tier": "web"}}}
    send(connection, "POST", PATH, {"metadata": {"name": "spread"}, "spec": spec("100m", topologySpreadConstraints=[spread])})
    with concurrent.futures.ThreadPoolExecutor(16) as lanes:
        list(lanes.map(lane, range(16)))


def measure(s, pods=30_000, rounds=9):
    if s.call("GET", f"{PATH}/large").status == 404:
        fill(s, pods)
    connection = s.connect()
    print(f"`why` is asked about {pods:,} pods of {len(s.call('GET', f'{PATH}/pod-1').body)} bytes.")
    for work, (query, expected) in QUESTIONS.items():
        times, is_whole = [], True
        for _ in range(rounds):
            began = time.monotonic()
            answer = s.call("GET", f"/insight/v1/why?namespace=default&{query}", connection=connection)
            times.append(1000 * (time.monotonic() - began))
            check(answer.status == 200, answer.body[:300])
            is_whole &= not answer.json()["cut"]
            check(answer.json()["cut"] or expected in answer.body.decode(), f"the answer about {work} says '{expected}': {answer.body[:500]}")
        median = statistics.median(times)
        row(f"why, {work}", f"{median:.0f} ms, at most {max(times):.0f} ms{'' if is_whole else ', cut short'}", "200 ms", is_whole and median <= 200)


def main():
    s = Server(sys.argv[1], *sys.argv[2:3]).start()
    try:
        measure(s)
    finally:
        s.stop() if sys.argv[2:] else s.remove()


if __name__ == "__main__":
    main()
