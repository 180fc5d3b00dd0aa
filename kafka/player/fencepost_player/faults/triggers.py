"""Decides when a step with "when" is due. The meaning of each word is that of sim/kernel/triggers.h."""

import math
from dataclasses import dataclass

from fencepost_player.cluster.state import Partition, State
from fencepost_player.facts import Fact, QuorumRole, Timed
from fencepost_player.script import Condition, FactPattern, Script, Step

# The facts that a real cluster shows while it runs, with the fields that it shows.
OBSERVABLE_FACTS = {
    "assignment_changed": {"partition", "replicas"},
    "became_follower": {"node", "partition", "leader_epoch"},
    "became_leader": {"node", "partition", "leader_epoch"},
    "believes_controller": {"node", "epoch"},
    "broker_changed": {"broker", "fenced", "in_controlled_shutdown"},
    "broker_registered": {"broker"},
    "broker_unregistered": {"broker"},
    "controller_elected": {"broker", "epoch"},
    "controller_epoch": {"broker", "epoch"},
    "controller_resigned": {"node"},
    "controller_vacated": {"broker"},
    "isr_check_starts": {"node"},
    "isr_shrink_proposed": {"node", "partition", "isr", "to"},
    "leader_change": {"leader"},
    "log_recovery_started": {"node"},
    "partition_state": {"partition", "leader", "leader_epoch", "isr"},
    "quorum_role": {"node", "role", "epoch"},
    "start_failed": {"node"},
    "stopped": {"node"},
    "topic_created": {"topic"},
    "truncates": {"node", "partition", "to"},
    "voters_changed": {"voters"},
}
UNOBSERVABLE_STATES = {"high_watermark"}


def _agrees(script: Script, key: str, value: object, wanted: str) -> bool:
    if isinstance(value, list):
        return {script.name_of(node_id) for node_id in value} == set(wanted.split())
    if key in ("broker", "leader") and isinstance(value, int):
        return script.name_of(value) == wanted
    return (str(value).lower() if isinstance(value, bool) else str(value)) == wanted


def matches(script: Script, pattern: FactPattern, fact: Fact) -> bool:
    kind = "quorum_role" if isinstance(fact, QuorumRole) else fact.kind
    return kind == pattern.fact and all(
        _agrees(script, key, getattr(fact, key, None), text) for key, text in pattern.fields.items()
    )


def _is_in_sync(state: State, broker: str) -> bool:
    own = [partition for name, partition in state.partitions.items() if broker in state.assignments.get(name, [])]
    return all(broker in each.isr and (each.leader is not None or broker in state.registered) for each in own)


def _flag_of(condition: Condition, state: State) -> bool:
    if condition.word == "in_sync":
        return _is_in_sync(state, condition.broker)
    nodes = {"running": state.running, "registered": state.registered, "believes_controller": {*state.controllers}}
    return condition.broker in nodes[condition.word]


def value_of(condition: Condition, state: State) -> str:
    """In the words of sim/kernel/condition.h."""
    word, partition = condition.word, state.partitions.get(condition.partition, Partition(None, []))
    if word == "isr":
        return " ".join(partition.isr) or "none"
    if word in ("leader", "controller"):
        return (partition.leader if word == "leader" else state.controller) or "none"
    if word == "role":
        return state.roles.get((condition.broker, condition.partition), "none")
    if word == "log_end_offset":
        return str(state.log_end_offset(condition.broker, condition.partition))
    return str(_flag_of(condition, state)).lower()


def holds(condition: Condition, state: State, is_exact: bool = False) -> bool:
    value = value_of(condition, state)
    if condition.word in ("isr", "leader", "controller"):
        return set(value.split()) == set(condition.nodes or ["none"])
    if condition.word == "role":
        return value == condition.role
    if condition.word != "log_end_offset":
        return value == str(condition.yes).lower()
    # A log can grow past the whole range between two looks, so for a trigger, having reached the range is enough.
    is_too_long = condition.most is not None and int(value) > condition.most and (is_exact or condition.least == 0)
    return int(value) >= condition.least and not is_too_long


@dataclass
class Trigger:
    step: Step
    fired: int = 0
    held_before: bool = True  # a state that holds at 0 must become false before it can come true

    def firings(self, facts: list[Timed], state: State, zero: float, now: float, arrivals: int = 0) -> list[float]:
        """When the step has become due, in seconds from `zero`.

        `facts` and the `arrivals` at the step's place are those since the last call."""
        step = self.step
        if self.fired >= step.times:
            return []
        if step.place is not None:
            self.fired += arrivals
            return [now + step.after_ms / 1000] * arrivals
        if step.when is not None:
            times = [each.t - zero for each in facts if matches(state.script, step.when, each.fact)]
        else:
            assert step.when_state is not None
            holds_now = holds(step.when_state, state)
            times = [now] if holds_now and not self.held_before else []
            self.held_before = holds_now
        earliest = -math.inf if step.waits_from_ms is None else step.waits_from_ms / 1000
        times = [time for time in times if time >= earliest][: step.times - self.fired]
        self.fired += len(times)
        return [time + step.after_ms / 1000 for time in times]
