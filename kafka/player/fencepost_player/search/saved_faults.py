"""Writes what a play has drawn as the parts of a scenario. The program must turn each back into the same step."""

import json

from fencepost_player.facts import Row
from fencepost_player.invariants.stored import Stored
from fencepost_player.script import ZOOKEEPER, Step, Target


def _names(targets: list[Target]) -> list[str | None]:
    return ["zookeeper" if each.node == ZOOKEEPER else each.node for each in targets]


def _subject_of(step: Step) -> object:
    if step.do in ("hold_thread", "fail_io"):  # the place names the server
        return True
    if step.who and not step.partition:
        (name,) = _names(step.who)  # the program would sort several nodes
        return name
    if step.sources:
        return [_names(step.sources), _names(step.to)]
    return step.partition or step.topic or {"heal": "all", "alter_broker_config": "cluster"}.get(step.do, True)


def _typed(setting: str | None) -> object:
    is_literal = setting is not None and (setting in ("true", "false") or setting.lstrip("-").isdecimal())
    return json.loads(setting or "") if is_literal else setting


def _time_of(step: Step) -> Row:
    if step.place is None:
        return {"at": f"{(step.at_ms or 0) / 1000}s"}
    place = {step.place.kind: step.place.text, "node": step.place.node}
    return {"when": place, "since": f"{(step.waits_from_ms or 0) / 1000}s"}


def fault_of(step: Step) -> Row:
    options = {
        "one_way": step.one_way,
        "by": step.by_us and f"{step.by_us // 1000}ms",
        "type": step.unclean and "unclean",
        "to": step.replicas or step.count,
        "before": max(step.offset, 0),
        "on": step.partition and step.who and step.who[0].node,
        "directory": step.directory,
        "config": {key: _typed(value) for key, value in step.config.items()},
        "for": step.for_ms and f"{step.for_ms / 1000}s",
    }
    return {**_time_of(step), step.do: _subject_of(step), **{k: v for k, v in options.items() if v}}


def note_of_episode(number: int, stored: Stored, upgraded: list[str]) -> Row:
    """With this state, kafka/search/smaller_plays.cpp plays an episode without the earlier ones."""
    script = stored.script
    topics = {t.name: [f"{t.name}-{n}" for n in range(len(t.assignment))] for t in script.own_topics if t.at_boot}
    topics = {name: partitions for name, partitions in topics.items() if name in stored.topics}
    note = {
        "episode": number,
        "controller": stored.controller,
        "voters": script.has_dynamic_quorum and sorted(stored.voters),
        "down": [each.name for each in script.servers if each.name not in stored.awake],
        "upgraded": list(dict.fromkeys(upgraded)),
        "leaders": {topic: [stored.partitions[each].leader for each in names] for topic, names in topics.items()},
        "replicas": {
            topic: [[script.server(name).id for name in stored.assignments[each]] for each in names]
            for topic, names in topics.items()
        },
    }
    return {key: value for key, value in note.items() if value}
