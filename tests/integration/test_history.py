#!/usr/bin/env python3
"""The history of objects: what it shows and to whom, and that it survives crashes, damage, restores and rotations of keys."""
import ctypes
import stat
import struct

from backends import *
from test_etcd import On
from test_insight import ask, grant, make
from test_sealing import CANARY, encoded, keys, put_secret
from test_store_admin import coxctl, with_group

ADMIN = "kubernetes-admin"


def history(s, name, user=None, kind="cm", namespace="default", **more):
    wait_until("the history is open", 30, lambda: s.call("GET", "/insight/v1/changes?limit=0").status != 503, 0.02)
    return ask(s, "history", user, kind=kind, namespace=namespace, name=name, **more)


def story(s, name, **more):
    return [(item["type"], item["author"].get("user")) for item in reversed(history(s, name, **more)["items"])]


def version(s, name, at, user=None, kind="cm", namespace="default", **more):
    return ask(s, "version", user, kind=kind, namespace=namespace, name=name, at=at, **more)


def revision(answer):
    check(answer.status < 300, f"a write: {answer.body[:300]}")
    return int(answer.json()["metadata"]["resourceVersion"])


def archived(s):
    """Returns the indexes and values in all files of the history, decompressed."""
    zstd, out = ctypes.CDLL("libzstd.so.1"), b""
    buffer = ctypes.create_string_buffer(1 << 20)
    for file in (s.data / "history").glob("*.seg"):
        rest = file.read_bytes()
        while rest.startswith(b"\xffCOXHB1") and len(rest) >= 56:
            sizes, rest = struct.unpack(">I4xI", rest[32:44]), rest[56:]
            for size in sizes:
                length = zstd.ZSTD_decompress(buffer, len(buffer), rest, min(size, len(rest)))
                out, rest = out + buffer.raw[:max(length, 0)], rest[size:]
    return out


def compact(s):
    coxctl(s, "store", "compact", revision(s.call("GET", MAPS)))


def test_history_diff_and_blame(s):
    history(s, "m")  # waits until the history is open
    web = "/apis/apps/v1/namespaces/default/deployments/web"
    template = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "web:1"}]}}
    first = make(s, "deployments", "default", "web", "/apis/apps/v1", spec={"selector": {"matchLabels": {"a": "b"}}, "template": template})
    at = "@" + first["metadata"]["resourceVersion"]
    equal(coxctl(s, "diff", "deploy/web", at), "", "no differences")
    grant(s, "jane", "default", ["deployments"], ["patch"])
    revision(s.call("PATCH", web + "?fieldManager=release", json.dumps({"spec": {"template": {"spec": {"containers": [{"name": "c", "image": "web:2"}]}}}}),
                    {"Content-Type": "application/strategic-merge-patch+json", "Impersonate-User": "jane", "User-Agent": "tool/1"}))
    coxctl(s, "scale", "deploy/web", "--replicas=3")
    scaled, released, made = history(s, "web", kind="deploy")["items"]
    image = "spec.template.spec.containers[name=c].image"
    equal(released["author"], {"user": "jane", "impersonator": ADMIN, "verb": "patch", "fieldManager": "release", "userAgent": "tool/1"}, "the author")
    equal(released["fields"][1:], [{"path": image, "before": '"web:1"', "after": '"web:2"'}], "the changed fields")
    equal((scaled["author"]["subresource"], made["type"]), ("scale", "created"), "the other changes")
    page = history(s, "web", kind="deploy", limit=2)
    equal(history(s, "web", kind="deploy", upto=page["next"])["items"], [made], "the next page")

    compact(s)
    equal(version(s, "web", released["time"], kind="deploy")["then"]["metadata"]["resourceVersion"], str(released["revision"]), "a version by time")
    for wrong, status in (("3d", 410), ("yesterday", 400), ("999999", 400)):
        version(s, "web", wrong, kind="deploy", status=status)
    blamed = {line.split("   ")[-1].strip(): line for line in coxctl(s, "blame", "deploy/web").splitlines()}
    check(f"{ADMIN} as jane" in blamed[f'{image}: "web:2"'] and blamed["spec.replicas: 3"].startswith(f"{scaled['revision']} ")
          and blamed['metadata.name: "web"'].startswith(f"{made['revision']} "), f"blame: {blamed}")
    check(f'{image}: "web:1" -> "web:2"' in coxctl(s, "history", "deploy", "web"), "the table")
    done = subprocess.run([pathlib.Path(s.binary).with_name("coxctl"), "--kubeconfig", s.data / "kubeconfig/admin.conf", "diff", "deploy/web", at],
                          capture_output=True, text=True)
    equal((done.returncode, [line[0] + line[1:].strip() for line in done.stdout.splitlines()[2:] if line[0] in "+-"]),
          (1, ["-replicas: 1", "+replicas: 3", "-- image: web:1", "+- image: web:2"]), "the diff")

    for count in range(1, 4):
        revision(s.call("PATCH", web + "/status", json.dumps({"status": {"replicas": count}}), {"Content-Type": "application/merge-patch+json"}))
    table = coxctl(s, "history", "deploy/web", "--limit=1")
    check("spec.replicas: 1 -> 3" in table and "status.replicas" not in table, f"the status hides no change: {table}")
    check("left out (3)" in coxctl(s, "history", "deploy/web", warns=True), "coxctl says what it has left out")
    check("status.replicas: 2 -> 3" in coxctl(s, "history", "deploy/web", "--status"), "--status")

    s.call("DELETE", web)
    equal([line.split()[2:3] + line.split()[-2:] for line in coxctl(s, "history", "--deleted").splitlines()[1:]],
          [[ADMIN, "deleted", "deployment.apps/web"]], "the deletions")
    check("image: web:1" in coxctl(s, "history", "deploy/web", at), "a version of a deleted object")
    check("no such object" in coxctl(s, "history", "deploy/other", code=1), "an unknown object")


