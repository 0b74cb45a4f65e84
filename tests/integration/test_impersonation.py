"""Constrained impersonation allows only the named identities, and only for the named requests."""
from backends import *
from test_revocation import CHECK_SECONDS, RBAC, add_pod, bind, secrets, watch

PODS = "/api/v1/namespaces/default/pods"
JANE = {"Impersonate-User": "jane"}


def identity(mode, resource, *names):
    return {"apiGroups": ["authentication.k8s.io"], "resources": [resource], "verbs": [f"impersonate:{mode}"], "resourceNames": names}


def on(mode, verb, *resources):
    return {"apiGroups": [""], "resources": resources, "verbs": [f"impersonate-on:{mode}:{verb}"]}


def grant(s, name, subject, *rules, ns=None):
    """Gives the rules to the subject, in a namespace or in the whole cluster."""
    created(s, f"{RBAC}/clusterroles", {"metadata": {"name": name}, "rules": rules})
    created(s, f"{RBAC}/namespaces/{ns}/rolebindings" if ns else f"{RBAC}/clusterrolebindings", {
        "metadata": {"name": name}, "subjects": [subject], "roleRef": {"kind": "ClusterRole", "name": name}})


def becomes_allowed(s, path, **how):
    wait_until(f"{path} is allowed", 30, lambda: s.call("GET", path, **how).status == 200, 0.01)


