"""pods/proxy, services/proxy and nodes/proxy."""
import contextlib
import select
import struct
import zlib

from backends import *
from test_watch import WebSocket

DEFAULT = "/api/v1/namespaces/default"
LOG = b"a line\nnot UTF-8: \xff\x00\n"
OF_WHOLE_ORIGIN = ("Clear-Site-Data", "NEL", "Report-To", "Strict-Transport-Security")
AWAY = {"/to-host": "http://192.0.2.1/", "/to-api": "/../../../namespaces/default", "/escaped": "/{%2F..%2F..%2F..%2Fother"}
GO_ON = threading.Event()
SILENT = []  # for each request to /silent: a list that is empty until the api-server has hung up


def serve(request):
    if request.path == "/page":
        request.reply(b'<a href="/next">x</a>', headers={"Content-Type": "text/html; charset=utf-8"})
    elif request.path.startswith("/containerLogs/default/web/c"):
        request.reply(LOG)
    elif request.path == "/moved":
        request.reply(b"", 302, {"Location": "/there", "Access-Control-Allow-Origin": "*", "Set-Cookie": "a=b", **dict.fromkeys(OF_WHOLE_ORIGIN, "1")})
    elif request.path in AWAY:
        request.reply(b"", 307, {"Location": AWAY[request.path]})
    elif request.path == "/headers":
        request.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 1\r\n" + b"Location:/\r\n" * 200 + b"\r\nx")
    elif request.path == "/endless":
        request.wfile.write(b"HTTP/1.1 200 OK\r\n" + b"a:\n" * 2_000)
    elif request.path in ("/stream", "/broken"):
        request.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n6\r\nfirst\n\r\n")
        request.close_connection = True
        if request.path == "/stream" and GO_ON.wait(60):
            request.wfile.write(b"7\r\nsecond\n\r\n0\r\n\r\n")
    elif request.path == "/silent":
        ended = []
        SILENT.append(ended)
        with contextlib.suppress(OSError):
            request.rfile.read(1)
        ended.append(True)
        request.close_connection = True
    elif request.path == "/echo" and request.headers["Upgrade"]:
        request.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
        request.wfile.write(request.rfile.readline().upper())
        request.close_connection = True
    else:
        request.reply({"method": request.command, "path": request.path, "body": request.body.decode(),
                       "headers": {name.lower(): value for name, value in request.headers.items()},
                       "client": request.client_name()}, 404 if request.path == "/missing" else 200)


def add_pod(s, name, ip, port, namespace=DEFAULT):
    created(s, f"{namespace}/pods", {"metadata": {"name": name},
                                     "spec": {"containers": [{"name": "c", "image": "i", "ports": [{"containerPort": port}]}]}})
    equal(patch(s, f"{namespace}/pods/{name}/status", {"status": {"podIP": ip, "podIPs": [{"ip": ip}]}}).status, 200, "its address")


def add_node(s, name, ip, port):
    created(s, "/api/v1/nodes", {"metadata": {"name": name}, "status": {
        "addresses": [{"type": "InternalIP", "address": ip}], "daemonEndpoints": {"kubeletEndpoint": {"Port": port}}}})


def start_kubelet(s):
    kubelet = Backend(serve, certificate=issue(s, "/O=system:nodes/CN=system:node:n", "DNS:n,DNS:other"),
                      client_ca=(s.data / "pki/client-ca.crt").read_text())
    add_node(s, "n", "127.0.0.1", kubelet.port)
    return kubelet, "/api/v1/nodes/n/proxy"


