#!/usr/bin/env python3
"""POST /transaction/v1 with a real api-server. test_apply_sets.py has the command of coxctl that uses it."""
import concurrent.futures
import itertools
import threading

from backends import *

CORE = "/api/v1/namespaces/default"
MERGE = "application/merge-patch+json"
RBAC = "/apis/rbac.authorization.k8s.io/v1"
FLAGS = {"test_an_open_transaction_does_not_keep_its_share_of_the_cluster_ips": ["--service-cluster-ip-range", "10.96.0.0/22"]}
EDITS_MAPS = {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create", "patch", "delete"]}


def create(collection, name, **members):
    return {"method": "POST", "path": collection, "body": {"metadata": {"name": name}, **members}}


def change(path, **members):
    return {"method": "PATCH", "path": path, "contentType": MERGE, "body": members}


def commit(s, requests, status=200, **how):
    answer = s.call("POST", "/transaction/v1", {"requests": requests}, **how)
    equal(answer.status, status, f"the status of {answer.body[:600]}")
    return answer.json()


def refused(s, requests, status, index, **how):
    """Checks which request has failed, and that the store is as it was."""
    before = s.call("GET", MAPS).json()["items"]
    answer = commit(s, requests, status, **how)
    equal(answer["details"]["causes"][-1]["field"], f"requests[{index}]", f"the failed request in {answer}")
    equal(s.call("GET", MAPS).json()["items"], before, "the ConfigMaps")
    return answer["message"]


def data_of(s, path=MAPS):
    return {one["metadata"]["name"]: one.get("data") for one in s.call("GET", path).json()["items"]}


def revision_of(one):
    return int(one["metadata"]["resourceVersion"])


def intercept(s, name, action):
    """Calls `action` during each creation of the ConfigMap `name`."""
    def answer(request):
        review = json.loads(request.body)
        asked = review.pop("request")
        if asked["name"] == name:
            action(asked)
        request.reply({**review, "response": {"uid": asked["uid"], "allowed": True, "warnings": ["seen " + asked["name"]]}},
                      headers={"Content-Type": "application/json"})

    hook = Backend(answer, certificate=issue(s, "/CN=hook"))
    created(s, "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {"metadata": {"name": "h"}, "webhooks": [{
        "name": "h.a.io", "sideEffects": "None", "admissionReviewVersions": ["v1"], "timeoutSeconds": 30,
        "clientConfig": {"url": f"https://127.0.0.1:{hook.port}/", "caBundle": ca_bundle(s)},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}]}]})


def audit_events(s, count):
    def events():
        lines = [line for file in (s.data / "audit").glob("*.log") for line in file.read_text().split("\n")[:-1]]
        found = [event for event in map(json.loads, lines) if "coxswain.io/transaction" in event.get("annotations", {})]
        return len(found) >= count and found
    return wait_until("the requests are recorded", 30, events, 0.02)


def test_each_object_gets_its_own_revision_and_author(s):
    s.put_map("old", {})
    start = revision_of(s.put_map("kept", {"a": "1"}).json())
    results = commit(s, [create(MAPS + "?fieldManager=one", "new", data={"a": "2"}), change(MAPS + "/kept", data={"a": "3"}),
                         {"method": "DELETE", "path": MAPS + "/old"}, create(CORE + "/secrets", "s", stringData={"a": "b"})],
                     headers={"User-Agent": "curl/8"})["results"]
    equal([one["code"] for one in results], [201, 200, 200, 201], "the codes")
    for index, path in ((0, MAPS + "/new"), (1, MAPS + "/kept"), (3, CORE + "/secrets/s")):
        equal(results[index]["object"], s.call("GET", path).json(), "the answer is the stored object")
    first = revision_of(results[0]["object"])
    watch = Watch(s, f"{MAPS}?watch=1&resourceVersion={start}")
    equal([(event["type"], revision_of(event["object"])) for event in (watch.next() for _ in range(3))],
          [("ADDED", first), ("MODIFIED", first + 1), ("DELETED", first + 2)], "the events")
    history = s.call("GET", "/insight/v1/history?kind=cm&namespace=default&name=new").body
    check(b"kubernetes-admin" in history and b'"one"' in history, f"the author in {history}")
    equal(commit(s, [change(MAPS + "/kept", data={"a": "3"})])["results"][0], results[1], "a write without a change")
    s.stop(signal.SIGKILL)
    s.start()
    equal(data_of(s), {"kept": {"a": "3"}, "new": {"a": "2"}}, "the ConfigMaps after a crash")
    equal(revision_of(Watch(s, f"{MAPS}?watch=1&resourceVersion={first}").next()["object"]), first + 1, "a watch that resumes between them")


