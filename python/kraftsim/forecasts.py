"""The result of a forecast."""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal
from typing import Any

from . import _core
from .interface import TITLES
from .plot_labels import title_of
from .plots import OUTAGE, pyplot
from .records import Record
from .request import Input
from .searching import Searched

_MINUTE_NS = 60e9
_RARELY = 100  # an estimate this many times below its upper bound is labelled with that bound
_TITLES = {  # of the estimates that a single run does not have
    "long_outages": "long write outages",
    "loss_probability": "probability of a loss",
    "partitions_with_loss": "partitions with a loss",
}
_UNITS = {"ns": (_MINUTE_NS, "minutes in a year"), "probability": (0.01, "% in a year"), "ppm": (1, "ppm")}


def _rounded(value: float) -> str:
    """Two significant digits, without an exponent."""
    return f"{Decimal(f'{value:.2g}'):,f}"


class Forecast(Searched):
    """The result of `forecast`. `print` shows the command's report."""

    #: each metric over a year: coordination, variant, metric, unit, value (None if it was never observed), its 95 %
    #: confidence interval from low to high, and lower_bound. Empty if too few episodes have run.
    estimates: list[Record]
    episodes: int  #: the number of episodes that ran

    def __init__(self, core: _core.ForecastSearch, wall_ns: int, given: Input | None) -> None:
        self._keep(core, core.report(wall_ns), given)

    def estimate(
        self,
        metric: str,
        coordination: str | None = None,
        variant: str | None = None,
        *,
        part: str | None = None,
        entry: str | None = None,
    ) -> Record:
        """Returns one estimate. The mode is needed if there are several. Raises KeyError unless exactly one matches.

        - part: only "background", "site_failures" or "other_failures", if the year has one of the first two.
        - entry: only the producers of this `clients` entry, if several entries have producers.
        """
        rows = self._facts["parts" if part else "clients" if entry else "estimates"]
        found = [
            Record(row)
            for row in rows
            if (row["metric"], row["variant"], row.get("part"), row.get("entry")) == (metric, variant, part, entry)
            and coordination in (None, row["coordination"])
        ]
        if len(found) != 1:
            known = ", ".join(dict.fromkeys(each.metric for each in self.estimates))
            raise KeyError(
                f"expected one estimate of {metric!r} for these arguments, got {len(found)}; metrics: {known}"
            )
        return found[0]

    @property
    def examples(self) -> dict[str, dict[str, Any]]:
        """A scenario for each main cause, under the name that the report has for it."""
        return dict(self._facts["examples"])

    def plot(
        self, metrics: Sequence[str] = ("unavailable_controller", "unavailable_acks_all", "loss_probability")
    ) -> Any:
        """Draws the estimates with their intervals, and returns the Matplotlib figure. An upper bound has no bar."""
        sides = list(dict.fromkeys((each.coordination, each.variant) for each in self.estimates))
        size = (1 + 3 * len(metrics), 1.4 + 0.4 * len(sides))
        figure, axes = pyplot().subplots(
            1, len(metrics), sharey=True, squeeze=False, figsize=size, layout="constrained"
        )
        for panel, metric in zip(axes[0], metrics, strict=True):
            for row, side in enumerate(sides):
                each = self.estimate(metric, *side)
                scale, unit = _UNITS.get(each.unit, (1, "number in a year"))
                value, low, high = (each.value or 0) / scale, each.low / scale, each.high / scale
                panel.barh(row, value, color=OUTAGE)
                panel.plot([low, high], [row, row], color="black", marker="|")
                is_bound = not each.lower_bound and high > _RARELY * value
                text = f"< {_rounded(high)}" if is_bound else "> " * each.lower_bound + _rounded(value)
                panel.annotate(text, (high, row), (4, 0), textcoords="offset points", va="center", fontsize="small")
            panel.set(title=_TITLES.get(metric) or title_of(metric), xlim=(0, 1.25 * panel.get_xlim()[1]))
            panel.set_xlabel("partition " * (metric == "unavailable_partitions") + unit)
        names = [", ".join(filter(None, (TITLES[mode], variant))) for mode, variant in sides]
        axes[0][0].set_yticks(range(len(sides)), names, parse_math=False)
        axes[0][0].invert_yaxis()
        figure.suptitle(f"{self._facts['scenario']['name']}: forecast with 95 % confidence intervals", parse_math=False)
        return figure

    def __repr__(self) -> str:
        return f"<Forecast of {self._facts['scenario']['name']}: {self.episodes:,} episodes>"
