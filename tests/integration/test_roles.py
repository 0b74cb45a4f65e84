"""The default roles, the permissions of daemons, and roles for the store."""
from backends import *
from permissions import facts_of, read_facts, write_facts

RBAC = "/apis/rbac.authorization.k8s.io/v1"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
MANAGER = f"{RBAC}/clusterroles/system:kube-controller-manager"
MERGE = {"Content-Type": "application/merge-patch+json"}


def served_facts(s):
    return facts_of({**item, "kind": kind} for kind in ("ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding")
                    for item in s.call("GET", f"{RBAC}/{kind.lower()}s").json()["items"])


def grant_to_manager(s, verb, resource):
    created(s, f"{RBAC}/clusterroles", {"metadata": {"name": "more"}, "rules": [{"verbs": [verb], "apiGroups": [""], "resources": [resource]}]})
    created(s, f"{RBAC}/clusterrolebindings", {"metadata": {"name": "more"}, "roleRef": {"kind": "ClusterRole", "name": "more"},
                                               "subjects": [{"kind": "User", "name": "system:kube-controller-manager"}]})


def test_the_default_roles_are_those_of_kubernetes(s):
    recorded, listed = (read_facts((pathlib.Path(__file__).parent / "roles" / name).read_text()) for name in ("kubernetes.txt", "differences.txt"))
    served = served_facts(s)
    found = {(f"{sign} {name}", *rest) for sign, facts in (("+", served - recorded), ("-", recorded - served)) for name, *rest in facts}
    check(found == listed, f"roles/differences.txt lacks:\n{write_facts(found - listed)}\nand wrongly lists:\n{write_facts(listed - found)}")


def test_an_upgrade_takes_the_wide_rules_from_the_controller_manager(s):
    before = served_facts(s)
    rules = [{"verbs": "get list watch create delete deletecollection patch update".split(), "apiGroups": ["*"], "resources": ["*"]},
             {"verbs": ["escalate", "bind"], "apiGroups": ["rbac.authorization.k8s.io"], "resources": ["clusterroles", "roles"]},
             {"verbs": ["sign"], "apiGroups": ["certificates.k8s.io"], "resources": ["signers"]},
             {"verbs": ["get"], "nonResourceURLs": ["/mine"]}]
    equal(s.call("PATCH", MANAGER, {"rules": rules}, MERGE).status, 200, "the role of an earlier release")
    equal(s.call("DELETE", f"{RBAC}/namespaces/kube-system/roles").status, 200, "the Roles that it lacked")
    restart_with(s)
    equal(served_facts(s) ^ before, {("ClusterRole system:kube-controller-manager", "get", "/mine")}, "the difference from a new cluster")


def test_a_running_server_restores_a_deleted_role(s):
    role = f"{RBAC}/namespaces/kube-system/roles/extension-apiserver-authentication-reader"
    equal(s.call("DELETE", role).status, 200, "the deletion")
    s.call("DELETE", "/api/v1/namespaces/default/services/kubernetes")  # this makes the server check its objects at once
    wait_until("the Role is back", 30, lambda: s.call("GET", role).status == 200, 0.02)


def test_a_default_role_that_cannot_be_written_is_logged_and_retried(s):
    before, quotas = served_facts(s), "/api/v1/namespaces/kube-public/resourcequotas"
    binding = f"{RBAC}/namespaces/kube-system/rolebindings/system:controller:token-cleaner"
    limit = {"count/roles.rbac.authorization.k8s.io": "0"}
    created(s, quotas, {"metadata": {"name": "q"}, "spec": {"hard": limit}})
    equal(s.call("PATCH", f"{quotas}/q/status", {"status": {"hard": limit, "used": limit}}, MERGE).status, 200, "the quota")
    equal(s.call("DELETE", f"{RBAC}/namespaces/kube-public/roles").status, 200, "the deletion")
    # With this annotation, the binding has no room for the default one.
    full = {"rbac.authorization.kubernetes.io/autoupdate": None, "a": "x" * (256 * 1024 - 1)}
    equal(s.call("PATCH", binding, {"metadata": {"annotations": full}, "subjects": None}, MERGE).status, 200, "the outdated binding")
    restart_with(s)
    wait_until("the log names both", 10, lambda: s.log.read_text().count("cannot write a default object") == 2, 0.02)
    s.call("DELETE", quotas)
    s.call("PATCH", binding, {"metadata": {"annotations": None}}, MERGE)
    s.call("DELETE", "/api/v1/namespaces/default/services/kubernetes")  # this makes the server check its objects at once
    wait_until("both are written", 30, lambda: served_facts(s) == before)


