"""The titles and units with which every plot names a metric."""

from __future__ import annotations

from . import _core
from .tables import known_metric

_UNITS = {"ns": "s", "partition ns": "partition s"}


def unit_of(metric: str) -> tuple[str, str]:
    """The unit, and what has one value of the metric. Raises KeyError."""
    return {name: (unit, per) for name, unit, per, *_ in _core.metrics()}[known_metric(metric)]


def title_of(metric: str) -> str:
    """The metric's title in the catalogue."""
    return _core.metric_meaning(metric)[0]


def axis_of(metric: str, in_ms: bool = False) -> tuple[float, str]:
    """The divisor of the metric's values, and the label of an axis with the results, such as "commit latency (s)"."""
    unit = unit_of(metric)[0]
    if unit == "ns" and in_ms:
        return 1e6, f"{title_of(metric)} (ms)"
    return 1e9 if unit in _UNITS else 1, f"{title_of(metric)} ({_UNITS.get(unit, unit)})"
