"""What a sweep consists of: points of a grid, and the seeds with which each is run."""
from __future__ import annotations

import copy
import json
import re
import numbers
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from . import _core
from .arguments import plain
from .scenarios import Scenario, saved_scenario
from .tables import Table, beside_parameters

Grid = Mapping[str, Iterable[Any]]
Stretch = tuple[int, int]  # of consecutive seeds, both included

# Neither list may grow: that would take a name from programs that use it.
_RESERVED = ("coordination", "seed", "verdict", "digest")  # not available to a function's arguments
_FORMER_NAMES = ("rack", "partition")  # last segments that named a pointer's column up to release 0.4.0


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


class Part(NamedTuple):
    """A gap that is filled."""

    gap: Gap
    tables: list[Table]


class Plan:
    """Every run of a sweep, each with its place: the number of its point, and that of its seed within it."""

    simulator = ""  #: identifies the simulator that makes the runs; empty in a plan that an earlier release pickled
    shuffle_ties = False
    recorded_by = ""  #: the build that saved the runs, if its simulator is not this one
    not_recorded: Sequence[str] = ()  #: the metrics and columns that this build did not save

    def __init__(self, scenario: Scenario | Callable[..., Scenario], grid: Grid | None, seeds: Iterable[int] | str,
                 coordination: str | None, shuffle_ties: bool = False) -> None:
        """A function gets the values of each point as keyword arguments."""
        self.coordination, self.shuffle_ties = coordination, shuffle_ties
        self.simulator = _core.SIMULATOR
        given: dict[str, list[Any]] = {}
        for name, values in (grid or {}).items():
            key = name if callable(scenario) else _core.setting_pointers(name, "grid")[0]
            if key in given:
                raise ValueError(f"grid {name}: expected each parameter once, got {key} twice")
            given[key] = list(values) if isinstance(values, Iterable) else []
            if isinstance(values, (str, Mapping)) or not given[key]:
                raise ValueError(f"grid {name}: expected a list of values such as [3, 5], got {values!r}")
        self.grid = plain(given)
        self._use_seeds(seeds)
        names = _argument_columns(list(given)) if callable(scenario) else _core.column_names(list(given))
        self.points = []
        for indices in _core.grid_indices([len(values) for values in given.values()]):
            settings = {key: self.grid[key][index] for key, index in zip(given, indices)}
            if callable(scenario):
                chosen = scenario(**{key: given[key][index] for key, index in zip(given, indices)})
            else:
                chosen = scenario.with_(dict(zip(grid or {}, settings.values()))) if settings else scenario
            self.points.append(Point(chosen, settings, dict(zip(names, settings.values()))))
        self.scenario = self.points[0].scenario if callable(scenario) else scenario

    @staticmethod
    def saved(core: _core.SweepSearch, header: Mapping[str, Any]) -> Plan:
        """The plan of a results file."""
        plan = Plan.__new__(Plan)
        base, sources, grid, plan.coordination, plan.shuffle_ties, plan.stretches = core.plan
        plan.seeds = _count(plan.stretches)
        plan.simulator = header.get("simulator", header["kraftsim"])
        plan.recorded_by, plan.not_recorded = core.recorded_by, core.not_recorded
        plan.grid = {key: [json.loads(value) for value in values] for key, values in grid}
        keys = list(plan.grid)
        names = _core.column_names(keys) if all(key.startswith("/") for key in keys) else keys
        plan.points = []
        for source, indices in zip(sources, _core.grid_indices([len(values) for values in plan.grid.values()])):
            values = [plan.grid[key][index] for key, index in zip(keys, indices)]
            scenario = saved_scenario(source, plan.coordination)
            plan.points.append(Point(scenario, dict(zip(keys, values)), dict(zip(names, values))))
        try:
            plan.scenario = saved_scenario(base, plan.coordination)
        except ValueError:  # only the values of the grid complete it
            plan.scenario = plan.points[0].scenario
        return plan

    def search(self, options: dict[str, list[str]]) -> _core.SweepSearch:
        """The sweep in the compiled module, without runs."""
        grid = [(key, [_as_option(value) for value in values]) for key, values in self.grid.items()]
        sources = [point.scenario._source for point in self.points]
        return _core.SweepSearch(
            (self.scenario._source, sources, grid, self.coordination, self.shuffle_ties, self.stretches),
            [point.scenario._checked for point in self.points], options)

    def expect_ascending_seeds(self) -> None:
        """Raises ValueError unless the seeds are as a results file has them."""
        if any(earlier[1] >= later[0] for earlier, later in zip(self.stretches, self.stretches[1:])):
            raise ValueError("seeds: expected ascending seeds without repetition, because a results file has no order")

    def _use_seeds(self, seeds: Iterable[int] | str) -> None:
        self.stretches = list(stretches(seeds))
        self.seeds = _count(self.stretches)
        if not self.seeds:
            raise ValueError(f"seeds: expected at least one seed, got {seeds!r}")

    def filters(self, where: Mapping[str, Any]) -> dict[str, Any]:
        """Keyword arguments as values of columns: `for_` names the column "for", and a timedelta is its text."""
        labels = self.points[0].labels
        columns = {f"{name}_": name for name in labels} | self.aliases() | {name: name for name in labels}
        values = dict(zip(labels, self.grid.values()))
        chosen = {columns.get(name, name): plain(value) for name, value in where.items()}
        for name in chosen.keys() & values.keys():
            as_in_grid = next((one for one in values[name] if one == chosen[name]), chosen[name])  # 1 may be 1.0 there
            chosen[name] = _label(as_in_grid, values[name])
        return chosen

    def aliases(self) -> dict[str, str]:
        """The columns of grid parameters, by the other name that an earlier release gave them."""
        labels = self.points[0].labels
        ending = {name: [label for label in labels if label.rpartition("/")[2] == name] for name in _FORMER_NAMES}
        return {name: found[0] for name, found in ending.items() if len(found) == 1 and name not in labels}

    def gaps(self) -> list[Gap]:
        """Everything."""
        return [Gap(point, 0, self.seeds) for point in range(len(self.points))]

    def runs(self, gap: Gap) -> int:
        """How many they are: one per seed and coordination."""
        return (gap.last - gap.first) * (1 if self.coordination else len(self.points[gap.point].scenario.coordination))

    def upto(self, seeds: int) -> Plan:
        """The same with the first so many seeds."""
        shorter = copy.copy(self)
        shorter.stretches, shorter.seeds = self.some(Gap(0, 0, seeds)), seeds
        return shorter

    def only(self, gap: Gap) -> Plan:
        """A plan of just these runs, without a grid."""
        part = copy.copy(self)
        part.scenario, part.grid = self.points[gap.point].scenario, {}
        part.points = [Point(part.scenario, {}, {})]
        part.stretches, part.seeds = self.some(gap), gap.last - gap.first
        return part

    def some(self, gap: Gap) -> list[Stretch]:
        """Its seeds."""
        return _core.seeds_of(gap, self.stretches)

    def labelled(self, point: int, frames: list[tuple[str, str, list[_core.Column]]]) -> list[Table]:
        """The frames as tables. The public ones start with the values of the grid point."""
        def label(pointer: str, name: str, rows: int) -> _core.Column:
            value = _label(self.points[point].settings[pointer], self.grid[pointer])
            return _core.column(name, "", f"the scenario's {pointer}", [value], rows)

        tables = []
        for name, what, columns in frames:
            parameters = [] if name.startswith("_") else list(self.points[point].labels)
            labels = [label(pointer, column, len(columns[0])) for pointer, column in zip(self.grid, parameters)]
            tables.append(Table(name, what, labels + beside_parameters(name, columns, parameters)))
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
        return self.grid == other.grid and self.shuffle_ties == other.shuffle_ties and self._runs() == other._runs()

    def _runs(self) -> list[tuple[Any, ...]]:
        """What determines the runs of each point, however its scenario is written."""
        return [(one._checked.value_hash, one._home, (self.coordination,) if self.coordination else one.coordination)
                for one, *_ in self.points]


