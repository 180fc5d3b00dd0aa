"""Checks that no server and no client gives up or logs a programming error, unless Kafka intends that."""

from dataclasses import dataclass, field

from fencepost_player.facts import Fact, Started
from fencepost_player.invariants import deadlines
from fencepost_player.invariants.directory_state import DirectoryState
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.harmless_exceptions import HARMLESS
from fencepost_player.invariants.log_facts import Cause, CauseLogged, ProgrammingErrorLogged
from fencepost_player.invariants.looks import ClientFailed, ErrorLogged, Exited, FaultStruck, ProcessStarted
from fencepost_player.invariants.lost_records import why_amnesia
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.script import ZOOKEEPER

NAMES = ["nothing-impossible", "no-fatal-fault", "no-programming-error", "clients-survive"]

_TIMEOUTS = {
    Cause.REGISTRATION_TIMEOUT: "initial.broker.registration.timeout.ms",
    Cause.STARTUP_TIMEOUT: "server.max.startup.time.ms",
    Cause.CONNECTION_TIMEOUT: "zookeeper.connection.timeout.ms",
    Cause.SESSION_EXPIRED: "zookeeper.session.timeout.ms",
}

# The Javadoc of KafkaProducer, of KafkaConsumer and of these exceptions foresees them, for a wrong configuration or for
# a position that no longer exists.
_FORESEEN = {
    "BufferExhaustedException",
    "ClusterAuthorizationException",
    "FencedInstanceIdException",
    "GroupAuthorizationException",
    "GroupMaxSizeReachedException",
    "InconsistentGroupProtocolException",
    "InvalidGroupIdException",
    "InvalidSessionTimeoutException",
    "LogTruncationException",
    "NoOffsetForPartitionException",
    "OffsetOutOfRangeException",
    "TopicAuthorizationException",
    "UnreleasedInstanceIdException",
    "UnsupportedAssignorException",
    "UnsupportedVersionException",
}
_FORESEEN_AFTER_LOSS = {"OutOfOrderSequenceException", "UnknownProducerIdException"}


@dataclass
class _Life:
    """Of one process of a server."""

    start: float
    is_in_old_session: bool = False
    was_obstructed: bool = False  # a fault has stood between the process and the controller or ZooKeeper
    has_started: bool = False
    is_stopping: bool = False
    is_giving_up: bool = False  # with an excuse
    causes: set[Cause] = field(default_factory=set)

    @property
    def is_start_cancelled(self) -> bool:
        """Kafka calls it a fatal error if SIGTERM cancels its start."""
        return self.is_stopping and not self.has_started and Cause.FAULT_HANDLER not in self.causes


