"""The records of a log, as the invariants know them."""

import zlib
from collections.abc import Sequence
from typing import NamedTuple

from fencepost_player.kafka_files.record_batches import Batch, Header
from fencepost_player.kafka_files.record_batches import Record as Body
from fencepost_player.script import Producer

COPY = "copy:"  # begins the value of a copier's record
_MARKERS = {0: "abort", 1: "commit"}  # by the type of a control record


class Numbered(NamedTuple):
    """Identifies a record of a scenario's producer, and every retry of it. The values count from 0."""

    producer: str
    value: int


# A copier's record has its value, which is unique. Any other record has only a checksum. Neither is ever parsed.
Content = Numbered | str


class Record(NamedTuple):
    """-1: the record has no such member, as in Kafka's format."""

    offset: int
    epoch: int  # of the leader that has appended it
    content: Content
    key: str = ""  # one character for each byte; empty for a null key
    producer_id: int = -1
    producer_epoch: int = -1
    sequence: int = -1
    is_transactional: bool = False
    marker: str = ""  # "commit" or "abort", if the record ends a transaction
    timestamp_ms: int = -1
    size: int = 0  # the bytes of its batch, for the batch's last record
    is_tombstone: bool = False
    has_append_time: bool = False  # the broker has set the timestamp


def numbered(text: str, producers: Sequence[Producer]) -> Numbered | None:
    """Clients.java writes the value "PRODUCER:VALUE", with the producer's place in the script. A tombstone has that
    text in a header. None: another text."""
    number, _, value = text.strip().partition(":")
    is_known = number.isdecimal() and value.isdecimal() and int(number) < len(producers)
    return Numbered(producers[int(number)].name, int(value)) if is_known else None


def is_copy(content: Content) -> bool:
    return isinstance(content, str) and content.startswith(COPY)


def _content_of(label: bytes, producers: Sequence[Producer]) -> Content | None:
    text = label.decode("latin-1")
    return text if is_copy(text) else numbered(text, producers)


def metadata_records(batch: Batch) -> list[Record]:
    return [Record(r.offset, batch.leader_epoch, f"{zlib.crc32(r.key + r.value):x}") for r in batch.records()]


def _checksum(header: Header, body: Body, time_ms: int) -> int:
    """Covers only what the cleaner keeps when it rewrites the batch."""
    origin = f"{time_ms} {header.producer_id} {header.producer_epoch} {header.base_sequence} {len(body.key)} "
    return zlib.crc32(origin.encode() + body.key + body.value)


def records_of(batch: Batch, producers: Sequence[Producer]) -> list[Record]:
    """`producers` may write to the batch's topic. Compaction may have thinned the batch out, or left it empty."""
    header, bodies, records = batch.header(), [*batch.records()], []
    for body in bodies:
        time_ms = header.max_timestamp_ms if header.has_append_time else round(body.time * 1000)
        content = _content_of(body.value or body.first_header, producers) if producers else None
        record = Record(
            body.offset,
            batch.leader_epoch,
            content or f"{body.offset}:{_checksum(header, body, time_ms):x}",
            body.key.decode("latin-1"),
            header.producer_id,
            header.producer_epoch,
            -1 if header.base_sequence < 0 else header.base_sequence + body.offset - batch.base_offset,
            header.is_transactional,
            _MARKERS.get(int.from_bytes(body.key[2:4], "big"), "") if batch.is_control else "",
            time_ms,
            len(batch.data) if body is bodies[-1] else 0,
            body.is_tombstone,
            header.has_append_time,
        )
        records.append(record)
    return records
