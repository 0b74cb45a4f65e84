#!/usr/bin/env python3
"""How a machine gets the credentials of a node with `coxctl node join`, and what its token and its certificates must not allow."""
import contextlib
import socketserver
import threading

from backends import Backend, created, issue, user
from server import *

REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
SECRETS = "/api/v1/namespaces/kube-system/secrets"
MERGE = {"Content-Type": "application/merge-patch+json"}


@contextlib.contextmanager
def controllers(s, key="signing.key"):
    process = subprocess.Popen([str(word) for word in (
        pathlib.Path(s.binary).parent / "controller-manager", "--kubeconfig", s.data / "kubeconfig/controller-manager.conf",
        "--no-leader-elect", "--healthz-bind-address", "", "--cluster-signing-cert-file", s.data / "pki/ca.crt",
        "--cluster-signing-key-file", s.data / "pki" / key)], stderr=subprocess.DEVNULL)
    try:
        yield
    finally:
        process.kill()
        process.wait()


def node(s, *words, stdin=""):
    return subprocess.run([str(word) for word in (pathlib.Path(s.binary).parent / "coxctl", "node", *words)], input=stdin, text=True,
                          capture_output=True, timeout=150, env={"KUBECONFIG": str(s.data / "kubeconfig/admin.conf")})


def new_token(s, *flags):
    """Creates a join token. Returns (token, server, hash of the CA)."""
    done = node(s, "token", "-o", "words", *flags)
    equal(done.returncode, 0, done.stderr)
    return done.stdout.split()


def join(s, folder, name, token, server, ca_hash):
    return node(s, "join", server, "--ca-cert-hash", ca_hash, "--node-name", name, "--data-dir", s.home / folder, "--credentials-only",
                stdin=token)


def succeeds(done):
    equal(done.returncode, 0, done.stderr)


def refused(done, words):
    check(done.returncode == 1 and words in done.stderr, f"it is refused with {words!r}: {done.returncode} {done.stderr}")


def identity(s, folder, name):
    context = s.tls(None)
    context.load_cert_chain(s.home / folder / f"pki/{name}.crt", s.home / folder / f"pki/{name}.key")
    return context


