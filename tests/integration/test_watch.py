#!/usr/bin/env python3
"""Watches and documents over the wire: initial events, bookmarks, resume, media types, ETags."""
import gzip

from server import *

CONFORMANCE = pathlib.Path(__file__).resolve().parents[1] / "conformance"
sys.path.append(str(CONFORMANCE))
import casefile  # noqa: E402
from answers import read_varint  # noqa: E402
from values import overlay, parse  # noqa: E402


def names(s, *values):
    for value in values:
        equal(s.put_map(value, {}).status, 201, f"create {value}")


def test_resume_from_any_revision(s):
    revisions = [int(s.put_map(f"m{n}", {}).json()["metadata"]["resourceVersion"]) for n in range(50)]
    for start in (0, 7, 25, 48):
        watch = Watch(s, f"{MAPS}?watch=1&resourceVersion={revisions[start]}")
        for n in range(start + 1, 50):
            event = watch.next()
            equal((event["type"], event["object"]["metadata"]["name"], int(event["object"]["metadata"]["resourceVersion"])),
                  ("ADDED", f"m{n}", revisions[n]), f"resumed after m{start}")
        watch.close()
    future = Watch(s, f"{MAPS}?watch=1&resourceVersion={revisions[-1] + 1000}&timeoutSeconds=1")
    check(future.status in (200, 410, 504), "a revision in the future is not a crash")


def test_initial_events(s):
    names(s, "a", "b")
    watch = Watch(s, MAPS + "?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true")
    seen = []
    while True:
        event = watch.next()
        if event["type"] == "BOOKMARK":
            equal(event["object"]["metadata"]["annotations"], {"k8s.io/initial-events-end": "true"}, "the end of the initial events")
            break
        seen.append((event["type"], event["object"]["metadata"]["name"]))
    check(("ADDED", "a") in seen and ("ADDED", "b") in seen, f"initial events: {seen}")
    names(s, "c")
    equal(watch.next()["object"]["metadata"]["name"], "c", "then changes")
    refused = s.call("GET", MAPS + "?watch=1&sendInitialEvents=true")
    equal(refused.status, 422, "without resourceVersionMatch")


def test_selectors_and_time_out(s):
    watch = Watch(s, MAPS + "?watch=1&labelSelector=team%3Da")
    s.call("POST", MAPS, {"metadata": {"name": "x", "labels": {"team": "b"}}})
    s.call("POST", MAPS, {"metadata": {"name": "y", "labels": {"team": "a"}}})
    s.call("PATCH", MAPS + "/x", json.dumps({"metadata": {"labels": {"team": "a"}}}),
           {"Content-Type": "application/merge-patch+json"})
    s.call("PATCH", MAPS + "/y", json.dumps({"metadata": {"labels": {"team": "b"}}}),
           {"Content-Type": "application/merge-patch+json"})
    s.call("POST", MAPS, {"metadata": {"name": "z", "labels": {"team": "a"}}})
    got = [(e["type"], e["object"]["metadata"]["name"]) for e in (watch.next() for _ in range(4))]
    equal(got, [("ADDED", "y"), ("ADDED", "x"), ("DELETED", "y"), ("ADDED", "z")], "objects that come into and leave a selection")
    watch.close()
    limited = Watch(s, MAPS + "?watch=1&labelSelector=team%3Dnone&timeoutSeconds=1")
    equal(limited.next(), None, "a watch ends when its time is over")


def test_media_types(s):
    names(s, "a")
    rows = [("application/json", "application/json"), ("application/yaml", "application/yaml"), ("*/*", "application/json"),
            ("application/json;as=Table;g=meta.k8s.io;v=v1,application/json", "application/json"),
            ("application/vnd.kubernetes.protobuf,application/json", "application/vnd.kubernetes.protobuf")]
    for accept, wanted in rows:
        answer = s.call("GET", MAPS, headers={"Accept": accept})
        equal(answer.status, 200, accept)
        check(answer.headers["Content-Type"].startswith(wanted), f"{accept}: {answer.headers['Content-Type']}")
    equal(s.call("GET", MAPS, headers={"Accept": "application/json;as=Table;g=meta.k8s.io;v=v1"}).json()["kind"], "Table", "a Table")
    partial = s.call("GET", MAPS + "/a", headers={"Accept": "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"}).json()
    equal((partial["kind"], "data" in partial), ("PartialObjectMetadata", False), "partial metadata")
    equal(s.call("GET", MAPS, headers={"Accept": "text/html"}).status, 406, "not acceptable")
    for body_type, body, status in (("text/plain", "x", 415), ("application/json", "{", 400), ("application/yaml", "a: [", 400),
                                    ("application/yaml", "metadata: {name: m}\n", 201),
                                    ("application/vnd.kubernetes.protobuf", b"k8s\0\xff\xff\xff", 400),
                                    ("application/vnd.kubernetes.protobuf", b"nope", 400), ("application/json", "", 400)):
        equal(s.call("POST", MAPS, body, {"Content-Type": body_type}).status, status, f"{body_type} {body!r}")


