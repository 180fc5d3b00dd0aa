"""A copier: a member of a group that writes one record for each that it reads, in transactions."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import ClassVar

from fencepost_player.facts import Fact, Row
from fencepost_player.invariants.transaction_calls import CopyAcknowledged, Rewound, copy_of
from fencepost_player.script import Copier, Script
from fencepost_player.workloads.client_log import Event
from fencepost_player.workloads.consumer import Consuming
from fencepost_player.workloads.transactions import committed_values, transaction_facts
from fencepost_player.workloads.workload import Remains


@dataclass(frozen=True)
class Copying:
    member: ClassVar[str] = "copiers"
    script: Script
    client: Copier

    def task(self) -> Row:
        copier = self.client
        destination = next(topic for topic in self.script.topics if topic.name == copier.destination)
        return {
            **Consuming(self.script, copier).task(),
            "kind": "copier",
            "label": copy_of(copier.name, ""),
            "destination": copier.destination,
            "destination_partitions": len(destination.assignment),
            "abort_every": copier.abort_every,
        }

    def facts(self, event: Event) -> Iterator[Fact]:
        name = self.client.name
        yield from Consuming(self.script, self.client).facts(event)
        yield from transaction_facts(name, event)
        if event.kind == "rewound":
            yield Rewound(name)
        elif event.kind == "ack":
            number, value, offset = event.words
            yield CopyAcknowledged(name, f"{self.client.destination}-{number}", copy_of(name, value), int(offset))

    def result(self, remains: Remains) -> Row:
        return {"copied": len(committed_values(remains.events[self.client.name]))}
