"""Finds the folder of a replica among a broker's log directories.

A replica has two folders between the two renames that end a move, and if the broker has created it again because its
directory had failed. Kafka then uses the newer folder. A folder that ends with -future is not yet the replica.
"""

import re
from pathlib import Path

from fencepost_player.cluster.settings import data_folders
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.script import Script

_REPLICA = re.compile(r".+-\d+")  # a folder that Kafka has given up ends with -delete or -stray
_FUTURE = re.compile(r"(.+-\d+)\.\w+-future")


def _folders_in(directory: Path) -> list[str]:
    return sorted(each.name for each in directory.glob("*") if each.is_dir())


def replicas_in(directory: Path) -> list[str]:
    return [name for name in _folders_in(directory) if _REPLICA.fullmatch(name) and name != METADATA_LOG]


def future_replicas_in(directory: Path) -> list[str]:
    """The partitions that are being copied into the directory."""
    return [found[1] for found in map(_FUTURE.fullmatch, _folders_in(directory)) if found]


def replicas_of(script: Script, broker: str) -> list[str]:
    return sorted({name for directory in data_folders(script, broker) for name in replicas_in(directory)})


class ReplicaFolder:
    """Follows one replica from directory to directory. `path` need not exist."""

    def __init__(self, script: Script, broker: str, partition: str) -> None:
        self._paths = [directory / partition for directory in data_folders(script, broker)]
        self._texts = set(map(str, self._paths)) if len(self._paths) > 1 else set()
        self._present: list[Path] = []  # the oldest first
        self.path = self._paths[0]
        self.follow(None)

    def next_directory(self) -> int:
        """Counts from 1. The first directory follows the last."""
        return (self._paths.index(self.path) + 1) % len(self._paths) + 1

    def follow(self, changed_paths: set[str] | None) -> bool:
        """Returns whether `path` has changed. None: any file may have changed."""
        if not self._texts or (changed_paths is not None and self._texts.isdisjoint(changed_paths)):
            return False
        before = self.path
        self._present = [each for each in dict.fromkeys([*self._present, *self._paths]) if each.is_dir()]
        self.path = self._present[-1] if self._present else before
        return self.path != before
