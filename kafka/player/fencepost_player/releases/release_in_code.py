"""Reads from Kafka's classes which release they belong to, because a vendor may number its jars differently."""

import contextlib
import re
import struct
import zipfile
from collections.abc import Iterable
from pathlib import Path

_UTF8, _FIELD = 1, 9  # tags of a class file's constant pool
_SIZES = {3: 4, 4: 4, 5: 8, 6: 8, 7: 2, 8: 2, 9: 4, 10: 4, 11: 4, 12: 4, 15: 3, 16: 2, 17: 4, 18: 4, 19: 2, 20: 2}
_COPY_OF_FIELD = re.compile(rb"(?=\xb2(..)\xb3(..))", re.DOTALL)  # getstatic, putstatic
_LEVEL = re.compile(r"(?:IBP|KAFKA)_(\d+)_(\d+)_IV")  # KAFKA_3_2_IV0 was a class, and IBP_3_3_IV0 is a field


def _fields_in(code: bytes) -> dict[int, str]:
    """The names of the fields that a class uses, by their index in its constant pool."""
    pool: dict[int, tuple[int, bytes]] = {}
    index, at = 1, 10
    while index < int.from_bytes(code[8:10], "big"):
        tag = code[at]
        size = 2 + int.from_bytes(code[at + 1 : at + 3], "big") if tag == _UTF8 else _SIZES[tag]
        pool[index] = tag, code[at + 1 : at + 1 + size]
        index, at = index + (2 if tag != _UTF8 and size == 8 else 1), at + 1 + size

    def name_of(field: bytes) -> str:
        _, name_and_type = struct.unpack(">HH", field)
        name, _ = struct.unpack(">HH", pool[name_and_type][1])
        return pool[name][1][2:].decode()

    return {index: name_of(body) for index, (tag, body) in pool.items() if tag == _FIELD}


def _stable_levels(metadata_version: bytes) -> list[str]:
    """Since Kafka 3.7, the class also has levels of later releases, and LATEST_PRODUCTION names the last stable one."""
    fields = _fields_in(metadata_version)
    for indexes in _COPY_OF_FIELD.findall(metadata_version):
        source, target = (fields.get(int.from_bytes(each, "big"), "") for each in indexes)
        if target == "LATEST_PRODUCTION":
            return [source]
    return [*fields.values()]


def line_in_code(jars: Iterable[Path]) -> tuple[int, int] | None:
    """The first two numbers of the newest stable metadata version. None: no class names one."""
    levels: list[str] = []
    for jar in jars:
        with contextlib.suppress(zipfile.BadZipFile, LookupError, struct.error), zipfile.ZipFile(jar) as opened:
            for name in opened.namelist():
                if name.endswith("/MetadataVersion.class"):
                    levels += _stable_levels(opened.read(name))
                elif name.startswith("kafka/api/KAFKA_"):
                    levels.append(name)
    return max(((int(found[1]), int(found[2])) for found in map(_LEVEL.search, levels) if found), default=None)
