"""Compares outputs with docs/reference/results.schema.json, in both directions.

The published schema allows unknown members, and no validator reports a member that never occurs. This module adds
those two checks.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import Any

Schema = dict[str, Any]
Outputs = dict[str, list[Any]]  # by the name of their definition

TYPES = {bool: "boolean", int: "integer", float: "number", str: "string", list: "array", dict: "object"}


def type_of(value: Any) -> str:
    return "null" if value is None else TYPES[type(value)]


def thinned(value: Any) -> tuple[Any, Any]:
    """Returns the value with only one item of each shape in its lists, which validates faster, and its shape."""
    if isinstance(value, dict):
        members = {key: thinned(inner) for key, inner in value.items()}
        shape = tuple((key, pair[1]) for key, pair in members.items())
        return {key: pair[0] for key, pair in members.items()}, shape
    if isinstance(value, list):
        items = {shape: item for item, shape in map(thinned, value)}
        return list(items.values()), frozenset(items)
    return value, type_of(value)


def base_of(schema: Schema, node: Schema) -> Schema:
    base: Schema = schema["$defs"][node["$ref"].removeprefix("#/$defs/")]
    return base


def closed(schema: Schema, node: Schema) -> Schema:
    """Returns the node with its references resolved, and with unknown members forbidden."""
    base = closed(schema, base_of(schema, node)) if "$ref" in node else {}
    result = {**base, **{key: value for key, value in node.items() if key != "$ref"}}
    for key in {"items", "additionalProperties"} & set(node):
        result[key] = closed(schema, node[key])
    if result.get("type") == "object":
        own = {name: closed(schema, member) for name, member in node.get("properties", {}).items()}
        result["properties"] = {**base.get("properties", {}), **own}
        result["required"] = base.get("required", []) + node.get("required", [])
        result.setdefault("additionalProperties", False)
    return result


def nodes_below(node: Schema, path: str) -> Iterator[tuple[str, Schema]]:
    yield path, node
    for name, member in node.get("properties", {}).items():
        yield from nodes_below(member, f"{path}.{name}")
    for key, suffix in (("items", "[]"), ("additionalProperties", ".*")):
        if key in node:
            yield from nodes_below(node[key], path + suffix)


def nodes_of(schema: Schema) -> dict[str, Schema]:
    """Returns every node by a path such as "twice.runs[].seed"."""
    return dict(pair for name, node in schema["$defs"].items() for pair in nodes_below(node, name))


def unproven(schema: Schema, outputs: Outputs) -> Iterator[str]:
    """Yields the members and types that no output has, and the optional members that no output lacks."""
    types: dict[int, set[str]] = defaultdict(set)  # by the id of a node
    absent: dict[int, set[str]] = defaultdict(set)

    def visit(node: Schema, value: Any) -> None:
        types[id(node)].add(type_of(value))
        if "$ref" in node:
            visit(base_of(schema, node), value)
        if isinstance(value, list) and "items" in node:
            for item in value:
                visit(node["items"], item)
        if isinstance(value, dict):
            members = node.get("properties", {})
            absent[id(node)] |= members.keys() - value.keys()
            for name, inner in value.items():
                if (member := members.get(name, node.get("additionalProperties"))) is not None:
                    visit(member, inner)

    for name, documents in outputs.items():
        for document in documents:
            visit(schema["$defs"][name], document)
    for path, node in nodes_of(schema).items():
        if not types[id(node)]:
            if not (path.endswith("[]") and node == {"type": "string"}):  # a list of strings may always be empty
                yield f"{path} never occurs"
            continue
        if isinstance(node.get("type"), list):
            yield from (f"{path} is never {kind}" for kind in set(node["type"]) - types[id(node)])
        optional = node.get("properties", {}).keys() - node.get("required", [])
        yield from (f"{path}.{name} is never absent" for name in optional - absent[id(node)])
