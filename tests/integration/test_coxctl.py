#!/usr/bin/env python3
"""coxctl with a real api-server: it keeps changes of others, shows no secrets, and explains mistakes."""
import http.server
import pty
import select
import threading

from server import *

LAST = "kubectl.kubernetes.io/last-applied-configuration"


def run(s, *arguments, stdin=None, environment=None):
    binary = pathlib.Path(s.binary).with_name("coxctl")
    return subprocess.run([str(a) for a in (binary, *arguments)], capture_output=True, text=True, input=stdin, timeout=60,
                          env={**os.environ, "KUBECONFIG": str(s.data / "kubeconfig/admin.conf"), **(environment or {})})


def coxctl(s, *arguments, code=0, stdin=None):
    """Runs coxctl. Returns its stdout, or its stderr when `code` is an error."""
    done = run(s, *arguments, stdin=stdin)
    equal(done.returncode, code, f"coxctl {' '.join(map(str, arguments))}: {done.stdout}{done.stderr}: the exit code")
    return done.stdout if code == 0 else done.stderr


def config_map(name, metadata="", **data):
    lines = "".join(f"  {key}: '{value}'\n" for key, value in data.items())
    return f"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\n{metadata}data:\n{lines}"


def data_of(s, name, ns="default"):
    return s.call("GET", f"/api/v1/namespaces/{ns}/configmaps/{name}").json().get("data")


def test_api_versions(s):
    groups = s.call("GET", "/apis").json()["groups"]
    served = ["v1", *(version["groupVersion"] for group in groups for version in group["versions"])]
    equal(coxctl(s, "api-versions").splitlines(), sorted(served), "all versions of all groups")


@starts_itself
def test_man_pages_have_no_warnings(s):
    coxctl(s, "manual", s.home / "man1")
    pages = sorted((s.home / "man1").iterdir())
    check({"coxctl.1", "coxctl-get.1", "coxctl-store-snapshot-save.1"} <= {page.name for page in pages}, f"the pages: {pages}")
    (s.home / "all.1").write_text("".join(page.read_text() for page in pages))  # one run of man is much faster than fifty
    shown = subprocess.run(["man", "--warnings=w", "-l", s.home / "all.1"], capture_output=True, text=True,
                           env={**os.environ, "LC_ALL": "C.UTF-8", "MANWIDTH": "80"})
    equal(shown.stderr, "", "the warnings of man")
    check("coxctl store snapshot save /backup/cluster-$(date +%F).snap" in shown.stdout, "an example can be copied")
    check("cannot" in coxctl(s, "manual", s.home / "all.1", code=1), "a file is not a folder")


def after_typing(command, environment, keys):
    """Types a line into an interactive shell, and returns the line as it is after its completion."""
    ours, theirs = pty.openpty()
    shell = subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=theirs, env=environment, start_new_session=True)
    seen = b""
    try:
        for line, end in ((b"", b"ready>"), (keys.encode() + b"\x01printf '%s ' \\< \x05 \\>\n", b"> ")):
            os.write(ours, line)
            while end not in seen.rpartition(b"\n< " if line else b"\0")[2] or (line and b"\n< " not in seen):
                check(select.select([ours], [], [], 20)[0], f"{command[0]} has printed: {seen}")
                seen += os.read(ours, 4096).replace(b"\r< ", b"\n< ")
        return seen.rpartition(b"\n< ")[2].partition(b" >")[0].decode()
    finally:
        shell.kill()
        shell.wait()
        os.close(ours)
        os.close(theirs)


def test_installed_completions_work_at_the_first_tab(s):
    (s.home / "completions").mkdir()
    (s.home / "completions/coxctl").write_text(coxctl(s, "completion", "bash"))
    (s.home / "completions/_coxctl").write_text(coxctl(s, "completion", "zsh"))
    (s.home / ".bashrc").write_text("source /usr/share/bash-completion/bash_completion; PS1='ready>'")
    (s.home / ".zshrc").write_text("fpath=(~/completions $fpath); autoload compinit; compinit -u; bindkey -e; PS1='ready>'")
    environment = {"HOME": str(s.home), "BASH_COMPLETION_USER_DIR": str(s.home), "TERM": "dumb", "KUBECONFIG": str(s.data / "kubeconfig/admin.conf"),
                   "PATH": f"{pathlib.Path(s.binary).absolute().parent}:{os.environ['PATH']}"}
    for shell in (["bash", "-i"], ["zsh", "--no-globalrcs", "-i"]):
        equal(after_typing(shell, environment, "coxctl desc\tnamespaces kube-sy\t--kubec\t"),
              "coxctl describe namespaces kube-system --kubeconfig", shell[0])


