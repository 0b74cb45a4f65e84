#!/usr/bin/env python3
"""Tests cloud-controller-manager and coxswain-ingress against a real api-server, with hostile objects."""
import contextlib
import itertools
import math
import re

from server import *

SERVICES = "/api/v1/namespaces/default/services"
INGRESSES = "/apis/networking.k8s.io/v1/namespaces/default/ingresses"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
MERGE = {"Content-Type": "application/merge-patch+json"}
BAD = [f"bad-{number}" for number in range(5)]
PORTS = itertools.count(21000)  # unused ports


@contextlib.contextmanager
def daemon(s, name, *flags):
    process = subprocess.Popen([str(word) for word in (
        pathlib.Path(s.binary).parent / name, "--kubeconfig", s.data / f"kubeconfig/{name}.conf", "--healthz-bind-address", "", *flags)],
        stderr=subprocess.DEVNULL)
    try:
        yield
    finally:
        process.kill()
        process.wait()


def create(s, path, body):
    answer = s.call("POST", path, body)
    equal(answer.status, 201, answer.body)
    return answer.json()


def add_node(s, name, address):
    return create(s, "/api/v1/nodes", {"metadata": {"name": name}, "status": {
        "addresses": [{"type": "InternalIP", "address": address}], "conditions": [{"type": "Ready", "status": "True"}]}})


def add_service(s, name, **metadata):
    create(s, SERVICES, {"metadata": {"name": name, **metadata}, "spec": {"type": "LoadBalancer", "ports": [{"port": next(PORTS)}]}})


def add_ingress(s, name):
    create(s, INGRESSES, {"metadata": {"name": name}, "spec": {"ingressClassName": "coxswain", "rules": [{"host": f"{name}.example"}]}})


def addresses(s, path):
    return [each["ip"] for each in s.call("GET", path).json()["status"]["loadBalancer"].get("ingress", [])]


