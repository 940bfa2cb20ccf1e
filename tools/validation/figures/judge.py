"""Compares simulated values with reference values: one Check for each, with its tolerance.

A full run uses as many seeds as the bounds were set for and holds the bounds as they stand. A run with fewer seeds
(`Judge(reduced=True)`, what `make test` does) adds to every bound the sampling error of our smaller sample, at 99.9 %:
for a mean 3.3 standard errors; for a quantile the distance to the order statistics that the binomial distribution
puts around it; for a share 3.3 of its standard errors; for a Kolmogorov-Smirnov distance 1.95 / sqrt(n). No bound is
widened for any other reason.
"""
from __future__ import annotations

from dataclasses import dataclass, field

import numpy as np
from evidence.checks import Check

SIGMAS = 3.3        # 99.9 % of a normal distribution, both sides
KOLMOGOROV = 1.95   # 99.9 % of sqrt(n) times the one-sample distance


@dataclass
class Judge:
    reduced: bool = False
    rows: list[Check] = field(default_factory=list)

    def mean(self, figure: str, what: str, theirs: float, samples: np.ndarray, percent: float) -> None:
        ours = float(samples.mean())
        slack = SIGMAS * float(samples.std(ddof=1)) / np.sqrt(len(samples))
        self._relative(figure, what, theirs, ours, percent, slack)

    def quantile(self, figure: str, what: str, theirs: float, samples: np.ndarray, share: float,
                 percent: float) -> None:
        if len(samples) == 0:
            self.fact(figure, what, f"{theirs:.1f}", "no sample", f"{percent:g} %", ok=False)
            return
        ordered = np.sort(samples)
        ours = quantile(ordered, share)
        spread = SIGMAS * np.sqrt(len(ordered) * share * (1 - share))
        low, high = (ordered[int(np.clip(np.ceil(len(ordered) * share) - 1 + side * spread, 0, len(ordered) - 1))]
                     for side in (-1, 1))
        slack = ours - low if ours > theirs else high - ours
        self._relative(figure, what, theirs, ours, percent, float(slack))

    def median(self, figure: str, what: str, theirs: np.ndarray, ours: np.ndarray, percent: float) -> None:
        """Holds our median to so many per cent of theirs, or to the 95 % interval of theirs where that is wider."""
        ordered = np.sort(theirs)
        wanted = quantile(ordered, 0.5)
        spread = 1.96 * np.sqrt(len(ordered)) / 2
        low, high = (ordered[int(np.clip(np.ceil(len(ordered) / 2) - 1 + side * np.ceil(spread), 0, len(ordered) - 1))]
                     for side in (-1, 1))
        found = quantile(np.sort(ours), 0.5) if len(ours) else np.nan
        allowed = max(percent, 100 * ((high if found > wanted else low) / wanted - 1) * (1 if found > wanted else -1))
        self.quantile(figure, what, wanted, ours, 0.5, allowed)

    def share(self, figure: str, what: str, theirs: float, ours: np.ndarray, points: float) -> None:
        """Of true entries; `ours` is a boolean per run."""
        share = float(ours.mean()) if len(ours) else np.nan
        slack = SIGMAS * np.sqrt(max(share * (1 - share), 0.25 / max(len(ours), 1)) / max(len(ours), 1))
        off = 100 * (share - theirs)
        bound = points + (100 * slack if self.reduced else 0)
        self.fact(figure, what, f"{100 * theirs:.1f} %", f"{100 * share:.1f} %", f"{bound:.3g} points",
                  f"{off:+.1f} points", bool(abs(off) <= bound), round(abs(off), 1))

    def distance(self, figure: str, what: str, theirs: np.ndarray, ours: np.ndarray, bound: float) -> None:
        found = ks_distance(theirs, ours)
        bound += KOLMOGOROV / np.sqrt(len(ours)) if self.reduced else 0
        self.fact(figure, what, f"n = {len(theirs)}", f"n = {len(ours)}", f"KS {bound:.2f}", f"KS {found:.3f}",
                  bool(found <= bound))

    def fact(self, figure: str, what: str, theirs: str, ours: str, bound: str = "", off: str = "",
             ok: bool = True, error: float | None = None) -> None:
        self.rows.append(Check(figure, what, ours, theirs, off, bound, bool(ok), error))

    def _relative(self, figure: str, what: str, theirs: float, ours: float, percent: float, slack: float) -> None:
        bound = percent + (100 * slack / theirs if self.reduced else 0)
        off = 100 * (ours / theirs - 1)
        self.fact(figure, what, f"{theirs:.1f}", f"{ours:.1f}", f"{bound:.3g} %", f"{off:+.1f} %", abs(off) <= bound,
                  round(float(abs(off)), 1))

    @property
    def missed(self) -> list[Check]:
        return [row for row in self.rows if not row.passed]

    def table(self, figure: str | None = None, sides: tuple[str, str] = ("theirs", "ours")) -> str:
        rows = [row for row in self.rows if figure in (None, row.case)]
        cells = [("", *sides, "off by", "bound", "")]
        cells += [(row.metric, row.reference, row.result, row.deviation, row.criterion, verdict(row)) for row in rows]
        widths = [max(len(cell[column]) for cell in cells) for column in range(5)]
        return "\n".join(
            "  ".join([f"{cell[0]:{widths[0]}}", *(f"{cell[i]:>{widths[i]}}" for i in range(1, 5)), cell[5]]).rstrip()
            for cell in cells)


def verdict(row: Check) -> str:
    return ("ok" if row.passed else "MISSED") if row.criterion else ""


def quantile(ordered: np.ndarray, share: float) -> float:
    """Nearest rank, as sim/support/stats/statistics.hpp takes it."""
    return float(ordered[max(int(np.ceil(len(ordered) * share)) - 1, 0)])


def ks_distance(a: np.ndarray, b: np.ndarray) -> float:
    """The largest distance between the two empirical distributions."""
    if len(a) == 0 or len(b) == 0:
        return np.nan
    points = np.concatenate([a, b])
    below_a = np.searchsorted(np.sort(a), points, side="right") / len(a)
    below_b = np.searchsorted(np.sort(b), points, side="right") / len(b)
    return float(np.abs(below_a - below_b).max())
