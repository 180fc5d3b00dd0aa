"""Gathers what each look shows of the user's program."""

from fencepost_player.application.group_story import GroupStory
from fencepost_player.application.groups import GroupWatch
from fencepost_player.application.work import Work
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.facts import Fact
from fencepost_player.faults.agenda import Agenda
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import OFFSETS_TOPIC


class ApplicationWatch:
    def __init__(self, cluster: Cluster, stored: Stored) -> None:
        self.groups = GroupWatch(cluster.script, cluster.state, cluster.machine.codecs)
        feed = cluster.application.feed
        self.work = Work(cluster, stored, self.groups, feed) if feed else None
        self._cluster = cluster
        self._story: GroupStory | None = None

    def look(self, agenda: Agenda | None, committed: list[Fact], of_disks: list[Fact]) -> None:
        """There is no agenda during the boot."""
        self.groups.note(committed)
        if agenda is None or not self._cluster.application.instances:
            return
        self._story = self._story or GroupStory(agenda, self._cluster.network.addresses)
        if self.work:
            self.work.note_faults()
        was_readable = not self.groups.is_unreadable
        for change in self.groups.changes(self._cluster.observer.changed_paths):
            self._story.tell(*change)
        if was_readable and self.groups.is_unreadable:
            what = f"{OFFSETS_TOPIC} cannot be read, because a record has an unknown format"
            agenda.deviate("unread-topic", what, "choose an earlier release of Kafka, or install a later Fencepost")
        if self.work:
            self.work.note(agenda, of_disks)
