#!/usr/bin/env python3
"""A year in a drawer: a cluster starts again after all its certificates, except those of the CAs, have expired."""
import contextlib
import re

from backends import *
from test_authorities import CAS, joined_kubelet, running
from test_daemons import arguments, node_name
from test_join import SECRETS, controllers, identity, join, new_token, node, openssl, refused, succeeds, who
from test_servers import Group


def dated_2019(der, ca_key):
    """Changes the dates of a certificate, and signs it again. `openssl x509` does that only for self-signed certificates."""
    end = 8 + int.from_bytes(der[6:8], "big")
    signed, found = re.subn(rb"(\x17\x0d\d{12}Z){2}", b"\x17\x0d190101000000Z\x17\x0d191231000000Z", der[4:end])
    equal(found, 1, "periods of validity")
    algorithm, signature = der[end:end + 2 + der[end + 1]], openssl("dgst", "-sha256", "-sign", ca_key, stdin=signed)
    body = signed + algorithm + bytes([3, len(signature) + 1, 0]) + signature
    return der[:2] + len(body).to_bytes(2, "big") + body


def expire(s, folder):
    """Replaces each certificate in the folder, also in its kubeconfigs, with one that differs only in its dates."""
    for file in folder.glob("pki/*.crt"):
        if file.stem in CAS:
            continue
        valid = file.read_bytes()
        der = ssl.PEM_cert_to_DER_cert(valid.decode())
        ca = next((name for name in CAS if f"coxswain-{name}".encode() in der), "ca")
        expired = ssl.DER_cert_to_PEM_cert(dated_2019(der, s.data / f"pki/{ca}.key")).encode()
        file.write_bytes(expired)
        for config in folder.glob("kubeconfig/*.conf"):
            config.write_bytes(config.read_bytes().replace(base64.b64encode(valid), base64.b64encode(expired)))


def verify(s):
    trusted = [f"-trusted={s.data}/pki/{ca}.crt" for ca in CAS]
    return subprocess.run(["openssl", "verify", *trusted, *s.data.glob("pki/*.crt")], capture_output=True, text=True)


def await_kubelet(s, name):
    wait_until(f"the kubelet of {name} has reported its port, and the api-server reaches it", 60,
               lambda: s.call("GET", f"/api/v1/nodes/{name}/proxy/pods").status == 200)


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
