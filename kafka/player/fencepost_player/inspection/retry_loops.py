"""Words the retry loops that the virtual runtime has slowed down (fencepost.network.RetryLoop)."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

from fencepost_player.application.hosts import words_for
from fencepost_player.faults.agenda import Deviation
from fencepost_player.machines.contract import RetryLoop
from fencepost_player.script import ZOOKEEPER, Script

_REQUESTS = {
    0: "Produce",
    1: "Fetch",
    2: "ListOffsets",
    3: "Metadata",
    8: "OffsetCommit",
    9: "OffsetFetch",
    10: "FindCoordinator",
    11: "JoinGroup",
    12: "Heartbeat",
    22: "InitProducerId",
    23: "OffsetForLeaderEpoch",
    56: "AlterPartition",
}
# Kafka's request header: the size, the API key, the version, the correlation id and the client id.
_HEADER = re.compile(rb".{4}\0(.).{6}\0(.)", re.DOTALL)
_ENDLESS_RETRIES = 10_000_000  # no play is long enough to use these up


@dataclass(frozen=True)
class Spin:
    """All loops of one client with one kind of request. Times are wall-clock seconds."""

    client: str
    request: str  # "its Fetch request to"
    servers: tuple[str, ...]
    start: float
    end: float

    def sentence(self) -> str:
        return (
            f"{self.client} spins for {self.end - self.start:.1f} s: it repeats {self.request} "
            f"{', '.join(self.servers)} without a pause and gets the same answer, so the play slows those retries down"
        )


def _client_and_request(loop: RetryLoop, script: Script) -> tuple[str, str]:
    """Several clients can share a host, so the client id names the client if it can."""
    if not loop.request:
        return words_for(loop.client), "its attempt to connect to"
    header = None if loop.server == ZOOKEEPER else _HEADER.match(loop.request)
    if header is None:
        return words_for(loop.client), "a request to"
    client_id = loop.request[header.end() :][: header[2][0]].decode(errors="replace")
    client = client_id if any(each.name == client_id for each in script.clients) else words_for(loop.client)
    name = _REQUESTS.get(header[1][0])
    return client, f"its {name} request to" if name else f"a request with the API key {header[1][0]} to"


def spins_of(loops: Iterable[RetryLoop], script: Script) -> list[Spin]:
    groups: dict[tuple[str, str], list[RetryLoop]] = {}
    for loop in loops:
        groups.setdefault(_client_and_request(loop, script), []).append(loop)
    return [
        Spin(*key, tuple(sorted({each.server for each in group})), group[0].start, max(each.end for each in group))
        for key, group in groups.items()
    ]


def doubts_about(spins: Iterable[Spin], script: Script) -> list[Deviation]:
    """At full speed, a producer might have used up its retries, and given up records."""
    spinning = {each.client for each in spins}
    return [
        Deviation(
            "slowed-retries",
            f"the play slowed the retries of {each.name} down, which may have kept it from using them up",
            "raise retry.backoff.ms to 20 or more",
        )
        for each in script.producers
        if each.name in spinning and 0 < int(each.config.get("retries", _ENDLESS_RETRIES)) < _ENDLESS_RETRIES
    ]
