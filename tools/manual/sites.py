"""Draws the sites of a stretched cluster: their nodes and clients, the links between them, and the site that fails."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import kraftsim
import matplotlib.pyplot as plt
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import FancyArrowPatch, Rectangle

PITCH, WIDTH, HEIGHT = 3.3, 2.0, 1.7  # of the sites' boxes, in inches
HEALTHY, FAILING = "#0072b2", "#d55e00"
LIBRARIES = {"java": "Java", "librdkafka": "librdkafka"}


def contents(scenario: dict[str, Any], site: str, active: str | None) -> list[str]:
    """The nodes and clients of a site, one per line."""
    lines = []
    for role in ("controller", "broker"):
        group = scenario["cluster"][f"{role}s"]
        racks = group["racks"]
        ids = [number + 1 for number in range(group["count"]) if racks[number % len(racks)] == site]
        names = [f"{role} {number}" for number in ids]
        lines += [f"{name} (active)" if name == active else name for name in names]
    clients = [entry["clients"] for entry in scenario["workload"] if entry["clients"]["rack"] == site]
    return lines + [f"{LIBRARIES[entry.get('library', 'java')]} clients" for entry in clients]


def failure(scenario: dict[str, Any]) -> tuple[str, str]:
    """The site that the scenario's only fault targets, and a description of that fault."""
    [fault] = scenario["faults"]
    if "partition" in fault:
        return fault["partition"]["isolate"].removeprefix("rack:"), f"isolated at {fault['at']}"
    return fault["crash"]["node"].removeprefix("rack:"), f"loses power at {fault['at']}"


def draw_link(axes: Axes, first: int, second: int, latency: str, fails: bool) -> None:
    """Neighbouring sites are joined directly, and others by an arc below those in between."""
    if second - first == 1:
        ends = (first * PITCH + WIDTH, HEIGHT / 2), (second * PITCH, HEIGHT / 2)
        bend, label_height = 0.0, HEIGHT / 2 + 0.15
    else:
        ends = (first * PITCH + WIDTH / 2, 0), (second * PITCH + WIDTH / 2, 0)
        bend, label_height = 0.18, -0.42
    link = FancyArrowPatch(*ends, arrowstyle="-", connectionstyle=f"arc3,rad={bend}", linewidth=1.5)
    link.set(color=FAILING if fails else "black", linestyle="--" if fails else "-")
    axes.add_patch(link)
    axes.text((ends[0][0] + ends[1][0]) / 2, label_height, latency, ha="center", va="center")


def draw(path: str) -> Figure:
    """The scenario must have one fault, which targets a rack, and links with uniform latencies."""
    scenario = json.loads(Path(path).read_text())
    sites = list(dict.fromkeys(scenario["cluster"]["controllers"]["racks"] + scenario["cluster"]["brokers"]["racks"]))
    active = kraftsim.Simulation(path, seed=1).active_controller
    failing, fault = failure(scenario)
    left, right = -0.15, (len(sites) - 1) * PITCH + WIDTH + 0.15
    bottom, top = -0.75 if len(sites) > 2 else -0.15, HEIGHT + 0.4
    figure = plt.figure(figsize=(right - left, top - bottom))
    axes = figure.add_axes((0, 0, 1, 1), xlim=(left, right), ylim=(bottom, top))
    axes.set_axis_off()
    for column, site in enumerate(sites):
        centre, colour = column * PITCH + WIDTH / 2, FAILING if site == failing else HEALTHY
        axes.add_patch(Rectangle((column * PITCH, 0), WIDTH, HEIGHT, edgecolor=colour, facecolor="#f5f8fa", lw=2))
        axes.text(centre, HEIGHT - 0.25, site, ha="center", va="center", fontsize=12, weight="bold")
        axes.text(
            centre, HEIGHT - 0.55, "\n".join(contents(scenario, site, active)), ha="center", va="top", linespacing=1.6
        )
        if site == failing:
            axes.text(centre, HEIGHT + 0.12, fault, ha="center", color=FAILING, weight="bold")
    for link in scenario["network"]["links"]:
        ends = [link[end].removeprefix("rack:") for end in ("from", "to")]
        first, second = sorted(map(sites.index, ends))
        draw_link(axes, first, second, " to ".join(link["latency"]["uniform"]), failing in ends)
    return figure
