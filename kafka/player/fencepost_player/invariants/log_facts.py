"""What the checks know of the errors in Kafka's logs. inspection/log_watch.py alone reads the wording."""

from dataclasses import dataclass
from enum import StrEnum

from fencepost_player.facts import NodeFact


class Cause(StrEnum):
    FAULT_HANDLER = "fault handler"  # KRaft's handler of fatal faults ends the process
    ID_TAKEN = "id taken"  # in ZooKeeper
    REGISTRATION_TIMEOUT = "registration timeout"
    STARTUP_TIMEOUT = "startup timeout"
    CONNECTION_TIMEOUT = "connection timeout"  # with ZooKeeper
    SESSION_EXPIRED = "session expired"  # in ZooKeeper


@dataclass(frozen=True)
class CauseLogged(NodeFact):
    """An error of the server names this reason to give up."""

    kind = "cause_logged"
    cause: Cause


@dataclass(frozen=True)
class ProgrammingErrorLogged(NodeFact):
    """The log has an exception that means a programming error, perhaps as a cause. `node` may be a host of clients."""

    kind = "programming_error_logged"
    exception: str  # the simple name of its class
    frame: str  # the first one in Kafka, as "package.Class.method"; without a stack trace, the logger
    message: str


@dataclass(frozen=True)
class BatchRetried(NodeFact):
    """The producer sends at least one batch again."""

    kind = "batch_retried"
    partition: str


class BatchDropped(NodeFact):
    """The broker has refused a request with acks=0, and has closed its connection."""

    kind = "batch_dropped"
