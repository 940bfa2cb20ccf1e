"""Paired comparison of configurations that run with the same seeds."""
from __future__ import annotations

import html
import json
from collections.abc import Callable, Iterable, Mapping
from functools import cached_property
from typing import TYPE_CHECKING, Any, NamedTuple

from . import _core, deprecated, sides
from .bounds import Observed
from .engine_choice import all_modes, choose, engine_for, one_mode
from .interface import Concluded
from .kafka_home import Directory
from .plan import seed_ranges
from .precision import Interval
from .scenarios import Scenario, Source, load, load_for
from .simulate import sweep
from .spec import Mode
from .sweeps import Sweep
from .tables import Table, Timeline, known_metric

if TYPE_CHECKING:
    from concurrent.futures import Executor

    from matplotlib.axes import Axes

_BASELINE = "a"  # its name in Comparison.designs
_ENTRY = "the clients entry, if there are several; empty for the whole run"


class Difference(NamedTuple):
    """The paired difference in one metric: variant minus baseline, over the seeds in which both have a value.

    Of several `clients` entries, it is that of the entry whose mean grows most. `Comparison.findings` has each entry.
    """

    metric: str
    unit: str            #: the metric's unit; see `kraftsim.metrics`
    pairs: int           #: the number of seeds in which both configurations have a value
    mean: float | None   #: the mean difference between per-run means; None with fewer than two pairs
    low: float | None    #: the lower bound of the 95 % confidence interval
    high: float | None   #: the upper bound of the 95 % confidence interval
    ks: float | None     #: the Kolmogorov-Smirnov distance over all runs: 0 is identical, 1 is no overlap

    @property
    def exact(self) -> bool:
        """False if either configuration has only a lower bound in some runs. The values then do not show which
        configuration is better.
        """
        return True

    @property
    def missing(self) -> str | None:
        """Why the configurations cannot be compared in this metric, or None if they can."""
        return None

    @property
    def entry(self) -> str | None:
        """The `clients` entry that these values are of, or None if they are of the whole run."""
        return None


class _QualifiedDifference(Difference):
    """A subclass, so that the tuple keeps its fields."""

    _exact: bool
    _missing: str | None
    _entry: str | None = None

    @property
    def exact(self) -> bool:
        return self._exact

    @property
    def missing(self) -> str | None:
        return self._missing

    @property
    def entry(self) -> str | None:
        return self._entry

    def __repr__(self) -> str:
        text = repr(Difference(*self)) + (f" of clients:{self._entry}" if self._entry else "")
        if self._missing:
            return f"{text}, not comparable: {self._missing}"
        return text if self._exact else f"{text}, not exact: some values are only lower bounds"


class LimitResult(NamedTuple):
    """Whether one variant is within one of the `limits` of a comparison."""

    design: str
    limit: str           #: as it was written
    passed: bool | None  #: None if the result is inconclusive


