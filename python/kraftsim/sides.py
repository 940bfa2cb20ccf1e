"""The sides of a sweep, one for each grid point and metadata mode. `_core.Sides` summarises their rows."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable
from typing import Any, NamedTuple

from .bounds import Observed, at_least_name
from .entries import counted_rows
from .scenarios import Scenario
from .tables import Table, result_name
from .views import SweepView

TITLES = {"kraft": "KRaft", "zookeeper": "ZooKeeper", "migration": "from ZooKeeper to KRaft"}


class Expectation(NamedTuple):
    """The result of an expectation with `"over": "sweep"`, for one metadata mode and one point of the grid."""

    coordination: str
    settings: dict[str, Any]  #: the values of the grid, by JSON pointer
    held: bool | None  #: whether it passed; None if inconclusive because of a lower bound, missing runs or no samples
    observed_ns: int | None
    lower_bound: bool  #: the observed value is only a lower bound
    text: str  #: the result as a sentence

    @property
    def passed(self) -> bool | None:
        """An alias of `held`."""
        return self.held


class Side:
    """The runs of one metadata mode at one point of the grid. python/bindings/sides.cpp reads its attributes."""

    def __init__(self, sweep: SweepView, point: int, coordination: str) -> None:
        self.coordination = coordination
        self.name = coordination  #: the side's label in JSON; a comparison replaces it
        self.scenario: Scenario = sweep.plan.points[point].scenario
        self.settings, labels = sweep.plan.points[point].settings, sweep.plan.points[point].labels
        self.label = ", ".join([TITLES[coordination], *(f"{name} {value}" for name, value in labels.items())])
        self.grid_values = [
            (name, key, one if isinstance(one, str) else json.dumps(one))
            for (name, one), key in zip(labels.items(), self.settings, strict=True)
        ]
        self._parameters, self._not_recorded = list(labels), sweep.plan.not_recorded
        self._tables: list[Table] = [table for part in sweep.parts if part.gap.point == point for table in part.tables]
        self.runs = len(self.rows("runs"))
        earlier = [table for part in sweep.parts if part.gap.point < point for table in part.tables]
        self.first_row = sum(table.rows for table in earlier if table.name == "runs")  # of its point, in Sweep.runs
        self.is_complete = self.runs == sweep.plan.seeds

    def rows(self, name: str) -> list[tuple[Any, ...]]:
        """This side's rows of a table: the seed, then the private columns, or of "runs" the verdict and the digest."""
        rows: list[tuple[Any, ...]] = []
        for table in (table for table in self._tables if table.name == name):
            names = ["verdict", "digest"] if name == "runs" else [key for key in table if key.startswith("_")]
            columns: list[Iterable[Any]] = [table[key] for key in names]
            if name == "_caveats" and "_general_text" not in table:  # pickled by an earlier version
                columns.insert(2, [""] * table.rows)
            cells = zip(table["coordination"], table["seed"], *columns, strict=True)
            rows += [row[1:] for row in cells if row[0] == self.coordination]
        return rows

    def samples(self, metric: str, entry: str) -> tuple[list[int], list[Observed], bool]:
        """The metric's values, the same with its lower bounds, and whether saved results have recorded it."""
        values: list[int] = []
        bounded: list[Observed] = []
        for table in self._tables:
            wanted = (metric, at_least_name(metric), "entry")
            names = {name: result_name(table.name, name, self._parameters) for name in wanted}
            results = {name: table[column] for name, column in names.items() if column in table}
            if metric not in results:
                continue
            runs = list(zip(table["coordination"], table["seed"], strict=True))
            for row, (value, sample) in counted_rows(results, metric, runs, entry).items():
                if runs[row][0] == self.coordination:
                    values += [value] if value is not None else []
                    bounded += [sample] if sample is not None else []
        return values, bounded, metric not in self._not_recorded

    def expect_values(self) -> None:
        """Raises ValueError unless the side has what a comparison and an HTML report need."""
        if len(self.rows("_run_values")) != self.runs:
            raise ValueError("this sweep was saved by an earlier version of kraftsim; run it again")

    def engine_notes(self, label: str) -> list[str]:
        """The Kafka releases that ran and the known bugs that they triggered. Empty for native runs."""
        rows = [row for row in self.rows("_engines") if row[2]]
        engines = dict.fromkeys(f"{label}: engine {engine}, Kafka {release}" for _, engine, release, _ in rows)
        bugs = Counter(name for *_, names in rows for name in names.split())
        return [*engines, *(f"{label}: known Kafka bug {bug} in {n} of {self.runs} runs" for bug, n in bugs.items())]

    def worst_seed(self, expectation: int) -> int | None:
        """The seed with the largest sample for one of its expectations over the sweep."""
        rows = self.rows("_expectation_samples")
        return max(((value, seed) for seed, which, value, _ in rows if which == expectation), default=(0, None))[1]


def sides_of(sweep: SweepView) -> list[Side]:
    """In the order of the plan, including sides that have no run yet."""
    plan = sweep.plan
    return [
        Side(sweep, number, coordination)
        for number, point in enumerate(plan.points)
        for coordination in ([plan.coordination] if plan.coordination else point.scenario.coordination)
    ]
