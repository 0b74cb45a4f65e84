"""Admission webhooks: the requests that they receive, and the effects of their responses."""
import concurrent.futures
import gzip
import resource
import threading
import time

from backends import *

CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/%swebhookconfigurations"
DEFAULT = "/api/v1/namespaces/default"
PODS = f"{DEFAULT}/pods"
POD = {"metadata": {"name": "p"}, "spec": {"containers": [{"name": "c", "image": "i"}]}}


def rule(resource, operation="*", group="", version="*"):
    return {"apiGroups": [group], "apiVersions": [version], "resources": [resource], "operations": [operation]}


def changes(*operations):
    text = json.dumps([{"op": "add", "path": path, "value": value} for path, value in operations])
    return {"patchType": "JSONPatch", "patch": base64.b64encode(text.encode()).decode()}


def denies(message, **status):
    return {"allowed": False, "status": {"message": message, **status}}


class Webhooks(Backend):
    def __init__(self, s, address="127.0.0.1", names="IP:127.0.0.1"):
        super().__init__(self.review, address, issue(s, "/CN=webhook", names), (s.data / "pki/client-ca.crt").read_text())
        self.s, self.functions, self.seen = s, {}, []

    def add(self, kind, name, function, *rules, **more):
        """Adds a webhook. function(request) returns the fields of the response in addition to `allowed: true`."""
        self.functions[name] = function
        webhook = {"name": f"{name}.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"], "rules": list(rules),
                   "clientConfig": {"url": f"https://127.0.0.1:{self.port}/{name}", "caBundle": ca_bundle(self.s)}, **more}
        created(self.s, CONFIGURATIONS % kind, {"metadata": {"name": name}, "webhooks": [webhook]})

    def review(self, call):
        name, review = call.path[1:].partition("?")[0], json.loads(call.body)
        request = review.pop("request")
        self.seen.append({**request, "webhook": name, "credentials": call.client_name() or call.headers["Authorization"]})
        call.reply({**review, "response": {"uid": request["uid"], "allowed": True, **(self.functions[name](request) or {})}})

    def take(self):
        seen, self.seen = self.seen, []
        return seen


def refused(answer, code, *parts):
    equal(answer.status, code, answer.body)
    for part in parts:
        check(part in answer.json()["message"], f"{part!r} is not in {answer.body}")


def test_pod_level_requests_follow_a_limit_range_without_any_webhook(s):
    """This needs a server of its own, because any webhook changes the order of the steps of a creation."""
    default = "/api/v1/namespaces/default"
    created(s, f"{default}/limitranges", {"metadata": {"name": "a"}, "spec": {"limits": [{"type": "Container", "defaultRequest": {"cpu": "100m"}}]}})
    for limits in ({"memory": "1Gi"}, {"cpu": "1"}):
        pod = s.call("POST", f"{default}/pods", {"metadata": {"generateName": "a-"}, "spec": {
            "resources": {"limits": limits}, "containers": [{"name": "a", "image": "a"}]}}).json()
        equal(pod["spec"]["resources"]["requests"], {"cpu": "100m", **limits}, "the requests")
        equal(pod["status"]["qosClass"], "Burstable", "the class")


def test_a_webhook_sees_each_write_and_can_deny_it(s):
    hooks = Webhooks(s)
    hooks.add("validating", "v", lambda r: denies("it is bad", code=403) if r["name"] == "bad" else {"warnings": ["careful"]},
              rule("configmaps"))
    refused(s.put_map("bad", {}), 403, 'admission webhook "v.example.com" denied the request: it is bad')
    equal(s.call("GET", f"{MAPS}/bad").status, 404, "a denied object")
    equal(s.put_map("m", {"a": "1"}).headers["Warning"], '299 - "careful"', "the warning")
    equal(patch(s, f"{MAPS}/m?dryRun=All", {"data": {"a": "2"}}).status, 200, "a dry run")
    created(s, f"{DEFAULT}/secrets", {"metadata": {"name": "other"}})
    equal(s.call("DELETE", f"{MAPS}/m", {"propagationPolicy": "Background"}).status, 200, "the deletion")
    _, create, update, delete = hooks.take()
    equal((create["operation"], create["oldObject"], create["object"]["data"], create["namespace"], create["dryRun"]),
          ("CREATE", None, {"a": "1"}, "default", False), "the creation")
    equal((create["kind"], create["resource"]), ({"group": "", "version": "v1", "kind": "ConfigMap"},
                                                 {"group": "", "version": "v1", "resource": "configmaps"}), "its kind")
    equal((create["userInfo"]["username"], create["credentials"]), ("kubernetes-admin", None), "its user")
    equal((update["oldObject"]["data"], update["object"]["data"], update["dryRun"], update["options"]["kind"]),
          ({"a": "1"}, {"a": "2"}, True, "UpdateOptions"), "the update")
    equal((delete["object"], delete["oldObject"]["data"], delete["options"]["propagationPolicy"]),
          (None, {"a": "1"}, "Background"), "the deletion")
    equal(hooks.connections, 1, "connections")


