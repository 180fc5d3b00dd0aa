"""Says how long each part of a recovery may take, in seconds.

Each deadline is the sum of the timeouts that Kafka may have to wait for, one after the other. The defaults are those of
Kafka's configuration reference.
"""

import math
from collections.abc import Iterable, Mapping, Sequence

from fencepost_player.script import Consumer, Producer, Script, Server

# No setting bounds the backoff of TCP, or the number of split votes. Work that depends on them gets at least this long.
LEAST = 120.0
STILL_ON_THE_WAY = 2.0  # kStillOnTheWay of sim/run/ledger/ledger.h

_SERVER_DEFAULTS_MS: Mapping[str, float] = {
    "broker.heartbeat.interval.ms": 2_000,
    "broker.session.timeout.ms": 9_000,
    "controlled.shutdown.retry.backoff.ms": 5_000,
    "controller.quorum.election.backoff.max.ms": 1_000,
    "controller.quorum.election.timeout.ms": 1_000,
    "controller.quorum.fetch.timeout.ms": 2_000,
    "controller.quorum.request.timeout.ms": 2_000,
    "controller.quorum.append.linger.ms": 25,
    "controller.socket.timeout.ms": 30_000,
    "group.consumer.heartbeat.interval.ms": 5_000,
    "group.consumer.session.timeout.ms": 45_000,
    "group.initial.rebalance.delay.ms": 3_000,
    "initial.broker.registration.timeout.ms": 60_000,
    "offsets.commit.timeout.ms": 5_000,
    "replica.fetch.backoff.ms": 1_000,
    "replica.fetch.wait.max.ms": 500,
    "replica.lag.time.max.ms": 30_000,
    "replica.socket.timeout.ms": 30_000,
    "request.timeout.ms": 30_000,
    "server.max.startup.time.ms": math.inf,
    "socket.connection.setup.timeout.max.ms": 30_000,
    "zookeeper.session.timeout.ms": 18_000,
}
_CLIENT_DEFAULTS_MS: Mapping[str, float] = {
    "auto.commit.interval.ms": 5_000,
    "delivery.timeout.ms": 120_000,
    "fetch.max.wait.ms": 500,
    "heartbeat.interval.ms": 3_000,
    "max.block.ms": 60_000,
    "max.poll.interval.ms": 300_000,
    "metadata.max.age.ms": 300_000,
    "reconnect.backoff.max.ms": 1_000,
    "request.timeout.ms": 30_000,
    "retry.backoff.ms": 100,
    "session.timeout.ms": 45_000,
    "socket.connection.setup.timeout.max.ms": 30_000,
}


def of_server(server: Server, key: str) -> float:
    if key == "zookeeper.connection.timeout.ms" and key not in server.config:
        key = "zookeeper.session.timeout.ms"
    return float(server.config[key] if key in server.config else _SERVER_DEFAULTS_MS[key]) / 1000


def _servers(script: Script, *keys: str) -> float:
    return sum(max(of_server(server, key) for server in script.servers) for key in keys)


def _clients(clients: Iterable[Producer | Consumer], *keys: str) -> float:
    configs = [client.config for client in clients]
    return sum(max(float(each.get(key, _CLIENT_DEFAULTS_MS[key])) for each in configs) for key in keys) / 1000


def of_session(script: Script) -> float:
    return _servers(script, "broker.session.timeout.ms" if script.is_kraft else "zookeeper.session.timeout.ms")


def of_replica_lag(script: Script) -> float:
    return _servers(script, "replica.lag.time.max.ms")


def of_fetch_wait(consumer: Consumer) -> float:
    return _clients([consumer], "fetch.max.wait.ms")


def of_heartbeat(script: Script) -> float:
    return _servers(script, "broker.heartbeat.interval.ms")


def of_controller_request(script: Script) -> float:
    """How long the controller of ZooKeeper mode waits for a broker's answer."""
    return _servers(script, "controller.socket.timeout.ms")


def _reconnection(script: Script) -> float:
    """A request can be stuck on a dead connection, and the next connection can lead to a silent host."""
    return _servers(script, "request.timeout.ms", "socket.connection.setup.timeout.max.ms")


