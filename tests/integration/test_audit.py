"""The audit log: what is recorded, what never is, rotation, the webhook, and `coxctl audit`."""
from backends import *

DEFAULT = "/api/v1/namespaces/default"
CANARY = "canary-7f3a"


def events_of(s, answer, file="audit.log", stage="ResponseComplete"):
    def found():
        path = s.data / "audit" / file
        lines = path.read_text().split("\n")[:-1] if path.exists() else []
        return [event for event in map(json.loads, lines) if event["auditID"] == answer.headers["Audit-Id"]]
    wait_until("the request is recorded", 30, lambda: any(event["stage"] == stage for event in found()), 0.02)
    return found()


def start_with_rule(s, rule, *flags):
    (s.home / "policy").write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [rule]}))
    s.flags += ["--audit-policy-file", s.home / "policy", *flags]
    s.start()


def coxctl_audit(s, *words):
    command = [pathlib.Path(s.binary).with_name("coxctl"), "audit", "--kubeconfig", s.data / "kubeconfig/admin.conf", *words]
    return [line.split()[1:] for line in subprocess.run(command, check=True, capture_output=True, text=True).stdout.splitlines()[1:]]


def test_an_event_says_why_the_request_was_allowed(s):
    def decision(answer, file="audit.log"):
        notes = events_of(s, answer, file)[0].get("annotations", {})
        return [notes.get(f"authorization.k8s.io/{key}") for key in ("decision", "reason")]

    alice = user(s, "alice", {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create"]})
    equal(decision(s.put_map("a", {}, context=alice)),
          ["allow", 'RBAC: allowed by ClusterRoleBinding "alice" of ClusterRole "alice" to User "alice"'], "a role")
    reader = user(s, "bob", {"apiGroups": [""], "resources": ["pods/exec"], "verbs": ["get"]})
    created(s, "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings", {
        "metadata": {"name": "runs"}, "subjects": [{"kind": "User", "name": "bob"}], "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}})
    command = f"{DEFAULT}/pods/missing/exec?command=a&stdout=1"
    wait_until("bob may run commands", 30, lambda: s.call("GET", command, context=reader).status != 403, 0.01)
    check('RoleBinding "runs' in decision(s.call("GET", command, context=reader))[1], "the binding that allows `create` is named for exec")
    equal(decision(s.put_map("b", {})), ["allow", ""], "an administrator")
    equal(decision(s.call("DELETE", MAPS, context=alice), "refused.log"), ["forbid", ""], "no role")
    equal(decision(s.call("DELETE", MAPS, context=s.tls(None)), "refused.log"), [None, None], "a stranger")
    verdict, reason = decision(s.call("DELETE", MAPS, headers={"Impersonate-User": "root"}, context=alice), "refused.log")
    check(verdict == "forbid" and '"root"' in reason and "impersonate" in reason, f"a refused impersonation: {verdict}, {reason}")
    node = {"Impersonate-User": "system:node:n", "Impersonate-Group": "system:nodes"}
    equal(decision(s.call("GET", f"{DEFAULT}/secrets/s", headers=node), "refused.log"),
          ["forbid", "no relationship found between node 'n' and this object"], "a node")
    equal(decision(s.call("GET", f"{DEFAULT}/secrets/s", headers={**node, "Accept": "a/b"}), "refused.log"), [None, None], "an unchecked relation")
    created(s, f"{DEFAULT}/pods", {"metadata": {"name": "p"}, "spec": {
        "nodeName": "n", "imagePullSecrets": [{"name": "s"}], "containers": [{"name": "c", "image": "i"}]}})
    equal(decision(s.call("GET", f"{DEFAULT}/secrets/s", headers=node), "reads.log"), ["allow", ""], "a related node")


def test_writes_and_upgrades_through_a_proxy_are_recorded_when_they_arrive(s):
    for path in (f"{DEFAULT}/pods/p/proxy/", f"{DEFAULT}/services/s/proxy/"):
        read = s.call("GET", path)
        for answer in (s.call("DELETE", path), s.call("GET", path, headers={"Connection": "Upgrade", "Upgrade": "websocket"})):
            equal([event["stage"] for event in events_of(s, answer)], ["RequestReceived", "ResponseComplete"], path)
        check(read.headers["Audit-Id"] not in (s.data / "audit/audit.log").read_text(), "a plain read is left out")


def test_an_event_names_the_constraint_of_an_impersonation(s):
    plain = user(s, "plain", {"apiGroups": [""], "resources": ["users"], "verbs": ["impersonate"]})
    for context, wanted in ((None, {"impersonationConstraint": "impersonate:user-info"}), (plain, None)):
        answer = s.call("DELETE", MAPS, headers={"Impersonate-User": "jane"}, context=context)
        equal(events_of(s, answer, "refused.log")[0].get("authenticationMetadata"), wanted, "the constraint")


def test_the_search_finds_writes_through_a_proxy(s):
    answer = s.call("DELETE", f"{DEFAULT}/pods/http:p:8080/proxy/")
    arrival, end = events_of(s, answer)
    equal(len(coxctl_audit(s, "pod/p")), 1, "a name with a port")
    with open(s.data / "audit/audit.log", "a") as log:
        print(json.dumps({**arrival, "auditID": "unanswered"}), file=log)
        print(json.dumps({**end, "auditID": "refused by the pod", "responseStatus": {"code": 403}}), file=log)
    equal((len(coxctl_audit(s, "pod/p")), coxctl_audit(s, "pod/p", "--refused")), (3, []), "what the pod answers does not matter")


def test_a_malformed_request_that_uses_up_the_share_of_refusals_is_found(s):
    events_of(s, s.call("DELETE", MAPS, headers={"Impersonate-Group": "g"}), "refused.log")
    equal(len(coxctl_audit(s, "--refused")), 1, "the request")


def test_changes_are_recorded_by_default(s):
    alice = user(s, "alice", {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["*"]})
    made = s.call("POST", f"{DEFAULT}/configmaps", {"metadata": {"generateName": "m-"}},
                  {"User-Agent": 'x"\xff', "X-Forwarded-For": "192.0.2.1"}, alice)
    name = made.json()["metadata"]["name"]
    [event] = events_of(s, made)
    equal(event["objectRef"], {"resource": "configmaps", "namespace": "default", "apiVersion": "v1", "name": name}, "the object")
    equal((event["user"]["username"], event["sourceIPs"], event["responseStatus"]["code"]), ("alice", ["127.0.0.1"], 201), "the sender")
    check(s.call("GET", f"{DEFAULT}/configmaps/{name}").headers["Audit-Id"], "a read has an id, too")
    s.put_map("other", {})
    s.call("DELETE", f"{DEFAULT}/configmaps", headers={"Impersonate-User": "alice"})
    first, second = coxctl_audit(s, "--reads", f"cm/{name}")
    equal((first[:2], second[1:4]), (["alice", "create"], ["as", "alice", "deletecollection"]), "the history")
    equal((s.data / "audit/audit.log").stat().st_mode & 0o777, 0o600, "the mode")
    refused = s.call("GET", "/audit/v1/events", context=alice)
    equal(events_of(s, refused, "refused.log")[0]["responseStatus"]["code"], 403, "an ordinary user cannot search")
    s.call("DELETE", DEFAULT)  # it is refused after authorization
    equal([len(coxctl_audit(s, "--refused", *by)) for by in (["--by", "alice"], [])], [1, 2], "the refusals")


def test_floods_of_refusals_and_reads_leave_the_changes_alone(s):
    node = node_context(s)
    for method, target, context in (("DELETE", "pods/p", s.tls(None)), ("GET", "secrets/s", node), ("GET", "secrets/s", None)):
        connection = s.connect(context)
        for _ in range(200):
            s.call(method, f"{DEFAULT}/{target}?a={'x' * 3000}", connection=connection)
    events_of(s, s.call("DELETE", DEFAULT, headers={"Impersonate-User": "bob"}), "refused.log")
    check(not (s.data / "audit/audit.log").exists(), "nothing was changed")
    check((s.data / "audit/refused.log").stat().st_size < 400_000, "the refusals exceed their shares")


@starts_itself
def test_a_flood_displaces_no_event_of_another_user(s):
    s.flags += ["--audit-log-maxsize", "1", "--audit-log-maxbackup", "1"]
    s.start()
    created(s, f"{DEFAULT}/secrets", {"metadata": {"name": "evidence"}})
    s.call("GET", f"{DEFAULT}/secrets/evidence")
    check("completeSince" not in s.call("GET", "/audit/v1/events").json(), "no file has been rotated yet")
    flood = s.connect(user(s, "mallory", {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get", "delete"]}))
    for method, count in (("DELETE", 1_000), ("GET", 4_500)):
        for _ in range(count):
            s.call(method, f"{DEFAULT}/secrets/missing?a={'x' * 4000}", connection=flood)
    s.call("DELETE", f"{DEFAULT}/secrets/evidence?a={'x' * 4000}", connection=flood)
    equal([row[:2] for row in coxctl_audit(s, "--reads", "secret/evidence")],
          [["kubernetes-admin", "create"], ["kubernetes-admin", "get"], ["mallory", "delete"]], "the history")
    since = s.call("GET", "/audit/v1/events").json()["completeSince"]
    equal(since, json.loads((s.data / "audit/bulk.log.1").read_text().split("\n")[0])["stageTimestamp"], "the end of the gap")
    said = subprocess.run([pathlib.Path(s.binary).with_name("coxctl"), "audit", "secret/evidence", "--kubeconfig", s.data / "kubeconfig/admin.conf"],
                          capture_output=True, text=True)
    check(f"Events before {since} may be missing" in said.stderr, said.stderr)


def test_insight_requests_use_up_no_share_of_changes_or_of_secret_reads(s):
    """Each pod may send them, and shares its part of the log with all ServiceAccounts of its namespace."""
    created(s, f"{DEFAULT}/secrets", {"metadata": {"name": "old"}})
    s.call("DELETE", f"{DEFAULT}/secrets/old")
    flood = s.connect()
    for method, padding in [("GET", 4000)] * 130 + [("GET", 0)] * 20 + [("POST", 0)]:
        last = s.call(method, f"/insight/v1/nothing?secretValues&a={'x' * padding}", connection=flood)
    events_of(s, s.call("GET", f"{DEFAULT}/secrets/old"), "reads.log")
    events_of(s, last, "bulk-insight.log")
    equal([row[1] for row in coxctl_audit(s)], ["create", "delete"], "the changes")
    events_of(s, s.call("GET", "/insight/v1/undelete?kind=secret&namespace=default&name=old&secretValues"), "reads.log")
    found = [s.call("GET", f"/audit/v1/events?reads&resource=secrets&namespace={ns}").json()["items"] for ns in ("default", "other")]
    equal([sum("/insight/" in one["requestURI"] for one in events) for events in found], [1, 0], "the requests that count as reads of Secrets")
    events_of(s, s.call("GET", "/insight/v1/undelete?kind=secret&namespace=default&name=old&secretValues", headers={"Impersonate-User": "eve"}), "refused.log")


def test_a_token_in_the_query_is_not_recorded(s):
    [event] = events_of(s, s.call("DELETE", f"{DEFAULT}/configmaps/a?access_token={CANARY}&dryRun=All"))
    equal(event["requestURI"], f"{DEFAULT}/configmaps/a?access_token=&dryRun=All", "the URL")


def test_a_user_who_takes_a_lease_is_recorded(s):
    leases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
    lease = created(s, leases, {"metadata": {"name": "kube-scheduler"}})
    events_of(s, s.call("PUT", f"{leases}/kube-scheduler", {**lease, "spec": {"holderIdentity": "thief"}}))


def test_requests_that_others_can_cause_in_bulk_are_left_out(s):
    manager, cloud = s.tls(None), s.tls(None)
    manager.load_cert_chain(*issue(s, "/CN=system:kube-controller-manager", ca="client-ca"))
    cloud.load_cert_chain(*issue(s, "/CN=system:cloud-controller-manager", ca="client-ca"))
    created(s, f"{DEFAULT}/secrets", {"metadata": {"name": "real"}})
    metadata = {"Accept": "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"}
    left_out = [s.call("GET", f"{DEFAULT}/secrets/missing", headers=metadata, context=manager),
                s.call("PATCH", f"{DEFAULT}/services/s/status", {"status": {}}, {"Content-Type": "application/merge-patch+json"}, cloud)]
    for name, headers, context in (("real", {}, manager), ("real", metadata, manager), ("missing", metadata, None),
                                   ("missing", {"Impersonate-User": "system:kube-controller-manager"}, None)):
        events_of(s, s.call("GET", f"{DEFAULT}/secrets/{name}", headers=headers, context=context), "reads.log")
    events_of(s, s.call("DELETE", f"{DEFAULT}/secrets/missing", context=manager))
    text = "".join(path.read_text() for path in (s.data / "audit").iterdir())
    equal([(answer.status, answer.headers["Audit-Id"] in text) for answer in left_out], [(404, False)] * 2, "the records")


def node_context(s):
    node = s.tls(None)
    node.load_cert_chain(*issue(s, "/O=system:nodes/CN=system:node:n", ca="client-ca"))
    return node


def recorded_text(s):
    coxctl_audit(s)  # a search first writes the waiting events
    return "".join(path.read_text() for path in (s.data / "audit").iterdir())


def test_routine_writes_are_recorded_only_if_they_are_notable(s):
    node, leases = node_context(s), "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
    owner = {"apiVersion": "v1", "kind": "Node", "name": "n", "uid": created(s, "/api/v1/nodes", {"metadata": {"name": "n"}})["metadata"]["uid"]}
    created(s, "/api/v1/nodes", {"metadata": {"name": "other"}})

    def change(path, body):
        return s.call("PATCH", path, body, {"Content-Type": "application/merge-patch+json"}, node)

    def changes(answer, file="audit.log"):
        [event] = events_of(s, answer, file)
        return event["user"]["username"], event["responseStatus"]["code"], event["annotations"].get("coxswain.io/changes")

    status, me = "/api/v1/nodes/n/status", "system:node:n"
    equal(changes(change(status, {"metadata": {"labels": {"a": "b"}, "annotations": {"c": "d"}}})), (me, 200, "labels,annotations"), "a status")
    equal(changes(change(status, {"metadata": {"annotations": None}})), (me, 200, "annotations"), "a removal")
    equal(changes(change("/api/v1/nodes/other/status", {"status": {"phase": "Running"}}), "refused.log"), (me, 403, None), "another node's status")
    equal(changes(change(status, {"metadata": {"labels": {"node-restriction.kubernetes.io/a": "b"}}})), (me, 403, None), "a denial by admission")
    lease = s.call("PUT", f"{leases}/n", {"metadata": {"name": "n"}}, context=node)
    equal(changes(lease), (me, 201, "created"), "a new Lease")
    lease = s.call("PUT", f"{leases}/n", {**lease.json(), "spec": {"holderIdentity": "n"}}, context=node)
    equal(changes(lease), (me, 200, "holderIdentity"), "another holder")
    equal(changes(change(status, {"status": {"addresses": [{"type": "InternalIP", "address": "192.0.2.7"}]}})), (me, 200, "addresses"), "an address")
    renewed = s.call("PUT", f"{leases}/n", {**lease.json(), "spec": {"holderIdentity": "n", "leaseDurationSeconds": 40}}, context=node)
    lease = renewed.json()
    lease["metadata"]["ownerReferences"] = [owner]
    equal(changes(s.call("PUT", f"{leases}/n", lease, context=node)), (me, 200, "ownerReferences"), "a changed Lease")
    kept = s.call("POST", f"{DEFAULT}/events", {"metadata": {"name": "kept", "finalizers": ["example.com/f"]}, "involvedObject": {"kind": "Node"}})
    equal(changes(kept), ("kubernetes-admin", 201, "finalizers"), "a new Event with a finalizer")
    event = {"metadata": {"name": "e", "annotations": {"a": "b"}}, "involvedObject": {"kind": "Node", "name": "n"}, "source": {"host": "n"}}
    renewal = {"spec": {"holderIdentity": "n", "renewTime": "2027-01-01T00:00:00.000000Z"}}  # as the kubelet sends it
    equal(changes(change(f"{leases}/n", {"spec": {"holderIdentity": "other"}})), (me, 200, "holderIdentity"), "a patched holder")
    equal(changes(change(f"{leases}/n", renewal)), (me, 200, "holderIdentity"), "the first holder again")
    renewal["spec"]["renewTime"] = "2027-01-01T00:00:10.000000Z"
    routine = [renewed, change(f"{leases}/n", renewal), s.call("POST", f"{DEFAULT}/events", event, context=node), change(f"{DEFAULT}/events/e", {"count": 2}),
               change(status, {"metadata": {"labels": {"a": "b"}, "annotations": {}}, "status": {"phase": "Running"}}),
               change(f"{DEFAULT}/pods/missing/status", {"status": {}})]
    text = recorded_text(s)
    equal([(answer.status, answer.headers["Audit-Id"] in text) for answer in routine],
          [(code, False) for code in (200, 200, 201, 200, 200, 404)], "routine writes")
    events_of(s, s.call("DELETE", f"{DEFAULT}/events/e"))
    events_of(s, s.call("DELETE", "/apis/events.k8s.io/v1/namespaces/default/events"))
    events_of(s, s.call("POST", f"{DEFAULT}/events", event, context=user(s, "alice", {"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]})), "refused.log")
    equal([row[2] for row in coxctl_audit(s, "--refused", "--by", me)], ["nodes/other/status", "nodes/n/status"], "the refusals of the node")


@starts_itself
def test_a_flood_of_notable_writes_leaves_the_other_changes_alone(s):
    s.flags += ["--audit-log-maxsize", "1", "--audit-log-maxbackup", "1"]
    s.start()
    node = s.connect(node_context(s))
    created(s, "/api/v1/nodes", {"metadata": {"name": "n"}})
    ending = "/api/v1/namespaces/ending"
    created(s, "/api/v1/namespaces", {"metadata": {"name": "ending"}})
    s.call("DELETE", ending)
    refused = s.call("POST", f"{ending}/events", {"metadata": {"name": "e"}, "involvedObject": {"namespace": "ending"}}, connection=node)
    equal(events_of(s, refused, "bulk.log")[0]["responseStatus"]["code"], 403, "a refusal that another user has caused")

    def label(path, value):
        return s.call("PATCH", f"{path}?a={'x' * 4000}", {"metadata": {"labels": {"a": value}}},
                      {"Content-Type": "application/merge-patch+json"}, connection=node)

    events_of(s, [label("/api/v1/nodes/n/status", str(i)) for i in range(30)][-1], "bulk.log")
    events_of(s, label("/api/v1/nodes/n", "last"))


@starts_itself
def test_the_arguments_of_commands_need_the_level_request(s):
    paths = (f"{DEFAULT}/pods/p/exec", "/api/v1/nodes/n/proxy/exec/a/b/c")
    command = f"?command=login&command=-v&command=--password%3D{CANARY}"
    s.start()
    for path in paths:
        [event] = events_of(s, s.call("GET", path + command))
        equal((event["requestURI"], event["annotations"]["coxswain.io/command-arguments"]), (f"{path}?command=login", "2"), "the default")
        s.call("GET", path + command, context=s.tls(None))
        for first_word in (f"login+{CANARY}", f"PASSWORD%3D{CANARY}"):
            s.call("GET", f"{path}?command={first_word}")
    check(CANARY not in recorded_text(s), "the log has the password")
    s.stop()
    start_with_rule(s, {"level": "Request"})
    for path in paths:
        equal(events_of(s, s.call("GET", path + command))[-1]["requestURI"], path + command, "the level Request")


def test_errors_of_the_http_parser_have_an_audit_id(s):
    for request, code in ((b"GET / / HTTP/1.1\r\n\r\n", b"400"), (b"GET / HTTP/1.1\r\nA: " + b"a" * 70_000 + b"\r\n\r\n", b"431")):
        answer = s.exchange(request)
        equal((answer.split()[1], answer.lower().count(b"\r\naudit-id: ")), (code, 1), "the code and the number of ids")


def test_a_long_query_does_not_hide_a_command(s):
    [event] = events_of(s, s.call("GET", f"{DEFAULT}/pods/p/exec?{'dryRun=All&' * 20}a={'x' * 5000}&command=rm"))
    check("command=rm" in event["requestURI"] and event["annotations"]["audit.k8s.io/truncated"], event)
    for method, sent, recorded in (("GET", "///api/v1/nodes/n/proxy/exec/a/b/c?x=y&command=rm", "/api/v1/nodes/n/proxy/exec/a/b/c?command=rm"),
                                   ("DELETE", f"{DEFAULT}/secrets?labelSelector=&labelSelector=a", f"{DEFAULT}/secrets")):
        equal(events_of(s, s.call(method, sent))[0]["requestURI"], recorded, "the URI")
    equal(s.call("POST", f"{DEFAULT}/configmaps?dryRun=All&dryRun=x", {"metadata": {"name": "m"}}).status, 422, "a second dryRun")
    equal([len(coxctl_audit(s, "pod/p", "--until", year)) for year in ("2000", "9999")], [0, 1], "events until a time")


def test_a_client_that_leaves_cannot_hide_its_write(s):
    for i in range(20):
        body = json.dumps({"metadata": {"name": f"quick-{i}"}})
        with s.raw() as connection:
            connection.sendall(b"GET /livez HTTP/1.1\r\nHost: x\r\n\r\n")
            connection.recv(4096)
            connection.sendall(f"POST {DEFAULT}/configmaps HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
                               f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
    s.stop()
    s.start()
    stored = {f"configmaps/{item['metadata']['name']}" for item in s.call("GET", f"{DEFAULT}/configmaps").json()["items"]}
    check(stored, "no write arrived")
    equal(stored - {row[3] for row in coxctl_audit(s, "cm")}, set(), "writes without a record")


@starts_itself
def test_bodies_are_recorded_but_never_credentials(s):
    start_with_rule(s, {"level": "RequestResponse", "omitManagedFields": True})
    created(s, f"{DEFAULT}/secrets", {"metadata": {"name": "s"}, "stringData": {"k": CANARY}})
    token = created(s, f"{DEFAULT}/serviceaccounts/default/token", {"spec": {}})["status"]["token"]
    created(s, "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}})
    s.call("GET", "/api/v1/secrets")
    s.call("GET", "/api", headers={"Authorization": f"Bearer {token}"}, context=s.tls(None))
    s.call("GET", f"{DEFAULT}/pods/p/proxy/?password={CANARY}")
    made = s.call("POST", f"{DEFAULT}/configmaps", b"metadata:\n  name: m\n",
                  {"Content-Type": "application/yaml", "Accept": "application/vnd.kubernetes.protobuf"})
    _, event = events_of(s, made)
    equal(event["requestObject"], {"metadata": {"name": "m"}}, "the request")
    equal({"uid", "managedFields"} & set(event["responseObject"]["metadata"]), {"uid"}, "the answer")
    protobuf = {"Accept": "application/vnd.kubernetes.protobuf"}
    s.call("GET", "/api/v1/secrets", None, protobuf)
    _, event = events_of(s, s.call("GET", f"{DEFAULT}/configmaps?fieldSelector=metadata.name=m", None, protobuf), "reads.log")
    equal([item["metadata"]["name"] for item in event["responseObject"]["items"]], ["m"], "a list in protobuf")
    equal(events_of(s, s.put_map("large", {"k": "x" * 200_000}))[1]["annotations"]["audit.k8s.io/truncated"], "true", "a large body")
    watch = s.call("GET", f"{DEFAULT}/secrets?watch=1&timeoutSeconds=1")
    equal([event["stage"] for event in events_of(s, watch, "reads.log")], ["RequestReceived", "ResponseStarted", "ResponseComplete"], "a watch")
    stranger = s.call("DELETE", f"{DEFAULT}/pods/p", context=s.tls(None))
    equal(len(events_of(s, stranger, "refused.log")), 2, "both stages of a refusal are kept apart from the changes")
    text = "".join(path.read_text() for path in (s.data / "audit").iterdir())
    for secret in (CANARY, base64.b64encode(CANARY.encode()).decode(), token):
        check(secret not in text, f"the log contains {secret}")


@starts_itself
def test_the_bodies_of_encrypted_kinds_are_not_recorded(s):
    start_with_rule(s, {"level": "RequestResponse"}, "--encrypt-resources", "configmaps,events,widgets.example.com")
    equal(events_of(s, s.put_map("m", {"k": CANARY}))[1]["level"], "Metadata", "the level of a ConfigMap")
    early = s.call("POST", "/apis/example.com/v1/widgets", {"metadata": {"name": "w"}, "v": CANARY})
    equal(events_of(s, early)[1]["level"], "Metadata", "the level of a kind whose definition is not known yet")
    other_name = s.call("POST", "/apis/events.k8s.io/v1/namespaces/default/events", {"metadata": {"name": "e"}, "note": CANARY})
    equal(events_of(s, other_name)[1]["level"], "Metadata", "the level of an Event in its other group")
    account = s.call("POST", f"{DEFAULT}/serviceaccounts", {"metadata": {"name": "a"}})
    equal(events_of(s, account)[1]["level"], "RequestResponse", "the level of another kind")


@starts_itself
def test_an_encrypted_object_at_the_url_of_another_kind_is_not_recorded(s):
    start_with_rule(s, {"level": "RequestResponse"}, "--encrypt-resources", "configmaps,widgets.example.com")
    accounts = f"{DEFAULT}/serviceaccounts"
    secret, config, widget = ({"apiVersion": version, "kind": kind, "metadata": {"name": "a"}, "data": {"k": CANARY}}
                              for version, kind in (("v1", "Secret"), ("v1", "ConfigMap"), ("example.com/v1", "Widget")))
    lists = ({"apiVersion": "v1", "kind": "List", "items": [secret]}, {"kind": "SecretList", "items": [{"data": {"k": CANARY}}]}, [secret])
    for body in (secret, config, widget, *lists):
        for answer in (s.call("POST", accounts, json.dumps(body)), s.call("POST", f"{DEFAULT}/secret", json.dumps(body)),
                       patch(s, f"{accounts}/default", json.dumps(body))):
            file = "refused.log" if answer.status == 404 else "audit.log"
            check(CANARY not in json.dumps(events_of(s, answer, file)), f"the log has {body} after the answer {answer.status}")
    wrong = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}}
    equal(events_of(s, s.call("POST", accounts, wrong))[1]["requestObject"], wrong, "a kind that is not encrypted")
    disguised = {"metadata": {"name": "b"}, "items": [{"kind": "Secret"}]}
    equal(events_of(s, s.call("POST", accounts, disguised))[1]["requestObject"], disguised, "a write that succeeds")
    disguised = [{"op": "add", "path": "/metadata/labels", "value": {"a": "b"}, "kind": "Secret"}]
    answer = s.call("PATCH", f"{accounts}/b", json.dumps(disguised), {"Content-Type": "application/json-patch+json"})
    equal(events_of(s, answer)[1]["requestObject"], disguised, "a patch that succeeds")
    disguised = {"preconditions": {"uid": created(s, accounts, {"metadata": {"name": "a"}})["metadata"]["uid"]}, "items": [{"kind": "Secret"}]}
    answer = s.call("DELETE", accounts, json.dumps(disguised))
    equal((answer.status, events_of(s, answer)[1]["requestObject"]), (409, disguised), "a request that deletes one object and then fails")


@starts_itself
def test_a_body_that_grows_too_large_as_json_is_reported_as_truncated(s):
    start_with_rule(s, {"level": "Request"})

    def field(number, data):  # in protobuf, with a length of three bytes
        return bytes([number << 3 | 2, len(data) & 127 | 128, len(data) >> 7 & 127 | 128, len(data) >> 14]) + data
    account = field(1, field(1, b"a") + field(4, b"\1" * 90_000))  # the server discards selfLink
    body = b"k8s\0" + field(1, field(1, b"v1") + field(2, b"ServiceAccount")) + field(2, account)
    event = events_of(s, s.call("POST", f"{DEFAULT}/serviceaccounts", body, {"Content-Type": "application/vnd.kubernetes.protobuf"}))[1]
    equal(("requestObject" in event, event["annotations"].get("audit.k8s.io/truncated")), (False, "true"), "the body and the annotation")


def test_a_write_that_waits_for_a_webhook_is_answered_at_a_shutdown(s):
    stopped = threading.Event()
    hook = Backend(lambda request: stopped.wait(30), certificate=issue(s, "/CN=hook"))
    created(s, "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {"metadata": {"name": "w"}, "webhooks": [{
        "name": "w.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"], "timeoutSeconds": 30, "failurePolicy": "Ignore",
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["CREATE"]}],
        "clientConfig": {"url": f"https://127.0.0.1:{hook.port}", "caBundle": ca_bundle(s)}}]})
    stopper = threading.Thread(target=lambda: (wait_until("the webhook is called", 30, lambda: hook.requests, 0.01), s.stop(), stopped.set()))
    stopper.start()
    answer = s.put_map("waits", {})
    stopper.join()
    equal((answer.status, events_of(s, answer)[-1]["responseStatus"]["code"]), (503, 503), "the answer and its record")


def test_admission_adds_annotations(s):
    admission = "/apis/admissionregistration.k8s.io/v1"
    rules = [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE"]}]
    hook = Backend(lambda request: request.reply({"response": {"allowed": True, "auditAnnotations": {"seen": "yes"}}}), certificate=issue(s, "/CN=hook"))
    created(s, f"{admission}/validatingwebhookconfigurations", {"metadata": {"name": "w"}, "webhooks": [{
        "name": "w.example.com", "rules": rules, "sideEffects": "None", "admissionReviewVersions": ["v1beta1"],
        "clientConfig": {"url": f"https://127.0.0.1:{hook.port}", "caBundle": ca_bundle(s)}}]})
    created(s, f"{admission}/validatingadmissionpolicies", {"metadata": {"name": "p"}, "spec": {
        "matchConstraints": {"resourceRules": rules}, "validations": [{"expression": "true"}, {"expression": "false", "message": "no"}],
        "auditAnnotations": [{"key": "name", "valueExpression": "string(object.metadata.name)"}]}})
    created(s, f"{admission}/validatingadmissionpolicybindings", {"metadata": {"name": "b"}, "spec": {"policyName": "p", "validationActions": ["Audit"]}})
    patch(s, DEFAULT, {"metadata": {"labels": {"pod-security.kubernetes.io/audit": "restricted"}}})
    made = s.call("POST", f"{DEFAULT}/pods", {"metadata": {"name": "a"}, "spec": {"containers": [{"name": "c", "image": "i"}]}})
    notes = events_of(s, made)[0]["annotations"]
    equal((made.status, notes["p/name"], notes["w.example.com/seen"]), (201, "a", "yes"), "the annotations")
    equal(json.loads(notes["validation.policy.admission.k8s.io/validation_failure"]),
          [{"message": "no", "policy": "p", "binding": "b", "expressionIndex": 1, "validationActions": ["Audit"]}], "the violation")
    check("runAsNonRoot" in notes["pod-security.kubernetes.io/audit-violations"], notes)


@starts_itself
def test_mutating_webhooks_are_recorded_without_the_values_of_secrets(s):
    start_with_rule(s, {"level": "Request"})
    operations = [{"op": "add", "path": "/data", "value": {"k": "c2VjcmV0"}}]
    response = {"allowed": True, "patchType": "JSONPatch", "patch": base64.b64encode(json.dumps(operations).encode()).decode()}
    hook = Backend(lambda request: request.reply({"response": response}), certificate=issue(s, "/CN=hook"))
    created(s, "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", {"metadata": {"name": "m"}, "webhooks": [{
        "name": "m.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1beta1"], "reinvocationPolicy": "Never",
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps", "secrets"], "operations": ["CREATE"]}],
        "clientConfig": {"url": f"https://127.0.0.1:{hook.port}", "caBundle": ca_bundle(s)}}]})

    def notes_of(resource):
        notes = events_of(s, s.call("POST", f"{DEFAULT}/{resource}", {"metadata": {"name": "a"}}))[-1]["annotations"]
        return {key: json.loads(value) for key, value in notes.items() if ".webhook." in key}

    who = {"configuration": "m", "webhook": "m.example.com"}
    mutation = {"mutation.webhook.admission.k8s.io/round_0_index_0": {**who, "mutated": True}}
    change = {"patch.webhook.admission.k8s.io/round_0_index_0": {**who, "patch": operations, "patchType": "JSONPatch"}}
    equal(notes_of("configmaps"), {**mutation, **change}, "a ConfigMap")
    equal(notes_of("secrets"), mutation, "a Secret")

    created(s, "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", {"metadata": {"name": "many"}, "webhooks": [{
        "name": f"m{i}.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1beta1"],
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE"]}],
        "clientConfig": {"url": f"https://127.0.0.1:{hook.port}", "caBundle": ca_bundle(s)}} for i in range(40)]})
    patch(s, DEFAULT, {"metadata": {"labels": {"pod-security.kubernetes.io/audit": "restricted"}}})
    response.clear()
    response.update(allowed=True, auditAnnotations={"seen": "yes"})
    pod = {"metadata": {"name": "a"}, "spec": {"containers": [{"name": "c", "image": "i"}]}}
    notes = events_of(s, s.call("POST", f"{DEFAULT}/pods", pod))[-1]["annotations"]
    check({"pod-security.kubernetes.io/audit-violations", "audit.k8s.io/truncated"} <= set(notes), f"after 40 webhooks: {sorted(notes)}")


@starts_itself
def test_the_log_is_rotated_and_searched(s):
    start_with_rule(s, {"level": "Request"}, "--audit-log-maxsize", "1", "--audit-log-maxbackup", "2")
    for i in range(60):
        s.put_map(f"m{i}", {"k": "x" * 90_000})
    equal([row[3] for row in coxctl_audit(s, "cm", "--limit", "15")], [f"configmaps/m{i}" for i in range(45, 60)], "the latest events")
    sizes = [path.stat().st_size for path in (s.data / "audit").glob("bulk.log*")]
    check(len(sizes) == 3 and max(sizes) <= 1 << 20, f"the files have {sizes} bytes")


@starts_itself
def test_rotated_logs_are_deleted_at_their_maximum_age(s):
    folder, days = s.data / "audit", {"audit.log": 40, "audit.log.1": 29, "audit.log.2": 31, "reads.log.1": 31, "refused.log.1": 31}
    folder.mkdir(parents=True)
    for name, age in days.items():
        (folder / name).write_text("{}\n")
        os.utime(folder / name, (time.time() - age * 86400,) * 2)
    s.flags += ["--audit-log-maxage", "30"]
    s.start()
    wait_until("the old files are gone", 30, lambda: set(os.listdir(folder)) & set(days) == {"audit.log", "audit.log.1"}, 0.02)


@starts_itself
def test_a_webhook_gets_the_events_after_it_has_failed(s):
    calls = []

    def handle(request):
        calls.append((request.path, json.loads(request.body)["items"][0]["objectRef"]["name"]))
        if len(calls) == 2:  # on a reused handle, libcurl would free a header of the first answer twice
            return request.wfile.write(b"HTTP/1.1 503 X\r\n a: " + b"b" * 200 + b"\r\nContent-Length: 0\r\n\r\n")
        request.reply({}, 503 if len(calls) == 1 else 200)

    (s.home / "webhook").write_text(json.dumps({
        "clusters": [{"name": "c", "cluster": {"server": f"http://127.0.0.1:{Backend(handle).port}/events"}}],
        "contexts": [{"name": "c", "context": {"cluster": "c"}}], "current-context": "c"}))
    s.flags += ["--audit-webhook-config-file", s.home / "webhook"]
    s.start()
    s.put_map("m", {})
    wait_until("the batch is sent again", 30, lambda: calls == [("/events", "m")] * 3, 0.05)


def proxy_header(ip):
    return b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c" + socket.inet_aton(ip) + bytes(8)


@starts_itself
def test_a_listed_load_balancer_names_its_clients(s):
    s.flags += ["--proxy-protocol-from", "192.0.2.1,127.0.0.2"]
    launch = s.launch
    s.launch = lambda command, log: launch(["prlimit", "--nofile=600", *command], log)
    s.start()

    def connect(source, *pieces):
        plain = socket.create_connection(("127.0.0.1", s.port), 20, (source, 0))
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for piece in pieces:
            plain.sendall(piece)
            time.sleep(0.02 if len(pieces) > 1 else 0)
        return plain

    def source_of(plain):
        connection = s.connect()
        try:
            connection.sock = s.tls().wrap_socket(plain, server_hostname="localhost")
        except (ssl.SSLError, ConnectionError):
            return None
        return events_of(s, s.call("DELETE", f"{MAPS}/m", connection=connection))[0]["sourceIPs"][0]

    header = proxy_header("198.51.100.7")
    equal(source_of(connect("127.0.0.2", header)), "198.51.100.7", "a client")
    equal(source_of(connect("127.0.0.2", b"", header[:5], header[5:20], header[20:])), "198.51.100.7", "a header in pieces")
    equal(source_of(connect("127.0.0.2", header[:12] + b"\x20\0\0\0")), "127.0.0.2", "a health check")
    equal(source_of(connect("127.0.0.2")), None, "a listed address without a header")
    check("PROXY protocol" in s.log.read_text(), "the log explains it")
    equal(source_of(connect("127.0.0.2", header + proxy_header("203.0.113.1"))), None, "a second header, from the client")
    equal(source_of(connect("127.0.0.3", header)), None, "a header from another address")
    equal(source_of(connect("127.0.0.3")), "127.0.0.3", "another address")
    # The oldest connection of the address with the most connections loses its slot first.
    patient = connect("127.0.0.2", header)
    flood = [connect("127.0.0.2", proxy_header("203.0.113.1")) for _ in range(700)]
    equal(read_all(flood[0]), b"", "the flood evicts its own connections")
    equal(source_of(patient), "198.51.100.7", "a client that came before the flood")
    silent = connect("127.0.0.2", header[:5])
    equal(s.stop(), 0, "the exit code, while a header is incomplete")
    for connection in (silent, *flood):
        connection.close()


def test_wrong_flags_are_named(s):
    for flag in ("--proxy-protocol-from", "--audit-policy-file", "--audit-log-path", "--audit-webhook-config-file"):
        code, lines = s.run_once(flag, "/proc/missing/file")
        check(code == 1 and flag in lines[-1], f"{flag}: {lines}")


def test_an_object_with_the_longest_name_is_found(s):
    roles, name = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles", "r" * 1024
    created(s, roles, {"metadata": {"name": name}})
    events_of(s, s.call("DELETE", f"{roles}/{name}"))
    equal([line[1] for line in coxctl_audit(s, f"roles/{name}")], ["create", "delete"], "the history")


main(globals())
