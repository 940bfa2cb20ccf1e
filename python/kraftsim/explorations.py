"""The result of `explore`."""

from __future__ import annotations

import json
from typing import Any, NamedTuple

from . import _core, deprecated
from .plots import pyplot
from .scenarios import Scenario
from .searching import Summed
from .tables import Field, Timeline, table_from

Planned = deprecated.PickledRecord

_MODE = Field("coordination", "text", "the metadata mode")
_METRIC = [Field("metric", "text", "the metric's name"), _MODE, Field("unit", "text", "the unit of the value")]
_VALUE = [Field("value", "", "the largest value"), Field("lower_bound", "count", "1 if the true value may be larger")]
_RUN = [Field("seed", "seed", "the seed of the first such run"), Field("faults", "text", "its placed faults")]
_FAILURE = [
    Field("invariant", "text", "the violated invariant"),
    _MODE,
    Field("known_bug", "text", "the known Kafka bug that explains it"),
    Field("placements", "count", "the placements that fail for this cause"),
    Field("detail", "text", "a description of the first"),
    *_RUN,
]
_WINDOW = [
    *_FAILURE[:2],
    Field("fault", "text", "the placed fault"),
    Field("seed", "seed", "the seed of the runs"),
    Field("from_ns", "ns", "the first failing instant"),
    Field("width_ns", "ns", "the time until the last"),
    Field("after", "text", "at depth 2, the first fault"),
]
_POINT = [*_METRIC, Field("type", "text", "the fault type"), Field("at_ns", "ns", "the time of the fault"), *_VALUE]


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


class Exploration(Summed):
    """The result of `explore`. `str()` gives the report of `kraftsim explore`, and a notebook shows the HTML report."""

    def __init__(self, core: _core.ExplorationSearch, wall_ns: int) -> None:
        result, self._text, self._page = core.report(wall_ns)
        self._result = json.loads(result)

    def _scenario(self, example: dict[str, Any]) -> Scenario:
        return Scenario(json.dumps(example["scenario"]), self._scenario_path("<explore>"), home=self._home)

    @property
    def tables(self) -> Timeline:
        """The tables "failures", "windows", "worst" and "points"."""
        failures, worst = self._result["failures"], self._result["worst"]
        windows = (group | window for group in failures for window in group["windows"])
        points = (metric | point for metric in worst for point in metric["points"])
        return Timeline(
            [
                table_from("failures", "the failing placements, by cause", _FAILURE, failures),
                table_from("windows", "consecutive placements of one fault that fail", _WINDOW, windows),
                table_from("worst", "the maximum of each metric", [*_METRIC, *_VALUE, *_RUN], worst),
                table_from("points", "each metric by the type and the time of a single fault", _POINT, points),
            ]
        )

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

    def _measured(
        self, metric: str | None, coordination: str | None, *, prefers_varying: bool = False
    ) -> dict[str, Any]:
        has_defaults = json.loads(self._header or "{}").get("plan", {}).get("has_default_metrics")

        def rank(one: dict[str, Any]) -> tuple[bool, bool]:
            is_constant = len({point["value"] for point in one["points"]}) < 2
            return prefers_varying and is_constant, bool(has_defaults) and one[
                "metric"
            ] != deprecated.DEFAULT_WORST_METRIC

        for one in sorted(self._result["worst"], key=rank):
            if metric in (None, one["metric"]) and coordination in (None, one["coordination"]):
                return dict(one)
        measured = ", ".join(f"{one['metric']} ({one['coordination']})" for one in self._result["worst"]) or "none"
        raise KeyError(f"expected a metric that some run measured ({measured}); name others in explore(metrics=...)")

    def worst(self, metric: str | None = None, coordination: str | None = None) -> WorstInstant:
        """Returns the maximum of a metric, by default the longest controller outage, or the first of the `metrics` that
        `explore` was given, in alphabetical order of mode and name.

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

        The default metric is one that varies. Each point is the largest value in 1/300 of the window, and a hollow
        point is a lower bound. Returns the Matplotlib figure. Raises ImportError without Matplotlib.
        """
        one = self._measured(metric, coordination, prefers_varying=True)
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

    def _repr_html_(self) -> str:
        return self.show()._repr_html_()

    def __str__(self) -> str:
        return self._text

    def __repr__(self) -> str:
        counts = f"{self._result['held']:,} passed, {self._result['violated']:,} failed"
        verdict = {"held": "passed", "violated": "failed"}.get(self.verdict, self.verdict)
        return "\n".join([*self.caveats, f"<exploration of {self.placements:,} placements, {verdict}: {counts}>"])
