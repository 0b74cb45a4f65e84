"""Load balancers and Ingresses, as a client on another machine sees them. The flow starts their two optional daemons."""
import contextlib
import hashlib
import http.client
import http.server
import json
import os
import pathlib
import re
import select
import socket
import ssl
import subprocess
import threading

from cluster import NODE, NODE_IP, check, wait_until
from flows.manifests import deployment, namespace, service

NS, THIEF = "front", "front-thief"
CLIENT = "198.18.0.2"  # the address of the other machine
ECHO_PORT = 18080
LARGE = 64 << 20


def outside(url, *options):
    return subprocess.run(["ip", "netns", "exec", NS, "curl", "-sS", "--fail", "--noproxy", "*", "--connect-timeout", "1", "--max-time", "20",
                           *map(str, options), url], capture_output=True, text=True, check=True).stdout


def fails(url, *options):
    """The exit code of curl."""
    try:
        outside(url, *options)
        return 0
    except subprocess.CalledProcessError as error:
        return error.returncode


def create(c, ns, api_version, kind, name, **rest):
    c.apply(json.dumps({"apiVersion": api_version, "kind": kind, "metadata": {"name": name, "namespace": ns, **rest.pop("metadata", {})}, **rest}))


def balancer(c, ns, name, port):
    create(c, ns, "v1", "Service", name, spec={"type": "LoadBalancer", "selector": {"app": "web"}, "ports": [{"port": port, "targetPort": 8080}]})


def ingress(c, ns, name, rules, **spec):
    """`rules` are (host, type of the path, path, Service)."""
    spec["rules"] = [{"host": host, "http": {"paths": [{"path": path, "pathType": kind, "backend": {"service": {"name": to, "port": {"number": 80}}}}]}}
                     for host, kind, path, to in rules]
    create(c, ns, "networking.k8s.io/v1", "Ingress", name, spec=spec)


def addresses(c, ns, name):
    return [entry["ip"] for entry in c.get(name, "-n", ns)["status"].get("loadBalancer", {}).get("ingress", [])]


def wait_for_event(c, ns, name, text):
    wait_until(f"an event of {name} with '{text}'", 40, lambda: any(
        text in event["message"] for event in c.get("events", "-n", ns)["items"] if event["involvedObject"]["name"] == name))


def test_a_load_balancer_answers_from_outside(c):
    subprocess.run(["sh", "-ec", f"""ip netns add {NS}; ip link add {NS} type veth peer name eth0 netns {NS}
        ip addr add 198.18.0.1/24 dev {NS}; ip link set {NS} up
        ip -n {NS} addr add {CLIENT}/24 dev eth0; ip -n {NS} link set eth0 up; ip -n {NS} route add default via 198.18.0.1"""], check=True)
    c.extra["coxswain-ingress"] = ["--node-name", NODE]
    for name in ("cloud-controller-manager", "coxswain-ingress"):
        c.start_daemon(name)
    c.apply("---".join([namespace(NS), "\n" + namespace(THIEF), deployment("web", NS, replicas=1), service("web", NS)]))
    balancer(c, THIEF, "old", 8081)
    balancer(c, NS, "lb", 8000)
    wait_until("it has the node's address", 40, lambda: addresses(c, NS, "service/lb") == [NODE_IP])
    check(wait_until("it answers", 60, lambda: outside(f"http://{NODE_IP}:8000/cgi-bin/who")).startswith("name=web-"), "a pod answers")
    check(c.get("service/lb", "-n", NS)["metadata"]["finalizers"] == ["service.kubernetes.io/load-balancer-cleanup"], "it has the finalizer")


def test_a_load_balancer_takes_no_port_of_others(c):
    create(c, THIEF, "v1", "Service", "foreign", spec={"type": "LoadBalancer", "loadBalancerClass": "example.com/lb", "ports": [{"port": 8002}]})
    with socket.create_server(("", 8001)):
        for name, port, why in (("ssh", 22, "is reserved for"), ("api", 6443, "is reserved for"), ("program", 8001, "belongs to a program"),
                                ("old", 8000, "belongs to a Service of another namespace")):
            balancer(c, THIEF, name, port)
            wait_for_event(c, THIEF, name, why)
            wait_until(f"{name} has no address", 20, lambda: addresses(c, THIEF, f"service/{name}") == [])
    check(outside(f"http://{NODE_IP}:8000/cgi-bin/who").startswith("name=web-"), "the port stays with its Service")
    foreign = c.get("service/foreign", "-n", THIEF)
    check("finalizers" not in foreign["metadata"] and addresses(c, THIEF, "service/foreign") == [], f"another class is left alone: {foreign}")
    c.kubectl("delete", "services", "--all", "-n", THIEF, "--timeout=60s")