def test_the_controller_manager_cannot_do_what_no_controller_does(s):
    manager, default = s.tls("controller-manager-client"), "/api/v1/namespaces/default"
    for method, path in [*(("GET", f"{default}/pods/p/{part}") for part in ("exec", "attach", "portforward", "proxy", "log")),
                         ("GET", "/api/v1/nodes/n/proxy/pods"), ("DELETE", f"{default}/services/s/proxy"),
                         ("PATCH", f"{default}/pods/p/ephemeralcontainers"), ("POST", f"{default}/secrets"), ("PUT", f"{MAPS}/m"),
                         ("POST", f"{RBAC}/clusterrolebindings"), ("POST", "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations")]:
        equal(s.call(method, path, context=manager).status, 403, f"{method} {path}")
    equal(s.call("GET", MAPS, headers={"Impersonate-User": "jane"}, context=manager).status, 403, "impersonation")
    equal(s.call("GET", "/apis/custom.metrics.k8s.io/v1beta2/namespaces/default/pods/*/log", context=manager).status, 404, "a custom metric")
    for path in ("clusterrolebindings/cluster-admin", "namespaces/kube-system/roles/system:controller:cloud-provider"):
        equal(s.call("PATCH", f"{RBAC}/{path}", {"metadata": {"finalizers": ["orphan"]}}, MERGE, manager).status, 200, f"a finalizer of {path}")
    subjects = {"subjects": [{"kind": "User", "name": "eve"}]}
    equal(s.call("PATCH", f"{RBAC}/clusterrolebindings/cluster-admin", subjects, MERGE, manager).status, 403, "a new administrator")


