"""Pictures of sweeps: how a metric is distributed, one line per coordination and per point of the grid."""
from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from itertools import combinations
from typing import TYPE_CHECKING, Any, NamedTuple

from . import _core
from .interface import TITLES
from .plot_labels import axis_of, title_of, unit_of
from .plots import TEXT, duration, pyplot, text_width
from .status import warn

if TYPE_CHECKING:
    import numpy

    from .sweeps import ManyRuns

STYLES = (  # as many as can be told apart
    ("#0072b2", "-"), ("#d55e00", "--"), ("#009e73", "-."), ("#cc79a7", ":"), ("#555555", (0, (6, 1, 1, 1, 1, 1))),
    ("#e69f00", (0, (8, 2))), ("#56b4e9", (0, (3, 1, 1, 1))), ("black", (0, (1, 3))))
MOST_LINES_WITH_LABELS = 4  # the labels of more would cover the curves, so they get a legend
LEAST_RUNS_FOR_BAND = 50  # with fewer, a band covers over 40 % of the height and hides other lines


class Line(NamedTuple):
    """One side of a sweep."""

    name: str
    values: numpy.ndarray  #: ascending; infinite where it never got there
    runs: int              #: that have any
    bounds: tuple[float, ...] = ()  #: lower bounds of some of the infinite values: they had not ended with their runs
    style: int = 0         #: the position of its side in the sweep, so that every plot gives it the same colour

    def quantile(self, share: float) -> float:
        """Nearest rank, as in the reports."""
        return float(self.values[max(0, math.ceil(share * len(self.values)) - 1)])

    def lowest(self) -> Line:
        """The same if every open interval had ended at its lower bound."""
        import numpy
        closed = self.values[:len(self.values) - len(self.bounds)]
        return Line(self.name, numpy.sort([*closed, *self.bounds]), self.runs)


class Box(NamedTuple):
    """A place for text, in points from the lower left corner of the axes."""

    left: float
    low: float
    right: float
    high: float

    def overlaps(self, other: Box) -> bool:
        return self.left < other.right and other.left < self.right and self.low < other.high and other.low < self.high


def plot_sweep(sweep: ManyRuns, metric: str, axes: Any, where: Mapping[str, Any]) -> Any:
    """See `Sweep.plot`."""
    fewer = f"plot('{metric}', coordination={sweep._configurations[0].coordination!r})"
    return plot_lines(*lines_of(sweep, metric, where), metric, axes, fewer)


def plot_lines(lines: list[Line], varied: list[str], metric: str, axes: Any, fewer: str) -> Any:
    """`fewer`: a call that draws fewer lines."""
    import numpy
    plt = pyplot()
    unit, per = unit_of(metric)
    if not lines:
        raise ValueError(f"this sweep has no values of {metric}")
    finite = numpy.concatenate([line.lowest().values for line in lines])
    finite = finite[numpy.isfinite(finite)]
    in_ms = unit == "ns" and finite.max() < 1
    if len(lines) > len(STYLES):
        raise ValueError(f"expected at most {len(STYLES)} lines, got {len(lines)}; select fewer, as in {fewer}")
    runs = f" in {lines[0].runs} runs" if per != "run" and len({line.runs for line in lines}) == 1 else ""
    with plt.rc_context({"font.size": TEXT, "axes.linewidth": 0.6, "xtick.major.width": 0.6, "ytick.major.width": 0.6}):
        if axes is None:
            width = 3.4 if len(lines) <= MOST_LINES_WITH_LABELS else 5.2
            axes = plt.subplots(figsize=(width, 2.4), layout="constrained")[1]
        most = finite.max()
        if 0 < finite.min() and most > 30 * min(line.quantile(0.5) for line in lines):
            axes.set(xscale="log", xlim=(finite.min() / 1.3, most * 1.3))
            axes.xaxis.set_major_formatter(lambda value, _: f"{value:g}")
        else:
            axes.set_xlim(0, 1.05 * most or 1)
        if in_ms:
            axes.xaxis.set_major_formatter(lambda value, _: f"{1000 * value:g}")
        axes.set(ylim=(0, 1.02), xlabel=axis_of(metric, in_ms)[1],
                 ylabel=f"fraction of {'batche' if per == 'batch' else per}s{runs}")
        axes.set_title(title_of(metric) + f"\nby {', '.join(varied)}" * bool(varied), loc="left")
        axes.spines[["top", "right"]].set_visible(False)
        for number, (line, (colour, dashes)) in enumerate(zip(lines, styles_of(lines))):
            draw_line(axes, line, colour, dashes)
            if line.runs < LEAST_RUNS_FOR_BAND:  # staggered, so that bars do not cover each other
                draw_median_interval(axes, line, colour, 0.5 + 0.025 * (number - (len(lines) - 1) / 2))
        axes.figure.draw_without_rendering()  # only now is known how large the axes are
        never = "failed" if per == "operation" else "not reached"
        texts = [says(line, unit, never, brief=len(lines) > 3, runs=not runs) for line in lines]
        if len(lines) <= MOST_LINES_WITH_LABELS:
            place_names(axes, lines, texts)
        else:
            axes.legend(axes.get_legend_handles_labels()[0], [forms[0].replace("\n", ": ") for forms in texts],
                        loc="upper left", bbox_to_anchor=(1, 1), frameon=False)
    return axes