def test_heartbeats_are_left_out_and_events_are_kept(s):
    lease, node = "/apis/coordination.k8s.io/v1/namespaces/default/leases/l", "/api/v1/nodes/n/status"
    make(s, "leases", "default", "l", "/apis/coordination.k8s.io/v1")
    make(s, "nodes", "", "n")
    for n, holder in enumerate("aabb"):
        revision(patch(s, lease, {"spec": {"holderIdentity": holder, "renewTime": f"2030-01-01T00:00:0{n}.000000Z"}}))
        revision(patch(s, node, {"status": {"conditions": [{"type": "Ready", "status": "True", "reason": holder, "lastHeartbeatTime": f"2030-01-01T00:00:0{n}Z"}]}}))
    for value in "12":
        revision(patch(s, lease, {"metadata": {"annotations": {"renewTime": value}}}))
    equal([len(story(s, "l", kind="lease")), len(story(s, "n", kind="node"))], [5, 3], "the recorded changes")
    make(s, "configmaps", "kube-system", "coxswain-ingress-hosts")
    revision(patch(s, "/api/v1/namespaces/kube-system/configmaps/coxswain-ingress-hosts", {"data": {"a": "b"}}))
    equal([item["object"]["name"] for item in ask(s, "changes", namespace="kube-system")["items"]].count("coxswain-ingress-hosts"), 1, "the hosts of Ingresses")
    make(s, "events", "default", "e", involvedObject={"kind": "Pod", "name": "p", "namespace": "default"})
    equal([ask(s, "changes", namespace="default", limit=1, **kind)["items"][0]["object"]["name"] for kind in ({}, {"kind": "events"})], ["l", "e"], "Events")


