#!/usr/bin/env python3
"""Clients without a certificate attack the api-server. It must keep serving all others."""
import contextlib
import resource
import struct

from server import *

OWN_CURVE = pathlib.Path(__file__).resolve().parents[2] / "libs/common/tls/own_curve.pem"

# With small files, the store must open a new one every few writes.
SMALL_FILES = ["--store-log-segment-bytes", "65536", "--store-checkpoint-log-bytes", "131072"]
FLAGS = {"test_silent_connections_leave_file_descriptors_for_the_store": SMALL_FILES,
         "test_new_clients_do_not_wait_behind_the_handshakes_of_another_address": ["--io-threads", "1"]}


def first_line(connection):
    return connection.recv(65536).split(b"\r\n")[0].decode()


def test_a_malformed_timeout_gets_a_short_answer(s):
    answer = s.call("GET", "/version?timeout=1" + "%01" * 15000, context=s.tls(None))
    check(answer.status == 400 and len(answer.body) < 1000, f"status {answer.status} with {len(answer.body)} bytes")


def test_a_body_is_refused_before_it_is_sent(s):
    nobody = s.tls(None)
    for size, more in ((3_000_000, b""), (3_000_000, b"Expect: 100-continue\r\n"), (10, b"")):
        connection = s.raw(nobody)
        connection.sendall(b"POST " + MAPS.encode() + b" HTTP/1.1\r\nHost: a\r\n" + more + b"Content-Length: %d\r\n\r\n" % size)
        equal(first_line(connection), "HTTP/1.1 401 Unauthorized", f"{size} bytes that are still to come, {more}")
        connection.close()


def test_long_headers(s):
    big = b"a" * 70_000
    for name, request in (("value", b"GET /version HTTP/1.1\r\nHost: a\r\nX: " + big), ("name", b"GET /version HTTP/1.1\r\nHost: a\r\n" + big + b": x"),
                          ("target", b"GET /" + big + b" HTTP/1.1\r\nHost: a")):
        connection = s.raw(s.tls(None))
        connection.sendall(request + b"\r\n\r\n")
        equal(first_line(connection), "HTTP/1.1 431 Request Header Fields Too Large", name)
    check(s.ready(), "the server is well")


@starts_itself
def test_silent_connections_leave_file_descriptors_for_the_store(s):
    limited = s.home / "limited"
    limited.write_text(f'#!/bin/sh\nulimit -n 512\nexec "{os.path.abspath(s.binary)}" "$@"\n')
    limited.chmod(0o755)
    s.binary = limited
    s.start()
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, 4096), hard))
    silent = []
    try:
        admin = s.connect()
        equal(s.put_map("before", {}, connection=admin).status, 201, "a write before")
        for _ in range(600):
            silent.append(socket.create_connection(("127.0.0.1", s.port), 10))
        for i in range(40):
            equal(s.put_map(f"m{i}", {"v": "x" * 20_000}, connection=admin).status, 201, "a write beside 600 silent connections")
        equal(s.call("GET", MAPS + "/m1").status, 200, "a new client")
    finally:
        for connection in silent:
            connection.close()
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))
    check(s.ready(), "the server is well")


def test_unauthenticated_clients_do_not_starve_clients_with_tokens(s):
    accounts = "/api/v1/namespaces/default/serviceaccounts"
    equal(s.call("POST", accounts, {"metadata": {"name": "operator"}}).status, 201, "the ServiceAccount")
    token = s.call("POST", accounts + "/operator/token", {"spec": {}}).json()["status"]["token"]
    anonymous, held = s.tls(None), []

    def begin():
        """Sends a header whose body never comes. Returns false if the server has no capacity for the request."""
        held.append(s.raw(anonymous))
        held[-1].sendall(f"GET /livez HTTP/1.1\r\nHost: a\r\nX: {'x' * 17_000}\r\nExpect: 100-continue\r\nContent-Length: 10\r\n\r\n".encode())
        line = first_line(held[-1])
        check(line in ("HTTP/1.1 100 Continue", "HTTP/1.1 429 Too Many Requests"), line)
        return "100" in line

    try:
        check(not all(begin() for _ in range(200)), "the strangers of one address have a limit")
        review = json.dumps({"spec": {"resourceAttributes": {"name": "x" * 100_000}}})
        # Send in one piece, so that the first part of the body arrives before the server knows its sender.
        held.append(s.raw(anonymous))
        held[-1].sendall(f"POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {token}\r\n"
                         f"Content-Type: application/json\r\nContent-Length: {len(review)}\r\n\r\n{review}".encode())
        equal(first_line(held[-1]), "HTTP/1.1 201 Created", "a large request with a token, from the same address")
    finally:
        for connection in held:
            connection.close()