class ProcessCheck:
    def __init__(self, stored: Stored, directories: DirectoryState, findings: Findings) -> None:
        self._stored, self._script, self._findings = stored, stored.script, findings
        self._directories = directories
        self._lives = {name: _Life(0) for name in stored.script.processes}

    def check(self, facts: list[Fact]) -> None:
        for fact in facts:
            self._note(fact)
            self._findings.hints.note(self._findings.now, fact)
        stored, lacks_controller = self._stored, not self._stored.can_have_controller()
        for name, life in self._lives.items():
            if name in stored.awake and not life.has_started:
                life.was_obstructed |= lacks_controller or name in stored.conditions.failed_disks
                life.was_obstructed |= stored.is_slow_among(stored.with_deciders(name))
        for fact in facts:
            if isinstance(fact, ErrorLogged) and fact.is_fatal:
                self._check_fatal(fact)
            elif isinstance(fact, Exited):
                self._judge("nothing-impossible", fact.node, f"{fact.node} exits by itself with code {fact.code}")
            elif isinstance(fact, ClientFailed):
                self._check_client(fact)
            elif isinstance(fact, ProgrammingErrorLogged):
                self._check_exception(fact)

    def finish(self) -> None:
        for name in NAMES if self._script.clients else NAMES[:-1]:
            self._findings.observe(name)

    def _note(self, fact: Fact) -> None:
        if isinstance(fact, ProcessStarted) and fact.node in self._lives:
            self._lives[fact.node] = _Life(self._findings.now, is_in_old_session=fact.node in self._stored.active)
        elif isinstance(fact, Started):
            self._lives[fact.node].has_started = True
        elif isinstance(fact, FaultStruck):
            for life in (self._lives[name] for name in fact.who if name in self._lives):
                life.is_stopping |= fact.what == "stop"
                life.was_obstructed |= fact.what == "pause"
        elif isinstance(fact, CauseLogged):
            self._lives[fact.node].causes.add(fact.cause)

    def _check_fatal(self, error: ErrorLogged) -> None:
        if not self._lives[error.node].is_start_cancelled:
            self._judge("no-fatal-fault", error.node, f'{error.node} logs "{error.message}"', is_reported=False)

    def _check_exception(self, error: ProgrammingErrorLogged) -> None:
        life = self._lives.get(error.node)
        is_excused = life is not None and (life.is_giving_up or life.is_start_cancelled or self._excuse(error.node))
        if not is_excused and (error.exception, error.frame) not in HARMLESS:
            place = f" in {'.'.join(error.frame.split('.')[-2:])}" if error.frame else ""
            quoted = self._findings.hints.error_for("no-programming-error", error.node)
            is_quoted = error.message in (quoted.exception if quoted else "")
            what = f"{error.node} logs {error.exception}{place}{'' if is_quoted else f': {error.message}'}"
            self._findings.breach("no-programming-error", error.node, what, code=f"{error.exception} {error.frame}")

    def _judge(self, invariant: str, node: str, what: str, is_reported: bool = True) -> None:
        excuse = self._excuse(node)
        self._lives[node].is_giving_up |= excuse is not None
        if excuse is None:
            self._findings.breach(invariant, node, what)
        elif is_reported:
            self._findings.report(node, f"{what}, {excuse}")

    def _excuse(self, node: str) -> str | None:
        life = self._lives[node]
        directories = self._directories
        has_failed = node in self._stored.conditions.failed_disks or node in directories.impaired
        if has_failed and (cause_of_exit := directories.cause_of_exit(node)):
            return cause_of_exit
        if life.has_started or node == ZOOKEEPER:
            return None
        if life.is_in_old_session and Cause.ID_TAKEN in life.causes:
            return "because it was started during its old ZooKeeper session"
        server = self._script.server(node)
        for cause, key in _TIMEOUTS.items():
            seconds = deadlines.of_server(server, key)
            # The controller refuses a new process until the session of the old one has expired.
            is_refused = life.is_in_old_session and deadlines.of_session(self._script) >= seconds
            has_waited = self._findings.now - life.start >= seconds and (life.was_obstructed or is_refused)
            if has_waited and cause in life.causes:
                return f"because it could not start within {key}"
        return None

    def _check_client(self, failure: ClientFailed) -> None:
        client, foreseen = next(each for each in self._script.clients if each.name == failure.node), set(_FORESEEN)
        since = self._findings.now - deadlines.LEAST  # the answer that has ended the client may have been delayed
        group = client.config.get("group.id", "")
        if why_amnesia(self._stored, client.name, self._stored.partitions_of(client.topic), since):
            foreseen |= _FORESEEN_AFTER_LOSS
        if why_amnesia(self._stored, group, [partition_of_group(self._script, group)], since):
            foreseen.add("GroupIdNotFoundException")  # with KIP-848, a member does not create its group again
        if failure.exception in foreseen:
            self._findings.report(failure.node, f"{failure.node} ends with a {failure.exception}")
        else:
            what = f"{failure.node} is in a fatal state: {failure.exception}: {failure.message}"
            self._findings.breach("clients-survive", failure.node, what)
