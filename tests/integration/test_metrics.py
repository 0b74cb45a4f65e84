"""metrics.k8s.io with kubelets that lie or hang, and autoscalers with the metrics of other servers."""
import contextlib
import urllib.parse

from backends import *

METRICS = "/apis/metrics.k8s.io/v1beta1"
PODS = f"{METRICS}/namespaces/default/pods"
DEFAULT = "/api/v1/namespaces/default"
API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"


def stats(nanocores, memory=1 << 20, **more):
    return {"cpu": {"usageNanoCores": nanocores, "windowMs": 2050}, "memory": {"workingSetBytes": memory}, **more}


def of_pod(uid, *containers):
    return {"podRef": {"uid": uid}, "containers": containers}


def add_node(s, name, handle):
    kubelet = Backend(handle, certificate=issue(s, f"/O=system:nodes/CN=system:node:{name}", f"DNS:{name}"))
    created(s, "/api/v1/nodes", {"metadata": {"name": name}, "status": {
        "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}], "daemonEndpoints": {"kubeletEndpoint": {"Port": kubelet.port}}}})
    return kubelet


def add_pod(s, name, node):
    """Creates a pod and returns its uid."""
    pod = created(s, f"{DEFAULT}/pods", {"metadata": {"name": name, "labels": {"app": name}},
                                         "spec": {"nodeName": node, "containers": [{"name": "c", "image": "i"}]}})
    patch(s, f"{DEFAULT}/pods/{name}/status", {"status": {"phase": "Running"}})
    return pod["metadata"]["uid"]


def add_server(s, group, version, handle):
    server = Backend(lambda request: request.reply(
        {"kind": "APIResourceList", "resources": []} if request.path == f"/apis/{group}/{version}" else handle(request)),
        certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    s.call("POST", f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    created(s, API_SERVICES, {"metadata": {"name": f"{version}.{group}"}, "spec": {
        "group": group, "version": version, "groupPriorityMinimum": 100, "versionPriority": 100, "caBundle": ca_bundle(s),
        "service": {"namespace": "default", "name": "server", "port": server.port}}})
    wait_until(f"{group} is available", 60,
               lambda: s.call("GET", f"{API_SERVICES}/{version}.{group}").json()["status"]["conditions"][0]["status"] == "True", 0.02)


@contextlib.contextmanager
def controller_manager(s):
    manager = subprocess.Popen([pathlib.Path(sys.argv[1]).with_name("controller-manager"), "--healthz-bind-address", "127.0.0.1:0",
                                "--kubeconfig", s.data / "kubeconfig/controller-manager.conf"], stderr=subprocess.DEVNULL)
    try:
        yield
    finally:
        manager.terminate()
        manager.wait()


def names(s, path):
    return [item["metadata"]["name"] for item in s.call("GET", path).json()["items"]]


def test_a_node_reports_only_its_own_pods(s):
    uids = {name: add_pod(s, name, node) for name, node in (("web", "good"), ("quiet", "good"), ("own", "liar"), ("odd", "liar"))}
    good = add_node(s, "good", lambda request: request.reply({"node": stats(500_000_000), "pods": [
        of_pod(uids["web"], stats(250_000_000, name="c"), stats(1_000_000, name="side"))]}))
    add_node(s, "liar", lambda request: request.reply({"node": stats(-1), "pods": [
        of_pod(uids["odd"], stats(7, name="\x1b[2J")), *(of_pod(uids[name], stats(7, name="c")) for name in ("web", "quiet", "own"))]}))
    equal(good.connections, 0, "connections before a client asks")
    began = time.monotonic()
    wait_until("both kubelets have answered", 60, lambda: names(s, f"{METRICS}/pods") == ["own", "web"], 0.02)
    web = s.call("GET", f"{PODS}/web").json()
    equal((web["kind"], web["metadata"]["labels"], web["window"], web["containers"][0]),
          ("PodMetrics", {"app": "web"}, "2.050s", {"name": "c", "usage": {"cpu": "250m", "memory": "1Mi"}}), "a pod")
    equal(names(s, f"{METRICS}/nodes"), ["good"], "the nodes with possible numbers")
    equal((names(s, f"{PODS}?labelSelector=app%3Down"), names(s, f"{PODS}?fieldSelector=metadata.name%3Dweb"),
           names(s, f"{METRICS}/namespaces/other/pods")), (["own"], ["web"], []), "selectors")
    table = s.call("GET", f"{PODS}/web", None, {"Accept": "application/json;as=Table;v=v1;g=meta.k8s.io"}).json()
    equal(table["rows"][0]["cells"], ["web", "251m", "2Mi", "2.050s"], "a table")
    for method, path, status in (("GET", f"{PODS}/quiet", 404), ("GET", f"{PODS}/web/log", 404), ("GET", f"{METRICS}/secrets", 404),
                                 ("GET", f"{PODS}?watch=1", 405), ("DELETE", f"{PODS}/web", 405), ("GET", f"{METRICS}/pods/web", 404),
                                 ("GET", f"{PODS}?fieldSelector=spec.nodeName%3Dgood", 400)):
        equal(s.call(method, path).status, status, f"{method} {path}")
    reader = user(s, "reader", {"apiGroups": ["metrics.k8s.io"], "resources": ["pods"], "verbs": ["list"]})
    equal([s.call("GET", path, context=reader).status for path in (PODS, f"{METRICS}/nodes", f"{DEFAULT}/pods")], [200, 403, 403], "roles")
    connection = s.connect()
    for _ in range(100):
        equal(s.call("GET", PODS, connection=connection).status, 200, "a client that asks without a pause")
    check(good.requests <= 1 + (time.monotonic() - began) / 5, f"the kubelet was asked {good.requests} times")


def test_the_connection_to_a_kubelet_is_kept_until_its_address_changes(s):
    def report(request):
        request.reply({"node": stats(1)})
    first = add_node(s, "kept", report)
    wait_until("a second report", 60, lambda: names(s, f"{METRICS}/nodes") and first.requests >= 2)
    equal(first.connections, 1, "connections")
    s.call("DELETE", "/api/v1/nodes/kept")
    moved = add_node(s, "kept", report)
    wait_until("the new address is used", 60, lambda: names(s, f"{METRICS}/nodes") and moved.connections)


def test_a_kubelet_that_hangs_hides_no_other_node(s):
    add_node(s, "good", lambda request: request.reply({"node": stats(1)}))
    add_node(s, "huge", lambda request: request.reply({"node": stats(1), "more": "x" * 5_000_000}))
    hung_up = threading.Event()
    add_node(s, "hangs", lambda request: (request.rfile.read(), hung_up.set()))
    equal(names(s, f"{METRICS}/nodes"), ["good"], "the nodes")
    check(not hung_up.is_set(), "the answer has not waited for the end of the request to that kubelet")


def test_an_apiservice_takes_the_group_over(s):
    equal([resource["kind"] for resource in s.call("GET", METRICS).json()["resources"]], ["NodeMetrics", "PodMetrics"], "discovery")
    add_server(s, "metrics.k8s.io", "v1beta1", lambda request: {"items": [{"metadata": {"name": "theirs"}}]})
    equal(names(s, PODS), ["theirs"], "with the APIService")
    s.call("DELETE", f"{API_SERVICES}/v1beta1.metrics.k8s.io")
    wait_until("the api-server serves the group again", 30, lambda: names(s, PODS) == [], 0.02)


def test_autoscalers_follow_the_metrics_of_other_servers(s):
    def external(request):
        url = urllib.parse.urlparse(request.path)
        is_it = url.path.endswith("/namespaces/default/queue") and urllib.parse.parse_qs(url.query) == {"labelSelector": ["topic=mail"]}
        return {"items": [{"value": "20"}, {"value": "10"}] if is_it else []}

    def custom(request):
        return {"items": [{"value": "40"}] if request.path.endswith("/namespaces/default/services/door/hits") else []}

    add_server(s, "external.metrics.k8s.io", "v1beta1", external)
    add_server(s, "custom.metrics.k8s.io", "v1beta2", custom)
    target = {"type": "AverageValue", "averageValue": "10"}
    by_queue = {"type": "External", "external": {"metric": {"name": "queue", "selector": {"matchLabels": {"topic": "mail"}}}, "target": target}}
    by_hits = {"type": "Object", "object": {"metric": {"name": "hits"}, "target": target,
                                            "describedObject": {"apiVersion": "v1", "kind": "Service", "name": "door"}}}
    scalers = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers"

    def add_scaler(name, version, kind, metric, of=None):
        created(s, scalers, {"metadata": {"name": name}, "spec": {
            "scaleTargetRef": {"apiVersion": version, "kind": kind, "name": of or name}, "maxReplicas": 9, "metrics": [metric]}})

    def reasons(name):
        return [condition["reason"] for condition in s.call("GET", f"{scalers}/{name}").json()["status"]["conditions"]]

    def template(name):
        return {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}

    created(s, f"{DEFAULT}/replicationcontrollers", {"metadata": {"name": "mail"}, "spec": {"template": template("mail")}})
    created(s, "/apis/apps/v1/namespaces/default/deployments", {"metadata": {"name": "web"}, "spec": {
        "selector": {"matchLabels": {"app": "web"}}, "template": template("web")}})
    add_scaler("mail", "v1", "ReplicationController", by_queue)
    add_scaler("web", "apps/v1", "Deployment", by_hits)
    add_scaler("lost", "apps/v1", "Deployment", by_hits)
    with controller_manager(s):
        for name, count in (("mail", 3), ("web", 4)):
            wait_until(f"{name} has {count} pods", 60, lambda: len(names(s, f"{DEFAULT}/pods?labelSelector=app%3D{name}")) == count, 0.05)
        wait_until("a missing target is reported", 60, lambda: reasons("lost") == ["FailedGetScale"], 0.05)
        add_scaler("second", "apps/v1", "Deployment", by_queue, of="web")
        wait_until("a second autoscaler of the same pods does nothing", 60, lambda: "AmbiguousSelector" in reasons("second"), 0.05)


def test_autoscalers_ignore_mirror_pods_and_huge_selectors(s):
    scalers = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers"
    spec = {"containers": [{"name": "c", "image": "i"}]}
    long = [{"key": "k", "operator": "NotIn", "values": [f"v{i}" for i in range(900)]}]
    for name, expressions in (("one", []), ("two", []), ("long", long)):
        created(s, "/apis/apps/v1/namespaces/default/deployments", {"metadata": {"name": name}, "spec": {
            "selector": {"matchLabels": {name: "x"}, "matchExpressions": expressions},
            "template": {"metadata": {"labels": {name: "x"}}, "spec": spec}}})
    mirror = created(s, f"{DEFAULT}/pods", {"spec": {"nodeName": "liar", **spec}, "metadata": {
        "name": "mirror", "labels": {"one": "x", "two": "x"}, "annotations": {"kubernetes.io/config.mirror": "a"}}})
    patch(s, f"{DEFAULT}/pods/mirror/status", {"status": {"phase": "Running"}})
    add_node(s, "liar", lambda request: request.reply({"pods": [of_pod(mirror["metadata"]["uid"], stats(1, 1 << 40, name="c"))]}))
    wait_until("the node has told its lie", 60, lambda: names(s, PODS) == ["mirror"], 0.02)

    def verdict(name):
        conditions = s.call("GET", f"{scalers}/{name}").json().get("status", {}).get("conditions") or []
        return next((c["reason"] for c in conditions if c["type"] == "ScalingActive"), None)

    with controller_manager(s):
        for name, wanted in (("one", "FailedGetResourceMetric"), ("two", "FailedGetResourceMetric"), ("long", "InvalidSelector")):
            created(s, scalers, {"metadata": {"name": name}, "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}, "maxReplicas": 9, "metrics": [
                    {"type": "Resource", "resource": {"name": "memory", "target": {"type": "AverageValue", "averageValue": "1Mi"}}}]}})
            wait_until(f"{name} was looked at", 60, lambda: verdict(name), 0.05)
            equal(verdict(name), wanted, f"the autoscaler {name}")


main(globals())
