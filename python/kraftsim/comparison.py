"""Designs under the same seeds, so that their differences are paired."""
from __future__ import annotations

import html
import json
from collections.abc import Callable, Iterable, Mapping
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple

from . import _core, deprecated, sides
from .results import Shown
from .scenarios import Scenario, Source, load
from .simulate import sweep
from .sweeps import Sweep
from .tables import Table

if TYPE_CHECKING:
    from concurrent.futures import Executor

    from matplotlib.axes import Axes


class Difference(NamedTuple):
    """How one metric differs between a design and the first one: design minus first, over the seeds that both have."""

    metric: str
    unit: str            #: as `kraftsim.metrics` has it
    pairs: int           #: seeds in which both designs have a value
    mean: float | None   #: of the differences; a run counts with the mean of its values; None: fewer than two pairs
    low: float | None    #: bounds of its 95 % interval
    high: float | None
    ks: float | None     #: Kolmogorov and Smirnov's distance between the values of all runs: 0 alike, 1 apart

    @property
    def exact(self) -> bool:
        """False if a design has only a lower bound in some runs. The numbers then do not tell which design is better."""
        return True


class _InexactDifference(Difference):
    """A subclass, so that the tuple keeps its fields."""

    @property
    def exact(self) -> bool:
        return False

    def __repr__(self) -> str:
        return f"{Difference(*self)!r}, not exact: some values are only lower bounds"


