"""Times every analysis on three sizes of cluster: the command with one job and with two, and Python with one."""

from __future__ import annotations

import json
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .options import Options
from .output import Record, number, progress, show
from .process import MIB, Usage, measure
from .programs import Program
from .workloads import INCONCLUSIVE, PASSED, VIOLATED

SIZES = {"small": (3, 2), "medium": (12, 500), "large": (60, 5000)}  # brokers, and topics of 12 partitions
BUDGET_SECONDS = 300
RACKS = {"racks": ["a", "b", "c"]}


@dataclass(frozen=True)
class Feature:
    """An analysis in KRaft mode. The options of the command and the keywords of Python ask for the same."""

    options: str = ""
    keywords: dict[str, Any] = field(default_factory=dict)
    has_jobs: bool = True
    has_budget: bool = True  # --for would turn a swarm into an open-ended one


FEATURES = {
    "run": Feature(has_jobs=False, has_budget=False),
    "sweep": Feature("--seeds 1-20", {"seeds": "1-20"}),
    "swarm": Feature("--seeds 1-10 --no-shrink", {"seeds": "1-10"}, has_budget=False),
    "explain": Feature(),
    "assess": Feature(),
    "forecast": Feature(),
    "explore": Feature("--from 10s --to 10100ms --faults crash", {"start": "10s", "end": "10100ms", "faults": "crash"}),
}
ROWS = [f"{size}_{name}" for size in SIZES for name in FEATURES]


def scenario(brokers: int, topics: int) -> dict[str, Any]:
    return {
        "version": 1,
        "description": "A broker pauses.",
        "duration": "60s",
        "cluster": {
            "controllers": RACKS,
            "brokers": RACKS | {"count": brokers},
            "topics": [{"count": topics, "partitions": 12, "replication": 3, "min_insync_replicas": 2}],
        },
        "workload": [{"clients": {"producers": 2, "consumers": 2, "commit": "auto"}}],
        "faults": [{"at": "10s", "pause": {"node": "broker:1", "for": "25s"}}],
    }


def of_command(program: Program, name: str, file: Path, jobs: int) -> Usage:
    feature = FEATURES[name]
    options = feature.options.split() + ["--jobs", str(jobs)] * feature.has_jobs
    options += ["--for", f"{BUDGET_SECONDS}s"] * feature.has_budget
    options += ["--out", str(file.parent)] * (name in ("swarm", "forecast", "explore"))
    return measure([program.path, name, str(file), *options, "--quiet"], (PASSED, VIOLATED, INCONCLUSIVE))


def of_python(name: str, file: Path) -> Usage:
    """With the module that this interpreter imports."""
    feature = FEATURES[name]
    keywords = feature.keywords | ({"jobs": 1} if feature.has_jobs else {})
    keywords |= {"time_limit": BUDGET_SECONDS} if feature.has_budget else {}
    return measure([sys.executable, "-c", f"import kraftsim; kraftsim.{name}({str(file)!r}, **{keywords!r})"])


def run(options: Options, rows: Sequence[str]) -> Iterator[Record]:
    show(f"== matrix: single runs, each stopped after {BUDGET_SECONDS} s")
    show(f"{'':18}{'CPU s':>8}{'MiB':>7}{'Python, CPU s':>15}{'speed of two jobs':>19}")
    for program in options.programs:
        for row in rows:
            progress(row)
            size, name = row.split("_")
            with tempfile.TemporaryDirectory() as folder:
                file = Path(folder) / f"{size}.json"
                file.write_text(json.dumps(scenario(*SIZES[size])))
                one, python = of_command(program, name, file, 1), of_python(name, file)
                two = of_command(program, name, file, 2) if FEATURES[name].has_jobs else None
            speed_up = one.elapsed_seconds / two.elapsed_seconds if two else None
            show(
                f"{row:18}{number(one.cpu_seconds):>8}{one.peak_bytes / MIB:7.0f}{number(python.cpu_seconds):>15}"
                f"{number(speed_up) if speed_up else '-':>19}"
            )
            yield {
                "name": row,
                "program": program.label,
                "cpu_seconds": one.cpu_seconds,
                "peak_bytes": one.peak_bytes,
                "python_cpu_seconds": python.cpu_seconds,
                "speed_of_two_jobs": speed_up,
            }
