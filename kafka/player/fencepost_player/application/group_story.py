"""Tells the rebalances and commits of the program's groups in the timeline."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import groupby

from fencepost_player.application.groups import GroupState
from fencepost_player.application.hosts import label_of
from fencepost_player.facts import Row
from fencepost_player.faults.agenda import Agenda
from fencepost_player.kafka_files.group_members import TASKS, Member
from fencepost_player.script import split_partition

WHO = "group"
_MOST_LISTED = 4  # offsets, or topics of one member
_LONGEST_NAME, _KEPT_OF_NAME = 40, 16  # characters of a topic
_STALL = 5.0  # seconds; a longer silence ends a run of commits, unless the run has always been that slow


def _ranges(numbers: list[int]) -> str:
    runs = ([n for _, n in run] for _, run in groupby(enumerate(numbers), lambda pair: pair[1] - pair[0]))
    return ",".join(f"{run[0]}..{run[-1]}" if len(run) > 2 else ",".join(map(str, run)) for run in runs)


def _first_few(words: list[str]) -> str:
    hidden = len(words) - _MOST_LISTED
    return ", ".join(words[:_MOST_LISTED]) + (f" and {hidden} more" if hidden > 0 else "")


def _short(topic: str) -> str:
    """Kafka Streams makes long names, which differ at their ends."""
    return topic if len(topic) <= _LONGEST_NAME else f"…{topic[-_KEPT_OF_NAME:]}"


def _holding(host: str, members: list[Member]) -> str:
    """A host has several members if it has several consumers, or if the session of its earlier process lasts."""
    by_topic = groupby(sorted({each for member in members for each in member.partitions}), lambda each: each[0])
    words = [f"{_short(t)}{'_' if t.startswith(TASKS) else '-'}{_ranges([n for _, n in each])}" for t, each in by_topic]
    count = f" ({len(members)} members)" if len(members) > 1 else ""
    return f"{host}{count} has {_first_few(words) or 'nothing'}"


def _offsets(offsets: Mapping[str, int]) -> str:
    places = sorted((*split_partition(partition), offset) for partition, offset in offsets.items())
    return _first_few([f"{_short(topic)}-{number} at {offset}" for topic, number, offset in places])


@dataclass
class _Run:
    """Commits that share one line. The next fault ends the run."""

    row: Row
    faults: int  # before its first commit
    times: list[float] = field(default_factory=list)
    offsets: dict[str, int] = field(default_factory=dict)

    def has_stalled(self, now: float) -> bool:
        pace = (self.times[-1] - self.times[0]) / (len(self.times) - 1) if len(self.times) > 1 else float("inf")
        return now - self.times[-1] > max(_STALL, 3 * pace)


class GroupStory:
    def __init__(self, agenda: Agenda, addresses: Mapping[str, str]) -> None:
        self._agenda, self._addresses = agenda, addresses
        self._runs: dict[str, _Run] = {}  # by group

    def tell(self, name: str, before: GroupState, state: GroupState) -> None:
        changed = {p: offset for p, offset in state.offsets.items() if offset != before.offsets.get(p)}
        if lowered := {p: offset for p, offset in changed.items() if offset < before.offsets.get(p, 0)}:
            self._runs.pop(name, None)
            self._agenda.tell(WHO, f"{name} goes back to earlier offsets · {_offsets(lowered)}")
        if raised := {p: offset for p, offset in changed.items() if p not in lowered}:
            self._tell_commit(name, raised, state.commits_in_transactions)
        if state.members != before.members or (state.members and state.generation != before.generation):
            self._runs.pop(name, None)
            # With KIP-848, each member first joins without partitions.
            if state.generation is not None or any(m.partitions for s in (before, state) for m in s.members.values()):
                self._tell_rebalance(name, state)

    def _tell_rebalance(self, name: str, state: GroupState) -> None:
        by_host: dict[str, list[Member]] = {}
        labels = {address: label_of(host) for host, address in self._addresses.items()}
        for member in state.members.values():
            by_host.setdefault(labels.get(member.address, member.address), []).append(member)
        generation = [] if state.generation is None else [f"generation {state.generation}"]
        holdings = [_holding(host, members) for host, members in sorted(by_host.items())]
        self._agenda.tell(
            WHO, " · ".join([f"{name} {'rebalances' if by_host else 'is empty'}", *generation, *holdings])
        )

    def _tell_commit(self, name: str, offsets: Mapping[str, int], is_transactional: bool) -> None:
        agenda, now, run = self._agenda, self._agenda.now(), self._runs.get(name)
        if run is None or run.faults != len(agenda.rows) or run.has_stalled(now):
            agenda.tell(WHO, "")
            self._runs[name] = run = _Run(agenda.story[-1], len(agenda.rows))
        run.times.append(now)
        run.offsets |= offsets
        count = f" {len(run.times)} times until {now:.3f} s" if len(run.times) > 1 else ""
        manner = "" if not is_transactional else ", in transactions" if count else " in a transaction"
        run.row["what"] = f"{name} commits{count}{manner} · {_offsets(run.offsets)}"
