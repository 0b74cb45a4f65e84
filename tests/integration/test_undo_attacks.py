#!/usr/bin/env python3
"""Other users must not make undo and undelete slow, act with the caller's permissions, or get old Secrets."""
from backends import *
from test_history import history
from test_insight import ask, grant, make
from test_insight_costs import at_most
from test_sealing import encoded
from test_store_admin import coxctl
from test_undo import APPS, CORE, DEFINITIONS, POD, get, on_terminal, owned_by, until
from test_why import daemons

REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"


def remove(s, *paths):
    for path in paths:
        check(s.call("DELETE", path).status < 300, f"the deletion of {path}")


def remove_namespace(s, name):
    remove(s, f"/api/v1/namespaces/{name}")
    s.call("PUT", f"/api/v1/namespaces/{name}/finalize", {**get(s, f"/api/v1/namespaces/{name}"), "spec": {}})
    s.call("DELETE", f"/api/v1/namespaces/{name}")
    until("the namespace is gone", lambda: not get(s, f"/api/v1/namespaces/{name}"))


def test_many_large_owners_cost_little(s):
    def deleted_with_owners(name, kind, names):
        owners = [{"apiVersion": "v1", "kind": kind, "name": one, "uid": f"u{i}"} for i, one in enumerate(names)]
        make(s, "configmaps", "default", name, metadata={"ownerReferences": owners})
        remove(s, f"{MAPS}/{name}")
    history(s, "m")
    data = {f"k{i}": "" for i in range(40_000)}
    make(s, "configmaps", "default", "large", data=data)
    deleted_with_owners("small", "ConfigMap", ["large"] * 500)
    with at_most(s, "undelete"):
        equal(len(ask(s, "undelete", kind="cm", namespace="default", name="small")["steps"]), 1, "the steps")


def test_a_stranger_cannot_join_the_cascade_of_a_node(s):
    def as_eve(path, body):
        answer = s.call("POST", path, body, {"Impersonate-User": "eve"})
        equal(answer.status, 201, answer.body[:300])
    history(s, "m")
    grant(s, "creator", "", ["certificatesigningrequests", "configmaps", "clusterroles"], ["create"], user="eve")
    owned = owned_by(make(s, "nodes", "", "n1"))
    pem = subprocess.run(["openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", s.home / "eve.key",
                          "-subj", "/CN=eve"], capture_output=True, text=True, check=True).stdout
    roles = "/apis/rbac.authorization.k8s.io/v1/clusterroles"
    as_eve(REQUESTS, {"metadata": {"name": "eve", **owned}, "spec": {"request": encoded(pem), "signerName": "a.io/b", "usages": ["client auth"]}})
    as_eve(MAPS, {"metadata": {"name": "eve", **owned}})
    as_eve(roles, {"metadata": {"name": "eve", **owned}})
    remove(s, "/api/v1/nodes/n1", REQUESTS + "/eve", MAPS + "/eve", roles + "/eve")
    said = coxctl(s, "undelete", "node/n1")
    equal([bool(get(s, path + "/eve")) for path in (REQUESTS, MAPS, roles)], [False, False, True], f"the objects after: {said}")
    for part in ("/eve, last written by eve\n", "node/n1, last written by kubernetes-admin\n", "run `coxctl undelete configmaps/eve -n default`"):
        check(part in said, f"{part!r} in: {said}")
    check("a certificate in your name" in coxctl(s, "undelete", "csr/eve", "--dry-run"), "a request does not come back by its name")
    check("last written by eve" in coxctl(s, "undelete", "configmaps/eve", "-n", "default"), "the suggested command")


