"""A pod finds a machine outside of the cluster by its name, and reaches it with the address of its node."""
import subprocess
import sys

from cluster import check, wait_until
from flows.manifests import namespace, pod

NS = "outside"
OF_NODE, OTHER = "198.18.7.1", "198.18.7.2"
# The other machine is a DNS server that knows one name, and a web server that tells each client its address.
SERVERS = f"""
import socket, threading
def serve_names():
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("{OTHER}", 53))
    while True:
        query, client = server.recvfrom(512)
        question = query[12:query.index(0, 12) + 5]
        known = question.startswith(b"\\3www\\7example\\4test\\0")
        records = [b"\\xc0\\x0c\\0\\1\\0\\1\\0\\0\\0\\5\\0\\4" + socket.inet_aton("{OTHER}")] if known and question[-3] == 1 else []
        server.sendto(query[:2] + bytes([0x81, 0x80 if known else 0x83, 0, 1, 0, len(records), 0, 0, 0, 0]) + question + b"".join(records), client)
threading.Thread(target=serve_names, daemon=True).start()
web = socket.create_server(("{OTHER}", 80))
while True:
    connection, client = web.accept()
    with connection:
        connection.recv(4096)
        connection.sendall(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + client[0].encode())
"""


def test_a_pod_reaches_another_machine_by_name(c):
    # The other machine has no route to the pods, like a machine on the internet.
    subprocess.run(["sh", "-ec", f"""ip netns add {NS}; ip link add to-{NS} type veth peer name eth0 netns {NS}
        ip addr add {OF_NODE}/24 dev to-{NS}; ip link set to-{NS} up
        ip -n {NS} addr add {OTHER}/24 dev eth0; ip -n {NS} link set eth0 up"""], check=True)
    servers = subprocess.Popen(["ip", "netns", "exec", NS, sys.executable, "-c", SERVERS])
    try:
        (c.home / "outside-resolv.conf").write_text(f"nameserver {OTHER}\n")
        c.restart("coxswain-dns", "--resolv-conf", c.home / "outside-resolv.conf")
        c.apply("---\n".join([namespace(NS), pod("client", NS, """  terminationGracePeriodSeconds: 1
  containers: [{name: client, image: "coxswain/e2e:1"}]
""")]))
        c.wait_ready(NS, None, 1)
        seen = wait_until("the other machine answers", 30, lambda: c.kubectl(
            "exec", "client", "-n", NS, "--", "timeout", "5", "wget", "-qO-", "http://www.example.test./"))
        check(seen == OF_NODE, f"it sees the address of the node: {seen}")
        c.kubectl("delete", "namespace", NS)
    finally:
        servers.kill()
        servers.wait()
        subprocess.run(["ip", "netns", "delete", NS], check=True)
        c.restart("coxswain-dns")
