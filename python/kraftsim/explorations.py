"""The result of `explore`."""

from __future__ import annotations

import json
import os
from typing import Any, Literal, NamedTuple

from . import _core
from .kafka_home import KafkaHome
from .plots import pyplot
from .properties import Property
from .results import Shown
from .scenarios import Scenario


class FailingWindow(NamedTuple):
    """Consecutive placements of one fault that fail."""

    fault: str
    seed: int
    from_ns: int
    width_ns: int  #: 0 for the fault of a single message
    after: str | None  #: at depth 2, the first fault


class FailureGroup(NamedTuple):
    """The placements that fail for one cause. `seed`, `faults`, `detail` and `scenario` are those of the first."""

    invariant: str  #: the name of the violated invariant, "Expectation" or "Property"
    known_bug: str | None
    allowed: bool  #: it is a known bug that does not fail the exploration
    coordination: str
    placements: int
    windows: list[FailingWindow]  #: up to 20 for each fault
    seed: int
    faults: list[str]  #: empty if the scenario fails without a placed fault
    detail: str
    scenario: Scenario  #: for `replay`, `shrink` and `explain`


class WorstInstant(NamedTuple):
    """The maximum of a metric over all placements, and the first run that has it."""

    metric: str
    coordination: str
    value: int  #: in the metric's unit, which is nanoseconds for a duration
    lower_bound: bool  #: the true maximum may be larger
    seed: int
    faults: list[str]
    scenario: Scenario


class Planned(NamedTuple):
    """Everything that determines the runs of an exploration. Parts are combined only if this is equal."""

    arguments: tuple[Any, ...]  # as python/bindings/explore.cpp takes them
    plan: str  # as sim/explore/saved.hpp writes it
    command: str
    path: str
    releases: tuple[str, ...]  # of the Kafka engine
    home: KafkaHome | None
    simulator: str = _core.SIMULATOR


