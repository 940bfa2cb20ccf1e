"""How well a quantile is known after so many runs (sim/support/stats)."""
from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from . import _core
from .bounds import Observed


@dataclass(frozen=True)
class Interval:
    """A quantile with its 95 % confidence interval."""

    value: int | None  #: the quantile of the samples; None if there are no samples
    low: int | None    #: the lower bound; None if there are too few runs
    high: int | None   #: the upper bound; None if there are too few runs
    #: `value` is only a lower bound, because some outages had not ended when their runs did
    lower_bound: bool = False

    def within(self, fraction: float) -> bool:
        """Returns True if both bounds are known and within this fraction of the value; 0.05 is 5 %."""
        return _core.interval_within(self.value, self.low, self.high, fraction)


def observed_interval(runs: Sequence[Sequence[Observed]], quantile: float, error: float = 0.05) -> Interval:
    """error: how often the interval may miss the true quantile."""
    return Interval(*_core.quantile_interval(runs, quantile, error))