def check_waiting_requests_are_charged(s, send):
    """Each request takes about 3 MB while it waits for a webhook, and a user has 64 MiB."""
    may_answer = threading.Event()
    Webhooks(s).add("validating", "v", lambda r: may_answer.wait(60) and None, rule("pods"), timeoutSeconds=30)
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        calls = [pool.submit(send) for _ in range(32)]
        first, _ = concurrent.futures.wait(calls, 15, concurrent.futures.FIRST_COMPLETED)
        may_answer.set()
    equal({call.result().status for call in first}, {429}, "the answers while the webhook is silent")
    check(send().status < 300, "a later request is accepted")


def test_a_user_pays_for_unpacked_bodies(s):
    body = gzip.compress(json.dumps(POD).encode() + b" " * 3_000_000)
    check_waiting_requests_are_charged(s, lambda: s.call("POST", f"{PODS}?dryRun=All", body, {**JSON, "Content-Encoding": "gzip"}))


def test_a_user_pays_for_the_objects_that_webhooks_get(s):
    created(s, PODS, {**POD, "spec": {"containers": [{"name": "c", "image": "i", "args": ["x" * 1_400_000]}]}})
    check_waiting_requests_are_charged(s, lambda: patch(s, f"{PODS}/p?dryRun=All", {}))


def test_many_webhooks_can_review_a_large_object(s):
    created(s, PODS, {**POD, "spec": {"containers": [{"name": "c", "image": "i", "args": ["x" * 1_400_000]}]}})
    hooks, all_asked = Webhooks(s), threading.Barrier(14)
    for number in range(all_asked.parties):
        hooks.add("validating", f"v{number}", lambda r: all_asked.wait(25) and None, rule("pods"), timeoutSeconds=30)
    equal(patch(s, f"{PODS}/p", {"metadata": {"labels": {"a": "b"}}}).status, 200, "the patch")


def test_a_client_that_keeps_patching_cannot_prevent_a_deletion(s):
    """The webhook is slower than a patch, so the deletion loses every race."""
    s.put_map("m", {})
    Webhooks(s).add("validating", "v", lambda r: time.sleep(0.1), rule("configmaps", "DELETE"))
    stop = threading.Event()

    def keep_patching():
        codes = set()
        while not stop.is_set():
            codes.add(patch(s, f"{MAPS}/m", {"data": {"now": str(time.time_ns())}}).status)
        return codes

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        writers = [pool.submit(keep_patching) for _ in range(8)]
        try:
            equal(s.call("DELETE", f"{MAPS}/m").status, 200, "the deletion")
        finally:
            stop.set()
    equal(set().union(*(writer.result() for writer in writers)) - {404}, {200}, "the answers to the patches")


def test_a_write_that_has_locked_its_object_does_not_block_others_for_long(s):
    """The webhook changes the object in its first six calls. During the sixth one, the deletion holds the lock."""
    s.put_map("m", {})
    waits = []

    def change(_):
        if len(waits) < 6:
            began = time.monotonic()
            patch(s, f"{MAPS}/m", {"data": {"call": str(len(waits))}})
            waits.append(time.monotonic() - began)

    Webhooks(s).add("validating", "v", change, rule("configmaps", "DELETE"), timeoutSeconds=30)
    equal(s.call("DELETE", f"{MAPS}/m").status, 200, "the deletion")
    check(1 < max(waits) < 15, f"one patch waits until the lock expires: {waits}")


