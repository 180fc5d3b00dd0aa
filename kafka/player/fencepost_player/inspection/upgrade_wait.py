"""Awaits an upgrade at the end of a play, and says what stays undecided."""

import math
from collections.abc import Callable

from fencepost_player.invariants.judge import Judge
from fencepost_player.player import Player


def await_upgrade(player: Player, judge: Judge, until: float, advance: Callable[[], bool]) -> None:
    """`advance` follows each look, and returns whether the recovery has failed."""
    upgrades, agenda = player.faults.upgrades, player.agenda

    def is_blocked() -> bool:
        is_stopped = bool(judge.obstacles.of_cluster() or upgrades.absent_servers())
        return is_stopped and not math.isfinite(agenda.next_due())

    def is_over() -> bool:
        return advance() or not upgrades.is_under_way or judge.has_broken_metadata() or is_blocked()

    if upgrades.is_under_way:
        player.play_on(math.inf, is_over)
    if upgrades.is_under_way and is_blocked() and not judge.findings.breaches:
        absent = " and ".join(upgrades.absent_servers())
        obstacle = f"keeps {absent} down or paused" if absent else "impairs a link or a disk"
        agenda.deviate("upgrade-blocked", f"the upgrade waits, because a fault {obstacle}", 'end the fault with "for"')
    elif upgrades.last_action > until and judge.stored.script.producers and not judge.findings.breaches:
        what = f'the upgrade went on until {agenda.now():.0f} s, but the producers stopped at "until"'
        agenda.deviate("late-upgrade", what, f"use --until {math.ceil(agenda.now() / 10) * 10 + 20}s")
