"""The facts about the brokers' log directories, which count from 1. A partition has its name in Kafka."""

from dataclasses import dataclass

from fencepost_player.facts import NodeFact


@dataclass(frozen=True)
class DirectoryListed(NodeFact):
    kind = "directory_listed"
    directory: int
    replicas: list[str]
    futures: list[str]  # the partitions that a move is copying into the directory


@dataclass(frozen=True)
class DirectoriesImpaired(NodeFact):
    """These directories have failed or are full. `Conditions` then counts the server's disk as failed."""

    kind = "directories_impaired"
    directories: list[int]


@dataclass(frozen=True)
class DirectoryOffline(NodeFact):
    """The broker has logged that it gives the directory up."""

    kind = "directory_offline"
    directory: int


class FailureReportTimedOut(NodeFact):
    """The broker has logged that it shuts down, because no controller has confirmed its offline directory."""

    kind = "failure_report_timed_out"
