"""Checks the history that each api-server records (docs/store.md) against the writes that clients and watchers saw."""
import datetime
import random

from checks import check
from history import WRITES

TYPES = {"ADDED": "created", "MODIFIED": "updated", "DELETED": "deleted"}


def compare(history, changes, gaps):
    """Pure. `changes` are tuples of revision, type and key, and `gaps` pairs of the first and the last revision. Returns violations."""
    seen = {event.revision: (TYPES[event.type], event.key) for stream in history.streams for event in stream.events}
    wanted = {*seen, *(op.revision for op in history.ops if op.kind in WRITES and op.outcome == "ok" and op.revision)}
    recorded = {revision: (kind, key) for revision, kind, key in changes}
    violations = [] if len(recorded) == len(changes) else ["has a change twice"]
    for revision in sorted(wanted):
        if revision not in recorded and not any(first <= revision <= last for first, last in gaps):
            violations.append(f"lacks the change {revision}, and reports no gap there")
        elif revision in recorded and recorded[revision] != seen.get(revision, recorded[revision]):
            violations.append(f"has {recorded[revision]} at {revision}, but a watcher saw {seen[revision]}")
    return violations[:5]


def read_changes(settings, slot):
    cluster, namespace = settings.cluster, settings.namespace
    changes, gaps, upto = [], [], 0
    while upto is not None:
        status, answer = cluster.call(slot, "GET", f"/insight/v1/changes?kind=configmaps&namespace={namespace}&limit=1000&upto={upto}")
        check(status == 200, f"the history of member {slot}: {answer}")
        changes += [(one["revision"], one["type"], one["object"]["name"]) for one in answer["items"]]
        gaps += [(gap["firstRevision"], gap["lastRevision"]) for gap in answer["gaps"]]
        upto = answer.get("next")
    # The history of a new member, or of one whose disk was full, says that it begins later.
    if datetime.datetime.fromisoformat(answer["since"]).timestamp() + 1 > settings.began_unix_s:
        gaps.append((0, min(changes)[0] if changes else float("inf")))
    return changes, gaps


def check_recorded(settings, history):
    """Returns the violations, and the number of recorded changes."""
    values = {event.revision: event.value for stream in history.streams for event in stream.events if event.type != "DELETED"}
    violations, count = [], 0
    for slot in settings.slots:
        changes, gaps = read_changes(settings, slot)
        problems = compare(history, changes, gaps)
        with_value = [change for change in changes if change[0] in values]
        for revision, _, key in random.Random(settings.seed).sample(with_value, min(5, len(with_value))):
            status, answer = settings.cluster.call(slot, "GET", f"/insight/v1/version?kind=configmaps&namespace={settings.namespace}&name={key}&at={revision}")
            if not (answer["then"]["data"]["v"] == values[revision] if status == 200 else status == 410):
                problems.append(f"has another value of {key} at {revision}: {status}")
        violations += [f"recorded history: member {slot} {problem}" for problem in problems]
        count += len(changes)
    return violations, count
