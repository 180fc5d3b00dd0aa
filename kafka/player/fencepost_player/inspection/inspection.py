"""Watches a virtual play for `--on-kafka`: saves each look, has it judged, and waits for the recovery."""

import json
import math
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from fencepost_player.application.ending import Ending
from fencepost_player.application.requests import Requests
from fencepost_player.application.watch import ApplicationWatch
from fencepost_player.cluster.bounded_log import BoundedLog
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.error_names import error_name
from fencepost_player.errors import RehearsalError
from fencepost_player.facts import Fact, Row, Timed
from fencepost_player.faults.table import KINDS
from fencepost_player.inspection import survey
from fencepost_player.inspection.append_times import AppendTimes
from fencepost_player.inspection.commit_watch import CommitWatch
from fencepost_player.inspection.directory_watch import DirectoryWatch
from fencepost_player.inspection.disk_watch import DiskWatch
from fencepost_player.inspection.findings_file import findings_of
from fencepost_player.inspection.history_file import HistoryFile
from fencepost_player.inspection.log_watch import LogWatch, client_failure
from fencepost_player.inspection.recovery_watch import RecoveryWatch
from fencepost_player.inspection.retry_loops import doubts_about, spins_of
from fencepost_player.inspection.snapshot_watch import SnapshotWatch
from fencepost_player.inspection.story_end import FaultState, StoryEnd
from fencepost_player.inspection.topic_generations import TopicGenerations
from fencepost_player.inspection.upgrade_wait import await_upgrade
from fencepost_player.invariants import deadlines, looks
from fencepost_player.invariants.duties import DutyClock
from fencepost_player.invariants.judge import Judge
from fencepost_player.kafka_files.logged_starts import logged_starts
from fencepost_player.kafka_files.stored_records import Numbered, metadata_records
from fencepost_player.kafka_files.text_log import GrowingFile
from fencepost_player.player import Play, Player
from fencepost_player.recordings.recording import DELETED_RECORDS
from fencepost_player.script import Producer
from fencepost_player.workloads.client_log import events_of
from fencepost_player.workloads.clients import output_of, workloads_of

_CHECK_INTERVAL = 1.0  # seconds between two checks of the recovery


