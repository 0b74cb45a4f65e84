#!/usr/bin/env python3
"""Tests that lists on 1,000 connections at most double the p99 of another user's GET, and that no Lease is late.

usage: fairness_goal.py BUILD_DIR

The goal must hold both for a flood of 3 s and for its first half. A busy host can spoil a measurement, so one of several attempts
must reach it; security_goals.py reports the medians. The test fails if an exempt user, who is not paced, sends the lists.
"""
import pathlib
import sys
import types

from security_goals import LATE_LEASE_MS, add_flood_targets, allow_many_files, floods, run, started
from processes import check

ATTEMPTS = 8


def main():
    options = types.SimpleNamespace(build=pathlib.Path(sys.argv[1]).resolve(), quick=False)
    allow_many_files()
    all_floods = floods()
    with started(options) as b:
        others = add_flood_targets(b, 5_000)
        for lists, flags in all_floods:
            factors = []
            while len(factors) < ATTEMPTS and min(factors, default=3) > 2:
                result = run(options, "fairness_bench", "--greedy", b.kubeconfig, *others, *flags, "--ms", 1_500, "--idle-priority")
                check(result["whole"]["get"]["failed"] == 0, f"no request of the other user fails: {result}")
                if result["listed"] == 0 and result["bytes"] <= 10_000_000:
                    # The flood has idle priority, so other programs can keep it from running. Such an attempt cannot pass.
                    print(f"the flood has got no answers: {result}", flush=True)
                    factors.append(float("inf"))
                    continue
                renewals = [result[phase][holder] for phase in ("onset", "busy") for holder in ("lease", "leader")]
                check(all(each["failed"] == 0 and each["max"] < LATE_LEASE_MS for each in renewals),
                      f"a node and a leader renew their Leases in time: {result}")
                factors.append(max(result[part]["get"]["p99"] for part in ("onset", "whole")) / result["idle"]["get"]["p99"])
            print(f"{lists}: the p99 as a factor: {', '.join(f'{factor:.2f}' for factor in factors)}", flush=True)
            check(min(factors) <= 2, f"{lists} at most double the p99 of another user")


if __name__ == "__main__":
    main()
