"""Draws the phases of a migration plan, the state of the cluster in each, and the point of no return."""

from __future__ import annotations

import json
import subprocess
import textwrap

import matplotlib.pyplot as plt
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import Rectangle

ZOOKEEPER, BOTH, KRAFT, NEUTRAL = "#f7cf9d", "#c9e8dc", "#b3d9ee", "#ebebeb"
# Each state lasts from the middle of the phase that enters it. None is the state before the migration.
STATES: dict[str, list[tuple[str | None, str, str]]] = {
    "Active controller": [(None, "a broker", ZOOKEEPER), ("metadata", "a KRaft controller", KRAFT)],
    "Brokers run in": [(None, "ZooKeeper mode", ZOOKEEPER), ("brokers_kraft", "KRaft mode", KRAFT)],
    "Metadata is written to": [
        (None, "ZooKeeper", ZOOKEEPER),
        ("metadata", "both (dual-write mode)", BOTH),
        ("finalised", "KRaft", KRAFT),
    ],
}
ROW, HEADER = 0.5, 1.25  # heights


def box(axes: Axes, start: float, end: float, top: float, height: float, text: str, colour: str) -> None:
    axes.add_patch(Rectangle((start, top), end - start, height, facecolor=colour, edgecolor="white", linewidth=3))
    axes.text((start + end) / 2, top + height / 2, text, ha="center", va="center")


def draw(scenario: str) -> Figure:
    command = ["kraftsim", "plan", "migration", scenario, "--seeds", "1", "--format", "json", "--quiet"]
    phases = json.loads(subprocess.check_output(command))["steps"]
    middles = {phase["id"]: number + 0.5 for number, phase in enumerate(phases)}
    figure, axes = plt.subplots(figsize=(9.6, 2.9), layout="constrained")
    for number, phase in enumerate(phases):
        box(axes, number, number + 1, 0, HEADER, f"{number + 1}\n{textwrap.fill(phase['title'], 13)}", NEUTRAL)
    for row, states in enumerate(STATES.values()):
        starts = [middles[phase] if phase else 0 for phase, _, _ in states]
        for (_, text, colour), start, end in zip(states, starts, [*starts[1:], len(phases)], strict=True):
            box(axes, start, end, HEADER + row * ROW, ROW, text, colour)
    irreversible = next(number for number, phase in enumerate(phases) if not phase["back"])
    axes.vlines(irreversible, -0.4, HEADER, color="#b3261e", linewidth=2.5)
    axes.text(irreversible - 0.08, -0.2, "rollback is possible", ha="right", va="center")
    axes.text(irreversible + 0.08, -0.2, "point of no return", va="center", color="#b3261e", weight="bold")
    axes.set(xlim=(0, len(phases)), ylim=(HEADER + len(STATES) * ROW, -0.4), xticks=[], frame_on=False)
    axes.set_yticks([HEADER / 2, *(HEADER + (row + 0.5) * ROW for row in range(len(STATES)))], ["Phase", *STATES])
    axes.tick_params(length=0)
    return figure
