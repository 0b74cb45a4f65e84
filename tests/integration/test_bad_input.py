#!/usr/bin/env python3
"""Bad input over the wire: the right Status comes back and nothing changes."""
import re
from server import *

YAML = {"Content-Type": "application/yaml"}
PODS, DEPLOYMENTS = "/api/v1/namespaces/default/pods", "/apis/apps/v1/namespaces/default/deployments"
DEPLOYMENT = {"metadata": {"name": "web"}, "spec": {
    "replicas": 1, "selector": {"matchLabels": {"app": "web"}},
    "template": {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}}


def refused(answer, code, reason, what, *fields):
    status = answer.json()
    equal((answer.status, status["kind"], status["code"], status.get("reason", "")), (code, "Status", code, reason), what)
    check(status["message"], f"{what}: a message")
    named = {cause.get("field") for cause in status.get("details", {}).get("causes", [])}
    for field in fields:
        check(field in named, f"{what}: {field} is named; got {sorted(named)}")


def everything(s):
    return [s.call("GET", path).json()["items"] for path in (MAPS, PODS, DEPLOYMENTS, "/api/v1/namespaces/default/services")]


def test_bodies(s):
    before = everything(s)
    aliases = "a0: &a0 [x,x,x,x,x,x,x,x,x,x]\n" + "".join(
        f"a{i}: &a{i} [{','.join([f'*a{i - 1}'] * 10)}]\n" for i in range(1, 10))
    rows = [
        ("{", JSON, "malformed JSON"), ('{"metadata":{"name":"a"}}x', JSON, "bytes behind the JSON"),
        ('{"metadata":{"name":"\xff"}}'.encode("latin-1"), JSON, "no UTF-8"), ("a: [", YAML, "malformed YAML"),
        ("[" * 100000, JSON, "a nesting bomb"), ("[" * 100000, YAML, "a nesting bomb in YAML"), (aliases, YAML, "an alias bomb"),
        ("null", JSON, "null"), ("[]", JSON, "a list"), ('"x"', JSON, "a string"),
        ('{"kind":"Pod","metadata":{"name":"a"}}', JSON, "another kind"),
        ('{"metadata":{"name":"a","namespace":"other"}}', JSON, "another namespace"),
    ]
    for body, headers, what in rows:
        refused(s.call("POST", MAPS, body, headers), 400, "BadRequest", what)
    protobuf = {"Content-Type": "application/vnd.kubernetes.protobuf"}
    for body, headers, place in (('{"metadata": {"name": }}', JSON, "22"), ("metadata:\n  name: a\n   b: c\n", YAML, "line 3"),
                                 (b"k8s\0\x0a\x0d\x0a\x02v1\x12\x07Con", protobuf, "byte")):
        message = s.call("POST", MAPS, body, headers).json()["message"]
        check(re.search(rf"\b{place}\b", message), f"{place} is said: {message}")
    largest = 3 * 1024 * 1024
    frame = '{"metadata":{"name":"large"},"data":{"v":"%s"}}'
    for size, code in ((largest, 422), (largest + 1, 413)):  # the first body is read, but exceeds the 1 MiB limit of a ConfigMap
        equal(s.call("POST", MAPS, frame % ("x" * (size - len(frame) + 2)), JSON).status, code, f"{size} bytes")
    refused(s.call("POST", MAPS, "x" * 4_000_000, JSON), 413, "RequestEntityTooLarge", "4 MB")
    # A body may have 3 MiB. A stored object may have 1.5 MiB, less 64 KiB that are reserved for the status.
    pod = {"metadata": {"name": "large"}, "spec": {"containers": [{"name": "c", "image": "i", "args": ["x" * 1_600_000]}]}}
    answer = s.call("POST", PODS, pod)
    refused(answer, 413, "RequestEntityTooLarge", "1.6 MB to store")
    check("at most 1507328" in answer.json()["message"], "the limit is said")
    refused(s.call("POST", MAPS, "{}", {"Content-Type": "text/html"}), 415, "UnsupportedMediaType", "text/html")
    refused(s.call("GET", "/apis/none/v1/things"), 404, "NotFound", "an unknown group")
    refused(s.call("GET", "/api/v1/namespaces/default/things/x"), 404, "NotFound", "an unknown kind")
    equal(everything(s), before, "nothing changed")


def test_unknown_and_double_fields(s):
    body = '{"metadata":{"name":"s"},"datta":{},"data":{"a":"1"},"data":{"a":"2"}}'
    refused(s.call("POST", MAPS + "?fieldValidation=Strict", body, JSON), 400, "BadRequest", "Strict")
    equal(s.call("GET", MAPS + "/s").status, 404, "and nothing is stored")
    warned = s.call("POST", MAPS + "?fieldValidation=Warn", body, JSON)
    warnings = " ".join(warned.headers.get_all("Warning") or [])
    check(warned.status == 201 and 'unknown field' in warnings and "datta" in warnings and "duplicate field" in warnings,
          f"Warn: {warned.status} {warnings}")
    ignored = s.call("PUT", MAPS + "/s?fieldValidation=Ignore", body, JSON)
    equal((ignored.status, ignored.headers.get("Warning")), (200, None), "Ignore")
    refused(s.call("POST", MAPS + "?fieldValidation=Sometimes", body, JSON), 422, "Invalid", "an unknown level")


def test_validation_names_every_field(s):
    before = everything(s)
    broken = json.loads(json.dumps(DEPLOYMENT))
    broken["metadata"] = {"name": "Web_1", "labels": {"-bad": "x"}}
    broken["spec"]["replicas"] = -1
    broken["spec"]["template"]["metadata"]["labels"] = {"app": "other"}
    broken["spec"]["template"]["spec"]["containers"] = [
        {"name": "C", "image": "", "ports": [{"containerPort": 70000}], "resources": {"requests": {"cpu": "2"}, "limits": {"cpu": "1"}}}]
    refused(s.call("POST", DEPLOYMENTS, broken), 422, "Invalid", "a broken Deployment", "metadata.name", "metadata.labels",
            "spec.replicas", "spec.template.metadata.labels", "spec.template.spec.containers[0].name",
            "spec.template.spec.containers[0].image", "spec.template.spec.containers[0].ports[0].containerPort",
            "spec.template.spec.containers[0].resources.requests")
    refused(s.call("POST", DEPLOYMENTS, {"metadata": {"name": "a"}}), 422, "Invalid", "nothing in it", "spec.selector",
            "spec.template.spec.containers")
    wrong = s.call("POST", DEPLOYMENTS, {**DEPLOYMENT, "spec": {**DEPLOYMENT["spec"], "replicas": "three"}})
    refused(wrong, 400, "BadRequest", "a wrong type")
    check("spec.replicas" in wrong.json()["message"], "and its path")
    quantity = json.loads(json.dumps(DEPLOYMENT))
    quantity["spec"]["template"]["spec"]["containers"][0]["resources"] = {"limits": {"memory": "1Q"}}
    refused(s.call("POST", DEPLOYMENTS, quantity), 400, "BadRequest", "a quantity that is none")
    equal(everything(s), before, "nothing changed")


def test_updates(s):
    made = s.call("POST", DEPLOYMENTS, DEPLOYMENT).json()
    stale = json.loads(json.dumps(made))
    made["spec"]["replicas"] = 2
    newer = s.call("PUT", DEPLOYMENTS + "/web", made)
    equal(newer.status, 200, f"an update: {newer.body[:300]}")
    refused(s.call("PUT", DEPLOYMENTS + "/web", stale), 409, "Conflict", "a stale resourceVersion")
    moved = newer.json()
    moved["spec"]["selector"] = {"matchLabels": {"app": "x"}}
    moved["spec"]["template"]["metadata"]["labels"] = {"app": "x"}
    refused(s.call("PUT", DEPLOYMENTS + "/web", moved), 422, "Invalid", "an immutable selector", "spec.selector")
    rows = [
        ("application/json-patch+json", '[{"op":"replace","path":"/spec/nothing/there","value":1}]', 422),
        ("application/json-patch+json", '[{"op":"test","path":"/spec/replicas","value":99}]', 422),
        ("application/json-patch+json", '{"op":"add"}', 400),
        ("application/merge-patch+json", "[1]", 400),
        ("application/merge-patch+json", '{"metadata":{"resourceVersion":"1"}}', 409),
        ("application/strategic-merge-patch+json", '{"spec":{"template":{"spec":{"containers":[{"image":"no-name"}]}}}}', None),
        ("application/apply-patch+yaml", "{}", 422),
        ("text/plain", "{}", 415),
    ]
    for media_type, body, code in rows:
        answer = s.call("PATCH", DEPLOYMENTS + "/web", body, {"Content-Type": media_type})
        check(answer.status == code or (code is None and 400 <= answer.status < 500), f"{media_type} {body}: {answer.status} {answer.body[:200]}")
        equal(answer.json()["kind"], "Status", body)
    equal(s.call("GET", DEPLOYMENTS + "/web").json(), newer.json(), "nothing changed")


def test_queries(s):
    for query, code in (("labelSelector=a%3D%3D%3Db", 400), ("labelSelector=a%20in%20(", 400), ("fieldSelector=spec.nothing%3Dx", 400),
                        ("resourceVersion=x", 400), ("resourceVersion=-1", 400), ("continue=x", 400), ("limit=x", 400),
                        ("resourceVersionMatch=Sometimes", 422), ("watch=1&resourceVersion=x", 400)):
        answer = s.call("GET", f"{MAPS}?{query}")
        check(answer.status in (code, 422 if code == 400 else code), f"{query}: {answer.status} {answer.body[:200]}")
        equal(answer.json()["kind"], "Status", query)
    refused(s.call("DELETE", MAPS + "/none"), 404, "NotFound", "deleting what is not there")


def test_one_object_cannot_widen_a_table_without_limit(s):
    """kubectl pads the rows of all namespaces to the longest cell."""
    equal(s.call("POST", "/api/v1/namespaces/default/secrets", {"metadata": {"name": "a"}, "type": "é" * 50_000}).status, 201, "a long type")
    table = s.call("GET", "/api/v1/namespaces/default/secrets", None, {"Accept": "application/json;as=Table;v=v1;g=meta.k8s.io"}).json()
    equal(table["rows"][0]["cells"][:2], ["a", "é" * 1024 + "..."], "the cells")


def forge_owners(s, path, *entries):
    """Clients may write any managedFields. A later apply then removes the fields that its manager seems to have given up."""
    version = s.call("GET", path).json()["apiVersion"]
    entries = [{"operation": "Apply", "apiVersion": version, "fieldsType": "FieldsV1", **entry} for entry in entries]
    answer = s.call("PATCH", path, {"metadata": {"managedFields": entries}}, {"Content-Type": "application/merge-patch+json"})
    equal(answer.status, 200, answer.body)


def apply_as(s, manager, path, configuration):
    answer = s.call("PATCH", f"{path}?fieldManager={manager}&force=true", configuration, {"Content-Type": "application/apply-patch+yaml"})
    equal(answer.status, 200, answer.body)


def test_an_apply_cannot_remove_the_kind_or_the_name(s):
    """One object without a kind ends the watches of all clients that are written in Go."""
    s.put_map("c", {})
    before = s.call("GET", MAPS + "/c").json()
    forge_owners(s, MAPS + "/c", {"manager": "m", "fieldsV1": {"f:kind": {}, "f:apiVersion": {}, "f:metadata": {"f:name": {}, "f:uid": {}}}})
    apply_as(s, "m", MAPS + "/c", {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}})
    after = s.call("GET", MAPS + "/c").json()
    equal((after["kind"], after["apiVersion"], after["metadata"]["uid"]), ("ConfigMap", "v1", before["metadata"]["uid"]), "the identity")


