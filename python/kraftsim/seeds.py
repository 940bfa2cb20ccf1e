"""Seeds. Those of a search are a set, which is kept as ascending ranges."""

from __future__ import annotations

import numbers
import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

Seeds = Iterable[int] | str
Stretch = tuple[int, int]  # of consecutive seeds, both included


class Gap(NamedTuple):
    """Runs that are still to be made: some seeds of one point, by their positions."""

    point: int
    first: int
    last: int  #: the one after the last


def checked(seed: int) -> int:
    """The seed. Raises ValueError for one out of range."""
    if not isinstance(seed, numbers.Integral):
        raise TypeError(f"seed: expected an integer, got {seed!r}")
    if not 0 <= int(seed) < 2**64:
        raise ValueError(f"seed: expected 0 to 2**64 - 1, got {seed}")
    return int(seed)


def _ranges(seeds: Seeds) -> list[range]:
    if isinstance(seeds, numbers.Integral):
        raise TypeError(f'seeds: expected a range such as "1-{seeds}" or a list such as [{seeds}], got {seeds}')
    if isinstance(seeds, range) and seeds.step == 1:
        return [seeds]
    if not isinstance(seeds, str):
        return [range(seed, seed + 1) for seed in map(checked, seeds)]
    parts = [re.fullmatch(r"(\d+)(?:-(\d+))?", part.strip()) for part in seeds.split(",")]
    if not all(parts):
        raise ValueError(f"seeds: expected a number or a range such as \"1-100\", got '{seeds}'")
    ranges = [range(int(part[1]), int(part[2] or part[1]) + 1) for part in parts if part]
    if len(ranges) > 1 and not all(ranges):
        raise ValueError(f"seeds: expected ranges in ascending order, got '{seeds}'")
    return ranges


def stretches(seeds: Seeds) -> list[Stretch]:
    """The distinct seeds in ascending order, as the fewest ranges."""
    joined: list[Stretch] = []
    for first, last in sorted((checked(some[0]), checked(some[-1])) for some in _ranges(seeds) if some):
        if joined and first <= joined[-1][1] + 1:
            joined[-1] = joined[-1][0], max(last, joined[-1][1])
        else:
            joined.append((first, last))
    return joined


def seed_ranges(seeds: Seeds, most: int | None = None) -> list[Stretch]:
    """`stretches`, but raises ValueError if there are no seeds, or more than `most`."""
    ranges = stretches(seeds)
    count = sum(last - first + 1 for first, last in ranges)
    if most is not None and not 1 <= count <= most:
        raise ValueError(f"seeds: expected 1 to {most} seeds, got {count}")
    if not count:
        raise ValueError(f"seeds: expected at least one seed, got {seeds!r}")
    return ranges


def without(wanted: Iterable[Stretch], done: Sequence[int]) -> Iterator[range]:
    """The wanted seeds that are not in `done`, which is ascending."""
    for first, last in wanted:
        for seed in [*done[bisect_left(done, first) : bisect_right(done, last)], last + 1]:
            if first < seed:
                yield range(first, seed)
            first = seed + 1
