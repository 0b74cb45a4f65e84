"""Pods are evicted when they exceed their disk limits, or use a resource that their node is short of."""
from cluster import EVICTION_HARD, IMAGE, NODE, check, wait_until
from flows.manifests import namespace, pod

NS = "evictions"
N = ["-n", NS]
PRESSURE = {"MemoryPressure", "DiskPressure"}


def writer(name, script, resources="{}", then="touch /tmp/done; exec sleep 1000", priority=""):
    return pod(name, NS, f"""  restartPolicy: Never
  priorityClassName: "{priority}"
  terminationGracePeriodSeconds: 1
  containers:
  - name: c
    image: {IMAGE}
    command: [/bin/sh, -ec, "{script}; {then}"]
    resources: {resources}
    readinessProbe: {{exec: {{command: [test, -e, /tmp/done]}}, periodSeconds: 1, timeoutSeconds: 10}}
    volumeMounts: [{{name: disk, mountPath: /data}}, {{name: memory, mountPath: /memory}}]
  - {{name: idle, image: "{IMAGE}", command: [/bin/true], resources: {resources}}}
  volumes: [{{name: disk, emptyDir: {{}}}}, {{name: memory, emptyDir: {{medium: Memory}}}}]
""")


def fill(path, mebibytes):
    return f"dd if=/dev/zero of={path} bs=1M count={mebibytes}"


def status(c, name):
    return c.get("pod", name, *N)["status"]


def wait_cleared(c, name):
    uid = c.get("pod", name, *N)["metadata"]["uid"]
    wait_until(f"the containers and the folder of {name} are gone", 120, lambda: status(c, name)["phase"] in ("Failed", "Succeeded")
               and not c.engine.containers("pod-uid", uid) and not (c.home / "kubelet/pods" / uid).exists())


def check_evicted(c, name, message, disruption):
    wait_cleared(c, name)
    now = status(c, name)
    check(now["reason"] == "Evicted" and now["message"].startswith(message), f"{name}: {now}")
    check(now["containerStatuses"][0]["state"]["terminated"]["exitCode"] == 137, f"{name}: {now}")
    targets = [(x["status"], x["reason"], x["message"]) for x in now["conditions"] if x["type"] == "DisruptionTarget"]
    check(targets == ([("True", "TerminationByKubelet", now["message"])] if disruption else []), f"{name}: {targets}")
    wait_until(f"the event of {name}", 30, lambda: any(
        e["reason"] == "Evicted" and e["message"] == now["message"] and e["involvedObject"]["name"] == name for e in c.get("events", *N)["items"]))
    return now["message"]


def pressure(c):
    return {x["type"] for x in c.get("node", NODE)["status"]["conditions"] if x["status"] == "True"} & PRESSURE


def test_limits_of_ephemeral_storage(c):
    limit = "{limits: {ephemeral-storage: 4Mi}}"  # the limit is per container, so the pod has 8Mi
    c.apply("---\n".join([namespace(NS), writer("harmless", fill("/file", 1), limit), writer("layer", fill("/file", 5), limit),
                          writer("logs", "yes $(seq 300) | head -c 5000000", limit),
                          writer("volume", f"{fill('/data/file', 5)}; {fill('/dev/termination-log', 5)}", limit)]))
    for name in ("layer", "logs"):
        check_evicted(c, name, 'Container c exceeded its local ephemeral storage limit "4Mi". ', False)
    check_evicted(c, "volume", "Pod ephemeral local storage usage exceeds the total limit of containers 8Mi. ", False)
    check("the pod was evicted" in c.kubectl("logs", "logs", "-c", "c", *N, ok=False).stderr, "kubectl logs says why there are none")


def test_the_files_in_etc_count(c):
    """The pod exceeds its limit only if all three files count."""
    c.apply(pod("hostname", NS, f"""  terminationGracePeriodSeconds: 1
  restartPolicy: Never
  containers:
  - name: c
    image: {IMAGE}
    command: [/bin/sh, -ec, "for f in hostname hosts resolv.conf; do head -c 1600000 /dev/zero >/etc/$f; done; exec sleep 1000"]
    resources: {{limits: {{ephemeral-storage: 4Mi}}}}
"""))
    check_evicted(c, "hostname", "Pod ephemeral local storage usage exceeds the total limit of containers 4Mi. ", False)


def test_a_shortage_evicts_only_the_large_pods(c):
    """No eviction ends this shortage, as if other programs had filled the machine. In the usual order, the pod `small` would be
    evicted before `disk`, which stays within its request. The priority of `disk` does not protect it. The pod `deleted` is large
    only if all its deleted files count: two open files and a running program. The pod `socket` holds a file whose size cannot be
    measured."""
    c.apply("---\n".join([namespace(NS), writer("small", fill("/file", 1)), writer("memory", fill("/memory/file", 260)),
                          writer("finished", fill("/file", 260), then="true"),
                          writer("deleted", "exec 3>/file 4>/data/file; rm /file /data/file; head -c 92000000 /dev/zero >&3; "
                                            "head -c 92000000 /dev/zero >&4; cp /bin/busybox /sleep; head -c 92000000 /dev/zero >>/sleep; "
                                            "/sleep 1000 & until grep -q /sleep /proc/$!/maps; do sleep 0.1; done; rm /sleep"),
                          writer("socket", "touch /file; exec </file; rm /file", then="touch /tmp/done; exec /app/hide"),
                          writer("disk", fill("/file", 260), "{requests: {ephemeral-storage: 300Mi}}", priority="system-node-critical")]))
    wait_until("the pods have written their files", 120, lambda: status(c, "finished")["phase"] == "Succeeded" and all(
        any(x["ready"] for x in status(c, name).get("containerStatuses", [])) for name in ("small", "memory", "disk", "deleted", "socket")))
    try:
        c.eviction_hard = "memory.available<100%,nodefs.available<100%"
        c.restart("kubelet")
        message = check_evicted(c, "memory", "The node was low on resource: memory. Threshold quantity: ", True)
        check("Container c was using " in message, message)
        for name in ("socket", "deleted", "disk"):
            check_evicted(c, name, "The node was low on resource: ephemeral-storage. Threshold quantity: ", True)
        wait_cleared(c, "finished")
        check(status(c, "finished")["phase"] == "Succeeded", "a finished pod keeps its status")
        check(pressure(c) == PRESSURE, "the node has both conditions")
        check(status(c, "small")["phase"] == "Running", "the small pod stays")
    finally:
        c.eviction_hard = EVICTION_HARD
        c.restart("kubelet")
    c.kubectl("delete", "namespace", NS, "--wait=false")
    wait_until("the node takes pods again", 60, lambda: not pressure(c) and not c.get("node", NODE)["spec"].get("taints"))
