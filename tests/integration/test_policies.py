"""Admission policies: expressions that deny requests, warn of them, or change them."""
from backends import *

ADMISSION = "/apis/admissionregistration.k8s.io/v1"
POLICIES = f"{ADMISSION}/validatingadmissionpolicies"
DEFAULT = "/api/v1/namespaces/default"
POD = {"metadata": {"generateName": "p-"}, "spec": {"containers": [{"name": "c", "image": "i"}]}}
CONFIG_MAP = {"apiVersion": "v1", "kind": "ConfigMap"}


def matching(resource, group="", operation="*", **more):
    return {"resourceRules": [{"apiGroups": [group], "apiVersions": ["v1"], "resources": [resource], "operations": [operation]}], **more}


def policy(name, resource, *validations, **more):
    validations = [{"expression": each} if isinstance(each, str) else each for each in validations]
    return {"metadata": {"name": name}, "spec": {"matchConstraints": matching(resource), "validations": validations, **more}}


def binding(name, action="Deny", **more):
    return {"metadata": {"name": name}, "spec": {"policyName": name, "validationActions": [action], **more}}


def bind(s, name, **more):
    created(s, f"{ADMISSION}/validatingadmissionpolicybindings", binding(name, **more))


def mutate(s, name, resource, expression, **more):
    mutation = ({"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}} if expression.startswith("Object")
                else {"patchType": "JSONPatch", "jsonPatch": {"expression": expression}})
    created(s, f"{ADMISSION}/mutatingadmissionpolicies", {"metadata": {"name": name}, "spec": {
        "matchConstraints": matching(resource), "mutations": [mutation], "reinvocationPolicy": "Never", **more}})
    created(s, f"{ADMISSION}/mutatingadmissionpolicybindings", {"metadata": {"name": name}, "spec": {"policyName": name}})


def refused(answer, code, part):
    equal(answer.status, code, answer.body)
    check(part in answer.json()["message"], f"{part!r} is not in {answer.body}")


def test_no_url_evades_a_policy_for_the_binding_of_pods(s):
    pod = created(s, f"{DEFAULT}/pods", POD)["metadata"]["name"]
    excluding = matching("pods/binding", excludeResourceRules=matching("*")["resourceRules"])
    for name, expression, constraints in (("a", "request.?requestSubResource.orValue('') != 'binding'", matching("*/*")), ("b", "false", excluding)):
        created(s, POLICIES, policy(name, "", expression, matchConstraints=constraints))
        bind(s, name)
        for path in (f"pods/{pod}/binding", "pods//binding", "bindings"):
            refused(s.call("POST", f"{DEFAULT}/{path}", {"metadata": {"name": pod}, "target": {"name": "n"}}), 422, f"Policy '{name}'")
        s.call("DELETE", f"{POLICIES}/{name}")
    excluding = matching("bindings", excludeResourceRules=matching("pods/*")["resourceRules"])
    created(s, POLICIES, policy("c", "", "false", matchConstraints=excluding))
    bind(s, "c")
    refused(s.call("POST", f"{DEFAULT}/bindings", {"metadata": {"name": pod}, "target": {"name": "n"}}), 422, "Policy 'c'")
    s.call("DELETE", f"{POLICIES}/c")
    created(s, POLICIES, policy("d", "bindings", "false"))
    bind(s, "d", matchResources={"excludeResourceRules": matching("pods/*")["resourceRules"]})
    refused(s.call("POST", f"{DEFAULT}/bindings", {"metadata": {"name": pod}, "target": {"name": "n"}}), 422, "Policy 'd'")
    s.call("DELETE", f"{POLICIES}/d")
    created(s, POLICIES, policy("other-name", "bindings", "false"))
    bind(s, "other-name", matchResources=matching("pods/*"))
    created(s, POLICIES, policy("e", "bindings", "false"))
    bind(s, "e", matchResources={"excludeResourceRules": matching("bindings")["resourceRules"]})
    equal(s.call("POST", f"{DEFAULT}/bindings", {"metadata": {"name": pod}, "target": {"name": "n"}}).status, 201, "no binding matches the name that its policy matches")


def test_a_bound_policy_denies_or_warns(s):
    created(s, POLICIES, policy(
        "p", "configmaps",
        {"expression": "variables.n < 3", "messageExpression": "'n is ' + string(variables.n) + ' in ' + namespaceObject.metadata.name"},
        {"expression": "oldObject == null || object.data.n >= oldObject.data.n", "message": "n only grows", "reason": "Forbidden"},
        variables=[{"name": "n", "expression": "int(object.data.n)"}],
        matchConditions=[{"name": "writes", "expression": "request.operation != 'DELETE' && request.name != 'free'"}]))
    equal(s.put_map("unbound", {"n": "5"}).status, 201, "without a binding")
    bind(s, "p", matchResources={"objectSelector": {"matchExpressions": [{"key": "skip", "operator": "DoesNotExist"}]}})
    refused(s.put_map("m", {"n": "5"}), 422,
            "configmaps \"m\" is forbidden: ValidatingAdmissionPolicy 'p' with binding 'p' denied request: n is 5 in default")
    refused(s.put_map("m", {"m": "1"}), 422, "expression 'variables.n < 3' resulted in error: composited variable \"n\" fails to evaluate")
    equal(s.put_map("free", {"n": "5"}).status, 201, "a condition that is false")
    created(s, MAPS, {"metadata": {"name": "skipped", "labels": {"skip": ""}}})
    equal(s.put_map("m", {"n": "2"}).status, 201, "a good object")
    refused(patch(s, f"{MAPS}/m", {"data": {"n": "1"}}), 403, "n only grows")
    equal(s.call("DELETE", f"{MAPS}/m").status, 200, "the deletion")
    patch(s, f"{POLICIES}/p", {"spec": {"failurePolicy": "Ignore"}})
    equal(s.put_map("ignored", {"m": "1"}).status, 201, "an error that is ignored")
    patch(s, f"{POLICIES}/p", {"spec": {"validations": [{"expression": "false"}]}})
    patch(s, f"{ADMISSION}/validatingadmissionpolicybindings/p", {"spec": {"validationActions": ["Warn"]}})
    answer = s.put_map("m", {})
    equal((answer.status, answer.headers["Warning"]),
          (201, "299 - \"Validation failed for ValidatingAdmissionPolicy 'p' with binding 'p': failed expression: false\""), "a warning")


def test_all_selected_parameters_count(s):
    created(s, POLICIES, policy("p", "pods", "object.spec.containers.all(c, c.image != params.data.banned)", paramKind=CONFIG_MAP))
    bind(s, "p", paramRef={"selector": {"matchLabels": {"rule": "yes"}}, "parameterNotFoundAction": "Deny"})
    refused(s.call("POST", f"{DEFAULT}/pods", POD), 422, "failed to configure binding: no params found")
    for name, label, banned in (("a", "yes", "x"), ("b", "no", "i")):
        created(s, MAPS, {"metadata": {"name": name, "labels": {"rule": label}}, "data": {"banned": banned}})
    created(s, f"{DEFAULT}/pods", POD)
    patch(s, f"{MAPS}/b", {"metadata": {"labels": {"rule": "yes"}}})
    refused(s.call("POST", f"{DEFAULT}/pods", POD), 422, "failed expression")
    patch(s, f"{POLICIES}/p", {"spec": {"paramKind": {"kind": "Unknown"}}})
    refused(s.call("POST", f"{DEFAULT}/pods", POD), 422, "failed to configure policy")


def test_policies_check_permissions_and_grant_none(s):
    jane = user(s, "jane", {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create", "get"]},
                {"apiGroups": ["admissionregistration.k8s.io"], "resources": ["*"], "verbs": ["create"]})
    secret = {"apiVersion": "v1", "kind": "Secret"}
    refused(s.call("POST", POLICIES, policy("s", "pods", "true", paramKind=secret), context=jane), 403, 'must have "get" permission')
    equal(s.call("POST", POLICIES, policy("c", "pods", "true", paramKind=CONFIG_MAP), context=jane).status, 201, "a kind that she may read")
    created(s, POLICIES, policy("s", "pods", "true", paramKind=secret))
    for name, code in (("s", 403), ("later", 403), ("c", 201)):
        body = binding(name, paramRef={"name": "x", "parameterNotFoundAction": "Allow"})
        equal(s.call("POST", f"{ADMISSION}/validatingadmissionpolicybindings", body, context=jane).status, code, name)
    created(s, POLICIES, policy("p", "configmaps", "authorizer.requestResource.check('delete').allowed()",
                                "!authorizer.serviceAccount('default', 'default').group('').resource('secrets').check('get').allowed()"))
    bind(s, "p")
    refused(s.put_map("m", {}, context=jane), 422, "check('delete')")
    equal(s.put_map("m", {}).status, 201, "an administrator")


def test_only_users_with_a_cluster_wide_right_choose_the_addresses_of_services(s):
    """CVE-2020-8554. The user may do everything in her namespace."""
    services, rbac = "/api/v1/namespaces/default/services", "/apis/rbac.authorization.k8s.io/v1"
    owner = {"Impersonate-User": "owner"}

    def bind(path, role):
        binding = {"metadata": {"name": f"owner-{role}"}, "roleRef": {"kind": "ClusterRole", "name": role}, "subjects": [{"kind": "User", "name": "owner"}]}
        equal(s.call("POST", f"{rbac}/{path}", binding).status, 201, role)

    def patch(change, user=owner, part=""):
        return s.call("PATCH", f"{services}/web{part}", json.dumps(change), {"Content-Type": "application/merge-patch+json", **user}).status

    bind("namespaces/default/rolebindings", "cluster-admin")
    wait_until("the binding", 30, lambda: s.call("GET", services, headers=owner).status == 200)
    web = {"metadata": {"name": "web"}, "spec": {"type": "LoadBalancer", "ports": [{"port": 80}], "externalIPs": ["192.0.2.1"]}}
    refused = s.call("POST", services, web, owner)
    check(refused.status == 403 and "services/externalips" in refused.json()["message"], refused.json())
    equal(s.call("POST", services, web).status, 201, "an administrator")
    equal(patch({"spec": {"selector": {"a": "b"}, "ports": [{"port": 80, "targetPort": 81}]}}), 200, "what is there may stay")
    for spec in ({"externalIPs": ["192.0.2.1", "192.0.2.2"]}, {"ports": [{"port": 443}]}, {"ports": [{"port": 80, "protocol": "UDP"}]}):
        equal(patch({"spec": spec}), 403, spec)
    balancer = {"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.9"}]}}}
    held = {"status": {"loadBalancer": {"ingress": [{"ports": [{"port": 443, "protocol": "TCP"}]}]}}}
    equal(patch(held, part="/status"), 403, "an entry without an address")
    equal(patch(balancer, part="/status"), 403, "the status leads traffic to the Service, too")
    equal(patch(balancer, {"Impersonate-User": "system:cloud-controller-manager"}, "/status"), 200, "a provider of load balancers")
    cloud = {"Impersonate-User": "system:cloud-controller-manager"}
    equal(patch({"metadata": {"annotations": {"a": "b"}}}, cloud), 200, "the provider annotates the Service")
    equal(patch({"spec": {"selector": {"a": "other"}}}, cloud), 403, "the provider redirects the Service")
    for part in ("", "/status"):
        equal(patch({"metadata": {"labels": {"service.kubernetes.io/service-proxy-name": "x"}}}, cloud, part), 403, "the provider disables the Service")
    gone = {"apiVersion": "v1", "kind": "Pod", "name": "gone", "uid": "1"}
    equal(patch({"metadata": {"ownerReferences": [gone]}}, cloud), 403, "the provider has the garbage collector delete the Service")
    equal(patch(balancer, part="/status"), 200, "an entry may stay")
    for change in ({"ipMode": "Proxy"}, {"ports": [{"port": 443, "protocol": "TCP"}]}):
        changed = {"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.9", **change}]}}}
        equal(patch(changed, part="/status"), 403, change)
    equal(patch({"spec": {"externalIPs": None, "ports": [{"port": 443}]}}), 200, "she gives the address up")

    rule = {"apiGroups": [""], "resources": ["services/externalips"], "verbs": ["create"], "resourceNames": ["192.0.2.2"]}
    equal(s.call("POST", f"{rbac}/clusterroles", {"metadata": {"name": "address"}, "rules": [rule]}).status, 201, "the role")
    bind("clusterrolebindings", "address")
    wait_until("she may use this address", 30, lambda: patch({"spec": {"externalIPs": ["192.0.2.2"]}}) == 200)
    equal(patch({"spec": {"externalIPs": ["192.0.2.2", "192.0.2.3"]}}), 403, "and no other")


