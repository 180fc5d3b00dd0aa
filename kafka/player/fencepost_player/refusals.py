"""Says what in a script cannot be played, before anything starts."""

import difflib
import os
from collections.abc import Iterator

from fencepost_player.application.refusals import refusals_of_step
from fencepost_player.faults.table import KINDS
from fencepost_player.faults.triggers import OBSERVABLE_FACTS, UNOBSERVABLE_STATES
from fencepost_player.invariants.judge import names_in
from fencepost_player.machines.real.delay_line import TUN
from fencepost_player.releases.distribution import numbers_of
from fencepost_player.script import OFFSETS_TOPIC, PROCESS_FAULTS, ZOOKEEPER, Script, Step, Target

OLDEST_SERVER = (2, 6)  # older brokers do not log when they become followers
OLDEST_CLIENT = (2, 0)  # Clients.java calls poll(Duration)
_FIRST_KRAFT, _FIRST_DYNAMIC_QUORUM, _FIRST_WITHOUT_ZOOKEEPER = (3, 3), (3, 9), (4, 0)


def _of_release(script: Script, release: str) -> Iterator[str]:
    numbers = numbers_of(release)
    if numbers < OLDEST_SERVER:
        yield f'"version": a rehearsal runs Kafka 2.6 or later, not {release}'
    elif script.is_kraft and numbers < _FIRST_KRAFT:
        yield f'"mode": Fencepost plays KRaft mode from Kafka 3.3 on, not with {release}'
    elif not script.is_kraft and numbers >= _FIRST_WITHOUT_ZOOKEEPER:
        yield f'"mode": Kafka {release} has no ZooKeeper mode'
    elif script.has_dynamic_quorum and numbers < _FIRST_DYNAMIC_QUORUM:
        yield f'"kraft.version": voter changes need Kafka 3.9 or later, not {release}'
    for client in script.clients:
        if client.version is not None and numbers_of(client.version) < OLDEST_CLIENT:
            yield f'"version" of {client.name}: a rehearsal runs clients of Kafka 2.0 or later, not {client.version}'


def _of_cluster(script: Script) -> Iterator[str]:
    groups = [each.config["group.id"] for each in script.consumers if each.config.get("group.id")]
    if any(not each.subscribes and groups.count(each.config.get("group.id", "")) > 1 for each in script.consumers):
        yield '"group.id": a rehearsal cannot play a group with several members unless they subscribe'
    for client in script.transactional_clients:
        rivals = script.rivals_of(client)
        if rivals and (client in script.copiers or any(each.start_ms == client.start_ms for each in rivals)):
            yield '"transactional.id": only producers with different values of "start" can share this setting'
    plain_groups = {each.config.get("group.id") for each in script.consumers if each not in script.copiers}
    if any(each.config["group.id"] in plain_groups for each in script.copiers):
        yield '"group.id": a copier cannot share its group with a consumer, whose commits would skip its inputs'
    used = {node_id for topic in script.topics if topic.at_boot for row in topic.assignment for node_id in row}
    for server in script.servers:
        if script.is_kraft and server.down and server.id in used:
            yield f'"down": Kafka does not create a topic on {server.name}, which has never registered'


def _of_trigger(step: Step) -> Iterator[str]:
    if step.when is not None and step.when.fact not in OBSERVABLE_FACTS:
        yield f'"when": Kafka does not show the fact {step.when.fact}'
    elif step.when is not None:
        for key in sorted(step.when.fields.keys() - OBSERVABLE_FACTS[step.when.fact]):
            yield f'"when": Kafka does not show "{key}" of the fact {step.when.fact}'
    if step.when_state is not None and step.when_state.word in UNOBSERVABLE_STATES:
        yield f'"when": Kafka does not show {step.when_state.word} while it runs'


def _holds_at(script: Script, step: Step, target: Target, time_ms: int) -> bool:
    if target not in step.who or step.at_ms is None or step.at_ms >= time_ms:
        return False
    starts = (each.at_ms for each in script.steps if each.do == "start" and target in each.who)
    if any(at is None or step.at_ms <= at <= time_ms for at in starts):
        return False
    return step.do != "wipe" if step.for_ms is None else step.at_ms + step.for_ms > time_ms


