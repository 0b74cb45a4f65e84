"""The classes of attacks in docs/security.md, and the legitimate uses that resemble them. All tests share one api-server.

Most tests are data in attack_classes.cases. The functions here need generated bodies, raw connections, or a hostile server.
"""
import contextlib
import functools

from backends import *
from test_proxy import DEFAULT, start_kubelet

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(1, str(HERE.parent / "conformance"))
import casefile  # noqa: E402
from run import Cluster  # noqa: E402
from scripted import Scripted  # noqa: E402
from session import Session  # noqa: E402

EXEC = f"{DEFAULT}/pods/web/exec?command=id&stdout=true"
UPGRADE = {"Connection": "Upgrade", "Upgrade": "SPDY/3.1"}
EXEC_REQUEST = f"POST {EXEC} HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\n".encode()
LAST_REQUEST = b"GET /version HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"


def refused(answer, status, words):
    check(answer.status == status and words.encode() in answer.body, f"wanted {status} with {words!r}, got {answer.status} {answer.body[:500]}")


def try_map(s, text, notation="json"):
    return s.call("POST", f"{MAPS}?dryRun=All", text, {"Content-Type": f"application/{notation}"})


def attack_yaml_aliases(s):
    levels = "".join(f"a{i + 1}: &a{i + 1} [{', '.join([f'*a{i}'] * 9)}]\n" for i in range(7))
    for aliases in ("a0: &a0 x\n" + levels, f"a: &a {'x' * 100_000}\nb: [{', '.join(['*a'] * 1000)}]"):
        refused(try_map(s, "metadata: {name: m}\n" + aliases, "yaml"), 400, "alias")


def use_yaml_aliases(s):
    equal(try_map(s, "metadata: {name: m, labels: &a {k: v}}\ndata: *a", "yaml").json()["data"], {"k": "v"}, "the data")


def nested(s, depth):
    text = '{"metadata":{"name":"r"},"revision":1,"data":' + '{"a":' * depth + "1" + "}" * (depth + 1)
    return s.call("POST", "/apis/apps/v1/namespaces/default/controllerrevisions?dryRun=All", text, JSON)


def attack_nesting(s):
    for depth in (300, 100_000):
        refused(nested(s, depth), 400, "max depth")


def use_nesting(s):
    equal(nested(s, 30).status, 201, "30 levels")


def warnings_for(s, fields):
    answer = try_map(s, json.dumps({"metadata": {"name": "m"}, **{f"field{i}": 1 for i in range(fields)}}))
    equal(answer.status, 201, "the creation")
    return answer.headers.get_all("Warning")


def attack_warnings(s):
    check(len("".join(warnings_for(s, 27_000))) < 8192, "the warnings are too long")


def use_warnings(s):
    equal(warnings_for(s, 1), [r'299 - "unknown field \"field0\""'], "the warnings")


def attack_metric_labels(s):
    for method, path in (("GET", MAPS), ("CANARY", MAPS), ("GET", "/apis/canary/canary/canary"), ("GET", f"{MAPS}/m/canary"),
                         ("GET", "/canary"), ("POST", f"{MAPS}?dryRun=canary")):
        s.call(method, path, None, {"User-Agent": "canary", "Content-Type": "text/canary"})
    metrics = s.call("GET", "/metrics")
    equal((metrics.status, [line for line in metrics.body.lower().splitlines() if b"canary" in line]), (200, []), "the metrics")


def use_metrics(s):
    s.call("GET", MAPS)
    check(b"\napiserver_request_total{" in s.call("GET", "/metrics").body, "the request is not counted")


def attack_debug_paths(s):
    for path in ("/debug/pprof/", "/metrics", "/logs/", "/store/v1/snapshot", "/healthz/../metrics", "/healthz/%2e%2e/metrics"):
        answer = s.call("GET", path, context=s.tls(None))
        check(answer.status in (401, 404), f"{path}: {answer.status}")


def use_health(s):
    equal(s.call("GET", "/healthz", None, {"X": "a" * 4000}, s.tls(None)).status, 200, "a health check without credentials")


def attack_logged_tokens(s):
    valid = created(s, f"{DEFAULT}/serviceaccounts/default/token", {"spec": {}})["status"]["token"]
    created(s, "/api/v1/namespaces/kube-system/secrets", {
        "metadata": {"name": "bootstrap-token-abcdef"}, "type": "bootstrap.kubernetes.io/token",
        "stringData": {"token-id": "abcdef", "token-secret": "mistypedsecret00", "usage-bootstrap-authentication": "true"}})
    for token, status in ((valid, 200), ("x" + valid, 401), ("abcdef.mistypedsecret00", 200), ("abcdef.mistypedsecret01", 401)):
        equal(s.call("GET", "/api", None, {"Authorization": f"Bearer {token}"}, s.tls(None)).status, status, token)
    restart_with(s)  # flushes the log
    for secret in (valid.rpartition(".")[2], "mistypedsecret"):
        check(secret not in s.log.read_text(), f"the log contains {secret}")


def statuses_after(s, framing):
    answers = s.exchange(f"POST {MAPS} HTTP/1.1\r\nHost: a\r\n{framing}\r\n\r\n2\r\n{{}}\r\n0\r\n\r\n".encode() + LAST_REQUEST)
    return [int(answer[:3]) for answer in answers.split(b"HTTP/1.1 ")[1:]]


