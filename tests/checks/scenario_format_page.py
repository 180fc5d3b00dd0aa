#!/usr/bin/env python3
"""Checks that docs/reference/scenario-format.md matches its sources: `scenario_format_page.py PROGRAM`.

The sources are the schema, the output of `describe`, and scenario_format.md.in. In that template, a line
`@METHOD [ARGUMENT]` stands for the table that a method of Tables returns. ACCEPT=1 rewrites the page.
"""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/scenario-format.md"
TEMPLATE = Path(__file__).with_name("scenario_format.md.in")

Schema = dict[str, Any]

# The definitions that the section "Types" explains.
TYPES = (
    "duration",
    "time",
    "size",
    "byte_rate",
    "bandwidth",
    "ratio",
    "partition",
    "broker",
    "replica",
    "servers",
    "holder",
    "targets",
    "sides",
    "ways",
    "count",
)
# How the type column names the other definitions. An object with a `@keys` table needs no entry.
LABELS = {
    "client": "[client](#clients)",
    "fault": "[fault](#faults)",
    "expectation": "[expectation](#expectations)",
    "when": "[fact](#facts) or [state](#states)",
    "rate": "percentage",
    "generated/fact_name": "[fact](#facts)",
    "generated/version": "string",
    "boot_pins": "[pins](#pins)",
    "generated/broker_config": "[settings](#settings)",
    "generated/topic_config": "[settings](#settings)",
}
ENUM_VALUES_MAX = 10  # longer lists are left to `describe`
# Sample arguments, because the schema has only their number. scenario_format_test.py loads each state as printed.
STATE_ARGUMENTS = {
    "controller": "",
    **dict.fromkeys(("isr", "leader"), "(t-0)"),
    **dict.fromkeys(("high_watermark", "log_end_offset", "role"), "(t-0, b1)"),
    **dict.fromkeys(("running", "registered", "in_sync", "believes_controller"), "(b1)"),
    "acknowledged": "(p1)",
    "consumed": "(reader)",
}


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    head, *body = ("| " + " | ".join(row) + " |" for row in (header, *rows))
    return "\n".join([head, "|---" * len(header) + "|", *body])


def literal(value: Any) -> str:
    return f"`{json.dumps(value)}`"


def reference_of(node: Schema) -> str:
    """Returns the path below "definitions" that the node refers to, or an empty string."""
    reference: str = node.get("$ref") or node.get("allOf", [{}])[0].get("$ref", "")
    return reference.removeprefix("#/definitions/")


class Tables:
    """Builds the tables of the page."""

    def __init__(self, schema: Schema, program: str, template: str) -> None:
        self.schema = schema
        self.program = program
        self.links: list[tuple[Schema, str]] = []
        for heading, path in re.findall(r"^#+ (.+)\n[^#]*?^@keys (\S+)$", template, re.MULTILINE):
            name = heading.lower()
            self.links.append((self._at(path), f"[{name}](#{name.replace(' ', '-')})"))

    def _at(self, path: str) -> Schema:
        node: Schema = self.schema["definitions"] if path else self.schema
        for part in filter(None, path.split("/")):
            node = node[part]
        return node

    def _describe(self, topic: str) -> dict[str, dict[str, str]]:
        output = subprocess.check_output([self.program, "describe", topic, "--format", "json"], timeout=60)
        return {row["name"]: row for row in json.loads(output)[topic]}

    def _type(self, node: Schema) -> str:
        for linked, link in self.links:
            if linked is node:
                return link
        if name := reference_of(node):
            return f"[{name}](#types)" if name in TYPES else LABELS.get(name) or self._type(self._at(name))
        if "const" in node:
            return literal(node["const"])
        if len(node.get("enum", [])) > ENUM_VALUES_MAX:
            return "string"
        if "enum" in node:
            quoted_numbers = [str(value) for value in node["enum"] if isinstance(value, int)]
            return ", ".join(literal(value) for value in node["enum"] if value not in quoted_numbers)
        if "anyOf" in node:
            return " or ".join(dict.fromkeys(map(self._type, node["anyOf"])))
        if isinstance(node.get("additionalProperties"), dict):
            return "map to " + self._type(node["additionalProperties"])
        kinds = node.get("type", "any")
        return " or ".join(
            "list of " + self._type(node["items"]) if kind == "array" else kind
            for kind in ([kinds] if isinstance(kinds, str) else kinds)
        )

    def _meaning(self, node: Schema) -> str:
        if "description" not in node and not reference_of(node):
            sys.exit(f"the schema has no description for {json.dumps(node)}")
        text: str = node.get("description") or self._meaning(self._at(reference_of(node)))
        if node.get("default") not in (None, [], {}):
            return f"{text} Default: {literal(node['default'])}."
        return f"{text} Example: {literal(node['examples'][0])}." if "examples" in node else text

    def keys(self, path: str = "", without: Iterable[str] = ()) -> str:
        node = self._at(path)
        omitted = {*without, "note"} if path else set()
        required = node.get("required", [])
        rows = [
            (f"`{key}`" + (" (required)" if key in required else ""), self._type(value), self._meaning(value))
            for key, value in node["properties"].items()
            if key not in omitted
        ]
        return table(("key", "type", "meaning"), rows)

    def _options(self, action: str) -> list[str]:
        """Returns the keys that the schema ties to the action, with the required keys in bold."""
        allowed, required = [], []
        for rule in self._at("fault")["allOf"]:
            if "if" in rule:
                given, needed = (
                    [key for part in side.get("anyOf", [side]) for key in part.get("required", [])]
                    for side in (rule["if"], rule["then"])
                )
                allowed += given if action in needed else []
                required += needed if action in given else []
        return [f"**`{key}`**" if key in required else f"`{key}`" for key in allowed]

    def actions(self) -> str:
        keys = self._at("fault/properties")
        rows = [
            (f"`{name}`", self._type(keys[name]), ", ".join(self._options(name)), self._meaning(keys[name]))
            for name in self._actions()
        ]
        return table(("action", "type", "other keys (bold: required)", "meaning"), rows)

    def _actions(self) -> list[str]:
        return list(self._describe("faults"))

    def fault_options(self) -> str:
        return self.keys("fault", without=self._actions())

    def expectation_keys(self) -> str:
        return self.keys("expectation", without=self._at("state_words"))

    def states(self) -> str:
        rows = [
            (f"`{name}{STATE_ARGUMENTS[name]}`", self._type(node), self._meaning(node))
            for name, node in self._at("state_words").items()
        ]
        return table(("state", "type", "meaning"), rows)

    def types(self) -> str:
        return table(("type", "meaning"), [(name, self._meaning(self._at(name))) for name in TYPES])


def main() -> int:
    schema = json.loads((ROOT / "scenarios/scenario.schema.json").read_text(encoding="utf-8"))
    template = TEMPLATE.read_text(encoding="utf-8")
    tables = Tables(schema, os.path.abspath(sys.argv[1]), template)
    text = re.sub(r"(?m)^@(\w+)(.*)$", lambda line: getattr(tables, line[1])(*line[2].split()), template)
    if os.environ.get("ACCEPT") == "1":
        PAGE.write_text(text, encoding="utf-8")
    elif not PAGE.exists() or PAGE.read_text(encoding="utf-8") != text:
        print(f"{PAGE.relative_to(ROOT)} does not match its sources; ACCEPT=1 rewrites it")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