def test_later_requests_see_the_earlier_ones(s):
    shop, port = "/api/v1/namespaces/shop", {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30080}]}
    pod = {"serviceAccountName": "robot", "containers": [{"name": "c", "image": "i"}]}
    results = commit(s, [create("/api/v1/namespaces", "shop"), create(shop + "/serviceaccounts", "robot"),
                         create(shop + "/limitranges", "l", spec={"limits": [{"type": "Container", "defaultRequest": {"cpu": "7m"}}]}),
                         create(shop + "/pods", "p", spec=pod),
                         *(create(shop + "/services", f"s{i}", spec={"ports": [{"port": 80}]}) for i in range(100))])["results"]
    equal(results[3]["object"]["spec"]["containers"][0]["resources"], {"requests": {"cpu": "7m"}}, "the default of the staged LimitRange")
    equal(len({one["object"]["spec"]["clusterIP"] for one in results[4:]}), 100, "the addresses")
    created(s, shop + "/configmaps", {"metadata": {"name": "later"}})
    refused(s, [create(shop + "/services", "a", spec=port), create(shop + "/services", "b", spec=port)], 422, 1)
    refused(s, [{"method": "DELETE", "path": shop}, create(shop + "/configmaps", "late")], 403, 1)
    # The cache of parsed objects must not keep what was never committed.
    refused(s, [change(shop + "/limitranges/l", spec={"limits": [{"type": "Container", "max": {"cpu": "1m"}}]}),
                create(shop + "/pods", "q", spec={"containers": [{"name": "c", "image": "i", "resources": {"limits": {"cpu": "1"}}}]})], 403, 1)
    equal(created(s, shop + "/pods", {"metadata": {"name": "q"}, "spec": pod})["spec"]["containers"][0]["resources"],
          {"requests": {"cpu": "7m"}}, "the stored LimitRange")


def test_a_quota_counts_all_requests_together(s):
    hard = {"count/configmaps": "20"}
    created(s, CORE + "/resourcequotas", {"metadata": {"name": "q"}, "spec": {"hard": hard}})
    patch(s, CORE + "/resourcequotas/q/status", {"status": {"hard": hard, "used": {"count/configmaps": "0"}}})
    check("exceeded quota" in refused(s, [create(MAPS, f"m{i}") for i in range(21)], 403, 20), "the message")

    def send(number):
        if number % 2:
            return s.put_map(f"single{number}", {}).status
        return s.call("POST", "/transaction/v1", {"requests": [create(MAPS, f"t{number}-{i}") for i in range(3)]}).status
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        codes = list(pool.map(send, range(24)))
    stored = len(data_of(s))
    check(stored == 3 * codes.count(200) + codes.count(201) <= 20, f"{stored} ConfigMaps after {codes}")
    equal(s.call("GET", CORE + "/resourcequotas/q").json()["status"]["used"], {"count/configmaps": str(stored)}, "the usage")


def test_each_request_needs_its_permission_until_the_commit(s):
    eve = user(s, "eve", EDITS_MAPS)
    commit(s, [create(MAPS, "a")], 401, context=s.tls(None))
    refused(s, [create(MAPS, "a"), create(CORE + "/secrets", "s")], 403, 1, context=eve)
    refused(s, [create(MAPS, "a"), create(CORE + "/secrets", "s")], 403, 1, headers={"Impersonate-User": "eve"})
    equal(sorted((event["user"]["username"], event["responseStatus"]["code"]) for event in audit_events(s, 4)),
          [("eve", 403), ("eve", 424), ("kubernetes-admin", 403), ("kubernetes-admin", 424)], "the audit log")
    users = []

    def revoke(asked):
        users.append(asked["userInfo"])
        patch(s, RBAC + "/clusterroles/eve", {"rules": [{**EDITS_MAPS, "verbs": ["create"]}]})
        time.sleep(1.1)
    intercept(s, "slow", revoke)
    s.put_map("a", {})
    refused(s, [change(MAPS + "/a", data={"a": "1"}), create(MAPS, "slow")], 403, 0, context=eve)
    check(users[0]["username"] == "eve" and "authentication.kubernetes.io/credential-id" in users[0]["extra"], f"the user: {users}")