def for_controller(script: Script) -> float:
    if not script.is_kraft:
        return max(LEAST, 2 * of_session(script) + _servers(script, "zookeeper.connection.timeout.ms"))
    parts = (
        "fetch.timeout.ms",
        "election.timeout.ms",
        "election.backoff.max.ms",
        "request.timeout.ms",
        "append.linger.ms",
    )
    return max(LEAST, 3 * _servers(script, *(f"controller.quorum.{part}" for part in parts)))  # votes can split


def for_brokers(script: Script) -> float:
    """A new controller grants every broker a new session, and a controlled shutdown is tried three times."""
    if script.is_kraft:
        return max(LEAST, 2 * (of_session(script) + of_heartbeat(script)) + _reconnection(script))
    shutdown = 3 * _servers(script, "controller.socket.timeout.ms", "controlled.shutdown.retry.backoff.ms")
    return max(LEAST, 2 * of_session(script), shutdown)


def for_partitions(script: Script) -> float:
    """A leader looks for lagging followers twice per replica.lag.time.max.ms."""
    fetch = _servers(script, "replica.socket.timeout.ms", "replica.fetch.backoff.ms", "replica.fetch.wait.max.ms")
    return max(
        LEAST, 1.5 * _servers(script, "replica.lag.time.max.ms") + fetch + _servers(script, "request.timeout.ms")
    )


def for_metadata(script: Script) -> float:
    return max(LEAST, of_controller_request(script) + of_heartbeat(script) + _reconnection(script))


def of_reconnection(clients: Sequence[Producer | Consumer]) -> float:
    keys = (
        "request.timeout.ms",
        "socket.connection.setup.timeout.max.ms",
        "reconnect.backoff.max.ms",
        "retry.backoff.ms",
    )
    return _clients(clients, *keys)


def of_request(producer: Producer) -> float:
    return _clients([producer], "request.timeout.ms")


def for_writes(producer: Producer) -> float:
    return _clients([producer], "max.block.ms", "delivery.timeout.ms", "request.timeout.ms")


def for_group(script: Script, members: list[Consumer], has_lost_member: bool) -> float:
    """`has_lost_member`: the process of a member has ended or paused at some time."""
    waits = of_reconnection(members) + _servers(script, "offsets.commit.timeout.ms")
    if all(each.config.get("group.protocol", "").lower() == "consumer" for each in members):
        # With KIP-848 a member keeps its id, so the group waits for a session only if a member has gone. A partition
        # moves within four heartbeats: join, revoke, confirm and assign.
        waits += 4 * _servers(script, "group.consumer.heartbeat.interval.ms")
        return waits + (_servers(script, "group.consumer.session.timeout.ms") if has_lost_member else 0)
    # A classic member can leave its old id behind, and its JoinGroup request times out only after the rebalance.
    waits += _clients(members, "session.timeout.ms", "heartbeat.interval.ms", "max.poll.interval.ms")
    return waits + _servers(script, "group.initial.rebalance.delay.ms")


def of_poll(members: list[Consumer]) -> float:
    """A member whose application no longer polls keeps its partitions for this long."""
    return _clients(members, "max.poll.interval.ms")


def of_group_heartbeat(script: Script, members: list[Consumer]) -> float:
    """Within this time, each member learns of a rebalance."""
    return max(_clients(members, "heartbeat.interval.ms"), _servers(script, "group.consumer.heartbeat.interval.ms"))


def for_reads(script: Script, consumer: Consumer, has_new_partitions: bool = False) -> float:
    """Only the age of its metadata takes a consumer away from a stale follower, or tells a group of a new partition."""
    is_late_topic = has_new_partitions or any(t.name == consumer.topic and not t.at_boot for t in script.topics)
    refresh = _clients([consumer], "metadata.max.age.ms") if is_late_topic or consumer.config.get("client.rack") else 0
    return max(LEAST, of_reconnection([consumer]) + _clients([consumer], "fetch.max.wait.ms") + refresh)


def for_commits(consumer: Consumer) -> float:
    return 3 * _clients([consumer], "auto.commit.interval.ms") + _clients([consumer], "request.timeout.ms")
