"""The script of a rehearsal: a scenario as the program has resolved it. Times are milliseconds from the scenario's 0.

The program has already validated the scenario, so this module does not check the values again.
"""

import json
import math
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any, ClassVar

from fencepost_player.errors import UnavailableError

FORMAT = 1
OFFSETS_TOPIC = "__consumer_offsets"
TRANSACTIONS_TOPIC = "__transaction_state"
ZOOKEEPER = "zk"
APPLICATION = "application"  # the program of --client on the virtual clock
SERVICE = "service"  # names the processes that the program starts
PROCESS_FAULTS = ("crash", "stop", "start", "pause", "resume")  # these can hit the application and the clients too
_CLEANUP_POLICIES = ("cleanup.policy", "log.cleanup.policy")


@dataclass(frozen=True)
class Server:
    """A broker, a KRaft controller, or a process with both roles."""

    name: str
    id: int  # node.id
    roles: list[str]
    voter: bool  # at the start
    bootstrap: bool  # is in controller.quorum.bootstrap.servers
    down: bool  # does not run until a step starts it
    ephemeral: bool  # starts with an empty disk every time
    config: dict[str, str]

    @property
    def is_broker(self) -> bool:
        return "broker" in self.roles

    @property
    def is_controller(self) -> bool:
        return "controller" in self.roles


@dataclass(frozen=True)
class Topic:
    name: str
    assignment: list[list[int]]
    config: dict[str, str]
    at_boot: bool  # False: a step creates the topic
    is_added: bool = False  # by the player, so the recording's scenario does not know the topic


@dataclass(frozen=True)
class Transactions:
    """How a transactional producer groups its records."""

    records: int = 3
    abort_every: int = 0  # 0: the producer aborts only after an error
    open_ms: int = 0  # from the last record of a transaction to its end


