"""NetworkPolicies are enforced from the moment that a pod starts, and while the kubelet restarts."""
import json
import subprocess

from cluster import check, wait_until
from flows.manifests import namespace, pod, service

NS = "guarded"
BODY = """  terminationGracePeriodSeconds: 1
  containers:
  - name: c
    image: coxswain/e2e:1
    ports: [{name: http, containerPort: 8080}]
    readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
"""
POLICIES = f"""
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{name: db, namespace: {NS}}}
spec:
  podSelector: {{matchLabels: {{app: db}}}}
  ingress:
  - from: [{{podSelector: {{matchLabels: {{role: client}}}}}}]
    ports: [{{port: http}}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{name: only-dns, namespace: {NS}}}
spec:
  podSelector: {{matchLabels: {{app: locked}}}}
  policyTypes: [Egress]
  egress:
  - to:
    - namespaceSelector: {{matchLabels: {{kubernetes.io/metadata.name: kube-system}}}}
      podSelector: {{matchLabels: {{k8s-app: kube-dns}}}}
    ports: [{{port: 53, protocol: UDP}}, {{port: 53}}]
"""


def named(c, name):
    return c.wait_ready(NS, f"app={name}", 1, 60)[0]


def reaches(c, client, host, port=8080):
    done = c.kubectl("exec", "-n", NS, client, "--", "timeout", "1", "wget", "-qO-", f"http://{host}:{port}/cgi-bin/who", ok=False)
    return "name=" in done.stdout


def rules():
    return subprocess.run(["nft", "list", "table", "ip", "coxswain-policies"], capture_output=True, text=True, check=False).stdout


def test_only_peers_reach_an_isolated_pod(c):
    c.apply("---\n".join([namespace(NS), POLICIES, service("db", NS), pod("db", NS, BODY), pod("web", NS, BODY)]))
    c.wait_ready(NS, None, 2, 60)  # readiness shows that the policies let the kubelet's probes through
    c.kubectl("label", "pod", "-n", NS, "web", "role=client")
    wait_until("a peer reaches the pod through its Service", 30, lambda: reaches(c, "web", "db", 80))
    c.kubectl("label", "pod", "-n", NS, "web", "role-")
    wait_until("without its label it does not", 30, lambda: not reaches(c, "web", "db", 80))


def test_a_pod_of_another_node_is_a_peer(c):
    """The other node has no kubelet, so the test writes the address of its pod."""
    address = "10.244.77.5"
    c.apply("apiVersion: v1\nkind: Node\nmetadata: {name: far}\nspec: {podCIDR: 10.244.77.0/24, unschedulable: true}\n---" +
            pod("far", NS, BODY + "  nodeName: far\n"))
    try:
        c.api("PATCH", f"/api/v1/namespaces/{NS}/pods/far/status", json.dumps({"status": {"podIP": address, "podIPs": [{"ip": address}]}}),
              "application/merge-patch+json")
        c.kubectl("label", "pod", "-n", NS, "far", "role=client")
        wait_until("the rules have its address", 30, lambda: address in rules())
    finally:
        c.kubectl("delete", "pod", "-n", NS, "far", "--force", "--grace-period=0")
        c.kubectl("delete", "node", "far")
    wait_until("they forget it", 30, lambda: address not in rules())


def test_a_new_pod_is_isolated_from_its_first_packet(c):
    web = named(c, "web")["status"]["podIP"]
    script = f"timeout 1 wget -qO- http://{web}:8080/cgi-bin/who; until nslookup db.{NS}.svc.cluster.local; do :; done; echo done; sleep 1000"
    c.apply(pod("locked", NS, f"""  terminationGracePeriodSeconds: 0
  containers: [{{name: c, image: "coxswain/e2e:1", command: [/bin/sh, -c, "{script}"]}}]\n"""))
    said = wait_until("it resolves a name", 60, lambda: (lambda log: "done" in log and log)(c.kubectl("logs", "-n", NS, "locked", ok=False).stdout))
    check("name=" not in said, f"it reaches no pod: {said}")
    wait_until("another pod reaches that one", 30, lambda: reaches(c, "db", web))


def test_a_restart_of_the_kubelet_opens_nothing(c):
    db, web = named(c, "db")["status"]["podIP"], named(c, "web")
    c.kill("kubelet")
    # A connection that passes gets an echo.
    script = f"while [ ! -e /tmp/stop ]; do echo x | timeout 1 nc -w 1 {db} 9000 >>/tmp/answers & sleep 0.05; done; wait; touch /tmp/ended"
    c.pod_exec(web, "/bin/sh", "-c", f"({script}) >/dev/null 2>&1 &")
    c.kubectl("label", "pod", "-n", NS, "locked", "role=client")
    before = rules()
    c.start_daemon("kubelet")
    wait_until("the new kubelet has made its rules", 60, lambda: rules() != before)
    answers = c.pod_exec(web, "/bin/sh", "-c", "touch /tmp/stop; until [ -e /tmp/ended ]; do sleep 0.1; done; cat /tmp/answers")
    check(answers.strip() == "", f"no connection has passed: {answers}")

    c.kubectl("delete", "networkpolicies", "-n", NS, "--all")
    wait_until("the table is gone", 30, lambda: rules() == "")
    wait_until("without policies, it passes", 30, lambda: "x" in c.pod_exec(web, "/bin/sh", "-c", f"echo x | timeout 1 nc -w 1 {db} 9000 || true"))
    c.kubectl("delete", "namespace", NS, "--wait=false")
