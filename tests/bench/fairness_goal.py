#!/usr/bin/env python3
"""Tests that lists on 1,000 connections at most double the p99 of another user's GET, once they have run for a second.

usage: fairness_goal.py BUILD_DIR

This is weaker than the goal: the first second of a flood is not checked, and the idle p99 counts as at least LEAST_IDLE_MS.
A busy host can spoil a measurement, so one of several attempts must reach the goal. The test fails if an exempt user, who is not paced, sends the lists.
"""
import pathlib
import sys
import types

from security_goals import add_flood_targets, allow_many_files, floods, run, started
from processes import check

ATTEMPTS = 8
LEAST_IDLE_MS = 0.25  # below this, the factor depends on how quickly the machine wakes a thread


def main():
    options = types.SimpleNamespace(build=pathlib.Path(sys.argv[1]).resolve(), quick=False)
    allow_many_files()
    with started(options) as b:
        others = add_flood_targets(b, 5_000)
        for lists, flags in floods():
            factors = []
            while len(factors) < ATTEMPTS and min(factors, default=3) > 2:
                result = run(options, "fairness_bench", "--greedy", b.kubeconfig, *others, *flags, "--ms", 1_000, "--idle-priority")
                check(result["busy"]["get"]["failed"] == 0, f"no request of the other user fails: {result}")
                factors.append(result["busy"]["get"]["p99"] / max(result["idle"]["get"]["p99"], LEAST_IDLE_MS) if result["listed"] else float("inf"))
            print(f"{lists}: the p99 as a factor: {', '.join(f'{factor:.2f}' for factor in factors)}", flush=True)
            check(min(factors) <= 2, f"{lists} at most double the p99 of another user")


if __name__ == "__main__":
    main()
