"""Finds the methods of a release that a place names."""

from __future__ import annotations

import difflib
import functools
import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from fencepost_player.machines.contract import Probe
from fencepost_player.machines.tools import run
from fencepost_player.releases.distribution import Kafka
from fencepost_player.releases.java import QUICK_START
from fencepost_player.releases.own_classes import class_files
from fencepost_player.script import Place

_OF_KAFKA = ("kafka.", "org.apache.kafka.")
# A thread stops after its line when it leaves one of these bindings of SLF4J.
_LOGGERS = (
    "org.slf4j.impl.Reload4jLoggerAdapter",
    "org.slf4j.reload4j.Reload4jLoggerAdapter",
    "org.slf4j.impl.Log4jLoggerAdapter",
    "org.apache.logging.slf4j.Log4jLogger",
)
_OF_LOGGERS = ("trace", "debug", "info", "warn", "error", "log", "handleNormalizedLoggingCall")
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


class Lookup(NamedTuple):
    probes: list[Probe]
    problem: str = ""  # why there is none; it follows "Kafka 4.0.0"


def _dotted(name: str) -> str:
    """A nested class may be written with a dot, and a Scala object without its final dollar sign."""
    return name.replace("$", ".").rstrip(".")


def _is_named(binary_name: str, written: str) -> bool:
    return f".{_dotted(binary_name)}".endswith(f".{_dotted(written)}")


def _suggestion(wanted: str, names: Sequence[str]) -> str:
    return "".join(f'; did you mean "{each}"?' for each in difflib.get_close_matches(wanted, names, 1))


@functools.cache
def _classes_in(entries: tuple[Path, ...]) -> list[str]:
    files = {file for entry in entries for file in class_files(entry)}
    return sorted(file.removesuffix(".class").replace("/", ".") for file in files)


@functools.cache
def _methods_of(javap: str, entries: tuple[Path, ...], owners: tuple[str, ...]) -> list[_Method]:
    """Only those with code. Constructors are left out."""
    options = [*(f"-J{each}" for each in QUICK_START), "-p", "-s", "-cp", os.pathsep.join(map(str, entries))]
    listings = run(javap, *options, *owners).split("\n}\n") if owners else []
    return [
        _Method(owner, name, descriptor, "static " in before)
        for owner, listing in zip(owners, listings, strict=False)
        for before, name, descriptor in _DECLARATION.findall(listing)
        if "." not in name and not {"abstract", "native"} & {*before.split()}
    ]


def _without_forwarders(methods: list[_Method]) -> Iterator[_Method]:
    """Scala gives a class a static twin of each method of its object, and a call through it would count twice."""
    of_objects = {(each.owner[:-1], each.name, each.descriptor) for each in methods if each.owner.endswith("$")}
    return (each for each in methods if not (each.is_static and each[:3] in of_objects))


def _find_method(javap: str, entries: tuple[Path, ...], text: str, is_exit: bool) -> Lookup:
    path, _, parameter = text.removesuffix(")").partition("(")
    written, _, name = path.rpartition(".")
    classes = [each for each in _classes_in(entries) if each.startswith(_OF_KAFKA)]
    owners = tuple(each for each in classes if _is_named(each, written))
    if not owners:
        simple = written.rpartition(".")[2]
        moved = [_dotted(each) for each in classes if _is_named(each, simple)]
        names = moved or sorted({_dotted(each).rpartition(".")[2] for each in classes})
        return Lookup([], f"has no class {written}{_suggestion(moved[0] if moved else simple, names)}")
    if len(owners) > _MOST_CLASSES:
        return Lookup([], f"has {len(owners)} classes named {written}; add the package or the outer class")
    methods = [*_without_forwarders(_methods_of(javap, entries, owners))]
    named = [each for each in methods if each.name == name]
    if not named:
        hint = _suggestion(name, [each.name for each in methods]) or "; name the class that has the method's code"
        return Lookup([], f"has no method {name} in {written}{hint}")
    fitting = [each for each in named if not parameter or each.takes_first(parameter)]
    probes = [Probe(each.owner, each.name, each.descriptor, is_exit) for each in fitting]
    return Lookup(probes, "" if probes else f"has no method {path} whose first parameter is a {parameter}")


def find_place(javap: str, kafka: Kafka, place: Place) -> Lookup:
    """Each overload of a method gets a probe. Nothing shows whether the release ever logs the words of a line."""
    entries = (*kafka.own_classes, *kafka.jars)
    if place.kind == "logs":
        methods = _methods_of(javap, entries, tuple(each for each in _classes_in(entries) if each in _LOGGERS))
        probes = [Probe(*each[:3], True) for each in methods if each.name in _OF_LOGGERS]
        return Lookup(probes, "" if probes else "logs through an unknown library")
    if place.kind != "metadata_record":
        return _find_method(javap, entries, place.text, place.kind == "leaves")
    found = _find_method(javap, entries, f"org.apache.kafka.image.MetadataDelta.replay({place.text})", False)
    records = [each.rpartition(".")[2] for each in _classes_in(entries) if each.endswith("Record")]
    hint = "" if place.text in records else _suggestion(place.text, records)
    return found if found.probes else Lookup([], f"replays no metadata record {place.text}{hint}")
