"""Paired comparison of configurations that run with the same seeds."""
from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from . import _core
from .arguments import Duration, FilePath
from .engine_choice import all_modes, choose, warn_of
from .kafka_home import Directory
from .plan import Plan
from .records import Record
from .request import Limits, is_in_file, limit_texts, option_texts, percent, request, setting_texts
from .scenarios import Scenario, Source, load, load_for
from .searching import Course, drive
from .seeds import seed_ranges
from .spec import Mode
from .sweeps import Configuration, ManyRuns
from .tables import Table, known_metric

if TYPE_CHECKING:
    from concurrent.futures import Executor


@dataclass(frozen=True)
class Difference:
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
    lower_bounds: int    #: the pairs with only a lower bound; with any, the values do not show which is better
    missing: str | None  #: why the configurations cannot be compared in this metric, or None if they can
    entry: str | None    #: the `clients` entry that these values are of, or None if they are of the whole run


class Comparison(ManyRuns):
    """The result of `compare`: the runs of each configuration, and the differences from the first, the baseline.

        comparison.findings.to_pandas()              better, worse, equivalent or inconclusive, by metric
        comparison["controller_failover"]            the Difference in one metric, for the first variant
        comparison["controller_failover", "five"]    the same for the variant named "five"
        comparison.samples("controller_failover", configuration="five")
        assert comparison.within("unavailable_controller", 0.1)    the first variant is at most 10 % worse

    The tables of its runs start with the column "configuration".
    """

    _kind = "compare"
    baseline: str  #: the name of the first configuration
    effect_size: float  #: the smallest relevant difference, as a fraction of the mean
    has_power: bool  #: whether the seeds suffice to detect the effect size
    interim_analyses: list[Record]  #: each analysis at which it could have stopped: seeds and information_fraction
    #: each limit for each variant: configuration, limit, passed (None if inconclusive) and entries
    limits: list[Record]
    notes: list[str]  #: why metrics were not compared, what a commit is in each mode, and how many operations failed

    @property
    def configurations(self) -> dict[str, Record]:
        """The summary of each configuration by name, the baseline first. Its `scenario` is a Scenario."""
        return {record.configuration: record for record in self._records()}

    @property
    def findings(self) -> Table:
        """One row per variant, compared metric and `clients` entry, with the finding relative to the baseline.

        The column `finding` is "better", "worse", "equivalent" or "inconclusive". The family-wise error rate over all
        rows is at most 5 % (Holm 1979).
        """
        return self.tables["findings"]

    @property
    def quantiles(self) -> Table:
        """One row per metric and configuration, with the p50 and p99 over all runs. It has the metrics of `findings`,
        the stages of a commit, and the metrics that could not be compared.
        """
        return self.tables["quantiles"]

    @property
    def outcomes(self) -> Table:
        """One row per configuration, with its number of runs by failover outcome. A run without a failover is not
        counted as a failover of 0 s.
        """
        return self.tables["outcomes"]

    def _number(self, name: str | None) -> int:
        """The position of a configuration, by default of the first variant."""
        names = [one.name for one in self._configurations]
        if name is not None and name not in names:
            raise KeyError(f"unknown configuration {name!r}; expected one of {', '.join(names)}")
        return 1 if name is None else names.index(name)

    def __getitem__(self, which: str | tuple[str, str]) -> Difference:
        metric, name = which if isinstance(which, tuple) else (which, None)
        found = self._search.difference(self._number(name), known_metric(metric))
        [unit] = [unit for one, unit, *_ in _core.metrics() if one == metric]
        return Difference(metric, unit, *found[:6], found[6] or None, found[7] or None)

    def within(self, metric: str, fraction: float, configuration: str | None = None) -> bool | None:
        """Checks that a variant is worse than the baseline by at most this fraction of the baseline's mean, as
        `kraftsim compare --limit` does. Each `clients` entry must be within the limit by itself.

        `configuration` names the variant; the default is the first. Returns None if that is inconclusive: the 95 %
        confidence interval includes the limit, a variant that is within the limit so far has fewer than 20 seeds, or a
        value is only a lower bound. Raises KeyError for an unknown metric or variant.
        """
        return self._search.within(self._number(configuration), known_metric(metric), fraction)

    def _code_for(self, configuration: Configuration) -> str:
        return f"comparison.configurations[{configuration.name!r}].scenario"