def test_source_ranges_and_the_local_policy(c):
    url = f"http://{NODE_IP}:8000/cgi-bin/who"

    def patch(**spec):
        c.kubectl("patch", "service/lb", "-n", NS, "--type=merge", "-p", json.dumps({"spec": spec}))
    patch(loadBalancerSourceRanges=["203.0.113.0/24"])
    wait_until("other clients get no answer", 20, lambda: fails(url) == 28)
    patch(loadBalancerSourceRanges=["203.0.113.0/24", f"{CLIENT}/32"], externalTrafficPolicy="Local")
    wait_until("a listed client gets one", 20, lambda: outside(url))
    health = f"http://{NODE_IP}:{c.get('service/lb', '-n', NS)['spec']['healthCheckNodePort']}/healthz"
    wait_until("the node tells of its endpoint", 20, lambda: json.loads(outside(health))["localEndpoints"] == 1)
    patch(selector={"app": "none"})
    wait_until("and that it has none", 20, lambda: fails(health) == 22)
    patch(type="NodePort", loadBalancerSourceRanges=None, selector={"app": "web"})
    wait_until("the finalizer goes with the type", 20, lambda: not c.get("service/lb", "-n", NS)["metadata"].get("finalizers"))
    wait_until("and so does the port", 20, lambda: fails(url) == 7)


def test_a_new_docker_network_is_protected(c):
    create(c, THIEF, "v1", "Service", "early", spec={"ports": [{"port": 80}]})
    create(c, THIEF, "discovery.k8s.io/v1", "EndpointSlice", "early", metadata={"labels": {"kubernetes.io/service-name": "early"}},
           addressType="IPv4", endpoints=[{"addresses": ["198.19.0.2"]}], ports=[{"port": 80}])
    ingress(c, THIEF, "early", [("early.test", "Prefix", "/", "early")])
    wait_until("the Ingress is served", 40, lambda: addresses(c, THIEF, "ingress/early"))

    def is_refused():
        return subprocess.run(["curl", "-sm", "2", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", "-H", "Host: early.test",
                               f"http://{NODE_IP}/"], capture_output=True, text=True).stdout == "503"
    check(not is_refused(), "the Ingress tries to reach the address")
    subprocess.run("ip link add br-0123456789ab type bridge && ip address add 198.19.0.1/24 dev br-0123456789ab", shell=True, check=True)
    try:
        wait_until("it refuses the address of a container", 20, is_refused)
    finally:
        subprocess.run(["ip", "link", "delete", "br-0123456789ab"], check=True)
        c.kubectl("delete", "-n", THIEF, "ingress/early", "endpointslice/early", "service/early")


def test_a_missing_class_is_explained(c):
    ingress(c, NS, "copied", [("copied.test", "Prefix", "/", "web")], ingressClassName="nginx")
    wait_for_event(c, NS, "copied", "the IngressClass nginx does not exist")
    c.kubectl("delete", "ingress/copied", "-n", NS)


def test_an_ingress_waits_for_its_port(c):
    wait_until("the default class", 20, lambda: c.get("ingressclass/coxswain")["metadata"]["annotations"])
    with socket.create_server(("", 80)):  # without an Ingress, the port is free
        ingress(c, THIEF, "old", [("thief.test", "Prefix", "/", "web")])
        ingress(c, NS, "web", [("web.test", "Prefix", "/cgi-bin", "web"), ("*.web.test", "Exact", "/cgi-bin/who", "web")])
        wait_for_event(c, NS, "web", "belongs to another program")
        check(addresses(c, NS, "ingress/web") == [], "it has no address yet")
    wait_until("it has the node's address", 20, lambda: addresses(c, NS, "ingress/web") == [NODE_IP])
    for host in ("web.test", "a.web.test"):
        check(outside(f"http://{NODE_IP}/cgi-bin/who", "-H", f"Host: {host}").startswith("name=web-"), f"{host} answers")
    check(fails(f"http://{NODE_IP}/", "-H", "Host: web.test") == 22, "a path without a rule is not served")
    balancer(c, THIEF, "http", 80)
    wait_for_event(c, THIEF, "http", "serves the Ingresses")