def attack_smuggling(s):
    whole = f"Content-Length: {12 + len(LAST_REQUEST)}"
    for other in ("Transfer-Encoding: chunked", "Transfer-Encoding : chunked", "Content-Length: 12"):
        for framing in (f"{whole}\r\n{other}", f"{other}\r\n{whole}"):
            equal(statuses_after(s, framing), [400], framing)


def use_pipelining(s):
    equal(statuses_after(s, "Content-Type: application/json\r\nTransfer-Encoding: chunked"), [422, 200], "a map without a name, and the version")


@functools.cache
def kubelet(s):
    """Returns the kubelet of the pod `web`. Each test gives it another `handle`."""
    created(s, f"{DEFAULT}/pods", {"metadata": {"name": "web"}, "spec": {"nodeName": "n", "containers": [{"name": "c", "image": "i"}]}})
    return start_kubelet(s)[0]


def redirect(paths, request):
    paths.append(request.path.partition("?")[0])
    request.reply(b"", 307, {"Location": f"https://127.0.0.1:{request.server.port}/victim"})


def attack_failed_upgrade(s):
    paths = []
    kubelet(s).handle = lambda request: paths.append(request.path.partition("?")[0]) or request.reply(b"no", 400)
    with s.raw() as connection:
        connection.sendall(EXEC_REQUEST)
        equal(connection.recv(12), b"HTTP/1.1 400", "the upgrade")
        with contextlib.suppress(OSError):
            connection.sendall(LAST_REQUEST)
        read_all(connection)
    equal(paths, ["/exec/default/web/c"], "the requests to the kubelet")


def attack_kubelet_redirect(s):
    paths = []
    kubelet(s).handle = functools.partial(redirect, paths)
    for answer in (s.call("POST", EXEC, None, UPGRADE), s.call("GET", f"{DEFAULT}/pods/web/log"),
                   s.call("POST", "/api/v1/nodes/n/proxy/x", None, UPGRADE)):
        equal(answer.headers["Location"], None, "the redirect for the client")
    equal(paths, ["/exec/default/web/c", "/containerLogs/default/web/c", "/x"], "the requests to the kubelet")


def attack_false_kubelet(s):
    protocols = []

    def refuse(request):
        protocols.append(request.headers["Sec-WebSocket-Protocol"])
        request.reply(json.dumps({"kind": "Status", "code": 401, "details": {"retryAfterSeconds": 2_000_000_000}}).encode(), 401)

    kubelet(s).handle = refuse
    answer = s.call("POST", EXEC, None, {**UPGRADE, "Sec-WebSocket-Protocol": "a, base64url.bearer.authorization.k8s.io.secret"})
    equal((protocols, answer.status, answer.headers["Retry-After"]), (["a"], 500, None), "what the kubelet and the client get")


def use_exec(s):
    def shout(request):
        request.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\n")
        request.wfile.write(request.rfile.readline().upper())
        request.close_connection = True

    kubelet(s).handle = shout
    answer = s.exchange(EXEC_REQUEST + b"hello\n")
    check(answer.startswith(b"HTTP/1.1 101") and answer.endswith(b"HELLO\n"), f"the upgrade: {answer}")
    equal(answer.lower().count(b"\r\naudit-id: "), 1, "the Audit-Id headers of the upgrade")


def attack_webhook_redirect(s):
    paths = []
    hook = Backend(functools.partial(redirect, paths), certificate=issue(s, "/CN=hook"))
    created(s, "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {"metadata": {"name": "moved"}, "webhooks": [{
        "name": "moved.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None", "objectSelector": {"matchLabels": {"hook": "moved"}},
        "clientConfig": {"url": f"https://127.0.0.1:{hook.port}/hook", "caBundle": ca_bundle(s)},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["CREATE"]}]}]})
    wait_until("the webhook fails", 30, lambda: try_map(s, {"metadata": {"name": "m", "labels": {"hook": "moved"}}}).status == 500, 0.01)
    equal(paths, ["/hook"], "the requests to the webhook")


def cluster_with_token(s):
    """The administrator of the cases has a token, because a certificate would take precedence over the token of an attacker."""
    created(s, f"{DEFAULT}/serviceaccounts", {"metadata": {"name": "admin"}})
    created(s, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
        "metadata": {"name": "cases"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"kind": "ServiceAccount", "namespace": "default", "name": "admin"}]})
    token = created(s, f"{DEFAULT}/serviceaccounts/admin/token", {"spec": {}})["status"]["token"]
    cluster = Cluster(f"127.0.0.1:{s.port}", s.tls(None), token)
    wait_until("the account has its role", 30, lambda: s.call("GET", MAPS, None, cluster.headers, cluster.context).status == 200, 0.01)
    return cluster


def failure_of(function, s):
    try:
        function(s)
    except Exception as error:
        return repr(error)


@starts_itself
def test_attacks_fail_and_legitimate_uses_work(s):
    arguments = s.arguments
    s.arguments = lambda port: [a if a != "warning" else "debug" for a in arguments(port)]  # for attack_logged_tokens
    s.start()
    cluster, backend = cluster_with_token(s), Scripted("127.0.0.1", s.home)
    cases = casefile.read(HERE / "attack_classes.cases", HERE.parent / "conformance/cases/common.txt")
    results = {case.name: Session(cluster, backend, case, 30).run() for case in cases}
    results.update((name, failure_of(function, s)) for name, function in list(globals().items()) if name.startswith(("attack_", "use_")))
    failures = [f"\n{name}\n{why}" for name, why in results.items() if why]
    check(not failures, "\n".join([f"{len(failures)} of {len(results)} tests failed", *failures]))


main(globals())
