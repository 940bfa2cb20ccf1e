"""The median of a metric against one parameter of a sweep's grid."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from .distributions import STYLES
from .frames import sizes_of, sorted_labels
from .interface import TITLES
from .plot_labels import axis_of, title_of
from .plots import TEXT, pyplot
from .precision import Interval, observed_interval
from .status import warn

if TYPE_CHECKING:
    from .sweeps import Configuration, ManyRuns

_MOST_TICKS = 8
_LOGARITHMIC_RATIO = 30


def varied_parameters(chosen: list[Configuration]) -> list[str]:
    """The parameters in which the configurations differ. Numbers and durations with the most values come first."""
    values = {name: sorted_labels(one.labels[name] for one in chosen) for name in chosen[0].labels}
    varied = [name for name in values if len(values[name]) > 1]
    return sorted(varied, key=lambda name: (sizes_of(values[name]) is None, -len(values[name])))


def plot_grid(sweep: ManyRuns, metric: str, wanted: list[str], axes: Any, where: Mapping[str, Any]) -> Any:
    """See `Sweep.plot`."""
    chosen, entry = sweep._select(metric, where)
    against = wanted[0] if wanted[0] in chosen[0].labels else wanted[0].removesuffix("_")
    if len(wanted) > 1 or against not in chosen[0].labels:
        raise ValueError(f"expected one of the parameters {list(chosen[0].labels)} for the x axis, got {wanted}")
    medians = {one.number: observed_interval(sweep._observed(one, metric, entry), 0.5) for one in chosen if one.seeds}
    medians = {number: median for number, median in medians.items() if median.value is not None}
    if not medians:
        raise ValueError(f"this sweep has no values of {metric}")
    others = [name for name in varied_parameters(chosen) if name != against]
    lines: dict[str, dict[Any, Configuration]] = {}
    for one in chosen:
        name = ", ".join([TITLES[one.coordination], *(f"{other} = {one.labels[other]}" for other in others)])
        lines.setdefault(name, {})[one.labels[against]] = one
    shown = [name for name, line in lines.items() if any(one.number in medians for one in line.values())]
    if len(shown) > len(STYLES):
        fewer = f"plot('{metric}', {others[0]}={chosen[0].labels[others[0]]!r})"
        raise ValueError(f"expected at most {len(STYLES)} lines, got {len(shown)}; select fewer, as in {fewer}")
    modes = list(dict.fromkeys(one.coordination for one in sweep._configurations))
    scale, ylabel = axis_of(metric, in_ms=max(median.value or 0 for median in medians.values()) < 1e9)
    plt = pyplot()
    with plt.rc_context({"font.size": TEXT, "text.parse_math": False}):
        axes = axes or plt.subplots(figsize=(4.6 + 0.055 * max(map(len, shown)), 2.6), layout="constrained")[1]
        places, is_continuous = _place(axes, against, sorted_labels(one.labels[against] for one in chosen))
        for number, name in enumerate(shown):
            line = [lines[name][label] for label in places if label in lines[name]]
            if len(line) > 1 and len({sweep._facts["configurations"][one.number]["digest"] for one in line}) == 1:
                warn(f"{against} has no effect on '{name}' in this scenario: its runs are identical")
            colour, dashes = STYLES[number if others else modes.index(line[0].coordination)]
            shift = 0 if is_continuous else 0.4 * ((number + 0.5) / len(shown) - 0.5)
            points = {places[one.labels[against]] + shift: medians.get(one.number) for one in line}
            _draw(axes, points, scale, label=name, color=colour, linestyle=dashes if is_continuous else "none")
        if any(median.lower_bound for median in medians.values()):
            axes.plot([], [], "^", color="black", markerfacecolor="white", label="lower bound")
        has_intervals = any(median.high is not None for median in medians.values())
        axes.set_title(f"{title_of(metric)}: median{' and 95 % confidence interval' * has_intervals}", loc="left")
        axes.set(ylabel=ylabel, ylim=(0, 1.05 * axes.get_ylim()[1]))
        axes.spines[["top", "right"]].set_visible(False)
        axes.legend(loc="upper left", bbox_to_anchor=(1, 1), frameon=False)
    return axes


def _place(axes: Any, name: str, labels: list[Any]) -> tuple[dict[Any, float], bool]:
    """Sets up the x axis. Returns the position of each label, and whether the values between them have a meaning."""
    sizes, unit = sizes_of(labels) or ([], "")
    if unit == "s" and sizes[-1] < 1:
        sizes, unit = [1000 * size for size in sizes], "ms"
    places: list[float] = sizes or [*range(len(labels))]
    axes.set_xlabel(name + f" ({unit})" * bool(unit))
    if not sizes:
        axes.set(xticks=places, xticklabels=labels, xlim=(-0.5, len(labels) - 0.5))
    elif sizes[0] > 0 and sizes[-1] > _LOGARITHMIC_RATIO * sizes[0]:
        axes.set_xscale("log")
        axes.xaxis.set_major_formatter("{x:,.10g}")
    if 0 < len(sizes) <= _MOST_TICKS:
        axes.set_xticks(sizes)
        axes.minorticks_off()
    return dict(zip(labels, places, strict=True)), bool(sizes)


def _draw(axes: Any, points: dict[float, Interval | None], scale: float, **style: Any) -> None:
    """A point without a median interrupts the line."""
    heights = [
        math.nan if median is None or median.value is None else median.value / scale for median in points.values()
    ]
    axes.plot(list(points), heights, marker="o", markersize=3, linewidth=1.2, clip_on=False, **style)
    for (x, median), y in zip(points.items(), heights, strict=True):
        if median is not None and median.lower_bound:
            axes.plot(x, y, "^", color=style["color"], markerfacecolor="white", markersize=6, gid="lower bound")
        elif median is not None and median.low is not None and median.high is not None:
            axes.vlines(x, median.low / scale, median.high / scale, color=style["color"], alpha=0.4, linewidth=3)
