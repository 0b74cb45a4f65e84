"""FlowSchemas and priority levels decide which requests run, wait or get 429."""
import concurrent.futures
import itertools
import json
import time

from backends import *

FLOW = "/apis/flowcontrol.apiserver.k8s.io/v1"
RULE = {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["*"]}


def wait_for_metric(s, name, value):
    line = f'apiserver_flowcontrol_{name}{{priority_level="small"}} {value}\n'
    wait_until(line, 12, lambda: line.encode() in s.call("GET", "/metrics").body, 0.02)


def limit_to_one_seat(s, context):
    schema = created(s, f"{FLOW}/flowschemas", {"metadata": {"name": "maps"}, "spec": {
        "priorityLevelConfiguration": {"name": "small"}, "distinguisherMethod": {"type": "ByUser"},
        "rules": [{"subjects": [{"kind": "Group", "group": {"name": "*"}}], "resourceRules": [{**RULE, "namespaces": ["*"]}]}]}})
    wait_until("the schema dangles", 30, lambda: b'"NotFound"' in s.call("GET", f"{FLOW}/flowschemas/maps").body, 0.02)
    equal(s.call("GET", MAPS, context=context).headers["X-Kubernetes-PF-FlowSchema-UID"],
          s.call("GET", f"{FLOW}/flowschemas/global-default").json()["metadata"]["uid"], "a dangling schema is skipped")
    level = created(s, f"{FLOW}/prioritylevelconfigurations", {"metadata": {"name": "small"}, "spec": {"type": "Limited", "limited": {
        "nominalConcurrencyShares": 0, "borrowingLimitPercent": 0,
        "limitResponse": {"type": "Queue", "queuing": {"queues": 2, "handSize": 1, "queueLengthLimit": 1}}}}})
    wait_until("the schema has its level", 30, lambda: b'"Found"' in s.call("GET", f"{FLOW}/flowschemas/maps").body, 0.02)
    headers = s.call("GET", MAPS, context=context).headers
    equal([headers[f"X-Kubernetes-PF-{name}-UID"] for name in ("FlowSchema", "PriorityLevel")], [one["metadata"]["uid"] for one in (schema, level)], "the headers")


def test_a_full_level_delays_only_the_user_who_fills_it(s):
    bob, jane, release = user(s, "bob", RULE), user(s, "jane", RULE), threading.Event()
    limit_to_one_seat(s, bob)
    hook = Backend(lambda request: release.wait(60) and request.reply({}), certificate=issue(s, "/CN=hook"))
    created(s, "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {"metadata": {"name": "slow"}, "webhooks": [{
        "name": "slow.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None", "failurePolicy": "Ignore", "timeoutSeconds": 30,
        "clientConfig": {"url": f"https://127.0.0.1:{hook.port}", "caBundle": ca_bundle(s)},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["CREATE"]}]}]})
    watch = s.connect(bob)
    watch.request("GET", f"{MAPS}?watch=1")
    watch.getresponse()
    wait_for_metric(s, "current_executing_seats", 0)  # an open watch has no seat
    pool = concurrent.futures.ThreadPoolExecutor()
    running = pool.submit(s.put_map, "running", {}, context=bob)
    wait_for_metric(s, "current_executing_seats", 1)
    equal(s.call("POST", f"{MAPS}?timeout=1s", {"metadata": {"name": "late"}}, context=bob).status, 429, "a request that waits too long")
    gone = s.connect(bob)
    gone.request("POST", MAPS, '{"metadata":{"name":"late"}}', {"Content-Type": "application/json"})
    wait_for_metric(s, "current_inqueue_requests", 1)
    gone.close()
    wait_for_metric(s, "current_inqueue_requests", 0)
    waiting = pool.submit(s.put_map, "waiting", {}, context=bob)
    wait_for_metric(s, "current_inqueue_requests", 1)
    refused = s.call("GET", MAPS, context=bob)
    equal((refused.status, refused.headers["Retry-After"]), (429, "1"), "the queue is full")
    equal([s.call("GET", MAPS, context=other).status for other in (jane, None)], [200, 200], "other users")
    release.set()
    equal([running.result().status, waiting.result().status, s.call("GET", f"{MAPS}/late").status], [201, 201, 404], "the writes")
    wait_for_metric(s, "current_executing_seats", 0)


def test_clients_that_leave_keep_no_seats(s):
    bob = user(s, "bob", RULE)
    limit_to_one_seat(s, bob)

    def leave(number):
        connection = s.connect(bob)
        connection.request("POST", MAPS, json.dumps({"metadata": {"name": f"m{number}"}}), {"Content-Type": "application/json"})
        if number % 2:
            check(connection.getresponse().status in (201, 429), "the status")
        connection.close()

    list(concurrent.futures.ThreadPoolExecutor(8).map(leave, range(300)))
    wait_for_metric(s, "current_inqueue_requests", 0)
    wait_for_metric(s, "current_executing_seats", 0)


