#!/usr/bin/env python3
"""Measures authorization, tokens, the audit log, the history, TLS handshakes and fairness, and prints the medians beside their goals.

usage: security_goals.py BUILD_DIR [--quick] [--rounds N] [--only REGEX]

The clients are ordinary users, and share the machine with the server. CI runs --quick, whose checks hold on a
slow or busy machine. fairness_goal.py tests the goal for the p99.
Except with --quick, the client that lists on 1,000 connections runs at idle priority, because it stands for another machine.
The measuring client has the usual priority, and each p99 comes from about 3,000 requests.
Three phases of 1.5 s alternate five times: an idle server, the onset of the lists, and their continuation.
"""
import argparse
import base64
import contextlib
import ctypes
import functools
import json
import os
import pathlib
import re
import resource
import statistics
import subprocess
import time

from api_goals import CORE, TURN, Bench, interval_of_median, named
from processes import Server, check
from backends import issue, user

LEASES = "/apis/coordination.k8s.io/v1/namespaces/{}/leases"
LATE_LEASE_MS = 2_000  # a leader renews its Lease this often


def run(options, program, *arguments):
    return json.loads(subprocess.check_output([options.build / "bin" / program, *map(str, arguments)], timeout=200))


@contextlib.contextmanager
def started(options, audit_level=None, flags=()):
    server = Server(options.build / "bin/api-server", flags=flags)
    try:
        if audit_level:
            policy = server.home / "policy.json"
            policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"],
                                          "rules": [{"level": audit_level}]}))
            server.flags += ["--audit-policy-file", policy]
        yield Bench(options, server.start())
    finally:
        server.remove()


def access(options):
    us = run(options, "access_bench", "--count", 100 if options.quick else 100_000)
    for result in ("allowed", "refused"):
        yield f"authorization with 1,000 roles and 10,000 bindings, {result}, us", us[result], "at most 2"
    yield "a cached token, with the checks that its pod and account exist, us", us["cached"], "at most 1"
    yield "a cached token, without these checks, us", us["lookup"], ""
    yield "a new token, us", us["new"], "at most 100"


def audit(options):
    """The cost is smaller than the drift of a machine's speed, so two servers take turns in short runs."""
    with (started(options, "None") as plain, started(options, "Metadata") as audited,
          plain.turns_of_maps() as plain_turn, audited.turns_of_maps() as audited_turn):
        def extra_cpu():
            return audited.cpu_seconds() - plain.cpu_seconds()
        for number in range(1 if options.quick else 250):
            before = extra_cpu()
            seconds = {turn: turn() for turn in (plain_turn, audited_turn)[::-1 if number % 2 else 1]}
            yield "audit at the level Metadata, % fewer ConfigMaps created", 100 * (1 - seconds[plain_turn] / seconds[audited_turn]), "at most 5"
            yield "ConfigMaps created without audit, per second", TURN / seconds[plain_turn], ""
            yield "what audit adds to a request, us of CPU time", (extra_cpu() - before) / TURN * 1e6, ""
        check([b"\napiserver_audit_event_total 0\n" in b.server.call("GET", "/metrics").body for b in (plain, audited)] == [True, False],
              "only one of the servers records events")


def history(options):
    """Like audit(). The recorder works four times a second, also in the other server's turn, so each turn here is longer than that."""
    with started(options, flags=["--history-max-mib", "0"]) as plain, started(options) as recording:
        for number in range(1 if options.quick else 8):
            results = {}
            for b in (plain, recording)[::-1 if number % 2 else 1]:
                before = b.cpu_seconds()
                payload = base64.b64encode(os.urandom(768)).decode()
                rate, _ = b.rate(15_000, "POST", f"{CORE}/configmaps", named(f"m{number}-@", data={"payload": payload}))
                time.sleep(0.3)
                results[b] = rate, (b.cpu_seconds() - before) / b.size(15_000) * 1e6
            yield "history, % fewer ConfigMaps created", 100 * (1 - results[recording][0] / results[plain][0]), "at most 10"
            yield "ConfigMaps created without history, per second", results[plain][0], ""
            yield "a creation without history, us of CPU time", results[plain][1], ""
            yield "what history adds to a creation, us of CPU time", results[recording][1] - results[plain][1], ""
        check([b.server.call("GET", "/insight/v1/changes").status for b in (plain, recording)] == [501, 200], "only one server has a history")


