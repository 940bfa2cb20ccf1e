"""Draws the README's picture: one controller failover in KRaft mode beside the same fault in ZooKeeper mode."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path
from typing import Any

import matplotlib.pyplot as plt
from matplotlib.axes import Axes
from matplotlib.patches import Patch

from . import plots
from .simulate import kraftsim

START, END = -3, 25  # seconds since the fault
COLOURS = {"active controller": plots.COLOURS[0], "standby": "#d5e5f0", "down": "#555555", "outage": "#b8232c"}
MODES = {"kraft": ("KRaft", "controller", 3), "zookeeper": ("ZooKeeper", "broker", 5)}
OUTAGES = {"controller": "no active controller", "partitions": "partition outage"}


def draw_run(axis: Axes, run: dict[str, Any]) -> None:
    title, role, count = MODES[run["coordination"]]
    tables, [failover] = run["tables"], run["failovers"]
    nodes = [f"{role} {number + 1}" for number in range(count)]
    rows = {node: row for row, node in enumerate(nodes)} | {name: 5.5 + row for row, name in enumerate(OUTAGES)}

    def bar(row: str, state: str, interval: dict[str, Any]) -> float:
        start, end = (float(interval[key] or default) for key, default in (("from_ns", 0), ("to_ns", run["ended_ns"])))
        left = (start - failover["fault_at_ns"]) / 1e9
        axis.barh(rows[row], (end - start) / 1e9, left=left, height=0.72, color=COLOURS[state])
        return float(left + (end - start) / 1e9)

    for node in nodes:
        bar(node, "standby", {"from_ns": 0, "to_ns": None})
    for interval in tables["controllers"]:
        bar(interval["controller"], "active controller", interval)
    for interval in tables["processes"]:
        if interval["node"] in rows:
            bar(interval["node"], interval["state"], interval)
    for interval in tables["unavailable"]:
        if interval["type"] in OUTAGES and (end := bar(interval["type"], "outage", interval)) < END:
            axis.text(end + 0.4, rows[interval["type"]], f"{interval['longest_ns'] / 1e9:.1f} s", va="center")
    elected = failover["phases"]["active"] / 1e9
    axis.text(elected + 0.4, rows[failover["leader"]], "elected", va="center", color="white")
    axis.axvline(0, color="black", linewidth=0.8)
    axis.set_yticks(list(rows.values()), [OUTAGES.get(name, name) for name in rows])
    axis.set(xlim=(START, END), ylim=(7.1, -0.6), xlabel="seconds since the active controller was killed")
    axis.set_title(f"{title}: election after the {failover['cause']}", loc="left")
    axis.spines[["top", "right", "left"]].set_visible(False)
    axis.tick_params(axis="y", length=0)


def draw(path: Path) -> None:
    result = subprocess.check_output([kraftsim(), "run", "demo_like_for_like", "--format", "json", "--quiet"])
    figure, axes = plt.subplots(1, 2, figsize=(11.5, 3.5))
    for axis, run in zip(axes, json.loads(result)["runs"], strict=True):
        draw_run(axis, run)
    handles = [Patch(color=colour, label=state) for state, colour in COLOURS.items()]
    axes[0].legend(handles=handles, ncols=2, frameon=False, loc="center right", bbox_to_anchor=(1, 0.42))
    plots.save(figure, path)
