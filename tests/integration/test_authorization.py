"""The api-server does only what it has authorized, however a request is spelled."""
import itertools

from backends import *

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


main(globals())
