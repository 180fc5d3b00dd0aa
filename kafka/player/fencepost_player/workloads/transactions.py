"""What the transactional producer and the copier share: the lines of Transactions.java."""

from collections.abc import Iterator, Sequence

from fencepost_player.facts import Fact
from fencepost_player.invariants import transaction_calls as calls
from fencepost_player.workloads.client_log import Event


def transaction_facts(client: str, event: Event) -> Iterator[Fact]:
    if event.kind == "begin":
        places = (word.partition(":") for word in event.words[2:])
        inputs = [(int(number), int(offset)) for number, _, offset in places]
        yield calls.TransactionBegan(client, int(event.words[0]), int(event.words[1]), inputs)
    elif event.kind == "commits":
        yield calls.CommitCalled(client)
    elif event.kind == "ended":
        yield calls.TransactionEnded(client, event.words[0])
    elif event.kind == "discarded":
        yield calls.ProducerDiscarded(client, event.words[0], " ".join(event.words[1:]))
    elif event.kind == "retired":
        yield calls.Retired(client)


def committed_values(events: Sequence[Event]) -> set[int]:
    """The values of the transactions whose commit Kafka has confirmed."""
    values: set[int] = set()
    latest = range(0)
    for event in events:
        if event.kind == "begin":
            latest = range(int(event.words[0]), int(event.words[1]) + 1)
        elif event.kind == "ended" and event.words[0] == calls.COMMITTED:
            values.update(latest)
    return values


def without_fenced_writes(events: Sequence[Event]) -> Sequence[Event]:
    """The errors of a retired producer's last transaction are no outage, because its successor writes instead."""
    if not any(event.kind == "retired" for event in events):
        return events
    last = max((index for index, event in enumerate(events) if event.kind == "begin"), default=0)
    return [*events[:last], *(event for event in events[last:] if event.kind != "error")]
