#!/usr/bin/env python3
"""The capabilities, ports and files of the daemons, and the checks of the CIS benchmark that docs/cis.md assigns to this file."""
import contextlib
import itertools
import re
import shutil
import signal

from backends import *
from hardening import CONFINED, check_capabilities, check_no_secret_is_passed, check_open_ports, check_private, copier_of, key_files, listeners, status_of
from test_daemons import arguments, health_over_socket, node_name

HEALTH_PORTS = {"scheduler": 10259, "controller-manager": 10257, "cloud-controller-manager": 10258, "kubelet": 10248, "kube-proxy": 10256,
                "coxswain-dns": 10254, "coxswain-ingress": 10253}
DEFAULT = "/api/v1/namespaces/default"
UNPRIVILEGED_ID = 65534


def command_of(s, name):
    """Returns a command that leaves the addresses of the daemon at their defaults."""
    node = node_name(s)
    config = s.data / "kubeconfig" / (f"{name}-{node}.conf" if name in ("kubelet", "coxswain-dns") else f"{name}.conf")
    flags = {"coxswain-dns": ["--node-name", node, "--node-ip", POD_IP, "--client-cidrs", "10.244.0.0/16"], "coxswain-ingress": ["--node-name", node]}
    words = arguments(s, name, *flags.get(name, []), config=config, port=10250)
    at = words.index("--healthz-bind-address")
    return words[:at] + words[at + 2:]


@contextlib.contextmanager
def running(s, command):
    with open(s.log, "ab") as log:
        process = subprocess.Popen(command, stderr=log)
    try:
        yield process.pid
    finally:
        process.kill()
        process.wait()


def get(port, path, context=None, headers=None):
    connection = (http.client.HTTPSConnection("127.0.0.1", port, timeout=20, context=context) if context
                  else http.client.HTTPConnection("127.0.0.1", port, timeout=20))
    with contextlib.closing(connection):
        connection.request("GET", path, headers=headers or {})
        return connection.getresponse().status


@contextlib.contextmanager
def all_daemons(s):
    """Yields {name: process id}."""
    start_in_own_network(s)
    with contextlib.ExitStack() as stack:
        pids = {name: stack.enter_context(running(s, command_of(s, name))) for name in HEALTH_PORTS}
        for name, port in (*HEALTH_PORTS.items(), ("kubelet", 10250), ("coxswain-dns", 653)):
            wait_until(f"{name} listens at {port}", 30, lambda: port in listeners(pids[name]))
        wait_until("kube-proxy has written its rules", 30, lambda: get(10256, "/healthz") == 200)
        yield {"api-server": s.process.pid, **pids}


def token_of_a_pod(s):
    wait_until("the account", 30, lambda: s.call("GET", f"{DEFAULT}/serviceaccounts/default").status == 200)
    return {"Authorization": "Bearer " + created(s, f"{DEFAULT}/serviceaccounts/default/token", {"spec": {}})["status"]["token"]}


@starts_itself
def test_daemons_have_few_capabilities_and_show_no_secrets_or_metrics(s):
    # These are the default capabilities of containers.
    like_a_pod = ["setpriv", "--inh-caps=-all", "--bounding-set=-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,"
                  "+net_bind_service,+net_raw,+sys_chroot,+mknod,+audit_write,+setfcap"]
    with all_daemons(s) as pids:
        for name, pid in pids.items():
            check_capabilities(name, pid)
            check_no_secret_is_passed(name, pid, key_files(s.data))
            check_open_ports(name, pid)
            tried = subprocess.run([*like_a_pod, "env", "LC_ALL=C", "ls", f"/proc/{pid}/root/"], capture_output=True, text=True)
            check("Permission denied" in tried.stderr, f"root in a pod with hostPID reaches the node's files through {name}: {tried.stderr}")
        token = token_of_a_pod(s)
        for port, path in ((s.port, "/metrics"), (10250, "/metrics"), (10250, "/metrics/resource")):
            equal([get(port, path, s.tls(None), headers) for headers in ({}, token)], [401, 403], f"a stranger and a pod at {port}{path}")
        for name, port in HEALTH_PORTS.items():
            equal([get(port, "/metrics", None, headers) for headers in ({}, {"Authorization": "Bearer "})], [403, 403], f"the metrics of {name}")