def lines_of(sweep: ManyRuns, metric: str, where: Mapping[str, Any]) -> tuple[list[Line], list[str]]:
    """One per configuration, and the grid parameters in which these differ. Those without a single value are left out:
    ZooKeeper has no pre-votes."""
    import numpy
    scale = axis_of(metric)[0]
    (chosen, entry), table = sweep._select(metric, where), sweep.tables.table_of(metric)
    rows: dict[tuple[Any, ...], list[int]] = {}  # their seeds; a row without a sample never reached the measured state
    if "entry" not in table:
        for key, seed in zip(zip(*(table[name] for name in sweep._key_columns)), table["seed"]):
            rows.setdefault(key, []).append(seed)
    kept = [(one, runs) for one in chosen if any(runs := sweep._observed(one, metric, entry))]
    varied = [i for i in range(len(sweep._key_columns)) if len({one.key[i] for one, _ in kept}) > 1]
    is_comparison = sweep._kind == "compare"
    lines = []
    for one, runs in kept:
        samples, seeds = [sample for run in runs for sample in run], rows.get(one.key, [])
        values = [math.inf if is_bound else value / scale for value, is_bound in samples]
        labels = [one.name] if is_comparison else [one.key[i] for i in varied]
        lines.append(Line(", ".join(str(TITLES.get(label, label)) for label in labels),
                          numpy.sort(values + [math.inf] * (len(seeds) - len(values))),
                          len(set(seeds)) or sum(map(bool, runs)),
                          tuple(value / scale for value, is_bound in samples if is_bound), one.number))
    digests = [row["digest"] for row in sweep._facts["configurations"]]
    warn(*(f"'{line.name}' and '{other.name}' have identical runs: the setting that distinguishes them has no effect "
           "in this scenario" for line, other in combinations(lines, 2)
           if digests[line.style] == digests[other.style]))
    return lines, [name for i, name in enumerate(sweep._configurations[0].labels) if i in varied]


def styles_of(lines: list[Line]) -> list[Any]:
    """Each line's own style. If a sweep has so many sides that two lines would share one, styles go in turn."""
    own = [STYLES[line.style % len(STYLES)] for line in lines]
    return own if len(set(own)) == len(own) else list(STYLES)


def draw_line(axes: Any, line: Line, colour: str, dashes: Any) -> None:
    import numpy
    left, right = axes.get_xlim()
    x = line.values[numpy.isfinite(line.values)]
    y = numpy.arange(1, len(x) + 1) / len(line.values)
    some = numpy.unique(numpy.linspace(0, len(x) - 1, min(len(x), 2000)).round().astype(int))  # more cannot be seen
    x, y = x[some], y[some]
    if line.runs >= LEAST_RUNS_FOR_BAND:
        # Dvoretzky, Kiefer, Wolfowitz. What one run gives is not independent, so that runs count and not values.
        band = math.sqrt(math.log(2 / 0.05) / 2 / line.runs)
        axes.fill_between(x, (y - band).clip(0), (y + band).clip(max=1), step="post", color=colour, alpha=0.15,
                          linewidth=0)
    axes.step([left, *x, right], [0, *y, y.max(initial=0)], where="post", color=colour, linestyle=dashes, linewidth=1.2,
              label=line.name)
    if line.bounds:
        axes.plot(line.bounds, [y.max(initial=0)] * len(line.bounds), linestyle="none", marker=">", markersize=3.5,
                  color=colour, clip_on=False)
    for share, marker in ((0.5, "o"), (0.99, "^")):
        if line.quantile(share) < math.inf:
            axes.plot(line.quantile(share), share, marker=marker, markersize=3.5, color=colour, clip_on=False)


