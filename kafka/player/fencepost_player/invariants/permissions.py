"""The permissions of a play. Without one, a harm or a departure from a promise breaks an invariant.

A permission has a cause, covers named records or servers, and lasts for a period. Times are wall-clock seconds.
"""

import math
from collections import defaultdict
from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any, NamedTuple

from fencepost_player.kafka_files.stored_records import Record


class Allowed(Enum):
    """What a permission allows. Each comment names the holder, the item and the end."""

    # lost_records.py grants these.
    LACK = auto()  # a replica lacks a content, until it holds that content again
    HOLE = auto()  # a replica, or every one, has nothing at an offset, until a record takes that offset
    LOSS = auto()  # the partition has abandoned a content; nothing else is covered, so this needs no end
    REPLACEMENT = auto()  # likewise for the record at an (offset, leader epoch)
    POSITION = auto()  # a reader's position is beyond an offset's new record, until it reads from there on
    AMNESIA = auto()  # the leader has forgotten a producer or a group, until it stores their next write
    # weak_settings.py grants these. A moment covers the records that were under way then.
    UNREPLICATED = auto()  # a new leader lacks a content, until a retry reaches that leader
    TRUNCATION = auto()  # a moment at which a record may have vanished before any look saw it
    RETRY = auto()  # a moment at which a producer has sent a batch again
    NEW_LEADER = auto()  # a moment
    DROP = auto()  # a producer's requests may go unread, for as long as a fault is in their way
    # settings.py grants this one for a topic.
    OLD_SETTING = auto()  # a broker acts on a (key, value), until it must know the successor
    # leaders.py, producers.py and stored.py grant one of these each.
    UNFIT = auto()  # the controller passes a broker over, until it must know that a fault has ended
    FEW_REPLICAS = auto()  # this number of replicas caps min.insync.replicas, until the ISR is larger
    REQUEST = auto()  # the operator's request of that number takes effect, until Kafka has answered it


class Scope(NamedTuple):
    allows: Allowed
    partition: str = ""
    holder: str = ""  # a server, a client or a group


@dataclass
class Permission:
    cause: str  # completes "after ...", as in "the power loss of b1"
    scope: Scope
    item: Any  # within the scope; None: all
    begin: float
    end: float = math.inf
    record: Record | None = None  # that the item stands for


class Permissions:
    """A query asks about the present look, or with `since` about any time from then on."""

    def __init__(self) -> None:
        self.now = 0.0
        self._granted: defaultdict[Scope, dict[Hashable, list[Permission]]] = defaultdict(dict)  # oldest first
        self._latest: defaultdict[Scope, dict[Hashable, Permission]] = defaultdict(dict)  # unless `end` has ended it

    def grant(
        self, cause: str, scope: Scope, item: Hashable = None, seconds: float = math.inf, record: Record | None = None
    ) -> Permission:
        """Gives a lasting permission the new end, and keeps its first cause."""
        permission = self._latest[scope].get(item)
        if permission is None or permission.end < self.now:
            permission = self._latest[scope][item] = Permission(cause, scope, item, self.now, record=record)
            self._granted[scope].setdefault(item, []).append(permission)
        permission.end = self.now + seconds
        return permission

    def end(self, scope: Scope, item: Hashable = None) -> None:
        if permission := self._latest[scope].pop(item, None):
            permission.end = min(permission.end, self.now)

    def cause(
        self, scope: Scope, item: Hashable = None, since: float | None = None, until: float = math.inf
    ) -> str | None:
        """None: nothing permits it. A permission that began after `until` does not count."""
        granted = (each for each in self._granted[scope].get(item, ()) if each.begin <= until)
        return next((each.cause for each in granted if self._lasts(each, since)), None)

    def all(self, scope: Scope, since: float | None = None) -> Iterator[Permission]:
        """The last permission of each item. The caller may end them meanwhile."""
        last = [*self._latest[scope].values()] if since is None else [r[-1] for r in self._granted[scope].values()]
        return (each for each in last if self._lasts(each, since))

    def _lasts(self, permission: Permission, since: float | None) -> bool:
        return permission.end > self.now if since is None else permission.end >= since