class Exploration:
    """The result of `explore`. `str()` gives the report of `kraftsim explore`, and a notebook shows the HTML report."""

    def __init__(
        self,
        planned: Planned,
        partial: _core.PartialExploration,
        checked: Property | None,
        wall_ns: int,
        *,
        interrupted: bool = False,
        is_timed: bool = False,
    ) -> None:
        self._planned, self._parts, self._property = planned, partial.parts, checked
        result, self._text, self._page = partial.report(planned.command, wall_ns, interrupted, is_timed)
        self._result: dict[str, Any] = json.loads(result)

    def _scenario(self, example: dict[str, Any]) -> Scenario:
        # It is in no file, but its relative paths start from the folder of the given scenario.
        path = os.path.join(os.path.dirname(self._planned.path), "<explore>")
        return Scenario(json.dumps(example["scenario"]), path, home=self._planned.home)

    def to_dict(self) -> dict[str, Any]:
        """Returns the output of `kraftsim explore --format json`."""
        return self._result

    @property
    def verdict(self) -> Literal["held", "violated", "inconclusive"]:
        """The verdict for which `kraftsim explore` exits with 0, 1 or 4. An exploration that lacks runs, such as a
        shard, does not pass.
        """
        verdict: Literal["held", "violated", "inconclusive"] = self._result["verdict"]
        return verdict

    @property
    def complete(self) -> bool:
        """Whether all placements were run."""
        return bool(self._result["complete"])

    @property
    def placements(self) -> int:
        """The number of placements that were run."""
        return int(self._result["placements"])

    @property
    def failures(self) -> list[FailureGroup]:
        """One group for each cause. Those that no known Kafka bug explains come first."""
        return [
            FailureGroup(
                invariant=one["invariant"],
                known_bug=one["known_bug"],
                allowed=one["allowed"],
                coordination=one["coordination"],
                placements=one["placements"],
                windows=[
                    FailingWindow(each["fault"], int(each["seed"]), each["from_ns"], each["width_ns"], each["after"])
                    for each in one["windows"]
                ],
                seed=int(one["seed"]),
                faults=one["faults"],
                detail=one["detail"],
                scenario=self._scenario(one),
            )
            for one in self._result["failures"]
        ]

    @property
    def known_bugs(self) -> dict[str, int]:
        """The number of runs that triggered each known Kafka bug, including runs that passed."""
        return {one["name"]: one["runs"] for one in self._result["known_bugs"]}

    @property
    def caveats(self) -> list[str]:
        """Warnings about data loss, known bugs and behaviour that is not modelled, in runs that did not fail."""
        return list(self._result["caveats"])

    @property
    def doubts(self) -> list[str]:
        """The reasons why an exploration without failures is inconclusive."""
        return list(self._result["doubts"])

    @property
    def digest(self) -> str:
        """A hash of all runs, as 16 hex digits."""
        return str(self._result["digest"])

    def _measured(self, metric: str | None, coordination: str | None) -> dict[str, Any]:
        for one in self._result["worst"]:
            if metric in (None, one["metric"]) and coordination in (None, one["coordination"]):
                return dict(one)
        measured = ", ".join(f"{one['metric']} ({one['coordination']})" for one in self._result["worst"]) or "none"
        raise KeyError(f"expected a metric that some run measured ({measured}); name others in explore(metrics=...)")

    def worst(self, metric: str | None = None, coordination: str | None = None) -> WorstInstant:
        """Returns the maximum of a metric, by default the first in alphabetical order of mode and name.

        Raises KeyError if no run measured it.
        """
        one = self._measured(metric, coordination)
        return WorstInstant(
            one["metric"],
            one["coordination"],
            one["value"],
            one["lower_bound"],
            int(one["seed"]),
            one["faults"],
            self._scenario(one),
        )

    def plot(self, metric: str | None = None, coordination: str | None = None, ax: Any = None) -> Any:
        """Plots a metric against the time of a single fault, with one series for each fault type.

        The metric is chosen as for `worst`. Each point is the largest value in 1/300 of the window, and a hollow point
        is a lower bound. Returns the Matplotlib figure. Raises ImportError without Matplotlib.
        """
        one = self._measured(metric, coordination)
        axes = ax if ax is not None else pyplot().subplots(figsize=(8, 3.6), layout="constrained")[1]
        unit, scale = one["unit"].replace("ns", "s"), 1e9 if one["unit"].endswith("ns") else 1
        types = dict.fromkeys(point["type"] for point in one["points"])
        for number, (kind, marker) in enumerate(zip(types, "os^vD<>phXP*8", strict=False)):
            points = [point for point in one["points"] if point["type"] == kind]
            colour = f"C{number}"
            axes.scatter(
                [point["at_ns"] / 1e9 for point in points],
                [point["value"] / scale for point in points],
                s=14,
                marker=marker,
                label=kind,
                edgecolors=colour,
                facecolors=["none" if point["lower_bound"] else colour for point in points],
            )
        axes.set(xlabel="time of the fault (s)", ylabel=unit, title=f"{one['metric']} ({one['coordination']})")
        if types:
            axes.legend(loc="upper left", bbox_to_anchor=(1, 1), frameon=False)
        return axes.figure

    def to_html(self) -> str:
        """Returns the self-contained HTML report that `--html` writes."""
        return self._page

    def save_html(self, path: str | os.PathLike[str]) -> None:
        """Writes the HTML report atomically. Raises OSError if the path is one of the inputs or is read-only."""
        _core.write_files([(os.fspath(path), self._page)])

    def _repr_html_(self) -> str:
        return Shown(self._page, 700)._repr_html_()

    def __str__(self) -> str:
        return self._text

    def __repr__(self) -> str:
        counts = f"{self._result['held']:,} passed, {self._result['violated']:,} failed"
        verdict = {"held": "passed", "violated": "failed"}.get(self.verdict, self.verdict)
        return "\n".join([*self.caveats, f"<exploration of {self.placements:,} placements, {verdict}: {counts}>"])
