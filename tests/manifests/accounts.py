"""Compares the api-server's decisions about ServiceAccounts with a naive reading of the stored roles."""
import contextlib
import itertools

from server import equal

VERBS = ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection", "impersonate", "escalate", "bind"]
# Each account is also asked about these targets, whatever its roles say.
DANGEROUS = [{"apiGroups": [""], "resources": ["secrets", "pods", "pods/exec", "nodes/proxy", "serviceaccounts/token", "users"]},
             {"apiGroups": ["rbac.authorization.k8s.io"], "resources": ["clusterroles", "rolebindings"]},
             {"nonResourceURLs": ["/metrics", "/store/v1/snapshot"]}]


def grants_of(objects, account, user, groups):
    """Yields (namespace, rule). The namespace is "" for the whole cluster."""
    for key, binding in objects.items():
        if not key.startswith(("rolebinding.rbac.", "clusterrolebinding.rbac.")):
            continue
        scope, reference = binding["metadata"].get("namespace", ""), binding["roleRef"]
        if any({"User": subject["name"] == user, "Group": subject["name"] in groups,
                "ServiceAccount": (subject.get("namespace", scope), subject["name"]) == account}[subject["kind"]]
               for subject in binding.get("subjects", [])):
            place = scope if reference["kind"] == "Role" else "the cluster"
            role = objects.get(f"{reference['kind'].lower()}.rbac.authorization.k8s.io/{reference['name']} in {place}", {})
            yield from ((scope, rule) for rule in role.get("rules") or [])


def allows(rule, asked):
    def has(field, *values):
        return any(value in rule.get(field, []) for value in ("*", *values))
    if not has("verbs", asked["verb"]):
        return False
    if path := asked.get("path"):
        return any(url == path or url.endswith("*") and path.startswith(url[:-1]) for url in rule.get("nonResourceURLs", [])
                   if url.startswith("/store/") or not path.startswith("/store/"))
    suffix = asked["subresource"] and f"/{asked['subresource']}"
    return (has("apiGroups", asked["group"]) and has("resources", asked["resource"] + suffix, "*" + suffix)
            and asked["name"] in (rule.get("resourceNames") or [asked["name"]]))


def questions_about(rule, namespace):
    """Yields each permission of the rule, and those that differ from one of them in a single attribute."""
    own_verbs = rule.get("verbs", ["get"])
    for path, verb in itertools.product(rule.get("nonResourceURLs", []), {*own_verbs, "post"}):
        yield from ({"verb": verb, "path": path + more} for more in ("", "/other"))
    for group, target, name in itertools.product(rule.get("apiGroups", []), rule.get("resources", []), rule.get("resourceNames") or [""]):
        resource, _, subresource = target.partition("/")
        asked = {"verb": own_verbs[0], "group": group, "resource": resource, "subresource": subresource, "name": name, "namespace": namespace}
        yield from ({**asked, "verb": verb} for verb in {*own_verbs, *VERBS})
        yield from ({**asked, field: value} for field in asked for value in ("", "other"))


def check_accounts(c, names):
    """Checks the ServiceAccounts among the applied `names`, and those called `default` in the namespaces of all applied objects."""
    objects = c.objects()
    accounts = {(item["metadata"]["namespace"], item["metadata"]["name"] if key.startswith("serviceaccount/") else "default")
                for key, item in objects.items() if key.split()[0] in names and "namespace" in item["metadata"]}
    with contextlib.closing(c.connect()) as connection:
        for namespace, name in sorted(accounts):
            user = f"system:serviceaccount:{namespace}:{name}"
            groups = ["system:authenticated", "system:serviceaccounts", f"system:serviceaccounts:{namespace}"]
            grants = list(grants_of(objects, (namespace, name), user, groups))
            questions = {tuple(asked.items()) for scope, rule in grants + [("", rule) for rule in DANGEROUS]
                         for asked in questions_about(rule, scope or namespace)}
            for asked in map(dict, sorted(questions)):
                spec = {"user": user, "groups": groups, "nonResourceAttributes" if "path" in asked else "resourceAttributes": asked}
                answer = c.call("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": spec}, connection=connection)
                wanted = any(scope in ("", asked.get("namespace")) and allows(rule, asked) for scope, rule in grants)
                equal(answer.json()["status"]["allowed"], wanted, f"whether {user} may {asked}")
            c.note(f"account: {user}: {len(questions)} decisions agree with its roles")
