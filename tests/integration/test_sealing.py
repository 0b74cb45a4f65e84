#!/usr/bin/env python3
"""Secrets are encrypted at rest: on the disk, in snapshots and in etcd; rotation, restores and lost keys."""
import threading

from backends import created
from kms_plugin import KmsPlugin
from server import *
from test_daemons import arguments as daemon_arguments, node_name
from test_etcd import On
from test_store_admin import coxctl, restored_server

SECRETS = "/api/v1/namespaces/default/secrets"
CANARY = "canary-7f3a9c51e2d8b604"
MERGE = {"Content-Type": "application/merge-patch+json"}


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def put_secret(s, name, value=CANARY, **more):
    return s.call("POST", SECRETS, {"metadata": {"name": name, "labels": {"name": name}, "annotations": {"note": value}},
                                    "stringData": {"v": value}}, **more)


def secrets(s, query=""):
    answer = s.call("GET", SECRETS + query)
    equal(answer.status, 200, f"a list: {answer.body[:300]}")
    return {i["metadata"]["name"]: base64.b64decode(i["data"]["v"]).decode() for i in answer.json()["items"]}


def keys(s):
    return s.call("GET", "/store/v1/keys").json()


def all_have_key(s, number):
    status = keys(s)
    return status["dataKeys"][-1]["number"] == number and not status["plainSecrets"] and not any(k["secrets"] for k in status["dataKeys"][:-1])


class Writers:
    """Each writer changes a Secret of its own, and creates others, through one api-server."""

    def __init__(self, servers):
        self.stop, self.acknowledged, self.failed = threading.Event(), {}, []
        self.threads = [threading.Thread(target=self.write, args=(s, f"w{i}")) for i, s in enumerate(servers)]
        for thread in self.threads:
            thread.start()

    def write(self, s, own):
        connection, n = s.connect(timeout=60), 0
        put_secret(s, own, connection=connection)
        while not self.stop.wait(0.005):
            n += 1
            name, value = (own if n % 2 else f"{own}-{n}"), f"{CANARY}-{n}"
            self.acknowledged.pop(name, None)
            answer = (s.call("PATCH", f"{SECRETS}/{own}", json.dumps({"stringData": {"v": value}}), MERGE, connection=connection)
                      if name == own else put_secret(s, name, value, connection=connection))
            if answer.status < 300:
                self.acknowledged[name] = value
            elif answer.status not in (429, 503, 504):  # any request can get these codes while the leader changes
                self.failed.append(answer.body)

    def end(self):
        self.stop.set()
        for thread in self.threads:
            thread.join()


def ask_for_token(s):
    accounts = "/api/v1/namespaces/default/serviceaccounts"
    s.call("POST", accounts, {"metadata": {"name": "a"}})
    return s.call("POST", accounts + "/a/token", {"spec": {}})


def new_token(s):
    return wait_until("a token", 30, lambda: (answer := ask_for_token(s)).status == 201 and answer.json()["status"]["token"])


def accepts(s, token):
    return s.call("GET", "/api", headers={"Authorization": "Bearer " + token}, context=s.tls(None)).status == 200


def in_memory(process, *texts):
    """Returns those of the texts that are in the writable memory of a child process."""
    found = set()
    with open(f"/proc/{process.pid}/mem", "rb", 0) as memory:
        for line in pathlib.Path(f"/proc/{process.pid}/maps").read_text().splitlines():
            begin, end = (int(n, 16) for n in line.split()[0].split("-"))
            if " rw" not in line or end - begin > 1 << 30:  # larger regions belong to sanitizers
                continue
            try:
                content = os.pread(memory.fileno(), end - begin, begin)
            except OSError:  # the region was freed meanwhile
                continue
            found.update(text for text in texts if text.encode() in content)
    return found


def files_with(folder, text):
    found = []
    for file in (f for f in folder.rglob("*") if f.is_file() and "reserve" not in f.parts):
        try:
            content = file.read_bytes()
        except FileNotFoundError:
            continue
        if text.encode() in content or encoded(text).encode() in content:
            found.append(file.name)
    return found


