"""A pod gets more or less CPU and memory while it runs, and a pod reads the files of an image."""
import json

from cluster import IMAGE, check, wait_until
from flows.manifests import namespace, pod

NS = "resize"
N = ["-n", NS]
SIZED = f"""  terminationGracePeriodSeconds: 1
  containers:
  - name: c
    image: {IMAGE}
    command: [/bin/sleep, "1000"]
    resources: {{requests: {{cpu: 10m, memory: 8Mi}}, limits: {{cpu: 500m, memory: 64Mi}}}}
    volumeMounts:
    - {{name: memory, mountPath: /data}}
    - {{name: files, mountPath: /files}}
    - {{name: files, mountPath: /part, subPath: etc}}
  volumes: [{{name: memory, emptyDir: {{medium: Memory}}}}, {{name: files, image: {{reference: "{IMAGE}"}}}}]
"""


def inside(c, script, ok=True):
    return c.kubectl("exec", "sized", *N, "--", "sh", "-c", script, ok=ok)


def limits_of_kernel(c):
    """Returns the CPU and memory limits from cgroup v1 or v2."""
    text = inside(c, "cd /sys/fs/cgroup; cat cpu.max memory.max 2>/dev/null || cat cpu/cpu.cfs_quota_us memory/memory.limit_in_bytes")
    return [int(line.split()[0]) for line in text.splitlines()]


def resize(c, **limits):
    """Calls the API directly, because Debian's kubectl has no --subresource."""
    code, text = c.api("PATCH", f"/api/v1/namespaces/{NS}/pods/sized/resize",
                       json.dumps({"spec": {"containers": [{"name": "c", "resources": {"limits": limits}}]}}),
                       "application/strategic-merge-patch+json")
    check(code == 200, text)


def status(c):
    return c.get("pod", "sized", *N)["status"]


def wait_for_limits(c, **limits):
    wait_until(f"the limits {limits}", 60, lambda: status(c)["containerStatuses"][0]["resources"]["limits"] == limits)


def test_an_image_is_a_volume(c):
    c.apply("---\n".join([namespace(NS), pod("sized", NS, SIZED)]))
    c.wait_ready(NS, None, 1)
    check(inside(c, "cat /files/etc/passwd /part/passwd") == "root:x:0:0:root:/:/bin/sh\n" * 2, "the files of the image")
    check("Read-only" in inside(c, "touch /files/new", ok=False).stderr, "they cannot be changed")


def test_limits_change_without_a_restart(c):
    check(limits_of_kernel(c) == [50000, 64 << 20], "the limits at the start")
    resize(c, cpu="700m", memory="96Mi")
    wait_for_limits(c, cpu="700m", memory="96Mi")
    check(limits_of_kernel(c) == [70000, 96 << 20], "the new limits")


def test_memory_that_is_in_use_is_not_taken_away(c):
    inside(c, "dd if=/dev/zero of=/data/file bs=1M count=40")
    resize(c, memory="32Mi")
    wait_until("the status says why the resize waits", 60, lambda: any(
        x["type"] == "PodResizeInProgress" and "below current usage" in x.get("message", "") for x in status(c)["conditions"]))
    inside(c, "rm /data/file")
    resize(c, memory="30Mi")
    wait_for_limits(c, cpu="700m", memory="30Mi")
    check(status(c)["containerStatuses"][0]["restartCount"] == 0, "the container has never ended")


def test_the_volume_goes_with_its_pod(c):
    folder = c.home / "kubelet/pods" / c.get("pod", "sized", *N)["metadata"]["uid"]
    check((folder / "volumes/files/etc/passwd").exists(), f"{folder}")
    c.kubectl("delete", "namespace", NS)
    wait_until("the folder of the pod is gone", 30, lambda: not folder.exists())
