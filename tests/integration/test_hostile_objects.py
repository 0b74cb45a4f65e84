#!/usr/bin/env python3
"""Random objects that the api-server accepts must not crash a daemon, or keep it busy forever.

The test changes the objects of one namespace, those that controllers have created, and two Nodes. Then the cluster must settle,
and still run a new Deployment. SEEDS=100-200 searches longer. A seed does not repeat a run exactly, because the controllers act at
the same time, so a failure prints the objects.
"""
import collections
import contextlib
import random
import re

from mutations import Mutator
from server import *

STEPS = 1500
LABELS = {"app": "a"}
POD = {"containers": [{"name": "a", "image": "a", "ports": [{"name": "a", "containerPort": 80}], "resources": {"requests": {"cpu": "1m"}}}]}
WORKLOAD = {"selector": {"matchLabels": LABELS}, "template": {"metadata": {"labels": LABELS}, "spec": POD}}
JOB = {"completions": 3, "parallelism": 2, "template": {"spec": {**POD, "restartPolicy": "Never"}}}
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1"}}}
ROOM = {"cpu": "4", "memory": "8Gi", "pods": "500"}
BACKEND = {"service": {"name": "a", "port": {"number": 80}}}
# For each resource, the object from which the changes start.
FIRST = {
    "v1/nodes": {"status": {"allocatable": ROOM, "conditions": [{"type": "Ready", "status": "True"}],
                            "addresses": [{"type": "InternalIP", "address": "192.0.2.1"}]}},
    "v1/persistentvolumes": {"spec": {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1"}, "hostPath": {"path": "/a"}}},
    "v1/pods": {"spec": {**POD, "volumes": [{"name": "a", "persistentVolumeClaim": {"claimName": "a"}}]}},
    "v1/services": {"spec": {"type": "LoadBalancer", "selector": LABELS, "ports": [{"port": 80, "targetPort": "a"}]}},
    "v1/endpoints": {"subsets": [{"addresses": [{"ip": "10.244.0.9"}], "ports": [{"port": 80}]}]},
    "v1/persistentvolumeclaims": {"spec": {**CLAIM, "storageClassName": ""}},
    "v1/replicationcontrollers": {"spec": {**WORKLOAD, "selector": LABELS}},
    "v1/serviceaccounts": {},
    "v1/configmaps": {},
    "v1/secrets": {"metadata": {"annotations": {"kubernetes.io/service-account.name": "a"}}, "type": "kubernetes.io/service-account-token"},
    "v1/resourcequotas": {"spec": {"hard": {"pods": "1000"}}},
    "apps/v1/deployments": {"spec": {**WORKLOAD, "replicas": 2}},
    "apps/v1/replicasets": {"spec": WORKLOAD},
    "apps/v1/daemonsets": {"spec": WORKLOAD},
    "apps/v1/statefulsets": {"spec": {**WORKLOAD, "replicas": 2, "volumeClaimTemplates": [{"metadata": {"name": "b"}, "spec": CLAIM}]}},
    "apps/v1/controllerrevisions": {"revision": 1, "data": {"spec": {"template": WORKLOAD["template"]}}},
    "batch/v1/jobs": {"spec": {**JOB, "completionMode": "Indexed"}},
    "batch/v1/cronjobs": {"spec": {"schedule": "* * * * *", "jobTemplate": {"spec": JOB}}},
    "policy/v1/poddisruptionbudgets": {"spec": {"selector": WORKLOAD["selector"], "maxUnavailable": 1}},
    "autoscaling/v2/horizontalpodautoscalers": {
        "spec": {"maxReplicas": 3, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "a"}}},
    "discovery.k8s.io/v1/endpointslices": {"addressType": "IPv4", "endpoints": [{"addresses": ["10.244.0.9"]}]},
    "networking.k8s.io/v1/networkpolicies": {"spec": {"podSelector": {}}},
    "networking.k8s.io/v1/ingresses": {"spec": {"rules": [{"http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": BACKEND}]}}]}},
}
# Without a quota, a large number of replicas would keep the controllers busy for a good reason.
QUOTA = {"metadata": {"name": "fixed"}, "spec": {"hard": {"count/pods": "300", "persistentvolumeclaims": "100"}}}