def test_an_added_container_is_treated_like_the_others(s):
    hooks = Webhooks(s)
    sidecar = {"name": "sidecar", "image": "i", "unknown": 1, "resources": {"requests": {"cpu": "1"}}}
    hooks.add("mutating", "m", lambda r: changes(("/spec/containers/-", sidecar)), rule("pods", "CREATE"))
    hooks.add("validating", "v", lambda r: None, rule("pods", "CREATE"))
    pod = created(s, f"{PODS}?fieldManager=test", {**POD, "metadata": {"generateName": "p-"}})
    first, added = pod["spec"]["containers"]
    equal((added["terminationMessagePolicy"], added.get("unknown")), ("File", None), "defaults and unknown fields")
    equal((added["volumeMounts"], len(pod["spec"]["volumes"])), (first["volumeMounts"], 1), "the token")
    equal(pod["status"]["qosClass"], "Burstable", "the QoS class")
    [manager] = pod["metadata"]["managedFields"]
    equal(([*manager["fieldsV1"]["f:spec"]["f:containers"]], "f:volumes" in manager["fieldsV1"]["f:spec"]), (['k:{"name":"c"}'], False),
          "what the client owns")
    mutating, validating = hooks.take()
    equal(({"name", "uid", "creationTimestamp"} & mutating["object"]["metadata"].keys(), mutating.get("name")), (set(), None),
          "what the server adds later")
    equal((validating["name"], validating["object"]["spec"]), (pod["metadata"]["name"], pod["spec"]), "what is validated")


def test_mutating_webhooks_run_in_order_and_again_if_needed(s):
    hooks = Webhooks(s)
    for name, policy in (("c", "IfNeeded"), ("a", "IfNeeded"), ("b", "Never")):
        hooks.add("mutating", name, lambda r, name=name: changes((f"/data/{name}", "x")), rule("configmaps"),
                  reinvocationPolicy=policy)
    equal(sorted(s.put_map("m", {"0": ""}).json()["data"]), ["0", "a", "b", "c"], "the changes")
    equal([(r["webhook"], len(r["object"]["data"])) for r in hooks.take()], [("a", 1), ("b", 2), ("c", 3), ("a", 4)], "the calls")


def test_what_a_webhook_makes_is_checked(s):
    hooks = Webhooks(s)
    hooks.add("mutating", "m", lambda r: changes(json.loads((r["object"] or r["oldObject"])["data"]["change"])),
              rule("configmaps"), failurePolicy="Ignore")
    for change, code in ((["/data/a", 1], 500), (["/kind", "Secret"], 500), (["/no/such", 1], 500), (["", []], 500),
                         (["/data/a b", ""], 422), (["/metadata", None], 422), (["/metadata/namespace", "kube-system"], 400)):
        equal(s.put_map("m", {"change": json.dumps(change)}).status, code, change)
    renames = {"change": '["/metadata/name", "other"]'}
    equal(s.put_map("m", renames).json()["metadata"]["name"], "other", "a new name")
    refused(patch(s, f"{MAPS}/other", {"data": {"change": '["/metadata/name", "third"]'}}), 400, "does not match")
    refused(s.call("DELETE", f"{MAPS}/other"), 500, "attempted to modify the object")


def test_a_write_asks_again_when_the_object_has_changed(s):
    hooks = Webhooks(s)
    s.put_map("m", {})

    def interfere(request):
        if request["object"]["data"] == {"slow": "1"}:
            patch(s, f"{MAPS}/m", {"data": {"fast": "1"}})
        return denies("not both") if len(request["object"]["data"]) == 2 else None

    hooks.add("validating", "v", interfere, rule("configmaps"))
    refused(patch(s, f"{MAPS}/m", {"data": {"slow": "1"}}), 400, "not both")


def test_a_webhook_may_answer_in_chunks(s):
    def answer(call):
        review = json.loads(call.body)
        review["response"] = {"uid": review.pop("request")["uid"], **denies("in pieces")}
        chunks = b"".join(b"1\r\n%c\r\n" % byte for byte in json.dumps(review).encode())
        call.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks + b"0\r\n\r\n")

    hooks = Webhooks(s)
    hooks.handle = answer
    hooks.add("validating", "chunks", None, rule("configmaps"))
    for _ in range(2):  # the second call reuses the connection
        refused(s.put_map("m", {}), 400, "in pieces")


