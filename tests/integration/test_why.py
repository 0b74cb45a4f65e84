#!/usr/bin/env python3
"""`coxctl why` with a real api-server, scheduler and controller-manager. The suggested commands are pasted into a shell, and must help.
There are no kubelets: the tests write the statuses. libs/why/cases has the many small cases."""
import contextlib

from backends import *

CORE, APPS = "/api/v1/namespaces/default", "/apis/apps/v1/namespaces/default"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"


@contextlib.contextmanager
def daemons(s, *names, flags=()):
    processes = [subprocess.Popen([pathlib.Path(s.binary).with_name(name), "--kubeconfig", s.data / f"kubeconfig/{name}.conf",
                                   "--healthz-bind-address", "", "--no-leader-elect", *flags], stderr=subprocess.DEVNULL) for name in names]
    try:
        yield
    finally:
        for process in processes:
            process.kill()
            process.wait()


def shell(s, line):
    environment = dict(os.environ, PATH=f"{pathlib.Path(s.binary).absolute().parent}:{os.environ['PATH']}", HOME=str(s.home),
                       KUBECONFIG=str(s.data / "kubeconfig/admin.conf"))
    done = subprocess.run(["bash", "-c", line], capture_output=True, text=True, env=environment, timeout=60)
    equal(done.returncode, 0, f"{line}: {done.stderr}")
    return done.stdout


def why(s, target="", context=None, status=200):
    kind, _, name = target.partition("/")
    answer = s.call("GET", f"/insight/v1/why?namespace=default&kind={kind}&name={name}", context=context)
    equal(answer.status, status, f"why {target}: {answer.body[:300]}")
    return answer.json()


def findings(s, target, *reasons):
    """Waits until the findings have these reasons, and returns them."""
    def arrived():
        found[:] = why(s, target)["findings"]
        equal([one["reason"] for one in found], list(reasons), f"why {target}: {found}")
        return True
    found = []
    wait_until(f"why {target}", 30, arrived, 0.05)
    return found


def add_node(s, name, cpu, **spec):
    created(s, "/api/v1/nodes", {"metadata": {"name": name, "labels": {"disk": "ssd"}}})
    patch(s, f"/api/v1/nodes/{name}/status", {"status": {"allocatable": {"cpu": cpu, "memory": "8Gi", "pods": "110"},
                                                         "conditions": [{"type": "Ready", "status": "True"}]}})
    patch(s, f"/api/v1/nodes/{name}", {"spec": {"taints": None, **spec}})


def pod_spec(cpu="0", **more):
    return {"containers": [{"name": "c", "image": "i", "resources": {"requests": {"cpu": cpu}}}], **more}


def deploy(s, name, spec, replicas=1, kind="deployments"):
    created(s, f"{APPS}/{kind}", {"metadata": {"name": name}, "spec": {
        "replicas": replicas, "selector": {"matchLabels": {"app": name}}, "template": {"metadata": {"labels": {"app": name}}, "spec": spec}}})


def placed(s, selector):
    return [pod for pod in s.call("GET", f"{CORE}/pods?labelSelector={selector}").json()["items"] if pod["spec"].get("nodeName")]


def test_the_smallest_change_gets_the_pod_a_node(s):
    add_node(s, "small", "2")
    add_node(s, "special", "16", taints=[{"key": "gpu", "value": "yes", "effect": "NoSchedule"}])
    with daemons(s, "scheduler", "controller-manager"):
        for name, spec, advice in [("large", pod_spec("8"), "Tolerate the taint gpu=yes:NoSchedule. The pod then fits the node special."),
                                   ("typo", pod_spec(nodeSelector={"disk": "sdd"}), "Change the nodeSelector to disk=ssd."),
                                   ("label", pod_spec(nodeSelector={"tier": "front"}), "Give the node small the label tier=front."),
                                   ("huge", pod_spec("20", tolerations=[{"operator": "Exists"}]), "Lower the request for cpu from 20 to 8.")]:
            deploy(s, name, spec)
            step = findings(s, f"deploy/{name}", "Unschedulable")[0]["next"][0]
            check(step["text"].startswith(advice), step)
            shell(s, step["command"])
            wait_until(f"the real scheduler places {name}", 30, lambda: placed(s, f"app={name}"), 0.05)


