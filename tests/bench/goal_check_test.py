#!/usr/bin/env python3
"""Checks that the allowance for slow machines still lets the tests of goals fail."""
import goal_check
from processes import check
from checks import Failure

# The slowness of the machine, a measurement, and whether it passes.
CASES = [(1, ("LIST, ms", 39, "at most 20"), True),
         (1, ("LIST, ms", 45, "at most 20"), False),
         (0.5, ("LIST, ms", 39, "at most 20"), True),
         (2, ("LIST, ms", 45, "at most 20"), True),
         (2, ("GET, per second", 8_000, "at least 35000"), False),
         (100, ("LIST, ms", 101, "at most 20"), False),
         (2, ("memory, MiB", 126, "at most 100"), False),
         (2, ("audit, % fewer writes", 11, "at most 5"), False)]

for factor, result, passes in CASES:
    goal_check.slowness = lambda: factor
    try:
        goal_check.check_goals("the case", lambda: [result])
        has_passed = True
    except Failure:
        has_passed = False
    check(has_passed == passes, f"{result} on a machine that is {factor} times as slow")
