"""The result of a forecast."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any, NamedTuple

from . import _core
from .plots import pyplot
from .searching import Summed
from .tables import Field, Timeline, table_from

_MINUTE_NS = 60e9
_CAUSE = [
    Field("coordination", "text", "the metadata mode"),
    Field("variant", "text", "empty for the scenario itself"),
    Field("metric", "text", "the estimate"),
    Field("cause", "text", "the failures that overlap"),
    Field("percent", "count", "their share of the estimate"),
]


class YearlyEstimate(NamedTuple):
    """One metric over a year, with its 95 % confidence interval. `value` is None if it was never observed."""

    coordination: str
    variant: str | None
    metric: str
    unit: str
    value: float | None
    low: float
    high: float
    may_be_higher: str | None
    main_rate: str | None
    elasticity: float


class Forecast(Summed):
    """The result of `forecast`. `print` shows the command's report."""

    def __init__(self, core: _core.ForecastSearch, wall_ns: int) -> None:
        result, self._text, self._page = core.report(wall_ns)
        self._result = json.loads(result)

    @property
    def estimates(self) -> list[YearlyEstimate]:
        """All estimates, which `pandas.DataFrame` accepts. Empty if too few episodes have run."""
        return [YearlyEstimate(**row) for row in self._result["estimates"]]

    def estimate(
        self,
        metric: str,
        coordination: str | None = None,
        variant: str | None = None,
        *,
        part: str | None = None,
        clients: str | None = None,
    ) -> YearlyEstimate:
        """Returns one estimate. The mode is needed if there are several. Raises KeyError unless exactly one matches.

        - part: only "background", "site_failures" or "other_failures", if the year has one of the first two.
        - clients: only the producers of this entry, if several entries have producers.
        """
        rows = self._result["parts" if part else "clients" if clients else "estimates"]
        found = [
            YearlyEstimate(*(row[key] for key in YearlyEstimate._fields))
            for row in rows
            if (row["metric"], row["variant"], row.get("part"), row.get("clients")) == (metric, variant, part, clients)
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
        return dict(self._result["examples"])

    @property
    def tables(self) -> Timeline:
        """The table "causes"."""
        rows = (cause | {"percent": 100 * cause["share"]} for cause in self._result["causes"])
        return Timeline([table_from("causes", "the causes of each estimate, the largest first", _CAUSE, rows)])

    def plot(
        self, metrics: Sequence[str] = ("unavailable_controller", "unavailable_acks_all", "loss_probability")
    ) -> Any:
        """Draws the estimates with their intervals, and returns the Matplotlib figure. An upper bound has no bar."""
        sides = list(dict.fromkeys((each.coordination, each.variant) for each in self.estimates))
        size = (3.5 * len(metrics), 1.2 + 0.4 * len(sides))
        figure, axes = pyplot().subplots(
            1, len(metrics), sharey=True, squeeze=False, figsize=size, layout="constrained"
        )
        for panel, metric in zip(axes[0], metrics, strict=True):
            for row, side in enumerate(sides):
                each = self.estimate(metric, *side)
                scale, unit = (_MINUTE_NS, "minutes") if each.unit == "ns" else (1, each.unit)
                panel.barh(row, (each.value or 0) / scale)
                panel.plot([each.low / scale, each.high / scale], [row, row], color="black", marker="|")
                panel.set(title=metric, xlabel=f"{unit} in a year")
        axes[0][0].set_yticks(range(len(sides)), [", ".join(filter(None, side)) for side in sides], parse_math=False)
        axes[0][0].invert_yaxis()
        return figure

    def to_html(self) -> str:
        """Returns the self-contained HTML report that `--html` writes."""
        return self._page

    def _repr_html_(self) -> str:
        return self.show()._repr_html_()

    def __str__(self) -> str:
        return self._text

    def __repr__(self) -> str:
        return f"<Forecast of {self._result['scenario']}: {self._result['episodes']:,} episodes>"