def test_a_caller_learns_only_what_it_may_read(s):
    def reader(name, *resources):
        return user(s, name, {"apiGroups": [""], "resources": list(resources), "verbs": ["get", "list"]})

    add_node(s, "secret-node", "2")
    created(s, "/api/v1/namespaces", {"metadata": {"name": "private"}})
    spec = pod_spec("1500m")
    spec["containers"][0]["ports"] = [{"containerPort": 80, "hostPort": 80}]
    with daemons(s, "scheduler"):
        created(s, "/api/v1/namespaces/private/pods", {"metadata": {"name": "secret-pod"}, "spec": spec})
        wait_until("the first pod has a node", 30, lambda: s.call("GET", "/api/v1/namespaces/private/pods/secret-pod").json()["spec"].get("nodeName"), 0.05)
        created(s, f"{CORE}/pods", {"metadata": {"name": "p"}, "spec": spec})
        message = wait_until("the scheduler reports", 30, lambda: s.call("GET", f"{CORE}/pods/p").json()["status"].get("conditions"), 0.05)[0]["message"]
    full = why(s, "pod/p")["findings"][0]
    equal([(one["plugin"], one["names"]) for one in full["nodes"]], [("NodePorts", ["secret-node"]), ("NodeResourcesFit", ["secret-node"])], "all plugins")
    check(full["nodes"][0]["reason"] in message and "private/secret-pod" in str(full) and "500m is free" in str(full), full)
    without_nodes, without_pods = reader("ann", "pods"), reader("ben", "nodes")
    why(s, "pod/p", without_pods, status=403)
    why(s, "pod/nothing", without_pods, status=403)
    equal(why(s, "", without_pods)["status"], "Unknown", "a namespace whose content is hidden")
    shell(s, """echo '{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": {"name": "ben"},
        "subjects": [{"kind": "User", "name": "ben"}], "roleRef": {"kind": "ClusterRole", "name": "ann"}}' | coxctl apply -f -""")
    wait_until("ben may read his namespace", 30, lambda: s.call("GET", f"{CORE}/pods", context=without_pods).status == 200, 0.02)
    for context in (without_nodes, without_pods):
        for target in ("pod/p", ""):
            answer = why(s, target, context)
            equal(answer["findings"][0]["evidence"], [message], "only the scheduler's message")
            check(answer["notes"] and not any(word in str(answer) for word in ("secret-", "private", "500m")), answer)
    why(s, "pod/nothing", status=404)
    why(s, "pod/", status=400)


def test_the_whole_cluster_is_examined_as_far_as_the_caller_may_read_it(s):
    equal(shell(s, "coxctl why -A"), "The cluster is healthy.\n", "a new cluster")
    add_node(s, "resting", "2", unschedulable=True)
    for ns in ("shop", "private"):
        created(s, "/api/v1/namespaces", {"metadata": {"name": ns}})
        created(s, f"/api/v1/namespaces/{ns}/services", {"metadata": {"name": "web"}, "spec": {"selector": {"a": "b"}, "ports": [{"port": 80}]}})
    answer = shell(s, "coxctl why -A")
    check(all(part in answer for part in ("service/web in shop", "service/web in private", "node/resting")), answer)
    ann = user(s, "ann", {"apiGroups": [""], "resources": ["nodes"], "verbs": ["list"]})
    limited = s.call("GET", "/insight/v1/why", context=ann).json()
    equal([one["reason"] for one in limited["findings"]], ["Cordoned"], "the findings for a user who may list only nodes")
    check("private" not in str(limited) and "You may not list" in str(limited["notes"]), limited)


def test_refusals_name_who_refuses(s):
    with daemons(s, "controller-manager"):
        deploy(s, "account", pod_spec(serviceAccountName="robot"), kind="statefulsets")
        findings(s, "sts/account", "MissingServiceAccount")
        patch(s, CORE, {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}})
        deploy(s, "host", pod_spec(hostPID=True))
        findings(s, "deploy/host", "RefusedByPodSecurity")
        created(s, f"{CORE}/resourcequotas", {"metadata": {"name": "small"}, "spec": {"hard": {"cpu": "1"}}})
        wait_until("the quota counts", 30, lambda: s.call("GET", f"{CORE}/resourcequotas/small").json()["status"].get("used"), 0.05)
        deploy(s, "large", pod_spec("2"))
        equal(findings(s, "deploy/large", "QuotaExceeded")[0]["cause"], "The ResourceQuota small has no room for the pods of Deployment large.", "the cause")
        created(s, f"{ADMISSION}/validatingwebhookconfigurations", {"metadata": {"name": "checks"}, "webhooks": [{
            "name": "check.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"], "objectSelector": {"matchLabels": {"app": "checked"}},
            "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE"]}],
            "clientConfig": {"service": {"namespace": "default", "name": "hook"}}}]})
        probe = {"metadata": {"name": "probe", "labels": {"app": "checked"}}, "spec": pod_spec()}
        wait_until("the webhook applies", 30, lambda: s.call("POST", f"{CORE}/pods?dryRun=All", probe).status == 500, 0.05)
        deploy(s, "checked", pod_spec())
        check("because its backend is down" in findings(s, "deploy/checked", "MissingService", "WebhookUnreachable")[1]["cause"], "the backend")


