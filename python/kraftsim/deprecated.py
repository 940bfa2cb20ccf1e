"""Names and arguments of earlier releases. They keep working, with a warning that names the replacement."""

from __future__ import annotations

import warnings
from typing import Any

from . import _core
from ._core import Column
from .scenarios import Source
from .tables import Table, Timeline
from .views import SweepView

#: What `Exploration.worst` returns by default. It was the first of the default metrics when there were only four.
DEFAULT_WORST_METRIC = "unavailable_controller_longest"


class PickledRecord(tuple[Any, ...]):
    """Stands for a private named tuple in the pickles of an earlier release."""

    def __new__(cls, *fields: Any) -> PickledRecord:
        return super().__new__(cls, fields)


def _warn(name: str, replacement: str, stacklevel: int = 4) -> None:
    warnings.warn(f"{name} is deprecated; use {replacement}", DeprecationWarning, stacklevel=stacklevel)


def _metrics_per(per: str) -> list[str]:
    return [name for name, _, each, *_ in _core.metrics() if each == per]


def module_attribute(name: str) -> Any:
    """`kraftsim.MISSING` and `kraftsim.Source`."""
    if name == "MISSING":
        _warn("kraftsim.MISSING", "Column.drop_missing() or Column.to_masked(); table columns give NaN, not MISSING", 3)
        return _core.MISSING
    if name == "Source":
        _warn("kraftsim.Source", "kraftsim.scenarios.Source", 3)
        return Source
    raise AttributeError(f"module 'kraftsim' has no attribute {name!r}")


def valid(column: Column) -> memoryview[bool] | None:
    """`Column.valid`: a mask of booleans, or None for a column that cannot have missing values."""
    _warn("Column.valid", "Column.to_masked() or Column.drop_missing()", stacklevel=3)
    mask = bytes(value is not None for value in column)
    return None if all(mask) and column.name not in _metrics_per("failover") else memoryview(mask).cast("?")


def column(timeline: Timeline, metric: str) -> Column:
    """`Run.column` and `Sweep.column`: a metric of failovers has one row for each, with MISSING for a missing value."""
    _warn("column()", "samples()")
    if metric in _metrics_per("failover"):
        return _core.with_missing_marker(timeline.failovers._results[metric])
    return timeline.samples(metric)


def _run_numbers(sweep: SweepView, table: Table) -> list[int]:
    """For each row of the table, the row of its run in `sweep.runs`."""
    names = [*sweep.plan.points[0].labels, "coordination", "seed"]
    rows = {key: row for row, key in enumerate(zip(*(sweep.runs[name] for name in names), strict=True))}
    return [rows[key] for key in zip(*(table[name] for name in names), strict=True)]


def _run_column(numbers: list[int]) -> Column:
    return _core.column("run", "", "the run's row in Sweep.runs", numbers)


def batches(sweep: SweepView) -> Table:
    """`Sweep.batches`."""
    _warn("Sweep.batches", "Sweep.timeline.commits")
    table = sweep.timeline.commits
    metrics = [table._results[name] for name in _metrics_per("batch")]
    return Table("batches", table.what, [_run_column(_run_numbers(sweep, table)), *metrics])


def operations(sweep: SweepView) -> Table:
    """`Sweep.operations`."""
    _warn("Sweep.operations", "Sweep.timeline.operations")
    table = sweep.timeline.operations
    latencies = table._results["operation_latency"]
    return Table("operations", table.what, [_run_column(_run_numbers(sweep, table)), latencies])


def failover_runs(sweep: SweepView) -> Column:
    """`Sweep.failovers["run"]`."""
    _warn("the column 'run'", "the columns 'coordination' and 'seed'", stacklevel=4)
    return _run_column(_run_numbers(sweep, sweep.failovers))


def warn_of_seed_pair(seeds: object) -> None:
    """A tuple of two once meant the first and the last seed."""
    if isinstance(seeds, tuple) and len(seeds) == 2:
        first, last = seeds
        warnings.warn(
            f'seeds=({first}, {last}) runs these two seeds, not a range; write "{first}-{last}" for the range, or '
            f"[{first}, {last}] for two seeds",
            stacklevel=3,
        )
