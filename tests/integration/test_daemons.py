#!/usr/bin/env python3
"""The daemons except the api-server: their messages when they are started wrongly, and how they wait for the api-server."""
import re

from server import *

DAEMONS = ("scheduler", "controller-manager", "kubelet", "kube-proxy")


def kubeconfig(s, daemon):
    return next(p for p in (s.data / "kubeconfig").iterdir() if p.stem.split("-")[0] == daemon.split("-")[0]
                and (p.stem == daemon or daemon == "kubelet"))


def node_name(s):
    """Returns the name of the node for which the api-server has issued a certificate."""
    return kubeconfig(s, "kubelet").stem.removeprefix("kubelet-")


def arguments(s, daemon, *flags, config=None, port=None, health=None):
    out = [pathlib.Path(s.binary).parent / daemon, "--kubeconfig", config or kubeconfig(s, daemon),
           "--healthz-bind-address", f"127.0.0.1:{health or free_port()}"]
    if daemon in ("kubelet", "kube-proxy"):
        out += ["--node-name", node_name(s)]
    if daemon == "kubelet":
        node = kubeconfig(s, daemon).stem
        out += ["--root-dir", s.home / "kubelet", "--docker-socket", s.home / "no.sock", "--node-ip", "127.0.0.1",
                "--port", port or free_port(), "--tls-cert-file", s.data / f"pki/{node}.crt",
                "--tls-private-key-file", s.data / f"pki/{node}.key", "--client-ca-file", s.data / "pki/client-ca.crt"]
    return [str(a) for a in [*out, *flags]]


def run(s, daemon, *flags, **more):
    done = subprocess.run(arguments(s, daemon, *flags, **more), capture_output=True, text=True, timeout=20)
    return done.returncode, done.stderr.strip().splitlines()


def refused(got, *words):
    code, lines = got
    check(code != 0 and len(lines) == 1, f"one line and an exit code: {code} {lines}")
    for word in words:
        check(word in lines[0], f"{word!r} is said: {lines[0]}")


def test_election_timings(s):
    for daemon in ("scheduler", "controller-manager"):
        process = subprocess.Popen(arguments(s, daemon, "--leader-elect-lease-duration", "5s", "--leader-elect-renew-deadline", "3s",
                                             "--leader-elect-retry-period", "500ms"), stderr=subprocess.DEVNULL)
        try:
            path = f"/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-{daemon}"
            wait_until(f"the Lease of {daemon}", 30, lambda: s.call("GET", path).json()["spec"]["leaseDurationSeconds"] == 5)
        finally:
            process.terminate()
            equal(process.wait(20), 0, f"{daemon} stops when asked to")


def test_the_watches_of_controllers_share_connections(s):
    def watches():
        return sum(map(float, re.findall(r"^apiserver_longrunning_requests\S* (\S+)", s.call("GET", "/metrics").body.decode(), re.M)))
    process = subprocess.Popen(arguments(s, "controller-manager"), stderr=subprocess.DEVNULL)
    try:
        wait_until("the controllers watch all kinds", 60, lambda: watches() >= 70)
        connections = subprocess.check_output(["ss", "-Htn", "state", "established", f"dport = :{s.port}"]).count(b"\n")
        check(0 < connections < 40, f"the api-server has {connections} connections")
    finally:
        process.terminate()
        equal(process.wait(20), 0, "the exit code")


