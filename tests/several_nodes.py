"""Checks for any cluster with several nodes. `kubectl` is a function that takes arguments and returns the output."""
import json
import subprocess

from checks import check, wait_until

IMAGE = "coxswain/guestbook:3"  # every node of ./dev and of compose.yaml has this image
PROGRAM = "mkdir -p /tmp/www; hostname >/tmp/www/index.html; trap exit TERM; httpd -f -p 8080 -h /tmp/www & wait"


def start_pods(kubectl, folder):
    """Starts a pod on each node, including tainted nodes, and a Service for each pod."""
    labels = {"app": "peer"}
    container = {"name": "web", "image": IMAGE, "imagePullPolicy": "Never", "command": ["sh", "-c", PROGRAM]}
    objects = []
    for node in kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}").split():
        name = f"on-{node}"
        objects.append({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {**labels, "name": name}}, "spec": {
            "containers": [container], "nodeSelector": {"kubernetes.io/hostname": node}, "tolerations": [{"operator": "Exists"}]}})
        objects.append({"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": {
            "type": "NodePort", "selector": {"name": name}, "ports": [{"port": 80, "targetPort": 8080}]}})
    (folder / "peers.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    wait_until("the pods are created", 60, lambda: kubectl("apply", "-f", folder / "peers.json"))


def check_pods_reach_each_other(kubectl, how_many):
    def running():
        pods = json.loads(kubectl("get", "pods", "-l", "app=peer", "-o", "json"))["items"]
        return pods if all(pod["status"]["phase"] == "Running" for pod in pods) else None

    def answers(client, server, by_name):
        host = server if by_name else kubectl("get", "pod", server, "-o", "jsonpath={.status.podIP}") + ":8080"
        return kubectl("exec", client, "--", "timeout", "5", "wget", "-qO-", f"http://{host}/").strip() == server

    pods = wait_until("the pods run", 180, running, 1)
    check(len({pod["spec"]["nodeName"] for pod in pods}) == how_many, f"they are on {how_many} nodes")
    names = [pod["metadata"]["name"] for pod in pods]
    for server in names:
        for client in set(names) - {server}:
            wait_until(f"{client} reaches the address of {server}", 90, lambda: answers(client, server, False), 1)
            wait_until(f"{client} reaches the Service {server}", 90, lambda: answers(client, server, True), 1)
        # The api-server reaches webhooks in the same way.
        wait_until(f"the api-server reaches {server}", 60,
                   lambda: kubectl("get", "--raw", f"/api/v1/namespaces/default/pods/{server}:8080/proxy/").strip() == server, 1)
        kubectl("exec", server, "--", "sh", "-c", "nc -w 10 kubernetes.default 443 </dev/null")


def check_policies(kubectl, folder, server, peer, stranger):
    """`server`, `peer` and `stranger` are pods from start_pods(), on three different nodes."""
    def reaches(client):
        return server in kubectl("exec", client, "--", "sh", "-c", f"timeout 2 wget -qO- http://{server}/ || true")

    spec = {"podSelector": {"matchLabels": {"name": server}}, "ingress": [{"from": [{"podSelector": {"matchLabels": {"name": peer}}}]}]}
    (folder / "policy.json").write_text(json.dumps({"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy",
                                                    "metadata": {"name": "one-peer"}, "spec": spec}))
    kubectl("apply", "-f", folder / "policy.json")
    try:
        wait_until("the policy keeps the stranger out", 60, lambda: not reaches(stranger))
        wait_until("and lets the peer in", 60, lambda: reaches(peer))
        check(not reaches(stranger), "the stranger stays out")
    finally:
        kubectl("delete", "networkpolicy", "one-peer")
    wait_until("without it, the stranger comes in", 60, lambda: reaches(stranger))


def check_a_drain_moves_pods(kubectl, folder, node):
    """The PodDisruptionBudget lets only one pod go at a time. The cluster needs another node without taints."""
    def nodes():
        return kubectl("get", "pods", "-l", "app=moved", "-o", "jsonpath={.items[*].spec.nodeName}").split()

    others = set(kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}").split()) - {node}
    kubectl("cordon", *others)
    kubectl("create", "deployment", "moved", "--replicas=2", f"--image={IMAGE}", "--", "sh", "-c", PROGRAM)
    # `create poddisruptionbudget` of kubectl 1.20 would use policy/v1beta1.
    (folder / "budget.json").write_text(json.dumps({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "moved"},
                                                    "spec": {"minAvailable": 1, "selector": {"matchLabels": {"app": "moved"}}}}))
    kubectl("apply", "-f", folder / "budget.json")
    kubectl("rollout", "status", "deployment/moved", "--timeout=100s")
    check(nodes() == [node, node], f"both pods begin on {node}")
    kubectl("uncordon", *others)
    kubectl("drain", node, "--pod-selector=app=moved", "--timeout=100s")
    kubectl("rollout", "status", "deployment/moved", "--timeout=100s")
    check(len(nodes()) == 2 and node not in nodes(), f"both pods have moved: {nodes()}")
    kubectl("uncordon", node)
    kubectl("delete", "deployment/moved", "poddisruptionbudget/moved")


def check_ways_from_outside(kubectl, server, how_many):
    """Checks that this machine and the pod `server` reach that pod through a load balancer at each node, and through an Ingress at the first node."""
    def addresses(name):
        return kubectl("get", name, "-o", "jsonpath={.status.loadBalancer.ingress[*].ip}").split()

    def answers(address):
        from_machine = subprocess.check_output(["curl", "-sm", "5", "--noproxy", "*", "-H", "Host: peer.test", f"http://{address}/"], text=True)
        from_pod = kubectl("exec", server, "--", "timeout", "5", "wget", "-qO-", "--header", "Host: peer.test", f"http://{address}/")
        return from_machine.strip() == from_pod.strip() == server

    kubectl("expose", "pod", server, "--name=balanced", "--type=LoadBalancer", "--port=8000", "--target-port=8080")
    kubectl("create", "ingress", "peer", f"--rule=peer.test/={server}:80")
    wait_until("the load balancer has all nodes", 60, lambda: len(addresses("service/balanced")) == how_many, 1)
    for address in [*(f"{ip}:8000" for ip in addresses("service/balanced")), *wait_until("an address", 60, lambda: addresses("ingress/peer"), 1)]:
        wait_until(f"{address} leads to {server}", 60, lambda: answers(address), 1)
    kubectl("delete", "service/balanced", "ingress/peer")
