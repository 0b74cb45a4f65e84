"""Flow 9: the container runtime goes away under running pods and comes back."""
import signal
import subprocess

from cluster import NODE, check, wait_until
from flows.manifests import deployment, namespace

NS = "engine"


def ready_condition(c):
    conditions = c.get("node", NODE)["status"]["conditions"]
    return next(x for x in conditions if x["type"] == "Ready")


def show_state(c, uid):
    """Shows whether the kubelet, Docker and the kernel agree about the pod."""
    print(c.kubectl("-n", NS, "describe", "pods"))
    print(subprocess.getoutput("ip -o link; ip neighbour; ps -eo pid,stat,args | grep '[p]ause\\|[h]ttpd'"))
    if c.engine.name == "dockerd":
        for one in c.engine.containers("pod-uid", uid):
            print(c.engine.docker("inspect", "-f", "{{.Name}} {{json .State}} {{json .NetworkSettings.Networks}}", one))
        print(subprocess.getoutput(f"tail -40 {c.home}/dockerd.log"))


def test_a_stopped_engine_is_reported_and_pods_come_back(c):
    c.apply(namespace(NS) + "---" + deployment("web", NS, replicas=1))
    before = c.wait_ready(NS, "app=web", 1)[0]
    c.kill(c.engine.name, signal.SIGTERM)  # without live-restore, the containers of Docker end with it
    lost = wait_until("the node is not ready", 45, lambda: next(
        (x for x in [ready_condition(c)] if x["status"] == "False"), None))
    check(lost["reason"] == "KubeletNotReady", f"the reason: {lost}")
    check("start dockerd" in lost["message"] or "container runtime" in lost["message"], f"what to do: {lost}")
    c.start_engine()
    wait_until("the node is ready again", 45, lambda: ready_condition(c)["status"] == "True")
    if c.engine.name == "containerd":
        container = before["status"]["containerStatuses"][0]["containerID"]
        check(c.wait_ready(NS, "app=web", 1, 60)[0]["status"]["containerStatuses"][0]["containerID"] == container, "the container runs on")
        for one in c.engine.containers("pod-uid", before["metadata"]["uid"], running=True):  # simulates a reboot
            c.engine.kill(one)

    def restarted():
        pods = c.ready_pods(NS, "app=web")
        return pods[0] if pods and pods[0]["status"]["containerStatuses"][0]["restartCount"] >= 1 else None
    try:
        after = wait_until("the pod is ready again", 30, restarted)
    except Exception:
        show_state(c, before["metadata"]["uid"])
        raise
    check(after["metadata"]["uid"] == before["metadata"]["uid"], "the same pod")
    # The Engine answers while it stops its containers one by one: the kubelet may bring some back meanwhile.
    restarts = after["status"]["containerStatuses"][0]["restartCount"]
    check(restarts <= 3, f"a few restarts, not {restarts}")
    running = c.engine.containers("pod-uid", after["metadata"]["uid"], running=True)
    check(len(running) == 2, f"one sandbox and one container, not {len(running)}")
