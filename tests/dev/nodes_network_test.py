"""Tests which packets the rules of `./dev up --nodes` forward, on a machine whose Docker drops none. Needs root."""
import ctypes
import os
import pathlib
import select
import shutil
import socket
import struct
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
STRANGER, FORGED, NODE, ITS_POD, LOCAL_POD = "192.0.2.1", "10.243.0.99", "10.243.0.2", "10.244.1.5", "10.244.0.5"
JOINED_POD, CONTAINER, ON_NAMED_BRIDGE = "10.244.2.5", "172.18.0.2", "172.19.0.2"
SET_UP = f"""source {ROOT}/tools/dev/nodes.sh
iptables -N DOCKER-USER; iptables -I FORWARD -j DOCKER-USER; iptables -N DOCKER-ISOLATION-STAGE-2
iptables -A DOCKER-ISOLATION-STAGE-2 -o cox0 -j DROP; iptables -A DOCKER-ISOLATION-STAGE-2 -o shopnet -j DROP
nodes_network_up
iptables -A DOCKER-USER -o cox0 -j ACCEPT # as the kubelet does
ip link add node up master coxnodes type veth peer name to-node
ip link add cox0 up type veth peer name to-pod
ip address add 10.244.0.1/24 dev cox0
ip route add {ITS_POD} via {NODE}
machine() {{
  ip netns add $1; ip link set $2 netns $1 up; ip -n $1 address add $3/24 dev $2; ip -n $1 route add default via $4
}}
machine lan outside {STRANGER} 192.0.2.10; ip -n lan address add {FORGED}/32 dev outside
ip -n lan address add {JOINED_POD}/32 dev outside; ip route add {JOINED_POD} via {STRANGER}
machine node to-node {NODE} 10.243.0.1; ip -n node address add {ITS_POD}/32 dev to-node
machine pod to-pod {LOCAL_POD} 10.244.0.1
ip link add br-0123456789ab up type veth peer name to-container
ip address add 172.18.0.1/24 dev br-0123456789ab
machine container to-container {CONTAINER} 172.18.0.1
iptables -I FORWARD -d {CONTAINER} -j ACCEPT # as Docker does for a port that is published in a new network, even at 127.0.0.1
ip link add shopnet up type veth peer name to-shop
ip address add 172.19.0.1/24 dev shopnet
machine shop to-shop {ON_NAMED_BRIDGE} 172.19.0.1
echo 1 >/proc/sys/net/ipv4/ip_forward
for i in all uplink; do echo 0 >/proc/sys/net/ipv4/conf/$i/rp_filter; done
"""
MACHINES = {STRANGER: "lan", FORGED: "lan", JOINED_POD: "lan", NODE: "node", ITS_POD: "node", LOCAL_POD: "pod", CONTAINER: "container",
            ON_NAMED_BRIDGE: "shop"}


def socket_at(address):
    with open(f"/run/netns/{MACHINES[address]}") as network:
        assert ctypes.CDLL(None).setns(network.fileno(), 0) == 0
    out = socket.socket(type=socket.SOCK_DGRAM)
    out.bind((address, 0))
    return out


def arrives(source, destination, attempts):
    with socket_at(source) as client, socket_at(destination) as server:
        for _ in range(attempts):
            client.sendto(b"x", server.getsockname())
            if select.select([server], [], [], 0.1)[0]:
                return True
    return False


def forged_flow_is_forwarded():
    """Sends a datagram from the stranger to the stranger, through this machine, with the address of an extra node's pod."""
    with socket_at(STRANGER) as server, socket.socket(type=socket.SOCK_RAW, proto=socket.IPPROTO_RAW) as raw:
        header = bytes.fromhex("450000000000000040110000") + socket.inet_aton(ITS_POD) + socket.inet_aton(STRANGER)
        raw.sendto(header + struct.pack(">4H", 10250, server.getsockname()[1], 8, 0), ("192.0.2.10", 0))
        return bool(select.select([server], [], [], 0.2)[0])


def main():
    if sys.argv[1:] != ["--inside"]:
        if not shutil.which("iptables") or subprocess.run(["unshare", "--net", "true"]).returncode != 0:
            print("SKIPPED: this test needs root and iptables")
            return 77
        os.execv(ROOT / "tests/e2e/in-own-machine", ["in-own-machine", sys.executable, __file__, "--inside"])
    subprocess.run(["bash", "-ec", SET_UP], check=True)
    for way in [(NODE, STRANGER), (LOCAL_POD, NODE), (JOINED_POD, ITS_POD), (STRANGER, ITS_POD), (NODE, LOCAL_POD),
                (STRANGER, CONTAINER), (STRANGER, ON_NAMED_BRIDGE)]:  # kube-proxy decides who may reach pods
        assert arrives(*way, attempts=300), way
    passed = [way for way in [(STRANGER, NODE), (FORGED, ITS_POD), (FORGED, LOCAL_POD), (NODE, CONTAINER), (NODE, ON_NAMED_BRIDGE)]
              if arrives(*way, attempts=2)]
    assert not passed, passed
    assert not forged_flow_is_forwarded()
    return 0


if __name__ == "__main__":
    sys.exit(main())
