#!/usr/bin/env python3
"""`coxctl doctor` with a real api-server and a real supervisor: the tests break things, and read what it says."""
import contextlib
import email.utils
import http.server
import re
import threading

from backends import *

PODS = "/api/v1/namespaces/default/pods"
MERGE = {"Content-Type": "application/merge-patch+json"}


def doctor(s, *arguments, code=1, kubeconfig=None):
    """Returns the output. `kubeconfig` is the text that replaces the administrator's."""
    path = s.data / "kubeconfig/admin.conf"
    if kubeconfig is not None:
        path = s.home / "other.conf"
        path.write_text(kubeconfig)
    done = subprocess.run([pathlib.Path(s.binary).with_name("coxctl"), "doctor", *(arguments or ["--cluster"])], capture_output=True,
                          text=True, timeout=60, env={**os.environ, "KUBECONFIG": str(path)})
    check(done.returncode == code, f"the exit code is {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout


def says(output, *texts):
    for text in texts:
        check(text in output, f"{text!r} is not in:\n{output}")


def create(s, path, name, status=None, metadata=None, **fields):
    made = s.call("POST", path, {"metadata": {"name": name, **(metadata or {})}, **fields})
    equal(made.status, 201, f"creating {name}: {made.body}")
    if status:
        equal(s.call("PATCH", f"{path}/{name}/status", json.dumps({"status": status}), MERGE).status, 200, f"the status of {name}")


def make_healthy(s):
    create(s, "/api/v1/nodes", "n1", {"conditions": [{"type": "Ready", "status": "True"}]})
    create(s, "/api/v1/namespaces/kube-system/services", "kube-dns", spec={"ports": [{"port": 53}]})
    create(s, "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices", "dns", addressType="IPv4",
           metadata={"labels": {"kubernetes.io/service-name": "kube-dns"}}, endpoints=[{"addresses": ["192.0.2.1"]}])


def config_for(server, user="{}", ca=""):
    return (f"current-context: c\ncontexts: [{{name: c, context: {{cluster: c, user: u}}}}]\nusers: [{{name: u, user: {user}}}]\n"
            f"clusters: [{{name: c, cluster: {{server: '{server}', certificate-authority: '{ca}'}}}}]\n")


@contextlib.contextmanager
def an_hour_later(s, hangs="nothing", hours=1):
    """Yields the kubeconfig of a proxy whose clock is ahead. It never answers paths that contain `hangs`."""
    over = threading.Event()
    tls = s.tls()

    class Proxy(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            if hangs in self.path:
                over.wait()
                return
            answer = s.call("GET", self.path, headers={"Accept": self.headers["Accept"] or "*/*"}, context=tls)
            self.send_response_only(answer.status)
            self.send_header("Date", email.utils.formatdate(time.time() + 3600 * hours, usegmt=True))
            self.end_headers()
            self.wfile.write(answer.body)

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as proxy:
        threading.Thread(target=proxy.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield config_for(f"http://127.0.0.1:{proxy.server_port}")
        finally:
            over.set()
            proxy.shutdown()


def test_a_healthy_cluster_takes_one_line(s):
    says(doctor(s, code=0), "warning: The cluster has no nodes.", "warning: There is no Service kube-dns.")
    make_healthy(s)
    equal(doctor(s, code=0), f"Checked the cluster at https://127.0.0.1:{s.port}. Found no problems and no warnings.\n", "the output")


def test_broken_objects_are_explained(s):
    make_healthy(s)
    create(s, "/api/v1/nodes", "n2", {"conditions": [{"type": "Ready", "status": "False", "message": "no \x1b]0;runtime"}]})
    create(s, "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases", "kube-scheduler",
           spec={"renewTime": "2020-01-01T00:00:00.000000Z", "leaseDurationSeconds": 15})
    owned = {"labels": {"pod-template-hash": "abc"},
             "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-abc", "uid": "1", "controller": True}]}
    containers = [{"name": "c", "image": "ngnix"}]
    waiting = {"name": "c", "image": "ngnix", "state": {"waiting": {"reason": "ImagePullBackOff", "message": "not found"}}}
    with contextlib.closing(s.connect()) as connection:
        for number in range(500):  # the broken pods are on the second page
            s.call("POST", PODS, {"metadata": {"name": f"a{number}"}, "spec": {"containers": containers}}, connection=connection)
    for number in range(5):
        create(s, PODS, f"web-{number}", {"containerStatuses": [waiting]}, owned, spec={"nodeName": "n1", "containers": containers})
    create(s, PODS, "big", {"conditions": [{"type": "PodScheduled", "status": "False", "message": "2 Insufficient cpu"}]},
           spec={"containers": containers})
    for kind in ("mutating", "validating"):
        create(s, f"/apis/admissionregistration.k8s.io/v1/{kind}webhookconfigurations", "guard", webhooks=[
            {"name": "guard.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"],
             "clientConfig": {"service": {"namespace": "default", "name": "guard"}}}])
    create(s, "/apis/apiregistration.k8s.io/v1/apiservices", "v1.example.com", spec={
        "group": "example.com", "version": "v1", "groupPriorityMinimum": 1, "versionPriority": 1, "insecureSkipTLSVerify": True,
        "service": {"namespace": "default", "name": "gone"}})
    wait_until("the APIService fails", 30, lambda: b'"False"' in s.call("GET", "/apis/apiregistration.k8s.io/v1/apiservices/v1.example.com").body)
    says(doctor(s), "Nodes are not ready.\n  which:   n2\n  message: no ^[]0;runtime", "No scheduler has renewed its Lease",
         "Pods of the Deployment default/web cannot pull the image ngnix.\n  which:   web-0, web-1, web-2 and 2 more",
         "2 Insufficient cpu", "the Service default/guard, which does not exist", "The APIService v1.example.com is not available",
         "`kubectl edit mutatingwebhookconfiguration guard`", "`kubectl edit validatingwebhookconfiguration guard`")
    findings = json.loads(doctor(s, "--cluster", "-o", "json", "-n", "kube-system"))["findings"]
    equal([f["check"] for f in findings], ["leaders", "api-services", "webhooks", "webhooks", "nodes"],
          "the findings without other namespaces")


