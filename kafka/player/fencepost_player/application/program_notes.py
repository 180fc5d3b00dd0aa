"""Says what a user must know about the play of a program even if it passes."""

from collections.abc import Iterator

from fencepost_player.application.processes import StruckFault
from fencepost_player.facts import name_in_kafka
from fencepost_player.invariants.stored import Stored

_DEPOSING = ("crash", "stop", "pause", "power_loss", "wipe")
_MOST_LISTED = 3


def notes_on_fault(fault: StruckFault, stored: Stored) -> Iterator[str]:
    """Many tests create their topics with one replica, because an embedded cluster has one broker."""
    brokers = [each.name for each in stored.script.servers if each.is_broker]
    if fault.do not in _DEPOSING or (len(brokers) > 1 and {*brokers} <= {*fault.who}):
        return
    alone = [each for each in stored.partitions if len(stored.assignments[each]) == 1 and not each.startswith("__")]
    if offline := [name_in_kafka(each) for each in sorted(alone) if stored.assignments[each][0] in fault.who]:
        names = ", ".join(offline[:_MOST_LISTED]) + (", ..." if len(offline) > _MOST_LISTED else "")
        yield (
            f'"{fault.text}" causes no failover of {names}, because no other replica exists; '
            "give the topic three replicas to test one"
        )


def note_on_silence(port: int, t: float) -> str:
    return (
        f"this play may not repeat, because the virtual clock went on at {t:.1f} s while the server at port {port} "
        "was silent, as during a slow query or a wait for a lock"
    )