def test_the_owner_of_the_namespace_default_cannot_change_where_pods_find_the_api(s):
    service, owner = "/api/v1/namespaces/default/services/kubernetes", {"Impersonate-User": "owner"}
    binding = {"metadata": {"name": "owner"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}, "subjects": [{"kind": "User", "name": "owner"}]}
    created(s, "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings", binding)
    wait_until("the binding", 30, lambda: s.call("GET", service, headers=owner).status == 200)
    port = {"spec": {"ports": [{"name": "https", "port": 1}]}}
    for change, user, code in ((port, owner, 403), ({"metadata": {"labels": {"team": "a"}}}, owner, 200), (port, {}, 200)):
        equal(s.call("PATCH", service, json.dumps(change), {"Content-Type": "application/merge-patch+json", **user}).status, code, change)


def test_expensive_expressions_run_to_their_limit(s):
    expensive = "lists.range(int(object.data.n)).all(a, lists.range(100).all(b, true))"
    created(s, POLICIES, policy("p", "configmaps", expensive, "object.metadata.name != 'bad'", failurePolicy="Ignore"))
    bind(s, "p")
    refused(s.put_map("bad", {"n": "100"}), 422, "failed expression: object.metadata.name")
    patch(s, f"{POLICIES}/p", {"spec": {"failurePolicy": "Fail"}})
    equal(s.put_map("m", {"n": "100"}).status, 201, "more than an I/O thread does")
    refused(s.put_map("large", {"n": "2000000"}), 422, "actual cost limit exceeded")


