"""The sides of a sweep, one for each grid point and metadata mode, and the statements that qualify their figures."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterable
from typing import Any, NamedTuple

from . import _core
from .scenarios import Scenario
from .tables import Table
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
    """The runs of one metadata mode at one point of the grid."""

    def __init__(self, sweep: SweepView, point: int, coordination: str) -> None:
        self.point, self.coordination = point, coordination
        self.title = TITLES[coordination]
        labels = sweep.plan.points[point].labels
        self.label = ", ".join([self.title, *(f"{name} {value}" for name, value in labels.items())])
        self.labels = labels
        self.scenario: Scenario = sweep.plan.points[point].scenario
        self._settings = sweep.plan.points[point].settings
        self._tables: list[Table] = [table for part in sweep.parts if part.gap.point == point for table in part.tables]
        self.runs = len(self.rows("runs"))
        earlier = [table for part in sweep.parts if part.gap.point < point for table in part.tables]
        self.first_row = sum(table.rows for table in earlier if table.name == "runs")  # of its point, in Sweep.runs
        self._complete = self.runs == sweep.plan.seeds

    @property
    def grid_values(self) -> list[tuple[str, str]]:
        """The names and values of its grid point, as text."""
        return [(name, value if isinstance(value, str) else json.dumps(value)) for name, value in self.labels.items()]

    def rows(self, name: str) -> list[tuple[Any, ...]]:
        """This side's rows of a table: the seed, then the private columns (python/bindings/details.cpp)."""
        return [
            row[1:]
            for table in self._tables
            if table.name == name
            for row in zip(
                table["coordination"], table["seed"], *(table[key] for key in table if key.startswith("_")), strict=True
            )
            if row[0] == self.coordination
        ]

    def data(self, label: str) -> _core.SideData:
        """The side as the comparison and the HTML report take it."""
        values = [encoded for _, encoded in self.rows("_run_values")]
        if len(values) != self.runs:
            raise ValueError("this sweep was saved by an earlier version of kraftsim; run it again")
        return self.scenario._checked, self.coordination, label, values

    def caveat_rows(self) -> list[tuple[Any, ...]]:
        """The rows of `_caveats`. A sweep pickled by an earlier version lacks the column `_general_text`."""
        is_current = all("_general_text" in table for table in self._tables if table.name == "_caveats")
        return [row if is_current else (*row[:3], "", *row[3:]) for row in self.rows("_caveats")]

    def engine_notes(self, label: str) -> list[str]:
        """The Kafka releases that ran and the known bugs that they triggered. Empty for native runs."""
        rows = [row for row in self.rows("_engines") if row[2]]
        engines = dict.fromkeys(f"{label}: engine {engine}, Kafka {release}" for _, engine, release, _ in rows)
        bugs = Counter(name for *_, names in rows for name in names.split())
        return [*engines, *(f"{label}: known Kafka bug {bug} in {n} of {self.runs} runs" for bug, n in bugs.items())]

    def different_roles(self, name: str, other: Side, other_name: str) -> list[str]:
        """A sentence for each fault that hits different roles on the other side."""
        return _core.different_roles(
            self.scenario._checked, name, self.rows("_roles"), other_name, other.rows("_roles")
        )

    def expectations(self) -> list[Expectation]:
        """The results of the expectations over the sweep."""
        rows = self.rows("_expectation_samples")
        return [
            Expectation(self.coordination, self._settings, held, observed, bound, f"{self.label}: {text}")
            for held, observed, bound, text in _core.judge_sweep(
                self.scenario._checked, self.coordination, rows, self._complete
            )
        ]

    def worst_seed(self, expectation: int) -> int | None:
        """The seed with the largest sample for one of `expectations`."""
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


def caveats(sides: Iterable[tuple[str, Side]]) -> list[str]:
    """Lost data first, then what is not modelled. Each side comes with its label."""
    return _core.caveats([(label, side.runs, side.caveat_rows()) for label, side in sides])


def engine_notes(sides: Iterable[tuple[str, Side]]) -> list[str]:
    """The notes of all sides, each of which comes with its label."""
    return [note for label, side in sides for note in side.engine_notes(label)]


def different_roles(sides: Iterable[Side]) -> list[str]:
    """Each side against the first one of its grid point."""
    first: dict[int, Side] = {}
    texts: list[str] = []
    for side in sides:
        baseline = first.setdefault(side.point, side)
        texts += baseline.different_roles(baseline.title, side, side.title)
    return list(dict.fromkeys(texts))
