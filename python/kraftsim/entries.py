"""The values of a metric that each `clients` entry has, by the rule of sim/experiment/entries.hpp."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Mapping

from ._core import Column
from .bounds import Observed, observed

#: The value of one row, and the same with its lower bound. Both are None if the metric has no sample there.
Counted = tuple[int | None, Observed | None]


def counted_rows(
    results: Mapping[str, Column], metric: str, runs: Iterable[Hashable], entry: str = ""
) -> dict[int, Counted]:
    """The rows that count towards the statistics of a metric, by their number. `runs` identifies the run of each row.

    If the table has rows for each entry, those of `entry` count. Without `entry`, one row of each run and rank counts,
    and has the largest value of any entry.
    """
    rows = zip(results[metric], observed(results, metric), strict=True)
    if "entry" not in results:
        return dict(enumerate(rows))
    if entry or len(set(results["entry"])) == 1:
        named = enumerate(zip(results["entry"], rows, strict=True))
        return {number: row for number, (name, row) in named if row[1] is not None and entry in ("", name)}
    counted: dict[int, Counted] = {}
    ranks: Counter[tuple[Hashable, str]] = Counter()
    first_rows: dict[tuple[Hashable, int], int] = {}
    for number, (run, name, (value, sample)) in enumerate(zip(runs, results["entry"], rows, strict=True)):
        if sample is None:
            continue
        ranks[run, name] += 1
        first = first_rows.setdefault((run, ranks[run, name]), number)
        other_value, other = counted.get(first, (None, None))
        worst = Observed(max(sample.value, other.value), sample.open or other.open) if other else sample
        counted[first] = max((one for one in (value, other_value) if one is not None), default=None), worst
    return counted