@starts_itself
def test_root_can_use_low_ports_and_the_folder_of_another_user(s):
    if os.geteuid() != 0:
        raise Skipped("this needs root")
    s.data.mkdir(mode=0o755)
    for path in (s.home, s.data):
        os.chown(path, UNPRIVILEGED_ID, UNPRIVILEGED_ID)
    s.port = 443
    start_in_own_network(s)
    equal(s.data.stat().st_mode & 0o777, 0o700, "the mode of the data directory")
    with running(s, [*command_of(s, "coxswain-dns"), "--port", "53", "--healthz-bind-address", f"127.0.0.1:81,unix:{s.home}/health"]) as pid:
        wait_until("its sockets", 30, lambda: set(listeners(pid)) == {53, 81} and (s.home / "health").exists())


@starts_itself
def test_another_user_keeps_only_the_needed_ambient_capabilities(s):
    start_in_own_network(s)
    given = "+dac_override,+net_bind_service,+sys_admin"
    with running(s, ["setpriv", f"--reuid={UNPRIVILEGED_ID}", f"--inh-caps={given}", f"--ambient-caps={given}", *command_of(s, "coxswain-ingress")]) as pid:
        wait_until("it runs", 30, lambda: get(10253, "/healthz") == 200)
        status = status_of(f"/proc/{pid}")
        equal({int(status[field], 16) for field in ("CapPrm", "CapEff", "CapInh", "CapAmb")}, {1 << 1 | 1 << 10}, "its capabilities")


def test_the_store_goes_first_at_the_disk(s):
    if subprocess.run(["ionice", "-c1", "true"], capture_output=True).returncode != 0:
        raise Skipped("this needs root")
    threads = [thread.name for thread in pathlib.Path(f"/proc/{s.process.pid}/task").iterdir()]
    classes = subprocess.run(["ionice", "-p", *threads], capture_output=True, text=True).stdout
    equal(set(classes.splitlines()), {"realtime: prio 7"}, "the I/O classes of all threads")


def has_ended(pid):
    try:
        return status_of(f"/proc/{pid}")["State"].startswith("Z")
    except (FileNotFoundError, ProcessLookupError):
        return True


@starts_itself
def test_confined_daemons_reach_no_keys_and_end_with_their_copiers(s):
    start_in_own_network(s)
    s.home.chmod(0o755)
    for name, victim in zip(CONFINED, itertools.cycle(("daemon", "copier"))):
        with running(s, ["setpriv", "--groups=0", *command_of(s, name)]) as pid:
            wait_until("it runs", 30, lambda: get(HEALTH_PORTS[name], "/healthz") == 200)
            check_capabilities(name, pid)
            copier, user_id = copier_of(pid), int(status_of(f"/proc/{pid}")["Uid"].split()[0])
            wait_until("the copier has closed the sockets", 10, lambda: len(os.listdir(f"/proc/{copier}/fd")) == 4)
            check_capabilities(name, copier)
            for path in (s.data / "pki/ca.key", s.data / "kubeconfig/admin.conf", f"/proc/{pid}/environ", f"/proc/{copier}/environ"):
                tried = subprocess.run(["cat", path], user=user_id, group=user_id, extra_groups=[], env={}, capture_output=True)
                check(b"Permission denied" in tried.stderr, f"the user of {name} can read {path}")
            os.kill(pid if victim == "daemon" else copier, signal.SIGKILL)
            wait_until(f"both end with the {victim}", 20, lambda: has_ended(pid) and has_ended(copier))


@starts_itself
def test_kube_proxy_turns_on_forwarding_without_root(s):
    start_in_own_network(s)
    forwarding = pathlib.Path("/proc/sys/net/ipv4/ip_forward")
    forwarding.write_text("0")
    with running(s, command_of(s, "kube-proxy")) as pid:
        wait_until("it has written its rules", 30, lambda: get(10256, "/healthz") == 200)
        check_capabilities("kube-proxy", pid)
        equal(forwarding.read_text(), "1\n", "net.ipv4.ip_forward")


@starts_itself
def test_a_confined_daemon_gets_a_renewed_kubeconfig(s):
    start_in_own_network(s)
    config = s.data / "kubeconfig/coxswain-ingress.conf"
    config.write_text(re.sub(r" *client-.*\n", "", config.read_text()))  # the api-server refuses it, as if it had expired
    with running(s, command_of(s, "coxswain-ingress")):
        wait_until("it is refused", 30, lambda: "Unauthorized" in s.log.read_text())
        # The new one names files that only root can read, and no CA.
        text = re.sub(r"certificate-authority-data.*", "insecure-skip-tls-verify: true", config.read_text())
        files = "../pki/coxswain-ingress-client"
        (s.data / "new").write_text(text.replace("  user:\n", f"  user:\n    client-certificate: {files}.crt\n    client-key: {files}.key\n"))
        (s.data / "new").replace(config)
        wait_until("it creates its class", 30, lambda: s.call("GET", "/apis/networking.k8s.io/v1/ingressclasses").json()["items"])


