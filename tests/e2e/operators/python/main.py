"""The Greeting operator with the official Python client. ../run.py describes what it does."""
import base64
import datetime
import http.server
import json
import logging
import os
import queue
import ssl
import threading
import time

from kubernetes import client, config, dynamic, watch
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.leaderelectionrecord import LeaderElectionRecord
from urllib3.exceptions import HTTPError

MANAGER, FINALIZER = "greeting-operator", "example.com/greeting"
IDENTITY, NAMESPACE = os.environ["POD_NAME"], os.environ["POD_NAMESPACE"]
GREETINGS = ("example.com", "v1", NAMESPACE, "greetings")
API_ERRORS = (client.ApiException, HTTPError)

config.load_kube_config()
core, custom, leases = client.CoreV1Api(), client.CustomObjectsApi(), client.CoordinationV1Api()
maps = dynamic.DynamicClient(client.ApiClient()).resources.get(api_version="v1", kind="ConfigMap")
names, leading = queue.Queue(), threading.Event()


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        spec, answer = request["object"]["spec"], {"uid": request["uid"], "allowed": True}
        if not spec["text"].strip():
            answer.update(allowed=False, status={"code": 422, "message": "the text must not be blank"})
        elif not spec.get("to"):
            patch = json.dumps([{"op": "add", "path": "/spec/to", "value": "world"}])
            answer.update(patchType="JSONPatch", patch=base64.b64encode(patch.encode()).decode())
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps({**review, "response": answer}).encode())


class LeaseLock:
    """A lock for the library's election. The library's own lock uses a ConfigMap."""
    name, namespace, identity = MANAGER, NAMESPACE, IDENTITY

    def get(self, name, namespace):
        try:
            self.lease = leases.read_namespaced_lease(name, namespace)
        except client.ApiException as error:
            return False, error
        spec = self.lease.spec
        return True, LeaderElectionRecord(spec.holder_identity, spec.lease_duration_seconds, str(spec.acquire_time), str(spec.renew_time))

    def create(self, name, namespace, election_record):
        leases.create_namespaced_lease(namespace, client.V1Lease(metadata={"name": name}, spec=self.spec(election_record)))

    def update(self, name, namespace, record):
        self.lease.spec = self.spec(record)
        leases.replace_namespaced_lease(name, namespace, self.lease)

    def spec(self, record):
        acquired, renewed = (datetime.datetime.fromisoformat(text).astimezone().isoformat(timespec="microseconds")
                             for text in (record.acquire_time, record.renew_time))
        return client.V1LeaseSpec(holder_identity=record.holder_identity, lease_duration_seconds=int(record.lease_duration),
                                  acquire_time=acquired, renew_time=renewed)


def elect():
    while True:
        try:
            leaderelection.LeaderElection(electionconfig.Config(LeaseLock(), lease_duration=4, renew_deadline=3, retry_period=1,
                                                                onstarted_leading=leading.set, onstopped_leading=leading.clear)).run()
        except API_ERRORS as error:
            leading.clear()
            logging.warning("the election failed: %s", error)
            time.sleep(1)


def follow(list_function, *arguments):
    """The library has no informer. A watch without a version begins with all objects, and later ones continue from the last event."""
    version = None
    while True:
        try:
            for event in watch.Watch().stream(list_function, *arguments, resource_version=version):
                version = event["raw_object"]["metadata"]["resourceVersion"]
                names.put(event["raw_object"]["metadata"]["name"])
        except API_ERRORS as error:
            logging.warning("the watch failed: %s", error)
            if getattr(error, "status", None) == 410:
                version = None
            time.sleep(1)


def unless_missing(function, *arguments):
    try:
        return function(*arguments)
    except client.ApiException as error:
        if error.status != 404:
            raise


def reconcile(name):
    greeting = unless_missing(custom.get_namespaced_custom_object, *GREETINGS, name)
    if not greeting:
        return
    metadata, spec = greeting["metadata"], greeting["spec"]
    finalizers = metadata.setdefault("finalizers", [])
    if "deletionTimestamp" in metadata:
        unless_missing(core.delete_namespaced_config_map, name, NAMESPACE)
        metadata["finalizers"] = [other for other in finalizers if other != FINALIZER]
        custom.replace_namespaced_custom_object(*GREETINGS, name, greeting)
        return
    if FINALIZER not in finalizers:
        finalizers.append(FINALIZER)
        greeting = custom.replace_namespaced_custom_object(*GREETINGS, name, greeting)
    owner = {"apiVersion": greeting["apiVersion"], "kind": greeting["kind"], "name": name, "uid": metadata["uid"], "controller": True}
    wanted = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "ownerReferences": [owner]},
              "data": {spec["to"]: spec["text"]}}
    applied = maps.server_side_apply(json.dumps(wanted), name, NAMESPACE, field_manager=MANAGER, force_conflicts=True)
    greeting["status"] = {"observedGeneration": metadata["generation"], "configMapUID": applied.metadata.uid, "leader": IDENTITY}
    custom.replace_namespaced_custom_object_status(*GREETINGS, name, greeting)


def main():
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(os.environ["TLS_CERT"], os.environ["TLS_KEY"])
    server = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["WEBHOOK_PORT"])), Webhook)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    for target, *arguments in ([server.serve_forever], [elect], [follow, custom.list_namespaced_custom_object, *GREETINGS],
                               [follow, core.list_namespaced_config_map, NAMESPACE]):
        threading.Thread(target=target, args=arguments, daemon=True).start()
    while True:
        name = names.get()
        leading.wait()
        try:
            reconcile(name)
        except API_ERRORS as error:
            logging.warning("reconciling %s failed: %s", name, error)
            threading.Timer(0.2, names.put, [name]).start()


main()
