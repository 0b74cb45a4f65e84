"""APIServices: other servers serve a part of the API."""
from backends import *

API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
DEFAULT = "/api/v1/namespaces/default"
THINGS = "/apis/example.com/v1/namespaces/default/things"
AGGREGATED = {"Accept": "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"}


def serve(request):
    if request.path == "/apis/example.com/v1":
        request.reply({"kind": "APIResourceList", "resources": [
            {"name": "things/status", "namespaced": True, "kind": "Thing", "verbs": ["get"]},
            {"name": "things", "namespaced": True, "kind": "Thing", "verbs": ["list", 1], "shortNames": ["th"]}, 7]})
    elif request.path.startswith("/openapi/v3"):
        request.reply({"paths": {"apis/example.com/v1": {}, "apis/apps/v1": {}}, "asked": request.path})
    elif request.path.endswith("/details"):
        request.reply([request.headers["X-Remote-Uid"], request.headers["X-Remote-Extra-a%2Fb"]])
    elif request.path.endswith("/moved"):
        request.reply(b"", 302, {"Location": "https://169.254.169.254/"})
    else:
        request.reply({"client": request.client_name(), "user": request.headers.get_all("X-Remote-User"), "size": len(request.body),
                       "groups": request.headers.get_all("X-Remote-Group"), "token": request.headers["Authorization"]})