def _as_option(value: Any) -> str:
    """As `--grid` takes it: JSON, but a string has no quotes unless it would then be another value."""
    if isinstance(value, str):
        try:
            json.loads(value)
        except ValueError:
            return value
    return json.dumps(value, default=repr)


def _label(value: Any, values: list[Any]) -> Any:
    """A grid parameter's value in its column, which has texts unless all `values` are integers."""
    return value if isinstance(value, str) or all(type(one) is int for one in values) else json.dumps(value)


def _count(ranges: Iterable[Stretch]) -> int:
    return sum(last - first + 1 for first, last in ranges)


def expect_grid_replaces_nothing(grid: Grid, settings: list[str]) -> None:
    """Raises ValueError if a parameter would silently replace one of these pointers, or another parameter."""
    axes = [pointer for name in grid for pointer in _core.setting_pointers(name, "grid")]
    try:
        _core.expect_none_replaced(settings, axes)
    except ValueError as error:
        raise ValueError(f"grid: {error}; do not also set it with with_() or another argument") from None


def _argument_columns(names: list[str]) -> list[str]:
    for name in names:
        if name in _RESERVED:
            raise ValueError(f"grid {name}: expected an argument name other than {', '.join(_RESERVED)}")
    return names


def stretches(seeds: Iterable[int] | str) -> Iterator[Stretch]:
    """The seeds in their order, as stretches of consecutive ones."""
    if isinstance(seeds, str):
        parts = [re.fullmatch(r"(\d+)(?:-(\d+))?", part.strip()) for part in seeds.split(",")]
        if not all(parts):
            raise ValueError(f"seeds: expected a number or a range such as \"1-100\", got '{seeds}'")
        ranges = [range(int(said[1]), int(said[2] or said[1]) + 1) for said in parts if said]
        if len(ranges) > 1 and not all(ranges):
            raise ValueError(f"seeds: expected ranges in ascending order, got '{seeds}'")
        seeds = ranges[0] if len(ranges) == 1 else sorted({seed for some in ranges for seed in some})
    if isinstance(seeds, numbers.Integral):
        raise TypeError(f'seeds: expected a range such as "1-{seeds}" or a list such as [{seeds}], got {seeds}')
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


def seed_ranges(seeds: Iterable[int] | str, most: int | None = None) -> list[Stretch]:
    """The ranges of consecutive seeds. Raises ValueError if there are no seeds, or more than `most`."""
    ranges = list(stretches(seeds))
    count = _count(ranges)
    if most is not None and not 1 <= count <= most:
        raise ValueError(f"seeds: expected 1 to {most} seeds, got {count}")
    if not count:
        raise ValueError(f"seeds: expected at least one seed, got {seeds!r}")
    return ranges


def checked(seed: int) -> int:
    """The seed. Raises ValueError for one out of range."""
    if not isinstance(seed, numbers.Integral):
        raise TypeError(f"seed: expected an integer, got {seed!r}")
    if not 0 <= seed < 2**64:
        raise ValueError(f"seed: expected 0 to 2**64 - 1, got {seed}")
    return seed
