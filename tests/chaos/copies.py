"""Faults during the transfer of a large state: the sender or the receiver is killed, paused or partitioned."""
import base64
import os
import signal
import time

import nemesis
from checks import Failure, wait_until

STATE_MIB = 64          # The size of the state. It consists of ConfigMaps in a namespace that no test client lists.
DISK_MIB = 640          # each member's disk must hold two states and the engine's obsolete files
INTERRUPTED = "copy of a state interrupted"
SECONDS = 60            # the timeout of each wait in this file


def fill(cluster):
    """Fills the store with incompressible values."""
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "large"}}
    wait_until("a namespace for the large state", SECONDS, lambda: write(cluster, "/api/v1/namespaces", namespace))
    for n in range(STATE_MIB):
        body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"large-{n}"},
                "data": {"v": base64.b64encode(os.urandom(765 << 10)).decode()}}
        wait_until("a large ConfigMap", SECONDS, lambda body=body: write(cluster, "/api/v1/namespaces/large/configmaps", body))


def write(cluster, path, body):
    return cluster.call(cluster.leader() or 1, "POST", path, body, timeout_s=20.0)[0] in (201, 409)


def arriving(member):
    """Returns the size of the incoming state on the member's disk; 0 if there is none, or it is already installed."""
    store = member.data / "store"
    if (store / "state.adopt").exists():
        return 0
    size = 0
    for file in (store / "state.copy").glob("*"):
        try:
            size += file.stat().st_size
        except FileNotFoundError:
            continue
    return size


def begin_copy(world):
    """Starts a state transfer by keeping a member down until the log is truncated. Returns sender and receiver."""
    def index(name, slot):
        return int((world.cluster.status(slot) or {name: 0})[name])
    for _ in range(5):
        sender = wait_until("a leader", SECONDS, world.cluster.leader)
        receiver = world.rng.choice(world.cluster.others(sender))
        others = world.cluster.others(receiver)
        world.cluster.member(receiver).kill()
        missed = wait_until("the end of the leader's log", SECONDS, lambda: index("lastIndex", sender)) + 1
        # No number of writes is certain to be enough, because a leader keeps its log for a member that has just gone silent.
        wait_until("logs without the entry that the receiver needs next", SECONDS,
                   lambda: all(index("logFirstIndex", slot) > missed for slot in others))
        world.cluster.start(receiver)
        deadline = time.monotonic() + SECONDS
        while time.monotonic() < deadline:
            if arriving(world.cluster.member(receiver)) > 1 << 20:
                return world.cluster.leader() or sender, receiver
            if index("appliedIndex", receiver) > missed:
                break  # the copy was too fast to be seen
            time.sleep(0.005)
        else:
            raise Failure(f"member {receiver} needs a copy of the state, but got none within {SECONDS} s")
    raise Failure("five copies of the state have ended before they were seen")


def interrupt(world, strike, undo):
    """Calls `strike` with the sender and the receiver during a state transfer."""
    sender, receiver = begin_copy(world)
    strike(sender, receiver)
    if arriving(world.cluster.member(receiver)) > 0:  # the transfer is unfinished, so the fault came in time
        world.marks.append(nemesis.Mark(time.monotonic_ns(), INTERRUPTED))
    time.sleep(world.rng.uniform(0.2, 2.0))
    undo(sender, receiver)
    yield


def copy_fault(function):
    return nemesis.fault(0.1, 0.1, nemesis.COPIES)(function)


@copy_fault
def kill_receiver(world):
    yield from interrupt(world, lambda _, to: world.cluster.member(to).kill(), lambda _, to: world.cluster.start(to))


@copy_fault
def kill_sender(world):
    yield from interrupt(world, lambda by, _: world.cluster.member(by).kill(), lambda by, _: world.cluster.start(by))


@copy_fault
def pause_receiver(world):
    yield from interrupt(world, lambda _, to: world.cluster.member(to).send(signal.SIGSTOP),
                         lambda _, to: world.cluster.member(to).send(signal.SIGCONT))


@copy_fault
def pause_sender(world):
    yield from interrupt(world, lambda by, _: world.cluster.member(by).send(signal.SIGSTOP),
                         lambda by, _: world.cluster.member(by).send(signal.SIGCONT))


@copy_fault
def cut_receiver_from_sender(world):
    yield from interrupt(world, lambda by, to: [world.network.add(*rule) for rule in world.network.cut(to, [by])],
                         lambda by, to: [world.network.remove(*rule) for rule in world.network.cut(to, [by])])
