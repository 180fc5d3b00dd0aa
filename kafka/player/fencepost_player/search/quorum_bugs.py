"""The signatures of the documented bugs of the KRaft quorum."""

import math
import re
from collections import defaultdict
from typing import ClassVar

from fencepost_player import facts
from fencepost_player.invariants import deadlines, leaders, looks, recovery, registrations, timeouts
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.search.signature import OwnException, Signature, StoppingServers


class _VoterOutsideItsOwnSet(Signature):
    """The quorum has no leader, and a majority needs a voter whose own log says that it is no voter."""

    invariants = ("quorum-led",)
    codes = (recovery.NO_CONTROLLER,)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._records: defaultdict[str, list[looks.VotersRecord]] = defaultdict(list)  # that each log still has
        self._committed_end = 0

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.VotersRecord):
            self._records[fact.node].append(fact)
            self._taint({*self._stored.voters, *self._stored.names(fact.voters)})  # the breach names any voter
        elif isinstance(fact, looks.MetadataCommitted):
            self._committed_end = fact.entries[-1][0] + 1
        elif isinstance(fact, looks.LogChanged) and fact.log == METADATA_LOG and fact.removed:
            truncated = {offset for offset in fact.removed if offset >= fact.start}
            self._records[fact.node] = [each for each in self._records[fact.node] if each.offset not in truncated]

    def _needed_outsiders(self) -> list[looks.VotersRecord]:
        stored, running = self._stored, self._stored.awake_voters()
        newest = (record for name in running for record in self._records[name][-1:])
        outsiders = [record for record in newest if record.node not in stored.names(record.voters)]
        return outsiders if 2 * (len(running) - len(outsiders)) <= len(stored.voters) else []


class RemovedLeader(_VoterOutsideItsOwnSet):
    """That voter has an uncommitted removal of itself, and the longest log."""

    def confirms(self, _invariant: str, _breach: Breach) -> bool:
        return any(record.offset >= self._committed_end for record in self._needed_outsiders())


class AddedVoter(_VoterOutsideItsOwnSet):
    """That voter has not read its committed addition, and still follows its last leader."""

    def confirms(self, _invariant: str, _breach: Breach) -> bool:
        return any(
            record.offset < self._committed_end and self._stored.quorum_states[record.node].leader >= 0
            for record in self._needed_outsiders()
        )


class _DeathOverNonVoter(OwnException):
    """A member dies of an exception about a node that its own log does not list as a voter."""

    # The pattern's group is the id of that node. Without a group, the node is the stored leader.
    exception: ClassVar[str]

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._voters: dict[str, list[int]] = {}

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.VotersRecord):
            self._voters[fact.node] = fact.voters
        super().note(fact)

    def _is_of_bug(self, error: looks.ErrorLogged) -> bool:
        found, state = re.search(self.exception, error.exception), self._stored.quorum_states.get(error.node)
        other = int(found[1] or (state.leader if state else -1)) if found else -1
        return other >= 0 and other not in self._voters.get(error.node, [other])


class RemovedVoterAnswers(_DeathOverNonVoter):
    exception = r"Unexpected acknowledgement from non-voter (\d+)"


class UnlistedLeader(_DeathOverNonVoter):
    exception = (
        r"Expected to be Follower, but the current state is Unattached\w*\(epoch=\d+, "
        r"(?:leaderId=OptionalInt\[(\d+)|votedKey=)"  # Kafka 3.9 does not print the leader
    )


class ClosedMetadataLog(OwnException):
    """A server that is shutting down still reads the metadata log, which it has closed."""

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._stopping = StoppingServers()

    def note(self, fact: facts.Fact) -> None:
        self._stopping.note(fact)
        super().note(fact)

    def _is_of_bug(self, error: looks.ErrorLogged) -> bool:
        is_read = "Failed to read records" in error.exception or "MetadataLoader" in error.message
        return error.node in self._stopping.names and is_read and "ClosedChannelException" in error.exception