def test_unfinished_answers_have_a_budget(s):
    end, statuses = threading.Event(), []

    def answer(call):
        review = json.loads(call.body)
        request = review.pop("request")
        text = json.dumps({**review, "response": {"uid": request["uid"], **denies("no")}}).encode()
        padding = b" " * {"small": 0, "large": 5_000_000, "huge": 6_000_000}[request["name"]]
        call.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % len(padding + text) + padding)
        if padding:
            end.wait(60)
        call.wfile.write(text)

    def create(name):
        return s.call("POST", MAPS, {"metadata": {"name": name}}, connection=s.connect(timeout=60)).status

    hooks = Webhooks(s)
    hooks.handle = answer
    hooks.add("validating", "v", None, rule("configmaps"), failurePolicy="Ignore", timeoutSeconds=30)
    for _ in range(10):
        threading.Thread(target=lambda: statuses.append(create("large")), daemon=True).start()
    wait_until("the answers beyond 32 MiB are dropped", 25, lambda: len(statuses) >= 4)
    equal(set(statuses), {429}, "a full budget does not let a write pass the webhook")
    equal(create("small"), 400, "a small answer meanwhile")
    end.set()
    wait_until("all calls have ended", 60, lambda: len(statuses) == 10)
    equal((create("large"), create("huge")), (400, 201), "a large answer alone, and one that is too large")


def test_an_answer_counts_while_its_write_waits_for_another_webhook(s):
    hooks, end, waiting, statuses = Webhooks(s), threading.Event(), [], []
    hooks.add("mutating", "large", lambda r: {"padding": "x" * 5_000_000}, rule("configmaps"))
    hooks.add("validating", "slow", lambda r: waiting.append(r) or end.wait(60) and None, rule("configmaps"), timeoutSeconds=30)

    def create():
        statuses.append(s.call("POST", MAPS, {"metadata": {"generateName": "m"}}, connection=s.connect(timeout=60)).status)

    for count in range(1, 8):
        threading.Thread(target=create, daemon=True).start()
        wait_until("the write waits or is refused", 20, lambda: len(waiting) + len(statuses) == count, 0.01)
    equal(statuses, [429], "the seventh answer exceeds 32 MiB")
    end.set()
    wait_until("the other writes succeed", 30, lambda: statuses.count(201) == 6)


