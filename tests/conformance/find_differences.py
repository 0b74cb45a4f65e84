#!/usr/bin/env python3
"""Sends the same dry runs to Coxswain and to another cluster, and prints how the answers differ.

Each request changes one field of a valid object from cases/common.txt. The fields and their values come from Coxswain's OpenAPI schemas.
"""
import argparse
import collections
import contextlib
import copy
import json
import pathlib
import re
import secrets
import tempfile
import time
import types

from run import HERE, Cluster, Server, cluster_of

import casefile
from session import Session

NAME = "compared-" + secrets.token_hex(3)  # without controllers, the objects of an earlier run may never go away
VALUES_BY_TYPE = {"string": ["", "a", "A b/"], "integer": [0, 1, -1, 70000], "number": [0, -1.5], "boolean": [False, True],
                  "Quantity": ["1", "0", "-1", "1500u"], "IntOrString": [1, 0, -1, "50%", "a", ""], "Time": ["2030-01-01T00:00:00Z"],
                  "MicroTime": ["2030-01-01T00:00:00.000000Z"], "RawExtension": [{"a": 1}, 1], "JSON": [{"a": 1}, 1]}
# Each server chooses these values itself.
CHOSEN = re.compile(r"(uid|resourceVersion|creationTimestamp|clusterIPs?(\[\])?|[nN]odePort|lastTransitionTime|controller-uid)$")
REMOVED = object()
ASPECTS = ("status", "causes", "body", "warnings", "owners")


class Changes:
    """Enumerates changes of objects. A type that several kinds use, such as PodSpec, is changed only where it first occurs."""

    def __init__(self):
        self.schemas, self.visited = {}, set()

    def resolve(self, schema):
        name = schema.get("allOf", [schema])[0].get("$ref", "").rpartition("/")[2]
        return name, self.schemas[name] if name else schema

    def values(self, schema):
        """Returns the values to try for a scalar, the most plausible one first. Returns None for other types."""
        name, resolved = self.resolve(schema)
        if resolved.get("format") == "byte":
            return ["YQ==", ""]
        values = VALUES_BY_TYPE.get(name.rpartition(".")[2]) or VALUES_BY_TYPE.get(resolved.get("type"))
        return values and resolved.get("enum", []) + sorted(values, key=lambda value: not value)

    def smallest(self, schema):
        if values := self.values(schema):
            return values[0]
        resolved = self.resolve(schema)[1]
        if "items" in resolved:
            return [self.smallest(resolved["items"])]
        return {field: self.smallest(resolved["properties"][field]) for field in resolved.get("required", [])}

    def of(self, value, schema, path=""):
        """Yields (path, what stands there now, the changed value)."""
        name, resolved = self.resolve(schema)
        if values := self.values(schema):
            yield from ((path, tried, tried) for tried in values)
            return
        value = value or self.smallest(schema)
        if path:
            yield from ((path, tried, tried) for tried in ([[], value, value * 2] if "items" in resolved else [{}, value]))
        if "items" in resolved:
            yield from ((at, tried, [item]) for at, tried, item in self.of(value[0], resolved["items"], path + "[]"))
        elif isinstance(resolved.get("additionalProperties"), dict):
            entry = resolved["additionalProperties"]
            key = "cpu" if self.resolve(entry)[0].endswith("Quantity") else "a"
            for other in ("", "A b/"):
                yield path, {other: self.smallest(entry)}, {**value, other: self.smallest(entry)}
            yield from ((at, tried, {**value, key: item}) for at, tried, item in self.of(None, entry, f"{path}.{key}"))
        elif name not in self.visited:
            self.visited.add(name)
            yield from self.of_fields(value, resolved, path)

    def of_fields(self, value, schema, path):
        for field, part in schema.get("properties", {}).items():
            if (not path and field in ("apiVersion", "kind")) or field in ("managedFields", "resourceVersion"):
                continue
            if field in value:
                yield f"{path}.{field}", REMOVED, {key: item for key, item in value.items() if key != field}
            yield from ((at, tried, {**value, field: item}) for at, tried, item in self.of(value.get(field), part, f"{path}.{field}"))


def leaves(value, path=""):
    if isinstance(value, dict):
        value = {key: item for key, item in value.items() if item is not None}
    if isinstance(value, dict) and value:
        return [leaf for key, item in value.items() for leaf in leaves(item, f"{path}.{key}")]
    if isinstance(value, list) and value:
        return [leaf for item in value for leaf in leaves(item, path + "[]")]
    return [] if value is None or CHOSEN.search(path) else [f"{path}={json.dumps(value)}"]


def aspects_of(answer):
    """Returns a set of texts for each aspect of an answer. Clients cannot tell null from a missing field, so that is no difference."""
    body = copy.deepcopy(answer.body) if isinstance(answer.body, dict) else {}
    if answer.status >= 300:
        causes = body.get("details", {}).get("causes", [])
        return {"status": {str(answer.status)}, "causes": {f"{cause.get('reason')} {cause.get('field')}" for cause in causes}}
    owners = [entry.get("fieldsV1", {}) for entry in body["metadata"].pop("managedFields", [])]
    warnings = re.findall(r'299 - "((?:[^"\\]|\\.)*)"', answer.headers.get("warning", ""))
    return {"status": {str(answer.status)}, "body": set(leaves(body)), "owners": set(leaves(owners)),
            "warnings": {text for text in warnings if not text.startswith("Coxswain")}}