def test_roles_and_bindings_do_not_come_back_with_their_owner(s):
    roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles"
    owner = created(s, MAPS, {"metadata": {"name": "settings"}})["metadata"]
    bindings = roles.replace("roles", "rolebindings")
    metadata = {"name": "ops", "ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "settings", "uid": owner["uid"]}]}
    created(s, roles, {"metadata": metadata})
    created(s, bindings, {"metadata": metadata, "roleRef": {"kind": "Role", "name": "ops"}})
    remove(s, f"{MAPS}/settings", f"{roles}/ops", f"{bindings}/ops")
    plan = ask(s, "undelete", kind="cm", namespace="default", name="settings")
    check(len(plan["steps"]) == 1 and all(f"coxctl undelete {kind}/ops -n default" in str(plan["notes"]) for kind in ("roles", "rolebindings")), plan)


def test_a_namespace_comes_back_as_it_was_when_its_deletion_began(s):
    bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings"
    make(s, "namespaces", "", "shop")
    created(s, bindings, {"metadata": {"name": "ops"}, "roleRef": {"kind": "Role", "name": "ops"}, "subjects": [{"kind": "User", "name": "ops"}]})
    for number in range(13):
        make(s, "pods", "shop", f"p{number}", spec={"containers": [{"name": "c", "image": "i"}]})
        patch(s, f"/api/v1/namespaces/shop/pods/p{number}/status", {"status": {"message": "x" * 1_400_000}})
    remove(s, "/api/v1/namespaces/shop")
    patch(s, f"{bindings}/ops", {"subjects": [{"kind": "User", "name": "mallory"}]})
    remove(s, "/api/v1/namespaces/shop/pods", f"{bindings}/ops")
    remove_namespace(s, "shop")
    plan = json.dumps(ask(s, "undelete", kind="namespace", name="shop")["steps"])
    check("RoleBinding" in plan and "mallory" not in plan, f"the old binding, in spite of large statuses: {plan[-600:]}")


def test_a_new_tenant_does_not_get_the_old_objects(s):
    query = {"kind": "secret", "namespace": "shop", "name": "db"}
    history(s, "m")
    make(s, "namespaces", "", "shop")
    make(s, "secrets", "shop", "db", data={"p": encoded("hunter2")})
    remove(s, "/api/v1/namespaces/shop/secrets/db")
    remove_namespace(s, "shop")
    coxctl(s, "undelete", "ns/shop")
    equal(len(ask(s, "undelete", **query)["steps"]), 1, "the caller has brought this namespace back")
    remove_namespace(s, "shop")
    make(s, "namespaces", "", "shop")
    ask(s, "undelete", status=409, **query)
    remove_namespace(s, "shop")
    coxctl(s, "undelete", "ns/shop")  # that of the new tenant
    check("--into-recreated" in coxctl(s, "undelete", "secret/db", "-n", "shop", code=1), "the way out is named")
    check("secret/db -n shop created" in coxctl(s, "undelete", "secret/db", "-n", "shop", "--into-recreated"), "the flag")


def test_a_new_definition_does_not_get_the_old_objects(s):
    def define():
        created(s, DEFINITIONS, {"metadata": {"name": "widgets.a.io"}, "spec": {
            "group": "a.io", "scope": "Cluster", "names": {"plural": "widgets", "kind": "Widget"},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]}})
        until("widgets are served", lambda: get(s, "/apis/a.io/v1/widgets"))
    history(s, "m")
    define()
    make(s, "widgets", "", "w", "/apis/a.io/v1", apiVersion="a.io/v1", kind="Widget")
    with daemons(s, "controller-manager"):
        coxctl(s, "delete", "crd/widgets.a.io")
    define()
    check("the definition widgets.a.io" in ask(s, "undelete", status=409, kind="widgets", name="w")["message"], "the conflict")


def test_old_secrets_need_a_writer_that_existed_then(s):
    query, robot = {"kind": "secret", "namespace": "default", "name": "db", "secretValues": "true"}, "system:serviceaccount:kube-public:robot"
    history(s, "m")
    local = robot.replace("kube-public", "default")
    for ns, user in (("kube-public", robot), ("default", local)):
        make(s, "serviceaccounts", ns, "robot")
        grant(s, ns, "default", ["secrets"], ["get", "patch"], user=user)
    grant(s, "reader", "default", ["secrets"], ["get"])
    make(s, "secrets", "default", "db", data={"p": encoded("old password")})
    patch(s, CORE + "/secrets/db", {"stringData": {"p": "new password"}})
    check(encoded("old password") in json.dumps(ask(s, "undo", robot, **query)), "the old account")
    ask(s, "undo", local, 403, **query)  # a new editor of the namespace could act as this account
    remove(s, "/api/v1/namespaces/kube-public/serviceaccounts/robot")
    make(s, "serviceaccounts", "kube-public", "robot")
    ask(s, "undo", robot, 403, **query)
    ask(s, "undo", "reader", 403, **query)