class Inspection:
    def __init__(
        self, cluster: Cluster, logs: Path, judge: Judge, after_look: Callable[[list[Fact]], None] | None = None
    ) -> None:
        """The cluster has not booted yet. `after_look` gets each judged look, which is then not saved."""
        self._cluster, self._script, self._logs = cluster, cluster.script, logs
        self._topics = TopicGenerations(cluster.script)
        self._judge, self._disks = judge, DiskWatch(cluster.script, self._topics.log_in, cluster.machine.codecs)
        self._after_look = after_look
        self._appends = AppendTimes(cluster.script)
        self._unread_lines: list[tuple[str, list[str]]] = []
        self._errors = LogWatch(cluster.script)
        self._saved_looks = BoundedLog(logs / "looks.jsonl", cluster.log_limit)
        self._history_file = HistoryFile(judge, logs.parent / "history.txt")
        self._commits = CommitWatch(cluster.script, cluster.machine.codecs)
        self._application = ApplicationWatch(cluster, judge.stored)
        self._directories = DirectoryWatch(cluster)
        self._survey = survey.Survey(cluster, judge.stored, judge.obstacles, judge.commits.unverified_groups)
        self._snapshots = SnapshotWatch(cluster.script)
        self.recovery = RecoveryWatch(judge, self._survey, self._save_and_judge)
        self._workloads = workloads_of(cluster.script)
        self._outputs = {name: GrowingFile(output_of(logs, name)) for name in self._workloads}
        self._player: Player | None = None
        self._of_program: Requests | None = None
        self._faults_seen = self._requests_seen = self._exits_seen = self._batches_seen = 0
        self._answered: set[int] = set()  # the numbers of the operator's requests
        self._conditions = looks.Conditions()
        self._reading = {each.name for each in cluster.script.clients if each.can_restart}
        self._duty_clock = DutyClock()
        self._overdue: list[str] = []
        self._next_check = self._next_survey = -math.inf
        self._has_waited = False
        self._until = cluster.script.until
        self._story = StoryEnd(judge) if cluster.script.aftermath_ms else None
        self.played_script = cluster.script  # with the end that the story has had
        cluster.observer.on_poll = self._look

    def play_steps(self, player: Player, ends_early: Callable[[], bool]) -> float:
        """Returns the time at which the play has ended. A failed recovery ends it too."""
        self._player, self._of_program = player, Requests(self._cluster, player, self._judge, self.recovery)
        player.after_look = self._of_program.serve
        self._save_and_judge([looks.Began(player.zero)])
        return player.play_steps(partial(self._ends, player, ends_early))

    def play_on(self, player: Player, until: float, ends_early: Callable[[], bool]) -> float:
        return player.play_on(until, partial(self._ends, player, ends_early))

    def stop_producers(self, until_ms: int) -> None:
        """They send what they would in a scenario with that "until", which is yet to come."""
        counts = {each.name: self._final_count(each, until_ms) for each in self._script.producers}
        self._cluster.clients.set_counts(counts)
        self._save_and_judge([looks.CountsLowered(counts)] if counts else [])

    def _final_count(self, producer: Producer, until_ms: int) -> int:
        """An open transaction has chosen its last record already."""
        count = producer.count if until_ms == self._script.until_ms else producer.count_before(until_ms)
        return max(count, self._judge.transactors.last_begun(producer) + 1)

    def _ends(self, player: Player, ends_early: Callable[[], bool]) -> bool:
        has_failed = self._advance(player)
        return ends_early() or has_failed

    def _advance(self, player: Player) -> bool:
        """Returns whether a recovery or an upgrade has failed."""
        upgrades = player.faults.upgrades
        if self._script.checks_each_recovery:
            self.recovery.check(player)
        upgrades.advance(
            self.recovery.has_recovered, upgrades.is_under_way and bool(self._judge.obstacles.of_cluster())
        )
        if ended := upgrades.take_facts():
            self._save_and_judge(ended)
        return self.recovery.has_failed or upgrades.has_stalled

    def play(self, player: Player) -> Play:
        end = self._play_story(player, self._story) if self._story else self.play_steps(player, self._has_program_ended)
        end = self.complete(player, end, min(end, self._script.until) if self._has_program_ended() else self._until)
        self._report_spins(player)
        is_exact = end <= self.played_script.end and not self._has_program_ended()
        return player.finish(end if is_exact else round(end + 0.0005, 3))

    def _report_spins(self, player: Player) -> None:
        spins = spins_of(self._cluster.machine.slowed_loops(), self._script)
        for spin in spins:
            self._judge.findings.reports[spin.sentence()] = spin.start, spin.sentence()
        player.agenda.deviations += doubts_about(spins, self._script)

    def _play_story(self, player: Player, story: StoryEnd) -> float:
        """Plays as with the "until" that the story chooses, and returns the time at which those steps have ended."""
        until_ms: int | None = None

        def has_chosen() -> bool:
            nonlocal until_ms
            until_ms = story.choose(player.agenda.now(), self._fault_state(player))
            return until_ms is not None

        end = self.play_steps(player, has_chosen)
        has_failed = self.recovery.has_failed or player.faults.upgrades.has_stalled
        until_ms = until_ms or max(self._script.until_ms, (math.floor(end) + 1) * 1000)
        self.stop_producers(until_ms)
        counts = {each.name: self._judge.stored.count_of(each) for each in self._script.producers}
        self.played_script = self._script.ending_at(until_ms, counts)
        self._until = self.played_script.until
        player.end_steps_at(self._until)
        if has_failed:
            return end
        end = self.play_on(player, self.played_script.end, lambda: False)
        # A trigger may have fired after the choice.
        while math.isfinite(due := player.agenda.next_due()) and not self._judge.findings.breaches:
            end = player.play_on(max(due, end) + _CHECK_INTERVAL, lambda: False)
        return end

    def _fault_state(self, player: Player) -> FaultState:
        servers, upgrades, agenda = self._cluster.servers, player.faults.upgrades, player.agenda
        is_blocked = upgrades.is_under_way and bool(self._judge.obstacles.of_cluster() or upgrades.absent_servers())
        return FaultState(
            last=math.inf if agenda.planned() else agenda.last_due,
            is_busy=player.is_busy() or player.awaits_first_trigger() or (upgrades.is_under_way and not is_blocked),
            has_paused_server=any(servers.is_running(n) and not servers.is_awake(n) for n in self._script.processes),
        )

    def _has_program_ended(self) -> bool:
        return self._of_program is not None and self._of_program.is_over()

    def complete(self, player: Player, end: float, until: float) -> float:
        """Goes on after the steps, until the cluster has recovered and the clients have finished. Returns the end."""
        self._until, before = until, player.agenda.now()
        if not self.recovery.has_failed:
            await_upgrade(player, self._judge, until, lambda: self._advance(player))
        self.recovery.stop_waiting()
        self._cluster.observer.poll()
        ending = Ending(player, self._judge, self._cluster.application, self._application.work)
        ending.await_work()
        if not self.recovery.has_failed and not player.faults.upgrades.has_stalled and not self._is_over():
            player.play_on(math.inf, self._is_over)
        if reason := self._reason_for_end():
            self._judge.findings.now = player.zero + player.agenda.now()
            self._judge.findings.report("the end", f"the play ends; {reason}")
        self._save_and_judge([looks.End(self._overdue)])
        ending.conclude(self._save_and_judge)
        if self._of_program is not None:
            self._of_program.await_records()
        self._cluster.observer.on_poll = None
        self._save_deleted()
        return player.agenda.now() if player.agenda.now() > before else end

    def _reason_for_end(self) -> str:
        if self._story is None:
            return 'it went on past "until" while nodes or records waited' if self._has_waited else ""
        minutes = self._script.aftermath_ms // 60_000
        return f"the harm still lasted {minutes} minutes after the last fault" if self._story.is_cut_off else ""

    def findings(self) -> Row:
        """A failed boot has no time 0, so its times count back from its end."""
        zero = self._player.zero if self._player else self._cluster.machine.clock.time()
        cut_off = self._story if self._story and self._story.is_cut_off else None
        of_program = self._of_program.findings() if self._of_program else {}
        return findings_of(self._judge, self._player, zero, self._cluster.hosts, cut_off) | {
            **({"until_ms": self.played_script.until_ms} if self._story else {}),
            "hosts": {address: host for host, address in self._cluster.network.addresses.items()},
            "appends": self._appends.by_partition,
            **of_program,
        }

    def _save_deleted(self) -> None:
        numbers = {each.name: number for number, each in enumerate(self._script.producers)}
        contents = (each for log in self._judge.history.logs.values() for each in log.deleted)
        if rows := sorted((numbers[each.producer], each.value) for each in contents if isinstance(each, Numbered)):
            (self._logs / DELETED_RECORDS).write_text(json.dumps(rows), encoding="utf-8")

    def _is_over(self) -> bool:
        assert self._player is not None
        judge, now = self._judge, self._player.agenda.now()
        if now < self._next_check or self._survey.is_running:
            return False
        self._next_check = now + _CHECK_INTERVAL
        is_early = now < self._until + deadlines.LEAST
        if self._story and (self._story.is_cut_off or now + _CHECK_INTERVAL > self._story.latest):
            is_early = False  # only the deadline of an invariant can keep the play going
        if judge.has_broken_metadata():  # the verdict is certain, and the nodes may spin
            return True
        duties = judge.duties()
        undone = {duty.invariant for duty in duties if not duty.is_done}
        self._overdue = self._duty_clock.overdue(now, duties)
        if self._overdue:
            return True
        if undone & survey.INVARIANTS and now >= self._next_survey:
            self._survey.start()
            self._next_check, self._next_survey = now, now + _CHECK_INTERVAL
        # Once the nodes have done all that they can, more time does not help the client of an unavailable topic.
        can_finish = is_early and any(map(judge.recovery.is_available, judge.busy_topics()))
        if is_early and judge.stored.is_impaired() and not judge.findings.breaches:  # Kafka may yet notice the fault
            can_finish = bool(judge.busy_topics() or judge.failovers.is_waiting)
        self._has_waited |= can_finish or bool(undone - survey.INVARIANTS)
        return not undone and not can_finish

    def _look(self, facts: list[Timed]) -> None:
        committed = self._cluster.observer.committed_batches[self._batches_seen :]
        self._batches_seen += len(committed)
        entries = [entry for batch in committed for entry in metadata_records(batch)]
        observed = self._topics.note(each.fact for each in facts)
        self._disks.note(observed)
        of_disks = [
            *self._disks.changes(self._cluster.observer.changed_paths),
            *([looks.MetadataCommitted(entries)] if entries else []),
            *self._snapshots.changes(self._cluster.observer.changed_paths, self._cluster.observer.committed_batches),
            *(fact for node, lines in self._cluster.observer.new_lines for fact in logged_starts(node, lines)),
        ]
        self._unread_lines += [*self._cluster.observer.new_lines, *self._cluster.observer.other_lines]
        errors: list[Fact] = []
        if self._player:  # a failed boot explains itself, and decides nothing
            errors, self._unread_lines = list(self._errors.changes(self._unread_lines)), []
            self._appends.note(of_disks, self._player.agenda.now())
        self._application.look(self._player.agenda if self._player else None, observed, of_disks)
        commits = self._commits.changes(self._cluster.observer.changed_paths)
        before = [*self._requests(), *self._faults(), *self._directories.changes(), *of_disks]
        after = [*errors, *commits, *self._answers(), *self._processes(), *self._survey.take_answers()]
        self._save_and_judge([*self._topics.visible(before), *observed, *self._topics.visible(after)])
        if self._judge.blindness:
            raise RehearsalError(f"{self._judge.blindness}, so the rest of the play cannot be judged")

    def _save_and_judge(self, facts: list[Fact]) -> None:
        # Timeouts and the quiet time of a group also pass while nothing happens.
        if facts or (
            self._script.checks_each_recovery and self._cluster.machine.clock.time() > self._judge.findings.now + 0.5
        ):
            look = looks.Look(round(self._cluster.machine.clock.time(), 4), facts)
            if self._after_look is None:
                self._saved_looks.append(look.line())
            self._judge.look(look)
            if self._of_program is not None:
                self._of_program.note_look(facts)
            if self._after_look is None:
                self._history_file.append(look)
            else:
                self._after_look(facts)

    def _requests(self) -> Iterator[Fact]:
        requests = self._player.faults.operator.requests if self._player else []
        yield from (looks.OperatorAsked(each.row) for each in requests[self._requests_seen :])
        self._requests_seen = len(requests)
        for number, request in enumerate(requests) if len(self._answered) < len(requests) else ():
            if request.error_code is not None and number not in self._answered:
                self._answered.add(number)
                yield looks.OperatorAnswered(number, error_name(request.error_code), request.low_watermark)

    def _faults(self) -> Iterator[Fact]:
        rows = self._player.agenda.rows[self._faults_seen :] if self._player else []
        self._faults_seen += len(rows)
        for row in rows:
            what, who = row["what"], row.get("who", [])
            yield looks.FaultStruck(what, who, row.get("from", []), row.get("to", []))
            for node in who:
                is_emptied = what == "start" and any(s.name == node and s.ephemeral for s in self._script.servers)
                if is_emptied or what == "wipe":
                    yield looks.DiskDamaged(node, KINDS["wipe"].damage, True, self._cluster.servers.directory_of(node))
                elif KINDS[what].damage:
                    yield looks.DiskDamaged(node, KINDS[what].damage)
                if what == "start":
                    yield looks.ProcessStarted(node)
                if node in self._outputs:
                    (self._reading.add if what in ("start", "resume") else self._reading.discard)(node)

    def _answers(self) -> Iterator[Fact]:
        for name, workload in self._workloads.items():
            lines = self._outputs[name].new_lines()
            for event in events_of(lines, 0) if lines else []:
                if event.kind == "died":
                    raise RehearsalError(f"{name} failed: {' '.join(event.words)}")
                if event.kind == "fatal":
                    yield client_failure(name, event.words[0], " ".join(event.words[1:]))
                else:
                    yield from workload.facts(event)

    def _processes(self) -> Iterator[Fact]:
        exits = self._cluster.observer.exits[self._exits_seen :]
        self._exits_seen += len(exits)
        yield from (looks.Exited(each.name, each.code) for each in exits if self._player and not each.was_told_to)
        yield from self._cluster.application.poll()
        servers, faults = self._cluster.servers, self._player.faults if self._player else None
        conditions = looks.Conditions(
            awake=sorted({*filter(servers.is_awake, self._script.processes), *self._reading}),
            links=sorted(faults.links.impaired()) if faults else [],
            slow_disks=[*dict.fromkeys(faults.disks.slow_servers() + faults.places.held_servers())] if faults else [],
            failed_disks=list(filter(servers.has_failed_disk, self._script.processes)),
        )
        if conditions != self._conditions:
            self._conditions = conditions
            yield conditions
