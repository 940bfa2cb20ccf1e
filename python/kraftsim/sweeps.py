"""The results of sweeps: tables of many runs, and how parts of a sweep are merged."""
from __future__ import annotations

import json
import math
from collections.abc import Iterable, Mapping
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, NamedTuple

from . import _core, deprecated, grid, precision, sides
from .bounds import Observed, at_least_name, observed, warn_of_lower_bounds
from .plan import Gap, Plan
from .precision import Interval
from .results import Shown
from .scenarios import Scenario
from .sides import Expectation
from .tables import Column, Table, Timeline, together

if TYPE_CHECKING:
    from matplotlib.axes import Axes


class Unfinished(RuntimeError):
    """The executor failed. `result` is a sweep with the runs that were done by then."""

    def __init__(self, text: str, result: Sweep) -> None:
        super().__init__(text, result)
        self.result = result

    def __str__(self) -> str:
        return str(self.args[0])


class Part(NamedTuple):
    """A gap that is filled."""

    gap: Gap
    tables: list[Table]


class Sweep:
    """The results of many runs, as tables. Rows are sorted by the grid's values, then by seed, then by coordination. To
    see one of the runs in full, give its scenario and seed to `kraftsim.run`.

        sweep.runs, sweep.failovers, sweep.timeline     tables, with a column for each value that a grid varies
        sweep.samples("controller_failover")            every value of a metric
        sweep.interval("controller_failover", 0.99)     a quantile with its confidence interval
    """

    def __init__(self, plan: Plan, parts: Iterable[Part], reached: bool | None = None) -> None:
        self.plan = plan
        self.parts = _joined(parts)
        #: whether the wanted precision was reached; None: `until` was not given
        self.reached = reached

    @property
    def scenario(self) -> Scenario:
        """The scenario, without the values of the grid."""
        return self.plan.scenario

    @property
    def grid(self) -> dict[str, list[Any]]:
        """The values that were tried, by JSON pointer."""
        return self.plan.grid

    @cached_property
    def timeline(self) -> Timeline:
        """All tables."""
        parts = [part.tables for part in self.parts]
        if not parts:
            nothing, _ = _core.sweep(self.scenario._checked, [], 1, None, None)
            parts = [self.plan.labelled(0, nothing)]
        timeline = Timeline(together(tables) for tables in zip(*parts) if not tables[0].name.startswith("_"))
        if "run" not in timeline.failovers:
            timeline.failovers._deprecated = {"run": partial(deprecated.failover_runs, self)}
        return timeline

    @property
    def runs(self) -> Table:
        """One row per run: verdict, digest, and every metric that has one value per run."""
        return self.timeline.runs

    @property
    def failovers(self) -> Table:
        """One row per failover. A phase is the time from the fault until it was reached; missing if it never was."""
        return self.timeline.failovers

    def samples(self, metric: str, **where: Any) -> Column:
        """Every value of a metric (`kraftsim.metrics`). where: as for `interval`; by default all runs, whatever their
        coordination and grid point. Warns if some are only lower bounds. Raises KeyError for an unknown metric."""
        if not where:
            return self.timeline.samples(metric)
        table = self.timeline.table_of(metric)
        rows = [row for run in self._by_run(table, range(table.rows), where).values() for row in run]
        chosen = {name: _core.column(name, column.unit, column.what, [column[row] for row in rows])
                  for name, column in table.items() if name in (metric, at_least_name(metric))}
        warn_of_lower_bounds(chosen, metric, stacklevel=2)
        return chosen[metric].drop_missing()

    @property
    def expectations(self) -> list[Expectation]:
        """The results of the expectations with `"over": "sweep"`. `kraftsim.check` fails unless all of them passed."""
        return [result for side in sides.sides_of(self) for result in side.expectations()]

    @property
    def caveats(self) -> list[str]:
        """Sentences on lost records or metadata, then on behaviour that the runs depend on and the model lacks."""
        return sides.caveats((side.label, side) for side in sides.sides_of(self))

    @property
    def different_roles(self) -> list[str]:
        """A sentence for each fault that hits different roles in the metadata modes, so that they are not comparable."""
        return sides.different_roles(sides.sides_of(self))

    def column(self, metric: str) -> Column:
        """Deprecated: use `samples`."""
        return deprecated.column(self.timeline, metric)

    @property
    def batches(self) -> Table:
        """Deprecated: use `timeline.commits`."""
        return deprecated.batches(self)

    @property
    def operations(self) -> Table:
        """Deprecated: use `timeline.operations`."""
        return deprecated.operations(self)

    @property
    def digest(self) -> str:
        """16 hex digits computed from all runs: equal for equal sweeps, however the work was divided, and equal to what
        `kraftsim sweep` prints."""
        runs: dict[tuple[Any, ...], list[tuple[int, str]]] = {}
        for *side, coordination, seed, digest in zip(*(self.runs[name] for name in self.plan.points[0].labels),
                                                     *(self.runs[name] for name in ("coordination", "seed", "digest"))):
            runs.setdefault((*side, coordination), []).append((seed, digest))
        return _core.digest([[digest for _, digest in sorted(side)] for side in runs.values()])

    @property
    def missing(self) -> list[tuple[dict[str, Any], list[range]]]:
        """The runs that an interrupted sweep or a shard does not have: pairs of the grid's values and the seeds."""
        return [(self.plan.points[gap.point].settings, [range(low, high + 1) for low, high in self.plan.some(gap)])
                for gap in self.gaps()]

    def missing_text(self) -> str:
        """The same for people: "seeds 57-64 and 90-100 with count=5"."""
        texts = []
        for settings, seeds in self.missing[:5]:
            ranges = [f"{some[0]}-{some[-1]}" if len(some) > 1 else f"{some[0]}" for some in seeds[:5]]
            values = ", ".join(f"{pointer} = {json.dumps(value)}" for pointer, value in settings.items())
            texts.append(f"seeds {', '.join(ranges)}{' ...' * (len(seeds) > 5)}{' with ' * bool(values)}{values}")
        return "; ".join(texts) + " ..." * (len(self.missing) > 5)

    def gaps(self, within: list[Gap] | None = None) -> list[Gap]:
        """What no part has; of these, if they are given."""
        gaps = []
        for gap in self.plan.gaps() if within is None else within:
            place = gap.first
            for part in self.parts:
                if part.gap.point != gap.point or part.gap.last <= place:
                    continue
                gaps.append(Gap(gap.point, place, min(part.gap.first, gap.last)))
                place = part.gap.last
            gaps.append(Gap(gap.point, place, gap.last))
        return [gap for gap in gaps if gap.first < gap.last]

    def interval(self, metric: str, quantile: float = 0.5, **where: Any) -> Interval:
        """A quantile of a metric, with its 95 % confidence interval.

        where: which runs to use: `coordination="kraft"`, or a value of the grid by its column, `count=5`; by default all.

        The interval allows for values of the same run being similar. A bound is None if there are too few runs for it.
        If outages that had not ended could raise the quantile, `lower_bound` of the result is True and `high` is None.
        Raises KeyError for an unknown metric, ValueError for a value that the grid does not have.
        """
        return precision.observed_interval(list(self.observed_by_run(metric, where).values()), quantile)

    def seeds_for(self, metric: str, within: float = 0.05, quantile: float = 0.5, **where: Any) -> int | None:
        """Estimates how many seeds are needed to know a quantile this well.

        within: how far the bounds of its 95 % interval may be from it: 0.05 is 5 %. The estimate is made from the runs
        of this sweep, so it is rough if they are few. None: they are too few for an estimate, or the quantile is
        only a lower bound.
        """
        runs = self.observed_by_run(metric, where)
        if precision.observed_interval(list(runs.values()), quantile).lower_bound:
            return None
        needed = _core.runs_for_precision(list(runs.values()), quantile, within, 0.05)
        return None if needed is None else math.ceil(needed / len({key[:-1] for key in runs}))

    def by_side(self, metric: str) -> list[list[list[int]]]:
        """The values of a metric, a list per run, for each coordination and point; without coordinations that never have
        one."""
        return _by_side(self.by_run(metric))

    def observed_by_side(self, metric: str) -> list[list[list[Observed]]]:
        """The same with lower bounds, as `observed_by_run` has them."""
        return _by_side(self.observed_by_run(metric))

    def by_run(self, metric: str, where: Mapping[str, Any] = {}) -> dict[tuple[Any, ...], list[int]]:
        """The values of a metric by labels, coordination and seed, also for runs that have none."""
        table = self.timeline.table_of(metric)
        return self._by_run(table, table[metric], where)

    def observed_by_run(self, metric: str, where: Mapping[str, Any] = {}) -> dict[tuple[Any, ...], list[Observed]]:
        """The same as pairs (value, open), with the waits that had not ended. If `open`, the value is a lower bound."""
        table = self.timeline.table_of(metric)
        return self._by_run(table, observed(table, metric), where)

    def _by_run(self, table: Table, values: Iterable[Any], where: Mapping[str, Any]) -> dict[tuple[Any, ...], list[Any]]:
        names = [*self.plan.points[0].labels, "coordination", "seed"]
        for name in where:
            if name not in names[:-1]:
                raise KeyError(f"'{name}'; this sweep has {', '.join(names[:-1])}")
            if where[name] not in (there := list(dict.fromkeys(self.runs[name]))):
                raise ValueError(f"{name} is {' or '.join(map(repr, there))} in this sweep, never {where[name]!r}")
        runs: dict[tuple[Any, ...], list[Any]] = {key: [] for key in zip(*(self.runs[name] for name in names))}
        for key, value in zip(zip(*(table[name] for name in names)), values):
            if value is not None:
                runs[key].append(value)
        return {key: values for key, values in runs.items()
                if all(key[names.index(name)] == value for name, value in where.items())}

    def plot(self, metric: str, *, ax: Axes | None = None, **where: Any) -> Axes:
        """Draws the distribution of a metric (`kraftsim.metrics`): a line for each coordination and each value of the grid.

        ax: the Matplotlib Axes to draw on; None: new ones, as wide as a column of a paper. where: which lines to draw:
        `coordination="kraft"`, or a value of the grid by its column; by default all.

        A line shows which share of the values is at most so large. It ends below 1 if some runs never got there;
        a quantile that is only a lower bound is written as "> 49.9 s". The dot is
        the median, the triangle the 99th percentile. The band holds the whole true line with 95 % confidence.

        Returns the Axes. Raises KeyError for an unknown metric; ValueError if there is nothing to draw, or too many lines
        to tell apart; ImportError if Matplotlib is not installed.
        """
        from .distributions import plot_sweep
        return plot_sweep(self, metric, ax, where)

    def to_html(self) -> str:
        """The sweep as one HTML page that needs nothing else: a dot for each run, and some runs to look into. Raises
        ValueError if there is no run."""
        if not self.runs.rows:
            raise ValueError("this sweep has no runs")
        found = [side for side in sides.sides_of(self) if side.runs]
        code = [f"kraftsim.run(sweep.scenario_at({side.first_row}), {{seed}}, coordination={side.coordination!r}).show()"
                for side in found]
        notes = [*self.caveats, *(result.text for result in self.expectations), *self.different_roles]
        return _core.sweep_page([side.data(side.label) for side in found], notes, code, None)

    def show(self, height: int = 700) -> Shown:
        """The page in a notebook's cell, so many pixels high."""
        return Shown(self.to_html(), height)

    def scenario_at(self, row: int) -> Scenario:
        """The scenario of a row of `runs`, with the grid's values in it: run it with the row's seed to see that run."""
        rows = [next(table.rows for table in part.tables if table.name == "runs") for part in self.parts]
        place = next(place for place in range(len(rows)) if row < sum(rows[:place + 1]))
        return self.plan.points[self.parts[place].gap.point].scenario

    def to_xarray(self) -> Any:
        """An xarray.Dataset. Its dimensions are the grid's pointers, the coordination and the seed.

        Its variables are the verdict and each metric; if a run has several values of a metric, their mean. A metric
        that is only a lower bound in some runs also has the variable `NAME_at_least`, which is NaN in the others. Raises
        ImportError if xarray is not installed.
        """
        return grid.to_xarray(self)

    def __len__(self) -> int:
        return self.runs.rows

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in self.__dict__.items() if name != "timeline"}

    def __repr__(self) -> str:
        held = list(self.runs["verdict"]).count("held")
        missing = sum(self.plan.runs(gap) for gap in self.gaps())
        of = f" of {len(self) + missing}" if missing else ""
        return "\n".join([
            *self.caveats, *(result.text for result in self.expectations),
            f"<sweep of {self.scenario.name}: {len(self)}{of} runs, {held} held, {self.failovers.rows} failovers>"])