def test_admission_is_repeated_after_a_change_of_what_it_has_read(s):
    eve = user(s, "eve", {"apiGroups": ["", "rbac.authorization.k8s.io"], "resources": ["configmaps", "pods", "rolebindings", "secrets"], "verbs": ["create"]},
               {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]})
    s.call("POST", CORE + "/serviceaccounts", {"metadata": {"name": "default"}})
    created(s, RBAC + "/clusterroles", {"metadata": {"name": "reader"}, "rules": [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}]})
    rules = s.call("GET", RBAC + "/clusterroles/eve").json()["rules"]
    changes = []
    intercept(s, "last", lambda _: changes and changes.pop()() and time.sleep(0.3))
    pod = create(CORE + "/pods", "p", spec={"hostPID": True, "containers": [{"name": "c", "image": "i"}]})
    binding = create(RBAC + "/namespaces/default/rolebindings", "b", subjects=[{"kind": "User", "name": "eve"}], roleRef={"kind": "ClusterRole", "name": "reader"})
    quota = {"metadata": {"name": "q"}, "spec": {"hard": {"count/secrets": "0"}}, "status": {"hard": {"count/secrets": "0"}, "used": {"count/secrets": "0"}}}
    for first, change, words in (
            (pod, lambda: patch(s, CORE, {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}}), "violates PodSecurity"),
            (binding, lambda: patch(s, RBAC + "/clusterroles/eve", {"rules": rules[:1]}), "not currently held"),
            (create(CORE + "/secrets", "a"), lambda: created(s, CORE + "/resourcequotas", quota) and patch(s, CORE + "/resourcequotas/q/status", quota), "exceeded quota")):
        changes.append(change)
        message = refused(s, [first, create(MAPS, "last")], 403, 0, context=eve)
        check(words in message, f"{words!r} in {message}")


def test_charges_of_other_clients_do_not_restart_an_uncharged_transaction(s):
    created(s, CORE + "/resourcequotas", {"metadata": {"name": "q"}, "spec": {"hard": {"pods": "9"}}})
    patch(s, CORE + "/resourcequotas/q/status", {"status": {"hard": {"pods": "9"}, "used": {"pods": "1"}}})
    used = itertools.count()
    intercept(s, "last", lambda _: patch(s, CORE + "/resourcequotas/q/status", {"status": {"hard": {"pods": "9"}, "used": {"pods": str(next(used))}}}))
    commit(s, [create(MAPS, "a"), create(MAPS, "last")])
    equal(next(used), 1, "the number of attempts")


def test_a_quota_that_is_tightened_meanwhile_limits_the_transaction(s):
    def limit(hard):
        patch(s, CORE + "/resourcequotas/q", {"spec": {"hard": hard}})
        patch(s, CORE + "/resourcequotas/q/status", {"status": {"hard": hard, "used": hard}})
    created(s, CORE + "/resourcequotas", {"metadata": {"name": "q"}})
    limit({"pods": "0"})
    created(s, CORE + "/services", {"metadata": {"name": "a"}, "spec": {"ports": [{"port": 80}]}})
    intercept(s, "last", lambda _: limit({"services.nodeports": "0"}))
    check("exceeded quota" in refused(s, [change(CORE + "/services/a", spec={"type": "NodePort"}), create(MAPS, "last")], 403, 0), "the reason")


def test_concurrent_writes_share_the_reserved_node_ports_of_their_namespace(s):
    def service(name, first):
        ports = [{"name": f"p{port}", "port": port, "nodePort": port} for port in range(first, first + 20)]
        return create(CORE + "/services", name, spec={"type": "NodePort", "ports": ports})
    intercept(s, "last", lambda _: s.call("POST", CORE + "/services", service("other", 32600)["body"]))
    check("this namespace has 32" in refused(s, [service("held", 32700), create(MAPS, "last")], 422, 0), "the reason")


