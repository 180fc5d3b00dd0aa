"""Boots the cluster of a script, up to the scenario's 0."""

import contextlib
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path

from fencepost_player.application.hosts import side_hosts
from fencepost_player.application.processes import Application
from fencepost_player.cluster import wire
from fencepost_player.cluster.bounded_log import USUAL_LIMIT
from fencepost_player.cluster.error_names import error_name
from fencepost_player.cluster.observer import Observer
from fencepost_player.cluster.probes import Probes
from fencepost_player.cluster.servers import Servers
from fencepost_player.cluster.settings import BROKER_PORT, CONTROLLER_PORT, ZOOKEEPER_PORT
from fencepost_player.cluster.storage import default_levels
from fencepost_player.errors import RehearsalError
from fencepost_player.facts import LeaderChange
from fencepost_player.kafka_files.logged_errors import cause_of_exit, logged_error, quote
from fencepost_player.machines.contract import Machine
from fencepost_player.releases.distribution import Kafka
from fencepost_player.script import ZOOKEEPER, Latency, Script, Topic
from fencepost_player.workloads.clients import Clients, hosts_of_clients

APPLICATION_HOST = "(application)"  # the parentheses keep it apart from the nodes of a scenario
_LOOK_INTERVAL = 0.1  # seconds, at most
_PATIENCE = 120  # seconds for each stage of the boot
_SETTLING = 3  # seconds from the creation of the topics to 0, as in the simulator
_ELECTIONS_MAX = 12
# A virtual broker serves the moment it has started. The model replays a cold JVM, which needs up to this many seconds.
_WARM_UP = 1
# The boot learns a node's state from its log, so each failure names the line that did not come.
_TRANSITION = '"Completed transition to"'
_NO_LEADER = 'no controller logged "Completed transition to Leader"'


def _hosts_of_nodes(script: Script) -> dict[str, str]:
    application = {APPLICATION_HOST: APPLICATION_HOST} if script.application else {}
    application |= {host: host for host in script.instances}
    return {**{name: name for name in script.processes}, **hosts_of_clients(script), **application}


def hosts_of(script: Script) -> list[str]:
    """The hosts that the machine must provide."""
    return [*dict.fromkeys(_hosts_of_nodes(script).values()), *side_hosts(script)]


def _text_of(log: Path) -> str:
    return log.read_text(errors="replace") if log.exists() else ""