def group_path(resource):
    return ("/api/" if resource.startswith("v1/") else "/apis/") + resource.rpartition("/")[0]


def collection(resource, namespace="default"):
    scope = "" if resource in ("v1/nodes", "v1/persistentvolumes") else f"/namespaces/{namespace}"
    return f"{group_path(resource)}{scope}/{resource.rpartition('/')[2]}"


def first_object(resource, name):
    return {**FIRST[resource], "metadata": {"name": name, "labels": LABELS, **FIRST[resource].get("metadata", {})}}


@contextlib.contextmanager
def daemons(s):
    flags = {"controller-manager": ["--no-leader-elect", "--node-monitor-grace-period", "1h"], "scheduler": ["--no-leader-elect"],
             "cloud-controller-manager": ["--no-leader-elect"],
             "coxswain-ingress": ["--node-name", "a", "--http-port", str(free_port()), "--https-port", str(free_port())]}
    with open(s.log, "ab") as log:
        started = {name: subprocess.Popen([pathlib.Path(s.binary).parent / name, "--kubeconfig", s.data / f"kubeconfig/{name}.conf",
                                           "--healthz-bind-address", "", "--log-level", "warning", *more], stderr=log)
                   for name, more in flags.items()}
    try:
        yield {**started, "api-server": s.process}
    finally:
        for process in started.values():
            process.kill()
            process.wait()