def message_fields(data):
    """Returns the values in a protobuf message by their field numbers. The messages of Kubernetes have only varints and bytes."""
    fields, at = {}, 0
    while at < len(data):
        tag, at = read_varint(data, at)
        value, at = read_varint(data, at)
        if tag & 7 != 0:
            check(tag & 7 == 2 and at + value <= len(data), f"a malformed field {tag >> 3}")
            value, at = data[at:at + value], at + value
        fields.setdefault(tag >> 3, []).append(value)
    return fields


def protobuf_object(data):
    """Returns the apiVersion and the kind in the envelope of a protobuf answer, and the fields of its content."""
    equal(data[:4], b"k8s\0", "the magic bytes")
    envelope = message_fields(data[4:])
    names = message_fields(envelope[1][0])
    return names[1][0].decode(), names[2][0].decode(), message_fields(envelope[2][0])


def identity(fields):
    """Returns the name, the uid and the resourceVersion of a protobuf object."""
    metadata = message_fields(fields[1][0])
    return [metadata[number][0].decode() for number in (1, 5, 6)]


def check_protobuf_of_kind(s, collection, template):
    accept = {"Accept": "application/vnd.kubernetes.protobuf"}
    created = s.call("POST", collection, template)
    equal(created.status, 201, f"the creation in {collection}: {created.body}")
    metadata, version, kind = created.json()["metadata"], template["apiVersion"], template["kind"]
    query = f"{collection}?fieldSelector=metadata.name%3D{metadata['name']}"
    watch = Watch(s, query + "&watch=1", headers=accept)
    equal(watch.response.headers["Content-Type"], accept["Accept"] + ";stream=watch", f"the watch of {collection}")
    event = message_fields(watch.response.read(int.from_bytes(watch.response.read(4), "big")))
    watch.close()
    *names, watched = protobuf_object(message_fields(event[2][0])[1][0])
    equal((event[1], names), ([b"ADDED"], [version, kind]), f"the event of {collection}")
    answer = s.call("GET", query, headers=accept)
    equal(answer.headers["Content-Type"], accept["Accept"], f"the list of {collection}")
    *names, content = protobuf_object(answer.body)
    equal((names, len(content[2])), ([version, kind + "List"], 1), f"the list of {collection}")
    listed = message_fields(content[2][0])
    for fields in (watched, listed):
        equal(identity(fields)[:2], [metadata["name"], metadata["uid"]], f"the object of {collection}")
    # The server itself soon writes the status of a few kinds.
    if identity(watched) == identity(listed):
        equal(listed, watched, f"the item and the event of {collection}")


def test_every_built_in_kind_is_listed_and_watched_in_protobuf(s):
    variables = {"name": "default", "backend": "https://127.0.0.1:1", "ca": ""}
    kinds = casefile.read(CONFORMANCE / "cases/kinds.cases")[0].kinds
    templates = {(kind.api_version, kind.name): parse(kind.template, variables) for kind in kinds.values()}
    templates["autoscaling/v1", "HorizontalPodAutoscaler"] = templates["autoscaling/v2", "HorizontalPodAutoscaler"]
    versions, seen = [version["groupVersion"] for group in s.call("GET", "/apis").json()["groups"] for version in group["versions"]], 0
    for version, path in [("v1", "/api/v1"), *((version, f"/apis/{version}") for version in versions)]:
        for kind in (kind for kind in s.call("GET", path).json()["resources"] if "watch" in kind["verbs"]):
            name = "192.0.2.1" if kind["kind"] == "IPAddress" else f"object-{seen}"
            base = {"apiVersion": version, "kind": kind["kind"], "metadata": {"name": name}}
            collection = f"{path}{'/namespaces/default' if kind['namespaced'] else ''}/{kind['name']}"
            check_protobuf_of_kind(s, collection, overlay(base, templates[version, kind["kind"]]))
            seen += 1
    check(seen >= 55, f"only {seen} kinds are served")


def test_large_answers_are_compressed_except_on_loopback(s):
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        if probe.connect_ex(("192.0.2.1", 9)) != 0 or probe.getsockname()[0].startswith("127."):  # this sends no packet
            raise Skipped("this machine has only a loopback address")
        remote = s.connect()
        remote.source_address = (probe.getsockname()[0], 0)
    s.put_map("big", {"v": "x" * 300000})
    plain, packed = (s.call("GET", MAPS + "/big", headers={"Accept-Encoding": "gzip"}, connection=c) for c in (None, remote))
    equal([answer.headers.get("Content-Encoding") for answer in (plain, packed)], [None, "gzip"], "the encodings")
    check(gzip.decompress(packed.body) == plain.body, "both answers have the same content")