def test_a_large_answer_needs_no_free_descriptor(s):
    hooks = Webhooks(s)
    hooks.add("validating", "v", lambda r: {"padding": "x" * int(r["name"])}, rule("configmaps"))
    connection = s.connect()
    equal(s.put_map("1", {}, connection=connection).status, 201, "a small answer opens the connections")
    limits = resource.prlimit(s.process.pid, resource.RLIMIT_NOFILE)
    resource.prlimit(s.process.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
    equal(s.put_map("100000", {}, connection=connection).status, 201, "a large answer")
    resource.prlimit(s.process.pid, resource.RLIMIT_NOFILE, limits)


def test_failures_follow_the_failure_policy(s):
    hooks, end = Webhooks(s), threading.Event()
    wrong_name = Webhooks(s, names="DNS:other")
    url = f"https://127.0.0.1:{hooks.port}/f"
    for function, more, part in (
            (lambda r: end.wait(60) and None, {"timeoutSeconds": 1}, f'Post "{url}?timeout=1s": context deadline exceeded'),
            (lambda r: {"uid": "other"}, {}, "received invalid webhook response"),
            (lambda r: None, {"clientConfig": {"url": url}}, "certificate"),
            (lambda r: None, {"clientConfig": {"url": f"https://127.0.0.1:{wrong_name.port}", "caBundle": ca_bundle(s)}},
             "certificate"),
            (lambda r: None, {"clientConfig": {"service": {"namespace": "default", "name": "no"}}}, 'service "no" not found')):
        for policy in ("Fail", "Ignore"):
            hooks.add("validating", "f", function, rule("*/*", group="*"), failurePolicy=policy, **more)
            answer = s.call("POST", MAPS, {"metadata": {"generateName": "m"}})
            if policy == "Fail":
                refused(answer, 500, 'failed calling webhook "f.example.com"', part)
                check("kubectl edit" in answer.headers["Warning"], "a warning says how to get past the webhook")
            else:
                equal(answer.status, 201, part)
            equal(s.call("DELETE", CONFIGURATIONS % "validating" + "/f").status, 200, "no webhook protects its configuration")
    end.set()


def test_the_advice_for_a_dead_webhook_works(s):
    hooks = Webhooks(s)
    for kind in ("mutating", "validating"):
        hooks.add(kind, "dead", None, rule("*/*", group="*"), clientConfig={"service": {"namespace": "default", "name": "gone"}})
    for kind in ("mutating", "validating"):
        answer = s.put_map("m", {})
        refused(answer, 500, 'failed calling webhook "dead.example.com"')
        equal(json.loads(answer.headers["Warning"].removeprefix("299 - ")),
              'webhook "dead.example.com" blocks this request until its server works. If that prevents the repair, an administrator '
              f"can run `kubectl edit {kind}webhookconfiguration dead` and set failurePolicy to Ignore. "
              "Requests then pass unchecked, so undo it afterwards", "the advice")
        configuration = s.call("GET", CONFIGURATIONS % kind + "/dead").json()
        configuration["webhooks"][0]["failurePolicy"] = "Ignore"
        equal(s.call("PUT", CONFIGURATIONS % kind + "/dead", configuration).status, 200, "following the advice")
    answer = s.put_map("m", {})
    equal((answer.status, answer.headers["Warning"]), (201, None), "the request afterwards")
    check(any("a webhook call failed" in line and "mutating/dead/dead.example.com" in line for line in s.log.read_text().splitlines()),
          f"the log names the webhook: {s.log.read_text()}")


def test_each_failing_webhook_gets_its_own_line_in_a_bounded_log(s):
    def add(name, count):
        created(s, CONFIGURATIONS % "mutating", {"metadata": {"name": name}, "webhooks": [{
            "name": f"w{number}.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"], "rules": [rule("configmaps")],
            "objectSelector": {"matchLabels": {"for": name}}, "failurePolicy": "Ignore",
            "clientConfig": {"service": {"namespace": "default", "name": "gone"}}} for number in range(count)]})
        for number in range(3):
            created(s, MAPS, {"metadata": {"name": f"{name}{number}", "labels": {"for": name}}})
        return [line for line in s.log.read_text().splitlines() if "a webhook call failed" in line]
    lines = add("a", 2)
    equal([sum(f"mutating/a/w{number}." in line for line in lines) for number in range(2)], [1, 1], f"the lines in {lines}")
    for name in "bcdefgh":
        lines = add(name, 40)
    equal(len(lines), 256, "the lines for 282 webhooks")


def test_a_failure_counts_only_while_its_configuration_is_unchanged(s):
    def is_blamed():
        return b'webhook_seconds_since_failure{webhook="validating/c/w.example.com"}' in s.call("GET", "/metrics").body

    def fail(name):
        created(s, MAPS, {"metadata": {"name": name}})
        check(is_blamed(), "a failed call is shown")
    path = CONFIGURATIONS % "validating"
    configuration = {"metadata": {"name": "c"}, "webhooks": [{
        "name": "w.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"], "rules": [rule("configmaps")],
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "default"}},
        "failurePolicy": "Ignore", "clientConfig": {"url": "https://127.0.0.1:1/a"}}]}
    created(s, path, configuration)
    fail("first")
    configuration["webhooks"][0]["clientConfig"]["url"] = "https://127.0.0.1:1/b"
    patch(s, f"{path}/c", configuration)
    check(not is_blamed(), "the new URL was never called")
    fail("second")
    equal(s.call("DELETE", f"{path}/c").status, 200, "the deletion")
    check(not is_blamed(), "the configuration is gone")
    created(s, path, configuration)
    check(not is_blamed(), "the new configuration was never called")


