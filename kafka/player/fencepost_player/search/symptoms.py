"""What the signatures of several documented bugs ask about a breach."""

from __future__ import annotations

import re

from fencepost_player.invariants.findings import Breach

# A process gives up.
OF_DEATH = ("no-fatal-fault", "nothing-impossible")
# A replica lacks a committed record.
OF_LACK = ("isr-complete", "eligible-replicas-complete", "acked-record-not-lost", "committed-reads")


def names_any(breach: Breach, partitions: set[str]) -> bool:
    """A breach of the recovery has its partition only in its sentence."""
    return not partitions.isdisjoint(re.findall(r"[\w.-]+", breach.what))