def client_hello(groups=1, algorithms=1, shares=1):
    def sized(text):
        return struct.pack(">H", len(text)) + text
    def extension(kind, text):
        return struct.pack(">H", kind) + sized(text)
    share = b"\0\x1d" + sized(b"\x09" + b"\0" * 31) if shares == 1 else b"\0\x19" + sized(b"\4")
    extensions = (extension(10, sized(b"\x7a\x7a" * (groups - 1) + b"\0\x1d\0\x19")) + extension(13, sized(b"\5\3" * (algorithms - 1) + b"\4\3"))
                  + extension(43, b"\2\3\4") + extension(51, sized(share * shares)))
    text = b"\3\3" + b"r" * 32 + b"\0" + sized(b"\x13\1") + b"\1\0" + sized(extensions)
    text = b"\1" + struct.pack(">I", len(text))[1:] + text
    return b"".join(b"\x16\3\1" + sized(text[at:at + 16384]) for at in range(0, len(text), 16384))


def test_costly_first_messages(s):
    for lists in ({}, {"groups": 16_200, "shares": 6_500}, {"algorithms": 32_000}):
        connections = [socket.create_connection(("127.0.0.1", s.port), 20) for _ in range(20)]
        before = s.processor_seconds()
        for connection in connections:
            connection.sendall(client_hello(**lists))
        for connection in connections:
            greeted = read_all(connection)[:1] == b"\x16" if lists else connection.recv(1) == b"\x16"
            equal(greeted, not lists, f"whether a hello with {lists} is accepted")
            connection.close()
        used = s.processor_seconds() - before
        check(used < 0.5, f"20 hellos with {lists} took {used} s of processor time")  # without the limits, the cases take 1.7 s and 2.9 s


def test_costly_certificates(s):
    shown = s.home / "shown.crt"
    shown.write_text((s.data / "pki/admin-client.crt").read_text() + OWN_CURVE.read_text() * 3)
    for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
        context = s.tls(None)
        context.set_ciphers("DEFAULT@SECLEVEL=0")  # else this client refuses its own certificates
        context.minimum_version = context.maximum_version = version
        equal(s.call("GET", "/version", context=context).status, 200, "a client without a certificate")
        context.load_cert_chain(shown, s.data / "pki/admin-client.key")
        before = s.processor_seconds()
        try:
            answer = s.call("GET", "/version", context=context).status
        except (OSError, http.client.HTTPException):
            answer = "none"
        equal(answer, "none", "the answer to a client that shows certificates with elliptic curves of its own")
        used = s.processor_seconds() - before
        check(used < 0.3, f"certificates took {used} s of processor time")  # parsing the certificates would take 0.6 s
    check(s.ready(), "the server is well")


def costly_flight():
    """Returns a ClientHello for TLS 1.2, followed at once by eight certificates that the server must check."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.maximum_version, output = ssl.TLSVersion.TLSv1_2, ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), output, server_hostname="localhost").do_handshake()
    certificate = subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -keyout /dev/null -subj /CN=x "
                                 "-outform DER".split(), check=True, capture_output=True).stdout

    def sized(data, size=3):
        return len(data).to_bytes(size, "big") + data
    return output.read() + b"\x16\3\3" + sized(b"\x0b" + sized(sized(sized(certificate) * 8)), 2)


def test_new_clients_do_not_wait_behind_the_handshakes_of_another_address(s):
    resource.setrlimit(resource.RLIMIT_NOFILE, [resource.getrlimit(resource.RLIMIT_NOFILE)[1]] * 2)
    flight, context = costly_flight(), s.tls()
    with contextlib.ExitStack() as flood:
        for _ in range(3_000):
            flood.enter_context(socket.create_connection(("127.0.0.1", s.port), source_address=("127.0.0.2", 0))).sendall(flight)
        before = s.processor_seconds()
        equal(s.call("GET", "/version", connection=s.connect(context, timeout=100)).status, 200, "the answer")
        used = s.processor_seconds() - before
    check(used < 2, f"the client has waited for {used} s of processor time")  # all handshakes take more than 5 s


if __name__ == "__main__":
    main(globals())