class Attack:
    def __init__(self, s, seed, processes):
        self.s, self.random, self.processes, self.connection = s, random.Random(seed), processes, s.connect()
        self.accepted = []
        schemas = {}
        for path in sorted(set(map(group_path, FIRST)), reverse=True):  # the core group last: only its document names its kinds
            schemas.update(self.call("GET", "/openapi/v3" + path).json()["components"]["schemas"])
        self.kinds = {kind["kind"]: schema for schema in schemas.values() for kind in schema.get("x-kubernetes-group-version-kind", [])}
        self.mutator = Mutator(schemas, self.random)

    def call(self, method, path, body=None):
        for name, process in self.processes.items():
            if process.poll() is not None:
                raise Failure(f"{name} has ended after {json.dumps(self.accepted[-3:])}\n{self.s.log.read_text(errors='replace')[-4000:]}")
        answer = self.s.call(method, path, body, connection=self.connection)
        check(answer.status != 500 or b"resourceVersion should not be set" in answer.body,  # as in Kubernetes
              f"{method} {path} {body}: {answer.body}" if answer.status == 500 else "")
        if method != "GET" and answer.status < 300:
            self.accepted.append((method, path, body))
        return answer

    def objects(self, resource):
        listed = self.call("GET", collection(resource)).json()
        items = [{"kind": listed["kind"].removesuffix("List"), "apiVersion": listed["apiVersion"], **item} for item in listed["items"]]
        for item in items:
            item["metadata"].pop("managedFields", None)
        return [item for item in items if item["metadata"]["name"] not in ("fixed", "kubernetes")]

    def pick(self, resource):
        return self.random.choice(self.objects(resource) or [None])

    def report_like_a_kubelet(self):
        pod = self.pick("v1/pods")
        if pod is None:
            return
        phase = self.random.choice(["Running", "Running", "Running", "Succeeded", "Failed"])
        ready = {"type": "Ready", "status": str(phase == "Running"), "lastTransitionTime": "2026-01-01T00:00:00Z"}
        pod["status"].update(phase=phase, podIP=f"10.244.0.{self.random.randint(2, 30)}", podIPs=None, conditions=[ready])
        self.call("PUT", f"{collection('v1/pods')}/{pod['metadata']['name']}/status", pod)

    def set_owner(self, path, target):
        owner = self.pick(self.random.choice(list(FIRST))) or target
        target["metadata"]["ownerReferences"] = [{
            "apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"],
            "controller": self.random.random() < 0.8, "blockOwnerDeletion": True}]
        self.call("PUT", path, target)

    def mutate(self, resource, path, target):
        members = self.kinds[target["kind"]]["properties"]
        parts = [part for part in members if part not in ("apiVersion", "kind")]
        part = self.random.choice(parts + ["spec"] * 2 * ("spec" in parts))
        target[part] = self.mutator.change(target.get(part), members[part])
        if self.call("PUT", path + "/status" * (part == "status"), target).status == 422 and part != "status":
            self.create(resource)  # many fields can be set only in a new object

    def create(self, resource):
        new = first_object(resource, self.random.choice(["a", "b", "a-0", "a-1", "a.b", "x" * 52, "x" * 63, "x" * 253]))
        kind = self.call("GET", collection(resource) + "?limit=1").json()["kind"].removesuffix("List")
        for _ in range(self.random.randint(0, 6)):
            changed = self.mutator.change(new, self.kinds[kind])
            if self.s.call("POST", collection(resource) + "?dryRun=All", changed, connection=self.connection).status == 201:
                new = changed
        self.call("POST", collection(resource), new)

    def step(self, resources):
        resource = self.random.choice(resources)
        target, dice = self.pick(resource), self.random.random()
        if target is None:
            return self.create(resource)
        path = f"{collection(resource)}/{target['metadata']['name']}"
        if dice < 0.1:
            self.report_like_a_kubelet()
        elif dice < 0.13:
            self.set_owner(path, target)
        elif dice < 0.17:
            self.call("DELETE", path, {"gracePeriodSeconds": 0, "propagationPolicy": self.random.choice(["Orphan", "Background", "Foreground"])})
        else:
            self.mutate(resource, path, target)

    def activity(self):
        """Returns how many requests the api-server has answered, and the CPU time of each daemon in ms."""
        text = self.call("GET", "/metrics").body.decode()
        requests = {labels: int(count) for labels, count in re.findall(r"^apiserver_request_total(\S+) (\d+)", text, re.M)}
        return collections.Counter({**requests, **{name: int(1000 * processor_seconds(p)) for name, p in self.processes.items()}})

    def wait_for_rest(self):
        """Retries with a growing delay are allowed, so a settled cluster may still send a few requests."""
        for _ in range(45):
            before = self.activity()
            time.sleep(2)
            busy = {what: count for what, count in (self.activity() - before).items() if count > (300 if what in self.processes else 6)}
            if not busy:
                return
        objects = sorted((item for resource in FIRST for item in self.objects(resource)), key=lambda o: -int(o["metadata"]["resourceVersion"]))
        raise Failure(f"no rest: {busy}. The objects, last changed first:\n" + "\n".join(map(json.dumps, objects)))

    def run(self):
        self.call("POST", collection("v1/resourcequotas"), QUOTA)
        for resource, name in [("v1/nodes", "b"), *((resource, "a") for resource in FIRST)]:
            wait_until(f"{resource} has its first object", 20,
                       lambda: self.call("POST", collection(resource), first_object(resource, name)).status in (201, 409))
        resources = self.random.sample(list(FIRST), 8)  # few kinds, so that changes add up in their objects
        for _ in range(STEPS):
            self.step(resources)
        check(len(self.accepted) > STEPS / 4, f"the api-server accepts only {len(self.accepted)} changes")
        self.wait_for_rest()
        self.call("POST", collection("v1/nodes"), first_object("v1/nodes", "healthy"))
        self.call("POST", collection("apps/v1/deployments", "kube-public"), first_object("apps/v1/deployments", "healthy"))
        wait_until("the pods of another namespace get nodes", 60, lambda: 2 <= sum(
            "nodeName" in pod["spec"] for pod in self.call("GET", collection("v1/pods", "kube-public")).json()["items"]))


@starts_itself
def test_the_daemons_survive_and_come_to_rest(s):
    first, _, last = os.environ.get("SEEDS", "1").partition("-")
    for seed in range(int(first), int(last or first) + 1):
        print(f"  seed {seed}", flush=True)
        with daemons(s.start()) as processes:
            Attack(s, seed, processes).run()
        s.stop()
        shutil.rmtree(s.data)


