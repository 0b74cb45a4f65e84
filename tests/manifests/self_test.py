#!/usr/bin/env python3
"""Checks which changes run.py blames on the second apply."""
import types

from run import apply_again, equal


def changes(name, before, after):
    snapshots = [{name: after}, {name: before}]
    cluster = types.SimpleNamespace(objects=snapshots.pop, kubectl=lambda: types.SimpleNamespace(returncode=0, stderr=""))
    return apply_again(cluster, [], {name}).get(name)


def stored(revision, reason, port=443):
    managers = [{"manager": "kubectl"}, {"subresource": "status", "time": reason}]
    return {"metadata": {"resourceVersion": revision, "managedFields": managers}, "spec": {"port": port}, "status": {"reason": reason}}


NAME = "apiservice.apiregistration.k8s.io/a"
equal(changes(NAME, stored(1, "a"), stored(2, "b")), None, "the changes after a new status of an APIService")
equal(changes(NAME, stored(1, "a"), stored(2, "a")), [".metadata.resourceVersion"], "the changes after a needless write")
equal(changes(NAME, stored(1, "a"), stored(2, "b", 80)), [".metadata.resourceVersion", ".spec.port"], "the changes after a new spec")
equal(changes("service/a", stored(1, "a"), stored(2, "b"))[-1], ".status.reason", "the last change of another kind")
