#!/usr/bin/env python3
"""Measures `kraftsim explore` on three voters: placements per CPU second, and peak memory for more and more of them."""

from __future__ import annotations

import argparse
import json
import os
import statistics
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SCENARIO = {
    "version": 1,
    "description": "Three idle voters.",
    "duration": "10m",
    "cluster": {"controllers": {"count": 3}, "brokers": {"count": 0}},
}


def measure(program: str, folder: Path, window: str) -> tuple[int, float, float]:
    """The placements, the CPU seconds and the peak memory in MiB."""
    command = [program, "explore", "idle.json", "--to", window, "--jobs", "1", "--quiet", "--format", "json"]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE) as process:
        assert process.stdout is not None
        report = json.load(process.stdout)
        _, _, usage = os.wait4(process.pid, 0)
    assert report["verdict"] == "passed", report["reasons"]
    return report["placements"], usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default=str(ROOT / "build/release/sim/cli/kraftsim"))
    parser.add_argument("--windows", nargs="+", default=["2s", "10s", "50s"])
    parser.add_argument("--rounds", type=int, default=3)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "idle.json").write_text(json.dumps(SCENARIO))
        program = os.path.abspath(arguments.program)
        rounds = [
            [measure(program, Path(folder), window) for window in arguments.windows] for _ in range(arguments.rounds)
        ]
    for window, runs in zip(arguments.windows, zip(*rounds, strict=True), strict=True):
        rates = [placements / cpu_seconds for placements, cpu_seconds, _ in runs]
        print(
            f"window {window}: {runs[0][0]:,} placements, {statistics.median(rates):,.0f} per CPU second "
            f"({min(rates):,.0f} to {max(rates):,.0f}), {max(memory for *_, memory in runs):.0f} MiB"
        )


if __name__ == "__main__":
    main()