def test_a_host_stays_with_its_namespace(c):
    ingress(c, THIEF, "older", [("older.test", "Prefix", "/", "web")])
    ingress(c, NS, "young", [("young.test", "Prefix", "/", "web")])
    wait_until("it has an address", 20, lambda: addresses(c, NS, "ingress/young"))
    c.kill("coxswain-ingress")
    ingress(c, THIEF, "old", [("young.test", "Exact", "/cgi-bin/who", "web")])
    c.start_daemon("coxswain-ingress")
    wait_for_event(c, THIEF, "old", "another namespace has the host young.test")
    check(outside(f"http://{NODE_IP}/cgi-bin/who", "-H", "Host: young.test").startswith("name=web-"), "its owner answers")
    refused = c.kubectl("--kubeconfig", c.home / "kubeconfig/coxswain-ingress.conf", "create", "configmap", "other", "-n", NS, ok=False)
    check("may only write" in refused.stderr, f"the controller writes no other ConfigMap: {refused.stderr}")
    refused = c.kubectl("--kubeconfig", c.home / "kubeconfig/coxswain-ingress.conf", "get", "secrets", "-A", ok=False)
    check("Forbidden" in refused.stderr, f"and reads no other Secrets than those for TLS: {refused.stderr}")


def new_certificate(c, *key):
    crt = c.home / "ingress.crt"
    subprocess.run(["openssl", "req", "-x509", "-newkey", *key, "-nodes", "-subj", "/CN=echo.test", "-addext", "subjectAltName=DNS:echo.test",
                    "-keyout", c.home / "ingress.key", "-out", crt], check=True, capture_output=True)
    create(c, NS, "v1", "Secret", "tls", type="kubernetes.io/tls", stringData={"tls.crt": crt.read_text(), "tls.key": (c.home / "ingress.key").read_text()})
    return crt


