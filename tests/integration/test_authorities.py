#!/usr/bin/env python3
"""Each CA of a cluster counts only in its own role, and a cluster with one CA keeps it (decision 0068)."""
import contextlib
import http.client

from backends import *
from test_daemons import arguments, run
from test_join import controllers, identity, join, new_token, openssl, succeeds, who
from test_proxy import add_node
from test_servers import Group

CAS = ("ca", "client-ca", "peer-ca", "front-proxy-ca")
TRUST = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication"


@contextlib.contextmanager
def running(command):
    process = subprocess.Popen(command, stderr=subprocess.DEVNULL)
    try:
        yield
    finally:
        process.kill()
        process.wait()


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def joined_kubelet(s, port):
    """The command of the kubelet that has joined as `worker` in the folder a. It has no container runtime."""
    command = arguments(s, "kubelet", config=s.home / "a/kubeconfig/kubelet.conf", port=port)
    pki = s.home / "a/pki"
    for flag, value in (("--node-name", "worker"), ("--root-dir", s.home / "a/kubelet"), ("--client-ca-file", pki / "client-ca.crt"),
                        ("--tls-cert-file", pki / "kubelet-serving.crt"), ("--tls-private-key-file", pki / "kubelet-serving.key")):
        command[command.index(flag) + 1] = str(value)
    return command


def trusted_at(s, port, subject):
    """Returns the CAs whose client certificates this port accepts. The certificates differ only in their issuer."""
    def accepts(ca):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.load_cert_chain(*issue(s, subject, ca=ca))
        with context.wrap_socket(socket.create_connection(("127.0.0.1", port), 20)) as connection:
            with contextlib.suppress(OSError):
                socket.socket.shutdown(connection, socket.SHUT_WR)  # makes a server that has accepted the certificate hang up
            try:
                connection.recv(1)
            except ssl.SSLError as error:
                return error.reason != "TLSV1_ALERT_UNKNOWN_CA"
        return True

    wait_until(f"port {port} is open", 30, lambda: listens(port))
    return [ca for ca in CAS if accepts(ca)]


def test_api_servers_and_kubelets_trust_only_the_client_ca(s):
    equal(trusted_at(s, s.port, "/O=system:masters/CN=admin"), ["client-ca"], "the api-server")
    with controllers(s):
        succeeds(join(s, "a", "worker", *new_token(s)))
    port = free_port()
    with running(joined_kubelet(s, port)):
        equal(trusted_at(s, port, "/O=coxswain:kubelet-clients/CN=kube-apiserver-kubelet-client"), ["client-ca"], "the kubelet")


