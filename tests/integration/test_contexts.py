#!/usr/bin/env python3
"""How coxctl connects: kubeconfigs, global flags, credential plugins, proxies, protected contexts, and plugins."""
import concurrent.futures
import contextlib
import http.server
import pty
import select
import socketserver
import termios
import threading

from server import *

MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\n"


def environment_of(s, **more):
    return {"PATH": os.environ["PATH"], "HOME": str(s.home), "KUBECONFIG": str(s.home / "config"), **{k: str(v) for k, v in more.items()}}


def line_of(s, arguments):
    return [str(a) for a in (pathlib.Path(s.binary).absolute().with_name("coxctl"), *arguments)]


def coxctl(s, *arguments, code=0, stdin="", before=(), **environment):
    """Returns stdout and then stderr."""
    done = subprocess.run([*before, *line_of(s, arguments)], capture_output=True, text=True, input=stdin, timeout=60, cwd="/",
                          env=environment_of(s, **environment))
    equal(done.returncode, code, f"coxctl {' '.join(map(str, arguments))}: {done.stdout}{done.stderr}: the exit code")
    return done.stdout + done.stderr


def has(text, *parts):
    for part in parts:
        check(part in text, f"{part!r} is missing in: {text}")


def on_terminal(s, arguments, question, answer, stdin=None):
    """Types the answer when the question appears. Returns the exit code and all that the terminal shows."""
    ours, theirs = pty.openpty()
    process = subprocess.Popen(line_of(s, arguments), stdin=theirs if stdin is None else subprocess.PIPE, stdout=theirs, stderr=theirs,
                               env=environment_of(s), start_new_session=True, preexec_fn=lambda: fcntl.ioctl(2, termios.TIOCSCTTY, 0))
    os.close(theirs)
    if stdin is not None:
        process.stdin.write(stdin.encode())
        process.stdin.close()
    seen = ""
    try:
        with contextlib.suppress(OSError):  # the read fails when the process has ended
            while select.select([ours], [], [], 30)[0]:
                seen += os.read(ours, 4096).decode()
                if answer is not None and question in seen:
                    os.write(ours, answer.encode() + b"\n")
                    answer = None
        return process.wait(5), seen
    finally:
        process.kill()
        os.close(ours)


ADMIN = {"client-certificate": "data/pki/admin-client.crt", "client-key": "data/pki/admin-client.key"}


