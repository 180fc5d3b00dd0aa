"""Sends the requests of an operator in the background, so that a slow answer delays no other step."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from fencepost.rehearse.cluster import wire
from fencepost.rehearse.cluster.cluster import Cluster
from fencepost.rehearse.script import ZOOKEEPER, Step, split_partition

KINDS = {"elect", "reassign", "create_topic", "alter_config", "add_voter", "remove_voter", "move_controller"}

# As in the simulator, the admin client asks again while KRaft has no active controller, until its timeout is over.
_RETRY_INTERVAL, _GIVE_UP = 0.1, 60
_AT_ONCE = 0.5  # a later refusal comes from a controller that accepted the request and then lost its leadership


@dataclass
class Request:
    text: str
    row: dict[str, Any]  # of the recording's "faults", without the time
    send: Callable[[wire.Connect], int]
    sent_at: float | None = None  # wall-clock seconds; None: no server has taken the request
    error_code: int | None = None  # None: there is no answer


def _voter_request(cluster: Cluster, step: Step, name: str) -> Request:
    assert cluster.servers.storage is not None
    voter = cluster.script.server(name).id, cluster.servers.storage.directory_ids[name]
    row = {"what": step.do, "who": [name]}
    if step.do == "add_voter":
        return Request(step.text, row, lambda to: wire.add_voter(to, *voter, cluster.network.addresses[name]))
    return Request(step.text, row, lambda to: wire.remove_voter(to, *voter))


def _request(cluster: Cluster, step: Step) -> Request:
    if step.do == "move_controller":
        return Request(step.text, {"what": step.do}, wire.delete_controller_znode)
    if step.do == "create_topic":
        topic = next(each for each in cluster.script.topics if each.name == step.topic)
        return Request(step.text, {"what": step.do, "topic": step.topic}, lambda to: wire.create_topic(to, topic))
    if step.do == "alter_config":
        changes = ",".join(f"{key}={value}" for key, value in step.config.items())
        row: dict[str, Any] = {"what": "config", "topic": step.topic, "set": changes}
        return Request(step.text, row, lambda to: wire.alter_config(to, step.topic, step.config))
    name, number = split_partition(step.partition)
    row = {"what": step.do, "topic": name, "partition": number}
    if step.do == "reassign":
        return Request(
            step.text, {**row, "to": step.replicas}, lambda to: wire.reassign(to, name, number, step.replicas)
        )
    row["type"] = "unclean" if step.unclean else "preferred"
    return Request(step.text, row, lambda to: wire.elect(to, name, number, step.unclean))


def _addressee(cluster: Cluster, request: Request) -> str | None:
    if request.row["what"] == "move_controller":
        return ZOOKEEPER
    controller = cluster.state.controller
    if cluster.script.is_kraft:
        return controller if controller is not None and cluster.servers.is_awake(controller) else None
    if request.row["what"] == "config":  # any broker writes it to ZooKeeper
        awake = (name for name in sorted(cluster.state.registered) if cluster.servers.is_awake(name))
        return next(awake, None)
    return controller


def _deliver(cluster: Cluster, request: Request) -> None:
    clock = cluster.machine.clock
    deadline = clock.time() + _GIVE_UP
    while clock.time() < deadline:
        if (addressee := _addressee(cluster, request)) is not None:
            request.sent_at = sent_at = clock.time()
            try:
                request.error_code = request.send(cluster.admin_port(addressee))
            except ConnectionRefusedError:
                request.error_code = wire.NOT_CONTROLLER
            except OSError:
                return
            is_refused = request.error_code in (wire.NOT_CONTROLLER, wire.NOT_LEADER_OR_FOLLOWER)
            if not is_refused or clock.time() - sent_at > _AT_ONCE:
                return
            request.sent_at = request.error_code = None
        if not cluster.script.is_kraft:
            return
        clock.sleep(_RETRY_INTERVAL)


def send(cluster: Cluster, step: Step) -> list[Request]:
    """Returns at once. A thread fills in the requests as they are sent and answered."""
    if step.do in ("add_voter", "remove_voter"):
        requests = [_voter_request(cluster, step, name) for name in cluster.state.resolve(step.who)]
    else:
        requests = [_request(cluster, step)]
    for request in requests:
        cluster.machine.clock.in_background(partial(_deliver, cluster, request))
    return requests