def test_a_search_for_the_readers_of_a_secret_finds_a_plan_with_its_values(s):
    history(s, "m")
    make(s, "secrets", "default", "db", metadata=owned_by(make(s, "configmaps", "default", "root")), data={"p": encoded("x")})
    remove(s, MAPS + "/root", CORE + "/secrets/db")
    for more in ({}, {"secretValues": "true"}):
        ask(s, "undelete", kind="cm", namespace="default", name="root", **more)
    events = s.call("GET", "/audit/v1/events?reads&resource=secrets&namespace=default&name=db").json()["items"]
    equal(["secretValues" in one["requestURI"] for one in events if "/undelete" in one["requestURI"]], [True], "the plans in the audit log")


def test_a_slow_deletion_does_not_open_later_secrets(s):
    history(s, "m")
    grant(s, "before", "default", ["*"], ["get", "list", "create"], user="eve")
    bait = make(s, "configmaps", "default", "bait", metadata={"finalizers": ["a.io/b"]})
    make(s, "secrets", "default", "db", metadata=owned_by(bait), data={"p": encoded("old password")})
    remove(s, MAPS + "/bait", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings/before")
    patch(s, CORE + "/secrets/db", {"stringData": {"p": "new password"}})
    remove(s, CORE + "/secrets/db")
    grant(s, "after", "default", ["*"], ["get", "list", "create"], user="eve")
    patch(s, MAPS + "/bait", {"metadata": {"finalizers": None}})
    query = {"kind": "cm", "namespace": "default", "name": "bait", "secretValues": "true"}
    equal([encoded("new password") in json.dumps(ask(s, "undelete", user, **query)) for user in (None, "eve")], [True, False], "who gets the value")


def test_a_plan_with_a_lost_object_is_incomplete(s):
    history(s, "m")
    make(s, "secrets", "default", "db", metadata=owned_by(make(s, "configmaps", "default", "root")), data={"p": encoded("x")})
    remove(s, MAPS + "/root", CORE + "/secrets/db")
    check(not ask(s, "undelete", kind="cm", namespace="default", name="root").get("cut"), "the plan is complete at first")
    s.stop()
    (s.data / "pki/secrets.key").write_text(encoded("x" * 32))  # the quickest way to lose a value of the history
    s.start()
    history(s, "m")
    check("--partial" in coxctl(s, "undelete", "cm/root", code=1), "the plan is refused")


def test_a_flood_of_one_namespace_does_not_prevent_a_snapshot_of_the_past(s):
    def flood():
        patch(s, MAPS + "/flood", {"data": {"a": os.urandom(100_000).hex()}})
        return s.call("GET", f"/store/v1/past-snapshot?at={at}").status == 410

    history(s, "m")
    make(s, "configmaps", "default", "flood")
    at = make(s, "configmaps", "kube-public", "kept")["metadata"]["resourceVersion"]
    remove(s, "/api/v1/namespaces/kube-public/configmaps/kept")
    until("the namespace has lost its first values", flood)
    save = ("cluster", "snapshot", s.home / "past", "--at", at)
    check("--partial" in coxctl(s, *save, code=1), "the error names the way out")
    check("except 1 that the history has lost (1 in core/configmaps/default)" in coxctl(s, *save, "--partial"), "the snapshot says what it lacks")
    equal([key in (s.home / "past").read_bytes() for key in (b"kube-public/kept", b"default/flood")], [True, False], "the objects")


def test_a_namespace_cannot_add_events_to_the_timeline_of_a_node(s):
    history(s, "m")
    node = make(s, "nodes", "", "n")
    dependent = make(s, "configmaps", "kube-public", "own", metadata=owned_by(node))
    make(s, "events", "default", "real", reason="Real", involvedObject={"kind": "Node", "name": "n"})
    for i, uid in enumerate(("", node["metadata"]["uid"], dependent["metadata"]["uid"])):
        make(s, "events", "kube-public", f"e{i}", reason="Forged", involvedObject={"kind": "Node", "name": "n", "namespace": "kube-public", "uid": uid})
    events = [one for one in ask(s, "timeline", kind="node", name="n")["items"] if one["type"] == "event"]
    equal([(one["reason"], one["object"]["kind"]) for one in events], [("Real", "Node")], "the events")


def test_a_failed_step_stops_the_steps_that_need_it(s):
    policies, web = "/apis/networking.k8s.io/v1", APPS + "/namespaces/default/deployments/web"
    history(s, "m")
    owned = owned_by(make(s, "deployments", "default", "web", APPS, spec={
        "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": POD}}))
    make(s, "networkpolicies", "default", "closed", policies, metadata=owned, spec={"podSelector": {}})
    remove(s, web, policies + "/namespaces/default/networkpolicies/closed")
    grant(s, "jane", "default", ["*"], ["get", "list"])
    grant(s, "jane-deploys", "default", ["deployments"], ["create"], user="jane")
    said = coxctl(s, "undelete", "deploy/web", "--as=jane", code=1)
    check(not get(s, web) and "deployment.apps/web -n default is skipped" in said, said)


