"""The results of sweeps, and merging of partial sweeps."""
from __future__ import annotations

import html
import json
import math
from collections.abc import Iterable, Mapping
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any

from . import _core, deprecated, grid, overview, precision, sides
from .bounds import Observed, at_least_name, warn_of_lower_bounds
from .engine_choice import engine_for, one_mode
from .entries import Counted, counted_rows
from .interface import Concluded
from .plan import Gap, Part, Plan, Stretch
from .precision import Interval
from .scenarios import Scenario
from .sides import Expectation
from .tables import Column, Table, Timeline, beside_parameters, renamed, together

if TYPE_CHECKING:
    from matplotlib.axes import Axes


class Sweep(Concluded):
    """The results of many runs, as tables.

        sweep.runs, sweep.failovers, sweep.timeline     tables, with a column for each grid parameter
        sweep.samples("controller_failover")            every value of a metric
        sweep.interval("controller_failover", 0.99)     a quantile with its confidence interval

    Rows are sorted by grid point, then seed, then metadata mode. To inspect one run in full, pass its scenario and seed
    to `kraftsim.run`.
    """

    max_inconclusive = 0.0  #: the fraction of runs that may be inconclusive

    def __init__(self, plan: Plan, parts: Iterable[Part], reached: bool | None = None,
                 max_inconclusive: float = 0) -> None:
        self.max_inconclusive = max_inconclusive
        self.plan = plan
        self.parts = _joined(parts)
        #: whether the target precision was reached; None if `until` was not given
        self.reached = reached

    @property
    def scenario(self) -> Scenario:
        """The base scenario, without the grid's values. If a function built the scenarios, the first of them."""
        return self.plan.scenario

    @property
    def grid(self) -> dict[str, list[Any]]:
        """The values of each grid parameter, by JSON pointer or by the name of the function's argument."""
        return self.plan.grid

    @cached_property
    def timeline(self) -> Timeline:
        """All tables of the sweep."""
        parts = [part.tables for part in self.parts]
        if not parts:
            parts = [self.plan.labelled(0, _core.empty_tables(self.scenario._checked))]
        by_name = {tables[0].name: tables for tables in zip(*parts)}
        public = {name: together(tables) for name, tables in by_name.items() if not name.startswith("_")}
        parameters = list(self.plan.points[0].labels)
        for name, table in public.items():
            added = [renamed(table[label], alias) for alias, label in self.plan.aliases().items() if alias not in table]
            aliases = [column.name for column in added]
            if name == "runs" and any(point.scenario.engine != "native" for point in self.plan.points):
                added = beside_parameters(name, _engine_columns(together(by_name["_engines"])), parameters) + added
            public[name] = Table(name, table.what, [*table.values(), *added])
            public[name]._parameters = parameters + aliases
        timeline = Timeline(public.values())
        if "run" not in timeline.failovers:
            timeline.failovers._deprecated = {"run": partial(deprecated.failover_runs, self)}
        return timeline

    @property
    def tables(self) -> Timeline:
        """The same as `timeline`."""
        return self.timeline

    def to_dict(self) -> dict[str, Any]:
        """Returns the output of `kraftsim sweep --format json`."""
        return json.loads(self._summaries.json(self._sides, self.plan.stretches, self.plan.recorded_by, self.reached))

    @property
    def runs(self) -> Table:
        """One row per run, with its verdict, digest and per-run metrics.

        A sweep on the Kafka engine also has the columns engine, engine_release and known_bugs.
        """
        return self.timeline.runs

    @property
    def failovers(self) -> Table:
        """One row per failover. A phase column holds the time from the fault to that phase, and is missing if the phase
        was not reached.
        """
        return self.timeline.failovers

    def samples(self, metric: str, **where: Any) -> Column:
        """Returns every value of a metric (see `kraftsim.metrics`).

        `where` filters the runs as for `interval`; by default all metadata modes, grid points and `clients` entries
        are pooled. Warns if some values are only lower bounds. Raises KeyError for an unknown metric.
        """
        if not where:
            return self.timeline.samples(metric)
        table = self.timeline.table_of(metric)
        entry, where = self._entry_filter(table, where)
        wanted = [row if not entry or table._results["entry"][row] == entry else None for row in range(table.rows)]
        rows = [row for run in self._by_run(table, wanted, where).values() for row in run]
        chosen = {name: _core.column(name, column.unit, column.what, [column[row] for row in rows])
                  for name, column in table._results.items() if name in (metric, at_least_name(metric))}
        warn_of_lower_bounds(chosen, metric, stacklevel=2)
        return chosen[metric].drop_missing()

    @cached_property
    def _sides(self) -> list[sides.Side]:
        return sides.sides_of(self)

    @cached_property
    def _summaries(self) -> _core.Sides:
        return _core.Sides(self._sides, self.max_inconclusive)

    def _expectations_of(self, number: int) -> list[Expectation]:
        side = self._sides[number]
        return [Expectation(side.coordination, side.settings, *result) for result in self._summaries.expectations(number)]

    @property
    def expectations(self) -> list[Expectation]:
        """The results of the expectations with `"over": "sweep"`. `kraftsim.check` fails unless all of them passed."""
        return [result for number in range(len(self._sides)) for result in self._expectations_of(number)]

    @property
    def _conclusion(self) -> dict[str, Any]:
        return json.loads(self._summaries.conclusion)

    @property
    def caveats(self) -> list[str]:
        """Warnings about lost records or metadata, then about behaviour that the runs depend on but is not modelled,
        then `different_roles`.
        """
        return self._summaries.caveats

    @property
    def warnings(self) -> list[str]:
        """The warnings of the scenario at every grid point, such as a timeout that is too short to work."""
        return list(dict.fromkeys(text for point in self.plan.points for text in point.scenario.warnings))

    @property
    def _engine_notes(self) -> list[str]:
        notes = [note for side in self._sides for note in side.engine_notes(side.label)]
        if build := self.plan.recorded_by:
            notes.append(f"These runs were recorded by kraftsim {build}. The simulator differs in this version, so "
                         "rerunning a seed may give a different result.")
        return notes

    @property
    def different_roles(self) -> list[str]:
        """A warning for each fault that affects different roles in the metadata modes, making them not comparable."""
        return self._summaries.different_roles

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
        """A hash of all runs, as 16 hex digits. It does not depend on how the work was distributed, and equals the
        digest that `kraftsim sweep` prints.
        """
        return self._summaries.digest

    @property
    def missing(self) -> list[tuple[dict[str, Any], list[range]]]:
        """The runs that an interrupted sweep or a shard lacks, as pairs of grid values and seed ranges."""
        return [(self.plan.points[gap.point].settings, [range(low, high + 1) for low, high in self.plan.some(gap)])
                for gap in self.gaps()]

    def missing_text(self) -> str:
        """Returns `missing` as text, such as "seeds 57-64, 90-100 with /cluster/controllers/count = 5"."""
        texts = []
        for settings, seeds in self.missing[:5]:
            ranges = [f"{some[0]}-{some[-1]}" if len(some) > 1 else f"{some[0]}" for some in seeds[:5]]
            values = ", ".join(f"{pointer} = {json.dumps(value)}" for pointer, value in settings.items())
            texts.append(f"seeds {', '.join(ranges)}{' ...' * (len(seeds) > 5)}{' with ' * bool(values)}{values}")
        return "; ".join(texts) + " ..." * (len(self.missing) > 5)

    def gaps(self, within: list[Gap] | None = None) -> list[Gap]:
        """Returns the ranges of planned runs that have no results, optionally restricted to `within`."""
        wanted = self.plan.gaps() if within is None else within
        return [Gap(*gap) for gap in _core.missing(wanted, [part.gap for part in self.parts])]

    def interval(self, metric: str, quantile: float = 0.5, **where: Any) -> Interval:
        """Returns a quantile of a metric with its 95 % confidence interval.

        `where` filters the runs by metadata mode (`coordination="kraft"`) or by grid column (`count=5`, `for_="8s"`).
        A trailing underscore also selects a parameter that is named like an argument (`quantile_=3`). By default all
        runs are used. `entry="orders"` selects one `clients` entry for a metric that each entry has, such as
        `produce_latency`. By default, the worst entry of each run counts.

        The interval accounts for correlation between values of the same run. A bound is None if there are too few runs.
        If unfinished outages could raise the quantile, the result's `lower_bound` is True and its `high` is None.
        Raises KeyError for an unknown metric, and ValueError for a value that is not in the grid.
        """
        return precision.observed_interval(list(self.observed_by_run(metric, where).values()), quantile)

    def seeds_for(self, metric: str, within: float = 0.05, quantile: float = 0.5, **where: Any) -> int | None:
        """Estimates the number of seeds needed to determine a quantile to a given precision.

        `within` is the maximum relative distance from the quantile to the bounds of its 95 % confidence interval; 0.05
        is 5 %. The estimate is based on this sweep, so it is rough if the sweep has few runs. Returns None if there are
        too few runs or the quantile is only a lower bound.
        """
        runs = self.observed_by_run(metric, where)
        if precision.observed_interval(list(runs.values()), quantile).lower_bound:
            return None
        needed = _core.runs_for_precision(list(runs.values()), quantile, within, 0.05)
        return None if needed is None else math.ceil(needed / len({key[:-1] for key in runs}))

    def by_side(self, metric: str) -> list[list[list[int]]]:
        """Returns the values of a metric as nested lists: one list per metadata mode and grid point, containing one
        list per run. Modes without any value are omitted.
        """
        return _by_side(self.by_run(metric))

    def observed_by_side(self, metric: str) -> list[list[list[Observed]]]:
        """Like `by_side`, but with the (value, open) pairs of `observed_by_run`."""
        return _by_side(self.observed_by_run(metric))

    def _observed_by_side(self, metric: str, seeds: list[Stretch]) -> list[list[list[Observed]]]:
        wanted = {seed for first, last in seeds for seed in range(first, last + 1)}
        return _by_side({key: values for key, values in self.observed_by_run(metric).items() if key[-1] in wanted})

    def by_run(self, metric: str, where: Mapping[str, Any] = {}) -> dict[tuple[Any, ...], list[int]]:
        """Returns the values of a metric for each run, keyed by grid values, metadata mode and seed. Runs without a
        value have an empty list.
        """
        runs = self._counted_by_run(metric, where)
        return {key: [value for value, _ in rows if value is not None] for key, rows in runs.items()}

    def observed_by_run(self, metric: str, where: Mapping[str, Any] = {}) -> dict[tuple[Any, ...], list[Observed]]:
        """Like `by_run`, but includes unfinished intervals. Each item is a pair (value, open); if `open` is true, the
        value is a lower bound.
        """
        runs = self._counted_by_run(metric, where)
        return {key: [sample for _, sample in rows if sample is not None] for key, rows in runs.items()}

    def _entry_filter(self, table: Table, where: Mapping[str, Any]) -> tuple[str, Mapping[str, Any]]:
        """The `clients` entry that `where` selects, or an empty string, and the other filters."""
        if "entry" not in where or "entry" not in table._results or "entry" in self.plan.points[0].labels:
            return "", where
        if (entry := str(where["entry"])) not in (there := list(dict.fromkeys(table._results["entry"]))):
            raise ValueError(f"entry: expected {' or '.join(map(repr, there)) or 'none'}, got {where['entry']!r}")
        return entry, {name: value for name, value in where.items() if name != "entry"}

    def _counted_rows(self, metric: str, entry: str = "") -> dict[int, Counted]:
        table = self.timeline.table_of(metric)
        runs = zip(*(table[name] for name in (*self.plan.points[0].labels, "coordination", "seed")))
        return counted_rows(table._results, metric, runs, entry)

    def _counted_by_run(self, metric: str, where: Mapping[str, Any]) -> dict[tuple[Any, ...], list[Counted]]:
        table = self.timeline.table_of(metric)
        entry, where = self._entry_filter(table, where)
        return self._by_run(table, map(self._counted_rows(metric, entry).get, range(table.rows)), where)

    def _by_run(self, table: Table, values: Iterable[Any], where: Mapping[str, Any]) -> dict[tuple[Any, ...], list[Any]]:
        names = [*self.plan.points[0].labels, "coordination", "seed"]
        where = self.plan.filters(where)
        for name in where:
            if name not in names[:-1]:
                raise KeyError(f"expected a filter on {' or '.join(names[:-1])}, got '{name}'")
            if where[name] not in (there := list(dict.fromkeys(self.runs[name]))):
                raise ValueError(f"{name}: expected {' or '.join(map(repr, there))}, got {where[name]!r}")
        runs: dict[tuple[Any, ...], list[Any]] = {key: [] for key in zip(*(self.runs[name] for name in names))}
        for key, value in zip(zip(*(table[name] for name in names)), values):
            if value is not None:
                runs[key].append(value)
        return {key: values for key, values in runs.items()
                if all(key[names.index(name)] == value for name, value in where.items())}

    def plot(self, metric: str | None = None, *, ax: Axes | None = None, **where: Any) -> Axes:
        """Plots the cumulative distribution of a metric, with one line per metadata mode and grid point.

        - metric: a name from `kraftsim.metrics`. Default: the first loss, outage or latency that varies among the runs.
        - ax: the Matplotlib Axes to draw on. Default: a new figure as wide as one column of a paper.
        - where: selects lines by metadata mode (`coordination="kraft"`) or by grid column. Default: all lines.

        The dot marks the median, the triangle marks the 99th percentile, and the shading is a 95 % confidence band for
        the whole distribution. With fewer than 50 runs, a bar shows the median's 95 % confidence interval instead. A
        line ends below 1 if some runs never reached the measured state. A quantile that is only a lower bound is labelled
        as in "> 49.9 s".

        Returns the Axes. Raises KeyError for an unknown metric, ValueError if there are no values or too many lines,
        and ImportError if Matplotlib is not installed.
        """
        from .distributions import plot_sweep
        metric = metric or self._summaries.varying_metric
        entry, others = self._entry_filter(self.timeline.table_of(metric), where)
        return plot_sweep(self, metric, ax, self.plan.filters(others), entry)

    def heatmap(self, metric: str, quantile: float = 0.5, *, ax: Axes | None = None, **where: Any) -> Axes:
        """Plots a quantile of a metric over a two-parameter grid, with one panel per metadata mode.

        Each cell has the value of `interval`, with ">" if it is a lower bound, and counts the runs that did not pass.
        `where` selects a mode, or fixes the other parameters of a larger grid. `ax` requires a single mode.

        Returns the first panel. Raises KeyError for an unknown metric, ValueError if there are no values or not two
        parameters, and ImportError if Matplotlib is not installed.
        """
        return overview.heat_map(self, metric, quantile, ax, self.plan.filters(where))

    def to_html(self) -> str:
        """Returns a self-contained HTML report that plots every run and embeds example runs. Raises ValueError if the
        sweep has no runs.
        """
        if not self.runs.rows:
            raise ValueError("this sweep has no runs")
        found = [side for side in self._sides if side.runs]
        for side in found:
            side.expect_values()
        code = [f"kraftsim.run(sweep.scenario_at({side.first_row}), {{seed}}, coordination={side.coordination!r}"
                f"{', shuffle_ties=True' * self.plan.shuffle_ties}).show()"
                for side in found]
        with engine_for(*(one_mode(side.scenario, side.coordination) for side in found)):
            return _core.sweep_page(_core.Sides(found, self.max_inconclusive), self._engine_notes, code, None,
                                    shuffle_ties=self.plan.shuffle_ties)

    def scenario_at(self, row: int) -> Scenario:
        """Returns the scenario for a row of `runs`, with its grid values applied. Running it with the row's seed and
        metadata mode reproduces that run.
        """
        rows = [next(table.rows for table in part.tables if table.name == "runs") for part in self.parts]
        place = next(place for place in range(len(rows)) if row < sum(rows[:place + 1]))
        return self.plan.points[self.parts[place].gap.point].scenario

    def to_xarray(self) -> Any:
        """Returns an xarray.Dataset whose dimensions are the grid parameters, the metadata mode and the seed.

        The variables are the verdict and the metrics. A metric with several values per run is averaged. A metric that
        is only a lower bound in some runs also has the variable `NAME_at_least`, which is NaN for the other runs.
        A metric with the name of a grid parameter is called `TABLE.NAME`, as in its table.
        Raises ImportError if xarray is not installed.
        """
        return grid.to_xarray(self)

    def __len__(self) -> int:
        return self.runs.rows

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in self.__dict__.items() if name not in ("timeline", "_sides", "_summaries")}

    def __repr__(self) -> str:
        held = list(self.runs["verdict"]).count("held")
        losses = self._summaries.passes_with_loss
        passed = f"passed ({losses})" if losses else "passed"
        missing = sum(self.plan.runs(gap) for gap in self.gaps())
        of = f" of {len(self) + missing}" if missing else ""
        lacking = self.plan.not_recorded
        return "\n".join([
            *self._engine_notes, *self.caveats, *(result.text for result in self.expectations),
            *[f"Not recorded by kraftsim {self.plan.recorded_by}: {', '.join(lacking)}."] * bool(lacking),
            *(f"Inconclusive: {reason}." for reason in self.reasons if reason.runs),
            f"<sweep of {self.scenario.name}: {len(self)}{of} runs, {held} {passed}, {self.failovers.rows} failovers>"])

    def _repr_html_(self) -> str:
        *notes, summary = repr(self).splitlines()
        texts = "".join(f"<p>{html.escape(note)}</p>" for note in [*notes, *self.warnings])
        table = overview.table_html(self, self._summaries.default_metrics)
        return f"<p><b>{html.escape(summary[1:-1])}</b></p>{texts}{table}"