@dataclass(frozen=True)
class Producer:
    name: str
    topic: str
    version: str | None  # None: the brokers' version
    start_ms: int
    interval_us: int  # between two bursts
    burst: int
    count: int
    value_bytes: int
    partitions: list[int]  # bursts go to these in turn; empty: the partitioner chooses
    config: dict[str, str]
    library: str = "java"
    keys: int = 0  # bursts take these in turn; 0: each record has its own key
    tombstone_every: int = 0
    transactions: Transactions = Transactions()
    open_count: int = 0  # replaces `count` for as long as a play with an open end has not chosen its "until"

    @property
    def highest_count(self) -> int:
        return max(self.count, self.open_count)

    @property
    def is_transactional(self) -> bool:
        return bool(self.config.get("transactional.id"))

    @property
    def is_idempotent(self) -> bool:
        return self.is_transactional or self.config.get("enable.idempotence") == "true"

    @property
    def can_restart(self) -> bool:
        """Only the start of a transaction tells the next process where to go on."""
        return self.is_transactional

    def due(self, value: int) -> float:
        """When the application is to send that record, in seconds."""
        return self.start_ms / 1000 + value // self.burst * self.interval_us / 1e6

    def count_before(self, until_ms: int) -> int:
        """How many records it sends in a scenario with that "until"."""
        bursts = max((until_ms - self.start_ms) * 1000 // self.interval_us + 1, 0)
        return min(self.highest_count, bursts * self.burst)


@dataclass(frozen=True)
class Consumer:
    name: str
    topic: str
    version: str | None
    start_ms: int
    seek: int | None
    config: dict[str, str]
    library: str = "java"
    subscribes: bool = False
    can_restart: ClassVar[bool] = True

    @property
    def reads_committed(self) -> bool:
        return self.config.get("isolation.level", "").lower() == "read_committed"


@dataclass(frozen=True)
class Copier(Consumer):
    """A member of a group. It writes what it has read, and commits its offsets, in one transaction."""

    destination: str = ""
    abort_every: int = 0


@dataclass(frozen=True)
class Target:
    """A node by name, or the nodes that have a role when the step is played."""

    node: str | None = None
    role: str | None = None  # controller, leader, follower, isr, replica, coordinator or transaction_coordinator
    partition: str = ""
    rank: int = 0
    key: str = ""  # the group or the transactional.id of a coordinator; empty: there is only one coordinator


@dataclass(frozen=True)
class FactPattern:
    fact: str
    fields: dict[str, str]


@dataclass(frozen=True)
class Condition:
    """A state of the cluster; sim/kernel/condition.h defines the words."""

    word: str
    partition: str = ""
    broker: str = ""
    client: str = ""
    nodes: list[str] = field(default_factory=list)
    least: int = 0
    most: int | None = None
    role: str = "none"
    yes: bool = True


@dataclass(frozen=True)
class Place:
    """In Kafka's code, on one server."""

    kind: str  # enters, leaves, logs or metadata_record
    text: str  # the method, the words of the line, or the type of the record
    node: str
    thread: str = ""  # a part of its name
    nth: int = 1

    def absence(self) -> str:
        thread = f' in a thread "{self.thread}"' if self.thread else ""
        times = "never reached" if self.nth == 1 else f"not reached {self.nth} times"
        return f"the place where {self.node} {self.words()}{thread} was {times}"

    def words(self) -> str:
        """Follows the name of the server."""
        return {"logs": f'logs "{self.text}"', "metadata_record": f"replays a {self.text}"}.get(
            self.kind, f"{self.kind} {self.text}"
        )


@dataclass(frozen=True)
class Step:
    """A fault or an operator's action. It has a time (`at_ms`) or a trigger (`when`, `when_state` or `place`)."""

    do: str
    text: str
    at_ms: int | None = None
    at_us: int | None = None  # only if the time lies between two milliseconds, as that of a race does
    when: FactPattern | None = None
    when_state: Condition | None = None
    place: Place | None = None
    until: Place | None = None  # ends the hold of a thread
    waits_from_ms: int | None = None
    after_ms: int = 0
    times: int = 1
    for_ms: int | None = None
    who: list[Target] = field(default_factory=list)
    sources: list[Target] = field(default_factory=list)  # "from" in the file
    to: list[Target] = field(default_factory=list)
    one_way: bool = False
    by_us: int = 0
    jitter_us: int = 0
    partition: str = ""
    unclean: bool = False
    replicas: list[int] = field(default_factory=list)
    topic: str = ""
    config: Mapping[str, str | None] = field(default_factory=dict)  # None deletes a setting
    release: str = ""  # of an upgrade; without `who`, the upgrade is of the whole cluster
    offset: int = -1  # before which records are deleted; -1: the high watermark
    count: int = 0  # of a topic's partitions, with the added ones
    directory: int = 0  # counts a broker's log directories from 1; 0: the fault's default


@dataclass(frozen=True)
class Latency:
    """Each packet from one node to another takes `by_us` longer, give or take `jitter_us`."""

    source: str
    destination: str
    by_us: int
    jitter_us: int


@dataclass(frozen=True)
class Application:
    """The user's own client program, with real processes."""

    command: str  # for the shell
    folder: str  # its working directory
    has_end: bool  # False: the play ignores `until_ms`, and lasts until the command exits


@dataclass(frozen=True)
class Feed:
    """The input of the user's program, from --feed."""

    topic: str
    values: list[bytes]
    interval_us: int


@dataclass(frozen=True)
class Search:
    """Makes the play a part of a search. PlayOrder in kafka/search/searched_play.h describes the members."""

    goal: str
    own_end_ms: int  # the scenario's "until"
    draws_for_ms: int
    failures: int
    fixed_keys: list[str]


@dataclass(frozen=True)
class Script:
    name: str
    mode: str
    version: str
    zookeeper_tick_ms: int
    features: dict[str, int]
    servers: list[Server]  # in the order in which they boot
    controller_at_0: str | None
    topics: list[Topic]
    producers: list[Producer]
    consumers: list[Consumer]  # with the copiers
    steps: list[Step]
    until_ms: int
    scenario: dict[str, Any]  # is copied into the recording
    settling_ms: int = 0  # the play goes on for this long after `until_ms`, without steps and without new records
    # Above 0: the user has chosen no end. `until_ms` is then the earliest one, and the play ends at most so long after
    # its last fault (inspection/story_end.py).
    aftermath_ms: int = 0
    latencies: list[Latency] = field(default_factory=list)
    application: Application | None = None
    on_kafka: dict[str, Any] = field(default_factory=dict)  # the scenario's keys that the model does not have
    search: Search | None = None
    # The command line gives these two.
    instance_count: int = 1
    feed: Feed | None = None
    services: list[str] = field(default_factory=list)  # the hosts that the program has added during the play

    @property
    def checks_each_recovery(self) -> bool:
        return bool(self.on_kafka.get("check_each_recovery") or self.upgrades)

    @property
    def has_open_end(self) -> bool:
        """Whether "until" is chosen during the play. A search with a program does so, and its saved scenario agrees."""
        return self.aftermath_ms > 0 or (self.needs_application and self.checks_each_recovery)

    def ending_at(self, until_ms: int, counts: Mapping[str, int]) -> Script:
        """The script of the same play with a chosen end. `counts` has the records of each producer."""
        scenario: dict[str, Any] = self.scenario | {"until": f"{until_ms}ms"}
        if "clients" in scenario:
            scenario["clients"] = [
                each | {"count": counts[each["producer"]]} if "producer" in each else each
                for each in scenario["clients"]
            ]
        producers = [replace(each, count=counts[each.name], open_count=0) for each in self.producers]
        return replace(self, until_ms=until_ms, aftermath_ms=0, producers=producers, scenario=scenario)

    @cached_property
    def upgrades(self) -> list[Step]:
        """In the order of their times."""
        steps = (step for step in self.steps if step.do == "upgrade")
        return sorted(steps, key=lambda step: math.inf if step.at_ms is None else step.at_ms)

    @property
    def tested_version(self) -> str:
        """The release to which --kafka-home and --classpath belong."""
        return self.upgrades[0].release if self.upgrades else self.version

    @property
    def needs_application(self) -> bool:
        """Only the command line names that program."""
        return bool(self.on_kafka.get("application"))

    @property
    def instances(self) -> list[str]:
        """The hosts of the user's program on the virtual clock. A play without a program has none."""
        numbered = [f"{APPLICATION}-{number}" for number in range(1, self.instance_count + 1)]
        return [] if not self.needs_application else numbered if len(numbered) > 1 else [APPLICATION]

    @property
    def program_hosts(self) -> list[str]:
        return [*self.instances, *self.services]

    def nodes_named(self, name: str) -> list[str]:
        """The name of the application stands for all its instances and services."""
        is_node = name in (*self.processes, *(each.name for each in self.clients))
        if self.instances and name.partition("-")[0] == SERVICE and not is_node:
            return [each for each in self.services if name in (SERVICE, each)]
        return self.program_hosts if name == APPLICATION and self.instances else [name]

    @property
    def own_topics(self) -> list[Topic]:
        """Without the topic of the groups, if the player has added that."""
        written = self.scenario.get("cluster", {}).get("topics", {})
        topics = (each for each in self.topics if not each.is_added)
        return [each for each in topics if not self.needs_application or each.name in written]

    @property
    def log_directories(self) -> int:
        """Of each broker."""
        return int(self.on_kafka.get("log_directories", 1))

    @property
    def copiers(self) -> list[Copier]:
        return [each for each in self.consumers if isinstance(each, Copier)]

    @property
    def transactional_clients(self) -> list[Producer | Copier]:
        return [*(each for each in self.producers if each.is_transactional), *self.copiers]

    def rivals_of(self, client: Producer | Copier) -> list[Producer | Copier]:
        """The other clients with its transactional.id."""
        others = (each for each in self.transactional_clients if each.name != client.name)
        return [each for each in others if each.config["transactional.id"] == client.config["transactional.id"]]

    @property
    def written_topics(self) -> set[str]:
        """By the scenario's clients."""
        return {*(each.topic for each in self.producers), *(each.destination for each in self.copiers)}

    def may_compact(self, topic: str) -> bool:
        """Whether the settings or the steps give the topic that policy at some time."""
        configs = [each.config for each in self.steps if each.topic in (topic, "")]
        configs += [each.config for each in self.topics if each.name == topic]
        configs += [each.config for each in self.servers]
        return any("compact" in (each.get(key) or "") for each in configs for key in _CLEANUP_POLICIES)

    @property
    def places(self) -> list[Place]:
        return [place for step in self.steps for place in (step.place, step.until) if place]

    @property
    def delays_threads(self) -> bool:
        return bool(self.on_kafka.get("delayed_threads"))

    @property
    def until(self) -> float:
        """The latest time of a step, in seconds."""
        return math.inf if self.application and not self.application.has_end else self.until_ms / 1000

    @property
    def end(self) -> float:
        """The latest end of the play, in seconds. The cluster settles only for a recording."""
        return self.until if self.application else (self.until_ms + self.settling_ms) / 1000

    @property
    def delays_packets(self) -> bool:
        return bool(self.latencies) or any(step.do == "delay" for step in self.steps)

    @property
    def is_kraft(self) -> bool:
        return self.mode == "kraft"

    @property
    def has_dynamic_quorum(self) -> bool:
        """Whether the metadata log names the voters (KIP-853)."""
        return self.is_kraft and self.features.get("kraft.version", 0) > 0

    @property
    def clients(self) -> list[Producer | Consumer]:
        return [*self.producers, *self.consumers]

    @property
    def processes(self) -> list[str]:
        """The names of all processes that are not clients."""
        return [*([] if self.is_kraft else [ZOOKEEPER]), *(server.name for server in self.servers)]

    def server(self, name: str) -> Server:
        return next(server for server in self.servers if server.name == name)

    def name_of(self, node_id: int) -> str:
        """The server with that node.id. Kafka's -1 gives "none"."""
        return next((server.name for server in self.servers if server.id == node_id), "none")


def split_partition(partition: str) -> tuple[str, int]:
    """Splits "orders-3" into the topic and the number."""
    topic, _, number = partition.rpartition("-")
    return topic, int(number)


def step_of(row: dict[str, Any]) -> Step:
    members = {key: value for key, value in row.items() if key in Step.__dataclass_fields__}
    for member, key in (("who", "who"), ("sources", "from"), ("to", "to")):
        members[member] = [Target(**target) for target in row.get(key, [])]
    if "when" in row:
        members["when"] = FactPattern(**row["when"])
    if "when_state" in row:
        members["when_state"] = Condition(**row["when_state"])
    for key in row.keys() & {"place", "until"}:
        members[key] = Place(**row[key])
    return Step(**members)


def _producer_of(row: dict[str, Any]) -> Producer:
    return Producer(**{**row, "transactions": Transactions(**row.get("transactions", {}))})


def _copier_of(row: dict[str, Any]) -> Copier:
    """A copier that passed over records, or committed outside its transactions, could promise nothing."""
    fixed = {"isolation.level": "read_committed", "enable.auto.commit": "false", "auto.offset.reset": "earliest"}
    return Copier(**{"version": None, "seek": None, **row, "config": row["config"] | fixed, "subscribes": True})


def read_feed(path: Path) -> Feed:
    text = json.loads(path.read_text(encoding="utf-8"))
    return Feed(text["topic"], [*map(bytes.fromhex, text["values"])], text["interval_us"])


def read_script(path: Path) -> Script:
    text = json.loads(path.read_text(encoding="utf-8"))
    if text.get("format") != FORMAT:
        raise UnavailableError("the program and its Python package have different versions; install Fencepost again")
    return Script(
        name=text["name"],
        mode=text["mode"],
        version=text["version"],
        zookeeper_tick_ms=text.get("zookeeper_tick_ms", 2000),
        features=text.get("features", {}),
        servers=[Server(**row) for row in text["servers"]],
        controller_at_0=text["controller_at_0"],
        topics=[Topic(**row) for row in text["topics"]],
        producers=[*map(_producer_of, text["producers"])],
        consumers=[*(Consumer(**row) for row in text["consumers"]), *map(_copier_of, text.get("copiers", []))],
        steps=[step_of(row) for row in text["steps"]],
        until_ms=text["until_ms"],
        scenario=text["scenario"],
        settling_ms=text.get("settling_ms", 0),
        aftermath_ms=text.get("aftermath_ms", 0),
        latencies=[Latency(**row) for row in text.get("latencies", [])],
        application=Application(**text["application"]) if "application" in text else None,
        on_kafka=text.get("on_kafka", {}),
        search=Search(**text["search"]) if "search" in text else None,
    )
