"""The api-server does only what it has authorized, however a request is spelled."""
import concurrent.futures
import itertools

from backends import *
from test_authorities import listens, running
from test_clients import rss_mib
from test_daemons import arguments
from test_webhooks import Webhooks, rule
from test_hardening import get

SECRETS = "namespaces/default/secrets"


def test_a_right_to_one_name_reaches_no_other_object(s):
    bob = user(s, "bob", {"apiGroups": [""], "resources": ["podtemplates"], "verbs": ["get"]},
               {"apiGroups": [""], "resources": ["secrets"], "verbs": ["*"], "resourceNames": ["mine"]})
    other = created(s, f"/api/v1/{SECRETS}", {"metadata": {"name": "mine2"}})
    methods = ["LIST", "list", "WATCH", "DELETECOLLECTION", "CREATE", "UPDATE", "delete", "GET", "DELETE"]
    paths = [f"{SECRETS}/mine", f"watch/{SECRETS}/mine", SECRETS]
    selectors = ["", "metadata.name%3Dmine", "metadata.name%3Dmine2", "metadata.name%3Dmine,metadata.name%3Dmine2"]
    for method, path, selector in itertools.product(methods, paths, selectors):
        answer = s.call(method, f"/api/v1/{path}?timeoutSeconds=1&fieldSelector={selector}", context=bob)
        check(other["metadata"]["uid"].encode() not in answer.body, f"{method} {path} {selector} shows the other Secret")
        check(method in ("GET", "DELETE") or answer.status in (403, 405), f"{method} {path}: {answer.status}")
    equal(s.call("GET", f"/api/v1/{SECRETS}/mine2").json(), other, "the other Secret")


def test_a_custom_kind_called_namespaces_belongs_to_its_namespace(s):
    created(s, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {"metadata": {"name": "namespaces.bus.io"}, "spec": {
        "group": "bus.io", "scope": "Namespaced", "names": {"plural": "namespaces", "kind": "Namespace"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]}})
    created(s, "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings", {
        "metadata": {"name": "bob"}, "subjects": [{"kind": "User", "name": "bob"}], "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}})

    def status(path):
        return s.call("GET", path, headers={"Impersonate-User": "bob"}).status

    wait_until("bob has the role", 30, lambda: status("/api/v1/namespaces/default") == 200, 0.02)
    equal(status("/apis/bus.io/v1/namespaces/kube-system/namespaces/default"), 403, "an object in another namespace")
    wait_until("bob lists his own objects", 30, lambda: status("/apis/bus.io/v1/namespaces/default/namespaces") == 200, 0.02)


def deny_unless(s, group, resource, operation, expression):
    admission, name = "/apis/admissionregistration.k8s.io/v1", resource.replace("/", "-")
    rules = [{"apiGroups": [group], "apiVersions": ["v1"], "resources": [resource], "operations": [operation]}]
    created(s, f"{admission}/validatingadmissionpolicies", {"metadata": {"name": name}, "spec": {
        "matchConstraints": {"resourceRules": rules}, "validations": [{"expression": expression}]}})
    created(s, f"{admission}/validatingadmissionpolicybindings", {"metadata": {"name": name}, "spec": {"policyName": name, "validationActions": ["Deny"]}})


def test_a_namespace_cannot_forge_the_label_with_its_name(s):
    forged = {"kubernetes.io/metadata.name": "kube-system"}
    made = created(s, "/api/v1/namespaces", {"metadata": {"generateName": "n-", "labels": forged}})["metadata"]
    equal(list(made["labels"].values()), [made["name"]], "a generated name")
    for path in ("/api/v1/namespaces/default", "/api/v1/namespaces/default/status"):
        s.call("PATCH", f"{path}?fieldManager=m&force=true", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "", "labels": forged}},
               {"Content-Type": "application/apply-patch+yaml"})
        equal(list(s.call("GET", path).json()["metadata"]["labels"].values()), ["default"], path)


def test_admission_sees_the_true_target_and_the_defaults_of_a_token(s):
    deny_unless(s, "", "serviceaccounts/token", "CREATE", "object.metadata.namespace == 'sandbox' || object.spec.?expirationSeconds.orValue(0) <= 600")
    for metadata, spec, status in (({"namespace": "sandbox"}, {}, 400), ({"name": "other"}, {}, 400), ({}, {}, 422), ({}, {"expirationSeconds": 600}, 201)):
        equal(s.call("POST", "/api/v1/namespaces/default/serviceaccounts/default/token", {"metadata": metadata, "spec": spec}).status, status, f"{metadata} {spec}")


