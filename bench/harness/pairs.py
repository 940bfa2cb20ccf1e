"""Measures in alternating runs and compares the samples pair by pair.

The speed of a shared machine drifts by more than most differences of interest. Adjacent runs are affected alike, so
the median of the ratios within pairs is more reliable than the ratio of two medians.
"""

from __future__ import annotations

import statistics
from collections.abc import Callable, Iterable, Sequence
from dataclasses import asdict, dataclass

from .output import Record, number, progress, show
from .process import MIB
from .workloads import Sample

Side = Callable[[int], Sample]
"""Takes the measurement for the pair with the given index."""


@dataclass(frozen=True)
class Spread:
    median: float
    low: float
    high: float

    @staticmethod
    def of(values: Iterable[float]) -> Spread:
        ordered = sorted(values)
        return Spread(statistics.median(ordered), ordered[0], ordered[-1])

    def __str__(self) -> str:
        return f"{number(self.median)} ({number(self.low)} to {number(self.high)})"


@dataclass(frozen=True)
class Metric:
    unit: str
    work: Callable[[Sample], float]
    is_cost: bool = False  # shown as CPU milliseconds per unit of work instead of as a rate

    def rate(self, *samples: Sample) -> float:
        return sum(map(self.work, samples)) / sum(sample.cpu_seconds for sample in samples)

    def median(self, samples: Sequence[Sample]) -> float:
        return statistics.median(1000 / rate if self.is_cost else rate for rate in map(self.rate, samples))


EVENT_RATE = Metric("events/CPU s", lambda sample: sample.events)


def alternate(name: str, sides: Sequence[Side], pairs: int) -> list[list[Sample]]:
    """Returns the samples of each side. The order is reversed in every other pair, which cancels a steady drift."""
    samples: list[list[Sample]] = [[] for _ in sides]
    order = list(range(len(sides)))
    for pair in range(pairs):
        progress(f"{name}: pair {pair + 1} of {pairs}")
        for side in order:
            samples[side].append(sides[side](pair))
        order.reverse()
    return samples


def peak_mib(samples: Iterable[Sample]) -> float:
    return max(sample.peak_bytes for sample in samples) / MIB


@dataclass(frozen=True)
class Comparison:
    """One program against a reference. A ratio above 1 means that the program is faster."""

    row: str
    program: str
    metric: Metric
    samples: Sequence[Sample]
    reference: Sequence[Sample]

    COLUMNS = "   {:22}{:10}{:19}{:>10}{:>10}  {:24}{}"

    @classmethod
    def show_heading(cls, reference: str) -> None:
        show(cls.COLUMNS.format("row", "program", "unit", "median", reference, "times as fast (range)", "peak MiB"))

    def ratio(self) -> Spread:
        pairs = zip(self.samples, self.reference, strict=True)
        return Spread.of(self.metric.rate(ours) / self.metric.rate(theirs) for ours, theirs in pairs)

    def overall_ratio(self) -> float:
        """The ratio of the rates over all pairs together."""
        return self.metric.rate(*self.samples) / self.metric.rate(*self.reference)

    def report(self, notes: Sequence[str] = ()) -> Record:
        """Prints the row and returns its record."""
        sides = (self.samples, self.reference)
        medians = [number(self.metric.median(side)) for side in sides]
        memory = " vs ".join(f"{peak_mib(side):.0f}" for side in sides)
        show(self.COLUMNS.format(self.row, self.program, self.metric.unit, *medians, str(self.ratio()), memory))
        for note in notes:
            show(f"      {note}")
        return {
            "row": self.row,
            "program": self.program,
            "unit": self.metric.unit,
            "ratio": asdict(self.ratio()),
            "overall_ratio": self.overall_ratio(),
            "measured": self.describe(self.samples),
            "reference": self.describe(self.reference),
            "notes": list(notes),
        }

    def describe(self, side: Sequence[Sample]) -> Record:
        return {"median": self.metric.median(side), "peak_mib": peak_mib(side), "samples": list(map(asdict, side))}
