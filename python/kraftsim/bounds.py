"""Lower bounds. If an outage had not ended with its run, the column `NAME_at_least` holds its length so far."""

from __future__ import annotations

import warnings
from collections.abc import Mapping
from typing import NamedTuple

from ._core import Column


class Observed(NamedTuple):
    """One value of a metric."""

    value: int
    open: bool  #: the true value is at least `value`


def at_least_name(metric: str) -> str:
    """The name of the column with the metric's lower bounds."""
    return f"{metric}_at_least"


def observed(table: Mapping[str, Column], metric: str) -> list[Observed | None]:
    """The metric's value or lower bound for each row of its table; None where it has neither."""
    bounds = table.get(at_least_name(metric), [None] * len(table[metric]))
    return [
        Observed(bound, True) if bound is not None else None if value is None else Observed(value, False)
        for value, bound in zip(table[metric], bounds, strict=True)
    ]


def warn_of_lower_bounds(table: Mapping[str, Column], metric: str, stacklevel: int) -> None:
    """For functions that return plain numbers, which cannot say that they are lower bounds."""
    name = at_least_name(metric)
    if name in table and (count := len(table[name].drop_missing())):
        warnings.warn(
            f"{count} of {len(table[name])} values of {metric} are only lower bounds and are underestimated or omitted "
            f"in this result; see the column {name}",
            stacklevel=stacklevel + 1,
        )
