"""The facts about the commits of the groups."""

from dataclasses import dataclass

from fencepost_player.facts import NodeFact

DONE, REFUSED, UNKNOWN = "done", "refused", "unknown"
NO_COMMIT = -1


@dataclass(frozen=True)
class CommitEnded(NodeFact):
    """A consumer has logged the outcome of a commit, automatic or not. A consumer that dies first logs nothing."""

    kind = "commit_ended"
    t: float  # of the line, in wall-clock seconds
    partition: str
    offset: int
    outcome: str  # DONE; REFUSED, because the member is fenced; or UNKNOWN


@dataclass(frozen=True)
class CommitNotFound(NodeFact):
    """The coordinator has told the consumer that its group has no commit."""

    kind = "commit_not_found"
    partition: str


@dataclass(frozen=True)
class PartitionsTaken(NodeFact):
    """A consumer of the program has logged a new subscription or assignment. It asks for its commits only later."""

    kind = "partitions_taken"
    group: str
    partitions: list[str] | None  # None: the consumer has subscribed


@dataclass(frozen=True)
class CommitFetched(NodeFact):
    """A consumer of the program has logged its coordinator's answer."""

    kind = "commit_fetched"
    group: str  # empty: the line does not name it
    partition: str
    offset: int  # or NO_COMMIT


@dataclass(frozen=True)
class CommitsExpired(NodeFact):
    """The broker has logged a cleanup that has deleted commits or groups because of their age."""

    kind = "commits_expired"
    start: float  # in wall-clock seconds
    end: float


@dataclass(frozen=True)
class CommitStored(NodeFact):
    """The first copy of a record in the offsets topic. The record may never be replicated.

    A transaction's commit counts only once a marker has committed it, and then has the marker's place."""

    kind = "commit_stored"
    log: str
    leader_epoch: int
    log_offset: int
    t: float  # the record's timestamp, in wall-clock seconds
    group: str
    partition: str
    offset: int  # NO_COMMIT: the record is a tombstone
    members: list[str]  # the client ids that the group has at this place in the log
    empty_since: float | None = None  # when the group lost its last member; None: it has members, or never had any
    producer_id: int = -1  # -1: the commit is not part of a transaction

    @property
    def is_transactional(self) -> bool:
        return self.producer_id >= 0

    @property
    def place(self) -> tuple[int, int]:
        """Orders the records of a log, even those that a new leader has replaced."""
        return self.leader_epoch, self.log_offset