def test_an_open_transaction_does_not_keep_its_share_of_the_cluster_ips(s):
    def services(first, count):
        return [create(CORE + "/services", f"s{i}", spec={"clusterIP": f"10.96.{1 + i // 250}.{1 + i % 250}", "ports": [{"port": 80}]})
                for i in range(first, first + count)]
    intercept(s, "last", lambda _: commit(s, services(300, 300)))
    # The range has 1,022 addresses. So the namespace may have 511, and has the Service `kubernetes`.
    check("kept for other namespaces" in refused(s, [*services(0, 300), create(MAPS, "last")], 422, 210), "the reason")


def test_a_slow_transaction_does_not_backdate_its_objects(s):
    s.call("POST", CORE + "/serviceaccounts", {"metadata": {"name": "default"}})
    created(s, CORE + "/pods", {"metadata": {"name": "p"}, "spec": {"nodeName": "n", "containers": [{"name": "c", "image": "i"}]}})
    s.put_map("old", {})
    paths = [MAPS + "/new", CORE + "/pods/p", MAPS + "/old"]
    born = s.call("GET", paths[2]).json()["metadata"]["creationTimestamp"]
    intercept(s, "last", lambda _: time.sleep(2))
    began = time.time()
    answer = commit(s, [create(MAPS, "new"), {"method": "DELETE", "path": paths[1] + "?gracePeriodSeconds=2000000000"}, change(paths[2], data={"a": "b"}), create(MAPS, "last")])
    stored = [s.call("GET", path).json() for path in paths]
    equal([one["object"] for one in answer["results"][:3]], stored, "the answers")
    for metadata, field, least in ((stored[0]["metadata"], "creationTimestamp", 2), (stored[1]["metadata"], "deletionTimestamp", 2_000_000_002)):
        check(metadata[field] >= time.strftime("%FT%TZ", time.gmtime(began + least)), f"{field} is that of the commit: {metadata}")
    equal(stored[2]["metadata"]["creationTimestamp"], born, "the age of an updated object")


def test_commits_that_lose_are_paced(s):
    eve = user(s, "eve", EDITS_MAPS)
    for name in "abcde":
        s.put_map(name, {"a": "x" * 1_000_000})
    s.put_map("hot", {})
    count = itertools.count()
    intercept(s, "last", lambda _: patch(s, MAPS + "/hot", {"data": {"a": str(next(count))}}))
    began = time.monotonic()
    commit(s, [change(MAPS + "/hot"), *({"method": "DELETE", "path": f"{MAPS}/{name}"} for name in "abcde"), create(MAPS, "last")], 429, context=eve)
    equal(next(count), 5, "the number of attempts")
    check(time.monotonic() - began > 1.8, "25 MB take two seconds more than the burst of 16 MiB")


def test_admission_is_also_repeated_with_an_authorization_webhook(s):
    start_authorizer(s, lambda _: {"allowed": False}, "--authorization-mode", "Node,Webhook,RBAC")
    test_admission_is_repeated_after_a_change_of_what_it_has_read(s)


def test_a_deleted_service_range_gives_no_address(s):
    ranges = "/apis/networking.k8s.io/v1/servicecidrs"
    created(s, ranges, {"metadata": {"name": "more"}, "spec": {"cidrs": ["10.200.0.0/24"]}})
    intercept(s, "last", lambda _: s.call("DELETE", ranges + "/more"))
    service = create(CORE + "/services", "a", spec={"clusterIP": "10.200.0.9", "ports": [{"port": 80}]})
    check("not in the valid range" in refused(s, [service, create(MAPS, "last")], 422, 0), "the reason")


def test_nodes_get_no_transactions_and_bodies_cannot_grow(s):
    node = s.tls(None)
    node.load_cert_chain(*issue(s, "/O=system:nodes/CN=system:node:n", ca="client-ca"))
    commit(s, [create("/api/v1/nodes", "n")], 403, context=node)
    numbers = '{"requests":[{"method":"POST","path":"%s","body":[%s1]}]}' % (MAPS, "1e20," * 300_000)
    equal(s.call("POST", "/transaction/v1", numbers.encode()).status, 413, "numbers that are long when they are written again")


