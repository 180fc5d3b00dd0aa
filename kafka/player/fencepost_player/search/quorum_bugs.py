"""The signatures of the documented bugs of the KRaft quorum."""

from __future__ import annotations

import math
import re
from collections import defaultdict
from typing import ClassVar

from fencepost_player import facts
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.findings import Breach
from fencepost_player.invariants.stored import Stored
from fencepost_player.kafka_files.metadata_log import METADATA_LOG
from fencepost_player.search.symptoms import OF_DEATH


class _VoterOutsideItsOwnSet:
    """The quorum has no leader, and a majority needs a voter whose own log says that it is no voter."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._records: defaultdict[str, list[looks.VotersRecord]] = defaultdict(list)  # that each log still has
        self._committed_end = 0

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.VotersRecord):
            self._records[fact.node].append(fact)
        elif isinstance(fact, looks.MetadataCommitted):
            self._committed_end = fact.entries[-1][0] + 1
        elif isinstance(fact, looks.LogChanged) and fact.log == METADATA_LOG and fact.removed:
            truncated = {offset for offset in fact.removed if offset >= fact.start}
            self._records[fact.node] = [each for each in self._records[fact.node] if each.offset not in truncated]

    def _needed_outsiders(self, invariant: str, breach: Breach) -> list[looks.VotersRecord]:
        stored, running = self._stored, self._stored.awake_voters()
        if invariant != "quorum-led" or "has no leader" not in breach.what:
            return []
        newest = (record for name in running for record in self._records[name][-1:])
        outsiders = [record for record in newest if record.node not in stored.names(record.voters)]
        return outsiders if 2 * (len(running) - len(outsiders)) <= len(stored.voters) else []


class RemovedLeader(_VoterOutsideItsOwnSet):
    """That voter has an uncommitted removal of itself, and the longest log."""

    def explains(self, invariant: str, breach: Breach) -> bool:
        return any(record.offset >= self._committed_end for record in self._needed_outsiders(invariant, breach))


class AddedVoter(_VoterOutsideItsOwnSet):
    """That voter has not read its committed addition, and still follows its last leader."""

    def explains(self, invariant: str, breach: Breach) -> bool:
        return any(
            record.offset < self._committed_end and self._stored.quorum_states[record.node].leader >= 0
            for record in self._needed_outsiders(invariant, breach)
        )


class _DeathOverNonVoter:
    """A member dies of an exception about a node that its own log does not list as a voter."""

    # The pattern's group is the id of that node. Without a group, the node is the stored leader.
    exception: ClassVar[str]

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._voters: dict[str, list[int]] = {}
        self._victims: set[str] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.VotersRecord):
            self._voters[fact.node] = fact.voters
        elif isinstance(fact, looks.ErrorLogged) and fact.is_fatal and fact.node in self._voters:
            found = re.search(self.exception, fact.exception)
            state = self._stored.quorum_states.get(fact.node)
            other = int(found[1] or (state.leader if state else -1)) if found else -1
            if other >= 0 and other not in self._voters[fact.node]:
                self._victims.add(fact.node)

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant in OF_DEATH and breach.node in self._victims


class RemovedVoterAnswers(_DeathOverNonVoter):
    exception = r"Unexpected acknowledgement from non-voter (\d+)"


class UnlistedLeader(_DeathOverNonVoter):
    exception = (
        r"Expected to be Follower, but the current state is Unattached\w*\(epoch=\d+, "
        r"(?:leaderId=OptionalInt\[(\d+)|votedKey=)"  # Kafka 3.9 does not print the leader
    )


class ClosedMetadataLog:
    """A server that is shutting down still reads the metadata log, which it has closed."""

    def __init__(self, _stored: Stored) -> None:
        self._stopping: set[str] = set()
        self._victims: set[str] = set()

    def note(self, fact: facts.Fact) -> None:
        if isinstance(fact, looks.FaultStruck) and fact.what == "stop":
            self._stopping.update(fact.who)
        elif isinstance(fact, looks.ProcessStarted):
            self._stopping.discard(fact.node)
        elif isinstance(fact, looks.ErrorLogged) and fact.is_fatal and fact.node in self._stopping:
            is_read = "Failed to read records" in fact.exception or "MetadataLoader" in fact.message
            self._victims.update([fact.node] if is_read and "ClosedChannelException" in fact.exception else [])

    def explains(self, invariant: str, breach: Breach) -> bool:
        return invariant in OF_DEATH and breach.node in self._victims


class MissedVoterChange:
    """A member has stored a change of the voters at an offset that it had truncated, and has then led the quorum.

    That leader counts the old voters, so nobody can tell what is committed until the cluster has recovered."""

    def __init__(self, _stored: Stored) -> None:
        self._truncating: set[str] = set()
        self._removed_ends: dict[str, int] = {}
        self._unaware: set[str] = set()
        self._leading: set[str] = set()  # of the unaware members
        self._has_led = False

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

    def explains(self, invariant: str, _breach: Breach) -> bool:
        return self._has_led and invariant not in OF_DEATH


class LeaderOutsideVoters:
    """The removal of the leader was committed after the request had timed out, and that node still leads."""

    def __init__(self, stored: Stored) -> None:
        self._stored = stored
        self._expiry = math.inf  # of the request that removes the leader
        self._missing = 0  # copies of that record, for a majority of the new voters
        self._is_late = False

    def note(self, fact: facts.Fact) -> None:
        stored = self._stored
        if isinstance(fact, facts.LeaderChange):
            self._expiry, self._missing, self._is_late = math.inf, 0, False
        elif isinstance(fact, looks.VotersRecord) and stored.controller not in stored.names(fact.voters):
            if fact.node == stored.controller:
                timeout = deadlines.of_server(stored.script.server(fact.node), "controller.quorum.request.timeout.ms")
                self._expiry, self._missing = stored.now + timeout, len(fact.voters) // 2 + 1
            elif fact.node in stored.names(fact.voters):
                self._missing -= 1
                self._is_late |= self._missing == 0 and stored.now >= self._expiry

    def explains(self, invariant: str, _breach: Breach) -> bool:
        return self._is_late and invariant in ("fencing-follows-life", "controller-knows-cluster", "isr-recovers")