def write_config(s, user=ADMIN, **cluster):
    """Writes a kubeconfig with the context `prod`. Its paths are relative to the file."""
    cluster = {"server": f"https://127.0.0.1:{s.port}", "certificate-authority": "data/pki/ca.crt",
               **{key.replace("_", "-"): value for key, value in cluster.items()}}
    (s.home / "config").write_text(json.dumps({
        "current-context": "prod", "contexts": [{"name": "prod", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": cluster}], "users": [{"name": "u", "user": user}]}))


def token_of(s, name):
    accounts = "/api/v1/namespaces/default/serviceaccounts"
    s.call("POST", accounts, {"metadata": {"name": name}})
    return s.call("POST", f"{accounts}/{name}/token", {"spec": {}}).json()["status"]["token"]


def write_program(path, text):
    path.parent.mkdir(exist_ok=True)
    path.write_text("#!/bin/sh\n" + text + "\n")
    path.chmod(0o755)


def plugin_user(s, *statuses, version="v1", before="", **more):
    """A user whose plugin prints the next status at each run, and the last one from then on. It notes its runs in the file `runs`."""
    version = "client.authentication.k8s.io/" + version
    (s.home / "answers").write_text("".join(json.dumps({"kind": "ExecCredential", "apiVersion": version, "status": x}) + "\n" for x in statuses))
    (s.home / "runs").write_text("")
    write_program(s.home / "bin/login", f'cd; {before}\necho "$1 $COLOUR $KUBERNETES_EXEC_INFO" >> runs\nhead -n $(wc -l < runs) answers | tail -n 1')
    return {"exec": {"apiVersion": version, "command": "bin/login", "interactiveMode": "IfAvailable", **more}}


def runs(s):
    return (s.home / "runs").read_text().splitlines()


@contextlib.contextmanager
def serving(server):
    server.daemon_threads = True
    server.handle_error = lambda *_: None
    threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
    try:
        yield server.server_address[1]
    finally:
        server.shutdown()
        server.server_close()


def gateway(s, decide, tls=True):
    """A server in front of the api-server. `decide` gets each request, and returns the path to pass on, or a status."""
    admin = s.tls()

    class Gateway(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            path = decide(self)
            answer = s.call("GET", path, headers={"Accept": self.headers["Accept"]}, context=admin) if isinstance(path, str) else None
            self.send_response_only(answer.status if answer else path)
            self.send_header("Retry-After", "0")
            self.send_header("Warning", '299 - "this is old"')
            self.end_headers()
            self.wfile.write(answer.body if answer else b"")

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Gateway)
    if tls:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(s.data / "pki/apiserver.crt", s.data / "pki/apiserver.key")
        server.socket = context.wrap_socket(server.socket, server_side=True)
    return serving(server)


def test_flags_replace_the_kubeconfig(s):
    pki, server, token = s.data / "pki", f"https://127.0.0.1:{s.port}", token_of(s, "robot")
    has(coxctl(s, "get", "ns", code=1), "no kubeconfig found")
    has(coxctl(s, "-s", server, "get", "ns", "--certificate-authority", pki / "ca.crt", "--client-certificate", pki / "admin-client.crt",
               "--client-key", pki / "admin-client.key"), "kube-system")
    has(coxctl(s, "-s", server, "get", "ns", "--token", token, code=1), "because of a certificate")
    has(coxctl(s, "-s", server, "get", "ns", "--token", token, "--insecure-skip-tls-verify", code=1), "default:robot")
    (s.home / "token").write_text(token + "\n")
    write_config(s, {"tokenFile": "token"})
    has(coxctl(s, "get", "ns", code=1), "default:robot")
    write_config(s, {**ADMIN, "as": "ann"})
    has(coxctl(s, "get", "ns", code=1), 'User "ann" cannot')
    has(coxctl(s, "--as", "bob", "get", "ns", code=1), 'User "bob" cannot')
    coxctl(s, "get", "--as-group", "system:masters", "ns")
    has(coxctl(s, "store", "--as=bob", "status", code=1), '"bob"')
    coxctl(s, "get", "ns", "--as-group", "system:masters", "--tls-server-name", "kubernetes.default")
    has(coxctl(s, "get", "ns", "--tls-server-name", "other.example", code=1), "because of a certificate")
    has(coxctl(s, "get", "ns", "--context", "prd", code=1), 'did you mean "prod"?')
    with socket.create_server(("127.0.0.1", 0)) as silent:
        has(coxctl(s, "get", "ns", "-s", f"http://127.0.0.1:{silent.getsockname()[1]}", "--request-timeout=50ms", code=1), "in time")
    has(coxctl(s, "--context", "prod", "cluster", "status", code=1), "uses no kubeconfig")
    has(coxctl(s, "options"), "--as-group", "--request-timeout")
    equal(coxctl(s, "help", "store", "status"), coxctl(s, "store", "status", "-h"), "the two ways to the help")
    check("--as-group" not in coxctl(s, "get", "-h") + coxctl(s, "-h"), "the help leaves rare flags to `options`")


def test_traces_hide_credentials_and_secrets(s):
    token = token_of(s, "robot")
    write_config(s, {**ADMIN, "token": token})
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {a: hunter2}\n"
    trace = coxctl(s, "apply", "-f", "-", "-v=10", stdin=secret + "---\n" + MAP % "visible") + coxctl(s, "-v", "10", "get", "secrets")
    has(trace, "< POST https://127.0.0.1", " 201 in ", "Authorization: <hidden>", '"name":"visible"')
    check(not any(word in trace for word in (token, "hunter2", "aHVudGVyMg")), f"the trace has no secret: {trace[-1500:]}")


def test_credential_plugins(s):
    certificate = {"clientCertificateData": (s.data / "pki/admin-client.crt").read_text(),
                   "clientKeyData": (s.data / "pki/admin-client.key").read_text()}
    write_config(s, plugin_user(s, certificate, before="cat", args=["a b"], env=[{"name": "COLOUR", "value": "red"}], provideClusterInfo=True))
    has(coxctl(s, "apply", "-f", "-", stdin=MAP % "m", COLOUR="blue"), "created")  # the plugin has not read the manifest
    [run] = runs(s)
    spec = json.loads(run.removeprefix("a b red "))["spec"]
    equal((spec["interactive"], spec["cluster"]["server"]), (False, f"https://127.0.0.1:{s.port}"), "what the plugin is told")
    coxctl(s, "store", "status")  # it opens a connection to each member
    equal(len(runs(s)), 2, "runs of the plugin after two commands")
    write_config(s, plugin_user(s, {"token": token_of(s, "robot")}, version="v1beta1", interactiveMode=""))
    has(coxctl(s, "get", "ns", code=1), "default:robot")
    has(coxctl(s, "doctor", "--cluster"), "You may not read everything")
    write_config(s, plugin_user(s, certificate, before='printf "Code? " >&2; read code; [ "$code" = 42 ] || exit 3', interactiveMode="Always"))
    equal(on_terminal(s, ["get", "ns"], "Code? ", "42")[0], 0, "the exit code after a login")
    has(on_terminal(s, ["get", "ns"], "Code? ", "41")[1], "failed with the exit code 3")
    has(coxctl(s, "get", "ns", code=1), "needs a terminal")
    for more, said in (({"command": "no-such-plugin", "installHint": "Ask Ann"}, "Ask Ann"), ({"before": "exec yes"}, "more than 1 MiB"),
                       ({}, "neither a token"), ({"version": "v1alpha1"}, "apiVersion must be")):
        write_config(s, plugin_user(s, {}, **more))
        has(coxctl(s, "get", "ns", code=1), said)
    write_config(s, plugin_user(s, {}))
    has(coxctl(s, "doctor", "--cluster", code=1), "cannot get your credentials")


def test_kuberc_gives_aliases_and_default_flags(s):
    write_config(s)
    coxctl(s, "apply", "-f", "-", stdin=MAP % "m")
    for line in ("aliases --name spaces --command get --prependarg ns --option output=name",
                 "defaults --command get --option output=json --option namespace=kube-system",
                 "defaults --command delete --option interactive=true"):
        has(coxctl(s, "kuberc", "set", "--section", *line.split()), f"Updated {s.home}/.kube/kuberc")
    equal((s.home / ".kube/kuberc").stat().st_mode & 0o777, 0o600, "the mode of the file")
    has(coxctl(s, "kuberc", "set", "--section", "defaults", "--command", "get", code=1), "--overwrite")
    equal(coxctl(s, "kuberc", "view", "-o", "jsonpath={.aliases[0].prependArgs[0]}"), "ns", "the stored alias")
    equal(coxctl(s, "spaces", "default"), "namespace/default\n", "the output of the alias")
    coxctl(s, "get", "cm", "m", code=1)
    has(coxctl(s, "-n", "default", "get", "cm", "m"), '"kind": "ConfigMap"')
    equal(coxctl(s, "get", "cm", "m", "-ndefault", "-oname"), "configmap/m\n", "the output with both flags")
    has(coxctl(s, "delete", "cm", "m", stdin="n\n"), "cancel")
    coxctl(s, "delete", "cm", "m", "--preview")
    has(coxctl(s, "delete", "cm", "m", "--yes", "--dry-run=server"), "deleted")
    coxctl(s, "kuberc", "set", "--section", "defaults", "--command", "create cm", "--option", "dry-run=client")
    has(coxctl(s, "create", "configmap", "x"), "dry run")
    has(coxctl(s, "kuberc", "set", "--section", "defaults", "--command", "top", "--policy", "DenyAll", code=1), "only valid")
    has(coxctl(s, "get", "cm", "m", KUBERC="off"), "NAME")
    has(coxctl(s, "get", "cm", "m", COXCTL_UI_CHILD=1), "NAME")
    has(coxctl(s, "get", "ns", "--kuberc", "/missing", code=1), "/missing", "KUBERC=off")
    coxctl(s, "kuberc", "set", "--section", "defaults", "--command", "get", "--option", "colours=1", "--overwrite")
    has(coxctl(s, "get", "ns", code=1), "has no flag --colours", ".kube/kuberc")


def test_kuberc_restricts_credential_plugins(s):
    write_config(s, plugin_user(s, {"token": token_of(s, "robot")}))
    write_program(s.home / "other/login", "exit 1")
    for policy, folder, is_allowed in (("DenyAll", "bin", False), ("Allowlist --allowlist-entry command=login", "other", False),
                                       ("Allowlist --allowlist-entry command=login", "bin", True),
                                       (f"Allowlist --allowlist-entry command=x,command={s.home}/bin/login", "other", True)):
        coxctl(s, "kuberc", "set", "--section", "credentialplugin", "--policy", *policy.split())
        said = coxctl(s, "get", "ns", code=1, PATH=f"{s.home / folder}:{os.environ['PATH']}")
        has(said, "default:robot" if is_allowed else "credentialPluginPolicy")
    (s.home / ".kube/kuberc").write_text("{")
    has(coxctl(s, "get", "ns", code=1), "KUBERC=off")
    equal(len(runs(s)), 2, "runs of the plugin")
    coxctl(s, "completion", "bash")
    coxctl(s, "get", "--help")
    (s.home / ".kube/kuberc").write_text("{apiVersion: kubectl.config.k8s.io/v1beta1, kind: Preference, colours: 1}")
    has(coxctl(s, "kuberc", "set", "--section", "credentialplugin", "--policy", "DenyAll", code=1), "would drop")


def test_credentials_are_renewed_during_a_command(s):
    seen = []

    def accept_each_old_token_once(request):
        seen.append(request.headers["Authorization"])
        return 401 if seen[-1] == "Bearer wrong" or seen.count("Bearer revoked") > 1 and seen[-1] == "Bearer revoked" else request.path

    with gateway(s, accept_each_old_token_once) as port:
        expired = {"token": "old", "expirationTimestamp": "2020-01-01T00:00:00Z"}
        write_config(s, plugin_user(s, expired, {"token": "revoked"}, {"token": "new"}), server=f"https://127.0.0.1:{port}")
        has(coxctl(s, "get", "ns", "default", "kube-system", "kube-public"), "kube-public")
        equal((seen[:4], len(runs(s))), (["Bearer old", "Bearer revoked", "Bearer revoked", "Bearer new"], 3), "the tokens and the logins")
        write_config(s, plugin_user(s, {"token": "wrong"}), server=f"https://127.0.0.1:{port}")
        coxctl(s, "api-versions", code=1)
        equal(len(runs(s)), 1, "logins when the server refuses a new token")


def test_servers_behind_gateways_and_proxies(s):
    seen = []

    def below_prefix(request):
        seen.append(request.headers["Authorization"])
        if len(seen) < 3:
            return 429  # the server is busy at first
        return request.path.removeprefix("/k8s/c-1") if request.path.startswith("/k8s/c-1/") else 404

    with gateway(s, below_prefix, tls=False) as port:
        write_config(s, {"token": "secret"}, server=f"http://127.0.0.1:{port}/k8s/c-1/")
        equal(coxctl(s, "get", "ns").count("Warning: this is old"), 1, "the number of warnings")
        has(coxctl(s, "get", "ns", "--warnings-as-errors", code=1), "kube-system", "error: 1 warning received")
        equal(set(seen), {None}, "the tokens that were sent without TLS")
    asked = []

    class Proxy(socketserver.StreamRequestHandler):
        def handle(self):
            asked.append("".join(line.decode() for line in iter(self.rfile.readline, b"\r\n")))
            with socket.create_connection(("127.0.0.1", s.port)) as far:
                self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
                while ready := select.select([far, self.request], [], [], 20)[0]:
                    if not (data := ready[0].recv(65536)):
                        break
                    (far if ready[0] is self.request else self.request).sendall(data)

    with serving(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Proxy)) as port:
        write_config(s, server="https://hidden.invalid:1", tls_server_name="localhost", proxy_url=f"http://ann:pw@127.0.0.1:{port}")
        has(coxctl(s, "get", "ns", NO_PROXY="*"), "kube-system")
        has(asked.pop(), "CONNECT hidden.invalid:1 ", "Proxy-Authorization: Basic YW5uOnB3")
        write_config(s, server="https://kubernetes.default")
        has(coxctl(s, "get", "ns", HTTPS_PROXY=f"127.0.0.1:{port}"), "kube-system")
        coxctl(s, "apply", "-f", "https://files.invalid/a.yaml", code=1, HTTPS_PROXY=f"127.0.0.1:{port}")  # it has the wrong certificate
        has(asked.pop(), "CONNECT files.invalid:443 ")
        asked.clear()
        write_config(s)
        coxctl(s, "get", "ns", HTTPS_PROXY=f"127.0.0.1:{port}")
        equal(asked, [], "the requests of the proxy for a loopback address")


def test_a_pod_uses_its_service_account(s):
    if subprocess.run(["unshare", "-rm", "true"], capture_output=True).returncode != 0:
        raise Skipped("no mount namespace can be made")
    account = s.home / "run/secrets/kubernetes.io/serviceaccount"
    account.mkdir(parents=True)
    shutil.copy(s.data / "pki/ca.crt", account)
    (account / "token").write_text(token_of(s, "robot"))
    (account / "namespace").write_text("shop")
    in_pod = {"before": ["unshare", "-rm", "sh", "-c", 'mount -n --bind ~/run /var/run && exec "$@"', "sh"],
              "KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": s.port}
    has(coxctl(s, "get", "pods", code=1, **in_pod), "default:robot", 'namespace "shop"')
    write_config(s)
    coxctl(s, "get", "pods", **in_pod)


def test_protected_contexts(s):
    def names():
        return {item["metadata"]["name"] for item in s.call("GET", MAPS).json()["items"]} - {"kube-root-ca.crt"}

    s.put_map("old", {})
    write_config(s)
    has(coxctl(s, "use", "--protect"), 'protected context "prod"')
    has(coxctl(s, "apply", "-f", "-", stdin=MAP % "a", code=1), "error: ", 'the context "prod" is protected', "--confirm-context=prod")
    for change in (["delete", "cm", "old"], ["label", "cm", "old", "a=b"], ["node", "token"]):
        has(coxctl(s, *change, code=1), "is protected")
    has(coxctl(s, "delete", "cm", "old", "--confirm-context=dev", code=1), 'but the context is "prod"')
    has(coxctl(s, "apply", "-f", "-", "--dry-run=server", stdin=MAP % "a"), "server dry run")
    has(coxctl(s, "label", "cm", "old", "a=b", "--dry-run=server"), "server dry run")
    two = MAP % "a" + "---\n" + MAP % "b"
    equal(on_terminal(s, ["apply", "-f", "-"], "to continue: ", "yes", stdin=two)[0], 1, "the exit code after a wrong name")
    equal(names(), {"old"}, "the ConfigMaps before any confirmation")
    code, shown = on_terminal(s, ["apply", "-f", "-"], "to continue: ", "prod", stdin=two)
    equal((code, shown.count("Type the name")), (0, 1), f"the exit code and the number of questions in: {shown}")
    coxctl(s, "delete", "cm", "old", "--confirm-context=prod")
    coxctl(s, "use", "prod", "--read-only")
    has(coxctl(s, "delete", "cm", "a", "--confirm-context=prod", code=1), "is read-only")
    has(coxctl(s, "auth", "can-i", "delete", "cm") + coxctl(s, "auth", "whoami"), "yes", "kubernetes-admin")
    equal(names(), {"a", "b"}, "the ConfigMaps")
    coxctl(s, "use", "--unprotect")
    coxctl(s, "delete", "cm", "a")


def test_use(s):
    write_config(s)
    coxctl(s, "config", "set-context", "arn:cluster/lab", "--cluster=c", "--user=u")
    for place, context, ns in (("/kube-system", "prod", "kube-system"), ("-", "prod", "default"), ("-", "prod", "kube-system"),
                               ("arn:cluster/lab", "arn:cluster/lab", "default"), ("arn:cluster/lab/kube-public", "arn:cluster/lab", "kube-public"),
                               ("prod", "prod", "kube-system"), ("-", "arn:cluster/lab", "kube-public")):
        has(coxctl(s, "use", place), f'context "{context}" with the namespace "{ns}"')
    has(coxctl(s, "get", "pods"), "kube-public")
    before = (s.home / "config").read_text()
    for typo, meant in (("prd", "prod"), ("prd/default", "prod"), ("arn:cluster/lb", "arn:cluster/lab"), ("prod/kube-sytem", "kube-system")):
        has(coxctl(s, "use", typo, code=1), f'did you mean "{meant}"?')
    equal((s.home / "config").read_text(), before, "the file after the typos")
    coxctl(s, "use", "prod/later", "--force")
    equal(coxctl(s, "use").splitlines()[2].split(), ["*", "prod", "later", f"https://127.0.0.1:{s.port}"], "the row of the current context")


@starts_itself
def test_config_changes_files_safely(s):
    first, second, real = s.home / "first", s.home / "second", s.home / "real"
    first.write_text("# my comment\ncurrent-context: b\n")
    real.write_text("future: 1\ncontexts: [{name: b, context: {cluster: c, colour: red}}]\n")
    second.symlink_to(real)
    both = {"KUBECONFIG": f"{s.home}/missing:{first}:{second}"}
    coxctl(s, "config", "set-context", "--current", "-n", "123", **both)
    has(real.read_text(), "future: 1", "colour: red", 'namespace: "123"')
    equal((second.is_symlink(), real.stat().st_mode & 0o777, first.read_text()[:4]), (True, 0o600, "# my"), "the link, the mode and the other file")
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda i: coxctl(s, "config", "set-credentials", f"u{i}", "--token=t", **both), range(8)))
    equal(first.read_text().count("token: t"), 8, "the users after parallel changes")
    equal(sorted(path.name for path in s.home.iterdir()), ["first", "real", "second"], "the files")
    (s.home / "second.lock").touch()
    has(coxctl(s, "config", "delete-user", "u1", code=1, **both), f"remove {second}.lock")
    has(coxctl(s, "config", "set-cluster", "c", code=1, KUBECONFIG="/dev/null"), "not a file that you may change")
    coxctl(s, "config", "set-cluster", "c", KUBECONFIG="")
    check((s.home / ".kube/config").is_file(), "the default file is created")


def test_reconcile_keeps_a_binding_that_it_cannot_replace(s):
    def binding(kind, role):
        return json.dumps({"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding", "metadata": {"name": "b"},
                           "roleRef": {"kind": kind, "name": role}, "subjects": [{"kind": "User", "name": "ann"}]})

    write_config(s)
    has(coxctl(s, "auth", "reconcile", "-f", "-", stdin=binding("ClusterRole", "admin")), "required create")
    check("required" not in coxctl(s, "auth", "reconcile", "-f", "-", stdin=binding("ClusterRole", "admin")), "the second run changes nothing")
    coxctl(s, "auth", "reconcile", "-f", "-", "--as=ann", stdin=binding("ClusterRole", "cluster-admin"), code=1)
    coxctl(s, "auth", "reconcile", "-f", "-", stdin=binding("Typo", "admin"), code=1)
    has(coxctl(s, "get", "rolebinding", "b"), "ClusterRole/admin")


def test_cluster_info_dump(s):
    write_config(s)
    token_of(s, "default")
    s.call("POST", "/api/v1/namespaces/default/pods", {"metadata": {"name": "web"}, "spec": {"containers": [{"name": "c", "image": "i"}]}})
    coxctl(s, "cluster-info", "dump", "-A", "--output-directory", s.home / "dump")
    equal(json.loads((s.home / "dump/default/pods.json").read_text())["items"][0]["metadata"]["name"], "web", "the pod in the dump")
    has((s.home / "dump/default/web/logs.txt").read_text(), "==== START logs for container c of pod default/web")
    has(coxctl(s, "cluster-info", "dump", "-o", "yaml"), "kind: NodeList", "---\n", "==== END logs")


@starts_itself
def test_plugins(s):
    for name in ("coxctl-hi", "kubectl-hi", "kubectl-hi-there", "kubectl-node_shell", "coxctl-version"):
        write_program(s.home / "bin" / name, 'echo "${0##*/}" "$@"; exit 7')
    path = f"{s.home}/bin"
    for words, said in ((["hi", "you", "--help"], "coxctl-hi you --help"), (["hi", "there", "a/b"], "kubectl-hi-there a/b"),
                        (["node-shell", "-n", "x"], "kubectl-node_shell -n x")):
        equal(coxctl(s, *words, code=7, PATH=path), said + "\n", "the plugin and its arguments")
    check("coxctl-version" not in coxctl(s, "version", "-h", PATH=path), "a plugin replaces no command")
    has(coxctl(s, "hi", code=1, PATH=path[1:]), "unknown command")  # the folder is relative
    has(coxctl(s, "plugin", "list", code=1, PATH=path), f"{path}/kubectl-hi-there\n", f"{path}/coxctl-hi runs instead", 'has the command "version"')


main(globals())