def use_secrets(s):
    """Writes and reads Secrets in every possible way. The ConfigMap proves that the search finds unencrypted data."""
    equal(s.put_map("control", {"v": "control-5d1e"}).status, 201, "a ConfigMap")
    made = put_secret(s, "gone").json()
    equal(made["data"]["v"], encoded(CANARY), "the answer to a creation")
    equal(put_secret(s, "gone").status, 409, "the same name again")
    equal(s.call("PUT", SECRETS + "/gone", made).json(), made, "an update that changes nothing")
    changed = s.call("PATCH", SECRETS + "/gone", json.dumps({"metadata": {"labels": {"name": "other"}}}), MERGE).json()
    equal(s.call("GET", SECRETS + "/gone").json(), changed, "what was patched")
    applied = s.call("PATCH", SECRETS + "/kept?fieldManager=test", json.dumps(
        {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "kept"}, "data": {"v": encoded(CANARY)}}),
        {"Content-Type": "application/apply-patch+yaml"})
    equal(applied.status, 201, "an apply")
    page = s.call("GET", SECRETS + "?limit=1").json()["metadata"]["continue"]
    equal(secrets(s, "?labelSelector=name%3Dother&fieldSelector=type%3DOpaque"), {"gone": CANARY}, "selectors")
    equal(s.call("DELETE", SECRETS + "?labelSelector=name").status, 200, "a deletion")
    s.stop(signal.SIGKILL)
    s.start()
    equal(secrets(s), {"kept": CANARY}, "after a restart")
    equal(secrets(s, f"?limit=1&continue={page}"), {"kept": CANARY}, "a page of an old revision")
    table = s.call("GET", SECRETS, headers={"Accept": "application/json;as=Table;v=v1;g=meta.k8s.io"}).json()
    equal(table["rows"][0]["cells"][:3], ["kept", "Opaque", 1], "a table")
    for selector, types in (("name", ["MODIFIED", "DELETED"]), ("name%3Dgone", ["DELETED"])):
        watch = Watch(s, f"{SECRETS}?watch=1&labelSelector={selector}&resourceVersion={made['metadata']['resourceVersion']}")
        events = [watch.next() for _ in types]
        equal([(e["type"], e["object"]["data"]["v"]) for e in events], [(t, encoded(CANARY)) for t in types], "a watch of the history")
        equal(events[0]["object"]["metadata"]["resourceVersion"], changed["metadata"]["resourceVersion"], "its revision")
        watch.close()
    new_token(s)  # creates the key that signs tokens
    check(files_with(s.home, "control-5d1e"), "the ConfigMap is found")
    equal(files_with(s.home, CANARY), [], "files with the Secret")


@starts_itself
def test_no_file_contains_a_secret_in_plain_text(s):
    arguments = s.arguments
    s.arguments = lambda port: [a if a != "warning" else "debug" for a in arguments(port)]
    s.start()
    use_secrets(s)
    equal((s.data / "pki/secrets.key").stat().st_mode & 0o777, 0o600, "the mode of the key file")
    check("data key 2" in coxctl(s, "store", "keys", "rotate"), "a rotation")
    check("secrets.key" in coxctl(s, "store", "snapshot", "save", s.home / "a.snap"), "a backup is told what it needs")
    for path in ("keys", "keys/rotate", "keys/reset"):
        answer = s.call("GET" if path == "keys" else "POST", "/store/v1/" + path, context=s.tls("controller-manager-client"))
        equal(answer.status, 403, f"{path} for others than the administrator")
    s.stop()
    check("a.snap" in files_with(s.home, "control-5d1e"), "the ConfigMap is in the snapshot")
    equal(files_with(s.data / "store", "PRIVATE KEY"), [], "files with the key that signs tokens")
    check("a.snap" not in files_with(s.home, "PRIVATE KEY"), "the snapshot does not allow forging tokens")
    equal(files_with(s.home, CANARY), [], "files with the Secret")


@starts_itself
def test_in_an_external_etcd(s):
    with On(s):
        s.start = lambda: Server.start(s) and wait_until("it is ready", 30, s.ready)
        use_secrets(s)
        coxctl(s, "store", "keys", "rotate")
        equal([(k["number"], k["secrets"]) for k in keys(s)["dataKeys"]], [(1, 0), (2, 1)], "the keys")
        equal(secrets(s), {"kept": CANARY}, "after a rotation")
        equal(files_with(s.home, CANARY), [], "files with the Secret")


@starts_itself
def test_the_master_key_is_in_a_kms(s):
    path = s.home / "kms.sock"
    plugin, s.flags = KmsPlugin(path), [f"--kms-endpoint=unix://{path}"]
    s.start()
    equal(put_secret(s, "a").status, 201, "a Secret")
    equal(keys(s)["masterKey"], "kms:first", "the master key")
    plugin.key_id = b"second"
    coxctl(s, "store", "keys", "rotate")
    equal(keys(s)["masterKey"], "kms:second", "the master key after a rotation")
    s.stop(signal.SIGKILL)
    equal((files_with(s.home, CANARY), (s.data / "pki/secrets.key").exists()), ([], False), "files with the Secret, and a key file")
    hidden = path.rename(s.home / "hidden.sock")
    s.start()
    answer = s.call("GET", SECRETS + "/a")
    check(answer.status == 503 and b"KMS" in answer.body, f"without the plugin: {answer.body}")
    hidden.rename(path)
    wait_until("the Secret is read without a restart", 30, lambda: secrets(s) == {"a": CANARY})


