"""Opens three episodes in a row: one partition fails over twice, and then the readers restart.

A broker reads the state of producers, transactions and groups from its log when it starts or takes over. A mistake
there shows only when that broker leads, and a client retries or reads. Independent faults rarely give that order.
"""

import random

from fencepost_player.cluster.cluster import Cluster
from fencepost_player.script import OFFSETS_TOPIC, TRANSACTIONS_TOPIC, Step, split_partition
from fencepost_player.search.drawn_faults import FaultDraw

_PERCENT_OF_BEGINNINGS = 40  # of the episodes outside a series


class Failovers:
    def __init__(self, cluster: Cluster, draw: FaultDraw, rng: random.Random) -> None:
        self._script, self._state, self._draw, self._rng = cluster.script, cluster.state, draw, rng
        self._partition = ""
        self._remaining = 0  # episodes of the series

    def opening(self, most: int) -> list[tuple[int, Step]]:
        """The first steps of an episode, each with its delay in milliseconds. Empty: the episode is an ordinary one."""
        if self._remaining == 0:
            kinds = [each for each in self._partitions_in_use() if each]
            if not kinds or self._rng.randrange(100) >= _PERCENT_OF_BEGINNINGS:
                return []
            self._partition, self._remaining = self._rng.choice(self._rng.choice(kinds)), 3
        self._remaining -= 1
        self._draw.aim_at(self._partition)
        delay_ms = self._rng.randint(1, 300)
        if self._remaining == 0:
            return [(delay_ms, step) for step in self._draw.restart_readers()[:most]]
        failover, silence_ms = self._draw.fail_over(), self._rng.randint(300, 2000)
        if not failover or most == 1 or self._rng.randrange(100) < 40:
            return [(delay_ms, step) for step in failover]
        silence = self._draw.lose_answers(silence_ms + (failover[0].for_ms or 0))
        return [*((delay_ms, step) for step in silence), (delay_ms + silence_ms, failover[0])]

    def _partitions_in_use(self) -> list[list[str]]:
        """Those with the clients' records, with their groups, and with their transactions."""
        script, state = self._script, self._state
        groups = [each.config["group.id"] for each in script.consumers if each.config.get("group.id")]
        ids = [each.config["transactional.id"] for each in script.transactional_clients]
        return [
            sorted(name for name in state.partitions if split_partition(name)[0] in script.written_topics),
            [state.partition_of_key(OFFSETS_TOPIC, key) for key in groups],
            [state.partition_of_key(TRANSACTIONS_TOPIC, key) for key in ids],
        ]
