"""Prints the public names of the Python package as JSON. The package needs a later Python than the other tests."""

import inspect
import json
import sys
from collections.abc import Iterator
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "python"))
import fencepost
from fencepost.options import Options


def python_names() -> Iterator[tuple[str, list[str]]]:
    yield "python fencepost", fencepost.__all__
    for name in fencepost.__all__:
        value = getattr(fencepost, name)
        if inspect.isfunction(value):
            parameters = inspect.signature(value).parameters.values()
            yield "python " + name, [one.name for one in parameters if one.kind != one.VAR_KEYWORD]
        else:
            yield "python " + name, [member for member in vars(value) if not member.startswith("_")]
    yield "python options", list(Options.__annotations__)


if __name__ == "__main__":
    print(json.dumps(dict(python_names())))
