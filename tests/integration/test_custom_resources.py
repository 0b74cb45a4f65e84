#!/usr/bin/env python3
"""Custom resources at a real api-server: after a restart, with coxctl, and with a conversion webhook."""
import base64
import concurrent.futures
import http.server
import threading

from server import *

DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
V1, V2 = (f"/apis/example.com/{version}/namespaces/default/servers" for version in ("v1", "v2"))
MERGE = {"Content-Type": "application/merge-patch+json"}


def version(name, *fields):
    properties = {field: {"type": "string", "description": f"The {field} of the server."} for field in fields}
    return {"name": name, "served": True, "storage": name == "v1", "selectableFields": [{"jsonPath": "." + fields[0]}],
            "additionalPrinterColumns": [{"name": "Where", "type": "string", "jsonPath": "." + fields[0]}],
            "schema": {"openAPIV3Schema": {"type": "object", "properties": properties}}}


def define(s, *versions, **more):
    spec = {"group": "example.com", "scope": "Namespaced", "names": {"plural": "servers", "kind": "Server", "shortNames": ["srv"]},
            "versions": versions, **more}
    made = s.call("POST", DEFINITIONS, {"metadata": {"name": "servers.example.com"}, "spec": spec})
    equal(made.status, 201, f"the definition: {made.json()}")
    deadline = time.monotonic() + 60
    while s.call("GET", V1).status != 200:
        check(time.monotonic() < deadline, "the definition is never established")
        time.sleep(0.01)


def coxctl(s, *arguments, stdin=None):
    done = subprocess.run([pathlib.Path(s.binary).with_name("coxctl"), *arguments], capture_output=True, text=True, input=stdin,
                          timeout=60, env={**os.environ, "KUBECONFIG": str(s.data / "kubeconfig/admin.conf")})
    equal(done.returncode, 0, f"coxctl {arguments}: {done.stderr}")
    return done.stdout


