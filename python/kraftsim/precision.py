"""How well a quantile is known after so many runs, and how many it takes to know it better.

An interval of a quantile goes from one sample to another, by their ranks: how many samples lie below the true quantile
is binomially distributed, whatever the distribution of the samples is. Samples of one run are alike. How much is
estimated by comparing runs, and the samples count for accordingly fewer (a design effect, as in surveys: Kish 1965,
Woodruff 1952).
"""
from __future__ import annotations

import math
import re
import warnings
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from .bounds import Observed
    from .plan import Plan
    from .sweeps import Part, Sweep

Runs = Sequence[Sequence[int]]  # the samples of each run


class Interval(NamedTuple):
    """A quantile with its 95 % confidence interval."""

    value: int | None  #: the quantile of the samples; None: there are none
    low: int | None    #: the lower bound; None: too few runs for one
    high: int | None   #: the upper bound; None: too few runs for one

    @property
    def lower_bound(self) -> bool:
        """Whether `value` is only a lower bound, because of outages that had not ended with their runs."""
        return False

    def within(self, share: float) -> bool:
        """Whether both bounds are known and no further from the value than this share of it: 0.05 is 5 %."""
        if self.value is None or self.low is None or self.high is None:
            return False
        return max(self.high - self.value, self.value - self.low) <= share * abs(self.value)


class _LowerBound(Interval):
    """A subclass, so that the tuple keeps its three fields."""

    @property
    def lower_bound(self) -> bool:
        return True

    def __repr__(self) -> str:
        return f"Interval(value > {self.value}, low={self.low}, high=None)"


def values_of(runs: Sequence[Sequence[Observed]]) -> Runs:
    """With the open ones at their lower bounds."""
    return [[sample.value for sample in run] for run in runs]


def observed_interval(runs: Sequence[Sequence[Observed]], quantile: float, error: float = 0.05) -> Interval:
    """The quantile is lowest if every open interval ends at its lower bound, and highest if none ever ends."""
    lowest = interval(values_of(runs), quantile, error)
    if not any(sample.open for run in runs for sample in run):
        return lowest
    never = 2**63
    highest = interval([[never if sample.open else sample.value for sample in run] for run in runs], quantile, error)
    if highest.value != lowest.value:
        return _LowerBound(lowest.value, lowest.low, None)
    return Interval(lowest.value, lowest.low, None if highest.high == never else highest.high)


def interval(runs: Runs, quantile: float, error: float = 0.05) -> Interval:
    """error: how often the interval may miss the true quantile."""
    if not 0 < quantile < 1:
        raise ValueError(f"quantile {quantile}: it must be between 0 and 1; the median is 0.5")
    samples = sorted(sample for run in runs for sample in run)
    if not samples:
        return Interval(None, None, None)
    return _interval(samples, quantile, error, _worth(runs, samples, quantile))