class Comparison(Concluded):
    """The result of `compare`: a sweep for each configuration, and the differences from the first, the baseline.

        comparison.findings.to_pandas()              better, worse, equivalent or inconclusive, by metric
        comparison["controller_failover"]            the Difference in one metric, for the first variant
        comparison["controller_failover", "five"]    the same for the variant named "five"
        comparison.quantiles.to_pandas()             p50 and p99 of these metrics, and of each commit stage
        comparison.differences.to_pandas()           the differences in all metrics that have values
        comparison.outcomes.to_pandas()              the number of runs with and without a failover
        assert comparison.within("unavailable_controller", 0.1)    the first variant is at most 10 % worse

    `designs` maps the name of each configuration to its sweep.
    """

    _labels: list[str] | None = None  # in a comparison that an earlier release pickled

    def __init__(self, designs: Mapping[str, Sweep], matters: float = 0.1, looks: Iterable[tuple[int, float]] = (),
                 last: bool = True, metrics: Iterable[str] = (), limits: Iterable[str] = (), *,
                 _labels: list[str] | None = None, _varied: Iterable[list[str]] = ()) -> None:
        self.designs = dict(designs)
        self.a, self.b = [*self.designs.values()][:2]  #: the sweeps of the baseline and the first variant
        self.matters = matters
        self._labels = _labels
        self._analysis = (matters, [*looks], last, [*metrics], [*limits], [*_varied])
        #: `looks`: the interim analyses, each as the number of seeds and the information fraction
        self._findings, self._outcomes, self.looks, self.enough, self._error = _core.compare(
            self._summaries, self._analysis)
        self._differences: dict[str, dict[str, _core.MeanDifference]] = {}

    @cached_property
    def _summaries(self) -> _core.Sides:
        return _summaries_of(self.designs.values(), self._labels or [*self.designs])

    def _number(self, design: str | None) -> int:
        """The position of a configuration, by default of the first variant. Raises KeyError."""
        return 1 if design is None else {name: number for number, name in enumerate(self.designs)}[design]

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in self.__dict__.items() if name != "_summaries"}

    def __setstate__(self, state: dict[str, Any]) -> None:
        self.__dict__.update(state)
        if "_analysis" in state:  # earlier releases stored neither limits nor pointers
            self._analysis = (*state["_analysis"], [], [], [])[:6]
        self._findings = [(*row, "")[:6] for row in state.get("_findings", ())]  # nor entries
        self._differences = {}

    def __getitem__(self, which: str | tuple[str, str]) -> Difference:
        metric, name = which if isinstance(which, tuple) else (which, [*self.designs][1])
        if name not in self._differences:
            self._differences[name] = _core.mean_differences(self._summaries, self._number(name), self._error)
        pairs, mean, low, high, bounded, reason, entry = self._differences[name][known_metric(metric)]
        [unit] = [unit for one, unit, *_ in _core.metrics() if one == metric]
        a, b = (_values(side, metric, entry) for side in (self.a, self.designs[name]))
        fields = (metric, unit, pairs, mean, low, high, _core.ks_distance(a, b))
        if not bounded and not reason and not entry:
            return Difference(*fields)
        qualified = _QualifiedDifference(*fields)
        qualified._exact, qualified._missing, qualified._entry = not bounded, reason, entry or None
        return qualified

    def within(self, metric: str, share: float, design: str | None = None) -> bool | None:
        """Checks that a variant is worse than the baseline by at most the fraction `share` of the baseline's mean, as
        `kraftsim compare --limit` does. Each `clients` entry must be within the limit by itself.

        `design` names the variant; the default is the first one. Returns None if the result is inconclusive: the 95 %
        confidence interval includes the limit, a variant that is within the limit so far has fewer than 20 seeds, or a
        value is only a lower bound. Raises KeyError for an unknown metric or variant.
        """
        return _core.within_limit(self._summaries, self._number(design), metric, share, self._error)

    @property
    def limits(self) -> list[LimitResult]:
        """The result of each of the `limits` that `compare` was given, for each variant."""
        _, limits = _core.compared_verdict(self._summaries, self._analysis)
        return [LimitResult([*self.designs][side], text, passed) for side, text, passed, _ in limits]

    @property
    def _conclusion(self) -> dict[str, Any]:
        return json.loads(_core.compared_verdict(self._summaries, self._analysis)[0])

    def to_dict(self) -> dict[str, Any]:
        """Returns the output of `kraftsim compare --format json`."""
        compared = [side for _, side in self._sides()]
        return json.loads(_core.compared_json(self._summaries, compared, self.a.plan.stretches, self._analysis,
                                              self._samples))

    @property
    def tables(self) -> Timeline:
        """`findings`, `quantiles`, `differences` and `outcomes`, by name."""
        return Timeline([self.findings, self.quantiles, self.differences, self.outcomes])

    def _sides(self) -> list[tuple[str, sides.Side]]:
        return [(name, sweep._sides[0]) for name, sweep in self.designs.items()]

    @property
    def _engine_notes(self) -> list[str]:
        return [note for name, side in self._sides() for note in side.engine_notes(name)]

    @property
    def caveats(self) -> list[str]:
        """Warnings about lost records or metadata, then about behaviour that the runs depend on but is not modelled,
        then `different_roles`.
        """
        return self._summaries.caveats

    @cached_property
    def notes(self) -> list[str]:
        """Why metrics were not compared, what one commit is in each metadata mode, and how many operations failed."""
        return _core.comparison_notes(self._summaries, self._analysis)

    def _samples(self, side: int, metric: str, entry: str) -> list[Observed]:
        sweep = [*self.designs.values()][side]
        table = sweep.timeline.table_of(metric)._results
        compared = table.get("compared", [1] * len(table[metric]))
        return [sample for row, (_, sample) in sweep._counted_rows(metric, entry).items() if sample and compared[row]]

    @cached_property
    def quantiles(self) -> Table:
        """One row per metric and configuration, with the p50 and p99 over all runs. It has the metrics of `findings`,
        the stages of a commit, and the metrics that could not be compared.
        """
        units = {name: unit for name, unit, *_ in _core.metrics()}
        rows = _core.compared_quantiles(self._summaries, self._analysis, self._samples)
        return Table("quantiles", "the distribution of each metric in each configuration", [
            _core.column("design", "", "the configuration's name", [[*self.designs][row[0]] for row in rows]),
            _core.column("metric", "", "the metric's name", [row[1] for row in rows]),
            _core.column("unit", "", "the unit of the quantiles", [units[row[1]] for row in rows]),
            *(_core.column(column, "", what, [row[i] for row in rows])
              for i, column, what in ((3, "count", "the number of samples"),
                                      (4, "p50", "the median"),
                                      (5, "p99", "the 99th percentile"),
                                      (6, "p50_at_least", "p50, if it is only a lower bound"),
                                      (7, "p99_at_least", "p99, if it is only a lower bound"),
                                      (2, "missing", "other_mode or no_samples; empty if there are values"))),
            _core.column("entry", "", _ENTRY, [row[8] for row in rows])])

    @property
    def different_roles(self) -> list[str]:
        """A warning for each fault that affects different roles in a variant and in the baseline, such as a dedicated
        controller in one and a broker in the other. Such a comparison is not like for like.
        """
        return self._summaries.different_roles

    @cached_property
    def outcomes(self) -> Table:
        """One row per configuration, with its number of runs by failover outcome. A run without a failover is not
        counted as a failover of 0 s.
        """
        return Table("outcomes", "the number of runs by failover outcome, for each configuration", [
            _core.column("design", "", "the configuration's name", [*self.designs]),
            *(_core.column(column, "", what, [row[i] for row in self._outcomes])
              for i, column, what in ((0, "failovers", "runs with a completed failover"),
                                      (1, "none", "runs without a failover"),
                                      (2, "unfinished", "runs that ended with no active controller")))])

    @cached_property
    def findings(self) -> Table:
        """One row per variant, compared metric and `clients` entry, with the finding relative to the baseline.

        The column `finding` is "better", "worse", "alike" (equivalent) or "open" (inconclusive). The family-wise error
        rate over all rows is at most 5 % (Holm 1979).
        """
        units = {name: unit for name, unit, *_ in _core.metrics()}
        rows = [((metric, [*self.designs][side]), judged) for metric, side, judged, *_ in self._findings]
        return Table("findings", "each variant compared with the baseline", [
            _core.column("design", "", "the variant's name", [name for (_, name), _ in rows]),
            _core.column("metric", "", "the metric's name", [metric for (metric, _), _ in rows]),
            _core.column("finding", "", "better, worse, alike (equivalent) or open (inconclusive)",
                         [judged[0] for _, judged in rows]),
            _core.column("unit", "", "the unit of the difference", [units[metric] for (metric, _), _ in rows]),
            *(_core.column(column, "", what, [None if judged[i] is None else round(judged[i]) for _, judged in rows])
              for i, column, what in ((2, "difference", "mean of variant minus baseline; missing if both have lower "
                                                        "bounds"),
                                      (3, "low", "lower bound of the 95 % confidence interval"),
                                      (4, "high", "upper bound of the 95 % confidence interval"))),
            _core.column("wins_percent", "", "percentage of seeds in which the variant was better; ties count half",
                         [None if judged[5] is None else round(100 * judged[5]) for _, judged in rows]),
            _core.column("pairs", "", "seeds in which both have a value", [judged[1] for _, judged in rows]),
            _core.column("pairs_wanted", "", "pairs needed to detect a relevant difference with 80 % power",
                         [judged[6] for _, judged in rows]),
            *(_core.column(f"{side}_open", "", f"pairs in which the {role} has only a lower bound",
                           [row[i] for row in self._findings])
              for i, side, role in ((3, "baseline", "baseline"), (4, "design", "variant"))),
            _core.column("entry", "", _ENTRY, [row[5] for row in self._findings])])

    @cached_property
    def differences(self) -> Table:
        """One row per metric that the baseline and the first variant both have: their medians, and the mean difference
        with its confidence interval.
        """
        rows = [self[name] for name, *_ in _core.metrics()]
        rows = [row for row in rows if row.mean is not None]
        medians = {name: [_median(side, row) for row in rows] for name, side in (("a", self.a), ("b", self.b))}

        def rounded(name: str, what: str, values: Iterable[float | None]) -> _core.Column:
            return _core.column(name, "", what, [None if value is None else round(value) for value in values])

        return Table("differences", "variant (b) minus baseline (a), over pairs of runs with the same seed", [
            _core.column("metric", "", "the metric's name", [row.metric for row in rows]),
            _core.column("unit", "", "the unit of the medians and the difference", [row.unit for row in rows]),
            rounded("a", "the baseline's median", [median.value for median in medians["a"]]),
            rounded("b", "the variant's median", [median.value for median in medians["b"]]),
            rounded("pairs", "seeds in which both have a value", [row.pairs for row in rows]),
            rounded("difference", "mean of variant minus baseline", [row.mean for row in rows]),
            rounded("low", "lower bound of the 95 % confidence interval", [row.low for row in rows]),
            rounded("high", "upper bound of the 95 % confidence interval", [row.high for row in rows]),
            rounded("exact", "0 if either has only a lower bound in some runs", [row.exact for row in rows]),
            *(rounded(f"{name}_at_least", f"{name}, if it is only a lower bound",
                      [median.value if median.lower_bound else None for median in some])
              for name, some in medians.items()),
            _core.column("entry", "", _ENTRY, [row.entry or "" for row in rows])])

    def plot(self, metric: str | None = None, *, ax: Axes | None = None) -> Axes:
        """Plots the distribution of a metric, by default one that varies, with one line per configuration. See
        `Sweep.plot`.
        """
        from .distributions import plot_designs
        return plot_designs(self.designs, metric or self._summaries.varying_metric, ax)

    def to_html(self) -> str:
        """Returns the HTML report that `kraftsim compare --html` writes: the findings, every run and example runs."""
        code = [f"kraftsim.run(comparison.designs[{name!r}].scenario, {{seed}}, coordination={side.coordination!r}).show()"
                for name, side in self._sides()]
        with engine_for(*(one_mode(side.scenario, side.coordination) for _, side in self._sides())):
            return _core.sweep_page(self._summaries, self._engine_notes, code, self._analysis, self._samples)

    @property
    def _notes(self) -> list[str]:
        words = {True: "passed", False: "exceeded", None: "inconclusive"}
        limits = [f"Limit {text} for {[*self.designs][side]}: {words[passed]}{entries}"
                  for side, text, passed, entries in _core.compared_verdict(self._summaries, self._analysis)[1]]
        return [*self._engine_notes, *self.caveats, *self.notes, *limits]

    def __repr__(self) -> str:
        return "\n".join([*self._notes,
                          f"<comparison of {', '.join(self.designs)} over {self.looks[-1][0]:,} seeds>"])

    def _repr_html_(self) -> str:
        notes = "".join(f"<p><b>{html.escape(note)}</b></p>" for note in self._notes)
        return notes + self.findings._repr_html_()