def test_an_apply_of_a_scale_changes_only_the_replicas(s):
    """Admission policies for Deployments do not see such a request."""
    path, scale = DEPLOYMENTS + "/web", {"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": {"name": "web"}}
    equal(s.call("POST", DEPLOYMENTS, {**DEPLOYMENT, "spec": {**DEPLOYMENT["spec"], "minReadySeconds": 5}}).status, 201, "a Deployment")
    forge_owners(s, path, {"manager": "m", "subresource": "scale", "fieldsV1": {"f:spec": {"f:minReadySeconds": {}}}},
                 {"manager": "other", "fieldsV1": {"f:spec": {"f:selector": {}}}})
    for spec, replicas in (({"replicas": 3}, 3), ({}, 1)):
        apply_as(s, "m", path + "/scale", {**scale, "spec": spec})
        found = s.call("GET", path).json()["spec"]
        equal((found["replicas"], found.get("minReadySeconds")), (replicas, 5), f"after an apply of {spec}")


def test_the_annotations_of_an_autoscaler_never_become_fields_without_validation(s):
    path = "/apis/autoscaling/{}/namespaces/default/horizontalpodautoscalers"
    annotations = {f"autoscaling.alpha.kubernetes.io/{name}": '[{"type":"Bogus"}]' for name in ("metrics", "current-metrics", "conditions")}
    before = s.call("POST", path.format("v2"), {"metadata": {"name": "h", "finalizers": ["a.b/c"], "annotations": annotations}, "spec": {
        "maxReplicas": 2, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}}}).json()
    equal(s.call("DELETE", path.format("v1") + "/h").status, 200, "a deletion through version 1")
    after = s.call("GET", path.format("v2") + "/h").json()
    equal((after["spec"], after["status"]), (before["spec"], before["status"]), "the spec and the status")


