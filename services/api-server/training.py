#!/usr/bin/env python3
"""Runs an api-server on loopback with the everyday requests of a cluster, and checks the answers. The build uses this to find the
code that runs most often (decision 0042).

usage: training.py API_SERVER
"""
import base64
import concurrent.futures
import contextlib
import http.client
import http.server
import json
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time

CLIENTS, ROUNDS = 4, 40
CORE = "/api/v1/namespaces/default"
ADMISSION = "/apis/admissionregistration.k8s.io/v1/"


def pod_spec(number):
    container = {"name": "web", "image": "example.com/shop/web:1.0", "env": [{"name": "GREETING", "value": "hello " * 40}],
                 "resources": {"requests": {"cpu": "250m", "memory": "128Mi"}}}
    if number % 4:
        return {"containers": [container]}
    container.update(ports=[{"containerPort": 80}], readinessProbe={"httpGet": {"port": 80}},
                     volumeMounts=[{"name": "settings", "mountPath": "/etc/web"}])
    return {"containers": [container], "nodeName": "node", "volumes": [{"name": "settings", "configMap": {"name": "web"}}]}


def objects(number):
    """Pairs of the path of a collection and an object without metadata."""
    yield CORE + "/pods", {"apiVersion": "v1", "kind": "Pod", "spec": pod_spec(number)}
    yield CORE + "/configmaps", {"apiVersion": "v1", "kind": "ConfigMap", "data": {"text": "some words " * 100}}
    yield "/apis/coordination.k8s.io/v1/namespaces/default/leases", {
        "apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "spec": {"renewTime": "2026-01-01T00:00:00.000000Z"}}


class Client:
    def __init__(self, data, port, token=None):
        context = ssl.create_default_context(cafile=f"{data}/pki/ca.crt")
        self.headers = {"Accept": "application/json"}
        if token:
            self.headers["Authorization"] = "Bearer " + token
        else:
            context.load_cert_chain(f"{data}/pki/admin-client.crt", f"{data}/pki/admin-client.key")
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=60)

    def open(self, method, path, body=None, form="json"):
        self.connection.request(method, path, body and json.dumps(body), {**self.headers, "Content-Type": "application/" + form})
        answer = self.connection.getresponse()
        if answer.status >= 300:
            raise OSError(f"{method} {path}: {answer.status} {answer.read()}")
        return answer

    def call(self, *request):
        return json.load(self.open(*request))


def change(client, collection, wanted, stored):
    path = f"{collection}/{stored['metadata']['name']}"
    stored["metadata"]["labels"]["changed"] = "once"
    client.call("PUT", path, stored)
    client.call("PATCH", path, {"metadata": {"labels": {"changed": "twice"}}}, "merge-patch+json")
    client.call("PATCH", path + "?fieldManager=training", wanted, "apply-patch+yaml")
    if wanted["kind"] == "Pod":
        client.call("PATCH", path + "/status", {"status": {"phase": "Running"}}, "strategic-merge-patch+json")
    assert client.call("GET", collection + "?labelSelector=changed%3Dtwice")["items"]
    assert client.call("GET", collection + "?limit=20")["items"]
    client.call("DELETE", path + "?gracePeriodSeconds=0")


def work(client, prefix):
    for number in range(ROUNDS):
        name = f"{prefix}-{number}"
        for collection, wanted in objects(number):
            wanted["metadata"] = {"name": name, "labels": {"app": "web"}}
            stored = client.call("POST", collection, wanted)
            assert client.call("GET", f"{collection}/{name}") == stored
            if number % 5 == 0:
                change(client, collection, wanted, stored)


def watch(answer):
    added = 0
    while added < CLIENTS * ROUNDS:
        added += json.loads(answer.readline())["type"] == "ADDED"
    answer.close()


def editor_token(admin):
    for name in ("default", "editor"):
        with contextlib.suppress(OSError):  # the ServiceAccount may already exist
            admin.call("POST", CORE + "/serviceaccounts", {"metadata": {"name": name}})
    admin.call("POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings", {
        "metadata": {"name": "editor"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"kind": "ServiceAccount", "name": "editor", "namespace": "default"}]})
    return admin.call("POST", CORE + "/serviceaccounts/editor/token", {"spec": {}})["status"]["token"]


def send_wrong_requests(client):
    for status, *request in ((400, "POST", CORE + "/pods", {"spec": 1}), (404, "GET", CORE + "/pods/none"),
                             (409, "POST", CORE + "/serviceaccounts", {"metadata": {"name": "editor"}}),
                             (422, "POST", CORE + "/pods", {"metadata": {"name": "Empty"}})):
        try:
            raise AssertionError(f"{request} was accepted: {client.call(*request)}")
        except OSError as refusal:
            assert f": {status} " in str(refusal), refusal


