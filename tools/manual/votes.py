"""Draws the Vote requests and responses of a run as a sequence diagram whose time axis is to scale."""

from __future__ import annotations

import re
from typing import Any, NamedTuple

import kraftsim
import matplotlib.pyplot as plt
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import Patch

ROLES = {
    "follower": "#d5e5f0",
    "prospective": "#f7cf9d",
    "candidate": "#d55e00",
    "unattached": "#bbbbbb",
    "leader": "#0072b2",
}
DELIVERY = re.compile(r"(\d+)->\d+ \S+ Vote(?P<response>Response)? e(?P<epoch>\d+)(?P<fields>.*)")
ATTEMPT_GAP = 0.1  # seconds without a message that separate two panels
PADDING = 0.003  # seconds before and after the messages of a panel


class Message(NamedTuple):
    sender: str
    receiver: str
    sent: float  # seconds since the fault
    received: float
    label: str


def messages(run: kraftsim.Run, fault_ns: int) -> list[Message]:
    """The Vote messages that are delivered after the fault. The cause of a delivery is the event that sent it."""
    trace = run.trace.to_dicts()
    times = {row["event"]: (row["at_ns"] - fault_ns) / 1e9 for row in trace}
    found = []
    for row in trace:
        if row["kind"] != "message" or row["at_ns"] < fault_ns or not (vote := DELIVERY.match(row["text"])):
            continue
        fields = vote["fields"].split()
        kind = "pre-vote" if "pre" in fields else "vote"
        if vote["response"]:
            label = f"grants {kind}" if "granted" in fields else f"refuses {kind}"
        else:
            label = f"requests {kind}" + ("" if "pre" in fields else f"\nin epoch {vote['epoch']}")
        found.append(Message(f"controller {vote[1]}", row["node"], times[row["cause"]], times[row["event"]], label))
    return sorted(found, key=lambda message: message.sent)


def attempts(sent: list[Message]) -> list[list[Message]]:
    groups: list[list[Message]] = []
    for message in sent:
        if not groups or message.sent - groups[-1][-1].received > ATTEMPT_GAP:
            groups.append([])
        groups[-1].append(message)
    return groups


def draw_attempt(axes: Axes, attempt: list[Message], roles: list[dict[str, Any]], fault_ns: int) -> None:
    left, right = sorted({node for message in attempt for node in (message.sender, message.receiver)})
    columns = {left: 0, right: 1}
    start, end = attempt[0].sent - PADDING, max(message.received for message in attempt) + PADDING
    winner = None
    for role in roles:
        began = max(start, (role["from_ns"] - fault_ns) / 1e9)
        ended = end if role["to_ns"] is None else min(end, (role["to_ns"] - fault_ns) / 1e9)
        if role["node"] in columns and began < ended:
            axes.bar(columns[role["node"]], ended - began, 0.12, bottom=began, color=ROLES[role["role"]])
            winner = role["node"] if role["role"] == "leader" else winner
    for message in attempt:
        tail, head = columns[message.sender], columns[message.receiver]
        inward = 0.06 * (head - tail)
        colour = "#b3261e" if message.label.startswith("refuses") else "black"
        arrow = {"arrowstyle": "-|>", "color": colour, "shrinkA": 0, "shrinkB": 0}
        axes.annotate("", (head - inward, message.received), (tail + inward, message.sent), arrowprops=arrow)
        side = "left" if tail else "right"
        axes.text(tail - 1.7 * inward, message.sent, message.label, ha=side, va="center", color=colour, fontsize=9)
    axes.set(xlim=(-1.4, 2.3), ylim=(end, start), title=f"{winner} wins" if winner else "split vote")
    axes.set_xticks([0, 1], [left, right])
    axes.xaxis.tick_top()
    axes.tick_params(axis="x", length=0)
    axes.yaxis.set_major_formatter("+{x:.3f} s")
    axes.spines[["top", "right", "bottom"]].set_visible(False)


def draw(scenario: str, seed: int) -> Figure:
    """One panel for each attempt of two surviving voters to elect a leader after the scenario's first fault."""
    run = kraftsim.run(scenario, seed=seed, trace=True)
    fault_ns = run.tables.faults.to_dicts()[0]["at_ns"]
    groups = attempts(messages(run, fault_ns))
    figure, [panels] = plt.subplots(1, len(groups), figsize=(5 * len(groups), 4.2), squeeze=False)
    for axes, attempt in zip(panels, groups, strict=True):
        draw_attempt(axes, attempt, run.tables.roles.to_dicts(), fault_ns)
    panels[0].set_ylabel("time since the fault")
    handles = [Patch(color=colour, label=role) for role, colour in ROLES.items()]
    figure.legend(handles=handles, loc="lower center", ncols=len(handles), frameon=False)
    figure.tight_layout(rect=(0, 0.07, 1, 1))
    return figure
