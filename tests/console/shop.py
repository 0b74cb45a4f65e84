"""A small cluster for the console's tests and pictures. Only the api-server runs, so this file writes the objects and their status."""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "integration"))
from backends import *  # noqa: E402

APPS, CORE = "/apis/apps/v1/namespaces/shop", "/api/v1/namespaces/shop"
NODES = ("harbour-1", "harbour-2", "harbour-3")
WORKLOADS = {"storefront": 6, "checkout": 3, "catalogue": 4, "payments": 2, "search": 3}


class Shop:
    def __init__(self, s):
        self.s, self.connection, self.pods = s, s.connect(timeout=60), 0

    def write(self, method, path, body, user=None):
        headers = {"Content-Type": "application/merge-patch+json"} if method == "PATCH" else {}
        if user:
            headers |= {"Impersonate-User": user, "Impersonate-Group": "system:masters"}
        answer = self.s.call(method, path, body, headers, connection=self.connection)
        check(answer.status < 300, f"{method} {path}: {answer.body[:400]}")
        return answer.json()

    def make(self, path, name, status=None, owner=None, labels=None, user=None, **fields):
        owners = [{**{key: owner[key] for key in ("apiVersion", "kind")}, **{key: owner["metadata"][key] for key in ("name", "uid")}, "controller": True}] if owner else []
        made = self.write("POST", path, {"metadata": {"name": name, "labels": labels or {}, "ownerReferences": owners}, **fields}, user)
        if status:
            self.write("PATCH", f"{path}/{name}/status", {"status": status})
        return made

    def workload(self, name, replicas, failing=0):
        labels, image = {"app": name}, f"registry.example.com/{name}:2.4.1"
        pod = {"containers": [{"name": name, "image": image, "envFrom": [{"configMapRef": {"name": "settings"}}],
                               "resources": {"requests": {"cpu": "250m", "memory": "128Mi"}, "limits": {"memory": "256Mi"}}}]}
        spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
        status = {"observedGeneration": 1, "replicas": replicas, "readyReplicas": replicas - failing, "availableReplicas": replicas - failing}
        deployment = self.make(f"{APPS}/deployments", name, {**status, "updatedReplicas": replicas}, labels=labels, spec=spec, user="ann")
        replica_set = self.make(f"{APPS}/replicasets", f"{name}-7d9f8b6c5", status, deployment, labels, spec=spec)
        for i in range(replicas):
            self.pods += 1
            suffix = "".join("bcdfghjklmnpqrstvwxz2456789"[(self.pods + 3) * step % 27] for step in (5, 11, 17, 23, 7))
            container = {"name": name, "image": image, "imageID": "", "ready": True, "restartCount": 0, "state": {"running": {}}}
            if i < failing:
                container |= {"ready": False, "restartCount": 7, "lastState": {"terminated": {"reason": "OOMKilled", "exitCode": 137}},
                              "state": {"waiting": {"reason": "CrashLoopBackOff", "message": "back-off 2m40s restarting failed container"}}}
            self.make(f"{CORE}/pods", f"{name}-7d9f8b6c5-{suffix}", {
                "phase": "Running", "podIP": f"10.244.1.{self.pods}", "containerStatuses": [container],
                "conditions": [{"type": "PodScheduled", "status": "True"}, {"type": "Ready", "status": str(i >= failing)}]},
                replica_set, labels, spec={**pod, "nodeName": NODES[self.pods % 3]})
        self.make(f"{CORE}/services", name, spec={"selector": labels, "ports": [{"port": 80}]}, user="ann")

    def fill(self):
        self.make("/api/v1/namespaces", "shop")
        for node in NODES:
            self.make("/api/v1/nodes", node, {"allocatable": {"cpu": "8", "memory": "32Gi", "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]})
        self.make(f"{CORE}/configmaps", "settings", data={"colour": "blue", "currency": "EUR", "region": "north", "size": "small"}, user="ann")
        self.make(f"{CORE}/configmaps", "kube-root-ca.crt")
        self.make(f"{CORE}/secrets", "database", stringData={"password": "correct-horse"}, user="ann")
        for name, replicas in WORKLOADS.items():
            self.workload(name, replicas, failing=2 * (name == "checkout"))
        return self
