#!/usr/bin/env python3
"""Fails if authorization, tokens, the audit log, encryption, key rotation or TLS handshakes miss their goals by more than a factor of two.

usage: security_numbers.py BUILD_DIR

The goals are for a quiet machine, but the speed of the machines of CI drifts by a third. security_goals.py and sealing_goals.py report the exact numbers.
"""
import contextlib
import itertools
import pathlib
import statistics
import subprocess
import sys
import types

from processes import check
from sealing_goals import measure_rotation
from security_goals import access, allow_many_files, audit, run, started

ATTEMPTS, ALLOWANCE = 3, 2


def audit_cost(options):
    with contextlib.closing(audit(options)) as results:
        costs = [(work, number, goal) for work, number, goal in itertools.islice(results, 120) if goal]
    yield costs[0][0], statistics.median(number for _, number, _ in costs), costs[0][2]


def sealing(options):
    programs = options.build / "bin"
    yield "sealing 1 KiB, us", float(subprocess.check_output([programs / "sealing_bench"]).split()[0]), "at most 3"
    yield "rotation under load, Secrets per second", measure_rotation(programs, 10_000, 1), "at least 5000"


def handshakes(options):
    with started(options) as b:
        seconds = run(options, "resume_bench", "--kubeconfig", b.kubeconfig, "--count", 3_000)
    yield "resumed TLS handshakes, per second", 3_000 / seconds, "at least 1500"


def is_near(number, goal):
    bound = float(goal.split()[-1])
    return number <= bound * ALLOWANCE if goal.startswith("at most") else number >= bound / ALLOWANCE


def main():
    options = types.SimpleNamespace(build=pathlib.Path(sys.argv[1]).resolve(), quick=False)
    allow_many_files()
    for group in (access, audit_cost, sealing, handshakes):
        for _ in range(ATTEMPTS):
            results = [(work, number, goal) for work, number, goal in group(options) if goal]
            print(*(f"{work}: {number:.2f} ({goal})" for work, number, goal in results), sep="\n", flush=True)
            if all(is_near(number, goal) for _, number, goal in results):
                break
        else:
            check(False, f"{group.__name__} misses a goal by more than a factor of {ALLOWANCE}")


if __name__ == "__main__":
    main()