def test_large_yaml_lists_yield_their_workers(s):
    bob, eve, jane = (user(s, name, RULE) for name in ("bob", "eve", "jane"))
    names = [f"m{number:03}" for number in range(150)]
    for name in names:
        s.put_map(name, {f"k{key}": "" for key in range(2_000)})
    listers = [s.connect(context) for context in (bob, bob, eve, eve)]  # one for each worker
    for lister in listers:
        lister.request("GET", MAPS, headers={"Accept": "application/yaml"})
    with concurrent.futures.ThreadPoolExecutor() as pool:
        answers = [pool.submit(lister.getresponse) for lister in listers]
        waits = []
        while not all(answer.done() for answer in answers):
            began = time.monotonic()
            equal(s.call("GET", f"{MAPS}?labelSelector=none", context=jane).status, 200, "a list that needs a worker")
            waits.append(time.monotonic() - began)
    check(max(waits) < max(sum(waits) / 3, 0.1), f"the other user waits for only a part of the lists: {waits}")
    lines = answers[0].result().read().decode().splitlines()
    equal([line.split()[1] for line in lines if " name: m" in line], names, "the listed objects")


def test_dry_runs_of_a_collection_yield_their_workers(s):
    rule = {**RULE, "verbs": ["list", "deletecollection"]}
    bob, eve, jane = (user(s, name, rule) for name in ("bob", "eve", "jane"))
    for number in range(150):
        s.put_map(f"m{number}", {f"k{key}": "" for key in range(2_000)})
    accept = {"Accept": "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}
    with concurrent.futures.ThreadPoolExecutor() as pool:
        answers = [pool.submit(s.call, "DELETE", MAPS + "?dryRun=All", None, accept, context) for context in (bob, bob, eve, eve)]
        waits = []
        while not all(answer.done() for answer in answers):
            began = time.monotonic()
            equal(s.call("GET", f"{MAPS}?labelSelector=none", context=jane).status, 200, "a list that needs a worker")
            waits.append(time.monotonic() - began)
    check(max(waits) < max(sum(waits) / 3, 0.1), f"the other user waits for only a part of the dry runs: {waits}")
    equal(len(answers[0].result().json()["items"]), 150, "the objects")


def test_concurrent_small_patches_of_large_objects_all_succeed(s):
    bob = user(s, "bob", {**RULE, "verbs": ["patch"]})
    for number in range(24):
        s.put_map(f"m{number}", {"v": "x" * 900_000})
    headers = {"Content-Type": "application/merge-patch+json", "Accept": "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"}
    writers = [s.connect(bob) for _ in range(24)]
    for writer in writers:
        writer.connect()
    for number, writer in enumerate(writers):
        writer.request("PATCH", f"{MAPS}/m{number}", json.dumps({"metadata": {"labels": {"a": "b"}}}), headers)
    equal({writer.getresponse().status for writer in writers}, {200}, "the patches that have waited for each other")


def test_tiny_patches_of_a_large_object_cost_its_size(s):
    bob, jane = (user(s, name, RULE) for name in ("bob", "jane"))
    s.put_map("large", {"v": "x" * 1_000_000})
    s.put_map("small", {})
    headers = {"Content-Type": "application/merge-patch+json", "Accept": "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"}
    numbers = itertools.count()

    def change(path, context, connection=None):
        return s.call("PATCH", f"{MAPS}/{path}", {"data": {"n": str(next(numbers))}}, headers, context, connection)

    # With this timeout, a write that would have to wait is refused.
    connection, began = s.connect(bob), time.monotonic()
    while (answer := change("large?timeout=100ms", bob, connection)).status == 200:
        megabytes, seconds = next(numbers) // 2, time.monotonic() - began
        check(megabytes < 20 + 5 * seconds, f"one user has stored {megabytes} MB in {seconds:.1f} s")
        if seconds > 10:
            return  # a sanitizer makes the server slower than the limit
    equal((answer.status, answer.headers["Retry-After"]), (429, "1"), "a write that cannot wait")
    equal([change(f"{name}?timeout=100ms", context).status for name, context in (("small", bob), ("large", jane), ("large", None))],
          [200] * 3, "small objects, and other users")
    s.call("POST", "/api/v1/namespaces", {"metadata": {"name": "elsewhere"}})
    large = {"metadata": {"name": "large"}, "data": {"v": "x" * 1_000_000}}
    equal(s.call("POST", "/api/v1/namespaces/elsewhere/configmaps?timeout=400ms", large, context=bob).status, 201, "another namespace")
    began = time.monotonic()
    equal([change("large", bob, connection).status for _ in range(4)], [200] * 4, "writes that wait")
    check(time.monotonic() - began > 0.2, "the writes have waited")


def test_small_objects_are_paced_while_the_controller_manager_lags(s):
    bob, jane = (user(s, name, RULE) for name in ("bob", "jane"))
    manager = s.tls(None)
    manager.load_cert_chain(*issue(s, "/CN=system:kube-controller-manager", ca="client-ca"))
    numbers, waiting = itertools.count(), []

    def new_map(size):
        return {"metadata": {"name": f"m{next(numbers)}"}, "data": {"v": "x" * size}}

    def fall_behind(context, namespace):
        maps = f"/api/v1/namespaces/{namespace}/configmaps"
        watch = Watch(s, f"{maps}?watch=1", context=context)
        connection = s.connect()
        for _ in range(1200):
            s.call("POST", maps, new_map(20_000), connection=connection)
        for _ in range(1200):
            watch.next()
            time.sleep(0.002)
        watch.close()

    def create(context, size, timeout="1s"):
        return s.call("POST", f"{MAPS}?timeout={timeout}", new_map(size), context=context).status

    def use_up_rate():
        """Returns when bob's writes must wait for more than 1.5 s, which is a quarter of the timeout."""
        for _ in range(5):
            for _ in range(30):
                waiting.append(s.connect(bob))
                waiting[-1].request("POST", MAPS, json.dumps(new_map(1_000_000)), {"Content-Type": "application/json"})
            if create(bob, 10_000, "6s") == 429:
                return
        raise Skipped("the server is slower than the limit")

    fall_behind(jane, "kube-public")
    use_up_rate()
    equal(create(bob, 100), 201, "a small object, although another user's watch has lagged")
    fall_behind(manager, "kube-node-lease")
    use_up_rate()
    equal([create(bob, 100), create(jane, 100)], [429, 201], "small objects of the busy user and of another one")


def test_only_a_few_writes_may_wait_for_their_rate(s):
    bob = user(s, "bob", RULE)
    large = {"metadata": {"name": "large", "finalizers": ["example.com/keep"]}, "data": {"v": "x" * 1_000_000}}
    created(s, MAPS, large)

    def send(name, size):
        connection = s.connect(bob)
        connection.request("POST", MAPS, json.dumps({"metadata": {"name": name}, "data": {"v": "x" * size}}), {"Content-Type": "application/json"})
        return connection

    debts = [send(f"debt-{number}", 1_000_000) for number in range(50)]
    began = time.monotonic()
    probe = {"metadata": {"generateName": "probe-"}, "data": {"v": "x" * 10_000}}
    wait_until("the writes must wait for seconds", 30, lambda: s.call("POST", f"{MAPS}?timeout=1s", probe, context=bob).status == 429)
    waiting = [send(f"waits-{number}", 10_000) for number in range(100)]
    equal(s.call("DELETE", f"{MAPS}/large?timeout=1s", context=bob).status, 200, "the beginning of a deletion")
    again = {s.call("DELETE", f"{MAPS}/large?timeout=1s&propagationPolicy={policy}", context=bob).status
             for policy in ("Orphan", "Foreground", "Background")}
    if time.monotonic() - began < 4:  # on a slow machine, the debt is paid by now
        check(429 in again, "further deletions that store the object are free")
        check(429 in {connection.getresponse().status for connection in waiting[70:]}, "all 150 writes were allowed to wait")
    for connection in debts + waiting:
        connection.close()


def test_a_flood_of_lists_waits_and_delays_nothing_else(s):
    bob, jane = user(s, "bob", RULE), user(s, "jane", RULE)
    for number in range(100):
        s.put_map(f"m{number}", {"v": "x" * 30_000})
    listers = [s.connect(bob) for _ in range(300)]
    for lister in listers:
        lister.connect()
    for lister in listers:
        lister.request("GET", MAPS)
    wait_until("a further list waits too long", 10, lambda: b"unfinished lists" in s.call("GET", f"{MAPS}?timeout=1s", context=bob).body, 0.02)
    wait_until("a list of one name in all namespaces waits, too", 10,
               lambda: b"unfinished lists" in s.call("GET", "/api/v1/configmaps?fieldSelector=metadata.name=m0&timeout=200ms", context=bob).body, 0.02)
    for context, path in ((jane, "?"), (bob, "/m0?"), (bob, "?limit=5&")):
        equal(s.call("GET", f"{MAPS}{path}timeout=4s", context=context).status, 200, f"the request {path}")
    for lister in listers[:-1]:
        lister.close()
    equal(listers[-1].getresponse().status, 200, "the last list, after the others have left")


def test_the_informers_of_a_daemon_set_are_not_a_flood(s):
    bob = user(s, "bob", {**RULE, "verbs": ["watch"]})
    connection = s.connect()
    for number in range(3_000):
        s.call("POST", MAPS, {"metadata": {"name": f"m{number}"}}, connection=connection)
    informers = [s.connect(bob) for _ in range(400)]
    for informer in informers:
        informer.connect()
    query = "watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true&labelSelector=node"
    for informer in informers:
        informer.request("GET", f"{MAPS}?{query}", headers={"Accept": "application/vnd.kubernetes.protobuf"})
    for informer in informers:
        answer = informer.getresponse()
        equal(answer.status, 200, "the watch")
        check(b"initial-events-end" in answer.read(int.from_bytes(answer.read(4), "big")), "the first event ends the list")


main(globals())