def draw_median_interval(axes: Any, line: Line, colour: str, height: float) -> None:
    """A bar for the median's 95 % confidence interval, if there are enough runs for one."""
    _, low, high, _ = _core.quantile_interval([[(rank, False)] for rank in range(line.runs)], 0.5, 0.05)
    if low is not None and high is not None and line.quantile(0.5) < math.inf:
        ends = line.lowest().quantile((low + 0.5) / line.runs), line.quantile((high + 0.5) / line.runs)
        axes.hlines(height, ends[0], min(ends[1], axes.get_xlim()[1]), color=colour, alpha=0.4, linewidth=2.5)


def says(line: Line, unit: str, never: str, brief: bool, runs: bool) -> list[str]:
    """What stands beside a line, in few lines of text or in narrow ones."""
    def shown(share: float) -> str:
        value = line.lowest().quantile(share)
        if value == math.inf:
            return never
        return "> " * (value != line.quantile(share)) + (duration(value) if unit.endswith("ns") else f"{value:g}")

    missing = sum(math.isinf(value) for value in line.values) - len(line.bounds)
    last = "p99" if len(line.values) >= 100 else "max"  # of fewer, the 99th percentile is the last one
    facts = [shown(0.5)] if brief else [f"median {shown(0.5)}", f"{last} {shown(0.99)}"]
    facts += [f"{line.runs} runs"] * runs + [f"{missing} {never}"] * bool(missing)
    facts += [f"{len(line.bounds)} unfinished"] * bool(line.bounds)
    name = [line.name] * bool(line.name)
    return ["\n".join([*name, ", ".join(facts)]), "\n".join([*name, *facts])]


def place_names(axes: Any, lines: list[Line], texts: list[list[str]]) -> None:
    """Writes beside each line one of its texts, where neither another line nor another text is in the way, if there is
    such a place."""
    from matplotlib.patheffects import withStroke
    window = axes.get_window_extent()
    size = 72 / axes.figure.dpi
    wide, high = window.width * size, window.height * size

    def at(line: Line, height: float) -> float:
        """Where a line is at some height, in points."""
        value = line.quantile(min(max(height / high * 1.02, 0), 1))
        return math.inf if value == math.inf else (axes.transData.transform((value, 0))[0] - window.x0) * size

    def places(line: Line, text: str) -> Iterator[Box]:
        across, up = max(map(text_width, text.split("\n"))) + 2, 1.25 * TEXT * (text.count("\n") + 1)
        for step in range(40):
            low = 2 + (high - up - 6) * step / 39
            for left in (at(line, low + up) + 5, at(line, low) - across - 5):
                if 0 <= left <= wide - across:
                    yield Box(left, low, left + across, low + up)

    taken: list[Box] = []
    has_bars = any(line.runs < LEAST_RUNS_FOR_BAND for line in lines)
    for line, (colour, _), forms in zip(lines, styles_of(lines), texts):
        def cost(place: tuple[Box, str]) -> float:
            box, text = place
            crossed = sum(at(other, box.low) < box.right and at(other, box.high) > box.left for other in lines)
            crossed += has_bars and box.low < 0.54 * high and box.high > 0.44 * high
            return 10 * sum(map(box.overlaps, taken)) + 3 * crossed + abs((box.low + box.high) / 2 / high - 0.5)

        found = [(box, text) for text in forms for box in places(line, text)]
        box, text = min(found, key=cost, default=(Box(2, 2, 2, 2), forms[0]))
        taken.append(box)
        axes.annotate(text, (box.left, box.low), xycoords="axes points", color=colour, va="bottom", ha="left",
                      path_effects=[withStroke(linewidth=1.5, foreground="white")])