class Webhook(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        body = json.dumps({**review, "request": None, "response": {"uid": review["request"]["uid"], "allowed": True}}).encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%b" % (len(body), body))


def start_webhook(data):
    """Returns the clientConfig of a webhook that allows everything. It uses the certificate of the api-server."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(f"{data}/pki/apiserver.crt", f"{data}/pki/apiserver.key")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Webhook)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.handle_error = lambda *_: None  # the api-server does not close its connections when it stops
    threading.Thread(target=server.serve_forever, daemon=True).start()
    with open(f"{data}/pki/ca.crt", "rb") as ca:
        return {"url": f"https://127.0.0.1:{server.server_port}/", "caBundle": base64.b64encode(ca.read()).decode()}


def create_under_admission(client, webhook):
    """This comes last, so that the other requests train the path without policies, webhooks and quotas."""
    def create(collection, **members):
        return client.call("POST", collection, {"metadata": {"name": "checked"}, **members})
    rules = [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods", "configmaps"]}]
    mutation = {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": "Object{metadata: Object.metadata{labels: {'a': 'b'}}}"}}
    create(ADMISSION + "validatingadmissionpolicies", spec={
        "matchConstraints": {"resourceRules": rules}, "validations": [{"expression": "has(object.metadata.name)"}]})
    create(ADMISSION + "validatingadmissionpolicybindings", spec={"policyName": "checked", "validationActions": ["Deny"]})
    create(ADMISSION + "mutatingadmissionpolicies", spec={
        "matchConstraints": {"resourceRules": rules}, "reinvocationPolicy": "Never", "mutations": [mutation]})
    create(ADMISSION + "mutatingadmissionpolicybindings", spec={"policyName": "checked"})
    create(ADMISSION + "validatingwebhookconfigurations", webhooks=[{
        "name": "checked.example.com", "rules": rules, "sideEffects": "None", "admissionReviewVersions": ["v1"], "clientConfig": webhook}])
    hard = {"count/configmaps": "1M", "requests.cpu": "1M"}
    quota = create(CORE + "/resourcequotas", spec={"hard": hard})
    client.call("PUT", CORE + "/resourcequotas/checked/status", {**quota, "status": {"hard": hard, "used": dict.fromkeys(hard, "0")}})
    for number in range(ROUNDS):
        for collection, wanted in objects(number):
            client.call("POST", collection, {**wanted, "metadata": {"name": f"checked-{number}"}})


def discover(client):
    """Lists all kinds, as the controller-manager does when it starts."""
    for path in ["/api/v1"] + ["/apis/" + group["preferredVersion"]["groupVersion"] for group in client.call("GET", "/apis")["groups"]]:
        for resource in client.call("GET", path)["resources"]:
            if "watch" in resource["verbs"]:
                client.call("GET", f"{path}/{resource['name']}")


def wait_until_answered(server, request):
    deadline = time.monotonic() + 60
    while True:
        try:
            return request().read()
        except OSError:
            if server.poll() is not None or time.monotonic() > deadline:
                raise
            time.sleep(0.1)


def train(server, data, port):
    wait_until_answered(server, lambda: Client(data, port).open("GET", "/readyz"))
    discover(Client(data, port))
    token = editor_token(Client(data, port))
    wait_until_answered(server, lambda: Client(data, port, token).open("GET", CORE + "/pods"))
    send_wrong_requests(Client(data, port))
    with concurrent.futures.ThreadPoolExecutor(CLIENTS + 2) as pool:
        tasks = [pool.submit(watch, Client(data, port).open("GET", CORE + "/pods?watch=true" + selector))
                 for selector in ("", "&fieldSelector=metadata.namespace%3Ddefault")]
        tasks += [pool.submit(work, Client(data, port, token if i % 2 else None), f"web-{i}") for i in range(CLIENTS)]
        for task in tasks:
            task.result()
    create_under_admission(Client(data, port), start_webhook(data))


def main(program):
    # A wrong flag throws an exception, which needs the unwind tables that BOLT writes.
    assert subprocess.run([program, "--no-such-flag"], capture_output=True).returncode > 0
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    with tempfile.TemporaryDirectory() as data, subprocess.Popen(
            [program, "--data-dir", data, "--secure-port", str(port), "--bind-address", "127.0.0.1",
             "--advertise-address", "127.0.0.1"]) as server:
        try:
            train(server, data, port)
            server.terminate()
            return server.wait(120)
        finally:
            server.kill()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