def _of_overlaps(script: Script, step: Step) -> Iterator[str]:
    """A recording cannot hold a repair without a start. For roles and triggers, the player reports a deviation."""
    blocking = KINDS[step.do].cannot_end_during
    if not blocking or step.at_ms is None or step.for_ms is None:
        return
    end = step.at_ms + step.for_ms
    for target in step.who if end <= script.until_ms else []:
        kinds = {other.do for other in script.steps if target.node and _holds_at(script, other, target, end)}
        is_prolonged = step.do in kinds and step.do not in blocking  # the later fault of this kind ends both
        if kinds.intersection(blocking) and not is_prolonged:
            yield f'"{step.do}": a rehearsal cannot end this fault while another fault keeps {target.node} down'


def _of_coordinators(script: Script, step: Step) -> Iterator[str]:
    counts = {
        "coordinator": [len(topic.assignment) for topic in script.topics if topic.name == OFFSETS_TOPIC],
        "transaction_coordinator": [
            int(s.config.get("transaction.state.log.num.partitions", 1)) for s in script.servers
        ],
    }
    for target in (*step.who, *step.sources, *step.to):
        if not target.key and max(counts.get(target.role or "", []), default=1) > 1:
            yield f'"{step.do}": this cluster has several coordinators, so write {target.role}(ID)'


def refusals_of_played_step(script: Script, step: Step) -> Iterator[str]:
    named = {target.node for target in step.who}
    if step.do not in KINDS:
        hint = '; "pause" stops a consumer too, but with its heartbeats' if step.do == "stall" else ""
        yield f'"{step.do}": only the model has this fault{hint}'
        return
    yield from refusals_of_step(script, step)
    if any(each.name in named and (step.do not in PROCESS_FAULTS or not each.can_restart) for each in script.clients):
        yield (
            f'"{step.do}": a rehearsal can cut any client off, but can crash, stop, pause and start only consumers, '
            "copiers and transactional producers"
        )
    elif step.do == "wipe" and ZOOKEEPER in named:
        yield '"wipe": the recording is made from the disk of ZooKeeper, so that disk cannot be replaced'
    if step.at_ms is not None and step.at_ms < 0:
        yield f'"at": a rehearsal cannot play a fault before 0, during the boot ({step.text})'
    yield from _of_coordinators(script, step)
    yield from _of_trigger(step)
    yield from _of_overlaps(script, step)


def _of_real_machine(script: Script, can_mount_disks: bool) -> Iterator[str]:
    if script.delays_packets and not os.access(TUN, os.R_OK | os.W_OK):
        key = "latency" if script.latencies else "delay"
        yield f'"{key}": a rehearsal needs access to {TUN} to delay packets, or else --virtual'
    if any(each.library == "librdkafka" and not each.config.get("group.id") for each in script.consumers):
        yield '"library": a real consumer of librdkafka needs a group.id'
    for name, kind in ((step.do, KINDS[step.do]) for step in script.steps if step.do in KINDS):
        if kind.is_only_virtual:
            yield f'"{name}": a rehearsal cannot {kind.action} without --virtual'
        elif kind.needs_mount and not can_mount_disks:
            yield f'"{name}": a rehearsal needs root and loop devices to {kind.action}, or else --virtual'


def _of_virtual_machine(script: Script) -> Iterator[str]:
    for client in script.clients:
        if client.library != "java":
            yield f'"library": {client.library} cannot run on the virtual clock; use "java", or real processes'


def _of_search(script: Script) -> Iterator[str]:
    if script.search is None:
        return
    goal, names = script.search.goal, names_in(script)
    if goal and goal not in names:
        hint = "".join(f'; did you mean "{name}"?' for name in difflib.get_close_matches(goal, names, 1, 0.8))
        yield f"--breaks: these plays check no invariant {goal}{hint or '; see fencepost describe invariants'}"
    for step in (each for each in script.steps if each.do.endswith(("_disk", "_directory")) and each.for_ms is None):
        yield f'"{step.do}": a search needs a cluster that recovers, so give this fault an end with "for"'


def refusals_of(script: Script, release: str, can_mount_disks: bool, is_virtual: bool = False) -> list[str]:
    """Each sentence begins with the key of the scenario that it is about. Empty: the script can be played."""
    of_steps = (sentence for step in script.steps for sentence in refusals_of_played_step(script, step))
    of_machine = _of_virtual_machine(script) if is_virtual else _of_real_machine(script, can_mount_disks)
    return list(
        dict.fromkeys(
            [*_of_release(script, release), *_of_cluster(script), *of_machine, *of_steps, *_of_search(script)]
        )
    )
