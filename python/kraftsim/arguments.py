"""Conversions of the arguments that several functions accept: durations, and values that become JSON."""

from __future__ import annotations

import numbers
import os
from collections.abc import Mapping
from datetime import timedelta
from typing import Any, overload

from . import _core

Duration = str | timedelta | float
FilePath = str | os.PathLike[str]
SECOND_NS = 1_000_000_000


def nanoseconds(name: str, duration: Duration) -> int:
    """Converts the argument `name`. A bare number is seconds."""
    if isinstance(duration, str):
        return _core.nanoseconds(duration)
    if isinstance(text := plain(duration), str):
        return _core.nanoseconds(text)
    error = f'{name}: expected a duration such as "10.5s", a timedelta or a number of seconds, got {duration!r}'
    if not isinstance(duration, numbers.Real):
        raise TypeError(error)
    value = plain(duration)
    if not abs(value * SECOND_NS) < 2**63:
        raise ValueError(error)
    return int(round(value * SECOND_NS))


def in_seconds(name: str, duration: Duration | None) -> float | None:
    """Converts an optional argument whose bare numbers are seconds."""
    if duration is None or isinstance(duration, int | float):
        return duration
    return nanoseconds(name, duration) / SECOND_NS


def budget_seconds(time_limit: Duration | None) -> float | None:
    """Converts and checks a time budget."""
    seconds = in_seconds("time_limit", time_limit)
    if seconds is not None and not seconds > 0:
        raise ValueError(f"time_limit: expected a positive duration, got {time_limit!r}")
    return seconds


def with_seconds(name: str, value: Any) -> Any:
    """Replaces numbers, at any depth, with the text that a scenario has for so many seconds."""
    value = plain(value)
    if isinstance(value, Mapping):
        return {key: with_seconds(name, item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [with_seconds(name, item) for item in value]
    is_number = isinstance(value, numbers.Real) and not isinstance(value, bool)
    return duration_text(nanoseconds(name, value)) if is_number else value


def plain(value: Any) -> Any:
    """Replaces NumPy's scalars and arrays with Python's numbers and lists, at any depth, and a timedelta with
    the text that a scenario has for it."""
    if isinstance(value, timedelta):
        return duration_text(value // timedelta(microseconds=1) * 1000)
    if getattr(getattr(value, "dtype", None), "kind", "") == "m":
        nanos = value.astype("timedelta64[ns]").astype("int64").tolist()
        return [plain(one) for one in value] if isinstance(nanos, list) else duration_text(nanos)
    if isinstance(value, Mapping):
        return {key: plain(item) for key, item in value.items()}
    if type(value) in (list, tuple):
        return type(value)(plain(item) for item in value)
    if not hasattr(value, "tolist"):
        return value
    return _whole(value.tolist())


def _whole(value: Any) -> Any:
    """`np.linspace(500, 1000, 3)` has whole numbers as floats, which an integer setting would refuse."""
    if isinstance(value, list):
        return [_whole(item) for item in value]
    return int(value) if isinstance(value, float) and value.is_integer() else plain(value)


def duration_text(nanos: int) -> str:
    unit, size = next(
        unit for unit in (("s", SECOND_NS), ("ms", 10**6), ("us", 1000), ("ns", 1)) if nanos % unit[1] == 0
    )
    return f"{nanos // size}{unit}"


@overload
def seconds(nanos: float) -> float: ...
@overload
def seconds(nanos: None) -> None: ...
def seconds(nanos: float | None) -> float | None:
    """Converts a time or duration of a result, which is in nanoseconds. None stays None."""
    return None if nanos is None else nanos / SECOND_NS