def test_permissions_beside_the_verb_must_last_until_the_commit(s):
    weak = [EDITS_MAPS, {"apiGroups": [""], "resources": ["secrets"], "verbs": ["patch"]}]
    strong = weak + [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["create"]},
                     {"apiGroups": ["rbac.authorization.k8s.io"], "resources": ["roles"], "verbs": ["create"]}]
    eve = user(s, "eve", *strong)
    steps = []
    intercept(s, "pause", lambda _: steps and patch(s, RBAC + "/clusterroles/eve", {"rules": steps.pop(0)}) and time.sleep(0.3))
    pause = create(MAPS + "?dryRun=All", "pause")
    applied = {"method": "PATCH", "path": CORE + "/secrets/a?fieldManager=m", "contentType": "application/apply-patch+yaml",
               "body": {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a"}}}
    steps[:] = [weak]
    check("cannot create" in refused(s, [applied, pause], 403, 0, context=eve), "an apply that creates")
    # The rules are the same at the first check and at the commit, but not in between.
    reads = {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}
    roles = RBAC + "/namespaces/default/roles"
    steps[:] = [strong, strong + [reads], strong]
    requests = [pause, create(roles, "a", rules=[EDITS_MAPS]), pause, create(roles, "b", rules=[reads]), pause]
    check("not currently held" in refused(s, requests, 403, 3, context=eve), "a permission that came and went")


def test_a_user_has_few_open_transactions(s):
    eve, release = user(s, "eve", EDITS_MAPS), threading.Event()
    intercept(s, "slow", lambda _: release.wait(20))
    with concurrent.futures.ThreadPoolExecutor(9) as pool:
        sent = [pool.submit(s.call, "POST", "/transaction/v1", {"requests": [create(MAPS + "?dryRun=All", "slow")]}, context=eve) for _ in range(9)]
        equal(next(concurrent.futures.as_completed(sent)).result().status, 429, "the first answer")
        commit(s, [create(MAPS, "of-another-user")])
        release.set()
        equal(sorted(one.result().status for one in sent), [200] * 8 + [429], "the answers")


def test_a_malformed_query_is_refused(s):
    commit(s, [create(MAPS + "?dryRun=All%", "a")], 400)


def test_a_conflict_starts_the_transaction_again(s):
    s.put_map("shared", {"mine": "0"})
    theirs, most = itertools.count(1), [2]

    def interfere(_):
        equal(data_of(s)["shared"]["mine"], "0", "other clients see no staged write")
        if (number := next(theirs)) <= most[0]:
            patch(s, MAPS + "/shared", {"data": {"theirs": str(number)}})
    intercept(s, "last", interfere)
    requests = [change(MAPS + "/shared", data={"mine": "1"}), create(MAPS, "last")]
    answer = s.call("POST", "/transaction/v1", {"requests": requests})
    equal((answer.status, answer.headers.get_all("Warning")), (200, ['299 - "seen last"']), "the answer")
    equal(data_of(s)["shared"], {"mine": "1", "theirs": "2"}, "both changes")
    equal([event["responseStatus"]["code"] for event in audit_events(s, 6)], [424] * 4 + [200, 201], "the audit log")
    commit(s, [change(MAPS + "/shared", data={"mine": "0"}), {"method": "DELETE", "path": MAPS + "/last"}])
    most[0] = 1000
    commit(s, requests, 429)
    check("last" not in data_of(s), "nothing was written")


def test_a_request_without_a_change_still_guards_its_object(s):
    guard = s.put_map("guard", {"a": "1"}).json()
    intercept(s, "last", lambda _: patch(s, MAPS + "/guard", {"data": {"a": "2"}}))
    answer = commit(s, [{"method": "PUT", "path": MAPS + "/guard", "body": guard}, create(MAPS, "last")], 409)
    check(answer["message"].startswith("requests[0]: ") and "last" not in data_of(s), f"nothing was written: {answer}")


def test_a_client_that_leaves_commits_nothing(s):
    connection = s.connect()
    intercept(s, "last", lambda _: connection.close() or time.sleep(1.5))
    connection.request("POST", "/transaction/v1", json.dumps({"requests": [create(MAPS, "a"), create(MAPS, "last")]}), JSON)
    equal(audit_events(s, 1)[0]["responseStatus"]["code"], 424, "the audit log")
    equal(data_of(s), {}, "the ConfigMaps")


def test_readers_see_all_or_nothing_also_after_a_crash(s):
    names, acknowledged = [f"m{i}" for i in range(20)], [0]
    commit(s, [create(MAPS, name, data={"n": "0"}) for name in names])

    def write():
        try:
            while s.call("POST", "/transaction/v1", {"requests": [change(f"{MAPS}/{name}", data={"n": str(acknowledged[0] + 1)}) for name in names]}).status == 200:
                acknowledged[0] += 1
        except (OSError, http.client.HTTPException):
            pass

    def common_number():
        [number] = {data["n"] for data in data_of(s).values()}
        return int(number)
    for _ in range(3):
        writer, goal = threading.Thread(target=write), acknowledged[0] + 15
        writer.start()
        wait_until("the writer makes progress", 60, lambda: common_number() >= goal, 0)
        s.stop(signal.SIGKILL)
        writer.join()
        s.start()
        check(acknowledged[0] <= common_number() <= acknowledged[0] + 1, "the acknowledged transactions are there")
        acknowledged[0] = common_number()


def test_what_cannot_be_staged_is_refused(s):
    s.put_map("a", {})
    definition = create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "widgets.a.io", spec={
        "group": "a.io", "scope": "Cluster", "names": {"plural": "widgets", "kind": "Widget"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]})
    widget = create("/apis/a.io/v1/widgets", "w", apiVersion="a.io/v1", kind="Widget")
    refused(s, [definition, widget], 404, 1)
    commit(s, [definition])
    wait_until("the kind is served", 30, lambda: s.call("GET", widget["path"]).status == 200, 0.02)
    refused(s, [change(definition["path"] + "/widgets.a.io", spec={"names": {"shortNames": ["w"]}}), widget], 400, 1)
    commit(s, [widget])
    created(s, "/apis/apiregistration.k8s.io/v1/apiservices", {"metadata": {"name": "v1.b.io"}, "spec": {
        "group": "b.io", "version": "v1", "groupPriorityMinimum": 1, "versionPriority": 1, "service": {"namespace": "default", "name": "b"}}})
    wait_until("the APIService is known", 30, lambda: s.call("GET", "/apis/b.io/v1/things").status == 503, 0.02)
    first = change(MAPS + "/a", data={"a": "1"})
    for status, second in [(400, change(MAPS + "/a", data={"a": "2"})), (501, {"method": "DELETE", "path": MAPS}),
                           (501, create(CORE + "/pods/p/eviction", "p")), (501, change("/api/v1/namespaces/default/status")),
                           (501, create("/apis/authentication.k8s.io/v1/selfsubjectreviews", "")), (501, create("/apis/b.io/v1/things", "t")),
                           (501, create(CORE + "/services/s/proxy/", "")), (501, create("/apis/", ""))]:
        refused(s, [first, second], status, 1)
    for requests in ([], [1], [{**first, "method": "GET"}], [{**first, "path": "/transaction/v1"}], [{**first, "headers": {}}],
                     [{**first, "contentType": "a\nb"}]):
        commit(s, requests, 400)
    equal(s.call("POST", "/transaction/v1?dryRun=All", {"requests": [first]}).status, 400, "a dry run")
    commit(s, [create(MAPS, f"m{i}") for i in range(501)], 413)
    for i in range(8):
        s.put_map(f"large{i}", {"a": "x" * 1_000_000})
    commit(s, [change(f"{MAPS}/large{i}", data={"b": ""}) for i in range(8)], 413)
    commit(s, [change(f"{MAPS}/large0")] * 20, 413)


@starts_itself
def test_the_audit_log_gets_no_secret_from_a_transaction(s):
    (s.home / "policy").write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "RequestResponse"}]}))
    s.flags += ["--audit-policy-file", s.home / "policy"]
    s.start()
    commit(s, [create(CORE + "/secrets", "s", stringData={"a": "canary-7f3a"}), create(MAPS, "m", data={"a": "plain"})])
    stored = s.call("GET", MAPS + "/m").json()
    equal([event.get("responseObject") for event in audit_events(s, 2)], [None, stored], "the objects in the log")
    s.stop()
    logs = "".join(file.read_text() for file in (s.data / "audit").glob("*.log"))
    check("/transaction/v1" in logs and "canary" not in logs and "Y2FuYXJ5" not in logs, "the value is not in the log")


main(globals())