def test_apply_loses_no_change_of_others(s):
    coxctl(s, "apply", "-f", "-", stdin=config_map("m", a=1, b=1))
    mine = coxctl(s, "get", "cm", "m", "-o", "yaml")
    s.call("PATCH", MAPS + "/m", json.dumps({"data": {"b": "theirs"}}), {"Content-Type": "application/merge-patch+json"})
    said = coxctl(s, "apply", "-f", "-", code=1, stdin=mine.replace('a: "1"', 'a: "2"'))
    check("Conflict" in said and "modified" in said, f"a file from before the other's change: {said}")
    equal(data_of(s, "m"), {"a": "1", "b": "theirs"}, "the other's change")
    # A file with the newest resourceVersion is accepted. A file without a version changes only the fields that it has.
    newest = coxctl(s, "get", "cm", "m", "-o", "yaml")
    check("configured" in coxctl(s, "apply", "-f", "-", stdin=newest.replace('a: "1"', 'a: "2"')), "a fresh file")
    coxctl(s, "apply", "-f", "-", stdin=config_map("m", a=3))
    equal(data_of(s, "m")["a"], "3", "a file without a version")


def test_apply_on_the_server_stops_at_fields_of_others(s):
    def apply(*flags, code=0, **data):
        return coxctl(s, "apply", "--server-side", *flags, "-f", "-", code=code, stdin=config_map("m", **data))

    check("configmap/m serverside-applied" in apply(a=1, b=1), "a new object")
    said = apply("--field-manager=other", a=2, code=1)
    check('conflict with "kubectl": .data.a' in said and "--force-conflicts" in said, said)
    apply("--field-manager=other", "--force-conflicts", a=2)
    apply(c=1)
    equal(data_of(s, "m"), {"a": "2", "c": "1"}, "the fields of both managers")
    check("managedFields" not in coxctl(s, "get", "cm", "-o", "yaml"), "managers are hidden")
    check("manager: other" in coxctl(s, "get", "cm", "m", "-o", "yaml", "--show-managed-fields"), "managers are shown")


def test_apply_merges_lists_as_the_server_says_and_asks_it_once(s):
    def services(protocol):
        return "---\n".join(f"apiVersion: v1\nkind: Service\nmetadata: {{name: s{n}}}\nspec:\n  ports: [{{port: 80, name: {protocol}}}]\n"
                            for n in range(10))

    def requests_without_a_kind():
        lines = s.call("GET", "/metrics").body.decode().splitlines()
        return sum(int(line.split()[-1]) for line in lines if line.startswith('apiserver_request_total{verb="other"'))
    coxctl(s, "apply", "-f", "-", stdin=services("http"))
    s.call("PATCH", "/api/v1/namespaces/default/services/s1", json.dumps({"spec": {"ports": [{"port": 81, "name": "theirs"}]}}),
           {"Content-Type": "application/strategic-merge-patch+json"})
    before = requests_without_a_kind()
    equal(coxctl(s, "apply", "-f", "-", stdin=services("web")).count("configured"), 10, "changed Services")
    equal(requests_without_a_kind() - before, 4, "the metrics, /api, /apis and the OpenAPI document")
    ports = s.call("GET", "/api/v1/namespaces/default/services/s1").json()["spec"]["ports"]
    equal(sorted(port["name"] for port in ports), ["theirs", "web"], "a port of another client stays")


def test_apply_goes_where_it_was_sent(s):
    for name in ("one", "two"):
        coxctl(s, "apply", "-f", "-", stdin=f"apiVersion: v1\nkind: Namespace\nmetadata: {{name: {name}}}\n")
    text = config_map("m", "  namespace: two\n", a=1)
    said = coxctl(s, "apply", "-n", "one", "-f", "-", code=1, stdin=text)
    check('"two"' in said and '"one"' in said, f"both namespaces are named: {said}")
    equal(data_of(s, "m", "two"), None, "nothing was written")
    coxctl(s, "apply", "-f", "-", stdin=text)
    coxctl(s, "delete", "-n", "one", "-f", "-", code=1, stdin=text)
    equal(data_of(s, "m", "two"), {"a": "1"}, "nothing was deleted")