def add_api(s, group, **more):
    created(s, API_SERVICES, {"metadata": {"name": f"v1.{group}"}, "spec": {
        "group": group, "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 10, **more}})


def wait_for_reason(s, group, reason):
    wait_until(f"{group} has the reason {reason}", 60,
               lambda: s.call("GET", f"{API_SERVICES}/v1.{group}").json()["status"]["conditions"][0]["reason"] == reason, 0.02)


def discovered(s, name="example.com"):
    groups = s.call("GET", "/apis", None, AGGREGATED).json()["items"]
    return [version for group in groups if group["metadata"]["name"] == name for version in group["versions"]]


def test_endless_chunk_framing_ends_the_check_of_a_server(s):
    def endless(request):
        request.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;")
        while True:
            request.wfile.write(b"x" * 4096)

    server = Backend(endless, certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    add_api(s, "example.com", service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
    wait_for_reason(s, "example.com", "FailedDiscoveryCheck")
    [condition] = s.call("GET", f"{API_SERVICES}/v1.example.com").json()["status"]["conditions"]
    check("too large" in condition["message"], condition["message"])


def test_servers_that_hang_do_not_delay_the_check_of_another(s):
    waiting = set()

    def hang_or_serve(request):
        if not request.path.startswith("/apis/a"):
            return serve(request)
        waiting.add(request.path)
        try:
            request.rfile.read()
        finally:
            waiting.discard(request.path)

    server = Backend(hang_or_serve, certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    for group in ("a1.test", "a2.test", "a3.test", "example.com"):
        add_api(s, group, service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
    wait_until("three checks wait at the same time", 30, lambda: len(waiting) == 3, 0.02)
    wait_for_reason(s, "example.com", "Passed")
    s.call("DELETE", f"{API_SERVICES}/v1.a1.test")
    patch(s, f"{API_SERVICES}/v1.a2.test", {"spec": {"service": {"name": "gone"}}})
    wait_for_reason(s, "a2.test", "ServiceNotFound")
    wait_for_reason(s, "a3.test", "FailedDiscoveryCheck")
    answer = s.call("GET", "/apis/a3.test/v1?timeout=2s")
    check(answer.status == 503 and b"describe apiservice v1.a3.test" in answer.body, f"a request waited for the server: {answer.body}")


def test_open_requests_to_one_server_leave_room_for_another(s):
    def stream_or_serve(request):
        if not request.path.endswith("/streams"):
            return serve(request)
        request.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
        request.rfile.read()

    server = Backend(stream_or_serve, certificate=issue(s, "/CN=server", "DNS:server.default.svc,DNS:slow.default.svc"))
    for group, name in (("slow.test", "slow"), ("example.com", "server")):
        created(s, f"{DEFAULT}/services", {"metadata": {"name": name}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
        add_api(s, group, service={"namespace": "default", "name": name, "port": server.port}, caBundle=ca_bundle(s))
        wait_for_reason(s, group, "Passed")
    held = [Watch(s, "/apis/slow.test/v1/streams") for _ in range(128)]
    equal(s.call("GET", "/apis/slow.test/v1/things").status, 429, "one more request to that server")
    equal(s.call("GET", THINGS).status, 200, "a request to the other server")
    for stream in held:
        stream.close()


def test_a_server_may_list_many_custom_metrics(s):
    def metrics(request):
        if not request.path.startswith("/apis/"):
            return request.reply(b"", 404)
        count = 50_001 if request.path.startswith("/apis/many.test/") else 20_000
        request.reply({"kind": "APIResourceList", "resources": [
            {"name": f"pods/metric_{i}", "singularName": "", "namespaced": True, "kind": "MetricValueList", "verbs": ["get"]}
            for i in range(count)]})

    server = Backend(metrics, certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    for group in ("example.com", "many.test"):
        add_api(s, group, service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
        wait_for_reason(s, group, "Passed")
    equal(discovered(s, "many.test"), [{"version": "v1", "freshness": "Stale"}], "a list that is too long")
    equal(len(discovered(s)[0]["resources"][0]["subresources"]), 20_000, "the metrics in discovery")


def test_a_server_may_have_only_aggregated_discovery(s):
    def groups(request):
        if request.path != "/apis" or request.headers["Accept"] != AGGREGATED["Accept"]:
            return request.reply(b"", 500 if "example.com" in request.path else 200)
        request.reply({"items": [{"metadata": {"name": "example.com"}, "versions": [{"version": "v2"}, {"version": "v1", "resources": [
            7, {"resource": "things", "scope": "Cluster", "verbs": ["get", 1], "responseKind": {"kind": "Thing", "group": []},
                "subresources": [{"subresource": "status", "verbs": 1}]}]}]}]})

    server = Backend(groups, certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    for group, reason in (("example.com", "FailedDiscoveryCheck"), ("other.test", "Passed")):
        add_api(s, group, service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
        wait_for_reason(s, group, reason)
    no_kind = {"group": "", "version": "", "kind": ""}
    equal(discovered(s), [{"version": "v1", "freshness": "Current", "resources": [
        {"resource": "things", "scope": "Cluster", "singularResource": "", "verbs": ["get"], "responseKind": {**no_kind, "kind": "Thing"},
         "subresources": [{"subresource": "status", "verbs": [], "responseKind": no_kind}]}]}], "the group that the server describes")
    equal(discovered(s, "other.test"), [{"version": "v1", "freshness": "Stale"}], "another group")


def test_the_group_of_apiservices_stays_first(s):
    add_api(s, "example.com", groupPriorityMinimum=20000, service={"namespace": "default", "name": "server"}, insecureSkipTLSVerify=True)
    wait_for_reason(s, "example.com", "ServiceNotFound")
    equal([group["name"] for group in s.call("GET", "/apis").json()["groups"][:2]], ["apiregistration.k8s.io", "example.com"], "the groups")
    equal([one["singularName"] for one in s.call("GET", "/apis/metrics.k8s.io/v1beta1").json()["resources"]],
          ["nodemetrics", "podmetrics"], "the singular names of metrics")


def test_discovery_leaves_out_the_largest_lists_that_do_not_fit(s):
    def long_names(request):
        count = int(request.path.removeprefix("/apis/n").split(".")[0]) if request.path.startswith("/apis/") else 0
        request.reply({"kind": "APIResourceList", "resources": [{"name": str(i) + "x" * 100_000} for i in range(count)]})

    server = Backend(long_names, certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    for group in ("n70.test", "n60.test", "n50.test"):
        add_api(s, group, service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
        wait_for_reason(s, group, "Passed")
    groups = s.call("GET", "/apis", None, {"Accept": "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"}).json()["items"]
    found = {one["metadata"]["name"]: one["versions"][0] for one in groups if one["metadata"]["name"].endswith(".test")}
    equal({name: (version["freshness"], len(version.get("resources", []))) for name, version in found.items()},
          {"n50.test": ("Current", 50), "n60.test": ("Current", 60), "n70.test": ("Stale", 0)}, "aggregated discovery")


def test_a_server_serves_its_group(s):
    trust = s.call("GET", "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication").json()["data"]
    server = Backend(serve, certificate=issue(s, "/CN=server", "DNS:server.default.svc"),
                     client_ca=trust["requestheader-client-ca-file"])
    add_api(s, "example.com", service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
    wait_for_reason(s, "example.com", "ServiceNotFound")
    equal((discovered(s), s.call("GET", THINGS).status), ([{"version": "v1", "freshness": "Stale"}], 503), "without its server")
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    wait_for_reason(s, "example.com", "Passed")
    [version] = discovered(s)
    [things] = version["resources"]
    equal((version["freshness"], things["resource"], things["verbs"], things["shortNames"], things["subresources"][0]["subresource"]),
          ("Current", "things", ["list"], ["th"], "status"), "aggregated discovery")
    equal([group["preferredVersion"]["groupVersion"] for group in s.call("GET", "/apis").json()["groups"][-2:]],
          ["example.com/v1", "metrics.k8s.io/v1beta1"], "the list of groups")
    equal(s.call("GET", "/apis/example.com").json()["kind"], "APIGroup", "the group")
    equal(s.call("GET", "/apis/example.com/v1").json()["kind"], "APIResourceList", "the version")
    links = {name: link["serverRelativeURL"] for name, link in s.call("GET", "/openapi/v3").json()["paths"].items()}
    equal([s.call("GET", links[f"apis/{group}/v1"]).json().get("asked") for group in ("example.com", "apps")],
          ["/openapi/v3/apis/example.com/v1", None], "the server describes only its own group")
    other = {"Impersonate-User": "u", "Impersonate-Group": "system:masters", "Impersonate-Uid": "1", "Impersonate-Extra-a%2fb": "c"}
    equal(s.call("GET", f"{THINGS}/details", None, other).json(), ["1", "c"], "the uid and the extra fields")

    reader = user(s, "reader", {"apiGroups": ["example.com"], "resources": ["things"], "verbs": ["list", "get"]})
    forged = {"X-Remote-User": "admin", "X-Remote-Group": "system:masters", "Authorization": "Bearer secret", "Accept": "a/b"}
    equal(s.call("GET", THINGS, None, forged, reader).json(),
          {"client": json.loads(trust["requestheader-allowed-names"])[0], "user": ["reader"], "groups": ["system:authenticated"],
           "token": None, "size": 0}, "the identity")
    equal(s.call("POST", THINGS, {}, context=reader).status, 403, "what the roles do not allow")
    equal(s.call("GET", f"{THINGS}/..%2Fothers", context=reader).status, 404, "a path that could mean something else")
    equal(s.call("POST", THINGS, "x" * 200_000).json()["size"], 200_000, "a body")
    equal(s.call("GET", f"{THINGS}/moved").status, 502, "a redirect")

    s.call("DELETE", f"{API_SERVICES}/v1.example.com")
    wait_until("the group is gone", 30, lambda: discovered(s) == [] and s.call("GET", THINGS).status == 404, 0.02)


def test_openapi_v2_has_only_the_sound_parts_of_each_server(s):
    def ref(name):
        return {"$ref": f"#/definitions/{name}"}

    kinds, pod = "x-kubernetes-group-version-kind", "io.k8s.api.core.v1.Pod"
    groups = ("example.com", "other.test")
    thing, other_thing = ({"group": group, "version": "v1", "kind": "Thing"} for group in groups)
    pod_kind = {"group": "", "version": "v1", "kind": "Pod"}
    dry_run = {"name": "dryRun", "in": "query", "type": "string"}
    sound = {"pod": ref(pod), "loop": ref("Loop"), "map": {"type": "object", "additionalProperties": {"type": "string"}},
             "list": {"type": "array", "items": ref("Thing"), "description": "Some more things.",
                      "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["a"]}}
    repaired = {"a": (ref("Missing"), {}), "b": ({"$ref": "https://a/"}, {}), "c": ({**ref(pod), "type": "object"}, ref(pod)), "d": (7, {}),
                "e": ({"type": "array", "x-kubernetes-list-type": "map"}, {"type": "array", "items": {}}),
                "f": ({"type": ["a", 1], "description": 1, "required": [1], "properties": [], "default": "\x7f"}, {})}
    item = {"get": 1, "patch": {"parameters": [{"$ref": "#/parameters/p"}, {"$ref": "#/parameters/no"}, 1], kinds: pod_kind,
                                "responses": {"200": {"description": "OK", "schema": ref("Thing")}}}}
    document = {
        "parameters": {"p": dry_run},
        "paths": {path: item for path in ("/api/v1/pods", "/apis/example.com/v10/a", *(f"/apis/{group}/v1/things" for group in groups))},
        "definitions": {pod: {"type": "string"}, "Unused": {}, "Loop": {**ref("Loop"), kinds: [thing]}, "Thing": {
            kinds: [pod_kind, thing, other_thing], "properties": {**sound, **{name: pair[0] for name, pair in repaired.items()}}}}}
    server = Backend(lambda request: request.reply(document if request.path == "/openapi/v2" else {"resources": []}),
                     certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    before = s.call("GET", "/openapi/v2").json()
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    for group in groups:
        add_api(s, group, service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
        wait_for_reason(s, group, "Passed")
    merged = s.call("GET", "/openapi/v2").json()
    paths, definitions = ({name: value for name, value in merged[part].items() if before[part].get(name) != value}
                          for part in ("paths", "definitions"))
    equal(sorted(definitions), ["Loop", "Loop_v2", "Thing", "Thing_v2"], "the definitions that are new or changed")
    equal(definitions["Thing"], {kinds: [thing], "properties": {**sound, **{name: pair[1] for name, pair in repaired.items()}}}, "the kind")
    equal((definitions["Loop"], definitions["Thing_v2"][kinds]), ({}, [other_thing]), "the other definitions")
    equal(paths, {f"/apis/{group}/v1/things": {"patch": {
        "operationId": f"patch/apis/{group}/v1/things", "parameters": [dry_run],
        "responses": {"200": {"description": "OK", "schema": ref(name)}}}} for group, name in zip(groups, ("Thing", "Thing_v2"))}, "the paths")
    protobuf = s.call("GET", "/openapi/v2", None, {"Accept": "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"}).body
    check(b"\x22\x11Some more things." in protobuf, "the protobuf form has the description")
    for group in groups:
        s.call("DELETE", f"{API_SERVICES}/v1.{group}")
    wait_until("the kinds are gone", 30, lambda: s.call("GET", "/openapi/v2").json() == before, 0.1)


def test_openapi_v2_limits_depth_texts_and_the_sum_of_all_servers(s):
    def nested(levels):
        return {"additionalProperties": nested(levels - 1)} if levels else {}

    def wide(count):
        return {"properties": {f"p{i}": {"description": "a" * 16000} for i in range(count)}}

    large = wide(280)
    schemas = {"a.test": {**large, "description": "The largest."}, "b.test": large,
               "c.test": {**nested(75), "description": "€" * 9000, "required": ["a" * 257], "properties": {"a" * 257: {}}}}
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    certificate = issue(s, "/CN=server", "DNS:server.default.svc")
    for group, schema in schemas.items():
        document = {"definitions": {group: schema},
                    "paths": {f"/apis/{group}/v1/a": {"get": {"responses": {"200": {"schema": {"$ref": f"#/definitions/{group}"}}}}}}}
        server = Backend(lambda request, own=document: request.reply(own if request.path == "/openapi/v2" else {"resources": []}),
                         certificate=certificate)
        add_api(s, group, service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
        wait_for_reason(s, group, "Passed")
    definitions = s.call("GET", "/openapi/v2").json()["definitions"]
    equal([group for group in schemas if group in definitions], ["b.test", "c.test"], "the parts that fit")
    equal(definitions["c.test"], {**nested(6), "description": "€" * (16384 // 3)}, "the shortened schema")


def test_requests_for_its_objects_are_authorized_and_audited(s):
    server = Backend(serve, certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    add_api(s, "example.com", service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
    wait_for_reason(s, "example.com", "Passed")
    s.call("DELETE", f"{THINGS}/a")
    paths = ("/apis/example.com/v1/", f"{THINGS}/a", f"{THINGS}/a/%ff")
    equal(([s.call("GET", path, headers={"Impersonate-User": "bob"}).status for path in paths],
           [event["verb"] for event in s.call("GET", "/audit/v1/events?resource=things").json()["items"] if event["stage"] == "ResponseStarted"]),
          ([200, 403, 404], ["delete"]), "the answers for a user without rights, and the audit log")


def test_only_a_trusted_server_and_no_built_in_group(s):
    server = Backend(serve, certificate=issue(s, "/CN=server", "DNS:other"))
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    service = {"namespace": "default", "name": "server", "port": server.port}
    add_api(s, "example.com", service=service, caBundle=ca_bundle(s))
    patch(s, f"{API_SERVICES}/v1.apps", {"spec": {"service": service, "insecureSkipTLSVerify": True}})
    add_api(s, "local.example.com")
    for group, reason in (("example.com", "FailedDiscoveryCheck"), ("apps", "BuiltInGroup"), ("local.example.com", "Local")):
        wait_for_reason(s, group, reason)
    equal((s.call("GET", THINGS).status, s.call("GET", "/apis/apps/v1/things").status), (503, 404), "requests")


def test_requests_through_proxies_leave_the_places_of_apiservices_free(s):
    server = Backend(serve, certificate=issue(s, "/CN=server", "DNS:server.default.svc"))
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "server"}, "spec": {"type": "ExternalName", "externalName": "localhost"}})
    add_api(s, "example.com", service={"namespace": "default", "name": "server", "port": server.port}, caBundle=ca_bundle(s))
    wait_for_reason(s, "example.com", "Passed")

    def begin_and_wait(request):
        request.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
        request.rfile.read()

    kubelet = Backend(begin_and_wait, certificate=issue(s, "/O=system:nodes/CN=system:node:n", "DNS:n"))
    created(s, "/api/v1/nodes", {"metadata": {"name": "n"}, "status": {
        "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}], "daemonEndpoints": {"kubeletEndpoint": {"Port": kubelet.port}}}})
    held = [Watch(s, "/api/v1/nodes/n/proxy/") for _ in range(128)]
    equal(s.call("GET", "/api/v1/nodes/n/proxy/").status, 429, "one more request through a proxy")
    equal(s.call("GET", THINGS).status, 200, "a request to the APIService")
    for stream in held:
        stream.close()


def test_the_api_page_lists_what_is_served(s):
    page = (pathlib.Path(__file__).resolve().parents[2] / "docs/api.md").read_text()
    rows = [[cell.strip() for cell in line.split("|")] for line in page.splitlines() if line.startswith("| `")]
    served = set()
    for version in ["v1", *(each["groupVersion"] for group in s.call("GET", "/apis").json()["groups"] for each in group["versions"])]:
        resources = s.call("GET", "/api/v1" if version == "v1" else f"/apis/{version}").json()["resources"]
        for kind in (each for each in resources if "/" not in each["name"]):
            below = sorted(each["name"].split("/")[1] for each in resources if each["name"].startswith(kind["name"] + "/"))
            served.add((f"`{version}`", kind["kind"], ", ".join(below)))
    equal(served ^ {tuple(row[1:4]) for row in rows}, set(), "rows that are missing or wrong")


main(globals())
