"""Server-side apply of every kind that discovery lists, with the objects of the conformance cases."""
import copy

from backends import *

CONFORMANCE = pathlib.Path(__file__).resolve().parents[1] / "conformance"
sys.path.append(str(CONFORMANCE))
import casefile  # noqa: E402
from values import overlay, parse  # noqa: E402

NAMES = {"IPAddress": "192.0.2.7"}
BODIES = {("autoscaling/v1", "HorizontalPodAutoscaler"): "{spec: {maxReplicas: 3, scaleTargetRef: {kind: Deployment, apiVersion: apps/v1, name: a}}}"}
WITH_CONTROLLER = ("APIService", "CustomResourceDefinition", "FlowSchema")  # the api-server writes their status at any time


def served_resources(s):
    groups = s.call("GET", "/apis").json()["groups"]
    for version in ["v1", *(version["groupVersion"] for group in groups for version in group["versions"])]:
        prefix = "/api/v1" if version == "v1" else f"/apis/{version}"
        for resource in s.call("GET", prefix).json()["resources"]:
            if "patch" in resource["verbs"] and "/" not in resource["name"]:
                yield version, resource["kind"], prefix + ("/namespaces/default/" if resource["namespaced"] else "/") + resource["name"]


def objects_of_all_kinds(s):
    """Returns {path: object}. A kind without a template in common.txt raises KeyError."""
    kinds = casefile.read(CONFORMANCE / "cases/apply.cases")[0].kinds.values()
    templates = {(kind.api_version, kind.name): kind.template for kind in kinds} | BODIES
    variables = {"name": "default", "backend": "https://127.0.0.1:1", "ca": base64.b64encode((s.data / "pki/ca.crt").read_bytes()).decode()}
    objects = {}
    for number, (version, kind, collection) in enumerate(served_resources(s)):
        start = {"apiVersion": version, "kind": kind, "metadata": {"name": NAMES.get(kind, f"o{number}"), "labels": {"owner": "a"}}}
        # A definition gets an APIService for its group, so the applied APIService needs another group.
        body = overlay(start, parse(templates[version, kind], variables | ({"name": "other"} if kind == "APIService" else {})))
        if kind == "ServiceCIDR":
            body["spec"]["cidrs"] = ["10.97.0.0/28"]
        objects[f"{collection}/{body['metadata']['name']}"] = body
    return objects


def change_a_value(part, path=""):
    """Changes the first value that is not in a list, and returns its path."""
    for key, value in part.items():
        if f"{path}.{key}" in (".apiVersion", ".kind", ".metadata"):
            continue
        if isinstance(value, (str, int)):
            part[key] = not value if isinstance(value, bool) else value + 1 if isinstance(value, int) else value + "x"
            return f"{path}.{key}"
        if isinstance(value, dict) and (found := change_a_value(value, f"{path}.{key}")):
            return found


def test_every_kind_can_be_applied(s):
    def apply(path, body, query, status):
        answer = s.call("PATCH", f"{path}?fieldManager={query}", body, {"Content-Type": "application/apply-patch+yaml"})
        equal(answer.status, status, f"{path} by {query}: {answer.body[:600]}")
        return answer.json()

    def managers(made):
        return [entry for entry in made["metadata"]["managedFields"] if entry["operation"] == "Apply"]

    objects = objects_of_all_kinds(s)
    check(len(objects) >= 60, f"discovery lists only {len(objects)} kinds")
    made = {path: apply(path, body, "a", 201) for path, body in objects.items()}
    time.sleep(1)  # the times in managedFields have whole seconds
    for path, body in objects.items():
        again = apply(path, body, "a", 200)
        if body["kind"] in WITH_CONTROLLER:
            equal((again["spec"], managers(again)), (made[path]["spec"], managers(made[path])), f"{path} after the same apply")
        else:
            equal(again, made[path], f"{path} after the same apply")
        other = overlay(body, parse("{metadata.labels.owner: b}", {}))
        changed = copy.deepcopy(other)
        field = change_a_value(changed)
        conflicts = [cause["field"] for cause in apply(path, changed, "b", 409)["details"]["causes"]]
        # The owner of an atomic part, such as a selector, owns all of it.
        check(".metadata.labels.owner" in conflicts and (not field or any(field.startswith(one) for one in conflicts)),
              f"{path}: a change of {field} has the conflicts {conflicts}")
        forced = apply(path, other, "b&force=true", 200)
        equal([entry["manager"] for entry in managers(forced) if "f:owner" in json.dumps(entry)], ["b"], f"the owners of the label of {path}")


main(globals())