def test_a_webhook_with_a_url_is_reported_until_a_call_succeeds(s):
    def review(call):
        asked = json.loads(call.body)
        time.sleep(3 if asked["request"]["name"] == "slow" else 0)
        call.reply({**asked, "response": {"uid": asked["request"]["uid"], "allowed": True}})
    make_healthy(s)
    path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
    webhook = {"name": "guard.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"], "clientConfig": {"url": "https://127.0.0.1:1"},
               "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["CREATE"]}]}
    create(s, path, "guard", webhooks=[webhook])
    equal(s.put_map("m", {}).status, 500, "the blocked request")
    says(doctor(s), "ValidatingWebhookConfiguration guard has a webhook whose last call has failed.\n  which:   guard.example.com")
    webhook["clientConfig"] = {"url": f"https://127.0.0.1:{Backend(review, certificate=issue(s, '/CN=w')).port}", "caBundle": ca_bundle(s)}
    patch(s, path + "/guard", {"webhooks": [webhook]})
    equal(s.put_map("m", {}).status, 201, "the request after the repair")
    says(doctor(s, code=0), "no problems and no warnings")
    equal(s.call("POST", f"{MAPS}?timeout=1ms", {"metadata": {"name": "slow"}}).status, 504, "a client that does not wait")
    wait_until("the time-out is logged", 10, lambda: "within the time that the client has allowed" in s.log.read_text())
    says(doctor(s, code=0), "no problems and no warnings")


