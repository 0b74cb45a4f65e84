"""Servers that the api-server calls: webhooks, and pods and kubelets behind proxies."""
import ctypes
import http.server
import threading

from server import *

POD_IP = "10.244.0.5"


def start_in_own_network(s):
    """Starts the api-server in a new network namespace, where POD_IP is routed to the test's servers but is on no interface."""
    if ctypes.CDLL(None, use_errno=True).unshare(0x40000000) != 0:  # CLONE_NEWNET
        raise Skipped("a network namespace needs root")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    subprocess.run(["ip", "route", "add", "local", "10.244.0.0/24", "dev", "lo"], check=True)
    s.start()


def restart_with(s, *flags):
    s.stop()
    s.flags += flags
    s.start()


def issue(s, subject, names="IP:127.0.0.1", ca="ca"):
    """Issues a certificate from a CA of the cluster, by default for a server. Returns the certificate file and the key file."""
    base = pathlib.Path(tempfile.mkdtemp(dir=s.home))
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "1",
                    "-subj", subject, "-addext", f"subjectAltName={names}", "-addext", "basicConstraints=CA:FALSE",
                    "-CA", s.data / f"pki/{ca}.crt", "-CAkey", s.data / f"pki/{ca}.key", "-keyout", base / "key", "-out", base / "crt"],
                   check=True, capture_output=True)
    return base / "crt", base / "key"


def user(s, name, *rules):
    """The TLS context of a user who has these rules in the whole cluster."""
    rbac = "/apis/rbac.authorization.k8s.io/v1"
    created(s, f"{rbac}/clusterroles", {"metadata": {"name": name}, "rules": list(rules)})
    created(s, f"{rbac}/clusterrolebindings", {"metadata": {"name": name}, "subjects": [{"kind": "User", "name": name}],
                                               "roleRef": {"kind": "ClusterRole", "name": name}})
    context = s.tls(None)
    context.load_cert_chain(*issue(s, f"/CN={name}", ca="client-ca"))
    rule = rules[0]
    resource, _, subresource = rule["resources"][0].partition("/")
    review = {"spec": {"user": name, "resourceAttributes": {"verb": rule["verbs"][0], "group": rule["apiGroups"][0],
                                                            "resource": resource, "subresource": subresource}}}
    wait_until(f"{name} has the role", 30,
               lambda: created(s, "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["status"]["allowed"], 0.01)
    return context


def ca_bundle(s):
    return base64.b64encode((s.data / "pki/ca.crt").read_bytes()).decode()


def created(s, path, body):
    answer = s.call("POST", path, body)
    check(answer.status == 201, f"POST {path}: {answer.status} {answer.body[:500]}")
    return answer.json()


def patch(s, path, body):
    return s.call("PATCH", path, body, {"Content-Type": "application/merge-patch+json"})


class Request(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def __getattr__(self, name):
        if not name.startswith("do_"):
            raise AttributeError(name)
        return self.serve

    def serve(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests += 1
        self.server.handle(self)

    def reply(self, body, status=200, headers=()):
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in {**dict(headers), "Content-Length": len(body)}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def client_name(self):
        """Returns the common name in the client's certificate, or None without a certificate."""
        certificate = self.connection.getpeercert() if isinstance(self.connection, ssl.SSLSocket) else None
        return dict(part[0] for part in certificate["subject"])["commonName"] if certificate else None

    def log_message(self, *_):
        pass


class Backend(http.server.ThreadingHTTPServer):
    """Calls handle(request) for each request. With a certificate it speaks TLS, and asks clients for theirs."""

    def __init__(self, handle, address="127.0.0.1", certificate=None, client_ca=None):
        super().__init__((address, 0), Request)
        self.handle, self.port, self.connections, self.requests = handle, self.server_address[1], 0, 0
        self.context = None
        if certificate:
            self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self.context.load_cert_chain(*certificate)
        if client_ca:
            self.context.load_verify_locations(cadata=client_ca)
            self.context.verify_mode = ssl.CERT_OPTIONAL
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_bind(self):  # HTTPServer would ask DNS for the name of the address
        self.socket.bind(self.server_address)
        self.server_address = self.socket.getsockname()

    def finish_request(self, request, address):
        self.connections += 1
        with self.context.wrap_socket(request, server_side=True) if self.context else request as connection:
            super().finish_request(connection, address)

    def handle_error(self, *_):
        if not isinstance(sys.exc_info()[1], OSError):  # the api-server may hang up
            traceback.print_exc()


def start_authorizer(s, decide, *flags):
    """Restarts the api-server with a webhook that answers decide(attributes). Returns the list of the specs that it gets."""
    specs = []

    def serve(request):
        equal((request.path.partition("?")[0], request.headers["Authorization"]), ("/review", "Bearer t"), "the request")
        specs.append(json.loads(request.body)["spec"])
        request.reply({"status": decide(specs[-1].get("resourceAttributes", {}))})

    url = f"https://127.0.0.1:{Backend(serve, certificate=issue(s, '/CN=authorizer')).port}/review"
    (s.home / "webhook").write_text(json.dumps({
        "clusters": [{"name": "a", "cluster": {"server": url, "certificate-authority-data": ca_bundle(s)}}], "users": [{"name": "a", "user": {"token": "t"}}],
        "contexts": [{"name": "a", "context": {"cluster": "a", "user": "a"}}], "current-context": "a"}))
    restart_with(s, "--authorization-webhook-config-file", s.home / "webhook", *flags)
    return specs