def test_apply_after_another_tool_changes_nothing(s):
    coxctl(s, "apply", "-f", "-", stdin=config_map("m", b=1, a="<&>"))
    live = s.call("GET", MAPS + "/m").json()
    equal(live["metadata"]["annotations"][LAST],
          '{"apiVersion":"v1","data":{"a":"\\u003c\\u0026\\u003e","b":"1"},"kind":"ConfigMap",'
          '"metadata":{"annotations":{},"name":"m","namespace":"default"}}\n', "the annotation, as kubectl writes it")
    again = coxctl(s, "apply", "-f", "-", stdin=config_map("m", a="<&>", b=1))
    check("unchanged" in again, again)


def test_create_opens_the_editor_again_after_a_refusal(s):
    editor = "sed -i -e s/name:.Bad/name:\\ good/ -e s/name:.first/name:\\ Bad/"
    done = run(s, "create", "--edit", "-f", "-", stdin=config_map("first", a="1"), environment={"KUBE_EDITOR": editor})
    equal((done.returncode, done.stdout), (0, "configmap/good created\n"), done.stderr)
    check('"Bad" is invalid' in done.stderr, f"the refusal is shown: {done.stderr}")


def test_record_keeps_values_out_of_a_secret_and_survives_a_missing_permission(s):
    cause = "jsonpath={.metadata.annotations.kubernetes\\.io/change-cause}"
    coxctl(s, "create", "secret", "generic", "db")
    equal(coxctl(s, "-n", "default", "patch", "secret", "db", "-p", "stringData: {a: b}", "--record", "-o", cause), "coxctl patch", "a patch")
    equal(coxctl(s, "annotate", "secret", "db", "kubernetes.io/change-cause=mine", "--record", "-o", cause), "mine", "the user's own cause")
    coxctl(s, "create", "deployment", "web", "--image=i")
    coxctl(s, "create", "role", "r", "--verb=get,patch", "--resource=deployments/scale")
    coxctl(s, "create", "role", "g", "--verb=get", "--resource=deployments")
    for role in "rg":
        coxctl(s, "create", "rolebinding", role, "--role", role, "--user=sam")
    scale = ("scale", "deploy/web", "--replicas=2", "--as=sam")
    wait_until("the roles apply", 30, lambda: run(s, *scale).returncode == 0)
    done = run(s, *scale, "--record")
    check(done.returncode == 0 and "not recorded" in done.stderr, done.stderr)


def test_dry_runs(s):
    for how, said in (("client", "(dry run)"), ("server", "(server dry run)")):
        check(said in coxctl(s, "apply", f"--dry-run={how}", "-f", "-", stdin=config_map("m", a=1)), how)
        equal(s.call("GET", MAPS + "/m").status, 404, f"--dry-run={how} writes nothing")
    coxctl(s, "apply", "--dry-run=maybe", "-f", "-", code=1, stdin=config_map("m", a=1))


def test_files(s):
    one, two = s.home / "one.yaml", s.home / "two.json"
    one.write_text("---# Source: a chart\n" + config_map("one", mode="x").replace("'x'", "'0777'") + "---# next\n" + config_map("three", a=1))
    two.write_text(json.dumps({"apiVersion": "v1", "kind": "ConfigMapList", "items": [
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "two"}}]}))
    equal(coxctl(s, "apply", "-f", f"{one},{two}").count("created"), 3, "all objects of two files")
    names = coxctl(s, "get", "-f", f"{one},{two}", "-o", "name").split()
    equal(names, ["configmap/one", "configmap/three", "configmap/two"], "get -f")
    check("No such file" in coxctl(s, "apply", "-f", s.home / "nothing", code=1), "a missing file")
    twice = run(s, "apply", "-f", "-", stdin=config_map("four", a=1) + "  a: '2'\n")
    check(twice.returncode == 0 and "data.a is written twice" in twice.stderr, f"a field that is lost: {twice.stderr}")


