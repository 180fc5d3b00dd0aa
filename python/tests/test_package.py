"""Checks the version and the annotations, which other tools read at run time."""

import inspect
import sys
import typing
import zipfile
from pathlib import Path

import pytest

import fencepost
from fencepost import program, pytest_plugin
from fencepost.options import Options

PUBLIC = {name: getattr(fencepost, name) for name in fencepost.__all__} | {
    name: value
    for name, value in vars(pytest_plugin).items()
    if getattr(value, "__module__", "").startswith("fencepost.pytest_") and not inspect.isclass(value)
}


def test_the_version_is_the_programs() -> None:
    assert fencepost.__version__ == program.call("--version").out.split()[1]


def test_the_wheel_has_the_junit_extension() -> None:
    jar = Path(program.call("--junit-jar").out.strip())
    assert jar.is_relative_to(sys.prefix)
    assert zipfile.is_zipfile(jar)


@pytest.mark.parametrize("name", PUBLIC)
def test_annotations_resolve(name: str) -> None:
    public = inspect.unwrap(PUBLIC[name])
    typing.get_type_hints(public)
    for member in vars(public).values():
        function = member.fget if isinstance(member, property) else getattr(member, "__func__", member)
        if inspect.isfunction(function):
            assert "return" in typing.get_type_hints(function)


def test_the_keyword_arguments_resolve() -> None:
    assert typing.get_args(typing.get_type_hints(fencepost.run)["options"]) == (Options,)
    assert typing.get_type_hints(Options)["brokers"] == int | None
