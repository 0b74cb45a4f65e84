"""Compares measurements with their goals in CI. The goals are for a quiet machine, but the speed of the machines of CI drifts by a third."""
from processes import check

ATTEMPTS, ALLOWANCE = 3, 2


def is_near(number, goal):
    bound = float(goal.split()[-1])
    return number <= bound * ALLOWANCE if goal.startswith("at most") else number >= bound / ALLOWANCE


def check_goals(name, measure):
    """`measure` returns triples of a description, a number, and a goal such as "at most 3" or None."""
    for _ in range(ATTEMPTS):
        results = [(work, number, goal) for work, number, goal in measure() if goal]
        check(results, f"{name} has measured something")
        print(*(f"{work}: {number:.2f} ({goal})" for work, number, goal in results), sep="\n", flush=True)
        if all(is_near(number, goal) for _, number, goal in results):
            return
    check(False, f"{name} misses a goal by more than a factor of {ALLOWANCE}")
