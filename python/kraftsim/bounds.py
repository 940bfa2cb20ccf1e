"""Lower bounds. If an outage had not ended with its run, the column `NAME_at_least` holds its length so far."""

from __future__ import annotations

from collections.abc import Mapping

from ._core import Column
from .status import warn

Observed = tuple[int, bool]  #: one value of a metric, and whether it is only a lower bound


def at_least_name(metric: str) -> str:
    """The name of the column with the metric's lower bounds."""
    return f"{metric}_at_least"


def warn_of_lower_bounds(table: Mapping[str, Column], metric: str) -> None:
    """For functions that return plain numbers, which cannot say that they are lower bounds."""
    name = at_least_name(metric)
    if name in table and (count := len(table[name].drop_missing())):
        warn(
            f"{count} of {len(table[name])} values of {metric} are only lower bounds and are underestimated or omitted "
            f"in this result; see the column {name}"
        )