class Comparison:
    """Sweeps of several designs, by name, and how they differ from the first.

        comparison.findings.to_pandas()                     what clients feel: better, worse, alike or open
        comparison["controller_failover"]                   the Difference of one metric, of the second design
        comparison["controller_failover", "five"]           of the design with that name
        comparison.differences.to_pandas()                  of all metrics that have values
        comparison.outcomes.to_pandas()                     in how many runs there was a failover at all
        assert comparison.within("unavailable_controller", 0.1)     for CI: the second design is worse by 10 % at most
    """

    def __init__(self, designs: Mapping[str, Sweep], matters: float = 0.1, looks: Iterable[tuple[int, float]] = (),
                 last: bool = True) -> None:
        self.designs = dict(designs)
        self.a, self.b = [*self.designs.values()][:2]  #: the first two
        self.matters = matters
        self._analysis = (matters, [*looks], last)
        #: `looks`: after how many seeds it was looked at, and which share of what was wanted was known then
        self._findings, self._outcomes, self.looks, self.enough, self._error = _core.compare(
            [*map(self._data, self.designs)], self._analysis)
        self._differences: dict[str, dict[str, tuple[int, float | None, float | None, float | None, int]]] = {}

    def _data(self, name: str | None = None) -> _core.SideData:
        name = [*self.designs][0] if name is None else name
        return sides.sides_of(self.designs[name])[0].data(name)

    def __getitem__(self, which: str | tuple[str, str]) -> Difference:
        metric, name = which if isinstance(which, tuple) else (which, [*self.designs][1])
        a, b = (side.timeline.table_of(metric)[metric].drop_missing() for side in (self.a, self.designs[name]))
        if name not in self._differences:
            self._differences[name] = _core.mean_differences(self._data(), self._data(name), self._error)
        pairs, mean, low, high, bounded = self._differences[name][metric]
        [unit] = [unit for one, unit, *_ in _core.metrics() if one == metric]
        kind = _InexactDifference if bounded else Difference
        return kind(metric, unit, pairs, mean, low, high, _core.ks_distance([*a], [*b]))

    def within(self, metric: str, share: float, design: str | None = None) -> bool | None:
        """Whether a design (None: the second) is worse than the first by at most this share of the first one's mean, as
        `kraftsim compare --limit` judges it. None: the 95 % interval allows both, or so far it is with fewer than 20 seeds,
        and more would tell; or a value is only a lower bound. Raises KeyError if there is no such metric or design."""
        name = design if design is not None else [*self.designs][1]
        return _core.within_limit(self._data(), self._data(name), metric, share, self._error)

    def _sides(self) -> list[tuple[str, sides.Side]]:
        return [(name, sides.sides_of(sweep)[0]) for name, sweep in self.designs.items()]

    @property
    def caveats(self) -> list[str]:
        """Sentences on lost records or metadata, then on behaviour that the runs depend on and the model lacks."""
        return sides.caveats(self._sides())

    @property
    def different_roles(self) -> list[str]:
        """A sentence for each fault that hits other roles in a design than in the first, such as a dedicated controller
        in one and a broker in the other. Such a comparison is not like for like."""
        (baseline_name, baseline), *others = self._sides()
        return [text for name, side in others for text in baseline.different_roles(baseline_name, side, name)]

    @cached_property
    def outcomes(self) -> Table:
        """A row for each design: its runs by how they ended for the controller. A run without a failover is none of 0 s."""
        return Table("outcomes", "how the runs of each design ended for the controller", [
            _core.column("design", "", "its name", [*self.designs]),
            *(_core.column(column, "", what, [row[i] for row in self._outcomes])
              for i, column, what in ((0, "failovers", "runs with a failover, and it was over"),
                                      (1, "none", "runs in which nobody had to take over"),
                                      (2, "unfinished", "runs at whose end no controller could act")))])

    @cached_property
    def findings(self) -> Table:
        """A row for each design and each metric that clients feel: whether it is better than the first design. All rows
        together are wrong in at most 5 % of comparisons (Holm 1979)."""
        units = {name: unit for name, unit, *_ in _core.metrics()}
        rows = [((metric, [*self.designs][side]), judged) for metric, side, judged, *_ in self._findings]
        return Table("findings", "what is shown of each design against the first", [
            _core.column("design", "", "its name", [name for (_, name), _ in rows]),
            _core.column("metric", "", "what is compared", [metric for (metric, _), _ in rows]),
            _core.column("finding", "", "better, worse, alike (closer than what matters) or open",
                         [judged[0] for _, judged in rows]),
            _core.column("unit", "", "of the numbers that follow", [units[metric] for (metric, _), _ in rows]),
            *(_core.column(column, "", what, [None if judged[i] is None else round(judged[i]) for _, judged in rows])
              for i, column, what in ((2, "difference", "design minus first, on average; missing if both sides have lower bounds"),
                                      (3, "low", "lower bound of its 95 % interval"), (4, "high", "upper bound"))),
            _core.column("wins_percent", "", "seeds in which the design did better; ties count half",
                         [None if judged[5] is None else round(100 * judged[5]) for _, judged in rows]),
            _core.column("pairs", "", "seeds in which both have a value", [judged[1] for _, judged in rows]),
            _core.column("pairs_wanted", "", "after which a difference that matters is found in four of five comparisons",
                         [judged[6] for _, judged in rows]),
            *(_core.column(f"{side}_open", "", f"pairs in which the {side} has only a lower bound",
                           [row[i] for row in self._findings]) for i, side in ((3, "baseline"), (4, "design")))])

    @cached_property
    def differences(self) -> Table:
        """A row for each metric that the first two designs have: medians, and the mean difference with its interval."""
        rows = [self[name] for name, *_ in _core.metrics()]
        rows = [row for row in rows if row.mean is not None]
        medians = {name: [side.interval(row.metric) for row in rows] for name, side in (("a", self.a), ("b", self.b))}

        def rounded(name: str, what: str, values: Iterable[float | None]) -> _core.Column:
            return _core.column(name, "", what, [None if value is None else round(value) for value in values])

        return Table("differences", "b minus a, over pairs of runs with the same seed", [
            _core.column("metric", "", "what is compared", [row.metric for row in rows]),
            _core.column("unit", "", "of all numbers in the row", [row.unit for row in rows]),
            rounded("a", "its median on the one side", [median.value for median in medians["a"]]),
            rounded("b", "its median on the other", [median.value for median in medians["b"]]),
            rounded("pairs", "seeds in which both have a value", [row.pairs for row in rows]),
            rounded("difference", "b minus a, on average", [row.mean for row in rows]),
            rounded("low", "lower bound of its 95 % interval", [row.low for row in rows]),
            rounded("high", "upper bound", [row.high for row in rows]),
            rounded("exact", "0 if a side has only a lower bound in some runs", [row.exact for row in rows]),
            *(rounded(f"{name}_at_least", f"{name}, if it is only a lower bound",
                      [median.value if median.lower_bound else None for median in some])
              for name, some in medians.items())])

    def plot(self, metric: str = "unavailable_controller", *, ax: Axes | None = None) -> Axes:
        """Draws the distribution of a metric with a line for each design; see `Sweep.plot`."""
        from .distributions import plot_designs
        return plot_designs(self.designs, metric, ax)

    def to_html(self) -> str:
        """The HTML report that `kraftsim compare --html` writes: the findings, a dot for each run, and example runs."""
        code = [f"kraftsim.run(comparison.designs[{name!r}].scenario, {{seed}}, coordination={side.coordination!r}).show()"
                for name, side in self._sides()]
        notes = [*self.caveats, *(result.text for one in self.designs.values() for result in one.expectations),
                 *self.different_roles]
        return _core.sweep_page([*map(self._data, self.designs)], notes, code, self._analysis)

    def show(self, height: int = 700) -> Shown:
        """The HTML report in a notebook's cell. height: in pixels."""
        return Shown(self.to_html(), height)

    def __repr__(self) -> str:
        return "\n".join([*self.caveats, *self.different_roles,
                          f"<comparison of {', '.join(self.designs)} over {self.looks[-1][0]:,} seeds>"])

    def _repr_html_(self) -> str:
        notes = "".join(f"<p><b>{html.escape(note)}</b></p>" for note in [*self.caveats, *self.different_roles])
        return notes + self.findings._repr_html_()


