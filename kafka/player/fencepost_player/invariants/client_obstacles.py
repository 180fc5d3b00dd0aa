"""Says which lasting fault stands in the way of each client of the scenario. obstacles.py describes the answers."""

from collections.abc import Iterator

from fencepost_player.invariants.consumers import commits_automatically
from fencepost_player.invariants.duties import Duty
from fencepost_player.invariants.obstacles import Obstacles, first
from fencepost_player.invariants.recovery import Recovery
from fencepost_player.invariants.stored import Stored
from fencepost_player.invariants.views import ViewCheck
from fencepost_player.kafka_files.offsets_topic import partition_of_group
from fencepost_player.kafka_files.transaction_log import partition_of_transactions
from fencepost_player.script import Consumer, Copier, Producer


def _invariants_of(client: Producer | Consumer) -> list[str]:
    if isinstance(client, Producer):
        return ["writes-answered", "writes-succeed"]
    commits = commits_automatically(client) or isinstance(client, Copier)
    return ["reads-progress", *["group-settles"] * client.subscribes, *["commits-progress"] * commits]


def _output_of(client: Producer | Copier) -> str:
    return client.destination if isinstance(client, Copier) else client.topic


class ClientObstacles:
    def __init__(self, stored: Stored, obstacles: Obstacles, recovery: Recovery, views: ViewCheck) -> None:
        self._stored, self._script = stored, stored.script
        self._obstacles, self._recovery, self._views = obstacles, recovery, views

    def waived_duties(self) -> Iterator[Duty]:
        """They replace all duties of their clients. One hindered member can keep its whole group from settling."""
        stored = self._stored
        if not (stored.is_impaired() or self._obstacles.to_controller):
            return
        running = [each for each in self._script.clients if each.name in stored.awake or not each.can_restart]
        own = {each.name: self._of_client(each) for each in running}
        for client in running:
            group = client.config.get("group.id")
            of_members = (own[each.name] for each in running if group and each.config.get("group.id") == group)
            if obstacle := own[client.name] or first(of_members):
                yield from (Duty(name, False, client.name, "", 0, obstacle=obstacle) for name in _invariants_of(client))

    def _of_client(self, client: Producer | Consumer) -> str:
        stored, obstacles = self._stored, self._obstacles
        used, coordinating = self._partitions_used_by(client), self._transaction_logs_for(client)
        leaders = {each: stored.leader_of(each) for each in [*used, *coordinating] if each in stored.partitions}
        # A consumer with a rack may read from any replica.
        read = stored.partitions_of(client.topic) if client.config.get("client.rack") else []
        followers = [(name, each) for each in read for name in stored.assignments[each]]
        return (
            first(map(self._recovery.obstacle_to_writes, [*used, *coordinating]))
            or first(obstacles.between(client.name, leaders.get(each, "")) for each in used)
            or first(obstacles.between(client.name, name) or obstacles.of_replica(name, p) for name, p in followers)
            or first(obstacles.between(leaders.get(log, ""), name) for log in coordinating for name in leaders.values())
            or self._to_metadata(client, used)
        )

    def _partitions_used_by(self, client: Producer | Consumer) -> list[str]:
        """The client talks to their leaders."""
        used = self._stored.partitions_of(client.topic)
        if isinstance(client, Copier):
            used += self._stored.partitions_of(client.destination)
        if group := client.config.get("group.id"):
            used.append(partition_of_group(self._script, group))
        if transactional_id := client.config.get("transactional.id"):
            used.append(partition_of_transactions(self._script, transactional_id))
        return used

    def _transaction_logs_for(self, client: Producer | Consumer) -> list[str]:
        """Their leaders write the markers for which the client waits."""
        awaited = client.topic if isinstance(client, Consumer) and client.reads_committed else ""
        writers = (each for each in self._script.transactional_clients if each is client or _output_of(each) == awaited)
        return [partition_of_transactions(self._script, each.config["transactional.id"]) for each in writers]

    def _to_metadata(self, client: Producer | Consumer, partitions: list[str]) -> str:
        """A client asks any broker, and keeps asking one that answers, however old the answer is."""
        stored, obstacles = self._stored, self._obstacles
        reached = (name for name in stored.awake_brokers() if not obstacles.is_cut(client.name, name))
        of_stale = (obstacles.of_server(name) for name in reached if self._views.misleads(name, partitions))
        listed = client.config.get("bootstrap.servers", "")
        lists = [listed.split(",") if listed else stored.awake_brokers(), *sorted(map(sorted, stored.broker_lists))]
        of_lists = (
            [obstacles.between(client.name, name) or obstacles.of_server(name) for name in each if name in stored.awake]
            for each in lists
        )
        return first(of_stale) or first(first(each) for each in of_lists if all(each))