def test_the_server_starts_while_a_webhook_for_everything_is_gone(s):
    created(s, CONFIGURATIONS % "mutating", {"metadata": {"name": "x"}, "webhooks": [{
        "name": "x.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"], "rules": [rule("*/*", group="*")],
        "clientConfig": {"service": {"namespace": "default", "name": "gone"}}}]})
    s.stop()
    s.port = 0  # a new port forces the server to update its Endpoints
    s.start()
    wait_until("the server is ready", 30, s.ready)
    equal(s.call("GET", f"{DEFAULT}/endpoints/kubernetes").json()["subsets"][0]["ports"][0]["port"], s.port, "its port")
    refused(s.put_map("m", {}), 500, "failed calling webhook")


def test_subresources_are_shown_as_their_clients_send_them(s):
    hooks = Webhooks(s)
    created(s, PODS, POD)
    controllers = f"{DEFAULT}/replicationcontrollers"
    created(s, controllers, {"metadata": {"name": "r"}, "spec": {"template": {**POD, "metadata": {"labels": {"a": "b"}}}}})
    hooks.add("mutating", "scale", lambda r: changes(("/spec/replicas", 3)), rule("*/scale"))
    hooks.add("mutating", "bind", lambda r: changes(("/target/name", "chosen")), rule("pods/binding", "CREATE"))
    hooks.add("mutating", "container", lambda r: changes(("/container", "other")), rule("pods/attach", "CONNECT"))
    hooks.add("validating", "v", lambda r: denies("no"), rule("pods/exec", "CONNECT"), rule("pods/proxy", "CONNECT"),
              rule("pods/eviction", "CREATE"), rule("serviceaccounts/token"), rule("pods"))
    equal(patch(s, f"{controllers}/r/scale", {"spec": {"replicas": 9}}).json()["spec"]["replicas"], 3, "the replicas")
    created(s, f"{PODS}/p/binding", {"metadata": {"name": "p"}, "target": {"name": "asked"}})
    equal(s.call("GET", f"{PODS}/p").json()["spec"]["nodeName"], "chosen", "the node")
    equal(patch(s, f"{PODS}/p/status", {"status": {"message": "x"}}).status, 200, "a subresource without a rule")
    upgrade = {"Connection": "Upgrade", "Upgrade": "SPDY/3.1"}
    refused(s.call("POST", f"{PODS}/p/attach?container=c", None, upgrade), 400, "container other is not valid")
    refused(s.call("POST", f"{PODS}/p/exec?command=ls&command=-l&stdin=true&tty=false", None, upgrade), 400, "denied")
    refused(s.call("GET", f"{PODS}/p/proxy/a%20b"), 400, "denied")
    refused(s.call("POST", f"{PODS}/p/eviction", {"metadata": {"name": "p"}}), 400, "denied")
    refused(s.call("POST", f"{DEFAULT}/serviceaccounts/default/token", {}), 400, "denied")
    seen = hooks.take()
    equal([(r["operation"], r["subResource"], r["kind"]["kind"], r["object"]["kind"]) for r in seen],
          [(operation, subresource, kind, kind) for operation, subresource, kind in (
              ("UPDATE", "scale", "Scale"), ("CREATE", "binding", "Binding"), ("CONNECT", "attach", "PodAttachOptions"),
              ("CONNECT", "exec", "PodExecOptions"), ("CONNECT", "proxy", "PodProxyOptions"), ("CREATE", "eviction", "Eviction"),
              ("CREATE", "token", "TokenRequest"))], "the requests")
    equal(seen[3]["object"], {"kind": "PodExecOptions", "apiVersion": "v1", "command": ["ls", "-l"], "stdin": True}, "exec")
    equal(seen[4]["object"]["path"], "/a b", "the path of the proxy")


def test_a_webhook_gets_the_version_that_it_names(s):
    hooks = Webhooks(s)
    hooks.add("mutating", "m", lambda r: changes(("/spec/targetCPUUtilizationPercentage", 42)),
              rule("horizontalpodautoscalers", group="autoscaling", version="v1"))
    scaler = created(s, "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers", {"metadata": {"name": "h"}, "spec": {
        "maxReplicas": 2, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "d"}}})
    equal((scaler["apiVersion"], scaler["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"]), ("autoscaling/v2", 42),
          "the change")
    [request] = hooks.take()
    equal((request["object"]["apiVersion"], request["resource"]["version"], request["requestResource"]["version"]),
          ("autoscaling/v1", "v1", "v2"), "the versions")


