"""The requests, answers and watch events that the checker reads. All times are nanoseconds on one clock."""
import dataclasses
import json
from dataclasses import dataclass, field

WRITES = ("create", "update", "put", "delete")


@dataclass(slots=True)
class Op:
    """One request. `kind` is create, update (compare-and-swap on `expect`), put (unconditional), delete (of the version
    `expect`), get or list.

    `outcome` is ok, refused (the state did not allow it, see `reason`), failed (certainly not executed) or unknown
    (possibly executed: no answer, or 504)."""
    id: str
    kind: str
    key: str = ""
    value: str = ""           # the written value, which is unique
    expect: int = 0           # the expected revision; 0: none
    fresh: bool = True        # whether a read must be linearizable
    slot: int = 0             # the slot of the api-server that got the request
    began: int = 0
    ended: int = 0
    outcome: str = "unknown"
    reason: str = ""          # AlreadyExists, Conflict or NotFound if refused; otherwise the error
    revision: int = 0         # the revision that was written or read
    seen: str = ""            # the value that a successful get returned
    items: dict = field(default_factory=dict)  # the result of a successful list: key -> (revision, value)


@dataclass(slots=True)
class Event:
    revision: int
    type: str  # ADDED, MODIFIED, DELETED
    key: str
    value: str  # for DELETED, the last value
    at: int


@dataclass(slots=True)
class Stream:
    """The events that a watcher saw after one list, across all reconnects."""
    watcher: str
    start: int                 # revision of the list
    only: str = ""             # the one key that was asked for; empty: all
    events: list = field(default_factory=list)
    bookmarks: list = field(default_factory=list)  # (number of events before it, revision)
    last: bool = True          # false: the watch got 410 Gone, and the watcher listed again

    def reached(self):
        newest = self.events[-1].revision if self.events else self.start
        return max(newest, self.bookmarks[-1][1] if self.bookmarks else 0)


@dataclass(slots=True)
class History:
    ops: list = field(default_factory=list)
    streams: list = field(default_factory=list)
    finals: dict = field(default_factory=dict)  # slot -> (revision, items), all asked for the same revision
    final_revision: int = 0                     # the revision of the last write, which every watcher must reach
    short_of_disk: bool = False                 # a disk was full: then old revisions are kept for 2 s only

    def save(self, path):
        with open(path, "w") as file:
            json.dump(dataclasses.asdict(self), file)

    @staticmethod
    def load(path):
        with open(path) as file:
            raw = json.load(file)
        pairs = lambda items: {k: tuple(v) for k, v in items.items()}  # noqa: E731
        ops = [Op(**{**op, "items": pairs(op["items"])}) for op in raw["ops"]]
        streams = [Stream(**{**s, "events": [Event(**e) for e in s["events"]],
                             "bookmarks": [tuple(b) for b in s["bookmarks"]]}) for s in raw["streams"]]
        finals = {int(slot): (revision, pairs(items)) for slot, (revision, items) in raw["finals"].items()}
        return History(ops, streams, finals, raw["final_revision"], raw["short_of_disk"])
