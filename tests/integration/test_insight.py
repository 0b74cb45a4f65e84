"""The endpoints below /insight/v1 and their commands: above all, that each caller sees only what it may read."""
import random
from urllib.parse import urlencode

from backends import *

RBAC = "/apis/rbac.authorization.k8s.io/v1"
WIDGET = {"apiVersion": "a.io/v1", "kind": "Widget"}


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
    # The audit log keeps only the start of a long query, so padding would hide the rest.
    for padding in ("pretty=" + "x" * 5000, "pretty&" * 700):
        equal(s.call("GET", path.replace("?", f"?{padding}&")).status, 400, "a query that the audit log cannot hold")
    answer = s.call("GET", path, headers={"Impersonate-User": "eve"})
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
    grant(s, "decoys", "shop", ["secrets"], ["get"], [f"n{i}" for i in range(20)] + ["db"])
    patch(s, RBAC + "/namespaces/shop/rolebindings/decoys", {"subjects": [{"kind": "User", "name": "eve", "namespace": "kube-system"}]})
    lines = coxctl(s, "who-can", "get", "secrets", "-n", "shop")[1]
    check(any(line.startswith("User eve shop") and "n19 and 1 more)" in line for line in lines), f"the decoys: {lines}")


def pod(s, ns, name, status=None, labels=None, owner=None, **spec):
    made = make(s, "pods", ns, name, metadata={"labels": labels or {}, **owned_by(owner)}, spec={"containers": [{"name": "c", "image": "nginx:1"}], **spec})
    if status:
        equal(patch(s, f"/api/v1/namespaces/{ns}/pods/{name}/status", {"status": status}).status, 200, "the status")
    return made


def owned_by(owner):
    return {"ownerReferences": [{"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner["metadata"]["name"],
                                 "uid": owner["metadata"]["uid"]}]} if owner else {}


def running(restarts=0, waiting=None):
    state = {"waiting": {"reason": waiting}} if waiting else {"running": {}}
    return {"phase": "Running", "conditions": [{"type": "Ready", "status": "False" if waiting else "True"}],
            "containerStatuses": [{"name": "c", "image": "i", "imageID": "", "ready": not waiting, "restartCount": restarts, "state": state}]}