def _engine_columns(engines: Table) -> list[Column]:
    columns = [("engine", "the engine's name, or mixed", [name or "native" for name in engines["_engine"]]),
               ("engine_release", "the release of the Kafka jars; empty for the native engine", [*engines["_release"]]),
               ("known_bugs", "the known Kafka bugs of the run, separated by spaces", [*engines["_known_bugs"]])]
    return [_core.column(name, "", what, values) for name, what, values in columns]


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
            raise ValueError("cannot merge sweeps that contain the same run")
        if before and before.point == part.gap.point and part.gap.first == before.last:
            groups[-1].append(part)
        else:
            groups.append([part])
    return [group[0] if len(group) == 1 else
            Part(Gap(group[0].gap.point, group[0].gap.first, group[-1].gap.last),
                 [together(tables) for tables in zip(*(part.tables for part in group))]) for group in groups]


def merge_sweeps(sweeps: list[Sweep], max_inconclusive: float | None) -> Sweep:
    """See `kraftsim.merge`."""
    for sweep in sweeps[1:]:
        sweep.plan.expect_same_simulator(sweeps[0].plan)
        if sweep.plan != sweeps[0].plan:
            raise ValueError("expected parts of one sweep, with the same scenario, grid, coordination and seeds, got "
                             f"{sweeps[0]!r} and {sweep!r}")
    first = sweeps[0]
    return Sweep(first.plan, [part for sweep in sweeps for part in sweep.parts], first.reached,
                 first.max_inconclusive if max_inconclusive is None else max_inconclusive)
