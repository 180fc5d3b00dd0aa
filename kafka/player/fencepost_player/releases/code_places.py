"""Finds the methods of a release that a place names."""

import difflib
import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from fencepost_player.machines.contract import Probe
from fencepost_player.machines.tools import run
from fencepost_player.releases.java import QUICK_START
from fencepost_player.releases.own_classes import class_files
from fencepost_player.script import Place

KAFKA_PACKAGES = ("kafka.", "org.apache.kafka.")
# A thread stops after its line when it leaves one of these bindings of SLF4J.
_LOGGERS = (
    "org.slf4j.impl.Reload4jLoggerAdapter",
    "org.slf4j.reload4j.Reload4jLoggerAdapter",
    "org.slf4j.impl.Log4jLoggerAdapter",
    "org.apache.logging.slf4j.Log4jLogger",
)
LOGGING_METHODS = ("trace", "debug", "info", "warn", "error", "log", "handleNormalizedLoggingCall")
_DECLARATION = re.compile(r"^  (.*?)([\w$.]+)\(.*\n    descriptor: (\S+)$", re.MULTILINE)
_MOST_CLASSES = 20  # that one name may mean


class _Method(NamedTuple):
    owner: str
    name: str
    descriptor: str
    is_static: bool

    def takes_first(self, type_name: str) -> bool:
        first = re.match(r"\(L([^;]+);", self.descriptor)
        return first is not None and _is_named(first[1].replace("/", "."), type_name)


class _Name(NamedTuple):
    """As a scenario writes it."""

    owner: str
    method: str
    parameter: str  # the type of the first; empty: any


class Lookup(NamedTuple):
    probes: list[Probe]
    problem: str = ""  # why there is none; it follows "Kafka 4.0.0"


def _dotted(name: str) -> str:
    """A nested class may be written with a dot, and a Scala object without its final dollar sign."""
    return name.replace("$", ".").rstrip(".")


def _simple(name: str) -> str:
    return _dotted(name).rpartition(".")[2]


def _name_of(place: Place) -> _Name:
    if place.kind == "metadata_record":
        return _Name("org.apache.kafka.image.MetadataDelta", "replay", place.text)
    path, _, parameter = place.text.removesuffix(")").partition("(")
    owner, _, method = path.rpartition(".")
    return _Name(owner, method, parameter)


def _is_named(binary_name: str, written: str) -> bool:
    return f".{_dotted(binary_name)}".endswith(f".{_dotted(written)}")


def _suggestion(wanted: str, names: Sequence[str]) -> str:
    return "".join(f'; did you mean "{each}"?' for each in difflib.get_close_matches(wanted, names, 1))


def _without_forwarders(methods: list[_Method]) -> Iterator[_Method]:
    """Scala gives a class a static twin of each method of its object, and a call through it would count twice."""
    of_objects = {(each.owner[:-1], each.name, each.descriptor) for each in methods if each.owner.endswith("$")}
    return (each for each in methods if not (each.is_static and each[:3] in of_objects))


class CodeIndex:
    """The classes and methods of one class path."""

    def __init__(self, javap: str, entries: Sequence[Path]) -> None:
        self._javap, self._entries = javap, entries
        files = {file for entry in self._entries for file in class_files(entry)}
        self._classes = sorted(file.removesuffix(".class").replace("/", ".") for file in files)
        self._by_simple_name: dict[str, list[str]] = {}  # only Kafka's
        for each in (each for each in self._classes if each.startswith(KAFKA_PACKAGES)):
            self._by_simple_name.setdefault(_simple(each), []).append(each)
        self._methods: dict[str, list[_Method]] = {}  # by class; only those with code, and no constructors

    def find(self, places: Sequence[Place]) -> list[Lookup]:
        """Each overload of a method gets a probe. Nothing shows whether the release ever logs the words of a line."""
        owners = [self._owners_of(each) for each in places]
        self._read([owner for each in owners if len(each) <= _MOST_CLASSES for owner in each])
        return [self._find(place, each) for place, each in zip(places, owners, strict=True)]

    def _owners_of(self, place: Place) -> list[str]:
        if place.kind == "logs":
            return [each for each in self._classes if each in _LOGGERS]
        written = _name_of(place).owner
        return [each for each in self._by_simple_name.get(_simple(written), []) if _is_named(each, written)]

    def _read(self, owners: list[str]) -> None:
        """Starts javap at most once."""
        owners = [each for each in dict.fromkeys(owners) if each not in self._methods]
        options = [*(f"-J{each}" for each in QUICK_START), "-p", "-s", "-cp", os.pathsep.join(map(str, self._entries))]
        listings = run(self._javap, *options, *owners).split("\n}\n") if owners else []
        for owner, listing in zip(owners, listings, strict=False):
            self._methods[owner] = [
                _Method(owner, name, descriptor, "static " in before)
                for before, name, descriptor in _DECLARATION.findall(listing)
                if "." not in name and not {"abstract", "native"} & {*before.split()}
            ]

    def _find(self, place: Place, owners: list[str]) -> Lookup:
        if place.kind == "logs":
            methods = (method for each in owners for method in self._methods[each])
            probes = [Probe(*each[:3], True) for each in methods if each.name in LOGGING_METHODS]
            return Lookup(probes, "" if probes else "logs through an unknown library")
        found = self._find_method(_name_of(place), owners, place.kind == "leaves")
        if found.probes or place.kind != "metadata_record":
            return found
        records = [each.rpartition(".")[2] for each in self._classes if each.endswith("Record")]
        hint = "" if place.text in records else _suggestion(place.text, records)
        return Lookup([], f"replays no metadata record {place.text}{hint}")

    def _find_method(self, name: _Name, owners: list[str], is_exit: bool) -> Lookup:
        if not owners:
            moved = [*map(_dotted, self._by_simple_name.get(_simple(name.owner), []))]
            hint = _suggestion(moved[0] if moved else _simple(name.owner), moved or sorted(self._by_simple_name))
            return Lookup([], f"has no class {name.owner}{hint}")
        if len(owners) > _MOST_CLASSES:
            return Lookup([], f"has {len(owners)} classes named {name.owner}; add the package or the outer class")
        methods = [*_without_forwarders([method for each in owners for method in self._methods[each]])]
        named = [each for each in methods if each.name == name.method]
        if not named:
            hint = _suggestion(name.method, [each.name for each in methods])
            hint = hint or "; name the class that has the method's code"
            return Lookup([], f"has no method {name.method} in {name.owner}{hint}")
        fitting = [each for each in named if not name.parameter or each.takes_first(name.parameter)]
        probes = [Probe(each.owner, each.name, each.descriptor, is_exit) for each in fitting]
        problem = f"has no method {name.owner}.{name.method} whose first parameter is a {name.parameter}"
        return Lookup(probes, "" if probes else problem)
