"""The result of `explore`."""

from __future__ import annotations

import json
from functools import partial
from typing import Any

from . import _core
from .interface import TITLES
from .plot_labels import axis_of, title_of
from .plots import pyplot
from .records import Record
from .request import Input
from .scenarios import Scenario
from .searching import Searched


class Exploration(Searched):
    """The result of `explore`. `str()` gives the report of `kraftsim explore`, and a notebook shows the HTML report."""

    complete: bool  #: whether all placements were run
    placements: int  #: the number of placements that were run
    digest: str  #: a hash of all runs, as 16 hex digits

    def __init__(self, core: _core.ExplorationSearch, wall_ns: int, given: Input | None) -> None:
        self._keep(core, core.report(wall_ns), given)

    def _example(self, row: dict[str, Any]) -> Record:
        text, path = json.dumps(row["scenario"]), self._scenario_path("<explore>")
        return Record(row | {"scenario": partial(Scenario, text, path, home=self._home)})

    @property
    def failures(self) -> list[Record]:
        """The failing placements, with one row for each cause. Those that no known Kafka bug explains come first.

        Each has `invariant`, `known_bug`, `allowed`, `placements` and `windows`. `seed`, `faults`, `detail` and
        `scenario`, a Scenario for `replay`, `shrink` and `explain`, are those of its first placement.
        """
        return [self._example(row) for row in self._facts["failures"]]

    @property
    def known_bugs(self) -> dict[str, int]:
        """The number of runs that triggered each known Kafka bug, including runs that passed."""
        return {row["name"]: row["runs"] for row in self._facts["known_bugs"]}

    def _measured(self, metric: str | None, coordination: str | None) -> list[dict[str, Any]]:
        rows = self._facts["worst"]
        if found := [r for r in rows if metric in (None, r["metric"]) and coordination in (None, r["coordination"])]:
            return found
        measured = ", ".join(f"{row['metric']} ({row['coordination']})" for row in rows) or "none"
        raise KeyError(f"expected a metric that some run measured ({measured}); name others in explore(metrics=...)")

    def worst(self, metric: str | None = None, coordination: str | None = None) -> Record:
        """Returns the maximum of a metric over all placements: its `value` and `lower_bound`, and the `seed`, `faults`
        and `scenario` of the first run that has it.

        The default is the first row of the table "worst", which is in alphabetical order of mode and metric. Raises
        KeyError if no run measured it.
        """
        return self._example(self._measured(metric, coordination)[0])

    def plot(self, metric: str | None = None, coordination: str | None = None, ax: Any = None) -> Any:
        """Plots a metric against the time of a single fault, with one panel for each fault type.

        The default metric is one that varies. Each point is the largest value in 1/300 of the window, and a hollow
        point is a lower bound. With `ax`, the types share that Axes, and each has smaller markers than the one before.
        Returns the Matplotlib figure. Raises ImportError without Matplotlib.
        """
        rows = self._measured(metric, coordination)
        one = next((row for row in rows if len({point["value"] for point in row["points"]}) > 1), rows[0])
        types = list(dict.fromkeys(point["type"] for point in one["points"]))
        scale, label = axis_of(one["metric"])
        title = f"{title_of(one['metric'])} in {TITLES[one['coordination']]} mode, by the time of the fault"
        if ax is None:
            figure = pyplot().figure(figsize=(8, 1.8 + 1.1 * len(types)), layout="constrained")
            panels = list(figure.subplots(len(types) or 1, sharex=True, sharey=True, squeeze=False).flat)
            figure.suptitle(title)
            figure.supylabel(label, fontsize="medium")
        else:
            panels = [ax] * (len(types) or 1)
            ax.set(title=title, ylabel=label)
        for number, (kind, panel) in enumerate(zip(types, panels, strict=False)):
            points, colour = [point for point in one["points"] if point["type"] == kind], f"C{number}"
            panel.scatter(
                [point["at_ns"] / 1e9 for point in points],
                [point["value"] / scale for point in points],
                s=10 if ax is None else (3 * (len(types) - number)) ** 2,
                label=kind,
                edgecolors=colour,
                facecolors=["none" if point["lower_bound"] else colour for point in points],
            )
            panel.legend(loc="upper left", bbox_to_anchor=(1, 1), frameon=False)
        panels[-1].set_xlabel("time of the fault (s)")
        return panels[0].figure

    def __repr__(self) -> str:
        counts = f"{self._facts['passed']:,} passed, {self._facts['failed']:,} failed"
        return "\n".join([*self.caveats, f"<exploration of {self.placements:,} placements, {self.verdict}: {counts}>"])