def test_rotations_under_writes(s):
    writers = Writers([s] * 4)
    try:
        for number in (2, 3):
            count = len(writers.acknowledged)
            wait_until("the writers write", 30, lambda: len(writers.acknowledged) > count + 40)
            coxctl(s, "store", "keys", "rotate")
            check(all_have_key(s, number), f"all Secrets have the data key {number}")
        check(all(thread.is_alive() for thread in writers.threads), "the writers still write")
    finally:
        writers.end()
    equal(writers.failed, [], "writes that failed")
    s.stop(signal.SIGKILL)
    s.start()
    equal(secrets(s), writers.acknowledged, "the Secrets after a restart")
    equal(files_with(s.home, CANARY), [], "files with a Secret")


def test_other_daemons_have_no_secret_in_their_memory(s):
    def apply(name):  # like kubectl, which repeats the values in an annotation
        note = dict.fromkeys(("kubectl.kubernetes.io/last-applied-configuration", "kapp.k14s.io/original"),
                             json.dumps({"stringData": {"v": CANARY * 20}}))
        equal(s.call("POST", SECRETS, {"metadata": {"name": name, "annotations": note}, "stringData": {"v": CANARY * 20}}).status, 201, name)
    apply("listed-4c1d")
    quotas = "/api/v1/namespaces/default/resourcequotas"
    commands = [daemon_arguments(s, name) for name in ("controller-manager", "scheduler", "kubelet")]
    commands.append(daemon_arguments(s, "coxswain-ingress", "--node-name", node_name(s)))
    manager, _, kubelet, ingress = daemons = [subprocess.Popen(command, stderr=subprocess.DEVNULL) for command in commands]
    try:
        s.call("POST", quotas, {"metadata": {"name": "q"}, "spec": {"hard": {"secrets": "9"}}})
        wait_until("the Secret is counted", 30, lambda: s.call("GET", quotas + "/q").json()["status"]["used"]["secrets"] == "1")
        wait_until("the scheduler leads", 30,
                   lambda: s.call("GET", "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler").status == 200)
        apply("watched-9e2b")
        wait_until("the garbage collector knows the name", 30, lambda: in_memory(manager, "watched-9e2b"))
        # These later objects show that the daemons have caught up, and that the search works. No Ingress names this TLS Secret.
        created(s, SECRETS, {"metadata": {"name": "tls-62af"}, "type": "kubernetes.io/tls", "stringData": {"tls.crt": "", "tls.key": CANARY * 20}})
        for name, node, volumes in (("other", "other", [{"name": "v", "secret": {"secretName": "listed-4c1d"}}]), ("own-83d0", node_name(s), [])):
            pod = {"metadata": {"name": name}, "spec": {"nodeName": node, "containers": [{"name": "c", "image": "i"}], "volumes": volumes}}
            wait_until("a pod", 30, lambda: created(s, "/api/v1/namespaces/default/pods", pod))
        wait_until("the ingress knows the name", 30, lambda: in_memory(ingress, "tls-62af"))
        wait_until("the kubelet knows its pod", 30, lambda: in_memory(kubelet, "own-83d0"))
        for daemon in daemons:
            equal(in_memory(daemon, CANARY, encoded(CANARY * 3)), set(), f"the memory of {daemon.args[0]}")
    finally:
        for daemon in daemons:
            daemon.kill()
            daemon.wait()