class Comparison:
    def __init__(self, clusters, kinds):
        case = types.SimpleNamespace(kinds=kinds)
        self.sessions = [Session(cluster, types.SimpleNamespace(url="https://127.0.0.1:1", port=1, ca=""), case, 30) for cluster in clusters]
        for session in self.sessions:
            session.name = session.variables["name"] = NAME
        self.changes, self.count, self.found = Changes(), 0, collections.defaultdict(list)
        self.send("POST", "/api/v1/namespaces", {"metadata": {"name": NAME}})
        self.send("POST", f"/api/v1/namespaces/{NAME}/serviceaccounts", {"metadata": {"name": "default"}})

    def send(self, *request):
        return [session.send(*request) for session in self.sessions]

    def compare(self, label, answers, usual=None):
        """Notes the differences, except those in `usual`, which the unchanged object has, too. Returns all of them."""
        ours, theirs = map(aspects_of, answers)
        self.count += 1
        differences = {(aspect, f"only {who}: {text}") for aspect in ours.keys() & theirs.keys()
                       for who, texts in (("Coxswain", ours[aspect] - theirs[aspect]), ("the other", theirs[aspect] - ours[aspect])) for text in texts}
        if ours["status"] != theirs["status"]:
            refusal = next((answer.body.get("message", "") for answer in answers if answer.status >= 300), "")
            differences = {("status", f"{answers[0].status} instead of {answers[1].status}: {refusal[:300]}")}
        for aspect in ASPECTS:
            if texts := sorted(text for of, text in differences - (usual or set()) if of == aspect):
                self.found[aspect].append(f"{label}: {'; '.join(texts)}")
        return differences

    def schema_of(self, kind, collection):
        prefix = re.sub(r"(/namespaces/[^/]+)?/[^/]+$", "", collection)
        self.changes.schemas = self.sessions[0].send("GET", "/openapi/v3" + prefix).body["components"]["schemas"]
        name = next(name for name, schema in self.changes.schemas.items() if name.endswith("." + kind.name) and any(
            kind.api_version == f"{of['group']}/{of['version']}".lstrip("/") for of in schema.get("x-kubernetes-group-version-kind", [])))
        return {"$ref": name}

    def run(self, label, kind):
        _, collection, base = self.sessions[0].locate("create", label)
        if label in ("Namespace", "ServiceAccount"):
            base["metadata"]["name"] = NAME + "-2"
        if label == "PersistentVolumeClaim":  # only Coxswain has a default class
            base["spec"]["storageClassName"] = "fast"
        path, schema = f"{collection}/{base['metadata']['name']}", self.schema_of(kind, collection)
        changes = list(self.changes.of(base, schema))
        self.send("DELETE", path + "?gracePeriodSeconds=0")
        usual = self.compare(f"create {label}", self.send("POST", collection + "?dryRun=All", base))
        for at, tried, changed in changes:
            if not at.startswith(".status."):
                self.compare(f"create {label}{describe(at, tried)}", self.send("POST", collection + "?dryRun=All", changed), usual)
        if all(answer.status == 201 for answer in self.send("POST", collection, base)):
            time.sleep(0.3)  # the api-servers write the status of some kinds themselves
            stored = self.send("GET", path)
            usual = self.compare(f"update {label}", self.update(path, stored, base))
            for at, tried, changed in changes:
                if at == ".metadata":
                    continue
                target = path + "/status" if at.startswith(".status") else path
                self.compare(f"update {label}{describe(at, tried)}", self.update(target, stored, changed), usual)
        self.send("DELETE", path + "?gracePeriodSeconds=0")

    def update(self, path, stored, changed):
        versions = [{"resourceVersion": answer.body["metadata"]["resourceVersion"]} for answer in stored]
        return [session.send("PUT", path + "?dryRun=All", {**changed, "metadata": {**changed.get("metadata", {}), **version}})
                for session, version in zip(self.sessions, versions)]


def describe(path, tried):
    return f"{path} removed" if tried is REMOVED else f"{path}={json.dumps(tried)[:200]}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--api-server", required=True, help="start this api-server of Coxswain")
    parser.add_argument("--kubeconfig", required=True, help="the other cluster, which should be disposable and run no controllers")
    parser.add_argument("kinds", nargs="*", help="the kinds to compare; all by default")
    options = parser.parse_args()
    kinds = casefile.read(HERE / "cases/kinds.cases")[0].kinds
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="coxswain-conformance-")))
        server = Server(options.api_server)
        stack.callback(server.remove)
        comparison = Comparison([Cluster(f"127.0.0.1:{server.start().port}", server.tls()), cluster_of(options.kubeconfig, folder)], kinds)
        for label in options.kinds or [label for label, kind in kinds.items() if "$" not in kind.api_version]:
            comparison.run(label, kinds[label])
    for aspect in ASPECTS:
        print(*(f"{aspect}: {line}" for line in comparison.found[aspect]), sep="\n")
    print(f"{comparison.count} requests. Differences:", ", ".join(f"{aspect} {len(comparison.found[aspect])}" for aspect in ASPECTS))


if __name__ == "__main__":
    main()
