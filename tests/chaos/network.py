"""The test network: one bridge, one network namespace per member, and nftables rules for partitions.

Everything is inside the network and mount namespaces of run.py, and so is isolated from the host."""
import subprocess

CLIENT_IP = "10.77.0.1"
BRIDGE = "chaos0"


def ip_of(slot):
    return f"10.77.0.{10 + slot}"


def run(*command, **more):
    return subprocess.run(command, check=True, capture_output=True, text=True, **more)


class Network:
    """Each member occupies a slot, numbered from 1. Not thread-safe: only one nemesis may use the network."""

    def __init__(self, slots):
        self.slots = list(slots)
        self.rules = {slot: [] for slot in self.slots}

    def create(self):
        run("mount", "-t", "tmpfs", "tmpfs", "/run")  # where `ip netns` keeps its names
        run("ip", "link", "set", "lo", "up")
        run("ip", "link", "add", BRIDGE, "type", "bridge")
        run("ip", "addr", "add", f"{CLIENT_IP}/24", "dev", BRIDGE)
        run("ip", "link", "set", BRIDGE, "up")
        for slot in self.slots:
            name, wire = f"m{slot}", f"wire{slot}"
            run("ip", "netns", "add", name)
            run("ip", "link", "add", wire, "type", "veth", "peer", "name", "eth0", "netns", name)
            run("ip", "link", "set", wire, "master", BRIDGE, "up")
            run("ip", "-n", name, "addr", "add", f"{ip_of(slot)}/24", "dev", "eth0")
            run("ip", "-n", name, "link", "set", "eth0", "up")
            run("ip", "-n", name, "link", "set", "lo", "up")
            self.apply(slot)  # without nftables, fail here and not in the middle of a schedule

    def inside(self, slot):
        """Returns the command prefix that enters the member's network namespace."""
        return ["nsenter", f"--net=/run/netns/m{slot}"]

    def apply(self, slot):
        body = "\n".join(f"    {rule}" for rule in self.rules[slot])
        script = ("table inet chaos {}\ndelete table inet chaos\ntable inet chaos {\n  chain in {\n"
                  f"    type filter hook input priority 0; policy accept;\n{body}\n  }}\n}}\n")
        run(*self.inside(slot), "nft", "-f", "-", input=script)

    def add(self, slot, rule):
        self.rules[slot].append(rule)
        self.apply(slot)

    def remove(self, slot, rule):
        self.rules[slot].remove(rule)
        self.apply(slot)

    def heal(self):
        for slot in self.slots:
            if self.rules[slot]:
                self.rules[slot].clear()
                self.apply(slot)

    # --- the rules of faults, as pairs (slot that drops packets, rule) -------------------------------
    def deaf(self, slot, to):
        """Drops packets from `to` to `slot`, but not in the other direction."""
        return slot, f"ip saddr {ip_of(to)} drop"

    def cut(self, slot, others):
        """Drops packets between `slot` and `others` in both directions."""
        return [rule for other in others for rule in (self.deaf(slot, other), self.deaf(other, slot))]

    def alone(self, slot):
        """Isolates `slot` from both members and clients."""
        return [(slot, "iifname eth0 drop")]

    def lossy(self, percent):
        """Drops `percent` percent of the packets between members."""
        members = ", ".join(ip_of(slot) for slot in self.slots)
        return [(slot, f"ip saddr {{ {members} }} numgen random mod 100 < {percent} drop") for slot in self.slots]

    def thin(self, kbytes_per_second):
        """Drops the traffic between members that exceeds the given rate."""
        members = ", ".join(ip_of(slot) for slot in self.slots)
        return [(slot, f"ip saddr {{ {members} }} limit rate over {kbytes_per_second} kbytes/second drop")
                for slot in self.slots]