def workload(metadata={}, spec={}, **more):
    return {**WORKLOAD, "template": {"metadata": {"labels": LABELS, **metadata}, "spec": {**POD, **spec}}, **more}


def check_few_writes(s, workloads):
    """Creates each workload in a namespace of its own. A controller in a loop writes more than 100 times a second."""
    def revision():
        return int(s.call("GET", MAPS).json()["metadata"]["resourceVersion"])
    busy = {}
    for name, (resource, spec) in workloads.items():
        s.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        made = s.call("POST", collection(f"apps/v1/{resource}", name), {"metadata": {"name": "a"}, "spec": spec})
        equal(made.status, 201, made.body)
        path = f"{collection(f'apps/v1/{resource}', name)}/a"
        wait_until(f"the controller has seen {name}", 60, lambda: s.call("GET", path).json()["status"] != made.json()["status"])
        before, began = revision(), time.monotonic()
        time.sleep(2)
        if (rate := (revision() - before) / (time.monotonic() - began)) > 30:
            busy[name] = int(rate)
        s.call("DELETE", path)
    equal(busy, {}, "writes a second")


def test_a_template_that_is_stored_differently_causes_no_loop(s):
    """The controller must not repeatedly mistake its own ReplicaSet or revision for a hash collision."""
    admission, epoch = "/apis/admissionregistration.k8s.io/v1", {"deletionTimestamp": "1970-01-01T00:00:00Z"}
    rule = {"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["replicasets", "controllerrevisions"]}
    change = "[JSONPatch{op: 'add', path: (has(object.spec) ? '' : '/data') + '/spec/template/spec/hostname', value: 'changed'}]"
    for resource, spec in {"policies": {"matchConstraints": {"resourceRules": [rule]}, "reinvocationPolicy": "Never",
                                        "matchConditions": [{"name": "a", "expression": "request.namespace.startsWith('changed')"}],
                                        "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": change}}]},
                           "policybindings": {"policyName": "p"}}.items():
        equal(s.call("POST", f"{admission}/mutatingadmission{resource}", {"metadata": {"name": "p"}, "spec": spec}).status, 201, resource)
    with daemons(s):
        check_few_writes(s, {f"{why}-{resource}": (resource, workload(metadata, replicas=0)) for resource in ("deployments", "statefulsets")
                             for why, metadata in (("epoch", epoch), ("changed", {}))})


def test_a_stateful_set_makes_no_pods_that_it_would_release(s):
    """A ReplicaSet without replicas would adopt and delete each released pod."""
    s.call("POST", "/api/v1/namespaces", {"metadata": {"name": "a"}})
    equal(s.call("POST", collection("apps/v1/replicasets", "a"), {"metadata": {"name": "b"}, "spec": workload(replicas=0)}).status, 201, "made")
    selector = {"matchLabels": LABELS, "matchExpressions": [{"key": "apps.kubernetes.io/pod-index", "operator": "DoesNotExist"}]}
    with daemons(s):
        check_few_writes(s, {"a": ("statefulsets", workload({}, {"terminationGracePeriodSeconds": 0}, selector=selector))})


def test_pods_that_are_evicted_at_once_are_replaced_slowly(s):
    s.call("POST", collection("v1/nodes"), {**first_object("v1/nodes", "n"), "spec": {"taints": [{"key": "k", "effect": "NoExecute"}]}})
    gone = {"nodeName": "n", "terminationGracePeriodSeconds": 0}
    briefly = {**gone, "tolerations": [{"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 0},
                                       {"operator": "Exists", "effect": "NoSchedule"}]}
    surge = {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}}
    with daemons(s):
        check_few_writes(s, {"replicas": ("replicasets", workload({}, gone)), "stateful": ("statefulsets", workload({}, gone)),
                             "daemon": ("daemonsets", workload({}, briefly)),
                             "surge": ("daemonsets", workload({"finalizers": ["a.b/c"]}, briefly, updateStrategy=surge))})


if __name__ == "__main__":
    main(globals())
