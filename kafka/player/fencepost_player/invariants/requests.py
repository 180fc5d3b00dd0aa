"""Checks that each confirmed request of the operator has its effect. views.py checks that a deleted topic is gone.

Requests overlap, and a later one may undo an earlier one. An effect must therefore show at some time after its request.
"""

from collections import defaultdict
from dataclasses import dataclass

from fencepost_player import facts
from fencepost_player.facts import Fact, Row, name_in_kafka
from fencepost_player.invariants import looks
from fencepost_player.invariants.findings import Findings
from fencepost_player.invariants.history import History, Outcome, words_for
from fencepost_player.invariants.obstacles import Obstacles
from fencepost_player.invariants.stored import Stored, settings_in
from fencepost_player.kafka_files.logged_starts import LogStartMoved
from fencepost_player.kafka_files.stored_records import Numbered
from fencepost_player.script import split_partition

NAMES = ["requests-take-effect"]
(_NAME,) = NAMES
_Effect = tuple[str, ...]  # a code, a topic or a partition with Kafka's name, and the details
_PROBLEMS = {
    "never-created": "the topic {} was never created",
    "never-deleted": "the topic {} was never deleted",
    "partition-missing": "the partition {} was never added",
    "not-cancelled": "the reassignment of {} was never cancelled",
    "setting-missing": "{} never got {}={}",
    "setting-stays": "{} never lost its setting {}",
}
# A broker stores its log starts only once a minute, and when it stops cleanly.
_FORGETFUL = ("crash", "power_loss", "wipe", "fail_disk", "fail_directory", "fill_disk", "fail_io")


def _setting(owner: str, key: str, value: str | None) -> _Effect:
    return ("setting-missing", owner, key, value.replace(" ", "")) if value else ("setting-stays", owner, key)


def _owner(topic: str, broker: str) -> str:
    return f"the topic {name_in_kafka(topic)}" if topic else broker or "the cluster"


@dataclass
class _Deletion:
    """Of records. DeleteRecords waits only for the live replicas, so only those must know the new start."""

    partition: str
    before: int  # -1: the high watermark
    keepers: set[str]  # the replicas that were live and in sync until the answer, and have forgotten nothing since
    is_confirmed: bool = False