def test_a_tenant_sees_neither_other_namespaces_nor_an_earlier_one_nor_secret_values(s):
    shop = "/api/v1/namespaces/shop"
    make(s, "namespaces", "", "shop")
    old = make(s, "configmaps", "shop", "m", data={"v": "earlier tenant"})["metadata"]["resourceVersion"]
    s.call("DELETE", shop + "/configmaps/m")
    revision(s.call("PUT", shop + "/finalize", {**s.call("DELETE", shop).json(), "spec": {"finalizers": []}}))
    make(s, "namespaces", "", "shop")
    grant(s, "ann", "shop", ["configmaps", "secrets", "namespaces"], ["list", "get"])
    grant(s, "ben", "shop", ["configmaps"], ["get"], ["m"])
    for ns in ("shop", "default"):
        make(s, "configmaps", ns, "m")
    equal([len(story(s, "m", namespace="shop", user=user)) for user in (None, "ann", "ben")], [3, 1, 1], "the changes for each user")
    equal(len(story(s, "shop", kind="ns", user="ann")), 1, "the changes of the namespace itself")
    equal(version(s, "m", old, namespace="shop")["then"]["data"]["v"], "earlier tenant", "the old version for an administrator")
    version(s, "m", old, "ann", namespace="shop", status=410)
    for endpoint, more in (("history", {}), ("blame", {}), ("version", {"at": old})):
        for user, ns, name, status in (("ann", "default", "m", 403), ("ben", "shop", "other", 403), ("eve", "shop", "m", 403), ("ann", "shop", "../m", 400)):
            ask(s, endpoint, user, status, kind="cm", namespace=ns, name=name, **more)
    equal([[(i["type"], i["object"]["namespace"]) for i in ask(s, "changes", user)["items"]] for user in ("ann", "ben")], [[("created", "shop")], []], "all changes")

    copy = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps({"stringData": {"v": CANARY}})}
    at = make(s, "secrets", "shop", "s", metadata={"annotations": copy}, stringData={"v": CANARY, "same": CANARY})["metadata"]["resourceVersion"]
    revision(patch(s, shop + "/secrets/s", {"stringData": {"v": "newer" + CANARY}}))
    answers = [ask(s, endpoint, "ann", kind="secret", namespace="shop", name="s", **more) for endpoint, more in (("history", {}), ("blame", {}), ("version", {"at": at}))]
    check(not any(text in json.dumps(answers) for text in (CANARY, encoded(CANARY), encoded("newer" + CANARY))), f"no value is shown: {answers}")
    equal(([field["path"] for field in answers[0]["items"][0]["fields"]], answers[2]["hiddenChanges"]), (["data.v"], ["data.v"]), "the changed key")


def test_the_history_is_refused_whenever_the_object_is(s):
    for ns in ("default", "kube-system"):
        make(s, "configmaps", ns, "m")
    grant(s, "ann", "", ["configmaps"], ["get"])
    grant(s, "ben", "default", ["namespaces"], ["list"])
    start_authorizer(s, lambda asked: {"denied": asked.get("namespace") == "kube-system"}, "--authorization-mode=Node,Webhook,RBAC")
    equal(len(story(s, "m", user="ann")), 1, "a namespace that the webhook does not protect")
    allowed = []
    for user, path, kind, name in (("ann", "kube-system/configmaps/m", "cm", "m"), ("ben", "default", "ns", "default")):
        equal(s.call("GET", f"/api/v1/namespaces/{path}", headers={"Impersonate-User": user}).status, 403, "the object")
        for endpoint in ("history?", "blame?", "version?at=0s&"):
            if s.call("GET", f"/insight/v1/{endpoint}kind={kind}&namespace=kube-system&name={name}", headers={"Impersonate-User": user}).status != 403:
                allowed.append((user, endpoint))
    equal(allowed, [], "the requests that were not refused")


def test_crashes_damage_gaps_and_restores(s):
    made = revision(s.put_map("m", {"v": "recorded-1"}))
    wait_until("the change is in a file", 30, lambda: b"recorded-1" in archived(s))
    equal({stat.S_IMODE(path.stat().st_mode) for path in [s.data / "history", *(s.data / "history").iterdir()]}, {0o700, 0o600}, "the modes")
    revision(patch(s, MAPS + "/m?fieldManager=late", {"data": {"v": "2"}}))
    s.stop(signal.SIGKILL)
    s.start()
    answer = history(s, "m")
    equal(([item["author"].get("fieldManager") for item in answer["items"]], answer["items"][1]["author"]["user"], answer["gaps"]), (["late", None], ADMIN, []), "after a crash")

    coxctl(s, "store", "snapshot", "save", s.home / "a.snap")
    grant(s, "ann", "default", ["configmaps"])
    s.stop()
    shutil.copytree(s.data / "history", s.home / "early")
    s.start()
    missed = revision(patch(s, MAPS + "/m", {"data": {"v": "3"}}))
    revision(patch(s, MAPS + "/m", {"data": {"v": "4"}}))
    compact(s)
    s.stop()
    shutil.copytree(s.home / "early", s.data / "history", dirs_exist_ok=True)
    (s.data / "history" / f"{10 ** 6:020}.seg").write_bytes(os.urandom(5000))
    s.start()
    equal([(gap["firstRevision"] <= missed, gap["lastRevision"] > missed) for gap in history(s, "m")["gaps"]], [(True, True)], "a gap")
    check("no record" in coxctl(s, "history", "cm/m", warns=True), "coxctl warns of the gap")
    version(s, "m", missed, status=410)
    equal(version(s, "m", made)["then"]["data"], {"v": "recorded-1"}, "a version before the gap")
    equal([field.get("revision") for field in ask(s, "blame", kind="cm", namespace="default", name="m")["fields"] if field["path"] == "data.v"], [None], "blame")

    s.stop()
    shutil.rmtree(s.data / "store")
    subprocess.run([pathlib.Path(s.binary).with_name("coxctl"), "store", "snapshot", "restore", s.home / "a.snap", "--data-dir", s.data], check=True, capture_output=True)
    s.start()
    grant(s, "ann", "default", ["configmaps"])
    revision(patch(s, MAPS + "/m", {"data": {"v": "5"}}))
    equal(([len(story(s, "m", user=user)) for user in (None, "ann")], history(s, "m")["restoredAfter"] > missed), ([3, 1], True), "after a restore")

    s.stop()
    shutil.rmtree(s.data / "store")
    (s.data / "STORE").unlink()
    s.start()
    equal(story(s, "m"), [], "the history of another cluster")
    s.stop()
    s.flags = ["--history-max-mib", "0"]
    s.start()
    check("--history-max-mib" in coxctl(s, "history", "cm/m", code=1) and not archived(s), "the history is turned off")