def handshakes(options):
    """The goal is for the server's two cores. A client in Go takes 40 % of them, and resume_bench half as much."""
    with started(options) as b:
        count, before = 40 if options.quick else 8_000, b.cpu_seconds()
        seconds = run(options, "resume_bench", "--kubeconfig", b.kubeconfig, "--count", count)
        yield "a resumed TLS handshake with one request, per second", count / seconds, "at least 1500"
        yield "a resumed TLS handshake with one request, us of CPU time", (b.cpu_seconds() - before) / count * 1e6, ""
        client, pki = b.server.home / "handshakes", b.server.data / "pki"
        subprocess.run(["go", "build", "-o", client, pathlib.Path(__file__).with_name("handshakes.go")], check=True,
                       env={**os.environ, "GOCACHE": str(b.server.home / "go")})
        for kind, count, flags in (("resumed TLS handshake of a Go client", 6_000, ["-resume"]),
                                   ("resumed TLS handshake of Go clients at one address", 3_000, ["-resume", "-addresses=1"]),
                                   ("full TLS handshake of a Go client", 500, [])):
            count = 40 if options.quick else count
            before = b.cpu_seconds()
            seconds = float(subprocess.check_output([client, f"-server=127.0.0.1:{b.server.port}", f"-ca={pki}/ca.crt", f"-client={pki}/jane",
                                                     f"-count={count}", *flags], timeout=200))
            yield f"a {kind} with one request, per second", count / seconds, ""
            yield f"a {kind} with one request, us of CPU time", (b.cpu_seconds() - before) / count * 1e6, ""


def kubeconfig_of(b, name, subject):
    for file in issue(b.server, subject, ca="client-ca"):
        file.rename(b.server.data / f"pki/{name}.{file.name}")
    kubeconfig = b.server.home / f"{name}.conf"
    kubeconfig.write_text(b.kubeconfig.read_text().replace("/jane.", f"/{name}."))
    return kubeconfig


def add_flood_targets(b, maps):
    """Creates the ConfigMaps to list. Returns the flags for a second user, and for a node and a leader that have Leases."""
    b.seconds(maps, "POST", f"{CORE}/configmaps", named("m-@", data={"payload": "x" * 1024}))
    b.create(LEASES.format("kube-node-lease"), named("bench"))
    b.create(LEASES.format("kube-system"), named("kube-scheduler"))
    user(b.server, "bob", {"apiGroups": [""], "verbs": ["get"], "resources": ["configmaps"]})
    return ["--other", kubeconfig_of(b, "bob", "/CN=bob"), "--node", kubeconfig_of(b, "node", "/O=system:nodes/CN=system:node:bench"),
            "--leader", kubeconfig_of(b, "leader", "/CN=system:kube-scheduler")]


def check_fairness(result, phase):
    """A server without fairness delays both users alike, and so does a busy machine. So this compares the two users."""
    busy = result[phase]
    check(busy["get"]["failed"] == busy["lease"]["failed"] == busy["leader"]["failed"] == 0, f"no request of the other clients fails: {result}")
    list_ms = result["ms"] * 1_000 / max(result["listed"], 1_000)  # the mean time of a list on 1,000 connections
    check(busy["get"]["p50"] < max(list_ms / 5, 30),  # a fast machine delays neither user
          f"the other user does not wait behind the lists: {result}")
    check(max(busy["lease"]["max"], busy["leader"]["max"]) < LATE_LEASE_MS, f"a node and a leader renew their Leases in time: {result}")


@functools.cache
def enter_own_network():
    """Gives this process a network in which local clients have a remote address. Returns False without the permission."""
    if ctypes.CDLL(None).unshare(0x40000000) != 0:  # CLONE_NEWNET
        return False
    for command in ("link set lo up", "address add 192.0.2.1/32 dev lo", "route replace table local local 127.0.0.1 dev lo src 192.0.2.1"):
        subprocess.run(["ip", *command.split()], check=True)
    return True


