#!/usr/bin/env python3
"""LimitRanges, ResourceQuotas and PodDisruptionBudgets with the real api-server and controller-manager. There are no kubelets."""
import concurrent.futures
import contextlib
import random
import threading

from server import *
from test_daemons import arguments
from test_servers import Group

CORE = "/api/v1/namespaces/default"
PODS, QUOTAS = f"{CORE}/pods", f"{CORE}/resourcequotas"
BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets"
SETS = "/apis/apps/v1/namespaces/default/replicasets"
MERGE = {"Content-Type": "application/merge-patch+json"}


@contextlib.contextmanager
def controllers(s):
    process = subprocess.Popen(arguments(s, "controller-manager", "--no-leader-elect"), stderr=open(s.home / "controllers.log", "wb"))
    try:
        yield
    finally:
        process.terminate()
        equal(process.wait(20), 0, "the controller-manager stops when asked to")


def pod(name, requests=None, limits=None, **spec):
    resources = {"requests": requests or {}, "limits": limits or {}}
    return {"metadata": {"name": name, "labels": {"app": "web"}},
            "spec": {"containers": [{"name": "c", "image": "i", "resources": resources}], **spec}}


def status_of(s, path):
    return s.call("GET", path).json().get("status", {})


def used(s, name="q"):
    return status_of(s, f"{QUOTAS}/{name}").get("used", {})


def wait_used(s, wanted, name="q"):
    wait_until(f"the quota has {wanted}", 30, lambda: wanted.items() <= used(s, name).items())


