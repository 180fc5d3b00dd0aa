"""The committed settings of topics and brokers, and the replaced values on which a broker may still act."""

from collections import defaultdict
from collections.abc import Mapping

from fencepost_player import facts
from fencepost_player.authors import authors_of
from fencepost_player.invariants.permissions import Allowed, Permission, Permissions, Scope
from fencepost_player.script import Script, split_partition

# Of the settings that the checks read, as in Kafka's configuration reference.
_DEFAULTS = {
    "cleanup.policy": "delete",
    "delete.retention.ms": "86400000",
    "min.insync.replicas": "1",
    "producer.id.expiration.ms": "86400000",
    "retention.bytes": "-1",
    "retention.ms": "604800000",
    "transactional.id.expiration.ms": "604800000",
    "unclean.leader.election.enable": "false",
}
# The brokers' names for a topic's setting, with their units. The first one that is set applies.
_OF_BROKERS = {
    "retention.ms": {"log.retention.ms": 1, "log.retention.minutes": 60_000, "log.retention.hours": 3_600_000},
    "retention.bytes": {"log.retention.bytes": 1},
    "delete.retention.ms": {"log.cleaner.delete.retention.ms": 1},
    "cleanup.policy": {"log.cleanup.policy": 1},
}


def _default_in(config: Mapping[str, str], key: str) -> str:
    names = _OF_BROKERS.get(key, {})
    values = (str(int(config[n]) * unit) if unit > 1 else config[n] for n, unit in names.items() if n in config)
    return next(values, config.get(key, _DEFAULTS[key]))


class Settings:
    """Takes the committed records in their order. A value that Kafka has refused is never among them."""

    def __init__(self, script: Script, permissions: Permissions) -> None:
        self._script, self._permissions = script, permissions
        self._static = {each.name: each.config for each in script.servers}
        self._dynamic: defaultdict[str, dict[str, str]] = defaultdict(dict)  # by server; "" has the cluster's defaults
        self._of_topics = defaultdict(dict, {each.name: dict(each.config) for each in script.topics})
        self._created: dict[str, float] = {}  # when, by topic
        self.unconfirmed: list[Permission] = []  # old values, whose ends old_settings.py still has to settle

    def current(self, server: str, topic: str, key: str) -> str:
        of_server = {**self._static.get(server, {}), **self._dynamic[""], **self._dynamic[server]}
        return (self._of_topics[topic].get(key) or _default_in(of_server, key)).strip().lower()

    def values(self, broker: str, partition: str, key: str, since: float | None = None) -> set[str]:
        """On which the broker may act now, or may have acted since then."""
        topic = split_partition(partition)[0]
        old = (each.item for each in self._permissions.all(Scope(Allowed.OLD_SETTING, topic, broker), since))
        return {self.current(broker, topic, key), *(value for name, value in old if name == key)}

    def least(self, broker: str, partition: str, key: str, since: float | None = None) -> int:
        return min(map(int, self.values(broker, partition, key, since)))

    def apply(self, fact: facts.Fact) -> None:
        if isinstance(fact, facts.TopicCreated):
            self._created[fact.topic] = self._permissions.now
            # ZooKeeper may have stored changes of the deleted namesake under the new name.
            declaration = authors_of(self._script).declaration_of(fact.topic)
            for declared in (each for each in self._script.topics if each.name == declaration):
                self._of_topics[fact.topic] = dict(declared.config)
        elif isinstance(fact, (facts.ConfigChanged, facts.ConfigDeleted)):
            self._change(fact)

    def _change(self, change: facts.ConfigChanged | facts.ConfigDeleted) -> None:
        # A topic comes with its settings, so no broker has acted on the values before them.
        topics = [name for name, t in self._created.items() if t < self._permissions.now and change.topic in ("", name)]
        keys = [key for key in _DEFAULTS if change.key == key or change.key in _OF_BROKERS.get(key, ())]
        brokers = [each.name for each in self._script.servers if each.is_broker]
        before = {(b, topic, key): self.current(b, topic, key) for b in brokers for topic in topics for key in keys}
        server = "" if change.broker is None else self._script.name_of(change.broker)
        config = self._of_topics[change.topic] if change.topic else self._dynamic[server]
        if isinstance(change, facts.ConfigChanged):
            config[change.key] = change.value
        else:
            config.pop(change.key, None)
        for (broker, topic, key), old in before.items():
            if old != self.current(broker, topic, key):
                scope = Scope(Allowed.OLD_SETTING, topic, broker)
                self._permissions.end(scope, (key, old))  # the value may have been old before
                self.unconfirmed.append(self._permissions.grant(f"{key}={old}", scope, (key, old)))