class Cluster:
    """Creates its files in the working directory. Its processes end with the machine."""

    def __init__(
        self,
        script: Script,
        releases: Mapping[str | None, Kafka],
        machine: Machine,
        logs: Path,
        log_limit: int = USUAL_LIMIT,
    ) -> None:
        """`releases` has the jars of the servers under None, and those of clients under their versions."""
        self.script, self._logs, self.log_limit = script, logs, log_limit
        self.machine, self.network, self._clock = machine, machine.network, machine.clock
        self.hosts = _hosts_of_nodes(script)
        self.set_delays([])
        self.clients = Clients(script, releases, machine, logs)
        self.servers = Servers(script, releases[None], machine, logs)
        self.observer = Observer(script, self.servers, machine, logs, log_limit)
        self.observer.on_shortening = lambda log, moved: self.application.note_shortening(log, moved)
        self.state = self.observer.state
        # The caller provides these three, if the script needs them.
        self.application = Application(script, logs, {})
        self.targets: Mapping[str, Kafka] = {}  # by the release that an upgrade names
        self.probes = Probes(machine, [releases[None]])

    def set_delays(self, of_faults: list[Latency]) -> None:
        """They add to the latencies of the script."""
        delays: dict[tuple[str, str], list[tuple[int, int]]] = {}
        for row in [*self.script.latencies, *of_faults]:
            delays.setdefault((row.source, row.destination), []).append((row.by_us, row.jitter_us))
        self.network.delay_only({(self.hosts[a], self.hosts[b]): each for (a, b), each in delays.items()})

    def admin_port(self, name: str) -> wire.Connect:
        """Where ZooKeeper or a controller takes an operator's requests."""
        port = ZOOKEEPER_PORT if name == ZOOKEEPER else CONTROLLER_PORT if self.script.is_kraft else BROKER_PORT
        return partial(self.machine.connect, (self.network.addresses[name], port))

    def default_levels(self, kafka: Kafka) -> dict[str, int]:
        return default_levels(kafka, self.machine, self._logs)

    def boot(self) -> None:
        names = [server.name for server in self.script.servers if not server.down]
        if self.script.is_kraft:
            self._boot_quorum([name for name in names if self.script.server(name).is_controller])
        else:
            self._boot_zookeeper(self.script.controller_at_0)
        self.servers.start(names)
        brokers = {name for name in names if self.script.server(name).is_broker}
        self._await("the brokers did not register", lambda: brokers <= self.state.registered)
        started = "Kafka Server started" if self.script.is_kraft else "started"
        self._await(f'not every broker logged "{started}"', lambda: brokers <= self.state.started)
        if self.machine.is_virtual:
            self._clock.sleep(_WARM_UP)
        for topic in self.script.topics:
            if topic.at_boot:
                self._create(topic)
        settled = self._clock.time() + _SETTLING
        self._await("the clients did not start", lambda: self.clients.are_ready() and self._clock.time() >= settled)
        if not self.script.is_kraft:
            self._await(
                'no broker logged "successfully elected as the controller"', lambda: bool(self.state.controllers)
            )
        for disk in self.servers.disks.values():
            disk.flush()
        wanted, controller = self.script.controller_at_0, self.state.controller
        if self.machine.is_virtual and wanted not in (None, controller):
            raise RehearsalError(f"{wanted} lost the role of controller before the scenario began; try another --seed")

    def _boot_zookeeper(self, wanted: str | None) -> None:
        def is_listening() -> bool:
            with contextlib.suppress(OSError), contextlib.closing(self.admin_port(ZOOKEEPER)(1)):
                return True
            return False

        self.servers.start([ZOOKEEPER])
        self._await("ZooKeeper did not start", is_listening)
        if wanted is not None:  # the first broker to start becomes the controller
            self.servers.start([wanted])
            self._await(f"{wanted} did not become the controller", lambda: self.state.controller == wanted)

    def _boot_quorum(self, controllers: list[str]) -> None:
        """Lets the same node win as in the simulated run, because the scenario may refer to that node by name."""
        wanted = self.script.controller_at_0
        if wanted is not None:  # its election timeout then expires first, and no rival can ask for votes
            self.machine.hold_connections({(a, b) for a in controllers for b in controllers if a not in (wanted, b)})
            self.servers.start([wanted])
            self._await(f"{wanted} did not log {_TRANSITION}", lambda: wanted in self.state.quorum_members)
        self.servers.start(controllers)
        self._await(f"not every controller logged {_TRANSITION}", lambda: set(controllers) <= self.state.quorum_members)
        self._await(_NO_LEADER, lambda: self.state.controller is not None)
        self.machine.hold_connections(set())
        voters = [name for name in controllers if self.script.server(name).voter]
        can_replace_leader = 2 * (len(voters) - 1) > sum(server.voter for server in self.script.servers)
        for _ in range(_ELECTIONS_MAX):
            self._await(_NO_LEADER, self._has_settled_leader)
            leader = self.state.controller
            if wanted in (None, leader) or not can_replace_leader:
                return
            assert leader is not None
            self._depose(leader)

    def _has_settled_leader(self) -> bool:
        changes = [each.fact.leader for each in self.observer.facts if isinstance(each.fact, LeaderChange)]
        return bool(changes) and list(self.state.controllers) == [self.script.name_of(changes[-1])]

    def _depose(self, leader: str) -> None:
        self.servers.pause([leader])
        self._await("the quorum elected no other leader", lambda: self.state.controller not in (None, leader))
        self.servers.resume([leader])

    def _create(self, topic: Topic) -> None:
        def is_created() -> bool:
            controller = self.state.controller
            if controller is None:
                return False
            code, message = wire.answer_to_creation(self.admin_port(controller), topic)
            if code not in (0, wire.NOT_CONTROLLER):
                reason = f"{error_name(code)}: {quote(' '.join(message.split()))}" if message else error_name(code)
                raise RehearsalError(f"Kafka refused to create the topic {topic.name}, with {reason}")
            return code == 0

        self._await(f"the topic {topic.name} was not created", is_created)
        replicas = {
            (name, f"{topic.name}-{number}")
            for number, row in enumerate(topic.assignment)
            for name in map(self.script.name_of, row)
            if self.servers.is_running(name)
        }
        self._await(
            f'not every replica of {topic.name} logged "starts at leader epoch"',
            lambda: replicas <= self.state.roles.keys(),
        )

    def _await(self, failure: str, is_done: Callable[[], bool]) -> None:
        deadline = self._clock.time() + _PATIENCE
        while not is_done():
            self._clock.await_change(_LOOK_INTERVAL, is_urgent=False)
            self.observer.poll()
            if ended := [*(each.name for each in self.observer.exits), *self.clients.failed_hosts()]:
                log = self._logs / f"{ended[0]}.log"
                raise RehearsalError(f"{ended[0]} ended during the boot: {cause_of_exit(_text_of(log))}; see {log}")
            if self._clock.time() > deadline:
                raise RehearsalError(f"{failure} within {_PATIENCE} s{self._first_logged_error()}")

    def _first_logged_error(self) -> str:
        for name in self.script.processes:
            log = self._logs / f"{name}.log"
            if error := logged_error(_text_of(log)):
                return f", and {name} logged {error}; see {log}"
        return f"; see the logs in {self._logs}"