def test_no_service_keeps_the_address_of_a_deleted_pod(s):
    """A pod of another namespace may get that address."""
    core, slices = "/api/v1/namespaces/default", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
    names = {"no-selector", "many-labels", "terminating", "no-quota"}

    def write(method, path, body=None):
        answer = s.call(method, path, body, {"Content-Type": "application/merge-patch+json"} if method == "PATCH" else {})
        check(answer.status < 300, f"{method} {path}: {answer.body[:300]}")

    def leading_to(ip):
        return {item["metadata"]["labels"]["kubernetes.io/service-name"]: item["metadata"] for item in s.call("GET", slices).json()["items"]
                if any(ip in endpoint["addresses"] for endpoint in item.get("endpoints") or [])}

    for number in (5, 6):
        write("POST", f"{core}/pods", {"metadata": {"name": f"p{number}", "labels": {"app": "a"}},
                                       "spec": {"containers": [{"name": "c", "image": "i"}]}})
        write("PATCH", f"{core}/pods/p{number}/status", {"status": {"phase": "Running", "podIP": f"10.244.0.{number}"}})
    for name in names:
        write("POST", f"{core}/services", {"metadata": {"name": name}, "spec": {"selector": {"app": "a"}, "ports": [{"port": 80}]}})
    process = subprocess.Popen(arguments(s, "controller-manager"), stderr=subprocess.DEVNULL)
    try:
        wait_until("all Services have slices", 30, lambda: set(leading_to("10.244.0.5")) == names)
        write("PATCH", f"{core}/services/no-selector", {"spec": {"selector": None}})
        wait_until("its Endpoints are mirrored", 30, lambda: b"mirroring" in s.call("GET", slices).body)
        write("PATCH", f"{core}/services/many-labels", {"metadata": {"labels": {f"a{i}": "" for i in range(1999)}}})
        held = f"{slices}/{leading_to('10.244.0.5')['terminating']['name']}"
        write("PATCH", held, {"metadata": {"finalizers": ["example.com/hold"]}})
        write("DELETE", held)
        write("POST", f"{core}/resourcequotas", {"metadata": {"name": "q"}, "spec": {"hard": {"count/endpointslices.discovery.k8s.io": "0"}}})
        wait_until("the quota is counted", 30, lambda: s.call("GET", f"{core}/resourcequotas/q").json()["status"].get("used"))
        write("PATCH", f"{core}/services/no-quota", {"spec": {"ports": [{"port": 81}]}})
        write("DELETE", f"{core}/pods/p5")
        wait_until("no slice has the address", 30, lambda: not leading_to("10.244.0.5"))
        equal(set(leading_to("10.244.0.6")), names, "the other pod stays an endpoint")
    finally:
        process.terminate()
        process.wait(20)


def test_controllers_leave_the_kubernetes_endpoints_to_the_api_servers(s):
    """A selector on the Service `kubernetes` must have no effect, because all pods send their API requests to its endpoints."""
    services, slices = "/api/v1/namespaces/default/services", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
    merge = {"Content-Type": "application/merge-patch+json"}
    equal(s.call("PATCH", f"{services}/kubernetes", json.dumps({"spec": {"selector": {"app": "mine"}}}), merge).status, 200, "the selector")
    log = s.home / "controllers.log"
    process = subprocess.Popen(arguments(s, "controller-manager"), stderr=open(log, "wb"))
    try:
        s.call("POST", services, {"metadata": {"name": "other"}, "spec": {"selector": {"app": "mine"}, "ports": [{"port": 80}]}})
        of = lambda name: s.call("GET", f"{slices}?labelSelector=kubernetes.io%2Fservice-name%3D{name}").json()["items"]  # noqa: E731
        wait_until("the slice of another Service", 30, lambda: of("other"))
        time.sleep(1)
        equal([item["metadata"]["name"] for item in of("kubernetes")], ["kubernetes"], "the slices of the API")
        check("forbidden" not in log.read_text(), f"nothing is tried in vain: {log.read_text()[-500:]}")
    finally:
        process.terminate()
        equal(process.wait(20), 0, "the controller-manager stops when asked to")


