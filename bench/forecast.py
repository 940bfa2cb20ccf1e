#!/usr/bin/env python3
"""Measures the commands that skip work: CPU time and memory, and with --baseline the ratio to another build."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
BASE = {"version": 1, "description": "A benchmark.", "duration": "1m"}
ZONES = {"racks": ["a", "b", "c"]}
TOPIC = {"partitions": 12, "replication": 3, "min_insync_replicas": 2}
SIX = BASE | {
    "cluster": {"controllers": ZONES, "zookeeper": ZONES, "brokers": ZONES, "topics": [TOPIC]},
    "workload": [{"clients": {"producers": 1, "consumers": 1}}],
}
PAUSES = [
    {
        "between": ["1m", "4h"],
        "every": {"uniform": ["1m", "8h"]},
        "pause": {"node": f"{role}:{number}", "for": {"uniform": ["1s", "14s"]}},
    }
    for role in ("controller", "broker")
    for number in (1, 2, 3)
]
TWELVE = {"controllers": ZONES, "brokers": ZONES | {"count": 12}, "topics": [TOPIC | {"count": 100, "partitions": 10}]}
FILES = {
    "six.json": SIX,
    "day.json": SIX | {"duration": "24h", "faults": PAUSES},
    "twelve.json": BASE | {"cluster": TWELVE},
}
ASSESS = (
    "assess twelve.json --seeds 1 --jobs 1 --only crash,power_loss,pause,partition,stall_disk,rack_loss,rolling_restart"
)
TUNE = "tune controllers_with_gc --coordination kraft --false-failovers 10/hour --jobs 1"
# The arguments for this build, and for the baseline.
CASES = {
    "day": ("run day.json --set /skip_settled=true", "run day.json"),
    "assess": (ASSESS, ASSESS),
    "tune": (TUNE, TUNE),
    "kraft": ("forecast six.json --jobs 1 --coordination kraft", None),
    "zookeeper": ("forecast six.json --jobs 1 --coordination zookeeper", None),
}


def measure(program: str, arguments: str, folder: str) -> tuple[float, float, str]:
    """The CPU seconds, the peak memory in MiB, and the report."""
    command = [os.path.abspath(program), *arguments.split(), "--quiet"]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        report = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    assert status == 0, report
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024, report


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default=str(ROOT / "build/release/sim/cli/kraftsim"))
    parser.add_argument("--baseline", help="another build, which runs in alternation")
    parser.add_argument("--cases", nargs="+", choices=CASES, default=list(CASES))
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        for name, scenario in FILES.items():
            Path(folder, name).write_text(json.dumps(scenario))
        for case in arguments.cases:
            (ours, theirs), runs, ratios = CASES[case], [], []
            for _ in range(arguments.rounds):
                runs.append(measure(arguments.program, ours, folder))
                if arguments.baseline and theirs:
                    ratios.append(runs[-1][0] / measure(arguments.baseline, theirs, folder)[0])
            seconds, memory, report = sorted(runs)[len(runs) // 2]
            ratio = f", {statistics.median(ratios):.3f} of the baseline" if ratios else ""
            print(f"{case}: {seconds:.1f} CPU s, {memory:.0f} MiB{ratio}")
            if theirs is None:
                print(report.split("\n\n")[1])


if __name__ == "__main__":
    main()
