#!/usr/bin/env python3
"""A running cluster renews its certificates. A stopped one starts again after all of them, except those of the CAs, have expired."""
import contextlib
import re

from backends import *
from test_authorities import CAS, joined_kubelet, running
from test_daemons import arguments, health_over_socket, node_name
from test_join import SECRETS, controllers, identity, join, new_token, node, openssl, refused, succeeds, who
from test_servers import Group


def ending_in(s, pem, days):
    """Changes the dates of a certificate, and signs it again. `openssl x509` does that only for self-signed certificates."""
    der = ssl.PEM_cert_to_DER_cert(pem.decode())
    ca = next((name for name in CAS if f"coxswain-{name}".encode() in der), "ca")
    ca_key, date = s.data / f"pki/{ca}.key", time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + days * 86400))
    end = 8 + int.from_bytes(der[6:8], "big")
    signed, found = re.subn(rb"(\x17\x0d\d{12}Z){2}", b"\x17\x0d190101000000Z\x17\x0d" + date.encode(), der[4:end])
    equal(found, 1, "periods of validity")
    algorithm, signature = der[end:end + 2 + der[end + 1]], openssl("dgst", "-sha256", "-sign", ca_key, stdin=signed)
    body = signed + algorithm + bytes([3, len(signature) + 1, 0]) + signature
    return ssl.DER_cert_to_PEM_cert(der[:2] + len(body).to_bytes(2, "big") + body).encode()


def expire(s, folder):
    """Replaces each certificate in the folder, also in its kubeconfigs, with one that differs only in its dates."""
    for file in folder.glob("pki/*.crt"):
        if file.stem in CAS:
            continue
        valid = file.read_bytes()
        expired = ending_in(s, valid, -365)
        file.write_bytes(expired)
        for config in folder.glob("kubeconfig/*.conf"):
            config.write_bytes(config.read_bytes().replace(base64.b64encode(valid), base64.b64encode(expired)))


def verify(s):
    trusted = [f"-trusted={s.data}/pki/{ca}.crt" for ca in CAS]
    return subprocess.run(["openssl", "verify", *trusted, *s.data.glob("pki/*.crt")], capture_output=True, text=True)


def await_kubelet(s, name):
    wait_until(f"the kubelet of {name} has reported its port, and the api-server reaches it", 60,
               lambda: s.call("GET", f"/api/v1/nodes/{name}/proxy/pods").status == 200)


def hurried(s, sleep_s, command):
    """Returns a command whose sleeps of this length end almost at once (short_sleeps.cc)."""
    library = pathlib.Path(s.binary).resolve().parents[1] / "tests/integration/libshort_sleeps.so"
    check(library.exists(), f"{library} is missing: run ./dev build")
    return ["env", f"LD_LIBRARY_PATH={library.parent}", f"LD_PRELOAD={library.name}", f"SHORTENED_SLEEP_S={sleep_s}", *command]


def age(s, file):
    """Leaves the certificate 20 whole days, and returns it. A running daemon never sees half of the file."""
    aged = ending_in(s, file.read_bytes(), 20.9)
    file.with_suffix(".aged").write_bytes(aged)
    file.with_suffix(".aged").replace(file)
    return aged


def check_renewals(s, folder, servers, clients):
    for _ in range(2):  # the first renewal may be the one at the daemon's start
        files = {name: folder / f"pki/{name}.crt" for name in (*servers, *clients)}
        for file, aged in [(file, age(s, file)) for file in files.values()]:
            wait_until(f"{file.name} is renewed", 30, lambda: file.read_bytes() != aged)
            openssl("x509", "-checkend", 300 * 86400, "-in", file)
        for name in clients:
            config = folder / f"kubeconfig/{name.removesuffix('-client')}.conf"
            wait_until(f"{config.name} is renewed", 30, lambda: base64.b64encode(files[name].read_bytes()) in config.read_bytes())


@starts_itself
def test_a_running_server_renews_its_node_after_the_host_name_has_changed(s):
    subprocess.run([s.binary, "issue-node", "old-name", "--ip", "127.0.0.1", "--data-dir", s.data], check=True, capture_output=True)
    (s.data / "node-name").write_text("old-name\n")  # as `./dev up` does
    s.arguments = lambda port: hurried(s, 60, Server.arguments(s, port))
    s.start()
    check_renewals(s, s.data, ["apiserver", "kubelet-old-name"], ["admin-client", "kubelet-old-name-client", "coxswain-dns-old-name-client"])
    wait_until("the server presents its new certificate", 30,
               lambda: ssl.get_server_certificate(("127.0.0.1", s.port)) == (s.data / "pki/apiserver.crt").read_text())


def test_a_joined_node_shows_the_days_left_and_keeps_renewing(s):
    folder, clients, kubelet = s.home / "a", ["kubelet", "kube-proxy", "coxswain-dns"], joined_kubelet(s, free_port())

    def days_left():
        text = health_over_socket(s.home / "health", "/metrics")[1]
        return {name: int(days) for name, days in re.findall(r'certificate_days_left\{name="(.*)"\} (.*)', text)}

    kubelet[kubelet.index("--healthz-bind-address") + 1] = f"unix:{s.home}/health"
    with controllers(s):
        succeeds(join(s, "a", "worker", *new_token(s)))
        with running(hurried(s, 60, kubelet)):
            wait_until("the metric", 30, lambda: set(days_left()) == {"ca", "client-ca", "kubelet-serving", *clients})
            age(s, folder / "pki/kube-proxy.crt")
            wait_until("the metric follows the file", 30, lambda: days_left()["kube-proxy"] <= 20)
            check(300 < days_left()["kubelet"] <= 400, f"a new certificate: {days_left()}")
        with running(hurried(s, 3600, [pathlib.Path(s.binary).parent / "coxctl", "node", "renew", "--forever", "--data-dir", folder])):
            wait_until("the first round", 30, lambda: base64.b64encode((folder / "pki/kube-proxy.crt").read_bytes())
                       in (folder / "kubeconfig/kube-proxy.conf").read_bytes())
            check_renewals(s, folder, ["kubelet-serving"], clients)
    equal(who(s, context=identity(s, "a", "kubelet")), "system:node:worker", "the renewed certificate")


