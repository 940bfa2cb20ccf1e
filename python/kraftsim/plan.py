"""What a sweep consists of: points of a grid, and the seeds with which each is run."""
from __future__ import annotations

import json
import re
import numbers
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from . import _core
from .arguments import plain
from .scenarios import Scenario
from .tables import Table

Grid = Mapping[str, Iterable[Any]]
Stretch = tuple[int, int]  # of consecutive seeds, both included


class Point(NamedTuple):
    """One choice of values."""

    scenario: Scenario          #: with these values
    settings: dict[str, Any]    #: by JSON pointer
    labels: dict[str, Any]      #: the same by the names of their columns


class Gap(NamedTuple):
    """Runs that are still to be made: some seeds of one point, by their places."""

    point: int
    first: int
    last: int  #: the one after the last


class Plan:
    """Every run of a sweep, each with its place: the number of its point, and that of its seed within it."""

    simulator = ""  #: identifies the simulator that makes the runs; empty in a plan that an earlier release pickled

    def __init__(self, scenario: Scenario, grid: Grid | None, seeds: Iterable[int] | str, coordination: str | None) -> None:
        self.scenario, self.coordination = scenario, coordination
        self.simulator = _core.SIMULATOR
        self.grid = {pointer: plain(list(values)) if isinstance(values, Iterable) else []
                     for pointer, values in (grid or {}).items()}
        for pointer, values in self.grid.items():
            if isinstance(grid[pointer], (str, Mapping)) or not values:
                raise ValueError(f"grid {pointer}: expected a list of values such as [3, 5], got {grid[pointer]!r}")
        self.stretches = list(stretches(seeds))
        self.seeds = sum(last - first + 1 for first, last in self.stretches)
        if not self.seeds:
            raise ValueError(f"seeds: expected at least one seed, got {seeds!r}")
        names = _core.column_names(list(self.grid))
        self.points = []
        for indices in _core.grid_indices([len(values) for values in self.grid.values()]):
            choice = [values[index] for values, index in zip(self.grid.values(), indices)]
            settings = dict(zip(self.grid, choice))
            self.points.append(Point(scenario.with_(settings) if settings else scenario, settings,
                                     dict(zip(names, choice))))

    def gaps(self) -> list[Gap]:
        """Everything."""
        return [Gap(point, 0, self.seeds) for point in range(len(self.points))]

    def runs(self, gap: Gap) -> int:
        """How many they are: one per seed and coordination."""
        return (gap.last - gap.first) * (1 if self.coordination else len(self.points[gap.point].scenario.coordination))

    def shard(self, number: int, of: int) -> list[Gap]:
        """One of so many parts that are as equal as can be."""
        if not 1 <= number <= of:
            raise ValueError(f"shard: expected (i, n) with i from 1 to n, got ({number}, {of})")
        return [Gap(*gap) for gap in _core.shard(len(self.points), self.seeds, number, of)]

    def upto(self, seeds: int) -> Plan:
        """The same with the first so many seeds."""
        return Plan(self.scenario, self.grid, [seed for low, high in self.some(Gap(0, 0, seeds))
                                               for seed in range(low, high + 1)], self.coordination)

    def some(self, gap: Gap) -> list[Stretch]:
        """Its seeds."""
        some = []
        place = 0
        for low, high in self.stretches:
            count = high - low + 1
            begin, end = max(gap.first - place, 0), min(gap.last - place, count)
            if begin < end:
                some.append((low + begin, low + end - 1))
            place += count
        return some

    def labelled(self, point: int, frames: list[tuple[str, str, list[_core.Column]]]) -> list[Table]:
        """Tables in which every row says to which point it belongs."""
        def label(pointer: str, name: str, rows: int) -> _core.Column:
            values = self.grid[pointer]
            value = self.points[point].settings[pointer]
            if not all(type(one) is int for one in values) and not isinstance(value, str):
                value = json.dumps(value)
            return _core.column(name, "", f"the scenario's {pointer}", [value], rows)

        tables = []
        for name, what, columns in frames:
            labels = [label(pointer, column, len(columns[0])) for pointer, column in
                      zip(self.grid, self.points[point].labels)]
            tables.append(Table(name, what, labels + columns))
        return tables

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Plan) and self.stretches == other.stretches and self._same_question(other)

    def goes_on_from(self, other: Plan) -> bool:
        """The other one's runs stand in the same places of this one."""
        return self._same_question(other) and self.some(Gap(0, 0, other.seeds)) == other.stretches

    def expect_same_simulator(self, other: Plan) -> None:
        """Raises ValueError unless the runs of both may be mixed."""
        if self.simulator != other.simulator:
            raise ValueError("cannot combine runs from different versions of the simulator")

    def _same_question(self, other: Plan) -> bool:
        return (self.grid == other.grid and self.coordination == other.coordination
                and self.scenario == other.scenario)


def stretches(seeds: Iterable[int] | str) -> Iterator[Stretch]:
    """The seeds in their order, as stretches of consecutive ones."""
    if isinstance(seeds, str):
        said = re.fullmatch(r"(\d+)(?:-(\d+))?", seeds)
        if not said:
            raise ValueError(f"seeds: expected a number or a range such as \"1-100\", got '{seeds}'")
        seeds = range(int(said[1]), int(said[2] or said[1]) + 1)
    if isinstance(seeds, range) and seeds.step == 1 and seeds:
        yield checked(seeds[0]), checked(seeds[-1])
        return
    first = last = None
    for seed in map(checked, seeds):
        if first is None:
            first = seed
        elif seed != last + 1:
            yield first, last
            first = seed
        last = seed
    if first is not None:
        yield first, last


def checked(seed: int) -> int:
    """The seed. Raises ValueError for one out of range."""
    if not isinstance(seed, numbers.Integral):
        raise TypeError(f"seed: expected an integer, got {seed!r}")
    if not 0 <= seed < 2**64:
        raise ValueError(f"seed: expected 0 to 2**64 - 1, got {seed}")
    return seed