def runs_for(runs: Runs, quantile: float, within: float, error: float = 0.05) -> int | None:
    """About how many runs it takes until the interval lies within that share of the quantile; None: unknown."""
    samples = sorted(sample for run in runs for sample in run)
    if not samples or within <= 0:
        return None
    worth = _worth(runs, samples, quantile) / len(runs)
    few, many = 1, 2
    while not _interval(samples, quantile, error, worth * many).within(within):
        few, many = many, 2 * many
        if many > 2**40:
            return None
    while many - few > max(1, few // 100):
        middle = (few + many) // 2
        if _interval(samples, quantile, error, worth * middle).within(within):
            many = middle
        else:
            few = middle
    return many


def _at(samples: Sequence[int], share: float) -> int:
    return samples[min(len(samples), max(1, math.ceil(share * len(samples) - 1e-9))) - 1]


def _interval(samples: Sequence[int], quantile: float, error: float, worth: float) -> Interval:
    """worth: for how many independent samples they count."""
    count = max(1, int(worth))
    low, high = _ranks(count, quantile, error)
    return Interval(_at(samples, quantile), _at(samples, low / count) if low > 0 else None,
                    _at(samples, high / count) if high <= count else None)


def _worth(runs: Runs, samples: Sequence[int], quantile: float) -> float:
    """For how many independent samples all of them count."""
    value = _at(samples, quantile)
    count, some = len(samples), [run for run in runs if run]
    if len(some) == count or len(some) < 2:
        return len(some)
    excess = [sum(sample <= value for sample in run) - quantile * len(run) for run in some]
    variance = sum(one * one for one in excess) * len(some) / (len(some) - 1) / count**2
    alone = quantile * (1 - quantile) / count
    return count * min(1.0, alone / variance) if variance > 0 else count


def _ranks(count: int, quantile: float, error: float) -> tuple[int, int]:
    """Ranks between which the quantile lies: 0 or count + 1 where no sample is a bound."""
    spread = math.sqrt(count * quantile * (1 - quantile))
    first = max(0, int(count * quantile - 12 * spread - 12))
    last = min(count, int(count * quantile + 12 * spread + 12))
    below, low, high = 0.0, first, None  # below: that fewer than `k` samples do not exceed the quantile
    for k in range(first, last + 1):
        if below <= error / 2:
            low = k
        below += math.exp(math.lgamma(count + 1) - math.lgamma(k + 1) - math.lgamma(count - k + 1)
                          + k * math.log(quantile) + (count - k) * math.log1p(-quantile))
        if high is None and 1 - below <= error / 2:
            high = k + 1
    return low, count + 1 if high is None else high


_FIRST_LOOK = 50  # seeds


class Goal(NamedTuple):
    """A quantile of a metric that is to be known within a share of itself."""

    metric: str
    quantile: float
    within: float

    def __str__(self) -> str:
        return f"{self.metric} p{100 * self.quantile:g}"


def goals_of(until: Mapping[str, float]) -> list[Goal]:
    """From {"commit_latency p99": 0.05}. Raises ValueError."""
    goals = []
    for text, within in until.items():
        said = re.fullmatch(r"(\w+)(?: p(\d{1,2}(?:\.\d+)?))?", text)
        if not said or not 0 < float(said[2] or 50) < 100:
            raise ValueError(f"until '{text}': write a metric, or a metric and a quantile: 'commit_latency p99'")
        if not 0 < within < 1:
            raise ValueError(f"until {text}: {within}: write a share, 0.05 for 5 %")
        goals.append(Goal(said[1], float(said[2] or 50) / 100, within))
    return goals


def reach(plan: Plan, parts: list[Part], until: Mapping[str, float],
          complete: Callable[[Plan, list[Part]], Sweep]) -> Sweep:
    """Runs more and more seeds until every goal is reached on every side, or there are none left.

    Each look at the samples spends half of what is left of the 5 %, so that the intervals of all looks together hold
    with 95 % confidence, whichever is the last.
    """
    goals = goals_of(until)
    seeds = max([_FIRST_LOOK] + [part.gap.last for part in parts])
    error = 0.05
    while True:
        seeds, error = min(seeds, plan.seeds), error / 2
        sweep = complete(plan.upto(seeds), parts)
        found = [(goal, runs, observed_interval(runs, goal.quantile, error))
                 for goal in goals for runs in sweep.observed_by_side(goal.metric)]
        missed = [(goal, runs, known) for goal, runs, known in found if not known.within(goal.within)]
        if all(known.lower_bound for *_, known in missed) or seeds == plan.seeds:  # more seeds close no open outage
            break
        needed = [runs_for(values_of(runs), goal.quantile, goal.within, error / 2) or 0 for goal, runs, _ in missed]
        seeds, parts = max(seeds * 3 // 2, min(max(needed) * 11 // 10, 10 * seeds)), sweep.parts
    sweep.reached = not missed
    if missed:
        names = dict.fromkeys(f"{goal}{' (only a lower bound)' * known.lower_bound}" for goal, _, known in missed)
        warnings.warn(f"after all {seeds:,} seeds not known so well as was wanted: {', '.join(names)}", stacklevel=3)
    return sweep
