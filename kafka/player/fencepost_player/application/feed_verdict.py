"""Lets a fed service catch up, and says what the cluster shows of its result. The rules are those of `serve`."""

import math
from collections.abc import Iterator

from fencepost_player.application.hosts import FEED, log_of
from fencepost_player.application.processes import Application
from fencepost_player.application.work import Work
from fencepost_player.faults.agenda import Deviation
from fencepost_player.invariants.judge import Judge
from fencepost_player.invariants.looks import ApplicationEnded
from fencepost_player.player import Player

# These waits are in seconds, and count from the end of the feed and of the last fault.
_STALL = 330.0  # without a commit; by default, a group waits 300 s for a member that does not poll
_SILENCE = 75.0  # without a write, if no commit shows the progress; by default, a dead member stays for 45 s
_AFTERMATH = 5.0  # without a write, because a service may commit a record before it writes the result
_ADD_CHECK = "add --check 'java ...', which can read the fed values in the file $FENCEPOST_FED"


def _records(count: int) -> str:
    return f"{count:,} record{'' if count == 1 else 's'}"


class FeedVerdict:
    def __init__(self, player: Player, judge: Judge, application: Application, work: Work) -> None:
        self._player, self._judge, self._application = player, judge, application
        self._work, self._feed = work, work.feed
        self._last_fault = self._next_check = player.agenda.now()
        self._acknowledged = 0

    def await_catching_up(self) -> None:
        self._player.play_on(math.inf, self._is_at_rest)

    def _is_at_rest(self) -> bool:
        now, work, feed = self._player.agenda.now(), self._work, self._feed
        if math.isfinite(self._player.agenda.next_due()) or feed.acknowledged != self._acknowledged:
            self._last_fault, self._acknowledged = now, feed.acknowledged
        if self._judge.findings.breaches or feed.error:
            return True
        if now < self._next_check:
            return False
        self._next_check = now + 1
        since = max(self._last_fault, work.last_advance)
        if not feed.is_over:
            return now > max(self._last_fault, min(feed.begins_at, now) + feed.length) + _STALL
        if self._application.has_exited or now > since + _STALL:
            return True
        if not (lags := work.lags()):
            return now > max(since, work.last_write) + _SILENCE
        is_writing = now < max(work.last_advance, work.last_write) + _AFTERMATH or work.has_inner_lag()
        return not any(lags.values()) and now > self._last_fault and (not is_writing or now > since + _SILENCE)

    def doubt_of_input(self) -> Deviation | None:
        """Follows the recovery. After such a doubt, a failure of the service would say nothing about the service."""
        feed, stored = self._feed, self._judge.stored
        if feed.error:
            log = f"{log_of(FEED)}.log"
            return Deviation("feed-failed", f"the feed stopped, because {feed.error}", f"change the feed, or see {log}")
        if not feed.is_over:
            what = f"the cluster took only {feed.acknowledged:,} of the {feed.count:,} fed records"
            return Deviation("feed-stalled", what, f'end each fault with "for", so that {feed.topic} takes writes')
        if damage := feed.damage(stored):
            return Deviation("feed-damaged", damage, "choose faults and settings with which Kafka keeps its records")
        is_paused = bool(self._application.paused())
        is_available = all(map(self._judge.recovery.is_available, stored.topics))
        hosts = [*stored.script.processes, *stored.script.instances]
        is_hindered = self._judge.obstacles.of_cluster() or stored.is_slow_among(hosts)
        if any(self._work.lags().values()) and (is_paused or is_hindered or not is_available):
            what = "the application has not caught up with the feed, but a fault lasts for ever"
            return Deviation("feed-blocked", what, 'end the fault with "for"')
        return None

    def doubts_of_traffic(self) -> Iterator[Deviation]:
        work, feed = self._work, self._feed
        if not (work.is_assigned or work.lags()) and (others := work.other_inputs()):
            what = f"the application's groups read {' and '.join(others[:3])}, but not {feed.topic}"
            yield Deviation("feed-unread", what, "give --feed a topic that the application reads")
        for hit in work.idle_hits[:1]:
            what = f'"{hit.text}" at {hit.t:.1f} s met no work of the application'
            if feed.begins_at < hit.t < feed.ended_at:
                cure = "hit an instance while it has partitions; the timeline shows the rebalances"
            else:
                cure = f"move the fault into the feed, from {feed.begins_at:.1f} to {feed.ended_at:.1f} s"
                cure += ", or make the feed longer" if hit.t >= feed.ended_at else ""
            yield Deviation("idle-fault", what, cure)

    def result_without_check(self) -> ApplicationEnded | Deviation:
        """Follows the end of the service, which may commit only when it closes."""
        work, feed, application = self._work, self._feed, self._application
        node, lags = log_of(application.instances[0]), work.lags()
        for group, lag in (each for each in lags.items() if each[1]):
            return ApplicationEnded(node, f"the commits of the group {group} end {_records(lag)} behind the feed")
        if not lags and not (application.has_exited and application.exited_at >= feed.ended_at - 1):
            what = f"no commit on {feed.topic} shows what the application has processed"
            return Deviation("feed-unchecked", what, _ADD_CHECK)
        counts = work.output_counts()
        for topic, count in counts.items() if self._player.agenda.rows or work.has_come_late else ():
            if count < feed.count:
                what = f"{topic} has only {count:,} distinct records for {feed.count:,} fed ones, so some may be lost"
                return Deviation("feed-unchecked", what, _ADD_CHECK)
        if application.hits and not counts:
            what = "the application writes to no topic, so the cluster does not show whether its fault has lost work"
            return Deviation("feed-unchecked", what, _ADD_CHECK)
        if work.has_come_late and not counts:
            what = "the application began to read after the feed had begun, so its commits may have skipped records"
            return Deviation("feed-unchecked", what, _ADD_CHECK)
        seen = f"has committed all {feed.count:,} fed records" if lags else "exits with code 0 after the feed"
        return ApplicationEnded(node, result=f"the application {seen}; only --check can judge its results")