class Echo(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *arguments):
        pass

    def answer(self, body):
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        if self.headers["Upgrade"] == "websocket":
            self.wfile.write(b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
            self.wfile.write(self.rfile.readline().upper())
            self.close_connection = True
        else:
            self.answer(bytes(LARGE) if self.path == "/large" else json.dumps({**self.headers, "port": self.client_address[1]}).encode())

    def do_POST(self):
        self.answer(hashlib.md5(self.rfile.read(int(self.headers["Content-Length"]))).digest())


def test_tls_follows_its_secret(c):
    c.echo = http.server.ThreadingHTTPServer((NODE_IP, ECHO_PORT), Echo)
    threading.Thread(target=c.echo.serve_forever, daemon=True).start()
    create(c, NS, "v1", "Service", "echo", spec={"ports": [{"port": 80}]})
    create(c, NS, "discovery.k8s.io/v1", "EndpointSlice", "echo", metadata={"labels": {"kubernetes.io/service-name": "echo"}},
           addressType="IPv4", ports=[{"name": "", "port": ECHO_PORT}], endpoints=[{"addresses": [NODE_IP]}])
    ingress(c, NS, "echo", [("echo.test", "Prefix", "/", "echo")], tls=[{"hosts": ["echo.test"], "secretName": "tls"}])
    new_certificate(c, "rsa:1024")
    wait_for_event(c, NS, "echo", "use RSA with 2048")
    for key in (["rsa:2048"], ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"]):
        options = ["--cacert", new_certificate(c, *key), "--resolve", f"echo.test:443:{NODE_IP}", "-H", "X-Forwarded-For: 1.1.1.1"]
        seen = json.loads(wait_until(f"the certificate with {key[0]}", 20, lambda: outside("https://echo.test/", *options)))
        check((seen["X-Forwarded-For"], seen["X-Forwarded-Proto"]) == (CLIENT, "https"), f"the backend learns of the client: {seen}")
    check(fails("https://web.test/", "-k", "--resolve", f"web.test:443:{NODE_IP}") == 35, "a host without a certificate gets no handshake")


def test_clients_that_announce_a_large_hello_are_limited(c):
    with contextlib.ExitStack() as stack:
        silent, *clients = [stack.enter_context(socket.create_connection((NODE_IP, 443), 5)) for _ in range(200)]
        for client in clients:
            client.sendall(bytes.fromhex("160301000401020000"))
        # Without the limit, all of them would stay until their time-out of 10 s.
        check(select.select(clients, [], [], 5)[0], "some of these clients are closed")
        check(not select.select([silent], [], [], 0)[0], "an older client that has not begun stays")


def test_why_reports_an_expired_certificate(c):
    def reasons():
        answer = json.loads(c.api("GET", f"/insight/v1/why?kind=ingress&name=echo&namespace={NS}")[1])
        return [finding["reason"] for finding in answer["findings"]]

    # `openssl req` refuses to make a certificate that has ended already.
    expired = subprocess.run(["openssl", "x509", "-in", c.home / "ingress.crt", "-signkey", c.home / "ingress.key", "-days", "-1"],
                             check=True, capture_output=True, text=True).stdout
    check(not any("Certificate" in reason for reason in reasons() if reason != "CertificateExpiresSoon"), f"a valid certificate: {reasons()}")
    create(c, NS, "v1", "Secret", "tls", type="kubernetes.io/tls", stringData={"tls.crt": expired, "tls.key": (c.home / "ingress.key").read_text()})
    check("CertificateExpired" in reasons(), "why names the expiry")
    wait_until("an event reports it", 40, lambda: c.get("events", "-n", NS, "--field-selector=reason=CertificateExpired")["items"])
    new_certificate(c, "ec", "-pkeyopt", "ec_paramgen_curve:P-256")
    check("CertificateExpired" not in reasons(), "the certificate is renewed")


def test_the_paths_of_a_host_lead_to_different_services(c):
    ingress(c, NS, "paths", [("paths.test", "Prefix", "/", "echo"), ("paths.test", "Prefix", "/cgi-bin", "web")])

    def answer(path):
        return outside(f"http://{NODE_IP}{path}", "-H", "Host: paths.test")
    wait_until("the longer prefix wins", 20, lambda: answer("/cgi-bin/who").startswith("name=web-"))
    check("X-Forwarded-For" in answer("/cgi-binary"), "a prefix matches only whole segments")


def test_streams_and_upgrades(c):
    def peak_kib():
        return int(re.search(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{c.processes['coxswain-ingress'].pid}/status").read_text())[1])

    def ask(*request):
        client.request(*request)
        return client.getresponse().read()
    client = http.client.HTTPConnection("echo.test", timeout=60)
    client.auto_open = False  # all requests use one connection
    client.sock = ssl.create_default_context(cafile=c.home / "ingress.crt").wrap_socket(socket.create_connection((NODE_IP, 443), 60), server_hostname="echo.test")
    check(json.loads(ask("GET", "/"))["port"] == json.loads(ask("GET", "/"))["port"], "the connection to the backend is used again")
    before, body = peak_kib(), os.urandom(LARGE)
    check(ask("POST", "/", body) == hashlib.md5(body).digest(), "a large body arrives")
    check(ask("GET", "/large") == bytes(LARGE), "a large answer arrives")
    check(peak_kib() - before < 8192, f"in little memory: {before} KiB before, {peak_kib()} KiB after")
    with client.sock as raw, raw.makefile("rb") as answer:
        raw.sendall(b"GET / HTTP/1.1\r\nHost: echo.test\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\nhello\n")
        text = answer.read()
        check(text.startswith(b"HTTP/1.1 101") and text.endswith(b"\r\n\r\nHELLO\n"), f"bytes pass in both directions: {text}")


def test_the_last_ingress_frees_the_ports(c):
    c.echo.shutdown()
    c.echo.server_close()
    c.kubectl("delete", "services", "--all", "-n", THIEF, "--timeout=60s")
    for ns in (NS, THIEF):
        c.kubectl("delete", "ingresses", "--all", "-n", ns)
    for port in (80, 443):
        wait_until(f"port {port} is free", 20, lambda: socket.create_server(("", port)).close() is None)
    c.kubectl("delete", "namespace", NS, THIEF, "--wait=false")
    subprocess.run(["sh", "-ec", f"ip link delete {NS}; ip netns delete {NS}"], check=True)
    for name in ("cloud-controller-manager", "coxswain-ingress"):
        c.processes[name].terminate()
        check(c.processes[name].wait(30) == 0, f"{name} stops in order")