def test_an_approved_request_gets_a_certificate(s):
    requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
    rbac = "/apis/rbac.authorization.k8s.io/v1/"
    pki = s.data / "pki"

    def ask(name, subject):
        pem = subprocess.run(["openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout",
                              pki / f"{name}.key", "-subj", subject, "-addext", "basicConstraints=CA:TRUE"],
                             check=True, capture_output=True).stdout
        spec = {"request": base64.b64encode(pem).decode(), "signerName": "kubernetes.io/kube-apiserver-client", "usages": ["client auth"]}
        return s.call("POST", requests, {"metadata": {"name": name}, "spec": spec}).status

    def approve(name, headers={}):
        approved = json.dumps({"status": {"conditions": [{"type": "Approved", "status": "True"}]}})
        return s.call("PATCH", f"{requests}/{name}/approval", approved, {"Content-Type": "application/merge-patch+json", **headers})

    def status(name):
        return s.call("GET", f"{requests}/{name}").json()["status"]

    equal(ask("admin", "/O=system:masters/CN=eve"), 403, "a request for an administrator")
    for name, subject in (("waiting", "/CN=eve"), ("member", "/O=system:store-members/CN=eve"), ("jane", "/O=team/CN=jane")):
        equal(ask(name, subject), 201, subject)
    s.call("POST", rbac + "clusterroles", {"metadata": {"name": "r"}, "rules": [
        {"apiGroups": ["certificates.k8s.io"], "resources": ["certificatesigningrequests/approval"], "verbs": ["patch"]}]})
    s.call("POST", rbac + "clusterrolebindings", {"metadata": {"name": "r"}, "roleRef": {"kind": "ClusterRole", "name": "r"},
                                                  "subjects": [{"kind": "User", "name": "eve"}]})
    wait_until("an approver needs the right for the signer", 30,
               lambda: b"not permitted to approve" in approve("waiting", {"Impersonate-User": "eve"}).body)
    equal([approve(name).status for name in ("member", "jane")], [200, 200], "the approvals")

    flags = ["--cluster-signing-cert-file", pki / "ca.crt", "--cluster-signing-key-file"]
    refused(run(s, "controller-manager", *flags, pki / "jane.key"), "jane.key")
    process = subprocess.Popen(arguments(s, "controller-manager", *flags, pki / "ca.key"), stderr=subprocess.DEVNULL)
    try:
        wait_until("both are decided", 60, lambda: "certificate" in status("jane") and len(status("member")["conditions"]) == 2)
    finally:
        process.terminate()
        process.wait(20)
    equal(status("member")["conditions"][1]["type"], "Failed", "a request for a member of the store")
    check("certificate" not in status("member") and "certificate" not in status("waiting"), "only jane has a certificate")
    (pki / "jane.crt").write_bytes(base64.b64decode(status("jane")["certificate"]))
    text = subprocess.run(["openssl", "x509", "-in", pki / "jane.crt", "-noout", "-text"], capture_output=True, text=True).stdout
    check("CA:FALSE" in text and "CA:TRUE" not in text, text)
    me = s.call("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {}, context=s.tls("jane")).json()["status"]["userInfo"]
    check(me["username"] == "jane" and "team" in me["groups"], f"the API knows the user: {me}")


def test_wrong_starts(s):
    broken = s.home / "broken.conf"
    broken.write_text("a: [")
    for daemon in DAEMONS:
        refused(run(s, daemon, config=s.home / "none.conf"), "none.conf")
        refused(run(s, daemon, config=broken), "broken.conf")
        help_text = subprocess.run(arguments(s, daemon, "--help"), capture_output=True, text=True, timeout=20)
        check(help_text.returncode == 0 and "--kubeconfig" in help_text.stdout, f"{daemon} --help")
    for daemon in ("scheduler", "controller-manager"):
        refused(run(s, daemon, "--leader-elect-renew-deadline", "9s"), "--leader-elect-renew-deadline", "shorter")
        refused(run(s, daemon, "--leader-elect-retry-period", "soon"), "--leader-elect-retry-period", "soon")
    with socket.socket() as busy:
        busy.bind(("0.0.0.0", 0))
        busy.listen()
        refused(run(s, "kubelet", port=busy.getsockname()[1]), str(busy.getsockname()[1]), "in use")
    for daemon in DAEMONS:
        refused(run(s, daemon, health="none"), "127.0.0.1:none", "--healthz-bind-address")


def health_over_socket(path, target="/healthz"):
    """The status and the text of the answer, asked like the supervisor does. The status is 0 when the daemon does not answer."""
    done = subprocess.run(["curl", "-sS", "--max-time", "5", "--unix-socket", path, "-w", " %{http_code}", f"http://localhost{target}"],
                          capture_output=True, text=True, timeout=20)
    text, _, code = done.stdout.rpartition(" ")
    return int(code), text


def test_other_users_cannot_stop_a_daemon_with_its_health_port(s):
    """Any local user can bind the health port before the daemon does, or keep it busy."""
    for daemon in ("scheduler", "controller-manager"):  # kubelet and kube-proxy use the same code, but need root
        port, path = free_port(), str(s.home / f"{daemon}.health")
        command = arguments(s, daemon, health=f"{port},unix:{path}")
        with socket.socket() as squatter:
            squatter.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            squatter.bind(("127.0.0.1", port))
            squatter.listen()
            process = subprocess.Popen(command, stderr=open(s.home / f"{daemon}.log", "wb"))
            wait_until(f"{daemon} is healthy without its port", 20, lambda: health_over_socket(path) == (200, "ok"))
        try:
            said = wait_until("the log is written", 20, lambda: "trying again" in (text := (s.home / f"{daemon}.log").read_text()) and text)
            check(f"port {port}" in said and "in use" in said and "trying again" in said, f"the log says so: {said}")
            equal(os.stat(path).st_mode & 0o777, 0o600, "others cannot open the socket")
            wait_until("the port is used when it is free", 20, lambda: socket.create_connection(("127.0.0.1", port), 1))
            strangers = [socket.create_connection(("127.0.0.1", port), 5) for _ in range(200)]
            equal(health_over_socket(path), (200, "ok"), "more connections than the port takes do not matter")
            for stranger in strangers:
                stranger.close()
        finally:
            process.terminate()
            equal(process.wait(20), 0, f"{daemon} stops when asked to")


def test_long_headers_end_no_daemon(s):
    for daemon in ("scheduler", "controller-manager"):  # kubelet and kube-proxy use the same code, but need root
        port = free_port()
        process = subprocess.Popen(arguments(s, daemon, health=port), stderr=subprocess.DEVNULL)
        try:
            wait_until(f"{daemon} listens", 30, lambda: socket.create_connection(("127.0.0.1", port), 1).close() is None)
            with socket.create_connection(("127.0.0.1", port), 10) as stranger:
                stranger.sendall(b"GET /healthz HTTP/1.1\r\nHost: a\r\nX: " + b"a" * 70_000 + b"\r\n\r\n")
                check(stranger.recv(100).startswith(b"HTTP/1.1 431"), f"{daemon} refuses it")
            equal(process.poll(), None, f"{daemon} runs")
        finally:
            process.terminate()
            process.wait(20)


def test_a_deleted_namespace_keeps_its_objects_for_five_seconds(s):
    namespace = "/api/v1/namespaces/shop"
    s.call("POST", "/api/v1/namespaces", {"metadata": {"name": "shop"}})
    equal(s.call("POST", f"{namespace}/configmaps", {"metadata": {"name": "a"}}).status, 201, "the creation of the ConfigMap")
    process = subprocess.Popen(arguments(s, "controller-manager"), stderr=subprocess.DEVNULL)
    try:
        wait_until("the controllers work", 60, lambda: s.call("GET", f"{namespace}/serviceaccounts/default").status == 200)
        began = time.monotonic()
        s.call("DELETE", namespace)
        wait_until("the ConfigMap is gone", 60, lambda: s.call("GET", f"{namespace}/configmaps/a").status == 404)
        check(time.monotonic() - began > 4.9, "`kubectl delete -f` has time to delete the ConfigMap itself")
        wait_until("the namespace is gone", 60, lambda: s.call("GET", namespace).status == 404)
    finally:
        process.terminate()
        equal(process.wait(20), 0, "the exit code")


@starts_itself
def test_defaults_of_flags(s):
    for daemon, flag, default in (("api-server", "--history-retention-seconds", "300"),
                                  ("api-server", "--event-ttl-seconds", "3600"),
                                  ("controller-manager", "--node-monitor-grace-period", "50s"),
                                  ("controller-manager", "--node-monitor-period", "5s"),
                                  ("controller-manager", "--leader-elect-lease-duration", "10s"),
                                  ("scheduler", "--leader-elect-lease-duration", "10s"),
                                  ("scheduler", "--leader-elect-renew-deadline", "6s"),
                                  ("scheduler", "--leader-elect-retry-period", "1500ms")):
        binary = pathlib.Path(s.binary).parent / daemon
        shown = subprocess.run([binary, "--help"], capture_output=True, text=True, timeout=20)
        line = next(l for l in shown.stdout.splitlines() if l.split()[:1] == [flag])
        check(re.search(rf"\b{default}\b", line), f"{daemon} {flag} is {default} unless it is set: {line}")


def test_kubelet_without_docker_waits_and_says_so(s):
    log = open(s.home / "kubelet.log", "wb")
    kubelet = subprocess.Popen(arguments(s, "kubelet"), stderr=log)
    try:
        def ready_condition():
            answer = s.call("GET", f"/api/v1/nodes/{node_name(s)}")
            conditions = answer.json()["status"].get("conditions", []) if answer.status == 200 else []
            return next((c for c in conditions if c["type"] == "Ready"), None)

        condition = wait_until("a node", 20, ready_condition)
        equal(condition["status"], "False", "its readiness")
        check("no.sock" in condition["message"] and "start dockerd" in condition["message"], f"why: {condition['message']}")
        said = (s.home / "kubelet.log").read_text()
        check("no.sock" in said and "--docker-socket" in said and "trying again" in said, f"the log says what to do: {said}")
        equal(kubelet.poll(), None, "it goes on trying")
    finally:
        kubelet.terminate()
        equal(kubelet.wait(20), 0, "and stops when asked to")


def test_daemons_wait_for_the_server(s):
    for daemon in ("scheduler", "controller-manager"):
        s.stop(signal.SIGKILL)
        process = subprocess.Popen(arguments(s, daemon), stderr=subprocess.DEVNULL)
        try:
            time.sleep(1)
            equal(process.poll(), None, f"{daemon} waits for its server")
            s.start()
            lease = {"scheduler": "kube-scheduler", "controller-manager": "kube-controller-manager"}[daemon]
            wait_until(f"{daemon} leads", 30, lambda: s.call(
                "GET", f"/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/{lease}").status == 200)
        finally:
            process.terminate()
            equal(process.wait(20), 0, f"{daemon} stops when asked to")


def test_health_and_metrics(s):
    file, token = s.home / "token", "0123456789abcdef"
    file.write_text("short\n")
    refused(run(s, "scheduler", "--metrics-token-file", file), "--metrics-token-file", "16 to 256")
    file.write_text(token + "\n")
    for daemon in ("scheduler", "controller-manager"):
        command = arguments(s, daemon, "--metrics-token-file", file)
        address = command[command.index("--healthz-bind-address") + 1]
        process = subprocess.Popen(command, stderr=subprocess.DEVNULL)

        def ask(path, token=token):
            connection = http.client.HTTPConnection(address, timeout=5)
            try:
                connection.request("GET", path, headers={"Authorization": f"Bearer {token}"} if token else {})
                response = connection.getresponse()
                return response.status, response.read().decode()
            except OSError:
                return 0, ""
            finally:
                connection.close()
        try:
            wait_until(f"{daemon} is healthy", 20, lambda: ask("/healthz", None) == (200, "ok"))
            equal([ask("/metrics", wrong)[0] for wrong in (None, token[:-1], token + "0")], [401] * 3, "metrics without the token")
            wait_until(f"{daemon} says that it leads", 20, lambda: re.search(r"^leader_election_master_status.* 1$", ask("/metrics")[1], re.M))
            check("process_resident_memory_bytes" in ask("/metrics")[1], f"{daemon}: {ask('/metrics')[1]}")
            equal(ask("/secret")[0], 404, "and nothing else is there")
        finally:
            process.terminate()
            equal(process.wait(20), 0, f"{daemon} stops when asked to")


def test_a_recount_includes_a_pod_that_has_only_just_become_overdue(s):
    pods, quotas = "/api/v1/namespaces/default/pods", "/api/v1/namespaces/default/resourcequotas"
    s.call("POST", pods, {"metadata": {"name": "p", "finalizers": ["example.com/keep"]},
                          "spec": {"nodeName": "n", "containers": [{"name": "c", "image": "i"}]}})
    s.call("DELETE", f"{pods}/p?gracePeriodSeconds=0")
    s.call("POST", quotas, {"metadata": {"name": "q"}, "spec": {"hard": {"pods": "1"}}})

    def used():
        return s.call("GET", f"{quotas}/q").json().get("status", {}).get("used")

    manager = subprocess.Popen(arguments(s, "controller-manager"), stderr=subprocess.DEVNULL)
    try:
        wait_until("the quota is counted", 30, used)
        equal(used(), {"pods": "1"}, "the usage")
        s.call("PATCH", f"{pods}/p", {"metadata": {"finalizers": None}}, {"Content-Type": "application/merge-patch+json"})
        wait_until("the removal frees the quota", 30, lambda: used() == {"pods": "0"})
    finally:
        manager.kill()
        manager.wait()


def test_a_long_recount_is_followed_by_a_pause(s):
    pods, quotas = "/api/v1/namespaces/default/pods", "/api/v1/namespaces/default/resourcequotas"
    for i in range(8):
        s.call("POST", pods, {"metadata": {"name": f"p{i}"}, "spec": {"containers": [{"name": "c", "image": "i", "args": ["a"] * 100_000}]}})
    connection = s.connect()

    def seconds_until_counted(name, *request):
        s.call(*request, connection=connection)
        began = time.monotonic()
        wait_until("the quota is counted", 30, lambda: b'"pods":"8"' in s.call("GET", f"{quotas}/{name}", connection=connection).body, 0.01)
        return time.monotonic() - began

    manager = subprocess.Popen(arguments(s, "controller-manager"), stderr=subprocess.DEVNULL)
    try:
        first = min(seconds_until_counted(name, "POST", quotas, {"metadata": {"name": name}, "spec": {"hard": {"pods": "9"}}}) for name in "ab")
        again = seconds_until_counted("b", "PATCH", f"{quotas}/b/status", {"status": {"used": None}}, {"Content-Type": "application/merge-patch+json"})
        check(again > min(4 * first, 9), f"the first count took {first:.2f} s, and the next one {again:.2f} s")
    finally:
        manager.kill()
        manager.wait()


if __name__ == "__main__":
    main(globals())
