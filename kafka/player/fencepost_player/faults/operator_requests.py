"""Sends the requests of an operator in the background, so that a slow answer delays no other step."""

import uuid
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from fencepost_player.cluster import wire
from fencepost_player.cluster.cluster import Cluster
from fencepost_player.cluster.replica_folders import ReplicaFolder
from fencepost_player.cluster.settings import BROKER_PORT, absolute_path, data_folder
from fencepost_player.facts import BrokerRegistered, Row
from fencepost_player.faults.agenda import Agenda, Effect
from fencepost_player.script import ZOOKEEPER, Step, Target, split_partition

# As in the simulator, the admin client asks again while KRaft has no active controller, until its timeout is over.
_RETRY_INTERVAL, _GIVE_UP = 0.1, 60
_AT_ONCE = 0.5  # a later refusal comes from a controller that accepted the request and then lost its leadership


@dataclass
class Request:
    text: str
    row: Row  # of the recording's "faults", without the time
    send: Callable[[wire.Connect], int]
    addressee: Callable[[], str | None]  # None: no server can take the request now
    is_for_broker: bool = False  # in both modes, it goes to a broker's listener, and is repeated until one takes it
    sent_at: float | None = None  # wall-clock seconds; None: no server has taken the request
    error_code: int | None = None  # None: there is no answer
    low_watermark: int = -1  # in the answer to a deletion of records