def _values(sweep: Sweep, metric: str, entry: str) -> list[int]:
    results = sweep.timeline.table_of(metric)._results
    if not entry or "entry" not in results:
        return [*results[metric].drop_missing()]
    return [value for value, name in zip(results[metric], results["entry"]) if name == entry and value is not None]


def _median(sweep: Sweep, difference: Difference) -> Interval:
    is_of_entry = difference.entry and "entry" in sweep.timeline.table_of(difference.metric)._results
    return sweep.interval(difference.metric, 0.5, **({"entry": difference.entry} if is_of_entry else {}))


def _summaries_of(sweeps: Iterable[Sweep], labels: list[str]) -> _core.Sides:
    sweeps = list(sweeps)
    compared = [sides.sides_of(sweep)[0] for sweep in sweeps]
    for side, label in zip(compared, labels):
        side.expect_values()
        side.name, side.grid_values = label, []
    return _core.Sides(compared, sweeps[0].max_inconclusive)


def compare(a: Source, b: Source | Mapping[str, Source] | None = None, seeds: Iterable[int] | str | None = None, *,
            coordination: Mode | None = None, find: float = 0.1, jobs: int | None = None, executor: Executor | None = None,
            progress: Callable[[int, int], object] | None = None, engine: str | None = None,
            kafka_home: Directory | None = None, metrics: Iterable[str] | str = (),
            limits: Iterable[str] | str = (), effect_size: float | None = None,
            max_inconclusive: float = 0) -> Comparison:
    """Compares variants with a baseline over the same seeds, as `kraftsim compare` does.

        kraftsim.compare("demo")["controller_failover"].mean
        kraftsim.compare(scenario, scenario.with_({"/cluster/controllers/count": 5}), coordination="kraft")
        kraftsim.compare(scenario, {"five": scenario.with_({"/cluster/controllers/count": 5}), "seven": ...})

    - a: the baseline, as any source that `load` accepts.
    - b: a variant, or a mapping of names to variants. Default: compare the metadata modes of `a`.
    - seeds: as for `sweep`. Default: add seeds, up to 1,000, until a difference of `effect_size` would be detected
      with 80 % power.
    - effect_size: the smallest relevant difference, as a fraction of the mean. Default: 0.1.
    - find: an earlier name for `effect_size`.
    - coordination: the metadata mode. Default: every mode of each scenario is a configuration of its own.
    - metrics: the metrics to compare. Default: each loss, outage and recovery that occurs, and latencies if there are
      metadata writes.
    - limits: the largest acceptable regressions, as for `--limit`: "unavailable_controller=10%", "commit_latency=5ms" or
      "records_lost=0". `Comparison.limits` and `Comparison.verdict` have the results.
    - jobs, executor, progress, max_inconclusive: as for `sweep`. `progress` counts each configuration separately.
    - engine, kafka_home: as for `run`, for every KRaft configuration. To compare engines or releases, make the variants
      with `Scenario.with_engine`.

    Raises ValueError if there is no variant, and any exception that `sweep` raises.
    """
    metrics = [known_metric(name) for name in ([metrics] if isinstance(metrics, str) else metrics)]
    limits = [limits] if isinstance(limits, str) else list(limits)
    name, find = ("find", find) if effect_size is None else ("effect_size", effect_size)
    if not find >= 0:
        raise ValueError(f"{name}: expected a non-negative fraction such as 0.1, got {find!r}")
    given = _configurations(load(a), b, coordination)
    chosen = choose([all_modes(load_for(one, coordination), coordination) for one in given.values()], engine, kafka_home)
    labels, varied = _core.compared_sides(
        [(one._checked, "" if name == _BASELINE else name, _varied_pointers(given[_BASELINE], given[name]))
         for name, one in zip(given, chosen)], coordination)
    planned = [(name, one, mode) for name, one in zip(given, chosen) for mode in all_modes(one, coordination).modes]
    names = [name if coordination or len(one.coordination) == 1 else label
             for (name, one, _), label in zip(planned, labels)]
    if repeated := [name for name in names if names.count(name) > 1]:
        raise ValueError(f"b: expected other names than '{repeated[0]}', which names a metadata mode of a configuration")
    deprecated.warn_of_seed_pair(seeds)
    stated = seeds if seeds is None or isinstance(seeds, str) else list(seeds)
    most = _core.MOST_COMPARED_SEEDS if stated is None else sum(last - first + 1 for first, last in seed_ranges(stated))
    sweeps: list[Sweep] = []

    def run_seeds(count: int) -> _core.Sides:
        sweeps[:] = [sweep(one, stated or f"1-{count}", coordination=mode, jobs=jobs, executor=executor,
                           progress=progress, resume=sweeps[number] if sweeps else None,
                           max_inconclusive=max_inconclusive)
                     for number, (_, one, mode) in enumerate(planned)]
        return _summaries_of(sweeps, labels)

    looks = _core.run_comparison((find, [], False, metrics, limits, varied), most, stated is None, run_seeds)
    return Comparison(dict(zip(names, sweeps)), find, looks[:-1], sweeps[0].plan.seeds == most, metrics, limits,
                      _labels=labels, _varied=varied)


def _configurations(a: Scenario, b: Source | Mapping[str, Source] | None, coordination: str | None) -> dict[str, Scenario]:
    """The baseline and the variants, by name. Raises ValueError unless there is something to compare."""
    if b is None:
        if len(a.coordination) < 2 or coordination:
            raise ValueError(f"{a.name}: expected two configurations to compare; pass a variant as b, or a scenario "
                             "with two metadata modes and no coordination argument")
        return {_BASELINE: a}
    if not isinstance(b, Mapping) or "version" in b:  # which every scenario has
        return {_BASELINE: a, "b": load(b)}
    if not b:
        raise ValueError("b: expected a scenario or several by name, got an empty mapping")
    if _BASELINE in b:
        raise ValueError(f"b: expected other names than '{_BASELINE}', which is the baseline's")
    return {_BASELINE: a, **{name: load(one) for name, one in b.items()}}


def _varied_pointers(baseline: Scenario, variant: Scenario) -> list[str]:
    """What `with_` has changed. The report lists all other differences, which may be unintended."""
    settings = variant._settings if variant._text == baseline._text else ()
    return [pointer for pointer, value in settings if (pointer, value) not in baseline._settings]