def define_widgets(s):
    version = {"name": "v1", "served": True, "storage": True, "additionalPrinterColumns": [{"name": "Size", "type": "string", "jsonPath": ".size"}],
               "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}
    make(s, "customresourcedefinitions", "", "widgets.a.io", "/apis/apiextensions.k8s.io/v1", spec={
        "group": "a.io", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"},
        "versions": [version, {**version, "name": "v2", "storage": False}]})
    wait_until("widgets are served", 30, lambda: s.call("GET", "/apis/a.io/v1/widgets").status == 200, 0.01)


def found(s, word, user=None, **query):
    return sorted(f"{one['kind']} {one.get('namespace', '')}/{one['name']}" for one in ask(s, "find", user, q=word, **query)["results"])


def coxctl(s, *words):
    command = [pathlib.Path(s.binary).with_name("coxctl"), *words, "--kubeconfig", s.data / "kubeconfig/admin.conf"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60)
    return done.returncode, [" ".join(line.split()) for line in done.stdout.splitlines()], done.stderr


def test_each_caller_finds_and_counts_only_what_it_may_read(s):
    def counts(user):
        return {one["resource"]: one["count"] for one in ask(s, "overview", user)["kinds"] if one["resource"] in ("configmaps", "widgets.a.io", "nodes")}

    define_widgets(s)
    make(s, "nodes", "", "zebra-node")
    for ns in ("a", "a-b"):
        make(s, "namespaces", "", ns)
        make(s, "widgets", ns, "w", "/apis/a.io/v1", **WIDGET, size="zebra")
        for name in ("one", "two"):
            make(s, "configmaps", ns, name, data={"k": "a Zebra"})
    equal(len(found(s, "zebra")), 7, "the administrator finds each object once")
    equal([ask(s, "view", kind=kind)["total"] for kind in ("widgets", "nodes")], [2, 1], "the administrator fills the cache")
    grant(s, "lister", "a", ["configmaps", "widgets", "nodes"])
    grant(s, "getter", "", ["configmaps"], ["get"])
    grant(s, "named", "a-b", ["configmaps"], ["get"], ["two", "missing"])
    grant(s, "wide", "", ["widgets"])
    for user, wanted, counted in (("nobody", [], {}), ("getter", [], {}), ("named", ["ConfigMap a-b/two"], {"configmaps": 1}),
                                  ("lister", ["ConfigMap a/one", "ConfigMap a/two", "Widget a/w"], {"configmaps": 2, "widgets.a.io": 1}),
                                  ("wide", ["Widget a-b/w", "Widget a/w"], {"widgets.a.io": 2})):
        equal((found(s, "zebra", user), ask(s, "find", user, q="zebra")["found"], counts(user)), (wanted, len(wanted), counted), user)
        for kind in ("configmaps", "widgets.a.io", "nodes"):
            view = ask(s, "view", user, kind=kind)
            equal([view["total"], view["matched"], sum(view["health"].values()), len(view["rows"])], 4 * [counted.get(kind, 0)], f"{kind} of {user}")
    answer = ask(s, "find", "lister", q="zebra")
    equal((answer["partlySearched"], {"secrets", "nodes"} <= set(answer["notSearched"])), (["configmaps", "widgets.a.io"], True), "the notes")
    equal(found(s, "zebra", "lister", namespace="a-b"), [], "another namespace")
    equal(found(s, "zebra", "lister", namespace="a", kinds="nodes"), [], "a RoleBinding does not open nodes")
    equal(ask(s, "view", "lister", kind="cm", namespace="a-b"), ask(s, "view", "lister", kind="cm", namespace="none"), "an empty and a hidden namespace")
    for name in ("one", "missing"):
        ask(s, "tree", "lister", 403, kind="cm", namespace="a-b", name=name)
    ask(s, "tree", "getter", kind="cm", namespace="a", name="one")
    equal(s.call("DELETE", f"{RBAC}/namespaces/a/rolebindings/lister").status, 200, "the revocation")
    wait_until("the permission ends", 30, lambda: not found(s, "zebra", "lister"), 0.01)


def test_values_of_secrets_are_neither_searched_nor_returned(s):
    canary, encoded = "canary-123", base64.b64encode(b"canary-123").decode()
    applied = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps({"stringData": {"password": canary}})}
    make(s, "secrets", "default", "db", metadata={"annotations": applied}, stringData={"password": canary})
    equal([found(s, word, kinds="secrets") for word in (canary, encoded[:8], "password")], [[], [], ["Secret default/db"]], "only keys are found")
    answers = [ask(s, "find", q="password"), ask(s, "view", kind="secrets"), ask(s, "tree", kind="secret", namespace="default", name="db")]
    check(canary not in str(answers) and encoded not in str(answers), answers)
    pod(s, "default", "p", nodeName="n", imagePullSecrets=[{"name": "db"}])
    for user, groups in (("system:node:n", "system:nodes"), ("system:coxswain-ingress", None)):
        equal(found(s, "password", user, groups=groups), [], user)
        ask(s, "tree", user, 403, groups, kind="secret", namespace="default", name="db")