def test_another_version_does_not_bypass_a_policy(s):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    created(s, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {"metadata": {"name": "ts.x.io"}, "spec": {
        "group": "x.io", "scope": "Cluster", "names": {"plural": "ts", "kind": "T"},
        "versions": [{"name": name, "served": True, "storage": name == "v2", "schema": schema} for name in ("v1", "v2")],
        "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": {"url": "https://127.0.0.1:1"}}}}})
    wait_until("the kind is served", 30, lambda: s.call("GET", "/apis/x.io/v2/ts").status == 200, 0.02)
    deny_unless(s, "x.io", "ts", "CREATE", "!has(object.root)")
    answer = s.call("POST", "/apis/x.io/v2/ts", {"apiVersion": "x.io/v2", "kind": "T", "metadata": {"name": "a"}, "renamedRoot": True})
    check(answer.status == 422 and b"failed to convert object version" in answer.body, answer.body)


def test_the_right_to_impersonate_accounts_covers_no_malformed_name(s):
    bob = user(s, "bob", {"apiGroups": [""], "resources": ["serviceaccounts"], "verbs": ["impersonate"]})
    for name, status in (("a:b", 200), ("a", 403), ("a:", 403), ("a:b:c", 403), ('a:"', 403), ("a.b:c", 403), ("a:" + "b" * 254, 403)):
        equal(s.call("GET", "/api", headers={"Impersonate-User": f"system:serviceaccount:{name}"}, context=bob).status, status, name)


