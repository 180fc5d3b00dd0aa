"""The names that the manuals of the releases show still exist.

The JSON members come from docs/reference/results.schema.json, which json_docs_test.py compares with real outputs.
Run as a script, this file prints the list for a new release.
"""

import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from assertions import need, same
from place import Place, commands_in, source
from results_schema import nodes_of

PLACE = Place()
PYTHON = "python" + source(".python-version").strip()
Names = Iterator[tuple[str, list[str]]]  # an owner, such as "command run", and its names

RELEASES = ("ee0867bf", "0d10c391")
SIDE = "json compare.comparisons[].modes[]"
# Each of these has an upgrade step in CHANGELOG.md. An entry also covers the members inside it.
REMOVED = [
    *(f"command audit.{name}" for name in ("--fault", "--rate", "--consumers", "--until", "--shift-writes")),
    "command find.--budget",
    *(f"{SIDE}.{name}" for name in ("without_controller", "without_leader", "without_acknowledged_write_us")),
    *(f"{SIDE}.{name}" for name in ("below_min_isr", "records_lost", "records_given_up", "worst_seed")),
    "json one_run.outages",
    "json episode.resumed_us",
]


def commands() -> Names:
    names = commands_in(PLACE.run("--help").out)
    yield "program fencepost", names
    for command in names:
        rows = re.findall(r"^  (-\S+)", PLACE.run(command, "--help").out, re.M)
        yield "command " + command, [name for row in rows for name in row.split(",")]
    rows = re.findall(r"^  (\w| )  (\w+)", PLACE.run("step", "leader-crash", commands="help\n").out, re.M)
    yield "console step", [name for row in rows for name in row if name != " "]


def json_members() -> Names:
    for path, node in nodes_of(json.loads(source("docs/reference/results.schema.json"))).items():
        members = []
        for name, member in node.get("properties", {}).items():
            kinds = member.get("type") or member.get("$ref", "any").removeprefix("#/$defs/")
            members.append(f"{name}={kinds if isinstance(kinds, str) else '|'.join(sorted(kinds))}")
        yield "json " + path, members


def python_names() -> Names:
    need(PYTHON)
    yield from json.loads(subprocess.check_output([PYTHON, "-B", Path(__file__).with_name("python_names.py")])).items()


def todays_names() -> Names:
    yield from commands()
    yield from json_members()
    yield from python_names()
    yield "action inputs", re.findall(r"^  (\w+):$", source("action.yml").split("\nruns:")[0], re.M)


def missing_names() -> list[str]:
    today = dict(todays_names())
    stored = "".join(source("tests", "released", commit, "documented.txt") for commit in RELEASES)
    lines = (line.split(": ") for line in stored.splitlines())
    return [f"{owner}.{name}" for owner, names in lines for name in names.split() if name not in today.get(owner, [])]


def test_names() -> None:
    """Each command, option, JSON member, Python name and action input exists, unless it is listed as removed"""
    covering = {
        name: [one for one in REMOVED if re.match(rf"{re.escape(one)}($|[=.\[])", name)] for name in missing_names()
    }
    same([name for name, entries in covering.items() if not entries], [])
    same(sorted(set(REMOVED).difference(*covering.values())), [])


if __name__ == "__main__":
    print("\n".join(f"{owner}: {' '.join(names)}" for owner, names in todays_names() if names))
