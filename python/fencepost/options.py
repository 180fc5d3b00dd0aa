"""The keyword arguments that describe or change a scenario. Each becomes the program's option for the same purpose."""

import json
import os
from collections.abc import Iterable, Mapping
from typing import Any, TypedDict

File = str | os.PathLike[str]
Entry = str | Mapping[str, Any]  # the words of the command line, or the entry of a scenario file


class Options(TypedDict, total=False):
    properties: File | Iterable[File]
    topics: File | None
    ignore: str | Iterable[str]
    faults: Entry | Iterable[Entry]
    brokers: int | None
    controllers: int | None
    combined: bool | None
    partitions: int | None
    replicas: int | None
    racks: int | None
    latency: str | None
    library: str | None
    rate: str | int | None
    consumers: int | None
    until: str | None
    moment: str | None
    acks: str | int | None
    settings: Mapping[str, object] | None
    mode: str | None
    kafka_version: str | None
    without: str | Iterable[str]
    defects: str | Iterable[str]
    expect: Entry | Iterable[Entry]
    never: str | Iterable[str]
    invariants: File | None


RENAMED = {"properties": "from", "faults": "fault", "settings": "set", "defects": "defect"}


def arguments_of(options: Mapping[str, Any]) -> tuple[str, ...]:
    """Raises TypeError for a name that Options lacks."""
    arguments = []
    for name, given in options.items():
        if name not in Options.__annotations__:
            raise TypeError(f"unexpected keyword argument {name!r}; known: {', '.join(Options.__annotations__)}")
        if given is None:
            continue
        if name == "settings":
            values = [f"{key}={_text(value)}" for key, value in given.items()]
        else:
            values = list(given) if isinstance(given, Iterable) and not isinstance(given, (str, Mapping)) else [given]
        arguments += [f"--{RENAMED.get(name, name.replace('_', '-'))}={_text(value)}" for value in values]
    return tuple(arguments)


def _text(value: object) -> str:
    if isinstance(value, os.PathLike):
        return str(os.fspath(value))
    if isinstance(value, Mapping):
        return json.dumps(dict(value))
    return str(value).lower() if isinstance(value, bool) else str(value)