def test_the_authorization_webhook_can_allow_deny_and_fail(s):
    make(s, "configmaps", "default", "zebra")
    make(s, "serviceaccounts", "default", "zebra")
    make(s, "secrets", "default", "zebra")
    make(s, "endpoints", "default", "zebra")
    grant(s, "bob", "", ["configmaps", "serviceaccounts", "secrets"])
    verdicts = {"configmaps": {"denied": True}, "endpoints": {"allowed": True}, "secrets": {"denied": "broken"}}
    specs = start_authorizer(s, lambda asked: verdicts.get(asked["resource"], {}), "--authorization-mode=Node,Webhook,RBAC")
    equal(found(s, "zebra", "bob"), ["Endpoints default/zebra", "ServiceAccount default/zebra"], "the decisions")
    verdicts.clear()
    grant(s, "many", "default", ["configmaps"], ["get"], [f"m{i:03}" for i in range(150)])
    connection = s.connect()
    for i in range(150):
        s.put_map(f"m{i:03}", {}, connection=connection)
    specs.clear()
    names = found(s, "m", "many", kinds="cm", namespace="default", limit=200)
    equal((names[0], len(names) < 100, len(specs)), ("ConfigMap default/m000", True, 100), "further questions fail closed")


def test_find_ranks_its_results_and_says_where_they_matched(s):
    pod(s, "default", "other", {"podIP": "10.1.2.3"}, labels={"app": "cart"})
    pod(s, "default", "cart-1", {"podIP": "10.1.2.30"})
    make(s, "configmaps", "default", "cart")
    equal(coxctl(s, "find", "CART"), (0, ["NAMESPACE OBJECT FIELD VALUE", "default configmap/cart metadata.name cart",
                                          "default pod/cart-1 metadata.name cart-1", "default pod/other metadata.labels[app] cart"], ""), "the table")
    equal([one["name"] for one in ask(s, "find", q="10.1.2.3")["results"]], ["other", "cart-1"], "the whole address first")
    code, lines, _ = coxctl(s, "find", "nginx", "--kind", "po,cm", "--limit", "1", "-o", "json")
    answer = json.loads("".join(lines))
    equal((code, answer["found"], answer["cut"], answer["results"][0]["matches"]),
          (0, 2, True, [{"type": "image", "field": "spec.containers[0].image", "value": "nginx:1"}]), "a cut answer")
    equal(coxctl(s, "find", "cart", "-n", "kube-system")[:2], (1, []), "nothing is found")
    check("Group system:masters * clusterrolebinding/cluster-admin clusterrole/cluster-admin" in coxctl(s, "who-can", "get", "pods")[1], "who-can")
    lines = coxctl(s, "who-can", "get,list,wach", "secrets")[1]
    for line in ("clusterrole/cluster-admin get,list,wach", "system:controller:resourcequota-controller list"):
        check(any(one.endswith(line) for one in lines), f"{line!r} ends a line of {lines}")