def test_a_namespace_with_a_generated_name_cannot_forge_its_name_label(s):
    label = "kubernetes.io/metadata.name"
    Webhooks(s).add("mutating", "m", lambda r: denies("seen"), rule("namespaces"),
                    namespaceSelector={"matchExpressions": [{"key": label, "operator": "NotIn", "values": ["kube-system"]}]})
    refused(s.call("POST", "/api/v1/namespaces", {"metadata": {"generateName": "a", "labels": {label: "kube-system"}}}), 400, "seen")


def test_selectors_choose_namespaces_and_objects(s):
    hooks = Webhooks(s)
    hooks.add("validating", "v", lambda r: denies("no"), rule("configmaps"), objectSelector={"matchLabels": {"a": "b"}},
              namespaceSelector={"matchLabels": {"kubernetes.io/metadata.name": "default"}})
    labelled = {"metadata": {"name": "m", "labels": {"a": "b"}}}
    refused(s.call("POST", MAPS, labelled), 400, "denied")
    created(s, "/api/v1/namespaces/kube-public/configmaps", labelled)
    equal(s.put_map("m", {}).status, 201, "without the label")


def test_a_short_timeout_ends_the_request_and_evades_no_webhook(s):
    Webhooks(s).add("validating", "slow", lambda request: time.sleep(5), rule("configmaps"), failurePolicy="Ignore")
    refused(s.call("POST", MAPS + "?timeout=500ms", {"metadata": {"name": "a"}}), 504)
    equal(s.call("GET", MAPS + "/a").status, 404, "the object")


def test_the_certificate_of_a_webhook_may_have_the_subject_of_its_ca(s):
    (s.home / "empty.cnf").write_text("")

    def certificate(name, subject, *extensions, ca=None, curve="P-256", digest="sha256"):
        files = s.home / f"{name}.crt", s.home / f"{name}.key"
        extensions += ("subjectKeyIdentifier=none", "authorityKeyIdentifier=none")
        subprocess.run(["openssl", "req", "-config", s.home / "empty.cnf", "-x509", "-newkey", "ec", "-pkeyopt", f"ec_paramgen_curve:{curve}",
                        f"-{digest}", "-nodes", "-days", "1", "-subj", subject, "-out", files[0], "-keyout", files[1],
                        *(["-CA", ca[0], "-CAkey", ca[1]] if ca else []), *(f"-addext={one}" for one in extensions)],
                       check=True, capture_output=True)
        return files

    def is_trusted(served, trusted):
        hooks = Webhooks(s)
        backend = Backend(hooks.review, "127.0.0.1", served)
        config = {"url": f"https://127.0.0.1:{backend.port}/a", "caBundle": base64.b64encode(trusted[0].read_bytes()).decode()}
        hooks.add("validating", "a", lambda request: None, rule("configmaps"), clientConfig=config)
        status = s.call("POST", MAPS + "?dryRun=All", {"metadata": {"name": "a"}}).status
        s.call("DELETE", CONFIGURATIONS % "validating" + "/a")
        equal(len(hooks.seen), int(status == 201), "the calls")
        return status == 201

    is_ca, here = "basicConstraints=CA:TRUE", "subjectAltName=critical,IP:127.0.0.1"
    for subject in ("/", "/CN=webhook"):
        ca, own = certificate("ca", subject, is_ca), certificate("own", subject, here, "basicConstraints=CA:FALSE")
        check(is_trusted(own, own), "a self-signed certificate in the bundle")
        check(is_trusted(certificate("a", subject, here, ca=ca), ca), "a certificate of the CA")
        check(not is_trusted(own, ca), "a self-signed certificate outside of the bundle")
        check(not is_trusted(certificate("a", subject, here, ca=own), own), "a certificate whose issuer is no CA")
        check(not is_trusted(certificate("a", subject, "subjectAltName=IP:127.0.0.2", ca=ca), ca), "another host")
        check(not is_trusted(certificate("a", subject, here, "extendedKeyUsage=clientAuth", ca=ca), ca), "another purpose")
        check(not is_trusted(certificate("a", subject, here, ca=ca, digest="sha1"), ca), "a weak signature")
        for other in (certificate("weak", subject, is_ca, curve="P-192"), certificate("clients", subject, is_ca, "extendedKeyUsage=clientAuth"),
                      certificate("odd", subject, is_ca, "1.2.3.4=critical,ASN1:NULL")):
            check(not is_trusted(certificate("a", subject, here, ca=other), other), f"the CA {other[0].stem}")