def test_files_in_all_forms_that_kubectl_reads(s):
    """Separators with comments, CRLF, a byte order mark, lists, JSON objects one after another, and scalars of YAML 1.1."""
    one = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"%s"}}'
    texts = (config_map("f1") + "---# Source: x\n" + config_map("f2"), "\ufeff" + config_map("f1", a="=").replace("\n", "\r\n"),
             f"apiVersion: v1\nkind: List\nitems: [{one % 'f1'}, {one % 'f2'}]\n", 'apiVersion: v1\nkind: ConfigMapList\nitems: [metadata: {name: f1}]\n',
             one % "f1" + one % "f2" + "\n" + one % "f3")
    for text, count in zip(texts, (2, 1, 2, 1, 3)):
        equal(len(coxctl(s, "apply", "--dry-run=server", "-f", "-", stdin=text).splitlines()), count, f"objects in {text!r}")
    coxctl(s, "apply", "-f", "-", stdin="apiVersion: v1\nkind: Pod\nmetadata: {name: f}\nspec:\n  nodeName: none\n  volumes: [{name: v, emptyDir: {}}, "
           "{name: c, configMap: {name: a, defaultMode: 0640, optional: yes}}]\n  containers:\n  - name: c\n    image: a\n    args:\n    - =\n")
    spec = s.call("GET", "/api/v1/namespaces/default/pods/f").json()["spec"]
    equal((spec["containers"][0]["args"], spec["volumes"][1]["configMap"]["defaultMode"]), (["="], 0o640), "an equals sign and an octal number")


def test_component_statuses_are_printed(s):
    rows = [line.split()[:3] for line in coxctl(s, "get", "cs").splitlines()]
    for row in (["NAME", "STATUS", "MESSAGE"], ["etcd-0", "Healthy", "ok"], ["scheduler", "Unhealthy", "the"]):
        check(row in rows, f"{row} in {rows}")


def test_describe_shows_no_secret_and_obeys_no_escape(s):
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {password: hunter3}\n"
    coxctl(s, "apply", "-f", "-", stdin=secret)
    text = coxctl(s, "describe", "secret", "s")
    check("password:  7 bytes" in text and "hunter3" not in text and "last-applied" not in text, text)
    s.put_map("s", {})
    event = {"metadata": {"name": "e"}, "involvedObject": {"kind": "ConfigMap", "name": "s", "namespace": "default"},
             "type": "Normal", "reason": "Odd", "message": "\x1b]0;title\x07\x1b[2Jgone\rfake\x9b31m"}
    equal(s.call("POST", "/api/v1/namespaces/default/events", event).status, 201, "an event with escapes")
    event["metadata"]["name"], event["involvedObject"]["uid"] = "f", s.call("GET", "/api/v1/namespaces/default/configmaps/s").json()["metadata"]["uid"]
    s.call("POST", "/api/v1/namespaces/default/events", event)
    for command in (("get", "events"), ("describe", "configmap", "s"), ("get", "events", "-o", "yaml"), ("get", "events", "-o", "json"),
                    ("get", "events", "-o", "custom-columns=M:.message")):
        shown = coxctl(s, *command)
        check("gone" in shown, f"{command}: the message is there: {shown}")
        check(not any(c in shown for c in "\x1b\x07\r\x9b"), f"{command}: {shown!r}")


def test_watch_shows_changes(s):
    s.put_map("a", {"k": "1"})
    binary = pathlib.Path(s.binary).with_name("coxctl")
    watch = subprocess.Popen([binary, "--kubeconfig", s.data / "kubeconfig/admin.conf", "get", "cm", "-w"], stdout=subprocess.PIPE, text=True)
    try:
        lines = []
        reader = threading.Thread(target=lambda: lines.extend(iter(watch.stdout.readline, "")), daemon=True)
        reader.start()
        wait_until("the first line", 30, lambda: any(line.startswith("a ") for line in lines))
        s.put_map("b", {"k": "1", "l": "2"})
        wait_until("a change is shown", 30, lambda: any(line.startswith("b ") and line.split()[1] == "2" for line in lines))
        equal(sum(line.startswith("NAME") for line in lines), 1, f"one header: {lines}")
    finally:
        watch.kill()
        watch.wait()