@starts_itself
def test_a_confined_daemon_that_loses_its_lease_leads_again_with_renewed_files(s):
    def lease():
        return s.call("GET", path).json()["spec"]

    def issuer():
        certificate = base64.b64decode(s.call("GET", request).json()["status"]["certificate"])
        return subprocess.check_output(["openssl", "x509", "-noout", "-issuer"], input=certificate)

    start_in_own_network(s)
    name, path = "controller-manager", "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager"
    merge, config = {"Content-Type": "application/merge-patch+json"}, s.data / f"kubeconfig/{name}.conf"
    program, ca, key = (s.home / file for file in (name, "ca.crt", "ca.key"))  # only root can enter this folder
    for source, target in ((command_of(s, name)[0], program), (s.data / "pki/ca.crt", ca), (s.data / "pki/signing.key", key)):
        shutil.copy(source, target)
    token = "0123456789abcdef"
    (s.home / "token").write_text(token)
    flags = ["--metrics-token-file", s.home / "token",
             "--healthz-bind-address", f"127.0.0.1:81,unix:{s.home}/health", "--cluster-signing-cert-file", ca, "--cluster-signing-key-file", key,
             "--leader-elect-lease-duration=2s", "--leader-elect-renew-deadline=1s", "--leader-elect-retry-period=100ms"]
    with running(s, [program, *command_of(s, name)[1:], *flags]) as pid:
        identity = wait_until("it leads", 30, lambda: lease()["holderIdentity"])
        copier, user_id = copier_of(pid), status_of(f"/proc/{pid}")["Uid"]
        for restarts in (1, 2):
            s.call("PATCH", path, {"spec": {"holderIdentity": "other", "leaseDurationSeconds": 1}}, merge)
            wait_until("it leads again", 30, lambda: s.log.read_text().count("leadership lost") >= restarts and lease()["holderIdentity"] == identity)
        check_capabilities(name, pid, "NET_BIND_SERVICE")
        equal((copier_of(pid), status_of(f"/proc/{pid}")["Uid"]), (copier, user_id), "its copier and its user")
        equal((health_over_socket(s.home / "health"), get(81, "/healthz")), ((200, "ok"), 200), "its health")
        equal([health_over_socket(s.home / "health", "/metrics")[0], get(81, "/metrics", None, {"Authorization": f"Bearer {token}"}), get(81, "/metrics")],
              [200, 200, 401], "its metrics")

        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=renewed",
                        "-keyout", key, "-out", ca], check=True, capture_output=True)
        pem = subprocess.check_output(["openssl", "req", "-new", "-key", key, "-subj", "/CN=jane"])
        valid = config.read_text()
        config.write_text(re.sub(r" *client-.*\n", "", valid))
        wait_until("it uses the new kubeconfig", 30, lambda: "Unauthorized" in s.log.read_text())
        config.write_text(valid)
        requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
        request = f"{requests}/jane"
        created(s, requests, {"metadata": {"name": "jane"}, "spec": {"request": base64.b64encode(pem).decode(), "usages": ["client auth"],
                                                                     "signerName": "kubernetes.io/kube-apiserver-client"}})
        s.call("PATCH", f"{request}/approval", {"status": {"conditions": [{"type": "Approved", "status": "True"}]}}, merge)
        check(b"renewed" in wait_until("it signs", 30, issuer), "it signs with the new CA")
        key.unlink()
        wait_until("the copy of a removed key is emptied", 20,
                   lambda: not any("memfd:" in os.readlink(file) and file.read_text().startswith("-----BEGIN PRIVATE")
                                   for file in pathlib.Path(f"/proc/{copier}/fd").iterdir()))
        os.kill(copier, signal.SIGKILL)
        wait_until("it still ends with its copier", 20, lambda: has_ended(pid))