class Operator:
    """Each handler returns at once. A thread fills in its requests as they are sent and answered."""

    def __init__(self, cluster: Cluster, agenda: Agenda) -> None:
        self._cluster, self._agenda = cluster, agenda
        self.requests: list[Request] = []
        self._ended = 0

    @property
    def is_busy(self) -> bool:
        return self._ended < len(self.requests)

    def elect(self, step: Step) -> Effect | None:
        topic, number = split_partition(step.partition)
        row = {"what": step.do, "topic": topic, "partition": number, "type": "unclean" if step.unclean else "preferred"}
        return self._ask_controller(step, row, lambda to: wire.elect(to, topic, number, step.unclean))

    def reassign(self, step: Step) -> Effect | None:
        topic, number = split_partition(step.partition)
        row = {"what": step.do, "topic": topic, "partition": number, "to": step.replicas}
        return self._ask_controller(step, row, lambda to: wire.reassign(to, topic, number, step.replicas))

    def cancel_reassignment(self, step: Step) -> Effect | None:
        topic, number = split_partition(step.partition)
        row = {"what": step.do, "topic": topic, "partition": number}
        return self._ask_controller(step, row, lambda to: wire.reassign(to, topic, number, None))

    def delete_records(self, step: Step) -> Effect | None:
        topic, number = split_partition(step.partition)

        def send(leader: wire.Connect) -> int:
            code, request.low_watermark = wire.delete_records(leader, topic, number, step.offset)
            return code

        row = {"what": step.do, "topic": topic, "partition": number, "before": step.offset}
        leader = partial(self._first_awake, Target(role="leader", partition=step.partition))
        request = Request(step.text, row, send, leader, is_for_broker=True)
        return self._send([request])

    def delete_topic(self, step: Step) -> Effect | None:
        row = {"what": step.do, "topic": step.topic}
        return self._ask_controller(step, row, lambda to: wire.delete_topic(to, step.topic))

    def add_partitions(self, step: Step) -> Effect | None:
        row = {"what": step.do, "topic": step.topic, "to": step.count}
        return self._ask_controller(step, row, lambda to: wire.add_partitions(to, step.topic, step.count))

    def create_topic(self, step: Step) -> Effect | None:
        topic = next(each for each in self._cluster.script.topics if each.name == step.topic)
        return self._ask_controller(
            step, {"what": step.do, "topic": step.topic}, partial(wire.create_topic, topic=topic)
        )

    def alter_config(self, step: Step) -> Effect | None:
        row: Row = {"what": step.do, "topic": step.topic, "config": dict(step.config)}
        # The model replays only the row "config", which can hold neither a deletion nor a list without brackets.
        if all(value is not None and ("," not in value or value.startswith("[")) for value in step.config.values()):
            row = {"what": "config", "topic": step.topic, "set": ",".join(f"{k}={v}" for k, v in step.config.items())}
        addressee = self._controller if self._cluster.script.is_kraft else self._any_broker  # it writes to ZooKeeper
        return self._send(
            [Request(step.text, row, lambda to: wire.alter_config(to, step.topic, step.config), addressee)]
        )

    def alter_broker_config(self, step: Step) -> Effect | None:
        """Only a broker validates its settings, so the request does not go directly to the controller."""

        def request(name: str | None) -> Request:
            row = {"what": step.do, "broker": name or "", "config": dict(step.config)}
            broker = self._cluster.script.server(name).id if name else None
            send = partial(wire.alter_broker_config, broker=broker, config=step.config)
            addressee = partial(self._first_awake, Target(node=name)) if name else self._any_broker
            return Request(step.text, row, send, addressee, is_for_broker=True)

        return self._send([*map(request, self._cluster.state.resolve(step.who))] if step.who else [request(None)])

    def move_replica(self, step: Step) -> Effect | None:
        script, (topic, number) = self._cluster.script, split_partition(step.partition)

        def request(name: str) -> Request:
            directory = step.directory or ReplicaFolder(script, name, step.partition).next_directory()
            row = {"what": step.do, "who": [name], "topic": topic, "partition": number, "directory": directory}
            path = absolute_path(data_folder(name, directory))
            send = partial(wire.move_replica, topic=topic, partition=number, directory=path)
            return Request(step.text, row, send, partial(self._first_awake, Target(node=name)), is_for_broker=True)

        return self._send([*map(request, self._cluster.state.resolve(step.who))])

    def add_voter(self, step: Step) -> Effect | None:
        def request(name: str) -> Request:
            voter, address = self._voter(name), self._cluster.network.addresses[name]
            row = {"what": step.do, "who": [name]}
            return Request(step.text, row, lambda to: wire.add_voter(to, *voter, address), self._controller)

        return self._send([*map(request, self._cluster.state.resolve(step.who))])

    def remove_voter(self, step: Step) -> Effect | None:
        def request(name: str) -> Request:
            voter, row = self._voter(name), {"what": step.do, "who": [name]}
            return Request(step.text, row, lambda to: wire.remove_voter(to, *voter), self._controller)

        return self._send([*map(request, self._cluster.state.resolve(step.who))])

    def move_controller(self, step: Step) -> Effect | None:
        return self._send([Request(step.text, {"what": step.do}, wire.delete_controller_znode, lambda: ZOOKEEPER)])

    def expire_session(self, step: Step) -> Effect | None:
        """ZooKeeper's log names the session of a broker only when that broker registers."""
        cluster, requests = self._cluster, []
        facts = (each.fact for each in cluster.observer.facts)
        sessions = {cluster.script.name_of(f.broker): f.session for f in facts if isinstance(f, BrokerRegistered)}
        for name in filter(cluster.state.registered.__contains__, cluster.state.resolve(step.who)):
            if session := sessions[name]:
                close = partial(wire.close_session, session=int(session, 16))
                requests.append(Request(step.text, {"what": step.do, "who": [name]}, close, lambda: ZOOKEEPER))
        return self._send(requests)

    def finish(self) -> None:
        """Notes each request at the time at which a server took it."""
        for request in self.requests:
            if request.sent_at is not None:
                self._agenda.note(request.row, request.sent_at - self._agenda.zero)
            elif not self._is_repeated(request):
                self._agenda.deviate("request-not-taken", f'no server took the request "{request.text}"')

    def _voter(self, name: str) -> tuple[int, uuid.UUID]:
        assert self._cluster.servers.storage is not None
        return self._cluster.script.server(name).id, self._cluster.servers.storage.directory_ids[name]

    def _controller(self) -> str | None:
        controller = self._cluster.state.controller
        if controller is None or not self._cluster.script.is_kraft:
            return controller
        return controller if self._cluster.servers.is_awake(controller) else None

    def _any_broker(self) -> str | None:
        return next(filter(self._cluster.servers.is_awake, sorted(self._cluster.state.registered)), None)

    def _first_awake(self, target: Target) -> str | None:
        return next(filter(self._cluster.servers.is_awake, self._cluster.state.resolve([target])), None)

    def _is_repeated(self, request: Request) -> bool:
        return self._cluster.script.is_kraft or request.is_for_broker

    def _port(self, request: Request, addressee: str) -> wire.Connect:
        cluster = self._cluster
        if not request.is_for_broker:
            return cluster.admin_port(addressee)
        return partial(cluster.machine.connect, (cluster.network.addresses[addressee], BROKER_PORT))

    def _ask_controller(self, step: Step, row: Row, send: Callable[[wire.Connect], int]) -> Effect | None:
        return self._send([Request(step.text, row, send, self._controller)])

    def _send(self, requests: list[Request]) -> Effect | None:
        self.requests += requests
        for request in requests:
            self._cluster.machine.clock.in_background(partial(self._deliver, request))
        return Effect(has_arrived=lambda: all(each.sent_at is not None for each in requests)) if requests else None

    def _deliver(self, request: Request) -> None:
        self._repeat_until_taken(request)
        self._ended += 1

    def _repeat_until_taken(self, request: Request) -> None:
        clock = self._cluster.machine.clock
        deadline = clock.time() + _GIVE_UP
        while clock.time() < deadline:
            if (addressee := request.addressee()) is not None:
                request.sent_at = sent_at = clock.time()
                try:
                    request.error_code = request.send(self._port(request, addressee))
                except ConnectionRefusedError:
                    request.error_code = wire.NOT_CONTROLLER
                except OSError:
                    return
                is_refused = request.error_code in (wire.NOT_CONTROLLER, wire.NOT_LEADER_OR_FOLLOWER)
                if not is_refused or clock.time() - sent_at > _AT_ONCE:
                    return
                request.sent_at = request.error_code = None
            if not self._is_repeated(request):
                return
            clock.sleep(_RETRY_INTERVAL)
