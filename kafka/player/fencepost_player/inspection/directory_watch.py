"""Reports where the replicas are, and which log directories are impaired or offline."""

import re
from collections.abc import Iterator

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.replica_folders import future_replicas_in, replicas_in
from fencepost_player.cluster.settings import data_folders
from fencepost_player.facts import Fact
from fencepost_player.invariants.directory_facts import (
    DirectoriesImpaired,
    DirectoryListed,
    DirectoryOffline,
    FailureReportTimedOut,
)
from fencepost_player.kafka_files.logged_errors import OFFLINE_DIRECTORY

_TIMED_OUT = "couldn't communicate offline log dir"


def logged_failures(node: str, lines: list[str]) -> Iterator[Fact]:
    for line in lines:
        if OFFLINE_DIRECTORY.search(line) and (found := re.search(rf"\b{re.escape(node)}/data(\d?)\b", line)):
            yield DirectoryOffline(node, int(found[1] or 1))
        elif _TIMED_OUT in line:
            yield FailureReportTimedOut(node)


class DirectoryWatch:
    """Reports nothing of a broker with one directory before that directory's first fault."""

    def __init__(self, cluster: Cluster) -> None:
        self._script, self._servers, self._observer = cluster.script, cluster.servers, cluster.observer
        self._folders = {each.name: data_folders(cluster.script, each.name) for each in cluster.script.servers}
        self._impaired: dict[str, list[int]] = {name: [] for name, each in self._folders.items() if len(each) > 1}
        self._listings: dict[str, DirectoryListed] = {}  # by folder

    def changes(self) -> Iterator[Fact]:
        for impairment in self._servers.directories.impairments:
            self._impaired.setdefault(impairment.server, [])
        for node, before in self._impaired.items():
            if (impaired := self._impaired_on(node)) != before:
                self._impaired[node] = impaired
                yield DirectoriesImpaired(node, impaired)
            yield from self._new_listings(node)
        for node, lines in self._observer.new_lines:
            yield from logged_failures(node, lines) if node in self._impaired else ()

    def _impaired_on(self, node: str) -> list[int]:
        own = {each.directory for each in self._servers.directories.impairments if each.server == node}
        return (
            [*range(1, len(self._folders[node]) + 1)] if own and self._servers.disks[node].has_failed else sorted(own)
        )

    def _new_listings(self, node: str) -> Iterator[Fact]:
        changed_paths = self._observer.changed_paths
        for number, folder in enumerate(self._folders[node], 1):
            before = self._listings.get(str(folder))
            if before is None or changed_paths is None or str(folder) in changed_paths:
                listing = DirectoryListed(node, number, replicas_in(folder), future_replicas_in(folder))
                if listing != before:
                    self._listings[str(folder)] = listing
                    yield listing