def test_the_tree_rolls_health_up_and_hides_what_the_caller_may_not_read(s):
    labels = {"app": "web"}
    volumes = [{"name": "a", "configMap": {"name": "settings"}}, {"name": "b", "secret": {"secretName": "extra", "optional": True}}]
    spec = {"replicas": 2, "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "c", "image": "i"}], "volumes": volumes}}}
    make(s, "configmaps", "default", "settings")
    deployment = make(s, "deployments", "default", "web", "/apis/apps/v1", spec=spec)
    replicas = make(s, "replicasets", "default", "web-1", "/apis/apps/v1", owned_by(deployment), spec=spec)
    for name, status in (("web-1-a", running()), ("web-1-b", running(3, "CrashLoopBackOff"))):
        pod(s, "default", name, status, labels, replicas, automountServiceAccountToken=False)
    make(s, "podtemplates", "default", "not-owned", template={**spec["template"], "metadata": {"name": "t", **owned_by(deployment)}})
    make(s, "configmaps", "kube-system", "stranger", metadata=owned_by(deployment))
    equal(coxctl(s, "tree", "deploy/web"), (0, [
        "OBJECT RELATION HEALTH STATUS", "deployment.apps/web progressing, failing below NotReady: 0 of 2 pods are ready",
        "├─ configmap/settings uses", "├─ secret/extra uses NotFound: it is optional",
        "└─ replicaset.apps/web-1 owned progressing, failing below NotReady: 0 of 2 pods are ready",
        "├─ pod/web-1-a owned healthy Running", "│ └─ serviceaccount/default uses", "└─ pod/web-1-b owned failing CrashLoopBackOff"], ""), "the tree")
    equal([one["name"] for one in ask(s, "tree", kind="pod", namespace="default", name="web-1-a")["owners"]], ["web-1", "web"], "the owners")
    cut = ask(s, "tree", kind="rs", namespace="default", name="web-1", children=1)
    equal((cut["cut"], cut["root"]["omitted"], cut["root"]["children"][0]["name"]), (True, 3, "web-1-b"), "the worst child is kept")

    def flat(node):
        return [f"{node['name']} {node['health'].get('reason', '')}".strip(), *(line for child in node.get("children", []) for line in flat(child))]

    for name, selector in (("web", labels), ("empty", {"app": "none"})):
        make(s, "services", "default", name, spec={"selector": selector, "ports": [{"port": 80}]})
    paths = [{"path": "/", "pathType": "Prefix", "backend": {"service": {"name": name, "port": {"number": 80}}}} for name in ("web", "empty", "gone")]
    make(s, "ingresses", "default", "shop", "/apis/networking.k8s.io/v1", spec={"rules": [{"http": {"paths": paths}}]})
    equal(flat(ask(s, "tree", kind="ing", namespace="default", name="shop")["root"]),
          ["shop", "web", "web-1-a Running", "default", "web-1-b CrashLoopBackOff", "empty NoPods", "gone NotFound"], "an Ingress")
    grant(s, "eve", "default", ["deployments", "services"])
    root = ask(s, "tree", "eve", kind="deploy", namespace="default", name="web")["root"]
    equal((flat(root), root["worst"]), (["web NotReady", "settings Forbidden", "extra Forbidden"], "progressing"), "hidden objects")
    equal(flat(ask(s, "tree", "eve", kind="svc", namespace="default", name="empty")["root"]), ["empty"], "hidden pods")


def test_view_and_overview_follow_changes(s):
    def names(kind="pods", **query):
        return [row["name"] for row in ask(s, "view", kind=kind, **query)["rows"]]

    pod(s, "default", "p-10", running(2), {"app": "a"})
    pod(s, "default", "p-9", running(11, "CrashLoopBackOff"), {"app": "a"})
    pod(s, "kube-system", "p-1")
    for query, wanted in (({}, ["p-10", "p-9", "p-1"]), ({"sort": "name"}, ["p-1", "p-9", "p-10"]), ({"sort": "health"}, ["p-9", "p-1", "p-10"]),
                          ({"sort": "Restarts", "descending": "true", "offset": 1, "limit": 1}, ["p-10"]), ({"descending": "true", "limit": 1}, ["p-1"]),
                          ({"q": "crashloop default"}, ["p-9"]), ({"health": "healthy,progressing"}, ["p-10", "p-1"]),
                          ({"labelSelector": "app=a", "sort": "status"}, ["p-9", "p-10"]), ({"namespace": "kube-system"}, ["p-1"])):
        equal(names(**query), wanted, query)
    for query in ({"sort": "colour"}, {"health": "odd"}, {"labelSelector": "=="}, {"limit": 1001}):
        ask(s, "view", status=400, kind="pods", **query)
    view = ask(s, "view", kind="pods", health="failing")
    equal((view["total"], view["matched"], view["health"], view["rows"][0]["cells"][:4]),
          (3, 1, {"none": 0, "healthy": 1, "progressing": 1, "failing": 1}, ["p-9", "0/1", "CrashLoopBackOff", "11"]), "the counts")
    make(s, "nodes", "", "n", status={"conditions": [{"type": "Ready", "status": "False"}], "capacity": {"cpu": "2"}})
    overview = ask(s, "overview")
    equal(([one["name"] for one in overview["problems"]], overview["nodes"][0]["allocatable"]["cpu"]), (["n", "p-9", "p-1"], "2"), "the problems")
    patch(s, "/api/v1/namespaces/default/pods/p-10", {"metadata": {"labels": {"app": "b"}}})
    equal(names(labelSelector="app=a"), ["p-9"], "after a change of labels")
    patch(s, "/api/v1/namespaces/default/pods/p-9/status", {"status": {**running(11), "containerStatuses": None}})
    s.call("DELETE", "/api/v1/namespaces/kube-system/pods/p-1")
    equal((names(health="healthy"), [one["name"] for one in ask(s, "overview")["problems"]]), (["p-10", "p-9"], ["n"]), "after two changes")
    for name, time in (("old", "2020-01-01T00:00:00Z"), ("older", "2019-12-31T23:59:00Z"), ("recent", "2021-01-01T00:00:00Z")):
        make(s, "events", "default", name, involvedObject={"namespace": "default"}, firstTimestamp=time, lastTimestamp=time)
    equal(names("events", sort="Last Seen", namespace="default"), ["recent", "old", "older"], "ages sort by their time")
    equal(names("nodes"), ["n"], "a kind without namespaces")
    define_widgets(s)
    for name, size in (("a", "2Gi"), ("b", "500Mi")):
        make(s, "widgets", "default", name, "/apis/a.io/v1", **WIDGET, size=size)
    equal(names("widgets.a.io", sort="size"), ["b", "a"], "a column of a custom kind")
    equal(s.stop(), 0, "the server stops while it has a cache")


def test_a_large_view_follows_changes(s):
    """From 1,000 rows on, the server applies the changes to its rows, and does not read all objects again."""
    maps, connection, chance = {}, s.connect(), random.Random(1)

    def change(ns, name):
        path, keys = f"/api/v1/namespaces/{ns}/configmaps", chance.randrange(4)
        body = {"metadata": {"name": name, "labels": {"keys": str(keys)}}, "data": {f"k{i}": "" for i in range(keys)}}
        method = "POST" if (ns, name) not in maps else chance.choice(["PUT", "DELETE"])
        answer = s.call(method, path if method == "POST" else f"{path}/{name}", None if method == "DELETE" else body, connection=connection)
        check(answer.status < 300, answer.body)
        maps[ns, name] = keys
        if method == "DELETE":
            del maps[ns, name]

    for number in range(1100):
        change("default", f"own-{number:04}")
    grant(s, "eve", "default", ["configmaps"])
    for changes in (0, 1, 40, 0, 40, 400, 3):
        for _ in range(changes):
            change(chance.choice(["default", "kube-public"]), f"own-{chance.choice([0, 1, 1099, 1100, chance.randrange(1200)]):04}")
        for user, query in ((None, {}), (None, {"namespace": "default"}), ("eve", {}), (None, {"labelSelector": "keys"})):
            wanted = sorted((keys, ns, name) for (ns, name), keys in maps.items() if ns == "default" or not (user or "namespace" in query))
            view = ask(s, "view", user, kind="cm", q="own-", sort="data", limit=1000, **query)
            equal((view["matched"], view["cut"]), (len(wanted), False), f"the count for {user} with {query}")
            equal([(row["cells"][1], row["namespace"], row["name"]) for row in view["rows"]], wanted[:1000], f"the rows for {user} with {query}")


def test_coxctl_says_that_the_cluster_is_not_coxswain(s):
    def serve(request):
        if request.path == "/version":
            return request.reply({"gitVersion": "v1.36.0"})
        request.reply({"kind": "Status", "code": 404, "reason": "NotFound"}, 404)

    port, config = Backend(serve, certificate=issue(s, "/CN=other")).port, s.data / "kubeconfig/admin.conf"
    config.write_text(config.read_text().replace(f":{s.port}", f":{port}"))
    code, _, error = coxctl(s, "find", "web")
    check(code == 1 and "needs a Coxswain cluster" in error, error)


if __name__ == "__main__":
    main(globals())
