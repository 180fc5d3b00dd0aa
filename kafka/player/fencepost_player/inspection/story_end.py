"""Chooses "until" during a play whose user has chosen no end. sim/run/story_end.h has the model's rule.

The story has ended when every fault that has an end has ended, every partition has a leader, and no living client
waits. This module only reads what the judge knows, so it does not change the play. Times are seconds from 0.
"""

import math
from dataclasses import dataclass

from fencepost_player.invariants import deadlines
from fencepost_player.invariants.judge import Judge
from fencepost_player.invariants.looks import Acknowledged, GivenUp
from fencepost_player.script import Producer, split_partition

_CHECK_INTERVAL = 0.25
_LATE = 1.0  # kLate of sim/run/impact/episode.h
_AFTER_HARM = 5.0  # a record that begins to wait is not late at once
_AFTER_FAULT = 30.0  # a broker that returns needs a while to register, and can only then do harm
_LOOK_INTERVAL = 1.0  # at most
_LONGEST_NOTICE = 5.0  # before "until"; an earlier choice would miss too much of the story
_ROUNDING = 0.1  # a fault's length counts from the moment at which the fault has taken effect


@dataclass(frozen=True)
class FaultState:
    last: float  # when a fault last struck or ended; infinite while a step or the end of a fault is planned
    is_busy: bool = False  # a fault awaits its trigger, or a shutdown, an operator's request or an upgrade is under way
    has_paused_server: bool = False


class StoryEnd:
    def __init__(self, judge: Judge) -> None:
        self._judge, self._script = judge, judge.stored.script
        self.latest = math.inf  # the bound of the whole play, as far as the faults are known
        self.is_cut_off = False
        # These three describe the last check.
        self.writes_wait = self.reads_wait = self.is_losing = False
        self._next_check = self._last_harm = -math.inf
        self._answered = dict.fromkeys(judge.history.producers, 0)  # each producer's first value without an answer
        self._stalls: dict[tuple[str, str], tuple[int, float]] = {}  # the reads so far, and since when
        # A producer closes right after its last record only if it knows its count by then.
        producers = self._script.producers
        spans = (p.interval_us / 1e6 * (p.transactions.records if p.is_transactional else 1) for p in producers)
        self._notice = min(max(spans, default=0), _LONGEST_NOTICE) + _LOOK_INTERVAL + _CHECK_INTERVAL

    def choose(self, now: float, faults: FaultState) -> int | None:
        """Follows each look. Returns "until" in milliseconds, which is after `now`, or None if the play must go on."""
        if now < self._next_check:
            return None
        self._next_check = now + _CHECK_INTERVAL
        self._watch_clients(now)
        has_harm = self.writes_wait or self.reads_wait or self.is_losing or self._lacks_leader() or faults.is_busy
        if has_harm:
            self._last_harm = now
        if now < self._script.until - self._notice:
            return None
        until_ms = self._script.until_ms if now < self._script.until else (math.floor(now) + 1) * 1000
        until, self.latest = until_ms / 1000, faults.last + self._script.aftermath_ms / 1000
        is_calm = not has_harm and until >= max(self._last_harm + _AFTER_HARM, self._end_of(faults) - _ROUNDING)
        # What follows a broken invariant says nothing about Kafka, and the nodes may spin.
        if is_calm or self._judge.findings.breaches:
            return until_ms
        self.is_cut_off = until + self._script.settling_ms / 1000 + _LOOK_INTERVAL + _CHECK_INTERVAL > self.latest
        return until_ms if self.is_cut_off else None

    def _end_of(self, faults: FaultState) -> float:
        """A lasting cut or pause may harm nobody until the cluster notices it, and lose records only then."""
        if not (faults.has_paused_server or self._judge.stored.is_impaired()):
            return faults.last + _AFTER_FAULT
        timeout = max(deadlines.of_session(self._script), deadlines.of_replica_lag(self._script))
        return faults.last + max(_AFTER_FAULT, 1.5 * timeout + _AFTER_HARM)

    def _lacks_leader(self) -> bool:
        """Kafka's own topics count only through the clients that wait for them."""
        partitions = (each for each in self._judge.stored.partitions if not split_partition(each)[0].startswith("__"))
        return not all(map(self._judge.recovery.is_led, partitions))

    def _watch_clients(self, now: float) -> None:
        living = self._judge.producers.living()
        self.writes_wait = any(self._awaits_answer(each, now) or self._is_refused(each, now) for each in living)
        self.writes_wait |= bool(self._judge.transactors.stalled(self._judge.history.zero + now))
        self.is_losing = any(self._is_losing(each, now) for each in living)
        self.reads_wait = self._has_stalled_reader(now)

    def _awaits_answer(self, producer: Producer, now: float) -> bool:
        name = producer.name
        while self._answered[name] in self._judge.history.writes[name]:
            self._answered[name] += 1
        patience = _LATE + float(producer.config.get("linger.ms", 0)) / 1000
        value = self._answered[name]
        return value < self._judge.stored.count_of(producer) and producer.due(value) + patience <= now

    def _last_answers(self, producer: Producer, now: float) -> list[Acknowledged | GivenUp]:
        """The latest answer until `now`, and the others of that second. A producer that has finished has none."""
        history, answers = self._judge.history, list[Acknowledged | GivenUp]()
        if self._answered[producer.name] < self._judge.stored.count_of(producer):
            for call in reversed(history.writes[producer.name].values()):
                if answers and call.t < history.zero + now - _LATE:
                    break
                if call.t <= history.zero + now:
                    answers.append(call.subject)
        return answers

    def _is_refused(self, producer: Producer, now: float) -> bool:
        """Records that fail at once are never late, but the writes have stopped all the same."""
        return any(isinstance(each, GivenUp) for each in self._last_answers(producer, now))

    def _is_losing(self, producer: Producer, now: float) -> bool:
        """Whether a deposed leader still acknowledges records, or records with acks=0 still fail to arrive."""
        stored, logs = self._judge.stored, self._judge.history.logs
        sent_by = now - deadlines.STILL_ON_THE_WAY if producer.config["acks"] == "0" else now
        acks = (each for each in self._last_answers(producer, sent_by) if isinstance(each, Acknowledged))
        return any(
            not stored.logs[stored.leader_of(ack.partition), ack.partition].contents[ack.content]
            for ack in acks
            if stored.is_read(ack.partition)
            and self._judge.recovery.is_led(ack.partition)
            and ack.content not in logs[ack.partition].deleted
        )

    def _has_stalled_reader(self, now: float) -> bool:
        """A consumer often lacks the newest record for a moment, so it waits only if it has got nothing for a while."""
        unread, running = self._judge.consumers.waiting(), self._judge.consumers.busy()
        earlier, self._stalls, has_stall = self._stalls, {}, False
        for consumer in (each for each in self._script.consumers if each.name in running):
            patience = _LATE + deadlines.of_fetch_wait(consumer)
            for partition in unread[consumer.name]:
                reads = len(self._judge.history.reads_of(consumer.name, partition).calls)
                reads_before, since = earlier.get((consumer.name, partition), (reads, now))
                since = since if reads == reads_before else now
                self._stalls[consumer.name, partition] = reads, since
                has_stall |= now - since >= patience
        return has_stall
