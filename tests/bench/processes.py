"""Helpers for benchmarks of real processes: servers from the integration tests, and rows of the table of results."""
import contextlib
import pathlib
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path[:0] = [str(TESTS), str(TESTS / "integration")]
from checks import check, free_port, wait_until  # noqa: E402,F401
from server import Server  # noqa: E402
from test_servers import Group  # noqa: E402


@contextlib.contextmanager
def three_servers(api_server, flags=()):
    """Starts a group of three api-servers and waits until they are ready. Deletes their directories on exit."""
    home = Server(str(api_server))
    try:
        with Group(home) as members:
            for member in members:
                member.flags += flags
                member.spawn()
            for member in members:
                member.wait_started()
            yield members
    finally:
        home.remove()


def store_status(member):
    answer = member.call("GET", "/store/v1/status")
    check(answer.status == 200, f"the status of the store: {answer.status} {answer.body}")
    return answer.json()


def leader_of(members):
    """Returns the leader that all running members agree on."""
    def agreed():
        running = [m for m in members if m.process is not None]
        leads = {store_status(m)["leader"] for m in running}
        return members[int(leads.pop()) - 1] if len(leads) == 1 and leads != {"0"} else None
    return wait_until("all agree who leads", 30, agreed, 0.02)


def percentile(values, percent):
    """Returns the nearest-rank percentile."""
    ordered = sorted(values)
    return ordered[max(0, -(-len(ordered) * percent // 100) - 1)]


def row(work, measured, goal, reached):
    print(f"| {work} | {measured} | {goal} | {'reached' if reached else 'missed'} |", flush=True)
