"""An open watch ends when its permission, its credential or its namespace is gone."""
import concurrent.futures
import re

from backends import *
from test_join import openssl
from test_webhooks import Webhooks, rule

RBAC = "/apis/rbac.authorization.k8s.io/v1"
VOLUMES = "/api/v1/persistentvolumes"
NODE = {"Impersonate-User": "system:node:n", "Impersonate-Group": "system:nodes"}
READ = {"apiGroups": [""], "resources": ["secrets"], "verbs": ["list", "watch"]}
CHECK_SECONDS = 1.05  # kRecentAccessMs


def secrets(ns="default"):
    return f"/api/v1/namespaces/{ns}/secrets"


def watch(s, ns="default", name="s", **how):
    path = f"{secrets(ns)}?fieldSelector=metadata.name={name}"
    wait_until("the user has the permission", 30, lambda: s.call("GET", path, **how).status == 200, 0.01)
    opened = Watch(s, f"{path}&watch=1", **how)
    equal(opened.status, 200, "the watch")
    return opened


def bind(s, name, ns="default", kind="User"):
    created(s, f"{RBAC}/namespaces/{ns}/rolebindings", {
        "metadata": {"name": name}, "subjects": [{"kind": kind, "name": name}], "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}})


def as_account(s, name):
    accounts = "/api/v1/namespaces/default/serviceaccounts"
    created(s, accounts, {"metadata": {"name": name}})
    bind(s, name, kind="ServiceAccount")
    token = created(s, f"{accounts}/{name}/token", {"spec": {}})["status"]["token"]
    return {"context": s.tls(None), "headers": {"Authorization": f"Bearer {token}"}}


def add_pod(s, name, *names):
    created(s, "/api/v1/namespaces/default/pods", {"metadata": {"name": name}, "spec": {
        "nodeName": "n", "imagePullSecrets": [{"name": each} for each in names], "containers": [{"name": "c", "image": "i"}]}})


def short_lived_administrator(s, seconds):
    """`openssl req` counts only in days, so this changes the end of a certificate and signs it again."""
    certificate, key = issue(s, "/O=system:masters/CN=short", ca="client-ca")
    der = ssl.PEM_cert_to_DER_cert(certificate.read_text())
    end, until = 8 + int.from_bytes(der[6:8], "big"), time.strftime("%y%m%d%H%M%S", time.gmtime(time.time() + seconds))
    signed = re.sub(rb"(?<=Z\x17\x0d)\d{12}", until.encode(), der[4:end])
    signature = openssl("dgst", "-sha256", "-sign", s.data / "pki/client-ca.key", stdin=signed)
    body = signed + der[end:end + 2 + der[end + 1]] + bytes([3, len(signature) + 1, 0]) + signature
    certificate.write_text(ssl.DER_cert_to_PEM_cert(der[:2] + len(body).to_bytes(2, "big") + body))
    context = s.tls(None)
    context.load_cert_chain(certificate, key)
    return context


def test_a_watch_ends_with_its_permission_or_credential(s):
    expiring = watch(s, name="idle", context=short_lived_administrator(s, 2))
    bind(s, "kept"), bind(s, "unbound")
    add_pod(s, "first", "s"), add_pod(s, "only", "t")
    actor = user(s, "actor", {"apiGroups": [""], "resources": ["users"], "verbs": ["impersonate"]})
    kept = {"a user": watch(s, headers={"Impersonate-User": "kept"}), "a token": watch(s, **as_account(s, "stays")),
            "a node whose pod was replaced": watch(s, headers=NODE)}
    lost = {"a deleted role": watch(s, context=user(s, "bob", READ)), "a deleted binding": watch(s, headers={"Impersonate-User": "unbound"}),
            "a deleted account": watch(s, **as_account(s, "goes")), "a node without the pod": watch(s, name="t", headers=NODE),
            "an impersonator": watch(s, context=actor, headers={"Impersonate-User": "kept"})}
    add_pod(s, "second", "s")
    for path in ("serviceaccounts/goes", "pods/first", "pods/only"):
        s.call("DELETE", f"/api/v1/namespaces/default/{path}?gracePeriodSeconds=0")
    for path in ("clusterroles/bob", "clusterroles/actor", "namespaces/default/rolebindings/unbound"):
        s.call("DELETE", f"{RBAC}/{path}")
    wait_until("the roles are gone", 30, lambda: s.call("GET", secrets(), headers={"Impersonate-User": "unbound"}).status == 403, 0.01)
    time.sleep(CHECK_SECONDS)
    for name in "st":
        created(s, secrets(), {"metadata": {"name": name}})
    equal([name for name, each in {**kept, **lost}.items() if each.next()], list(kept), "the watches that get an event")
    equal(expiring.next(), None, "the watch of an expired certificate")


def test_large_bindings_that_change_together_all_take_effect(s):
    """They are indexed a few at a time, and none may be forgotten."""
    bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings"

    def bind(i):
        created(s, bindings, {"metadata": {"name": f"b{i}"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
                              "subjects": [{"kind": "User", "name": f"{i}-{k}"} for k in range(15_000)]})
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(bind, range(16)))
    for i in range(16):
        wait_until(f"binding {i} counts", 60, lambda: s.call("GET", MAPS, headers={"Impersonate-User": f"{i}-0"}).status == 200)


def test_relabelled_bindings_keep_their_effect(s):
    bindings = f"{RBAC}/namespaces/default/rolebindings"

    def status(i):
        return s.call("GET", MAPS, headers={"Impersonate-User": f"{i}-0"}).status
    for i in range(16):
        created(s, bindings, {"metadata": {"name": f"b{i}"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
                              "subjects": [{"kind": "User", "name": f"{i}-{k}"} for k in range(10_000)]})
    wait_until("all bindings count", 60, lambda: {status(i) for i in range(16)} == {200})
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        patches = [pool.submit(patch, s, f"{bindings}/b{i % 16}", {"metadata": {"labels": {"a": str(i)}}}) for i in range(32)]
        quiet_since = time.monotonic()
        while time.monotonic() < quiet_since + 0.7:  # The index pauses for up to 0.5 s.
            if not patches[-1].done():
                quiet_since = time.monotonic()
            equal({status(i) for i in range(16)}, {200}, "the answers during the patches")
    patch(s, f"{bindings}/b0", {"subjects": None})
    wait_until("a change of the subjects counts", 60, lambda: status(0) == 403)


def test_a_withheld_body_does_not_preserve_a_permission(s):
    def withhold(method, name, context, headers):
        body = json.dumps({"metadata": {"name": name}}).encode()
        wait_until("the user has the permission", 30, lambda: s.call("GET", secrets(), None, headers, context).status == 200, 0.01)
        connection = s.connect(context)
        connection.putrequest(method, secrets())
        for header in {**headers, "Content-Type": "application/json", "Content-Length": len(body)}.items():
            connection.putheader(*header)
        connection.endheaders(body[:-1])
        return connection

    bind(s, "kept"), bind(s, "unbound")
    senders = {"kept": (None, {"Impersonate-User": "kept"}), "unbound": (None, {"Impersonate-User": "unbound"}),
               "goes": tuple(as_account(s, "goes").values())}
    waiting = [withhold(method, name, *how) for name, how in senders.items() for method in ("GET", "POST")]
    waiting.append(withhold("DELETE", "goes", *senders["goes"]))
    s.call("DELETE", "/api/v1/namespaces/default/serviceaccounts/goes")
    s.call("DELETE", f"{RBAC}/namespaces/default/rolebindings/unbound")
    wait_until("the role is gone", 30, lambda: s.call("GET", secrets(), headers={"Impersonate-User": "unbound"}).status == 403, 0.01)
    time.sleep(CHECK_SECONDS)
    for connection in waiting:
        connection.send(b"}")
    equal([connection.getresponse().status for connection in waiting], [200, 201, 403, 403, 401, 401, 401], "the answers")
    events = s.call("GET", "/audit/v1/events?refused&resource=secrets").json()["items"]
    equal({event["annotations"]["authorization.k8s.io/decision"] for event in events}, {"forbid"}, "the audited decisions")
    check(any(event["verb"] == "deletecollection" for event in events), "a deletion that has not begun is audited as a refusal")


def test_a_deletion_that_loses_its_permission_is_audited_as_a_change(s):
    """The permission is checked again after a second, and when the request starts again for a changed definition."""
    definitions, things = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "/apis/x.io/v1/things"
    created(s, definitions, {"metadata": {"name": "things.x.io"}, "spec": {
        "group": "x.io", "scope": "Cluster", "names": {"plural": "things", "kind": "Thing"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]}})
    wait_until("the kind is served", 30, lambda: s.call("GET", things).status == 200, 0.01)
    causes = {"waits": lambda: time.sleep(CHECK_SECONDS),
              "restarts": lambda: patch(s, f"{definitions}/things.x.io", {"metadata": {"labels": {"a": "b"}}})}

    def revoke(request):
        name = request["userInfo"]["username"]
        if request["name"] == "b":
            s.call("DELETE", f"{RBAC}/clusterroles/{name}")
            wait_until("the role is gone", 30, lambda: s.call("GET", things, headers={"Impersonate-User": name}).status == 403, 0.01)
            causes[name]()

    Webhooks(s).add("validating", "revoke", revoke, rule("things", "DELETE", "x.io"), timeoutSeconds=30)
    for name in causes:
        sender = user(s, name, {"apiGroups": ["x.io"], "resources": ["things"], "verbs": ["deletecollection", "list"]})
        for thing in "ab":
            s.call("POST", things, {"apiVersion": "x.io/v1", "kind": "Thing", "metadata": {"name": thing}})
        equal(s.call("DELETE", things, context=sender).status, 403, name)
        equal([item["metadata"]["name"] for item in s.call("GET", things).json()["items"]], ["b"], "the remaining objects")
        events = s.call("GET", "/audit/v1/events?resource=things").json()["items"]
        equal([event["annotations"]["authorization.k8s.io/decision"] for event in events if event["user"]["username"] == name
               and event["verb"] == "deletecollection"], ["allow"], f"the audited changes of a request that {name}")


def test_a_queued_list_does_not_preserve_a_permission(s):
    for number in range(100):
        created(s, secrets(), {"metadata": {"name": f"s{number}"}, "stringData": {"a": "x" * 60_000}})
    bob = user(s, "bob", READ)
    wait_until("the user has the permission", 30, lambda: s.call("GET", secrets(), context=bob).status == 200, 0.01)
    lists = [s.connect(bob) for _ in range(200)]  # The last one waits for more than three seconds.
    for connection in lists:
        s.call("GET", "/version", connection=connection)  # The first request of a connection could wait before it is read.
    for connection in lists:
        connection.request("GET", secrets())
    time.sleep(0.3)
    s.call("DELETE", f"{RBAC}/clusterroles/bob")
    time.sleep(CHECK_SECONDS)
    for connection in lists[:-1]:
        connection.close()
    equal(lists[-1].getresponse().status, 403, "the last list")


def test_only_a_cluster_wide_role_reaches_a_later_namespace(s):
    everywhere = user(s, "bob", READ)
    created(s, "/api/v1/namespaces", {"metadata": {"name": "a"}})
    bind(s, "tenant", "a")  # No controller deletes this binding, so it acts like an outdated index of roles.
    kept, lost = watch(s, "a", context=everywhere), watch(s, "a", headers={"Impersonate-User": "tenant"})
    s.call("PUT", "/api/v1/namespaces/a/finalize", {**s.call("DELETE", "/api/v1/namespaces/a").json(), "spec": {}})
    created(s, "/api/v1/namespaces", {"metadata": {"name": "a"}})
    created(s, secrets("a"), {"metadata": {"name": "s"}})
    equal((kept.next()["type"], lost.next()), ("ADDED", None), "the events")


def test_a_node_reads_no_secret_from_before_its_pod(s):
    old = created(s, secrets(), {"metadata": {"name": "s"}})["metadata"]["resourceVersion"]
    s.call("DELETE", f"{secrets()}/s")
    add_pod(s, "p", "s")
    path = f"{secrets()}?fieldSelector=metadata.name=s"
    now = s.call("GET", f"{path}&resourceVersion={old}", headers=NODE).json()["metadata"]["resourceVersion"]
    for version, status in ((old, 410), (now, 200)):
        token = json.dumps({"v": "meta.k8s.io/v1", "rv": int(version), "start": "/registry/core/secrets/default/a"})
        for query in (f"resourceVersion={version}&resourceVersionMatch=Exact", f"resourceVersion={version}&watch=1",
                      "limit=1&continue=" + base64.urlsafe_b64encode(token.encode()).decode().rstrip("=")):
            equal(Watch(s, f"{path}&{query}", headers=NODE).status, status, query)


def test_a_node_reads_no_earlier_pod_with_the_name_of_its_pod(s):
    pods = "/api/v1/namespaces/default/pods"
    foreign = created(s, pods, {"metadata": {"name": "p"}, "spec": {"nodeName": "other", "containers": [{"name": "c", "image": "i"}]}})
    s.call("DELETE", f"{pods}/p?gracePeriodSeconds=0")
    add_pod(s, "p")
    own = s.call("GET", f"{pods}/p", headers=NODE).json()
    for pod, status in ((foreign, 410), (own, 200)):
        for query in ("resourceVersionMatch=Exact", "watch=1"):
            path = f"{pods}?fieldSelector=metadata.name=p&resourceVersion={pod['metadata']['resourceVersion']}&{query}"
            equal(Watch(s, path, headers=NODE).status, status, path)


def test_the_oldest_pod_decides_where_a_node_may_resume(s):
    add_pod(s, "z-old", "s", "u")
    version = created(s, secrets(), {"metadata": {"name": "s"}})["metadata"]["resourceVersion"]
    add_pod(s, "a-new", "s", "t", "u")
    for name, status in (("s", 200), ("t", 410), ("u", 200), ("s", 200)):
        equal(Watch(s, f"{secrets()}?fieldSelector=metadata.name={name}&resourceVersion={version}&watch=1", headers=NODE).status, status, name)


def test_a_stalled_watch_gets_no_secret_from_between_two_pods(s):
    add_pod(s, "first", "s")
    stalled = watch(s, headers=NODE)
    created(s, secrets(), {"metadata": {"name": "s"}})

    def write(text):
        equal(s.call("PUT", f"{secrets()}/s", {"metadata": {"name": "s"}, "stringData": {"a": text}}).status, 200, "the update")

    for i in range(16):  # This is more than the buffers of the connection can hold.
        write(str(i).ljust(700_000))
    s.call("DELETE", "/api/v1/namespaces/default/pods/first?gracePeriodSeconds=0")
    write("hidden"), write("current")
    add_pod(s, "second", "s")
    time.sleep(CHECK_SECONDS)
    while event := stalled.next():
        assert event["object"].get("data") != {"a": base64.b64encode(b"hidden").decode()}, "the node got the hidden value"


def test_a_failed_patch_does_not_quote_a_foreign_event(s):
    events = "/api/v1/namespaces/default/events"
    created(s, events, {"metadata": {"name": "e"}, "involvedObject": {"namespace": "default"}, "message": "canary"})
    for daemon in NODE, {"Impersonate-User": "system:kube-proxy"}:
        answer = s.call("PATCH", f"{events}/e", [{"op": "copy", "from": "/message", "path": "/metadata/name"}],
                        {**daemon, "Content-Type": "application/json-patch+json"})
        equal((answer.status, b"canary" in answer.body), (403, False), "the answer")


def test_a_node_cannot_block_deletions_with_its_objects(s):
    own = {"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "a"}
    for path, rest, allowed in (("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases", {}, [own]),
                                ("/apis/storage.k8s.io/v1/csinodes", {"spec": {"drivers": []}}, [own]),
                                ("/api/v1/namespaces/default/events", {"involvedObject": {"namespace": "default"}}, [])):
        for metadata, status in (({"finalizers": ["a.io/b"]}, 403), ({"ownerReferences": [{**own, "name": "other"}]}, 403),
                                 ({"ownerReferences": [{**own, "blockOwnerDeletion": True}]}, 403), ({"ownerReferences": allowed}, 201)):
            equal(s.call("POST", path, {"metadata": {"name": "n", **metadata}, **rest}, NODE).status, status, f"{path} with {metadata}")


def add_deleted_volume(s, node, *finalizers, driver="local.coxswain.io"):
    here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}
    created(s, VOLUMES, {"metadata": {"name": "v", "finalizers": ["coxswain.io/local-volume", *finalizers]}, "spec": {
        "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "csi": {"driver": driver, "volumeHandle": "v"},
        "claimRef": {"namespace": "default", "name": "c"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}}}})
    s.call("DELETE", f"{VOLUMES}/v")


def patch_volume_as_node(s, metadata):
    return s.call("PATCH", f"{VOLUMES}/v", {"metadata": metadata}, {**NODE, "Content-Type": "application/strategic-merge-patch+json"})


def without(finalizer):
    return {"$deleteFromPrimitiveList/finalizers": [finalizer]}


def test_a_node_removes_only_its_own_finalizer_from_its_deleted_volume(s):
    add_deleted_volume(s, "n", "a.io/backup")
    owner = {"apiVersion": "v1", "kind": "Namespace", "name": "default", "uid": "a", "blockOwnerDeletion": True}
    for metadata, status in (({"ownerReferences": [owner]}, 403), (without("a.io/backup"), 403), (without("kubernetes.io/pv-protection"), 403),
                             (without("coxswain.io/local-volume"), 200), (without("coxswain.io/local-volume"), 200)):
        equal(patch_volume_as_node(s, metadata).status, status, metadata)
    patch(s, f"{VOLUMES}/v", {"metadata": {"finalizers": None}})
    add_deleted_volume(s, "n", driver="a.io")
    created(s, "/api/v1/namespaces/default/pods", {"metadata": {"name": "p"}, "spec": {
        "nodeName": "n", "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "c"}}], "containers": [{"name": "c", "image": "i"}]}})
    equal((s.call("GET", f"{VOLUMES}/v", headers=NODE).status, patch_volume_as_node(s, {"labels": {"a": "b"}}).status), (200, 403),
          "the volume of another driver, which a pod of the node uses")


def test_the_relation_of_a_node_is_checked_again_on_a_worker(s):
    def hold(request):
        if request["userInfo"]["username"] != "system:node:n":
            return
        if request["object"]["metadata"]["labels"]["a"] == "lost":
            patch(s, f"{VOLUMES}/v", {"metadata": {"finalizers": None}})
            add_deleted_volume(s, "other")
        time.sleep(CHECK_SECONDS)

    add_deleted_volume(s, "n")
    Webhooks(s).add("mutating", "hold", hold, rule("persistentvolumes", "UPDATE"), timeoutSeconds=30)
    equal(patch_volume_as_node(s, {"labels": {"a": "kept"}}).status, 200, "a write that keeps its relation")
    answer = patch_volume_as_node(s, {"labels": {"a": "lost"}})
    # Admission would refuse it, too, but only after the patch has been applied to the volume of another node.
    check(answer.status == 403 and "cannot patch resource" in answer.json()["message"], answer.body)


def test_the_name_server_of_a_node_cannot_block_deletions(s):
    sender = s.tls(None)
    sender.load_cert_chain(*issue(s, "/O=coxswain:on:n/CN=system:coxswain-dns", ca="client-ca"))
    owner = {"apiVersion": "v1", "kind": "Namespace", "name": "default", "uid": "a"}
    for metadata, status in (({"finalizers": ["a.io/b"]}, 403), ({"ownerReferences": [owner]}, 403), ({}, 201)):
        body = {"metadata": {"name": "kube-dns-n", "labels": {"kubernetes.io/service-name": "kube-dns"}, **metadata},
                "addressType": "IPv4", "endpoints": [{"addresses": ["192.0.2.7"], "nodeName": "n"}]}
        equal(s.call("POST", "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices", body, context=sender).status, status, metadata)


if __name__ == "__main__":
    main(globals())
