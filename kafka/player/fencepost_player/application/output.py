"""Counts what the user's program has written."""

from collections.abc import Iterable, Iterator

from fencepost_player.kafka_files.offsets_topic import is_commit_marker
from fencepost_player.kafka_files.record_batches import Batch, Record


def committed_contents(log: Iterable[Batch]) -> Iterator[tuple[bytes, bytes]]:
    return ((each.key, each.value) for each in committed_records(log))


def committed_records(log: Iterable[Batch]) -> Iterator[Record]:
    """The records that a reader with read_committed gets."""
    pending: dict[int, list[Record]] = {}  # by producer id
    for batch in log:
        header, records = batch.header(), list(batch.records())
        if batch.is_control:
            ended = pending.pop(header.producer_id, [])
            yield from ended if any(map(is_commit_marker, records)) else []
        elif header.is_transactional:
            pending.setdefault(header.producer_id, []).extend(records)
        else:
            yield from records