def test_lists_are_as_kubectl_writes_them(s):
    s.put_map("b", {"k": "2"})
    s.put_map("a", {"k": "10"})
    text = coxctl(s, "get", "cm", "a", "b", "-o", "yaml")
    check(text.startswith("apiVersion: v1\nitems:\n- apiVersion: v1\n  data:\n    k: \"10\"\n  kind: ConfigMap\n"), text)
    check(text.endswith('kind: List\nmetadata:\n  resourceVersion: ""\n'), text)
    equal(coxctl(s, "apply", "-f", "-", "--dry-run=server", stdin=text).count("configured"), 2, "it can be applied")
    equal(json.loads(coxctl(s, "get", "cm", "-o", "json"))["kind"], "List", "the kind")
    equal(coxctl(s, "get", "cm", "a", "b", "--sort-by=.data.k", "--no-headers", "-o", "custom-columns=N:.metadata.name"), "b\na\n", "by number")
    equal([line.split()[0] for line in coxctl(s, "get", "cm", "a", "b", "--sort-by=.data.k").splitlines()], ["NAME", "b", "a"], "a table")
    s.call("PATCH", MAPS + "/a", json.dumps({"metadata": {"labels": {"x.io/app": "web"}}}), {"Content-Type": "application/merge-patch+json"})
    equal([line.split()[-1] for line in coxctl(s, "get", "cm", "a", "-L", "x.io/app").splitlines()], ["APP", "web"], "-L")
    equal(coxctl(s, "get", "cm", "nothing", "--ignore-not-found"), "", "--ignore-not-found")


def test_describe_node(s):
    node = {"metadata": {"name": "n1"}, "status": {"allocatable": {"cpu": "2", "memory": "1Gi", "pods": "10"}}}
    s.call("POST", "/api/v1/nodes", node)
    s.call("PATCH", "/api/v1/nodes/n1/status", json.dumps({"status": node["status"]}), {"Content-Type": "application/merge-patch+json"})
    pod = {"metadata": {"name": "web"}, "spec": {"nodeName": "n1", "containers": [
        {"name": "c", "image": "i", "resources": {"requests": {"cpu": "500m"}}}]}}
    equal(s.call("POST", "/api/v1/namespaces/default/pods", pod).status, 201, "a pod")
    text = coxctl(s, "describe", "node", "n1")
    check("(1 in total)" in text and "500m (25%)" in text, text)


def test_delete_takes_only_what_was_meant(s):
    s.put_map("keep", {})
    s.put_map("go", {})
    for wrong in (["cm", "keep", "-l", "a=b"], ["cm", "--all", "-l", "a=b"], ["cm", "keep", "--all"], ["cm"]):
        coxctl(s, "delete", *wrong, code=1)
    coxctl(s, "delete", "cm", "go", "--timeout=5s", "--now")
    equal((s.call("GET", MAPS + "/keep").status, s.call("GET", MAPS + "/go").status), (200, 404), "only one is gone")
    s.call("PATCH", MAPS + "/keep", json.dumps({"metadata": {"finalizers": ["x.io/y"]}}), {"Content-Type": "application/merge-patch+json"})
    check("x.io/y" in coxctl(s, "delete", "cm", "keep", "--timeout=1s", code=1), "the finalizer is named")


def test_contexts_and_kubeconfigs(s):
    import re
    admin = (s.data / "kubeconfig/admin.conf").read_text()
    name = re.search(r'current-context: "?([^"\n]+)', admin).group(1)
    two = s.home / "two.conf"
    two.write_text(admin.replace("current-context:", "current-context: other #"))
    coxctl(s, "--kubeconfig", two, "--context", name, "get", "ns")
    check("other" in coxctl(s, "--kubeconfig", two, "get", "ns", code=1), "the missing context is named")
    file = s.home / "file"
    file.write_text("text")
    done = run(s, "get", "pods", environment={"KUBECONFIG": str(file)})
    check(str(file) in done.stderr and "not a kubeconfig" in done.stderr, f"a file that is not a kubeconfig: {done.stderr}")


class Pods(http.server.BaseHTTPRequestHandler):
    """Answers like an api-server that has two pods with logs."""
    asked = []

    def do_GET(self):
        path, _, query = self.path.partition("?")
        self.asked.append(self.path)
        pods = [{"kind": "Pod", "metadata": {"name": n}, "spec": {"nodeName": "n", "containers": [{"name": "c"}, {"name": "d"}]}} for n in ("a", "b")]
        if path.endswith("/log"):
            container = query.split("container=")[1]
            status, body = 200, f"\x1b[1m{path.split('/')[-2]} {container}\x1b[0m\nno end of line".encode()
        elif path.endswith("/pods"):
            status, body = 200, json.dumps({"kind": "PodList", "items": pods}).encode()
        elif path.endswith("/pods/a"):
            status, body = 200, json.dumps(pods[0]).encode()
        else:
            status, body = 404, json.dumps({"kind": "Status", "reason": "NotFound", "message": "not found"}).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@starts_itself
