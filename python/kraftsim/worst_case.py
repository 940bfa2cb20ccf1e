"""A run as it could be at worst, where its values are only lower bounds.

A property cannot say which values it has read. It depends on a lower bound if it fails once those are very large.
"""

from __future__ import annotations

import copy
import json
from collections.abc import Collection, Mapping
from typing import Any

from . import _core
from .bounds import at_least_name
from .results import Run
from .tables import Table

_VERY_LARGE = 10**15  # as a duration, 11 days; thousands of them can be added up in 64 bits


def worst_case(run: Run) -> Run | None:
    """A copy in which each lower bound is very large, or None if the run has none.

    `Run.lower_bounds` and the columns `NAME_at_least` stay as they are, for a property that allows for them.
    """
    result = run.to_dict()
    facts = result["runs"][0]
    bounds: dict[str, int] = facts["lower_bounds"]
    result["runs"] = [worst := _raised(facts, bounds)]
    worst["metrics"] = worst["metrics"] | dict.fromkeys(bounds, _VERY_LARGE)
    if any(_core.metric_meaning(name)[1:3] in (("loss", "records"), ("loss", "metadata")) for name in bounds):
        worst["data_loss"] = worst["data_loss"] or "possible"
    tables = {name: _raised_table(table) for name, table in run._catalogue.items()}
    if worst == facts and all(table is run._catalogue[name] for name, table in tables.items()):
        return None
    raised = copy.copy(run)
    raised._json, raised._catalogue = json.dumps(result), tables
    return raised


def _is_open(record: Mapping[str, Any]) -> bool:
    return bool(record.get("lower_bound")) or record.get("to_ns", 0) is None


def _is_duration(name: str) -> bool:
    return name.endswith("_ns") and any(word in name for word in ("longest", "duration"))


def _growing(names: Collection[str]) -> set[str]:
    """The fields of a record that grow while it is open: its durations, and the end of their interval."""
    durations = set(filter(_is_duration, names))
    return durations | {"to_ns"} if durations else set()


def _raised(value: Any, bounds: Mapping[str, int], key: str = "") -> Any:
    """A JSON value with the durations of open intervals raised, and the maxima that repeat a lower bound."""
    if isinstance(value, list):
        return [_raised(item, bounds) for item in value]
    if isinstance(value, dict) and key != "lower_bounds":
        growing = _growing(value) if _is_open(value) else set()
        return {name: _VERY_LARGE if name in growing else _raised(item, bounds, name) for name, item in value.items()}
    return _VERY_LARGE if "longest" in key and value and value in bounds.values() else value


def _raised_table(table: Table) -> Table:
    """The same object if it has no lower bound."""
    growing = _growing(list(table))
    marks = {name: table[name] for name in ("lower_bound", "to_ns") if name in table and growing}
    open_rows = [_is_open(dict(zip(marks, row, strict=True))) for row in zip(*marks.values(), strict=True)]
    columns = dict(table)
    for name, column in table.items():
        if (bounds := table.get(at_least_name(name))) is not None and len(bounds.drop_missing()):
            is_raised = [bound is not None for bound in bounds]
        elif name in growing and any(open_rows):
            is_raised = open_rows
        else:
            continue
        values = [_VERY_LARGE if raised else value for value, raised in zip(column, is_raised, strict=True)]
        columns[name] = _core.column(name, column.unit, column.description, values)
    return (
        table
        if all(columns[name] is table[name] for name in table)
        else Table(table.name, table.description, columns.values())
    )
