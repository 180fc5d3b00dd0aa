"""Awaits the result of the user's program at the end of a play, and says what stays undecided."""

import math
from collections.abc import Callable

from fencepost_player.application.feed_verdict import FeedVerdict
from fencepost_player.application.hosts import CHECK, log_of, words_for
from fencepost_player.application.processes import Application
from fencepost_player.application.work import Work
from fencepost_player.facts import Fact
from fencepost_player.faults.agenda import Deviation
from fencepost_player.invariants.judge import Judge
from fencepost_player.invariants.looks import ApplicationEnded
from fencepost_player.player import Player

_EXIT_PATIENCE = 180  # seconds; a producer gives a record up after 120 s by default
_STOP_PATIENCE = 30  # seconds, as in Kubernetes


def lacks_result(doubt: Deviation) -> bool:
    """Whether nothing has judged the program. The other doubts concern only single faults."""
    return doubt.code.endswith("-runs-on") or doubt.code.startswith("feed-")


class Ending:
    def __init__(self, player: Player, judge: Judge, application: Application, work: Work | None) -> None:
        self._player, self._agenda, self._judge, self._application = player, player.agenda, judge, application
        self._feed = FeedVerdict(player, judge, application, work) if work else None

    def await_work(self) -> None:
        """Precedes the recovery."""
        application = self._application
        if self._feed is not None:
            self._feed.await_catching_up()
        elif not application.has_check and not self._await_exit(application.instances):
            cure = "judge a service with --check 'java ...', or give a slow program more time with --until"
            host = next(each for each in application.instances if each not in application.exits)
            what = f"{words_for(host)} was still running at {self._agenda.now():.0f} s{application.whereabouts(host)}"
            self._agenda.deviate("application-runs-on", what, cure)

    def conclude(self, show: Callable[[list[Fact]], None]) -> None:
        """Follows the recovery. `show` hands facts to the judge."""
        application, doubts = self._application, []
        if self._judge.findings.breaches:
            return
        if self._feed is None:
            self._check()
        elif doubt := self._feed.doubt_of_input():
            doubts.append(doubt)
        else:
            doubts += self._feed.doubts_of_traffic()  # before the check, whose groups are not the application's
            self._check()
            result = None if application.has_check else self._stop_service() or self._feed.result_without_check()
            doubts += [result] if isinstance(result, Deviation) else []
            show([result] if isinstance(result, ApplicationEnded) else [])
        ended = application.exited_at
        if late := application.late_fault or ("upgrade" if self._player.faults.upgrades.last_action > ended else ""):
            what = f'the application exited at {ended:.1f} s, before the fault "{late}"'
            doubts.append(Deviation("late-fault", what, "give the fault an earlier time, or the application more work"))
        self._agenda.deviations += [] if self._judge.findings.breaches else doubts

    def _check(self) -> None:
        if self._application.has_check:
            self._application.start(CHECK)
            if not self._await_exit([CHECK]):
                what = f"the check was still running after {_EXIT_PATIENCE} s{self._application.whereabouts(CHECK)}"
                self._agenda.deviate("check-runs-on", what, "give the check a timeout, and let it exit with its result")
            self._stop_service()

    def _stop_service(self) -> ApplicationEnded | None:
        """Returns the failure of an instance that does not end. It counts only if no check has decided."""
        application = self._application
        application.inject("resume", application.instances)
        if application.inject("stop", application.instances):
            self._player.play_on(self._agenda.now() + _STOP_PATIENCE, lambda: not application.running())
        for host in application.running():
            return ApplicationEnded(
                log_of(host), f"{words_for(host)} does not end within {_STOP_PATIENCE} s of SIGTERM"
            )
        return None

    def _await_exit(self, hosts: list[str]) -> bool:
        """The patience counts from the end of the last fault. Returns whether the verdict is known."""
        agenda, deadline = self._agenda, self._agenda.now() + _EXIT_PATIENCE

        def is_decided() -> bool:
            return self._application.exits.keys() >= {*hosts} or bool(self._judge.findings.breaches)

        def is_over() -> bool:
            nonlocal deadline
            deadline = agenda.now() + _EXIT_PATIENCE if math.isfinite(agenda.next_due()) else deadline
            return is_decided() or agenda.now() >= deadline

        if not is_decided():
            self._player.play_on(math.inf, is_over)
        return is_decided()