def test_an_object_with_too_many_short_values_is_refused(s):
    pods, merge = "/api/v1/namespaces/default/pods", {"Content-Type": "application/merge-patch+json"}

    def create(count, query="?dryRun=All"):
        pod = {"metadata": {"name": "p", "finalizers": ["a.io/" + "b" * 60]}, "spec": {"containers": [{"name": "c", "image": "i", "args": [""] * count}]}}
        return s.call("POST", pods + query, json.dumps(pod, separators=(",", ":")), JSON)

    answer = create(490_000)
    check(answer.status == 422 and b"too many short values" in answer.body, answer.body[:500])
    equal((create(265_000).status, create(260_000, "").status), (422, 201), "pods near the limit")
    # This list takes 100 KB more than its text justifies, and so more than the pod has left.
    groups = {"containerStatuses": [{"name": "c", "user": {"linux": {"uid": 0, "gid": 0, "supplementalGroups": [0] * 5000}}}]}
    equal(s.call("PATCH", f"{pods}/p/status", {"status": groups}, merge).status, 200, "a status in the reserved room")
    equal(s.call("PATCH", f"{pods}/p", {"metadata": {"labels": {"a": "x" * 60}}}, merge).status, 200, "a change that adds no excess")
    equal(s.call("PATCH", f"{pods}/p", {"metadata": {"finalizers": None}}, merge).status, 200, "a change that shortens the text")
    equal(s.call("PATCH", f"{pods}/p", {"metadata": {"labels": {"b": ""}}}, merge).status, 422, "a change that adds more excess")


if __name__ == "__main__":
    main(globals())
