"""The signatures of the documented bugs of consumer groups."""

import math
import re
from collections import defaultdict
from dataclasses import dataclass
from itertools import takewhile

from fencepost_player import facts
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants import transaction_calls as calls
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.group_facts import CommitStored
from fencepost_player.invariants.log_facts import ProgrammingErrorLogged
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.offsets_topic import is_offsets_log
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import Copier
from fencepost_player.search.signature import Signature

_EXCEPTION = "NoSuchElementException"
_CONVERSION = "org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup.lambda$fromClassicGroup"
_NOW_CLASSIC = "is not a consumer group"
_FIRST_HEARTBEAT = re.compile(r"ConsumerGroupHeartbeatRequestData\(groupId='(.*?)', memberId='.*?', memberEpoch=0,")


class FirstRebalance(Signature):
    """A member of the new protocol joins a classic group, whose conversion fails because it has no protocol yet."""

    invariants = ("no-programming-error", "clients-survive")
    goes_on = True

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._failed_conversions: set[str] = set()  # the brokers
        self._failures: dict[str, str] = {}  # the last exception of each consumer

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, ProgrammingErrorLogged) and (fact.exception, fact.frame) == (_EXCEPTION, _CONVERSION):
            self._failed_conversions.add(fact.node)
        elif isinstance(fact, looks.ErrorLogged) and fact.node in self._failed_conversions:
            if _EXCEPTION in fact.exception and (found := _FIRST_HEARTBEAT.search(fact.message)):
                self._taint([fact.node], only=["no-programming-error"])
                self._taint(self._new_members(found[1]), only=["clients-survive"])
        elif isinstance(fact, looks.ClientFailed):
            self._failures[fact.node] = fact.exception
        elif isinstance(fact, (looks.ProcessStarted, looks.Owns)):
            self._cure(fact.node)

    def confirms(self, invariant: str, breach: Breach) -> bool:
        if invariant == "clients-survive":
            return self._failures.get(breach.node) == "UnknownServerException"
        return breach.code == f"{_EXCEPTION} {_CONVERSION}"

    def _new_members(self, group: str) -> list[str]:
        members = (each for each in self._stored.script.consumers if each.config.get("group.id") == group)
        return [each.name for each in members if each.config.get("group.protocol", "").lower() == "consumer"]


class _ForgottenCommits(Signature):
    """Explains second copies of the inputs between a stale commit and the commit that a coordinator has lacked."""

    invariants = ("copied-once",)
    codes = ("twice",)
    goes_on = True

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._commits: defaultdict[tuple[str, str], list[CommitStored]] = defaultdict(list)  # by group and partition
        self._repeated: defaultdict[str, list[range]] = defaultdict(list)  # the offsets, by partition

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, CommitStored):
            self._commits[fact.group, fact.partition].append(fact)
        if not self.taints:  # a second copy can come after a recovery
            self._taint_copiers()

    def _forget(self, known: list[CommitStored], lacked: CommitStored) -> None:
        self._repeated[lacked.partition].append(range(known[-1].offset if known else 0, lacked.offset))
        self._taint_copiers()

    def _taint_copiers(self) -> None:
        for partition in self._repeated:
            self._taint((each.name for each in self._stored.script.copiers), partition)

    def confirms(self, _invariant: str, breach: Breach) -> bool:
        logs = [self._stored.logs[broker, breach.partition].entries for broker in self._brokers()]
        offsets = (offset for each in self._repeated[breach.partition] for offset in each)
        return any(at in log and log[at].content == breach.content for at in offsets for log in logs)


class ExpiredMember(Signature):
    """A group has become classic without its last member of the new protocol, whose next heartbeat is fatal."""

    invariants = ("clients-survive",)
    goes_on = True

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._is_downgraded = False  # since the last recovery

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.Clue) and fact.name == "group downgraded":
            self._is_downgraded = True
        elif isinstance(fact, looks.RecoveryEnded) and not fact.overdue:
            self._is_downgraded = False
        elif isinstance(fact, looks.ProcessStarted):
            self._cure(fact.node)
        elif isinstance(fact, looks.ClientFailed) and self._is_downgraded and _NOW_CLASSIC in fact.message:
            self._taint([fact.node])


@dataclass
class _Term:
    """A broker acts as the coordinator until it learns of its successor."""

    leader_epoch: int
    until: float = math.inf  # in wall-clock seconds


class StaleOffsetFetch(_ForgottenCommits):
    """A copier has returned to its group's commit while a former coordinator still acted, and lacked later commits."""

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._terms: dict[tuple[str, str], _Term] = {}  # the latest, by broker and log
        self._began: dict[str, float] = {}  # when the latest transaction of each copier did

    def note(self, fact: facts.Fact) -> None:
        super().note(fact)
        if isinstance(fact, facts.BecameLeader) and is_offsets_log(fact.partition):
            self._terms[fact.node, fact.partition] = _Term(fact.leader_epoch)
        elif isinstance(fact, facts.BecameFollower) and (term := self._terms.get((fact.node, fact.partition))):
            term.until = min(term.until, self._stored.now)
        elif isinstance(fact, looks.ProcessStarted):
            self._terms = {key: term for key, term in self._terms.items() if key[0] != fact.node}
        elif isinstance(fact, calls.TransactionBegan):
            self._began[fact.node] = self._stored.now
        elif isinstance(fact, calls.Rewound):
            self._note_rewind(next(each for each in self._stored.script.copiers if each.name == fact.node))

    def _note_rewind(self, copier: Copier) -> None:
        for partition in self._stored.partitions_of(copier.topic):
            commits = sorted(self._commits[copier.config["group.id"], partition], key=lambda each: each.place)
            for (broker, log), term in self._terms.items() if commits else ():
                could_answer = broker in self._stored.awake and term.until >= self._began.get(copier.name, 0)
                if could_answer and log == commits[-1].log and term.leader_epoch < commits[-1].leader_epoch:
                    self._forget([each for each in commits if each.leader_epoch <= term.leader_epoch], commits[-1])


class DroppedPendingCommit(_ForgottenCommits):
    """Before Kafka 4.0, an attempt to commit in a transaction has timed out after its repetition had arrived."""

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, CommitStored) and fact.is_transactional and self._has_failed_attempt(fact):
            self._forget([each for each in self._commits[fact.group, fact.partition] if each.t < fact.t], fact)
        super().note(fact)

    def _has_failed_attempt(self, commit: CommitStored) -> bool:
        script, entries = self._stored.script, self._stored.logs[commit.node, commit.log].entries
        if numbers_of(script.version) >= (4, 0):
            return False
        own = (each for each in reversed(entries.values()) if each.producer_id == commit.producer_id)
        earlier = (each for each in own if each.offset < commit.log_offset)
        attempts = [each.timestamp_ms / 1000 for each in takewhile(lambda each: not each.marker, earlier)]
        timeout = deadlines.of_server(script.server(commit.node), "offsets.commit.timeout.ms")
        return any(each < commit.t <= each + timeout <= self._stored.now for each in attempts)
