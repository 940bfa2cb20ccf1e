"""The plan of a sweep or a comparison: its scenarios, and the seeds with which each runs."""
from __future__ import annotations

import dataclasses
import json
from collections.abc import Callable, Iterable, Mapping
from itertools import groupby
from typing import Any

from . import _core
from .arguments import plain
from .engine_choice import all_modes, engine_for
from .properties import Property
from .scenarios import Scenario
from .searching import run_here
from .seeds import Gap, Stretch

Grid = Mapping[str, Iterable[Any]]
Axes = list[tuple[str, list[str]]]  # each parameter, with its values as `--grid` takes them


@dataclasses.dataclass(frozen=True)
class Plan:
    """The `searching.Work` of a sweep, or with `variants` of a comparison."""

    base: Scenario
    points: list[Scenario]
    seeds: list[Stretch]
    coordination: str | None
    shuffle_ties: bool
    axes: Axes = dataclasses.field(default_factory=list)
    options: _core.Options = dataclasses.field(default_factory=dict)
    request: _core.Request = ("sweep", [], [])
    variants: list[tuple[str, list[str]]] | None = None  #: for each point, its name and the pointers that it varies
    stops_early: bool = False

    def open(self) -> _core.SweepSearch:
        plan = [one._source for one in self.points], self.axes, self.coordination, self.shuffle_ties, self.seeds
        subjects = [one._checked for one in self.points]
        if self.variants is None:
            return _core.SweepSearch(plan, subjects, self.options, self.request)
        return _core.SweepSearch(plan, subjects, self.options, self.request, self.variants, self.stops_early)

    def run(self, core: _core.Search, gaps: list[Gap], jobs: int, tell: Callable[[int], object] | None,
            checked: Property | None) -> None:
        planned = [all_modes(one, self.coordination) for one in self.points]
        for point in dict.fromkeys(gap.point for gap in gaps):
            with engine_for(planned[point]):
                pass  # an unavailable release fails before the first run
        for _, same_home in groupby(gaps, lambda gap: self.points[gap.point]._home):  # one is selected at a time
            some = list(same_home)
            with engine_for(*(planned[point] for point in dict.fromkeys(gap.point for gap in some))):
                run_here(core, some, jobs, tell)

    def part(self, unit: Gap) -> tuple[Plan, Gap, int]:
        scenario, seeds = self.points[unit.point], _core.seeds_of(unit, self.seeds)
        alone = Plan(scenario, [scenario], seeds, self.coordination, self.shuffle_ties)
        return alone, Gap(0, 0, unit.last - unit.first), unit.point


def grid_points(scenario: Scenario | Callable[..., Scenario], grid: Grid) -> tuple[list[Scenario], Axes]:
    """The scenario of each combination of values. A function gets them as keyword arguments."""
    given: dict[str, list[Any]] = {}
    for name, values in grid.items():
        key = name if callable(scenario) else _core.setting_pointers(name, "grid")[0]
        if key in given:
            raise ValueError(f"grid {name}: expected each parameter once, got {key} twice")
        given[key] = list(values) if isinstance(values, Iterable) else []
        if isinstance(values, (str, Mapping)) or not given[key]:
            raise ValueError(f"grid {name}: expected a list of values such as [3, 5], got {values!r}")
    points = []
    for indices in _core.grid_indices([len(values) for values in given.values()]):
        chosen = {name: values[index] for name, values, index in zip(grid, given.values(), indices)}
        points.append(scenario(**chosen) if callable(scenario) else scenario.with_(chosen) if chosen else scenario)
    return points, [(key, [_as_option(plain(value)) for value in values]) for key, values in given.items()]


def _as_option(value: Any) -> str:
    """As `--grid` takes it: JSON, but a string has no quotes unless it would then be another value."""
    if isinstance(value, str) and value and "," not in value:
        try:
            json.loads(value)
        except ValueError:
            return value
    return json.dumps(value, default=repr)


def expect_grid_replaces_nothing(grid: Grid, settings: list[str]) -> None:
    """Raises ValueError if a parameter would silently replace one of these pointers, or another parameter."""
    axes = [pointer for name in grid for pointer in _core.setting_pointers(name, "grid")]
    try:
        _core.expect_none_replaced(settings, axes)
    except ValueError as error:
        raise ValueError(f"grid: {error}; do not also set it with with_() or another argument") from None
