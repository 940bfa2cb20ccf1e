"""Generates docs/result_keys.md from the JSON Schema of results. tools/schema calls it."""

from __future__ import annotations

import re
from typing import Any

Schema = dict[str, Any]
Keys = dict[str, Schema]

LEAST_SHARED = 8  # a record that has all the keys of an earlier one refers to it, if there are this many


def items_of(schema: Schema) -> Schema:
    """The schema of the items of a list or a map; empty for any other type."""
    items = schema.get("items") or schema.get("additionalProperties")
    return items if isinstance(items, dict) else {}


def type_text(schema: Schema) -> str:
    if "enum" in schema:
        return ", ".join("null" if value is None else f"`{value}`" for value in schema["enum"])
    types = schema.get("type", "any")
    first, *others = [types] if isinstance(types, str) else types
    if items := items_of(schema):
        return f"{'list' if first == 'array' else 'map'} of {type_text(items)}" + "".join(", or null" for _ in others)
    if first == "string":  # the page says once that any text can be null
        return first
    return " or ".join(["record" if "properties" in schema else first, *others])


def table_names(keys: Keys, parent: str, names: list[str]) -> list[str]:
    """Appends the names that sim/report/data/layout.cpp gives to the tables among these keys."""
    for name, schema in keys.items():
        if "properties" in items_of(schema):
            names.append(f"{parent}_{name}" if name in names else name)
        table_names((items_of(schema) or schema).get("properties", {}), name, names)
    return names


def link(text: str, title: str) -> str:
    anchor = re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")
    return f"[{text}](#{anchor})"


def escaped(description: str) -> str:
    return re.sub(r"--[a-z-]+", r"`\g<0>`", re.sub(r"([|*<])", r"\\\1", description))


class Reference:
    """The sections, one for each distinct record."""

    def __init__(self) -> None:
        self.records: dict[str, Keys] = {}  # by the title of their section

    def sections(self, heading: str, keys: Keys, prefix: str) -> list[str]:
        """The section of these keys, then those of the records among them that are new."""
        shared = [
            title
            for title, known in self.records.items()
            if LEAST_SHARED <= len(known) < len(keys) and all(keys.get(name) == each for name, each in known.items())
        ]
        base = max(shared, key=lambda title: len(self.records[title]), default="")
        lines = [f"It has the keys of {link(base, base)}, and these:\n"] if base else []
        lines += ["| Key | Type | Description |", "|---|---|---|"]
        nested = []
        for name, schema in keys.items():
            if name in self.records.get(base, ()):
                continue
            kind = type_text(schema)
            if members := (items_of(schema) or schema).get("properties"):
                title = next((title for title, known in self.records.items() if known == members), "")
                if not title:
                    title = prefix + name
                    self.records[title] = members
                    nested += self.sections(f"### {title}", members, f"{title}.")
                kind = kind.replace("record", link("record", title))
            lines.append(f"| `{name}` | {kind} | {escaped(schema['description'])} |")
        return [heading, "\n".join(lines), *nested]


def result_reference(schema: Schema) -> str:
    reference, header = Reference(), schema["$defs"]
    blocks = reference.sections("## Header\n\nEvery result begins with these keys.", header, "header: ")
    for result in schema["oneOf"]:
        own = {name: each for name, each in result["properties"].items() if name not in header}
        tables = ", ".join(f"`{name}`" for name in table_names(header | own, "", []))
        heading = f"## {result['title']}\n\n{result['description']}\n\nTables: {tables}."
        blocks += reference.sections(heading, own, f"{result['title']}: ")
    return "\n\n".join(blocks) + "\n"