def test_dead_conversion_webhooks_and_missing_parameter_kinds_are_explained(s):
    make_healthy(s)
    versions = [{"name": name, "served": True, "storage": name == "v2", "schema": {"openAPIV3Schema": {"type": "object"}}} for name in ("v1", "v2")]
    for kind, target in (("A", {"service": {"namespace": "default", "name": "gone"}}), ("B", {"url": "https://127.0.0.1:1"})):
        create(s, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", f"{kind.lower()}s.example.com", spec={
            "group": "example.com", "scope": "Cluster", "names": {"plural": f"{kind.lower()}s", "kind": kind}, "versions": versions,
            "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": target}}})
    wait_until("a conversion fails", 30, lambda: s.call(
        "POST", "/apis/example.com/v1/bs", {"apiVersion": "example.com/v1", "kind": "B", "metadata": {"name": "b"}}).status == 500)
    policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
    for name, version in (("served", "v1"), ("missing", "v3")):
        create(s, policies + "ies", name, spec={
            "paramKind": {"apiVersion": f"example.com/{version}", "kind": "A"}, "validations": [{"expression": "true"}],
            "matchConstraints": {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE"]}]}})
        create(s, policies + "ybindings", f"of-{name}", spec={"policyName": name, "validationActions": ["Deny"]})
    says(doctor(s), "as.example.com needs the Service default/gone", "bs.example.com has a webhook whose last call has failed",
         "missing needs parameters of the kind example.com/v3/A", "`coxctl delete validatingadmissionpolicybinding of-missing`", "Found 3 problems")


def test_stuck_deletions_a_wrong_clock_and_a_silent_api(s):
    create(s, MAPS, "kept", metadata={"finalizers": ["example.com/backup"]})
    s.call("DELETE", MAPS + "/kept")
    with an_hour_later(s, hangs="/apis/apps/") as kubeconfig:
        began = time.monotonic()
        says(doctor(s, kubeconfig=kubeconfig), "because of the finalizer example.com/backup", "kubectl edit configmaps kept -n default",
             "behind the server's", "skipped: Some requests have failed.")
        check(time.monotonic() - began < 20, "it waits only once for the five kinds of the silent group")


def test_the_advice_for_a_certificate_request_approves_the_request_that_it_describes(s):
    pem = subprocess.run(["openssl", "req", "-new", "-key", s.data / "pki/admin-client.key", "-subj", "/CN=a"], check=True, capture_output=True).stdout
    name = "node-csr-" + "a" * 240
    create(s, "/apis/certificates.k8s.io/v1/certificatesigningrequests", name,
           spec={"request": base64.b64encode(pem).decode(), "signerName": "a.io/b", "usages": ["client auth"]})
    with an_hour_later(s) as kubeconfig:
        says(doctor(s, code=0, kubeconfig=kubeconfig), f"describe csr {name}`", f"certificate approve {name}`")
    with an_hour_later(s, hours=23.5) as kubeconfig:
        output = doctor(s, code=0, kubeconfig=kubeconfig)
    check("Do not approve them" in output and "certificate approve" not in output, output)


def test_a_user_with_few_rights_gets_the_checks_of_one_namespace(s):
    create(s, "/api/v1/namespaces/default/serviceaccounts", "viewer")
    create(s, "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles", "pods", rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": ["list"]}])
    create(s, "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings", "viewer", roleRef={"kind": "Role", "name": "pods"},
           subjects=[{"kind": "ServiceAccount", "name": "viewer", "namespace": "default"}])
    create(s, PODS, "big", {"conditions": [{"type": "PodScheduled", "status": "False"}]}, spec={"containers": [{"name": "c", "image": "i"}]})
    token = s.call("POST", "/api/v1/namespaces/default/serviceaccounts/viewer/token", {"spec": {}}).json()["status"]["token"]
    says(doctor(s, code=0, kubeconfig=config_for(f"https://127.0.0.1:{s.port}", f"{{token: {token}}}", s.data / "pki/ca.crt")),
         "fit on no node", "skipped: You may not read everything.", "Found no problems and 1 warning")


def test_each_failure_to_connect_has_its_cause(s):
    server, pki = f"https://127.0.0.1:{s.port}", s.data / "pki"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=x",
                    "-keyout", s.home / "key", "-out", s.home / "crt"], check=True, capture_output=True)
    stranger = f"{{client-certificate: {s.home}/crt, client-key: {s.home}/key}}"
    for kubeconfig, *texts in (
            ("a: [", "The kubeconfig is missing or broken"),
            (config_for(f"https://127.0.0.1:{free_port()}"), "No server accepts connections"),
            (config_for(server, ca=s.home / "crt"), "has not signed the certificate of the server"),
            (config_for(server, ca=pki / "ca.crt"), "has no certificate and no token"),
            (config_for(server, "{token: wrong}", pki / "ca.crt"), "does not accept your credentials"),
            (config_for(server, stranger, pki / "ca.crt"), "Your client certificate expires within 2 days", "Get a new kubeconfig")):
        says(doctor(s, kubeconfig=kubeconfig), *texts, "Found 1 problem")


@starts_itself
def test_failing_daemons_and_taken_ports_are_named(s):
    run = s.home / "run"
    (run / "wanted").mkdir(parents=True)
    with socket.create_server(("127.0.0.1", 0)) as holder:
        port = holder.getsockname()[1]
        for name, script, flags in (("kubelet", "echo no port; exit 1", [f"--port={port}", "--node-ip=192.0.2.99"]),
                                    ("scheduler", "exec sleep 60", [f"--healthz-bind-address=unix:{run}/health"])):
            (run / "wanted" / name).write_text(f"log={s.home}/{name}.log\n" + "".join(f"command={word}\n" for word in ["/bin/sh", "-c", script, *flags]))
        says(doctor(s, "--machine", "--data-dir", s.home), "Daemons are stopped.", "no longer has the address of its node, 192.0.2.99")
        supervisor = subprocess.Popen([pathlib.Path(s.binary).absolute().with_name("coxswain-supervisor"), run.resolve()], stderr=subprocess.DEVNULL)
        try:
            wait_until("the kubelet fails", 30, (run / "kubelet.failure").exists)
            output = doctor(s, "--machine", "--data-dir", s.home)
            says(output, "no port", f"tail -n 50 {s.home}/kubelet.log", "The daemon scheduler is not healthy")
            check(re.search(f"The program python.* uses port {port}", output) or not shutil.which("ss"), output)
        finally:
            shutil.rmtree(run / "wanted")
            (run / "wanted").mkdir()
            wait_until("the daemons stop", 30, lambda: not (run / "scheduler.state").exists())
            supervisor.terminate()
            supervisor.wait()


main(globals())
