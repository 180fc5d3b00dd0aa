"""Reads the primitive types of Kafka's and ZooKeeper's binary formats."""

import struct


class Reader:
    """Reading past the end raises struct.error."""

    def __init__(self, data: bytes) -> None:
        self._data, self._position = data, 0

    def is_at_end(self) -> bool:
        return self._position >= len(self._data)

    def take(self, count: int) -> bytes:
        if self._position + count > len(self._data):
            raise struct.error("the data ends too early")
        self._position += count
        return self._data[self._position - count : self._position]

    def integer(self, size: int) -> int:
        """A signed big-endian integer of `size` bytes."""
        return int.from_bytes(self.take(size), "big", signed=True)

    def unsigned_varint(self) -> int:
        value = shift = 0
        while (byte := self.take(1)[0]) & 0x80:
            value |= (byte & 0x7F) << shift
            shift += 7
        return value | byte << shift

    def varint(self) -> int:
        zigzag = self.unsigned_varint()
        return (zigzag >> 1) ^ -(zigzag & 1)

    def sized(self, size: int) -> bytes:
        """Bytes that follow their count, which takes `size` bytes. Null gives no bytes."""
        return self.take(max(self.integer(size), 0))

    def compact_count(self) -> int:
        return max(self.unsigned_varint() - 1, 0)

    def compact_text(self) -> str:
        return self.take(self.compact_count()).decode()

    def compact_ids(self) -> list[int]:
        return [self.integer(4) for _ in range(self.compact_count())]

    def tagged_fields(self) -> dict[int, Reader]:
        return {
            self.unsigned_varint(): Reader(self.take(self.unsigned_varint())) for _ in range(self.unsigned_varint())
        }