def test_other_kinds_are_encrypted_and_their_plain_versions_are_erased(s):
    widgets = "/apis/example.com/v1/widgets"
    s.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {"metadata": {"name": "widgets.example.com"}, "spec": {
        "group": "example.com", "scope": "Cluster", "names": {"plural": "widgets", "kind": "Widget"},
        "versions": [{"name": "v1", "served": True, "storage": True,
                      "schema": {"openAPIV3Schema": {"type": "object", "properties": {"v": {"type": "string"}}}}}]}})
    value = "Zq#8!Kx~3@Wj^5&Yv"  # it repeats nothing, so RocksDB cannot hide it by compression
    widget = {"apiVersion": "example.com/v1", "kind": "Widget", "metadata": {"name": "w"}, "v": value}
    wait_until("a Widget", 30, lambda: s.call("POST", widgets, widget).status == 201)
    connection = s.connect()
    for n in range(300):  # enough for a selector to skip leaves of the index
        s.call("POST", MAPS, {"metadata": {"name": f"m{n:03}", "labels": {"n": str(n)}}, "data": {"v": value}}, connection=connection)
    connection.close()
    equal(s.call("DELETE", MAPS + "/m000").status, 200, "a deletion")
    s.stop()
    equal({name[-3:] for name in files_with(s.home, value)}, {"wal", "sst"}, "files with plain text")

    s.flags = ["--encrypt-resources", "configmaps,widgets.example.com", "--history-retention-seconds", "1"]
    s.start()
    wait_until("the erasure", 60, lambda: len((status := keys(s))["resources"]) == 3 and not status["erasingMembers"])
    equal(files_with(s.home, value), [], "files with plain text")
    s.stop(signal.SIGKILL)
    s.flags = []
    s.start()
    equal(s.put_map("later", {"v": value}).status, 201, "a write without the flag")
    new_token(s)
    coxctl(s, "store", "keys", "rotate")
    check("secrets, configmaps, widgets.example.com, the key that signs" in coxctl(s, "store", "keys", "status"), "the status")
    for selector, count in (("", 300), ("n%3D150", 1), ("n!%3D150", 299)):
        equal([m["data"]["v"] for m in s.call("GET", f"{MAPS}?labelSelector={selector}").json()["items"]], [value] * count, selector)
    equal(s.call("PUT", widgets + "/w", {**s.call("GET", widgets + "/w").json(), "v": value * 2}).status, 200, "an update")
    coxctl(s, "store", "snapshot", "save", s.home / "a.snap")
    equal(files_with(s.home, value), [], "files with plain text")

    s.stop()
    (s.data / "pki/secrets.key").write_text(encoded("x" * 32))
    s.start()
    equal(s.call("GET", widgets).status, 500, "a list without the master key")
    coxctl(s, "store", "keys", "reset", "--yes")
    equal(s.call("GET", widgets).json()["items"], [], "after a reset")


def test_restores_and_lost_keys(s):
    file = s.data / "pki/secrets.key"
    equal(put_secret(s, "a").status, 201, "a Secret")
    token = new_token(s)
    coxctl(s, "store", "snapshot", "save", s.home / "before.snap")
    first = keys(s)["masterKey"]
    file.write_text(base64.b64encode(os.urandom(32)).decode() + "\n" + file.read_text())
    coxctl(s, "store", "keys", "rotate")
    second = keys(s)["masterKey"]
    check(first != second, "the master key has changed")
    coxctl(s, "store", "snapshot", "save", s.home / "after.snap")
    s.stop()

    for snapshot, comes_back in (("before", True), ("after", True), ("after", False)):
        other = restored_server(s, s.home / f"{snapshot}.snap")
        try:
            other.start()
            if snapshot == "after":
                for answer in (other.call("GET", SECRETS + "/a"), other.call("GET", SECRETS), put_secret(other, "b")):
                    check(answer.status == 500 and second.encode() in answer.body and b"pki/secrets.key" in answer.body, f"why: {answer.body}")
                check(accepts(other, token) and not accepts(other, token[:-9] + "A" * 9), "tokens are verified without the master key")
                equal(ask_for_token(other).status, 503, "a new token")
                check(other.ready() and other.put_map("m", {}).status == 201, "other kinds work")
                check(second in coxctl(other, "store", "keys", "status", code=1), "the status says why")
                coxctl(other, "store", "keys", "rotate", code=1)
                check("deleted: 1." in coxctl(other, "store", "keys", "reset", code=1), "a reset only shows what it would do")
                check(not (other.data / "pki/secrets.key").exists(), "no new key was made")
            if comes_back:
                shutil.copy(file, other.data / "pki")
                wait_until("the Secret is read without a restart", 30, lambda: secrets(other) == {"a": CANARY})
            else:
                coxctl(other, "store", "keys", "reset", "--yes")
                equal(ask_for_token(other).status, 201, "the first request for a token")
                equal(put_secret(other, "b").status, 201, "a new Secret")
                equal(secrets(other), {"b": CANARY}, "after the reset")
            coxctl(other, "store", "keys", "status")
            check(accepts(other, new_token(other)) and accepts(other, token), "new and old tokens")
            equal(len(other.call("GET", "/openid/v1/jwks").json()["keys"]), 1 if comes_back else 2, "the published keys")
        finally:
            other.remove()


def test_the_error_for_a_patch_does_not_quote_a_secret(s):
    path = "/api/v1/namespaces/default/secrets"
    s.call("POST", path, {"metadata": {"name": "a"}})
    answer = s.call("PATCH", path + "/a?fieldValidation=Strict", {"stringDatta": {"password": "hunter2"}},
                    {"Content-Type": "application/merge-patch+json"})
    equal((answer.status, b"stringDatta" in answer.body, b"hunter2" in answer.body), (422, True, False), "only the field is named")
    answer = s.call("PATCH", path + "/a?fieldManager=m", {"apiVersion": "v1", "kind": "Secret", "stringData": {"pin": 987654}},
                    {"Content-Type": "application/apply-patch+yaml"})
    equal((b".stringData.pin" in answer.body, b"987654" in answer.body), (True, False), "an apply names only the field, too")


if __name__ == "__main__":
    main(globals())