def floods():
    """Call this before a server starts. The server compresses only for remote clients, so these floods need root."""
    pages = ["--path", "/api/v1/configmaps?limit=500"]
    like_go = ["--http2", "--accept", "application/vnd.kubernetes.protobuf"]
    streaming = "/api/v1/configmaps?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"
    compressed = [("compressed lists of 5,000", ["--gzip"]), ("compressed protobuf lists over HTTP/2", like_go + ["--gzip"])]
    return [("pages of 500", pages), ("protobuf pages over HTTP/2", pages + like_go),
            ("lists of 5,000", []), ("protobuf lists over HTTP/2", like_go),
            ("pages of 99 over HTTP/2", ["--http2", "--path", "/api/v1/configmaps?limit=99"]),
            ("streaming protobuf lists over HTTP/2", like_go + ["--path", streaming]), *(compressed if enter_own_network() else [])]


def allow_many_files():
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))


def fairness(options):
    all_floods = floods()
    with started(options) as b:
        others = add_flood_targets(b, 500 if options.quick else 5_000)
        for lists, flags in all_floods[:2] if options.quick else all_floods:
            result = run(options, "fairness_bench", "--greedy", b.kubeconfig, *others, *flags,
                         *(["--ms", 500] if options.quick else ["--cycles", 5, "--idle-priority"]))
            if options.quick:
                check_fairness(result, "onset")
                check_fairness(result, "busy")
            idle, busy = result["idle"], result["busy"]
            yield "GET on an idle server, p99 in ms", idle["get"]["p99"], ""
            during = f"during {lists} on 1,000 connections"
            yield f"GET {during}, p50 in ms", busy["get"]["p50"], ""
            yield f"GET {during}, p99 in ms", busy["get"]["p99"], ""
            yield f"GET {during}, p99 of the whole flood as a factor", result["whole"]["get"]["p99"] / idle["get"]["p99"], "at most 2"
            yield f"GET {during}, p99 after the onset as a factor", busy["get"]["p99"] / idle["get"]["p99"], "at most 2"
            yield f"GET {during}, p99 of the onset as a factor", result["onset"]["get"]["p99"] / idle["get"]["p99"], "at most 2"
            yield f"GET of the listing user {during}, p50 in ms", busy["greedy_get"]["p50"], ""
            for holder, probe in (("node", "lease"), ("leader", "leader")):
                slowest = max(busy[probe]["max"], result["onset"][probe]["max"])
                yield f"the slowest renewal of a {holder}'s Lease {during}, ms", slowest, f"at most {LATE_LEASE_MS}"
            yield f"{lists}, MB per second", result["bytes"] / result["ms"] / 1000, ""
            yield f"{lists} that were completed, per second", result["listed"] / result["ms"] * 1000, ""


def print_table(results):
    def shown(number):
        return f"{number:,.{0 if number >= 100 else 2}f}"
    print("| work | median (95 % interval, or range of a few) | goal | |\n|---|---|---|---|")
    for (work, goal), numbers in results.items():
        median, verdict = statistics.median(numbers), ""
        low, high = interval_of_median(numbers)
        if goal:
            limit = float(goal.split()[-1])
            verdict = "reached" if (median <= limit if goal.startswith("at most") else median >= limit) else "missed"
            if low < limit < high:
                verdict += ", within the noise"
        print(f"| {work} | {shown(median)} ({shown(low)} to {shown(high)}) | {goal} | {verdict} |")


def main():
    groups = (access, audit, history, handshakes, fairness)
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=lambda path: pathlib.Path(path).resolve())
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", default="", help="run only the groups that match: " + ", ".join(g.__name__ for g in groups))
    parser.add_argument("--quick", action="store_true", help="only run the checks; the numbers mean nothing")
    options = parser.parse_args()
    allow_many_files()
    results = {}
    for group in (group for group in groups if re.search(options.only, group.__name__)):
        print(f"measuring {group.__name__}", flush=True)
        for _ in range(1 if options.quick else options.rounds):
            for work, number, goal in group(options):
                results.setdefault((work, goal), []).append(number)
    print_table(results)


if __name__ == "__main__":
    main()
