"""How well a quantile is known after so many runs (sim/stats)."""
from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from . import _core
from .bounds import Observed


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