def refuse_status_of_bad_objects(s, path):
    rule = {"apiGroups": ["*"], "apiVersions": ["v1"], "resources": ["services/status", "ingresses/status"], "operations": ["UPDATE"]}
    create(s, f"{ADMISSION}/validatingadmissionpolicies", {"metadata": {"name": "p"}, "spec": {
        "matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "!request.name.startsWith('bad')"}]}})
    create(s, f"{ADMISSION}/validatingadmissionpolicybindings", {"metadata": {"name": "p"}, "spec": {"policyName": "p", "validationActions": ["Deny"]}})
    wait_until("the policy", 30, lambda: s.call("PATCH", f"{path}/{BAD[0]}/status", "{}", MERGE).status == 422)


def refusals(s):
    counts = re.findall(r'^apiserver_request_total\{.*code="(?:403|422)"\} (\d+)', s.call("GET", "/metrics").body.decode(), re.M)
    return sum(map(int, counts))


def check_back_off(s, path, add, began, refused_before):
    """Each new object makes the controller visit all objects, but the bad objects must still back off."""
    for number in range(12):
        add(s, f"good-{number}")
        wait_until("another object gets its address", 60, lambda: addresses(s, f"{path}/good-{number}"), 0.02)
    tries = (refusals(s) - refused_before) / len(BAD)
    most = 2 + math.log2(1 + time.monotonic() - began)  # at once, after 1 s, after 3 s, ...; one more for the finalizer's new version
    check(1 <= tries <= most, f"each bad object was tried {tries} times, and not 1 to {most:.1f} times")


def check_recovery(s, path):
    equal(s.call("DELETE", f"{ADMISSION}/validatingadmissionpolicybindings/p").status, 200, "the binding")
    wait_until("the objects are written although they have not changed", 120, lambda: all(addresses(s, f"{path}/{name}") for name in BAD))


def test_services_without_room_for_the_finalizer_back_off(s):
    add_node(s, "n", "192.0.2.10")
    for name in BAD:
        add_service(s, name, labels={f"l{number}": "" for number in range(2000)})
    start = time.monotonic(), refusals(s)
    with daemon(s, "cloud-controller-manager", "--no-leader-elect"):
        check_back_off(s, SERVICES, add_service, *start)
        equal(s.call("PATCH", f"{SERVICES}/{BAD[0]}", json.dumps({"metadata": {"labels": None}}), MERGE).status, 200, "the repair")
        wait_until("the repaired Service gets its address", 60, lambda: addresses(s, f"{SERVICES}/{BAD[0]}"))


def test_services_whose_status_is_refused_back_off(s):
    add_node(s, "n", "192.0.2.10")
    for name in BAD:
        add_service(s, name)
    refuse_status_of_bad_objects(s, SERVICES)
    start = time.monotonic(), refusals(s)
    with daemon(s, "cloud-controller-manager", "--no-leader-elect"):
        check_back_off(s, SERVICES, add_service, *start)
        check_recovery(s, SERVICES)
        equal(s.call("DELETE", f"{SERVICES}/{BAD[0]}").status, 200, "the deletion")
        wait_until("the finalizer is removed", 60, lambda: s.call("GET", f"{SERVICES}/{BAD[0]}").status == 404)


def test_ingresses_whose_status_is_refused_back_off(s):
    add_node(s, "n", "192.0.2.10")
    for name in BAD:
        add_ingress(s, name)
    refuse_status_of_bad_objects(s, INGRESSES)
    start = time.monotonic(), refusals(s)
    with daemon(s, "coxswain-ingress", "--node-name", "n", "--http-port", free_port(), "--https-port", free_port()):
        check_back_off(s, INGRESSES, add_ingress, *start)
        check_recovery(s, INGRESSES)


def test_access_reviews_agree_with_what_the_ingress_may_read(s):
    secrets, name, tls = "/api/v1/namespaces/default/secrets", "system:coxswain-ingress", "type=kubernetes.io/tls"
    create(s, secrets, {"metadata": {"name": "opaque"}, "stringData": {"k": "v"}})
    how = {"headers": {"Impersonate-User": name}}
    for verb, path, selector, allowed in (("list", secrets, tls, True), ("list", secrets, "", False), ("list", secrets, "type=Opaque", False),
                                          ("get", f"{secrets}/opaque", tls, False)):
        about = {"verb": verb, "resource": "secrets", "namespace": "default", **({"fieldSelector": {"rawSelector": selector}} if selector else {})}
        review = s.call("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": {"user": name, "resourceAttributes": about}})
        equal((review.json()["status"]["allowed"], s.call("GET", f"{path}?fieldSelector={selector}", **how).status),
              (allowed, 200 if allowed else 403), f"{verb} with {selector!r}")
    for path in ("/api/v1/watch/namespaces/default/secrets/opaque?", f"{secrets}/opaque?watch=1&"):
        answer = s.call("GET", f"{path}fieldSelector={tls}&timeoutSeconds=1", **how)
        check(b'"data"' not in answer.body, f"a watch of another type of Secret by its name: {answer.status} {answer.body}")


def test_the_ingress_reads_each_version_of_a_named_secret_once(s):
    def reads():
        events = map(json.loads, (s.data / "audit/reads.log").read_text().rpartition("\n")[0].splitlines())
        return sorted(event["objectRef"]["name"] for event in events if event["stage"] == "ResponseComplete"
                      and event["user"]["username"] == "system:coxswain-ingress" and "name" in event["objectRef"])

    def audited_requests():
        lines = s.call("GET", "/metrics").body.decode().splitlines()
        return sum(float(line.split()[-1]) for line in lines if line.startswith("apiserver_audit_event_total "))

    secrets, names = "/api/v1/namespaces/default/secrets", sorted(f"s{number}" for number in range(120))  # more than two rounds read
    add_node(s, "n", "192.0.2.10")
    for name in (*names, "unused"):
        create(s, secrets, {"metadata": {"name": name}, "type": "kubernetes.io/tls", "data": {"tls.crt": "", "tls.key": ""}})
    add_ingress(s, "plain")
    with daemon(s, "coxswain-ingress", "--node-name", "n", "--http-port", free_port(), "--https-port", free_port()):
        wait_until("the first round", 60, lambda: addresses(s, f"{INGRESSES}/plain"))
        create(s, INGRESSES, {"metadata": {"name": "many"}, "spec": {
            "ingressClassName": "coxswain", "rules": [{"host": "many.example"}], "tls": [{"secretName": name} for name in names]}})
        wait_until("the named Secrets are read", 60, lambda: reads() == names)
        equal(s.call("PATCH", f"{secrets}/s7", {"data": {"tls.key": "YQ=="}}, MERGE).status, 200, "a renewal")
        wait_until("the new version is read", 60, lambda: reads() == sorted([*names, "s7"]))
        role = "/apis/rbac.authorization.k8s.io/v1/clusterroles/system:coxswain-ingress"
        rules = [{**rule, "resources": [each for each in rule["resources"] if each != "secrets"]} for rule in s.call("GET", role).json()["rules"]]
        equal(s.call("PATCH", role, {"rules": rules}, MERGE).status, 200, "the loss of the permission")
        for name in names:
            s.call("PATCH", f"{secrets}/{name}", {"data": {"tls.key": "Yg=="}}, MERGE)
        time.sleep(2)
        during = audited_requests()
        time.sleep(1)
        check(audited_requests() - during <= 200, "failed reads are repeated only after a pause")
    s.stop()
    s.log.write_text("")  # the refusals were intended


def test_new_nodes_do_not_displace_old_ones(s):
    created = add_node(s, "real", "192.0.2.200")["metadata"]["creationTimestamp"]
    wait_until("the next second", 30, lambda: time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()) > created)
    for number in range(1, 41):
        add_node(s, f"false-{number}", f"192.0.2.{number}")
    add_service(s, "web")
    with daemon(s, "cloud-controller-manager", "--no-leader-elect"):
        found = wait_until("the addresses", 60, lambda: addresses(s, f"{SERVICES}/web"))
    equal(found, [f"192.0.2.{number}" for number in (*range(1, 32), 200)], "the addresses")


main(globals())
