"""Draws the pictures of built-in scenarios, which come from no page's example."""

from __future__ import annotations

import shutil
import subprocess
import tempfile
from pathlib import Path

from figures import election_timeline, plots
from figures.simulate import sweeps

from . import png, screenshots

SEEDS = 200  # as in the demonstration
REPORTS = {
    "page.png": "run clients_broker_paused --coordination kraft",
    "compared.png": "compare demo_like_for_like --seeds 1-10",
}


def draw_failover(path: Path) -> None:
    """How long partitions have no leader after the active controller, which is also a broker, is killed."""
    figure, (axis,) = plots.panels(1, "The active controller, which is also a broker, is killed")
    both = sweeps("demo_like_for_like", SEEDS, 2)
    settings = {"/coordination": "zookeeper", "/cluster/brokers/config/zookeeper.session.timeout.ms": 9000}
    lines = {
        "KRaft, 9 s": both["kraft"],
        "ZooKeeper, 18 s": both["zookeeper"],
        "ZooKeeper, 9 s": sweeps("demo_like_for_like", SEEDS, 2, settings)["zookeeper"],
    }
    for colour, (label, sweep) in zip(plots.COLOURS, lines.items(), strict=False):
        plots.ecdf(axis, sweep.last_ms("unavailable_partitions_longest") / 1e3, color=colour, label=label)
    axis.set(xlabel="longest partition outage (s)", ylabel=f"fraction of {SEEDS:,} seeds")
    axis.set(xlim=(0, None), xticks=range(0, 25, 5))
    axis.legend(loc="center left", title="session timeout", fontsize=9)
    plots.save(figure, path)


def draw_report(path: Path, arguments: str) -> None:
    if not shutil.which("chromium"):
        print(f"documents: {path.name} was not updated: Chromium is not installed")
        return
    with tempfile.TemporaryDirectory() as directory:
        report = Path(directory, "report.html")
        subprocess.check_output(["kraftsim", *arguments.split(), "--html", report, "--quiet"])
        png.save(screenshots.take(report, width=1440, height=1250), path)


def draw(directory: Path) -> None:
    election_timeline.draw(directory / "election.png")
    draw_failover(directory / "failover.png")
    for name, arguments in REPORTS.items():
        draw_report(directory / name, arguments)