def test_requests_and_answers_pass(s):
    _, proxy = start_kubelet(s)
    equal(s.call("GET", f"{proxy}/admin#.css").json()["path"], "/admin%23.css", "a path with #")
    for method in ("GET", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"):
        got = s.call(method, f"{proxy}/a%2Fb//c/?dryRun=x&q=1%262", "text").json()
        equal((got["method"], got["path"], got["body"]), (method, "/a/b//c/?dryRun=x&q=1%262", "text"), "the request")
        equal({"content-type", "accept"} & got["headers"].keys(), set(), "headers that the client has not sent")
    equal(s.call("HEAD", f"{proxy}/").status, 200, "HEAD")
    equal(s.call("POST", proxy).json()["path"], "/", "POST without a path")
    missing = s.call("GET", f"{proxy}/missing")
    equal((missing.status, missing.json()["path"]), (404, "/missing"), "an error of the backend")
    for method in ("GET", "HEAD"):
        root = s.call(method, f"{proxy}?a=b")
        equal((root.status, root.headers["Location"]), (301, f"{proxy}/?a=b"), f"{method} without a path")
    equal(s.call("GET", f"{proxy}/page").body, f'<a href="{proxy}/next">x</a>'.encode(), "a page")
    equal(s.call("GET", f"{proxy}/headers").status, 502, "an answer with very many headers")
    equal(s.call("GET", f"{proxy}/endless").status, 503, "headers that do not end")
    moved = s.call("GET", f"{proxy}/moved")
    equal((moved.status, *map(moved.headers.get, ("Location", "Set-Cookie", "Access-Control-Allow-Origin"))),
          (302, f"{proxy}/there", "a=b", None), "a redirect")
    for_browser = s.call("GET", f"{proxy}/moved", headers={"User-Agent": "Mozilla/5.0"}).headers
    equal([name for name in ("Set-Cookie", *OF_WHOLE_ORIGIN) if name in for_browser], [], "headers that would outlast a sandboxed page")
    for path in AWAY:
        equal([s.call("DELETE", proxy + path, headers=headers).status for headers in ({}, {"User-Agent": "Mozilla/5.0"})], [502, 307],
              f"the redirect {path} for kubectl, and for a browser")


def test_a_log_passes_over_a_web_socket(s):
    start_kubelet(s)
    created(s, f"{DEFAULT}/pods", {"metadata": {"name": "web"}, "spec": {"nodeName": "n", "containers": [{"name": "c", "image": "i"}]}})
    log = WebSocket(s, f"{DEFAULT}/pods/web/log", ["Sec-WebSocket-Protocol: binary.k8s.io"])
    equal((log.status, log.headers.get("sec-websocket-protocol")), (101, "binary.k8s.io"), "the handshake")
    check(log.headers.get("audit-id"), "the handshake has an Audit-Id")
    received = b""
    while (frame := log.next())[0] == 2:  # a binary message
        received += frame[1]
    equal((received, frame[0]), (LOG, 8), "the log, and then a close frame")


def test_streams_and_upgrades_pass(s):
    _, proxy = start_kubelet(s)
    stream = Watch(s, f"{proxy}/stream")
    equal(stream.response.readline(), b"first\n", "the beginning, before the backend goes on")
    GO_ON.set()
    equal(stream.response.read(), b"second\n", "the rest")
    try:
        s.call("GET", f"{proxy}/broken")
        check(False, "an answer that breaks off looks complete")
    except (http.client.IncompleteRead, OSError):
        pass
    upgrade = "HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n"
    answer = s.exchange(f"GET {proxy}/echo {upgrade}hello\n".encode())
    check(answer.startswith(b"HTTP/1.1 101") and answer.endswith(b"\r\n\r\nHELLO\n"), f"the upgrade: {answer}")
    equal(s.call("GET", f"{proxy}/missing", None, {"Connection": "Upgrade", "Upgrade": "echo"}).status, 404, "a refused upgrade")


@starts_itself
def test_requests_to_a_silent_backend_leave_descriptors_free_and_end_with_their_clients(s):
    limited = s.home / "limited"
    limited.write_text(f'#!/bin/sh\nulimit -n 512\nexec "{os.path.abspath(s.binary)}" "$@"\n')
    limited.chmod(0o755)
    s.binary = limited
    s.start()
    _, proxy = start_kubelet(s)
    clients, context = [], s.tls()
    for _ in range(8):  # a 64th of the limit
        clients.append(s.raw(context))
        clients[-1].sendall(f"GET {proxy}/silent HTTP/1.1\r\nHost: a\r\n\r\n".encode())
    wait_until("the backend has the requests", 30, lambda: len(SILENT) == 8, 0.01)
    equal(s.call("GET", f"{proxy}/").status, 429, "one more request, with so few descriptors")
    for client in clients:
        client.setblocking(False)
        with contextlib.suppress(ssl.SSLWantReadError):
            client.recv(1)  # reads the session tickets, because closing a socket with unread bytes resets the connection
        with contextlib.suppress(OSError):
            client.unwrap()  # sends close_notify, as kubectl does
        client.close()
    wait_until("the requests have ended", 30, lambda: all(SILENT), 0.05)
    wait_until("their places are free", 30, lambda: s.call("GET", f"{proxy}/").status == 200, 0.05)


def test_a_silent_client_is_probed_within_a_minute(s):
    """If a pod does not read, the end of the client's stream cannot arrive. Only a probe then frees the user's slot."""
    with s.raw() as client:
        ports = (f":{s.port:04X}", f":{client.getsockname()[1]:04X}")

        def timer_of_keepalive():
            rows = [line.split() for line in pathlib.Path("/proc/net/tcp").read_text().splitlines()]
            return next((row[5] for row in rows if (row[1][-5:], row[2][-5:]) == ports and row[5].startswith("02:")), None)
        seconds = int(wait_until("the connection is idle", 30, timer_of_keepalive, 0.02)[3:], 16) / os.sysconf("SC_CLK_TCK")
        check(seconds <= 60, f"the first probe is due in {seconds} s")


def test_only_the_kubelet_of_the_node_is_called_with_credentials(s):
    kubelet, proxy = start_kubelet(s)
    equal(s.call("GET", f"{proxy}/").json()["client"], "kube-apiserver-kubelet-client", "the client")
    add_node(s, "other", "127.0.0.1", kubelet.port)
    equal(s.call("GET", "/api/v1/nodes/other/proxy/").status, 503, "the kubelet of another node")
    equal(s.call("GET", f"/api/v1/nodes/https:n:{s.port}/proxy/version").status, 400, "another port on loopback")
    reader = user(s, "reader", {"apiGroups": [""], "resources": ["nodes/proxy"], "verbs": ["get"]})
    equal(s.call("GET", f"{proxy}/a/b", context=reader).status, 200, "reading")
    equal(s.call("POST", f"{proxy}/a/b", context=reader).status, 403, "writing")
    equal(s.call("GET", f"{proxy}/echo", None, {"Connection": "Upgrade", "Upgrade": "echo"}, reader).status, 403,
          "a connection, which could run a command")


@starts_itself
def test_unusual_answers_pass_and_hostile_ones_end_at_once(s):
    start_in_own_network(s)
    chunked = b"HTTP/1.1 %d X\r\nTransfer-Encoding: chunked\r\n\r\n"
    text, packed = b"1\r\nh\r\n1;a=b\r\ni\r\n0\r\nHTTP/1.1 500\r\n\r\n", zlib.compress(zlib.compress(b"hi"))
    rows = [(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: deflate, deflate\r\nContent-Length: %d\r\n\r\n" % len(packed) + packed, None),
            (chunked % 200 + b"1;" + b"x" * 100_000, None),
            (chunked % 200 + (b"1;" + b"x" * 1000 + b"\r\na\r\n") * 100, None),
            (b"HTTP/1.1 200 X\r\nTransfer-Encoding: chunked\r\n , gzip\r\n\r\n" + text, None),
            (chunked % 200 + b"1  \r\nh\r\n0000000000000001\r\ni\r\n0\r\n\r\n", (200, b"hi")),
            (chunked % 200 + text, (200, b"hi")),
            (b"HTTP/1.1 103 X\r\n\r\n" + chunked % 403 + text, (403, b"hi")),
            (chunked % 200 + b"1\r\na\r\n" * 200_000 + b"0\r\n\r\n", (200, b"a" * 200_000)),
            (b"HTTP/1.1 200 X\r\na: b\r\n \r\nTransfer-Encoding: chunked\r\n\r\n" + text, (200, b"hi")),
            (b"HTTP/1.1 200 X\r\nHTTP/1.1 204 a: b\r\nContent-Length: 2\r\n\r\nhi and more", (200, b"hi")),
            (b"HTTP/1.1 999 X\r\nContent-Length: 1048577\r\n\r\n" + b"a" * 1048577, None),
            (b"HTTP/1.1 404 X\r\nContent-Length: 1048577\r\n\r\n" + b"a" * 1048577, (404, b"a" * 1048577)),
            (b"HTTP/1.1 204 X\r\n\r\n", (204, b""))]
    add_pod(s, "p", POD_IP, Backend(lambda request: request.wfile.write(rows[int(request.path[1:])][0]), POD_IP).port)
    for number, (_, wanted) in enumerate(rows):
        for headers in ({}, {"Connection": "Upgrade", "Upgrade": "h2c"}):
            try:
                answer = s.call("GET", f"{DEFAULT}/pods/p/proxy/{number}", None, headers, connection=s.connect(timeout=20))
                seen = None if answer.status == 503 else (answer.status, answer.body)
            except (http.client.IncompleteRead, ConnectionError, ssl.SSLError):
                seen = None
            check(seen == wanted, f"answer {number} to {headers}: {str(seen)[:100]}")


@starts_itself
def test_an_upgrade_reaches_a_pod_that_prefers_http2(s):
    """libcurl crashes if the server of a tunnel chooses HTTP/2, and sends its settings."""
    class WithHttp2(Backend):
        def finish_request(self, request, address):
            self.context.set_alpn_protocols(["h2", "http/1.1"])
            with self.context.wrap_socket(request, server_side=True) as connection:
                if connection.selected_alpn_protocol() != "h2":
                    return Request(connection, address, self)
                connection.recv(1000)
                connection.sendall(bytes.fromhex("000006 04 00 00000000 0003 000000fa"))
                time.sleep(2)

    start_in_own_network(s)
    port = WithHttp2(serve, POD_IP, issue(s, "/CN=pod")).port
    add_pod(s, "p", POD_IP, port)
    answer = s.exchange(f"GET {DEFAULT}/pods/https:p:{port}/proxy/echo HTTP/1.1\r\nHost: a\r\n"
                        "Connection: Upgrade\r\nUpgrade: echo\r\n\r\nhello\n".encode())
    check(answer.endswith(b"HELLO\n"), f"the upgrade: {answer}")


@starts_itself
def test_a_backend_that_does_not_read_learns_that_its_client_has_gone(s):
    gone = threading.Event()

    def never_read(request):
        request.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
        request.close_connection, end = True, select.poll()
        end.register(request.connection, select.POLLRDHUP)
        end.poll()
        gone.set()

    start_in_own_network(s)
    port = Backend(never_read, POD_IP, issue(s, "/CN=pod")).port
    add_pod(s, "p", POD_IP, port)
    with s.raw(s.tls()) as client:
        client.sendall(f"GET {DEFAULT}/pods/https:p:{port}/proxy/ HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n".encode())
        check(b" 101 " in client.recv(1000), "the upgrade")
        client.settimeout(1)
        with contextlib.suppress(TimeoutError):
            while True:
                client.sendall(b"x" * 65536)
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    check(gone.wait(30), "the backend still has its connection")


@starts_itself
def test_pods_and_services(s):
    start_in_own_network(s)
    plain = Backend(serve, POD_IP)
    secure = Backend(serve, POD_IP, issue(s, "/CN=pod"), (s.data / "pki/client-ca.crt").read_text())
    add_pod(s, "p", POD_IP, plain.port)
    secrets = {"Authorization": "Bearer secret", "Impersonate-User": "secret", "Impersonate-Group": "system:masters",
               "X-Remote-User": "secret", "Sec-WebSocket-Protocol": "a, base64url.bearer.authorization.k8s.io.secret"}
    for name in ("p", f"p:{plain.port}", f"https:p:{secure.port}"):
        answer = s.call("GET", f"{DEFAULT}/pods/{name}/proxy/x", None, {**secrets, "X-Own": "1"})
        equal((answer.json()["headers"]["x-own"], answer.json()["client"]), ("1", None), name)
        check(b"secret" not in answer.body, f"credentials have reached the pod: {answer.body}")
    created(s, f"{DEFAULT}/services", {"metadata": {"name": "s"}, "spec": {"ports": [{"name": "web", "port": 80}]}})
    add_pod(s, "foreign", POD_IP, plain.port, "/api/v1/namespaces/kube-system")
    for pod, ip, code in (({"namespace": "default", "name": "p"}, POD_IP, 200), (None, POD_IP, 503),
                          ({"namespace": "default", "name": "p"}, "10.244.0.6", 503),
                          ({"namespace": "kube-system", "name": "foreign"}, POD_IP, 503)):
        s.call("DELETE", f"{DEFAULT}/endpoints/s")
        created(s, f"{DEFAULT}/endpoints", {"metadata": {"name": "s"}, "subsets": [{
            "addresses": [{"ip": ip, "targetRef": pod}], "ports": [{"name": "web", "port": plain.port}]}]})
        for name in ("s:web", "http:s:80"):
            answer = s.call("GET", f"{DEFAULT}/services/{name}/proxy/")
            equal((answer.status, b"no endpoints available" in answer.body), (code, code == 503), f"{name} to {ip} of {pod}")
    equal(s.call("GET", f"{DEFAULT}/services/s:81/proxy/").status, 503, "a port that the Service does not have")
    equal(s.call("GET", f"{DEFAULT}/pods/none/proxy/").status, 404, "a pod that does not exist")
    add_pod(s, "late", POD_IP, plain.port)
    patch(s, f"{DEFAULT}/pods/late", {"metadata": {"finalizers": ["example.com/hold"]}})
    s.call("DELETE", f"{DEFAULT}/pods/late?gracePeriodSeconds=0")
    equal(s.call("GET", f"{DEFAULT}/pods/late/proxy/").status, 400, "a deleted pod whose grace period is over")
    subprocess.run(["ip", "address", "add", f"{POD_IP}/32", "dev", "lo"], check=True)
    equal(s.call("GET", f"{DEFAULT}/pods/p/proxy/").status, 400, "an address of the api-server's machine")


def test_many_requests_do_not_parse_large_objects_at_the_same_time(s):
    def peak_mib():
        return next(int(line.split()[1]) for line in open(f"/proc/{s.process.pid}/status") if line.startswith("VmHWM")) / 1024

    names = [f"large{i}" for i in range(24)]  # more than the cache of parsed objects holds
    for name in names:
        created(s, f"{DEFAULT}/pods", {"metadata": {"name": name}, "spec": {"containers": [{"name": "c", "image": "i", "args": [""] * 180_000}]}})
        patch(s, f"{DEFAULT}/pods/{name}/status", {"status": {"podIP": "169.254.0.1"}})
    eve = user(s, "eve", {"apiGroups": [""], "resources": ["pods/proxy"], "verbs": ["get"]})
    connections, before = [s.connect(eve, 120) for _ in range(120)], peak_mib()
    for connection in connections:
        connection.connect()
    for number, connection in enumerate(connections):
        connection.request("GET", f"{DEFAULT}/pods/{names[number % len(names)]}/proxy/")
    check({connection.getresponse().status for connection in connections} <= {400, 429}, "the address is refused")
    check(peak_mib() - before < 200, f"the peak has risen from {before} to {peak_mib()} MiB")


if __name__ == "__main__":
    main(globals())