def run(s, name):
    """Reports the pod as running, as a kubelet would."""
    status = {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
    equal(s.call("PATCH", f"{PODS}/{name}/status", status, MERGE).status, 200, f"status of {name}")


def test_pods_get_the_defaults_of_a_limit_range(s):
    limits = {"type": "Container", "min": {"cpu": "50m", "memory": "100Mi"}, "max": {"cpu": "500m", "memory": "500Mi"},
              "default": {"cpu": "500m", "memory": "500Mi"}, "defaultRequest": {"cpu": "100m", "memory": "200Mi"}}
    equal(s.call("POST", f"{CORE}/limitranges", {"metadata": {"name": "l"}, "spec": {"limits": [limits]}}).status, 201, "the limits")
    made = s.call("POST", PODS, pod("a")).json()
    equal(made["status"]["qosClass"], "Burstable", "its class follows from them")
    got = made["spec"]["containers"][0]["resources"]
    equal(got, {"requests": limits["defaultRequest"], "limits": limits["default"]}, "a pod without resources")
    got = s.call("POST", PODS, pod("b", {"cpu": "300m"}, {"memory": "300Mi"})).json()["spec"]["containers"][0]["resources"]
    equal(got, {"requests": {"cpu": "300m", "memory": "300Mi"}, "limits": {"cpu": "500m", "memory": "300Mi"}}, "one with some")
    for name, requests in (("small", {"cpu": "10m"}), ("large", {"cpu": "600m"})):
        equal(s.call("POST", PODS, pod(name, requests)).status, 403 if name == "small" else 422, f"a {name} one")
    equal(s.call("POST", PODS, pod("large", {"cpu": "600m"}, {"cpu": "600m"})).status, 403, "one that is too large")


def test_a_quota_follows_its_namespace(s):
    with controllers(s):
        hard = {"pods": "5", "requests.cpu": "1", "services": "10", "services.nodeports": "1", "configmaps": "3", "secrets": "10",
                "persistentvolumeclaims": "10", "requests.storage": "10Gi", "count/replicasets.apps": "5", "requests.example.com/gpu": "2",
                "gold.storageclass.storage.k8s.io/requests.storage": "2Gi", "resourcequotas": "1", "replicationcontrollers": "1"}
        equal(s.call("POST", QUOTAS, {"metadata": {"name": "q"}, "spec": {"hard": hard}}).status, 201, "the quota")
        # The Service `kubernetes` and the ConfigMap with the CA are there already.
        wait_used(s, {**dict.fromkeys(hard, "0"), "services": "1", "configmaps": "1", "resourcequotas": "1"})
        steps = [
            ("services", {"metadata": {"name": "s"}, "spec": {"type": "NodePort", "ports": [{"port": 80}]}},
             {"services": "2", "services.nodeports": "1"}),
            ("secrets", {"metadata": {"name": "s"}}, {"secrets": "1"}),
            ("persistentvolumeclaims", {"metadata": {"name": "s"}, "spec": {
                "accessModes": ["ReadWriteOnce"], "storageClassName": "gold", "resources": {"requests": {"storage": "1Gi"}}}},
             {"persistentvolumeclaims": "1", "requests.storage": "1Gi", "gold.storageclass.storage.k8s.io/requests.storage": "1Gi"}),
            ("pods", pod("s", {"cpu": "500m", "example.com/gpu": "2"}, {"example.com/gpu": "2"}),
             {"pods": "1", "requests.cpu": "500m", "requests.example.com/gpu": "2"}),
        ]
        before = used(s)
        for resource, body, wanted in steps:
            made = s.call("POST", f"{CORE}/{resource}", body)
            equal(made.status, 201, f"{resource}: {made.body}")
            check(wanted.items() <= used(s).items(), f"{resource} count at once: {used(s)}")
        refused = s.call("POST", PODS, pod("t", {"cpu": "600m"}))
        equal((refused.status, refused.json()["message"]), (403, 'pods "t" is forbidden: exceeded quota: q, requested: '
              'requests.cpu=600m, used: requests.cpu=500m, limited: requests.cpu=1'), "a pod that is too large")
        equal(s.call("POST", f"{CORE}/services", {"metadata": {"name": "t"}, "spec": {"type": "NodePort", "ports": [{"port": 80}]}}).status,
              403, "a second node port")
        for resource, *_ in steps:
            equal(s.call("DELETE", f"{CORE}/{resource}/s?gracePeriodSeconds=0").status, 200, resource)
        wait_used(s, before)
        # The controller corrects a wrong status, including its copy of the hard limits.
        equal(s.call("PATCH", f"{QUOTAS}/q/status", {"status": {"hard": {"pods": "99"}, "used": None}}, MERGE).status, 200, "a wrong status")
        wait_used(s, before)
        equal(status_of(s, f"{QUOTAS}/q")["hard"], hard, "and its limits")
        # Deletions that keep losing their races leave such a usage. It must not stay until the next periodic count.
        def raise_usage(pods):
            equal(s.call("PATCH", f"{QUOTAS}/q/status", {"status": {"used": {"pods": str(pods)}}}, MERGE).status, 200, "a usage that is too high")

        def is_corrected_despite_a_write():
            patch = {"metadata": {"labels": {"time": str(time.monotonic_ns())}}}
            return s.call("PATCH", f"{QUOTAS}/q", patch, MERGE).json()["status"]["used"] == before

        time.sleep(3)  # the last change of the limits causes a count, too
        for pods in range(1, 21):
            raise_usage(pods)
        wait_until("the usage is corrected", 20, is_corrected_despite_a_write, 0.7)


def test_pipelined_and_other_writes_keep_a_quota_exact(s):
    """ConfigMaps are pipelined, but Secrets are not. Many writes fail, because their names exist or the quota is full."""
    hard = {"configmaps": "20", "secrets": "5"}
    equal(s.call("POST", QUOTAS, {"metadata": {"name": "q"}, "spec": {"hard": hard}}).status, 201, "the quota")
    status = {"status": {"hard": hard, "used": dict.fromkeys(hard, "0")}}
    equal(s.call("PATCH", f"{QUOTAS}/q/status", status, MERGE).status, 200, "its status")

    def write(client):
        choices, connection = random.Random(client), s.connect()
        for _ in range(100):
            path, name = f"{CORE}/{'secrets' if choices.random() < 0.05 else 'configmaps'}", f"n{choices.randrange(30)}"
            request = ("DELETE", f"{path}/{name}") if choices.random() < 0.3 else ("POST", path, {"metadata": {"name": name}})
            answer = s.call(*request, connection=connection)
            check(answer.status in (200, 201, 403, 404, 409), answer.body)

    with concurrent.futures.ThreadPoolExecutor(16) as clients:
        list(clients.map(write, range(16)))
    counts = {kind: len(s.call("GET", f"{CORE}/{kind}").json()["items"]) for kind in hard}
    equal(used(s), {kind: str(count) for kind, count in counts.items()}, "the usage")
    check(all(counts[kind] <= int(hard[kind]) for kind in hard), f"the limits hold: {counts}")


def test_new_limits_apply_under_steady_writes(s):
    stop = threading.Event()

    def write():
        connection, created = s.connect(), 0
        while not stop.is_set():
            created += s.call("POST", f"{CORE}/configmaps", {"metadata": {"generateName": "m"}}, connection=connection).status == 201
        return created

    with controllers(s), concurrent.futures.ThreadPoolExecutor(32) as clients:
        wait_until("the namespace has its own ConfigMap", 30, lambda: s.call("GET", f"{CORE}/configmaps").json()["items"])
        equal(s.call("POST", QUOTAS, {"metadata": {"name": "q"}, "spec": {"hard": {"configmaps": "9M"}}}).status, 201, "the quota")
        wait_used(s, {"configmaps": "1"})
        writers = [clients.submit(write) for _ in range(32)]
        try:
            for hard in ({"configmaps": "8M"}, {"configmaps": "7M", "secrets": "1"}, {"configmaps": "6M", "pods": "1"}):
                patch = {"spec": {"hard": {"secrets": None, **hard}}}
                equal(s.call("PATCH", f"{QUOTAS}/q", patch, MERGE).status, 200, "the new limits")
                wait_until(f"the limits are {hard}", 10, lambda: status_of(s, f"{QUOTAS}/q")["hard"] == hard)
                wait_until("each limit has a usage", 10, lambda: set(used(s)) == set(hard))
        finally:
            stop.set()
        created = sum(writer.result() for writer in writers)
        equal(used(s)["configmaps"].replace("k", "000"), str(created + 1), "no charge is lost")


def test_a_new_quota_counts_the_objects_that_are_created_meanwhile(s):
    def secrets():
        return len(s.call("GET", f"{CORE}/secrets").json()["items"])

    def write_until_refused():
        connection = s.connect()
        while (answer := s.call("POST", f"{CORE}/secrets", {"metadata": {"generateName": "s"}}, connection=connection)).status == 201:
            pass
        return answer.json()["message"]

    with controllers(s), concurrent.futures.ThreadPoolExecutor(16) as clients:
        wait_until("the controllers run", 30, lambda: s.call("GET", f"{CORE}/configmaps").json()["items"])
        writers = [clients.submit(write_until_refused) for _ in range(16)]
        wait_until("there is something to count", 60, lambda: secrets() > 1000)
        # No limit can be chosen in advance, because the clients could pass it before the quota applies.
        equal(s.call("POST", QUOTAS, {"metadata": {"name": "q"}, "spec": {"hard": {"secrets": "9M"}}}).status, 201, "the quota")
        wait_until("the quota is counted", 30, lambda: "secrets" in used(s))
        equal(s.call("PATCH", f"{QUOTAS}/q", {"spec": {"hard": {"secrets": "1"}}}, MERGE).status, 200, "a lower limit")
        for writer in writers:
            check("exceeded quota" in writer.result(), f"only the limit refuses a Secret: {writer.result()}")
        equal(used(s)["secrets"].replace("k", "000"), str(secrets()), "the usage, before the next count can correct it")


def test_evictions_obey_a_budget(s):
    with controllers(s):
        template = {"metadata": {"labels": {"app": "web"}}, "spec": {"nodeName": "n", "containers": [{"name": "c", "image": "i"}]}}
        equal(s.call("POST", SETS, {"metadata": {"name": "r"}, "spec": {"replicas": 3, "selector": {"matchLabels": {"app": "web"}},
                                                                         "template": template}}).status, 201, "the ReplicaSet")
        budget = {"metadata": {"name": "b"}, "spec": {"maxUnavailable": "34%", "selector": {"matchLabels": {"app": "web"}}}}
        equal(s.call("POST", BUDGETS, budget).status, 201, "the budget")

        def pods():
            return [p["metadata"]["name"] for p in s.call("GET", PODS).json()["items"] if "deletionTimestamp" not in p["metadata"]]

        def evict(name):
            return s.call("POST", f"{PODS}/{name}/eviction", {"metadata": {"name": name}})

        def allows(number):
            wait_until(f"{number} disruptions are allowed", 30, lambda: status_of(s, f"{BUDGETS}/b").get("disruptionsAllowed") == number)

        wait_until("there are three pods", 30, lambda: len(pods()) == 3)
        first, second, third = pods()
        run(s, first)
        refused = evict(first)
        equal((refused.status, refused.json()["details"]["causes"][0]["reason"]), (429, "DisruptionBudget"), "the only one that is ready")
        run(s, second), run(s, third)
        allows(2)
        equal([evict(first).status, evict(second).status, evict(third).status], [201, 201, 429], "two of three may go")
        conditions = s.call("GET", f"{PODS}/{first}").json()["status"]["conditions"]
        check(any(c["type"] == "DisruptionTarget" and c["status"] == "True" for c in conditions), conditions)
        wait_until("there are others", 30, lambda: len(pods()) == 3)
        for name in pods():
            run(s, name)
        allows(2)


def test_two_puts_of_a_missing_object_both_succeed(s):
    connections = [s.connect(), s.connect()]
    with concurrent.futures.ThreadPoolExecutor(2) as clients:
        for name in (f"e{i}" for i in range(50)):
            answers = [clients.submit(s.call, "PUT", f"{CORE}/endpoints/{name}", {"metadata": {"name": name}}, connection=one) for one in connections]
            equal(sorted(answer.result().status for answer in answers), [200, 201], "one creates, and the other updates")


def test_a_service_never_gets_an_address_that_is_reserved_at_the_same_moment(s):
    connections = [s.connect(), s.connect()]
    with concurrent.futures.ThreadPoolExecutor(2) as clients:
        for i in range(500):
            ip = f"10.96.{1 + i // 250}.{1 + i % 250}"
            requests = [(f"{CORE}/services", {"metadata": {"name": f"s{i}"}, "spec": {"clusterIP": ip, "ports": [{"port": 1}]}}),
                        ("/apis/networking.k8s.io/v1/ipaddresses", {"metadata": {"name": ip}, "spec": {"parentRef": {
                            "group": "example.com", "resource": "gateways", "name": "g"}}})]
            answers = clients.map(lambda request, connection: s.call("POST", *request, connection=connection).status, requests, connections)
            equal(list(answers).count(201), 1, f"the owners of {ip}")


@starts_itself
def test_a_quota_holds_on_three_servers(s):
    with Group(s) as members:
        for member in members:
            member.spawn()
        for member in members:
            member.wait_started()
        a = members[0]
        equal(a.call("POST", QUOTAS, {"metadata": {"name": "q"}, "spec": {"hard": {"secrets": "50"}}}).status, 201, "the quota")
        status = {"status": {"hard": {"secrets": "50"}, "used": {"secrets": "0"}}}
        equal(a.call("PATCH", f"{QUOTAS}/q/status", status, MERGE).status, 200, "its status")

        def create(i):
            return members[i % 3].call("POST", f"{CORE}/secrets", {"metadata": {"name": f"s{i}"}}).status

        with concurrent.futures.ThreadPoolExecutor(24) as clients:
            answers = list(clients.map(create, range(120)))
        equal({code: answers.count(code) for code in set(answers)}, {201: 50, 403: 70}, "the answers")
        equal((used(a), len(a.call("GET", f"{CORE}/secrets").json()["items"])), ({"secrets": "50"}, 50), "what there is")
        equal(a.call("DELETE", f"{CORE}/secrets").status, 200, "all are deleted")
        equal(used(a), {"secrets": "0"}, "and given back")


if __name__ == "__main__":
    main(globals())
