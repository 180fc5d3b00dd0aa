"""Draws the faults of a play with the user's program. None of them permits Kafka to lose a record with acks=all."""

import random

from fencepost_player import facts
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.settings import data_folder
from fencepost_player.faults.table import KINDS, Faults
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import Search, Step, Target
from fencepost_player.search.drawn_faults import FaultDraw
from fencepost_player.search.episodes import Episodes

_LATEST_FIRST_EPISODE_MS = 10_000
_FEED_PATIENCE_MS = 30_000  # from 0 to the first fed record
_WRITE_PATIENCE_MS = 5_000  # an application that does not write then gets the usual faults


class ApplicationDraw(FaultDraw):
    _may_lose_records = False

    def __init__(self, cluster: Cluster, faults: Faults, stored: Stored, search: Search, rng: random.Random) -> None:
        super().__init__(cluster, faults, stored, search, rng)
        self._application, self.is_wide = cluster.application, False

    def begin_episode(self) -> None:
        """Each topic is equally likely, however many partitions it has. Two of the topics have the coordinators."""
        self.operations.reassigned.clear()
        topics = sorted(topic for topic in self._stored.topics if self._stored.partitions_of(topic))
        topics = [each for each in topics if each == facts.name_in_kafka(each)]  # a step cannot name a recreated topic
        self._partition = self._rng.choice(self._stored.partitions_of(self._rng.choice(topics))) if topics else ""

    def _preferred_clients(self) -> list[str]:
        return self._script.instances

    def _clients_to_hit(self, kind: str) -> list[str]:
        instances = self._application.awake() if kind in ("crash", "stop", "pause") else []
        return [*super()._clients_to_hit(kind), *instances]

    def _can_stay_down(self, _name: str) -> bool:
        return False

    def _other_side(self, others: list[str]) -> list[str]:
        """An instance that is cut off alone may go on after another one has taken its partitions."""
        usual, instances = super()._other_side(others), self._script.instances
        if not self._chance(40):
            return usual
        return [self._rng.choice(instances)] if len(instances) > 1 and self._chance(70) else self._all_clients()

    def hit_instance(self) -> list[Step]:
        kind, awake = self._rng.choice(["crash", "crash", "crash", "stop", "pause"]), self._application.awake()
        return [Step(kind, "", who=[Target(self._rng.choice(awake))], for_ms=self._length_ms())] if awake else []

    def interrupt_write(self, changed_paths: set[str]) -> list[Step]:
        """May keep the answer to a leader's latest write from an instance, which then cannot know the outcome."""
        leaders = ((partition, self._stored.leader_of(partition)) for partition in self._stored.partitions)
        writers = sorted({node for partition, node in leaders if str(data_folder(node) / partition) in changed_paths})
        awake = self._application.awake()
        if not (writers and awake and self._chance(20)):
            return []
        victim = Target(self._rng.choice(awake) if len(awake) > 1 else awake[0])
        kind = self._rng.choice(["crash", "reset", "cut", "cut", "cut"])
        length_ms = self._length_ms() if self._chance(20) else self._rng.randint(500, 4000)
        if kind == "crash":
            return [Step(kind, "", who=[victim], for_ms=1000)]
        leader, is_cut = Target(self._rng.choice(writers)), kind == "cut"
        return [Step(kind, "", sources=[leader], to=[victim], one_way=is_cut, for_ms=length_ms if is_cut else None)]


class ApplicationEpisodes(Episodes):
    _draw_class = ApplicationDraw
    _may_fail_over = False
    _follows_writes = _opens_with_instance = False
    _share = 0.0  # of the feed, which precedes the first fault
    draw: ApplicationDraw

    def _permits(self, kind: str) -> bool:
        """The application's settings must stay too."""
        return not KINDS[kind].damage and kind != "alter_config"

    def _time_of_first_fault(self) -> int:
        due_ms = 0
        if self.count == 1:  # or every play would hit only the application's start
            due_ms = self._now_ms() + self._rng.randint(1_000, _LATEST_FIRST_EPISODE_MS)
        self._follows_writes = self._rng.randrange(100) < 40
        return max(due_ms, self._now_ms()) if self._follows_writes else due_ms

    def _strike_if_due(self, new: list[facts.Fact]) -> None:
        feed = self._cluster.application.feed
        if feed is not None and feed.acknowledged == 0 and self._now_ms() < _FEED_PATIENCE_MS:
            self._postpone_into(feed.length)
        elif self._opens_with_instance:
            if self._now_ms() >= self._next_ms:
                self._add(self.draw.hit_instance(), self._rng.randint(1, 300))
                self._opens_with_instance, self._remaining = False, self._remaining - 1
        elif not self._follows_writes:
            super()._strike_if_due(new)
        elif self._now_ms() >= self._next_ms:
            self._await_write()

    def _postpone_into(self, seconds: float) -> None:
        """The first fault strikes while the feed runs."""
        if not self._share:  # a feed often ends within one episode, which should therefore often hit an instance
            self._share, self._opens_with_instance = self._rng.uniform(0.05, 0.8), self._rng.randrange(100) < 60
        self._next_ms = self._now_ms() + min(round(self._share * seconds * 1000), _LATEST_FIRST_EPISODE_MS * 2)

    def _await_write(self) -> None:
        """The faults of such an episode do not overlap, because a blocked application writes nothing."""
        if steps := self.draw.interrupt_write(self._cluster.observer.changed_paths or set()):
            self._add(steps)
            self._remaining -= 1
            self._next_ms = self._now_ms() + (steps[0].for_ms or 0) + self._rng.randint(500, 2000)
        elif self._now_ms() > self._next_ms + _WRITE_PATIENCE_MS:
            self._follows_writes = False

    def _strike(self, subjects: list[str]) -> None:
        if self._note:  # the application may have made its topics since the episode began
            self.draw.begin_episode()
        super()._strike(subjects)