def who(s, **how):
    answer = s.call("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {}, **how)
    return answer.json()["status"]["userInfo"]["username"] if answer.status == 201 else answer.status


def bearer(s, token):
    return {"context": s.tls(None), "headers": {"Authorization": f"Bearer {token}"}}


def openssl(*words, stdin=None):
    return subprocess.run(["openssl", *map(str, words)], input=stdin, check=True, capture_output=True).stdout


def test_a_machine_joins_renews_and_leaves(s):
    token, server, ca_hash = new_token(s)
    key = openssl("pkey", "-pubin", "-outform", "der", stdin=openssl("x509", "-pubkey", "-noout", "-in", s.data / "pki/ca.crt"))
    equal(ca_hash, "sha256:" + openssl("dgst", "-sha256", "-r", stdin=key).split()[0].decode(), "the hash is that of kubeadm")
    check(f" | sudo coxctl node join {server} --ca-cert-hash {ca_hash}\n" in node(s, "token").stdout, "the whole line is printed")
    pki = s.home / "a/pki"
    with controllers(s):
        succeeds(join(s, "a", "worker", token, server, ca_hash))
        for name, user in (("kubelet", "system:node:worker"), ("kube-proxy", "system:kube-proxy"), ("coxswain-dns", "system:coxswain-dns")):
            equal(who(s, context=identity(s, "a", name)), user, name)
        check(all(path.stat().st_mode & 0o077 == 0 for path in (*pki.glob("*.key"), *(s.home / "a/kubeconfig").iterdir())), "keys are private")
        succeeds(join(s, "a", "worker", "", server, ca_hash))
        equal(len(s.call("GET", REQUESTS).json()["items"]), 4, "a second join needs no token, and asks for nothing")
        refused(join(s, "a", "other", token, server, ca_hash), 'has joined as "worker"')

        (pki / "kubelet.crt").unlink()
        succeeds(join(s, "a", "worker", token, server, ca_hash))  # a node can join again with the same key and name

        request = openssl("req", "-new", "-key", pki / "kubelet.key", "-subj", "/O=system:nodes/CN=system:node:worker")
        ending = openssl("x509", "-req", "-days", "5", "-CA", s.data / "pki/client-ca.crt", "-CAkey", s.data / "pki/client-ca.key", stdin=request)
        (pki / "kubelet.crt").write_bytes(ending)
        succeeds(node(s, "renew", "--data-dir", s.home / "a"))
        openssl("x509", "-checkend", 300 * 86400, "-in", pki / "kubelet.crt")
        check(base64.b64encode((pki / "kubelet.crt").read_bytes()).decode() in (s.home / "a/kubeconfig/kubelet.conf").read_text(),
              "the kubeconfig has the renewed certificate")
    (s.home / "a/mine").write_text("of the user")
    succeeds(node(s, "leave", "--data-dir", s.home / "a"))
    equal([path.name for path in (s.home / "a").iterdir()], ["mine"], "what is left")
    refused(node(s, "leave", "--data-dir", s.data), "nothing was removed")
    refused(join(s, "data", "worker", token, server, ca_hash), "has other files in it")


def test_a_renewal_replaces_the_key(s):
    token, server, ca_hash = new_token(s)
    pki = s.home / "a/pki"

    def renew():
        succeeds(node(s, "renew", "--data-dir", s.home / "a"))
        equal(who(s, context=identity(s, "a", "kubelet")), "system:node:worker", "the key and the certificate belong together")
        check(not list(pki.glob("*.new.*")), "no temporary file is left")
        return (pki / "kubelet.key").read_bytes()

    with controllers(s):
        succeeds(join(s, "a", "worker", token, server, ca_hash))
        old_key = (pki / "kubelet.key").read_bytes()
        (pki / "join.key").unlink(missing_ok=True)  # earlier builds did not write it
        request = openssl("req", "-new", "-key", pki / "kubelet.key", "-subj", "/O=system:nodes/CN=system:node:worker")
        ending = openssl("x509", "-req", "-days", "5", "-CA", s.data / "pki/client-ca.crt", "-CAkey", s.data / "pki/client-ca.key", stdin=request)
        (pki / "kubelet.crt").write_bytes(ending)
        new_key = renew()
        check(new_key != old_key, "the key is new")
        check(base64.b64encode(new_key).decode() in (s.home / "a/kubeconfig/kubelet.conf").read_text(), "the kubeconfig has it")

        for not_moved in ({"crt": ending}, {"crt": ending, "key": old_key}):
            for extension, old in not_moved.items():
                (pki / f"kubelet.{extension}").rename(pki / f"kubelet.new.{extension}")
                (pki / f"kubelet.{extension}").write_bytes(old)
            check(renew() == new_key, "an interrupted renewal is completed")

        (pki / "kubelet.crt").unlink()
        refused(join(s, "a", "worker", "abcdef.0123456789abcdef", server, ca_hash), "the token is wrong")
        check((pki / "kubelet.key").read_bytes() == new_key, "a failed join keeps the key")
        succeeds(join(s, "a", "worker", token, server, ca_hash))  # the node can still get its name back
        check((pki / "kubelet.key").read_bytes() != old_key, "the first key does not stay in use")
        ends = subprocess.run(["openssl", "x509", "-checkend", "700", "-in", pki / "join.crt"], capture_output=True, text=True).stdout
        check("will expire" in ends, f"its certificate is short-lived: {ends}")
        renew()


def test_the_requests_of_one_node_do_not_delay_those_of_another(s):
    for name, count in (("a", 300), ("b", 1)):
        created(s, "/api/v1/nodes", {"metadata": {"name": name}})
        request = openssl("req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "/dev/null",
                          "-subj", f"/O=system:nodes/CN=system:node:{name}")
        spec = {"request": base64.b64encode(request).decode(), "signerName": "kubernetes.io/kube-apiserver-client-kubelet",
                "usages": ["digital signature", "client auth"]}
        sender, connection = {"Impersonate-User": f"system:node:{name}", "Impersonate-Group": "system:nodes"}, s.connect()
        for number in range(count):
            answer = s.call("POST", REQUESTS, {"metadata": {"name": f"{name}{number}"}, "spec": spec}, sender, connection=connection)
            equal(answer.status, 201, "the request")
    events, earlier = Watch(s, f"{REQUESTS}?watch=1&resourceVersion={answer.json()['metadata']['resourceVersion']}"), 0
    with controllers(s):
        while (request := events.next()["object"])["metadata"]["name"] != "b0" or "certificate" not in request["status"]:
            earlier += "certificate" in request["status"]
    check(earlier < 150, f"{earlier} requests of the other node were signed first")


def test_a_node_or_a_token_has_a_limited_number_of_requests(s):
    request = openssl("req", "-new", "-key", s.data / "pki/admin-client.key", "-subj", "/CN=a")
    spec = {"request": base64.b64encode(request).decode(), "signerName": "a.io/b", "usages": ["client auth"]}
    senders = {"node": {"headers": {"Impersonate-User": "system:node:a", "Impersonate-Group": "system:nodes"}}, "token": bearer(s, new_token(s)[0])}
    for name, sender in senders.items():
        connection = s.connect(sender.get("context"))

        def ask(suffix):
            body = {"metadata": {"name": f"{name}-{suffix}"}, "spec": spec}
            return s.call("POST", REQUESTS, body, sender["headers"], connection=connection).status

        most = 500 if name == "node" else 1000
        equal({ask(number) for number in range(most)}, {201}, "the answers")
        equal(ask("more"), 403, "one more request")
        equal(s.call("GET", f"{REQUESTS}/{name}-0").status, 200, "the oldest request, whose name must not become free")
        s.call("DELETE", f"{REQUESTS}/{name}-1")
        equal(ask("more"), 201, "a request after a deletion")
    s.stop(), s.start()
    connection, sender = None, senders["node"]
    equal(ask("after-restart"), 403, "a request after a restart")
    s.call("PATCH", f"{REQUESTS}/node-0", {"metadata": {"finalizers": ["a.io/b"]}}, MERGE)
    s.call("DELETE", f"{REQUESTS}/node-0")
    equal(ask("held"), 403, "a request while a finalizer holds another one")
    s.call("PATCH", f"{REQUESTS}/node-0", {"metadata": {"finalizers": None}}, MERGE)
    equal(ask("freed"), 201, "a request after the removal of that finalizer")


def test_a_small_body_does_not_make_a_large_request_of_a_node(s):
    request = openssl("req", "-new", "-key", s.data / "pki/admin-client.key", "-subj", "/CN=a")
    spec = json.dumps({"request": base64.b64encode(request).decode(), "signerName": "a.io/b", "usages": ["client auth"]})
    sender = {"Impersonate-User": "system:node:a", "Impersonate-Group": "system:nodes", "Content-Type": "application/yaml"}
    for annotations, status in (('a: "' + "\\0" * 7000 + '"', 403), (f"a: &a {'x' * 14_000}, b: *a", 403), (f"a: {'x' * 17_000}", 413),
                                (f"a: {'x' * 14_000}", 201)):
        body = f"{{metadata: {{generateName: r, annotations: {{{annotations}}}}}, spec: {spec}}}"
        equal(s.call("POST", REQUESTS, body, sender).status, status, annotations[:20])


def test_a_wrong_address_changes_nothing(s):
    token, server, ca_hash = new_token(s)
    with controllers(s):
        succeeds(join(s, "a", "worker", token, server, ca_hash))
    config, other = s.home / "a/kubeconfig/kubelet.conf", "https://localhost:" + server.rpartition(":")[2]
    refused(join(s, "a", "worker", "", "https://127.0.0.1:1", ca_hash), "keeps using")
    check(server in config.read_text(), "the old address stays")
    succeeds(join(s, "a", "worker", "", other, ca_hash))
    check(other in config.read_text(), "an address that works replaces it")


def test_a_token_repairs_a_damaged_key(s):
    token, server, ca_hash = new_token(s)
    with controllers(s):
        succeeds(join(s, "a", "worker", token, server, ca_hash))
        (s.home / "a/pki/kubelet.key").write_text("damaged")
        refused(node(s, "renew", "--data-dir", s.home / "a"), "its key is damaged")
        succeeds(join(s, "a", "worker", token, server, ca_hash))
    equal(who(s, context=identity(s, "a", "kubelet")), "system:node:worker", "the node has a new key")


def test_leave_keeps_the_packet_rules_of_another_kubelet(s):
    """The node has not started after a reboot, and `./dev up` runs instead."""
    if not shutil.which("nft") or subprocess.run(["unshare", "--net", "nft", "list", "tables"], capture_output=True).returncode != 0:
        raise Skipped("root and nft are needed")

    class DockerWithoutContainers(socketserver.StreamRequestHandler):
        def handle(self):
            while self.rfile.readline().strip():
                pass
            self.wfile.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n[]")

    script = """import socket, subprocess, sys
kubelet = socket.create_server(("", int(sys.argv[1])))
for command in (["nft", "add", "table", "ip", "coxswain-policies"], sys.argv[2:], ["nft", "list", "tables"]):
    subprocess.run(command, check=True)"""
    with socketserver.UnixStreamServer(str(s.home / "docker.sock"), DockerWithoutContainers) as docker:
        threading.Thread(target=docker.serve_forever, daemon=True).start()
        for port, stays in ((10250, True), (10251, False)):
            (s.home / "a").mkdir(0o700)
            (s.home / "a/.coxswain-node").write_text(docker.server_address)
            done = subprocess.run(["unshare", "--net", sys.executable, "-c", script, str(port), pathlib.Path(s.binary).parent / "coxctl",
                                   "node", "leave", "--data-dir", s.home / "a"], capture_output=True, text=True, timeout=150)
            succeeds(done)
            equal("coxswain-policies" in done.stdout, stays, f"the table stays while a program listens at {port}")
        docker.shutdown()


def test_wrong_tokens_and_a_wrong_hash(s):
    """Runs without a controller-manager, which would delete the expired token."""
    token, server, ca_hash = new_token(s)
    equal(who(s, **bearer(s, token)), f"system:bootstrap:{token[:6]}", "the user of the token")
    refused(join(s, "a", "worker", token, server, "sha256:" + "0" * 64), "the token was not sent")
    check(not (s.home / "a").exists(), "nothing is written for an impostor")
    (s.home / "shared").mkdir()
    (s.home / "shared").chmod(0o777)
    refused(join(s, "shared/a", "worker", token, server, ca_hash), "other users can change")
    refused(join(s, "a", "worker", "", server, ca_hash), "needs a token")
    for wrong in (token[:7] + "0" * 16, "000000" + token[6:]):
        refused(join(s, "a", "worker", wrong, server, ca_hash), "wrong or has expired")
    for change in ({"expiration": "2020-01-01T00:00:00Z"}, {"expiration": "tomorrow"}, {"usage-bootstrap-authentication": "false"},
                   {"auth-extra-groups": "system:masters"}, {"token-id": "000000"}):
        token = new_token(s)[0]
        equal(s.call("PATCH", f"{SECRETS}/bootstrap-token-{token[:6]}", json.dumps({"stringData": change}), MERGE).status, 200, change)
        refused(join(s, "a", "worker", token, server, ca_hash), "wrong or has expired")
    equal(s.call("GET", REQUESTS).json()["items"], [], "requests")


def test_only_tokens_and_nodes_may_read_the_cas(s):
    line = new_token(s)
    with controllers(s):
        succeeds(join(s, "a", "worker", *line))
    other = user(s, "other", {"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]})
    for how, status in (({"context": s.tls(None)}, 401), ({"context": other}, 403), (bearer(s, new_token(s)[0]), 200),
                        ({"context": identity(s, "a", "kubelet")}, 200)):
        equal([s.call("GET", path, **how).status for path in ("/cacerts", "/cacerts?clients")], [status] * 2, how)
    (s.home / "a/pki/client-ca.crt").unlink()
    succeeds(node(s, "renew", "--data-dir", s.home / "a"))
    for name in ("ca.crt", "client-ca.crt"):
        equal((s.home / "a/pki" / name).read_text(), (s.data / "pki" / name).read_text(), name)


def test_the_handshake_has_the_ca_only_for_clients_that_ask(s):
    address = new_token(s)[1].removeprefix("https://")
    ca = (s.data / "pki/ca.crt").read_bytes()
    for version in ("-tls1_2", "-tls1_3"):
        for protocols, count in (("coxswain-ca,http/1.1", 1), ("h2,http/1.1", 0)):
            shown = openssl("s_client", "-connect", address, "-showcerts", version, "-alpn", protocols, stdin=b"")
            equal(shown.count(ca), count, f"the CAs with {version} and {protocols}")


def test_an_impostor_that_shows_the_ca_gets_no_request(s):
    token, _, ca_hash = new_token(s)
    forged, key = issue(s, "/CN=kube-apiserver", ca="client-ca")
    for shown, words in (("", "older than this coxctl"), ((s.data / "pki/ca.crt").read_text(), "because of a certificate")):
        (s.home / "chain").write_text(forged.read_text() + shown)
        impostor = Backend(lambda request: request.reply({}), certificate=(s.home / "chain", key))
        refused(join(s, "a", "worker", token, f"https://127.0.0.1:{impostor.port}", ca_hash), words)
        equal(impostor.requests, 0, "the requests to the impostor")
    check(not (s.home / "a").exists(), "nothing is written for an impostor")


def test_a_name_is_given_once(s):
    line = new_token(s)
    equal(s.call("POST", "/api/v1/nodes", {"metadata": {"name": "old"}}).status, 201, "a node with credentials of issue-node")
    with controllers(s):
        refused(join(s, "a", "old", *line), 'has a node "old" already')
        succeeds(join(s, "a", "new", *line))
        refused(join(s, "b", "new", *line), 'has a node "new" already')  # the name is taken although its kubelet has never run
        check(not (s.home / "b/pki/kubelet.crt").exists(), "no certificate")
        equal(s.call("DELETE", "/api/v1/nodes/new").status, 200, "the administrator frees the name")
        succeeds(join(s, "b", "new", *line))


def test_a_token_makes_one_node(s):
    line = new_token(s)
    with controllers(s):
        succeeds(join(s, "a", "first", *line))
        refused(join(s, "b", "second", *line), "coxctl node token")
        equal(s.call("GET", "/api/v1/nodes/second").status, 404, "the Node that was refused")
        equal(s.call("DELETE", "/api/v1/nodes/first").status, 200, "the first Node")
        refused(join(s, "b", "second", *line), "coxctl node token")  # the first node's certificate is still valid


def test_a_token_without_a_count_makes_any_number_of_nodes(s):
    line = new_token(s)
    path = "/api/v1/namespaces/kube-system/secrets/bootstrap-token-" + line[0].split(".")[0]
    equal(s.call("PATCH", path, {"metadata": {"annotations": None}}, headers=MERGE).status, 200, "the count is removed")
    with controllers(s):
        succeeds(join(s, "a", "first", *line))
        succeeds(join(s, "b", "second", *line))


def test_a_token_for_several_nodes_counts_them_across_restarts(s):
    refused(node(s, "token", "--nodes", "0"), "--nodes must be")
    line = new_token(s, "--nodes", "2")
    with controllers(s):
        succeeds(join(s, "a", "first", *line))
        refused(join(s, "b", "first", *line), 'has a node "first" already')  # a refused join does not use up the token
    with controllers(s):
        succeeds(join(s, "b", "second", *line))
        refused(join(s, "c", "third", *line), "coxctl node token")
        succeeds(join(s, "c", "third", *new_token(s)))


def test_a_token_and_a_node_get_no_other_power(s):
    line = new_token(s)
    token = bearer(s, line[0])
    for method, path in (("GET", SECRETS), ("GET", "/api/v1/nodes"), ("GET", "/api/v1/pods"), ("PUT", f"{REQUESTS}/a/approval")):
        equal(s.call(method, path, **token).status, 403, f"{method} {path} with the token")

    def ask(name, signer, subject, how, *more):
        pem = openssl("req", "-new", "-key", s.home / "a/pki/kubelet.key", "-subj", subject, *more)
        usages = ["digital signature", "server auth" if "serving" in signer else "client auth"]
        spec = {"request": base64.b64encode(pem).decode(), "signerName": f"kubernetes.io/{signer}", "usages": usages}
        equal(s.call("POST", REQUESTS, {"metadata": {"name": name}, "spec": spec}, **how).status, 201, name)

    with controllers(s):
        succeeds(join(s, "a", "kubernetes", *line))
        names = openssl("x509", "-noout", "-ext", "subjectAltName", "-in", s.home / "a/pki/kubelet-serving.crt").split()[-1]
        equal(names, b"DNS:kubelet.invalid", "a node with the name of the api-server cannot pose as it")
        kubelet, own = {"context": identity(s, "a", "kubelet")}, "/O=system:nodes/CN=system:node:kubernetes"
        ask("bad-1", "kube-apiserver-client", own, token)
        ask("bad-2", "kube-apiserver-client", "/CN=system:kube-controller-manager", kubelet)
        ask("bad-3", "kube-apiserver-client", "/CN=system:coxswain-dns", kubelet)
        ask("bad-4", "kubelet-serving", own, kubelet, "-addext", "subjectAltName=DNS:kubelet.invalid,IP:127.0.0.1")
        ask("bad-5", "kubelet-serving", own, kubelet, "-addext", "subjectAltName=DNS:kubernetes")
        other = new_token(s)[0]
        s.call("PATCH", f"{SECRETS}/bootstrap-token-{other[:6]}", json.dumps({"stringData": {"auth-extra-groups": "system:bootstrappers:x"}}), MERGE)
        s.call("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
            "metadata": {"name": "x"}, "roleRef": {"kind": "ClusterRole", "name": "system:node-bootstrapper"},
            "subjects": [{"kind": "Group", "name": "system:bootstrappers:x"}]})
        wait_until("the binding", 30, lambda: s.call("GET", REQUESTS, **bearer(s, other)).status == 200)
        ask("bad-6", "kube-apiserver-client-kubelet", "/O=system:nodes/CN=system:node:free", bearer(s, other))
        ask("good", "kube-apiserver-client-kubelet", own, kubelet)  # the approver handles requests in order
        wait_until("the last request is signed", 60, lambda: s.call("GET", f"{REQUESTS}/good").json()["status"].get("certificate"))
    for number in range(1, 7):
        equal(s.call("GET", f"{REQUESTS}/bad-{number}").json().get("status", {}), {}, f"bad-{number} waits for an administrator")
    for name, on, status in (("kube-dns-other", "other", 403), ("kube-dns-kubernetes", "other", 403), ("kube-dns-kubernetes", "kubernetes", 201)):
        piece = {"metadata": {"name": name, "labels": {"kubernetes.io/service-name": "kube-dns"}}, "addressType": "IPv4",
                 "endpoints": [{"addresses": ["192.0.2.9"], "nodeName": on}]}
        equal(s.call("POST", "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices", piece,
                     context=identity(s, "a", "coxswain-dns")).status, status, f"the name server writes {name} for the node {on}")


def test_a_request_without_room_for_its_certificate_fails(s):
    names = ",".join(f"DNS:{'a' * 50}.n{i}" for i in range(1000))
    pem = openssl("req", "-new", "-key", s.data / "pki/admin-client.key", "-subj", "/CN=a", "-addext", f"subjectAltName={names}")
    request = {"metadata": {"name": "r"}, "spec": {"signerName": "kubernetes.io/kube-apiserver-client", "usages": ["client auth"],
                                                   "request": base64.b64encode(pem.ljust(1_110_000, b"#")).decode()}}
    equal(s.call("POST", REQUESTS, request).status, 201, "the request")
    equal(s.call("PATCH", f"{REQUESTS}/r/approval", {"status": {"conditions": [{"type": "Approved", "status": "True"}]}}, MERGE).status, 200, "its approval")
    with controllers(s):
        wait_until("the request fails", 20, lambda: b"too large to be stored" in s.call("GET", f"{REQUESTS}/r").body)


if __name__ == "__main__":
    main(globals())
