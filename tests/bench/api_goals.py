#!/usr/bin/env python3
"""Measures the api-server of BUILD_DIR, and other servers in turn, on the work for which docs/benchmarks.md has goals.

usage: api_goals.py BUILD_DIR [--quick] [--rounds N] [--only REGEX] [--definitions FILE] [NAME=PROGRAM...]

PROGRAM and the table are as in compare.py. The client is an ordinary user with a ClusterRole. Each group of measurements gets
a new server with an empty store. A kube-apiserver gets a tenth of the requests for rates, and skips the two largest groups.
The brackets show a 95 % confidence interval of the median, or the range of fewer than nine measurements.
"""
import argparse
import base64
import contextlib
import json
import math
import os
import pathlib
import re
import statistics
import struct
import subprocess
import time

from compare import KUBECONFIG, KubeApiserver
from processes import Server, check, free_port, wait_until
from sample_definitions import sample_specs

CORE = "/api/v1/namespaces/default"
RBAC = "/apis/rbac.authorization.k8s.io/v1"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
TURN = 400  # requests; the speed of a shared machine changes within a tenth of a second
NEW_MAPS = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}
PROBE = {"metadata": {"name": "probe"}, "data": {"a": "b"}}
CONTAINER = {"name": "c", "image": "k8s.gcr.io/pause:3.2", "resources": {"requests": {"cpu": "10m", "memory": "16Mi"}}}


def named(name, **members):
    return {"metadata": {"name": name, "labels": {"app": "bench"}}, **members}


def map_creation(prefix):
    return "POST", f"{CORE}/configmaps", named(f"{prefix}-@", data={"payload": "x" * 1024})


def exact_cpu_seconds(process):
    """Reads the clock that clock_getcpuclockid() would return. The steps of 10 ms in /proc are too coarse for short turns."""
    return time.clock_gettime(~process.pid << 3 | 2)


def interval_of_median(numbers):
    """Returns a 95 % confidence interval that assumes no distribution. For fewer than nine numbers, it is their range."""
    ordered, count = sorted(numbers), len(numbers)
    outside = 0
    while 40 * sum(math.comb(count, below) for below in range(outside + 2)) <= 2 ** count:
        outside += 1
    return ordered[outside], ordered[-1 - outside]