def test_the_files_follow_the_encryption(s):
    def resealed():
        return not keys(s)["erasingMembers"]

    history(s, "m")
    at = revision(s.put_map("m", {"v": "plain-value"}))
    s.call("DELETE", MAPS + "/m")
    revision(put_secret(s, "s"))
    s.stop()
    equal([text in archived(s) for text in (b"plain-value", b"secrets/default/s", CANARY.encode())], [True, True, False], "what is in the files")
    s.flags = ["--encrypt-resources", "configmaps", "--history-retention-seconds", "1"]
    s.start()
    wait_until("the erasure", 60, lambda: "configmaps" in keys(s)["resources"] and resealed())
    first_key = b"sealed:v1:" + struct.pack(">Q", 1)
    equal([text in archived(s) for text in (b"plain-value", first_key)], [False, True], "after ConfigMaps are sealed")
    coxctl(s, "store", "keys", "rotate")
    wait_until("the erasure", 60, resealed)
    check(first_key not in archived(s), "no value has the old key")
    coxctl(s, "store", "keys", "rotate")
    equal(keys(s)["dataKeys"][0]["number"], 2, "the first key is gone")
    equal(version(s, "m", at)["then"]["data"], {"v": "plain-value"}, "the old version")

    s.stop()
    (s.data / "pki/secrets.key").write_text(encoded("x" * 32))
    s.start()
    equal([item.get("unreadable") for item in history(s, "m")["items"]], [True, True], "without the master key")
    check("unreadable" in version(s, "m", at, status=410)["message"], "the reason")


@starts_itself
def test_the_first_moments_are_recorded(s):
    s.start()
    at = revision(s.put_map("m", {"v": "first"}))
    s.stop()
    s.start()
    equal(version(s, "m", at)["then"]["data"], {"v": "first"}, "the version")
    equal(story(s, "m"), [("created", ADMIN)], "the changes")


def test_a_reader_sees_a_burst_of_large_writes(s):
    history(s, "m")
    for burst in range(3):
        for i in range(12):
            s.put_map(f"large-{burst}-{i}", {"k": "x" * 1_000_000})
        s.call("DELETE", MAPS)
        answer = history(s, f"large-{burst}-9")
        equal(([item["type"] for item in answer["items"]], answer["gaps"]), (["deleted", "created"], []), "the changes")


@with_group
def test_each_member_knows_all_authors(s, group):
    one, two, three = group.members.values()
    for member in (one, two, three):
        history(member, "m")
    three.stop(signal.SIGKILL)
    wait_until("a write", 30, lambda: one.put_map("m", {}).status in (201, 409))
    equal(two.call("DELETE", MAPS + "/m").status, 200, "a deletion")
    three.launch()
    wait_until("the member is ready", 30, three.well)
    for member in (one, two, three):
        wait_until(f"the authors at member {member.id}", 30, lambda: story(member, "m") == [("created", ADMIN), ("deleted", ADMIN)])


@starts_itself
def test_with_an_external_etcd(s):
    with On(s):
        history(s, "m")
        s.put_map("m", {"v": "1"})
        s.stop()
        s.start()
        history(s, "m")
        s.call("DELETE", MAPS + "/m")
        equal(story(s, "m"), [("created", ADMIN), ("deleted", ADMIN)], "the changes")


if __name__ == "__main__":
    main(globals())