def test_a_joined_node_renews_long_before_its_certificates_expire(s):
    with controllers(s):
        succeeds(join(s, "a", "worker", *new_token(s)))
        old, young = s.home / "a/pki/kubelet.crt", s.home / "a/pki/kube-proxy.crt"
        old.write_bytes(ending_in(s, old.read_bytes(), 200))
        before = young.read_bytes()
        succeeds(node(s, "renew", "--data-dir", s.home / "a"))
    openssl("x509", "-checkend", 360 * 86400, "-in", old)
    equal(young.read_bytes(), before, "a certificate of today")
    old.write_bytes(ending_in(s, old.read_bytes(), 200))
    s.stop()
    succeeds(node(s, "renew", "--data-dir", s.home / "a"))


def test_a_joined_node_needs_no_token_after_a_year(s):
    """The machine was switched off on the day before its monthly renewal."""
    with controllers(s):
        succeeds(join(s, "a", "worker", *new_token(s)))
        for file in (file for file in s.home.glob("a/pki/*.crt") if file.stem not in CAS):
            end = ssl.cert_time_to_seconds(openssl("x509", "-noout", "-enddate", "-in", file).decode().strip().partition("=")[2])
            file.write_bytes(ending_in(s, file.read_bytes(), (end - time.time()) / 86400 - 30 - 366))
        succeeds(node(s, "renew", "--data-dir", s.home / "a"))
    for name in ("kubelet", "kubelet-serving", "kube-proxy", "coxswain-dns"):
        openssl("x509", "-checkend", 360 * 86400, "-in", s.home / f"a/pki/{name}.crt")
    equal(who(s, context=identity(s, "a", "kube-proxy")), "system:kube-proxy", "a daemon whose certificate had expired")


def test_a_node_that_starts_before_its_control_plane_renews_soon(s):
    with controllers(s):
        succeeds(join(s, "a", "worker", *new_token(s)))
    expired, log = s.home / "a/pki/kube-proxy.crt", s.home / "renew.log"
    expired.write_bytes(ending_in(s, expired.read_bytes(), -1))
    s.stop()
    renew = [pathlib.Path(s.binary).parent / "coxctl", "node", "renew", "--forever", "--data-dir", s.home / "a"]
    with running(["sh", "-c", 'exec "$@" 2>"$0"', log, *renew]):
        wait_until("the first attempt has failed", 60, lambda: log.exists() and "cannot ask for a certificate" in log.read_text())
        s.start()
        with controllers(s):
            wait_until("the certificate is renewed", 60, lambda: subprocess.run(
                ["openssl", "x509", "-checkend", "86400", "-in", expired], capture_output=True).returncode == 0)


def test_daemons_and_nodes_work_again(s):
    with controllers(s):
        _, server, ca_hash = words = new_token(s)
        succeeds(join(s, "a", "worker", *words))
    uid = s.call("GET", "/api/v1/nodes/worker").json()["metadata"]["uid"]
    s.stop()
    expire(s, s.data)
    expire(s, s.home / "a")
    problems = set(re.findall("lookup: (.*)", verify(s).stderr))
    equal(problems, {"certificate has expired"}, "what is wrong with the certificates")
    # After a boot, the daemons may read their files before these are renewed.
    with controllers(s), running(arguments(s, "scheduler")), running(arguments(s, "kubelet")), running(joined_kubelet(s, free_port())):
        time.sleep(0.3)
        s.start()
        equal(verify(s).stderr, "", "problems with the renewed certificates")
        with contextlib.suppress(OSError):
            equal(who(s, context=identity(s, "a", "kubelet")), 401, "an expired certificate")
        refused(node(s, "renew", "--data-dir", s.home / "a"), "run `coxctl node token` on the control plane")
        refused(join(s, "a", "worker", "", server, ca_hash), "needs a token")
        succeeds(join(s, "a", "worker", *new_token(s)))
        for name in ("kube-proxy", "coxswain-dns"):
            equal(who(s, context=identity(s, "a", name)), f"system:{name}", "a daemon of the joined machine")
        await_kubelet(s, node_name(s))
        await_kubelet(s, "worker")
        equal(s.call("GET", "/api/v1/nodes/worker").json()["metadata"]["uid"], uid, "the Node")
        wait_until("the scheduler leads", 60,
                   lambda: s.call("GET", "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler").status == 200)


@starts_itself
def test_a_group_forms_again(s):
    with Group(s) as members:
        def start():
            for member in [member.spawn() for member in members]:
                member.wait_started()

        start()
        created(members[0], SECRETS, {"metadata": {"name": "old"}, "data": {"a": "Yg=="}})
        for member in members:
            member.stop(signal.SIGKILL)
            expire(s, member.data)
        start()
        for i, member in enumerate(members):
            equal(member.put_map(f"new-{i}", {}).status, 201, "a write")
            equal(member.call("GET", f"{SECRETS}/old").json()["data"], {"a": "Yg=="}, "a Secret from before")


if __name__ == "__main__":
    main(globals())