class RequestCheck:
    def __init__(self, stored: Stored, history: History, obstacles: Obstacles, findings: Findings) -> None:
        self._stored, self._history, self._obstacles, self._findings = stored, history, obstacles, findings
        self._asked = 0
        self._awaited: dict[int, set[_Effect]] = {}  # by the number of the request
        self._deletions: dict[int, _Deletion] = {}  # the same
        self._settings: defaultdict[str, dict[str, str]] = defaultdict(dict)  # by owner
        self._reassignments: dict[str, facts.ReassignmentChanged] = {}  # those under way
        self._starts: dict[tuple[str, str], int] = {}  # the last logged one, by node and partition

    def check(self, new: list[Fact]) -> None:
        for fact in new:
            if isinstance(fact, looks.OperatorAsked):
                self._note_request(self._asked, fact.request)
                self._asked += 1
            elif isinstance(fact, looks.LogChanged) and "#" in fact.log:
                self._check_successor(fact)
            elif isinstance(fact, looks.RecoveryEnded):
                self._check_effects()
            elif effect := self._effect_of(fact):
                for awaited in self._awaited.values():
                    awaited.discard(effect)
            if isinstance(fact, LogStartMoved):
                self._starts[fact.node, fact.log] = fact.start
            elif self._deletions:
                self._follow_deletions(fact)
        for answer in (each for each in new if isinstance(each, looks.OperatorAnswered)):
            self._check_deletion(answer)

    def _note_request(self, number: int, row: Row) -> None:
        """`Stored` may have the request's effect already."""
        what, topic = row["what"], name_in_kafka(row.get("topic", ""))
        partition, owner = f"{row.get('topic')}-{row.get('partition')}", _owner(topic, row.get("broker", ""))
        if what == "create_topic":
            self._awaited[number] = {("never-created", topic)}
        elif topic and row["topic"] not in self._stored.topics:
            return  # ZooKeeper accepts changes of a topic whose deletion is pending, and no look shows them
        elif what == "delete_topic":
            self._awaited[number] = {("never-deleted", topic)}
        elif what == "add_partitions":
            added = range(len(self._stored.partitions_of(topic)), row["to"])
            self._awaited[number] = {("partition-missing", f"{topic}-{each}") for each in added}
        elif what == "cancel_reassignment" and partition in self._reassignments:
            self._awaited[number] = {("not-cancelled", name_in_kafka(partition))}
        elif what == "delete_records":
            self._deletions[number] = _Deletion(partition, row["before"], self._live_members(partition))
        elif settings := {key: value for key, value in settings_in(row).items() if "password" not in key}:
            present = {_setting(owner, key, self._settings[owner].get(key)) for key in settings}
            self._awaited[number] = {_setting(owner, *each) for each in settings.items()} - present

    def _effect_of(self, fact: Fact) -> _Effect | None:
        if isinstance(fact, facts.TopicCreated):
            return "never-created", name_in_kafka(fact.topic)
        if isinstance(fact, facts.TopicDeleted):
            self._settings.pop(_owner(fact.topic, ""), None)
            for number, awaited in self._awaited.items():
                row = self._history.requests[number].subject
                if row.get("topic") == fact.topic and row["what"] != "create_topic":
                    awaited.clear()
            return "never-deleted", name_in_kafka(fact.topic)
        if isinstance(fact, (facts.PartitionState, facts.AssignmentChanged)):
            return "partition-missing", name_in_kafka(fact.partition)
        if isinstance(fact, (facts.ConfigChanged, facts.ConfigDeleted)):
            owner = _owner(fact.topic, "" if fact.broker is None else self._stored.script.name_of(fact.broker))
            value = self._settings[owner][fact.key] = fact.value if isinstance(fact, facts.ConfigChanged) else ""
            return _setting(owner, fact.key, value)
        if isinstance(fact, facts.ReassignmentChanged):
            before = self._reassignments.pop(fact.partition, None)
            if {*fact.origin} != {*fact.target}:
                self._reassignments[fact.partition] = fact
            if before is not None and {*before.origin} == {*fact.target}:
                return "not-cancelled", name_in_kafka(fact.partition)
        return None

    def _check_effects(self) -> None:
        for number, awaited in list(self._awaited.items()):
            if (call := self._history.requests[number]).outcome is not Outcome.UNKNOWN:
                del self._awaited[number]
            if call.outcome is Outcome.DONE:
                self._findings.observe(_NAME)
                row = call.subject
                partition = f"{row['topic']}-{row.get('partition', 0)}" if "topic" in row else ""
                for code, *details in sorted(awaited):
                    what = f"{_PROBLEMS[code].format(*details)}, although Kafka has confirmed the request"
                    self._findings.breach(_NAME, self._stored.controller or "", what, code=code, partition=partition)

    def _live_members(self, partition: str) -> set[str]:
        """A leader that is cut off may take any other replica for dead."""
        stored = self._stored
        if partition not in stored.partitions:
            return set()
        leader, members = stored.leader_of(partition), stored.names(stored.partitions[partition].isr)
        known = (name for name in members if not stored.is_slow_among(stored.with_deciders(leader, name)))
        usable = (name for name in known if not self._obstacles.of_replica(name, partition))
        return stored.active & stored.awake & {leader, *usable}

    def _follow_deletions(self, fact: Fact) -> None:
        for deletion in self._deletions.values():
            if isinstance(fact, looks.FaultStruck) and fact.what in _FORGETFUL:
                deletion.keepers.difference_update(fact.who)
            elif isinstance(fact, (looks.DiskDamaged, looks.Exited)):
                deletion.keepers.discard(fact.node)
            elif isinstance(fact, facts.Truncates) and fact.partition == deletion.partition:
                deletion.keepers -= {fact.node} if fact.to < deletion.before else set()
            elif isinstance(fact, looks.EarliestOffset) and fact.partition == deletion.partition:
                if deletion.is_confirmed and fact.node in deletion.keepers and fact.offset >= 0:
                    self._compare_start(deletion, fact.node, fact.offset, "records-return")
            elif isinstance(fact, (facts.PartitionState, facts.AssignmentChanged, looks.Conditions)):
                is_open, partition = not deletion.is_confirmed, deletion.partition
                kept = self._live_members(partition) if is_open else self._stored.assignments.get(partition, [])
                deletion.keepers.intersection_update(kept)

    def _check_deletion(self, answer: looks.OperatorAnswered) -> None:
        deletion = self._deletions.get(answer.number)
        if deletion is None or answer.error != "NONE":
            self._deletions.pop(answer.number, None)
            return
        deletion.is_confirmed = True
        deletion.before = answer.low_watermark if deletion.before < 0 else deletion.before
        for node in sorted(deletion.keepers):
            start = max(
                self._starts.get((node, deletion.partition), 0), self._stored.logs[node, deletion.partition].start
            )
            self._compare_start(deletion, node, start, "records-stay")

    def _compare_start(self, deletion: _Deletion, node: str, start: int, code: str) -> None:
        self._findings.observe(_NAME)
        if start < deletion.before:
            what = f"the log of {deletion.partition} on {node} starts at offset {start}"
            what += f", although the deletion of the records before offset {deletion.before} was confirmed"
            self._findings.breach(_NAME, node, what, code=code, partition=deletion.partition)

    def _check_successor(self, change: looks.LogChanged) -> None:
        """A retry may reach the new topic, and even the same offset, unless the record was acknowledged."""
        topic, number = split_partition(change.log)
        olds = (
            each
            for each in self._stored.deleted_topics
            if each != topic and name_in_kafka(each) == name_in_kafka(topic)
        )
        for old in (self._history.logs[f"{each}-{number}"] for each in sorted(olds)):
            self._findings.observe(_NAME)
            for record in (each for each in change.appended if old.committed.get(each.offset) == each):
                if record.content in old.acknowledged or (
                    record.offset > 0 and not isinstance(record.content, Numbered)
                ):
                    what = f"{change.node} has the {words_for(change.log, record)}, which belongs to a deleted topic"
                    self._findings.breach(_NAME, change.node, what, change.log, record.content, code="old-record")
