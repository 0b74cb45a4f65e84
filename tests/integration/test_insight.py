"""The endpoints below /insight/v1 and their commands: above all, that each caller sees only what it may read."""
from urllib.parse import urlencode

from backends import *

RBAC = "/apis/rbac.authorization.k8s.io/v1"


def ask(s, endpoint, user=None, status=200, groups=None, **query):
    headers = {"Impersonate-User": user} if user else {}
    answer = s.call("GET", f"/insight/v1/{endpoint}?{urlencode(query)}", headers={**headers, **({"Impersonate-Group": groups} if groups else {})})
    equal(answer.status, status, f"{endpoint} {query} as {user}: {answer.body[:300]}")
    return answer.json()


def make(s, resource, ns, name, group="/api/v1", metadata=None, **fields):
    path = f"{group}/namespaces/{ns}/{resource}" if ns else f"{group}/{resource}"
    return created(s, path, {"metadata": {"name": name, **(metadata or {})}, **fields})


def grant(s, name, ns, resources, verbs=("list",), names=(), user=None):
    """Gives the user a role in the namespace, or in the cluster, and waits until it has an effect."""
    role, user = "Role" if ns else "ClusterRole", user or name
    make(s, role.lower() + "s", ns, name, RBAC, rules=[{"apiGroups": ["*"], "resources": resources, "verbs": list(verbs), "resourceNames": list(names)}])
    make(s, role.lower() + "bindings", ns, name, RBAC, subjects=[{"kind": "User", "name": user}], roleRef={"kind": role, "name": name})
    resource, _, subresource = resources[0].partition("/")
    review = {"spec": {"user": user, "resourceAttributes": {"verb": verbs[0], "resource": resource, "subresource": subresource, "namespace": ns,
                                                            "name": names[0] if names else ""}}}
    wait_until(f"{user} has the role", 30, lambda: created(s, "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["status"]["allowed"], 0.01)


def test_requests_are_authenticated_checked_and_audited(s):
    check("who-can" in [one["name"] for one in s.call("GET", "/insight/v1", headers={"Impersonate-User": "eve"}).json()["endpoints"]], "the index")
    path = "/insight/v1/who-can?verb=get&kind=pods"
    equal(s.call("GET", path, context=s.tls(None)).status, 401, "a stranger")
    equal(s.call("GET", path, headers={"Impersonate-User": "system:anonymous"}).status, 403, "the anonymous user")
    equal([s.call("POST", path, {}).status, s.call("GET", "/insight/v1/nothing").status], [405, 404], "a wrong method and a wrong name")
    for query in ({"verb": "get"}, {"verb": "get", "kind": "nothings"}, {"verb": "get", "kind": "pods", "other": "1"}):
        ask(s, "who-can", status=400, **query)
    answer = s.call("GET", path, headers={"Impersonate-User": "eve"})
    check(answer.headers["X-Kubernetes-Pf-Flowschema-Uid"], "flow control sees the request")
    events = s.call("GET", "/audit/v1/events?reads&user=eve").json()["items"]
    equal([event["requestURI"] for event in events if event["auditID"] == answer.headers["Audit-Id"]], [path], "the audit log")


def test_who_can_uses_only_the_bindings_and_roles_that_the_caller_may_read(s):
    def users(user=None, **query):
        answer = ask(s, "who-can", user, **{"verb": "delete", "kind": "cm", **query})
        return [(one["subject"]["name"], one["binding"]["kind"], *one.get("onlyNames", [])) for one in answer["grants"]
                if one["subject"]["kind"] == "User" and ":" not in one["subject"]["name"]]

    make(s, "namespaces", "", "shop")
    grant(s, "ann", "", ["configmaps"], ["delete"])
    grant(s, "ben", "shop", ["configmaps", "nodes"], ["delete"])
    grant(s, "cy", "default", ["configmaps"], ["delete"], ["one"])
    grant(s, "dee", "shop", ["pods/exec"], ["create"])
    ann, ben = ("ann", "ClusterRoleBinding"), ("ben", "RoleBinding")
    equal(users(), [ann, ben, ("cy", "RoleBinding", "one")], "all namespaces")
    equal(users(namespace="default", name="one"), [ann, ("cy", "RoleBinding")], "a name")
    equal(users(namespace="default", name="two"), [ann], "another name")
    equal(users(kind="nodes", namespace="shop"), [], "a RoleBinding does not open nodes")
    equal(users(verb="create", kind="pods/exec"), [("dee", "RoleBinding")], "a subresource")
    equal(ask(s, "who-can", "eve", verb="delete", kind="cm"), {
        "grants": [], "notSearched": [f"{kind}.rbac.authorization.k8s.io" for kind in ("clusterrolebindings", "rolebindings")],
        "partlySearched": [], "cut": False}, "a user without roles")
    grant(s, "eve", "shop", ["rolebindings"])
    equal(users("eve"), [], "bindings without their roles")
    grant(s, "eve-roles", "shop", ["roles"], user="eve")
    equal(users("eve"), [ben], "one namespace")


main(globals())