def test_a_retained_volume_is_not_freed_for_the_claim_of_another_user(s):
    claim, common = CORE + "/persistentvolumeclaims/data", {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
    spec = {**common, "volumeName": "v", "resources": {"requests": {"storage": "1Gi"}}}
    history(s, "m")
    owned = owned_by(make(s, "configmaps", "default", "root"))
    uid = make(s, "persistentvolumeclaims", "default", "data", metadata=owned, spec=spec)["metadata"]["uid"]
    make(s, "persistentvolumes", "", "v", spec={**common, "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/tmp/v"},
                                                "claimRef": {"namespace": "default", "name": "data", "uid": uid}})
    patch(s, claim + "/status", {"status": {"phase": "Bound"}})
    patch(s, claim, {"metadata": {"finalizers": None}})
    remove(s, MAPS + "/root", claim)
    code, said = on_terminal(s, "y", "undelete", "cm/root", meanwhile=lambda: make(s, "persistentvolumeclaims", "default", "data", spec=spec))
    check(code == 1 and "persistentvolume/v is skipped" in said, said)
    equal(ask(s, "undelete", kind="cm", namespace="default", name="root")["steps"], [], "the steps of a second run")
    equal(get(s, "/api/v1/persistentvolumes/v")["spec"]["claimRef"].get("uid"), uid, "the claim of the volume")


def test_an_undeleted_namespace_gets_its_quota_first(s):
    shop = "/api/v1/namespaces/shop"
    history(s, "m")
    with daemons(s, "controller-manager"):
        make(s, "namespaces", "", "shop")
        make(s, "resourcequotas", "shop", "q", spec={"hard": {"pods": "1"}})
        until("the quota is in force", lambda: get(s, shop + "/resourcequotas/q")["status"].get("used"))
        make(s, "deployments", "shop", "web", APPS, spec={
            "replicas": 5, "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": POD}})
        grant(s, "eve", "shop", ["pods"], ["create"])
        coxctl(s, "delete", "ns/shop")
        coxctl(s, "undelete", "ns/shop")
    counted = history(s, "q", kind="quota", namespace="shop")["items"]
    counted = counted[[item["type"] for item in counted].index("created") - 1]["revision"]
    for kind, name in (("deploy", "web"), ("rolebinding", "eve")):
        items = history(s, name, kind=kind, namespace="shop")["items"]
        check(next(item["revision"] for item in items if item["type"] == "created") > counted, f"{kind}/{name} has come back before the quota")


