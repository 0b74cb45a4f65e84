#!/usr/bin/env python3
"""Runs one scenario with the same operator in three languages. usage: run.py BUILD_DIR [go|python|javascript...]

For each Greeting, the operator applies a ConfigMap of the same name with the data {spec.to: spec.text}, and writes the status.
Its finalizer deletes the ConfigMap. Its webhook refuses a blank text, and sets a missing spec.to. Only the holder of a Lease reconciles.
No kubelet restarts these processes, so a leader that loses the Lease becomes a candidate again instead of exiting.
"""
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "integration"))
from backends import *  # noqa: E402
from checks import run_tests  # noqa: E402
from languages import LANGUAGES  # noqa: E402

NAME = "greeting-operator"
GREETINGS = "/apis/example.com/v1/namespaces/default/greetings"
GREETING, MAP = f"{GREETINGS}/hello", f"{MAPS}/hello"
LEASE = f"/apis/coordination.k8s.io/v1/namespaces/default/leases/{NAME}"
RULES = [
    {"apiGroups": ["example.com"], "resources": ["greetings"], "verbs": ["get", "list", "watch", "update"]},
    {"apiGroups": ["example.com"], "resources": ["greetings/status"], "verbs": ["update"]},
    {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["list", "watch", "create", "patch", "delete"]},
    {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["create"]},
    {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["get", "update"], "resourceNames": [NAME]},
]


class Cluster(Server):
    """An api-server and the replicas of one operator."""

    def __init__(self, binary, command):
        super().__init__(binary)
        self.port, self.command, self.replicas, self.webhook_ports = free_port(), command, {}, {}

    def get(self, path):
        return self.call("GET", path).json()

    def change(self, path, body):
        answer = patch(self, path, body)
        equal(answer.status, 200, f"PATCH {path}: {answer.body}")

    def wait(self, what, predicate):
        """Fails at once when a replica exits."""
        def ended():
            return [name for name, process in self.replicas.items() if process.poll() is not None]
        wait_until(what, 120, lambda: ended() or predicate())
        equal(ended(), [], "replicas that have ended")

    def start_replica(self, name):
        certificate, key = issue(self, f"/CN={name}")
        port = self.webhook_ports[name] = free_port()
        environment = {**os.environ, "KUBECONFIG": self.home / "kubeconfig", "POD_NAME": name, "POD_NAMESPACE": "default",
                       "WEBHOOK_PORT": str(port), "TLS_CERT": certificate, "TLS_KEY": key, "TMPDIR": self.home}
        with open(self.home / f"{name}.log", "wb") as log:
            self.replicas[name] = subprocess.Popen(self.command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.wait(f"the replica {name} listens", lambda: socket.create_connection(("127.0.0.1", port), 20).close() is None)

    def kill_replica(self, name):
        process = self.replicas.pop(name)
        process.kill()
        process.wait()

    def use_webhook_of(self, name):
        group = "admissionregistration.k8s.io/v1"
        webhook = {"name": "greetings.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None", "timeoutSeconds": 30,
                   "clientConfig": {"url": f"https://127.0.0.1:{self.webhook_ports[name]}/", "caBundle": ca_bundle(self)},
                   "rules": [{"apiGroups": ["example.com"], "apiVersions": ["v1"], "resources": ["greetings"], "operations": ["CREATE", "UPDATE"]}]}
        answer = self.call("PATCH", f"/apis/{group}/mutatingwebhookconfigurations/{NAME}?fieldManager=test",
                           {"apiVersion": group, "kind": "MutatingWebhookConfiguration", "metadata": {"name": NAME}, "webhooks": [webhook]},
                           {"Content-Type": "application/apply-patch+yaml"})
        check(answer.status in (200, 201), f"the webhook is registered: {answer.body}")

        def sets_default():
            trial = created(self, f"{GREETINGS}?dryRun=All", greeting("trial", "Hi"))
            return trial["spec"]["to"] == "world"
        self.wait("the webhook sets spec.to", sets_default)

    def expect(self, data, leader="first"):
        def reconciled():
            owner, owned = self.get(GREETING), self.get(MAP)
            equal(owned["data"], data, "the data")
            equal(owner["status"], {"observedGeneration": owner["metadata"]["generation"], "configMapUID": owned["metadata"]["uid"],
                                    "leader": leader}, "the status")
            return True
        self.wait("the Greeting is reconciled", reconciled)


def greeting(name, text):
    return {"apiVersion": "example.com/v1", "kind": "Greeting", "metadata": {"name": name}, "spec": {"text": text}}


def test_the_definition_is_served(c):
    def fields(**properties):
        return {"type": "object", "properties": properties}
    text = {"type": "string"}
    schema = fields(spec={**fields(text=text, to=text), "required": ["text"]},
                    status=fields(observedGeneration={"type": "integer"}, configMapUID=text, leader=text))
    version = {"name": "v1", "served": True, "storage": True, "subresources": {"status": {}}, "schema": {"openAPIV3Schema": schema}}
    c.wait("the api-server is ready", c.ready)
    created(c, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "metadata": {"name": "greetings.example.com"},
        "spec": {"group": "example.com", "scope": "Namespaced", "names": {"plural": "greetings", "kind": "Greeting"}, "versions": [version]}})
    c.wait("Greetings are served", lambda: c.get(GREETINGS)["items"] == [])