def compare(baseline: Source, variants: Source | Mapping[str, Source] | None = None,
            seeds: Iterable[int] | str | None = None, *, coordination: Mode | None = None,
            effect_size: float | None = None, metrics: Iterable[str] | str = (), limits: Limits = (),
            engine: str | None = None, kafka_home: Directory | None = None, shuffle_ties: bool = False,
            max_inconclusive: float = 0, jobs: int | None = None, executor: Executor | None = None,
            progress: Callable[[int, int], object] | None = None, shard: tuple[int, int] | None = None,
            resume: Comparison | FilePath | None = None, save: FilePath | None = None,
            time_limit: Duration | None = None) -> Comparison:
    """Compares variants with a baseline over the same seeds, as `kraftsim compare` does.

        kraftsim.compare("demo_like_for_like")["controller_failover"].mean
        kraftsim.compare(scenario, scenario.with_({"/cluster/controllers/count": 5}), coordination="kraft")
        kraftsim.compare(scenario, {"five": scenario.with_({"/cluster/controllers/count": 5}), "seven": ...})

    - baseline: any source that `load` accepts.
    - variants: a variant, which is named "variant", or a mapping of names to variants. Default: compare the metadata
      modes of `baseline`.
    - seeds: as for `sweep`. Default: add seeds, up to 1,000, until a difference of `effect_size` would be detected
      with 80 % power. With both arguments, `seeds` is an upper limit.
    - effect_size: the smallest relevant difference, as a fraction of the mean. Default: 0.1.
    - coordination: the metadata mode. Default: every mode of each scenario is a configuration of its own.
    - metrics: the metrics to compare. Default: each loss, outage and recovery that occurs, and latencies if there are
      metadata writes.
    - limits: the largest acceptable regressions, as for `--limit`: "unavailable_controller=10%", "commit_latency=5ms"
      or "records_lost=0". `Comparison.limits` and `Comparison.verdict` have the results.
    - shuffle_ties, max_inconclusive, jobs, executor, progress, resume, save, time_limit: as for `sweep`.
    - shard: as for `sweep`. It requires `seeds` and no `effect_size`.
    - engine, kafka_home: as for `run`, for every KRaft configuration. To compare engines or releases, make the variants
      with `Scenario.with_engine`.

    Raises ValueError if there is no variant, and any exception that `sweep` raises.
    """
    course = Course.of(locals())
    metrics = [known_metric(name) for name in ([metrics] if isinstance(metrics, str) else metrics)]
    options = option_texts("compare", {"effect_size": effect_size, "metrics": metrics, "limits": limit_texts(limits)})
    given = _configurations(load(baseline), variants, coordination)
    planned = [all_modes(_in_mode(one, coordination), coordination) for one in given.values()]
    points = choose(planned, engine, kafka_home)
    ranges = seed_ranges(f"1-{_core.MOST_COMPARED_SEEDS}" if seeds is None else seeds)
    base, *others = points
    changes = [_variant_text(name, base, one) for name, one in zip(list(given)[1:], others)]
    are_files = any(one.path != base.path for one in others) and all(
        is_in_file(one.path) and one._settings == base._settings for one in points)
    asked = request("compare", *(points if are_files else [base]), variant=[] if are_files else changes,
                    seeds=None if seeds is None else ranges, tables={"compare": options | {"effect_size": []}},
                    effect_size=None if effect_size is None else percent(effect_size), coordination=coordination,
                    shuffle_ties=bool(shuffle_ties), max_inconclusive=max_inconclusive)
    varied = [(name, [pointer for pointer, _ in _added(given[""], one)]) for name, one in given.items()]
    warn_of(*points)
    plan = Plan(base, points, ranges, coordination, shuffle_ties, [], options, asked, varied,
                stops_early=seeds is None or effect_size is not None)
    return drive(plan, course, lambda core, wall_ns: Comparison(core, wall_ns, [base, *points]))


def _configurations(baseline: Scenario, variants: Source | Mapping[str, Source] | None,
                    coordination: str | None) -> dict[str, Scenario]:
    """The baseline, whose name is empty, and the variants. Raises ValueError unless there is something to compare."""
    if variants is None:
        if len(baseline.coordination) < 2 or coordination:
            raise ValueError(f"{baseline.name}: expected two configurations to compare; pass a variant, or a scenario "
                             "with two metadata modes and no coordination argument")
        return {"": baseline}
    if not isinstance(variants, Mapping) or "version" in variants:  # which every scenario has
        return {"": baseline, "variant": load(variants)}
    if not variants:
        raise ValueError("variants: expected a scenario or several by name, got an empty mapping")
    if "" in variants:
        raise ValueError("variants: expected a name for each variant, got an empty one")
    return {"": baseline, **{str(name): load(one) for name, one in variants.items()}}


def _in_mode(scenario: Scenario, coordination: str | None) -> Scenario:
    """In a results file, a configuration's own setting of the mode takes precedence over the comparison's."""
    loaded = load_for(scenario, coordination)
    is_set = coordination and any(pointer == "/coordination" for pointer, _ in loaded._settings)
    return scenario.with_({"/coordination": coordination}) if is_set else loaded


def _added(baseline: Scenario, variant: Scenario) -> list[tuple[str, str]]:
    """What `with_` has changed. The report lists all other differences, which may be unintended."""
    return [one for one in variant._settings if variant._text == baseline._text and one not in baseline._settings]


def _variant_text(name: str, baseline: Scenario, variant: Scenario) -> str:
    """As `--variant` takes it. Unless `with_` has made it from the baseline, it replaces whole top-level keys."""
    settings = _added(baseline, variant)
    if variant._text != baseline._text or not set(baseline._settings) <= set(variant._settings):
        ours, theirs = baseline.to_dict(), variant.to_dict()
        removed: dict[str, object] = {key: [] if isinstance(value, list) else None for key, value in ours.items()}
        settings = [(f"/{key}", json.dumps(value)) for key, value in (removed | theirs).items()
                    if value != ours.get(key) and key not in ("name", "description")]
    return f"{name}: {','.join(setting_texts(settings or [('/version', '1')]))}"