def cis_checks(s, pids):
    """Returns rows of (numbers, a function that observes something, what it must return)."""
    def as_node(method, path, body=None):
        return s.call(method, path, body, {"Impersonate-User": "system:node:n", "Impersonate-Group": "system:nodes"}).status

    def pod(name, **spec):
        return {"metadata": {"name": name}, "spec": {"nodeName": "n", "containers": [{"name": "c", "image": "i"}], **spec}}

    def read_secrets_as_node():
        for name in ("used", "other"):
            created(s, f"{DEFAULT}/secrets", {"metadata": {"name": name}})
        created(s, f"{DEFAULT}/pods", pod("a", volumes=[{"name": "v", "secret": {"secretName": "used"}}]))
        wait_until("the node reads the Secret of its pod", 30, lambda: as_node("GET", f"{DEFAULT}/secrets/used") == 200)
        return as_node("GET", f"{DEFAULT}/secrets/other")

    def read_with_role():
        reader = user(s, "reader", {"apiGroups": [""], "resources": ["pods"], "verbs": ["list"]})
        return [get(s.port, f"{DEFAULT}/{kind}", reader) for kind in ("pods", "secrets")]

    def use_token_of_deleted_account():
        before = get(s.port, "/api", stranger, token)
        s.call("DELETE", f"{DEFAULT}/serviceaccounts/default")
        return [before, get(s.port, "/api", stranger, token)]

    def trust_published_ca():
        ca = wait_until("the CA", 30, lambda: s.call("GET", f"{MAPS}/kube-root-ca.crt").json()["data"]["ca.crt"])
        return get(s.port, "/version", ssl.create_default_context(cadata=ca))

    stranger, token = s.tls(None), token_of_a_pod(s)
    return [("1.1.11", lambda: check_private([s.data, s.data / "store"], 0o700), None),
            ("1.1.13 1.1.14 1.1.15 1.1.16 1.1.17 1.1.18 4.1.5 4.1.6", lambda: check_private(key_files(s.data)), None),
            ("1.1.19", lambda: {(path.stat().st_uid, path.stat().st_gid) for path in (s.data / "pki", *s.data.glob("pki/**/*"))}, {(0, 0)}),
            ("1.2.6 1.2.8", read_with_role, [200, 403]),
            ("1.2.7", read_secrets_as_node, 403),
            ("1.2.12", lambda: [created(s, f"{DEFAULT}/pods", pod("b"))["spec"]["serviceAccountName"],
                                s.call("POST", f"{DEFAULT}/pods", pod("c", serviceAccountName="none")).status], ["default", 403]),
            ("1.2.13", lambda: [s.call("POST", "/api/v1/namespaces/none/configmaps", {"metadata": {"name": "m"}}).status,
                                s.call("DELETE", DEFAULT).status], [404, 403]),
            ("1.2.14", lambda: [as_node("POST", "/api/v1/nodes", {"metadata": {"name": name}}) for name in ("n", "other")], [201, 403]),
            ("1.2.15", lambda: get(s.port, "/debug/pprof/", s.tls()), 404),
            ("1.3.2 1.4.1", lambda: [get(port, "/debug/pprof/") for port in (10257, 10259)], [404, 404]),
            ("1.3.5", trust_published_ca, 200),
            ("1.3.7", lambda: listeners(pids["controller-manager"]), {10257: True}),
            ("1.4.2", lambda: listeners(pids["scheduler"]), {10259: True}),
            ("2.1 2.2 2.3", lambda: [get(s.port, "/store/v1/status", stranger, headers) for headers in ({}, token)], [401, 403]),
            ("4.2.1", lambda: get(10250, "/pods", stranger), 401),
            ("4.2.2", lambda: get(10250, "/pods", stranger, token), 403),
            ("4.2.3", lambda: get(10250, "/pods", s.tls()), 200),
            ("4.3.1", lambda: listeners(pids["kube-proxy"]), {10256: True}),
            ("1.2.21", use_token_of_deleted_account, [200, 401])]  # this comes last, because the other rows need the account


@starts_itself
def test_cis(s):
    with all_daemons(s) as pids:
        rows = cis_checks(s, pids)
        for numbers, observe, wanted in rows:
            equal(observe(), wanted, numbers)
    page = (pathlib.Path(__file__).resolve().parents[2] / "docs/cis.md").read_text()
    claimed = ", ".join(re.findall(r"^\| ([\d., ]+) \|.*`test_cis`", page, re.M)).split(", ")
    equal(sorted(claimed), sorted(number for row in rows for number in row[0].split()), "the checks that docs/cis.md assigns to this test")


if __name__ == "__main__":
    main(globals())
