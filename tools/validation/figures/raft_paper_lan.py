"""Raft's election on a LAN, as in the Raft paper's Fig. 16, by our KRaft replica under the papers' time-outs.

Scenario: scenarios/raft_paper_lan.json, whose description states the declared parameters. The paper's leader is lost
uniformly within a heartbeat interval of half the minimum time-out, and its clock starts there; ours starts at the last
heartbeat, so that as much is drawn and taken off. The metric is that every other server heard the new leader.

Wide ranges are held to bounds. The narrow ones are printed as they come: with 1 ms of randomness it is the jitter of the
operating system's timers that decides, which the paper does not state and we do not model.
"""
from __future__ import annotations

import csv
import json
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from . import plots
from .judge import Judge, ks_distance
from .simulate import ROOT, Sweep, sweep

NAME = "raft_paper_lan"
SEEDS = 10_000
MEAN_PERCENT = 10
KS = 0.10
HELD = ("50-100", "100-200", "150-175", "150-200", "150-300")
SHOWN = ("12-24", "25-50", "150-151", "150-155")  # as they come
TRIALS = ROOT / "data/raft_paper_lan_trials.csv"  # the paper's single trials; KS needs them
PHASE_SEED = 16  # of the moment within the heartbeat interval at which the leader is lost


@dataclass(frozen=True)
class Curve:
    label: str  # "150-300"
    published: dict
    trials: np.ndarray  # ms
    ours: np.ndarray    # ms
    sweep: Sweep


def published() -> dict:
    return json.loads((ROOT / "data/raft_paper_lan.json").read_text())["ranges"]


def trials(path: Path = TRIALS) -> dict[str, np.ndarray]:
    found: dict[str, list[float]] = defaultdict(list)
    with path.open() as file:
        for label, _, ms in list(csv.reader(file))[1:]:
            found[label].append(float(ms))
    return {label: np.array(ms) for label, ms in found.items()}


def since_the_loss(result: Sweep, least_ms: float) -> np.ndarray:
    """ms from the leader's loss, somewhere in the heartbeat interval, to the new leader's first heartbeat."""
    lost = np.random.default_rng(PHASE_SEED).uniform(0, least_ms / 2, result.runs)
    taken = result.last_ms("established") - lost
    return np.sort(taken[~np.isnan(taken)])


def run(judge: Judge, seeds: int, jobs: int) -> list[Curve]:
    theirs, numbers, curves = trials(), published(), []
    for label in (*HELD, *SHOWN):
        low, high = (int(end) for end in label.split("-"))
        result = sweep("raft_paper_lan", seeds, jobs, {"/raft_paper/timeout": [f"{low}ms", f"{high}ms"]})
        curve = Curve(label, numbers[label], theirs[label], since_the_loss(result, low), result)
        curves.append(curve)
        judge.fact(NAME, f"{label} ms: elections", str(curve.published["n"]), f"{len(curve.ours)} of {result.runs}", "all",
                   ok=len(curve.ours) == result.runs)
        if label in HELD:
            judge.mean(NAME, f"{label} ms: mean", curve.published["mean"], curve.ours, MEAN_PERCENT)
        else:
            shown(judge, f"{label} ms: mean", curve.published["mean"], curve.ours.mean())
        for share in (0.5, 0.99):
            key = f"p{100 * share:g}"
            shown(judge, f"{label} ms: {key}", curve.published[key], np.quantile(curve.ours, share))
        if label in HELD:
            judge.distance(NAME, f"{label} ms: distribution", curve.trials, curve.ours, KS)
        else:
            judge.fact(NAME, f"{label} ms: distribution", f"n = {len(curve.trials)}", f"n = {len(curve.ours)}",
                       off=f"KS {ks_distance(curve.trials, curve.ours):.3f}")
    return curves


def shown(judge: Judge, what: str, theirs: float, ours: float) -> None:
    judge.fact(NAME, what, f"{theirs:.1f}", f"{ours:.1f}", off=f"{100 * (ours / theirs - 1):+.1f} %")


def plot(curves: list[Curve], path) -> None:
    figure, axes = plots.panels(2, "Time to elect a leader on a LAN (5 servers, the leader lost): Raft paper, Fig. 16")
    for axis, group in zip(axes, (HELD, SHOWN[2:]), strict=True):
        for colour, curve in zip(plots.COLOURS * 2, (curve for curve in curves if curve.label in group)):
            plots.ecdf(axis, curve.ours, color=colour, label=f"{curve.label} ms")
            plots.ecdf(axis, curve.trials, color=colour, linestyle=":")
        axis.set(xlabel="ms until the new leader was heard (dotted: the paper's trials)", xscale="log")
        axis.legend(loc="lower right")
    axes[0].set_ylabel("share of elections")
    plots.save(figure, path)