class Bench:
    """A running server and its ordinary user."""

    def __init__(self, options, server):
        self.options, self.server, self.connection = options, server, None
        self.is_peer = isinstance(server, KubeApiserver)
        pki = server.data / "pki"
        ca = "client-ca" if (pki / "client-ca.crt").exists() else "ca"
        subprocess.run(f"openssl req -x509 -CA {ca}.crt -CAkey {ca}.key -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes "
                       "-subj /CN=jane -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=clientAuth "
                       "-keyout jane.key -out jane.crt".split(), cwd=pki, check=True, capture_output=True)
        self.kubeconfig = server.home / "jane.conf"
        self.kubeconfig.write_text(KUBECONFIG.format(port=server.port, pki=pki).replace("admin-client", "jane"))
        self.create(f"{RBAC}/clusterroles", named("jane", rules=[{"apiGroups": ["*"], "verbs": ["*"], "resources": [
            "configmaps", "pods", "deployments", "customresourcedefinitions"]}]))
        self.create(f"{RBAC}/clusterrolebindings", named("jane", roleRef={"kind": "ClusterRole", "name": "jane"},
                                                         subjects=[{"kind": "User", "name": "jane"}]))
        self.create(f"{CORE}/serviceaccounts", named("default"))
        wait_until("the role is in effect", 30,
                   lambda: server.call("GET", f"{CORE}/pods", context=server.tls("jane")).status == 200, 0.02)

    def call(self, *request):
        """Sends a request as the administrator, on a connection that stays open."""
        self.connection = self.connection or self.server.connect()
        return self.server.call(*request, connection=self.connection)

    def create(self, path, body):
        answer = self.server.call("POST", path, body)
        check(answer.status in (201, 409), f"{path}: {answer.body}")

    def size(self, count):
        return max(count // 500, 3) if self.options.quick else count

    def client(self, count, method, path, body=None, *flags):
        return [self.options.build / "bin/repeat_request", "--kubeconfig", self.kubeconfig, "--count", str(count), "--method", method,
                "--path", path, *(["--body", json.dumps(body, separators=(",", ":"))] if body else []), *flags]

    def seconds(self, count, *request):
        return float(subprocess.check_output(self.client(count, *request), timeout=600))

    def cpu_seconds(self):
        return exact_cpu_seconds(self.server.process) + (exact_cpu_seconds(self.server.etcd) if self.is_peer else 0)

    def rate(self, count, *request):
        """Returns the requests per second, and the microseconds of CPU time that the server and its etcd need for one."""
        count = self.size(count // 10 if self.is_peer else count)
        before = self.cpu_seconds()
        return count / self.seconds(count, *request), (self.cpu_seconds() - before) / count * 1e6

    @contextlib.contextmanager
    def turns_of_maps(self):
        """Gives a function that creates TURN ConfigMaps on connections that stay open, and returns the seconds for that."""
        command = self.client(self.size(TURN), *map_creation("turn"), "--turns")
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as client:
            def turn():
                client.stdin.write(b".")
                return float(client.stdout.readline())
            turn()
            yield turn

    def list_ms(self, path, count):
        return self.seconds(count, "GET", path, None, "--connections", "1") / count * 1000

    def memory_kib(self):
        return int(re.search(r"VmRSS:\s*(\d+)", pathlib.Path(f"/proc/{self.server.process.pid}/status").read_text())[1])

    def create_maps(self, prefix, count):
        return self.rate(count, *map_creation(prefix))


def set_quota(b):
    hard = {"count/configmaps": "1M"}
    b.create(f"{CORE}/resourcequotas", named("q", spec={"hard": hard}))
    b.server.call("PUT", f"{CORE}/resourcequotas/q/status", named("q", status={"hard": hard, "used": {"count/configmaps": "0"}}))


def config_maps(b):
    rate, cpu = b.create_maps("plain", 20_000)
    yield "create a ConfigMap, per second", rate
    yield "create a ConfigMap, us of CPU time", cpu
    yield "GET, per second", b.rate(50_000, "GET", f"{CORE}/configmaps/plain-0")[0]
    yield "GET with resourceVersion=0, per second", b.rate(50_000, "GET", f"{CORE}/configmaps/plain-0?resourceVersion=0")[0]
    set_quota(b)
    yield "create a ConfigMap under a ResourceQuota, per second", b.create_maps("counted", 5_000)[0]
    used = b.server.call("GET", f"{CORE}/resourcequotas/q").json()["status"]["used"]
    check(used["count/configmaps"] != "0", "the quota has counted the ConfigMaps")


def set_policy(b, number, exists):
    """Creates or deletes a policy with its binding, and waits for the effect."""
    name = f"p{number}"
    policy = {"matchConstraints": {"resourceRules": [NEW_MAPS]},
              "validations": [{"expression": f"object.metadata.name != 'no{number}' && object.data.size() < 100"}]}
    for kind, spec in (("policies", policy), ("policybindings", {"policyName": name, "validationActions": ["Deny"]})):
        path = f"{ADMISSION}/validatingadmission{kind}"
        answer = b.call("POST", path, named(name, spec=spec)) if exists else b.call("DELETE", f"{path}/{name}")
        check(answer.status < 300, f"{path}: {answer.body}")
    probe = named(f"no{number}", data={"a": "b"})
    wait_until("the change of the policy acts", 30,
               lambda: b.call("POST", f"{CORE}/configmaps?dryRun=All", probe).status == (422 if exists else 201), 0.05)


def one_policy(b):
    """One policy costs less than the drift of a machine's speed, so short turns with and without it alternate."""
    with b.turns_of_maps() as turn:
        def cpu_us(has_policy):
            set_policy(b, 0, has_policy)
            before = b.cpu_seconds()
            turn()
            return (b.cpu_seconds() - before) / TURN * 1e6
        for _ in range(1 if b.options.quick else 5 if b.is_peer else 250):
            yield "what a single policy adds, us of CPU time", cpu_us(True) - cpu_us(False)


def policies(b):
    without = b.create_maps("none", 10_000)[1]
    set_policy(b, 0, True)
    yield "create a ConfigMap with one policy, per second", b.create_maps("one", 10_000)[0]
    for number in range(1, 20):
        set_policy(b, number, True)
    yield "each of 20 policies, us of CPU time", (b.create_maps("twenty", 10_000)[1] - without) / 20


def set_mutating_policy(b):
    mutation = {"patchType": "ApplyConfiguration",
                "applyConfiguration": {"expression": "Object{metadata: Object.metadata{labels: {'mutated': 'yes'}}}"}}
    b.create(f"{ADMISSION}/mutatingadmissionpolicies", named("m", spec={
        "matchConstraints": {"resourceRules": [NEW_MAPS]}, "reinvocationPolicy": "Never", "mutations": [mutation]}))
    b.create(f"{ADMISSION}/mutatingadmissionpolicybindings", named("m", spec={"policyName": "m"}))
    wait_until("the mutating policy acts", 30,
               lambda: b"mutated" in b.call("POST", f"{CORE}/configmaps?dryRun=All", PROBE).body, 0.05)


@contextlib.contextmanager
def validating_webhook(b, *flags):
    """Runs a webhook that allows all new ConfigMaps. It shares the cores with the server and the client."""
    port, home = free_port(), b.server.home
    subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=webhook "
                   "-addext subjectAltName=IP:127.0.0.1 -keyout hook.key -out hook.crt".split(), cwd=home, check=True, capture_output=True)
    b.create(f"{ADMISSION}/validatingwebhookconfigurations", named("w", webhooks=[{
        "name": "w.example.com", "rules": [NEW_MAPS], "sideEffects": "None", "admissionReviewVersions": ["v1"],
        "clientConfig": {"url": f"https://127.0.0.1:{port}/", "caBundle": base64.b64encode((home / "hook.crt").read_bytes()).decode()}}]))

    def wait_for(what, status):
        wait_until(what, 30, lambda: b.call("POST", f"{CORE}/configmaps?dryRun=All", PROBE).status == status, 0.05)
    wait_for("the missing webhook refuses", 500)
    with subprocess.Popen([b.options.build / "bin/allowing_webhook", "--port", str(port), "--certificate", home / "hook.crt",
                           "--key", home / "hook.key", *flags]) as webhook:
        try:
            wait_for("the webhook allows", 201)
            yield
        finally:
            webhook.kill()
    b.call("DELETE", f"{ADMISSION}/validatingwebhookconfigurations/w")
    wait_for("the webhook is gone", 201)


def admission(b):
    def creations(prefix, what):
        b.create_maps(f"warm-{prefix}", 5_000)
        rate, cpu = b.create_maps(prefix, 20_000)
        yield f"create a ConfigMap with {what}, per second", rate
        yield f"create a ConfigMap with {what}, us of CPU time", cpu
    with validating_webhook(b):
        yield from creations("hook", "a webhook")
    set_quota(b)
    set_mutating_policy(b)
    set_policy(b, 0, True)
    yield from creations("rules", "a quota and two policies")
    with validating_webhook(b):
        yield from creations("all", "a quota, two policies and a webhook")
    with validating_webhook(b, "--only-http1"):
        yield from creations("http1", "a quota, two policies and a webhook without HTTP/2")


def pods(b):
    count = b.size(10_000)
    yield "create a pod, per second", count / b.seconds(count, "POST", f"{CORE}/pods", named("p-@", spec={"containers": [CONTAINER]}))
    yield "LIST 10,000 pods, ms", b.list_ms(f"{CORE}/pods", 3 if b.is_peer else 30)


def applies(b):
    def deployment(value):
        container = {**CONTAINER, "env": [{"name": f"V{i}", "value": value} for i in range(45)]}
        return named("d-@", apiVersion="apps/v1", kind="Deployment", spec={
            "selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [container]}}})
    path = "/apis/apps/v1/namespaces/default/deployments/d-@?fieldManager=bench"
    for verb in ("creates", "changes"):
        yield (f"an apply that {verb} a Deployment with 100 fields, per second",
               b.rate(3_000, "PATCH", path, deployment(verb), "--type", "application/apply-patch+yaml")[0])


def open_watches(server, count):
    """Returns an HTTP/2 connection on which `count` watches have got the status 200."""
    def frame(kind, flags, stream, payload=b""):
        return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload
    headers, settings, acknowledges, ends_request = 1, 4, 1, 5
    fields = b"".join(bytes([0, len(name)]) + name.encode() + bytes([len(value)]) + value.encode() for name, value in (
        (":method", "GET"), (":scheme", "https"), (":authority", "localhost"), (":path", f"{CORE}/pods?watch=1")))
    context = server.tls("jane")
    context.set_alpn_protocols(["h2"])
    connection = server.raw(context)
    connection.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(settings, 0, 0) +
                       b"".join(frame(headers, ends_request, 2 * i + 1, fields) for i in range(count)))
    answers = connection.makefile("rb")
    while count:
        head, flags, _ = struct.unpack(">IBI", answers.read(9))
        payload = answers.read(head >> 8)
        if head & 0xff == settings and not flags:
            connection.sendall(frame(settings, acknowledges, 0))
        if head & 0xff == headers:
            check(b"\x88" in payload[:4], "a watch has got the status 200")  # its code in HPACK's static table
            count -= 1
    return connection


def idle_watches(b):
    before = b.memory_kib()
    connections = [open_watches(b.server, 100) for _ in range(b.size(40))]
    yield "an idle watch over HTTP/2, KiB", (b.memory_kib() - before) / (100 * len(connections))


def selectors(b):
    """No selector matches anything. The labels of neighbours differ, so a search cannot skip long runs of objects."""
    if b.is_peer:
        return
    b.create(f"{RBAC}/clusterroles", named("more", rules=[{"apiGroups": ["*"], "verbs": ["*"], "resources": ["secrets", "things"]}]))
    b.create(f"{RBAC}/clusterrolebindings", named("more", roleRef={"kind": "ClusterRole", "name": "more"},
                                                  subjects=[{"kind": "User", "name": "jane"}]))
    schema = {"type": "object", "properties": {"spec": {"type": "object", "properties": {"color": {"type": "string"}}}}}
    b.create(DEFINITIONS, named("things.example.com", spec={
        "group": "example.com", "scope": "Namespaced", "names": {"plural": "things", "kind": "Thing"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema},
                      "selectableFields": [{"jsonPath": ".spec.color"}]}]}))
    maps, things = f"{CORE}/configmaps", "/apis/example.com/v1/namespaces/default/things"

    def fill(path, count, **members):
        for app, tier in ("ax", "by"):
            labels = {"app": app, "tier": tier, "id": f"{app}@"}
            b.seconds(b.size(count // 2), "POST", path, {"metadata": {"name": f"m-@-{app}", "labels": labels}, **members})

    def first_ms(path):
        return b.list_ms(f"{path}?labelSelector=app=none", 1)

    before = b.memory_kib()
    fill(maps, 300_000)
    yield "the first LIST with `app=none` over 300,000 ConfigMaps, ms", first_ms(maps)
    yield "memory for each of them, bytes", (b.memory_kib() - before) * 1024 / b.size(300_000)
    many = ",".join(f"c{i}" for i in range(500))
    for selector in ("app=none", "!app", "app=a,tier=y", "app notin (a,b)", "app!=a,tier!=y", "id=a7,tier=y", f"id in ({many})"):
        yield (f"a later LIST with `{selector.replace(many, '500 values')}`, ms",
               b.list_ms(f"{maps}?labelSelector={selector.replace(' ', '+')}", 10))
    for selector in ("metadata.name=none", "metadata.namespace!=default"):
        yield f"a LIST of all namespaces with `{selector}`, ms", b.list_ms(f"/api/v1/configmaps?fieldSelector={selector}", 1)
    b.seconds(b.size(1_000), "PATCH", f"{maps}/m-1@7-a", {"data": {"a": "b"}}, "--type", "application/merge-patch+json")
    yield "the first LIST after 1,000 scattered patches, ms", first_ms(maps)
    b.server.stop()
    began = time.monotonic()
    b.server.start()
    yield "a restart with 300,000 ConfigMaps, ms", (time.monotonic() - began) * 1000
    time.sleep(1)  # the server prepares its index in the background (decision 0077)
    yield "the first LIST, one second after the restart, ms", first_ms(maps)
    yield "memory after that LIST, MiB", b.memory_kib() / 1024
    for name, path, members, field in (
            ("Secrets", f"{CORE}/secrets", {"data": {"a": "Yg=="}}, "type!=Opaque"),
            ("pods", f"{CORE}/pods", {"spec": {"containers": [CONTAINER]}}, "spec.nodeName!="),
            ("custom objects", things, {"apiVersion": "example.com/v1", "kind": "Thing", "spec": {"color": "c@"}}, "spec.color=none")):
        fill(path, 30_000, **members)
        yield f"the first LIST with `app=none` over 30,000 {name}, ms", first_ms(path)
        yield f"a later LIST of the {name} with `{field}`, ms", b.list_ms(f"{path}?fieldSelector={field}", 10)


def use_kinds(b, specs):
    """Does what a cluster does with its custom kinds. Yields after each step, while the watches stay open."""
    def get(path, accept="application/json"):
        answer = b.call("GET", path, None, {"Accept": accept})
        check(answer.status == 200, f"{path}: {answer.status}")
        return answer
    kinds = [(f"{spec['group']}/{version['name']}", spec)
             for spec in specs for version in spec["versions"] if version["storage"]]
    with contextlib.ExitStack() as watches:
        for api_version, spec in kinds:
            path = f"/apis/{api_version}/{spec['names']['plural']}"
            revision = get(path).json()["metadata"]["resourceVersion"]
            watch = watches.enter_context(contextlib.closing(b.server.connect()))
            watch.request("GET", f"{path}?watch=1&allowWatchBookmarks=true&resourceVersion={revision}")
            check(watch.getresponse().status == 200, f"a watch of {path}")
        yield "are listed and watched"
        for api_version, spec in kinds:
            scope = "/namespaces/default" if spec["scope"] == "Namespaced" else ""
            answer = b.call("POST", f"/apis/{api_version}{scope}/{spec['names']['plural']}?fieldManager=bench",
                            named("one", apiVersion=api_version, kind=spec["names"]["kind"], spec={}))
            check(answer.status in (201, 409, 422), f"{api_version}: {answer.body[:500]}")
        yield "have also had a create"
        get("/apis")
        get("/apis", "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList")
        for api_version, _ in kinds:
            get(f"/apis/{api_version}")
        get("/openapi/v2")
        get("/openapi/v2", "application/com.github.proto-openapi.spec.v2@v1.0+protobuf")
        for link in get("/openapi/v3").json()["paths"].values():
            get(link["serverRelativeURL"])
        yield "have also been read in discovery and OpenAPI"


def definitions(b):
    if b.is_peer:
        return
    file = b.options.definitions
    specs = [json.loads(line)["spec"] for line in file.read_text().splitlines()] if file else list(sample_specs())
    copies = [{**specs[i % len(specs)], "group": f"g{i}.example.com"} for i in range(b.size(324))]
    bodies = [json.dumps(named(f"{spec['names']['plural']}.{spec['group']}", spec=spec), separators=(",", ":")) for spec in copies]
    connection = b.server.connect(b.server.tls("jane"))
    began = time.monotonic()
    for body in bodies:
        answer = b.server.call("POST", DEFINITIONS, body, {"Content-Type": "application/json"}, connection=connection)
        check(answer.status == 201, f"a definition was refused: {answer.body[:500]}")
    wait_until("the last kind is served", 60, lambda: b.server.call("GET", f"/apis/{copies[-1]['group']}").status == 200, 0.01)
    yield "create 324 CustomResourceDefinitions, s", time.monotonic() - began

    def settled_mib():
        time.sleep(0 if b.options.quick else 5)
        return b.memory_kib() / 1024
    yield "memory with 324 CustomResourceDefinitions, MiB", settled_mib()
    for step in use_kinds(b, copies):
        yield f"memory when their kinds {step}, MiB", settled_mib()
    b.server.stop()
    b.server.start()
    b.connection = None
    for step in use_kinds(b, copies):
        if "OpenAPI" in step:
            yield "memory after a restart and the same steps, MiB", settled_mib()


def print_table(names, results):
    def shown(number):
        return f"{number:,.{0 if number >= 100 else 1}f}"
    print("| work |", " | ".join(names), "|\n" + "|---" * (len(names) + 1) + "|")
    for work, of in results.items():
        ours = of[names[0]]
        low, high = interval_of_median(ours)
        cells = [f"{shown(statistics.median(ours))} ({shown(low)} to {shown(high)})"]
        for name in names[1:]:
            ratios = [mine / other for mine, other in zip(ours, of.get(name, [])) if other]
            cells.append(f"{shown(statistics.median(of[name]))} ({statistics.median(ratios):.2f}x)" if ratios else "not run")
        print(f"| {work} |", " | ".join(cells), "|")


def warn_without_layout(build):
    if b".note.bolt_info" not in (build / "bin/api-server").read_bytes():
        print("warning: this api-server was built without COXSWAIN_LAYOUT (decision 0042), so it is slower than a release")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("others", nargs="*", metavar="NAME=PROGRAM")
    parser.add_argument("--rounds", type=int, default=3)
    groups = (config_maps, one_policy, policies, admission, pods, applies, idle_watches, selectors, definitions)
    parser.add_argument("--only", default="", help="run only the groups that match: " + ", ".join(g.__name__ for g in groups))
    parser.add_argument("--definitions", type=pathlib.Path, help="CustomResourceDefinitions to copy, one line of JSON for each; by default, they are generated")
    parser.add_argument("--quick", action="store_true", help="only check that the benchmark runs")
    options = parser.parse_intermixed_args()
    programs = {"this build": options.build / "bin/api-server", **dict(other.split("=", 1) for other in options.others)}
    warn_without_layout(options.build)
    results = {}
    for group in (group for group in groups if re.search(options.only, group.__name__)):
        print(f"measuring {group.__name__}", flush=True)
        for number in range(1 if options.quick else options.rounds):
            for name, program in list(programs.items())[::-1 if number % 2 else 1]:
                server = (KubeApiserver if "kube-apiserver" in pathlib.Path(program).name else Server)(os.path.abspath(program))
                try:
                    for work, result in group(Bench(options, server.start())):
                        results.setdefault(work, {}).setdefault(name, []).append(result)
                finally:
                    if server.process is not None and server.process.poll():
                        print(f"{name} has ended with status {server.process.returncode}:\n{server.log.read_text()[-5000:]}")
                    server.remove()
    print_table(list(programs), results)


if __name__ == "__main__":
    main()
