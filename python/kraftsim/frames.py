"""Converts columns for pandas: durations in the requested unit, and grid values that sort numerically."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable
from typing import Any, Literal, get_args

from . import _core
from ._core import Column

Durations = Literal["nanoseconds", "milliseconds", "seconds", "timedelta"]
_SUFFIXES = {"nanoseconds": "_ns", "milliseconds": "_ms", "seconds": "_s", "timedelta": ""}


def _duration_ns(label: object) -> int | None:
    with contextlib.suppress(ValueError, TypeError):
        return _core.nanoseconds(label) if isinstance(label, str) else None
    return None


def _number(label: Any) -> float | None:
    with contextlib.suppress(ValueError):
        return float(label)
    return None


def sizes_of(labels: Iterable[Any]) -> tuple[list[float], str] | None:
    """The values of a grid parameter as numbers with their unit, if all are numbers or all are durations."""
    labels = list(labels)
    for size, scale, unit in ((_number, 1, ""), (_duration_ns, 1e9, "s")):
        sizes = [value / scale for value in map(size, labels) if value is not None]
        if len(sizes) == len(labels):
            return sizes, unit
    return None


def sorted_labels[Label](labels: Iterable[Label]) -> list[Label]:
    """The distinct values of a grid parameter: ascending if all are durations or numbers, otherwise as they come."""
    distinct = list(dict.fromkeys(labels))
    if found := sizes_of(distinct):
        return sorted(distinct, key=dict(zip(distinct, found[0], strict=True)).__getitem__)
    return distinct


def _in_unit(nanos: Any, durations: Durations) -> Any:
    """`nanos` is a masked array."""
    import numpy

    if durations == "timedelta":
        return numpy.where(nanos.mask, numpy.timedelta64("NaT", "ns"), nanos.data.astype("timedelta64[ns]"))
    return nanos.astype(float).filled(numpy.nan) / (1e9 if durations == "seconds" else 1e6)


def _parameter_values(column: Column, durations: Durations) -> Any:
    import numpy
    import pandas

    labels = sorted_labels(column)
    nanos = {label: _duration_ns(label) for label in labels}
    if durations != "nanoseconds" and None not in nanos.values():
        return _in_unit(numpy.ma.array([nanos[label] for label in column], dtype="int64", mask=False), durations)
    return pandas.Categorical(list(column), categories=labels, ordered=True)


def _values(column: Column, durations: Durations) -> Any:
    import numpy
    import pandas

    if column.dtype == "str":
        return list(column)
    if durations != "nanoseconds" and column.unit.endswith("ns"):
        is_time = column.unit == "ns"  # a sum over partitions is not a time
        return _in_unit(column.to_masked(), durations if is_time or durations != "timedelta" else "seconds")
    plain = numpy.asarray(column)
    if column.dtype == "float64" or len(column.drop_missing()) == len(column):
        return plain
    masked = column.to_masked()
    return pandas.arrays.IntegerArray(masked.data.copy(), masked.mask.copy())


def data_frame(columns: Iterable[Column], durations: Durations) -> Any:
    """See `Table.to_pandas`."""
    from .data_frame import DataFrame

    if durations not in _SUFFIXES:
        raise ValueError(f"durations: expected one of {', '.join(get_args(Durations))}, got {durations!r}")
    columns = list(columns)
    taken = {column.name for column in columns}
    frame, units = {}, {}
    for column in columns:
        name = column.name
        if name.endswith("_ns") and column.unit.endswith("ns"):
            name = name.removesuffix("_ns") + _SUFFIXES[durations]
        is_label = column.name.startswith(_core.parameter_column("")) and column.dtype == "str"
        name = column.name if name in taken else name
        frame[name] = (_parameter_values if is_label else _values)(column, durations)
        if column.unit.endswith("ns"):
            unit = "seconds" if column.unit != "ns" and durations == "timedelta" else durations
            units[name] = column.unit.removesuffix("ns") + unit
    converted = DataFrame(frame)
    converted.attrs["units"] = units
    return converted
