"""The results of sweeps, and what comparisons share with them. The compiled module holds the runs."""
from __future__ import annotations

import json
import math
from collections.abc import Mapping
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, NamedTuple

from . import _core, distributions, grid, grid_plot, overview
from ._core import Column
from .arguments import plain
from .bounds import Observed, at_least_name, warn_of_lower_bounds
from .engine_choice import engine_for, one_mode
from .precision import Interval, observed_interval
from .records import Record
from .request import input_of
from .scenarios import Scenario, saved_scenario
from .searching import Searched
from .seeds import stretches, without
from .tables import Table, Tables, known_metric

if TYPE_CHECKING:
    from matplotlib.axes import Axes


class Configuration(NamedTuple):
    """The runs of one metadata mode at one point of a grid, or of one variant."""

    number: int
    point: int
    coordination: str
    name: str
    seeds: list[int]
    parameters: dict[str, Any]  #: the values of the grid, by JSON pointer
    labels: dict[str, Any]      #: the same by name, as their columns have them
    key: tuple[Any, ...]        #: its values in the columns `ManyRuns._key_columns`


class ManyRuns(Searched):
    """The result of a sweep or a comparison."""

    #: a hash of all runs, as 16 hex digits. It does not depend on how the work was distributed, and equals the digest
    #: that the command prints.
    digest: str

    def __init__(self, core: _core.SweepSearch, wall_ns: int, scenarios: list[Scenario] | None = None) -> None:
        """`scenarios`: the base scenario, then that of each point. Default: read them from the header."""
        self._search, self._header, self._wall_ns = core, core.header, wall_ns
        self._scenarios = scenarios or _saved_scenarios(core)
        self._input = input_of(self.scenario.path, self.scenario._text)

    def __getstate__(self) -> dict[str, Any]:
        return super().__getstate__() | {"_search": self._lines()}

    def __setstate__(self, state: dict[str, Any]) -> None:
        core = _core.SweepSearch(state["_header"])
        core.start(1, 1, None, None)
        core.add_lines(state["_search"])
        while core.extend():  # repeats the interim analyses
            pass
        vars(self).update(state, _search=core)
        if self._was_stopped:
            core.stop(False)

    def _lines(self) -> list[str]:
        return self._search.lines()

    @cached_property
    def _json(self) -> str:  # type: ignore[override]
        return self._search.json(self._wall_ns)

    @cached_property
    def _pages(self) -> _core.Pages:  # type: ignore[override]
        return self._search.report(self._wall_ns)[2]

    @cached_property
    def tables(self) -> Tables:
        """The tables of a run with the rows of all runs, followed by the tables of the result's JSON."""
        catalogue = {name: partial(_table, self._search, name) for name in _core.run_table_names()}
        return Tables(self._kind, partial(self._search.json, self._wall_ns), catalogue)

    @property
    def scenario(self) -> Scenario:
        """The baseline, or the scenario without the grid's values. If a function built the scenarios, the first."""
        return self._scenarios[0]

    @property
    def max_inconclusive(self) -> float:
        """The fraction of runs that may be inconclusive."""
        return self._search.max_inconclusive

    @property
    def runs(self) -> Table:
        """One row per run, with its verdict, digest and per-run metrics."""
        return self.tables.runs

    @property
    def failovers(self) -> Table:
        """One row per failover. A phase column holds the time from the fault to that phase, and is missing if the phase
        was not reached.
        """
        return self.tables.failovers

    @cached_property
    def _configurations(self) -> list[Configuration]:
        points = [values for _, values in self._search.points]
        has_texts = {name for values in points for name, _, text in values if type(json.loads(text)) is not int}
        found = []
        for number, (point, mode, name, _, seeds) in enumerate(self._search.sides):
            values = {pointer: json.loads(text) for _, pointer, text in points[point]}
            labels = {key: text if key in has_texts and not isinstance(values[pointer], str) else values[pointer]
                      for key, pointer, text in points[point]}
            key = (*labels.values(), *[name] * (self._kind == "compare"), mode)
            found.append(Configuration(number, point, mode, name, seeds, values, labels, key))
        return found

    @property
    def _key_columns(self) -> list[str]:
        parameters = map(_core.parameter_column, self._configurations[0].labels)
        return [*parameters, *["configuration"] * (self._kind == "compare"), "coordination"]

    @cached_property
    def _shuffle_ties(self) -> bool:
        return bool(json.loads(self._header)["shuffle_ties"])

    def _scenario_of(self, configuration: Configuration) -> Scenario:
        return self._scenarios[1 + configuration.point]

    def _records(self) -> list[Record]:
        rows = zip(self._facts["configurations"], self._configurations, strict=True)
        return [Record(row | {"scenario": self._scenario_of(one)}) for row, one in rows]

    def _select(self, metric: str, where: Mapping[str, Any]) -> tuple[list[Configuration], str]:
        """The configurations that pass the filters, and the `clients` entry that they name or an empty string."""
        known_metric(metric)
        chosen, entry, names = self._configurations, "", list(self._configurations[0].labels)
        places = {f"{name}_": place for place, name in enumerate(names)}
        places |= {name: place for place, name in enumerate([*names, *self._key_columns[len(names):]])}
        for name, given in where.items():
            value = json.loads(json.dumps(plain(given), default=repr))
            if name in places:
                place = places[name]
                there = [one.key[place] for one in self._configurations]
                values = [[*one.parameters.values(), *one.key[len(names):]][place] for one in self._configurations]
                value = there[values.index(value)] if value in values else value
                chosen = [one for one in chosen if one.key[place] == value]
            elif name == "entry" and name in (table := self.tables.table_of(metric)):
                there, value = list(table[name]), (entry := str(given))
            else:
                raise KeyError(f"expected a filter on {' or '.join(list(places)[len(names):])}, got '{name}'")
            if value not in there:
                raise ValueError(f"{name}: expected {' or '.join(map(repr, dict.fromkeys(there))) or 'none'}, "
                                 f"got {value!r}")
        return chosen, entry

    def _observed(self, configuration: Configuration, metric: str, entry: str = "") -> list[list[Observed]]:
        """For each of its runs, the samples of the metric."""
        return self._search.observed(configuration.number, metric, entry)

    def samples(self, metric: str, **where: Any) -> Column:
        """Returns every value of a metric (see `kraftsim.metrics`).

        `where` filters the runs as for `interval`; by default all configurations and `clients` entries are pooled.
        Warns if some values are only lower bounds. Raises KeyError for an unknown metric.
        """
        if not where:
            return self.tables.samples(metric)
        (chosen, entry), table = self._select(metric, where), self.tables.table_of(metric)
        keys = {one.key for one in chosen}
        rows = [row for row, key in enumerate(zip(*(table[name] for name in self._key_columns)))
                if key in keys and (not entry or table["entry"][row] == entry)]
        columns = {name: _core.column(name, column.unit, column.description, [column[row] for row in rows])
                   for name, column in table.items() if name in (metric, at_least_name(metric))}
        warn_of_lower_bounds(columns, metric)
        return columns[metric].drop_missing()

    def interval(self, metric: str, quantile: float = 0.5, **where: Any) -> Interval:
        """Returns a quantile of a metric with its 95 % confidence interval.

        `where` filters the runs by metadata mode (`coordination="kraft"`), by grid parameter (`count=5`, `for_="8s"`),
        or in a comparison by name (`configuration="five"`). A trailing underscore also selects a parameter that is
        named like an argument (`quantile_=3`). By default all runs are used. `entry="orders"` selects one `clients`
        entry for a metric that each entry has, such as `produce_latency`. By default, each run's worst entry counts.

        The interval accounts for correlation between values of the same run. A bound is None if there are too few runs.
        If unfinished outages could raise the quantile, the result's `lower_bound` is True and its `high` is None.
        Raises KeyError for an unknown metric, and ValueError for a value that is not in the grid.
        """
        chosen, entry = self._select(metric, where)
        return observed_interval([run for one in chosen for run in self._observed(one, metric, entry)], quantile)

    def seeds_for(self, metric: str, within: float = 0.05, quantile: float = 0.5, **where: Any) -> int | None:
        """Estimates the number of seeds needed to determine a quantile to a given precision.

        `within` is the maximum relative distance from the quantile to the bounds of its 95 % confidence interval; 0.05
        is 5 %. The estimate is based on this sweep, so it is rough if the sweep has few runs. Returns None if there are
        too few runs or the quantile is only a lower bound.
        """
        chosen, entry = self._select(metric, where)
        runs = [run for one in chosen for run in self._observed(one, metric, entry)]
        if observed_interval(runs, quantile).lower_bound:
            return None
        needed = _core.runs_for_precision(runs, quantile, within, 0.05)
        return None if needed is None else math.ceil(needed / sum(bool(one.seeds) for one in chosen))

    def _expectations(self) -> list[tuple[Configuration, Record, int | None]]:
        """Each has the seed of the run with the largest sample."""
        names = ("coordination", "parameters", "passed", "observed_ns", "lower_bound", "text")
        return [(one, Record(dict(zip(names, (one.coordination, one.parameters, *found)))), seed)
                for one in self._configurations for *found, seed in self._search.expectations(one.number)]

    @property
    def expectations(self) -> list[Record]:
        """The results of the expectations with `"over": "sweep"`. `kraftsim.check` fails unless all of them passed.

        Each has coordination, parameters, passed (None if that is inconclusive), observed_ns, lower_bound and text.
        """
        return [result for _, result, _ in self._expectations()]

    @property
    def warnings(self) -> list[str]:
        """The warnings of every scenario that ran, such as a timeout that is too short to work."""
        return list(dict.fromkeys(text for scenario in self._scenarios[1:] for text in scenario.warnings))

    @property
    def different_roles(self) -> list[str]:
        """A warning for each fault that affects different roles in the configurations, such as a dedicated controller
        in one and a broker in the other. They are then not comparable.
        """
        return [row["text"] for row in self._facts["different_roles"]]

    @property
    def missing(self) -> list[tuple[dict[str, Any], list[range]]]:
        """The runs that an interrupted result or a shard lacks, as pairs of grid values and seed ranges. For a
        comparison, the first of each pair is `{"configuration": NAME}`.
        """
        groups: dict[int, list[Configuration]] = {}
        for one in self._configurations:
            groups.setdefault(one.number if self._kind == "compare" else one.point, []).append(one)
        found = []
        for first, *others in groups.values():
            done = sorted(set(first.seeds).intersection(*(one.seeds for one in others)))
            if seeds := list(without(stretches(self._facts["seeds"]), done)):
                found.append(({"configuration": first.name} if self._kind == "compare" else first.parameters, seeds))
        return found

    def _missing_text(self) -> str:
        """Such as "seeds 57-64, 90-100 with /cluster/controllers/count = 5"."""
        texts, missing = [], self.missing
        for settings, seeds in missing[:5]:
            ranges = [f"{some[0]}-{some[-1]}" if some[-1] > some[0] else f"{some[0]}" for some in seeds[:5]]
            values = ", ".join(f"{pointer} = {json.dumps(value)}" for pointer, value in settings.items())
            texts.append(f"seeds {', '.join(ranges)}{' ...' * (len(seeds) > 5)}{' with ' * bool(values)}{values}")
        return "; ".join(texts) + " ..." * (len(missing) > 5)

    def plot(self, metric: str | None = None, *, ax: Axes | None = None, **where: Any) -> Axes:
        """Plots the cumulative distribution of a metric, with one line per configuration.

        - metric: a name from `kraftsim.metrics`. Default: the first loss, outage or latency that varies among the runs.
        - ax: the Matplotlib Axes to draw on. Default: a new figure as wide as one column of a paper.
        - where: selects lines by metadata mode (`coordination="kraft"`) or by grid parameter. Default: all lines.

        The dot marks the median, the triangle marks the 99th percentile, and the shading is a 95 % confidence band for
        the whole distribution. With fewer than 50 runs, a bar shows the median's 95 % confidence interval instead. A
        line ends below 1 if some runs never reached the measured state. A quantile that is only a lower bound is labelled
        as in "> 49.9 s".

        Returns the Axes. Raises KeyError for an unknown metric, ValueError if there are no values or too many lines,
        and ImportError if Matplotlib is not installed.
        """
        return distributions.plot_sweep(self, metric or self._search.varying_metric, ax, where)

    def _code_for(self, configuration: Configuration) -> str:
        """A Python expression for its scenario."""
        raise NotImplementedError

    def to_html(self) -> str:
        """Returns a self-contained HTML report that plots every run and embeds example runs. Raises ValueError if there
        are no runs.
        """
        if not len(self):
            raise ValueError("this sweep has no runs")
        code = [f"kraftsim.run({self._code_for(one)}, {{seed}}, coordination={one.coordination!r}"
                f"{', shuffle_ties=True' * self._shuffle_ties}).show()" for one in self._configurations]
        with engine_for(*(one_mode(self._scenario_of(one), one.coordination) for one in self._configurations)):
            return self._search.page(code)

    def scenario_at(self, row: int) -> Scenario:
        """Returns the scenario for a row of `runs`, with its grid values applied. Running it with the row's seed and
        metadata mode reproduces that run. Raises IndexError if there is no such row.
        """
        row = range(len(self))[row]
        for one in self._configurations:
            if (row := row - len(one.seeds)) < 0:
                break
        return self._scenario_of(one)

    def __len__(self) -> int:
        return sum(len(one.seeds) for one in self._configurations)


