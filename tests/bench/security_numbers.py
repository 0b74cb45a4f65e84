#!/usr/bin/env python3
"""Fails if authorization, tokens, the audit log, the history, encryption, key rotation or TLS handshakes miss their goals by more than goal_check.py allows.

usage: security_numbers.py BUILD_DIR

security_goals.py and sealing_goals.py report the exact numbers.
"""
import contextlib
import itertools
import pathlib
import statistics
import subprocess
import sys
import types

from goal_check import check_goals
from sealing_goals import measure_rotation
from security_goals import access, allow_many_files, audit, history, run, started


def median_of_first(rows, group, options):
    with contextlib.closing(group(options)) as results:
        costs = [(work, number, goal) for work, number, goal in itertools.islice(results, rows) if goal]
    yield costs[0][0], statistics.median(number for _, number, _ in costs), costs[0][2]


def audit_cost(options):
    return median_of_first(120, audit, options)


def history_cost(options):
    return median_of_first(20, history, options)


def sealing(options):
    programs = options.build / "bin"
    yield "sealing 1 KiB, us", float(subprocess.check_output([programs / "sealing_bench"]).split()[0]), "at most 3"
    yield "rotation under load, Secrets per second", measure_rotation(programs, 10_000, 1), "at least 5000"


def handshakes(options):
    with started(options) as b:
        seconds = run(options, "resume_bench", "--kubeconfig", b.kubeconfig, "--count", 3_000)
    yield "resumed TLS handshakes, per second", 3_000 / seconds, "at least 1500"


def main():
    options = types.SimpleNamespace(build=pathlib.Path(sys.argv[1]).resolve(), quick=False)
    allow_many_files()
    for group in (access, audit_cost, history_cost, sealing, handshakes):
        check_goals(group.__name__, lambda: group(options))


if __name__ == "__main__":
    main()