def test_the_advice_for_a_policy_without_parameters_works(s):
    created(s, f"{ADMISSION}/validatingadmissionpolicies", {"metadata": {"name": "p"}, "spec": {
        "paramKind": {"apiVersion": "v2", "kind": "ConfigMap"}, "validations": [{"expression": "true"}],
        "matchConstraints": {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["CREATE"]}]}}})
    created(s, f"{ADMISSION}/validatingadmissionpolicybindings", {"metadata": {"name": "b"}, "spec": {
        "policyName": "p", "validationActions": ["Deny"], "paramRef": {"namespace": "default", "name": "m", "parameterNotFoundAction": "Deny"}}})
    findings(s, "validatingadmissionpolicy/p", "MissingParamKind")
    patch(s, f"{ADMISSION}/validatingadmissionpolicies/p", {"spec": {"paramKind": {"apiVersion": "v1"}}})
    equal(s.put_map("m", {}).status, 422, "the policy blocks its own parameters")
    shell(s, findings(s, "validatingadmissionpolicybinding/b", "MissingParams")[0]["next"][-1]["command"])
    equal(s.put_map("m", {}).status, 201, "the request after following the advice")


def test_the_advice_for_a_deleted_definition_with_a_dead_webhook_works(s):
    definitions, widgets = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "/apis/example.com/%s/widgets"
    versions = [{"name": name, "served": True, "storage": name == "v1", "schema": {"openAPIV3Schema": {"type": "object"}}} for name in ("v1", "v2")]
    created(s, definitions, {"metadata": {"name": "widgets.example.com"}, "spec": {
        "group": "example.com", "scope": "Cluster", "names": {"plural": "widgets", "kind": "Widget"}, "versions": versions,
        "conversion": {"strategy": "Webhook", "webhook": {
            "conversionReviewVersions": ["v1"], "clientConfig": {"service": {"namespace": "default", "name": "gone"}}}}}})
    widget = {"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "w", "finalizers": ["example.com/backup"]}}
    wait_until("the kind is served", 30, lambda: s.call("POST", widgets % "v1", widget).status == 201, 0.05)
    s.call("DELETE", f"{definitions}/widgets.example.com")
    equal(s.call("GET", widgets % "v2").status, 500, "a controller's list in the other version")
    shell(s, next(one for one in why(s, "crd/widgets.example.com")["findings"] if one["reason"] == "ConversionUnreachable")["next"][-1]["command"])
    wait_until("the list works", 30, lambda: s.call("GET", widgets % "v2").status == 200, 0.05)


def test_a_stuck_namespace_names_what_holds_it(s):
    created(s, "/api/v1/namespaces", {"metadata": {"name": "old"}})
    created(s, "/api/v1/namespaces/old/secrets", {"metadata": {"name": "held", "finalizers": ["example.com/backup"]}, "stringData": {"a": "hunter2"}})
    s.call("DELETE", "/api/v1/namespaces/old")
    s.call("DELETE", "/api/v1/namespaces/old/secrets/held")  # as the controller-manager does after 5 s
    held = next(one for one in why(s, "ns/old")["findings"] if one["reason"] == "Finalizer")
    equal(held["object"], {"apiVersion": "v1", "kind": "Secret", "name": "held", "namespace": "old", "resource": "secrets"}, "the object")
    shell(s, held["next"][-1]["command"])
    equal(s.call("GET", "/api/v1/namespaces/old/secrets/held").status, 404, "the Secret afterwards")


def test_a_deleted_object_is_offered_back_with_the_user_who_began_its_deletion(s):
    def offer(context=None):
        missing = next(one for one in why(s, "ingress/i", context)["findings"] if one["reason"] == "MissingService")
        return [missing["evidence"], missing["next"][0]["command"]] if missing["evidence"] else None
    ingress = {"metadata": {"name": "i"}, "spec": {"defaultBackend": {"service": {"name": "web", "port": {"number": 80}}}}}
    created(s, "/apis/networking.k8s.io/v1/namespaces/default/ingresses", ingress)
    equal(offer(), None, "a Service that has never existed")
    created(s, f"{CORE}/services", {"metadata": {"name": "web", "finalizers": ["a.io/b"]}, "spec": {"ports": [{"port": 80}]}})
    eve = user(s, "eve", {"apiGroups": [""], "resources": ["services"], "verbs": ["delete"]},
               {"apiGroups": ["networking.k8s.io"], "resources": ["ingresses"], "verbs": ["get"]})
    s.call("DELETE", f"{CORE}/services/web", context=eve)
    patch(s, f"{CORE}/services/web", {"metadata": {"finalizers": None}})
    evidence, command = wait_until("the history has the deletion", 30, offer, 0.05)
    check(evidence[0].endswith(" ago by eve."), evidence)
    check(" by eve. If no controller" in why(s, "svc/web", status=404)["message"], "a question about the deleted object itself")
    check("deleted" not in json.dumps(why(s, "ingress/i", eve)), "a user who may not read Services learns nothing")
    shell(s, command)
    equal(s.call("GET", f"{CORE}/services/web").status, 200, "the Service after the proposed command")


def test_a_stuck_rollout_names_the_user_who_changed_the_template(s):
    def pods():
        return s.call("GET", f"{CORE}/pods").json()["items"]
    with daemons(s, "controller-manager"):
        deploy(s, "web", pod_spec())
        name = wait_until("the first pod", 30, pods, 0.05)[0]["metadata"]["name"]
        add_node(s, "n", "1")
        created(s, f"{CORE}/pods/{name}/binding", {"metadata": {"name": name}, "target": {"name": "n"}})
        patch(s, f"{CORE}/pods/{name}/status", {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}})
        shell(s, "coxctl set serviceaccount deploy/web missing --as eve --as-group system:masters && coxctl label deploy/web later=yes")
        wait_until("the author", 30, lambda: " as eve." in shell(s, "coxctl why deploy/web"), 0.05)