def compare(a: Source, b: Source | Mapping[str, Source] | None = None, seeds: Iterable[int] | str | None = None, *,
            coordination: str | None = None, find: float = 0.1, jobs: int | None = None, executor: Executor | None = None,
            progress: Callable[[int, int], object] | None = None) -> Comparison:
    """Compares designs with the first of them, as `kraftsim compare` does.

        kraftsim.compare("demo.json")["controller_failover"].mean
        kraftsim.compare(scenario, scenario.with_({"/cluster/controllers/count": 5}), coordination="kraft")
        kraftsim.compare(scenario, {"five": scenario.with_({"/cluster/controllers/count": 5}), "hasty": ...})

    a: the baseline; what `load` accepts. b: the other design, or several by name. Without `b`, the two coordinations that
    `a` names are compared. seeds: as for `sweep`; None: as many as it takes, 1,000 at most, until a difference of `find`, a
    share of the mean, would be found in four of five comparisons. coordination: "kraft" or "zookeeper", for scenarios that
    name both. The other arguments are those of `sweep`; `progress` counts each design for itself.

    Faults strike at random moments of the nodes' timers. Raises ValueError if there is nothing to compare with; and what
    `sweep` raises.
    """
    a = load(a)
    if not find >= 0:
        raise ValueError(f"find: expected a non-negative fraction such as 0.1, got {find!r}")
    if isinstance(b, Mapping) and not b:
        raise ValueError("b: expected a scenario or several by name, got an empty mapping")
    designs: dict[str, tuple[Scenario, str | None]]
    if b is None:
        if len(a.coordination) != 2 or coordination:
            raise ValueError(f"{a.name} has one side to compare: name a second scenario, or one with two coordinations")
        designs = {one: (a, one) for one in a.coordination}
    else:
        several = isinstance(b, Mapping) and "version" not in b  # which every scenario has
        others = {name: load(one) for name, one in b.items()} if several else {"b": load(b)}
        designs = {name: (one, coordination) for name, one in {"a": a, **others}.items()}
        for one, _ in designs.values():
            if len(one.coordination) > 1 and not coordination:
                raise ValueError(f"{one.name} is for {' and '.join(one.coordination)}: choose one with coordination=")
    designs = {name: (random_start(one), of) for name, (one, of) in designs.items()}
    deprecated.warn_of_seed_pair(seeds)
    stated = seeds if seeds is None or isinstance(seeds, str) else list(seeds)

    def more(upto: Iterable[int] | str, before: Comparison | None) -> dict[str, Sweep]:
        return {name: sweep(one, upto, coordination=of, jobs=jobs, executor=executor, progress=progress,
                            resume=before.designs[name] if before else None)
                for name, (one, of) in designs.items()}

    if stated is not None:
        return Comparison(more(stated, None), find)
    comparison, count, most = None, 0, _core.MOST_COMPARED_SEEDS
    while comparison is None or not (comparison.enough or count == most):
        count = _core.next_look(count, most)
        comparison = Comparison(more(f"1-{count}", comparison), find, comparison.looks if comparison else (),
                                last=count == most)
    return comparison


def random_start(scenario: Scenario) -> Scenario:
    """The scenario with a time 0 that is drawn, the same for every design under the same seed."""
    start = _core.random_start(scenario._checked)
    return scenario.with_({start[0]: json.loads(start[1])}) if start else scenario