class MissedVoterChange(Signature):
    """A member has stored a change of the voters at an offset that it had truncated, and has then led the quorum.

    That leader counts the old voters, so it leads without a majority, and brokers obey its uncommitted elections."""

    invariants = ("timeouts-kept", "one-leader-per-epoch")
    codes = (timeouts.NOT_RESIGNED, leaders.UNCOMMITTED_LEADER)

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._truncating: set[str] = set()
        self._removed_ends: dict[str, int] = {}
        self._unaware: set[str] = set()
        self._leading: set[str] = set()  # of the unaware members
        self._has_led = False  # since the last recovery

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.ProcessStarted):
            self._removed_ends.pop(fact.node, None)
            for nodes in (self._truncating, self._unaware, self._leading):
                nodes.discard(fact.node)
        elif isinstance(fact, facts.Truncates) and fact.partition == METADATA_LOG:
            self._truncating.add(fact.node)
        elif isinstance(fact, looks.LogChanged) and fact.log == METADATA_LOG and fact.removed:
            self._removed_ends[fact.node] = max(fact.removed[-1] + 1, self._removed_ends.get(fact.node, 0))
        elif isinstance(fact, looks.VotersRecord):
            is_missed = fact.offset < self._removed_ends.get(fact.node, 0)
            (self._unaware.add if is_missed else self._unaware.discard)(fact.node)
        elif isinstance(fact, facts.QuorumRole):
            leads = fact.role == "leader" and fact.node in self._unaware & self._truncating
            (self._leading.add if leads else self._leading.discard)(fact.node)
            self._has_led |= leads
        elif isinstance(fact, looks.RecoveryEnded) and not fact.overdue:
            self._has_led = bool(self._leading & self._unaware)
        elif isinstance(fact, facts.BecameLeader) and self._has_led:
            self._taint([fact.node], fact.partition, only=["one-leader-per-epoch"])
        self._cure(partition="")
        self._taint(self._leading & self._unaware, only=["timeouts-kept"])


class LeaderOutsideVoters(Signature):
    """The removal of the leader was committed after the request had timed out, and that node still leads.

    A server then finds no controller for a new connection, which registrations, heartbeats and ISR changes need."""

    invariants = ("fencing-follows-life", "isr-recovers", registrations.NAME)
    codes = (recovery.NOT_ADMITTED, recovery.NOT_STARTED, "isr-recovers", "controller")

    def __init__(self, stored: Stored) -> None:
        super().__init__(stored)
        self._expiry = math.inf  # of the request that removes the leader
        self._missing = 0  # copies of that record, for a majority of the new voters
        self._is_late = False
        self._disturbed: set[str] = set()  # since the last recovery

    def note(self, fact: facts.Fact) -> None:
        stored = self._stored
        if isinstance(fact, facts.LeaderChange):
            self._expiry, self._missing, self._is_late = math.inf, 0, False
            self._cure()
        elif isinstance(fact, looks.FaultStruck):
            self._disturbed.update(fact.who, fact.sources, fact.to)
        elif isinstance(fact, looks.ProcessStarted):
            self._disturbed.add(fact.node)
        elif isinstance(fact, looks.RecoveryEnded) and not fact.overdue:
            self._disturbed.clear()
        elif isinstance(fact, looks.VotersRecord) and stored.controller not in stored.names(fact.voters):
            if fact.node == stored.controller:
                timeout = deadlines.of_server(stored.script.server(fact.node), "controller.quorum.request.timeout.ms")
                self._expiry, self._missing = stored.now + timeout, len(fact.voters) // 2 + 1
            elif fact.node in stored.names(fact.voters):
                self._missing -= 1
                self._is_late |= self._missing == 0 and stored.now >= self._expiry
        elif isinstance(fact, looks.OperatorAnswered) and fact.error == "REQUEST_TIMED_OUT":
            # The copies can exist in time, while the fetch that tells the leader of the last one is delayed.
            is_copied = self._missing <= 0 and math.isfinite(self._expiry)
            self._is_late |= is_copied and stored.requests[fact.number]["what"] == "remove_voter"
        if self._is_late and not isinstance(fact, looks.LogChanged):
            self._taint_disconnected()

    def _taint_disconnected(self) -> None:
        stored = self._stored
        brokers = [name for name in self._brokers() if self._disturbed & {name, stored.controller}]
        self._taint(brokers, only=["fencing-follows-life"])
        self._taint(sorted(self._disturbed), only=[registrations.NAME])
        # A leader may open its connection for changes of an ISR only now, so it needs no fault.
        for partition, state in stored.partitions.items():
            outside = {*stored.assignments.get(partition, [])} - {*stored.names(state.isr)}
            self._taint(outside, partition, only=["isr-recovers"])
