"""How well a quantile is known after so many runs, and how many it takes to know it better (sim/stats)."""
from __future__ import annotations

import re
import warnings
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple, TypeVar

from . import _core
from .bounds import Observed
from .plan import Part, Plan
from .views import SweepView

Sweep = TypeVar("Sweep", bound=SweepView)


class Interval(NamedTuple):
    """A quantile with its 95 % confidence interval."""

    value: int | None  #: the quantile of the samples; None if there are no samples
    low: int | None    #: the lower bound; None if there are too few runs
    high: int | None   #: the upper bound; None if there are too few runs

    @property
    def lower_bound(self) -> bool:
        """True if `value` is only a lower bound, because some outages had not ended when their runs did."""
        return False

    def within(self, share: float) -> bool:
        """Returns True if both bounds are known and within the fraction `share` of the value; 0.05 is 5 %."""
        return _core.interval_within(self.value, self.low, self.high, share)


class _LowerBound(Interval):
    """A subclass, so that the tuple keeps its three fields."""

    @property
    def lower_bound(self) -> bool:
        return True

    def __repr__(self) -> str:
        return f"Interval(value > {self.value}, low={self.low}, high=None)"


def observed_interval(runs: Sequence[Sequence[Observed]], quantile: float, error: float = 0.05) -> Interval:
    """error: how often the interval may miss the true quantile."""
    value, low, high, lower_bound = _core.quantile_interval(runs, quantile, error)
    return (_LowerBound if lower_bound else Interval)(value, low, high)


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
            raise ValueError(f"until: expected a metric and an optional quantile, as in 'commit_latency p99', "
                             f"got '{text}'")
        if not 0 < within < 1:
            raise ValueError(f"until['{text}']: expected a fraction between 0 and 1, such as 0.05, got {within}")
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
        needed = [_core.runs_for_precision(runs, goal.quantile, goal.within, error / 2) or 0 for goal, runs, _ in missed]
        seeds, parts = max(seeds * 3 // 2, min(max(needed) * 11 // 10, 10 * seeds)), sweep.parts
    sweep.reached = not missed
    if missed:
        names = dict.fromkeys(f"{goal}{' (only a lower bound)' * known.lower_bound}" for goal, _, known in missed)
        warnings.warn(f"target precision not reached after {seeds:,} seeds: {', '.join(names)}", stacklevel=3)
    return sweep