def test_logs(s):
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Pods)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    config = s.home / "fake.conf"
    config.write_text(f"current-context: c\ncontexts: [{{name: c, context: {{cluster: k}}}}]\n"
                      f"clusters: [{{name: k, cluster: {{server: 'http://127.0.0.1:{server.server_port}'}}}}]\n")

    def logs(*arguments):
        return run(s, "logs", *arguments, environment={"KUBECONFIG": str(config)})
    one = logs("a", "--tail=3")
    equal(one.stdout, "\x1b[1ma c\x1b[0m\nno end of line", "as the container wrote it")
    check('Defaulted container "c" out of: c, d' in one.stderr and "tailLines=3" in Pods.asked[-1], f"{one.stderr} {Pods.asked}")
    check("a d" in logs("a", "d").stdout, "a container by name")
    for more in ((), ("-f",)):
        lines = logs("-l", "x=y", "--all-containers", "--prefix", *more).stdout.splitlines()
        equal(sorted(line for line in lines if "no end" in line), [f"[pod/{p}/{c}] no end of line" for p in "ab" for c in "cd"], f"all {more}")
    check("labelSelector=x%3Dy" in " ".join(Pods.asked), "the selector is sent")
    equal(logs("nothing").returncode, 1, "a pod that is not there")
    equal(logs("a", "-c", "e").returncode, 1, "a container that is not there")
    server.shutdown()


def test_logs_of_a_workload(s):
    spec = {"containers": [{"name": "c", "image": "i"}]}
    for name in ("a", "b"):
        s.call("POST", "/api/v1/namespaces/default/pods", {"metadata": {"name": name, "labels": {"app": "web"}}, "spec": spec})
    selector = {"matchLabels": {"app": "web"}}
    deployment = {"metadata": {"name": "web"}, "spec": {"selector": selector, "template": {"metadata": {"labels": {"app": "web"}}, "spec": spec}}}
    equal(s.call("POST", "/apis/apps/v1/namespaces/default/deployments", deployment).status, 201, "a Deployment")
    # No node runs the pods, so they have no logs. The test checks only which pod is requested.
    said = run(s, "logs", "deploy/web").stderr
    check("Found 2 pods, using pod/a" in said, said)
    check("selects no pods" in coxctl(s, "logs", "ns/default", code=1), "a kind without pods")


@starts_itself
def test_wrong_use_is_explained(s):
    rows = [(["gte", "pods"], 'did you mean "get"?'), (["rollout", "stauts"], 'did you mean "status"?'),
            (["get", "pods", "--namspace=x"], 'did you mean "--namespace"?'),
            (["get", "pods", "-o", "xml"], "no output format"),
            (["--bogus", "x", "get", "pods"], "unknown flag --bogus"), (["--profile=x"], "kubectl has the flag --profile"),
            (["logs"], "name one pod"), (["scale", "deploy/x", "--replica=3"], 'did you mean "--replicas"?'), ([], "")]
    for arguments, said in rows:
        done = run(s, *arguments)
        equal((done.returncode, done.stdout), (1, ""), f"{arguments}: exit code and stdout: {done.stderr}")
        check(done.stderr.startswith("error: ") and said in done.stderr, f"{arguments}: {done.stderr}")
    helps = {c: run(s, c, "-h").stdout for c in ("get", "logs", "scale")}
    check("logs deployment/web" in helps["logs"] and "coxctl apply" not in helps["get"], "examples of its own under each command")


def test_describe_node_ignores_the_events_of_tenants(s):
    s.call("POST", "/api/v1/nodes", {"metadata": {"name": "n"}})
    for reason, namespace in (("Genuine", ""), ("Forged", "kube-public")):
        event = {"metadata": {"name": "e"}, "reason": reason, "involvedObject": {"kind": "Node", "name": "n", "namespace": namespace}}
        equal(s.call("POST", f"/api/v1/namespaces/{namespace or 'default'}/events", event).status, 201, reason)
    command = [pathlib.Path(s.binary).with_name("coxctl"), "describe", "node", "n", "--kubeconfig", s.data / "kubeconfig/admin.conf"]
    text = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    equal(("Genuine" in text, "Forged" in text), (True, False), "the events")


main(globals())
