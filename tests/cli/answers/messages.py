"""Reads and writes messages by the specifications in Kafka's jar, so it shares nothing with Fencepost's codec."""

import functools
import gzip
import json
import re
import struct
import zipfile
from io import BytesIO

import cramjam
import lz4.frame

PAST = 1_700_000_000_000  # the timestamp of most records

NUMBERS = {"bool": ">?", "int8": ">b", "int16": ">h", "uint16": ">H", "int32": ">i", "int64": ">q", "float64": ">d"}


@functools.cache
def specification(jar, name):
    with zipfile.ZipFile(jar) as archive:
        return json.loads(re.sub(r"(?m)^\s*//.*$", "", archive.read(f"common/message/{name}.json").decode()))


def covers(versions, version):
    if versions in (None, "none"):
        return False
    bounds = [int(number) for number in re.findall(r"\d+", versions)]
    return bounds[0] <= version and (versions.endswith("+") or version <= bounds[-1])


def uvarint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + uvarint(number >> 7)


def read_uvarint(stream):
    byte = stream.read(1)[0]
    return byte if byte < 128 else byte & 127 | read_uvarint(stream) << 7


def read_number(stream, layout):
    return struct.unpack(layout, stream.read(struct.calcsize(layout)))[0]


class Codec:
    """One version of one message. Values for fields that this version lacks are left out."""

    def __init__(self, spec, version):
        self.spec, self.version = spec, version
        self.flexible = covers(spec["flexibleVersions"], version)
        self.shared = {one["name"]: one["fields"] for one in spec.get("commonStructs", [])}

    def members(self, field, kind):
        return [one for one in field.get("fields") or self.shared[kind] if covers(one["versions"], self.version)]

    def default(self, field):
        kind, text = field["type"], str(field.get("default", ""))
        if text == "null":
            return None
        if kind in NUMBERS:
            return text.lower() == "true" if kind == "bool" else int(text or "0", 0)
        if kind.startswith("[]"):
            return []
        simple = {"string": text, "bytes": b"", "records": b"", "uuid": "00" * 16}
        return simple[kind] if kind in simple else {one["name"]: self.default(one) for one in self.members(field, kind)}

    def write(self, field, kind, value):
        if kind in NUMBERS:
            return struct.pack(NUMBERS[kind], value)
        if kind == "uuid":
            return bytes.fromhex(value)
        if kind in ("string", "bytes", "records") or kind.startswith("[]"):
            value = value.encode() if isinstance(value, str) else value
            size = -1 if value is None else len(value)
            head = uvarint(size + 1) if self.flexible else struct.pack(">h" if kind == "string" else ">i", size)
            if kind.startswith("[]"):
                return head + b"".join(self.write(field, kind[2:], one) for one in value or [])
            return head + (value or b"")
        plain = [one for one in self.members(field, kind) if "tag" not in one]
        parts = [self.write(one, one["type"], value.get(one["name"], self.default(one))) for one in plain]
        return b"".join(parts) + b"\0" * self.flexible

    def read(self, field, kind, stream):
        if kind in NUMBERS:
            return read_number(stream, NUMBERS[kind])
        if kind == "uuid":
            return stream.read(16).hex()
        if kind in ("string", "bytes", "records") or kind.startswith("[]"):
            size = (
                read_uvarint(stream) - 1 if self.flexible else read_number(stream, ">h" if kind == "string" else ">i")
            )
            if size < 0:
                assert covers(field.get("nullableVersions"), self.version), f"{field['name']} must not be null"
                return None
            if kind.startswith("[]"):
                return [self.read(field, kind[2:], stream) for _ in range(size)]
            data = stream.read(size)
            return read_batches(data) if kind == "records" else data.decode(errors="backslashreplace")
        is_nullable = kind == field["type"] and covers(field.get("nullableVersions"), self.version)
        if is_nullable and read_number(stream, ">b") < 0:
            return None
        members = self.members(field, kind)
        value = {m["name"]: self.default(m) if "tag" in m else self.read(m, m["type"], stream) for m in members}
        for _ in range(read_uvarint(stream) if self.flexible else 0):
            tag, data = read_uvarint(stream), BytesIO(stream.read(read_uvarint(stream)))
            value.update({m["name"]: self.read(m, m["type"], data) for m in members if int(m.get("tag", -1)) == tag})
        return value


BATCH = struct.Struct(">qiibIhiqqqhii")
BATCH_FIELDS = "Offset Size Epoch Magic Crc Attributes LastDelta Time MaxTime ProducerId ProducerEpoch Sequence Count"
CRC_TABLE = [functools.reduce(lambda c, _: c >> 1 ^ (c & 1) * 0x82F63B78, range(8), byte) for byte in range(256)]


@functools.lru_cache(64)
def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC_TABLE[(crc ^ byte) & 255] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def compress(name, data):
    """Returns the attribute bits and the bytes. "gzip+" and "zstd+" write two frames."""
    if name.endswith("+"):
        (bits, first), (_, second) = compress(name[:-1], data[:9]), compress(name[:-1], data[9:])
        return bits, first + second
    raw = bytes(cramjam.snappy.compress_raw(data))
    return {
        "gzip": (1, gzip.compress(data, mtime=0)),
        "snappy": (2, raw),
        "xerial": (2, b"\x82SNAPPY\0" + struct.pack(">iii", 1, 1, len(raw)) + raw),
        "lz4": (3, lz4.frame.compress(data, block_linked=False, store_size=False)),
        "lz4-linked": (3, lz4.frame.compress(data, block_linked=True, store_size=False)),  # the library's default
        "zstd": (4, bytes(cramjam.zstd.compress(data))),
    }[name]


def batch(count=1, size=10, times=None, key=b"k", producer=-1, epoch=-1, sequence=-1, codec=None, max_time=None):
    def varint(number):
        return uvarint(number << 1 ^ number >> 63)

    def sized(data):
        return varint(-1) if data is None else varint(len(data)) + data

    times = times or [PAST] * count
    value = None if size is None else b"v" * size
    records = b"".join(
        sized(b"\0" + varint(at - times[0]) + varint(i) + sized(key) + sized(value) + varint(1) + sized(b"h") * 2)
        for i, at in enumerate(times)
    )
    bits, records = compress(codec, records) if codec else (0, records)
    head = (bits, len(times) - 1, times[0], max_time or max(times), producer, epoch, sequence, len(times))
    covered = struct.pack(">hiqqqhii", *head) + records
    return struct.pack(">qiibI", 0, len(covered) + 9, -1, 2, crc32c(covered)) + covered


def read_batches(data):
    """Like a client, this ignores a last batch that is cut off."""
    found = []
    while len(data) >= BATCH.size and len(data) >= (end := 12 + struct.unpack_from(">i", data, 8)[0]):
        one = dict(zip(BATCH_FIELDS.split(), BATCH.unpack_from(data), strict=False))
        one["Crc"] = one["Crc"] == crc32c(data[21:end])
        one["Size"], one["Content"] = (None, None) if one["Attributes"] & 7 else (end, crc32c(data[BATCH.size : end]))
        found.append(one)
        data = data[end:]
    return found