def test_openapi_has_etags(s):
    for path in ("/openapi/v2", "/openapi/v3", "/openapi/v3/apis/apps/v1"):
        first = s.call("GET", path)
        etag = first.headers["ETag"]
        check(first.status == 200 and etag, f"{path} has an ETag")
        again = s.call("GET", path, headers={"If-None-Match": etag})
        equal((again.status, again.body), (304, b""), f"{path} again")
    protobuf = s.call("GET", "/openapi/v2", headers={"Accept": "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"})
    check(protobuf.status == 200 and "protobuf" in protobuf.headers["Content-Type"] and protobuf.body[:5] == b"\n\x032.0",
          "OpenAPI v2 in protobuf")


class WebSocket:
    """A small WebSocket client (RFC 6455), for watches and logs."""

    def __init__(self, s, path, headers=()):
        self.socket = s.raw()
        lines = [f"GET {path} HTTP/1.1", "Host: cluster", "Upgrade: websocket", "Connection: Upgrade",
                 "Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==", *headers, "", ""]
        self.socket.sendall("\r\n".join(lines).encode())
        self.bytes = self.socket.makefile("rb")
        self.status = int(self.bytes.readline().split()[1])
        self.headers = {}
        for line in iter(self.bytes.readline, b"\r\n"):
            name, value = line.decode().split(":", 1)
            self.headers[name.lower()] = value.strip()

    def send(self, opcode, payload):
        check(len(payload) < 126, "a short frame")
        self.socket.sendall(bytes([0x80 | opcode, 0x80 | len(payload)]) + bytes(4) + payload)

    def next(self):
        opcode, length = self.bytes.read(1)[0] & 15, self.bytes.read(1)[0]
        if length > 125:
            length = int.from_bytes(self.bytes.read(2 if length == 126 else 8), "big")
        return opcode, self.bytes.read(length)


def test_protobuf_over_web_socket(s):
    names(s, "first", "second")
    for shape, kind in (("", b"ConfigMap"), (";as=PartialObjectMetadata;g=meta.k8s.io;v=v1", b"PartialObjectMetadata")):
        watch = WebSocket(s, MAPS + "?watch=1&fieldSelector=metadata.name!%3Dkube-root-ca.crt",
                          ["Origin: http://localhost", "Accept: application/vnd.kubernetes.protobuf" + shape])
        equal(watch.status, 101, "the handshake")
        for name in (b"first", b"second"):
            opcode, event = watch.next()
            equal((opcode, event[:8]), (2, b"\x0a\x05ADDED\x12"), "a binary message without a length before the event")
            check(event.count(b"k8s\0") == 1 and kind in event and name in event, f"one object in each message: {event}")


def test_web_socket(s):
    names(s, "a", "b")
    path = MAPS + "?watch=1&resourceVersion=0&labelSelector="
    watch = WebSocket(s, path, ["Origin: http://localhost"])
    equal((watch.status, watch.headers.get("sec-websocket-accept")), (101, "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="), "the handshake")
    check(watch.headers.get("audit-id"), "the handshake has an Audit-Id")
    watch.send(9, b"are you there")
    seen, pongs = set(), []
    while len(seen) < 2 or not pongs:
        opcode, payload = watch.next()
        if opcode == 10:
            pongs.append(payload)
        else:
            event = json.loads(payload)
            equal((opcode, event["type"]), (1, "ADDED"), "one event in each message")
            seen.add(event["object"]["metadata"]["name"])
    equal(pongs, [b"are you there"], "a ping is answered")
    equal(seen, {"a", "b"}, "the initial events")
    names(s, "c")
    equal(json.loads(watch.next()[1])["object"]["metadata"]["name"], "c", "then changes")
    limited = WebSocket(s, MAPS + "?watch=1&labelSelector=team%3Dnone&timeoutSeconds=1")
    equal(limited.next(), (8, b"\x03\xe8"), "the time-out closes the WebSocket as RFC 6455 says")
    equal(limited.bytes.read(), b"", "and the connection")

    table = WebSocket(s, MAPS + "?watch=1", ["Accept: application/json;as=Table;v=v1;g=meta.k8s.io"])
    equal(json.loads(table.next()[1])["object"]["kind"], "Table", "a Table in a message")
    table.send(8, b"")
    for _ in iter(lambda: table.bytes.read(4096), b""):
        pass
    equal(WebSocket(s, MAPS + "?watch=1", ["Origin: https://evil.example"]).status, 403, "a page of another site")
    equal(WebSocket(s, MAPS + "?watch=1&labelSelector=((").status, 400, "errors are ordinary answers")
    equal(WebSocket(s, MAPS).status, 200, "a list is no stream")


if __name__ == "__main__":
    main(globals())