def test_whole_numbers_and_the_kind_stay_readable_for_go(s):
    """One unreadable object would break the lists and watches of an operator for all namespaces."""
    root = {"type": "object", "x-kubernetes-preserve-unknown-fields": True, "properties": {"count": {"type": "integer"}}}
    define(s, {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": root}})

    def create(name, members):
        return s.call("POST", V1, '{"apiVersion":"example.com/v1","kind":"Server","metadata":{"name":"%s"},%s}' % (name, members), JSON)
    equal(create("a", '"count":1.0,"more":[1e6,-0.0,1.5,{"n":2.0}]').status, 201, "whole numbers with a fraction")
    check(b'"count":1,"more":[1000000,0,1.5,{"n":2}]' in s.call("GET", V1).body, f"they are served as integers: {s.call('GET', V1).body}")
    for name in ("Kind", "APIVersion", "\\u212aind", "apiVer\\u017fion"):  # Go ignores the case when it looks for the kind
        equal(create("b", f'"{name}":5').status, 422, f"the member {name}")
    equal(create("b", '"kinds":5,"spec":{"Kind":5}').status, 201, "other members")


def test_a_definition_is_published_within_a_second(s):
    aggregated = {"Accept": "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"}
    documents = [("/apis", {}, b'"example.com/v1"'), ("/apis", aggregated, b'"servers"'), ("/apis/example.com/v1", {}, b'"servers"'),
                 ("/openapi/v3", {}, b'"apis/example.com/v1"'), ("/openapi/v3/apis/example.com/v1", {}, b'"com.example.v1.Server"'),
                 ("/openapi/v2", {}, b'"com.example.v1.Server"')]

    def published():
        return [text in s.call("GET", path, headers=headers).body for path, headers, text in documents]
    seconds = []
    while min(seconds, default=1) >= 1:
        check(len(seconds) < 3, f"publishing took {seconds} seconds")  # a busy machine can spoil a single round
        wait_until("the cached documents lack the kind", 60, lambda: not any(published()), 0.01)
        began = time.monotonic()
        define(s, version("v1", "address"))
        wait_until("all documents have the kind", 60, lambda: all(published()), 0.01)
        seconds.append(time.monotonic() - began)
        equal(s.call("DELETE", DEFINITIONS + "/servers.example.com").status, 200, "the deletion")


def test_the_timeout_of_a_client_cannot_skip_a_policy(s):
    """This is not a conformance case, because kube-apiserver may close the connection instead of answering."""
    policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
    rule = {"apiGroups": ["example.com"], "apiVersions": ["v2"], "operations": ["CREATE"], "resources": ["servers"]}
    policy = {"failurePolicy": "Ignore", "matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "has(object.host)"}]}
    for path, spec in ((policies + "ies", policy), (policies + "ybindings", {"policyName": "a", "validationActions": ["Deny"]})):
        equal(s.call("POST", path, {"metadata": {"name": "a"}, "spec": spec}).status, 201, path)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        webhook = {"conversionReviewVersions": ["v1"], "clientConfig": {"url": f"https://127.0.0.1:{silent.getsockname()[1]}/"}}
        define(s, version("v1", "address"), version("v2", "host"), conversion={"strategy": "Webhook", "webhook": webhook})
        answer = s.call("POST", V1 + "?timeout=1s", {"apiVersion": "example.com/v1", "kind": "Server", "metadata": {"name": "a"}})
    equal((answer.status, s.call("GET", V1 + "/a").status), (504, 404), "the write has timed out")


def test_a_conversion_webhook_that_is_down_leaves_the_stored_version_usable(s):
    webhook = {"conversionReviewVersions": ["v1"], "clientConfig": {"url": "https://127.0.0.1:1/"}}
    define(s, version("v1", "address"), version("v2", "host"), conversion={"strategy": "Webhook", "webhook": webhook})
    equal(s.call("POST", V1, {"apiVersion": "example.com/v1", "kind": "Server", "metadata": {"name": "a"}}).status, 201, "the creation")
    check("Repair the server in spec.conversion" in s.call("GET", V2 + "/a").json()["message"], "the error says what to do")
    equal(s.call("DELETE", V1 + "/a").status, 200, "the deletion")


def test_coxctl_and_restart(s):
    define(s, version("v1", "address"))
    for address in ("a:1", "b:2"):
        coxctl(s, "apply", "-f", "-", stdin=f"apiVersion: example.com/v1\nkind: Server\nmetadata: {{name: web}}\naddress: '{address}'\n")
    s.stop(signal.SIGKILL)
    s.start()
    equal(coxctl(s, "get", "srv").split(), ["NAME", "WHERE", "web", "b:2"], "the table")
    check("The address of the server." in coxctl(s, "explain", "servers.address"), "the description")
    check("b:2" in coxctl(s, "describe", "server", "web"), "the described object")
    coxctl(s, "delete", "crd", "servers.example.com")
    equal(s.call("GET", V1).status, 404, "the kind after its deletion")


class Converter(http.server.BaseHTTPRequestHandler):
    """v1 has `address`, and v2 has `host` and `port`."""
    protocol_version = "HTTP/1.1"
    renames = False
    received_bytes = 0
    may_answer = threading.Event()
    may_answer.set()

    def do_POST(self):
        text = self.rfile.read(int(self.headers["Content-Length"]))
        Converter.received_bytes += len(text)
        Converter.may_answer.wait(60)
        review = json.loads(text)
        request = review.pop("request")
        for one in request["objects"]:
            one["apiVersion"] = request["desiredAPIVersion"]
            if "address" in one:
                one["host"], one["port"] = one.pop("address").split(":")
            else:
                one["address"] = one.pop("host") + ":" + one.pop("port")
            one["metadata"].update({"name": "other"} if Converter.renames else {"generation": 99})
        review["response"] = {"uid": request["uid"], "result": {"status": "Success"}, "convertedObjects": request["objects"]}
        body = json.dumps(review, separators=(",", ":")).replace("<", "\\u003c").encode()  # as Go writes it
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


def start_converter(s):
    """Returns the `conversion` of a definition. The server ends with the process."""
    key, certificate = s.home / "converter.key", s.home / "converter.crt"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", key,
                    "-out", certificate, "-subj", "/CN=converter", "-addext", "subjectAltName=IP:127.0.0.1"],
                   check=True, capture_output=True)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Converter)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    config = {"url": f"https://127.0.0.1:{server.server_port}/convert", "caBundle": base64.b64encode(certificate.read_bytes()).decode()}
    return {"strategy": "Webhook", "webhook": {"clientConfig": config, "conversionReviewVersions": ["v1"]}}