def _by_side(runs: Mapping[tuple[Any, ...], list[Any]]) -> list[list[list[Any]]]:
    found: dict[tuple[Any, ...], list[list[Any]]] = {}
    having = {coordination for (*_, coordination, _), values in runs.items() if values}
    for (*side, _), values in runs.items():
        if side[-1] in having:
            found.setdefault(tuple(side), []).append(values)
    return list(found.values())


def _joined(parts: Iterable[Part]) -> list[Part]:
    """In order, and as few as can be. ValueError if two have the same runs."""
    groups: list[list[Part]] = []
    for part in sorted(parts, key=lambda part: part.gap):
        before = groups[-1][-1].gap if groups else None
        if before and before.point == part.gap.point and part.gap.first < before.last:
            raise ValueError("some runs are there twice")
        if before and before.point == part.gap.point and part.gap.first == before.last:
            groups[-1].append(part)
        else:
            groups.append([part])
    return [group[0] if len(group) == 1 else
            Part(Gap(group[0].gap.point, group[0].gap.first, group[-1].gap.last),
                 [together(tables) for tables in zip(*(part.tables for part in group))]) for group in groups]


def merge(sweeps: Iterable[Sweep]) -> Sweep:
    """Joins parts of one sweep: shards, or an interrupted sweep and its rest.

    `missing` of the result says which runs are still not there. Raises ValueError if they are parts of different sweeps, or
    if two of them have the same run.
    """
    sweeps = list(sweeps)
    if not sweeps:
        raise ValueError("nothing to merge")
    for sweep in sweeps[1:]:
        sweep.plan.expect_same_simulator(sweeps[0].plan)
        if sweep.plan != sweeps[0].plan:
            raise ValueError(f"{sweep!r} is no part of the same sweep as {sweeps[0]!r}: scenario, grid, coordination and "
                             "seeds must be the same")
    return Sweep(sweeps[0].plan, [part for sweep in sweeps for part in sweep.parts])