@starts_itself
def test_a_webhook_behind_a_service(s):
    start_in_own_network(s)
    hooks = Webhooks(s, POD_IP, "DNS:hook.default.svc")
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "hook"}, "spec": {"selector": {"a": "b"}, "ports": [{"port": 443}]}})
    hooks.add("validating", "v", lambda r: denies("reached"), rule("configmaps"),
              clientConfig={"service": {"namespace": "default", "name": "hook", "path": "/v"}, "caBundle": ca_bundle(s)})
    refused(s.put_map("m", {}), 500, 'no endpoints available for service "hook"')
    created(s, f"{DEFAULT}/endpoints", {"metadata": {"name": "hook"},
                                        "subsets": [{"addresses": [{"ip": POD_IP}], "ports": [{"port": hooks.port}]}]})
    refused(s.put_map("m", {}), 400, "reached")


def next_second():
    """Waits for the next second, and returns it as a timestamp."""
    time.sleep(1.05 - time.time() % 1)
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def withhold_body(s, method, path, body, content_type="application/json"):
    """Sends the headers of a request. Returns a function that sends the body, and returns the answer."""
    connection, text = s.connect(), json.dumps(body).encode()
    connection.request(method, path, None, {"Content-Type": content_type, "Content-Length": len(text)})
    time.sleep(0.05)

    def finish():
        connection.send(text)
        response = connection.getresponse()
        check(response.status < 300, f"{method} {path}: {response.status}")
        return json.load(response)
    return finish


def pod_with_finalizer(name):
    return {**POD, "metadata": {"name": name, "finalizers": ["example.com/keep"]}}


def test_a_withheld_body_backdates_nothing(s):
    for name in "abc":
        created(s, PODS, pod_with_finalizer(name))
    held = [withhold_body(s, "DELETE", f"{PODS}/a", {}), withhold_body(s, "POST", f"{PODS}/b/eviction", {"metadata": {"name": "b"}}),
            withhold_body(s, "DELETE", PODS, {}), withhold_body(s, "POST", PODS, POD)]
    now = next_second()
    for finish in held:
        finish()
    pods = [pod["metadata"] for pod in s.call("GET", PODS).json()["items"]]
    equal([pod["name"] for pod in pods if pod.get("deletionTimestamp", pod["creationTimestamp"]) >= now], list("abcp"), "the current timestamps")


def test_a_slow_webhook_is_called_once_and_backdates_no_deletion(s):
    times = []
    Webhooks(s).add("validating", "slow", lambda request: times.append(next_second()), rule("pods"))
    created(s, PODS, pod_with_finalizer("p"))
    deleted = s.call("DELETE", f"{PODS}/p").json()["metadata"]["deletionTimestamp"]
    check(len(times) == 2 and deleted >= times[1], f"deleted at {deleted}, after calls at {times}")


def test_a_delayed_write_does_not_subtract_an_overdue_pod_from_a_quota(s):
    quota, release = f"{DEFAULT}/resourcequotas/q", {"metadata": {"finalizers": None}}
    for name in "ab":
        created(s, PODS, pod_with_finalizer(name))
    created(s, f"{DEFAULT}/resourcequotas", {"metadata": {"name": "q"}, "spec": {"hard": {"pods": "2"}}})
    # This is the result of a recount that has found two other pods.
    patch(s, f"{quota}/status", {"status": {"hard": {"pods": "2"}, "used": {"pods": "2"}}})

    def make_overdue(name):
        next_second()
        s.call("DELETE", f"{PODS}/{name}")

    finish = withhold_body(s, "PATCH", f"{PODS}/a", release, "application/merge-patch+json")
    make_overdue("a")
    finish()
    Webhooks(s).add("validating", "slow", lambda request: make_overdue("b"), rule("pods", "UPDATE"))
    patch(s, f"{PODS}/b", release)
    equal((s.call("GET", PODS).json()["items"], s.call("GET", quota).json()["status"]["used"]), ([], {"pods": "2"}), "the pods and the usage")


if __name__ == "__main__":
    main(globals())