def test_the_parameters_of_a_binding_share_one_budget(s):
    """Each run costs 900,000: a regex search costs (text length / 10) * (pattern length / 4)."""
    expensive = f"!params.data.text.matches('{'a' * 3600}')"
    reference = {"paramRef": {"selector": {"matchLabels": {"rule": "yes"}}, "parameterNotFoundAction": "Allow"}}
    created(s, POLICIES, policy("p", "secrets", expensive, paramKind=CONFIG_MAP, failurePolicy="Ignore"))
    bind(s, "p", **reference)
    mutate(s, "m", "podtemplates", "Object{}", paramKind=CONFIG_MAP, failurePolicy="Ignore",
           matchConditions=[{"name": "c", "expression": expensive}])
    patch(s, f"{ADMISSION}/mutatingadmissionpolicybindings/m", {"spec": reference})
    writes = (("secrets", {}), ("podtemplates", {"template": {"spec": POD["spec"]}}))
    for numbers, code in ((range(5), 201), (range(5, 20), 403)):
        for n in numbers:
            created(s, MAPS, {"metadata": {"name": f"m{n}", "labels": {"rule": "yes"}}, "data": {"text": "b" * 10_000}})
        for resource, body in writes:
            answer = s.call("POST", f"{DEFAULT}/{resource}", {"metadata": {"generateName": "a"}, **body})
            equal((answer.status, b"select fewer parameters" in answer.body), (code, code == 403), f"{resource}: {answer.body[:400]}")


