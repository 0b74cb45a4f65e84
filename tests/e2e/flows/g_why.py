"""`coxctl why` understands what a real kubelet reports about broken pods."""
import json
import subprocess

from cluster import check, wait_until
from flows.manifests import namespace, pod

NS = "why"
# For each pod: its container, the reason of the first finding, and words of that finding.
BROKEN = {
    "crash": ("command: [sh, -c, 'echo no database > /dev/termination-log; echo last words; exit 3']", "ContainerFailed", "no database"),
    "typo": ("command: [/no/such/program]", "CannotStart", "/no/such/program"),
    "config": ("envFrom: [{configMapRef: {name: settings}}]", "MissingConfigMap", "settings"),
    "probe": ("readinessProbe: {tcpSocket: {port: 1}, periodSeconds: 1, failureThreshold: 1}", "ProbeFails", "Readiness probe failed"),
    "large": ("resources: {requests: {cpu: '9000'}}", "Unschedulable", "Lower the request for cpu from 9k"),
    "image": ("image: '127.0.0.1:1/web:1'", "ImagePullFailed", "cannot connect to its registry"),
}


def coxctl(c, *arguments):
    done = subprocess.run([str(c.bin / "coxctl"), *arguments], capture_output=True, text=True, env=c.environment(), timeout=60)
    check(done.returncode == 0, f"coxctl {' '.join(arguments)}: {done.stderr}")
    return done.stdout


def first_finding(c, name):
    return next(iter(json.loads(coxctl(c, "why", f"pod/{name}", "-n", NS, "-o", "json"))["findings"]), {})


def test_each_broken_pod_gets_its_cause(c):
    def manifest(name, fields):
        image = "" if fields.startswith("image") else "image: 'coxswain/e2e:1', "
        return pod(name, NS, f"  terminationGracePeriodSeconds: 1\n  containers: [{{name: c, {image}{fields}}}]\n")

    def explained(name, reason, words):
        finding = first_finding(c, name)
        check(finding.get("reason") == reason and words in json.dumps(finding), finding)
        return True

    def all_are_errors():
        text = coxctl(c, "why", "-n", NS)
        check(f"has {len(BROKEN)} problems" in text, [line for line in text.splitlines() if line[:1].isalpha()])
        return True

    c.apply("---".join([namespace(NS), *(manifest(name, fields) for name, (fields, _, _) in BROKEN.items())]))
    for name, (_, reason, words) in BROKEN.items():
        wait_until(f"why pod/{name}", 90, lambda: explained(name, reason, words))
    wait_until("the suggested command shows the log", 60, lambda: "last words" in coxctl(c, *first_finding(c, "crash")["next"][0]["command"].split()[1:]))
    wait_until("why itself shows the end of the log", 60, lambda: "| last words\n" in coxctl(c, "why", "pod/crash", "-n", NS))
    wait_until("the namespace has one problem for each pod", 60, all_are_errors)


def test_a_repaired_pod_is_healthy(c):
    # The kubelet notices another image at once, but a new ConfigMap only after up to 10 s.
    c.kubectl("set", "image", "pod/image", "c=coxswain/e2e:1", "-n", NS)
    wait_until("the pod is healthy", 60, lambda: "is healthy" in coxctl(c, "why", "pod/image", "-n", NS))
    c.kubectl("delete", "namespace", NS, "--wait=false")