def test_a_kubelet_serves_the_api_server_because_of_its_role(s):
    def send(path, context, headers):
        context.check_hostname = False
        connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=20)
        connection.request("GET", path, headers=headers)
        return connection

    def status(path):
        return send(path, s.tls("apiserver-kubelet-client"), {}).getresponse().status

    port, rbac = free_port(), "/apis/rbac.authorization.k8s.io/v1"
    review = {"spec": {"user": "kube-apiserver-kubelet-client", "resourceAttributes": {"verb": "get", "resource": "nodes"}}}
    with running(arguments(s, "kubelet", port=port)):
        wait_until("the kubelet listens", 30, lambda: listens(port))
        flood = [send("/pods", s.tls(None), {"Authorization": f"Bearer {i}"}) for i in range(20)]
        equal(status("/pods"), 200, f"while {len(flood)} strangers at the same address want reviews")
        patch = s.call("PATCH", f"{rbac}/clusterrolebindings/system:apiserver-kubelet-client", {"subjects": None},
                       {"Content-Type": "application/merge-patch+json"})
        equal(patch.status, 200, "the revocation")
        wait_until("it takes effect", 30, lambda: not created(s, "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["status"]["allowed"])
        equal(status("/containerLogs/default/p/c"), 403, "without the role")


@starts_itself
def test_members_trust_only_the_peer_ca(s):
    with Group(s) as (a, _, _):
        a.spawn()
        port = int(a.flags[1].split(",")[0].rpartition(":")[2])
        equal(trusted_at(s, port, "/O=system:store-members/CN=system:store-member:2"), ["peer-ca"], "a member")


def test_only_the_serving_ca_vouches_for_servers(s):
    for ca in CAS:
        server = Backend(lambda request: request.reply({}), certificate=issue(s, f"/O=system:nodes/CN=system:node:{ca}", ca=ca))
        add_node(s, ca, "127.0.0.1", server.port)
        equal(s.call("GET", f"/api/v1/nodes/{ca}/proxy/pods").status == 200, ca == "ca", f"a kubelet with a certificate of {ca}")
    serving = (s.data / "pki/ca.crt").read_bytes()
    equal(serving.count(b"BEGIN"), 1, "the certificates in ca.crt")
    equal(s.call("GET", "/cacerts").body, serving, "the published CA")
    for file in (s.data / "kubeconfig").iterdir():
        check(f"certificate-authority-data: {base64.b64encode(serving).decode()}\n" in file.read_text(), f"what {file.name} trusts")


def test_the_servers_of_api_services_are_told_which_ca_has_which_role(s):
    trust = wait_until("the ConfigMap", 30, lambda: s.call("GET", TRUST).json().get("data"))
    certificates = {ca: issue(s, "/CN=front-proxy-client", ca=ca)[0] for ca in CAS}
    for key, wanted in (("requestheader-client-ca-file", "front-proxy-ca"), ("client-ca-file", "client-ca")):
        (s.home / key).write_text(trust[key])
        verify = ["openssl", "verify", "-trusted", s.home / key]
        equal([ca for ca in CAS if subprocess.run([*verify, certificates[ca]], capture_output=True).returncode == 0], [wanted], key)


def test_the_signer_gets_two_keys_and_wrong_files_are_refused(s):
    pki = s.data / "pki"
    signing = (pki / "signing.key").read_bytes()
    equal([ca for ca in CAS if openssl("pkey", "-in", pki / f"{ca}.key") in signing], ["ca", "client-ca"], "the keys in signing.key")
    code, lines = run(s, "controller-manager", "--cluster-signing-cert-file", pki / "client-ca.crt",
                      "--cluster-signing-key-file", pki / "client-ca.key")
    check(code == 1 and "pki/signing.key" in lines[-1], f"the controller-manager names the right file: {lines}")
    done = subprocess.run([word.replace("client-ca.crt", "ca.crt") for word in arguments(s, "kubelet")], capture_output=True, timeout=20)
    check(done.returncode == 1 and b"pki/client-ca.crt" in done.stderr, f"the kubelet names the right file: {done.stderr}")
    s.stop()
    (pki / "ca.key").write_bytes(signing)
    refuses_to_start(s, "ca.key lacks some of its keys")


def test_a_missing_certificate_does_not_replace_the_keys(s):
    s.stop()
    keys = (s.data / "pki/ca.key").read_bytes()
    (s.data / "pki/ca.crt").unlink()
    done = subprocess.run([s.binary, "issue-cluster", "--data-dir", s.data], capture_output=True, text=True)
    check(done.returncode != 0 and "ca.crt is missing" in done.stderr, done)
    check((s.data / "pki/ca.key").read_bytes() == keys, "ca.key is unchanged")


def test_two_files_restore_all_cas(s):
    admin = s.tls()
    s.stop()
    for file in (s.data / "pki").iterdir():
        if file.stem == "ca":
            file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))
        elif file.name != "secrets.key":
            file.write_text("damaged")
    equal(who(s.start(), context=admin), "kubernetes-admin", "a certificate from before")


@starts_itself
def test_a_single_ca_keeps_all_roles(s):
    pki = s.data / "pki"
    subprocess.run([s.binary, "issue-cluster", "--data-dir", s.data], check=True, capture_output=True)
    openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=coxswain-ca", "-days", 999,
            "-keyout", pki / "ca.key", "-out", pki / "ca.crt")
    s.port, s.flags = free_port(), ["--member-id", 1, "--initial-cluster", f"1=127.0.0.1:{free_port()}"]
    s.start()
    equal([*pki.glob("*-ca.*"), *pki.glob("signing.key")], [], "the files of the CAs that were replaced")
    with controllers(s, "ca.key"):
        succeeds(join(s, "a", "worker", *new_token(s)))
    equal(who(s, context=identity(s, "a", "kubelet")), "system:node:worker", "a node")
    openssl("verify", "-trusted", pki / "ca.crt", *pki.glob("*.crt"), *s.home.glob("a/pki/*.crt"))
    equal((s.home / "a/pki/client-ca.crt").read_text(), (pki / "ca.crt").read_text(), "the client CA of the node")
    equal(s.call("GET", "/apis", context=s.tls("front-proxy-client")).status, 403, "the front proxy as a user")


if __name__ == "__main__":
    main(globals())
