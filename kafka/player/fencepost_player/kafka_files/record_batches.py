"""Reads Kafka's log segments: record batches of format 2 (KIP-98).

Only a reader of the records of a log that may be compressed needs codecs. The metadata log never is.
"""

import contextlib
import struct
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from fencepost_player.errors import RehearsalError
from fencepost_player.kafka_files.binary import Reader
from fencepost_player.kafka_files.compression import Codecs

# Base offset, length, partition leader epoch, magic, CRC, attributes, last offset delta and base timestamp. Then come
# the greatest timestamp and the producer's id, epoch and sequence number, which are skipped, and the number of records.
_HEADER = struct.Struct(">qiibIhiq22xi")
_ORIGIN = struct.Struct(">21xh12xqqhi")  # the attributes, and those skipped members
_BEFORE_LENGTH_COUNTS = 12
_COMPRESSION, _APPEND_TIME, _TRANSACTIONAL, _CONTROL = 0x07, 0x08, 0x10, 0x20
_CHECKSUM, _ATTRIBUTES = 17, 21  # positions; the checksum covers everything from the attributes on


def _crc32c_of_byte(value: int) -> int:
    for _ in range(8):
        value = (value >> 1) ^ (0x82F63B78 if value & 1 else 0)
    return value


_CRC32C = tuple(map(_crc32c_of_byte, range(256)))  # Python's library has only the other polynomial


@dataclass(frozen=True)
class Record:
    offset: int
    time: float  # wall-clock seconds
    key: bytes
    value: bytes
    is_tombstone: bool = False  # the value is null
    first_header: bytes = b""  # its value; only a tombstone's is read


class Header(NamedTuple):
    """-1: the batch has no such member."""

    has_append_time: bool  # the greatest timestamp is that of every record
    is_transactional: bool
    max_timestamp_ms: int
    producer_id: int
    producer_epoch: int
    base_sequence: int


@dataclass(frozen=True)
class Batch:
    base_offset: int
    end_offset: int  # after the last record
    leader_epoch: int
    is_control: bool
    data: bytes
    codecs: Codecs | None = field(default=None, compare=False)
    log: str = field(default="a log", compare=False)  # for messages

    @property
    def checksum(self) -> int:
        return int.from_bytes(self.data[_CHECKSUM:_ATTRIBUTES], "big")

    def header(self) -> Header:
        attributes, *members = _ORIGIN.unpack_from(self.data)
        return Header(bool(attributes & _APPEND_TIME), bool(attributes & _TRANSACTIONAL), *members)

    def has_valid_checksum(self) -> bool:
        checksum = 0xFFFFFFFF
        for byte in self.data[_ATTRIBUTES:]:
            checksum = _CRC32C[(checksum ^ byte) & 0xFF] ^ (checksum >> 8)
        return checksum ^ 0xFFFFFFFF == self.checksum

    def _decompressed(self, codec: int) -> bytes:
        try:
            if self.codecs is None:
                raise OSError("this log should not be compressed")
            return self.codecs.decompress(codec, self.data[_HEADER.size :])
        except OSError as error:
            what = f"{self.log} cannot be read at offset {self.base_offset} ({error})"
            raise RehearsalError(f"{what}; choose another compression.type") from error

    def records(self) -> Iterator[Record]:
        """A RehearsalError says why compressed records cannot be read."""
        *_, attributes, _, base_timestamp, count = _HEADER.unpack_from(self.data)
        codec = attributes & _COMPRESSION
        batch = Reader(self._decompressed(codec) if codec and count else self.data[_HEADER.size :])
        for _ in range(count):
            record = Reader(batch.take(batch.varint()))
            record.take(1)
            time = (base_timestamp + record.varint()) / 1000
            offset = self.base_offset + record.varint()
            key = record.take(max(record.varint(), 0))
            if (length := record.varint()) >= 0:
                yield Record(offset, time, key, record.take(length))
            else:
                parts = [record.take(max(record.varint(), 0)) for _ in range(2 * min(record.varint(), 1))]
                yield Record(offset, time, key, b"", True, b"".join(parts[1:]))


def batches_of(data: bytes, codecs: Codecs | None = None, log: str = "a log") -> Iterator[Batch]:
    """Ends before a batch that is incomplete, because it is being written or a power loss has cut it."""
    position = 0
    while position + _HEADER.size <= len(data):
        base_offset, length, epoch, magic, _, attributes, last_delta, _, _ = _HEADER.unpack_from(data, position)
        end = position + _BEFORE_LENGTH_COUNTS + length
        if length <= 0 or end > len(data):
            return
        if magic != 2:
            cure = "remove message.format.version and log.message.format.version"
            raise RehearsalError(f"{log} cannot be read, because its records have format {magic}; {cure}")
        is_control = bool(attributes & _CONTROL)
        batch = Batch(base_offset, base_offset + last_delta + 1, epoch, is_control, data[position:end], codecs, log)
        # In a preallocated segment, zeros complete a batch that a power loss has cut.
        if data.startswith(bytes(_HEADER.size), end) and not batch.has_valid_checksum():
            return
        yield batch
        position = end


def read_log(folder: Path, codecs: Codecs | None = None) -> list[Batch]:
    """The batches of all segments in a partition's folder, which Kafka may be changing."""
    batches: list[Batch] = []
    for segment in sorted(folder.glob("*.log")):
        with contextlib.suppress(FileNotFoundError):
            batches += batches_of(segment.read_bytes(), codecs, folder.name)
    return batches


class LogTail:
    """Reads a growing log again and again, at a cost that does not grow with the log."""

    def __init__(self, folder: Path, codecs: Codecs | None = None) -> None:
        self.folder, self._codecs = folder, codecs
        self._anchors: dict[Path, tuple[int, bytes]] = {}  # the position and bytes of each segment's first wanted batch

    def read(self, start: float) -> list[Batch]:
        """Returns at least the last batch, and all batches from offset `start` on. `start` must never decrease."""
        batches: list[Batch] = []
        for segment in sorted(self.folder.glob("*.log"), reverse=True):
            with contextlib.suppress(FileNotFoundError):
                batches[:0] = self._read_segment(segment, start)
            if batches and batches[0].base_offset <= start:
                break
        return batches

    def _read_segment(self, segment: Path, start: float) -> list[Batch]:
        position, anchor = self._anchors.pop(segment, (0, b""))
        with segment.open("rb") as file:
            file.seek(position)
            data = file.read()
        if not data.startswith(anchor):  # the segment was truncated or replaced
            position, data = 0, segment.read_bytes()
        batches = list(batches_of(data, self._codecs, self.folder.name))
        for batch in batches:
            if batch.base_offset <= start:
                self._anchors[segment] = position, batch.data
            position += len(batch.data)
        return batches
