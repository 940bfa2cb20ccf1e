"""A heat map of a sweep, with one figure per grid point."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from .frames import sorted_labels
from .interface import TITLES
from .plot_labels import axis_of, title_of, unit_of
from .plots import TEXT, duration, pyplot
from .precision import Interval, observed_interval

if TYPE_CHECKING:
    from .sweeps import Sweep


def _text(found: Interval | None, unit: str) -> str:
    if found is None or found.value is None:
        return "not run" if found is None else "no sample"
    value = duration(found.value / 1e9) if unit == "ns" else f"{found.value / (1e9 if unit.endswith('ns') else 1):,.4g}"
    return "> " * found.lower_bound + value


def heat_map(sweep: Sweep, metric: str, quantile: float, axes: Any, where: Mapping[str, Any]) -> Any:
    """See `Sweep.heatmap`."""
    plt = pyplot()
    chosen, entry = sweep._select(metric, where)
    names = list(chosen[0].labels)
    free = [index for index, name in enumerate(names) if name not in where and f"{name}_" not in where]
    if len(free) != 2:
        raise ValueError(f"expected two grid parameters that no filter fixes, got {[names[index] for index in free]}")
    found = {one.key: observed_interval(sweep._observed(one, metric, entry), quantile) for one in chosen if one.seeds}
    if all(interval.value is None for interval in found.values()):
        raise ValueError(f"this sweep has no values of {metric}")
    modes = list(dict.fromkeys(key[-1] for key in found))
    if axes is not None and len(modes) > 1:
        raise ValueError(f"ax: expected one metadata mode, got {modes}; select one, as in coordination={modes[0]!r}")
    rows, columns = (sorted_labels(key[index] for key in found) for index in free)
    keys = {(key[-1], key[free[0]], key[free[1]]): key for key in found}
    unit = unit_of(metric)[0]
    scale, label = axis_of(metric)
    most = max(interval.value or 0 for interval in found.values()) / scale or 1
    failures = {one.key: len(one.seeds) - sweep._facts["configurations"][one.number]["passed"] for one in chosen}

    def draw(panel: Any, mode: str) -> Any:
        values = [[math.nan] * len(columns) for _ in rows]
        for y, row in enumerate(rows):
            for x, column in enumerate(columns):
                key = keys.get((mode, row, column), ())
                if key and (value := found[key].value) is not None:
                    values[y][x] = value / scale
                failed = failures.get(key, 0)
                text = _text(found.get(key), unit) + f"\n{failed} did not pass" * bool(failed)
                panel.text(
                    x, y, text, ha="center", va="center", color="white" if values[y][x] > 0.6 * most else "black"
                )
        panel.set(xticks=range(len(columns)), xticklabels=columns, xlabel=names[free[1]], title=TITLES[mode])
        panel.set(yticks=range(len(rows)), yticklabels=rows, ylabel=names[free[0]])
        return panel.imshow(values, cmap="Blues", vmin=0, vmax=most, origin="lower", aspect="auto")

    with plt.rc_context({"font.size": TEXT}):
        panels = [axes]
        if axes is None:
            size = (len(modes) * (0.8 * len(columns) + 0.8) + 0.8, max(2.4, 0.4 * len(rows) + 0.8))
            panels = list(plt.subplots(1, len(modes), figsize=size, layout="constrained", squeeze=False)[1][0])
        images = [draw(panel, mode) for panel, mode in zip(panels, modes, strict=True)]
        statistic = "median" if quantile == 0.5 else f"p{100 * quantile:g}"
        panels[0].figure.colorbar(images[0], ax=panels, label=label)
        if axes is None:
            panels[0].figure.suptitle(f"{title_of(metric)}: {statistic}")
        else:
            axes.set_title(f"{title_of(metric)}: {statistic}, {TITLES[modes[0]]}")
    return panels[0]