class Sweep(ManyRuns):
    """The results of many runs, as tables.

        sweep.runs, sweep.failovers, sweep.tables       tables, with a column param_NAME for each grid parameter
        sweep.samples("controller_failover")            every value of a metric
        sweep.interval("controller_failover", 0.99)     a quantile with its confidence interval

    Rows are sorted by grid point, then seed, then metadata mode. To inspect one run in full, pass its scenario and seed
    to `kraftsim.run`.
    """

    _kind = "sweep"
    precision_reached: bool | None  #: whether the target precision was reached; None if `until` was not given

    @property
    def configurations(self) -> list[Record]:
        """The summary of each metadata mode at each grid point, with its `scenario` as a Scenario."""
        return self._records()

    @property
    def grid(self) -> dict[str, list[Any]]:
        """The values of each grid parameter, by JSON pointer or by the name of the function's argument."""
        found: dict[str, dict[Any, Any]] = {}
        for one in self._configurations:
            for (pointer, value), label in zip(one.parameters.items(), one.labels.values()):
                found.setdefault(pointer, {})[label] = value
        return {pointer: list(values.values()) for pointer, values in found.items()}

    def plot(self, metric: str | None = None, *, ax: Axes | None = None, **where: Any) -> Axes:
        """Plots the median of a metric against a grid parameter. If none varies, it calls `plot_distributions`, which
        has the same arguments and errors.

        There is a line for each metadata mode and each value of the other parameters. A bar is the 95 % confidence
        interval of `interval`, and a hollow triangle marks a lower bound. The x axis has the numeric parameter with
        the most values, or the one whose filter is an ellipsis, as in `plot(metric, pause=...)`.
        """
        metric = metric or self._search.varying_metric
        fixed = {name: value for name, value in where.items() if value is not ...}
        against = [name for name in where if name not in fixed]
        if against := against or grid_plot.varied_parameters(self._select(metric, fixed)[0])[:1]:
            return grid_plot.plot_grid(self, metric, against, ax, fixed)
        return self.plot_distributions(metric, ax=ax, **where)

    def plot_distributions(self, metric: str | None = None, *, ax: Axes | None = None, **where: Any) -> Axes:
        """Plots the cumulative distribution of each metadata mode and grid point, as `Comparison.plot` describes."""
        return super().plot(metric, ax=ax, **where)

    def heatmap(self, metric: str, quantile: float = 0.5, *, ax: Axes | None = None, **where: Any) -> Axes:
        """Plots a quantile of a metric over a two-parameter grid, with one panel per metadata mode.

        Each cell has the value of `interval`, with ">" if it is a lower bound, and counts the runs that did not pass.
        `where` selects a mode, or fixes the other parameters of a larger grid. `ax` requires a single mode.

        Returns the first panel. Raises KeyError for an unknown metric, ValueError if there are no values or not two
        parameters, and ImportError if Matplotlib is not installed.
        """
        return overview.heat_map(self, metric, quantile, ax, where)

    def to_xarray(self) -> Any:
        """Returns an xarray.Dataset whose dimensions are the grid columns, the metadata mode and the seed.

        The variables are the verdict and the metrics. A metric with several values per run is averaged. A metric that
        is only a lower bound in some runs also has the variable `NAME_at_least`, which is NaN for the other runs.
        Raises ImportError if xarray is not installed.
        """
        return grid.to_xarray(self)

    def _code_for(self, configuration: Configuration) -> str:
        first_row = sum(len(one.seeds) for one in self._configurations if one.point < configuration.point)
        return f"sweep.scenario_at({first_row})"


def _table(core: _core.SweepSearch, name: str) -> Table:
    return Table(*core.table(name)[0])


def _saved_scenarios(core: _core.SweepSearch) -> list[Scenario]:
    header, sources = json.loads(core.header), [source for source, _ in core.points]
    points = [saved_scenario(source, header["coordination"]) for source in sources]
    text, path, settings, home = sources[0]
    varied = {pointer for _, pointer, _ in core.points[0][1]}
    try:
        base = text, path, [one for one in settings if one[0] not in varied], home
        return [saved_scenario(base, header["coordination"]), *points]
    except ValueError:  # only the values of the grid complete it
        return [points[0], *points]