def test_only_the_named_user_and_requests_are_allowed(s):
    grant(s, "jane", {"kind": "User", "name": "jane"}, {"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]},
          {"nonResourceURLs": ["/store/*"], "verbs": ["get"]})
    bob = user(s, "bob", on("user-info", "get", "pods/exec"), identity("user-info", "users", "jane", "john"),
               {"nonResourceURLs": ["*"], "verbs": ["impersonate-on:user-info:get"]}, on("serviceaccount", "list", "secrets"))
    grant(s, "pods", {"kind": "User", "name": "bob"}, on("user-info", "list", "pods"), ns="default")
    becomes_allowed(s, PODS, context=bob, headers=JANE)
    equal(s.call("GET", "/api", context=bob, headers=JANE).status, 200, "discovery")
    equal(s.call("GET", "/store/v1/status", headers=JANE).status, 200, "the store, for an administrator as jane")
    for what, method, path, headers in (
            ("no impersonation", "GET", PODS, {}), ("another verb", "DELETE", PODS, JANE), ("a watch", "GET", f"{PODS}?watch=1", JANE),
            ("the verb of another mode", "GET", secrets(), JANE), ("all namespaces", "GET", "/api/v1/pods", JANE),
            ("a user without the permission", "GET", PODS, {"Impersonate-User": "john"}), ("another user", "GET", "/api", {"Impersonate-User": "x"}),
            ("a group", "GET", PODS, {**JANE, "Impersonate-Group": "g"}), ("a uid", "GET", PODS, {**JANE, "Impersonate-Uid": "1"}),
            ("an extra field", "GET", PODS, {**JANE, "Impersonate-Extra-a.io%2Fb": "1"}), ("a command", "GET", f"{PODS}/p/exec", JANE),
            ("insight", "GET", "/insight/v1", JANE), ("a search", "GET", "/insight/v1/find?q=a", JANE), ("the store", "GET", "/store/v1/status", JANE)):
        equal(s.call(method, path, context=bob, headers=headers).status, 403, what)
    check(b"cannot impersonate-on:user-info:list" in s.call("GET", secrets(), context=bob, headers=JANE).body, "the refusal names the missing verb")


def test_each_mode_covers_only_its_own_identities(s):
    node, account = {"Impersonate-User": "system:node:n"}, {"Impersonate-User": "system:serviceaccount:a:b"}
    group = {"Impersonate-Group": "g"}
    for mode, allowed in (("user-info", [JANE, {**JANE, **group}, {**JANE, "Impersonate-Extra-a.io%2Fb": "1"}]),
                          ("serviceaccount", [account]), ("arbitrary-node", [node]), ("associated-node", [])):
        sender = user(s, mode, identity(mode, "*"), {"nonResourceURLs": ["/api"], "verbs": [f"impersonate-on:{mode}:get"]})
        tried = [JANE, {**JANE, **group}, {**JANE, "Impersonate-Extra-a.io%2Fb": "1"}, {**JANE, "Impersonate-Extra-b": "1"},
                 {**JANE, "Impersonate-Group": "system:masters"}, node, {**node, **group}, account, {**account, **group}]
        equal([each for each in tried if s.call("GET", "/api", context=sender, headers=each).status != 403], allowed, mode)


def agent_on_node(s, *rules):
    """The headers of a ServiceAccount that has these rules, and whose pod runs on the node n."""
    created(s, "/api/v1/nodes", {"metadata": {"name": "n"}})
    add_pod(s, "agent")
    grant(s, "agent", {"kind": "ServiceAccount", "namespace": "default", "name": "default"}, *rules)
    token = created(s, "/api/v1/namespaces/default/serviceaccounts/default/token", {"spec": {
        "boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "agent"}}})["status"]["token"]
    return {"Authorization": f"Bearer {token}"}


def test_an_agent_impersonates_only_its_own_node(s):
    agent = agent_on_node(s, identity("associated-node", "nodes"), on("associated-node", "list", "pods"))
    path = "/api/v1/pods?fieldSelector=spec.nodeName="
    becomes_allowed(s, path + "n", context=s.tls(None), headers={**agent, "Impersonate-User": "system:node:n"})
    for node in "nm":
        equal(s.call("GET", path + "m", context=s.tls(None), headers={**agent, "Impersonate-User": f"system:node:{node}"}).status, 403, node)


def test_a_driver_reports_only_on_the_claims_of_its_own_node(s):
    claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims"
    agent = agent_on_node(s, {"apiGroups": ["resource.k8s.io"], "resources": ["resourceclaims/status"], "verbs": ["get", "patch"]},
                          {"apiGroups": ["resource.k8s.io"], "resources": ["resourceclaims/driver"], "verbs": ["associated-node:patch"]})
    how = {"context": s.tls(None), "headers": {**agent, "Content-Type": "application/merge-patch+json"}}
    device = {"driver": "a.io", "pool": "p", "device": "d"}
    for node, status in (("n", 200), ("m", 422)):
        created(s, claims, {"metadata": {"name": node}, "spec": {"devices": {"requests": [{"name": "r", "exactly": {"deviceClassName": "c"}}]}}})
        selector = {"nodeSelectorTerms": [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}]}
        allocation = {"nodeSelector": selector, "devices": {"results": [{"request": "r", **device}]}}
        equal(patch(s, f"{claims}/{node}/status", {"status": {"allocation": allocation}}).status, 200, "the allocation")
        becomes_allowed(s, f"{claims}/{node}/status", **how)
        equal(s.call("PATCH", f"{claims}/{node}/status", {"status": {"devices": [device]}}, **how).status, status, node)


def test_a_watch_ends_with_the_permission_for_its_request(s):
    bind(s, "jane")
    rules = [identity("user-info", "users"), on("user-info", "list", "secrets"), on("user-info", "watch", "secrets")]
    kept, lost = (watch(s, context=user(s, name, *rules), headers=JANE) for name in ("kept", "lost"))
    equal(patch(s, f"{RBAC}/clusterroles/lost", {"rules": rules[:2]}).status, 200, "the change of the role")
    user(s, "later", *rules)  # Roles take effect in their order.
    time.sleep(CHECK_SECONDS)
    created(s, secrets(), {"metadata": {"name": "s"}})
    equal((bool(kept.next()), bool(lost.next())), (True, False), "the watches that get an event")


if __name__ == "__main__":
    main(globals())