def test_nothing_comes_back_without_its_quota(s):
    shop, policies = "/api/v1/namespaces/shop", "/apis/admissionregistration.k8s.io/v1"
    history(s, "m")
    make(s, "namespaces", "", "shop")
    make(s, "resourcequotas", "shop", "q", spec={"hard": {"pods": "1"}})
    grant(s, "eve", "shop", ["pods"], ["create"])
    patch(s, shop + "/serviceaccounts/default", {"automountServiceAccountToken": False})
    bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings"
    remove(s, shop, shop + "/resourcequotas", shop + "/serviceaccounts", bindings)
    remove_namespace(s, "shop")
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["resourcequotas"]}
    make(s, "validatingadmissionpolicies", "", "no", policies, spec={"matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "false"}]})
    make(s, "validatingadmissionpolicybindings", "", "no", policies, spec={"policyName": "no", "validationActions": ["Deny"]})
    until("quotas are refused", lambda: s.call("POST", CORE + "/resourcequotas?dryRun=All", {"metadata": {"name": "q"}}).status == 422)
    check("a quota of its namespace is not in force" in coxctl(s, "undelete", "ns/shop", code=1), "the reason")
    equal(get(s, bindings)["items"], [], "the bindings")
    equal(get(s, shop + "/serviceaccounts/default")["automountServiceAccountToken"], False, "the default account, which cannot wait")


def test_the_default_account_comes_back_into_a_full_quota(s):
    shop = "/api/v1/namespaces/shop"
    history(s, "m")
    with daemons(s, "controller-manager"):
        make(s, "namespaces", "", "shop")
        until("the account", lambda: get(s, shop + "/serviceaccounts/default"))
        patch(s, shop + "/serviceaccounts/default", {"imagePullSecrets": [{"name": "registry"}]})
        make(s, "resourcequotas", "shop", "q", spec={"hard": {"count/serviceaccounts": "1"}})
        coxctl(s, "delete", "ns/shop")
        coxctl(s, "undelete", "ns/shop")
    equal(get(s, shop + "/serviceaccounts/default")["imagePullSecrets"], [{"name": "registry"}], "the account")


def test_a_cut_plan_has_the_quota(s):
    shop = "/api/v1/namespaces/shop"
    history(s, "m")
    make(s, "namespaces", "", "shop")
    make(s, "resourcequotas", "shop", "q", spec={"hard": {"pods": "1"}})
    for i in range(18):
        make(s, "configmaps", "shop", f"m{i}", data={"k": "x" * 1_000_000})
    remove(s, shop, shop + "/configmaps", shop + "/resourcequotas")
    remove_namespace(s, "shop")
    plan = ask(s, "undelete", kind="ns", name="shop")
    equal((plan["cut"], [step["object"]["name"] for step in plan["steps"][:2]]), (True, ["shop", "q"]), "the plan")


def test_the_roles_of_other_namespaces_cost_nothing(s):
    owners = [{"apiVersion": "v1", "kind": "Pod", "name": "p", "uid": "u" * 1_200_000}]
    history(s, "m")
    grant(s, "jane", "default", ["secrets"], ["get", "patch"])
    make(s, "secrets", "default", "db", data={"p": encoded("old")})
    for i in range(20):
        make(s, "roles", "kube-public", f"r{i}", "/apis/rbac.authorization.k8s.io/v1", metadata={"ownerReferences": owners})
    patch(s, CORE + "/secrets/db", {"stringData": {"p": "new"}})
    remove(s, "/apis/rbac.authorization.k8s.io/v1/namespaces/kube-public/roles")  # the store must now read old versions
    history(s, "m")
    with at_most(s, "60 plans", seconds=1.5):
        for _ in range(60):
            ask(s, "undo", "jane", kind="secret", namespace="default", name="db")


FLAGS = {"test_a_flood_of_one_namespace_does_not_prevent_a_snapshot_of_the_past": ["--history-max-mib", "4"]}

if __name__ == "__main__":
    main(globals())
