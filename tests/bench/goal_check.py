"""Compares measurements with their goals in CI. The goals are for a quiet, fast machine, and some machines of CI have half its speed."""
from machine_speed import slowness
from processes import check

ATTEMPTS = 3
SPEED_ALLOWANCE, MEMORY_ALLOWANCE = 2, 1.25
MOST_SLOWNESS = 2.5  # a test that adapted to any machine could not fail on an overloaded one


def is_near(work, number, goal, speed_allowance):
    allowance = MEMORY_ALLOWANCE if work.endswith((", KiB", ", MiB")) else speed_allowance
    if "%" in work:  # compares two runs on the same machine
        allowance = SPEED_ALLOWANCE
    bound = float(goal.split()[-1])
    return number <= bound * allowance if goal.startswith("at most") else number >= bound / allowance


def check_goals(name, measure):
    """`measure` returns triples of a description, a number, and a goal such as "at most 3" or None."""
    allowance = SPEED_ALLOWANCE
    for _ in range(ATTEMPTS):
        results = [(work, number, goal) for work, number, goal in measure() if goal]
        check(results, f"{name} has measured something")
        print(*(f"{work}: {number:.2f} ({goal})" for work, number, goal in results), sep="\n", flush=True)
        if all(is_near(*result, SPEED_ALLOWANCE) for result in results):
            return
        factor = slowness()
        allowance = SPEED_ALLOWANCE * min(max(factor, 1), MOST_SLOWNESS)
        print(f"Plain TLS takes {factor:.1f} times as long here as on the reference machine, so speeds may miss by a factor of {allowance:.1f}.", flush=True)
        if all(is_near(*result, allowance) for result in results):
            return
    check(False, f"{name} misses a goal by more than a factor of {allowance:.1f} (for memory, {MEMORY_ALLOWANCE})")
