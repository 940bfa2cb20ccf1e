"""The latency of createTopics and incrementalAlterConfigs on real clusters in both modes, and the same simulated.

The simulated p50 must be within 25 % of the measured one, and no seed's median may be twice another's.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray

from . import plots
from .judge import Judge, quantile
from .simulate import ROOT, sweep

NAME = "admin_latency"
SEEDS = 30
MEDIAN_PERCENT = 25
SEED_RATIO = 2
MEASURED = ROOT / "data/kafka_admin_latency.json"
MODES: dict[str, dict[str, object]] = {
    "kraft": {"/kafka": "4.1.1"},
    "zookeeper": {"/kafka": "3.9.1", "/coordination": "zookeeper", "/profile": "loopback-kafka-3.9.1"},
}
REQUESTS: dict[str, dict[str, object]] = {
    "createTopics": {},
    "incrementalAlterConfigs": {"/workload": [{"administration": {"every": "100ms", "requests": "configs"}}]},
}

Found = list[tuple[dict[str, Any], NDArray[np.float64]]]  # a measured row, and the simulated latencies in ms


def run(judge: Judge, seeds: int, jobs: int) -> Found:
    found: Found = []
    for row in json.loads(MEASURED.read_text())["rows"]:
        what = f"{row['request']}, {row['coordination']}"
        settings = MODES[row["coordination"]] | REQUESTS[row["request"]]
        runs = sweep("kafka_loopback_admin", seeds, jobs, settings).metrics["operation_latency"]
        latencies = np.sort(np.concatenate(runs)) / 1e6
        judge.quantile(NAME, f"{what}: p50", row["p50_ms"], latencies, 0.5, MEDIAN_PERCENT)
        for name, share in (("p90", 0.9), ("p99", 0.99)):
            judge.fact(NAME, f"{what}: {name}", f"{row[f'{name}_ms']:.1f}", f"{quantile(latencies, share):.1f}")
        medians = [float(np.median(samples)) for samples in runs]
        ratio = max(medians) / min(medians)
        judge.fact(NAME, f"{what}: ratio of seeds", "", f"{ratio:.2f}", f"below {SEED_RATIO}", ok=ratio < SEED_RATIO)
        found.append((row, latencies))
    return found


def plot(found: Found, path: Path) -> None:
    figure, axes = plots.panels(len(REQUESTS), "Latency of admin calls; the points are measured p50, p90 and p99")
    for row, latencies in found:
        axis = axes[list(REQUESTS).index(row["request"])]
        colour = plots.COLOURS[list(MODES).index(row["coordination"])]
        plots.ecdf(axis, latencies, color=colour, label=row["coordination"])
        axis.plot([row["p50_ms"], row["p90_ms"], row["p99_ms"]], [0.5, 0.9, 0.99], "o", color=colour)
        axis.set(title=row["request"], xlabel="ms", xlim=(0, 80))
        axis.legend(loc="lower right", fontsize="small")
    plots.save(figure, path)
