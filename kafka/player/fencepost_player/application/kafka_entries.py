"""Finds the entries for which {kafka} stands in a class path: the clients and Kafka Streams of the tested code."""

import re
from collections.abc import Sequence
from pathlib import Path

from fencepost_player.releases import distribution
from fencepost_player.releases.home import from_home, streams_jars

# The libraries of the servers stay out, because they would hide the user's own releases of them.
_FOR_CLIENTS = re.compile(
    r"kafka-(clients|streams)-\d|rocksdbjni|jackson-(annotations|core|databind)-|lz4|snappy|zstd|slf4j-|reload4j|log4j-"
)


def _jars_of_home(home: Path, version: str) -> list[Path]:
    by_name: dict[str, Path] = {}
    for jar in [*from_home(home, version).jars, *streams_jars(home)]:
        by_name.setdefault(jar.name, jar)
    return [jar for name, jar in by_name.items() if _FOR_CLIENTS.match(name)]


def kafka_entries(version: str, home: Path | None, own_classes: Sequence[Path]) -> list[Path]:
    """The classes of --classpath come first, as they do for the servers."""
    return [*own_classes, *(_jars_of_home(home, version) if home else distribution.client_libraries(version))]