def test_the_controller_manager_patches_only_the_fields_of_its_controllers(s):
    manager, default = s.tls("controller-manager-client"), "/api/v1/namespaces/default"

    def patch(path, change, kind="merge-patch+json"):
        return s.call("PATCH", path, change, {"Content-Type": f"application/{kind}"}, manager).status

    def new(path, name, **body):
        created(s, path, {"metadata": {"name": name}, **body})
        return f"{path}/{name}"

    pod = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}
    hooks, config = new(f"{ADMISSION}/validatingwebhookconfigurations", "h"), new(MAPS, "m", data={"a": "b"})
    secret = new(f"{default}/secrets", "s")
    deployment = new("/apis/apps/v1/namespaces/default/deployments", "d", spec={"selector": {"matchLabels": {"a": "b"}}, "template": pod})
    service, node = new(f"{default}/services", "s", spec={"ports": [{"port": 80}]}), new("/api/v1/nodes", "n")
    owner = {"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "1"}
    label = {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "privileged"}}}
    rollout = {"spec": {"template": {"metadata": {"annotations": {"coxswain.io/config-changed-at": "now"}}}}}
    for path, change in ((hooks, {"webhooks": []}), (config, {"data": {"a": "c"}}), (secret, {"data": {"token": "YQ=="}}),
                         (secret, {"metadata": {"annotations": {"coxswain.io/nodes-left": "9"}}}), (default, label), (f"{default}/status", label),
                         (node, label), (service, {"spec": {"selector": {"a": "b"}}}), (f"{service}/status", {"status": {}}),
                         ("/apis/apiregistration.k8s.io/v1/apiservices/v1.apps", {"spec": {"versionPriority": 1}}),
                         (deployment, {"spec": {"template": pod}}), (deployment, {"spec": {"template": {"metadata": {"annotations": None}}}}),
                         (config, {"metadata": {"managedFields": [{}]}}), (config, {"metadata": {"finalizers": []}, "data": None})):
        equal(patch(path, change), 403, f"{change} for {path}")
    named = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "m"}}
    for kind, change in (("json-patch+json", [{"op": "remove", "path": "/data"}]), ("apply-patch+yaml", named),
                         ("strategic-merge-patch+json", {"$retainKeys": ["apiVersion", "kind", "metadata"]}),
                         ("strategic-merge-patch+json", {"metadata": {"$patch": "replace", "finalizers": []}})):
        equal(patch(f"{config}?fieldManager=m", change, kind), 403, f"{change} as {kind}")
    equal([patch(deployment, rollout), patch(f"{deployment}/scale", {"spec": {"replicas": 2}})], [200, 200], "a rollout, and the autoscaler")
    for path in hooks, config, secret, deployment, service, node:
        equal(patch(path, {"metadata": {"ownerReferences": [owner], "finalizers": ["orphan"]}}), 200, f"the garbage collector at {path}")

    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["configmaps"]}
    mutation = {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": "Object{data: {'a': 'mutated'}}"}}
    new(f"{ADMISSION}/mutatingadmissionpolicies", "p", spec={"matchConstraints": {"resourceRules": [rule]}, "mutations": [mutation],
                                                             "reinvocationPolicy": "IfNeeded"})
    new(f"{ADMISSION}/mutatingadmissionpolicybindings", "p", spec={"policyName": "p"})
    equal((patch(config, {"metadata": {"ownerReferences": None}}), s.call("GET", config).json()["data"]), (200, {"a": "mutated"}),
          "the garbage collector, while a policy changes the object")
    grant_to_manager(s, "update", "configmaps")
    wait_until("a role lifts the limit", 30, lambda: patch(config, {"data": {"b": "c"}}) == 200, 0.02)


def test_the_controller_manager_gets_tokens_only_for_token_secrets(s):
    manager, default = s.tls("controller-manager-client"), "/api/v1/namespaces/default"

    def token(account, secret=None):
        spec = {"boundObjectRef": {"apiVersion": "v1", "kind": "Secret", "name": secret}} if secret else {}
        return s.call("POST", f"{default}/serviceaccounts/{account}/token", {"spec": spec}, context=manager).status

    def of(account):
        return {"annotations": {"kubernetes.io/service-account.name": account}}

    for account in "weak", "strong":
        created(s, f"{default}/serviceaccounts", {"metadata": {"name": account}})
    created(s, f"{default}/secrets", {"metadata": {"name": "token", **of("weak")}, "type": "kubernetes.io/service-account-token"})
    created(s, f"{default}/secrets", {"metadata": {"name": "opaque", **of("strong")}})
    equal([token("weak"), token("strong", "token"), token("strong", "opaque"), token("weak", "token")], [403, 403, 403, 201], "the requests")
    equal(s.call("PATCH", f"{default}/secrets/token", {"metadata": of("strong")}, MERGE, manager).status, 403, "another account for the Secret")
    grant_to_manager(s, "create", "secrets")
    wait_until("a role lifts the limit", 30, lambda: token("strong") == 201, 0.02)


def test_the_refusal_of_a_daemon_is_noticed(s):
    s.call("GET", "/api/v1/secrets", headers={"User-Agent": "kube-scheduler"}, context=s.tls("scheduler-client"))
    wait_until("the log names it", 30, lambda: "secrets" in refusals_of_daemons(s.home)[0], 0.02)
    s.log.write_text("")


def test_only_a_rule_that_names_the_store_opens_it(s):
    roles = {"apiGroups": ["rbac.authorization.k8s.io"], "resources": ["clusterroles"], "verbs": ["create"]}
    snapshots = {"verbs": ["get"], "nonResourceURLs": ["/store/v1/snapshot"]}
    wide, backup = user(s, "wide", roles, {"verbs": ["*"], "nonResourceURLs": ["*", "/*", "/store*"]}), user(s, "backup", roles, snapshots)

    def statuses(*request):
        return [s.call(*request, context=who).status for who in (wide, backup)]

    equal(statuses("GET", "/metrics"), [200, 403], "the metrics")
    equal(statuses("GET", "/store/v1/snapshot"), [403, 200], "a snapshot")
    equal(statuses("POST", "/store/v1/keys/rotate"), [403, 403], "a rotation")
    for path in ("//store/v1/snapshot", "/%73tore/v1/snapshot", "/x/../store/v1/snapshot", "/store%2Fv1/snapshot"):
        check(statuses("GET", path)[0] >= 400, path)
    equal(statuses("POST", f"{RBAC}/clusterroles", {"metadata": {"name": "r"}, "rules": [snapshots]}), [403, 201], "granting the rule")
    created(s, f"{RBAC}/clusterrolebindings", {"metadata": {"name": "b"}, "subjects": [{"kind": "User", "name": "wide"}],
                                               "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}})
    wait_until("cluster-admin is enough", 30, lambda: statuses("GET", "/store/v1/status") == [200, 403], 0.02)
    restart_with(s, "--authorization-mode=AlwaysAllow")
    equal(statuses("GET", "/store/v1/snapshot"), [403, 403], "when every user can write roles")


def test_the_controller_manager_can_only_aggregate_roles(s):
    def patch(name, change):
        return s.call("PATCH", f"{RBAC}/clusterroles/{name}", change, MERGE, s.tls("controller-manager-client")).status

    own, everything = "system:kube-controller-manager", {"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]}
    boats = {"verbs": ["sail"], "apiGroups": ["example.com"], "resources": ["boats"]}
    to_view = {"rbac.authorization.k8s.io/aggregate-to-view": "true"}
    collect_all = {"aggregationRule": {"clusterRoleSelectors": [{"matchLabels": {"kubernetes.io/bootstrapping": "rbac-defaults"}}]}}
    before = served_facts(s)
    for what, name, change in (("its own rules", own, {"rules": [everything]}),
                               ("an aggregationRule for itself", own, collect_all),
                               ("the rules that it would collect", own, {"rules": [everything]}),
                               ("both at once", own, {**collect_all, "rules": [everything]}),
                               ("a wider aggregationRule", "view", collect_all),
                               ("no aggregationRule", "view", {"aggregationRule": None}),
                               ("a label that aggregates cluster-admin", "cluster-admin", {"metadata": {"labels": to_view}}),
                               ("a label that aggregates admin", "admin", {"metadata": {"labels": to_view}}),
                               ("the rule of a role that is not selected", "view", {"rules": [everything]}),
                               ("the rules of a selected role", "system:aggregate-to-view", {"rules": [everything]})):
        equal(patch(name, change), 403, what)
    equal(served_facts(s), before, "the roles after the attacks")
    created(s, f"{RBAC}/clusterroles", {"metadata": {"name": "boats", "labels": to_view}, "rules": [boats]})
    equal([patch(name, {"rules": [boats]}) for name in ("admin", "view", "edit", "admin")], [403, 200, 200, 200], "aggregation, level by level")
    s.call("DELETE", f"{RBAC}/clusterroles/boats")
    equal([patch("view", {"rules": []}), patch("view", {"metadata": {"finalizers": ["orphan"]}})], [200, 200], "the other work of controllers")
    created(s, f"{RBAC}/clusterrolebindings", {"metadata": {"name": "viewers"}, "roleRef": {"kind": "ClusterRole", "name": "view"}})
    equal([s.call("PATCH", f"{RBAC}/clusterrolebindings/viewers", change, MERGE, s.tls("controller-manager-client")).status
           for change in ({"subjects": [{"kind": "User", "name": "eve"}]}, {"metadata": {"finalizers": ["orphan"]}})], [403, 200],
          "a new subject for the emptied role, and a finalizer")


main(globals())