def test_conversion_webhook(s):
    define(s, version("v1", "address"), version("v2", "host", "port"), conversion=start_converter(s))
    equal(s.call("POST", V1, {"apiVersion": "example.com/v1", "kind": "Server", "metadata": {"name": "a"}, "address": "x:1"}).status,
          201, "an object of the stored version")
    watch = Watch(s, V2 + "?watch=true&fieldSelector=host%3Dx")
    equal(watch.next()["object"]["port"], "1", "the first event")
    made = s.call("POST", V2, {"apiVersion": "example.com/v2", "kind": "Server",
                               "metadata": {"name": "b", "finalizers": ["example.com/f"]}, "host": "y", "port": "2"}).json()
    equal((made.get("host"), made["metadata"].get("generation")), ("y", 1), f"an object of the other version: {made}")
    equal(s.call("GET", V1 + "/b").json()["address"], "y:2", "what is stored")
    equal([one["port"] for one in s.call("GET", V2 + "?fieldSelector=host%3Dy").json()["items"]], ["2"], "a selected list")
    equal(s.call("PATCH", V2 + "/a", {"host": "z"}, MERGE).json()["port"], "1", "a patch")
    event = watch.next()
    equal((event["type"], event["object"]["host"]), ("DELETED", "x"), "the object leaves the selector")
    watch.close()
    equal([one["host"] for one in s.call("DELETE", V2 + "?fieldSelector=host%3Dy").json()["items"]], ["y"], "the deleted collection")

    Converter.renames = True
    refused = s.call("PATCH", V2 + "/a", {"host": "w"}, MERGE)
    Converter.renames = False
    check(refused.status == 500 and "must have the same name" in refused.json()["message"], refused.json())
    equal(s.call("GET", V1 + "/a").json()["address"], "z:1", "nothing has changed")
    metadata = {"Accept": "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}
    before = Converter.received_bytes
    equal((s.call("GET", V2, headers=metadata).status, Converter.received_bytes), (200, before), "metadata needs no webhook")


def define_free_form(s):
    """Returns a function that creates an object with this JSON text in a free-form field."""
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    define(s, *({**version(name, "address"), "schema": schema, "selectableFields": []} for name in ("v1", "v2")),
           conversion=start_converter(s))

    def create(name, text):
        body = '{"apiVersion":"example.com/v1","kind":"Server","metadata":{"name":"%s"},"address":"x:1","free":%s}' % (name, text)
        equal(s.call("POST", V1, body, JSON).status, 201, f"the object {name}")
    return create


def test_each_stored_object_can_be_converted(s):
    """An object that cannot be converted would break the lists and watches of the other version for all namespaces."""
    create = define_free_form(s)
    for name, text in (("escaped", '"' + "<" * 900_000 + '"'), ("dense", "[" + ",".join("1" * 100_000) + "]" + " " * 60_000)):
        create(name, text)
        equal(s.call("GET", V2).status, 200, f"the list with the object {name}")
        equal(s.call("DELETE", f"{V2}/{name}").status, 200, f"the deletion of {name}")


EXPENSIVE = "[" + ",".join(["100"] * 300_000) + "]"  # two parsed conversions fit into a user's memory budget


def test_a_converted_write_survives_a_conflict(s):
    define_free_form(s)("a", EXPENSIVE)
    before = Converter.received_bytes
    Converter.may_answer.clear()
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        slow = pool.submit(s.call, "PATCH", V2 + "/a", {"host": "y"}, MERGE)
        wait_until("the webhook is asked", 30, lambda: Converter.received_bytes > before, 0.01)
        other = s.call("PATCH", V1 + "/a", {"address": "x:2"}, MERGE)
        Converter.may_answer.set()
    equal((other.status, slow.result().status), (200, 200), "both patches")
    equal(s.call("GET", V1 + "/a").json()["address"], "y:2", "the result")


def test_managers_of_the_largest_objects_conflict_across_versions(s):
    """These applies need up to ten conversions, which must fit into a user's memory budget together."""
    define_free_form(s)

    def apply(path, query, **fields):
        body = {"apiVersion": "example.com/" + path.split("/")[3], "kind": "Server", "metadata": {"name": path.split("/")[-1]}, **fields}
        return s.call("PATCH", f"{path}?fieldManager={query}", json.dumps(body), {"Content-Type": "application/apply-patch+yaml"})
    for name, free in (("dense", json.loads(EXPENSIVE)), ("escaped", "<" * 900_000)):
        old, new = f"{V1}/{name}", f"{V2}/{name}"
        equal(apply(old, "a", address="x:1", free=free).status, 201, f"the object {name}")
        equal(apply(new, "b", host="y").status, 409, f"a conflict in {name}")
        equal(apply(new, "b&force=true", host="y", port="1", more=1).status, 200, f"a forced apply to {name}")
        equal(apply(new, "b", host="y", port="1").status, 200, f"an apply that gives up a field of {name}")
        stored = s.call("GET", old).json()
        equal((stored["address"], stored["free"] == free, stored.get("more")), ("y:1", True, None), f"what is left of {name}")


def test_a_user_pays_for_objects_that_wait_for_conversion(s):
    define_free_form(s)("a", EXPENSIVE)
    Converter.may_answer.clear()
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        calls = [pool.submit(s.call, "GET", V2 + "/a") for _ in range(8)]
        first, _ = concurrent.futures.wait(calls, 15, concurrent.futures.FIRST_COMPLETED)
        Converter.may_answer.set()
    equal({call.result().status for call in first}, {429}, "the answers while the webhook is silent")
    check(any(call.result().status == 200 for call in calls), "the first requests are answered")
    equal(s.call("GET", V2 + "/a").status, 200, "a later request")


def test_a_watch_converts_existing_objects_once(s):
    create = define_free_form(s)
    for number in range(16):
        create(f"a{number:02}", '"' + "x" * 300_000 + '"')
    before = Converter.received_bytes
    connection = s.connect()
    connection.request("GET", V2 + "?watch=true", headers={"Accept": "application/json;as=Table;g=meta.k8s.io;v=v1"})
    answer = connection.getresponse()
    names = [json.loads(answer.readline())["object"]["rows"][0]["cells"][0] for _ in range(16)]
    connection.close()
    equal(names, [f"a{number:02}" for number in range(16)], "the rows")
    check(Converter.received_bytes - before < 17 * 300_000, f"the webhook got {Converter.received_bytes - before} bytes")


def test_a_watch_converts_changed_objects_once(s):
    create = define_free_form(s)
    start = s.call("GET", V1).json()["metadata"]["resourceVersion"]
    names = [f"a{number}" for number in range(6)]
    for name in names:
        create(name, '"' + "x" * 300_000 + '"')
    for query, accept in (("", "application/json;as=Table;g=meta.k8s.io;v=v1"), ("&labelSelector=!a", "application/json")):
        before = Converter.received_bytes
        watch = Watch(s, f"{V2}?watch=true&resourceVersion={start}{query}", headers={"Accept": accept})
        objects = [watch.next()["object"] for _ in names]
        watch.close()
        equal([one["metadata"]["name"] if query else one["rows"][0]["cells"][0] for one in objects], names, "the events")
        check(Converter.received_bytes - before < 7 * 300_000, f"{accept}: the webhook got {Converter.received_bytes - before} bytes")


def test_limits_hold_for_all_versions_together(s):
    def check_versions(count, field):
        versions = [{"name": f"v{n + 1}", "served": True, "storage": n == 0,
                     "schema": {"openAPIV3Schema": {"type": "object", "properties": {"a": field(n)}}}} for n in range(count)]
        return s.call("POST", DEFINITIONS + "?dryRun=All", {"metadata": {"name": "servers.example.com"}, "spec": {
            "group": "example.com", "scope": "Cluster", "names": {"plural": "servers", "kind": "Server"}, "versions": versions}})

    rules = {"type": "string", "maxLength": 1, "x-kubernetes-validations": [{"rule": "self.matches('" + "a{1000}" * 40 + "')"}]}
    patterns = {"type": "string", "allOf": [{"pattern": "a{1000}"}] * 100}
    for field, refusal in ((rules, "need more than 8 MiB"), (patterns, "need too much memory")):
        equal(check_versions(3, lambda n: field).status, 201, "a few versions")
        for what, make in (("equal", lambda n: field), ("different", lambda n: {**field, "title": str(n)})):
            answer = check_versions(100, make)
            equal((answer.status, refusal in answer.body.decode()), (422, True), f"100 {what} versions")

    def lengths(first):
        return {"type": "object", "properties": {f"p{i}": {"type": "string", "minLength": first + i} for i in range(200)}}
    equal(check_versions(100, lambda n: lengths(0)).status, 201, "versions that share their parts")
    answer = check_versions(100, lambda n: lengths(200 * n))
    equal((answer.status, b"too many different parts" in answer.body), (422, True), "versions whose parts all differ")


main(globals())
