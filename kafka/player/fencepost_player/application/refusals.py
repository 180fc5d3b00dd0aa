"""Says what in a script cannot be played with the user's program."""

import re
from collections.abc import Iterator

from fencepost_player.script import APPLICATION, PROCESS_FAULTS, SERVICE, Feed, Script, Step


def _of_step(script: Script, step: Step) -> Iterator[str]:
    known = {APPLICATION, *script.instances, *script.processes, *(each.name for each in script.clients)}
    for name in (each.node or "" for each in (*step.who, *step.sources, *step.to)):
        if name not in known and (found := re.fullmatch(rf"{APPLICATION}-(\d+)", name)):
            count, number = len(script.instances), int(found[1])
            present = "one instance" if count == 1 else f"{count} instances"
            cure = f"add --instances {number}, or " if count < number <= 9 else ""
            yield f'"{step.do}": the application has {present}, so {name} does not exist; {cure}write {_names(script)}'
    names = APPLICATION, *script.program_hosts, *([] if SERVICE in known else [SERVICE])
    if step.do not in PROCESS_FAULTS and any(each.node in names for each in step.who):
        yield f'"{step.do}": the application can only crash, stop, start, pause, resume, or lose its links'


def _names(script: Script) -> str:
    first, *others = script.instances
    return f"{first} to {others[-1]}, or {APPLICATION} for all" if others else first


def _of_feed(script: Script, feed: Feed) -> Iterator[str]:
    if feed.topic in {each.topic for each in script.clients} | script.written_topics:
        yield f"--feed: a client of the scenario uses {feed.topic} too; remove that client, or feed another topic"
    if any(each.name == feed.topic and not each.at_boot for each in script.topics) or any(
        each.do == "delete_topic" and each.topic == feed.topic for each in script.steps
    ):
        yield f"--feed: {feed.topic} must exist throughout the play; remove the step that creates or deletes it"


def refusals_of_step(script: Script, step: Step) -> list[str]:
    return [*_of_step(script, step)] if script.instances else []


def refusals_of_options(script: Script, has_command: bool) -> Iterator[str]:
    if script.instances and not has_command:
        yield "\"application\": this scenario needs your program; add --client 'java ...'"
    for name in sorted({*script.instances} & {*script.processes, *(each.name for each in script.clients)}):
        yield f"--instances: an instance is called {name}, like a node of the scenario; give that node another name"
    if script.feed is not None:
        yield from _of_feed(script, script.feed)
