"""The keyword arguments that describe or change a scenario. Each becomes the program's option for the same purpose."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping
from typing import Any, Optional, TypedDict, Union

File = Union[str, os.PathLike[str]]
Entry = Union[str, Mapping[str, Any]]  # the words of the command line, or the entry of a scenario file


class Options(TypedDict, total=False):
    properties: Union[File, Iterable[File]]
    topics: Optional[File]
    ignore: Union[str, Iterable[str]]
    faults: Union[Entry, Iterable[Entry]]
    brokers: Optional[int]
    controllers: Optional[int]
    combined: Optional[bool]
    partitions: Optional[int]
    replicas: Optional[int]
    racks: Optional[int]
    latency: Optional[str]
    library: Optional[str]
    rate: Union[str, int, None]
    consumers: Optional[int]
    until: Optional[str]
    moment: Optional[str]
    acks: Union[str, int, None]
    settings: Optional[Mapping[str, object]]
    mode: Optional[str]
    kafka_version: Optional[str]
    without: Union[str, Iterable[str]]
    defects: Union[str, Iterable[str]]
    expect: Union[Entry, Iterable[Entry]]
    never: Union[str, Iterable[str]]
    invariants: Optional[File]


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