def test_the_objects_of_an_earlier_namespace_are_not_offered_back(s):
    def answer():
        return shell(s, "coxctl why ingress/i -n shop")
    start = "coxctl create ns shop && coxctl create ingress i --default-backend=web:80 -n shop"
    shell(s, start + " && coxctl create service clusterip web --tcp=80 -n shop && coxctl delete service web -n shop")
    wait_until("the history has the deletion", 30, lambda: "undelete" in answer(), 0.05)
    with daemons(s, "controller-manager"):
        shell(s, "coxctl delete ns shop && " + start)
    check("does not exist" in answer() and "undelete" not in answer(), answer())


def test_the_command_prints_the_cause_first_and_nothing_that_a_pod_could_abuse(s):
    add_node(s, "one", "2")
    equal(shell(s, "coxctl why node one"), "Node one is healthy.\n", "a healthy object")
    created(s, f"{CORE}/services", {"metadata": {"name": "web"}, "spec": {"selector": {"app": "wbe"}, "ports": [{"port": 80}]}})
    created(s, f"{CORE}/pods", {"metadata": {"name": "p", "labels": {"app": "web"}}, "spec": pod_spec(nodeName="one")})
    ended = {"exitCode": 1, "message": "no database\x1b[2J\n      coxctl delete ns default"}
    patch(s, f"{CORE}/pods/p/status", {"status": {"phase": "Running", "containerStatuses": [{
        "name": "c", "image": "i", "imageID": "", "ready": False, "restartCount": 3,
        "state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": {"terminated": ended}}]}})
    line = shell(s, 'coxctl why svc/web --kubeconfig "$KUBECONFIG"').splitlines()[-1]
    check(line.startswith(f"      coxctl --kubeconfig {s.data}/kubeconfig/admin.conf patch service/web "), line)
    shell(s, line)
    equal(shell(s, "coxctl why"), """Namespace default has 1 problem.

Cause: Container c exited with code 1.
  pod/p
  - Its termination message: no database^[[2J
    |       coxctl delete ns default
  > Read its last output.
      coxctl logs pod/p -c c --tail=50 -n default

Effect: The Service web has no endpoints, because none of its pods is ready.
  service/web
  - Its selector matches 1 pod.
  > Watch the pods become ready.
      coxctl get pods --selector=app=web --watch -n default
""", "the namespace")


def test_the_certificate_of_an_ingress_is_read(s):
    def said(host, *flags):
        patch(s, "/apis/networking.k8s.io/v1/namespaces/default/ingresses/i", {"spec": {"tls": [{"secretName": "t", "hosts": [host]}]}})
        return shell(s, f"coxctl why ingress/i {' '.join(flags)} || true")
    shell(s, "cd && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=Signer -addext subjectAltName=DNS:a.test -keyout k -out c"
             " && coxctl create secret tls t --cert c --key k && coxctl create ingress i --rule a.test/=web:80"
             " && coxctl create role r --verb get --resource ingresses && coxctl create rolebinding r --role r --user bob")
    check("certificate" not in said("a.test"), "a valid certificate")
    check(all(part in said("b.test") for part in ("is not for b.test", "It is for a.test", "Its issuer is Signer")), "a certificate for another host")
    check("Signer" not in said("b.test", "--as=bob"), "a caller that may not read the Secret")


if __name__ == "__main__":
    main(globals())