def test_types_are_checked_when_the_spec_changes(s):
    wrong = {"expression": "object.spec.replicas > '1'", "messageExpression": "string(params.spec)"}
    status = created(s, POLICIES, policy("p", "", wrong, matchConstraints=matching("deployments", "apps"), paramKind=CONFIG_MAP))["status"]
    first, second = status["typeChecking"]["expressionWarnings"]
    equal((first["fieldRef"], second["fieldRef"]), ("spec.validations[0].expression", "spec.validations[0].messageExpression"), "the fields")
    check(first["warning"].startswith("apps/v1, Kind=Deployment: ERROR: <input>:1:22: found no matching overload for '_>_'"), first)
    check("undefined field 'spec'" in second["warning"], second)
    changed = patch(s, f"{POLICIES}/p", {"spec": {"validations": [{"expression": "object.spec.replicas > 1"}]}}).json()
    equal((changed["status"], changed["metadata"]["generation"]), ({"observedGeneration": 2, "typeChecking": {}}, 2), "the new status")


def test_mutations_merge_patch_and_run_again(s):
    mutate(s, "a", "pods", "Object{metadata: Object.metadata{labels: {'count': string(object.spec.containers.size())}}}",
           reinvocationPolicy="IfNeeded")
    mutate(s, "b", "pods", "Object{spec: Object.spec{containers: [Object.spec.containers{name: variables.name, image: 's'}]}}",
           variables=[{"name": "name", "expression": "'sidecar'"}])
    for name, image in (("c", "i"), ("d", "other")):
        mutate(s, name, "pods", f"[JSONPatch{{op: 'test', path: '/spec/containers/0/image', value: '{image}'}}, "
               f"JSONPatch{{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a.b/{name}'), value: 'yes'}}]")
    pod = created(s, f"{DEFAULT}/pods", POD)
    equal(pod["metadata"]["labels"], {"count": "2", "a.b/c": "yes"}, "the labels")
    equal([(c["name"], len(c["volumeMounts"])) for c in pod["spec"]["containers"]], [("c", 1), ("sidecar", 1)], "the containers")
    mutate(s, "e", "pods", "Object{spec: Object.spec{containers: [Object.spec.containers{name: 'c', args: ['x']}]}}")
    refused(s.call("POST", f"{DEFAULT}/pods", POD), 403, "policy 'e' with binding 'e' denied request: error applying patch: "
            "invalid ApplyConfiguration: may not mutate atomic arrays")


def test_match_conditions_decide_whether_a_webhook_is_called(s):
    path = f"{ADMISSION}/validatingwebhookconfigurations"
    webhook = {"name": "down.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"],
               "rules": matching("configmaps")["resourceRules"], "clientConfig": {"service": {"namespace": "default", "name": "none"}},
               "matchConditions": [{"name": "a", "expression": "object.data.call == 'yes'"},
                                   {"name": "b", "expression": "authorizer.requestResource.check('get').allowed() && request.name != 'free'"}]}
    created(s, path, {"metadata": {"name": "w"}, "webhooks": [webhook]})
    refused(s.put_map("m", {"call": "yes"}), 500, "failed calling webhook")
    refused(s.put_map("m", {"other": ""}), 403, "resulted in error: no such key: call")
    equal((s.put_map("m", {"call": "no"}).status, s.put_map("free", {"other": ""}).status), (201, 201), "a false condition")


main(globals())
