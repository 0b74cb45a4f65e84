"""Compares measurements with their goals in CI. The goals are for a quiet machine, but the speed of the machines of CI drifts by a third."""
from processes import check

ATTEMPTS = 3
SPEED_ALLOWANCE, MEMORY_ALLOWANCE = 2, 1.25


def is_near(work, number, goal):
    allowance = MEMORY_ALLOWANCE if work.endswith((", KiB", ", MiB")) else SPEED_ALLOWANCE
    bound = float(goal.split()[-1])
    return number <= bound * allowance if goal.startswith("at most") else number >= bound / allowance


def check_goals(name, measure):
    """`measure` returns triples of a description, a number, and a goal such as "at most 3" or None."""
    for _ in range(ATTEMPTS):
        results = [(work, number, goal) for work, number, goal in measure() if goal]
        check(results, f"{name} has measured something")
        print(*(f"{work}: {number:.2f} ({goal})" for work, number, goal in results), sep="\n", flush=True)
        if all(is_near(*result) for result in results):
            return
    check(False, f"{name} misses a goal by more than a factor of {SPEED_ALLOWANCE} (for memory, {MEMORY_ALLOWANCE})")