def test_a_webhook_decides_all_checks_that_roles_leave_open(s):
    bob, verbs = user(s, "bob", {"apiGroups": [""], "resources": ["podtemplates"], "verbs": ["list"]}), set()
    specs = start_authorizer(s, lambda asked: {"allowed": asked["verb"] in verbs}, "--authorization-mode=Node,RBAC,Webhook", "--authorization-webhook-version=v1",
                             "--authorization-webhook-cache-authorized-ttl=0s", "--authorization-webhook-cache-unauthorized-ttl=0s")
    equal((s.call("GET", "/api/v1/podtemplates", context=bob).status, specs), (200, []), "a role is enough")
    role = {"metadata": {"name": "r"}, "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]}
    apply = ("PATCH", f"{MAPS}/m?fieldManager=m", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "m"}}, {"Content-Type": "application/apply-patch+yaml"})
    for needed, request in ((["list"], ("GET", MAPS)), (["patch", "create"], apply),
                            (["escalate"], ("POST", "/apis/rbac.authorization.k8s.io/v1/clusterroles", role)),
                            (["impersonate"], ("GET", MAPS, None, {"Impersonate-User": "jane", "Impersonate-Group": "g"}))):
        for verb in needed:
            equal(s.call(*request, context=bob).status, 403, f"without {verb}")
            verbs.add(verb)
        check(s.call(*request, context=bob).status < 300, f"with {needed}")
    equal(specs[-1], {"user": "jane", "groups": ["g", "system:authenticated"],
                      "resourceAttributes": {"namespace": "default", "verb": "list", "version": "v1", "resource": "configmaps"}}, "the review")
    review = {"spec": {"user": "x", "extra": {"k": ["v"]}, "resourceAttributes": {"verb": "list", "resource": "pods"}}}
    check(created(s, "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["status"]["allowed"] and specs[-1]["extra"] == {"k": ["v"]}, specs[-1])
    asked = len(specs)
    equal((s.call("GET", "/store/v1/snapshot", context=bob).status, len(specs)), (403, asked), "the webhook cannot open the store")
    deny_unless(s, "", "configmaps", "CREATE", "!authorizer.group('').resource('pods').check('list').allowed()")
    equal(s.put_map("n", {}, context=bob).status, 422, "a policy waits for the decision")


def test_a_webhook_before_the_roles_can_deny_and_fails_closed(s):
    bob = user(s, "bob", {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get"]})
    answers = {"denied": {"denied": True, "reason": "frozen"}, "open": {}, "broken": {"denied": "yes"}}
    specs = start_authorizer(s, lambda asked: answers[asked["name"]], "--authorization-mode=Node,Webhook,RBAC")
    for name, status in 2 * [("denied", 403), ("open", 404), ("broken", 500)]:
        answer = s.call("GET", f"{MAPS}/{name}", context=bob)
        equal((answer.status, b": frozen" in answer.body), (status, name == "denied"), name)
    equal(s.call("GET", f"{MAPS}/broken").status, 404, "administrators need no webhook")
    equal(s.call("GET", f"{MAPS}/broken", headers={"Impersonate-User": "system:kube-controller-manager"}).status, 404, "controllers need no webhook")
    review = {"spec": {"user": "x" * 100_000, "resourceAttributes": {"name": "open"}}}
    equal(s.call("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review).status, 403, "a huge review is not sent")
    equal([spec["group"] for spec in specs], 4 * [["system:authenticated"]], "only failures are asked again, in v1beta1")


def test_the_webhook_is_asked_again_for_an_open_watch(s):
    allowed = {"kept", "lost"}
    start_authorizer(s, lambda asked: {"allowed": asked["name"] in allowed}, "--authorization-mode=Node,RBAC,Webhook",
                     "--authorization-webhook-cache-authorized-ttl=0s")
    kept, lost = (Watch(s, f"{MAPS}?watch=1&fieldSelector=metadata.name={name}", headers={"Impersonate-User": "bob"}) for name in ("kept", "lost"))
    allowed.remove("lost")
    time.sleep(1.05)
    s.put_map("kept", {}), s.put_map("lost", {})
    equal((kept.next()["type"], lost.next()), ("ADDED", None), "the events")


def test_the_webhook_is_asked_again_for_a_request_with_a_late_body(s):
    allowed, connections = {"kept": True, "lost": True, "broken": True}, {}
    start_authorizer(s, lambda asked: {"allowed": allowed[asked["name"]]}, "--authorization-mode=Node,RBAC,Webhook",
                     "--authorization-webhook-cache-authorized-ttl=1s")
    for name in allowed:
        equal(s.call("DELETE", f"{MAPS}/{name}", headers={"Impersonate-User": "bob"}).status, 404, "a request that fills the cache")
        connections[name] = s.connect()
        connections[name].request("DELETE", f"{MAPS}/{name}", headers={"Impersonate-User": "bob", "Content-Type": "application/json", "Content-Length": "2"})
    allowed.update(lost=False, broken="yes")
    time.sleep(1.2)
    for connection in connections.values():
        connection.send(b"{}")
    equal([connection.getresponse().status for connection in connections.values()], [404, 403, 500], "the answers")
    events = s.call("GET", "/audit/v1/events?resource=configmaps&name=broken").json()["items"]
    equal([(event["responseStatus"]["code"], event["annotations"]["authorization.k8s.io/decision"]) for event in events],
          [(404, "allow"), (500, "allow")], "a failure is not audited as a refusal")


def test_the_webhook_is_asked_again_for_a_write_that_continues_on_a_worker(s):
    allowed = {"kept": True, "lost": True}
    start_authorizer(s, lambda asked: {"allowed": allowed[asked["name"]]}, "--authorization-mode=Node,RBAC,Webhook",
                     "--authorization-webhook-cache-authorized-ttl=0s")

    def hold(request):
        allowed[request["name"]] = request["name"] == "kept"
        time.sleep(1.05)

    for name in allowed:
        s.put_map(name, {})
    Webhooks(s).add("validating", "hold", hold, rule("configmaps", "DELETE"), timeoutSeconds=30)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        answers = pool.map(lambda name: s.call("DELETE", f"{MAPS}/{name}", headers={"Impersonate-User": "bob"}).status, ["kept", "lost"])
    equal((list(answers), [s.call("GET", f"{MAPS}/{name}").status for name in allowed]), ([200, 403], [404, 200]), "the answers and the objects")


def test_a_request_impersonates_only_one_user(s):
    for parts, status in (("User Uid Group Group Extra-a Extra-a", b"200"), ("User user", b"400"), ("User Uid Uid", b"400")):
        headers = "".join(f"Impersonate-{part}: a\r\n" for part in parts.split())
        equal(s.exchange(f"GET /version HTTP/1.1\r\nHost: x\r\nConnection: close\r\n{headers}\r\n".encode()).split()[1], status, parts)


def test_the_subjects_of_a_binding_do_not_copy_a_long_role_name(s):
    rbac, long = "/apis/rbac.authorization.k8s.io/v1/namespaces/default", "r" * 1023

    def review(name, verb="get"):
        spec = {"user": name, "resourceAttributes": {"namespace": "default", "resource": "pods", "verb": verb}}
        return created(s, "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": spec})["status"]

    def growth_mib(prefix, role):
        before = rss_mib(s)
        for i in range(20):
            created(s, f"{rbac}/rolebindings", {"metadata": {"name": f"{prefix}{i}"}, "roleRef": {"kind": "Role", "name": role},
                                                "subjects": [{"kind": "User", "name": f"{prefix}{i}-{k}"} for k in range(2000)]})
        wait_until("the bindings apply", 30, lambda: review(f"{prefix}19-0")["allowed"])
        return rss_mib(s) - before

    for role, verb in (("short", "get"), (long + "a", "get"), (long + "b", "delete")):
        created(s, f"{rbac}/roles", {"metadata": {"name": role}, "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": [verb]}]})
    with_short, with_long = growth_mib("s", "short"), growth_mib("l", long + "a")
    check(with_long < with_short + 18, f"{with_long} MiB with a long name, and {with_short} MiB with a short one")
    check(long + "a" in review("l0-0")["reason"], "the reason names the role")
    check(not review("l0-0", "delete")["allowed"], "a similar name is another role")
    for path, name in (("rolebindings/l0", "l0-0"), (f"roles/{long}a", "l1-0")):
        s.call("DELETE", f"{rbac}/{path}")
        wait_until(f"{name} loses the role", 30, lambda: not review(name)["allowed"])


def test_the_right_to_bind_one_role_covers_no_other(s):
    group = "rbac.authorization.k8s.io"
    bob = user(s, "bob", {"apiGroups": [group], "resources": ["rolebindings", "roles"], "verbs": ["create"]},
               {"apiGroups": [group], "resources": ["clusterroles"], "verbs": ["bind"], "resourceNames": ["one"]})
    local, rules = f"/apis/{group}/v1/namespaces/default", [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}]
    for kind, name, status in (("ClusterRole", "one", 201), ("ClusterRole", "other", 403), ("Role", "one", 403)):
        created(s, f"{local}/roles" if kind == "Role" else f"/apis/{group}/v1/clusterroles", {"metadata": {"name": name}, "rules": rules})
        binding = {"metadata": {"generateName": "b-"}, "roleRef": {"kind": kind, "name": name}, "subjects": [{"kind": "User", "name": "jane"}]}
        equal(s.call("POST", f"{local}/rolebindings", binding, context=bob).status, status, f"a binding to the {kind} {name}")
    equal(s.call("POST", f"{local}/roles", {"metadata": {"name": "copy"}, "rules": rules}, context=bob).status, 403, "a role with the same rules")


def test_openapi_needs_a_permission(s):
    def statuses():
        return {s.call("GET", f"/openapi/{path}", headers={"Impersonate-User": "bob"}).status for path in ("v2", "v3", "v3/api/v1")}

    equal(statuses(), {200}, "with the default roles")
    equal(patch(s, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/system:discovery", {"subjects": []}).status, 200, "a patch")
    wait_until("all documents are forbidden", 30, lambda: statuses() == {403})


def test_each_subresource_of_nodes_opens_one_path_of_the_kubelet(s):
    paths, port = {"stats": "/stats/summary", "pods": "/pods", "healthz": "/healthz", "metrics": "/metrics/resource"}, free_port()
    # The kubelet delays each refusal, so the requests run in parallel.
    with running(arguments(s, "kubelet", port=port)), concurrent.futures.ThreadPoolExecutor(16) as pool:
        users = {name: user(s, name, {"apiGroups": [""], "resources": [f"nodes/{name}"], "verbs": ["get"]}) for name in paths}
        wait_until("the kubelet listens", 30, lambda: listens(port))
        answers = {(name, path): pool.submit(get, port, path, users[name]) for name in paths for path in paths.values()}
        for (name, path), answer in answers.items():
            equal(answer.result(), 200 if path == paths[name] else 403, f"{path} with nodes/{name}")


@starts_itself
def test_a_flag_denies_external_ips_to_all_users(s):
    def change(*addresses):
        return s.call("PATCH", f"{services}/old", {"spec": {"externalIPs": addresses}}, {"Content-Type": "application/merge-patch+json"}).status

    code, lines = s.run_once("--enable-admission-plugins=AlwaysPullImages")
    check(code == 1 and 'there is no plugin "AlwaysPullImages"' in lines[-1], lines)
    s.start()
    services, spec = "/api/v1/namespaces/default/services", {"ports": [{"port": 80}], "externalIPs": ["192.0.2.1", "192.0.2.2"]}
    created(s, services, {"metadata": {"name": "old"}, "spec": spec})
    restart_with(s, "--enable-admission-plugins=NodeRestriction,DenyServiceExternalIPs")
    refused = s.call("POST", services, {"metadata": {"name": "new"}, "spec": spec})
    equal((refused.status, refused.json()["message"]), (403, 'services "new" is forbidden: Use of external IPs is denied by admission control'),
          "a new Service of the administrator")
    equal([change("192.0.2.1", "192.0.2.3"), change("192.0.2.2"), change("192.0.2.1"), change()], [403, 200, 403, 200], "changes of the addresses")


main(globals())
