"""Assertions that the tests share. tests/packages uses them too, so this module does not import pytest."""

import os
import shutil
import unittest
from typing import Any


def same(found: object, wanted: object) -> None:
    __tracebackhide__ = True
    if found != wanted:
        raise AssertionError(f"found {found!r}, wanted {wanted!r}")


def has(text: Any, part: object, *more: object) -> None:
    __tracebackhide__ = True
    for one in (part, *more):
        if one not in text:
            raise AssertionError(f"{one!r} is not in:\n{text}")


def need(tool: str) -> None:
    """Skips the case if the tool is not on the PATH. With CI=true the case fails, because CI installs its tools."""
    __tracebackhide__ = True
    if shutil.which(tool) is None:
        reason = f"{tool} is not installed; tests/install-packages ci installs it"
        raise AssertionError(reason) if os.environ.get("CI") == "true" else unittest.SkipTest(reason)