def test_the_token_has_only_the_rights_of_its_role(c):
    accounts, rbac = "/api/v1/namespaces/default/serviceaccounts", "/apis/rbac.authorization.k8s.io/v1/namespaces/default"
    created(c, accounts, {"metadata": {"name": NAME}})
    created(c, f"{rbac}/roles", {"metadata": {"name": NAME}, "rules": RULES})
    created(c, f"{rbac}/rolebindings", {"metadata": {"name": NAME}, "roleRef": {"kind": "Role", "name": NAME},
                                        "subjects": [{"kind": "ServiceAccount", "name": NAME, "namespace": "default"}]})
    token = created(c, f"{accounts}/{NAME}/token", {"spec": {}})["status"]["token"]
    account = {"headers": {"Authorization": f"Bearer {token}"}, "context": c.tls(None)}
    c.wait("the account has its role", lambda: c.call("GET", GREETINGS, **account).status == 200)
    for path in ("/api/v1/namespaces/default/secrets", "/api/v1/configmaps", f"{LEASE}-other"):
        equal(c.call("GET", path, **account).status, 403, path)
    (c.home / "kubeconfig").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "test", "users": [{"name": NAME, "user": {"token": token}}],
        "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{c.port}", "certificate-authority-data": ca_bundle(c)}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": NAME}}]}))


def test_the_webhook_changes_and_refuses(c):
    c.start_replica("first")
    c.use_webhook_of("first")
    answer = c.call("POST", GREETINGS, greeting("blank", " "))
    check(answer.status == 422 and b"the text must not be blank" in answer.body, f"a blank text is refused: {answer.body}")


def test_a_greeting_gets_a_config_map_and_a_status(c):
    uid = created(c, GREETINGS, greeting("hello", "Grüß dich"))["metadata"]["uid"]
    c.expect({"world": "Grüß dich"})
    metadata = c.get(MAP)["metadata"]
    equal([(owner["uid"], owner["controller"]) for owner in metadata["ownerReferences"]], [(uid, True)], "the owners")
    equal([(entry["manager"], entry["operation"]) for entry in metadata["managedFields"]], [(NAME, "Apply")], "the managers")


def test_apply_repairs_and_removes_only_its_own_fields(c):
    c.change(MAP, {"data": {"world": "damaged", "other": "kept"}})
    c.expect({"world": "Grüß dich", "other": "kept"})
    c.change(GREETING, {"spec": {"to": "crew", "text": "Ahoy"}})
    c.expect({"crew": "Ahoy", "other": "kept"})
    equal(c.call("DELETE", MAP).status, 200, "the deletion of the ConfigMap")
    c.expect({"crew": "Ahoy"})


def test_no_watch_has_failed(c):
    """An informer lists again when it cannot read a watch, so the other tests would not notice."""
    equal(re.findall(r".*(?:the watch failed|reflector\.go:\d+\]|streamwatcher\.go).*", (c.home / "first.log").read_text()), [], "errors")


def test_the_informers_survive_restarts_of_the_api_server(c):
    for how in (signal.SIGTERM, signal.SIGKILL):
        c.stop(how, 120)
        c.start()
        c.wait("the api-server is ready", c.ready)
        c.change(GREETING, {"spec": {"text": how.name}})
        c.expect({"crew": how.name})
        for _ in range(3):  # a reconciliation that is still in the queue may do the first repair without an event
            c.change(MAP, {"data": {"crew": "damaged"}})
            c.expect({"crew": how.name})


def test_another_replica_takes_over_after_a_kill(c):
    c.start_replica("second")
    c.kill_replica(c.get(LEASE)["spec"]["holderIdentity"])  # on a busy machine, the first replica may have lost the Lease
    survivor, = c.replicas
    c.use_webhook_of(survivor)
    c.change(GREETING, {"spec": {"text": "Welcome"}})
    c.expect({"crew": "Welcome"}, survivor)
    equal(c.get(LEASE)["spec"]["holderIdentity"], survivor, "the holder of the Lease")


def test_the_finalizer_deletes_the_config_map(c):
    metadata = c.call("DELETE", GREETING).json()["metadata"]
    check("deletionTimestamp" in metadata and metadata["finalizers"] == ["example.com/greeting"], f"the Greeting waits: {metadata}")
    c.wait("the Greeting is gone", lambda: c.call("GET", GREETING).status == 404)
    equal(c.call("GET", MAP).status, 404, "the ConfigMap")  # no garbage collector runs here


def run_language(build, language):
    folder, began = build / "operators" / language, time.monotonic()
    folder.mkdir(parents=True, exist_ok=True)
    try:
        c = Cluster(build / "bin/api-server", LANGUAGES[language](folder))
    except Skipped as reason:
        print(f"{language}: skipped, because {reason}", flush=True)
        return 77
    print(f"{language}: prepared in {time.monotonic() - began:.1f} s", flush=True)
    try:
        c.start()
        code = run_tests(globals(), lambda test: test(c))
        for log in sorted(c.home.glob("*log")):
            shutil.copy(log, folder)
            if code:
                print(f"--- the end of {folder / log.name}\n{log.read_text(errors='replace')[-2000:]}")
        return code
    finally:
        for name in list(c.replicas):
            c.kill_replica(name)
        c.remove()


if __name__ == "__main__":
    if len(sys.argv) < 2 or set(sys.argv[2:]) - set(LANGUAGES):
        sys.exit(__doc__)
    codes = [run_language(pathlib.Path(sys.argv[1]).resolve(), language) for language in sys.argv[2:] or LANGUAGES]
    sys.exit(1 if 1 in codes else max(codes))
